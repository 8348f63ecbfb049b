// Checks that the endpoints of the mesh share. Only Rights suspends.
#ifndef KONSUL_CORE_MESH_CONFIG_REQUEST_H_
#define KONSUL_CORE_MESH_CONFIG_REQUEST_H_

#include <boost/json/value.hpp>
#include <map>

#include "absl/status/status.h"
#include "core/api/caller.h"
#include "core/api/endpoint.h"
#include "core/http/message.h"

namespace konsul::mesh {

// InvalidArgument if the query names a peer. The router has checked the partition.
absl::Status CheckTenancy(const http::Request& request);
// The key (core/mesh/defaults/name.h) of a name in the request's namespace.
std::string KeyIn(const api::Call& call, absl::string_view name);
// The same for the name of an entry, which may be cluster-wide or in the namespace "*".
std::string EntryNameIn(const api::Call& call, absl::string_view kind, absl::string_view name);

// The caller's permissions for names in any namespace. Lives within `call`. May suspend at the
// first use of each other namespace.
class Rights {
 public:
  explicit Rights(const api::Call& call) : call_(call) {}
  // The name "*" needs write access to all names, or read access to any. Writing in the namespace
  // "*" needs that in every namespace. A peer's services need no permission.
  absl::Status Require(api::Resource resource, absl::string_view key, api::Access access);
  // The same without an entry in the audit log.
  bool Allows(api::Resource resource, absl::string_view key, api::Access access);

 private:
  absl::Status Check(api::Resource resource, absl::string_view key, api::Access access, bool noted);

  const api::Call& call_;
  std::map<std::string, absl::StatusOr<std::shared_ptr<const api::Identity>>> others_;
};

// Whether an entry of the caller's namespace is readable, and the same as a denial.
bool MayRead(const policy::Authorizer& rights, absl::string_view kind, absl::string_view name);
absl::Status AuthorizeRead(const api::Caller& caller, absl::string_view kind,
                           absl::string_view name);

// 200, indented with `?pretty`.
http::Response ValueReply(const http::Request& request, const boost::json::value& value);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_REQUEST_H_
