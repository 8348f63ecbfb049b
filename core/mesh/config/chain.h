// Discovery chains: the routers, splitters and resolvers of a service, compiled into one graph
// (docs/reference/api/discovery-chain.md). The functions suspend as `entries` does and pass on its
// errors. Entries that contradict each other are FailedPrecondition, with Consul's text.
#ifndef KONSUL_CORE_MESH_CONFIG_CHAIN_H_
#define KONSUL_CORE_MESH_CONFIG_CHAIN_H_

#include <boost/json/object.hpp>
#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/defaults/name.h"

namespace konsul::mesh {

// The limits of one chain.
inline constexpr size_t kChainDepthMax = 32;       // nested splitters, or consecutive redirects
inline constexpr size_t kChainTargetsMax = 1024;   // including those of failovers
inline constexpr size_t kChainBytesMax = 2 << 20;  // of its routes, splits, targets and redirects

struct ChainRequest {
  std::string service, datacenter, trust_domain;
  // An upstream's overrides; empty or 0: none.
  std::string protocol = {}, mesh_gateway = {};
  Duration connect_timeout = {};
  // Services, which may be wildcards, with a terminating gateway in another namespace than theirs.
  std::vector<std::pair<Name, Name>> foreign_gateways = {};
};

// The member Chain of GET /v1/discovery-chain.
absl::StatusOr<boost::json::object> CompileChain(Entries& entries, const ChainRequest& request);

// From the service's defaults, else from proxy-defaults, else "tcp". In lower case.
absl::StatusOr<std::string> ProtocolOf(Entries& entries, absl::string_view service);
// Whether the protocol permits routing, splitting and L7 intentions. Never suspends.
bool IsHttp(absl::string_view protocol);

// Whether the entry with this kind and name may be written or removed: `after` includes the change.
// Compiles the chains that it affects, and compares their protocols with ingress listeners and L7
// intentions. What one entry shows by itself is left to ParseEntry.
absl::Status CheckChains(Entries& after, absl::string_view kind, absl::string_view name);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_CHAIN_H_
