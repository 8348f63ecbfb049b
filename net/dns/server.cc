#include "net/dns/server.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/contain.h"
#include "core/dns/framing.h"
#include "core/dns/message.h"
#include "core/fiber/mutex.h"

namespace konsul::dns {
namespace {

constexpr Duration kAcceptPause = 100ms;  // when the process is out of descriptors
// What one connection has answered before others have their turn: an answer costs as much time as
// it is long, and a short one like so many bytes.
constexpr size_t kBytesPerTurn = 16 << 10;
constexpr size_t kShortAnswer = 1 << 10;

}  // namespace

struct Server::Connection {
  Connection(fiber::Scheduler& scheduler, std::unique_ptr<env::Stream> stream_in)
      : stream(std::move(stream_in)), writing(scheduler) {}

  std::unique_ptr<env::Stream> stream;
  fiber::Mutex writing;
  size_t lookups = 0;    // for its questions
  bool is_read = false;  // to its end
  std::string input;
  bool is_open = true;  // and among those that are
  std::list<Connection*>::iterator place;
};

Server::Server(const env::Env& env, std::shared_ptr<Zone> zone, const Options& options)
    : env_(env),
      zone_(std::move(zone)),
      options_(options),
      cookies_(env.secrets),
      limiter_(env.random.Fork("dns-limiter")),
      fibers_(env.scheduler) {}

Server::~Server() {
  fibers_.Cancel();
  fibers_.Join();
}

std::optional<Server::Question> Server::Read(const env::Datagram& packet) const {
  std::optional<Query> query;
  Contain(env_.logger, "DNS query", [&] { query = ReadQuery(packet.data); }).IgnoreError();
  if (!query) return std::nullopt;
  query->client = packet.from.host;
  Question question{*std::move(query), packet.from, packet.host, packet.data.size(), false};
  if (question.query.edns && !question.query.edns->cookie.empty()) {
    question.is_known =
        cookies_.Exchange(packet.from.host, env_.clock.WallNow(), question.query.edns->cookie);
  }
  return question;
}

std::shared_ptr<Zone> Server::ZoneOf(const Question& question) const {
  std::shared_ptr<Zone> zone = zone_for == nullptr ? nullptr : zone_for(question.from.host);
  return zone == nullptr ? zone_ : zone;
}

void Server::ServeUdp(env::DatagramSocket& socket) {
  while (true) {
    const absl::StatusOr<env::Datagram> packet = socket.Receive(Instant::Never());
    if (!packet.ok()) return;
    ++stats_.udp;
    std::optional<Question> question = Read(*packet);
    if (!question || packet->from.port == 0) {
      ++stats_.dropped;
      continue;
    }
    const std::shared_ptr<Zone> zone = ZoneOf(*question);
    const absl::StatusOr<std::string> answer =
        zone->Answer(question->query, Transport::kUdp, Instant::Past());
    if (answer.ok()) {
      Reply(socket, *question, *answer);
    } else if (lookups_ >= options_.lookups_max) {
      ++stats_.dropped;
    } else {
      ++lookups_;
      fibers_.Spawn("dns-question", [this, &socket, zone, question = *std::move(question)] {
        const absl::StatusOr<std::string> found =
            zone->Answer(question.query, Transport::kUdp, env_.After(options_.lookup));
        --lookups_;
        if (found.ok()) Reply(socket, question, *found);
      });
    }
  }
}

void Server::Reply(env::DatagramSocket& socket, const Question& question,
                   const std::string& answer) {
  const size_t more = answer.size() - std::min(answer.size(), question.size);
  // What cannot be sent is lost, as any datagram may be.
  if (question.is_known || limiter_.Allows(question.from, more, env_.clock.Now())) {
    (void)socket.SendFrom(question.to, question.from, answer);
  } else {
    ++stats_.shortened;
    (void)socket.SendFrom(question.to, question.from, Shortened(question.query, question.size));
  }
}

void Server::ServeTcp(env::Listener& listener) {
  while (true) {
    absl::StatusOr<std::unique_ptr<env::Stream>> stream = listener.Accept(Instant::Never());
    if (absl::IsResourceExhausted(stream.status())) {
      if (!env_.Sleep(kAcceptPause).ok()) return;
      continue;
    }
    if (!stream.ok()) return;
    if (open_.size() >= options_.connections_max) End(*open_.front());
    auto connection = std::make_shared<Connection>(env_.scheduler, *std::move(stream));
    connection->place = open_.insert(open_.end(), connection.get());
    fibers_.Spawn("dns-connection", [this, connection] {
      Converse(connection);
      connection->is_read = true;
      if (connection->lookups == 0) End(*connection);
    });
  }
}

void Server::End(Connection& connection) {
  if (!std::exchange(connection.is_open, false)) return;
  open_.erase(connection.place);
  connection.stream->Close();
}

void Server::Converse(const std::shared_ptr<Connection>& connection) {
  size_t turn = 0;
  while (true) {
    std::string packet = ReadQuestion(*connection);
    if (packet.empty() || !connection->is_open) return;
    open_.splice(open_.end(), open_, connection->place);
    ++stats_.tcp;
    const std::optional<Question> question = Read({connection->stream->peer(), std::move(packet)});
    if (!question) return;
    const std::shared_ptr<Zone> zone = ZoneOf(*question);
    if (zone->AsksOthers(question->query.name) && lookups_ < options_.lookups_max) {
      // Who hangs costs this question only (RFC 7766, 6.2.1.1).
      ++lookups_;
      ++connection->lookups;
      fibers_.Spawn("dns-question", [this, connection, zone, query = question->query] {
        const bool goes_on =
            Reply(*connection, zone->Answer(query, Transport::kTcp, env_.After(options_.lookup)));
        --lookups_;
        if ((--connection->lookups == 0 && connection->is_read) || !goes_on) End(*connection);
      });
      continue;
    }
    const absl::StatusOr<std::string> answer =
        zone->Answer(question->query, Transport::kTcp, env_.After(options_.lookup));
    if (!Reply(*connection, answer)) return End(*connection);
    turn += std::max(answer->size(), kShortAnswer);
    if (turn < kBytesPerTurn) continue;
    if (!env_.scheduler.Yield().ok()) return;
    turn = 0;
  }
}

bool Server::Reply(Connection& connection, const absl::StatusOr<std::string>& answer) {
  const Instant deadline = env_.After(options_.silence);
  if (!answer.ok() || !connection.writing.Lock(deadline).ok()) return false;
  const fiber::MutexLock lock(connection.writing);
  return connection.stream->Write(Framed(*answer), deadline).ok();
}

std::string Server::ReadQuestion(Connection& connection) {
  const Instant deadline = env_.After(options_.silence);
  while (true) {
    if (std::optional<std::string> question = TakeMessage(connection.input)) {
      return *std::move(question);
    }
    if (!ReadMore(*connection.stream, connection.input, deadline).ok()) return "";
  }
}

}  // namespace konsul::dns
