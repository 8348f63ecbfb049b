// The part of Proxy that only transparent proxies need.
#include "core/mesh/proxycfg/transparent.h"

#include <map>
#include <string>

#include "absl/strings/ascii.h"
#include "core/env/cidr.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/proxycfg/proxy.h"

namespace konsul::proxycfg {

bool IsVirtual(const std::string& host) {
  return env::IsInNetwork(host, "240.0.0.0/4") == true ||
         env::IsInNetwork(host, "fd6b:6f6e:7375::/96") == true;
}

void Proxy::InferUpstreams(const Service& service, boost::json::array& declared, Draft& draft) {
  namespace json = boost::json;
  using mesh::Name;
  using record::JsonView;
  const Name own = Name::OfService(JsonView(*service.registration));
  std::map<std::string, json::object> inferred;  // by key in lower case
  const auto key_of = [](const json::value& upstream) {
    return absl::AsciiStrToLower(Name::OfUpstream(JsonView(upstream)).Key());
  };
  for (const std::string& space : NamespacesOf(draft)) {
    const Json list = Optional(
        {Name(own.name, space).Target("/v1/mesh/upstreams/", {{"source-ns", own.space}})}, draft);
    for (const JsonView each : JsonView(list.get()).List())
      inferred[key_of(each.Value())] = each.Object();
  }
  // A peer's intentions are its own business, so all that it exports is an upstream.
  for (const JsonView peer : AddPeers(draft).List()) {
    for (const JsonView each : peer["Imported"].List()) {
      if (!each["InMesh"].IsTrue()) continue;
      const Name name(each["Name"].Text(), each["Namespace"].Text(), peer["Name"].Text());
      const Json address = Optional({name.Target("/v1/mesh/virtual-address/")}, draft);
      if (address == nullptr) continue;
      inferred[absl::AsciiStrToLower(name.Key())] = {
          {"DestinationName", name.name},
          {"DestinationNamespace", name.space},
          {"DestinationPeer", name.peer},
          {"VirtualIPs", JsonView(*address)["VirtualIPs"].Value()}};
    }
  }
  for (json::value& each : declared) {
    const JsonView upstream(each);
    if (!each.is_object() || upstream["DestinationType"].Text("service") != "service" ||
        upstream["Datacenter"].Text(registry_.datacenter) != registry_.datacenter)
      continue;
    const auto found = inferred.find(key_of(each));
    if (found == inferred.end() || found->second.contains("Destination")) continue;
    for (const auto& member : found->second)
      each.get_object().emplace(member.key(), member.value());
    inferred.erase(found);
  }
  const Json config = Optional({own.Target("/v1/mesh/service-config/", {{"inferred", ""}})}, draft);
  if (config == nullptr) return;
  json::object registration = JsonView(*service.registration).Object();
  json::array& others = registration["Proxy"].as_object()["Upstreams"].emplace_array();
  for (auto& [key, upstream] : inferred) others.push_back(std::move(upstream));
  central::Merge(JsonView(*config).Object(), registration);
  for (const json::value& each : JsonView(registration, "Proxy")["Upstreams"].Array())
    declared.push_back(each);
}

}  // namespace konsul::proxycfg
