// The results that the catalog's model predicts for its blocking queries.
#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/http/uri.h"
#include "sim/workloads/catalog_model.h"

namespace konsul::workloads::catalog_model {
namespace {

class Views {
 public:
  Views(const Episode& episode, const Catalog& catalog, const Rights& rights, env::Random random)
      : episode_(episode),
        catalog_(catalog),
        rights_(rights),
        random_(random),
        service_(episode.Name("s", random_.Below(kServices))),
        node_(episode.Name("n", random_.Below(kNodes))) {}

  View Draw() {
    constexpr View (Views::* kAll[])() = {
        &Views::Nodes,        &Views::ServiceNames,  &Views::Instances, &Views::Instances,
        &Views::NodeServices, &Views::ServiceChecks, &Views::Checks,    &Views::Targets};
    View view = (this->*kAll[random_.Below(std::size(kAll))])();
    view.target = http::BuildTarget(view.target, parameters_);
    return view;
  }

 private:
  bool OneIn(uint64_t n) { return random_.Chance(1, n); }
  // Names are case-insensitive.
  std::string AnyCase(const std::string& name) {
    return OneIn(4) ? absl::AsciiStrToUpper(name) : name;
  }
  // Adds the parameter to one query in three. Returns `value` then, and otherwise "".
  std::string Maybe(const char* name, absl::string_view format, const std::string& value) {
    if (!OneIn(3)) return "";
    parameters_.push_back({name, absl::Substitute(format, value)});
    return value;
  }
  std::string AnyOf(const char* kind) { return absl::StrCat(kind, random_.Below(2)); }
  static bool Fits(const std::string& wanted, const std::string& value) {
    return wanted.empty() || wanted == value;
  }
  std::function<Json(const Json&)> Own(const char* pointer) const {
    return [&episode = episode_, pointer](const Json& all) { return episode.Own(all, pointer); };
  }

  // The visible nodes that `node-meta` selects, in the order that `near` asks for.
  std::vector<const Node*> DrawNodes(bool may_sort) {
    const std::string rack = Maybe("node-meta", "rack:$0", AnyOf("r"));
    std::vector<const Node*> nodes;
    for (const auto& [name, node] : catalog_.nodes) {
      if (Fits(rack, node.rack) && rights_.Reads(name)) nodes.push_back(&node);
    }
    const Node* from = may_sort ? catalog_.FindNode(Maybe("near", "$0", node_)) : nullptr;
    if (from == nullptr || !from->position) return nodes;
    const auto distance = [from](const Node* node) {
      if (!node->position) return UINT64_MAX;
      return std::max(*node->position, *from->position) -
             std::min(*node->position, *from->position);
    };
    absl::c_stable_sort(nodes, [&](auto* a, auto* b) { return distance(a) < distance(b); });
    return nodes;
  }

  View Nodes() {
    const std::string address = Maybe("filter", R"(Address == "$0")", AnyOf("192.0.2."));
    JsonList list;
    for (const Node* node : DrawNodes(true)) {
      if (Fits(address, node->address)) list.push_back(ToJson(*node));
    }
    return {"/v1/catalog/nodes", list, Own("/Node")};
  }

  View ServiceNames() {
    const std::string address = Maybe("filter", R"(ServiceAddress == "$0")", AnyOf("198.51.100."));
    std::vector<const Node*> nodes = DrawNodes(false);
    if (parameters_.empty()) {  // then hidden nodes count, too
      nodes.clear();
      for (const auto& [name, node] : catalog_.nodes) nodes.push_back(&node);
    }
    std::map<std::string, std::set<std::string>> tags;
    for (const Node* node : nodes) {
      for (const auto& [id, each] : node->instances) {
        if (rights_.Reads(each.name) && Fits(address, each.address))
          tags[each.name].insert(each.tags.begin(), each.tags.end());
      }
    }
    boost::json::object all;
    for (const auto& [name, its] : tags) all[name] = ListOf(its);
    return {"/v1/catalog/services", Exactly(all), [&episode = episode_](const Json& names) {
              if (!names.is_object()) return Json("no object");
              boost::json::object own;
              for (const auto& [name, its] : names.get_object()) {
                if (name.starts_with(episode.prefix())) own[name] = its;
              }
              return Json(own);
            }};
  }

  using Visit = absl::FunctionRef<void(const Node&, const Instance&)>;
  void DrawInstances(bool connect, bool health, bool may_sort, Visit visit) {
    const std::string tags[] = {Maybe("tag", "$0", AnyOf("t")), Maybe("tag", "$0", AnyOf("t"))};
    const bool passing = health && !Maybe("passing", "$0", "true").empty();
    const std::string address =
        Maybe("filter", health ? R"(Service.Address == "$0")" : R"(ServiceAddress == "$0")",
              AnyOf("198.51.100."));
    const auto passes = [](const Check& check) { return check.status == "passing"; };
    for (const Node* node : DrawNodes(may_sort)) {
      for (const auto& [id, each] : node->instances) {
        const bool named = connect
                               ? each.proxy_of == service_ || (each.native && each.name == service_)
                               : each.name == service_;
        const auto has = [&its = each.tags](const std::string& tag) {
          return tag.empty() || its.contains(tag);
        };
        if (named && rights_.Reads(each.name) && absl::c_all_of(tags, has) &&
            Fits(address, each.address) &&
            (!passing || absl::c_all_of(node->ChecksOf(each), passes)))
          visit(*node, each);
      }
    }
  }

