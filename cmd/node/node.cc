#include "cmd/node/node.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/node/auto_config.h"
#include "cmd/node/common.h"
#include "cmd/node/descriptors.h"
#include "cmd/node/discovery.h"
#include "cmd/node/dns.h"
#include "cmd/node/federation.h"
#include "cmd/node/frontend.h"
#include "cmd/node/namespaces.h"
#include "cmd/node/peers_file.h"
#include "cmd/node/pool.h"
#include "cmd/node/security.h"
#include "cmd/node/settings.h"
#include "cmd/node/storage.h"
#include "cmd/node/tasks.h"
#include "cmd/node/witness_file.h"
#include "core/agent/agent.h"
#include "core/agent/remote_catalog.h"
#include "core/agent/server_catalog.h"
#include "core/api/namespaces.h"
#include "core/api/node.h"
#include "core/api/optional.h"
#include "core/api/quorum.h"
#include "core/api/stalls.h"
#include "core/api/supervisor.h"
#include "core/base/status.h"
#include "core/cluster/autopilot.h"
#include "core/cluster/membership.h"
#include "core/features/endpoints.h"
#include "core/features/runtimes.h"
#include "core/secure/federation.h"
#include "core/secure/runtime.h"
#include "core/server/disk_reserve.h"
#include "core/server/node_uuid.h"
#include "core/state/change_log.h"
#include "core/state/watch_index.h"
#include "core/telemetry/requests.h"
#include "net/api/routes.h"
#include "net/consul/link.h"
#include "net/forward/server_link.h"
#include "net/http/server.h"
#include "net/http2/server.h"
#include "net/peering/channel.h"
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
          .max_tombstones = options.max_tombstones,
          .keys = options.settings.Get<crypt::Keys>()};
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
  std::vector<std::string> peers;     // addresses of the servers that it knew
  std::vector<ListedPeer> listed;     // in raft/peers.json
  std::vector<ForcedVoter> recovery;  // not empty: restart with these members (peers_file.h)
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
  watchers.Spawn("peers-file", [&] {
    if (!next.listed.empty())
      next.recovery = AwaitRecovery(env, server, next.listed, options.node_id);
    if (next.recovery.empty()) return DeleteUnusedPeersFiles(env, server);
    again = true;
    ended.NotifyAll();
  });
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
    env.logger.Info("server", "shutting down");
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
    // The leader may need an election timeout to learn which voters have failed.
    server.GiveUpSpareVote(env.After(std::max(kLeaveTimeout, 3 * options.raft.election_timeout)));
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
  all.insert(all.end(), {acl::ResolveEndpoint(), acl::EnrollEndpoint(), secure::RedeemEndpoint()});
  return all;
}

// Lets client agents and other datacenters move to a server that can serve their reads.
http::Handler ReportingLag(const server::Server& server, const api::Quorum& quorum,
                           http::Handler next) {
  return [&server, &quorum, next = std::move(next)](const http::Request& request) {
    http::Response response = next(request);
    const bool reports = request.path == forward::kLookPath || response.status == 500;
    if (reports && (server.IsLagging() || quorum.IsBehind()))
      response.headers.Set(forward::kLaggingHeader, "true");
    return response;
  };
}

struct ServerPorts {
  std::unique_ptr<env::Listener> rpc;
  ClientPorts clients;
  std::optional<gossip::Ports> gossip, wan;
};

absl::StatusOr<ServerPorts> ListenAsServer(const env::Env& env, const Options& options) {
  ServerPorts ports;
  KONSUL_ASSIGN_OR_RETURN(
      ports.rpc, Listen(env, options.server_address, "server RPC", "-bind and -server-port"));
  KONSUL_ASSIGN_OR_RETURN(ports.clients, ClientPorts::Listen(env, options));
  KONSUL_ASSIGN_OR_RETURN(ports.gossip, ListenForGossip(env.network, options));
  KONSUL_ASSIGN_OR_RETURN(ports.wan, ListenForWan(env.network, options));
  return ports;
}

