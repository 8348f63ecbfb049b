// The descriptor of the mesh CA (core/api/feature.h).
#ifndef KONSUL_CORE_CA_FEATURE_H_
#define KONSUL_CORE_CA_FEATURE_H_

#include <array>
#include <tuple>

#include "core/api/endpoint.h"
#include "core/api/feature.h"
#include "core/ca/records.h"

namespace konsul::ca {

api::Endpoints MakeEndpoints();
// Served only to the servers of other datacenters.
api::Endpoint FollowEndpoint();

struct Feature : api::Feature {
  using Commands = std::tuple<Set>;
  using Records = std::tuple<Root, State>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
};

}  // namespace konsul::ca

#endif  // KONSUL_CORE_CA_FEATURE_H_
