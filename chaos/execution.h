// The parts of an experiment (experiment.h) that say where it runs, when it stops early, what it
// measures and what it writes. Plain data.
#ifndef KONSUL_CHAOS_EXECUTION_H_
#define KONSUL_CHAOS_EXECUTION_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/time.h"

namespace konsul::chaos {

// `spec.mode`.
enum class Worlds { kSim, kReal, kBoth };

// `spec.real`.
struct RealSettings {
  // What shapes traffic: netem in the kernel, or a switch in the runner.
  enum class Backend { kAuto, kNetem, kUserspace };
  uint64_t runs = 1;
  Backend backend = Backend::kAuto;
  Duration timeout = 10min;  // of one run
  // HTTP addresses of the agents of a running cluster. Empty: the runner starts a cluster.
  std::vector<std::string> agents;
  friend bool operator==(const RealSettings&, const RealSettings&) = default;
};

// An item of `steadyState.probes`. All must pass before the faults and after healing.
struct Probe {
  enum class Type { kHttp, kExec };
  std::string name;
  Type type = Type::kHttp;
  // kHttp, from `url`. The host is a node, or a datacenter: then one passing node is enough.
  std::string host;
  uint16_t port = 0;  // 0: the agent's HTTP port
  std::string target = "/";
  uint32_t status = 200;  // `tolerance`
  std::string contains;   // in the body
  // kExec, real clusters only: must exit with 0.
  std::vector<std::string> command;
  Duration timeout = 2s;
  Duration interval = 250ms;
  friend bool operator==(const Probe&, const Probe&) = default;
};

// An item of `safety.abortWhen`: a probe that keeps failing, or a resource of the runner's machine.
struct AbortCondition {
  enum class Host { kNone, kDiskFreePercent, kMemoryFreePercent };
  std::string probe;
  Duration fails_for{};
  Host host = Host::kNone;
  uint32_t below = 0;
  friend bool operator==(const AbortCondition&, const AbortCondition&) = default;
};

// An item of `invariants` with `type: slo`.
struct Slo {
  // kLeaderGap has one sample per injection: the longest time without an acknowledged write until
  // the next injection.
  enum class Measure { kLeaderGap, kReadLatency, kWriteLatency };
  enum class Stat { kP50, kP99, kMax };
  std::string name;
  Measure measure = Measure::kLeaderGap;
  Stat stat = Stat::kMax;
  Duration max{};
  uint32_t real_percent = 100;  // `realFactor`: real clusters are allowed this share of `max`
  friend bool operator==(const Slo&, const Slo&) = default;
};

// `spec.outputs`.
struct Outputs {
  std::string dir = "out/chaos/${name}/${seed}";
  std::vector<std::string> formats;  // file names; empty: all
  bool shrink = false;               // `onFailure.shrink`
  friend bool operator==(const Outputs&, const Outputs&) = default;
};

struct Execution {
  Worlds worlds = Worlds::kSim;
  RealSettings real;
  std::vector<Probe> probes;
  std::vector<AbortCondition> abort_when;
  Duration deadman = 5s;  // a fault on a real node heals this long after its last renewal
  std::vector<Slo> slos;
  Outputs outputs;
  friend bool operator==(const Execution&, const Execution&) = default;
};

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_EXECUTION_H_
