// The primary of a DR pair journals each key that it deletes, so it deletes a namespace with many
// keys in steps (docs/operations/features.md#large-writes). All functions suspend; their errors are
// those of state::Effects, or of api::ExecuteBytes.
#ifndef KONSUL_CORE_TENANCY_NAMESPACES_REMOVAL_H_
#define KONSUL_CORE_TENANCY_NAMESPACES_REMOVAL_H_

#include <cstdint>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/tenancy/namespaces/commands.h"

namespace konsul::namespaces {

inline constexpr absl::string_view kKeepsChanging = "The namespace keeps changing; try again";

// Deletes the first keys of the namespace in whose envelope it is. No success once there are none.
struct DeleteKeys {
  Duration asked = {};  // state::Effects::asked

  static constexpr uint8_t kCommand = 72;
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr bool kAddsNothing = true;
  static state::WrittenRows ListWrites() { return {{state::Table::kKv, "", true}}; }
  static constexpr auto Fields() { return record::List(record::Hidden(&DeleteKeys::asked, 0)); }
  friend bool operator==(const DeleteKeys&, const DeleteKeys&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const DeleteKeys& command);

// Before replication stores `row` under `name`, or deletes the namespace if `row` is empty: deletes
// the keys that this would remove, if there are too many for one command.
absl::Status ShrinkNamespace(api::Node& root, absl::string_view name, absl::string_view row);

// Executes `remove`. A namespace that needs steps is suspended first, so that its applications
// never read a part of their keys. It is also marked as expired, so the leader finishes the
// deletion after an error, and after a restore of a backup that has a part of the keys.
state::OutcomeOr RemoveInSteps(api::Node& root, const Remove& remove);

}  // namespace konsul::namespaces

#endif  // KONSUL_CORE_TENANCY_NAMESPACES_REMOVAL_H_
