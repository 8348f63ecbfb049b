// SPIFFE IDs in Consul's format. Pure functions.
#ifndef KONSUL_CORE_MESH_CA_SPIFFE_H_
#define KONSUL_CORE_MESH_CA_SPIFFE_H_

#include <optional>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::ca {

// spiffe://TRUST_DOMAIN/ns/NAMESPACE/dc/DATACENTER/svc/NAME for a key of mesh::Name. Characters
// that cannot appear in a path segment, including "/", are percent-encoded.
std::string ServiceUri(absl::string_view trust_domain, absl::string_view datacenter,
                       absl::string_view service);
// spiffe://TRUST_DOMAIN/gateway/mesh/dc/DATACENTER
std::string MeshGatewayUri(absl::string_view trust_domain, absl::string_view datacenter);

struct ServiceId {
  std::string trust_domain;  // in lowercase
  std::string partition;     // "default" if the URI has none
  std::string name_space, datacenter, service;
};
// Nothing if `uri` is not the ID of a service. The parts are decoded. The caller checks the trust
// domain, partition and namespace.
std::optional<ServiceId> ParseServiceUri(absl::string_view uri);

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_SPIFFE_H_
