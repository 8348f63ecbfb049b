#include "cmd/node/node.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/common.h"
#include "cmd/node/descriptors.h"
#include "cmd/node/discovery.h"
#include "cmd/node/dns.h"
#include "cmd/node/federation.h"
#include "cmd/node/frontend.h"
#include "cmd/node/namespaces.h"
#include "cmd/node/pool.h"
#include "cmd/node/security.h"
#include "cmd/node/settings.h"
#include "cmd/node/storage.h"
#include "core/agent/agent.h"
#include "core/agent/remote_catalog.h"
#include "core/agent/server_catalog.h"
#include "core/api/node.h"
#include "core/base/status.h"
#include "core/cluster/membership.h"
#include "core/features/endpoints.h"
#include "core/features/features.h"
#include "core/features/runtimes.h"
#include "core/server/disk_reserve.h"
#include "core/server/node_uuid.h"
#include "core/state/change_log.h"
#include "core/state/watch_index.h"
#include "net/api/routes.h"
#include "net/forward/server_link.h"
#include "net/http/server.h"
#include "net/http2/server.h"
#include "net/rpc/rpc_server.h"
#include "net/rpc/rpc_transport.h"

namespace konsul::node {
namespace {

// For a server that is stopped to leave the cluster, if it is to.
constexpr Duration kLeaveTimeout = 5s;

// For a server that was ended while it left: how often it looks whether it is still a member, and
// how long after its start a leader may still do what it had asked for. Twice the time that a
// change of members has.
constexpr Duration kRemovalLook = 200ms;
constexpr Duration kRemovalTimeMax = 1min;

StorageOptions StorageOptionsOf(const Options& options) {
  return {.name = options.name,
          .wal_segment_bytes = options.wal_segment_bytes,
          .tables_path = options.tables_path,
          .tables_in_memory = options.tables_in_memory,
          .boot_id = options.boot_id,
          .meter = options.meter,
          .renews = true,
          .level_max = options.level_max,
          .max_tombstones = options.max_tombstones};
}

// Whether the server takes part in consensus, as the leader says.
bool IsMemberForLeader(const env::Env& env, server::Server& server) {
  const absl::StatusOr<server::Membership> members =
      server.Members(false, env.After(kLeaveTimeout));
  const NodeId self = server.Stats().id;
  return members.ok() &&
         std::any_of(members->peers.begin(), members->peers.end(),
                     [&](const server::Peer& peer) { return peer.member.id == self; });
}

// For a server that was ended while it was about to leave. Suspends until the others say that it
// has: true; or until that does not come any more: false.
bool HasLeft(const env::Env& env, server::Server& server, Storage& storage) {
  const Instant late = env.After(kRemovalTimeMax);
  while (!server.Stats().removed) {
    if (!env.Sleep(kRemovalLook).ok()) return false;
    if (env.clock.Now() < late || !IsMemberForLeader(env, server)) continue;
    if (storage.StoreLeaving(false).ok()) return false;
  }
  return storage.StoreLeft(true).ok();
}

// What one run of the server passes on to the next in the same process.
struct Succession {
  bool again = false;    // it has left its cluster, and a new server is to begin in its place
  bool rebuilt = false;  // it or a predecessor had diverged
  std::vector<std::string> peers;  // addresses of the servers that it knew
};

// Suspends until this server's state has diverged and it has left the cluster for that reason.
bool LeftToRebuild(api::Node& node, server::Server& server, const Storage& storage, bool rebuilt) {
  while (server.WaitForDivergence().ok()) {
    if (rebuilt) {
      node.env.logger.Error("server",
                            "this replica differs again after a rebuild and is left as it is; the "
                            "majority may be wrong: compare the servers' snapshots");
      break;
    }
    node.env.logger.Error("server",
                          "rebuilding this replica: it leaves the cluster and joins again");
    const absl::Status left = cluster::Leave(node, false, node.AdminDeadline());
    if (left.ok()) return storage.identity().left;
    node.env.logger.Warn("server", absl::StrCat("does not leave: ", left.message()));
    if (!node.env.Sleep(kLeaveTimeout).ok()) break;
  }
  return false;
}

// Suspends until the node has to end: its failure, OK when it was asked to and is ready, Cancelled.
absl::Status AwaitEnd(const env::Env& env, const Options& options, api::Runtimes& runtimes,
                      server::Server& server, Storage& storage, Frontend& frontend,
                      rpc::RpcServer& rpc_server, http2::Server& agents, Federation& federation,
                      Succession& next) {
  api::Node& node = runtimes.node();
  bool& again = next.again;
  absl::Status failure;
  bool stopped = false;
  fiber::Condition ended(env.scheduler);
  fiber::Group watchers(env.scheduler);
  if (storage.identity().leaving) {
    watchers.Spawn("has-left", [&] {
      if (HasLeft(env, server, storage)) again = true;
      if (again) ended.NotifyAll();
    });
  }
  watchers.Spawn("diverged", [&] {
    if (!LeftToRebuild(node, server, storage, next.rebuilt)) return;
    again = next.rebuilt = true;
    ended.NotifyAll();
  });
  watchers.Spawn("failure", [&] {
    failure = server.WaitForFailure();
    ended.NotifyAll();
  });
  watchers.Spawn("stop", [&] {
    if (options.stop == nullptr || !options.stop->Await().ok()) return;
    env.logger.Info("server", "stopping in good order");
    runtimes.Drain(env.After(kRuntimeDrainTimeout));
    server.PrepareToStop();
    if (!options.stop->pauses()) {
      federation.Stop(env.After(1s));
      const absl::Status left = cluster::Leave(node, true, env.After(kLeaveTimeout));
      if (!left.ok()) env.logger.Warn("server", absl::StrCat("does not leave: ", left.message()));
    }
    rpc_server.RefuseAgents();
    const Instant deadline = env.After(kDrainTimeout);
    fiber::Group agents_go(env.scheduler);
    agents_go.Spawn("agents", [&] { agents.Stop(deadline); });
    if (node.datacenters != nullptr)
      agents_go.Spawn("wan-stop", [&] { federation.Stop(deadline); });
    frontend.Drain(deadline);
    agents_go.Join();
    stopped = true;
    ended.NotifyAll();
  });
  KONSUL_RETURN_IF_ERROR(ended.Await([&] { return stopped || again || !failure.ok(); }));
  return failure;
}

// Whether it takes part in consensus: was not removed from the cluster, as far as it knows.
bool IsMember(server::Server& server) {
  const absl::StatusOr<server::Membership> members = server.Members(true, Instant::Never());
  const NodeId self = server.Stats().id;
  return !members.ok() ||
         std::any_of(members->peers.begin(), members->peers.end(),
                     [&](const server::Peer& peer) { return peer.member.id == self; });
}

// Introduces this server to those that were found. Those that have no cluster yet, either, may
// begin one with it.
void JoinOneOf(const env::Env& env, server::Server& server,
               const std::vector<env::Endpoint>& found) {
  constexpr Duration kTimeout = 5s;
  for (const env::Endpoint& each : found) {
    if (server.Join(each.ToString(), env.After(kTimeout)).ok()) return;
  }
}

// What only client agents can ask.
api::Endpoints InternalEndpoints() {
  api::Endpoints all = agent::CatalogServiceEndpoints();
  all.insert(all.end(), {acl::ResolveEndpoint(), acl::EnrollEndpoint()});
  return all;
}

// As Run, for one identity of the server.
absl::Status RunOnce(const env::Env& env, const Options& options, Succession& next) {
  // Ports first: a second server on the same ports must not touch the data.
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Listener> rpc_listener,
                          Listen(env, options.server_address, "servers", "-bind and -server-port"));
  KONSUL_ASSIGN_OR_RETURN(ClientPorts ports, ClientPorts::Listen(env, options));

