#include "cmd/agent/consul_keys.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace konsul::agent {
namespace {

// Keys of one group that share a fate.
struct Keys {
  absl::string_view group;  // "ports", or "" for those at the top
  absl::string_view names;  // with spaces between; a name with a "*" stands for all below it
  // Values with which nothing is missing, with spaces between; "*": any.
  absl::string_view fine;
  absl::string_view missing;
};

constexpr absl::string_view kNoMesh = "the service mesh has no such setting";
constexpr absl::string_view kNoPush = "Circonus is not supported; use telemetry.otlp or statsd";
constexpr absl::string_view kEnterprise = "only Consul Enterprise has this";
constexpr absl::string_view kFixed = "this is not adjustable";

constexpr Keys kKeys[] = {
    {"acl", "enable_token_replication msp_disable_bootstrap disabled_ttl", "*", ""},
    {"acl", "tokens.managed_service_provider tokens.managed_service_provider.*", "", kEnterprise},
    {"", "acl_enforce_version_8", "true", "all rule types are always enforced"},
    {"", "enable_acl_replication", "*", ""},
    {"",
     "advertise_addr_ipv4 advertise_addr_ipv6 advertise_addr_wan_ipv4 advertise_addr_wan_ipv6 "
     "tagged_addresses",
     "", "-advertise names the one address that others are told"},
    {"", "advertise_reconnect_timeout", "", "all failed members go after `reconnect_timeout`"},
    {"auto_config", "*", "", "auto_config has no such setting"},
    {"autopilot", "disable_upgrade_migration", "*", ""},
    {"autopilot", "upgrade_version_tag", "", kEnterprise},
    {"cache", "entry_fetch_max_burst entry_fetch_rate", "", kFixed},
    {"", "tls_prefer_server_cipher_suites", "*", ""},
    {"", "server_name", "", "servers are verified as server.DATACENTER.DOMAIN"},
    {"", "check_update_interval", "", "a changed output is told once a minute"},
    {"cloud", "*", "", "there is no such cloud service"},
    {"config_entries", "*", "", kNoMesh},
    {"connect", "enable_mesh_gateway_wan_federation", "false",
     "`wan_gateway` routes the traffic between servers through a gateway"},
    {"connect", "*", "false", kNoMesh},
    {"dns_config", "disable_compression", "false", "names are always compressed"},
    {"dns_config", "use_cache cache_max_age", "*", ""},
    {"", "default_query_time max_query_time", "", "blocking queries wait for 5 and 10 minutes"},
    {"", "disable_anonymous_signature disable_update_check", "*", ""},
    {"", "disable_remote_exec", "true", "there is no remote execution"},
    {"", "disable_coordinates", "false", "coordinates are always kept"},
    {"", "disable_host_node_id", "true", "a node makes an ID of its own, and keeps it"},
    {"", "disable_http_unprintable_char_filter", "false", "such requests are refused"},
    {"", "disable_keyring_file", "false", "keys of gossip are kept in the data directory"},
    {"", "discovery_max_stale", "", "`?stale` and `?max_stale` do this for each request"},

    {"", "enable_central_service_config", "*", ""},
    {"", "enable_debug", "false", "there is nothing to be profiled by"},
    {"", "enable_syslog syslog_facility", "false", "log lines go to the standard error"},
    {"", "encrypt_verify_incoming encrypt_verify_outgoing", "true",
     "with a key, packets without it are refused"},
    {"", "experiments", "", "there are none"},
    {"gossip_lan",
     "gossip_interval gossip_nodes probe_interval probe_timeout retransmit_mult "
     "suspicion_mult",
     "", kFixed},
    {"gossip_wan",
     "gossip_interval gossip_nodes probe_interval probe_timeout retransmit_mult "
     "suspicion_mult",
     "", kFixed},
    {"http_config", "use_cache", "*", ""},
    {"", "license_path", "*", ""},
    {"", "log_sublevels.*", "", "`log_level` is that of all lines"},
    {"limits", "rpc_handshake_timeout", "", kFixed},
    {"limits", "request_limits.*", "disabled -1", "who asks for too much waits behind others"},
    {"limits", "rpc_client_timeout rpc_max_burst rpc_max_conns_per_client rpc_rate", "", kFixed},
    {"locality", "region zone", "", "`?near` goes by measured times"},
    {"peering", "test_allow_peer_registrations", "false", "imported services are read-only"},
    {"performance", "leave_drain_time rpc_hold_timeout", "", kFixed},

    {"ports", "proxy_max_port proxy_min_port", "-1", "there are no managed proxies"},

    {"", "primary_gateways_interval", "", "`retry_interval_wan` applies to gateways too"},
    {"", "protocol raft_protocol", "*", ""},
    {"", "raft_snapshot_interval", "", "`raft_snapshot_threshold` alone decides"},
    {"raft_boltdb", "*", "*", ""},
    {"raft_logstore", "*", "", kFixed},
    {"", "serf_wan_allowed_cidrs", "", "`encrypt` or a firewall limits who may join"},
    {"", "rejoin_after_leave", "true", "who comes back after it has left is a member again"},
    {"", "retry_interval", "", kFixed},
    {"", "retry_max retry_max_wan", "0", "servers are asked until one answers"},
    {"", "rpc.*", "*", ""},
    {"", "use_streaming_backend", "*", ""},
    // Consul's own tests and those of its clients set these.
    {"", "revision version version_metadata version_prerelease", "*", ""},
    {"", "serf_lan", "", "gossip is where -bind is"},
    {"", "serf_lan_allowed_cidrs", "", "a key (`encrypt`) keeps strangers out"},
    {"", "server_rejoin_age_max", "", "a server may come back at any time"},
    {"telemetry",
     "retry_failed_connection enable_host_metrics "
     "disable_compat_1.9 disable_per_tenancy_usage_metrics",
     "*", ""},
    {"telemetry",
     "circonus_api_app circonus_api_token circonus_api_url circonus_broker_id "
     "circonus_broker_select_tag circonus_check_display_name "
     "circonus_check_force_metric_activation circonus_check_id circonus_check_instance_id "
     "circonus_check_search_tag circonus_check_tags circonus_submission_interval "
     "circonus_submission_url",
     "", kNoPush},
    {"tls", "grpc.use_auto_cert", "*", ""},
    {"tls", "grpc.*", "false", kNoMesh},
    {"ui_config",
     "metrics_provider metrics_provider_files metrics_provider_options_json metrics_proxy.*", "",
     "the web UI charts the agent's built-in metric history"},
    {"xds", "*", "", kFixed},
    {"", "snapshot_agent.*", "", kEnterprise},
    {"audit", "rpc_enabled", "*", ""},
    {"reporting", "*", "*", ""},
    {"", "partition segments segments.*", "false", kEnterprise},
};

bool Names(const Keys& keys, absl::string_view key) {
  if (!keys.group.empty() && !absl::ConsumePrefix(&key, absl::StrCat(keys.group, "."))) {
    return false;
  }
  const std::vector<absl::string_view> names = absl::StrSplit(keys.names, ' ');
  return std::any_of(names.begin(), names.end(), [&](absl::string_view name) {
    return absl::ConsumeSuffix(&name, "*") ? absl::StartsWith(key, name) : key == name;
  });
}

}  // namespace

