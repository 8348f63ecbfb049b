// The real cluster of a run: started by the runner (started_cluster.h), or already running
// (attached_cluster.h).
//
// Owned by the run; for fibers of its scheduler. Methods may block or suspend.
#ifndef KONSUL_CHAOS_REAL_TARGET_H_
#define KONSUL_CHAOS_REAL_TARGET_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/experiment.h"
#include "chaos/injection.h"
#include "core/env/network.h"
#include "sim/checkers/findings.h"

namespace konsul::chaos::real {

// The machine from which the runner observes and controls the nodes. Its links have no latency.
inline constexpr const char* kControlAddress = "10.0.255.1";

struct Member {
  enum class Role { kServer, kAgent, kClient, kProgram };
  std::string name;  // as in selectors
  Role role = Role::kServer;
  size_t datacenter = 0;
  uint32_t number = 1;  // among its kind in the datacenter
  Labels labels;
  env::Endpoint http;  // of a client or program, only the address
  // Where other nodes connect or send datagrams to it.
  std::vector<env::Endpoint> ports;
  const Program* program = nullptr;

  bool runs_konsul() const { return role == Role::kServer || role == Role::kAgent; }
};

// The nodes of the topology, without spares, at the addresses that they have in the simulator.
// Servers come first. They refer to `experiment`.
std::vector<Member> MembersOf(const Experiment& experiment);

// Whether a started cluster injects this kind from outside. All other faults, and all faults of a
// running cluster, are leases on the agents (agent_faults.h).
bool InjectedFromOutside(Injection::Kind kind);

class Target {
 public:
  virtual ~Target() = default;

  // With the topology as it really is.
  const Experiment& experiment() const { return experiment_; }
  const std::vector<Member>& members() const { return members_; }
  // `name` must be a member's.
  const Member& member(const std::string& name) const;
  const std::string& token() const { return token_; }
  // Of the workloads' keys, and of the IDs of leases.
  const std::string& key_prefix() const { return key_prefix_; }
  const std::string& lease_prefix() const { return lease_prefix_; }
  bool attached() const { return !experiment_.execution.real.agents.empty(); }

  // The network of a machine of the runner's own. Before Start.
  virtual absl::StatusOr<std::shared_ptr<env::Network>> AddMachine(const std::string& ip) = 0;
  virtual absl::Status Start() = 0;
  // Removes what the run has left in the cluster. All leases have ended.
  virtual absl::Status CleanUp() = 0;
  virtual std::string backend() const = 0;
  // Runs an exec probe of experiment().
  virtual absl::Status Execute(const Probe& probe) = 0;

  // The rest concerns only started clusters.

  // Once every datacenter has a leader.
  virtual absl::Status StartPrograms() { return absl::OkStatus(); }
  // Begins or ends an injection, and adds to the evidence of its fault. Called for every injection,
  // also for leases.
  virtual absl::Status Apply(const Injection& /*injection*/, Effect& /*effect*/) {
    return absl::OkStatus();
  }
  // Called periodically: restarts a process that a fault has ended, and reports any other exit.
  virtual absl::Status Supervise(std::vector<Effect>& /*effects*/,
                                 checkers::Findings& /*findings*/) {
    return absl::OkStatus();
  }
  // Whether the member's process exists; empty if that is unknown.
  virtual std::optional<bool> Running(const Member& /*member*/) const { return std::nullopt; }

 protected:
  explicit Target(Experiment experiment) : experiment_(std::move(experiment)) {}

  Experiment experiment_;
  std::vector<Member> members_;
  std::string token_;
  std::string key_prefix_;
  std::string lease_prefix_;
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_TARGET_H_
