#include "sim/workloads/name_clients.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/dns/bytes.h"
#include "core/dns/framing.h"
#include "core/dns/records.h"
#include "core/dns/relay.h"

namespace konsul::workloads {
namespace {

using dns::Transport;
using dns::Type;

constexpr uint16_t kOthersPort = 53;
constexpr char kPrograms[] = "program.service.consul";
constexpr uint16_t kRecursionDesired = 0x0100, kTruncated = 0x0200;  // flags of the header

constexpr Duration kPatience = 1s;  // until a question is asked again
constexpr int kTries = 3;
constexpr uint64_t kPauseMinMs = 20, kPauseMaxMs = 500;
// Health checks have this interval, so no instance comes and goes in less.
constexpr Duration kSameState = 1s;

// What a message says, as far as anybody here wants to know.
struct Reply {
  checkers::DnsAnswers::Answer programs;
  std::vector<std::string> addresses;  // of the name itself
  Resolved last;                       // of these
  Duration absence{};                  // for how long nobody need ask again
};

absl::StatusOr<std::string> ByUdp(const env::Env& env, const env::Endpoint& server,
                                  const std::string& question) {
  KONSUL_ASSIGN_OR_RETURN(const auto socket, env.network.Bind({"0.0.0.0", 0}));
  for (int i = 0; i < kTries; ++i) {
    KONSUL_RETURN_IF_ERROR(socket->Send(server, question));
    absl::StatusOr<env::Datagram> packet = socket->Receive(env.After(kPatience));
    if (packet.ok()) return std::move(packet->data);
    if (!absl::IsDeadlineExceeded(packet.status())) return packet.status();
  }
  return absl::UnavailableError("nobody answers by UDP");
}

absl::StatusOr<std::string> ByTcp(const env::Env& env, const env::Endpoint& server,
                                  const std::string& question) {
  const Instant deadline = env.After(kTries * kPatience);
  KONSUL_ASSIGN_OR_RETURN(const auto stream, env.network.Dial(server, deadline));
  KONSUL_RETURN_IF_ERROR(stream->Write(dns::Framed(question), deadline));
  std::string input;
  while (true) {
    if (std::optional<std::string> message = dns::TakeMessage(input)) return *std::move(message);
    KONSUL_RETURN_IF_ERROR(dns::ReadMore(*stream, input, deadline));
  }
}

// One record, into `reply`; addresses of other names than the one asked into `more`.
void ReadRecord(dns::Reader& reader, const dns::Name& asked, Reply& reply,
                std::vector<std::string>& targets, std::map<std::string, std::string>& more) {
  const dns::Name owner = reader.ReadName();
  const Type type{reader.U16()};
  (void)reader.U16();
  const uint32_t ttl = reader.U32();
  const size_t size = reader.U16();
  dns::Reader data = reader;
  const absl::string_view bytes = reader.Bytes(size);
  if (type == Type::kA && bytes.size() == 4) {
    if (owner == asked) reply.addresses.push_back(dns::AddressText(bytes));
    if (owner == asked) reply.last = {dns::Reader(bytes).U32(), std::chrono::seconds(ttl)};
    more[owner.ToText()] = dns::AddressText(bytes);
  } else if (type == Type::kSrv) {
    (void)data.U16();
    const uint16_t weight = data.U16();
    reply.programs.instances.push_back({.port = data.U16(), .weight = weight, .address = ""});
    targets.push_back(data.ReadName().ToText());
  } else if (type == Type::kSoa) {
    // RFC 2308, 5: the lesser of its own TTL and its last number.
    const absl::string_view last = bytes.size() < 4 ? bytes : bytes.substr(bytes.size() - 4);
    reply.absence = std::chrono::seconds(std::min(ttl, dns::Reader(last).U32()));
  }
}

// InvalidArgument when it makes no sense, Unavailable when the server could not tell.
absl::StatusOr<Reply> Read(absl::string_view message, absl::string_view question) {
  dns::Reader reader(message);
  (void)reader.U16();
  const uint16_t flags = reader.U16();
  (void)reader.U16();
  const size_t records = size_t{reader.U16()} + reader.U16() + reader.U16();
  const dns::Name asked = reader.ReadName();
  (void)reader.U32();
  if (!reader.ok()) return absl::InvalidArgumentError("it is no answer");
  // The id, and what was asked.
  if (message.substr(0, 2) != question.substr(0, 2) ||
      message.substr(0, reader.at()).substr(dns::kHeaderSize) !=
          question.substr(dns::kHeaderSize)) {
    return absl::InvalidArgumentError("it answers another question");
  }
  const dns::Rcode rcode{static_cast<uint16_t>(flags & 0xf)};
  if (rcode != dns::Rcode::kNoError && rcode != dns::Rcode::kNxDomain) {
    return absl::UnavailableError("it cannot tell");
  }
  Reply reply;
  reply.programs.cut = (flags & kTruncated) != 0;
  std::vector<std::string> targets;
  std::map<std::string, std::string> addresses;
  for (size_t i = 0; i < records && reader.ok(); ++i) {
    ReadRecord(reader, asked, reply, targets, addresses);
  }
  if (!reader.ok() || reader.at() != message.size()) {
    return absl::InvalidArgumentError("it cannot be read to its end");
  }
  for (size_t i = 0; i < targets.size(); ++i) {
    reply.programs.instances[i].address = addresses[targets[i]];
  }
  return reply;
}

absl::StatusOr<Reply> Ask(const env::Env& env, const Machine& machine, absl::string_view name,
                          Type type, Transport transport) {
  const dns::Query query{.flags = kRecursionDesired,
                         .name = dns::Name::Parse(name).value(),
                         .type = type,
                         .has_question = true};
  std::string question = dns::QuestionToOthers(query);
  dns::Set16(question, 0, env.secrets.Next() & 0xffff);
  KONSUL_ASSIGN_OR_RETURN(const std::string message,
                          AskDns(env, machine.http.host, question, transport == Transport::kTcp));
  return Read(message, question);
}

// Each name of the other domain says its address: "0a0b0c0d.example" is 10.11.12.13.
std::string OtherName(uint32_t address) { return absl::StrFormat("%08x.example", address); }
std::string OtherAddress(uint32_t address) {
  std::string data;
  dns::Add32(data, address);
  return data;
}

}  // namespace

absl::StatusOr<std::string> AskDns(const env::Env& env, const std::string& host,
                                   const std::string& question, bool tcp) {
  return (tcp ? &ByTcp : &ByUdp)(env, {host, kDnsPort}, question);
}

absl::StatusOr<Resolved> Resolve(const env::Env& env, const std::string& host,
                                 absl::string_view name) {
  KONSUL_ASSIGN_OR_RETURN(const Reply reply,
                          Ask(env, {.http = {host}}, name, Type::kA, Transport::kUdp));
  return reply.addresses.empty() ? Resolved{.ttl = reply.absence} : reply.last;
}

NameClients::NameClients(Context& context, std::function<std::vector<Machine>()> machines)
    : context_(context),
      machines_(std::move(machines)),
      others_(context.AddHost("other-dns")),
      answers_(context.findings),
      truth_(context.findings) {
  context.client_programs.emplace_back([this](const env::Env& env, size_t) { Run(env); });
}

void NameClients::Configure(node::Options& options) const {
  options.dns_addresses = {{options.http.front().host, kDnsPort}};
  options.dns.enable_truncate = true;
  options.dns.recursors.servers = {{others_.ip(), kOthersPort}};
}

void NameClients::Begin() {
  others_.Start([this](const env::Env& env) { ServeOthers(env); });
}

void NameClients::OnState(const std::string& id, const std::string& state) {
  // Who is ill is not named, as if it were not there.
  truth_.OnState(id, state == "passing" ? state : "", context_.Now());
}

void NameClients::Run(const env::Env& env) {
  env::Random random = env.random.Fork("names");
  while (!context_.stop) {
    const std::vector<Machine> machines = machines_();
    const Machine& machine = machines[random.Below(machines.size())];
    // Who does not answer may be dead; the next one is asked.
    if (random.Chance(1, 3)) {
      AskForOther(env, machine, random).IgnoreError();
    } else if (const auto some = AskForPrograms(env, machine, Transport::kUdp);
               some.ok() && some->cut) {
      AskForPrograms(env, machine, Transport::kTcp).IgnoreError();
    }
    const auto pause = std::chrono::milliseconds(random.Between(kPauseMinMs, kPauseMaxMs));
    if (!env.Sleep(pause).ok()) return;
  }
}

void NameClients::ServeOthers(const env::Env& env) const {
  const auto socket = env.network.Bind({others_.ip(), kOthersPort});
  if (!socket.ok()) return;
  env::Random random = env.random.Fork("others");
  const auto answer = [&](const env::Endpoint& to, const dns::Query& query, uint32_t address) {
    dns::Writer writer(query, dns::kPlainUdpMax);
    writer.Answer(dns::AddressRecord(OtherAddress(address), 0));
    (void)(*socket)->Send(to, writer.Finish(dns::Rcode::kNoError, {}));
  };
  while (true) {
    const absl::StatusOr<env::Datagram> packet = (*socket)->Receive(Instant::Never());
    if (!packet.ok()) return;
    std::optional<dns::Query> query = dns::ReadQuery(packet->data);
    uint32_t address = 0;
    if (!query || query->name.size() == 0 || !absl::SimpleHexAtoi(query->name[0], &address))
      continue;
    // An answer to another question, though with the right id, must not be taken for the answer.
    if (random.Chance(1, 4)) {
      dns::Query other = *query;
      other.name = dns::Name::Parse(OtherName(~address)).value();
      answer(packet->from, other, ~address);
    }
    answer(packet->from, *query, address);
  }
}

absl::Status NameClients::AskForOther(const env::Env& env, const Machine& machine,
                                      env::Random& random) {
  const auto address = static_cast<uint32_t>(random.Next());
  const std::string name = OtherName(address);
  KONSUL_ASSIGN_OR_RETURN(const Reply reply, Ask(env, machine, name, Type::kA, Transport::kUdp));
  ++from_others_;
  const std::string right = dns::AddressText(OtherAddress(address));
  if (reply.addresses == std::vector{right}) return absl::OkStatus();
  context_.findings.Report(
      "dns-answers", absl::StrCat(machine.name, " said by DNS that ", name, " is ",
                                  reply.addresses.empty() ? "nowhere" : reply.addresses.front(),
                                  ", and it is ", right));
  return absl::OkStatus();
}

absl::StatusOr<NameClients::Answer> NameClients::AskForPrograms(const env::Env& env,
                                                                const Machine& machine,
                                                                Transport transport) {
  if (context_.Now() < absent_until_[machine.name]) return Answer();
  const absl::StatusOr<Reply> reply = Ask(env, machine, kPrograms, Type::kSrv, transport);
  if (absl::IsInvalidArgument(reply.status())) {
    context_.findings.Report(
        "dns-answers", absl::StrCat("an answer of ", machine.name, ": ", reply.status().message()));
  }
  if (!reply.ok()) return reply.status();
  ++answered_;
  cut_ += reply->programs.cut ? 1 : 0;
  absent_until_[machine.name] = context_.Now() + reply->absence;
  answers_.OnAnswer(machine.name, reply->programs);
  return reply->programs;
}

absl::Status NameClients::Judge(const env::Env& env, const Machine& machine, Duration bound) {
  const Duration begin = context_.Now();
  KONSUL_ASSIGN_OR_RETURN(const Answer before, AskForPrograms(env, machine, Transport::kTcp));
  KONSUL_ASSIGN_OR_RETURN(const Answer udp, AskForPrograms(env, machine, Transport::kUdp));
  const Duration asked = context_.Now();
  KONSUL_ASSIGN_OR_RETURN(const Answer after, AskForPrograms(env, machine, Transport::kTcp));
  const Duration now = context_.Now();
  if (now - begin < kSameState) answers_.OnThree(machine.name, before, udp, after);
  checkers::ServiceTruth::States seen;
  for (const Registered& each : after.instances) seen[answers_.IdOf(each)] = "passing";
  truth_.OnAnswer(absl::StrCat("DNS of ", machine.name), seen, asked, now, bound);
  return absl::OkStatus();
}

}  // namespace konsul::workloads
