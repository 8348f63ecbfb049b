// The tags that a database check gives its instance (docs/guides/health-checks.md#tags). Pure.
#ifndef KONSUL_CORE_CATALOG_ROLES_H_
#define KONSUL_CORE_CATALOG_ROLES_H_

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::catalog {

// Each names a role. A multi-primary also has kPrimaryTag.
inline constexpr absl::string_view kPrimaryTag = "primary", kReplicaTag = "replica";
inline constexpr absl::string_view kMultiPrimaryTag = "multi-primary";
// It was the primary when it last responded, or replicates from nobody and refuses writes.
inline constexpr absl::string_view kFailedPrimaryTag = "failed-primary";

// The role that `tags` show, or "". An agent of version 1.0 leaves the last two tags in place, so
// they never outweigh the first two.
inline absl::string_view RoleIn(const std::vector<std::string>& tags) {
  const auto has = [&](absl::string_view tag) { return std::ranges::count(tags, tag) > 0; };
  if (has(kPrimaryTag)) return has(kMultiPrimaryTag) ? kMultiPrimaryTag : kPrimaryTag;
  if (has(kReplicaTag)) return kReplicaTag;
  return has(kFailedPrimaryTag) ? kFailedPrimaryTag : "";
}

inline std::vector<std::string> TagsOfRole(absl::string_view role) {
  if (role.empty()) return {};
  if (role == kMultiPrimaryTag) return {std::string(kPrimaryTag), std::string(role)};
  return {std::string(role)};
}

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_ROLES_H_
