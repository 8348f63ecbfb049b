// The EnvoyExtensions of proxy-defaults and service-defaults (docs/reference/envoy.md#extensions).
// Entries keep their Arguments as written, and proxies receive them normalized.
#ifndef KONSUL_CORE_MESH_CONFIG_EXTENSIONS_H_
#define KONSUL_CORE_MESH_CONFIG_EXTENSIONS_H_

#include <boost/json/object.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "core/mesh/config/entry.h"
#include "core/record/json_view.h"

namespace konsul::mesh {

// The normalized Arguments of an element of EnvoyExtensions, whose `path` is for errors.
// Unimplemented for an extension that proxies do not run, or InvalidArgument. Never suspends.
absl::StatusOr<boost::json::object> ReadExtension(record::JsonView extension,
                                                  const std::string& path);

// Adds the service's EnvoyExtensions to its resolved `config`, and ExtensionsRestrict if its
// sidecar must not accept requests without them. Suspends and fails as `entries` does.
absl::Status AddExtensions(Entries& entries, const std::string& service,
                           boost::json::object& config);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_EXTENSIONS_H_
