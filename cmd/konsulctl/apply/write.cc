// Makes the changes of a plan. A record is written before its object and deleted after it, so the
// next run finds whatever a crash left.
#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/apply/cluster.h"
#include "cmd/konsulctl/json.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/mesh/config/fields.h"

namespace konsul::ctl::apply {
namespace {

// A transaction takes 128 operations and 512 KiB of JSON. Larger values are written alone.
constexpr size_t kBatchOperationsMax = 128, kBatchBytesMax = 500 << 10;
constexpr size_t kBatchedValueMax = 256 << 10;

int Rank(const Change& change) {
  const bool stays = change.value.has_value();
  switch (change.id.type) {
    case Type::kPolicy:  // a namespace may link to those of the default one
      if (change.id.scope.name_space == kDefault) return stays ? 0 : 102;
      return stays ? 2 : 100;
    case Type::kNamespace:
      return stays ? 1 : 101;
    case Type::kSchema:
      return 3;
    case Type::kKey:
      return stays ? 4 : 91;
    case Type::kService:
      return stays ? 5 : 90;
    case Type::kAlertRule:
    case Type::kWatch:
    case Type::kEdgeNode:
    case Type::kDeviceType:
      return stays ? 6 : 89;
    case Type::kRemedy:
    case Type::kDevice:
      return stays ? 7 : 88;
    case Type::kFirmware:
      return stays ? 8 : 87;
    case Type::kConfig:
      break;
  }
  int position = 0;
  for (const mesh::KindFields& each : mesh::Kinds()) {
    if (change.id.name.starts_with(absl::StrCat(each.kind, "/"))) break;
    ++position;
  }
  return stays ? 10 + position : 80 - position;
}

// Marks the nodes that apply or the Kubernetes operator created.
json::object CreatedNodeMeta() { return {{"external-node", "true"}, {"managed-by", "konsul"}}; }

absl::Status Stale() { return absl::AbortedError("it was changed after the plan was made"); }

json::object RecordOperation(const Change& change) {
  const std::string key = RecordKey(change.id);
  const uint64_t index = change.live.record_index;
  if (change.record.empty()) {
    return KeyOperation(index == 0 ? "check-not-exists" : "delete-cas", key, index);
  }
  if (change.record == change.live.record) return KeyOperation("check-index", key, index);
  return KeyOperation("cas", key, index, change.record);
}

class Writer {
 public:
  Writer(Cluster& cluster, client::Host& host) : cluster_(cluster), host_(host) {}

  // Adds a change of a key to the current transaction.
  absl::Status Batch(const Change& change) {
    json::array operations;
    if (!change.unowned) operations.push_back(RecordOperation(change));
    const uint64_t index = Number(change.live.raw, "ModifyIndex");
    if (change.Writes()) {
      operations.push_back(change.value ? KeyOperation("cas", change.id.name, index,
                                                       Text(*change.value, "Value"),
                                                       Number(*change.value, "Flags"))
                                        : KeyOperation("delete-cas", change.id.name, index));
    }
    const size_t bytes = json::serialize(operations).size();
    if (change.id.scope != scope_ || bytes_ + bytes > kBatchBytesMax ||
        batch_.size() + operations.size() > kBatchOperationsMax) {
      KONSUL_RETURN_IF_ERROR(Flush());
    }
    scope_ = change.id.scope;
    bytes_ += bytes;
    for (json::value& each : operations) batch_.push_back(std::move(each));
    return absl::OkStatus();
  }

  absl::Status Flush() {
    bytes_ = 0;
    if (batch_.empty()) return absl::OkStatus();
    return cluster_.Commit(scope_, std::exchange(batch_, {}));
  }

  absl::Status One(const Change& change) {
    return Annotate(WithRecord(change), "cannot " + Describe(change));
  }

