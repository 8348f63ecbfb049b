// The descriptor of prepared queries (core/api/feature.h).
#ifndef KONSUL_CORE_QUERY_FEATURE_H_
#define KONSUL_CORE_QUERY_FEATURE_H_

#include "core/api/feature.h"
#include "core/query/query.h"

namespace konsul::query {

api::Endpoints MakeEndpoints();
// Executes the query of another datacenter; served only to its servers.
api::Endpoint RemoteEndpoint();
void OnRestore(const PreparedQuery& query, api::Restored& restored);

struct Feature : api::Feature {
  using Commands = std::tuple<Store, Remove>;
  using Records = std::tuple<PreparedQuery>;
  static constexpr std::array kEndpoints = {&MakeEndpoints};
  static constexpr std::array kTriggers = {&kEndsWithSession};
  static constexpr api::Tenancy kTenancy = api::Tenancy::kScoped;
};

}  // namespace konsul::query

#endif  // KONSUL_CORE_QUERY_FEATURE_H_
