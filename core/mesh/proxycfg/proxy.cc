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
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/mutation.h"
#include "core/http/message.h"
#include "core/http/uri.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/proxycfg/content.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/proxycfg/watch.h"
#include "core/record/json_view.h"

namespace konsul::proxycfg {
namespace {

namespace json = boost::json;
using record::JsonView;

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
  const std::string datacenter = JsonView(upstream, "Datacenter").Text();
  return absl::StrCat(
      JsonView(upstream, "DestinationType").Text() == "prepared_query" ? "prepared_query:" : "",
      JsonView(upstream, "DestinationName").Text(), datacenter.empty() ? "" : "?dc=", datacenter);
}

}  // namespace

void Proxy::Rebuild() {
  Draft draft;
  Json registration = identity_.service;
  if (registration == nullptr && !identity_.id.empty()) {
    const WatchPtr watch = Use(
        {http::BuildTarget("/v1/agent/service/" + identity_.id, {}), Format::kJson, Lane::kAgent});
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
  const std::string name = sidecar ? JsonView(registered, "Proxy")["DestinationServiceName"].Text()
                                   : JsonView(registered, "Service").Text();
  if (!identity_.proxyless && !sidecar && kind != "mesh-gateway" && kind != "ingress-gateway" &&
      kind != "terminating-gateway") {
    refusal_.Update(absl::FailedPreconditionError(absl::StrCat(
        "service \"", identity_.id, "\" is not a proxy or gateway; use the ID of its sidecar")));
    return false;
  }
  bool usable = true;
  // Following the leaf is also how the token's service:write is checked.
  if (!identity_.proxyless || IsNative(registered)) {
    const WatchPtr leaf = LeafOf(name);
    Require(*leaf, absl::StrCat("act as \"", name, "\", which needs service:write"));
    if (sidecar)
      Require(*IntentionsOf(name), absl::StrCat("read the intentions of \"", name, "\""));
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
    std::map<std::string, int> seen;
    for (const JsonView each : JsonView(*service.merged)["Proxy"]["Upstreams"].List()) {
      std::string id = IdOf(each.Object());
      if (const int count = ++seen[id]; count > 1) absl::StrAppend(&id, "#", count);
      AddUpstream(id, each.Object(), draft);
    }
  }
  for (const auto& [id, definition] : wanted_) AddUpstream(id, definition, draft);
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
  return Use({http::BuildTarget("/v1/agent/connect/ca/leaf/" + name, query), Format::kJson,
              Lane::kCertificates});
}

Proxy::WatchPtr Proxy::IntentionsOf(std::string name) {
  if (absl::StrContains(name, '/')) name.insert(0, "default/default/");  // partition and namespace
  return Use(
      {http::BuildTarget("/v1/connect/intentions/match", {{"by", "destination"}, {"name", name}}),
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
  if (Json entry = Optional({http::BuildTarget("/v1/config/" + key, {}), Format::kEntry}, draft)) {
    draft.snapshot.entries[key] = std::move(entry);
  }
}

void Proxy::AddUpstream(const std::string& id, const json::object& definition, Draft& draft) {
  Route route{{id, nullptr, nullptr}, {}};
  json::object defined = definition;
  WatchPtr watch;
  if (JsonView(definition, "DestinationType").Text() == "prepared_query") {
    std::vector<http::QueryParameter> query = {{"connect", "true"}};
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
  } else {
    watch = Use({central::ChainTarget(definition), Format::kChain});
    route.upstream.chain = JsonOf(*watch);
    const bool plain = identity_.proxyless && !IsNative(JsonView(*draft.snapshot.service).Object());
    if (route.upstream.chain != nullptr) AddTargets(route, plain);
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
  } else if (!is_new && *previous->second.upstream.definition == *route.upstream.definition) {
    route.upstream.definition = previous->second.upstream.definition;
  }
  draft.snapshot.upstreams.push_back(route.upstream);
  draft.feeds.insert(draft.feeds.end(), route.feeds.begin(), route.feeds.end());
  draft.routes.emplace(id, std::move(route));
}

void Proxy::AddTargets(Route& route, bool plain) {
  const JsonView chain(*route.upstream.chain);
  std::set<std::string> primary;
  for (const auto& [key, node] : chain["Nodes"].Object()) {
    primary.insert(JsonView(node)["Resolver"]["Target"].Text());
  }
  for (const auto& [key, value] : chain["Targets"].Object()) {
    const json::object& target = JsonView(value).Object();
    const std::string id(key);
    const std::string datacenter = JsonView(target, "Datacenter").Text();
    const std::string path = absl::StrCat(plain ? "/v1/health/service/" : "/v1/health/connect/",
                                          JsonView(target, "Service").Text());
    route.feeds.push_back(FeedOf(id, path, JsonView(target, "Subset").Object(), datacenter));
    route.feeds.back().failover = !primary.contains(id);
    const std::string mode = central::GatewayModeOf(target);
    if (datacenter != registry_.datacenter && (mode == "local" || mode == "remote")) {
      route.feeds.push_back(GatewaysOf(mode == "local" ? registry_.datacenter : datacenter));
      route.feeds.back().failover = !primary.contains(id);
    }
  }
}

Proxy::Feed Proxy::FeedOf(std::string key, absl::string_view path, const json::object& subset,
                          const std::string& datacenter) {
  std::vector<http::QueryParameter> query;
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
          Use({http::BuildTarget(path, query), format, remote ? Lane::kRemote : Lane::kCatalog})};
}

Proxy::Feed Proxy::GatewaysOf(const std::string& datacenter) {
  Feed feed = FeedOf(datacenter, "/v1/health/kind/mesh-gateway", {}, datacenter);
  feed.gateways = true;
  return feed;
}

void Proxy::Fill(const Feed& feed, Snapshot& snapshot) const {
  const auto member = feed.gateways ? &Snapshot::gateways : &Snapshot::instances;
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