  KONSUL_ASSIGN_OR_RETURN(const std::optional<gossip::Ports> gossip_ports,
                          ListenForGossip(env.network, options));
  KONSUL_ASSIGN_OR_RETURN(std::optional<gossip::Ports> wan_ports,
                          ListenForWan(env.network, options));

  // Whoever watches the tables ends before they do.
  state::WatchIndex watches(env.scheduler);
  state::ChangeLog changes(env.scheduler, options.changes);
  state::Scopes scopes(env.scheduler);
  Storage storage(env.scheduler);
  KONSUL_RETURN_IF_ERROR(storage.Open(env, StorageOptionsOf(options)));

  server::Options server_options;
  server_options.id = storage.identity().id;
  server_options.cluster = storage.identity().cluster;
  server_options.name = options.name;
  server_options.datacenter = options.datacenter;
  server_options.address = Advertised(options, rpc_listener->local());
  if (gossip_ports) server_options.gossip_port = gossip_ports->streams->local().port;
  server_options.bootstrap_expect = storage.identity().left ? 0 : options.bootstrap_expect;
  server_options.retry_join = options.retry_join;
  server_options.raft = options.raft;
  server_options.snapshots = options.snapshots;
  // So there is room for the next segment as long as writes are taken, and when it has taken all of
  // that, some is left.
  server_options.disk_reserve_bytes = options.wal_segment_bytes * 3 / 2;
  server_options.stabilization = [&] {
    const auto autopilot = server::FindAutopilot(*storage.tables().Read(), options.autopilot);
    return autopilot.ok() ? autopilot->server_stabilization_time : Duration();
  };
  server_options.level_max = options.level_max;
  server_options.observer = options.observer;
  const std::unique_ptr<server::Server> server = server::Server::Create(
      env, server_options,
      {storage.log(), storage.TakeRecovered(), storage.machine(), storage.snapshots(),
       [&](ClusterId cluster) {
         return server::AwaitRoom(env.scheduler, env.clock, env.logger, "the node file",
                                  [&] { return storage.StoreCluster(cluster); });
       }});

