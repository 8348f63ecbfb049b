// What the protocol wants done, and what it knows.
#ifndef KONSUL_CORE_GOSSIP_READY_H_
#define KONSUL_CORE_GOSSIP_READY_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/histogram.h"
#include "core/base/time.h"
#include "core/gossip/types.h"

namespace konsul::gossip {

struct Member {
  std::shared_ptr<const Profile> profile;  // never null
  State state = State::kAlive;
  uint64_t incarnation = 0;
  Instant since;  // when this node learned of the state
  // Its latest event: greater than the numbers of all events before, of any member.
  uint64_t change = 0;
};

// The events in their order tell how members() came about.
struct Event {
  enum class Kind : uint8_t {
    kJoined,     // is new, or is back after it had failed or left
    kUpdated,    // has another id, address or tags
    kSuspected,  // does not answer somebody
    kRefuted,    // the suspicion was wrong
    kFailed,
    kLeft,
    kReaped,  // is forgotten
    // The name of this node belongs to another one, the member of this event. This node is no
    // member meanwhile, and takes the name when the other one fails or leaves.
    kNameTaken,
    kNameRegained,
  };
  Kind kind = Kind::kJoined;
  Member member;     // as it is now
  std::string from;  // who said so, where it was somebody else than the member
};
// "joined".
absl::string_view EventName(Event::Kind kind);

struct Outgoing {
  env::Endpoint to;
  Packet packet;
};

// A probe that got no Ack by UDP, to be repeated by TCP. The Ack goes to Gossip::Receive.
struct StreamPing {
  env::Endpoint to;
  Ping ping;
  Instant deadline;
};

struct Ready {
  std::vector<Outgoing> packets;
  std::optional<StreamPing> stream_ping;
  // To be dialled for an exchange of full states (Gossip::Marks). It may fail.
  std::vector<env::Endpoint> exchanges;
  std::vector<Event> events;
};

// Since the start.
struct Counters {
  uint64_t packets = 0;
  uint64_t bytes = 0;  // an upper bound, see WireBytesMax
  uint64_t probes = 0;
  uint64_t failed_probes = 0;
  uint64_t refutations = 0;      // of suspicions about this node
  uint64_t stalls = 0;           // times that this process did not run when it should have
  uint64_t refused_members = 0;  // beyond Options::members_max
  uint64_t name_conflicts = 0;   // packets and states in which two nodes claimed one name
  uint64_t degraded_probes = 0;
  uint64_t flaps = 0;  // members that were back within a minute of their failure
  Histogram probe_time;
};

}  // namespace konsul::gossip

#endif  // KONSUL_CORE_GOSSIP_READY_H_
