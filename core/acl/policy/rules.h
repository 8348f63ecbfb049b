// The rules of one ACL policy, parsed from HCL or JSON (docs/reference/acl-rules.md). A value;
// nothing here suspends.
#ifndef KONSUL_CORE_ACL_POLICY_RULES_H_
#define KONSUL_CORE_ACL_POLICY_RULES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/acl/policy/glob.h"
#include "core/acl/policy/resource.h"

namespace konsul::policy {

inline constexpr size_t kRulesBytesMax = 256 << 10;
inline constexpr size_t kGlobsMax = 64;             // per resource type in one policy
inline constexpr size_t kNamespaceBlocksMax = 256;  // in one policy

struct Rules {
  using ByName = std::map<std::string, Access, std::less<>>;
  // A resource without names has one exact rule, for "".
  struct OfResource {
    ByName exact, prefix, glob;
    std::set<size_t, std::greater<>> prefix_lengths;
    std::vector<std::pair<BytePairs, std::string>> glob_filters;  // one for each of `glob`
  };

  // `namespace "name" { ... }` or `namespace_prefix "name" { ... }`.
  struct Block {
    std::string name;
    bool prefix = false;
    std::optional<Access> policy = std::nullopt;
    std::shared_ptr<Rules> rules = std::make_shared<Rules>();
  };

  const OfResource& of(Resource resource) const { return all[static_cast<size_t>(resource)]; }

  std::array<OfResource, kResourceNames.size()> all;
  std::vector<Block> blocks;
  bool has_tenancy = false;  // the text has a namespace or partition block
  // Decides between equally specific rules. Lower for the block of a shorter namespace prefix.
  size_t rank = SIZE_MAX;
};

// Whether the resource belongs to the cluster rather than to a namespace. Nodes are in between:
// each namespace can read them, but only the default one can grant node:write.
constexpr bool IsGlobal(Resource resource) {
  return resource == Resource::kAgent || (!HasNames(resource) && resource != Resource::kAcl);
}

// Consul ignores unknown keys, so policies that were imported from it may have some.
enum class UnknownKeys { kRefused, kIgnored };

// InvalidArgument: "line 2, column 9: ...".
absl::StatusOr<Rules> ParseRules(absl::string_view text, UnknownKeys unknown);
// For a policy outside the default namespace. Also refuses blocks, global rules and node:write.
absl::StatusOr<Rules> ParseConfinedRules(absl::string_view text);

}  // namespace konsul::policy

#endif  // KONSUL_CORE_ACL_POLICY_RULES_H_
