#include "core/mesh/defaults/merge.h"

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/http/message.h"
#include "core/http/uri.h"
#include "core/mesh/defaults/json.h"

namespace konsul::central {
namespace {

namespace json = boost::json;

constexpr double kTimeoutMsMax = 1e12;  // fits a Duration

bool IsService(const json::object& upstream) {
  const std::string type = TextOf(upstream, "DestinationType");
  return type.empty() || type == "service";
}

// Adds the members that are missing or empty, also to nested objects.
void Fill(json::object& object, const json::object& defaults) {
  for (const auto& [name, fallback] : defaults) {
    json::value& member = object[name];
    if (IsEmpty(member)) {
      member = fallback;
    } else if (member.is_object() && fallback.is_object()) {
      Fill(member.get_object(), fallback.get_object());
    }
  }
}

// `own_mode` is the mesh gateway mode in the proxy's registration.
void MergeUpstream(const json::object& configs, const std::string& own_mode,
                   json::object& upstream) {
  const std::string name = TextOf(upstream, "DestinationName");
  json::object config = ObjectOf(configs, configs.contains(name) ? name : "*");
  // The proxy's own mode ranks above the central defaults, but below a central override.
  std::string mode = TextOf(ObjectOf(config, "mesh_gateway_override"), "Mode");
  if (mode.empty()) mode = own_mode;
  if (mode.empty()) mode = TextOf(ObjectOf(config, "mesh_gateway"), "Mode");
  config.erase("mesh_gateway");
  config.erase("mesh_gateway_override");
  json::object defaults;
  SetIfAny(defaults, "Config", std::move(config));
  if (!mode.empty()) defaults["MeshGateway"] = json::object{{"Mode", mode}};
  Fill(upstream, defaults);
}

// Config is opaque, so a number may have been written as a string. 0 if it is neither.
double NumberOf(const json::value& value) {
  double number = 0;
  if (value.is_number()) return value.to_number<double>();
  return absl::SimpleAtod(AsText(value), &number) ? number : 0;
}

}  // namespace

Subject SubjectOf(const json::object& service) {
  const std::string kind = TextOf(service, "Kind");
  if (kind != "connect-proxy") return {kind.empty() ? "" : TextOf(service, "Service")};
  const json::object& proxy = ObjectOf(service, "Proxy");
  Subject subject{TextOf(proxy, "DestinationServiceName")};
  for (const json::value& each : ListOf(proxy, "Upstreams")) {
    std::string name = TextOf(AsObject(each), "DestinationName");
    if (IsService(AsObject(each)) && !name.empty()) subject.upstreams.insert(std::move(name));
  }
  return subject;
}

std::string ConfigTarget(const json::object& service) {
  const Subject subject = SubjectOf(service);
  if (subject.service.empty()) return "";
  std::vector<http::QueryParameter> query;
  query.reserve(subject.upstreams.size());
  for (const std::string& name : subject.upstreams) query.push_back({"upstream", name});
  return http::BuildTarget("/v1/mesh/service-config/" + subject.service, query);
}

void Merge(const json::object& config, json::object& service) {
  json::object proxy = ObjectOf(service, "Proxy");
  if (json::value* list = proxy.if_contains("Upstreams"); list != nullptr && list->is_array()) {
    const std::string own_mode = GatewayModeOf(proxy);
    for (json::value& each : list->get_array()) {
      if (!each.is_object() || !IsService(each.get_object())) continue;
      MergeUpstream(ObjectOf(config, "UpstreamConfigs"), own_mode, each.get_object());
    }
  }
  json::object defaults;
  SetIfAny(defaults, "Config", MemberOf(config, "ProxyConfig"));
  for (const char* name :
       {"MeshGateway", "Expose", "Mode", "TransparentProxy", "MutualTLSMode", "AccessLogs"}) {
    SetIfAny(defaults, name, MemberOf(config, name));
  }
  Fill(proxy, defaults);
  service["Proxy"] = std::move(proxy);
}

std::string ChainTarget(const json::object& upstream) {
  std::vector<http::QueryParameter> query;
  const auto add = [&](const char* name, std::string value) {
    if (!value.empty()) query.push_back({name, std::move(value)});
  };
  const json::object& config = ObjectOf(upstream, "Config");
  add("compile-dc", TextOf(upstream, "Datacenter"));
  add("override-protocol", absl::AsciiStrToLower(TextOf(config, "protocol")));
  add("override-mesh-gateway", GatewayModeOf(upstream));
  const double timeout = NumberOf(MemberOf(config, "connect_timeout_ms"));
  if (timeout >= 1 && timeout <= kTimeoutMsMax) {
    add("override-connect-timeout", absl::StrCat(static_cast<int64_t>(timeout), "ms"));
  }
  return http::BuildTarget("/v1/discovery-chain/" + TextOf(upstream, "DestinationName"), query);
}

}  // namespace konsul::central
