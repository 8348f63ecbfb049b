#include "net/wan/wan.h"

#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/api/reply.h"
#include "core/base/reserve.h"
#include "core/base/status.h"
#include "core/server/node_uuid.h"

namespace konsul::wan {
namespace {

constexpr char kPortTag[] = "port", kClusterTag[] = "raft_cluster", kPrimaryTag[] = "acl_primary";
constexpr Duration kTick = 250ms;
// How long a request waits for a link that is being set up.
constexpr Duration kPatience = 3s;

std::string TagOf(const gossip::Profile& profile, const std::string& name) {
  const auto tag = profile.tags.find(name);
  return tag == profile.tags.end() ? "" : tag->second;
}

env::Endpoint ServerPortOf(const gossip::Profile& profile) {
  uint32_t port = 0;
  if (absl::StrContains(profile.address.host, '@') ||
      !absl::SimpleAtoi(TagOf(profile, kPortTag), &port))
    return profile.address;
  return {profile.address.host, static_cast<uint16_t>(port)};
}

gossip::Options WanTiming(Duration reconnect_timeout) {
  return {.probe_interval = 2s,
          .probe_timeout = 1s,
          .gossip_interval = 500ms,
          .packet_bytes = 1350,  // the rest is for pings_by_id
          .reconnect_interval = 5s,
          .reap_failed = reconnect_timeout,
          .members_max = 4096};
}

}  // namespace

struct Wan::Link {
  Link(const env::Env& env, forward::ServerLink::Options options,
       forward::ServerLink::Places places)
      : link(env, std::move(options), std::move(places)),
        forwarder(env, link, {.patience = kPatience}),
        runner(env.scheduler) {
    runner.Spawn("wan-link", [this] { link.Run(); });
  }

