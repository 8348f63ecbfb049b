// Keeps faults alive on agents by renewing their leases. If the runner stops doing so, each agent
// heals itself after `safety.deadman`.
//
// Owned by the run, and destroyed on one of its fibers. No method suspends.
#ifndef KONSUL_CHAOS_REAL_LEASES_H_
#define KONSUL_CHAOS_REAL_LEASES_H_

#include <map>
#include <string>

#include "chaos/real/agent_faults.h"
#include "chaos/real/stage.h"
#include "core/fiber/scheduler.h"

namespace konsul::chaos::real {

class Leases {
 public:
  // Both must outlive this object.
  Leases(RealStage& stage, const Target& cluster)
      : stage_(stage),
        cluster_(cluster),
        wake_(stage.control().scheduler),
        fibers_(stage.control().scheduler) {}

  // Holds the fault until End(injection). The agent's count is added to `effect`, which may be
  // null and must outlive this object.
  void Begin(uint64_t injection, AgentFault fault, Effect* effect);
  void End(uint64_t injection);
  void EndAll();
  // Whether every lease was removed or has expired.
  bool healed() const { return fibers_.empty(); }
  // The first refusal of a fault by an agent.
  const absl::Status& status() const { return status_; }

 private:
  class Holder;

  RealStage& stage_;
  const Target& cluster_;
  std::map<uint64_t, bool> active_;  // by injection
  uint64_t begun_ = 0;
  absl::Status status_;
  fiber::WaitList wake_;
  fiber::Group fibers_;
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_LEASES_H_
