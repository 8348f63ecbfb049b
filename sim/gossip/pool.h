// Many members of one pool, without anything around them: gossip::Gossip values and the messages
// between them, in virtual time. A hundred of them run a thousand times faster than real time,
// which complete processes in a sim::World do not. A run is a pure function of the options, the
// seed and what the caller does to it.
//
// Faults:
//   packets      are lost, arrive twice or late, each for itself. Exchanges are streams: they fail
//                only as a whole.
//   partitions   nothing passes between members of different sides. A member has one side.
//   slow         messages to and from a member wait until it is well again. Its clock goes on, and
//                its time-outs end. This is the fault of the Lifeguard paper.
//   stopped      the whole process stands still. When it goes on, its time-outs come first, then
//                what arrived meanwhile: the worse order.
//   killed       without a word. It may be started again, and then begins anew: at another address,
//                with another id, or by a clock that was set back.
#ifndef KONSUL_SIM_GOSSIP_POOL_H_
#define KONSUL_SIM_GOSSIP_POOL_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "core/env/random.h"
#include "core/gossip/gossip.h"
#include "sim/event_queue.h"

namespace konsul::sim {

// In percent of the packets.
struct PacketFaults {
  uint32_t lost = 0;
  uint32_t doubled = 0;
  uint32_t late = 0;  // by up to a second, so that others overtake them
};

struct PoolOptions {
  gossip::Options gossip;
  uint64_t seed = 1;
  Duration latency_min = 100us;
  Duration latency_max = 2ms;
  PacketFaults faults;
  // What members say of themselves has the length that it has in real pools.
  bool real_profiles = false;
};

class GossipPool : private EventTarget {
 public:
  enum class Condition : uint8_t { kWell, kSlow, kStopped };
  using Observer = std::function<void(size_t member, const gossip::Event& event)>;
  static constexpr size_t kMembersMax = 16'384;  // crowd.h has larger pools

  explicit GossipPool(const PoolOptions& options);

  // Whose address this is, or was.
  static size_t MemberAt(const env::Endpoint& address) { return address.port - size_t{1}; }

  // A new member, which knows nobody. Its number is its place in the order of Add.
  size_t Add(std::string name);
  size_t size() const { return members_.size(); }
  // An exchange of full states, as `konsulctl join` asks for.
  void Join(size_t member, size_t with);
  // All know all, at once.
  void Introduce();

  void Kill(size_t member);
  // What is not as it was in the life before.
  struct Changes {
    bool address = false;
    bool id = false;
    Duration clock_behind{};
  };
  void Restart(size_t member, const Changes& changes);
  void SetCondition(size_t member, Condition condition);
  void SetSide(size_t member, int side) { members_[member].side = side; }
  void SetFaults(const PacketFaults& faults) { options_.faults = faults; }

  // Null when it was killed. After a call that changes it, Pump().
  gossip::Gossip* at(size_t member) { return members_[member].gossip.get(); }
  // Sends what the member has to say, and sees to it that it is woken in time.
  void Pump(size_t member);

  void RunFor(Duration duration);
  Time now() const { return now_; }
  // The clock of all members.
  Instant Now() const { return Instant{now_.ns}; }
  // Sees all events; must not touch the pool.
  void SetObserver(Observer observer) { observer_ = std::move(observer); }
  // What all exchanges of full states have taken, in both directions: gossip::Counters has the
  // packets.
  uint64_t exchanged_bytes() const { return exchanged_bytes_; }

 private:
  // Of an exchange: the marks of one, of the other, and what each lacks.
  struct Exchanged {
    enum Step : uint8_t { kMarks, kMarksBack, kState, kStateBack } step = kMarks;
    std::vector<uint64_t> marks;  // with kState those of kMarks again, as the other one knows them
    std::vector<gossip::News> news;
  };
  struct Message {
    env::Endpoint from;
    env::Endpoint to;
    std::variant<gossip::Packet, Exchanged> body;
  };
  struct Member {
    gossip::Profile profile;
    std::unique_ptr<gossip::Gossip> gossip;
    Condition condition = Condition::kWell;
    int side = 0;
    uint64_t lives = 0;
    Time wakes = Time::Never();   // the earliest event that will tick it
    std::deque<Message> arrived;  // while it is not well
    std::deque<Message> leaving;
  };

  void OnEvent(uint32_t what, uint64_t arg) override;
  void Tick(size_t member);
  void Exchange(size_t member, const env::Endpoint& with);
  void Continue(size_t member, const env::Endpoint& with, Exchanged said);
  void Send(Message message);
  void Transmit(Message message);
  void Arrive(Message message, Duration latency);
  void Deliver(Message message);

  PoolOptions options_;
  env::Random random_;
  Time now_{1'000'000'000};
  EventQueue events_;
  std::vector<Member> members_;
  std::vector<Message> flying_;  // by slot
  std::vector<uint32_t> free_slots_;
  uint64_t exchanged_bytes_ = 0;
  Observer observer_;
};

}  // namespace konsul::sim

#endif  // KONSUL_SIM_GOSSIP_POOL_H_