// `options` and `storage` outlive the result.
server::Options ServerOptionsOf(const env::Env& env, const Options& options,
                                const ServerPorts& ports, Storage& storage) {
  server::Options server_options;
  server_options.id = storage.identity().id;
  server_options.cluster = storage.identity().cluster;
  server_options.witnessed = LoadWitnessed(env, server_options.cluster);
  server_options.name = options.name;
  server_options.datacenter = options.datacenter;
  server_options.address = Advertised(options, ports.rpc->local());
  if (ports.gossip) server_options.gossip_port = ports.gossip->streams->local().port;
  server_options.bootstrap_expect =
      storage.identity().left || options.read_replica ? 0 : options.bootstrap_expect;
  server_options.retry_join = options.retry_join;
  server_options.raft = options.raft;
  server_options.snapshots = options.snapshots;
  // So there is room for the next segment as long as writes are taken, and when it has taken all of
  // that, some is left.
  server_options.disk_reserve_bytes = options.wal_segment_bytes * 3 / 2;
  server_options.read_replica = options.read_replica;
  server_options.voting = [&](const raft::Configuration& configuration) {
    return cluster::VotingRulesOf(*storage.tables().Read(), options.autopilot,
                                  configuration.Members());
  };
  server_options.level_max = options.level_max;
  server_options.disabled_features = absl::StrJoin(options.disabled_features, ",");
  server_options.observer = options.observer;
  return server_options;
}

api::RuntimeSettings ServerSettingsOf(api::Node& node, const Options& options, Storage& storage) {
  api::RuntimeSettings settings =
      SettingsOf(node, options, {.store_bytes = [&storage] { return storage.TableBytes(); }});
  settings.Set(consul::LinksWith(
      node.env, {options.tls, options.node_tls, RpcOptionsOf(options, true).server_name}));
  return settings;
}

// What the API of a server builds on. RunOnce owns all of it.
struct ServerBase {
  const env::Env& env;
  const Options& options;
  ServerPorts& ports;
  Storage& storage;
  server::Server& server;
  gossip::Driver* pool;  // null: it does not gossip
  gossip::Handover& servers_by_gossip;
  state::Scopes& scopes;
  const api::TaskContext& tasks;
  api::Runtimes& runtimes;
};

// The API of a server for clients, client agents and other datacenters. On a fiber; its arguments
// outlive it.
class ServerApi {
 public:
  ServerApi(const ServerBase& base, Federation& federation, agent::ServerCatalog& catalog,
            agent::Agent& agent);

  // Starts all fibers, suspends as AwaitEnd does, and ends them.
  absl::Status Serve(Succession& next);

 private:
  http2::ServerOptions AgentOptions(const http2::Limits& limits = {}) const;
  void Start(rpc::RpcServer& rpc_server, fiber::Group& fibers);

  const ServerBase& base_;
  const env::Env& env_ = base_.env;
  const Options& options_ = base_.options;
  server::Server& server_ = base_.server;
  api::Node& node_ = base_.runtimes.node();
  Federation& federation_;
  agent::Agent& agent_;
  Namespaces namespaces_{base_.tasks, base_.runtimes.settings(), base_.scopes};
  const net_api::Routes routes_{node_, features::AllEndpoints()};
  const Descriptors descriptors_ = ShareOut(options_.descriptors, options_.max_agents);
  Frontend frontend_;
  const http::Handler for_clients_ =
      ReportingLag(server_, node_.Get<api::Quorum>(), frontend_.Logged());
  const net_api::Router internal_{node_, InternalEndpoints()};
  http2::Server newcomers_, agents_;
};

ServerApi::ServerApi(const ServerBase& base, Federation& federation, agent::ServerCatalog& catalog,
                     agent::Agent& agent)
    : base_(base),
      federation_(federation),
      agent_(agent),
      frontend_(base.runtimes, options_, routes_.router(), descriptors_.clients,
                [this, local = routes_.handler()](const http::Request& request) {
                  return federation_.Handle(request, local);
                }),
      newcomers_(env_, AgentOptions(),
                 [this](const http::Request& request) {
                   if (request.path == acl::kEnrollPath || request.path == secure::kRedeemPath)
                     return internal_.Handle(request);
                   return http::Response::Text(
                       403,
                       "Permission denied: this agent has no certificate; set "
                       "auto_encrypt.tls, or cert_file and key_file");
                 }),
      agents_(env_,
              AgentOptions(http2::ForAgentLink(
                  {.silence = forward::kLargePoolSlowdown * http2::Limits().silence})),
              [this, &catalog](const http::Request& request) {
                if (IsInternal(request)) return internal_.Handle(request);
                http::Response response = for_clients_(request);
                if (request.path == forward::kLookPath) {
                  response.headers.Set(forward::kRestoredHeader, catalog.restored());
                  if (const auto disabled = api::UnavailableFeatures(node_); !disabled.empty())
                    response.headers.Set(forward::kDisabledHeader, absl::StrJoin(disabled, ","));
                  if (const auto* credentials = node_.Find<secure::Runtime>())
                    response.headers.Set(forward::kEpochHeader, absl::StrCat(credentials->epoch()));
                }
                return response;
              }) {
  node_.http_load = [this] {
    api::HttpLoad load = frontend_.load();
    load.agents = agents_.connection_count();
    return load;
  };
}

