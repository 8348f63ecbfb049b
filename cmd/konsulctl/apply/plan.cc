#include "cmd/konsulctl/apply/plan.h"

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"
#include "core/jsonschema/schema.h"

namespace konsul::ctl::apply {
namespace {

std::string OwnerText(const Owner& owner) { return "konsulctl/" + owner.name; }
std::string InventoryKey(const Owner& owner) {
  return absl::StrCat(kOwners, "scopes/", owner.name);
}

// Empty for text that is not a JSON object.
json::object ObjectIn(const std::string& text) {
  return ParseObject(text).value_or(json::object());
}

json::object InventoryOf(const Plan& plan) {
  return plan.inventory.value ? ObjectIn(Text(*plan.inventory.value, "Value")) : json::object();
}

class Planner {
 public:
  Planner(Cluster& cluster, const Owner& owner) : cluster_(cluster), owner_(owner) {}

  absl::StatusOr<Plan> Run(const Desired& desired) {
    KONSUL_RETURN_IF_ERROR(Locate(desired));
    KONSUL_ASSIGN_OR_RETURN(plan_.inventory,
                            cluster_.ReadKey(cluster_.home(), InventoryKey(owner_)));
    const json::object inventory = InventoryOf(plan_);
    for (const json::object& each : Objects(inventory, "Scopes")) {
      plan_.listed.insert({Text(each, "Datacenter"), Text(each, "Namespace")});
    }
    for (const auto& [id, wanted] : desired_.objects) plan_.wanted.insert(id.scope);
    std::set<Scope> scopes = plan_.listed;
    scopes.insert(plan_.wanted.begin(), plan_.wanted.end());
    for (const Scope& scope : scopes) KONSUL_RETURN_IF_ERROR(PlanScope(scope));
    // Two directories of the same name, or two environments, must not change each other's objects.
    const auto is_owned = [&](const Change& change) {
      return Text(ObjectIn(change.live.record), "Owner") == OwnerText(owner_);
    };
    if (!owner_.named && Text(inventory, "Source") != owner_.source &&
        absl::c_any_of(plan_.changes, is_owned)) {
      Lines& lines = owner_.previews ? plan_.warnings : problems_;
      lines.push_back(absl::StrCat(
          owner_.source, " would change or prune objects of the owner ", JsonString(owner_.name),
          ", which was last applied from another source (",
          inventory.empty() ? "in another datacenter or namespace" : Text(inventory, "Source"),
          "); pass -owner=", owner_.name, " to do so, or another -owner for separate files"));
    }
    KONSUL_RETURN_IF_ERROR(Refusal(problems_));
    Sort(plan_.changes);
    return std::move(plan_);
  }

 private:
  // A replicated object is one object, so it has one record: in the primary datacenter.
  absl::Status Locate(const Desired& desired) {
    for (const auto& [named, wanted] : desired.objects) {
      Id id = named;
      if (IsGlobal(id.type)) {
        KONSUL_ASSIGN_OR_RETURN(id.scope.datacenter, cluster_.PrimaryOf(named.scope.datacenter));
      }
      const auto [first, is_new] = desired_.objects.emplace(id, wanted);
      if (is_new) continue;
      problems_.push_back(absl::StrCat(wanted.where, ": ", Describe(id), " is also defined at ",
                                       first->second.where));
    }
    return absl::OkStatus();
  }

  // The home of the run that claimed an object. Runs of one owner with different homes have
  // different objects in mind, so each prunes only its own.
  static std::string HomeOf(const json::object& record, const Scope& scope) {
    return record.contains("Home") ? Text(record, "Home") : Describe(scope);
  }

  std::string RecordOf(const Id& id, bool retain, const std::string& home) const {
    json::object record = {{"Owner", OwnerText(owner_)}, {"Name", id.name}};
    if (home != Describe(id.scope)) record["Home"] = home;
    if (retain) record["Retain"] = true;
    return json::serialize(record);
  }

  // Whether the files have the object in any datacenter.
  bool IsWantedAnywhere(Id id) const {
    return absl::c_any_of(plan_.wanted, [&](const Scope& scope) {
      id.scope.datacenter = scope.datacenter;
      return desired_.objects.contains(id);
    });
  }

