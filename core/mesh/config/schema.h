// What a config entry may contain (docs/reference/config-entries.md). Only a state::Pace suspends.
// Other errors than its own are InvalidArgument and fit to be sent to the client.
#ifndef KONSUL_CORE_MESH_CONFIG_SCHEMA_H_
#define KONSUL_CORE_MESH_CONFIG_SCHEMA_H_

#include <boost/json/value.hpp>
#include <cstddef>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/fields.h"
#include "core/state/pace.h"

namespace konsul::mesh {

inline constexpr size_t kEntryBytesMax = 1 << 20;  // of Entry::body
inline constexpr size_t kServiceNameMax = 256;
// Starts the errors for unknown keys, wrong types and unsupported features.
inline constexpr absl::string_view kDecodingFailed = "Request decoding failed: ";

enum class Origin {
  // /v1/config, and intentions by name: LegacyID and the legacy times of sources are dropped, and
  // LegacyMeta is refused.
  kConfig,
  // Intentions by ID: every source needs a LegacyID, and none may have Permissions.
  kLegacy,
  // A snapshot of Consul: legacy fields are kept, and unknown keys are dropped. A reference to
  // a sameness group or another partition is Unimplemented.
  kImport,
};

// From 9, for two exact names, down to 1, for "*/*" on both sides. Both are keys.
int PrecedenceOf(absl::string_view source, absl::string_view destination);

// OK for the kinds of entry.h.
absl::Status CheckKind(absl::string_view kind);

// Normalizes an object that has these fields. `path` is for errors.
absl::StatusOr<boost::json::value> DecodeFields(absl::Span<const Field> fields,
                                                const boost::json::value& value,
                                                const std::string& path);

// Normalizes and validates one entry by itself. Keys may be in any case, with or without
// underscores. The indexes of the result are 0. `space` is for an entry without a Namespace.
absl::StatusOr<Entry> ParseEntry(const boost::json::value& entry, Origin origin = Origin::kConfig,
                                 absl::string_view space = "", state::Pace pace = {});

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_SCHEMA_H_
