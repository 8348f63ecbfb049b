// Polls every server and agent from the control machine: for live labels, events, liveness, the
// report, and election safety as far as samples show it.
//
// Owned by the run, and destroyed on one of its fibers. No method suspends.
#ifndef KONSUL_CHAOS_REAL_MONITOR_H_
#define KONSUL_CHAOS_REAL_MONITOR_H_

#include <deque>
#include <map>
#include <string>

#include "chaos/inventory.h"
#include "chaos/real/stage.h"
#include "core/fiber/scheduler.h"
#include "sim/checkers/election_safety.h"
#include "sim/checkers/liveness.h"
#include "sim/report/recorder.h"

namespace konsul::chaos::real {

class Monitor {
 public:
  // All must outlive the monitor.
  Monitor(RealStage& stage, const Target& cluster, checkers::Findings& findings,
          report::Recorder& recorder);

  void Start();

  Inventory Nodes() const;
  // Its servers; `running` means that a server responds and knows a leader.
  checkers::LivenessView View(size_t datacenter) const;
  // The name of an agent that does not respond, or of a server that does not count all others as
  // voters; empty if there is none.
  std::string Unready() const;
  // Whether a new leader was seen in a datacenter, for each of them since the last call.
  std::vector<size_t> TakeElections() { return std::exchange(elections_, {}); }

 private:
  struct Sample {
    Duration at = -1h;
    raft::Status status;
    bool has_leader = false;
    uint64_t voters = 0;
  };

  void Poll(size_t position);
  void Record(size_t position, const Sample& sample);
  bool Fresh(size_t position) const;

  RealStage& stage_;
  const Target& cluster_;
  report::Recorder& recorder_;
  std::vector<Sample> samples_;                  // by position among the members
  std::deque<checkers::ElectionSafety> safety_;  // by datacenter
  std::vector<size_t> elections_;
  fiber::Group fibers_;
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_MONITOR_H_