  absl::Status PlanScope(const Scope& scope) {
    std::set<Id> known;
    for (const auto& [id, wanted] : desired_.objects) {
      if (id.scope == scope) known.insert(id);
    }
    const auto keys = cluster_.List(scope, absl::StrCat("/v1/kv/", kOwners), {{"recurse", ""}});
    const bool exists = !absl::IsNotFound(keys.status());
    if (exists) {
      KONSUL_RETURN_IF_ERROR(keys.status());
      for (const json::object& key : *keys) {
        AddIfOwned(scope, key, known);
        plan_.has_undo |= scope == cluster_.home() &&
                          Text(key, "Key").starts_with(Journal::FolderOf(owner_.name));
      }
    } else if (!known.empty() &&
               !IsWantedAnywhere({{"", kDefault}, Type::kNamespace, scope.name_space})) {
      problems_.push_back(absl::StrCat(desired_.objects.at(*known.begin()).where,
                                       ": the namespace ", JsonString(scope.name_space),
                                       " does not exist; add a Namespace resource"));
    }
    const std::vector<Id> ids(known.begin(), known.end());
    std::vector<Live> lives(ids.size());
    if (exists) {
      KONSUL_ASSIGN_OR_RETURN(lives, cluster_.Read(ids));
    }
    std::vector<Change> changes;
    for (size_t i = 0; i < ids.size(); ++i) {
      Change change = {ids[i], std::move(lives[i])};
      change.value = change.live.value;
      change.record = change.live.record;
      KONSUL_RETURN_IF_ERROR(Decide(change));
      if (change.Writes() || change.record != change.live.record) {
        changes.push_back(std::move(change));
      }
    }
    KONSUL_RETURN_IF_ERROR(CheckSchemas(scope, exists, changes));
    absl::c_move(changes, std::back_inserter(plan_.changes));
    return absl::OkStatus();
  }

  void AddIfOwned(const Scope& scope, const json::object& key, std::set<Id>& ids) const {
    std::string text;
    if (!absl::Base64Unescape(Text(key, "Value"), &text)) return;
    const json::object record = ObjectIn(text);
    if (Text(record, "Owner") != OwnerText(owner_) || HomeOf(record, scope) != home_) return;
    for (size_t type = 0; type < std::size(kTypeNames); ++type) {
      if (!Text(key, "Key").starts_with(absl::StrCat(kOwners, kTypeNames[type], "/"))) continue;
      const Id id = {scope, static_cast<Type>(type), Text(record, "Name")};
      if (id.type != Type::kService || NodeOf(id) != id.name) ids.insert(id);
    }
  }

  // After a promotion, the records of replicated objects move to the new primary.
  absl::StatusOr<bool> OwnedInFormerPrimary(const Id& id) {
    if (!IsGlobal(id.type)) return false;
    for (const Scope& scope : plan_.listed) {
      if (scope == id.scope || scope.name_space != id.scope.name_space) continue;
      KONSUL_ASSIGN_OR_RETURN(const std::string primary, cluster_.PrimaryOf(scope.datacenter));
      if (primary != id.scope.datacenter) continue;
      KONSUL_ASSIGN_OR_RETURN(const Live key, cluster_.ReadKey(scope, RecordKey(id)));
      if (key.value && Text(ObjectIn(Text(*key.value, "Value")), "Owner") == OwnerText(owner_)) {
        return true;
      }
    }
    return false;
  }

  // A template has no files that could release its objects, so files may take them over. Only a
  // template's owner is its own source.
  absl::StatusOr<bool> IsAdoptable(const Scope& scope, const std::string& owner) {
    const Owner other = {.name = std::string(absl::StripPrefix(owner, "konsulctl/"))};
    const bool has_files = !owner_.source.empty() && owner_.source != owner_.name;
    if (OwnerText(other) != owner || !has_files) return false;
    KONSUL_ASSIGN_OR_RETURN(const Live inventory, cluster_.ReadKey(scope, InventoryKey(other)));
    return inventory.value &&
           Text(ObjectIn(Text(*inventory.value, "Value")), "Source") == other.name;
  }

