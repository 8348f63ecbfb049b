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
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::central {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr double kTimeoutMsMax = 1e12;  // fits a Duration

bool IsService(const json::object& upstream) {
  const std::string type = JsonView(upstream, "DestinationType").Text();
  return type.empty() || type == "service";
}

// An upstream without a namespace is in that of its proxy.
mesh::Name DestinationOf(const json::object& upstream, const std::string& space) {
  return {JsonView(upstream, "DestinationName").Text(),
          JsonView(upstream, "DestinationNamespace").Text(space),
          JsonView(upstream, "DestinationPeer").Text()};
}

// For most options, 0 and false select the default. For these they turn something off.
bool IsUnset(const std::string& name, const json::value& value) {
  const bool disables = name == "local_request_timeout_ms" || name == "local_idle_timeout_ms" ||
                        name == "max_ejection_percent" || name.starts_with("enforcing_") ||
                        name.starts_with("envoy_");
  return JsonView(value).IsEmpty() && !(disables && (value.is_number() || value.is_bool()));
}

// Adds the members that are missing or unset, also to nested objects.
void Fill(json::object& object, const json::object& defaults) {
  for (const auto& [name, fallback] : defaults) {
    json::value& member = object[name];
    if (IsUnset(std::string(name), member)) {
      member = fallback;
    } else if (member.is_object() && fallback.is_object()) {
      Fill(member.get_object(), fallback.get_object());
    }
  }
}

// `own_mode` is the mesh gateway mode in the proxy's registration.
void MergeUpstream(const json::object& configs, const std::string& own_mode,
                   json::object& upstream) {
  std::string name = DestinationOf(upstream, "").Key();
  if (!configs.contains(name)) absl::AsciiStrToLower(&name);
  json::object config = JsonView(configs, configs.contains(name) ? name : "*").Object();
  // The proxy's own mode ranks above the central defaults, but below a central override.
  std::string mode = JsonView(config, "mesh_gateway_override")["Mode"].Text();
  if (mode.empty()) mode = own_mode;
  if (mode.empty()) mode = JsonView(config, "mesh_gateway")["Mode"].Text();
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
  return absl::SimpleAtod(JsonView(value).Text(), &number) ? number : 0;
}

}  // namespace

Subject SubjectOf(const json::object& service) {
  const std::string kind = JsonView(service, "Kind").Text();
  if (kind.empty()) return {};
  const std::string space = JsonView(service, "Namespace").Text();
  const JsonView proxy(service, "Proxy");
  if (kind != "connect-proxy")
    return {mesh::Name(JsonView(service, "Service").Text(), space).Key()};
  Subject subject{mesh::Name(proxy["DestinationServiceName"].Text(), space).Key()};
  for (const JsonView each : proxy["Upstreams"].List()) {
    const mesh::Name name = DestinationOf(each.Object(), space);
    if (IsService(each.Object()) && !name.name.empty()) subject.upstreams.insert(name.Key());
  }
  return subject;
}

std::string ConfigTarget(const json::object& service) {
  const Subject subject = SubjectOf(service);
  if (subject.service.empty()) return "";
  std::vector<http::QueryParameter> query = {{"extensions", ""}};
  for (const std::string& name : subject.upstreams) query.push_back({"upstream", name});
  return mesh::Name::FromKey(subject.service).Target("/v1/mesh/service-config/", query);
}

void Merge(const json::object& config, json::object& service) {
  json::object proxy = JsonView(service, "Proxy").Object();
  if (json::value* list = proxy.if_contains("Upstreams"); list != nullptr && list->is_array()) {
    const std::string own_mode = GatewayModeOf(proxy);
    for (json::value& each : list->get_array()) {
      if (!each.is_object()) continue;
      const mesh::Name name =
          DestinationOf(each.get_object(), JsonView(service, "Namespace").Text());
      if (!name.in_default()) each.get_object()["DestinationNamespace"] = name.space;
      if (!IsService(each.get_object())) continue;
      MergeUpstream(JsonView(config, "UpstreamConfigs").Object(), own_mode, each.get_object());
    }
  }
  json::object defaults;
  SetIfAny(defaults, "Config", JsonView(config, "ProxyConfig").Value());
  for (const char* name :
       {"MeshGateway", "Expose", "Mode", "TransparentProxy", "MutualTLSMode", "AccessLogs"}) {
    SetIfAny(defaults, name, JsonView(config, name).Value());
  }
  Fill(proxy, defaults);
  service["Proxy"] = std::move(proxy);
}

std::string ChainTarget(const json::object& upstream) {
  std::vector<http::QueryParameter> query;
  const auto add = [&](const char* name, std::string value) {
    if (!value.empty()) query.push_back({name, std::move(value)});
  };
  const JsonView config(upstream, "Config");
  add("compile-dc", JsonView(upstream, "Datacenter").Text());
  add("override-protocol", absl::AsciiStrToLower(config["protocol"].Text()));
  add("override-mesh-gateway", GatewayModeOf(upstream));
  const double timeout = NumberOf(config["connect_timeout_ms"].Value());
  if (timeout >= 1 && timeout <= kTimeoutMsMax) {
    add("override-connect-timeout", absl::StrCat(static_cast<int64_t>(timeout), "ms"));
  }
  return DestinationOf(upstream, "").Target("/v1/discovery-chain/", query);
}

std::string GatewayModeOf(const json::object& object) {
  return JsonView(object, "MeshGateway")["Mode"].Text();
}

void SetIfAny(json::object& object, absl::string_view name, json::value value) {
  if (!JsonView(value).IsEmpty()) object[{name.data(), name.size()}] = std::move(value);
}

}  // namespace konsul::central
