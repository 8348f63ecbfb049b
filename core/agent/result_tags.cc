#include "core/agent/result_tags.h"

#include <utility>

#include "absl/algorithm/container.h"
#include "core/catalog/instances.h"
#include "core/catalog/node.h"
#include "core/catalog/roles.h"

namespace konsul::agent {

bool SetsTags(const CheckDefinition& check) {
  return catalog::HasRoles(check.Type()) || !check.passing_tags.empty() ||
         !check.warning_tags.empty() || !check.critical_tags.empty();
}

absl::string_view RoleAfter(absl::string_view before, absl::string_view found,
                            absl::string_view status) {
  if (!found.empty()) return found;
  if (status != catalog::kCritical) return before;
  return before.empty() || before == catalog::kReplicaTag ? "" : catalog::kFailedPrimaryTag;
}

void ResultTags::Add(const CheckDefinition& check, absl::string_view status,
                     absl::string_view role) {
  for (const auto& [when, tags] : {std::pair(catalog::kPassing, &check.passing_tags),
                                   std::pair(catalog::kWarning, &check.warning_tags),
                                   std::pair(catalog::kCritical, &check.critical_tags)}) {
    managed_.insert(managed_.end(), tags->begin(), tags->end());
    if (when == status) set_.insert(set_.end(), tags->begin(), tags->end());
  }
  if (!catalog::HasRoles(check.Type())) return;
  for (const absl::string_view tag : {catalog::kPrimaryTag, catalog::kReplicaTag,
                                      catalog::kMultiPrimaryTag, catalog::kFailedPrimaryTag}) {
    managed_.emplace_back(tag);
  }
  for (std::string& tag : catalog::TagsOfRole(role)) set_.push_back(std::move(tag));
}

std::vector<std::string> ResultTags::AppliedTo(std::vector<std::string> tags) const {
  std::erase_if(tags, [&](const std::string& tag) {
    return absl::c_linear_search(managed_, tag) && !absl::c_linear_search(set_, tag);
  });
  for (const std::string& tag : set_) {
    if (!absl::c_linear_search(tags, tag)) tags.push_back(tag);
  }
  return tags;
}

}  // namespace konsul::agent
