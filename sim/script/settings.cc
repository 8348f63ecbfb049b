#include "sim/script/settings.h"

#include <algorithm>
#include <concepts>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/agent/watch/plan.h"
#include "core/base/status.h"
#include "sim/script/functions.h"

namespace konsul::script {
namespace {

template <typename T>
absl::Status Choose(absl::string_view text, const Arguments& names, T& out) {
  const auto found = std::ranges::find(names, std::string(text));
  if (found == names.end()) return absl::InvalidArgumentError("use a value such as " + names[0]);
  out = static_cast<T>(found - names.begin());
  return absl::OkStatus();
}

// Lists and maps get a further item.
template <typename T>
absl::Status Assign(absl::string_view text, T& out) {
  if constexpr (std::same_as<T, bool>) {
    return Choose(text, {"false", "true"}, out);
  } else if constexpr (std::same_as<T, api::AclOptions::DownPolicy>) {
    return Choose(text, {"extend-cache", "deny", "allow", "async-cache"}, out);
  } else if constexpr (std::integral<T>) {
    const auto most =
        static_cast<int64_t>(std::min<uint64_t>(std::numeric_limits<T>::max(), INT64_MAX));
    KONSUL_ASSIGN_OR_RETURN(const int64_t number, ReadNumber(text, 0, most));
    out = static_cast<T>(number);
  } else if constexpr (std::same_as<T, Duration>) {
    KONSUL_ASSIGN_OR_RETURN(out, ReadDuration(text));
  } else if constexpr (std::same_as<T, env::Endpoint>) {
    KONSUL_ASSIGN_OR_RETURN(out, env::Endpoint::Parse(text));
  } else if constexpr (std::same_as<T, std::string>) {
    out = std::string(text);
  } else if constexpr (requires { typename T::mapped_type; }) {
    auto& value = out[TakeWord(text)];
    return Assign(text, value);
  } else {
    return Assign(text, out.emplace_back());
  }
  return absl::OkStatus();
}

void VisitDns(dns::Options& o, const auto& visit) {
  visit("domain", o.domain);
  visit("alt_domain", o.alt_domain);
  visit("recursors", o.recursors.servers);
  visit("dns.only_passing", o.directory.only_passing);
  visit("dns.allow_stale", o.directory.allow_stale);
  visit("dns.max_stale", o.directory.stale_max);
  visit("dns.cached_names", o.directory.names_max);
  visit("dns.node_ttl", o.node_ttl);
  visit("dns.service_ttl", o.service_ttl);
  visit("dns.udp_answer_limit", o.udp_answer_limit);
  visit("dns.a_record_limit", o.a_record_limit);
  visit("dns.enable_truncate", o.enable_truncate);
  visit("dns.node_meta_txt", o.node_meta_txt);
  visit("dns.service_meta_txt", o.service_meta_txt);
  visit("dns.critical_as_last_resort", o.critical_as_last_resort);
  visit("dns.prefer_namespace", o.prefer_namespace);
}

void VisitOptions(node::Options& o, const auto& visit) {
  VisitDns(o.dns, visit);
  visit("acl.enabled", o.acl.enabled);
  visit("acl.default_deny", o.acl.default_deny);
  visit("acl.down_policy", o.acl.down_policy);
  visit("acl.token_ttl", o.acl.token_ttl);
  visit("acl.enable_key_list_policy", o.acl.key_list_policy);
  visit("acl.enable_token_persistence", o.acl.token_persistence);
  visit("acl.restrict_mesh_gateways", o.mesh.restricts_gateways);
  visit("acl.tokens.initial_management", o.acl.initial_management);
  visit("acl.tokens.default", o.tokens.fallback);
  visit("acl.tokens.dns", o.tokens.dns);
  visit("acl.tokens.agent", o.tokens.agent);
  visit("acl.tokens.agent_recovery", o.tokens.recovery);
  visit("advertise_addr_wan", o.advertised_wan);
  visit("check_output_max_size", o.check_output_max);
  visit("config_entries.bootstrap", o.mesh.entries);
  visit("connect.enabled", o.mesh.enabled);
  visit("connect.ca_provider", o.mesh.ca_provider);
  visit("connect.ca_config", o.mesh.ca_config);
  visit("default_intention_policy", o.mesh.default_intention_policy);
  visit("docker_host", o.docker_host);
  visit("event_retention", o.event_retention);
  visit("disable_features", o.disabled_features);
  visit("external_checks", o.external.enabled);
  visit("external_checks.targets", o.external.targets);
  visit("acl.tokens.external_checks", o.external.token);
  visit("feature_level_max", o.level_max);
  visit("http.allow_write_http_from", o.http_policy.writer_networks);
  visit("http.allowed_hosts", o.http_hosts);
  visit("http.block_endpoints", o.http_policy.blocked_prefixes);
  visit("http.max_conns_per_client", o.http_max_conns_per_client);
  visit("http.max_header_bytes", o.http_header_bytes_max);
  visit("http.reply_bytes", o.reply_bytes_max);
  visit("http.request_bytes", o.request_bytes_max);
  visit("http.response_headers", o.http_policy.response_headers);
  visit("node_meta", o.meta);
  visit("ports.expose_max_port", o.mesh.expose_ports.max);
  visit("ports.sidecar_max_port", o.mesh.sidecar_ports.max);
  visit("primary_datacenter", o.acl.primary_datacenter);
  visit("prometheus_retention_time", o.prometheus_retention_time);
  visit("reconnect_timeout", o.reconnect_timeout);
  visit("replication.page_bytes", o.wan.replication.page_bytes);
  visit("replication.page_rows", o.wan.replication.page_rows);
  visit("kv_max_value_size", o.value_bytes_max);
  visit("txn_max_req_len", o.txn_bytes_max);
  visit("restart_commands", o.restart_commands);
  visit("session_ttl_min", o.session_ttl_min);
  visit("streams.changes_kept", o.changes.changes_max);
  visit("streams.max", o.streams.streams_max);
  visit("streams.piece_bytes", o.streams.piece_bytes);
  visit("translate_wan_addrs", o.wan.translates);
  visit("watches", o.watches);
}

}  // namespace

absl::Status Set(node::Options& options, absl::string_view operands) {
  const std::string key = TakeWord(operands);
  if (key == "watches") KONSUL_RETURN_IF_ERROR(watch::Plan::Read(operands).status());
  std::string keys;
  std::optional<absl::Status> status;
  VisitOptions(options, [&](const char* name, auto& value) {
    absl::StrAppend(&keys, " ", name);
    if (key == name) status = Assign(operands, value);
  });
  return status.value_or(absl::InvalidArgumentError("the keys are" + keys));
}

}  // namespace konsul::script