std::optional<std::string> WithoutEffect(absl::string_view key,
                                         const std::vector<std::string>& values) {
  const auto* const keys = std::find_if(std::begin(kKeys), std::end(kKeys),
                                        [&](const Keys& each) { return Names(each, key); });
  if (keys == std::end(kKeys)) return std::nullopt;
  const std::vector<absl::string_view> fine = absl::StrSplit(keys->fine, ' ', absl::SkipEmpty());
  const auto is_fine = [&](absl::string_view value) {
    return std::any_of(fine.begin(), fine.end(),
                       [&](absl::string_view each) { return each == "*" || each == value; });
  };
  // An empty text or list asks for nothing.
  if (std::all_of(values.begin(), values.end(),
                  [&](const std::string& value) { return value.empty() || is_fine(value); })) {
    return "";
  }
  return std::string(keys->missing);
}

std::vector<std::string> ConsulKeys() {
  std::vector<std::string> all;
  for (const Keys& keys : kKeys) {
    for (const absl::string_view name : absl::StrSplit(keys.names, ' ')) {
      if (absl::StrContains(name, '*')) continue;
      all.push_back(keys.group.empty() ? std::string(name) : absl::StrCat(keys.group, ".", name));
    }
  }
  return all;
}

const std::vector<ConsulFlag>& ConsulFlags() {
  using flags::Kind;
  // With the key behind it where that is not the flag with underscores.
  static const auto* const all = [] {
    const std::pair<Kind, absl::string_view> lists[] = {
        {Kind::kBool,
         "disable-host-node-id disable-keyring-file rejoin:rejoin_after_leave "
         "syslog:enable_syslog"},
        {Kind::kString,
         "default-query-time "
         "max-query-time protocol raft-protocol retry-interval "
         "retry-max retry-max-wan serf-lan-bind:serf_lan"},
        {Kind::kList,

         "serf-lan-allowed-cidrs serf-wan-allowed-cidrs"}};
    auto* flags = new std::vector<ConsulFlag>;
    for (const auto& [kind, names] : lists) {
      for (const absl::string_view each : absl::StrSplit(names, ' ')) {
        const std::vector<std::string> parts = absl::StrSplit(each, ':');
        flags->push_back(
            {{parts[0], kind, "", "", {}},
             parts.size() > 1 ? parts[1] : absl::StrReplaceAll(parts[0], {{"-", "_"}})});
      }
    }
    return flags;
  }();
  return *all;
}

}  // namespace konsul::agent
