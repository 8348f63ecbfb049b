// What an endpoint requires of its caller, and where that is checked.
#ifndef KONSUL_CORE_API_PERMISSION_H_
#define KONSUL_CORE_API_PERMISSION_H_

#include <optional>

#include "absl/strings/string_view.h"
#include "core/acl/policy/resource.h"

namespace konsul::api {

using policy::Access;
using policy::Resource;

struct Permission {
  enum class Scope {
    kPublic,   // no token is looked at
    kGlobal,   // a resource without names; checked before the handler
    kAgent,    // the resource named after this node; likewise
    kPath,     // the resource that the path names; likewise
    kRows,     // any caller may ask, and gets the rows that it may read (Rows::visible)
    kHandler,  // the handler checks, or Execute does
  };

  // No defaults, so that an endpoint without a permission does not compile.
  constexpr Permission(absl::string_view name_in, Resource resource_in, Access access_in,
                       Scope scope_in)
      : name(name_in), resource(resource_in), access(access_in), scope(scope_in) {}

  constexpr absl::string_view text() const { return name; }
  constexpr Permission OnPath() const { return {name, resource, access, Scope::kPath}; }
  // A list of all such resources, joined with all of type `with`.
  constexpr Permission Rows(std::optional<Resource> with = std::nullopt) const {
    Permission rows(name, resource, access, Scope::kRows);
    rows.joined = with;
    return rows;
  }
  // The same for the one resource that the path names.
  constexpr Permission RowsOnPath(std::optional<Resource> with = std::nullopt) const {
    Permission rows = Rows(with);
    rows.named_by_path = true;
    return rows;
  }

  absl::string_view name;
  Resource resource;
  Access access;
  Scope scope;
  // For the audit log's record of what a list needs.
  std::optional<Resource> joined;
  bool named_by_path = false;
};

constexpr Permission Needs(absl::string_view name, Resource resource, Access access) {
  using enum Permission::Scope;
  return {name, resource, access,
          resource == Resource::kAgent ? kAgent
          : HasNames(resource)         ? kHandler
                                       : kGlobal};
}

inline constexpr Permission kAnyone("anyone", Resource::kAcl, Access::kRead,
                                    Permission::Scope::kPublic),
    kAnyToken("any token", Resource::kAcl, Access::kRead, Permission::Scope::kHandler),
    kPerOperation("per-operation", Resource::kKey, Access::kWrite, Permission::Scope::kHandler);
inline constexpr Permission kKeyRead = Needs("key:read", Resource::kKey, Access::kRead);
inline constexpr Permission kKeyWrite = Needs("key:write", Resource::kKey, Access::kWrite);
inline constexpr Permission kSessionRead = Needs("session:read", Resource::kSession, Access::kRead);
inline constexpr Permission kSessionWrite =
    Needs("session:write", Resource::kSession, Access::kWrite);
inline constexpr Permission kNodeRead = Needs("node:read", Resource::kNode, Access::kRead);
inline constexpr Permission kNodeWrite = Needs("node:write", Resource::kNode, Access::kWrite);
inline constexpr Permission kServiceRead = Needs("service:read", Resource::kService, Access::kRead);
inline constexpr Permission kServiceWrite =
    Needs("service:write", Resource::kService, Access::kWrite);
inline constexpr Permission kQueryRead = Needs("query:read", Resource::kQuery, Access::kRead);
inline constexpr Permission kQueryWrite = Needs("query:write", Resource::kQuery, Access::kWrite);
inline constexpr Permission kEventRead = Needs("event:read", Resource::kEvent, Access::kRead);
inline constexpr Permission kEventWrite = Needs("event:write", Resource::kEvent, Access::kWrite);
inline constexpr Permission kAgentRead = Needs("agent:read", Resource::kAgent, Access::kRead);
inline constexpr Permission kAgentWrite = Needs("agent:write", Resource::kAgent, Access::kWrite);
inline constexpr Permission kOperatorRead =
    Needs("operator:read", Resource::kOperator, Access::kRead);
inline constexpr Permission kOperatorWrite =
    Needs("operator:write", Resource::kOperator, Access::kWrite);
inline constexpr Permission kKeyringRead = Needs("keyring:read", Resource::kKeyring, Access::kRead);
inline constexpr Permission kKeyringWrite =
    Needs("keyring:write", Resource::kKeyring, Access::kWrite);
inline constexpr Permission kAclRead = Needs("acl:read", Resource::kAcl, Access::kRead);
inline constexpr Permission kAclWrite = Needs("acl:write", Resource::kAcl, Access::kWrite);
inline constexpr Permission kMeshRead = Needs("mesh:read", Resource::kMesh, Access::kRead);
inline constexpr Permission kMeshWrite = Needs("mesh:write", Resource::kMesh, Access::kWrite);
inline constexpr Permission kIntentionRead =
    Needs("intention:read", Resource::kIntention, Access::kRead);
inline constexpr Permission kIntentionWrite =
    Needs("intention:write", Resource::kIntention, Access::kWrite);
// A snapshot contains every token.
inline constexpr Permission kManagement = Needs("management", Resource::kAcl, Access::kWrite);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_PERMISSION_H_
