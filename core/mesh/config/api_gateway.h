// Binds routes to the listeners of API gateways (docs/reference/api-gateway.md). Nothing is stored:
// status conditions and a gateway's configuration are computed from the same entries, so they
// cannot disagree. Functions that take `entries` suspend as it does and pass on its errors.
#ifndef KONSUL_CORE_MESH_CONFIG_API_GATEWAY_H_
#define KONSUL_CORE_MESH_CONFIG_API_GATEWAY_H_

#include <string>

#include "core/mesh/config/entry.h"

namespace konsul::mesh {

inline constexpr size_t kGatewayBytesMax = 16 << 20;  // of the routes of all listeners

bool HasStatus(absl::string_view kind);
// Entry::Shown, with the member Status if its kind has one.
absl::StatusOr<boost::json::object> WithStatus(Entries& entries, const Entry& entry);

// The gateway's entry, with keys for names; empty if there is none. It gains JWTProviders, and each
// listener Routes, their Services and, in TLS.Certificates, whole entries. A listener that lacks a
// certificate or provider has no routes. OutOfRange beyond the limit.
absl::StatusOr<boost::json::object> BindGateway(Entries& entries, absl::string_view name);

// Adds the jwt-provider entries that `part` of an entry names, by name in lower case. Returns a
// name that has no entry, or "".
absl::StatusOr<std::string> AddProviders(Entries& entries, const boost::json::object& part,
                                         boost::json::object& providers);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_API_GATEWAY_H_
