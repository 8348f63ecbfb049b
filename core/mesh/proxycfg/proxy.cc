#include "core/mesh/proxycfg/proxy.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/mutation.h"
#include "core/http/message.h"
#include "core/http/uri.h"
#include "core/mesh/defaults/extension.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/proxycfg/content.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/proxycfg/trust.h"
#include "core/mesh/proxycfg/watch.h"
#include "core/record/json_view.h"

namespace konsul::proxycfg {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr const char* kPeersPath = "/v1/mesh/peers";

Json JsonOf(const Watch& watch) { return watch.content() ? watch.content()->json : nullptr; }

bool IsNative(const json::object& service) {
  return JsonView(service, "Connect")["Native"].IsTrue();
}

template <typename T>
T Find(const std::map<std::string, T>& map, const std::string& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : found->second;
}

std::string IdOf(const json::object& upstream) {
  std::string id = absl::StrCat(
      JsonView(upstream, "DestinationType").Text() == "prepared_query" ? "prepared_query:" : "",
      JsonView(upstream, "DestinationName").Text());
  const char* separator = "?";
  for (const auto& [member, key] : {std::pair("Datacenter", "dc="),
                                    {"DestinationNamespace", "ns="},
                                    {"DestinationPeer", "peer="}}) {
    const std::string value = JsonView(upstream, member).Text();
    if (value.empty() || key + value == "ns=default") continue;
    absl::StrAppend(&id, std::exchange(separator, "&"), key, value);
  }
  return id;
}

// The element of a peer's Imported in /v1/mesh/peers.
JsonView ImportOf(const mesh::Name& name, JsonView peers) {
  for (const JsonView peer : peers.List()) {
    if (peer["Name"].Text() != name.peer) continue;
    for (const JsonView each : peer["Imported"].List()) {
      if (absl::EqualsIgnoreCase(each["Name"].TextView(), name.name) &&
          each["Namespace"].Text("default") == name.space) {
        return each;
      }
    }
  }
  return {};
}

// The chain of a peer's service that has no routing. Local config entries do not apply to it.
Json PeerChain(JsonView upstream, const std::string& protocol) {
  const mesh::Name name = mesh::Name::OfUpstream(upstream);
  const std::string id = absl::StrCat(name.name, ".", name.space, ".", name.peer, ".external");
  json::object chain = {{"Default", true}, {"Protocol", protocol}, {"StartNode", id}};
  chain["Nodes"].emplace_object()[id].emplace_object()["Resolver"].emplace_object()["Target"] = id;
  chain["Targets"].emplace_object()[id] =
      json::object{{"Name", id},
                   {"Service", name.name},
                   {"Namespace", name.space},
                   {"Peer", name.peer},
                   {"MeshGateway", upstream["MeshGateway"].Object()},
                   {"ConnectTimeout",
                    absl::StrCat(upstream["Config"].Option("connect_timeout_ms").Count(), "ms")}};
  return std::make_shared<const json::value>(std::move(chain));
}

}  // namespace

void Proxy::Rebuild() {
  Draft draft;
  Json registration = identity_.service;
  if (registration == nullptr && !identity_.id.empty()) {
    std::vector<http::QueryParameter> query;
    if (!identity_.name_space.empty()) query.push_back({"ns", identity_.name_space});
    const WatchPtr watch = Use({http::BuildTarget("/v1/agent/service/" + identity_.id, query),
                                Format::kJson, Lane::kAgent});
    Require(*watch, "read the registration");
    registration = JsonOf(*watch);
    if (absl::IsNotFound(watch->error())) {
      if (identity_.proxyless) {
        registration = std::make_shared<const json::value>(json::object());
      } else {
        refusal_.Update(absl::NotFoundError(
            absl::StrCat("service \"", identity_.id, "\" is not registered with this agent")));
      }
    }
  } else if (registration == nullptr) {
    registration = std::make_shared<const json::value>(json::object());
  }

  bool usable = registration != nullptr && AddService(registration, draft);
  // Until a changed registration can be served, the previous one gets all updates.
  if (!usable && snapshot_ != nullptr) {
    draft = {};
    usable = AddService(Json(service_.registration), draft);
  }
  ReleaseUnused();
  if (!refusal_.ok()) return End(refusal_);
  for (const Feed& feed : draft.feeds) {
    draft.waits = draft.waits || feed.watch->pending();
    Fill(feed, draft.snapshot);
  }
  if (!usable || (draft.waits && snapshot_ == nullptr)) return;
  feeds_ = std::move(draft.feeds);
  routes_ = std::move(draft.routes);
  draft.snapshot.datacenter = registry_.datacenter;
  draft.snapshot.ipv6 = registry_.ipv6;
  SetSnapshot(std::move(draft.snapshot));
}

