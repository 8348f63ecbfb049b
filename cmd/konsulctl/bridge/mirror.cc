#include "cmd/konsulctl/bridge/mirror.h"

#include <algorithm>
#include <boost/json.hpp>
#include <initializer_list>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/external_meta.h"
#include "core/base/mutation.h"
#include "core/catalog/stale.h"
#include "core/migration/names.h"

namespace konsul::ctl::bridge {
namespace {

namespace json = boost::json;
using record::JsonView;
using Items = NodeState::Items;

// The marks: in the metadata of nodes and services, and at the end of a check's notes.
using migration::kMirrorMeta;
std::string NoteOf(Origin origin) { return absl::StrCat("(mirrored from ", NameOf(origin), ")"); }

constexpr char kAgentCheck[] = "serfHealth";
constexpr char kServerService[] = "consul";

// Without empty members, which one cluster may omit and the other one return.
json::object Select(JsonView item, std::initializer_list<const char*> members) {
  json::object selected;
  for (const char* member : members) {
    if (!item[member].IsEmpty()) selected[member] = item[member].Value();
  }
  return selected;
}

json::object NodeMembers(JsonView node) {
  json::object members = Select(node, {"Node", "Address", "TaggedAddresses"});
  json::object meta = node["Meta"].Object();
  meta.erase(catalog::kStaleSinceMeta);  // the leader sets and removes it
  members["Meta"] = std::move(meta);
  return members;
}

json::object ServiceMembers(JsonView service) {
  return Select(service, {"ID", "Service", "Tags", "Address", "TaggedAddresses", "Meta", "Port",
                          "Weights", "EnableTagOverride"});
}

// Without the definition: only the original cluster runs the check.
json::object CheckMembers(JsonView check) {
  return Select(check, {"CheckID", "Name", "Status", "Notes", "Output", "ServiceID"});
}

json::object MirrorOfNode(Origin origin, JsonView node) {
  json::object mirror = NodeMembers(node);
  json::object& meta = mirror["Meta"].as_object();
  // These would make programs of the other cluster probe the node, or rely on it.
  for (const char* key : {"external-probe", agent::kExternalRunnerMeta, agent::kSyncLockMeta,
                          agent::kCriticalWhenStaleMeta}) {
    meta.erase(key);
  }
  meta[kMirrorMeta] = absl::AsciiStrToLower(NameOf(origin));
  // Konsul marks the node as stale while no bridge is active.
  if (origin == Origin::kConsul)
    meta[agent::kSyncLockMeta] = absl::StrCat("default/", migration::kBridgeLock);
  return mirror;
}

json::object MirrorOfService(Origin origin, JsonView service) {
  json::object mirror = ServiceMembers(service);
  json::object meta = service["Meta"].Object();
  meta[kMirrorMeta] = absl::AsciiStrToLower(NameOf(origin));
  meta.emplace("external-source", absl::AsciiStrToLower(NameOf(origin)));
  mirror["Meta"] = std::move(meta);
  return mirror;
}

json::object MirrorOfCheck(Origin origin, JsonView check) {
  json::object mirror = CheckMembers(check);
  if (check["CheckID"].TextView() == kAgentCheck)
    mirror["CheckID"] = migration::kMirroredAgentCheck;
  const absl::string_view notes = check["Notes"].TextView();
  mirror["Notes"] = absl::StrCat(notes, notes.empty() ? "" : " ", NoteOf(origin));
  return mirror;
}

// Clients must not find the other cluster's servers. Its proxies and gateways trust another CA.
bool IsShared(JsonView service) {
  return !IsMirrored(service) && service["ID"].TextView() != kServerService &&
         service["Kind"].IsEmpty();
}

JsonView Find(const Items& items, const std::string& id) {
  const auto found = items.find(id);
  return found == items.end() ? JsonView() : JsonView(found->second);
}

// Servers are never evicted, and neither is another machine of the same name.
bool HasMoved(const NodeState& to, const NodeState& from) {
  return to.HasLiveAgent() && from.HasAgent() && !from.HasLiveAgent() && !from.IsServer() &&
         JsonView(to.node)["Address"].TextView() == JsonView(from.node)["Address"].TextView();
}

class Planner {
 public:
  Planner(Origin origin, const NodeState& original, const NodeState& copy)
      : origin_(origin), original_(original), copy_(copy) {}

