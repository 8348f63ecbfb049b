// The catalog's model against explanations, dependencies, prepared queries, usage and limits.
#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "sim/workloads/catalog_model.h"

namespace konsul::workloads::catalog_model {
namespace {

using Names = std::set<std::string>;
using Graph = std::map<std::string, Names>;

// Changes of one command have no order, so histories are compared sorted.
Json Sorted(std::vector<std::string> texts) {
  absl::c_sort(texts);
  return ListOf(texts);
}

// The members at two pointers of each item.
Json SortedPairs(const Json& list, const char* first, const char* second) {
  if (!list.is_array()) return list;
  std::vector<std::string> texts;
  for (const Json& each : list.get_array())
    texts.push_back(absl::StrCat(TextAt(each, first), " ", TextAt(each, second)));
  return Sorted(texts);
}

// Without `from` itself, unless it is in a cycle.
Names Reachable(const Graph& graph, const std::string& from) {
  Names reached = graph.at(from);
  for (size_t round = 0; round < graph.size(); ++round) {
    for (const std::string& each : Names(reached))
      reached.insert(graph.at(each).begin(), graph.at(each).end());
  }
  return reached;
}

bool Finds(const Query& query, const std::string& service, const Node& node, const Instance& each) {
  const bool excludes = absl::StartsWith(query.tag, "!");
  const auto is_healthy = [&](const Check& check) {
    return check.id == query.ignored || check.status == "passing" ||
           (check.status == "warning" && !query.only_passing);
  };
  return (query.connect ? each.proxy_of == service || (each.native && each.name == service)
                        : each.name == service) &&
         (query.tag.empty() || each.tags.contains(query.tag.substr(excludes)) != excludes) &&
         (query.rack.empty() || query.rack == node.rack) &&
         absl::c_all_of(node.ChecksOf(each), is_healthy);
}

}  // namespace

void CheckExplanation(Episode& episode, const Catalog& catalog, const Rights& rights) {
  const std::string service = episode.AnyName("s", kServices);
  const std::string only = episode.OneIn(3) ? episode.AnyName("i", kInstances) : "";
  const bool passing = episode.OneIn(2), tagged = episode.OneIn(3), racked = episode.OneIn(3);
  const bool filtered = episode.OneIn(3);
  if (!rights.Reads(service)) return;
  const Reply reply = episode.Get(absl::StrCat(
      "/v1/health/explain/", service, only.empty() ? "" : "/", only,
      "?passing=", passing ? "true" : "false", tagged ? "&tag=t0" : "",
      racked ? "&node-meta=rack:r0" : "", filtered ? "&filter=Service.Port%3D%3D1" : ""));
  episode.Expect(At(reply.json, "/Service"), Json(service));

  // By node and instance, of all that are or were there.
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> histories;
  for (const Change& change : catalog.history) {
    if (change.service == service && rights.Reads(change.node) &&
        (only.empty() || change.instance == only))
      histories[{change.node, change.instance}].push_back(change.check + " " + change.status);
  }
  std::vector<std::string> all;
  for (const auto& [key, history] : histories) all.push_back(key.first + " " + key.second);
  const Json& listed = At(reply.json, "/Instances");
  episode.Expect(SortedPairs(listed, "/Node", "/ServiceID"), Sorted(all));
  for (size_t i = 0; i < all.size() && episode.alive(); ++i) {
    const Json& shown = listed.at(i);
    const std::string name = TextAt(shown, "/Node"), id = TextAt(shown, "/ServiceID");
    std::vector<std::string> history = histories.at({name, id});
    for (const Change& change : catalog.history) {
      if (change.node == name && change.instance.empty())
        history.push_back(change.check + " " + change.status);
    }
    constexpr size_t kShownMax = 50;
    if (history.size() <= kShownMax)
      episode.Expect(SortedPairs(At(shown, "/History"), "/CheckID", "/Status"), Sorted(history));
    const Instance* instance = catalog.FindInstance(name, id);
    std::vector<std::string> reasons;
    JsonList checks;
    if (instance == nullptr || instance->name != service) {
      reasons = {"deregistered at 20"};
    } else {
      const Node& node = catalog.nodes.at(name);
      if (tagged && !instance->tags.contains("t0")) reasons.emplace_back("no tag");
      if (racked && node.rack != "r0") reasons.emplace_back("Meta");
      for (const Check& check : node.ChecksOf(*instance)) {
        checks.push_back(Make(R"({"CheckID":"$0","OfNode":$1,"Status":"$2","Output":"$3"})",
                              check.id, check.instance.empty(), check.status, check.output));
        if (!passing || check.status == "passing") continue;
        reasons.push_back(absl::StrCat(check.id, check.instance.empty() ? "\" of its node" : "\"",
                                       " is ", check.status, " since 20"));
      }
      if (filtered && instance->port != 1) reasons.emplace_back("filter");
    }
    episode.Expect(shown, Make(R"({"Returned":$0,"Checks":$1})", reasons.empty(), ToText(checks)));
    if (reasons.empty()) {
      reasons = {!passing ? "registered" : checks.empty() ? "neither" : "checks pass"};
      if (catalog.FindCheck(name, "serfHealth") == nullptr) reasons.emplace_back("alive");
    }
    reasons.emplace_back();  // and no more
    for (size_t r = 0; r < reasons.size(); ++r) {
      const std::string why = TextAt(shown, absl::StrCat("/Why/", r));
      episode.Require(reasons[r].empty() ? why.empty() : absl::StrContains(why, reasons[r]),
                      absl::StrCat("reason \"", why, "\" is not about \"", reasons[r], "\""));
    }
  }
}

void CheckDependencies(Episode& episode, const Catalog& catalog, const Rights& rights) {
  Graph graph;
  Names registered;
  for (const auto& [name, node] : catalog.nodes) {
    for (const auto& [id, each] : node.instances) {
      if (rights.Reads(each.name)) registered.insert(each.name);
      if (!rights.Reads(each.name) || !rights.Reads(name)) continue;
      for (const std::string& need : each.needs) graph[need], graph[each.name].insert(need);
    }
  }
  const std::string how = episode.Any({"of", "on", "all"}), root = episode.AnyName("s", kServices);
  Names shown;
  std::map<std::string, std::string> cycles;
  for (const auto& [name, needs] : graph) {
    const Names reached = Reachable(graph, name);
    if (how == "all" || name == root ||
        (graph.contains(root) && how == "of" && Reachable(graph, root).contains(name)) ||
        (how == "on" && reached.contains(root)))
      shown.insert(name);
    const auto first = absl::c_find_if(reached, [&, &self = name](const std::string& other) {
      return Reachable(graph, other).contains(self);
    });
    cycles[name] = first == reached.end() ? "" : *first;
  }
  JsonList list;
  std::string nodes[2], arrows[2];  // as dot and as Mermaid
  const auto place = [&](const std::string& name) {
    return std::distance(shown.begin(), shown.find(name));
  };
  for (const std::string& name : shown) {
    Names needs = graph[name];
    std::erase_if(needs, [&](const std::string& need) { return !shown.contains(need); });
    const bool is_there = registered.contains(name);
    list.push_back(Make(R"({"Service":"$0","Registered":$1,"DependsOn":$2,"Cycle":"$3"})", name,
                        is_there, ToText(ListOf(needs)), cycles[name]));
    absl::StrAppend(&nodes[0], "  \"", name, is_there ? "\";\n" : "\" [style=dashed];\n");
    absl::StrAppend(&nodes[1], "  s", place(name), "[\"", name,
                    is_there ? "\"]\n" : "\"]:::missing\n");
    for (const std::string& need : needs) {
      const bool bold = !cycles[name].empty() && cycles[name] == cycles[need];
      absl::StrAppend(&arrows[0], "  \"", name, "\" -> \"", need,
                      bold ? "\" [penwidth=3];\n" : "\";\n");
      absl::StrAppend(&arrows[1], "  s", place(name), bold ? " ==> s" : " --> s", place(need),
                      "\n");
    }
  }
  const std::string target =
      absl::StrCat("/v1/catalog/dependencies?", how == "all" ? "format=json" : how + "=" + root);
  episode.Expect(episode.Own(episode.Get(target).json, "/Service"), list);
  if (how == "all") return;
  episode.Get(target + "&format=dot", {200, nodes[0] + arrows[0] + "}"});
  episode.Get(target + "&format=mermaid", {200, nodes[1] + arrows[1]});
}

void CheckQueries(Episode& episode, const Catalog& catalog, const Rights& rights) {
  // A template takes the service from the rest of the name.
  const std::string asked = episode.AnyName("s", kServices);
  std::string name = episode.AnyName("q", 2);
  if (episode.OneIn(2)) name += asked;
  const Query* query = nullptr;
  for (const auto& [id, each] : catalog.queries) {
    if (each.is_template ? absl::StartsWith(name, each.name) : name == each.name) query = &each;
  }
  if (query != nullptr && query->is_template && query->name == name) return;
  const Reply reply = episode.Get(absl::StrCat("/v1/query/", name, "/execute"),
                                  query == nullptr ? Want{404, "Query not found"} : Want{});
  if (query == nullptr) return;
  const std::string service = query->is_template ? asked : query->service;
  std::vector<std::string> found;
  for (const auto& [node_name, node] : catalog.nodes) {
    for (const auto& [id, each] : node.instances) {
      if (Finds(*query, service, node, each) && rights.Reads(node_name) && rights.Reads(each.name))
        found.push_back(node_name + " " + id);
    }
  }
  episode.Expect(reply.json, Make(R"({"Service":"$0","Datacenter":"dc1","Failovers":0})", service));
  episode.Expect(SortedPairs(At(reply.json, "/Nodes"), "/Node/Node", "/Service/ID"), Sorted(found));
}

// Other episodes count, too, so it is compared with lists of the same index.
void CheckUsage(Episode& episode) {
  const Reply usage = episode.Get("/v1/operator/usage");
  const Json nodes = episode.Get("/v1/catalog/nodes").json;
  const Json names = episode.Get("/v1/catalog/services").json;
  size_t instances = 0, proxies = 0, native = 0, billable = 0;
  for (size_t n = 0; nodes.is_array() && n < nodes.get_array().size(); ++n) {
    const Json node = episode.Get("/v1/catalog/node-services/" + TextAt(nodes.at(n), "/Node")).json;
    if (!At(node, "/Services").is_array()) continue;
    for (const Json& each : node.at("Services").get_array()) {
      ++instances;
      proxies += At(each, "/Kind") == "connect-proxy";
      native += At(each, "/Connect/Native") == true;
      billable += TextAt(each, "/Kind").empty() && At(each, "/Service") != "consul";
    }
  }
  if (episode.Get("/v1/operator/usage").index != usage.index || !episode.alive()) return;
  episode.Require(nodes.is_array() && names.is_object(), "the lists are malformed");
  if (!episode.alive()) return;
  episode.Expect(usage.json,
                 Make(R"({"Index":$0,"KnownLeader":true,"Usage":{"dc1":{"Nodes":$1,"Services":$2,)"
                      R"("ServiceInstances":$3,"BillableServiceInstances":$4,)"
                      R"("ConnectServiceInstances":{"connect-proxy":$5,"connect-native":$6}}}})",
                      usage.index, nodes.get_array().size(), names.get_object().size(), instances,
                      billable, proxies, native));
}

void CheckLimits(Episode& episode) {
  const std::string node = episode.Name("limits", 0);
  const auto service = [&](const std::string& members) {
    return absl::Substitute(R"("Address":"192.0.2.9","Service":{"Service":"x$0",$1})", node,
                            members);
  };
  const auto meta = [&](size_t pairs, size_t key, size_t value) {
    std::string members =
        absl::StrCat("\"", std::string(key, 'k'), "\":\"", std::string(value, 'v'), "\"");
    for (size_t i = 1; i < pairs; ++i) absl::StrAppend(&members, ",\"_-", i, "\":\"\"");
    return service("\"Meta\":{" + members + "}");
  };
  const auto check = [](const char* members) {
    return absl::Substitute(R"("SkipNodeUpdate":true,"Check":{$0})", members);
  };
  const std::pair<std::string, Want> cases[] = {
      {service(R"("Port":65535)"), {}},
      {service(R"("Port":65536)"), {500, "Invalid port"}},
      {service(R"("Port":"80")"), {400, "Service.Port"}},
      {service(absl::Substitute(R"("Address":"$0")", episode.Any({"0.0.0.0", "::", "[::]"}))),
       {500, "Invalid service address"}},
      {service(R"("Kind":"connect-proxy","Port":1)"), {500, "DestinationServiceName"}},
      {service(R"("Kind":"connect-proxy","Proxy":{"DestinationServiceName":"x"})"),
       {500, "Port or SocketPath"}},
      {service(
           R"("Kind":"connect-proxy","SocketPath":"/s","Proxy":{"DestinationServiceName":"x"})"),
       {}},
      {meta(64, 128, 512), {}},
      {meta(65, 1, 1), {500, "more than 64"}},
      {meta(1, 129, 1), {500, "Key is too long"}},
      {meta(1, 1, 513), {500, "Value is too long"}},
      {meta(1, 0, 1), {500, "blank"}},
      {service(R"("Meta":{"consul-a":""})"), {500, "reserved"}},
      {service(R"("Meta":{"a b":""})"), {500, "invalid characters"}},
      {R"("Address":"a","Service":{"ID":"x"})", {500, "Must provide service name"}},
      {R"("Address":"")", {500, "Must provide address"}},
      {R"("Address":"a","ID":"x")", {500, "Bad node ID"}},
      {R"("Address":"a","PeerName":"x")", {400, "peering"}},
      {R"("Address":"a","Datacenter":"nowhere")", {500, "No path to datacenter"}},
      {R"("Address":"a","Datacenter":"DC1")", {}},
      {R"("Address":"a","Adress":"a")", {400, "Adress"}},
      {check(R"("Name":"c","Status":"unknown")"), {}},
      {check(R"("Name":"c","Status":"odd")"), {500, "invalid check status"}},
      {check(R"("Name":"c","Node":"other")"), {500, "doesn't match"}},
      {check(R"("Status":"passing")"), {500, "Missing check id"}}};
  for (int i = 0; i < 10; ++i) {
    const auto& [members, want] = cases[episode.Below(std::size(cases))];
    episode.Put("/v1/catalog/register", Make(R"({"Node":"$0",$1})", node, members), want);
  }
  episode.Put("/v1/catalog/register", Make(R"({"Node":"$0",$1,"Check":{"Name":"d","Definition":)"
                                           R"({"TCP":"a:1","Interval":5000000000}}})",
                                           node, service(R"("Weights":{"Passing":65536})")));
  episode.Expect(episode.Get("/v1/catalog/service/x" + node).json,
                 Make(R"([{"ServiceWeights":{"Passing":1,"Warning":1}}])"));
  episode.Expect(
      episode.Get(absl::StrCat("/v1/health/node/", node, "?filter=CheckID==d")).json,
      Make(R"([{"Status":"critical","Type":"tcp","Definition":{"TCP":"a:1","Interval":"5s"}}])"));
  episode.Put("/v1/catalog/register", Make(R"({"Address":"a"})"), {500, "Must provide node"});
  episode.Put("/v1/catalog/deregister", Make("{}"), {500, "Must provide node"});
  episode.Get(episode.Any({"/v1/catalog/service/", "/v1/catalog/node/", "/v1/health/service/",
                           "/v1/health/checks/", "/v1/health/node/", "/v1/health/state/",
                           "/v1/health/explain/"}),
              {400, "Missing"});
  episode.Expect(At(episode.Get("/v1/catalog/datacenters").json, "/0"), "dc1");
  episode.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", node));
}

}  // namespace konsul::workloads::catalog_model