void Proxy::Require(const Watch& watch, absl::string_view what) {
  if (!absl::IsPermissionDenied(watch.error())) return;
  refusal_.Update(absl::PermissionDeniedError(absl::StrCat(
      "the token of \"", identity_.id, "\" may not ", what, ": ", watch.error().message())));
}

bool Proxy::AddService(const Json& registration, Draft& draft) {
  const json::object& registered = JsonView(*registration).Object();
  const std::string kind = identity_.proxyless ? "" : JsonView(registered, "Kind").Text();
  const bool sidecar = kind == "connect-proxy";
  const mesh::Name own = mesh::Name::OfService(JsonView(*registration));
  const std::string name = own.Key();
  if (!identity_.proxyless && !sidecar && kind != "mesh-gateway" && kind != "ingress-gateway" &&
      kind != "terminating-gateway" && kind != "api-gateway") {
    refusal_.Update(absl::FailedPreconditionError(absl::StrCat(
        "service \"", identity_.id, "\" is not a proxy or gateway; use the ID of its sidecar")));
    return false;
  }
  bool usable = true;
  // Following the leaf is also how the token's service:write is checked.
  if (!identity_.proxyless || IsNative(registered)) {
    const WatchPtr leaf = LeafOf(name);
    Require(*leaf, absl::StrCat("act as \"", own.Text(), "\", which needs service:write"));
    if (sidecar)
      Require(*IntentionsOf(name), absl::StrCat("read the intentions of \"", own.Text(), "\""));
    usable = AddCredentials(name, *leaf, sidecar, draft);
    if (kind == "terminating-gateway") {  // it presents only the leaves of its services
      draft.snapshot.leaves.clear();
      usable = leaf->content() != nullptr && draft.snapshot.roots != nullptr;
    }
    AddEntry("mesh", "mesh", draft);
  }
  if (registry_.datacenter.empty()) return false;

  Json config;
  if (!identity_.proxyless) {
    AddEntry("proxy-defaults", "global", draft);
    const WatchPtr watch = Use({central::ConfigTarget(registered)});
    Require(*watch, "read the central configuration");
    config = JsonOf(*watch);
    if (config == nullptr) return false;
  }
  Service service = service_;
  if (service.registration != registration || service.config != config) {
    json::object merged = registered;
    if (config != nullptr) central::Merge(JsonView(*config).Object(), merged);
    service = {registration, config, std::make_shared<const json::value>(std::move(merged))};
  }
  draft.snapshot.service = service.merged;

  if (sidecar) {
    AddServiceConfig(name, config, draft);
    const JsonView proxy = JsonView(*service.merged)["Proxy"];
    json::array upstreams = proxy["Upstreams"].Array();
    if (proxy["Mode"].Text() == "transparent") InferUpstreams(service, upstreams, draft);
    std::map<std::string, int> seen;
    for (const json::value& value : upstreams) {
      const JsonView each(value);
      std::string id = IdOf(each.Object());
      if (const int count = ++seen[id]; count > 1) absl::StrAppend(&id, "#", count);
      AddUpstream(id, each.Object(), draft);
    }
  }
  for (auto& [id, definition] : wanted_) {
    central::SetIfAny(definition, "DestinationNamespace",
                      json::string(JsonView(registered, "Namespace").Text(identity_.name_space)));
    AddUpstream(id, definition, draft);
  }
  if (JsonView(config.get())["EnvoyExtensions"]) AddExtensions(own, config, draft);
  if (kind == "api-gateway") AddApiGateway(name, draft);
  if (kind == "ingress-gateway") AddIngressGateway(name, draft);
  if (kind == "terminating-gateway") AddTerminatingGateway(name, draft);
  if (kind == "mesh-gateway") AddMeshGateway(draft);
  if (usable) service_ = std::move(service);
  return usable;
}

Proxy::WatchPtr Proxy::LeafOf(const std::string& name, const std::set<std::string>& dns_names) {
  std::vector<http::QueryParameter> query;
  query.reserve(dns_names.size());
  for (const std::string& each : dns_names) query.push_back({"dns-name", each});
  return Use({mesh::Name::FromKey(name).Target("/v1/agent/connect/ca/leaf/", query), Format::kJson,
              Lane::kCertificates});
}

