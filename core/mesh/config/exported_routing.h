// The routing of services that are exported to peers, whose proxies apply it
// (docs/guides/peering.md#routing). Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_MESH_CONFIG_EXPORTED_ROUTING_H_
#define KONSUL_CORE_MESH_CONFIG_EXPORTED_ROUTING_H_

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "core/api/endpoint.h"
#include "core/fiber/mutex.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/defaults/name.h"

namespace konsul::mesh {

// In the order in which they depend on each other.
inline constexpr absl::string_view kRoutingKinds[] = {kServiceResolver, kServiceSplitter,
                                                      kServiceRouter};

// What the calls of peers pass through, beyond the exported names themselves.
struct Reach {
  struct Service {
    std::string key;
    std::set<std::string> kinds;  // of its entries that apply
    bool is_target = false;       // its instances receive calls
  };
  using Services = std::map<std::string, Service>;  // by key in lower case

  std::map<std::string, Services> peers;
  Index index;  // of the entries that it was computed from
};

// A runtime of servers. Every sidecar needs the Reach, so it is computed once for each change.
class ExportedRouting final : public api::Runtime {
 public:
  explicit ExportedRouting(api::Node& node) : node_(node), computing_(node.env.scheduler) {}

  // As of this call or later. Suspends after a change of any entry; fails as api::FrozenTables.
  absl::StatusOr<std::shared_ptr<const Reach>> Current();

 private:
  api::Node& node_;
  fiber::Mutex computing_;
  Index changed_;  // the table's last change when `reach_` was computed
  std::shared_ptr<const Reach> reach_;
};

// How chains find the entries that peers have exported. core/peering adds this runtime to servers.
struct ImportedRouting final : api::Runtime {
  // Whether the caller may read imports. If so, adds them to `watches`. Never suspends.
  using Watch = bool(const api::Call& call, state::WatchSet& watches);
  // `name` has a peer. Raises `index` to the last change that may concern the entry.
  using Find = absl::StatusOr<std::optional<Entry>>(const state::ReadTxn& txn,
                                                    absl::string_view kind, const Name& name,
                                                    Index& index);
  // False also if the caller may not know. Suspends as `txn` does.
  using LacksPeering = bool(const api::Call& call, const state::ReadTxn& txn,
                            absl::string_view peer);
  ImportedRouting(api::Node&, Watch* watch_in, Find* find_in, LacksPeering* lacks_peering_in)
      : watch(watch_in), find(find_in), lacks_peering(lacks_peering_in) {}

  Watch* const watch;
  Find* const find;
  LacksPeering* const lacks_peering;
};

// The peers to which the exported-services entry gives the service with this key. Never suspends.
std::set<std::string> ConsumersOf(const boost::json::object& exports, const std::string& service);

// CompileChain with the entries of the peers that the chain leads to, unless they
// contradict each other. `txn` is a query's, and `index` is raised as by Find.
absl::StatusOr<boost::json::object> CompileWithPeers(const ImportedRouting& imports,
                                                     const state::ReadTxn& txn, Entries& local,
                                                     const ChainRequest& request, Index& index);

// The response of /v1/discovery-chain for the service with this key, which may be a peer's. The
// caller is authorized.
api::Answer ReadChainOf(api::Call& call, const std::string& service);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_EXPORTED_ROUTING_H_