  gossip::Handover servers_by_gossip(env.scheduler);
  std::unique_ptr<gossip::Driver> pool;
  if (gossip_ports) {
    KONSUL_ASSIGN_OR_RETURN(
        pool, MakeDriver(env, options, *gossip_ports, storage.identity().id, &servers_by_gossip));
  }

  storage.machine().PublishTo(watches);
  storage.machine().RecordIn(changes);
  storage.machine().RouteTo(scopes);
  api::NoProcess no_process;
  api::AgentProcess& process = options.process == nullptr ? no_process : *options.process;
  api::Node node(env, {*server, *server, storage.tables(), watches, changes, process},
                 ApiOptionsOf(options));
  node.pool = pool.get();
  if (options.stop != nullptr) node.stop = [&] { options.stop->RequestPause(); };
  node.keep_leaving = [&](bool leaving) { return storage.StoreLeaving(leaving); };
  node.keep_left = [&] { return storage.StoreLeft(true); };
  const api::TaskContext tasks{node, *server, watches, options.raft, options.reconnect_timeout};
  api::Runtimes runtimes(
      node, SettingsOf(node, options, {.store_bytes = [&] { return storage.TableBytes(); }}));
  features::CreateRuntimes(runtimes);
  agent::ServerCatalog catalog(node);
  Federation federation(node, options, pool.get(), std::move(wan_ports));
  KONSUL_RETURN_IF_ERROR(runtimes.Reload(runtimes.settings()));
  agent::Agent agent(
      env, SelfOf(env, options, server::NodeUuid(storage.identity().id), pool.get(), node.tokens),
      catalog, MeansOf(env, options));
  KONSUL_RETURN_IF_ERROR(agent.Load(process.definitions()));
  node.agent = &agent;
  Namespaces namespaces(tasks, runtimes.settings(), scopes);

  const net_api::Routes routes(node, features::AllEndpoints());
  const Descriptors descriptors = ShareOut(options.descriptors);
  Frontend frontend(runtimes, options, routes.router(), descriptors.clients,
                    [&, local = routes.handler()](const http::Request& request) {
                      return federation.Handle(request, local);
                    });
  http2::ServerOptions agent_options;
  agent_options.uploads = [&](const http::Request& request) { return routes.Uploads(request); };
  agent_options.replies = &node.replies;
  agent_options.request_bytes_max = options.request_bytes_max;
  agent_options.limits.silence *= options.timeout_factor;
  const http::Handler for_clients = frontend.Logged();
  const net_api::Router internal(node, InternalEndpoints());
  http2::Server newcomers(env, agent_options, [&](const http::Request& request) {
    if (request.path == acl::kEnrollPath) return internal.Handle(request);
    return http::Response::Text(403,
                                "Permission denied: this agent has no certificate; set "
                                "auto_encrypt.tls, or cert_file and key_file");
  });
  http2::Server agents(env, agent_options, [&](const http::Request& request) {
    if (IsInternal(request)) return internal.Handle(request);
    http::Response response = for_clients(request);
    if (request.path == forward::kLookPath) {
      response.headers.Set(forward::kRestoredHeader, catalog.restored());
    }
    return response;
  });

