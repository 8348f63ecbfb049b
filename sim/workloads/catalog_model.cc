#include "sim/workloads/catalog_model.h"

#include "absl/strings/str_join.h"

namespace konsul::workloads::catalog_model {
namespace {

template <typename Map>
const typename Map::mapped_type* Find(const Map& map, const std::string& key) {
  const auto it = map.find(key);
  return it == map.end() ? nullptr : &it->second;
}

}  // namespace

std::vector<Check> Node::ChecksOf(const Instance& instance) const {
  std::vector<Check> found;
  for (const std::string& owner : {std::string(), instance.id}) {
    for (const auto& [id, check] : checks) {
      if (check.instance == owner) found.push_back(check);
    }
  }
  return found;
}

bool Node::IsAlive() const {
  const Check* check = Find(checks, "serfHealth");
  return check != nullptr && check->status != "critical";
}

const Node* Catalog::FindNode(const std::string& name) const { return Find(nodes, name); }

const Node* Catalog::FindNodeById(const std::string& id) const {
  for (const auto& [name, node] : nodes) {
    if (!id.empty() && node.id == id) return &node;
  }
  return nullptr;
}

const Instance* Catalog::FindInstance(const std::string& node, const std::string& id) const {
  return nodes.contains(node) ? Find(nodes.at(node).instances, id) : nullptr;
}

const Check* Catalog::FindCheck(const std::string& node, const std::string& id) const {
  return nodes.contains(node) ? Find(nodes.at(node).checks, id) : nullptr;
}

bool Catalog::Store(const NodeRow& row) {
  const Node* before = FindNode(row.name);
  if (before != nullptr && *before == row) return true;
  if (!row.id.empty() && (before == nullptr || before->id != row.id)) {
    const Node* renamed = FindNodeById(row.id);
    if (before != nullptr && before->IsAlive() && (renamed != nullptr || !before->id.empty()))
      return false;
    if (renamed != nullptr) RemoveNode(std::string(renamed->name));
  }
  static_cast<NodeRow&>(nodes[row.name]) = row;
  ++versions[row.name];
  return true;
}

void Catalog::Store(const std::string& node, const Instance& instance) {
  const Instance* before = FindInstance(node, instance.id);
  if (before != nullptr && *before == instance) return;
  const bool moves = before != nullptr && before->name != instance.name;
  if (moves) history.push_back({node, instance.id, before->name, "", "deregistered"});
  if (moves || before == nullptr)
    history.push_back({node, instance.id, instance.name, "", "registered"});
  nodes.at(node).instances[instance.id] = instance;
  ++versions[node + instance.id];
}

void Catalog::Store(const std::string& node, const Check& check) {
  const Check* before = FindCheck(node, check.id);
  const Instance* owner = FindInstance(node, check.instance);
  if (before == nullptr || before->status != check.status || before->instance != check.instance)
    history.push_back({node, check.instance, owner ? owner->name : "", check.id, check.status});
  nodes.at(node).checks[check.id] = check;
  InvalidateSessions();
}

void Catalog::RemoveNode(const std::string& name) {
  if (!nodes.contains(name)) return;
  for (const auto& [id, instance] : nodes.at(name).instances)
    history.push_back({name, id, instance.name, "", "deregistered"});
  nodes.erase(name);
  InvalidateSessions();
}

void Catalog::RemoveInstance(const std::string& node, const std::string& id) {
  const Instance* instance = FindInstance(node, id);
  if (instance == nullptr) return;
  history.push_back({node, id, instance->name, "", "deregistered"});
  std::erase_if(nodes.at(node).checks,
                [&](const auto& each) { return each.second.instance == id; });
  nodes.at(node).instances.erase(id);
  InvalidateSessions();
}

void Catalog::RemoveCheck(const std::string& node, const std::string& id) {
  const Check* check = FindCheck(node, id);
  if (check == nullptr) return;
  const Instance* owner = FindInstance(node, check->instance);
  history.push_back({node, check->instance, owner ? owner->name : "", id, "deregistered"});
  nodes.at(node).checks.erase(id);
  InvalidateSessions();
}

void Catalog::InvalidateSessions() {
  std::erase_if(sessions, [this](const auto& each) {
    const auto& [node, id] = each.second;
    const Check* check = FindCheck(node, id);
    return !nodes.contains(node) || (!id.empty() && (!check || check->status == "critical"));
  });
  std::erase_if(queries, [this](const auto& each) {
    return !each.second.session.empty() && !sessions.contains(each.second.session);
  });
}

Json ToJson(const NodeRow& node) {
  return Make(R"({"Node":"$0","ID":"$1","Address":"$2","TaggedAddresses":{"wan":"$2"},)"
              R"("Meta":{"rack":"$3"}})",
              node.name, node.id, node.address, node.rack);
}

Json ToJson(const Instance& instance) {
  Json json =
      Make(R"({"ID":"$0","Service":"$1","Address":"$2","Port":$3,"Tags":$4,)"
           R"("Weights":{"Passing":$5,"Warning":1},"Meta":{"depends-on":"$6"},)"
           R"("TaggedAddresses":{"wan":{"Address":"$0","Port":$3}}})",
           instance.id, instance.name, instance.address, instance.port,
           ToText(ListOf(instance.tags)), instance.weight, absl::StrJoin(instance.needs, ", "));
  if (instance.native) json.as_object()["Connect"] = Make(R"({"Native":true})");
  if (instance.proxy_of.empty()) return json;
  json.as_object()["Kind"] = "connect-proxy";
  json.as_object()["Proxy"] = Make(R"({"DestinationServiceName":"$0"})", instance.proxy_of);
  return json;
}

Json ToJson(const Node& node, const Check& check) {
  const Instance* owner = Find(node.instances, check.instance);
  return Make(R"({"Node":"$0","CheckID":"$1","Status":"$2","Output":"$3","ServiceID":"$4",)"
              R"("ServiceName":"$5","ServiceTags":$6})",
              node.name, check.id, check.status, check.output, check.instance,
              owner ? owner->name : "", owner ? ToText(ListOf(owner->tags)) : "[]");
}

}  // namespace konsul::workloads::catalog_model
