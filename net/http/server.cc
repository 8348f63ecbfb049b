#include "net/http/server.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "core/http/contained.h"
#include "net/http/connection.h"
#include "net/http/date.h"

namespace konsul::http {
namespace {

// Refused connections that are answered at the same time; further ones are closed without an
// answer.
constexpr size_t kRefusalsMax = 32;
constexpr Duration kRefusalsQuiet = 60s;
// In Consul's words.
constexpr char kTooManyOfClient[] =
    "Your IP is issuing too many concurrent connections, please rate limit your calls";

}  // namespace

Server::Server(const env::Env& env, const ServerOptions& options, Handler handler)
    : env_(env),
      options_(options),
      handler_(Contained(env.logger, std::move(handler))),
      replies_(options.replies == nullptr ? own_replies_ : *options.replies),
      stop_signal_(env.scheduler),
      stops_(env.scheduler),
      all_gone_(env.scheduler),
      connections_(env.scheduler) {
  connections_.LimitResumed(options.resumed_max);
}

Server::~Server() {
  KONSUL_CHECK(listeners_.empty(), "Serve() is still running");
  connections_.Cancel();
  connections_.Join();
}

absl::Status Server::Serve(std::unique_ptr<env::Listener> listener) {
  if (stopping_) return absl::OkStatus();
  listeners_.push_back(listener.get());
  absl::Cleanup forget = [&] {
    std::erase(listeners_, listener.get());
    all_gone_.WakeAll();
  };
  bool failing = false;
  while (true) {
    absl::StatusOr<std::unique_ptr<env::Stream>> stream = listener->Accept(Instant::Never());
    if (stopping_) return absl::OkStatus();
    if (stream.ok()) {
      failing = false;
      Admit(*std::move(stream));
      continue;
    }
    const absl::Status& status = stream.status();
    if (absl::IsCancelled(status) || absl::IsUnavailable(status)) return status;
    // Out of descriptors, or an error of the one connection. Connections that end will help; one
    // line tells about it, not one per attempt.
    if (!failing) {
      env_.logger.Warn("http", "cannot accept connections, trying again",
                       {{"listener", listener->local().ToString()}, {"error", status.ToString()}});
    }
    failing = true;
    const absl::Status waited = stop_signal_.Wait(env_.After(options_.accept_retry));
    if (absl::IsCancelled(waited)) return waited;
  }
}

bool Server::HasDescriptorFor(const std::string& name_space) const {
  const size_t limit = options_.descriptors_max - options_.descriptors_max / 8;
  return name_space.empty() || FitsLimitOrReserve(limit, open_.size(), parked_.HeldBy(name_space));
}

size_t Server::ConnectionsPerClientMax() const {
  if (options_.connections_per_client_max == 0) return SIZE_MAX;
  return std::clamp<size_t>(options_.descriptors_max / 2, 1, options_.connections_per_client_max);
}

void Server::Admit(std::unique_ptr<env::Stream> stream) {
  const std::string client = stream->peer().host;
  if (open_.size() >= options_.descriptors_max ||
      open_.size() - parked_.total() >= options_.connections_max) {
    Refuse(std::move(stream), 503, "Too many connections");
    return;
  }
  Address& address = per_client_[client];
  const size_t most = ConnectionsPerClientMax();
  const bool beyond_limit = address.within_limit >= most;
  // With the reserve and the unknown connections, an address must still get at most half of all.
  const bool has_reserve = options_.team_of != nullptr && most <= options_.descriptors_max / 5;
  if (beyond_limit && !(has_reserve && address.beyond_limit.HeldBy(kUnknownTeam) < most)) {
    Refuse(std::move(stream), 429, kTooManyOfClient);
    return;
  }
  ++stats_.accepted;
  const uint64_t id = next_connection_++;
  auto connection = std::make_unique<Connection>(*this, id, std::move(stream));
  if (beyond_limit) {
    connection->reserve_team = kUnknownTeam;
    address.beyond_limit.Add(kUnknownTeam, 1);
  } else {
    ++address.within_limit;
  }
  open_.emplace(id, connection.get());
  connections_.Spawn("http connection", [this, connection = std::move(connection)]() mutable {
    Run(std::move(connection));
  });
}

std::optional<Response> Server::AdmitToReserve(Connection& connection, const Request& request) {
  const std::string team = options_.team_of(request);
  Holdings& held = per_client_.at(connection.peer().host).beyond_limit;
  const size_t reserve = ConnectionsPerClientMax() / 2;
  const bool has_room =
      held.total() - held.HeldBy(kUnknownTeam) < reserve && held.HeldBy(team) < reserve / 4;
  if (team == kUnknownTeam || !has_room) return RefuseBeyondLimit(connection);
  held.Remove(kUnknownTeam, 1);
  held.Add(team, 1);
  connection.reserve_team = team;
  return std::nullopt;
}

Response Server::RefuseBeyondLimit(const Connection& connection) {
  ++stats_.refused;
  LogRefusal(connection.peer().host, kTooManyOfClient);
  return Overload(429, kTooManyOfClient);
}

void Server::Run(std::unique_ptr<Connection> connection) {
  if (connection->Run() == Connection::Outcome::kPark) {
    Park(std::move(connection));
    return;
  }
  open_.erase(connection->id());
  const auto it = per_client_.find(connection->peer().host);
  Address& address = it->second;
  if (connection->reserve_team) {
    address.beyond_limit.Remove(*connection->reserve_team, 1);
  } else {
    --address.within_limit;
  }
  if (address.within_limit + address.beyond_limit.total() == 0) per_client_.erase(it);
  connection.reset();
  if (open_.empty()) all_gone_.WakeAll();
}

void Server::Park(std::unique_ptr<Connection> connection) {
  Connection& parked = *connection;
  parked_.Add(parked.name_space(), 1);
  connections_.Park(
      parked.TakeContinuation(), "http parked", parked.park_deadline(),
      [this, connection = std::move(connection)]() mutable {
        parked_.Remove(connection->name_space(), 1);
        Run(std::move(connection));
      },
      env_.scheduler.current()->owner());
}

void Server::Refuse(std::unique_ptr<env::Stream> stream, int status, absl::string_view text) {
  ++stats_.refused;
  LogRefusal(stream->peer().host, text);
  if (refusing_ >= kRefusalsMax) return;
  ++refusing_;
  std::string bytes;
  AppendResponse(Overload(status, text), {.close = true, .date = Date()}, bytes);
  connections_.Spawn("http refusal", [this, bytes = std::move(bytes), stream = std::move(stream)] {
    if (stream->Write(bytes, env_.After(1s)).ok()) LingeringClose(env_, *stream);
    --refusing_;
  });
}

void Server::LogRefusal(const std::string& client, absl::string_view text) {
  if (env_.clock.Now() < log_refusals_at_) return;
  log_refusals_at_ = env_.After(kRefusalsQuiet);
  env_.logger.Warn("http", "refusing connections",
                   {{"client", client},
                    {"reason", text},
                    {"open", open_.size()},
                    {"refused_so_far", stats_.refused}});
}

absl::Status Server::Stop(Instant deadline) {
  stopping_ = true;
  for (env::Listener* listener : listeners_) listener->Close();
  stop_signal_.WakeAll();
  stops_.WakeAll();
  absl::Status status;
  const auto all_gone = [&] { return open_.empty() && listeners_.empty(); };
  const Instant grace = std::min(deadline, env_.After(options_.drain_grace));
  while (!all_gone() && status.ok() && env_.clock.Now() < grace) status = all_gone_.Wait(grace);
  if (absl::IsDeadlineExceeded(status)) status = absl::OkStatus();
  grace_is_over_ = true;
  for (const auto& [id, connection] : open_) connection->Drain();
  while (!all_gone() && status.ok()) status = all_gone_.Wait(deadline);
  if (all_gone()) status = absl::OkStatus();
  connections_.Cancel();
  connections_.Join();
  while (!listeners_.empty()) all_gone_.WaitUncancellable();
  return status;
}

absl::string_view Server::Date() {
  if (!options_.send_date) return {};
  const int64_t second = env_.clock.WallNow().ns / 1'000'000'000;
  if (second != date_second_) {
    date_second_ = second;
    date_ = FormatImfFixdate(WallTime{second * 1'000'000'000});
  }
  return date_;
}

}  // namespace konsul::http
