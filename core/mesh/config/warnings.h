// The parts of a stored config entry that do not have the effect that its author expects
// (docs/reference/config-entries.md#warnings).
#ifndef KONSUL_CORE_MESH_CONFIG_WARNINGS_H_
#define KONSUL_CORE_MESH_CONFIG_WARNINGS_H_

#include <string>
#include <vector>

#include "core/mesh/config/entry.h"

namespace konsul::mesh {

inline constexpr size_t kWarningsMax = 16;

// Each is a sentence that starts with the path of a field. `entry` is an Entry::Json. Suspends and
// fails as `entries` does.
absl::StatusOr<std::vector<std::string>> WarningsOf(Entries& entries,
                                                    const boost::json::object& entry);
// The first of those about a variable in a header's value; empty if there is none. Never suspends.
std::string HeaderWarningOf(const boost::json::object& entry);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_WARNINGS_H_
