#include "core/mesh/config/service_config.h"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/mesh/config/api_gateway.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using central::SetIfAny;
using record::JsonView;

// A member of an entry, and its key in the Config of a registration.
using Keys = std::initializer_list<std::pair<const char*, const char*>>;

// Entries keep a 0 only where it differs from the default.
void Copy(const json::object& from, Keys keys, json::object& to) {
  for (const auto& [member, key] : keys) {
    if (const json::value* value = from.if_contains(member)) to[key] = *value;
  }
}

// `from` is UpstreamConfig.Defaults or an override, whose mesh gateway mode goes to `mode_key`.
void AddUpstreamConfig(const json::object& from, const char* mode_key, json::object& config) {
  Copy(from,
       {{"Protocol", "protocol"},
        {"ConnectTimeoutMs", "connect_timeout_ms"},
        {"BalanceOutboundConnections", "balance_outbound_connections"},
        {"EnvoyListenerJSON", "envoy_listener_json"},
        {"EnvoyClusterJSON", "envoy_cluster_json"}},
       config);
  SetIfAny(config, mode_key, JsonView(from, "MeshGateway").Value());
  json::object limits, passive;
  Copy(JsonView(from, "Limits").Object(),
       {{"MaxConnections", "max_connections"},
        {"MaxPendingRequests", "max_pending_requests"},
        {"MaxConcurrentRequests", "max_concurrent_requests"}},
       limits);
  Copy(JsonView(from, "PassiveHealthCheck").Object(),
       {{"Interval", "interval"},
        {"MaxFailures", "max_failures"},
        {"Consecutive5xx", "consecutive_5xx"},
        {"ConsecutiveGatewayFailure", "consecutive_gateway_failure"},
        {"EnforcingConsecutiveGatewayFailure", "enforcing_consecutive_gateway_failure"},
        {"EnforcingConsecutive5xx", "enforcing_consecutive_5xx"},
        {"MaxEjectionPercent", "max_ejection_percent"},
        {"BaseEjectionTime", "base_ejection_time"}},
       passive);
  for (const char* key : {"interval", "base_ejection_time"}) {
    if (const int64_t* nanoseconds = JsonView(passive, key).Value().if_int64()) {
      passive[key] = record::FormatDuration(Duration(*nanoseconds));
    }
  }
  SetIfAny(config, "limits", std::move(limits));
  SetIfAny(config, "passive_health_check", std::move(passive));
}

// `base` is what all upstreams inherit, and `settings` the member UpstreamConfig.
absl::StatusOr<json::object> ResolveUpstreams(Entries& entries, const central::Subject& subject,
                                              const json::object& base,
                                              const json::object& settings) {
  std::map<std::string, const json::object*> overrides;
  for (const JsonView each : JsonView(settings, "Overrides").List()) {
    const json::object& one = each.Object();
    overrides[absl::AsciiStrToLower(JsonView(one, "Name").Text())] = &one;
  }
  json::object all, wildcard = base;
  AddUpstreamConfig(JsonView(settings, "Defaults").Object(), "mesh_gateway", wildcard);
  all["*"] = std::move(wildcard);
  size_t bytes = 0;
  std::set<std::string> names = subject.upstreams;
  if (subject.inferred) {
    for (const auto& each : overrides) names.insert(each.first);
  }
  for (const std::string& name : names) {
    json::object config = base;
    if (!Name::FromKey(name).peer.empty()) config.erase("protocol");
    KONSUL_ASSIGN_OR_RETURN(const json::object* own, entries.Find(kServiceDefaults, name));
    if (own != nullptr) SetIfAny(config, "protocol", JsonView(*own, "Protocol").Value());
    AddUpstreamConfig(JsonView(settings, "Defaults").Object(), "mesh_gateway", config);
    if (const auto found = overrides.find(absl::AsciiStrToLower(name)); found != overrides.end()) {
      AddUpstreamConfig(*found->second, "mesh_gateway_override", config);
    }
    const size_t size = json::serialize(config).size();
    KONSUL_RETURN_IF_ERROR(entries.Work(size));
    bytes += size;
    if (bytes > kUpstreamConfigBytesMax) {
      return absl::OutOfRangeError(absl::StrCat("The configuration of the upstreams exceeds ",
                                                kUpstreamConfigBytesMax,
                                                " bytes; shorten UpstreamConfig.Defaults"));
    }
    all[name] = std::move(config);
  }
  return all;
}

}  // namespace

absl::StatusOr<json::object> ResolveConfig(Entries& entries, const central::Subject& subject) {
  const json::object none;
  KONSUL_ASSIGN_OR_RETURN(const json::object* global, entries.Find(kProxyDefaults, "global"));
  KONSUL_ASSIGN_OR_RETURN(const json::object* own, entries.Find(kServiceDefaults, subject.service));
  if (global == nullptr) global = &none;
  if (own == nullptr) own = &none;
  json::object config = JsonView(*global, "Config").Object();
  Copy(*own,
       {{"Protocol", "protocol"},
        {"BalanceInboundConnections", "balance_inbound_connections"},
        {"MaxInboundConnections", "max_inbound_connections"},
        {"LocalConnectTimeoutMs", "local_connect_timeout_ms"},
        {"LocalRequestTimeoutMs", "local_request_timeout_ms"},
        {"MaxRequestHeadersKB", "max_request_headers_kb"}},
       config);
  json::object resolved = {{"ProxyConfig", std::move(config)}};
  for (const char* name : {"MeshGateway", "Expose", "TransparentProxy"}) {
    json::object merged = JsonView(*global, name).Object();
    for (const auto& [key, value] : JsonView(*own, name).Object()) {
      if (!JsonView(value).IsEmpty()) merged[key] = value;
    }
    resolved[name] = std::move(merged);
  }
  for (const char* name : {"Mode", "MutualTLSMode", "AccessLogs", "RateLimits"}) {
    SetIfAny(resolved, name, JsonView(*global, name).Value());
    SetIfAny(resolved, name, JsonView(*own, name).Value());
  }
  json::object base;
  if (!subject.inferred)
    SetIfAny(base, "protocol", JsonView(*global, "Config")["protocol"].Value());
  SetIfAny(base, "mesh_gateway", JsonView(resolved, "MeshGateway").Value());
  KONSUL_ASSIGN_OR_RETURN(
      resolved["UpstreamConfigs"],
      ResolveUpstreams(entries, subject, base, JsonView(*own, "UpstreamConfig").Object()));
  return resolved;
}

absl::Status AddInboundConfig(Entries& entries, const std::string& service, json::object& config) {
  KONSUL_ASSIGN_OR_RETURN(const json::object* intentions,
                          entries.Find(kServiceIntentions, service));
  if (intentions != nullptr) {
    json::object providers;
    KONSUL_RETURN_IF_ERROR(AddProviders(entries, *intentions, providers).status());
    SetIfAny(config, "JWT", JsonView(*intentions, "JWT").Value());
    SetIfAny(config, "JWTProviders", std::move(providers));
  }
  return absl::OkStatus();
}

}  // namespace konsul::mesh
