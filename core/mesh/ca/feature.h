// The descriptor of the mesh CA (core/api/feature.h).
#ifndef KONSUL_CORE_MESH_CA_FEATURE_H_
#define KONSUL_CORE_MESH_CA_FEATURE_H_

#include <array>
#include <boost/json/value.hpp>
#include <tuple>

#include "core/api/endpoint.h"
#include "core/api/feature.h"
#include "core/mesh/ca/records.h"

namespace konsul::ca {

// InvalidArgument for another namespace or partition, a peer or a sameness group.
absl::Status CheckTenancy(const http::Request& request);
http::Response ValueReply(const http::Request& request, const boost::json::value& value);

api::Endpoints MakeEndpoints();
api::Endpoints LeafEndpoints();
void AddRuntimes(api::Runtimes& runtimes);
// Served only to the servers of other datacenters.
api::Endpoint FollowEndpoint();

struct Feature : api::Feature {
  using Commands = std::tuple<Set>;
  using Records = std::tuple<Root, State>;
  static constexpr std::array kEndpoints = {&MakeEndpoints, &LeafEndpoints};
  static constexpr api::RuntimeDeclaration kRuntime = {api::kOnServers | api::kOnClientAgents,
                                                       &AddRuntimes};
};

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_FEATURE_H_
