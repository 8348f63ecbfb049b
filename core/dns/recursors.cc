#include "core/dns/recursors.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/contain.h"
#include "core/base/status.h"
#include "core/dns/bytes.h"
#include "core/dns/framing.h"
#include "core/dns/relay.h"
#include "core/fiber/mutex.h"

namespace konsul::dns {
namespace {

// One that did not answer is asked last for so long.
constexpr Duration kSilence = 10s;
constexpr uint16_t kRecursionDesired = 0x0100;  // a flag of the header
// Records of an answer that are looked at.
constexpr int kRecordsMax = 256;

bool IsCut(absl::string_view message) { return (message[2] & 2) != 0; }
Rcode RcodeOf(absl::string_view message) {
  return Rcode(static_cast<unsigned char>(message[3]) & 0xf);
}

}  // namespace

struct Recursors::Request {
  explicit Request(fiber::Scheduler& scheduler) : ended(scheduler) {}
  std::optional<absl::StatusOr<std::string>> answer;
  fiber::Condition ended;
};

Recursors::Recursors(const env::Env& env, const RecursorOptions& options)
    : env_(env),
      options_(options),
      random_(env.random.Fork("dns-recursors")),
      silent_until_(options.servers.size()),
      fibers_(env.scheduler) {}

Recursors::~Recursors() {
  fibers_.Cancel();
  fibers_.Join();
}

absl::StatusOr<std::string> Recursors::Ask(const Query& query, Transport transport) {
  if (waiting_ >= kWaitingMax) {
    return absl::ResourceExhaustedError("too many questions wait for other DNS servers");
  }
  ++waiting_;
  const absl::Cleanup ended = [&] { --waiting_; };
  const std::pair key(transport, QuestionToOthers(query));
  std::shared_ptr<Request>& shared = requests_[key];
  if (shared == nullptr) {
    shared = std::make_shared<Request>(env_.scheduler);
    fibers_.Spawn("dns-recursor", [this, key, request = shared] {
      request->answer =
          Contain(env_.logger, "DNS recursion", [&] { return AskAll(key.second, key.first); });
      requests_.erase(key);
      request->ended.NotifyAll();
    });
  }
  const std::shared_ptr<Request> request = shared;
  KONSUL_RETURN_IF_ERROR(request->ended.Await([&] { return request->answer.has_value(); }));
  KONSUL_ASSIGN_OR_RETURN(std::string answer, *request->answer);
  return AnswerFromOthers(query, std::move(answer), SizeMax(query, transport));
}

std::vector<size_t> Recursors::Order() {
  std::vector<size_t> order(options_.servers.size());
  std::iota(order.begin(), order.end(), 0);
  for (size_t i = 0; options_.random && i < order.size(); ++i) {
    std::swap(order[i], order[i + random_.Below(order.size() - i)]);
  }
  std::stable_partition(order.begin(), order.end(),
                        [&](size_t i) { return silent_until_[i] <= env_.clock.Now(); });
  return order;
}

absl::StatusOr<std::string> Recursors::AskAll(std::string question, Transport transport) {
  absl::StatusOr<std::string> last = absl::UnavailableError("there is no recursor");
  for (const size_t i : Order()) {
    Set16(question, 0, env_.secrets.Next() & 0xffff);
    absl::StatusOr<std::string> answer = AskOne(options_.servers[i], question, transport);
    if (absl::IsCancelled(answer.status())) return answer;
    silent_until_[i] = answer.ok() ? Instant() : env_.After(kSilence);
    if (answer.ok() || !last.ok()) last = std::move(answer);
    if (!last.ok()) continue;
    const Rcode rcode = RcodeOf(*last);
    if (rcode == Rcode::kNoError || rcode == Rcode::kNxDomain) break;
  }
  return last;
}

absl::StatusOr<std::string> Recursors::AskOne(const env::Endpoint& server, std::string question,
                                              Transport transport) {
  const Instant deadline = env_.After(options_.timeout);
  auto answer = transport == Transport::kUdp ? ByUdp(server, question, deadline)
                                             : ByTcp(server, question, deadline);
  if (answer.ok()) answer = TakeAnswer(*answer);
  if (answer.ok() || absl::IsCancelled(answer.status())) return answer;
  return Annotate(answer.status(), absl::StrCat("recursor ", server.ToString()));
}

absl::StatusOr<std::string> Recursors::ByUdp(const env::Endpoint& server,
                                             const std::string& question, Instant deadline) {
  const bool v6 = absl::StrContains(server.host, ':');
  KONSUL_ASSIGN_OR_RETURN(const auto socket, env_.network.Bind({v6 ? "::" : "0.0.0.0", 0}));
  KONSUL_RETURN_IF_ERROR(socket->Send(server, question));
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(env::Datagram datagram, socket->Receive(deadline));
    if (datagram.from == server && Answers(datagram.data, question)) {
      return std::move(datagram.data);
    }
  }
}

absl::StatusOr<std::string> Recursors::ByTcp(const env::Endpoint& server,
                                             const std::string& question, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const auto stream, env_.network.Dial(server, deadline));
  KONSUL_RETURN_IF_ERROR(stream->Write(Framed(question), deadline));
  std::string input;
  while (true) {
    if (std::optional<std::string> answer = TakeMessage(input)) {
      if (Answers(*answer, question)) return *std::move(answer);
      return absl::InvalidArgumentError("it answers another question");
    }
    KONSUL_RETURN_IF_ERROR(ReadMore(*stream, input, deadline));
  }
}

absl::StatusOr<std::vector<Recursors::Known>> Recursors::Find(const Name& name, Type type) {
  std::vector<Known> all;
  if (type != Type::kA && type != Type::kAaaa) return all;
  const size_t size_wanted = type == Type::kA ? 4 : 16;
  const Query question{
      .flags = kRecursionDesired, .name = name, .type = type, .has_question = true};
  KONSUL_ASSIGN_OR_RETURN(std::string answer, Ask(question, Transport::kUdp));
  if (IsCut(answer)) {
    KONSUL_ASSIGN_OR_RETURN(answer, Ask(question, Transport::kTcp));
  }
  if (RcodeOf(answer) != Rcode::kNoError) return all;
  Reader reader(answer);
  (void)reader.Bytes(3 * sizeof(uint16_t));
  const int records = std::min<int>(reader.U16(), kRecordsMax);
  (void)reader.Bytes(2 * sizeof(uint16_t));
  (void)reader.ReadName();
  (void)reader.U32();
  Name current = name;
  for (int i = 0; i < records; ++i) {
    const Name owner = reader.ReadName();
    const Type found{reader.U16()};
    (void)reader.U16();
    const uint32_t ttl = reader.U32();
    const size_t size = reader.U16();
    Reader data = reader;
    const absl::string_view bytes = reader.Bytes(size);
    if (!reader.ok()) break;
    if (owner != current) continue;
    if (found == Type::kCname && type != Type::kCname) {
      current = data.ReadName();
      if (!data.ok()) break;
      all.push_back({owner, Record(found, ttl, current.wire())});
    } else if (found == type && size == size_wanted) {
      all.push_back({owner, Record(found, ttl, bytes)});
    }
  }
  return all;
}

}  // namespace konsul::dns
