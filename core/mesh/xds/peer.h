// The server's side of the xDS protocol for one ADS stream: what the client subscribes to, what it
// has, and what to send next (docs/reference/xds.md). It does no I/O and never suspends.
#ifndef KONSUL_CORE_MESH_XDS_PEER_H_
#define KONSUL_CORE_MESH_XDS_PEER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/mesh/xds/messages.h"
#include "core/mesh/xds/resources.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {

class Peer {
 public:
  // The longest that an update waits for the ACK of the previous one, or for clusters to warm.
  static constexpr Duration kAckWait = 2s;
  // A resource that listeners or routes may still use is removed no sooner and no later than this.
  static constexpr Duration kLingerMin = 2s, kLingerMax = 30s;
  // How long a first state-of-the-world response waits for a named resource. Without it, a
  // reconnected client would delete its copy.
  static constexpr Duration kMissingWait = 10s;
  static constexpr size_t kErrorBytesMax = 1024;
  static constexpr size_t kSubscribedBytesMax = 8 << 20;  // of NameBytes

  struct Status {
    bool requested = false;
    bool pending = false;             // a response is due, or awaits its ACK
    size_t resources = 0;             // that the client has accepted
    uint64_t sent = 0, accepted = 0;  // versions; 0: none
    std::string error;                // of a resource that is still rejected
  };

  // A resource that the client has rejected by itself. It points into the Peer.
  struct Rejected {
    const std::string& name;
    const std::string& error;
    uint64_t version, nonce;
    const Resource* accepted;  // the version that the client keeps; null if that is not known
  };

  // Nonces count up from `nonce`. It should be random: Envoy may repeat those of a previous stream.
  Peer(Protocol protocol, uint64_t nonce) : protocol_(protocol), nonce_(nonce) {}

  // ResourceExhausted beyond kNamesMax or kSubscribedBytesMax. Ignores types that are not served.
  absl::Status Handle(const Request& request, Instant now);
  // Sends what is due of `resources`. Returns when to call again if nothing else happens.
  Instant Push(const Resources& resources, Instant now,
               absl::FunctionRef<void(const Response&)> send);

  Status StatusOf(Type type) const;
  std::vector<Rejected> RejectedOf(Type type) const;
  bool HasAccepted(Type type, absl::string_view name, uint64_t version) const;
  // The memory of the names that the client has sent.
  size_t NameBytes() const;

 private:
  // Versions that no resource has.
  static constexpr uint64_t kRemoved = 0, kUnknown = 1;

  // A resource that the client has, or was sent.
  struct Entry {
    enum class State {
      kAccepted,
      kPending,
      kSuspect,  // it was rejected together with others, and will be sent alone
      kRejected,
    };
    State state = State::kAccepted;
    bool warm = false;      // it was answered since its cluster or listener was last sent
    bool withheld = false;  // complete responses have `accepted` in place of `sent`
    bool alone = false;     // it was the only change in the response that was rejected
    bool certain = false;   // the client has `accepted`, and no later version
    uint64_t version = kUnknown;
    uint64_t nonce = 0;
    Instant gone = Instant::Never();  // when the proxy's configuration lost it
    std::shared_ptr<const Resource> sent, accepted;
    std::string error;
  };
  struct Subscription {
    bool Covers(absl::string_view name) const { return wildcard || names.contains(name); }
    bool awaits_ack() const { return answered_nonce != sent_nonce; }

    bool requested = false, wildcard = false;
    bool named = false;    // it has ever named a resource, so that an empty list is no wildcard
    bool settled = false;  // the client has accepted all that the last Push had for it
    std::set<std::string, std::less<>> names;
    std::map<std::string, Entry, std::less<>> entries;
    uint64_t sent_nonce = 0, answered_nonce = 0;
    uint64_t sent_version = 0, accepted_version = 0;
    size_t name_bytes = 0, initial_bytes = 0;
    Instant requested_at, sent_at = Instant::Past();
    Instant due_since = Instant::Never();  // of a response that is held back
  };
  struct Change {
    std::string name;
    std::shared_ptr<const Resource> resource;  // null: a removal
  };
  // One call of Push.
  struct Round {
    // Whether `deadline` is still to come; if so, Push is due then.
    bool Before(Instant deadline);

    const Resources& resources;
    const Instant now;
    Instant next = Instant::Never();
  };

  // Whether each response has all subscribed resources, and removes the others.
  bool IsComplete(Type type) const {
    return protocol_ == Protocol::kStateOfTheWorld &&
           (type == Type::kCluster || type == Type::kListener);
  }
  void Answer(Type type, const Request& request);
  void Subscribe(Type type, const Request& request);
  std::vector<Change> Changes(Type type, Round& round);
  bool MayRemove(Type type, const Entry& entry, Round& round) const;
  bool MustWait(Type type, Round& round) const;
  Response Stage(Type type, const std::vector<Change>& changes, Instant now);

  const Protocol protocol_;
  uint64_t nonce_;
  ByType<Subscription> subscriptions_;
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_PEER_H_
