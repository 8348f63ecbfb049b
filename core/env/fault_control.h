// Control over the faults injected into one process (docs/reference/api/chaos.md). net/faults
// implements it; the agent's HTTP API calls it.
#ifndef KONSUL_CORE_ENV_FAULT_CONTROL_H_
#define KONSUL_CORE_ENV_FAULT_CONTROL_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::env {

struct FaultEntry {
  std::string id;
  std::string kind;
  uint64_t count = 0;  // evidence of an effect; the unit depends on the kind
  bool active = false;
  Duration expires_in{};  // zero unless active
};

// For the scheduler's thread only. No call suspends. Errors are fit to be sent to the client.
class FaultControl {
 public:
  virtual ~FaultControl() = default;

  // Creates the fault, or renews its lease. InvalidArgument for a bad ID or body, OutOfRange for a
  // body that is too large, ResourceExhausted at a limit, FailedPrecondition when the ID names a
  // different fault or this process cannot inject the kind.
  virtual absl::StatusOr<FaultEntry> Put(absl::string_view id, absl::string_view json_body) = 0;
  // Heals the fault and drops its entry, which is returned. NotFound for an unknown ID.
  virtual absl::StatusOr<FaultEntry> Remove(absl::string_view id) = 0;
  // Active and recently expired faults, by ID.
  virtual std::vector<FaultEntry> List() = 0;
};

// Implemented by an api::AgentProcess that can inject faults.
class FaultTarget {
 public:
  virtual ~FaultTarget() = default;
  // Null unless the process was started with -enable-chaos.
  virtual FaultControl* faults() = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_FAULT_CONTROL_H_