 private:
  absl::Status WithRecord(const Change& change) {
    const Id& id = change.id;
    // Namespaces, and deletions of policies, have no check-and-set; this is their only guard.
    KONSUL_ASSIGN_OR_RETURN(std::vector<Live> now, cluster_.Read({id}));
    if (now[0].record != change.live.record || !Same(now[0].value, change.live.value)) {
      return Stale();
    }
    if (change.Writes() && !now[0].obstacle.empty()) return Stale();
    if (id.type == Type::kEdgeNode && !change.value) KONSUL_RETURN_IF_ERROR(RequireNoDevices(id));
    const Change fresh = {id, std::move(now[0]), change.value, change.record};
    if (!fresh.record.empty() && fresh.record != fresh.live.record) {
      KONSUL_RETURN_IF_ERROR(cluster_.Commit(id.scope, RecordOperation(fresh)));
    }
    const absl::Status written = fresh.Writes() ? Write(fresh) : absl::OkStatus();
    if (!written.ok()) {
      if (fresh.live.record.empty() && !change.unowned)
        Unclaim(fresh, absl::IsUnavailable(written)).IgnoreError();
      return written;
    }
    if (id.type == Type::kService && !fresh.value) KONSUL_RETURN_IF_ERROR(RemoveEmptyNode(id));
    return fresh.record.empty() && !change.unowned
               ? cluster_.Commit(id.scope, RecordOperation(fresh))
               : absl::OkStatus();
  }

  // Deleting an edge node would delete the devices that are retained or have registered themselves.
  absl::Status RequireNoDevices(const Id& id) {
    KONSUL_ASSIGN_OR_RETURN(const auto devices,
                            cluster_.List(id.scope, "/v1/edge/devices", {{"node", id.name}}));
    if (devices.empty()) return absl::OkStatus();
    return absl::FailedPreconditionError(
        absl::StrCat("it still has the device ", Text(devices[0], "Name"),
                     "; `konsulctl edge delete` deletes a node with all its devices"));
  }

  // After a failed write, so that an object that someone else created is not pruned later. If
  // the write `may_arrive` yet, its object must not be left without an owner.
  absl::Status Unclaim(const Change& change, bool may_arrive) {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Live> now, cluster_.Read({change.id}));
    if (Same(now[0].value, change.value) || now[0].record != change.record ||
        (may_arrive && !now[0].value))
      return absl::OkStatus();
    return cluster_.Commit(change.id.scope,
                           KeyOperation("delete-cas", RecordKey(change.id), now[0].record_index));
  }

  absl::Status Write(const Change& change) {
    const Id id = InApi(change.id);
    const json::object& raw = change.live.raw;
    const std::string index = absl::StrCat(Number(raw, "ModifyIndex"));
    Api::Question request = {.method = change.value ? "PUT" : "DELETE"};
    json::object body = change.value.value_or(json::object());
    switch (id.type) {
      case Type::kService:
        return WriteInstance(change);
      case Type::kKey:
        request.path = "/v1/kv/" + id.name;
        request.query = {{"cas", index}, {"flags", absl::StrCat(Number(body, "Flags"))}};
        request.body = Text(body, "Value");
        break;
      case Type::kSchema:
        // The plan has checked the values that the prefix will have once the keys are written.
        request.path = "/v1/schema";
        request.query = {{"prefix", id.name}, {"cas", absl::StrCat(Number(raw, "Version"))}};
        if (change.value) request.query.push_back({"force", ""});
        request.body = json::serialize(At(body, "Schema"));
        break;
      case Type::kConfig:
        request.path = change.value ? "/v1/config" : "/v1/config/" + id.name;
        request.query = {{"cas", index}};
        request.body = json::serialize(body);
        break;
      case Type::kAlertRule:
      case Type::kWatch:
      case Type::kRemedy:
      case Type::kEdgeNode:
      case Type::kDeviceType:
      case Type::kDevice:
      case Type::kFirmware:
        request.path = PlainKindOf(id.type)->path + id.name;
        request.query = {{"cas", index}};
        request.body = json::serialize(body);
        break;
      case Type::kPolicy:
        request.path = raw.empty() ? "/v1/acl/policy" : "/v1/acl/policy/" + Text(raw, "ID");
        if (change.value && !raw.empty()) request.query = {{"if-hash", Text(raw, "Hash")}};
        request.body = json::serialize(body);
        break;
      case Type::kNamespace: {
        std::string content;
        if (!change.value) {
          KONSUL_ASSIGN_OR_RETURN(content, ContentOf(id));
        }
        if (!content.empty()) {
          host_.PrintError(EscapeControls(absl::StrCat("Released, but did not delete, ",
                                                       Describe(id), ": it still has ", content)));
          return absl::OkStatus();
        }
        request.path = raw.empty() ? "/v1/namespace" : "/v1/namespace/" + id.name;
        request.body = NamespaceBody(id.name, std::move(body));
      }
    }
    if (!change.value) request.body.clear();
    KONSUL_ASSIGN_OR_RETURN(const json::value done, cluster_.Call(id.scope, std::move(request)));
    return done == false ? Stale() : absl::OkStatus();
  }

