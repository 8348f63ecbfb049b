// A random read of the catalog, with the rows that it should list and those that may wake it.
// Values; nothing suspends.
#ifndef KONSUL_SIM_TRIALS_CATALOG_QUERY_MODEL_H_
#define KONSUL_SIM_TRIALS_CATALOG_QUERY_MODEL_H_

#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "sim/trials/catalog/server.h"

namespace konsul::sim::catalog_trials {

enum Trait : unsigned {
  kOfService = 1,    // the path ends with a service name
  kOfNode = 2,       // or with a node's name or ID
  kNodes = 4,        // it depends on nodes,
  kServices = 8,     // on instances,
  kChecks = 16,      // or on checks
  kConnect = 32,     // it lists proxies and native instances
  kCached = 64,      // a repetition reads no instance
  kIndexed = 128,    // an address filter uses the secondary index
  kWanted = 256,     // it takes `tag`
  kUnchecked = 512,  // the result is not predicted
};
struct Kind {
  const char* path;
  unsigned traits;
  const char *node, *id;  // pointers into an item
  const char* address;    // selector for a filter
};
inline constexpr unsigned kAll = kNodes | kServices | kChecks,
                          kPlaced = kNodes | kServices | kWanted;
inline constexpr char kLabelNode[] = "/labels/__meta_consul_node";
inline constexpr char kLabelId[] = "/labels/__meta_consul_service_id";
inline constexpr Kind kKinds[] = {
    {"catalog/nodes", kNodes | kIndexed, "/Node", "/-", "Address"},
    {"catalog/services", kServices | kIndexed | kCached, "", "", "ServiceAddress"},
    {"catalog/services", kServices | kIndexed | kCached, "", "", "ServiceAddress"},
    {"catalog/service/", kOfService | kPlaced | kCached, "/Node", "/ServiceID", "ServiceAddress"},
    {"catalog/connect/", kOfService | kPlaced | kConnect, "/Node", "/ServiceID", "ServiceAddress"},
    {"catalog/node/", kOfNode | kNodes | kServices, "/-", "/ID", "Address"},
    {"catalog/node-services/", kOfNode | kNodes | kServices, "/-", "/ID", "Address"},
    {"health/service/", kOfService | kAll | kWanted | kCached, "/Node/Node", "/Service/ID",
     "Service.Address"},
    {"health/connect/", kOfService | kAll | kWanted | kConnect, "/Node/Node", "/Service/ID",
     "Service.Address"},
    {"health/checks/", kOfService | kAll | kCached, "/Node", "/CheckID", nullptr},
    {"health/node/", kOfNode | kChecks, "/Node", "/CheckID", nullptr},
    {"health/state/any", kChecks, "/Node", "/CheckID", nullptr},
    {"health/state/passing", kChecks, "/Node", "/CheckID", nullptr},
    {"discovery/prometheus", kAll | kWanted | kCached, kLabelNode, kLabelId, "Service.Address"},
    {"discovery/prometheus?service=", kOfService | kAll | kWanted | kCached, kLabelNode, kLabelId,
     "Service.Address"},
    {"health/explain/", kOfService | kAll | kUnchecked, "", "", nullptr},
    {"catalog/dependencies", kServices | kUnchecked, "", "", nullptr},
    {"operator/usage", kNodes | kServices | kUnchecked, "", "", nullptr}};
// Never changes, and matches no filter: indexed queries have no reason to read its rows.
inline constexpr char kBystander[] = "n9";

struct Query {
  Query(Server& s, const Kind& drawn) : kind(drawn), rights(s.DrawRights()) {
    if (Is("usage")) rights = {};
    if (Has(kOfService)) name = s.OneIn(20) ? std::string(600, 's') : s.AnyName('s');
    if (Has(kOfNode)) name = Has(kNodes) && s.OneIn(2) ? Uuid(s.Below(6)) : s.AnyName('n');
    if (s.OneIn(4)) absl::AsciiStrToUpper(&name);
    target = absl::StrCat("/v1/", kind.path, name, Is("?") ? "&" : "?", "wait=1m");
    if (Has(kUnchecked)) return;
    if (!Has(kOfNode) && s.OneIn(3)) target += "&node-meta=rack:" + (rack = s.Any({"r0", "r1"}));
    if (Has(kWanted) && s.OneIn(4)) target += "&tag=" + (tag = s.Any({"t0", "t1"}));
    if (Has(kWanted) && Has(kChecks) && s.OneIn(2)) {
      passing = s.OneIn(2);
      target +=
          "&passing=" + (passing ? s.Any({"", "1", "t", "True"}) : s.Any({"0", "F", "false"}));
    }
    if (kind.address != nullptr && s.OneIn(Has(kIndexed) ? 2 : 5)) {
      address = absl::StrCat(Has(kServices) ? "198.51.100." : "192.0.2.", s.Below(2));
      absl::StrAppend(&target, "&filter=", kind.address, "%3D%3D%22", address, "%22");
    }
  }