  absl::Status Decide(Change& change) {
    const Id& id = change.id;
    const Live& live = change.live;
    const json::object record = ObjectIn(live.record);
    const bool owned = Text(record, "Owner") == OwnerText(owner_);
    const std::string home = owned ? HomeOf(record, id.scope) : home_;
    const auto found = desired_.objects.find(id);
    if (found == desired_.objects.end()) {
      if (!owned || home != home_) return absl::OkStatus();
      change.record.clear();
      // A record in a former primary does not show who owns the object now.
      std::string primary = id.scope.datacenter;
      if (IsGlobal(id.type)) {
        KONSUL_ASSIGN_OR_RETURN(primary, cluster_.PrimaryOf(id.scope.datacenter));
      }
      const bool stays = Bool(record, "Retain") || !live.obstacle.empty() ||
                         primary != id.scope.datacenter ||
                         (id.type == Type::kNamespace && id.name == kDefault);
      if (!stays) change.value.reset();
      return absl::OkStatus();
    }
    std::string conflict = live.obstacle;
    if (live.record_index != 0 && !owned) {
      const std::string other = Text(record, "Owner");
      KONSUL_ASSIGN_OR_RETURN(const bool adoptable, IsAdoptable(id.scope, other));
      if (!adoptable) {
        conflict = absl::StrCat("it is owned by ", JsonString(other),
                                "; have that owner release it, or delete the key ", RecordKey(id));
      } else if (!owner_.adopts) {
        conflict = "`konsulctl new` created it; pass -adopt to take it over";
      }
    } else if (conflict.empty() && !owned && live.value && !owner_.adopts) {
      KONSUL_ASSIGN_OR_RETURN(const bool moved, OwnedInFormerPrimary(id));
      if (!moved) conflict = "it exists and has no owner; pass -adopt to take it over";
    }
    if (!conflict.empty()) {
      problems_.push_back(absl::StrCat(found->second.where, ": ", Describe(id), ": ", conflict));
      return absl::OkStatus();
    }
    change.value = found->second.value;
    change.record = RecordOf(id, found->second.retain, home);
    return absl::OkStatus();
  }

  // Checks the values that are written against the schemas that will be in force, and the values
  // that stay against the schemas that are written.
  absl::Status CheckSchemas(const Scope& scope, bool exists, const std::vector<Change>& changes) {
    std::map<std::string, json::value> schemas;
    std::map<std::string, const Change*> keys;
    std::set<std::string> written;
    for (const Change& change : changes) {
      if (change.id.type == Type::kKey && change.Writes()) keys[change.id.name] = &change;
    }
    if (exists && !keys.empty()) {
      // Not List: a schema that the token cannot read is left to the server.
      KONSUL_ASSIGN_OR_RETURN(const auto reply, cluster_.Send(scope, {.path = "/v1/schemas"}));
      if (reply.status != 200 && reply.status != 404) return UnexpectedReply(reply);
      for (const json::value& each : ParseArray(reply.body).value_or(json::array())) {
        if (!each.is_object()) return NotUnderstood();
        KONSUL_ASSIGN_OR_RETURN(schemas[Text(each.get_object(), "Prefix")],
                                jsonschema::Parse(Text(each.get_object(), "Schema")));
      }
    }
    for (const Change& change : changes) {
      if (change.id.type != Type::kSchema || !change.Writes()) continue;
      schemas.erase(change.id.name);
      if (!change.value) continue;
      schemas[change.id.name] = At(*change.value, "Schema");
      written.insert(change.id.name);
    }
    for (const auto& [prefix, document] : schemas) {
      KONSUL_ASSIGN_OR_RETURN(const auto schema, jsonschema::Schema::Compile(document));
      for (auto it = keys.lower_bound(prefix); it != keys.end() && it->first.starts_with(prefix);
           ++it) {
        const Change& change = *it->second;
        if (change.value) Check(schema, prefix, change.id, Text(*change.value, "Value"));
      }
      // Otherwise a broad schema would keep every owner from writing, or removing that schema.
      const Id id = {scope, Type::kSchema, prefix};
      if (written.contains(prefix) && RecordKey(id).starts_with(prefix)) {
        Check(schema, prefix, {scope, Type::kKey, RecordKey(id)}, RecordOf(id, false, home_));
      }
      if (!exists || !written.contains(prefix)) continue;
      KONSUL_ASSIGN_OR_RETURN(const auto stored, cluster_.Tree(scope, prefix));
      for (const KvPair& pair : stored) {
        if (!keys.contains(pair.key))
          Check(schema, prefix, {scope, Type::kKey, pair.key}, pair.value);
      }
    }
    return absl::OkStatus();
  }

