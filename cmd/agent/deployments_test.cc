// Configurations as people have them: in the shapes of charts, roles, modules and guides for
// Consul, with values of our own.
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "cmd/agent/config.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "re2/re2.h"

namespace konsul::agent {
namespace {

struct Deployment {
  const char* name;
  const char* suffix;
  const char* text;        // DIR is a directory with a file ca.pem
  const char* no_effect;   // the keys that are said to have none, sorted
  const char* error = "";  // a part of it; empty: it loads
};

constexpr Deployment kDeployments[] = {
    {"chart: servers", "json", R"({
  "bind_addr": "0.0.0.0", "bootstrap_expect": 3, "client_addr": "0.0.0.0",
  "connect": {"enabled": true}, "datacenter": "dc1", "data_dir": "/consul/data",
  "domain": "consul",
  "limits": {"request_limits": {"mode": "disabled", "read_rate": -1, "write_rate": -1}},
  "ports": {"grpc": -1, "grpc_tls": 8502, "serf_lan": 8301},
  "recursors": [], "retry_join": ["c-server.default.svc:8301"], "server": true,
  "leave_on_terminate": true, "autopilot": {"min_quorum": 2, "disable_upgrade_migration": true}})",
     ""},
    {"chart: web interface", "json", R"({"ui_config": {"enabled": true, "metrics_provider": "p",
  "metrics_proxy": {"base_url": "http://prometheus", "path_allowlist": ["/a"]}}})",
     "ui_config.metrics_provider ui_config.metrics_proxy.base_url "
     "ui_config.metrics_proxy.path_allowlist"},
    {"chart: access control", "json", R"({"acl": {"enabled": true, "default_policy": "deny",
  "down_policy": "extend-cache", "enable_token_persistence": true,
  "tokens": {"agent": "x", "replication": "y"}}})",
     ""},
    {"chart: TLS", "json", R"({"tls": {
  "internal_rpc": {"verify_incoming": true, "verify_server_hostname": true},
  "grpc": {"verify_incoming": false},
  "defaults": {"verify_outgoing": true, "ca_file": "DIR/ca.pem", "cert_file": "/tls/c",
               "key_file": "/tls/k"}}, "auto_encrypt": {"allow_tls": true}})",
     ""},
    {"chart: certificates that are missing", "json",
     R"({"tls": {"defaults": {"ca_file": "DIR/none.pem"}}})", "", "none.pem\" cannot be read"},
    {"chart: metrics", "json", R"({"telemetry": {"prometheus_retention_time": "1m",
  "disable_hostname": true, "enable_host_metrics": true}})",
     ""},
    {"chart: what users add", "json",
     R"({"enable_central_service_config": true, "log_level": "DEBUG", "rpc": {"enable_streaming": true}})",
     ""},
    {"role: server", "json", R"({
  "addresses": {"dns": "10.1.42.210", "http": "10.1.42.210", "https": "0.0.0.0", "grpc": "0.0.0.0"},
  "advertise_addr": "10.1.42.210", "advertise_addr_wan": "10.1.42.210", "bind_addr": "10.1.42.210",
  "bootstrap": false, "bootstrap_expect": 3, "client_addr": "127.0.0.1", "data_dir": "/opt/consul",
  "datacenter": "dc1", "disable_update_check": false, "domain": "consul",
  "enable_local_script_checks": false, "enable_script_checks": false,
  "encrypt": "MTIzNDU2Nzg5MDEyMzQ1Njc4OTAxMjM0NTY3ODkwMTI=", "encrypt_verify_incoming": true,
  "encrypt_verify_outgoing": true, "log_file": "/var/log/consul/consul.log", "log_level": "INFO",
  "log_rotate_bytes": 0, "log_rotate_duration": "24h", "log_rotate_max_files": 0, "node_name": "n1",
  "performance": {"leave_drain_time": "5s", "raft_multiplier": 1, "rpc_hold_timeout": "7s"},
  "ports": {"dns": 8600, "grpc": -1, "http": 8500, "https": -1, "serf_lan": 8301, "serf_wan": 8302,
            "server": 8300},
  "raft_protocol": 3, "retry_interval": "30s", "retry_interval_wan": "30s",
  "retry_join": ["10.1.42.220", "10.1.42.230"], "retry_max": 0, "retry_max_wan": 0, "server": true,
  "translate_wan_addrs": false, "ui_config": {"enabled": true}})",
     "performance.leave_drain_time performance.rpc_hold_timeout "
     "retry_interval"},
    {"role: agent", "json", R"({"bind_addr": "0.0.0.0", "client_addr": "127.0.0.1",
  "data_dir": "/var/consul", "datacenter": "dc1", "enable_syslog": true, "syslog_facility": "LOCAL0",
  "leave_on_terminate": true, "skip_leave_on_interrupt": false, "rejoin_after_leave": true,
  "retry_join": ["10.0.0.1"], "server": false, "node_meta": {"role": "web"}})",
     "enable_syslog syslog_facility"},
    {"role: old keys", "json", R"({"acl_datacenter": "dc1", "acl_default_policy": "deny",
  "acl_down_policy": "extend-cache", "acl_master_token": "x", "ui": true, "ca_file": "/a",
  "cert_file": "/b", "key_file": "/c", "verify_incoming": true, "verify_outgoing": true,
  "verify_server_hostname": false, "server": true, "start_join": ["10.0.0.1"]})",
     ""},
    {"module: Amazon", "json", R"({"advertise_addr": "10.0.1.5", "bind_addr": "10.0.1.5",
  "bootstrap_expect": 3, "client_addr": "0.0.0.0", "datacenter": "us-east-1", "node_name": "i-0a1b",
  "retry_join": ["provider=aws region=us-east-1 tag_key=consul-cluster tag_value=consul"],
  "server": true, "ui": true, "autopilot": {"cleanup_dead_servers": true,
  "last_contact_threshold": "200ms", "max_trailing_logs": 250, "server_stabilization_time": "10s",
  "redundancy_zone_tag": "az", "disable_upgrade_migration": false, "upgrade_version_tag": ""}})",
     ""},
    {"module: Azure", "hcl",
     R"(retry_join = ["provider=azure tag_name=consul tag_value=server subscription_id=1"])", "",
     ""},
    {"module: Google", "hcl", R"(retry_join = ["provider=gce project_name=p tag_value=consul"])",
     "", ""},
    {"chart: pods by label", "hcl",
     "retry_join = [\"provider=k8s label_selector=\\\"app=consul,component=server\\\"\"]", "", ""},
    {"compose: server", "json", R"({"datacenter": "dc1", "server": true, "enable_debug": true})",
     "enable_debug"},
    {"compose: agent", "json", R"({"leave_on_terminate": true, "skip_leave_on_interrupt": true})",
     ""},
    {"package: the file that it brings", "hcl", R"(
# Full configuration options can be found elsewhere
data_dir    = "/opt/consul"
client_addr = "0.0.0.0"
ui_config {
  enabled = true
}
server           = true
bind_addr        = "[::]"
advertise_addr   = "127.0.0.1"
bootstrap_expect = 3
encrypt          = "MTIzNDU2Nzg5MDEyMzQ1Ng=="
retry_join       = ["consul.domain.internal", "10.0.4.67", "[::1]:8301"])",
     ""},
    {"guide: all nodes", "hcl", R"(
datacenter = "dc1"
data_dir   = "/opt/consul"
encrypt    = "MTIzNDU2Nzg5MDEyMzQ1Ng=="
tls {
  defaults {
    ca_file         = "DIR/ca.pem"
    cert_file       = "/etc/consul.d/dc1-server-consul-0.pem"
    key_file        = "/etc/consul.d/dc1-server-consul-0-key.pem"
    verify_incoming = true
    verify_outgoing = true
  }
  internal_rpc { verify_server_hostname = true }
}
server = true
auto_encrypt { allow_tls = true }
retry_join = ["10.0.0.1"]
acl {
  enabled                  = true
  default_policy           = "allow"
  enable_token_persistence = true
}
performance { raft_multiplier = 1 })",
     ""},
    {"guide: servers", "hcl", R"(
server           = true
bootstrap_expect = 3
bind_addr        = "{{ GetAllInterfaces | include \"name\" \"^lo$\" | include \"type\" \"IPv4\" | attr \"address\" }}"
client_addr      = "0.0.0.0"
connect { enabled = true }
addresses { grpc = "127.0.0.1" }
ports { grpc = 8502, grpc_tls = 8503 }
ui_config { enabled = true })",
     ""},
    {"guide: agent beside Nomad", "hcl", R"(
datacenter = "dc1"
data_dir = "/opt/consul"
retry_join = ["10.0.0.1"]
ports { grpc = 8502 }
connect { enabled = true }
service { name = "nomad-client" port = 4646 check { http = "http://127.0.0.1:4646/v1/agent/health" interval = "10s" } })",
     ""},
    {"guide: agent beside Vault", "json", R"({"server": false, "datacenter": "us-east-1",
  "node_name": "vault-1", "data_dir": "/var/consul/data", "bind_addr": "10.1.42.201",
  "client_addr": "127.0.0.1", "retry_join": ["10.1.42.101", "10.1.42.102"], "log_level": "DEBUG",
  "enable_syslog": true, "acl_enforce_version_8": false})",
     "acl_enforce_version_8 enable_syslog"},
    {"playbook: beside PostgreSQL", "json", R"({"bind_addr": "10.0.0.2", "bootstrap_expect": 3,
  "client_addr": "0.0.0.0", "data_dir": "/var/lib/consul", "dns_config": {"enable_truncate": true,
  "only_passing": true}, "domain": "consul", "recursors": ["8.8.8.8"], "raft_protocol": 3,
  "server": true, "ui_config": {"enabled": true}, "verify_incoming": false,
  "performance": {"raft_multiplier": 1}})",
     ""},
    {"service with checks", "json",
     R"({"enable_local_script_checks": true, "service": {"id": "redis1",
  "name": "redis", "tags": ["primary"], "port": 6379, "meta": {"version": "7"},
  "tagged_addresses": {"lan": {"address": "10.0.0.1", "port": 6379}},
  "weights": {"passing": 5, "warning": 1}, "enable_tag_override": false,
  "checks": [{"args": ["/bin/check_redis.py"], "interval": "10s", "timeout": "2s"},
             {"tcp": "localhost:6379", "interval": "10s"}, {"ttl": "30s", "notes": "n"}]}})",
     ""},
    {"service with a proxy", "hcl", R"(
services {
  name = "web"
  port = 80
  connect { sidecar_service { proxy { upstreams { destination_name = "db" local_bind_port = 9191 } } } }
})",
     ""},
    {"checks of the machine", "yaml", R"(
enable_script_checks: true
checks:
- {id: mem, name: Memory, args: [/usr/local/bin/check_mem.sh, -limit, "256MB"], interval: 10s}
- {id: ssh, name: SSH, tcp: "localhost:22", interval: 10s, timeout: 1s})",
     ""},
    {"watches", "json", R"({"watches": [{"type": "key", "key": "foo/bar", "handler_type": "script",
  "args": ["/usr/bin/my-handler.sh", "-redis"]}, {"type": "services", "handler": "x"}]})",
     ""},
    {"metrics to others", "json", R"({"telemetry": {"dogstatsd_addr": "127.0.0.1:8125",
  "dogstatsd_tags": ["env:prod"], "statsite_address": "127.0.0.1:2180", "metrics_prefix": "consul",
  "prefix_filter": ["+consul.raft.apply"], "filter_default": true}})",
     ""},
    {"several datacenters", "hcl", R"(
datacenter = "dc2"
primary_datacenter = "dc1"
retry_join_wan = ["10.1.0.1", "10.2.0.1"]
translate_wan_addrs = true
advertise_addr_wan = "198.18.0.1"
serf_wan = "0.0.0.0"
reconnect_timeout_wan = "72h"
primary_gateways = ["10.1.0.9:8443"]
connect { enabled = true enable_mesh_gateway_wan_federation = true })",
     "connect.enable_mesh_gateway_wan_federation"},
    {"peered clusters", "hcl", "peering { enabled = true }\nports { grpc_tls = 8503 }", ""},
    {"the log's store", "hcl", R"(raft_logstore {
  backend = "wal"
  verification { enabled = true interval = "60s" }
  wal { segment_size_mb = 64 }
  boltdb { no_freelist_sync = true }
}
raft_snapshot_interval = "30s"
raft_snapshot_threshold = 16384
raft_trailing_logs = 10240)",
     "raft_logstore.backend raft_logstore.boltdb.no_freelist_sync "
     "raft_logstore.verification.enabled raft_logstore.verification.interval "
     "raft_logstore.wal.segment_size_mb raft_snapshot_interval"},
    {"limits", "hcl", R"(limits {
  http_max_conns_per_client = 1000
  rpc_max_conns_per_client = 100
  rpc_rate = 100
  rpc_max_burst = 1000
  kv_max_value_size = 1048576
  txn_max_req_len = 1048576
  request_limits { mode = "permissive" read_rate = 500 write_rate = 200 }
})",
     "limits.request_limits.mode limits.request_limits.read_rate "
     "limits.request_limits.write_rate limits.rpc_max_burst limits.rpc_max_conns_per_client "
     "limits.rpc_rate"},
    {"names for machines", "json", R"({"dns_config": {"allow_stale": true, "max_stale": "87600h",
  "node_ttl": "10s", "service_ttl": {"*": "10s"}, "soa": {"min_ttl": 30}, "use_cache": true,
  "cache_max_age": "5s", "a_record_limit": 3}, "ports": {"dns": 53}, "alt_domain": "x.example",
  "recursors": ["1.1.1.1"]})",
     ""},
    {"a file of nulls", "json",
     R"({"segments": null, "acl": null, "server": true, "services": []})", ""},
    {"slow networks", "hcl",
     R"(gossip_lan { probe_timeout = "3s" suspicion_mult = 6 gossip_nodes = 4 }
gossip_wan { probe_interval = "5s" }
performance { raft_multiplier = 5 rpc_hold_timeout = "10s" }
serf_lan_allowed_cidrs = ["10.0.0.0/8"])",
     "gossip_lan.gossip_nodes gossip_lan.probe_timeout gossip_lan.suspicion_mult "
     "gossip_wan.probe_interval performance.rpc_hold_timeout serf_lan_allowed_cidrs"},
    {"a socket for programs of this machine", "hcl", R"(
addresses { http = "unix:///var/run/consul/http.sock" }
unix_sockets { user = "0" group = "0" mode = "0777" }
ports { https = -1 dns = -1 })",
     ""},
    {"all but servers closed", "hcl",
     "ports { http = -1 https = -1 dns = -1 grpc = -1 grpc_tls = -1 }", ""},
    {"agents that ask for their configuration", "hcl", R"(data_dir = "/consul/data"
auto_config {
  enabled = true
  intro_token_file = "/consul/token"
  server_addresses = ["10.0.0.1"]
  authorization { static { claim_assertions = ["a"] bound_issuer = "b" } }
})",
     ""},
    {"enterprise", "hcl", R"(license_path = "/etc/consul.d/license.hclic"
partition = "default"
read_replica = false
reporting { license { enabled = false } }
audit { enabled = true sink "file" { type = "file" format = "json" path = "/a" rotate_bytes = 1 } }
snapshot_agent { snapshot { interval = "1h" } })",
     "partition snapshot_agent.snapshot.interval"},
    {"suites of clients", "json",
     R"({"node_name": "node1", "node_id": "8f246b77-f3e1-ff88-5b48-8ec93abf3e05",
  "performance": {"raft_multiplier": 1}, "bootstrap": true, "server": true, "data_dir": "/tmp/a",
  "log_level": "debug", "bind_addr": "127.0.0.1", "addresses": {}, "disable_update_check": true,
  "ports": {"dns": 1, "http": 2, "https": 3, "serf_lan": 4, "serf_wan": 5, "server": 6, "grpc": 7,
            "grpc_tls": 8, "proxy_min_port": 9, "proxy_max_port": 10},
  "acl": {"enabled": false, "tokens": {}}, "connect": {"enabled": true,
  "ca_config": {"cluster_id": "11111111-2222-3333-4444-555555555555"}}, "peering": {"enabled": true},
  "enable_debug": true, "skip_leave_on_interrupt": true, "raft_protocol": 3})",
     "enable_debug ports.proxy_max_port ports.proxy_min_port"},
    {"an empty file", "json", "", ""},
    {"values of a chart in YAML", "yaml", R"(
server: true
datacenter: eu
bootstrap_expect: 1
ports: {http: 8500, server: 8300}
retry_join: [konsul-0.konsul, konsul-1.konsul]
telemetry: {prometheus_retention_time: 60s})",
     ""},
};

