#include "cmd/agent/consul_keys.h"

#include <fnmatch.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmd/agent/config_file.h"
#include "cmd/agent/settings.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::agent {
namespace {

// What files of Consul 1.21 may say, by group. Source: the reference that consul_keys.h names.
constexpr std::pair<absl::string_view, absl::string_view> kDocumented[] = {
    {"",
     "advertise_addr advertise_addr_ipv4 advertise_addr_ipv6 advertise_addr_wan "
     "advertise_addr_wan_ipv4 advertise_addr_wan_ipv6 advertise_reconnect_timeout alt_domain "
     "auto_reload_config bind_addr bootstrap bootstrap_expect check check_output_max_size "
     "check_update_interval checks client_addr data_dir datacenter default_query_time "
     "disable_anonymous_signature disable_coordinates disable_host_node_id "
     "disable_http_unprintable_char_filter disable_keyring_file disable_remote_exec "
     "disable_update_check discard_check_output discovery_max_stale domain "
     "enable_agent_tls_for_checks enable_central_service_config enable_debug "
     "enable_local_script_checks enable_script_checks enable_syslog encrypt "
     "encrypt_verify_incoming encrypt_verify_outgoing experiments leave_on_terminate license_path "
     "log_file log_json log_level log_rotate_bytes log_rotate_duration log_rotate_max_files "
     "log_sublevels.raft max_query_time node_id node_meta node_name non_voting_server partition "
     "pid_file "
     "primary_datacenter primary_gateways primary_gateways_interval protocol raft_protocol "
     "raft_snapshot_interval raft_snapshot_threshold raft_trailing_logs read_replica "
     "reconnect_timeout reconnect_timeout_wan recursors rejoin_after_leave retry_interval "
     "retry_interval_wan retry_join retry_join_wan retry_max retry_max_wan segment segments "
     "serf_lan serf_lan_allowed_cidrs serf_wan serf_wan_allowed_cidrs server server_name "
     "server_rejoin_age_max service services session_ttl_min skip_leave_on_interrupt start_join "
     "start_join_wan syslog_facility tagged_addresses translate_wan_addrs ui ui_content_path "
     "ui_dir "
     "use_streaming_backend watches"},
    {"acl",
     "default_policy down_policy enable_key_list_policy enable_token_persistence "
     "enable_token_replication enabled msp_disable_bootstrap policy_ttl role_ttl token_ttl "
     "tokens.agent tokens.agent_recovery tokens.config_file_service_registration tokens.default "
     "tokens.initial_management tokens.managed_service_provider tokens.replication"},
    {"addresses", "dns grpc grpc_tls http https"},
    {"audit", "enabled sink.a.type sink.a.format sink.a.path sink.a.rotate_bytes"},
    {"auto_config",
     "authorization.enabled authorization.static.bound_issuer dns_sans enabled intro_token "
     "intro_token_file ip_sans server_addresses"},
    {"auto_encrypt", "allow_tls dns_san ip_san tls"},
    {"autopilot",
     "cleanup_dead_servers disable_upgrade_migration last_contact_threshold max_trailing_logs "
     "min_quorum redundancy_zone_tag server_stabilization_time upgrade_version_tag"},
    {"cache", "entry_fetch_max_burst entry_fetch_rate"},
    {"cloud", "auth_url client_id client_secret hostname resource_id scada_address"},
    {"config_entries", "bootstrap.kind"},
    {"connect", "ca_config.address ca_provider enable_mesh_gateway_wan_federation enabled"},
    {"dns_config",
     "a_record_limit allow_stale cache_max_age disable_compression enable_additional_node_meta_txt "
     "enable_truncate max_stale node_ttl only_passing prefer_namespace recursor_strategy "
     "recursor_timeout service_ttl soa.expire soa.min_ttl soa.refresh soa.retry "
     "udp_answer_limit use_cache"},
    {"gossip_lan",
     "gossip_interval gossip_nodes probe_interval probe_timeout retransmit_mult suspicion_mult"},
    {"gossip_wan",
     "gossip_interval gossip_nodes probe_interval probe_timeout retransmit_mult suspicion_mult"},
    {"http_config",
     "allow_write_http_from block_endpoints max_header_bytes response_headers use_cache"},
    {"limits",
     "http_max_conns_per_client https_handshake_timeout kv_max_value_size request_limits.mode "
     "request_limits.read_rate request_limits.write_rate rpc_client_timeout rpc_handshake_timeout "
     "rpc_max_burst rpc_max_conns_per_client rpc_rate txn_max_req_len"},
    {"locality", "region zone"},
    {"peering", "enabled"},
    {"performance", "leave_drain_time raft_multiplier rpc_hold_timeout"},
    {"ports",
     "dns expose_max_port expose_min_port grpc grpc_tls http https proxy_max_port proxy_min_port "
     "serf_lan serf_wan server sidecar_max_port sidecar_min_port"},
    {"raft_logstore",
     "backend boltdb.no_freelist_sync disable_log_cache verification.enabled verification.interval "
     "wal.segment_size_mb"},
    {"reporting", "license.enabled"},
    {"rpc", "enable_streaming"},
    {"telemetry",
     "circonus_api_app circonus_api_token circonus_api_url circonus_broker_id "
     "circonus_broker_select_tag circonus_check_display_name "
     "circonus_check_force_metric_activation "
     "circonus_check_id circonus_check_instance_id circonus_check_search_tag circonus_check_tags "
     "circonus_submission_interval circonus_submission_url disable_compat_1.9 disable_hostname "
     "disable_per_tenancy_usage_metrics dogstatsd_addr dogstatsd_tags enable_host_metrics "
     "filter_default metrics_prefix prefix_filter prometheus_retention_time "
     "retry_failed_connection statsd_address statsite_address"},
    {"tls.defaults",
     "ca_file ca_path cert_file key_file tls_cipher_suites tls_min_version verify_incoming "
     "verify_outgoing verify_server_hostname"},
    {"tls.grpc", "ca_file use_auto_cert verify_incoming"},
    {"tls.https", "ca_file cert_file verify_incoming"},
    {"tls.internal_rpc", "ca_file cert_file verify_incoming verify_server_hostname"},
    {"ui_config",
     "content_path dashboard_url_templates dir enabled metrics_provider "
     "metrics_provider_files metrics_provider_options_json metrics_proxy.base_url"},
    {"unix_sockets", "group mode user"},
    {"xds", "update_max_per_second"},
};

std::vector<std::string> Documented() {
  std::vector<std::string> keys;
  for (const auto& [group, names] : kDocumented) {
    for (const absl::string_view name : absl::StrSplit(names, ' ')) {
      keys.push_back(group.empty() ? std::string(name) : absl::StrCat(group, ".", name));
    }
  }
  return keys;
}

bool IsUsed(const std::string& written) {
  const std::string key = absl::StrReplaceAll(written, {{"audit.sink.a.", "audit."}});
  const std::vector<Setting>& settings = Settings();
  return IsDefinition(key) || std::any_of(settings.begin(), settings.end(),
                                          [&](const Setting& each) { return each.key == key; });
}

TEST(ConsulKeys, EachIsUsedOrSaidToHaveNoEffect) {
  for (const std::string& key : Documented()) {
    EXPECT_TRUE(IsUsed(key) || WithoutEffect(key, {"something"}).has_value()) << key;
  }
}

// The rows behind "For the features below", second column.
std::vector<std::string> KeysOfTheGuide() {
  std::ifstream guide(KONSUL_SOURCE_DIR "/docs/reference/compatibility.md");
  std::vector<std::string> patterns;
  bool is_behind = false;
  for (std::string line; std::getline(guide, line);) {
    is_behind = is_behind || absl::StartsWith(line, "For the features below");
    const std::vector<std::string> cells = absl::StrSplit(line, '|');
    if (!is_behind || cells.size() != 5) continue;
    const std::vector<std::string> parts = absl::StrSplit(cells[2], '`');
    for (size_t i = 1; i < parts.size(); i += 2) patterns.push_back(parts[i]);
  }
  EXPECT_TRUE(is_behind);
  return patterns;
}

TEST(ConsulKeys, TheGuideNamesThoseOfWhatIsNotThereYet) {
  const std::vector<std::string> patterns = KeysOfTheGuide();
  std::set<std::string> unused(patterns.begin(), patterns.end());
  for (const std::string& key : Documented()) {
    if (IsUsed(key)) continue;
    bool named = false;
    for (const std::string& pattern : patterns) {
      if (fnmatch(pattern.c_str(), key.c_str(), 0) != 0) continue;
      named = true;
      unused.erase(pattern);
    }
    const std::string missing = WithoutEffect(key, {"something"}).value_or("");
    EXPECT_EQ(named, absl::StrContains(missing, " yet"))
        << key << ": docs/reference/compatibility.md and consul_keys.cc differ (" << missing << ")";
  }
  EXPECT_THAT(unused, testing::IsEmpty());
}

// Keys without a flag have no help text from which their rows could be generated.
TEST(Settings, EveryKeyIsInTheManual) {
  std::set<std::string> words;
  for (const char* page : {"reference/configuration", "reference/compatibility",
                           "reference/metrics", "reference/audit", "guides/telemetry"}) {
    std::ifstream file(absl::StrCat(KONSUL_SOURCE_DIR "/docs/", page, ".md"));
    for (std::string word; file >> word;) {
      for (const absl::string_view part : absl::StrSplit(word, absl::ByAnyChar("`.\"")))
        words.emplace(part);
    }
  }
  for (const Setting& setting : Settings())
    EXPECT_TRUE(words.contains(setting.key.substr(setting.key.rfind('.') + 1))) << setting.key;
}

}  // namespace
}  // namespace konsul::agent