  static std::string NamespaceBody(const std::string& name, json::object body) {
    json::object acls;
    for (const char* links : {"PolicyDefaults", "RoleDefaults"}) {
      json::array& list = acls[links].emplace_array();
      for (const json::value& each : ArrayAt(body, links)) {
        list.push_back(json::object{{"Name", TextOf(each)}});
      }
      body.erase(links);
    }
    body["ACLs"] = std::move(acls);
    body["Name"] = name;
    return json::serialize(body);
  }

  // The datacenters that the KV rules and the DR pair name.
  absl::StatusOr<json::array> Partners(const Scope& scope) {
    json::array names;
    KONSUL_ASSIGN_OR_RETURN(const auto rules, cluster_.List(scope, "/v1/operator/replication/kv"));
    for (const json::object& rule : rules) {
      absl::c_copy(ArrayAt(rule, "Datacenters"), std::back_inserter(names));
    }
    KONSUL_ASSIGN_OR_RETURN(const json::value status,
                            cluster_.Call(scope, {.path = "/v1/operator/replication"}));
    if (!status.is_object()) return NotUnderstood();
    for (const char* role : {"Primary", "Standby", "Witness"}) {
      const std::string name = Text(ObjectAt(status.get_object(), "DR"), role);
      if (!name.empty()) names.emplace_back(name);
    }
    return names;
  }

  // Something that deleting the namespace would destroy in any datacenter; empty if nothing.
  absl::StatusOr<std::string> ContentOf(const Id& id) {
    KONSUL_ASSIGN_OR_RETURN(const json::value datacenters,
                            cluster_.Call(id.scope, {.path = "/v1/catalog/datacenters"}));
    if (!datacenters.is_array()) return NotUnderstood();
    // One that has left the WAN pool would delete its data when it returns.
    KONSUL_ASSIGN_OR_RETURN(const json::array partners, Partners(id.scope));
    for (const json::value& each : partners) {
      if (!absl::c_linear_search(datacenters.get_array(), each)) {
        return absl::StrCat("unknown content in ", TextOf(each), ", which is not in the WAN pool");
      }
    }
    for (const json::value& each : datacenters.get_array()) {
      const Scope scope = {TextOf(each), id.name};
      KONSUL_ASSIGN_OR_RETURN(const json::value usage,
                              cluster_.Call({scope.datacenter, kDefault},
                                            {.path = "/v1/namespace/" + id.name + "/usage"}));
      if (!usage.is_object()) continue;
      for (const char* what : {"Keys", "Instances", "Sessions", "Bytes"}) {
        const uint64_t count = Number(usage.get_object(), what);
        if (count > 0) return absl::StrCat(what, ": ", count, " in ", scope.datacenter);
      }
      for (const std::string path :
           {"schemas", "acl/tokens", "acl/roles", "acl/auth-methods", "acl/policies", "alert/rules",
            "anomaly/watches", "remediation/policies", "edge/nodes", "edge/types", "config/"}) {
        KONSUL_ASSIGN_OR_RETURN(const auto list, cluster_.List(scope, "/v1/" + path));
        for (const json::object& object : list) {
          if (path == "alert/rules" && Number(object, "ModifyIndex") == 0) continue;
          if (path != "acl/policies" || !IsBuiltinPolicy(Text(object, "Name"))) {
            return absl::StrCat(path, " in ", scope.datacenter);
          }
        }
      }
    }
    return "";
  }

  absl::Status WriteInstance(const Change& change) {
    const Id& id = change.id;
    if (change.live.lacks_node) {
      const json::object node = {{"Node", NodeOf(id)},
                                 {"Address", Text(*change.value, "Address")},
                                 {"NodeMeta", CreatedNodeMeta()},
                                 {"SkipNodeUpdate", true}};
      const Api::Question request = {
          .method = "PUT", .path = "/v1/catalog/register", .body = json::serialize(node)};
      KONSUL_RETURN_IF_ERROR(cluster_.Call(id.scope, request).status());
    }
    // Keeps the fields that a ServiceEntry does not have, such as weights.
    json::object row = change.live.raw;
    for (const auto& member : change.value.value_or(json::object())) {
      row[member.key()] = member.value();
    }
    json::object operation;
    operation["Service"] = json::object{
        {"Verb", change.value ? "cas" : "delete-cas"}, {"Node", NodeOf(id)}, {"Service", row}};
    return cluster_.Commit(id.scope, std::move(operation));
  }