Proxy::WatchPtr Proxy::IntentionsOf(const std::string& name) {
  const mesh::Name own = mesh::Name::FromKey(name);
  const std::string prefix = absl::StrContains(own.name, '/') ? "default/" + own.space + "/" : "";
  return Use(
      {http::BuildTarget("/v1/connect/intentions/match",
                         {{"by", "destination"}, {"name", prefix + own.name}, {"ns", own.space}}),
       Format::kIntentions, Lane::kIntentions});
}

bool Proxy::AddCredentials(const std::string& name, const Watch& certificate, bool inbound,
                           Draft& draft) {
  Snapshot& snapshot = draft.snapshot;
  const WatchPtr roots = Use({"/v1/agent/connect/ca/roots", Format::kJson, Lane::kCertificates});
  snapshot.roots = JsonOf(*roots);
  if (snapshot.roots == nullptr && snapshot_ != nullptr) snapshot.roots = snapshot_->roots;
  Json leaf = JsonOf(certificate);
  if (leaf != nullptr && registry_.datacenter.empty()) {  // /v1/agent/self would need agent:read
    const std::string uri = JsonView(*leaf)["ServiceURI"].Text();
    const size_t end = uri.rfind("/svc/");
    const size_t begin = uri.rfind('/', end - 1) + 1;
    if (end != std::string::npos) registry_.datacenter = uri.substr(begin, end - begin);
  }
  // The agent has a leaf's root before it serves the leaf, but responses arrive in any order.
  if (leaf != nullptr && !roots->Confirm(certificate, number_)) {
    leaf = snapshot_ == nullptr ? nullptr : Find(snapshot_->leaves, name);
    draft.waits = true;
  }
  draft.waits = draft.waits || certificate.pending();

  std::shared_ptr<const Content> intentions;
  if (inbound) {
    const WatchPtr watch = IntentionsOf(name);
    draft.waits = draft.waits || watch->pending();
    intentions = watch->content();
    if (intentions == nullptr) return false;
  }
  if (leaf == nullptr || snapshot.roots == nullptr) return false;
  snapshot.leaves[name] = std::move(leaf);
  if (intentions == nullptr) return true;
  // The responses for a gateway's services disagree for a moment when the default changes.
  snapshot.default_allow =
      intentions->default_allow && (snapshot.intentions.empty() || snapshot.default_allow);
  snapshot.intentions[name] = intentions->json;
  if (mutation::On(Mutation::kDenyNotPushed) && snapshot_ != nullptr) {
    if (Json first = Find(snapshot_->intentions, name)) snapshot.intentions[name] = first;
  }
  return true;
}

Json Proxy::Optional(const Source& source, Draft& draft) {
  const WatchPtr watch = Use(source);
  draft.waits = draft.waits || watch->pending();
  return JsonOf(*watch);
}

void Proxy::AddEntry(absl::string_view kind, absl::string_view name, Draft& draft) {
  const std::string key = absl::StrCat(kind, "/", name);
  const std::string path = absl::StrCat("/v1/config/", kind, "/");
  const bool cluster_wide = kind == "mesh" || kind == "proxy-defaults";
  const std::string target =
      cluster_wide ? absl::StrCat(path, name) : mesh::Name::FromKey(name).Target(path);
  if (Json entry = Optional({target, Format::kEntry}, draft)) {
    draft.snapshot.entries[key] = std::move(entry);
  }
}

JsonView Proxy::AddPeers(Draft& draft) {
  const Json peers = Optional({kPeersPath}, draft);
  if (peers != nullptr) draft.snapshot.entries["mesh/peers"] = peers;
  return JsonView(peers.get());
}

void Proxy::AddServiceConfig(const std::string& name, const Json& config, Draft& draft) {
  draft.snapshot.entries["service-config/" + name] = config;
  if (JsonView(*config)["ExportedTo"]) AddPeers(draft);
}

void Proxy::AddExtensions(const mesh::Name& own, const Json& config, Draft& draft) {
  draft.snapshot.entries["service-config/" + own.Key()] = config;
  for (const JsonView each : JsonView(*config)["EnvoyExtensions"].List()) {
    const central::Extension extension{each};
    const mesh::Name name = mesh::Name::FromKey(extension.AuthorizerKey(own.space));
    const std::string id = extension.UpstreamId(own.space);
    const bool applies = extension.ProxyType() == JsonView(*draft.snapshot.service)["Kind"].Text();
    if (!applies || name.name.empty() || draft.routes.contains(id)) continue;
    json::object definition = {{"DestinationName", name.name},
                               {"DestinationNamespace", name.space}};
    if (extension.UsesGrpc()) definition["Config"] = json::object{{"protocol", "grpc"}};
    AddUpstream(id, definition, draft);
  }
}

