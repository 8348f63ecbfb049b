#include "cmd/node/common.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/node/fetch.h"
#include "core/base/status.h"
#include "core/server/node_uuid.h"

namespace konsul::node {
namespace {

// An agent that has begun, maybe on a copy of another one's disk, hears from the pool whether its
// name is free as soon as it has found a server. When gossip does not get through it goes on.
constexpr Duration kPoolPatience = 5s;

}  // namespace

absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Env& env,
                                                      const env::Endpoint& address,
                                                      absl::string_view what,
                                                      absl::string_view flags) {
  absl::StatusOr<std::unique_ptr<env::Listener>> listener = env.network.Listen(address);
  if (listener.ok()) return listener;
  return Annotate(listener.status(), absl::StrCat("cannot listen for ", what, " on ",
                                                  address.ToString(), " (", flags, ")"));
}

std::string HttpPlaces(const Options& options) {
  std::vector<std::string> places;
  for (const env::Endpoint& each : options.http) places.push_back(each.ToString());
  for (const env::Endpoint& each : options.https) places.push_back("https://" + each.ToString());
  return places.empty() ? "off" : absl::StrJoin(places, ",");
}

env::Endpoint Advertised(const Options& options, const env::Endpoint& local) {
  return {options.advertised_host.empty() ? local.host : options.advertised_host, local.port};
}

api::Options ApiOptionsOf(const Options& options) {
  api::Options out;
  out.name = options.name;
  out.acl = options.acl;
  out.autopilot = options.autopilot;
  // Between nodes it stays as it was written: older versions compare it letter by letter.
  out.datacenter = absl::AsciiStrToLower(options.datacenter);
  out.debug_config = options.debug_config;
  out.runtime = options.runtime;
  out.version = options.version;
  out.meta = options.meta;
  out.wan_address = options.advertised_wan;
  out.hosts = options.http_hosts;
  out.hosts.push_back(options.name);
  out.prometheus_retention_time = options.prometheus_retention_time;
  out.restore_piece_bytes = options.restore_piece_bytes;
  out.disabled_features = absl::StrJoin(options.disabled_features, ",");
  out.event_retention = options.event_retention;
  out.session_ttl_min = options.session_ttl_min;
  if (options.value_bytes_max > 0) out.max_value_size = options.value_bytes_max;
  out.streams = options.streams;
  out.reply_bytes_max = options.reply_bytes_max;
  return out;
}

api::HttpLoad LoadOf(const http::Server& server) {
  const http::ServerStats& stats = server.stats();
  return {.connections = server.connection_count(),
          .parked = server.parked_count(),
          .request_bytes = server.request_bytes(),
          .accepted = stats.accepted,
          .refused = stats.refused,
          .requests = stats.requests,
          .malformed = stats.malformed,
          .timed_out = stats.timed_out};
}

std::string UuidOf(const Options& options, NodeId id) {
  return options.node_id.empty() ? server::NodeUuid(id) : options.node_id;
}

agent::Self SelfOf(const env::Env& env, const Options& options, const std::string& uuid,
                   const gossip::Pool* pool, const api::AgentTokens& tokens) {
  const auto name_is_taken = [pool, &clock = env.clock, patience = env.After(kPoolPatience)] {
    if (pool == nullptr) return false;
    const gossip::Gossip& gossip = pool->gossip();
    const bool knows_nobody =
        gossip.self().role == gossip::kClientRole && gossip.members_known() == 1;
    return gossip.name_is_disputed() || (knows_nobody && clock.Now() < patience);
  };
  const auto id_taken_by = [pool, &scheduler = env.scheduler, self = uuid, name = options.name] {
    std::string other;
    if (pool == nullptr) return other;
    gossip::ScanMembers(scheduler, pool->gossip(), [&](const gossip::Member& member) {
      const gossip::Profile& profile = *member.profile;
      if (profile.id == self && profile.name != name && gossip::IsUp(member.state)) {
        other = profile.name;
      }
    });
    return other;
  };
  return {.node = options.name,
          .id = uuid,
          .meta = options.meta,
          .wan = options.advertised_wan,
          .name_is_taken = name_is_taken,
          .id_taken_by = id_taken_by,
          .output_max = options.check_output_max,
          .tokens = &tokens,
          .sidecar_ports = options.mesh.sidecar_ports,
          .expose_ports = options.mesh.expose_ports};
}

agent::Means MeansOf(const env::Env& env, const Options& options) {
  return {.fetch = FetchWith(env),
          .grpc = AskGrpcWith(env),
          .h2ping = PingWith(env),
          .programs = options.programs,
          .programs_of_clients = options.programs_of_clients,
          .http = options.http.empty() ? env::Endpoint() : options.http.front(),
          .names = options.names,
          .tls = options.tls,
          .docker_host = options.docker_host,
          .read_file = options.read_password,
          .password_files = options.password_files};
}

}  // namespace konsul::node
