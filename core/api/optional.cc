#include "core/api/optional.h"

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace konsul::api {
namespace {

bool Lists(absl::string_view features, absl::string_view feature) {
  return absl::c_linear_search(absl::StrSplit(features, ',', absl::SkipEmpty()), feature);
}

}  // namespace

bool IsDisabled(const Node& node, absl::string_view feature) {
  return Lists(node.options.disabled_features, feature);
}

std::set<std::string> UnavailableFeatures(const Node& node) {
  return absl::StrSplit(
      absl::StrCat(node.options.disabled_features, ",", node.root.disabled_elsewhere()), ',',
      absl::SkipEmpty());
}

std::optional<http::Response> RefuseIfUnavailable(const Node& node, absl::string_view feature) {
  if (feature.empty()) return std::nullopt;
  const bool here = IsDisabled(node, feature);
  if (!here && !Lists(node.root.disabled_elsewhere(), feature)) return std::nullopt;
  const std::string where = here                  ? "node " + node.options.name
                            : node.options.server ? "the leader"
                                                  : "the servers";
  return http::Response::Text(501,
                              absl::StrCat("The feature \"", feature, "\" is disabled on ", where,
                                           ": remove it from disable_features there, and restart"));
}

}  // namespace konsul::api