  forward::ServerLink link;
  forward::Forwarder forwarder;
  Holdings writes;  // by namespace
  fiber::Group runner;
};

Wan::Wan(const env::Env& env, Options options, gossip::Driver& lan,
         std::optional<gossip::Ports> ports)
    : env_{env.clock,   env.network,   env.disk,  env.random.Fork("wan"),
           env.secrets, env.scheduler, env.logger},
      options_(std::move(options)),
      lan_(lan),
      dialer_{env_, options_.self, options_.rpc,
              [&lan](const std::string& node) -> std::optional<env::Endpoint> {
                const std::optional<gossip::Member> member = lan.gossip().Find(node);
                return member ? std::optional(ServerPortOf(*member->profile)) : std::nullopt;
              },
              options_.direct},
      ports_(std::move(ports)) {}

Wan::~Wan() = default;

absl::Status Wan::StartPool() {
  const rpc::AgentIdentity& me = options_.self;
  gossip::Profile self{.name = absl::StrCat(me.name, ".", me.datacenter),
                       .id = server::NodeUuid(me.id),
                       .address = options_.by_gateway
                                      ? Behind(options_.address, me.name, me.datacenter)
                                      : options_.address,
                       .datacenter = me.datacenter,
                       .role = gossip::kServerRole,
                       .protocol_min = 1,
                       .protocol_max = 1,
                       .protocol = 1,
                       .since_ms = static_cast<uint64_t>(env_.clock.WallNow().ns / 1'000'000),
                       .tags = {{"build", options_.version},
                                {kPortTag, absl::StrCat(options_.server_port)},
                                {kClusterTag, ToHex(options_.cluster().value)},
                                {kPrimaryTag, options_.primary()}}};
  KONSUL_RETURN_IF_ERROR(gossip::CheckProfile(self));
  if (options_.by_gateway) {
    KONSUL_ASSIGN_OR_RETURN(ports_,
                            gossip::Listen(gateway_.emplace(dialer_, self.address), self.address));
  }
  gossip::Profile local = lan_.gossip().self();
  local.tags[gossip::kWanAddressTag] = self.address.ToString();
  KONSUL_RETURN_IF_ERROR(lan_.Update(std::move(local)));
  const env::Env env{env_.clock,   gateway_ ? *gateway_ : env_.network,
                     env_.disk,    env_.random,
                     env_.secrets, env_.scheduler,
                     env_.logger};
  pool_ = std::make_unique<gossip::Driver>(
      env,
      gossip::DriverOptions{
          .protocol = WanTiming(options_.reconnect_timeout),
          .peers_file = "gossip-wan.peers",
          .keys_file = "",
          .save_interval = 1s,
          .keyring = options_.keyless ? &no_keys_ : &lan_.keyring(),
          .admit = [this](const gossip::Profile& other) { return CheckMember(other); },
          .pings_by_id = true,
          .saves_failed_peers = true},
      std::move(self), nullptr);
  return absl::OkStatus();
}

void Wan::Run() {
  // Members say which cluster they are of, so that two with one name stay apart.
  while (options_.cluster() == ClusterId()) {
    if (!env_.Sleep(kTick / 10).ok()) return;
  }
  if (lan_.gossip().is_copy()) return;
  if (const absl::Status started = StartPool(); !started.ok())
    return env_.logger.Error("wan", absl::StrCat("no WAN gossip: ", started.message()));
  fiber::Group fibers(env_.scheduler);
  fibers.Spawn("wan-gossip", [this] { pool_->Run(*ports_); });
  fibers.Spawn("wan-join", [this] { KeepJoined(); });
  for (uint64_t changes = 0; env_.Sleep(kTick).ok();) {
    // A copy would take its original's name as soon as that one is down.
    if (lan_.gossip().is_copy()) return;
    if (std::string primary = options_.primary();
        primary != TagOf(pool_->gossip().self(), kPrimaryTag)) {
      gossip::Profile self = pool_->gossip().self();
      self.tags[kPrimaryTag] = std::move(primary);
      pool_->Update(std::move(self)).IgnoreError();
    }
    if (std::exchange(changes, pool_->gossip().changes()) == pool_->gossip().changes()) continue;
    for (const std::string& datacenter : Others()) LinkTo(datacenter).IgnoreError();
  }
}

absl::Status Wan::CheckMember(const gossip::Profile& profile) const {
  if (profile.role != gossip::kServerRole || TagOf(profile, kClusterTag).empty()) {
    return absl::FailedPreconditionError(
        absl::StrCat("\"", profile.name,
                     "\" is a member of a LAN pool: join the WAN port (8302), not the LAN port"));
  }
  const gossip::Profile& self = pool_->gossip().self();
  const std::string ours = TagOf(self, kPrimaryTag), theirs = TagOf(profile, kPrimaryTag);
  // A datacenter that is in the pool stays there while its servers are reconfigured one by one.
  bool known = profile.datacenter == self.datacenter;
  absl::Status status;
  pool_->gossip().ForEachMember([&](const gossip::Member& member) {
    const gossip::Profile& other = *member.profile;
    if (other.datacenter != profile.datacenter) return;
    if (TagOf(other, kClusterTag) == TagOf(profile, kClusterTag)) {
      known = true;
    } else if (gossip::IsUp(member.state) && other.id != profile.id) {
      status = absl::FailedPreconditionError(
          absl::StrCat("two clusters are named datacenter \"", profile.datacenter, "\", one with ",
                       other.name, " at ", other.address.ToString(), " and one with ", profile.name,
                       " at ", profile.address.ToString(),
                       ": give one another -datacenter, or, if it was rebuilt, wait until its "
                       "former servers have failed"));
    }
  });
  if (!status.ok() || known || ours.empty() || theirs.empty() || ours == theirs) return status;
  return absl::FailedPreconditionError(
      absl::StrCat("two primary datacenters: ", self.name, " has primary_datacenter \"", ours,
                   "\" and ", profile.name, " has \"", theirs, "\": give all the same"));
}

void Wan::KeepJoined() {
  std::string logged;
  Instant retry = Instant::Past();
  do {
    bool federated = false;
    pool_->gossip().ForEachMember([&](const gossip::Member& member) {
      federated = federated || (gossip::IsUp(member.state) &&
                                member.profile->datacenter != options_.self.datacenter);
    });
    if (federated) JoinLocalServers();
    if (federated || env_.clock.Now() < retry) continue;
    absl::StatusOr<std::vector<env::Endpoint>> found =
        options_.find ? options_.find(env_.After(30s)) : std::vector<env::Endpoint>();
    absl::Status status = found.status();
    std::vector<env::Endpoint> addresses = std::move(found).value_or(std::vector<env::Endpoint>());
    addresses.insert(addresses.begin(), options_.retry_join.begin(), options_.retry_join.end());
    // One by one, so that a refusal is logged even if the list names this datacenter too.
    for (const env::Endpoint& address : addresses) status.Update(pool_->Join({address}).status());
    if (!status.ok() && !absl::IsCancelled(status) && status.message() != logged)
      env_.logger.Warn("wan", status.message());
    logged = std::string(status.message());
    retry = env_.After(options_.retry_interval);
  } while (env_.Sleep(kTick).ok());
}

// One server that has joined another datacenter brings in the others.
void Wan::JoinLocalServers() {
  if (lan_.gossip().changes() + pool_->gossip().changes() == joined_at_) return;
  joined_at_ = lan_.gossip().changes() + pool_->gossip().changes();
  std::vector<env::Endpoint> missing;
  lan_.gossip().ForEachServer([&](const gossip::Member& member) {
    if (!gossip::IsUp(member.state)) return;
    const auto address = env::Endpoint::Parse(TagOf(*member.profile, gossip::kWanAddressTag));
    const auto there =
        pool_->gossip().Find(absl::StrCat(member.profile->name, ".", options_.self.datacenter));
    if (address.ok() && (!there || !gossip::IsUp(there->state))) missing.push_back(*address);
  });
  if (pool_->Join(missing).value_or(0) == missing.size()) return;
  joined_at_ = 0;
  env_.Sleep(options_.retry_interval).IgnoreError();
}

absl::Status Wan::Admit(const rpc::Hello& hello) const {
  if (pool_ == nullptr)
    return absl::FailedPreconditionError("this server belongs to no cluster yet");
  if (hello.purpose != rpc::Purpose::kWan) {
    return gateway_ ? absl::OkStatus()
                    : absl::FailedPreconditionError(
                          "this datacenter has no wan_gateway: use gateways in all datacenters or "
                          "in none");
  }
  const server::Introduction& peer = hello.introduction;
  const std::optional<gossip::Member> member =
      pool_->gossip().Find(absl::StrCat(peer.name, ".", peer.datacenter));
  if (member && member->state != gossip::State::kLeft &&
      member->profile->id == server::NodeUuid(peer.id))
    return CheckMember(*member->profile);
  return absl::FailedPreconditionError(
      absl::StrCat(peer.name, ".", peer.datacenter, " is not a member of the WAN pool yet"));
}

absl::Status Wan::ServeGossip(rpc::Purpose purpose, env::Stream& stream) {
  return gateway_->Serve(purpose, stream, *pool_);
}

std::vector<env::Endpoint> Wan::ServersOf(const std::string& datacenter) const {
  std::vector<env::Endpoint> up, failed;
  if (pool_ == nullptr) return up;
  pool_->gossip().ForEachMember([&](const gossip::Member& member) {
    if (member.profile->datacenter != datacenter || member.state == gossip::State::kLeft) return;
    (gossip::IsUp(member.state) ? up : failed).push_back(ServerPortOf(*member.profile));
  });
  // A link may heal before gossip does.
  return up.empty() ? failed : up;
}

std::vector<std::string> Wan::Others() const {
  if (pool_ == nullptr) return {};
  const gossip::Gossip& gossip = pool_->gossip();
  const std::optional<gossip::Coordinate> own = gossip.CoordinateOf(gossip.self().name);
  std::map<std::string, std::vector<Duration>> times;
  gossip.ForEachMember([&](const gossip::Member& member) {
    const gossip::Profile& profile = *member.profile;
    if (profile.datacenter == options_.self.datacenter || member.state == gossip::State::kLeft)
      return;
    std::vector<Duration>& known = times[profile.datacenter];
    const std::optional<gossip::Coordinate> theirs = gossip.CoordinateOf(profile.name);
    if (own && theirs) known.push_back(gossip::RoundTrip(*own, *theirs));
  });
  std::vector<std::pair<Duration, std::string>> ranked;
  for (auto& [name, known] : times) {
    absl::c_sort(known);
    ranked.emplace_back(known.empty() ? Duration::max() : known[known.size() / 2], name);
  }
  absl::c_sort(ranked);
  std::vector<std::string> names;
  for (auto& each : ranked) names.push_back(std::move(each.second));
  return names;
}

absl::StatusOr<Wan::Link*> Wan::LinkTo(const std::string& datacenter) {
  auto found = links_.find(datacenter);
  if (found != links_.end() && found->second->link.current() != nullptr) return found->second.get();
  if (datacenter == options_.self.datacenter || ServersOf(datacenter).empty())
    return absl::FailedPreconditionError(api::kNoPath);
  if (found != links_.end()) {
    if (found->second->link.IsDown(kPatience)) return found->second->link.Unreachable();
    return found->second.get();
  }
  if (links_.size() == kDatacentersMax)
    return absl::ResourceExhaustedError(
        absl::StrCat("the limit of ", kDatacentersMax, " datacenters is reached"));
  // The window holds a page of replication, so that it takes one round trip.
  forward::ServerLink::Options options{
      .limits = {.body_window = 2 << 20, .connection_window = 4 << 20}, .leisure = 1ms};
  options.open = [this, datacenter](const env::Endpoint& server) {
    absl::StatusOr<rpc::Tunnel> tunnel = dialer_.Open(server, datacenter, rpc::Purpose::kWan);
    if (tunnel.ok() && options_.keyless && tunnel->connection->IsDistrusted())
      tunnel = absl::UnavailableError("its CA was retired during the handshake");
    return tunnel;
  };
  env::Env env = env_;
  env.random = env.random.Fork(datacenter);
  return links_
      .emplace(datacenter,
               std::make_unique<Link>(env, std::move(options),
                                      [this, datacenter] { return ServersOf(datacenter); }))
      .first->second.get();
}

void Wan::CloseDistrusted() {
  for (const auto& [datacenter, each] : links_) each->link.CloseDistrusted();
}

bool Wan::IsConnected(const std::string& datacenter) const {
  const auto found = links_.find(datacenter);
  return found != links_.end() && found->second->link.current() != nullptr;
}

absl::StatusOr<http::Response> Wan::Ask(const std::string& datacenter, const http::Request& request,
                                        size_t body_max, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(Link* const link, LinkTo(datacenter));
  if (link->link.current() == nullptr &&
      !link->link.linked().Wait(std::min(deadline, env_.After(kPatience))).ok())
    return link->link.Unreachable();
  const uint64_t call = BeginCall(*link, server::PeerCall::Kind::kWanInternal);
  absl::StatusOr<http::Response> response = link->link.Ask(request, body_max, deadline);
  if (call != 0) options_.observer->OnAnswer(call, response.status(), 0);
  return response;
}

uint64_t Wan::BeginCall(Link& link, server::PeerCall::Kind kind) {
  const auto connection = options_.observer == nullptr ? nullptr : link.link.current();
  if (connection == nullptr) return 0;
  return options_.observer->OnCall({kind, options_.self.id, connection->tunnel.server.id});
}

http::Response Wan::Observed(uint64_t call, http::Response response) {
  if (call == 0) return response;
  if (response.parked != nullptr) {
    parked_calls_[response.parked.get()] = call;
  } else {
    const absl::Status failure = absl::UnavailableError(response.body);
    options_.observer->OnAnswer(call, response.status < 500 ? absl::OkStatus() : failure, 0);
  }
  return response;
}

http::Response Wan::Forward(const std::string& datacenter, const http::Request& request,
                            const std::string& name_space) {
  const auto found = links_.find(datacenter);
  if (request.parked != nullptr && found != links_.end()) {
    const auto call = parked_calls_.extract(request.parked.get());
    return Observed(call.empty() ? 0 : call.mapped(), found->second->forwarder.Handle(request));
  }
  const absl::StatusOr<Link*> link = LinkTo(datacenter);
  if (!link.ok()) return api::ErrorReply(link.status());
  const size_t writes = request.body.empty() && request.upload == nullptr ? 0 : 1;
  if (writes > 0 && !FitsLimitOrReserve(kWritesMax, (*link)->writes, name_space))
    return api::ErrorReply(absl::ResourceExhaustedError(
        absl::StrCat("Too many requests wait for datacenter ", datacenter)));
  (*link)->writes.Add(name_space, writes);
  const uint64_t call = BeginCall(**link, server::PeerCall::Kind::kWanForward);
  http::Response response = (*link)->forwarder.Handle(request);
  (*link)->writes.Remove(name_space, writes);
  return Observed(call, std::move(response));
}

}  // namespace konsul::wan
