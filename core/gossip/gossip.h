// Who is there, and who is not any more: SWIM with the Lifeguard extensions, as a value.
//
// A Gossip takes packets, the states of others and "it is now T", and gives a Ready: packets to
// send, members to exchange full states with, events. It has no clock, no I/O and no fiber; its
// random numbers come from the stream that it is given. One owner (net/gossip/driver.h, or a
// test) calls it from one fiber at a time; no call suspends, except in a Pause.
//
//     gossip.Receive(now, from, packet);          // or Tick, Merge, Leave
//     if (gossip.HasReady()) {
//       Ready ready = gossip.TakeReady();
//       send ready.packets; dial ready.exchanges; tell others of ready.events
//     }
//     sleep until gossip.NextDeadline(), then gossip.Tick(now)
//
// docs/internals/gossip.md says which rule solves which problem.
#ifndef KONSUL_CORE_GOSSIP_GOSSIP_H_
#define KONSUL_CORE_GOSSIP_GOSSIP_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/random.h"
#include "core/gossip/options.h"
#include "core/gossip/ready.h"
#include "core/gossip/types.h"

namespace konsul::gossip {

// Work on all members of a large pool takes longer than an election timeout, so it calls this
// regularly. It may suspend, and other fibers may change the pool meanwhile. Null: no pauses.
using Pause = std::function<void()>;

class Gossip {
 public:
  // `self` has passed CheckProfile. `random` is a stream that nobody else uses.
  Gossip(const Options& options, Profile self, env::Random random, Instant now);
  ~Gossip();
  Gossip(const Gossip&) = delete;
  Gossip& operator=(const Gossip&) = delete;

  // A packet from the address `from`, which gets the answer. Anything that decodes is accepted.
  void Receive(Instant now, const env::Endpoint& from, Packet packet);
  // Time has passed; cheap and harmless when nothing is due. Handles the timers of at most
  // Options::members_per_turn members, so NextDeadline() may still be `now`.
  void Tick(Instant now);

  // An exchange of full states: each tells its marks, then what the other one lacks, and merges
  // what it is told; whoever dialled. Two that know the same of a member have the same mark of it.
  std::vector<uint64_t> Marks(const Pause& pause = nullptr) const;
  // Everything that this node knows, but for what somebody with these marks knows, too.
  std::vector<News> StateBeyond(Instant now, const std::vector<uint64_t>& marks,
                                const Pause& pause = nullptr) const;
  void Merge(Instant now, std::vector<News> state, const Pause& pause = nullptr);

  // Before any input: until Claim, this node displaces no member with its name. Others cannot tell
  // a copy from a member that has moved, so the copy has to find out first. `has_moved`: its data
  // directory was last used at another address.
  void Withhold(bool has_moved);
  // Instead of Withhold, for a node that is known to be a copy: it never claims its name.
  void WithholdAsCopy();
  bool withholds() const;
  // Whether this node has moved, and has then reached another process with its name and ID.
  bool is_copy() const;
  // After merging another member's state. Ends Withhold, unless another node has the name. Returns
  // false while that node is being asked whether it is there.
  bool Claim(Instant now);
  // The stream ping `seq` reached a process with another gossip key. During a key rotation, that
  // can be this node's original.
  void NoteOtherKey(Instant now, uint32_t seq);

  // This node has other tags, another address or role from now on. InvalidArgument when the profile
  // exceeds a limit, or has another name or id.
  absl::Status Update(Instant now, Profile profile);
  // Says good-bye. Tick and Receive go on until has_left(); then the process may end.
  void Leave(Instant now);
  bool has_left(Instant now) const;
  // Declares another member to have left, so that nobody waits for it any more. One that is alive,
  // such as this node, stays. `prune`: nobody shows it any more, and it is soon forgotten. NotFound
  // when there is no such member.
  absl::Status ForceLeave(Instant now, absl::string_view name, bool prune = false);
  // This node knows nothing any more of the others for whom `is_stranger`, which never counted as
  // members of its pool. They are not told.
  void Forget(Instant now, const std::function<bool(const Profile&)>& is_stranger);

  bool HasReady() const;
  // Moves the work out.
  Ready TakeReady();
  // When Tick has to be called at the latest.
  Instant NextDeadline() const;

  // ---- A look from outside.
  const Profile& self() const;
  // The node that has this node's name, while it is another one.
  std::optional<Member> name_taken_by() const;
  // Whether there is one, or one is being asked whether it is there, or this client agent has moved
  // and could not look for one yet.
  bool name_is_disputed() const;
  // nullopt when it is not known. This node is a member, too.
  std::optional<Member> Find(absl::string_view name) const;
  // Calls `visit` with each, ordered by name. Pruned members are skipped unless `with_pruned`.
  void ForEachMember(const std::function<void(const Member&)>& visit, bool with_pruned = false,
                     const Pause& pause = nullptr) const;
  // The same for servers only, in a time that does not depend on the other members.
  void ForEachServer(const std::function<void(const Member&)>& visit) const;
  // Where a member is in the network; nullopt until this node has asked it for the first time.
  std::optional<Coordinate> CoordinateOf(absl::string_view name) const;
  // The greatest Member::change that there was.
  uint64_t changes() const;
  // Alive or suspect, this node included; and all that are known.
  size_t members_up() const;
  size_t members_known() const;
  size_t members_failed() const;
  size_t members_left() const;  // without the pruned ones
  // Lifeguard's local health: 0 is good, Options::health_max is bad.
  uint32_t health() const;
  const Counters& counters() const;

 private:
  struct Core;  // see core.h
  std::unique_ptr<Core> core_;
};

}  // namespace konsul::gossip

#endif  // KONSUL_CORE_GOSSIP_GOSSIP_H_
