// The instances through which a service is reached: proxies, native instances and gateways.
#ifndef KONSUL_CORE_MESH_CONFIG_GATEWAYS_H_
#define KONSUL_CORE_MESH_CONFIG_GATEWAYS_H_

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/blocking.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/api/long_reads.h"
#include "core/base/ids.h"
#include "core/catalog/instances.h"
#include "core/catalog/service.h"
#include "core/mesh/config/entry.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {

// The arguments of api::ListReply.
struct InstanceList {
  std::unique_ptr<api::FrozenTables> tables;
  api::Rows rows;
};

// An api::Query that also gets the candidates of catalog::SecondaryIndex::Find.
using InstanceQuery = absl::FunctionRef<absl::StatusOr<Index>(
    const state::ReadTxn&, state::WatchSet&, const std::optional<std::vector<std::string>>& keys)>;

// These run `query` and fail as api::Freeze does; they suspend. The query has to watch the catalog
// and the config entries.
//
// The service's proxies and native instances, and the terminating gateways that are linked to it.
// All are in the namespace of the call's node.
absl::StatusOr<InstanceList> ListConnected(api::Call& call, const std::string& service,
                                           InstanceQuery query, catalog::WriteInstance write);
// The ingress gateways that expose the service.
absl::StatusOr<InstanceList> ListIngress(api::Call& call, const std::string& service,
                                         InstanceQuery query, catalog::WriteInstance write);
// All proxies or gateways of one kind.
absl::StatusOr<InstanceList> ListKind(api::Call& call, const std::string& kind, InstanceQuery query,
                                      catalog::WriteInstance write);

// What wildcards can cover in one namespace at one moment: keys of mesh::Name by their lower case.
struct Candidates {
  std::unique_ptr<api::FrozenTables> tables;
  std::map<std::string, std::string> in_mesh, plain;  // disjoint
};
// Runs a blocking query for the catalog and all entries. `in_mesh` includes the services behind
// terminating gateways.
absl::StatusOr<Candidates> FindMeshServices(api::Call& call);

// The wildcard of a terminating gateway covers a service that has such an instance, and none that
// is in the mesh. Never suspends.
bool IsPlain(const catalog::Service& instance);
// The wildcard of an ingress listener covers the services in the mesh that have its protocol. Empty
// if the chain does not compile. Suspends as `entries` does.
absl::StatusOr<std::string> WildcardProtocolOf(Entries& entries, absl::string_view service);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_GATEWAYS_H_
