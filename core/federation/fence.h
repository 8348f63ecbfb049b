// Keeps clients from changing rows that another datacenter owns. The state machine applies it to
// every command, so a fenced primary refuses even what was proposed before. Nothing suspends but
// through its `txn` or `effects`; errors are the store's.
#ifndef KONSUL_CORE_FEDERATION_FENCE_H_
#define KONSUL_CORE_FEDERATION_FENCE_H_

#include <vector>

#include "absl/functional/function_ref.h"
#include "core/federation/records.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"

namespace konsul::federation {

// What a command would change of the replicated tables. Points into the command.
struct Write {
  state::Table table;
  std::string key;
  bool prefix = false;
  bool conditional = false;  // a lock or check-and-set
};

absl::StatusOr<std::vector<Write>> WritesOf(const state::ReadTxn& txn, absl::string_view command);

// Why these writes are not allowed here; empty when they are.
std::string RefusalOf(const Settings& settings, const std::vector<Write>& writes);

// Runs `apply` unless the command is refused.
state::OutcomeOr ApplyFenced(state::Effects& effects, absl::string_view command,
                             absl::FunctionRef<state::OutcomeOr()> apply);

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_FENCE_H_