  // Leaves the node unless it was created for a ServiceEntry, and the token can see that it has no
  // instance, check or session in any namespace or network segment, and can remove it.
  absl::Status RemoveEmptyNode(const Id& id) {
    const absl::Status status = [&]() -> absl::Status {
      KONSUL_ASSIGN_OR_RETURN(const json::value view,
                              cluster_.Call(id.scope, {.path = "/v1/segments/self"}));
      if (!view.is_object() || Bool(view.get_object(), "Restricted")) return absl::OkStatus();
      KONSUL_ASSIGN_OR_RETURN(const Lines namespaces, cluster_.Namespaces(id.scope.datacenter));
      for (const std::string& name : namespaces) {
        const Scope scope = {id.scope.datacenter, name};
        KONSUL_ASSIGN_OR_RETURN(
            const json::value found,
            cluster_.Call(scope, {.path = "/v1/catalog/node-services/" + NodeOf(id)}));
        if (!found.is_object() || !ArrayAt(found.get_object(), "Services").empty() ||
            ObjectAt(ObjectAt(found.get_object(), "Node"), "Meta") != CreatedNodeMeta()) {
          return absl::OkStatus();
        }
        for (const char* path : {"/v1/health/node/", "/v1/session/node/"}) {
          KONSUL_ASSIGN_OR_RETURN(const auto list, cluster_.List(scope, path + NodeOf(id)));
          if (!list.empty()) return absl::OkStatus();
        }
      }
      return cluster_
          .Call({id.scope.datacenter, kDefault},
                {.method = "PUT",
                 .path = "/v1/catalog/deregister",
                 .body = json::serialize(json::object{{"Node", NodeOf(id)}})})
          .status();
    }();
    return absl::IsPermissionDenied(status) ? absl::OkStatus() : status;
  }

  Cluster& cluster_;
  client::Host& host_;
  Scope scope_;  // of `batch_`
  json::array batch_;
  size_t bytes_ = 0;
};

}  // namespace

void Sort(std::vector<Change>& changes) {
  absl::c_stable_sort(changes, [](const Change& a, const Change& b) { return Rank(a) < Rank(b); });
}

absl::Status Execute(Cluster& cluster, client::Host& host, std::vector<Change> changes,
                     bool interruptible) {
  Sort(changes);
  Writer writer(cluster, host);
  // Config entries constrain each other, so that no fixed order suits every change. One that is
  // refused is tried again after the others, for as long as any of them succeeds.
  std::vector<const Change*> refused;
  const auto retry = [&] {
    absl::Status status;
    for (size_t before = SIZE_MAX; refused.size() < before;) {
      before = refused.size();
      status = absl::OkStatus();
      std::erase_if(refused, [&](const Change* change) {
        const absl::Status written = writer.One(*change);
        status.Update(written);
        return written.ok();
      });
    }
    return status;
  };
  for (const Change& change : changes) {
    if (interruptible) KONSUL_RETURN_IF_ERROR(Pause(cluster.env(), host, Duration()));
    if (change.id.type != Type::kConfig) KONSUL_RETURN_IF_ERROR(retry());
    if (change.id.type == Type::kKey &&
        (!change.value || At(*change.value, "Value").get_string().size() <= kBatchedValueMax)) {
      KONSUL_RETURN_IF_ERROR(writer.Batch(change));
      continue;
    }
    KONSUL_RETURN_IF_ERROR(writer.Flush());
    const absl::Status written = writer.One(change);
    if (change.id.type == Type::kConfig && absl::IsUnknown(written)) {
      refused.push_back(&change);
    } else {
      KONSUL_RETURN_IF_ERROR(written);
    }
  }
  KONSUL_RETURN_IF_ERROR(retry());
  return writer.Flush();
}

}  // namespace konsul::ctl::apply
