// The envelope in which commands reach a namespace other than the default, and its storage quotas.
// Applying suspends as state::Effects does.
#ifndef KONSUL_CORE_TENANCY_NAMESPACES_SCOPED_H_
#define KONSUL_CORE_TENANCY_NAMESPACES_SCOPED_H_

#include <cstdint>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::namespaces {

// Refused unless the namespace still has this ID, so no command outlives its namespace.
struct Scoped {
  absl::string_view name;
  uint64_t id = 0;
  absl::string_view command;

  static constexpr uint8_t kCommand = 29;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kEnclosed;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Bytes("", &Scoped::name, 0), record::Hidden(&Scoped::id, 1),
                        record::Bytes("", &Scoped::command, 2));
  }
  friend bool operator==(const Scoped&, const Scoped&) = default;
};

// Decodes and applies any command.
using ApplyInner = absl::FunctionRef<state::OutcomeOr(state::Effects&, absl::string_view command)>;

// All or nothing. A command is refused if it raises a use above its quota; one that lowers the use
// or keeps it is not. `policy` is that of the enclosed command.
state::OutcomeOr Apply(state::Effects& root, const Scoped& scoped, state::InNamespace policy,
                       ApplyInner apply);

// The status of a refusal that the envelope caused: ResourceExhausted for a quota, InvalidArgument
// for a missing namespace or a long key. OK for any other Outcome::error.
absl::Status StatusOfRefusal(absl::string_view error);

}  // namespace konsul::namespaces

#endif  // KONSUL_CORE_TENANCY_NAMESPACES_SCOPED_H_
