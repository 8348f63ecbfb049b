// Derives the snapshots of one subscription from its watches, and decides which watches it needs
// (docs/internals/proxy-state.md). Nothing here suspends.
#ifndef KONSUL_CORE_MESH_PROXYCFG_PROXY_H_
#define KONSUL_CORE_MESH_PROXYCFG_PROXY_H_

#include <boost/json/object.hpp>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/fiber/scheduler.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/proxycfg/manager.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/proxycfg/watch.h"

namespace konsul::proxycfg {

// What the proxies of a Manager share.
struct Registry {
  std::string datacenter;  // empty until a leaf has told it
  const std::string domain;
  Watches watches;
  fiber::Group fibers;
  const bool ipv6 = false;
  std::map<uint64_t, Proxy*> proxies = {};  // that have not ended, by number
  uint64_t last_number = 0;
  std::deque<uint64_t> outdated = {};
  bool publishing = false;  // a fiber works on `outdated`
};

class Proxy final : public Watch::User {
 public:
  Proxy(Registry& registry, Identity identity);
  Proxy(const Proxy&) = delete;
  Proxy& operator=(const Proxy&) = delete;

  // Queues a call of Publish.
  void OnChange(bool endpoints) override;
  void Publish();
  // Releases the watches. Must be called before destruction; only the first call counts.
  void End(absl::Status why);

 private:
  friend class Subscription;
  using WatchPtr = std::shared_ptr<Watch>;

  // The source of one list of instances.
  struct Feed {
    std::string key;
    WatchPtr watch;
    bool gateways = false;  // for Snapshot::gateways
    bool failover = false;
    bool fallback = false;  // counts only if the feed before it has no instances
  };
  struct Route {
    Upstream upstream;
    std::vector<Feed> feeds;
  };
  // A registration with its central configuration.
  struct Service {
    Json registration, config, merged;
  };
  // A snapshot while it is derived.
  struct Draft {
    Snapshot snapshot;
    std::vector<Feed> feeds;
    std::map<std::string, Route> routes;  // by ID
    bool waits = false;                   // too incomplete to be the first
  };

  void Rebuild();
  void ReplaceEndpoints();
  void Fill(const Feed& feed, Snapshot& snapshot) const;
  void SetSnapshot(Snapshot snapshot);
  // Joins the watch until a Rebuild no longer uses it.
  WatchPtr Use(const Source& source);
  void Keep(const WatchPtr& watch);
  void ReleaseUnused();
  // Ends the subscription after this Rebuild if the watch is refused.
  void Require(const Watch& watch, absl::string_view what);

  // False while something essential is missing.
  bool AddService(const Json& registration, Draft& draft);
  WatchPtr LeafOf(const std::string& name, const std::set<std::string>& dns_names = {});
  // Adds the roots, the leaf and, with `inbound`, the intentions; or none of the last two.
  bool AddCredentials(const std::string& name, const Watch& certificate, bool inbound,
                      Draft& draft);
  WatchPtr IntentionsOf(const std::string& name);
  void AddEntry(absl::string_view kind, absl::string_view name, Draft& draft);
  void AddUpstream(const std::string& id, const boost::json::object& definition, Draft& draft);
  // Sets the chain of a peer's service, once it is known. Returns the watch that it comes from.
  WatchPtr AddPeerChain(record::JsonView upstream, Route& route, Draft& draft);
  void AddTargets(Route& route, bool plain, bool merged, Draft& draft);
  Feed FeedOf(std::string key, absl::string_view path, const mesh::Name& name,
              const boost::json::object& subset, const std::string& datacenter,
              std::vector<http::QueryParameter> query = {});
  // A terminating gateway in another namespace, which /v1/health/connect does not list.
  Feed FallbackOf(const std::string& key, const mesh::Name& gateway, const std::string& datacenter);
  // Those of a datacenter, or else of a peer.
  Feed GatewaysOf(const std::string& datacenter, const std::string& peer = "");
  // Adds the list of peers to the snapshot, and returns it.
  record::JsonView AddPeers(Draft& draft);
  void AddServiceConfig(const std::string& name, const Json& config, Draft& draft);
  // Adds the configuration that has them, and an upstream for each authorizer in the mesh.
  void AddExtensions(const mesh::Name& own, const Json& config, Draft& draft);
  // Those in which the token has permissions, with the proxy's own.
  std::set<std::string> NamespacesOf(Draft& draft);
  // The JSON of a watch that may lag behind; null while there is none.
  Json Optional(const Source& source, Draft& draft);

  // In transparent.cc. Adds what intentions allow to the `declared` upstreams.
  void InferUpstreams(const Service& service, boost::json::array& declared, Draft& draft);

  // In gateways.cc.
  // The rows of /v1/catalog/gateway-services, with the wildcards of all namespaces expanded.
  Json AddLinks(absl::string_view kind, const std::string& name, Draft& draft);
  void AddApiGateway(const std::string& name, Draft& draft);
  void AddIngressGateway(const std::string& name, Draft& draft);
  void AddTerminatingGateway(const std::string& name, Draft& draft);
  void AddMeshGateway(Draft& draft);
  // `links` are the terminating gateways in other namespaces, by service in lower case.
  void AddBackends(const std::vector<std::string>& names, absl::string_view path, Draft& draft,
                   const std::map<std::string, mesh::Name>& links = {});

  Registry& registry_;
  const Identity identity_;
  const uint64_t number_;
  std::map<std::string, boost::json::object> wanted_;  // upstreams of a proxyless client, by ID

  absl::Status status_, refusal_;
  std::shared_ptr<const Snapshot> snapshot_;
  fiber::WaitList changed_;
  bool queued_ = false, rebuild_ = false;

  std::vector<WatchPtr> watches_, next_watches_;  // the former by ID
  // Those of `snapshot_`.
  Service service_;
  std::vector<Feed> feeds_;
  std::map<std::string, Route> routes_;
};

}  // namespace konsul::proxycfg

#endif  // KONSUL_CORE_MESH_PROXYCFG_PROXY_H_
