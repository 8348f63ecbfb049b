// What a config entry may contain (docs/reference/config-entries.md). Nothing suspends. Errors are
// InvalidArgument and fit to be sent to the client.
#ifndef KONSUL_CORE_MESH_SCHEMA_H_
#define KONSUL_CORE_MESH_SCHEMA_H_

#include <boost/json/value.hpp>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/mesh/entry.h"

namespace konsul::mesh {

enum class Origin {
  // /v1/config, and intentions by name: LegacyID and the legacy times of sources are dropped, and
  // LegacyMeta is refused.
  kConfig,
  // Intentions by ID: every source needs a LegacyID, and none may have Permissions.
  kLegacy,
  // A snapshot of Consul: legacy fields are kept, and unknown keys are dropped.
  kImport,
};

// OK for the kinds of entry.h.
absl::Status CheckKind(absl::string_view kind);

// Normalizes and validates one entry by itself. Keys may be in any case, with or without
// underscores. The indexes of the result are 0.
absl::StatusOr<Entry> ParseEntry(const boost::json::value& entry, Origin origin = Origin::kConfig);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_SCHEMA_H_
