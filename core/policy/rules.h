// The rules of one ACL policy, parsed from HCL or JSON (docs/reference/acl-rules.md). A value;
// nothing here suspends.
#ifndef KONSUL_CORE_POLICY_RULES_H_
#define KONSUL_CORE_POLICY_RULES_H_

#include <array>
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/policy/resource.h"

namespace konsul::policy {

inline constexpr size_t kRulesBytesMax = 256 << 10;
inline constexpr size_t kGlobsMax = 64;  // per resource type in one policy

struct Rules {
  using ByName = std::map<std::string, Access, std::less<>>;
  // A resource without names has one exact rule, for "".
  struct OfResource {
    ByName exact, prefix, glob;
    std::set<size_t, std::greater<>> prefix_lengths;
  };

  const OfResource& of(Resource resource) const { return all[static_cast<size_t>(resource)]; }

  std::array<OfResource, kResourceNames.size()> all;
};

// Consul ignores unknown keys, so policies that were imported from it may have some.
enum class UnknownKeys { kRefused, kIgnored };

// InvalidArgument: "line 2, column 9: ...".
absl::StatusOr<Rules> ParseRules(absl::string_view text, UnknownKeys unknown);

}  // namespace konsul::policy

#endif  // KONSUL_CORE_POLICY_RULES_H_
