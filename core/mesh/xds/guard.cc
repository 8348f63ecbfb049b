#include "core/mesh/xds/guard.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <set>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/xds/protobuf.h"
#include "core/record/json_view.h"

namespace konsul::xds {
namespace {

namespace json = boost::json;
using envoy::Message;
using record::JsonView;

// What a listener or virtual host means for access, as digests of its parts.
class Access {
 public:
  // `exposes`: its routes and filter chains are themselves ways to a service.
  Access(JsonView resource, bool exposes) : exposes_(exposes) {
    AddOverride(resource);
    for (const JsonView route : resource["routes"].List()) AddRoute(route);
    for (const JsonView chain : resource["filter_chains"].List()) AddChain(chain);
    if (const JsonView chain = resource["default_filter_chain"]) {
      grants_.insert(Digest("default chain", {}));
      AddChain(chain);
    }
  }

  bool IsStricterThan(const Access& before) const {
    return !std::ranges::includes(grants_, before.grants_) ||
           !std::ranges::includes(before.demands_, demands_);
  }
  bool HasRules() const { return exposes_ || !demands_.empty(); }

 private:
  uint64_t Digest(absl::string_view what, std::initializer_list<JsonView> parts) const {
    std::string text = absl::StrCat(scope_, what);
    for (const JsonView part : parts) text += json::serialize(part.Value());
    return HashContent(text);
  }

  void AddRbac(JsonView rules) {
    const bool denies = rules["action"].TextView() == "DENY";
    if (!denies) demands_.insert(Digest("allow list", {}));
    std::set<uint64_t> excepted, unrestricted;  // principals
    for (const auto& [name, policy] : rules["policies"].Members()) {
      const JsonView permissions = policy["permissions"];
      for (JsonView principal : policy["principals"].List()) {
        // A wildcard lists the callers that have a rule of their own.
        const std::vector<JsonView> parts = principal["and_ids"]["ids"].List();
        if (!denies && parts.size() == 2 && parts[1]["not_id"]) {
          principal = parts[0];
          const JsonView others = parts[1]["not_id"], several = others["or_ids"]["ids"];
          for (const JsonView each : several ? several.List() : std::vector{others})
            excepted.insert(Digest("caller", {each}));
        } else if (permissions.At("/0/any")) {
          unrestricted.insert(Digest("caller", {principal}));
        }
        (denies ? demands_ : grants_).insert(Digest("rule", {principal, permissions}));
      }
    }
    std::ranges::set_difference(excepted, unrestricted, std::inserter(demands_, demands_.end()));
  }

  void AddOverride(JsonView owner) {
    const JsonView own = owner["typed_per_filter_config"]["envoy.filters.http.rbac"];
    if (own) AddRbac(own["rbac"]["rules"]);
  }

  void AddRoute(JsonView route) {
    json::value match = route["match"].Object();
    match.get_object().stable_erase("runtime_fraction");
    scope_ = json::serialize(match);
    if (exposes_ && route["route"]) grants_.insert(Digest("route", {}));
    AddOverride(route);
  }

  void AddFilter(JsonView filter) {
    const JsonView config = filter["typed_config"];
    const std::string type = config["@type"].Text();
    if (type.ends_with(".RBAC")) AddRbac(config["rules"]);
    if (type.ends_with(".ExtAuthz") || filter["name"].TextView() == envoy::kRequiredLua)
      demands_.insert(Digest("filter", {config}));
    for (const auto& [name, provider] : config["providers"].Members())
      grants_.insert(Digest("JWT provider", {provider}));
  }

  void AddChain(JsonView chain) {
    scope_ = json::serialize(chain["filter_chain_match"].Value());
    if (exposes_ && chain["filters"]) grants_.insert(Digest("chain", {}));
    if (const JsonView tls = chain["transport_socket"]["typed_config"])
      demands_.insert(Digest("TLS", {tls["common_tls_context"]["tls_params"]}));
    for (const JsonView filter : chain["filters"].List()) {
      AddFilter(filter);
      for (const JsonView each : filter["typed_config"]["http_filters"].List()) AddFilter(each);
    }
  }

