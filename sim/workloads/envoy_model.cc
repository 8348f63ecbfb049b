#include "sim/workloads/envoy_model.h"

#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "re2/re2.h"

namespace konsul::workloads {
namespace {

using record::JsonView;

bool TextMatches(JsonView matcher, const std::string& text) {
  if (matcher["safe_regex"]) return RE2::FullMatch(text, matcher["safe_regex"]["regex"].Text());
  if (matcher["prefix"]) return text.starts_with(matcher["prefix"].Text());
  if (matcher["suffix"]) return text.ends_with(matcher["suffix"].Text());
  return text == matcher["exact"].Text(matcher["path"].Text());
}

// An inverted matcher does not match a missing header, unless it tests for presence.
bool FieldMatches(JsonView matcher, const MeshRequest& request) {
  const std::string name = matcher["name"].Text();
  const std::string value = name == ":method"  ? request.method
                            : name == "x-user" ? request.header
                            : name == "debug"  ? request.parameter
                                               : "";
  const bool invert = matcher["invert_match"].Bool();
  if (matcher["present_match"].Bool()) return value.empty() == invert;
  return !value.empty() && TextMatches(matcher["string_match"], value) != invert;
}

// A principal or a permission of an RBAC policy.
bool Holds(JsonView rule, const std::string& peer, const MeshRequest& request) {
  const auto holds = [&](JsonView each) { return Holds(each, peer, request); };
  for (const std::string kind : {"id", "rule"}) {
    if (const JsonView all = rule["and_" + kind + "s"])
      return absl::c_all_of(all[kind + "s"].List(), holds);
    if (const JsonView any = rule["or_" + kind + "s"])
      return absl::c_any_of(any[kind + "s"].List(), holds);
    if (const JsonView opposite = rule["not_" + kind]) return !holds(opposite);
  }
  if (rule["authenticated"]) return TextMatches(rule["authenticated"]["principal_name"], peer);
  if (rule["url_path"]) return TextMatches(rule["url_path"]["path"], request.path);
  return rule["header"] ? FieldMatches(rule["header"], request) : rule["any"].Bool();
}

}  // namespace

JsonView EnvoyModel::Filters(uint64_t port, const std::string& sni) const {
  for (const auto& [name, listener] : proxy_.Held(MeshProxy::kListeners)) {
    if (JsonView(listener.json)["address"]["socket_address"]["port_value"].Unsigned() != port)
      continue;
    for (const JsonView chain : JsonView(listener.json)["filter_chains"].List()) {
      const std::vector<std::string> names = chain["filter_chain_match"]["server_names"].Texts();
      if (names.empty() || absl::c_linear_search(names, sni)) return chain["filters"];
    }
  }
  return {};
}

JsonView EnvoyModel::VirtualHost(JsonView filters, const std::string& host) const {
  if (filters.List().empty()) return {};
  const JsonView table = proxy_.Find(
      MeshProxy::kRoutes, filters.List().back()["typed_config"]["rds"]["route_config_name"].Text());
  for (const JsonView each : table["virtual_hosts"].List()) {
    for (const std::string& domain : each["domains"].Texts()) {
      if (domain.ends_with('*') ? host.starts_with(domain.substr(0, domain.size() - 1))
                                : host == domain)
        return each;
    }
  }
  return {};
}

std::string EnvoyModel::PortsOf(const std::string& name) const {
  const JsonView cluster = proxy_.Find(MeshProxy::kClusters, name);
  if (const JsonView members = cluster["cluster_type"]["typed_config"]["clusters"]) {
    for (const std::string& member : members.Texts()) {
      if (std::string ports = PortsOf(member); !ports.empty()) return ports;
    }
    return "";
  }
  const JsonView assignment = proxy_.Find(MeshProxy::kEndpoints, name);
  if (!cluster || !assignment) return "missing " + name;
  std::set<uint64_t> ports;
  for (const JsonView locality : assignment["endpoints"].List()) {
    for (const JsonView each : locality["lb_endpoints"].List()) {
      if (each["health_status"].Text() != "UNHEALTHY")
        ports.insert(each.At("/endpoint/address/socket_address/port_value").Unsigned());
    }
  }
  return absl::StrJoin(ports, " ");
}

Json EnvoyModel::Route(uint64_t port, const std::string& host, const MeshRequest& request) const {
  const auto matches = [&](JsonView each) { return FieldMatches(each, request); };
  for (const JsonView route : VirtualHost(Filters(port, ""), host)["routes"].List()) {
    const JsonView match = route["match"], action = route["route"];
    if (!TextMatches(match, request.path) || !absl::c_all_of(match["headers"].List(), matches) ||
        !absl::c_all_of(match["query_parameters"].List(), matches))
      continue;
    std::map<std::string, uint64_t> weights;
    if (action["cluster"]) weights[PortsOf(action["cluster"].Text())] = 10'000;
    for (const JsonView each : action["weighted_clusters"]["clusters"].List())
      weights[PortsOf(each["name"].Text())] += each["weight"].Unsigned();
    return boost::json::object{
        {"Targets", absl::StrJoin(weights, ", ", absl::PairFormatter(": "))},
        {"Rewrite", action["prefix_rewrite"].Text()},
        {"Timeout", action["timeout"].Time() / 1s},
        {"Retries", action["retry_policy"]["num_retries"].Count()},
        {"RetryOn", action["retry_policy"]["retry_on"].Text()},
        {"Header", route.At("/request_headers_to_add/0/header/value").Text()}};
  }
  return "missing route";
}

bool EnvoyModel::Admits(uint64_t port, const std::string& sni, const std::string& peer,
                        const MeshRequest& request) const {
  const JsonView filter =
      VirtualHost(Filters(port, sni), "")["typed_per_filter_config"]["envoy.filters.http.rbac"];
  const auto holds = [&](JsonView each) { return Holds(each, peer, request); };
  return absl::c_any_of(filter["rbac"]["rules"]["policies"].Members(), [&](const auto& policy) {
    return absl::c_any_of(policy.second["principals"].List(), holds) &&
           absl::c_any_of(policy.second["permissions"].List(), holds);
  });
}

}  // namespace konsul::workloads
