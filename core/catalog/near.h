// `?near=NODE`: lists in the order of the time that a round trip from there takes, as gossip
// estimates it (core/gossip/coordinate.h).
#ifndef KONSUL_CORE_CATALOG_NEAR_H_
#define KONSUL_CORE_CATALOG_NEAR_H_

#include "core/api/endpoint.h"
#include "core/api/list.h"

namespace konsul::catalog {

// Stands for the node with the caller's address: the first in kCallerHeader, or else the peer's.
// Finding it may suspend.
inline constexpr absl::string_view kNearCaller = "_ip";
inline constexpr absl::string_view kCallerHeader = "X-Forwarded-For";

// `rows` of nodes, checks, or names of services, sorted as the request says. `_agent` is the node
// whose agent is asked. Nodes of which nothing is known come last; if that is the one that was
// named, the rows stay as they are.
api::Rows NearestFirst(const api::Call& call, api::Rows rows);
// The same for a node of another's choice; empty: the rows stay as they are. When they are sorted
// already, that is the order of those of which nothing is known.
api::Rows NearestFirst(const api::Call& call, absl::string_view name, api::Rows rows);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_NEAR_H_
