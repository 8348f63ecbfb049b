// Keeps clients from changing rows that another datacenter owns. The state machine applies it to
// every command, so a fenced primary refuses even what was proposed before. Nothing suspends but
// through its `txn` or `effects`; errors are the store's.
#ifndef KONSUL_CORE_FEDERATION_FENCE_H_
#define KONSUL_CORE_FEDERATION_FENCE_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "core/federation/records.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"

namespace konsul::federation {

// The rows that an encoded command declares (state::Writes), without those that are local.
absl::StatusOr<state::WrittenRows> WritesOf(const state::ReadTxn& txn, absl::string_view command);

// Why these writes are not allowed here; empty when they are.
std::string RefusalOf(const Settings& settings, const state::WrittenRows& writes);

// Runs `apply` unless the command is refused.
state::OutcomeOr ApplyFenced(state::Effects& effects, absl::string_view command,
                             absl::FunctionRef<state::OutcomeOr()> apply);

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_FENCE_H_