http2::ServerOptions ServerApi::AgentOptions(const http2::Limits& limits) const {
  http2::ServerOptions out;
  out.limits = limits;
  out.uploads = [this](const http::Request& request) { return routes_.Uploads(request); };
  // The node that forwards a request has applied its own settings.
  out.larger_body = [](const http::Request& request) -> uint64_t {
    return BodyBytesMax(request, api::kValueBytesMax, api::kTxnBodyBytesMax);
  };
  out.replies = &node_.replies;
  out.namespace_of = std::bind_front(&api::ExpectedNamespace, std::cref(node_));
  out.request_bytes_max = options_.request_bytes_max;
  out.limits.silence *= options_.timeout_factor;
  return out;
}

void ServerApi::Start(rpc::RpcServer& rpc_server, fiber::Group& fibers) {
  if (auto* credentials = node_.Find<secure::Runtime>()) {
    credentials->trust_changed = [this, &rpc_server] {
      rpc_server.CloseDistrusted();
      federation_.CloseDistrusted();
    };
  }
  if (auto* peers = node_.Find<peering::Links>()) {
    peers->dial = std::bind_front(&peering::Dial, env_);
    rpc_server.ServePeers(std::bind_front(&peering::Accept, env_, std::ref(*peers)));
  }
  namespaces_.Start(fibers);
  base_.runtimes.Start(fibers);
  federation_.Start(rpc_server, AgentOptions(), for_clients_, fibers);
  StartTasks(base_.tasks, fibers);
  if (options_.level_max > 0) fibers.Spawn("mark-level", [this] { base_.storage.MarkLevel(env_); });
  fibers.Spawn("witness", [this] { KeepWitnessed(env_, server_); });
  fibers.Spawn("agent", [this] { agent_.Run(); });
  fibers.Spawn("discovery", [this] {
    Discover(
        env_, options_.find_servers, [&] { return server_.Stats().cluster == ClusterId(); },
        [&](const std::vector<env::Endpoint>& found) { JoinOneOf(env_, server_, found); });
  });
  if (base_.pool != nullptr) {
    if (server_.Stats().is_copy) base_.pool->WithholdAsCopy();
    fibers.Spawn("gossip", [this] { base_.pool->Run(*base_.ports.gossip); });
    fibers.Spawn("unlisted-servers",
                 [this] { AskUnlistedServers(env_, server_, base_.pool->gossip()); });
    fibers.Spawn("gossip-servers", [this] {
      JoinServers(
          env_, [&] { return ServersFound{server_.Stats().cluster, server_.GossipOfPeers()}; },
          *base_.pool, [] {});
    });
  }
  fibers.Spawn("rpc-server", [this, &rpc_server] { (void)rpc_server.Serve(*base_.ports.rpc); });
  fibers.Spawn("rpc-by-gossip",
               [this, &rpc_server] { (void)rpc_server.Serve(base_.servers_by_gossip); });
  frontend_.Start(std::move(base_.ports.clients), [this, &rpc_server](const Options& now) {
    server_.Configure(now.snapshots);
    rpc_server.Recheck();
  });
}

absl::Status ServerApi::Serve(Succession& next) {
  // The fibers use all members, so they end first. Links are in a group of their own because the
  // server's fibers send through them until they end.
  fiber::Group links(env_.scheduler);
  const rpc::Options rpc_options = RpcOptionsOf(options_, true);
  rpc::RpcTransport transport(env_, server_, links, rpc_options);
  rpc::RpcServer rpc_server(
      env_, server_, [&](NodeId peer) { transport.PeerIsUp(peer); }, rpc_options);
  rpc_server.ServeAgents(descriptors_.agents,
                         [&](const server::Introduction& agent, env::Stream& stream) {
                           return agents_.Serve(stream, agent.gossip_port == 0 ? "" : agent.name);
                         });
  if (options_.signs_agents || !options_.settings.Get<AutoConfig>().authorizer.empty())
    rpc_server.ServeEnrollment(
        [&](const server::Introduction&, env::Stream& stream) { return newcomers_.Serve(stream); });
  fiber::Group fibers(env_.scheduler);
  server_.Start(transport, fibers);
  Start(rpc_server, fibers);
  const env::Endpoint address = Advertised(options_, base_.ports.rpc->local());
  env_.logger.Info("server", "serving",
                   {{"http", HttpPlaces(options_)}, {"rpc", address.ToString()}});
  if (options_.meter != nullptr) options_.meter->Serves(&node_);
  if (options_.on_serving) options_.on_serving();
  const absl::Status status = AwaitEnd(env_, options_, base_.runtimes, server_, base_.storage,
                                       frontend_, rpc_server, agents_, federation_, next);
  next.peers = server_.PeerAddresses();
  // Nobody is to wait for one that does not come back.
  const bool is_out = base_.storage.identity().left || !IsMember(server_);
  if (status.ok() && is_out) federation_.Leave();
  if (status.ok() && base_.pool != nullptr && is_out) (void)base_.pool->Leave();
  // Handlers first: they wait for the server's fibers.
  frontend_.Close();
  agents_.Stop(Instant::Past());
  newcomers_.Stop(Instant::Past());
  federation_.Stop(Instant::Past());
  base_.runtimes.Stop();
  fibers.Cancel();
  fibers.Join();
  links.Cancel();
  links.Join();
  if (status.ok() && !is_out) SaveWitnessed(env_, server_.Introduce());
  if (options_.meter != nullptr) options_.meter->Serves(nullptr);
  return absl::IsCancelled(status) ? absl::OkStatus() : status;
}