  bool Has(Trait trait) const { return (kind.traits & trait) != 0; }
  bool Is(absl::string_view part) const { return absl::StrContains(kind.path, part); }
  bool ById() const { return Has(kOfNode) && name.size() > 2; }
  bool Filters() const { return !rack.empty() || !address.empty(); }
  bool PerService() const { return Has(kOfService) && !Has(kConnect); }

  bool Lists(const Node& node) const {
    if (Has(kOfNode) && Lower(ById() ? node.id : node.name) != Lower(name)) return false;
    return rights.Reads(node.name) && (rack.empty() || node.meta == record::Texts{{"rack", rack}});
  }
  bool Lists(const Rows& rows, const Service& each) const {
    const std::string reached = !Has(kConnect)         ? each.name
                                : each.connect.empty() ? each.proxy.TextOf("DestinationServiceName")
                                                       : each.name;
    const auto passes = [](const Check* check) { return check->status == "passing"; };
    const auto is_tag = [&](const std::string& other) { return Lower(other) == tag; };
    return ((Is("catalog/services") && !Filters()) || Lists(*rows.FindNode(each.node))) &&
           rights.Reads(each.name) && (!Has(kOfService) || Lower(reached) == Lower(name)) &&
           (address.empty() || address == each.address) &&
           (tag.empty() || absl::c_any_of(each.tags, is_tag)) &&
           (!passing || absl::c_all_of(rows.ChecksOf(each), passes));
  }

  // The rows that it lists, as "node/id", or the services and their tags.
  std::set<std::string> Predict(const Rows& rows) const {
    std::set<std::string> items;
    if (kind.id == absl::string_view("/CheckID")) {
      for (const auto& [key, check] : rows.checks) {
        const Service* owner = rows.FindService(check.node, check.service_id);
        if (Is("passing") && check.status != "passing") continue;
        if (owner != nullptr ? Lists(rows, *owner)
                             : !Has(kOfService) && Lists(*rows.FindNode(check.node)))
          items.insert(Lower(check.node + "/" + check.id));
      }
    } else if (!Has(kServices)) {
      for (const auto& [key, node] : rows.nodes) {
        if (Lists(node) && (address.empty() || address == node.address)) items.insert(key + "/");
      }
    }
    if (!Has(kServices) || Is("checks")) return items;
    for (const auto& [key, each] : rows.services) {
      if (!Lists(rows, each)) continue;
      if (Is("catalog/services")) {
        items.insert(Lower(each.name));
        for (const std::string& its : each.tags) items.insert(Lower(each.name) + ":" + its);
        continue;
      }
      std::string worst = Is("prometheus") ? "passing" : "";
      for (const char* state : {"warning", "critical", "maintenance"}) {
        for (const Check* check : rows.ChecksOf(each)) {
          if (Is("prometheus") && (check->status == state || check->type == state)) worst = state;
        }
      }
      items.insert(Lower(absl::StrCat(Has(kOfNode) ? "" : each.node, "/", each.id, worst)));
    }
    return items;
  }

  Texts Shown(const Json& json) const {
    Texts items;
    const auto add = [&](const Json& item) {
      items.push_back(Lower(absl::StrCat(TextAt(item, kind.node), "/", TextAt(item, kind.id),
                                         TextAt(item, "/labels/__meta_consul_health"))));
    };
    const Json& list = Has(kOfNode) && Has(kServices) ? At(json, "/Services") : json;
    for (const Json& item : Items(list)) add(item);
    if (const auto* members = list.if_object()) {
      for (const auto& member : *members) {
        const std::string key = Lower(std::string(member.key()));
        Has(kOfNode) ? add(member.value()) : items.push_back(key);
        for (const Json& its : Items(member.value())) items.push_back(key + ":" + TextAt(its, ""));
      }
    }
    absl::c_sort(items);
    return items;
  }

  // The versions of the rows whose changes may wake it (health.md#blocking-behaviour).
  std::string Inputs(const Rows& rows) const {
    std::string inputs;
    const auto add = [&](const auto& row) {
      absl::StrAppend(&inputs, row.Key(), row.modify_index);
    };
    const auto watches = [&](const std::string& node) {
      return !PerService() && (!Has(kOfNode) || ById() || Lower(node) == Lower(name));
    };
    for (const auto& [key, each] : rows.services) {
      if (Has(kServices) && watches(each.node)) add(each);
      if (!PerService() || Lower(each.name) != Lower(name)) continue;
      add(each);
      add(*rows.FindNode(each.node));
      for (const Check* check : rows.ChecksOf(each)) {
        if (Has(kChecks)) add(*check);
      }
    }
    for (const auto& [key, node] : rows.nodes) {
      if ((Has(kNodes) || Filters()) && watches(key)) add(node);
    }
    for (const auto& [key, check] : rows.checks) {
      if (Has(kChecks) && watches(check.node)) add(check);
    }
    return inputs;
  }

  const Kind& kind;
  Rights rights;
  std::string target, name, rack, tag, address;
  bool passing = false;
  // As of the last request.
  Reply reply;
  std::string inputs;
  std::shared_ptr<http::Parked> waiting;
};

}  // namespace konsul::sim::catalog_trials

#endif  // KONSUL_SIM_TRIALS_CATALOG_QUERY_MODEL_H_
