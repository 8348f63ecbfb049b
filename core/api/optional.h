// Features that `disable_features` turns off (docs/operations/features.md). Their commands and
// triggers still apply, so that replicas agree. Nothing suspends.
#ifndef KONSUL_CORE_API_OPTIONAL_H_
#define KONSUL_CORE_API_OPTIONAL_H_

#include <optional>
#include <set>
#include <string>

#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/http/message.h"

namespace konsul::api {

// In this node's own configuration. False for an empty name, which stands for a core feature.
bool IsDisabled(const Node& node, absl::string_view feature);
// Here or by the leader, which would leave the feature's rows unattended.
std::set<std::string> UnavailableFeatures(const Node& node);
// The response to every request for an unavailable feature.
std::optional<http::Response> RefuseIfUnavailable(const Node& node, absl::string_view feature);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_OPTIONAL_H_