  void Check(const jsonschema::Schema& schema, const std::string& prefix, const Id& key,
             const std::string& value) {
    if (value.empty() && key.name.ends_with('/')) return;  // a folder
    const auto violations = schema.ValidateText(value, {.violations = 1});
    if (violations.ok() && violations->empty()) return;
    auto found = desired_.objects.find(key);
    if (found == desired_.objects.end()) {
      found = desired_.objects.find({key.scope, Type::kSchema, prefix});
    }
    std::string why(violations.status().message());
    if (violations.ok()) {
      const jsonschema::Violation& first = violations->front();
      why = absl::StrCat(first.pointer, first.pointer.empty() ? "" : ": ", first.message);
    }
    problems_.push_back(absl::StrCat(found->second.where, ": ", Describe(key),
                                     " does not satisfy the schema for ", JsonString(prefix), ": ",
                                     why));
  }

  Cluster& cluster_;
  const Owner& owner_;
  const std::string home_ = Describe(cluster_.home());
  Desired desired_;
  Plan plan_;
  Lines problems_;
};

// `stored` is the inventory as last read or written.
absl::Status SaveInventory(Cluster& cluster, const Owner& owner, const std::set<Scope>& scopes,
                           Live& stored) {
  json::array list;
  for (const Scope& scope : scopes) {
    list.push_back(json::object{{"Datacenter", scope.datacenter}, {"Namespace", scope.name_space}});
  }
  const std::string text =
      json::serialize(json::object{{"Source", owner.source}, {"Scopes", list}});
  if (stored.value && Text(*stored.value, "Value") == text) return absl::OkStatus();
  const Scope& home = cluster.home();
  const std::string key = InventoryKey(owner);
  KONSUL_RETURN_IF_ERROR(
      cluster.Commit(home, KeyOperation("cas", key, Number(stored.raw, "ModifyIndex"), text)));
  KONSUL_ASSIGN_OR_RETURN(stored, cluster.ReadKey(home, key));
  if (stored.value && Text(*stored.value, "Value") == text) return absl::OkStatus();
  return absl::AbortedError("another run of the same owner is in progress");
}

}  // namespace

absl::StatusOr<Plan> MakePlan(Cluster& cluster, const Owner& owner, const Desired& desired) {
  return Planner(cluster, owner).Run(desired);
}

absl::StatusOr<std::vector<Change>> UnownedChanges(Cluster& cluster, const Desired& desired) {
  // `apply` refuses this name, so it owns nothing.
  KONSUL_ASSIGN_OR_RETURN(
      Plan plan, MakePlan(cluster, {.name = ".none", .named = true, .adopts = true}, desired));
  std::erase_if(plan.changes, [](const Change& each) { return !each.Writes() || !each.value; });
  for (Change& each : plan.changes) {
    each.record.clear();
    each.unowned = true;
  }
  return std::move(plan.changes);
}

absl::Status Apply(Cluster& cluster, client::Host& host, const Owner& owner, const Plan& plan,
                   const Rollout* rollout, bool& rolled_back) {
  const bool records = !plan.changes.empty() || plan.listed != plan.wanted;
  Live inventory = plan.inventory;
  std::set<Scope> scopes = plan.listed;
  scopes.insert(plan.wanted.begin(), plan.wanted.end());
  if (records) KONSUL_RETURN_IF_ERROR(SaveInventory(cluster, owner, scopes, inventory));
  if (rollout == nullptr) KONSUL_RETURN_IF_ERROR(Execute(cluster, host, plan.changes));
  KONSUL_ASSIGN_OR_RETURN(Journal journal, Journal::Read(cluster, owner.name));
  if (rollout != nullptr) {
    KONSUL_RETURN_IF_ERROR(RollOut(cluster, host, *rollout, plan.changes, journal, rolled_back));
  } else if (journal.unfinished() || plan.has_undo) {
    // The cluster matches the files now, so nothing is left of an unfinished rollout.
    KONSUL_RETURN_IF_ERROR(journal.Clear());
  }
  return records ? SaveInventory(cluster, owner, plan.wanted, inventory) : absl::OkStatus();
}

}  // namespace konsul::ctl::apply