std::set<std::string> Proxy::NamespacesOf(Draft& draft) {
  std::set<std::string> names = {JsonView(*draft.snapshot.service)["Namespace"].Text("default")};
  const Json list = Optional({"/v1/namespaces"}, draft);
  for (const JsonView each : JsonView(list.get()).List()) names.insert(each["Name"].Text());
  return names;
}

void Proxy::AddUpstream(const std::string& id, const json::object& definition, Draft& draft) {
  Route route{{id, nullptr, nullptr}, {}};
  json::object defined = definition;
  WatchPtr watch;
  if (JsonView(definition, "DestinationType").Text() == "prepared_query") {
    std::vector<http::QueryParameter> query = {
        {"connect", "true"}, {"ns", JsonView(definition, "DestinationNamespace").Text("default")}};
    const std::string datacenter = JsonView(definition, "Datacenter").Text();
    const bool remote = !datacenter.empty() && datacenter != registry_.datacenter;
    if (remote) query.push_back({"dc", datacenter});
    const std::string path =
        absl::StrCat("/v1/query/", JsonView(definition, "DestinationName").Text(), "/execute");
    // It may fail over, so it is as slow as another datacenter.
    watch = Use({http::BuildTarget(path, query), Format::kQuery, Lane::kRemote});
    route.feeds.push_back({id, watch});
    if (const Json result = JsonOf(*watch)) {
      central::SetIfAny(defined, "ResolvedService", JsonView(*result)["Service"].Value());
      central::SetIfAny(defined, "ResolvedDatacenter", JsonView(*result)["Datacenter"].Value());
    }
  } else if (!JsonView(definition, "DestinationPeer").IsEmpty()) {
    watch = AddPeerChain(JsonView(json::value(definition)), route, draft);
  } else {
    watch = Use({central::ChainTarget(definition), Format::kChain});
    route.upstream.chain = JsonOf(*watch);
    const bool plain = identity_.proxyless && !IsNative(JsonView(*draft.snapshot.service).Object());
    if (route.upstream.chain != nullptr) {
      AddTargets(route, plain, definition.contains("DialedDirectly"), draft);
    }
    if (absl::StrContains(watch->error().message(), "ACL not found")) Require(*watch, "be used");
    if (absl::IsPermissionDenied(watch->error())) return;
  }
  route.upstream.definition = std::make_shared<const json::value>(std::move(defined));
  draft.waits = draft.waits || watch->pending();

  const auto previous = routes_.find(id);
  const bool is_new = previous == routes_.end();
  // A route replaces another only once it has the endpoints that it adds, except for failover.
  const auto lacks = [&](const Feed& feed) {
    if (feed.watch->content() != nullptr) return false;
    if (is_new || feed.failover) return feed.watch->pending();
    return std::none_of(previous->second.feeds.begin(), previous->second.feeds.end(),
                        [&](const Feed& old) { return old.watch == feed.watch; });
  };
  if ((route.feeds.empty() && route.upstream.chain == nullptr) ||
      std::any_of(route.feeds.begin(), route.feeds.end(), lacks)) {
    for (const Feed& feed : route.feeds) draft.waits = draft.waits || feed.watch->pending();
    if (is_new) return;
    route = previous->second;
    for (const Feed& feed : route.feeds) Keep(feed.watch);
    if (snapshot_->entries.contains("mesh/peers")) AddPeers(draft);
  } else if (!is_new && *previous->second.upstream.definition == *route.upstream.definition) {
    route.upstream.definition = previous->second.upstream.definition;
  }
  draft.snapshot.upstreams.push_back(route.upstream);
  draft.feeds.insert(draft.feeds.end(), route.feeds.begin(), route.feeds.end());
  draft.routes.emplace(id, std::move(route));
}

Proxy::WatchPtr Proxy::AddPeerChain(JsonView upstream, Route& route, Draft& draft) {
  WatchPtr watch = Use({kPeersPath});
  const JsonView imported = ImportOf(mesh::Name::OfUpstream(upstream), AddPeers(draft));
  const std::string protocol =
      upstream["Config"].Option("protocol").Text(imported["Protocol"].Text());
  Json& chain = route.upstream.chain;
  if (imported["Routed"].IsTrue()) {
    json::object overridden = upstream.Object();
    overridden["Config"] = upstream["Config"].Object();
    overridden["Config"].get_object()["protocol"] = protocol;
    watch = Use({central::ChainTarget(overridden), Format::kChain});
    chain = JsonOf(*watch);
  } else {
    chain = PeerChain(upstream, protocol);
    const auto old = routes_.find(route.upstream.id);
    if (old != routes_.end() && JsonView(old->second.upstream.chain.get()).Value() == *chain)
      chain = old->second.upstream.chain;
  }
  if (chain != nullptr) AddTargets(route, false, false, draft);
  return watch;
}