  Plan Run() && {
    // An agent would remove whatever it has not registered itself.
    const bool is_wanted = original_.IsOwn() && !copy_.HasAgent();
    if (is_wanted) {
      ChooseItems();
      PutNode();
      PutItems();
    } else if (original_.IsOwn()) {
      PlanForAgent();
    }
    DeleteOthers("Service", copy_.services, services_);
    DeleteOthers("Check", copy_.checks, checks_);
    plan_.deletes_node = !is_wanted && copy_.exists() && !copy_.IsOwn();
    if (plan_.deletes_node) ChangeIfUnchanged("delete", "Node", JsonView(copy_.node), {});
    return std::move(plan_);
  }

 private:
  using Mirrors = std::map<std::string, json::object>;  // by ID

  void PlanForAgent() {
    plan_.evicts_agent = HasMoved(original_, copy_);
    const bool is_hidden =
        original_.HasOwnServices() && (original_.HasLiveAgent() || !original_.HasAgent());
    if (plan_.evicts_agent || !is_hidden) return;
    plan_.conflicts.push_back(
        absl::StrCat("it is not mirrored from ", NameOf(origin_),
                     ", because an agent of the other cluster has its name. Rename one of them, "
                     "or remove that agent with `force-leave -prune`"));
  }

  // Whether the other cluster has an item of its own with this ID.
  bool IsTaken(absl::string_view kind, const std::string& id, JsonView present, bool is_equal) {
    if (!present || IsMirrored(present)) return false;
    if (!is_equal && origin_ == Origin::kConsul) {
      plan_.conflicts.push_back(absl::StrCat(
          kind, " ", id, " is registered in both clusters, and differs. Deregister it in one"));
    }
    return true;
  }

  void ChooseItems() {
    for (const auto& [id, value] : original_.services) {
      const JsonView service(value), present = Find(copy_.services, id);
      if (!IsShared(service)) continue;
      if (!IsTaken("service", id, present, ServiceMembers(service) == ServiceMembers(present)))
        services_[id] = MirrorOfService(origin_, service);
    }
    for (const auto& [id, value] : original_.checks) {
      const JsonView check(value), present = Find(copy_.checks, id);
      if (IsMirrored(check)) continue;
      if (IsTaken("check", id, present, check["Status"].Value() == present["Status"].Value()))
        continue;
      const std::string service = check["ServiceID"].Text();
      if (!service.empty() && !services_.contains(service)) continue;
      json::object mirror = MirrorOfCheck(origin_, check);
      // Load balancers such as Fabio look for a failed agent only under its usual check ID.
      if (!service.empty() &&
          Find(original_.checks, kAgentCheck)["Status"].TextView() == "critical") {
        mirror["Status"] = "critical";
        mirror["Output"] = "The agent of this node has failed";
      }
      checks_[JsonView(mirror, "CheckID").Text()] = mirror;
    }
  }

  void PutNode() {
    node_ = MirrorOfNode(origin_, JsonView(original_.node));
    const JsonView present(copy_.node);
    plan_.creates_node = !present;
    if (IsMirrored(present) && NodeMembers(present) != node_)
      ChangeIfUnchanged("update", "Node", present, node_);
  }

  // The node's own checks come first, and each service comes together with its checks.
  void PutItems() {
    std::map<std::string, json::array> changed;  // checks, by the ID of their service
    for (const auto& [id, check] : checks_) {
      const JsonView present = Find(copy_.checks, id);
      if (present && mutation::On(Mutation::kBridgeMissesHealth)) continue;
      if (CheckMembers(present) != check)
        changed[JsonView(check, "ServiceID").Text()].push_back(check);
    }
    if (plan_.creates_node || changed.contains(""))
      Register(!plan_.creates_node, "node", {{"Checks", changed[""]}});
    plan_.node_writes = plan_.writes.size();
    for (const auto& [id, service] : services_) {
      const JsonView present = Find(copy_.services, id);
      if (ServiceMembers(present) == service && !changed.contains(id)) continue;
      Register(bool(present), "service " + id, {{"Service", service}, {"Checks", changed[id]}});
    }
  }

