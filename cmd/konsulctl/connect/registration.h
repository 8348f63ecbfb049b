// Finds the registrations of proxies. Both functions suspend; their errors say what to check.
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_REGISTRATION_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_REGISTRATION_H_

#include <boost/json/value.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

// The ID of the only local service of this kind that belongs to `wanted`, if that is given.
absl::StatusOr<std::string> FindProxy(Api& api, const std::string& kind, const std::string& wanted);
// A sidecar merged with the central configuration: of the agent, or of `node` in the catalog.
absl::StatusOr<boost::json::value> ReadSidecar(Api& api, const std::string& id,
                                               const std::string& node = "");

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_REGISTRATION_H_
