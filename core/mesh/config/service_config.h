// Resolves proxy-defaults and service-defaults for one proxy or gateway. core/mesh/defaults/merge.h
// applies the result to its registration.
#ifndef KONSUL_CORE_MESH_CONFIG_SERVICE_CONFIG_H_
#define KONSUL_CORE_MESH_CONFIG_SERVICE_CONFIG_H_

#include <boost/json/object.hpp>
#include <cstddef>

#include "absl/status/statusor.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/defaults/merge.h"

namespace konsul::mesh {

inline constexpr size_t kUpstreamConfigBytesMax = 2 << 20;  // of all upstreams of one proxy

// The response of GET /v1/mesh/service-config. Suspends as `entries` does and passes on its errors.
// OutOfRange beyond the limit.
absl::StatusOr<boost::json::object> ResolveConfig(Entries& entries,
                                                  const central::Subject& subject);
// Adds what only the service's own proxies may know: JWT and JWTProviders.
absl::Status AddInboundConfig(Entries& entries, const std::string& service,
                              boost::json::object& config);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_SERVICE_CONFIG_H_
