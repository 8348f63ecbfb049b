#include "core/mesh/config/chain.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/mesh/config/chain_parts.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using central::SetIfAny;
using record::JsonView;

constexpr Duration kDefaultConnectTimeout = 5s;

// NAME.NAMESPACE.PARTITION of a key.
std::string Dotted(const std::string& service) {
  const Name name = Name::FromKey(service);
  return absl::StrCat(name.name, ".", name.space, ".default");
}

struct Target {
  std::string service, subset, datacenter;

  Name name() const { return Name::FromKey(service); }
  std::string Prefix() const { return subset.empty() ? "" : subset + "."; }
  std::string NodeName() const {
    return absl::StrCat(Dotted(service), name().peer.empty() ? "" : ".external.", name().peer);
  }
  std::string Id() const {
    const std::string peer = name().peer;
    return absl::StrCat(Prefix(), Dotted(service), ".",
                        peer.empty() ? datacenter : "external." + peer);
  }
  // With the members of a redirect, failover, route destination or split.
  Target With(const json::object& change) const {
    Target next = *this;
    Name other = Name::FromKey(JsonView(change, "Service").Text(service));
    if (other.name.empty()) other.name = name().name;
    // A peer's entries lead only to that peer's services, in the datacenter of the peering.
    const bool of_peer = !name().peer.empty();
    if (of_peer) other.peer = name().peer;
    if (other.Key() != service) next = {other.Key(), "", datacenter};
    next.subset = JsonView(change, "ServiceSubset").Text(next.subset);
    if (!of_peer) next.datacenter = JsonView(change, "Datacenter").Text(next.datacenter);
    return next;
  }
  friend bool operator==(const Target&, const Target&) = default;
};

Duration DurationOf(const json::object& object, absl::string_view name) {
  return record::ParseDuration(JsonView(object, name).Text()).value_or(Duration());
}

bool IsDefault(const json::object& resolver) {
  return absl::c_all_of(resolver, [](const json::key_value_pair& member) {
    constexpr const char* kActive[] = {"DefaultSubset", "Subsets",        "Redirect",
                                       "Failover",      "ConnectTimeout", "RequestTimeout",
                                       "LoadBalancer"};
    return !absl::c_linear_search(kActive, member.key());
  });
}

// Following a redirect takes as long as reading this many bytes.
constexpr size_t kRedirectWork = 512;

// For one chain. Methods that return a string return the key of a node in `nodes_`.
class Compiler {
 public:
  Compiler(Entries& entries, const ChainRequest& request) : entries_(entries), request_(request) {}

  absl::StatusOr<json::object> Compile() {
    if (!Name::FromKey(request_.service).peer.empty()) protocol_ = request_.protocol;
    KONSUL_ASSIGN_OR_RETURN(const std::string start, Start());
    if (routes_ && !IsHttp(protocol_)) {
      return Refusal(
          " uses a protocol ", InQuotes(protocol_),
          absl::StrCat(" that does not permit advanced routing or splitting behavior; service ",
                       InQuotes(first_service_), " has ", InQuotes(protocol_),
                       ": set Protocol to http, http2 or grpc in its service-defaults entry"));
    }
    if (!request_.protocol.empty() && request_.protocol != protocol_) {
      protocol_ = customized_.protocol = request_.protocol;
    }
    KONSUL_ASSIGN_OR_RETURN(const json::object* defaults, Find(kServiceDefaults, request_.service));
    const json::object& resolver = JsonView(nodes_.at(start), "Resolver").Object();
    json::object chain = {{"ServiceName", request_.service},
                          {"Namespace", "default"},
                          {"Partition", "default"},
                          {"Datacenter", request_.datacenter}};
    SetIfAny(chain, "CustomizationHash", json::string(CustomizationHash(customized_)));
    SetIfAny(chain, "Default",
             resolver.contains("Default") &&
                 JsonView(targets_.at(JsonView(resolver, "Target").Text()), "Service").Text() ==
                     request_.service);
    chain["Protocol"] = protocol_;
    SetIfAny(chain, "ServiceMeta", JsonView(*defaults, "Meta").Value());
    chain["StartNode"] = start;
    // Splitters that were only nested in others are left out.
    for (auto& [key, node] : nodes_) {
      const bool used = key == start || !node.contains("Splits") || routed_.contains(key);
      if (used) Members(chain, "Nodes")[key] = std::move(node);
    }
    for (auto& [id, target] : targets_) {
      UnfoldName(target, "Service", false);
      Members(chain, "Targets")[id] = std::move(target);
    }
    UnfoldName(chain, "ServiceName", false);
    return chain;
  }