void Proxy::AddTargets(Route& route, bool plain, bool merged, Draft& draft) {
  const JsonView chain(*route.upstream.chain);
  std::set<std::string> primary;
  for (const auto& [key, node] : chain["Nodes"].Object()) {
    primary.insert(JsonView(node)["Resolver"]["Target"].Text());
  }
  for (const auto& [key, value] : chain["Targets"].Object()) {
    const json::object& target = JsonView(value).Object();
    const std::string id(key);
    const std::string datacenter = JsonView(target, "Datacenter").Text();
    const mesh::Name name = mesh::Name::Of(JsonView(value), "Service");
    const size_t first = route.feeds.size();
    std::vector<http::QueryParameter> query;
    if (merged && name.peer.empty()) query.push_back({"merge-central-config", ""});
    route.feeds.push_back(FeedOf(id, plain ? "/v1/health/service/" : "/v1/health/connect/", name,
                                 JsonView(target, "Subset").Object(), datacenter, query));
    if (const JsonView gateway(target, "Gateway"); gateway && !plain) {
      route.feeds.push_back(FallbackOf(id, mesh::Name::Of(gateway), datacenter));
    }
    const std::string mode = central::GatewayModeOf(target);
    if (!name.peer.empty()) AddPeers(draft);
    if (datacenter != registry_.datacenter && mode == "local")
      route.feeds.push_back(GatewaysOf(registry_.datacenter));
    // In any mode, a peer without gateways is dialed directly.
    if (!name.peer.empty() || (datacenter != registry_.datacenter && mode == "remote"))
      route.feeds.push_back(GatewaysOf(datacenter, name.peer));
    for (size_t i = first; i < route.feeds.size(); ++i)
      route.feeds[i].failover = !primary.contains(id);
  }
}

Proxy::Feed Proxy::FeedOf(std::string key, absl::string_view path, const mesh::Name& name,
                          const json::object& subset, const std::string& datacenter,
                          std::vector<http::QueryParameter> query) {
  const bool remote = !datacenter.empty() && datacenter != registry_.datacenter;
  if (remote) query.push_back({"dc", datacenter});
  if (std::string filter = JsonView(subset, "Filter").Text(); !filter.empty()) {
    // A terminating gateway selects the subset itself, among the instances behind it.
    if (absl::StartsWith(path, "/v1/health/connect/")) {
      filter = absl::StrCat("(", filter, ") or Service.Kind == \"terminating-gateway\"");
    }
    query.push_back({"filter", std::move(filter)});
  }
  const Format format =
      JsonView(subset, "OnlyPassing").IsTrue() ? Format::kPassing : Format::kInstances;
  return {std::move(key),
          Use({name.Target(path, query), format, remote ? Lane::kRemote : Lane::kCatalog})};
}

Proxy::Feed Proxy::FallbackOf(const std::string& key, const mesh::Name& gateway,
                              const std::string& datacenter) {
  Feed feed = FeedOf(key, "/v1/health/service/", gateway, {}, datacenter);
  feed.fallback = true;
  return feed;
}

Proxy::Feed Proxy::GatewaysOf(const std::string& datacenter, const std::string& peer) {
  Feed feed = FeedOf(peer.empty() ? datacenter : GatewaysKey(peer), "/v1/health/kind/",
                     {"mesh-gateway", "", peer}, {}, datacenter);
  feed.gateways = true;
  return feed;
}

void Proxy::Fill(const Feed& feed, Snapshot& snapshot) const {
  const auto member = feed.gateways ? &Snapshot::gateways : &Snapshot::instances;
  if (feed.fallback) {
    const Instances own = Find(snapshot.instances, feed.key);
    if (own == nullptr || !own->empty()) return;
  }
  if (const auto& content = feed.watch->content()) {
    (snapshot.*member)[feed.key] = content->instances;
  } else if (snapshot_ != nullptr && !absl::IsPermissionDenied(feed.watch->error())) {
    // The source has changed, as with a subset's filter, and has not responded yet.
    if (Instances old = Find((*snapshot_).*member, feed.key)) {
      (snapshot.*member).emplace(feed.key, std::move(old));
    }
  }
}

void Proxy::ReplaceEndpoints() {
  Snapshot snapshot = *snapshot_;
  for (const Feed& feed : feeds_) Fill(feed, snapshot);
  snapshot_ = std::make_shared<const Snapshot>(std::move(snapshot));
  changed_.WakeAll();
}

}  // namespace konsul::proxycfg
