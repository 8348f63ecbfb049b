#include "cmd/agent/debug_config.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cmd/agent/security_settings.h"
#include "core/env/unix_socket.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"

namespace konsul::agent {
namespace {

namespace json = boost::json;

json::array Addresses(const std::vector<env::Endpoint>& all,
                      std::initializer_list<const char*> schemes) {
  json::array list;
  for (const char* scheme : schemes) {
    for (const env::Endpoint& each : all)
      list.emplace_back((env::IsUnixSocket(each) ? "" : scheme) + each.ToString());
  }
  return list;
}

// Shows only the values that cannot be secret.
json::value CaConfig(const std::string& text) {
  json::value config = record::ParseJson(text).value_or(json::object());
  for (auto& member : config.as_object()) {
    const std::string key(member.key());
    const bool is_public = key.ends_with("TTL") || key.ends_with("PKIPath") ||
                           key.starts_with("CSR") || key == "PrivateKeyType" ||
                           key == "PrivateKeyBits";
    if (!is_public) member.value() = "hidden";
  }
  return config;
}

}  // namespace

std::string DebugConfig(const Config& config) {
  using record::FormatDuration;
  const dns::Options& dns = config.dns;
  const tls::NodeSettings tls = TlsSettingsOf(config);
  const json::object internal_rpc = {
      {"VerifyIncoming", tls.rpc.verify_incoming},
      {"VerifyOutgoing", tls.verify_outgoing || tls.verify_server_hostname},
      {"VerifyServerHostname", tls.verify_server_hostname}};
  json::object service_ttl;
  for (const auto& [name, seconds] : dns.service_ttl)
    service_ttl[name] = FormatDuration(seconds * 1s);
  return json::serialize(json::object{
      {"ACLDefaultPolicy", AclOptionsOf(config).default_deny ? "deny" : "allow"},
      {"ACLsEnabled", AclOptionsOf(config).enabled},
      {"AutopilotCleanupDeadServers", config.cleanup_dead_servers},
      {"AutopilotLastContactThreshold", FormatDuration(config.last_contact_threshold)},
      {"AutopilotMaxTrailingLogs", config.max_trailing_logs},
      {"AutopilotMinQuorum", config.min_quorum},
      {"BindAddr", config.bind_addr},
      {"Bootstrap", config.bootstrap_expect == 1 && !config.dev},
      {"BootstrapExpect", config.bootstrap_expect == 1 ? 0 : config.bootstrap_expect},
      {"CheckOutputMaxSize", config.check_output_max_size},
      {"ClientAddrs", json::value_from(config.client_addrs)},
      {"ConnectCAConfig", CaConfig(config.mesh.ca_config)},
      {"ConnectCAProvider", config.mesh.ca_provider},
      {"ConnectSidecarMaxPort", config.mesh.sidecar_ports.max},
      {"ConnectSidecarMinPort", config.mesh.sidecar_ports.min},
      {"DNSARecordLimit", dns.a_record_limit},
      {"DNSAddrs", Addresses(config.DnsAddresses(), {"tcp://", "udp://"})},
      {"DNSAllowStale", dns.directory.allow_stale},
      {"DNSAltDomain", dns.alt_domain},
      {"DNSDomain", dns.domain == "consul" ? "consul." : dns.domain},
      {"DNSEnableTruncate", dns.enable_truncate},
      {"DNSMaxStale", FormatDuration(dns.directory.stale_max)},
      {"DNSNodeMetaTXT", dns.node_meta_txt},
      {"DNSNodeTTL", FormatDuration(dns.node_ttl * 1s)},
      {"DNSOnlyPassing", dns.directory.only_passing},
      {"DNSPort", config.dns_port == 0 ? 8600 : config.dns_port},
      {"DNSRecursorTimeout", FormatDuration(dns.recursors.timeout)},
      {"DNSRecursors", Addresses(dns.recursors.servers, {""})},
      {"DNSServiceTTL", service_ttl},
      {"DNSUDPAnswerLimit", dns.udp_answer_limit},
      {"DataDir", config.data_dir},
      {"Datacenter", absl::AsciiStrToLower(config.datacenter)},
      {"DevMode", config.dev},
      {"DiscardCheckOutput", config.discard_check_output},
      {"EnableChaos", config.enable_chaos},
      {"EnableDebug", false},
      {"EnableLocalScriptChecks", config.enable_local_script_checks || config.enable_script_checks},
      {"EnableRemoteScriptChecks", config.enable_script_checks},
      {"ExposeMaxPort", config.mesh.expose_ports.max},
      {"ExposeMinPort", config.mesh.expose_ports.min},
      {"HTTPAddrs", Addresses(config.HttpAddresses(), {"tcp://"})},
      {"HTTPBlockEndpoints", json::value_from(config.http_policy.blocked_prefixes)},
      {"HTTPMaxConnsPerClient", config.http_max_conns_per_client},
      {"HTTPPort", config.http_port},
      {"HTTPResponseHeaders", json::value_from(config.http_policy.response_headers)},
      {"HTTPSAddrs", Addresses(config.HttpsAddresses(), {"tcp://"})},
      {"HTTPSPort", config.https_port == 0 ? -1 : config.https_port},
      {"LeaveOnTerm", config.leaves_on_terminate()},
      {"LogLevel", absl::AsciiStrToUpper(LogLevelName(config.log_level))},
      {"NodeMeta", json::value_from(config.node_meta)},
      {"NodeName", config.node_name},
      {"PidFile", config.pid_file},
      {"RaftSnapshotThreshold", config.raft_snapshot_threshold},
      {"RaftTrailingLogs", config.raft_trailing_logs},
      {"RetryJoinLAN", Addresses(config.retry_join, {""})},
      {"SerfPortLAN", config.serf_lan_port == 0 ? 8301 : config.serf_lan_port},
      {"ServerMode", config.server},
      {"ServerPort", config.server_port},
      {"SkipLeaveOnInt", !config.leaves_on_interrupt()},
      {"TLS", json::object{{"InternalRPC", internal_rpc}}},
      {"UIConfig",
       json::object{{"ContentPath", config.ui_content_path},
                    {"DashboardURLTemplates", json::value_from(config.ui_dashboard_url_templates)},
                    {"Dir", config.ui_dir},
                    {"Enabled", config.ui_enabled.value_or(config.dev)}}},
  });
}

record::Texts RuntimeStats() {
  utsname machine{};
  uname(&machine);
  return {
      {"os", "linux"},
      {"arch", absl::StrReplaceAll(machine.machine, {{"x86_64", "amd64"}, {"aarch64", "arm64"}})},
      {"cpu_count", absl::StrCat(sysconf(_SC_NPROCESSORS_ONLN))}};
}

}  // namespace konsul::agent