  node.http_load = [&] {
    api::HttpLoad load = frontend.load();
    load.agents = agents.connection_count();
    return load;
  };

  absl::Status status;
  {
    // The fibers use everything above, so they end first. Links are in a group of their own because
    // the server's fibers send through them until they end.
    fiber::Group links(env.scheduler);
    const rpc::Options rpc_options = RpcOptionsOf(options, true);
    rpc::RpcTransport transport(env, *server, links, rpc_options);
    rpc::RpcServer rpc_server(
        env, *server, [&](NodeId peer) { transport.PeerIsUp(peer); }, rpc_options);
    rpc_server.ServeAgents(descriptors.agents,
                           [&](const server::Introduction& agent, env::Stream& stream) {
                             return agents.Serve(stream, agent.gossip_port == 0 ? "" : agent.name);
                           });
    if (options.signs_agents)
      rpc_server.ServeEnrollment([&](const server::Introduction&, env::Stream& stream) {
        return newcomers.Serve(stream);
      });
    fiber::Group fibers(env.scheduler);
    server->Start(transport, fibers);
    namespaces.Start(fibers);
    runtimes.Start(fibers);
    federation.Start(rpc_server, agent_options, for_clients, fibers);
    features::All::ForEach([&](auto feature) {
      for (const api::Task task : feature.kTasks)
        fibers.Spawn(task.name, [&, task] { task.run(tasks); });
    });
    if (options.level_max > 0) fibers.Spawn("mark-level", [&] { storage.MarkLevel(env); });
    fibers.Spawn("agent", [&] { agent.Run(); });
    fibers.Spawn("discovery", [&] {
      Discover(
          env, options.find_servers, [&] { return server->Stats().cluster == ClusterId(); },
          [&](const std::vector<env::Endpoint>& found) { JoinOneOf(env, *server, found); });
    });
    if (pool != nullptr) {
      fibers.Spawn("gossip", [&] { pool->Run(*gossip_ports); });
      fibers.Spawn("gossip-servers", [&] {
        JoinServers(
            env, [&] { return ServersFound{server->Stats().cluster, server->GossipOfPeers()}; },
            *pool, [] {});
      });
    }
    fibers.Spawn("rpc-server", [&] { (void)rpc_server.Serve(*rpc_listener); });
    fibers.Spawn("rpc-by-gossip", [&] { (void)rpc_server.Serve(servers_by_gossip); });
    frontend.Start(std::move(ports), [&](const Options& now) {
      server->Configure(now.snapshots);
      rpc_server.Recheck();
    });
    env.logger.Info("server", "serving",
                    {{"http", HttpPlaces(options)}, {"rpc", server_options.address.ToString()}});
    if (options.meter != nullptr) options.meter->Serves(&node);
    if (options.on_serving) options.on_serving();
    status = AwaitEnd(env, options, runtimes, *server, storage, frontend, rpc_server, agents,
                      federation, next);
    next.peers = server->PeerAddresses();
    // Nobody is to wait for one that does not come back.
    const bool is_out = storage.identity().left || !IsMember(*server);
    if (status.ok() && is_out) federation.Leave();
    if (status.ok() && pool != nullptr && is_out) (void)pool->Leave();
    // Handlers first: they wait for the server's fibers.
    frontend.Close();
    agents.Stop(Instant::Past());
    newcomers.Stop(Instant::Past());
    federation.Stop(Instant::Past());
    runtimes.Stop();
    fibers.Cancel();
    fibers.Join();
    links.Cancel();
    links.Join();
    if (options.meter != nullptr) options.meter->Serves(nullptr);
  }
  return absl::IsCancelled(status) ? absl::OkStatus() : status;
}

}  // namespace

absl::Status Run(const env::Env& env, const Options& options) {
  env::Env own = env;
  const auto current = std::make_unique<Options>(options);
  for (Succession next;; next.again = false) {
    const absl::Status status = RunOnce(own, next.peers.empty() ? options : *current, next);
    if (!status.ok() || !next.again || env.scheduler.cancelled()) return status;
    own.random = own.random.Fork("anew");  // or it would give names that it has given before
    for (const std::string& peer : next.peers) {
      const auto address = env::Endpoint::Parse(peer);
      if (address.ok() && !absl::c_linear_search(current->retry_join, *address))
        current->retry_join.push_back(*address);
    }
  }
}

}  // namespace konsul::node
