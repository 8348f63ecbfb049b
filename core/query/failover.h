// Prepared queries that find no instance here look in other datacenters
// (docs/reference/api/query.md#failover).
#ifndef KONSUL_CORE_QUERY_FAILOVER_H_
#define KONSUL_CORE_QUERY_FAILOVER_H_

#include <string>
#include <vector>

#include "core/api/endpoint.h"
#include "core/api/federation.h"
#include "core/query/query.h"

namespace konsul::query {

inline constexpr absl::string_view kRemotePath = "/wan/query";
inline constexpr absl::string_view kFoundHeader = "Konsul-Found";  // "true" or "false"
// subscription::kParameter for kRemotePath. Older servers pass that one on, but drop the headers
// that mark the response as a delta.
inline constexpr char kRemoteCursor[] = "remote-delta";
// Of a query with failover, whose result is held in memory.
inline constexpr size_t kResultBytesMax = 64 << 20;

// The known datacenters to try, in order. `datacenters` may be null. Never suspends.
std::vector<std::string> TargetsOf(const Failover& failover, const api::Datacenters* datacenters);

// The result of the first target that has instances, or else the last empty one. A target that is
// unreachable or refuses is skipped. Suspends.
http::Response FailOver(const api::Call& call, PreparedQuery query,
                        const std::vector<std::string>& targets, http::Response empty);

}  // namespace konsul::query

#endif  // KONSUL_CORE_QUERY_FAILOVER_H_
