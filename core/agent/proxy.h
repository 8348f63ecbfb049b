// The mesh parts of a service definition: its `proxy` and `connect` blocks, and its sidecar
// (docs/reference/api/sidecars.md). Pure. Errors are InvalidArgument, in Consul's words where it
// has the same rule.
#ifndef KONSUL_CORE_AGENT_PROXY_H_
#define KONSUL_CORE_AGENT_PROXY_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/definition.h"
#include "core/catalog/service.h"

namespace konsul::agent {

inline constexpr absl::string_view kSidecarSuffix = "-sidecar-proxy";  // of its ID and name

// Validates `service.proxy` for the service's kind, and rewrites it in the spelling of the API with
// the defaults of upstreams. An error changes nothing.
absl::Status NormalizeProxy(catalog::Service& service);

// The part of ReadService that reads the `proxy` and `connect` blocks of `definition`, once the
// service is in `registration`.
absl::Status ReadMesh(const boost::json::value& definition, Registration& registration,
                      std::vector<std::string>* warnings);

// The sidecar of `parent`, which has one. `port` is used if its definition has none, and must not
// be 0.
absl::StatusOr<Registration> SidecarOf(const Registration& parent, uint16_t port);
// Whether the sidecar of `parent` uses that port.
bool SidecarNeedsPort(const Registration& parent);

// The ID of the service whose checks this proxy exposes; empty if there is none.
std::string ExposedService(const catalog::Service& proxy);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_PROXY_H_
