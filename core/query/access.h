// The permissions that prepared queries need. As in Consul, a query without a name is protected
// only by its ID. Errors are denials, or DataLoss; nothing suspends.
#ifndef KONSUL_CORE_QUERY_ACCESS_H_
#define KONSUL_CORE_QUERY_ACCESS_H_

#include "core/api/endpoint.h"
#include "core/base/status.h"
#include "core/query/query.h"
#include "core/state/rows.h"

namespace konsul::query {

// A template without a name matches every name.
inline bool IsNamed(const PreparedQuery& query) {
  return !query.name.empty() || query.is_template();
}

inline absl::Status RequireOn(const api::Caller& caller, const PreparedQuery& query,
                              api::Access access) {
  return IsNamed(query) ? caller.Require(api::Resource::kQuery, query.name, access)
                        : absl::OkStatus();
}

inline absl::Status Authorize(const api::Caller& caller, api::Node& node, const Remove& remove) {
  KONSUL_ASSIGN_OR_RETURN(const auto query,
                          state::FindRow<PreparedQuery>(*node.store.Read(), remove.id));
  return query ? RequireOn(caller, *query, api::Access::kWrite) : absl::OkStatus();
}

inline absl::Status Authorize(const api::Caller& caller, api::Node& node, const Store& store) {
  KONSUL_RETURN_IF_ERROR(RequireOn(caller, store.query, api::Access::kWrite));
  return Authorize(caller, node, Remove{store.query.id});
}

}  // namespace konsul::query

#endif  // KONSUL_CORE_QUERY_ACCESS_H_
