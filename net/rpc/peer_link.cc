#include "net/rpc/peer_link.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/server/consensus.h"

namespace konsul::rpc {
namespace {

// The peer refuses this server, or is another one than expected. Only an operator can change that.
bool IsRefusal(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) || absl::IsInvalidArgument(status) ||
         absl::IsNotFound(status) || absl::IsPermissionDenied(status) ||
         absl::IsAlreadyExists(status);
}

}  // namespace

PeerLink::PeerLink(const env::Env& env, Dialer& dialer, server::TransportHandler& handler,
                   NodeId peer)
    : env_(env),
      random_(env.random.Fork(absl::StrCat("peer-link-", peer.value))),
      dialer_(dialer),
      options_(dialer.options()),
      handler_(handler),
      peer_(peer),
      backoff_(options_.redial_min, options_.redial_max),
      pause_ends_(env.scheduler) {}

void PeerLink::Run() {
  while (!stopped_) {
    const absl::Status status = RunOnce();
    if (env_.scheduler.cancelled() || stopped_) return;
    if (!Pause(status).ok()) return;
  }
}

void PeerLink::Stop() {
  stopped_ = true;
  pause_ends_.WakeAll();
  if (connection_ != nullptr) connection_->Close();
}

void PeerLink::AddAddress(const env::Endpoint& endpoint) {
  for (const Address& address : addresses_) {
    if (address.endpoint == endpoint) return;
  }
  // The one that works stays the first.
  addresses_.insert(addresses_.begin() + (connection_ == nullptr ? 0 : 1), Address{endpoint});
  if (addresses_.size() > kAddressesMax) addresses_.pop_back();
  DialNow();
}

void PeerLink::DialNow() {
  if (connection_ != nullptr) return;
  for (Address& address : addresses_) address.refused_until = Instant::Past();
  dial_now_ = true;
  pause_ends_.WakeAll();
}

void PeerLink::NoteFailure(const env::Endpoint& endpoint, const absl::Status& status) {
  const auto address = std::find_if(addresses_.begin(), addresses_.end(),
                                    [&](const Address& a) { return a.endpoint == endpoint; });
  if (address == addresses_.end()) return;
  if (IsRefusal(status)) address->refused_until = env_.After(options_.refused / 2);
  if (!IsRefusal(status) && !absl::IsDataLoss(status)) return;
  if (address->refusal == status.message() || handler_.IsLeaving()) return;
  address->refusal = std::string(status.message());
  env_.logger.Warn("rpc", absl::StrCat("peer ", ToHex(peer_.value), " at ", endpoint.ToString(),
                                       ": ", address->refusal));
}

absl::Status PeerLink::Pause(const absl::Status& status) {
  const Duration delay = backoff_.Next();
  const Instant end =
      env_.After(env::Jitter(IsRefusal(status) ? options_.refused : delay, random_));
  while (!dial_now_ && !stopped_) {
    const absl::Status waited = pause_ends_.Wait(end);
    if (absl::IsCancelled(waited)) return waited;
    if (absl::IsDeadlineExceeded(waited)) break;
  }
  dial_now_ = false;
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<Connection>> PeerLink::Dial() {
  absl::Status result = absl::FailedPreconditionError("refused everywhere");
  // Others may be added and dropped meanwhile.
  for (const Address& address : std::vector<Address>(addresses_)) {
    if (address.refused_until > env_.clock.Now()) continue;
    auto connection = dialer_.Dial(peer_, address.endpoint, Purpose::kLink, Instant::Never());
    if (connection.ok()) {
      std::erase_if(addresses_, [&](const Address& a) { return a.endpoint == address.endpoint; });
      addresses_.insert(addresses_.begin(), address);
      if (addresses_.size() > kAddressesMax) addresses_.pop_back();
      return connection;
    }
    if (env_.scheduler.cancelled() || stopped_) return connection;
    NoteFailure(address.endpoint, connection.status());
    // Where nobody answers now, the peer may be in a moment.
    if (IsRefusal(result)) result = connection.status();
  }
  return result;
}

absl::Status PeerLink::RunOnce() {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Connection> connection, Dial());
  if (stopped_) return absl::OkStatus();
  const Instant began = env_.clock.Now();
  dial_now_ = false;
  absl::Status status;
  {
    fiber::Group group(env_.scheduler);
    connection_ = connection.get();
    env_.scheduler.MakeUrgent();
    group.Spawn("rpc-out-writer", [&] {
      env_.scheduler.MakeUrgent();
      (void)connection->RunWriter();
    });
    group.Spawn("rpc-out-ping", [&] { SendPings(*connection); });
    status = ReceiveReplies(*connection);
    connection_ = nullptr;
    connection->Close();
  }
  Abandon(absl::AbortedError("the connection to the leader broke; the outcome is unknown"));
  // A connection that lived earns quick attempts again; one that is cut down at once does not.
  if (env_.clock.Now() - began > options_.redial_max) {
    backoff_.Reset();
    addresses_.front().refusal.clear();
  }
  if (!env_.scheduler.cancelled()) handler_.OnPeerLost(peer_, connection->closed_by_peer());
  return status;
}

