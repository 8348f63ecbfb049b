// The HTTP endpoints that a search of all scenarios has to call.
#ifndef KONSUL_SIM_CLUSTER_ENDPOINTS_H_
#define KONSUL_SIM_CLUSTER_ENDPOINTS_H_

#include <set>
#include <string>

namespace konsul::cluster {

// By api::Endpoint::name: all but those with an exemption in endpoints.cc. Never suspends or fails.
std::set<std::string> RequiredEndpoints();

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_ENDPOINTS_H_
