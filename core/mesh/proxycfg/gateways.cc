// The parts of Proxy that only gateways need.
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/http/uri.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/proxycfg/proxy.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/proxycfg/watch.h"
#include "core/record/json_view.h"

namespace konsul::proxycfg {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kDnsNameBytesMax = 253;

Source ServicesOf(const std::string& gateway) {
  return {http::BuildTarget("/v1/catalog/gateway-services/" + gateway, {})};
}

// A list of config entries, by name in lower case.
std::map<std::string, Json> ByName(const Json& list) {
  std::map<std::string, Json> entries;
  for (const json::value& entry : JsonView(list.get()).Array()) {
    entries[absl::AsciiStrToLower(JsonView(entry)["Name"].Text())] = Json(list, &entry);
  }
  return entries;
}

// The names under which an ingress gateway terminates TLS.
std::set<std::string> DnsNamesOf(const json::object& entry, const Registry& registry) {
  const auto has_tls = [](const json::object& object) {
    return JsonView(object, "TLS")["Enabled"].IsTrue();
  };
  const absl::string_view domain = absl::StripSuffix(registry.domain, ".");
  std::set<std::string> names;
  for (const JsonView listener : JsonView(entry, "Listeners").List()) {
    if (!has_tls(entry) && !has_tls(listener.Object())) continue;
    names.insert(absl::StrCat("*.ingress.", domain));
    names.insert(absl::StrCat("*.ingress.", registry.datacenter, ".", domain));
    for (const JsonView service : listener["Services"].List()) {
      for (const JsonView each : service["Hosts"].List()) {
        const std::string host = each.Text(), name = host.substr(0, host.find(':'));
        // The CA refuses all names if one is malformed, as the start of an IPv6 address is.
        if (name != "*" && name != "*." && !name.empty() && name.size() <= kDnsNameBytesMax &&
            name.find_first_of("[]") == std::string::npos) {
          names.insert(name);
        }
      }
    }
  }
  return names;
}

}  // namespace

void Proxy::AddIngressGateway(const std::string& name, Draft& draft) {
  AddEntry("ingress-gateway", name, draft);
  const JsonView proxy = JsonView(*draft.snapshot.service)["Proxy"];
  const Json rows = Optional(ServicesOf(name), draft);
  for (const json::value& value : JsonView(rows.get()).Array()) {
    const JsonView row(value);
    const std::string service = row["Service"]["Name"].Text();
    const json::value& port = row["Port"].Value();
    if (row["GatewayKind"].Text() != "ingress-gateway" || !port.is_int64()) continue;
    json::object definition = {{"DestinationName", service}, {"LocalBindPort", port}};
    central::SetIfAny(definition, "Hosts", row["Hosts"].Value());
    central::SetIfAny(definition, "MeshGateway", proxy["MeshGateway"].Value());
    const std::string id = absl::StrCat(service, ":", port.get_int64());
    if (!draft.routes.contains(id)) AddUpstream(id, definition, draft);
  }

  const auto entry = draft.snapshot.entries.find("ingress-gateway/" + name);
  if (entry == draft.snapshot.entries.end()) return;
  const WatchPtr leaf = LeafOf(name, DnsNamesOf(JsonView(*entry->second).Object(), registry_));
  if (!AddCredentials(name, *leaf, false, draft) && leaf->pending() && snapshot_ != nullptr &&
      snapshot_->leaves.contains(name)) {
    draft.snapshot.leaves[name] = snapshot_->leaves.at(name);  // it has most of the names
  }
}

void Proxy::AddTerminatingGateway(const std::string& name, Draft& draft) {
  AddEntry("terminating-gateway", name, draft);
  std::vector<std::string> names;
  const Json rows = Optional(ServicesOf(name), draft);
  if (rows != nullptr) draft.snapshot.entries["gateway-services/" + name] = rows;
  for (const JsonView row : JsonView(rows.get()).List()) {
    if (row["GatewayKind"].Text() != "terminating-gateway") continue;
    std::string service = row["Service"]["Name"].Text();
    // One service for which the token lacks service:write does not affect the others.
    if (AddCredentials(service, *LeafOf(service), true, draft)) names.push_back(std::move(service));
  }
  AddBackends(names, "/v1/health/service/", draft);
}

void Proxy::AddMeshGateway(Draft& draft) {
  const Json datacenters = Optional({"/v1/catalog/datacenters"}, draft);
  for (const JsonView each : JsonView(datacenters.get()).List()) {
    const std::string datacenter = each.Text();
    if (datacenter != registry_.datacenter) draft.feeds.push_back(GatewaysOf(datacenter));
  }
  std::vector<std::string> names;
  const Json services = Optional({"/v1/mesh/services"}, draft);
  for (const JsonView each : JsonView(services.get()).List()) names.push_back(each.Text());
  AddBackends(names, "/v1/health/connect/", draft);
}

void Proxy::AddBackends(const std::vector<std::string>& names, absl::string_view path,
                        Draft& draft) {
  const auto resolvers = ByName(Optional({"/v1/config/service-resolver"}, draft));
  const auto defaults = ByName(Optional({"/v1/config/service-defaults"}, draft));
  std::set<std::string> taken;
  for (const std::string& name : names) taken.insert(absl::AsciiStrToLower(name));
  for (const std::string& name : names) {
    const std::string lower = absl::AsciiStrToLower(name);
    if (const auto found = defaults.find(lower); found != defaults.end()) {
      draft.snapshot.entries["service-defaults/" + name] = found->second;
    }
    const auto found = resolvers.find(lower);
    if (found != resolvers.end())
      draft.snapshot.entries["service-resolver/" + name] = found->second;
    const JsonView resolver(found == resolvers.end() ? nullptr : found->second.get());
    const json::object& subsets = resolver["Subsets"].Object();
    const std::string target = absl::StrCat(path, name);
    draft.feeds.push_back(
        FeedOf(name, target, JsonView(subsets, resolver["DefaultSubset"].Text()).Object(), ""));
    for (const auto& [subset, definition] : subsets) {
      // The subset "a" of "b" has the server name of the service "a.b", which keeps it.
      const std::string key = absl::StrCat(std::string(subset), ".", name);
      if (taken.contains(absl::AsciiStrToLower(key))) continue;
      draft.feeds.push_back(FeedOf(key, target, JsonView(definition).Object(), ""));
    }
  }
}

}  // namespace konsul::proxycfg