absl::Status PeerLink::ReceiveReplies(Connection& connection) {
  while (true) {
    // Something must come: pings are answered.
    KONSUL_ASSIGN_OR_RETURN(Envelope reply, connection.Receive(env_.After(options_.silence)));
    const auto it = pending_.find(reply.request_id);
    if (it == pending_.end()) continue;  // a pong, or its caller has given up
    Finish(*it->second, std::move(reply.body));
    pending_.erase(it);
  }
}

void PeerLink::SendPings(Connection& connection) {
  while (env_.Sleep(options_.ping).ok()) (void)connection.Send({.body = Ping{handler_.Applied()}});
}

void PeerLink::Abandon(const absl::Status& status) {
  while (!pending_.empty()) {
    Finish(*pending_.begin()->second, status);
    pending_.erase(pending_.begin());
  }
}

void PeerLink::Finish(Pending& pending, absl::StatusOr<Body> reply) {
  pending.reply = std::move(reply);
  pending.done = true;
  pending.wakes.WakeAll();
}

void PeerLink::Send(raft::Message message) {
  if (connection_ == nullptr) return;
  const absl::Status status = connection_->Send({.body = std::move(message)});
  // Consensus repeats what was dropped. What fits no frame it would repeat for ever.
  static_assert(server::kCommandBytesMax <= kFramePayloadMax / 2);
  KONSUL_CHECK(!absl::IsInvalidArgument(status), status.message());
}

absl::StatusOr<Body> PeerLink::Call(Body request, Instant deadline) {
  if (connection_ == nullptr) {
    return absl::UnavailableError(absl::StrCat("no connection to ", address().ToString()));
  }
  if (pending_.size() >= kCallsMax) {
    return absl::ResourceExhaustedError(
        absl::StrCat("too many requests wait for the server at ", address().ToString()));
  }
  const Duration left = deadline - env_.clock.Now();
  if (left <= 0ns) return absl::DeadlineExceededError("no time left to forward the request");
  const uint64_t id = next_request_id_++;
  const auto timeout_ms = static_cast<uint32_t>(std::clamp<int64_t>(ToMillis(left), 1, 600'000));
  KONSUL_RETURN_IF_ERROR(connection_->Send({id, timeout_ms, std::move(request)}));
  Pending pending(env_.scheduler);
  pending_.emplace(id, &pending);
  while (!pending.done) {
    const absl::Status status = pending.wakes.Wait(deadline);
    if (!status.ok() && !pending.done) {
      pending_.erase(id);
      return status;
    }
  }
  if (pending.reply.ok()) {
    if (const auto* error = std::get_if<absl::Status>(&*pending.reply)) return *error;
  }
  return std::move(pending.reply);
}

}  // namespace konsul::rpc
