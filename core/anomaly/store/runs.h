// The commands of remediation. They enforce its limits, so that these hold whichever server
// proposes them (docs/internals/decisions/0051-anomalies-and-remediation.md). Functions suspend as
// their transaction does, and their errors are the store's.
#ifndef KONSUL_CORE_ANOMALY_STORE_RUNS_H_
#define KONSUL_CORE_ANOMALY_STORE_RUNS_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/alert/store/write.h"
#include "core/anomaly/store/policy.h"
#include "core/catalog/holds.h"

namespace konsul::remedy {

inline constexpr char kFeatureName[] = "remediation";  // in disable_features
inline constexpr size_t kActiveRunsMax = 16;           // in each namespace
inline constexpr char kMetaStopped[] = "remediation.stopped";
using catalog::kHoldCheck;
using catalog::kHoldMeta;

// Without the effect of kHoldCheck.
struct Health {
  Target instance;
  bool healthy = true, passing = true;
  bool excused = false;  // it is in maintenance, or its node is critical
  Duration changed = {};
};
// Until `visit` returns false.
absl::Status ScanHealth(const state::ReadTxn& txn, const std::string& service,
                        absl::FunctionRef<bool(const Health&)> visit);

// These return a reason for people, or nothing.
// If the run's instances include the last healthy one.
absl::StatusOr<std::string> WhyUnsafe(const state::ReadTxn& txn, const Run& run);
// If the run must not go on: after a stop, a restore or a change of its policy.
absl::StatusOr<std::string> WhyHalted(const state::ReadTxn& txn, const Run& run);
// If the policy cannot start a run.
std::string WhyBlocked(const state::ReadTxn& txn, const Policy& policy, Duration now);
// If one of the stored `runs` excludes this one.
std::string WhyExcluded(const std::vector<Run>& runs, const Run& run);
Breaker BreakerOf(const state::ReadTxn& txn, const std::string& policy);

struct Start {
  Run run;
  std::string message = {};
  Duration asked = {};

  static constexpr uint8_t kCommand = 55;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRemoval;
  static constexpr auto Fields() {
    return record::List(record::Embedded("", &Start::run, 0), Hidden(&Start::message, 1),
                        Hidden(&Start::asked, 2));
  }
  friend bool operator==(const Start&, const Start&) = default;
};

// Adds an event to an active run whose ModifyIndex is `cas`. One of the whole run ends it.
// Maintenance and weights change in the same command.
struct Advance {
  uint64_t id = 0, cas = 0;
  Event event = {};
  Duration asked = {};

  static constexpr uint8_t kCommand = 56;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kUnfenced;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr auto Fields() {
    return record::List(Hidden(&Advance::id, 0), Hidden(&Advance::cas, 1),
                        Hidden(&Advance::event, 2), Hidden(&Advance::asked, 3));
  }
  friend bool operator==(const Advance&, const Advance&) = default;
};

struct Stop {
  std::string reason;  // empty: resumes

  static constexpr uint8_t kCommand = 57;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr bool kAddsNothing = true;
  static constexpr auto Fields() { return record::List(Hidden(&Stop::reason, 0)); }
  friend bool operator==(const Stop&, const Stop&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const alert::Write<Policy>& write);
state::OutcomeOr Apply(state::Effects& effects, const Start& start);
state::OutcomeOr Apply(state::Effects& effects, const Advance& advance);
state::OutcomeOr Apply(state::Effects& effects, const Stop& stop);

}  // namespace konsul::remedy

#endif  // KONSUL_CORE_ANOMALY_STORE_RUNS_H_
