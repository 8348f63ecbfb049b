#include "core/eureka/applications.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/catalog/history.h"
#include "core/catalog/instances.h"
#include "core/eureka/instance.h"
#include "core/state/rows.h"
#include "core/state/watch_index.h"

namespace konsul::eureka {

namespace json = boost::json;

absl::StatusOr<Recent> Recent::Read(const state::ReadTxn& txn, WallTime now,
                                    const api::Caller& caller) {
  KONSUL_ASSIGN_OR_RETURN(const auto changes, catalog::FindRecent(txn, Duration(now.ns) - kRecent));
  Recent recent{.since = Index(changes.before)};
  size_t gone = 0;
  absl::Status status;
  txn.Scan(state::Table::kHistory, changes.first, [&](absl::string_view, absl::string_view row) {
    const auto change = record::Decode<catalog::HealthChange>(row);
    status = change.status();
    if (!status.ok()) return false;
    if (!change->check.empty() || change->status != catalog::kDeregistered) return true;
    if (!caller.Sees(api::Resource::kService, change->service) ||
        !caller.Sees(api::Resource::kNode, change->node))
      return true;
    auto& ids = recent.gone[absl::AsciiStrToUpper(change->service)];
    if (change->lease.empty()) ids[absl::StrCat(change->node, ":", change->service_id)] = *change;
    // Below feature level 1 nobody knows any more whether a client of Eureka had registered it.
    // Clients do not mind an id that they have never heard of.
    absl::string_view id = change->service_id;
    if (absl::ConsumePrefix(&id, ServiceIdOf(change->service, ""))) ids[std::string(id)] = *change;
    return ++gone < kGoneMax;
  });
  KONSUL_RETURN_IF_ERROR(status);
  return recent;
}

void Applications::Begin(record::JsonWriter& json) const {
  json.BeginObject();
  json.Key("applications");
  json.BeginObject();
  json.Add("versions__delta", absl::StrCat(version_.value));
  json.Key("application");
  json.BeginArray();
}

absl::Status Applications::Add(const state::ReadTxn& txn, const catalog::Instance& instance,
                               record::JsonWriter& json) {
  // Instances of one service may write its name in different cases.
  const std::string name = absl::AsciiStrToUpper(instance.service.name);
  if (name != read_) {
    read_ = name;
    leased_.clear();
    if (recent_) {
      state::WatchSet unwatched(false);
      KONSUL_ASSIGN_OR_RETURN(const Index changed,
                              catalog::WatchHealth(txn, unwatched, instance.service.name));
      new_ = changed > recent_->since;
    }
  }
  if (!Count(instance) || !new_) return absl::OkStatus();
  Open(name, json);
  json::object shown = Show(instance);
  if (recent_) {
    const auto gone = recent_->gone.find(name);
    const auto* id = shown["instanceId"].if_string();
    if (gone != recent_->gone.end() && id != nullptr) {
      gone->second.erase(std::string(*id));
      // A client that deletes by host and port must not lose the successor at the same place.
      for (auto& [other, change] : gone->second) {
        if (change.port == instance.service.port && shown["ipAddr"] == json::value(change.address))
          change = {};
      }
    }
    if (instance.service.create_index <= recent_->since.value) shown["actionType"] = "MODIFIED";
  }
  catalog::CopyJson(shown, json);
  return absl::OkStatus();
}

bool Applications::Count(const catalog::Instance& instance) {
  const std::string status = StatusOf(instance);
  if (IsLeased(instance)) {
    // Who has turned to another agent is there twice, for as long as the first one or its node is
    // remembered. Clients keep the last one that they read of each id.
    const auto [known, is_new] = leased_.emplace(instance.service.id, status);
    if (!is_new) {
      if (known->second == "UP") return false;
      const auto before = counts_.find(known->second);
      if (--before->second == 0) counts_.erase(before);
      known->second = status;
    }
  }
  ++counts_[status];
  return true;
}

void Applications::End(record::JsonWriter& json) {
  Close(json);
  while (recent_ && !recent_->gone.empty()) {
    Open(recent_->gone.begin()->first, json);
    Close(json);
  }
  json.EndArray();
  std::string hash;
  for (const auto& [status, count] : counts_) absl::StrAppend(&hash, status, "_", count, "_");
  json.Add("apps__hashcode", hash);
  json.EndObject();
  json.EndObject();
}

void Applications::Open(const std::string& name, record::JsonWriter& json) {
  if (name == open_) return;
  Close(json);
  open_ = name;
  json.BeginObject();
  json.Add("name", name);
  json.Key("instance");
  json.BeginArray();
}

void Applications::Close(record::JsonWriter& json) {
  if (open_.empty()) return;
  if (recent_) {
    for (const auto& [id, change] : recent_->gone[open_]) {
      // Java's client wants a host name in any case.
      json::object shown =
          Show({.service = {.name = absl::AsciiStrToLower(open_),
                            .address = change.address.empty() ? id : change.address,
                            .port = change.port},
                .checks = {{.id = LeaseOf(""), .notes = change.lease}}});
      shown["instanceId"] = id;
      shown["status"] = "DOWN";
      shown["actionType"] = "DELETED";
      catalog::CopyJson(shown, json);
    }
    recent_->gone.erase(open_);
  }
  json.EndArray();
  json.EndObject();
  open_.clear();
}

}  // namespace konsul::eureka
