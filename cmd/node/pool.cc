#include "cmd/node/pool.h"

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/common.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/server_id.h"
#include "core/env/backoff.h"
#include "core/server/node_uuid.h"

namespace konsul::node {
namespace {

constexpr uint16_t kGossipPort = 8301;
// The tag of servers that says at which port others reach them.
constexpr char kPortTag[] = "port";
// A port that is free for datagrams may be taken for streams.
constexpr int kPortsTried = 8;

// Between two looks for servers that the pool lacks; longer and longer while there are some.
constexpr Duration kLookPause = 500ms;
constexpr Duration kLookPauseMax = 10s;

void ForEachServer(const gossip::Gossip& gossip,
                   const std::function<void(const gossip::Profile&)>& visit) {
  gossip.ForEachServer([&](const gossip::Member& member) {
    if (gossip::IsUp(member.state)) visit(*member.profile);
  });
}

}  // namespace

absl::StatusOr<gossip::Ports> ListenAnywhere(env::Network& network, const std::string& host) {
  absl::StatusOr<gossip::Ports> ports = gossip::Listen(network, {host, 0});
  for (int i = 1; i < kPortsTried && !ports.ok(); ++i) ports = gossip::Listen(network, {host, 0});
  return ports;
}

absl::StatusOr<std::optional<gossip::Ports>> ListenForGossip(env::Network& network,
                                                             const Options& options) {
  if (options.gossip_port < 0) return std::nullopt;
  const std::string& host = options.server_address.host;
  const bool any = options.gossip_port == 0;
  const env::Endpoint at = {host, any ? kGossipPort : static_cast<uint16_t>(options.gossip_port)};
  absl::StatusOr<gossip::Ports> ports = gossip::Listen(network, at);
  if (!ports.ok() && any) ports = ListenAnywhere(network, host);
  if (ports.ok()) return *std::move(ports);
  return Annotate(ports.status(),
                  absl::StrCat("cannot gossip at ", at.ToString(), " (-bind and -serf-lan-port)"));
}

absl::StatusOr<std::unique_ptr<gossip::Driver>> MakeDriver(const env::Env& env,
                                                           const Options& options,
                                                           const gossip::Ports& ports, NodeId id,
                                                           gossip::Handover* servers) {
  gossip::Profile self;
  self.name = options.name;
  self.id = servers != nullptr ? server::NodeUuid(id) : UuidOf(options, id);
  self.address = Advertised(options, ports.streams->local());
  self.datacenter = options.datacenter;
  self.protocol_min = self.protocol_max = self.protocol = 1;
  self.since_ms = static_cast<uint64_t>(env.clock.WallNow().ns / 1'000'000);
  self.role = servers != nullptr ? gossip::kServerRole : gossip::kClientRole;
  self.tags = {{"build", options.version}};
  if (servers != nullptr) self.tags[kPortTag] = absl::StrCat(options.server_address.port);
  if (servers != nullptr && !options.node_id.empty())
    self.tags[catalog::kNodeIdTag] = options.node_id;
  if (const auto segment = options.meta.find(catalog::kSegmentMeta);
      segment != options.meta.end()) {
    self.tags[catalog::kSegmentTag] = segment->second;
  }
  KONSUL_RETURN_IF_ERROR(gossip::CheckProfile(self));

  gossip::DriverOptions driver_options;
  driver_options.datacenter = options.datacenter;
  driver_options.key = options.gossip_key;
  driver_options.others = servers;
  driver_options.checks_name = true;
  if (servers == nullptr) {
    for (const env::Endpoint& each : options.retry_join)
      absl::StrAppend(&driver_options.joins, each.ToString(), ",");
  }
  // The leader removes them from the catalog before they are forgotten.
  driver_options.protocol.reap_failed = options.reconnect_timeout + 1min;
  // Simulated pools are small, and would never pause.
  if (env.scheduler.buggify() != nullptr) driver_options.protocol.members_per_turn = 3;
  auto driver = std::make_unique<gossip::Driver>(env, driver_options, std::move(self), nullptr);
  KONSUL_RETURN_IF_ERROR(driver->LoadKeys());
  driver->LoadPeers();
  KONSUL_RETURN_IF_ERROR(driver->RefuseKnownCopy());
  return driver;
}

namespace {

// Whether the pool was of another cluster before.
bool TellCluster(ClusterId cluster, gossip::Driver& pool) {
  gossip::Profile self = pool.gossip().self();
  std::string& tag = self.tags[gossip::kClusterTag];
  if (cluster == ClusterId() || tag == ToHex(cluster.value)) return false;
  const bool moves = !tag.empty();
  tag = ToHex(cluster.value);
  (void)pool.Update(std::move(self));  // it has room for that
  return moves;
}

std::optional<env::Endpoint> RpcAddressOf(const gossip::Profile& server) {
  const auto tag = server.tags.find(kPortTag);
  int port = 0;
  if (tag == server.tags.end() || !absl::SimpleAtoi(tag->second, &port)) return std::nullopt;
  if (port <= 0 || port > UINT16_MAX) return std::nullopt;
  return env::Endpoint{server.address.host, static_cast<uint16_t>(port)};
}

// The servers of `self`'s cluster that are up, and that its configuration does not list.
std::vector<env::Endpoint> UnlistedServers(const gossip::Gossip& gossip,
                                           const server::Introduction& self) {
  std::vector<env::Endpoint> places;
  ForEachServer(gossip, [&](const gossip::Profile& server) {
    const auto cluster = server.tags.find(gossip::kClusterTag);
    if (cluster == server.tags.end() || cluster->second != ToHex(self.cluster.value)) return;
    const NodeId id = server::ParseNodeId(server.id).value_or(self.id);
    if (id == self.id || std::ranges::count(self.view, id, &raft::Member::id) > 0) return;
    if (const auto address = RpcAddressOf(server)) places.push_back(*address);
  });
  return places;
}

}  // namespace

void AddServers(const gossip::Gossip& gossip, std::vector<env::Endpoint>& places) {
  ForEachServer(gossip, [&](const gossip::Profile& server) {
    if (const auto address = RpcAddressOf(server)) places.push_back(*address);
  });
}

void AskUnlistedServers(const env::Env& env, server::Server& server, const gossip::Gossip& gossip) {
  constexpr Duration kInterval = 500ms, kTimeout = 1s;
  std::set<env::Endpoint> accepted;
  while (env.Sleep(kInterval).ok()) {
    const server::Introduction self = server.Introduce();
    const server::ServerStats stats = server.Stats();
    const bool is_complete = server.GossipOfPeers().size() + 1 >= self.view.size();
    if (self.cluster == ClusterId() || is_complete || stats.removed || stats.is_copy) return;
    for (const env::Endpoint& address : UnlistedServers(gossip, self)) {
      if (!accepted.contains(address) && server.Handshake(address, env.After(kTimeout)).ok())
        accepted.insert(address);
    }
  }
}

void JoinServers(const env::Env& env, const std::function<ServersFound()>& servers,
                 gossip::Driver& pool, const std::function<void()>& on_move) {
  env::Random random = env.random.Fork("join-servers");
  env::Backoff backoff(kLookPause / 4, kLookPauseMax);
  Duration pause = backoff.Next();
  std::string told;
  while (env.Sleep(pause).ok()) {
    const ServersFound found = servers();
    if (TellCluster(found.cluster, pool)) {
      env.logger.Warn("gossip", "the servers now belong to another cluster; joining it",
                      {{"cluster", ToHex(found.cluster.value)}});
      on_move();
    }
    bool complete = true;
    std::set<std::string> known;
    ForEachServer(pool.gossip(), [&](const gossip::Profile& server) { known.insert(server.id); });
    for (const auto& [id, at] : found.gossip) {
      if (known.contains(server::NodeUuid(id))) continue;
      complete = false;
      const absl::Status status = pool.Join({at}).status();
      if (absl::IsCancelled(status)) return;
      if (status.ok() || status.message() == told) continue;
      told = std::string(status.message());
      env.logger.Warn("gossip", told);
    }
    if (complete) backoff = env::Backoff(kLookPause, kLookPauseMax);
    pause = complete ? backoff.Next() : backoff.Next(random);
  }
}

}  // namespace konsul::node
