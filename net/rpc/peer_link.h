// The outgoing connection to one peer: dialled again whenever it breaks, at all addresses where the
// peer may be.
#ifndef KONSUL_NET_RPC_PEER_LINK_H_
#define KONSUL_NET_RPC_PEER_LINK_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/env/backoff.h"
#include "core/env/env.h"
#include "core/server/transport.h"
#include "net/rpc/connection.h"
#include "net/rpc/dial.h"

namespace konsul::rpc {

class PeerLink {
 public:
  // Requests that may wait for their replies; beyond, Call refuses.
  static constexpr size_t kCallsMax = 4096;
  // Addresses that are remembered. A server moves seldom, and its last two matter.
  static constexpr size_t kAddressesMax = 4;

  PeerLink(const env::Env& env, Dialer& dialer, server::TransportHandler& handler, NodeId peer);

  // Keeps the connection up until the calling fiber is cancelled, or stopped.
  void Run();
  // Ends Run and the connection; messages are dropped from now on, requests find no connection.
  void Stop();
  // Takes a Stop back. The caller sees to it that Run runs.
  void Resume() { stopped_ = false; }

  // As of server::Transport.
  void Send(raft::Message message);
  absl::StatusOr<Body> Call(Body request, Instant deadline);
  // Ends every call under way with `status`.
  void Abandon(const absl::Status& status);

  // The peer may be there. Nobody knows which of several addresses is the newest, so all are tried;
  // one that is new comes first, and is dialled at once.
  void AddAddress(const env::Endpoint& address);
  // Where it answered last, or is tried first.
  const env::Endpoint& address() const { return addresses_.front().endpoint; }
  bool connected() const { return connection_ != nullptr; }
  // The peer is up, as it has just dialled us: no more waiting before the next attempt.
  void DialNow();

 private:
  struct Address {
    env::Endpoint endpoint;
    std::string refusal;  // the last one that was logged; they repeat at every attempt
    Instant refused_until = Instant::Past();
  };
  // A request that waits for its reply; lives on the caller's stack.
  struct Pending {
    explicit Pending(fiber::Scheduler& scheduler) : wakes(scheduler) {}
    fiber::WaitList wakes;
    absl::StatusOr<Body> reply = absl::UnknownError("no reply yet");
    bool done = false;
  };

  absl::Status RunOnce();
  absl::StatusOr<std::unique_ptr<Connection>> Dial();
  absl::Status ReceiveReplies(Connection& connection);
  void SendPings(Connection& connection);
  void Finish(Pending& pending, absl::StatusOr<Body> reply);
  // Suspends between two attempts, `status` being why the last one ended.
  absl::Status Pause(const absl::Status& status);
  void NoteFailure(const env::Endpoint& endpoint, const absl::Status& status);

  const env::Env env_;
  env::Random random_;
  Dialer& dialer_;
  const Options& options_;
  server::TransportHandler& handler_;
  const NodeId peer_;
  std::vector<Address> addresses_;    // the first one is where it answered last
  Connection* connection_ = nullptr;  // while it is up
  env::Backoff backoff_;
  bool dial_now_ = false;
  bool stopped_ = false;
  fiber::WaitList pause_ends_;
  uint64_t next_request_id_ = 1;
  std::map<uint64_t, Pending*> pending_;
};

}  // namespace konsul::rpc

#endif  // KONSUL_NET_RPC_PEER_LINK_H_