  const bool exposes_;
  std::string scope_;  // the match of the route or filter chain that is being added
  // Losing a grant or gaining a demand restricts access.
  std::set<uint64_t> grants_, demands_;
};

// Null for a version that is not known.
json::value JsonOf(Type type, const Resource* resource) {
  if (resource == nullptr) return nullptr;
  return Decode(MessageOf(type), resource->bytes).value_or(nullptr);
}

bool ListenerRestricts(JsonView before, JsonView after, bool is_ingress) {
  const bool exposes = is_ingress || after["traffic_direction"].TextView() == "INBOUND";
  const Access access(after, exposes);
  return before ? access.IsStricterThan(Access(before, exposes)) : access.HasRules();
}

// Removes the scripts that are not required from a listener or its part. False if it has none.
bool RemoveOptionalScripts(json::value& part) {
  bool removed = false;
  if (json::array* list = part.if_array()) {
    const auto is_script = [](const json::value& each) {
      return JsonView(each)["name"].TextView() == envoy::kOptionalLua;
    };
    const auto end = std::remove_if(list->begin(), list->end(), is_script);
    removed = end != list->end();
    list->erase(end, list->end());
    for (json::value& each : *list) removed |= RemoveOptionalScripts(each);
  } else if (json::object* object = part.if_object()) {
    for (auto& member : *object) removed |= RemoveOptionalScripts(member.value());
  }
  return removed;
}

std::shared_ptr<const Resource> Reencode(Type type, const json::value& decoded) {
  absl::StatusOr<Resource> encoded = EncodeResource(type, decoded);
  KONSUL_CHECK(encoded.ok(), "its parts were decoded: ", encoded.status().message());
  return std::make_shared<const Resource>(*std::move(encoded));
}

json::array DenyingRoutes() {
  return {Message("match.prefix", "/")
              .Set("direct_response.status", 503)
              .Set("direct_response.body.inline_string",
                   "The proxy rejected an update of its access rules\n")
              .json};
}

// The accepted route configuration, in which the hosts that `after` restricts deny all requests.
// Null if it restricts none.
json::value RoutesInPlaceOf(JsonView before, JsonView after, bool exposes) {
  const auto denying = [](const json::value& name, const json::value& domains) {
    return json::object{{"name", name}, {"domains", domains}, {"routes", DenyingRoutes()}};
  };
  if (!before) {
    if (!exposes) return nullptr;
    return json::object{{"name", after["name"].Value()},
                        {"virtual_hosts", json::array{denying("*", json::array{"*"})}}};
  }
  std::map<std::string, JsonView> accepted;
  for (const JsonView host : before["virtual_hosts"].List()) accepted[host["name"].Text()] = host;
  json::array hosts;
  bool denies = false;
  for (const JsonView host : after["virtual_hosts"].List()) {
    const auto node = accepted.extract(host["name"].Text());
    const JsonView old = node ? node.mapped() : JsonView();
    const bool is_denied = old["routes"].Array() == DenyingRoutes() ||
                           Access(host, exposes).IsStricterThan(Access(old, exposes));
    denies |= is_denied;
    if (is_denied) {
      hosts.push_back(denying(host["name"].Value(), host["domains"].Value()));
    } else if (old) {
      // A domain that is gone must not keep its routes.
      denies |= exposes && old["domains"].Value() != host["domains"].Value();
      hosts.emplace_back(old.Object()).get_object()["domains"] = host["domains"].Value();
    }
  }
  if (!denies && (!exposes || accepted.empty())) return nullptr;
  json::object table = before.Object();
  table["virtual_hosts"] = std::move(hosts);
  return table;
}

}  // namespace

void Guard::Update(Type type, const Peer& peer, const ResourceMap& wanted, bool is_ingress,
                   Instant now) {
  std::erase_if(cases_[type], [&](const auto& each) {
    const auto found = wanted.find(each.first);
    return found == wanted.end() || peer.HasAccepted(type, each.first, found->second->version);
  });
  for (const Peer::Rejected& rejected : peer.RejectedOf(type)) {
    const auto found = wanted.find(rejected.name);
    if (found == wanted.end()) continue;
    Case& own = cases_[type][rejected.name];
    const bool is_replacement = own.replacement && own.replacement->version == rejected.version;
    if (own.nonce == rejected.nonce) continue;
    if (!is_replacement && found->second->version != rejected.version) continue;  // it is outdated
    const bool is_route = type == Type::kRoute;
    const json::value before =
        is_replacement && is_route ? nullptr : JsonOf(type, rejected.accepted);
    json::value after = JsonOf(type, found->second.get());
    own = {.version = found->second->version,
           .nonce = rejected.nonce,
           .error = is_replacement ? own.error : rejected.error,
           .retry = now + kRetry};
    if (!is_route && !is_replacement && RemoveOptionalScripts(after)) {
      own.replacement = Reencode(type, after);
      continue;
    }
    if (!is_route) {
      own.denies = ListenerRestricts(JsonView(before), JsonView(after), is_ingress);
      continue;
    }
    const bool exposes = is_ingress || rejected.name.starts_with("inbound/");
    const json::value routes = RoutesInPlaceOf(JsonView(before), JsonView(after), exposes);
    if (routes.is_null()) continue;
    own.denies = true;
    own.replacement = Reencode(type, routes);
  }
}

// Envoy reads a secret's files again only if the message differs, so their paths are spelt
// otherwise.
void Guard::RetryFiles(const Peer& peer, const ResourceMap& wanted, Instant now, Instant& next) {
  std::erase_if(unread_, [&](const auto& each) {
    const auto found = wanted.find(each.first);
    return found == wanted.end() || found->second->version != each.second.version;
  });
  for (const Peer::Rejected& rejected : peer.RejectedOf(Type::kSecret)) {
    const auto found = wanted.find(rejected.name);
    if (found == wanted.end()) continue;
    json::value secret = JsonOf(Type::kSecret, found->second.get());
    std::string path = JsonView(secret).At("/tls_certificate/private_key/filename").Text();
    if (path.empty()) continue;
    Unread& own = unread_
                      .try_emplace(rejected.name,
                                   Unread{.version = found->second->version, .retry = now + kRetry})
                      .first->second;
    if (own.retry <= now) {
      own.is_odd_attempt = !own.is_odd_attempt;
      path.insert(path.starts_with('/') ? 1 : 0, own.is_odd_attempt ? "./" : "././");
      secret.at_pointer("/tls_certificate/private_key/filename") = path;
      own.replacement = Reencode(Type::kSecret, secret);
      own.retry = now + kRetry;
    }
    next = std::min(next, own.retry);
  }
}

const Resources& Guard::Review(const Peer& peer, const Resources& wanted, bool is_ingress,
                               Instant now, Instant& next) {
  replaced_ = {};
  bool replaces = false;
  for (const Type type : {Type::kListener, Type::kRoute}) {
    Update(type, peer, wanted[type], is_ingress, now);
    for (const auto& [name, own] : cases_[type]) {
      if (!own.IsReplaced() || own.retry <= now || wanted[type].at(name)->version != own.version)
        continue;
      if (!std::exchange(replaces, true)) replaced_ = wanted;
      next = std::min(next, own.retry);
      replaced_[type].erase(name);
      if (own.replacement != nullptr) replaced_[type][name] = own.replacement;
    }
  }
  RetryFiles(peer, wanted[Type::kSecret], now, next);
  for (const auto& [name, own] : unread_) {
    if (own.replacement == nullptr) continue;
    if (!std::exchange(replaces, true)) replaced_ = wanted;
    replaced_[Type::kSecret][name] = own.replacement;
  }
  return replaces ? replaced_ : wanted;
}

std::string Guard::ErrorOf(Type type) const {
  const auto found =
      std::ranges::find_if(cases_[type], [](const auto& each) { return each.second.IsReplaced(); });
  return found == cases_[type].end() ? "" : found->second.error;
}

std::string Guard::Denied() const {
  std::string names;
  for (const Type type : {Type::kListener, Type::kRoute}) {
    for (const auto& [name, own] : cases_[type]) {
      if (!own.denies) continue;
      absl::StrAppend(&names, names.empty() ? "" : ", ",
                      type == Type::kRoute ? "routes" : "listener", " \"", name, "\"");
    }
  }
  if (names.empty()) return "";
  return absl::StrCat("traffic is denied, because a rejected update restricts access: ", names)
      .substr(0, Peer::kErrorBytesMax);
}

}  // namespace konsul::xds
