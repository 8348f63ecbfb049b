#include "cmd/node/agent.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <utility>

#include "cmd/node/auto_config.h"
#include "cmd/node/common.h"
#include "cmd/node/discovery.h"
#include "cmd/node/dns.h"
#include "cmd/node/frontend.h"
#include "cmd/node/pool.h"
#include "cmd/node/security.h"
#include "cmd/node/settings.h"
#include "core/agent/agent.h"
#include "core/agent/remote_catalog.h"
#include "core/api/node.h"
#include "core/api/optional.h"
#include "core/api/stalls.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/near.h"
#include "core/features/endpoints.h"
#include "core/features/runtimes.h"
#include "core/fiber/mutex.h"
#include "core/mesh/intention/intention.h"
#include "core/server/no_server.h"
#include "core/state/change_log.h"
#include "core/state/no_tables.h"
#include "core/state/watch_index.h"
#include "net/api/browser.h"
#include "net/api/routes.h"
#include "net/forward/cache.h"
#include "net/forward/forwarder.h"
#include "net/forward/server_link.h"
#include "net/http/access_log.h"
#include "storage/wal/identity.h"

namespace konsul::node {
namespace {

// Descriptors that clients leave to others: checks, the connection to a server, files.
constexpr uint64_t kDescriptorsReserved = agent::Checker::kLooksMax + 256;

forward::ServerLink::Options LinkOptionsOf(const Options& options, NodeId id, uint16_t gossip_port,
                                           const gossip::Pool* pool = nullptr) {
  forward::ServerLink::Options out;
  if (pool != nullptr) out.members = [pool] { return pool->gossip().members_up(); };
  out.agent = {id, options.name, options.datacenter, gossip_port};
  out.rpc = RpcOptionsOf(options, false);
  out.limits = http2::ForAgentLink(out.limits);
  out.limits.silence *= options.timeout_factor;
  return out;
}

size_t ClientDescriptors(uint64_t all) {
  return all == 0 ? SIZE_MAX : std::max(all / 2, all - std::min(all, kDescriptorsReserved));
}

// Unlike a server's, the directory of a client agent follows a change of its name.
absl::StatusOr<wal::Identity> IdentityOf(const env::Env& env, const std::string& name) {
  if (auto before = wal::LoadIdentity(env.disk);
      before.ok() && before->name != name && !before->has_log) {
    env.logger.Info("agent", "the node was renamed", {{"from", before->name}, {"to", name}});
    before->name = name;
    KONSUL_RETURN_IF_ERROR(wal::UpdateIdentity(env.disk, *before));
  }
  env::Random random = env.random.Fork("identity");
  absl::StatusOr<wal::Identity> identity = wal::LoadOrCreateIdentity(env.disk, name, random);
  if (identity.ok() && identity->has_log && !identity->left) {
    env.logger.Warn("agent",
                    "starting as a client agent in a server's data directory; add -server, or use "
                    "an empty -data-dir");
  }
  return identity;
}

// By the server to which this agent is connected.
ServersFound FoundBy(forward::ServerLink& link) {
  const auto connection = link.current();
  if (connection == nullptr) return {};
  const server::Introduction& server = connection->tunnel.server;
  ServersFound found = {.cluster = server.cluster, .gossip = {}};
  if (server.gossip_port != 0) {
    found.gossip[server.id] = {connection->tunnel.connection->peer().host, server.gossip_port};
  }
  return found;
}

// Makes an agent of a -secure cluster enroll again at each step of a rotation.
void FollowRotations(secure::Runtime& credentials, forward::ServerLink& link,
                     acl::Enrollment& enrollment) {
  enrollment.join_secret = credentials.own().secret;
  enrollment.is_outdated = [&] { return credentials.IsBehind(link.credentials_epoch()); };
  enrollment.adopt = [&](record::JsonView response) {
    const std::string before = credentials.own().certificate;
    KONSUL_RETURN_IF_ERROR(credentials.FollowServers(response["Credentials"]));
    // Requests move to a connection with the new certificate before the servers close this one.
    const auto connection = credentials.own().certificate == before ? nullptr : link.current();
    if (connection != nullptr) link.GiveUp(connection);
    return absl::OkStatus();
  };
}

}  // namespace

absl::Status RunAgent(const env::Env& env, const Options& given) {
  const auto own_options = std::make_unique<Options>(given);
  Options& options = *own_options;
  KONSUL_ASSIGN_OR_RETURN(ClientPorts ports, ClientPorts::Listen(env, options));
  KONSUL_ASSIGN_OR_RETURN(std::optional<gossip::Ports> gossip_ports,
                          ListenForGossip(env.network, options));
  KONSUL_ASSIGN_OR_RETURN(const wal::Identity identity, IdentityOf(env, options.name));
  absl::StatusOr<boost::json::value> configuration = boost::json::value();
  if (options.settings.Get<AutoConfig>().enabled) {
    configuration = AwaitConfiguration(env, LinkOptionsOf(options, identity.id, 0), options);
    if (absl::IsCancelled(configuration.status())) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(configuration.status());
  }
  std::unique_ptr<gossip::Driver> pool;
  if (gossip_ports) {
    KONSUL_ASSIGN_OR_RETURN(pool, MakeDriver(env, options, *gossip_ports, identity.id, nullptr));
  }

  server::NoServer no_server({identity.id, options.name, options.server_address.ToString()});
  state::NoTables no_tables;
  state::WatchIndex watches(env.scheduler);
  state::ChangeLog changes(env.scheduler, options.changes);
  api::NoProcess no_process;
  api::AgentProcess& process = options.process == nullptr ? no_process : *options.process;
  api::Options api_options = ApiOptionsOf(options);
  api_options.server = false;
  api::Node node(env, {no_server, no_server, no_tables, watches, changes, process}, api_options);
  node.pool = pool.get();
  if (options.stop != nullptr) node.stop = [&] { options.stop->Request(); };

  const uint16_t gossip_port = gossip_ports ? gossip_ports->streams->local().port : uint16_t{0};
  std::vector<env::Endpoint> discovered;
  forward::ServerLink link(env, LinkOptionsOf(options, identity.id, gossip_port, pool.get()), [&] {
    std::vector<env::Endpoint> places = options.retry_join;
    places.insert(places.end(), discovered.begin(), discovered.end());
    if (pool != nullptr) AddServers(pool->gossip(), places);
    return places;
  });
  forward::Forwarder forwarder(env, link);
  const auto ask = [&](const http::Request& request, size_t body_max, Instant deadline) {
    absl::StatusOr<http::Response> response = link.Ask(request, body_max, deadline);
    if (response.ok() && response->status == 403 && options.enrollment)
      options.enrollment->refused(request, *response);
    return response;
  };
  const auto refresh = [&](const http::Request& request, size_t body_max, Instant deadline) {
    const forward::ServerLink::Haste haste = link.HasteFor(request);
    return ask(request, body_max, deadline);
  };
  forward::Cache cache(env, refresh,
                       [&](const http::Request& request) { return forwarder.Handle(request); },
                       {.serves_unwatched = !options.acl.denies_when_down()});
  api::Runtimes runtimes(node, SettingsOf(node, options, {.ask = ask}));
  runtimes.Add<api::Stalls>(options.raft.election_timeout);
  features::CreateRuntimes(runtimes);
  KONSUL_RETURN_IF_ERROR(runtimes.Reload(runtimes.settings()));
  if (auto* credentials = node.Find<secure::Runtime>())
    FollowRotations(*credentials, link, *options.enrollment);
  if (!configuration->is_null())
    KONSUL_RETURN_IF_ERROR(
        FollowConfiguration(node, options, link, *configuration, *options.enrollment));
  agent::RemoteCatalog catalog(options.name, ask, [&] { return link.restored(); }, &node.tokens);
  agent::Agent agent(env,
                     SelfOf(env, options, UuidOf(options, identity.id), pool.get(), node.tokens),
                     catalog, MeansOf(env, options));
  KONSUL_RETURN_IF_ERROR(agent.Load(process.definitions()));
  node.agent = &agent;

  const net_api::Routes routes(node, features::AllEndpoints());
  const http::Handler ask_servers = [&](const http::Request& request) {
    const api::Endpoint* endpoint = routes.router().Find(request);
    const bool cached = endpoint != nullptr && endpoint->reads == api::Reads::kBlocking &&
                        request.HasQuery("cached");
    http::Response response = cached ? cache.Handle(request) : forwarder.Handle(request);
    // This agent's proxies follow its own default intention policy, if that is the stricter one.
    if (options.mesh.default_intention_policy == "deny" &&
        response.headers.Has(intention::kDefaultHeader)) {
      response.headers.Set(intention::kDefaultHeader, "deny");
    }
    return response;
  };
  const auto handle = [&](const http::Request& request) {
    const api::Endpoint* endpoint = routes.router().Find(request);
    // Only servers know the WAN pool, and which members a segment may discover.
    const bool wan = request.path == "/v1/agent/members" &&
                     (!request.Query("wan").value_or("").empty() ||
                      options.meta.contains(catalog::kSegmentMeta)) &&
                     (request.parked != nullptr || link.current() != nullptr);
    if (endpoint == nullptr ? request.path == "/" : endpoint->own && !wan)
      return routes.Handle(request);
    const absl::Status status = net_api::CheckBrowser(request, node.options.hosts);
    if (!status.ok()) return http::Response::Text(403, status.message());
    if (endpoint != nullptr && api::IsDisabled(node, endpoint->feature))
      return *api::RefuseIfUnavailable(node, endpoint->feature);
    // Servers would take it for the agent's own word.
    if (IsInternal(request)) return routes.Handle(request);
    // For a query that sorts by distance from the caller.
    if (request.path.ends_with("/execute") && !request.peer.host.empty() &&
        !request.headers.Has(catalog::kCallerHeader)) {
      http::Request with_caller = request;
      with_caller.headers.Set(catalog::kCallerHeader, request.peer.host);
      return WithToken(node.tokens.fallback, with_caller, ask_servers);
    }
    return WithToken(node.tokens.fallback, request, ask_servers);
  };
  node.disabled_elsewhere = [&] { return link.disabled_features(); };
  node.asks = [&] {
    const auto connection = link.current();
    return connection == nullptr ? "" : connection->tunnel.server.name;
  };

  Frontend frontend(runtimes, options, routes.router(), ClientDescriptors(options.descriptors),
                    handle);

  fiber::Group fibers(env.scheduler);
  fibers.Spawn("server link", [&] {
    while (options.enrollment && !options.node_tls->rpc().has_certificate) {
      if (!env.Sleep(50ms).ok()) return;
    }
    link.Run();
  });
  fibers.Spawn("discovery", [&] {
    Discover(
        env, options.find_servers, [&] { return link.current() == nullptr; },
        [&](std::vector<env::Endpoint> found) { discovered = std::move(found); });
  });
  fibers.Spawn("agent", [&] { agent.Run(); });
  if (options.enrollment)
    fibers.Spawn("enrollment", [&] {
      acl::KeepEnrolled(node, *options.enrollment,
                        std::bind_front(&forward::ServerLink::AskAnonymously, &link),
                        [&] { return link.current() != nullptr; });
    });
  if (pool != nullptr) {
    fibers.Spawn("gossip", [&] { pool->Run(*gossip_ports); });
    fibers.Spawn("gossip-servers", [&] {
      JoinServers(env, [&] { return FoundBy(link); }, *pool, [&] { agent.TellAgain(); });
    });
  }
  runtimes.Start(fibers);
  frontend.Start(std::move(ports));
  env.logger.Info("agent", "serving", {{"http", HttpPlaces(options)}});
  if (options.on_serving) options.on_serving();
  fiber::Condition for_ever(env.scheduler);
  if ((options.stop == nullptr ? for_ever.Await([] { return false; }) : options.stop->Await())
          .ok()) {
    runtimes.Drain(env.After(kRuntimeDrainTimeout));
    // Nobody is to wait for a machine that was taken away, or to look for its services.
    const bool leaves = options.stop == nullptr || !options.stop->pauses();
    if (pool != nullptr && leaves) (void)pool->Leave();
    frontend.Drain(env.After(kDrainTimeout));
  }
  frontend.Close();
  runtimes.Stop();
  return absl::OkStatus();
}

}  // namespace konsul::node
