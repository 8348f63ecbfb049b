// Prepared queries that find no instance here look in other datacenters, in peers or for other
// services (docs/reference/api/query.md#failover).
#ifndef KONSUL_CORE_QUERY_FAILOVER_H_
#define KONSUL_CORE_QUERY_FAILOVER_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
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

struct Attempt {
  std::string datacenter;  // empty: this one
  std::string service;
  bool any_health = false;
  std::string peer = {};
  friend bool operator==(const Attempt&, const Attempt&) = default;
};

// Whether `peer` names a peering that has been without a connection for a while. Never suspends.
bool IsLostPeer(const api::Node& node, const std::string& peer);

// What to try, in order, without unknown datacenters. Never suspends.
std::vector<Attempt> TargetsOf(const ServiceQuery& query, const api::Node& node);

// A response with its whole body.
struct Result {
  http::Response response;
  bool found = false;  // it has instances
};
// Runs a query in this datacenter, after so many failovers. Suspends.
using RunHere = absl::FunctionRef<absl::StatusOr<Result>(PreparedQuery query, uint64_t failovers)>;

// The result of the first target that has instances, or else the last empty one. A target that is
// unreachable or refuses is skipped. Suspends.
http::Response FailOver(const api::Call& call, const PreparedQuery& query,
                        const std::vector<Attempt>& targets, http::Response empty,
                        RunHere run_here);

}  // namespace konsul::query

#endif  // KONSUL_CORE_QUERY_FAILOVER_H_
