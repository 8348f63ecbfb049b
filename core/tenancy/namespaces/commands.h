// The commands that create, change and delete namespaces. They suspend as state::Effects does.
#ifndef KONSUL_CORE_TENANCY_NAMESPACES_COMMANDS_H_
#define KONSUL_CORE_TENANCY_NAMESPACES_COMMANDS_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::namespaces {

// Not successful, without an error, if the row is not at `index`.
struct Store {
  tenant::Namespace row;
  uint64_t index = 0;  // its ModifyIndex; 0: it must be missing

  static constexpr uint8_t kCommand = 30;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Embedded("", &Store::row, 0), record::Hidden(&Store::index, 1));
  }
  friend bool operator==(const Store&, const Store&) = default;
};

// Deletes the namespace and everything in it at once. Not successful if it is missing.
struct Remove {
  std::string name;
  uint64_t index = 0;  // unless 0, the ModifyIndex that it must have; needs kLevelZones

  static constexpr uint8_t kCommand = 31;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr bool kAddsNothing = true;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Remove::name, 0), record::Hidden(&Remove::index, 1));
  }
  friend bool operator==(const Remove&, const Remove&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Store& store);
state::OutcomeOr Apply(state::Effects& effects, const Remove& remove);

// The trigger that runs before a row of kNamespaces is deleted, or replaced with another ID.
absl::Status DeleteContents(state::Effects& effects, absl::string_view name,
                            std::optional<absl::string_view> value);

}  // namespace konsul::namespaces

#endif  // KONSUL_CORE_TENANCY_NAMESPACES_COMMANDS_H_
