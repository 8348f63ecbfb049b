// An oracle that looks at the servers themselves: what their consensus decides, stores and applies.
// It is told at the moments of server::Observer, from the servers' fibers, and changes nothing.
//
// What clients are told is judged by the oracle of their workload (sim/workloads/workload.h).
#ifndef KONSUL_SIM_CHECKERS_SERVER_ORACLE_H_
#define KONSUL_SIM_CHECKERS_SERVER_ORACLE_H_

#include <optional>
#include <string>
#include <vector>

#include "core/base/hash.h"
#include "core/raft/raft.h"
#include "sim/checkers/findings.h"

namespace konsul::checkers {

class ServerOracle {
 public:
  virtual ~ServerOracle() = default;

  // What it reports.
  virtual std::vector<Invariant> invariants() const { return {}; }

  // A process begins with what it has recovered.
  struct Recovered {
    std::string address;  // as clients know it
    raft::Status status;
    raft::SnapshotPoint base;
    std::vector<raft::Entry> log;  // behind the base
  };
  virtual void Started(const Recovered& /*server*/) {}
  // A message has arrived; consensus is about to take it.
  virtual void Received(const raft::Message& /*message*/) {}
  // After every input of consensus, with the work that came out of it, before any of it is done.
  struct Output {
    const raft::Raft& raft;
    const raft::Status& status;
    const raft::Ready& ready;
    bool new_base;  // the log begins behind another entry than before
  };
  virtual void Decided(const Output& /*output*/) {}
  // The oldest batch that was being written is durable; the hard state that it had, if any.
  virtual void Persisted(NodeId /*node*/, const std::optional<raft::HardState>& /*hard_state*/) {}
  struct Progress {
    std::string address;
    NodeId node;
    Index index;  // up to which everything is applied
    Hash128 digest;
    bool restored;  // a snapshot has taken the place of the state since the last time
  };
  virtual void Applied(const Progress& /*progress*/) {}
  // The server's disk was taken away: who starts there next is somebody else.
  virtual void Wiped(NodeId /*node*/) {}
  // The server's disk was put back to an earlier image.
  virtual void RolledBack(NodeId /*node*/) {}
  // A copy of a server starts. It reports as `copy`, while configurations and messages know only
  // `original`.
  virtual void Copied(NodeId /*original*/, NodeId /*copy*/) {}
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_SERVER_ORACLE_H_