// "a.b (config file ...), c (...) have no effect: ...": a.b and c.
std::string KeysOf(const std::vector<std::string>& warnings) {
  std::vector<std::string> keys;
  for (const std::string& warning : warnings) {
    re2::StringPiece rest(warning);
    std::string key;
    while (RE2::FindAndConsume(&rest, R"(([\w.]+) \(config file )", &key)) keys.push_back(key);
  }
  std::sort(keys.begin(), keys.end());
  return absl::StrJoin(keys, " ");
}

TEST(Deployments, Load) {
  const std::filesystem::path directory =
      std::filesystem::temp_directory_path() / absl::StrCat("konsul-deployments-", getpid());
  std::filesystem::create_directories(directory);
  std::ofstream(directory / "ca.pem") << "a certificate";
  for (const Deployment& each : kDeployments) {
    const std::string path = directory / absl::StrCat("a.", each.suffix);
    std::ofstream(path) << absl::StrReplaceAll(each.text, {{"DIR", directory.string()}});
    flags::Parsed flags;
    flags.values["config-file"] = {path};
    absl::Status incomplete;  // one file may be a part, and this machine another one
    const auto config =
        LoadConfig(flags, [](const std::string&) { return std::nullopt; }, "machine", &incomplete);
    if (each.error[0] != '\0') {
      EXPECT_THAT(std::string(config.status().message()), testing::HasSubstr(each.error))
          << each.name;
      continue;
    }
    EXPECT_TRUE(config.ok()) << each.name << ": " << config.status();
    if (!config.ok()) continue;
    EXPECT_EQ(KeysOf(config->warnings), each.no_effect) << each.name;
  }
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace konsul::agent
