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
#include "core/mesh/proxycfg/trust.h"
#include "core/mesh/proxycfg/watch.h"
#include "core/record/json_view.h"

namespace konsul::proxycfg {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kDnsNameBytesMax = 253;

json::object UpstreamOf(const mesh::Name& name, const Snapshot& snapshot) {
  json::object definition = {{"DestinationName", name.name}};
  if (!name.in_default()) definition["DestinationNamespace"] = name.space;
  central::SetIfAny(definition, "MeshGateway",
                    JsonView(*snapshot.service)["Proxy"]["MeshGateway"].Value());
  return definition;
}

// A list of config entries, by key in lower case.
std::map<std::string, Json> ByName(const Json& list) {
  std::map<std::string, Json> entries;
  for (const json::value& entry : JsonView(list.get()).Array()) {
    entries[absl::AsciiStrToLower(mesh::Name::Of(JsonView(entry)).Key())] = Json(list, &entry);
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
      if (const mesh::Name name = mesh::Name::Of(service); !name.in_default()) {
        names.insert(absl::StrCat("*.ingress.", name.space, ".ns.", domain));
      }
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

Json Proxy::AddLinks(absl::string_view kind, const std::string& name, Draft& draft) {
  constexpr absl::string_view kPath = "/v1/catalog/gateway-services/";
  AddEntry(kind, name, draft);
  const mesh::Name own = mesh::Name::FromKey(name);
  Json rows = Optional({own.Target(kPath)}, draft);
  std::vector<JsonView> owners = EntryOf(draft.snapshot, kind, name)["Listeners"].List();
  owners.push_back(EntryOf(draft.snapshot, kind, name));
  std::set<std::string> spaces;
  for (const JsonView owner : owners) {
    for (const JsonView each : owner["Services"].List()) {
      if (each["Name"].Text() == "*") spaces.insert(mesh::Name::Of(each).space);
    }
  }
  spaces.erase(own.space);
  if (spaces.empty()) return rows;
  json::array all = JsonView(rows.get()).Array();
  for (const std::string& space : spaces) {
    rows =
        Optional({mesh::Name(own.name, space).Target(kPath, {{"gateway-ns", own.space}})}, draft);
    for (const JsonView row : JsonView(rows.get()).List()) {
      if (row["FromWildcard"].IsTrue()) all.push_back(row.Value());
    }
  }
  return std::make_shared<const json::value>(std::move(all));
}

void Proxy::AddApiGateway(const std::string& name, Draft& draft) {
  const Json gateway = Optional({mesh::Name::FromKey(name).Target("/v1/mesh/api-gateway/")}, draft);
  if (gateway == nullptr) return;
  const auto follow = [&](const json::value& entry) {
    std::map<std::string, json::object> limits;  // by service
    for (const JsonView listener : JsonView(entry)["Listeners"].List()) {
      for (const JsonView each : listener["Services"].List()) {
        json::object& own =
            limits.try_emplace(each["Name"].Text(), JsonView(entry)["Defaults"].Object())
                .first->second;
        for (const auto& member : each["Limits"].Object()) own[member.key()] = member.value();
      }
    }
    for (const auto& [key, own] : limits) {
      const mesh::Name service = mesh::Name::FromKey(key);
      json::object definition = UpstreamOf(service, draft.snapshot);
      definition["Config"] = json::object{
          {"limits", own}, {"passive_health_check", JsonView(own, "PassiveHealthCheck").Object()}};
      if (!draft.routes.contains(key)) AddUpstream(key, definition, draft);
    }
  };
  // The previous routes stay until the services of the new ones have their endpoints.
  const bool waited = std::exchange(draft.waits, false);
  const std::string key = "api-gateway/" + name;
  Json& shown = draft.snapshot.entries[key] = gateway;
  follow(*gateway);
  if (draft.waits && snapshot_ != nullptr && snapshot_->entries.contains(key)) {
    follow(*(shown = snapshot_->entries.at(key)));
  }
  draft.waits |= waited;
}

void Proxy::AddIngressGateway(const std::string& name, Draft& draft) {
  const Json rows = AddLinks("ingress-gateway", name, draft);
  for (const json::value& value : JsonView(rows.get()).Array()) {
    const JsonView row(value);
    const mesh::Name service = mesh::Name::Of(row["Service"]);
    const json::value& port = row["Port"].Value();
    if (row["GatewayKind"].Text() != "ingress-gateway" || !port.is_int64()) continue;
    json::object definition = UpstreamOf(service, draft.snapshot);
    definition["LocalBindPort"] = port;
    central::SetIfAny(definition, "Hosts", row["Hosts"].Value());

    const std::string id = absl::StrCat(service.Text(), ":", port.get_int64());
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
  std::vector<std::string> names;
  const Json rows = AddLinks("terminating-gateway", name, draft);
  if (rows != nullptr) draft.snapshot.entries["gateway-services/" + name] = rows;
  for (const JsonView row : JsonView(rows.get()).List()) {
    if (row["GatewayKind"].Text() != "terminating-gateway") continue;
    std::string service = mesh::Name::Of(row["Service"]).Key();
    const Json config = Optional(
        {mesh::Name::Of(row["Service"]).Target("/v1/mesh/service-config/", {{"extensions", ""}})},
        draft);
    if (config == nullptr) continue;
    AddServiceConfig(service, config, draft);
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
  for (const JsonView peer : AddPeers(draft).List())
    draft.feeds.push_back(GatewaysOf("", peer["Name"].Text()));
  std::vector<std::string> names;
  std::map<std::string, mesh::Name> links;
  const std::set<std::string> spaces = NamespacesOf(draft);
  if (spaces.size() > 1) {
    const Json gateways = Optional({"/v1/config/terminating-gateway?ns=*"}, draft);
    for (const JsonView gateway : JsonView(gateways.get()).List()) {
      for (const JsonView each : gateway["Services"].List()) {
        const mesh::Name linked = mesh::Name::Of(each);
        if (linked.space != mesh::Name::Of(gateway).space)
          links.emplace(absl::AsciiStrToLower(linked.Key()), mesh::Name::Of(gateway));
      }
    }
  }
  for (const std::string& space : spaces) {
    const Json services = Optional({"/v1/mesh/services?ns=" + space}, draft);
    for (const JsonView each : JsonView(services.get()).List())
      names.push_back(mesh::Name(each.Text(), space).Key());
  }
  AddBackends(names, "/v1/health/connect/", draft, links);
}

void Proxy::AddBackends(const std::vector<std::string>& names, absl::string_view path, Draft& draft,
                        const std::map<std::string, mesh::Name>& links) {
  std::set<std::string> spaces = {JsonView(*draft.snapshot.service)["Namespace"].Text("default")};
  for (const std::string& name : names) spaces.insert(mesh::Name::FromKey(name).space);
  std::map<std::string, Json> resolvers, defaults;
  for (const std::string& space : spaces) {
    resolvers.merge(ByName(Optional({"/v1/config/service-resolver?ns=" + space}, draft)));
    defaults.merge(ByName(Optional({"/v1/config/service-defaults?ns=" + space}, draft)));
  }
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
    const mesh::Name own = mesh::Name::FromKey(name);
    const auto add = [&](const std::string& key, JsonView subset) {
      draft.feeds.push_back(FeedOf(key, path, own, subset.Object(), ""));
      const auto link =
          links.find(links.contains(lower) ? lower : mesh::Name("*", own.space).Key());
      if (link != links.end()) draft.feeds.push_back(FallbackOf(key, link->second, ""));
    };
    add(name, JsonView(subsets, resolver["DefaultSubset"].Text()));
    for (const auto& [subset, definition] : subsets) {
      // The subset "a" of "b" has the server name of the service "a.b", which keeps it.
      const std::string key =
          mesh::Name(absl::StrCat(std::string(subset), ".", own.name), own.space).Key();
      if (taken.contains(absl::AsciiStrToLower(key))) continue;
      add(key, JsonView(definition));
    }
  }
}

}  // namespace konsul::proxycfg
