// Applies proxy-defaults and service-defaults to the registration of a proxy or gateway
// (docs/reference/api/discovery-chain.md#central-configuration). `service` is a registration as
// GET /v1/agent/service/ID shows it; members of the wrong type are ignored. Nothing suspends.
#ifndef KONSUL_CORE_MESH_DEFAULTS_MERGE_H_
#define KONSUL_CORE_MESH_DEFAULTS_MERGE_H_

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <set>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::central {

// The services whose defaults apply to a registration, as keys of mesh::Name.
struct Subject {
  std::string service;  // a proxy's destination or a gateway's name; empty for anything else
  std::set<std::string> upstreams = {};
  // For upstreams that are not known in advance: all overrides, and no default protocol.
  bool inferred = false;
};
Subject SubjectOf(const boost::json::object& service);

// The path and query of its GET /v1/mesh/service-config; empty unless it is a proxy or gateway.
std::string ConfigTarget(const boost::json::object& service);

// Merges the response to that request into Proxy. What the registration sets takes precedence.
void Merge(const boost::json::object& config, boost::json::object& service);

// The path and query of the discovery chain for an element of the merged Proxy.Upstreams.
std::string ChainTarget(const boost::json::object& upstream);

// The Mode of the member MeshGateway.
std::string GatewayModeOf(const boost::json::object& object);
// Sets the member, unless `value` is empty.
void SetIfAny(boost::json::object& object, absl::string_view name, boost::json::value value);

}  // namespace konsul::central

#endif  // KONSUL_CORE_MESH_DEFAULTS_MERGE_H_