 private:
  static json::object& Members(json::object& object, const char* name) {
    return object.emplace(name, json::object()).first->value().get_object();
  }

  absl::Status Refusal(const absl::AlphaNum& a, const absl::AlphaNum& b,
                       const absl::AlphaNum& c) const {
    return absl::FailedPreconditionError(
        absl::StrCat("discovery chain ", InQuotes(request_.service), a, b, c));
  }

  // Bounds both the result and the work: nested splitters multiply.
  absl::Status Charge(size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= kChainBytesMax) return entries_.Work(bytes);
    return Refusal(" is larger than ", kChainBytesMax, " bytes; use fewer splits and failovers");
  }
  absl::Status Charge(const json::object& part) { return Charge(json::serialize(part).size()); }

  // Empty if there is no such entry.
  absl::StatusOr<const json::object*> Find(absl::string_view kind, absl::string_view name) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* entry, entries_.Find(kind, name));
    return entry == nullptr ? &none_ : entry;
  }

  // A router or splitter; empty also if the upstream's protocol disables them.
  absl::StatusOr<const json::object*> FindL7(absl::string_view kind, absl::string_view name) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* entry, Find(kind, name));
    if (entry->empty()) return entry;
    if (!Name::FromKey(name).peer.empty() && !IsHttp(protocol_)) return &none_;
    if (request_.protocol.empty() || IsHttp(request_.protocol)) {
      routes_ = true;
      return entry;
    }
    customized_.protocol = request_.protocol;
    return &none_;
  }

  absl::Status NoteProtocol(const std::string& service) {
    if (!Name::FromKey(service).peer.empty()) return absl::OkStatus();  // the peer configures it
    KONSUL_ASSIGN_OR_RETURN(const std::string protocol, ProtocolOf(entries_, service));
    if (protocol_.empty()) first_service_ = service;
    if (protocol_.empty()) protocol_ = protocol;
    if (protocol == protocol_) return absl::OkStatus();
    return Refusal(" uses inconsistent protocols; service ", InQuotes(service),
                   absl::StrCat(" has ", InQuotes(protocol), " which is not ", InQuotes(protocol_),
                                ", the protocol of service ", InQuotes(first_service_),
                                ": set the same Protocol in their service-defaults entries"));
  }

  // The peer's service that local redirects lead to, or else `target`. Callers enter a peer at its
  // router and splitter, whereas a redirect to a local service skips those.
  absl::StatusOr<Target> AcrossRedirects(const Target& target) {
    Target next = target;
    for (size_t redirects = 0; redirects <= kChainDepthMax; ++redirects) {
      if (!next.name().peer.empty()) return next;
      KONSUL_ASSIGN_OR_RETURN(const json::object* resolver, Find(kServiceResolver, next.service));
      if (!resolver->contains("Redirect")) break;
      KONSUL_RETURN_IF_ERROR(NoteProtocol(next.service));
      next = next.With(JsonView(*resolver, "Redirect").Object());
    }
    return target;
  }

  absl::StatusOr<std::string> Start() {
    Target own = {request_.service, "", request_.datacenter};
    KONSUL_ASSIGN_OR_RETURN(const json::object* router, FindL7(kServiceRouter, own.service));
    KONSUL_ASSIGN_OR_RETURN(const json::object* splitter, FindL7(kServiceSplitter, own.service));
    if (router->empty() && splitter->empty()) {
      KONSUL_ASSIGN_OR_RETURN(own, AcrossRedirects(own));
      KONSUL_ASSIGN_OR_RETURN(router, FindL7(kServiceRouter, own.service));
    }
    if (router->empty()) return Next(own, "");
    KONSUL_RETURN_IF_ERROR(NoteProtocol(own.service));
    const std::string name = own.NodeName();
    path_.push_back("router:" + name);
    json::array routes = JsonView(*router, "Routes").Array();
    routes.push_back(json::object{
        {"Match", json::object{{"HTTP", json::object{{"PathPrefix", "/"}}}}},
        {"Destination",
         json::object{
             {"Service", own.service}, {"Namespace", "default"}, {"Partition", "default"}}}});
    const std::string from = NameOf(kServiceRouter, own.service);
    for (json::value& route : routes) {
      KONSUL_ASSIGN_OR_RETURN(const std::string next,
                              Next(own.With(JsonView(route)["Destination"].Object()), from));
      routed_.insert(next);
      if (JsonView(route)["Destination"].Value().is_object()) {
        UnfoldName(route.at("Destination").get_object(), "Service", false);
      }
      route = json::object{{"Definition", route}, {"NextNode", next}};
      KONSUL_RETURN_IF_ERROR(Charge(route.get_object()));
    }
    nodes_[path_[0]] = {{"Type", "router"}, {"Name", name}, {"Routes", std::move(routes)}};
    return path_[0];
  }

  // `from` names the entry that refers to the target.
  absl::StatusOr<std::string> Next(const Target& target, const std::string& from) {
    if (!target.subset.empty()) return Resolver(target, from);
    KONSUL_ASSIGN_OR_RETURN(const json::object* splitter, FindL7(kServiceSplitter, target.service));
    if (!splitter->empty()) return Splitter(target, *splitter);
    KONSUL_ASSIGN_OR_RETURN(const Target far, AcrossRedirects(target));
    return far == target ? Resolver(target, from) : Next(far, from);
  }

  absl::StatusOr<std::string> Splitter(const Target& own, const json::object& splitter) {
    const std::string name = own.NodeName(), key = "splitter:" + name;
    const bool cycle = absl::c_linear_search(path_, key);
    if (nodes_.contains(key)) return key;
    path_.push_back(key);
    if (cycle) {
      return absl::FailedPreconditionError(
          absl::StrCat("detected circular reference: [", absl::StrJoin(path_, " -> "), "]"));
    }
    if (++depth_ > kChainDepthMax)
      return Refusal(" nests more than ", kChainDepthMax, " splitters");
    const std::string from = NameOf(kServiceSplitter, own.service);
    json::array splits;
    json::value balancer;
    for (const JsonView each : JsonView(splitter, "Splits").List()) {
      const json::object& definition = each.Object();
      const Target target = own.With(definition);
      KONSUL_ASSIGN_OR_RETURN(const std::string next,
                              absl::EqualsIgnoreCase(target.service, own.service)
                                  ? Resolver(target, from)
                                  : Next(target, from));
      const json::object& node = nodes_.at(next);
      for (const JsonView inner : JsonView(node, "Splits").List()) {
        splits.push_back(NestSplit(definition, inner.Object()));
        KONSUL_RETURN_IF_ERROR(Charge(splits.back().get_object()));
      }
      if (!node.contains("Resolver")) continue;
      json::object split = {{"Definition", definition}};
      UnfoldName(split["Definition"].get_object(), "Service", false);
      SetIfAny(split, "Weight", JsonView(definition, "Weight").Value());
      split["NextNode"] = next;
      KONSUL_RETURN_IF_ERROR(Charge(split));
      splits.push_back(std::move(split));
      // A route has one hash policy, so the first one applies to all splits.
      const json::object& candidate = JsonView(node, "LoadBalancer").Object();
      const std::string policy = JsonView(candidate, "Policy").Text();
      if (balancer.is_null() && (policy == "ring_hash" || policy == "maglev")) {
        KONSUL_RETURN_IF_ERROR(Charge(candidate));
        balancer = candidate;
      }
    }
    path_.pop_back();
    --depth_;
    nodes_[key] = {{"Type", "splitter"}, {"Name", name}, {"Splits", std::move(splits)}};
    SetIfAny(nodes_[key], "LoadBalancer", std::move(balancer));
    return key;
  }

  absl::StatusOr<std::string> Resolver(Target target, const std::string& from) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* entry, Resolve(target, from));
    const std::string id = target.Id(), key = "resolver:" + id;
    if (nodes_.contains(key)) return key;
    json::object resolver = {
        {"ConnectTimeout", JsonView(targets_.at(id), "ConnectTimeout").Value()}};
    SetIfAny(resolver, "Default", IsDefault(*entry));
    SetIfAny(resolver, "RequestTimeout", JsonView(*entry, "RequestTimeout").Value());
    resolver["Target"] = id;
    KONSUL_ASSIGN_OR_RETURN(json::array failover, FailoverOf(target, *entry));
    if (!failover.empty()) Members(resolver, "Failover")["Targets"] = std::move(failover);
    json::object& node = nodes_[key];
    node = {{"Type", "resolver"}, {"Name", id}, {"Resolver", std::move(resolver)}};
    SetIfAny(node, "LoadBalancer", JsonView(*entry, "LoadBalancer").Value());
    KONSUL_RETURN_IF_ERROR(Charge(node));
    return key;
  }

  // The IDs of the targets. Their own failovers are not followed.
  absl::StatusOr<json::array> FailoverOf(const Target& own, const json::object& resolver) {
    const json::object& all = JsonView(resolver, "Failover").Object();
    const json::object& failover =
        JsonView(all, all.contains(own.subset) ? own.subset : "*").Object();
    std::vector<Target> targets;
    for (const json::value& datacenter : JsonView(failover, "Datacenters").Array()) {
      targets.push_back(own.With(failover).With({{"Datacenter", datacenter}}));
    }
    for (const JsonView each : JsonView(failover, "Targets").List()) {
      targets.push_back(own.With(each.Object()));
    }
    if (targets.empty()) targets.push_back(own.With(failover));
    KONSUL_RETURN_IF_ERROR(Charge(targets.size() * own.service.size()));
    json::array ids;
    for (Target& target : targets) {
      if (target == own) continue;
      KONSUL_RETURN_IF_ERROR(Resolve(target, NameOf(kServiceResolver, own.service)).status());
      ids.emplace_back(target.Id());
    }
    return ids;
  }

  // Applies redirects and the default subset to `target`, and adds it. Returns its resolver.
  absl::StatusOr<const json::object*> Resolve(Target& target, std::string from) {
    std::vector<std::string> visited;
    for (size_t redirects = 0; redirects <= kChainDepthMax;) {
      KONSUL_RETURN_IF_ERROR(NoteProtocol(target.service));
      KONSUL_ASSIGN_OR_RETURN(const json::object* resolver, Find(kServiceResolver, target.service));
      const bool cycle = absl::c_linear_search(visited, target.Id());
      visited.push_back(target.Id());
      KONSUL_RETURN_IF_ERROR(Charge(visited.back().size()));
      if (cycle) {
        return absl::FailedPreconditionError(absl::StrCat("detected circular resolver redirect: [",
                                                          absl::StrJoin(visited, " -> "), "]"));
      }
      Target next = target.With(JsonView(*resolver, "Redirect").Object());
      if (next != target) {
        ++redirects;
        KONSUL_RETURN_IF_ERROR(entries_.Work(kRedirectWork));
      } else if (next.subset.empty()) {
        next.subset = JsonView(*resolver, "DefaultSubset").Text();
      }
      if (next == target) {
        KONSUL_RETURN_IF_ERROR(AddTarget(target, *resolver, from));
        return resolver;
      }
      from = NameOf(kServiceResolver, target.service);
      target = std::move(next);
    }
    return Refusal(" has more than ", kChainDepthMax, " consecutive redirects");
  }

  absl::Status AddTarget(const Target& target, const json::object& resolver,
                         const std::string& from) {
    const std::string id = target.Id();
    if (const auto known = targets_.find(id); known != targets_.end()) {
      if (JsonView(known->second, "Service").Text() == target.service) return absl::OkStatus();
      return Refusal(" has two targets with the ID ", InQuotes(id), "; rename a service or subset");
    }
    if (targets_.size() == kChainTargetsMax) {
      return Refusal(" has more than ", kChainTargetsMax, " targets");
    }
    const json::object& subsets = JsonView(resolver, "Subsets").Object();
    if (!target.subset.empty() && !subsets.contains(target.subset)) {
      return absl::FailedPreconditionError(
          absl::StrCat("service ", InQuotes(target.service), " does not have a subset named ",
                       InQuotes(target.subset), " (used by ", from, ")"));
    }
    Duration timeout = DurationOf(resolver, "ConnectTimeout");
    if (timeout <= Duration()) timeout = kDefaultConnectTimeout;
    if (request_.connect_timeout > Duration() && request_.connect_timeout != timeout) {
      timeout = customized_.connect_timeout = request_.connect_timeout;
    }
    KONSUL_ASSIGN_OR_RETURN(const json::object* defaults, Find(kServiceDefaults, target.service));
    const std::string external = JsonView(*defaults, "ExternalSNI").Text();
    json::object gateway;
    if (external.empty()) {
      KONSUL_ASSIGN_OR_RETURN(const std::string mode, GatewayMode(*defaults));
      SetIfAny(gateway, "Mode", json::string(mode));
    } else {
      KONSUL_RETURN_IF_ERROR(CheckExternal(target.service, resolver));
    }
    const Name own = target.name();
    const std::string name =
        absl::StrCat(target.Prefix(), own.name, ".", own.space, ".",
                     own.peer.empty() ? target.datacenter + ".internal." : own.peer + ".external.",
                     request_.trust_domain);
    json::object& shown = targets_[id];
    shown = {{"ID", id}, {"Service", target.service}};
    SetIfAny(shown, "ServiceSubset", json::string(target.subset));
    shown["Namespace"] = "default";
    shown["Partition"] = "default";
    if (own.peer.empty()) shown["Datacenter"] = target.datacenter;
    shown["MeshGateway"] = std::move(gateway);
    shown["Subset"] = JsonView(subsets, target.subset).Object();
    shown["ConnectTimeout"] = record::FormatDuration(timeout);
    SetIfAny(shown, "External", !external.empty());
    if (own.peer.empty()) shown["SNI"] = external.empty() ? name : external;
    shown["Name"] = name;
    for (const auto& [linked, by] : request_.foreign_gateways) {
      if (!linked.Covers(own) || (linked.name == "*" && shown.contains("Gateway"))) continue;
      shown["Gateway"] = json::object{{"Name", by.name}, {"Namespace", by.space}};
    }
    return Charge(shown);
  }

  absl::StatusOr<std::string> GatewayMode(const json::object& defaults) {
    std::string mode = central::GatewayModeOf(defaults);
    if (mode.empty()) {
      KONSUL_ASSIGN_OR_RETURN(const json::object* global, Find(kProxyDefaults, "global"));
      mode = central::GatewayModeOf(*global);
    }
    if (request_.mesh_gateway.empty() || request_.mesh_gateway == mode) return mode;
    return customized_.mesh_gateway = request_.mesh_gateway;
  }

  static absl::Status CheckExternal(const std::string& service, const json::object& resolver) {
    for (const auto& [member, noun] :
         {std::pair("Redirect", "redirects"), {"Subsets", "subsets"}, {"Failover", "failover"}}) {
      if (JsonView(resolver, member).IsEmpty()) continue;
      return absl::FailedPreconditionError(absl::StrCat("service ", InQuotes(service),
                                                        " has an external SNI set; cannot define ",
                                                        noun, " for external services"));
    }
    return absl::OkStatus();
  }

  Entries& entries_;
  const ChainRequest& request_;
  const json::object none_;
  ChainRequest customized_;  // the overrides that changed something
  std::string protocol_;
  std::string first_service_;      // the one that set `protocol_`
  bool routes_ = false;            // whether it has a router or splitter
  std::vector<std::string> path_;  // the nodes that are being compiled
  std::set<std::string> routed_;   // the nodes that the router refers to
  std::map<std::string, json::object> nodes_, targets_;
  size_t depth_ = 0, bytes_ = 0;
};

}  // namespace

absl::StatusOr<json::object> CompileChain(Entries& entries, const ChainRequest& request) {
  return Compiler(entries, request).Compile();
}

}  // namespace konsul::mesh