  View Instances() {
    const bool connect = OneIn(3), health = OneIn(2);
    JsonList list;
    DrawInstances(connect, health, true, [&](const Node& node, const Instance& each) {
      JsonList checks;
      for (const Check& check : node.ChecksOf(each)) checks.push_back(ToJson(node, check));
      list.push_back(
          health ? Make(R"({"Node":$0,"Service":$1,"Checks":$2})", ToText(ToJson(node)),
                        ToText(ToJson(each)), ToText(checks))
                 : Make(R"({"Node":"$0","ID":"$1","Address":"$2","NodeMeta":{"rack":"$3"},)"
                        R"("ServiceID":"$4","ServiceName":"$5","ServiceAddress":"$6",)"
                        R"("ServicePort":$7,"ServiceTags":$8,"ServiceWeights":{"Passing":$9}})",
                        node.name, node.id, node.address, node.rack, each.id, each.name,
                        each.address, each.port, ToText(ListOf(each.tags)), each.weight));
    });
    return {absl::StrCat(health ? "/v1/health/" : "/v1/catalog/", connect ? "connect/" : "service/",
                         AnyCase(service_)),
            list};
  }

  View Targets() {
    parameters_.push_back({"service", service_});
    JsonList list;
    DrawInstances(false, true, false, [&](const Node& node, const Instance& each) {
      std::string health = "passing";
      for (const Check& check : node.ChecksOf(each)) {
        if (check.status != "passing" && health != "critical") health = check.status;
      }
      list.push_back(Make(
          R"({"targets":["$0:$1"],"labels":{"__meta_consul_address":"$2",)"
          R"("__meta_consul_dc":"dc1","__meta_consul_health":"$3","__meta_consul_node":"$4",)"
          R"("__meta_consul_metadata_rack":"$5","__meta_consul_service":"$6",)"
          R"("__meta_consul_service_id":"$7","__meta_consul_service_port":"$1",)"
          R"("__meta_consul_tagged_address_wan":"$2","__meta_consul_tags":",$8,",)"
          R"("__meta_consul_service_address":"$9"}})",
          each.address.empty() ? node.address : each.address, each.port, node.address, health,
          node.name, node.rack, each.name, each.id, absl::StrJoin(each.tags, ","), each.address));
      list.back().at("labels").as_object()["__meta_consul_service_metadata_depends_on"] =
          absl::StrJoin(each.needs, ", ");
    });
    return {"/v1/discovery/prometheus", list};
  }

  View NodeServices() {
    const bool as_list = OneIn(2), by_id = OneIn(3);
    const std::string tag = Maybe("filter", R"("$0" in Tags)", AnyOf("t"));
    const Node* node = catalog_.FindNode(node_);
    const std::string name = AnyCase(node_);
    View view{absl::StrCat(as_list ? "/v1/catalog/node-services/" : "/v1/catalog/node/",
                           by_id && node != nullptr && !node->id.empty() ? node->id : name)};
    if (node == nullptr || !rights_.Reads(node_)) {
      if (as_list) view.expected = Make(R"({"Node":null,"Services":null})");
      return view;
    }
    JsonList list;
    boost::json::object map;
    for (const auto& [id, each] : node->instances) {
      if (rights_.Reads(each.name) && (tag.empty() || each.tags.contains(tag)))
        list.push_back(map[id] = ToJson(each));
    }
    view.expected = Make(R"({"Node":$0,"Services":$1})", ToText(ToJson(*node)),
                         ToText(as_list ? Json(list) : Exactly(map)));
    return view;
  }

  View ServiceChecks() {
    const std::string status = Maybe("filter", R"(Status == "$0")", "passing");
    JsonList list;
    for (const Node* node : DrawNodes(true)) {
      for (const auto& [id, each] : node->instances) {
        if (each.name != service_ || !rights_.Reads(service_)) continue;
        for (const Check& check : node->ChecksOf(each)) {
          if (!check.instance.empty() && Fits(status, check.status))
            list.push_back(ToJson(*node, check));
        }
      }
    }
    return {"/v1/health/checks/" + AnyCase(service_), list};
  }

  View Checks() {
    constexpr const char* kStates[] = {"any", "passing", "warning", "critical"};
    const bool of_node = OneIn(2);
    const std::string state = of_node ? "any" : kStates[random_.Below(std::size(kStates))];
    const std::string output = Maybe("filter", R"(Output == "$0")", AnyOf("o"));
    std::vector<const Node*> nodes;
    if (!of_node) nodes = DrawNodes(true);
    if (of_node && catalog_.nodes.contains(node_) && rights_.Reads(node_))
      nodes = {catalog_.FindNode(node_)};
    JsonList list;
    for (const Node* node : nodes) {
      for (const auto& [id, check] : node->checks) {
        if ((state == "any" || check.status == state) && Fits(output, check.output) &&
            (check.instance.empty() || rights_.Reads(node->instances.at(check.instance).name)))
          list.push_back(ToJson(*node, check));
      }
    }
    return {of_node ? "/v1/health/node/" + AnyCase(node_) : "/v1/health/state/" + state, list,
            Own("/Node")};
  }

  const Episode& episode_;
  const Catalog& catalog_;
  const Rights& rights_;
  env::Random random_;
  const std::string service_, node_;
  std::vector<http::QueryParameter> parameters_;
};

}  // namespace

View DrawView(const Episode& episode, const Catalog& catalog, const Rights& rights,
              env::Random random) {
  return Views(episode, catalog, rights, random).Draw();
}

}  // namespace konsul::workloads::catalog_model
