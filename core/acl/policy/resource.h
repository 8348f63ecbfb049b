// The vocabulary of ACL rules: resource types and access levels (docs/reference/acl-rules.md).
#ifndef KONSUL_CORE_ACL_POLICY_RESOURCE_H_
#define KONSUL_CORE_ACL_POLICY_RESOURCE_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "absl/strings/string_view.h"

namespace konsul::policy {

enum class Resource : uint8_t {
  kAcl,
  kKeyring,
  kMesh,
  kOperator,
  kPeering,
  // From here on, rules apply to names.
  kAgent,
  kEvent,
  kIntention,
  kKey,
  kNode,
  kQuery,
  kService,
  kSession,
};
inline constexpr std::array<absl::string_view, 13> kResourceNames = {
    "acl",       "keyring", "mesh", "operator", "peering", "agent",  "event",
    "intention", "key",     "node", "query",    "service", "session"};

// Each level includes those before it, except for kDeny. Among equally specific rules the last
// level in this order wins.
enum class Access : uint8_t { kRead, kList, kWrite, kDeny };
inline constexpr std::array<absl::string_view, 4> kAccessNames = {"read", "list", "write", "deny"};

constexpr absl::string_view NameOf(Resource resource) {
  return kResourceNames[static_cast<size_t>(resource)];
}
constexpr absl::string_view NameOf(Access access) {
  return kAccessNames[static_cast<size_t>(access)];
}

template <typename Enum, size_t kSize>
constexpr std::optional<Enum> FindName(const std::array<absl::string_view, kSize>& names,
                                       absl::string_view name) {
  for (size_t i = 0; i < kSize; ++i) {
    if (names[i] == name) return static_cast<Enum>(i);
  }
  return std::nullopt;
}

constexpr bool HasNames(Resource resource) { return resource >= Resource::kAgent; }

// The catalog ignores the case of node and service names, so their rules must too.
constexpr bool IgnoresCase(Resource resource) {
  return HasNames(resource) && resource != Resource::kKey && resource != Resource::kEvent;
}

constexpr bool Grants(Access rule, Access wanted) {
  return rule != Access::kDeny && rule >= wanted;
}

}  // namespace konsul::policy

#endif  // KONSUL_CORE_ACL_POLICY_RESOURCE_H_