  // An agent may have taken the node over since it was read, so its metadata is not replaced.
  void Register(bool is_update, std::string subject, json::object body) {
    for (const auto& [key, value] : node_) body[key == "Meta" ? "NodeMeta" : key] = value;
    body["SkipNodeUpdate"] = true;
    plan_.writes.push_back({is_update ? "update" : "create", std::move(subject),
                            "/v1/catalog/register", std::move(body)});
  }

  // The checks of a service that is deleted go with it.
  void DeleteOthers(const char* kind, const Items& present, const Mirrors& wanted) {
    for (const auto& [id, value] : present) {
      const JsonView item(value);
      const std::string service = item["ServiceID"].Text();
      const bool is_gone =
          IsMirrored(Find(copy_.services, service)) && !services_.contains(service);
      if (!IsMirrored(item) || wanted.contains(id) || is_gone) continue;
      ChangeIfUnchanged("delete", kind, item, Select(item, {"ID", "Service", "CheckID"}));
    }
  }

  void ChangeIfUnchanged(absl::string_view action, const std::string& kind, JsonView present,
                         json::object members) {
    const std::string id = JsonView(members, kind == "Check" ? "CheckID" : "ID").Text();
    json::object operation = {{"Verb", action == "delete" ? "delete-cas" : "cas"}};
    (kind == "Service" ? operation : members)["Node"] = copy_.name();
    members["ModifyIndex"] = present["ModifyIndex"].Unsigned();
    operation[kind] = std::move(members);
    plan_.writes.push_back({std::string(action),
                            absl::StrCat(absl::AsciiStrToLower(kind), id.empty() ? "" : " ", id),
                            "/v1/txn", json::array(1, json::object{{kind, std::move(operation)}})});
  }

  const Origin origin_;
  const NodeState &original_, &copy_;
  json::object node_;
  Mirrors services_, checks_;
  Plan plan_;
};

}  // namespace

bool NodeState::HasAgent() const {
  return checks.contains(kAgentCheck) || membership != Membership::kNone;
}

bool NodeState::HasLiveAgent() const {
  const JsonView check = Find(checks, kAgentCheck);
  return check ? check["Status"].TextView() == "passing" : membership == Membership::kAlive;
}

bool NodeState::IsOwn() const {
  const auto is_own = [](const auto& each) { return !IsMirrored(JsonView(each.second)); };
  return exists() && (!IsMirrored(JsonView(node)) || std::ranges::any_of(services, is_own) ||
                      std::ranges::any_of(checks, is_own));
}

bool NodeState::HasOwnServices() const {
  return std::ranges::any_of(services,
                             [](const auto& each) { return IsShared(JsonView(each.second)); });
}

bool NodeState::IsFromAgent() const {
  return !IsMirrored(JsonView(node)) && JsonView(node)["Meta"]["consul-network-segment"];
}

bool NodeState::IsServer() const { return services.contains(kServerService); }

bool IsMirrored(JsonView item) {
  const absl::string_view notes = item["Notes"].TextView();
  return bool(item["Meta"][kMirrorMeta]) || absl::EndsWith(notes, NoteOf(Origin::kConsul)) ||
         absl::EndsWith(notes, NoteOf(Origin::kKonsul));
}

absl::string_view NameOf(Origin origin) { return origin == Origin::kConsul ? "Consul" : "Konsul"; }

void PlanAgentCheck(const NodeState& in_consul, Plan& plan) {
  // The eviction also makes it count as leaving for a while.
  const bool has_returned =
      in_consul.membership == Membership::kAlive || in_consul.membership == Membership::kLeaving;
  if (!has_returned || in_consul.checks.contains(kAgentCheck)) return;
  const json::object check = {{"Node", in_consul.name()},
                              {"CheckID", kAgentCheck},
                              {"Name", "Serf Health Status"},
                              {"Status", "passing"},
                              {"Output", "Agent alive and reachable"}};
  const json::object only_if_missing = {{"Verb", "cas"}, {"Check", check}};
  plan.writes.push_back({"create", absl::StrCat("check ", kAgentCheck), "/v1/txn",
                         json::array(1, json::object{{"Check", only_if_missing}})});
}

Plan PlanMirror(Origin origin, const NodeState& original, const NodeState& copy) {
  return Planner(origin, original, copy).Run();
}

}  // namespace konsul::ctl::bridge
