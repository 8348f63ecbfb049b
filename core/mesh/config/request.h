// Checks that the endpoints of the mesh share. Nothing suspends.
#ifndef KONSUL_CORE_MESH_CONFIG_REQUEST_H_
#define KONSUL_CORE_MESH_CONFIG_REQUEST_H_

#include <boost/json/value.hpp>

#include "absl/status/status.h"
#include "core/api/caller.h"
#include "core/http/message.h"

namespace konsul::mesh {

// InvalidArgument if the query or the headers name a namespace or partition other than the default
// one, a peer or a sameness group.
absl::Status CheckTenancy(const http::Request& request);

// Whether an entry is readable, and the same as a denial.
bool MayRead(const policy::Authorizer& rights, absl::string_view kind, absl::string_view name);
absl::Status AuthorizeRead(const api::Caller& caller, absl::string_view kind,
                           absl::string_view name);

// 200, indented with `?pretty`.
http::Response ValueReply(const http::Request& request, const boost::json::value& value);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_REQUEST_H_