// As Run, for one identity of the server.
absl::Status RunOnce(const env::Env& env, const Options& options, Succession& next) {
  // Ports first: a second server on the same ports must not touch the data.
  KONSUL_ASSIGN_OR_RETURN(ServerPorts ports, ListenAsServer(env, options));

  // Whoever watches the tables ends before they do.
  state::WatchIndex watches(env.scheduler);
  state::ChangeLog changes(env.scheduler, options.changes);
  state::Scopes scopes(env.scheduler);
  if (!next.recovery.empty()) {
    KONSUL_RETURN_IF_ERROR(
        Recover(env, StorageOptionsOf(options), std::exchange(next.recovery, {})));
  }
  KONSUL_ASSIGN_OR_RETURN(next.listed, ReadPeersFile(env));
  Storage storage(env.scheduler);
  KONSUL_RETURN_IF_ERROR(storage.Open(env, StorageOptionsOf(options)));

  const std::unique_ptr<server::Server> server = server::Server::Create(
      env, ServerOptionsOf(env, options, ports, storage),
      {storage.log(), storage.TakeRecovered(), storage.machine(), storage.snapshots(),
       [&](ClusterId cluster) {
         return server::AwaitRoom(env.scheduler, env.clock, env.logger, "the node file",
                                  [&] { return storage.StoreCluster(cluster); });
       }});

  gossip::Handover servers_by_gossip(env.scheduler);
  std::unique_ptr<gossip::Driver> pool;
  if (ports.gossip) {
    KONSUL_ASSIGN_OR_RETURN(
        pool, MakeDriver(env, options, *ports.gossip, storage.identity().id, &servers_by_gossip));
  }

  storage.machine().PublishTo(watches);
  storage.machine().RecordIn(changes);
  storage.machine().RouteTo(scopes);
  api::NoProcess no_process;
  api::AgentProcess& process = options.process == nullptr ? no_process : *options.process;
  api::Node node(env, {*server, *server, storage.tables(), watches, changes, process},
                 ApiOptionsOf(options));
  node.pool = pool.get();
  node.disabled_elsewhere = [&] { return server->DisabledByLeader(); };
  if (options.stop != nullptr) node.stop = [&] { options.stop->RequestPause(); };
  node.keep_leaving = [&](bool leaving) { return storage.StoreLeaving(leaving); };
  node.keep_left = [&] { return storage.StoreLeft(true); };
  const api::TaskContext tasks{node, *server, watches, options.raft, options.reconnect_timeout};
  api::Runtimes runtimes(node, ServerSettingsOf(node, options, storage));
  runtimes.Add<api::Quorum>(options.raft.election_timeout, [&] { return server->LatestContact(); });
  runtimes.Add<api::Stalls>(options.raft.election_timeout);
  runtimes.Add<api::Supervisor>(*server);
  features::CreateRuntimes(runtimes);
  if (auto* tracer = node.Get<telemetry::Requests>().tracer) server->TraceWith(*tracer);
  agent::ServerCatalog catalog(node);
  Federation federation(node, options, pool.get(), std::move(ports.wan));
  KONSUL_RETURN_IF_ERROR(runtimes.Reload(runtimes.settings()));
  agent::Agent agent(
      env, SelfOf(env, options, server::NodeUuid(storage.identity().id), pool.get(), node.tokens),
      catalog, MeansOf(env, options));
  KONSUL_RETURN_IF_ERROR(agent.Load(process.definitions()));
  node.agent = &agent;

  const ServerBase base{env,        options,           ports,  storage, *server,
                        pool.get(), servers_by_gossip, scopes, tasks,   runtimes};
  return ServerApi(base, federation, catalog, agent).Serve(next);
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
