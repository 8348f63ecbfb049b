#include "net/rpc/rpc_server.h"

#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "net/rpc/handshake.h"
#include "net/rpc/inbound.h"
#include "net/rpc/security.h"

namespace konsul::rpc {
namespace {

constexpr Duration kAcceptPause = 100ms;  // when the process is out of descriptors
constexpr Duration kEnrollmentTime = 15s;
// Log lines about connections, so that no stranger fills the disk with them.
constexpr Duration kLinesPeriod = 10s;
constexpr size_t kLinesMax = 10;  // in this time

// Worth a line in the log: neither the end of a connection nor of this process.
bool IsWorthLogging(const absl::Status& status) {
  return !absl::IsUnavailable(status) && !absl::IsCancelled(status);
}

void CloseIfDistrusted(Connection& connection) {
  if (connection.IsDistrusted()) connection.Close();
}

}  // namespace

RpcServer::RpcServer(const env::Env& env, server::TransportHandler& handler,
                     std::function<void(NodeId)> on_link, const Options& options)
    : env_(env),
      handler_(handler),
      on_link_(std::move(on_link)),
      options_(options),

      places_(handler) {}

absl::Status RpcServer::Serve(env::Listener& listener) {
  fiber::Group connections(env_.scheduler);
  while (true) {
    absl::StatusOr<std::unique_ptr<env::Stream>> stream = listener.Accept(Instant::Never());
    if (absl::IsResourceExhausted(stream.status())) {
      env_.logger.Warn("rpc", absl::StrCat("cannot accept: ", stream.status().message()));
      KONSUL_RETURN_IF_ERROR(env_.Sleep(kAcceptPause));
      continue;
    }
    if (!stream.ok()) return stream.status();
    connections.Spawn("rpc-in", [this, stream = *std::move(stream)]() mutable {
      ServeConnection(std::move(stream));
    });
  }
}

void RpcServer::ServeConnection(std::unique_ptr<env::Stream> stream) {
  Connection connection(env_, std::move(stream));
  if (places_.Add(connection)) {
    LogConnection("too many connections of one host, or of strangers: the oldest make room");
  }
  const bool has_tls = options_.tls != nullptr && options_.tls->rpc().has_certificate;
  const absl::StatusOr<bool> is_peer =
      connection.Accept(has_tls ? options_.tls : nullptr, env_.After(options_.introduction));
  if (is_peer.value_or(false) && speak_to_peer_) return ServePeer(connection);
  const absl::StatusOr<Hello> hello =
      !is_peer.ok() ? is_peer.status()
                    : AwaitIntroduction(
                          connection, [this] { return handler_.Introduce(); },
                          [&](const Hello& peer) { return Welcome(peer, connection); },
                          options_.join_secret, env_.secrets, env_.After(options_.introduction));
  absl::Status status = hello.status();
  const bool accepted = hello.ok();
  const auto admitted =
      admitted_.insert(admitted_.end(), {&connection, accepted ? hello->purpose : Purpose::kAgent,
                                         accepted ? hello->introduction.datacenter : ""});
  CloseIfDistrusted(connection);  // during the handshake
  if (accepted && hello->purpose == Purpose::kAgent) {
    status = ServeAgent(hello->introduction, connection);
  } else if (accepted && IsWan(hello->purpose)) {
    places_.Remove(connection);
    ++wan_connections_;
    status = wan_.serve(*hello, connection.TakeOver());
    --wan_connections_;
  } else if (accepted) {
    const NodeId peer = hello->introduction.id;
    places_.Introduced(connection, peer);
    Inbound inbound(env_, handler_, connection, peer, IdleTimeout(hello->purpose));
    switch (hello->purpose) {
      case Purpose::kLink:
        status = ServeLink(connection, peer, inbound);
        break;
      case Purpose::kSnapshot:
        status = inbound.ServeSnapshots();
        break;
      case Purpose::kIntroduction:
        status = inbound.AwaitEnd();
        break;
      default:
        break;
    }
  }
  admitted_.erase(admitted);
  places_.Remove(connection);
  connection.Close();
  if (IsWorthLogging(status)) {
    LogConnection(absl::StrCat(accepted ? "ended" : "refused", " a connection from ",
                               connection.peer().ToString(), ": ", status.message()));
  }
}

void RpcServer::ServePeer(Connection& connection) {
  const absl::Status status =
      speak_to_peer_(connection.TakeOver(), [&] { places_.Remove(connection); });
  places_.Remove(connection);
  if (!absl::IsPermissionDenied(status) && !absl::IsInvalidArgument(status)) return;
  LogConnection(absl::StrCat("refused a connection from ", connection.peer().ToString(), ": ",
                             status.message()));
}

void RpcServer::ServeAgents(size_t most, Speak speak) {
  agents_.SetMost(most);
  speak_to_agent_ = std::move(speak);
}

absl::Status RpcServer::Welcome(const Hello& hello, const Connection& connection) {
  const bool as_server = hello.purpose != Purpose::kAgent;
  if (as_server || !IsNewcomer(connection))
    KONSUL_RETURN_IF_ERROR(CheckPeer(connection, hello.purpose, hello.introduction.datacenter));
  if (IsWan(hello.purpose)) {
    if (!wan_.admit) return absl::FailedPreconditionError("this server's ports.serf_wan is -1");
    if (refuses_agents_ || wan_connections_ >= kWanConnectionsMax) {
      return absl::ResourceExhaustedError("this server is stopping or busy; try another one");
    }
    return wan_.admit(hello);
  }
  if (as_server) return handler_.OnIntroduction(hello.introduction);
  if (refuses_agents_) {
    return absl::FailedPreconditionError("this server is stopping; try another one");
  }
  // An agent is no server: consensus and bootstrap never hear of it.
  const server::Introduction& agent = hello.introduction;
  const std::string ours = handler_.Introduce().datacenter;
  if (!absl::EqualsIgnoreCase(agent.datacenter, ours)) {
    return absl::FailedPreconditionError(
        absl::StrCat("agent \"", agent.name, "\" is in datacenter \"", agent.datacenter,
                     "\", this server in \"", ours, "\": start it with -datacenter=", ours));
  }
  return agents_.Check(connection.peer().host);
}

absl::Status RpcServer::CheckPeer(const Connection& connection, Purpose purpose,
                                  const std::string& datacenter) const {
  return CheckInbound(IsWan(purpose) ? options_.For(datacenter) : options_, connection,
                      purpose != Purpose::kAgent);
}

bool RpcServer::IsNewcomer(const Connection& connection) const {
  return speak_to_newcomer_ && connection.secure() != nullptr &&
         !CheckInbound(options_, connection, false).ok();
}

void RpcServer::Recheck() {
  for (const auto& [connection, purpose, datacenter] : admitted_) {
    if (!CheckPeer(*connection, purpose, datacenter).ok()) connection->Close();
  }
}

void RpcServer::CloseDistrusted() {
  for (const auto& [connection, purpose, datacenter] : admitted_) CloseIfDistrusted(*connection);
}

absl::Status RpcServer::ServeAgent(const server::Introduction& agent, Connection& connection) {
  if (IsNewcomer(connection)) {
    fiber::Group timer(env_.scheduler);
    timer.Spawn("enrollment", [&] {
      if (env_.Sleep(kEnrollmentTime).ok()) connection.Close();
    });
    return speak_to_newcomer_(agent, connection.TakeOver());
  }
  // Another agent may have taken the last slot while the welcome was sent.
  KONSUL_RETURN_IF_ERROR(agents_.Check(connection.peer().host));
  places_.Remove(connection);
  agents_.Add(connection);
  const absl::Status status = speak_to_agent_(agent, connection.TakeOver());
  agents_.Remove(connection);
  return status;
}

void RpcServer::LogConnection(absl::string_view line) {
  const Instant now = env_.clock.Now();
  if (now >= lines_begun_ + kLinesPeriod) {
    lines_begun_ = now;
    lines_ = 0;
  }
  if (lines_ == kLinesMax) return;
  const bool last = ++lines_ == kLinesMax;
  env_.logger.Warn("rpc", absl::StrCat(line, last ? "; more is not logged for some seconds" : ""));
}

Duration RpcServer::IdleTimeout(Purpose purpose) const {
  // Whoever sends snapshots closes the connection itself when there are none.
  return purpose == Purpose::kSnapshot ? 2 * options_.snapshot_idle : options_.inbound_silence;
}

absl::Status RpcServer::ServeLink(Connection& connection, NodeId peer, Inbound& inbound) {
  Connection*& current = links_[peer];
  if (current != nullptr) current->Close();
  current = &connection;
  on_link_(peer);
  const absl::Status status = inbound.ServeLink();
  const auto it = links_.find(peer);
  if (it != links_.end() && it->second == &connection) links_.erase(it);
  if (!env_.scheduler.cancelled()) handler_.OnPeerLost(peer, connection.closed_by_peer());
  return status;
}

}  // namespace konsul::rpc
