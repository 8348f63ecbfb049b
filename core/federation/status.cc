// Reading the state of replication: docs/reference/api/replication.md.
#include "core/federation/status.h"

#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/list.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/federation/conflict_access.h"
#include "core/federation/feature.h"
#include "core/federation/runtime.h"
#include "core/record/json.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::federation {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

struct Report {
  Inflow inflow;
  Cursor cursor;
  int64_t lag = -1;
  WallTime succeeded;
  std::string error;
};

absl::StatusOr<std::vector<Report>> ReportsOf(api::Node& node, const Settings& settings,
                                              absl::string_view stream = "") {
  Runtime& runtime = Runtime::Of(node);
  std::vector<Report> all;
  for (const Inflow& inflow : InflowsOf(settings)) {
    if (!stream.empty() && inflow.stream != stream) continue;
    Report& report = all.emplace_back(Report{.inflow = inflow, .lag = runtime.Lag(inflow)});
    KONSUL_ASSIGN_OR_RETURN(report.cursor, CursorOf(*node.store.Read(), inflow));
    report.error = report.cursor.refusal;
    const Runtime::Peer* peer = runtime.PeerOf(inflow.source);
    if (peer == nullptr) continue;
    report.succeeded = peer->succeeded;
    if (!peer->status.ok() && !report.cursor.held)
      report.error = std::string(peer->status.message());
  }
  return all;
}

std::string TimeOf(WallTime time) {
  return time.ns == 0 ? "0001-01-01T00:00:00Z" : record::FormatRfc3339(time);
}

void Write(absl::string_view key, const std::vector<std::string>& texts, JsonWriter& json) {
  json.Key(key);
  json.BeginArray();
  for (const std::string& each : texts) json.String(each);
  json.EndArray();
}

void Write(absl::string_view key, const Role& role, JsonWriter& json) {
  json.Key(key);
  role.epoch == 0 ? json.Null() : record::WriteJson(role, json);
}

void Write(const Report& report, JsonWriter& json) {
  const Cursor& cursor = report.cursor;
  json.BeginObject();
  json.Add("Stream", report.inflow.stream);
  json.Add("Source", report.inflow.source);
  json.Add("State", cursor.held             ? "held"
                    : !report.error.empty() ? "failing"
                    : report.lag >= 0       ? "replicating"
                                            : "syncing");
  json.Add("ReplicatedIndex", cursor.complete ? cursor.index : 0);
  report.lag < 0 ? json.Add("LagMillis", -1.0) : json.Add("LagMillis", report.lag);
  json.Add("LastSuccess", TimeOf(report.succeeded));
  json.Add("LastError", report.error);
  json.Add("Verified", cursor.verified);
  json.Add("Repairs", cursor.repairs);
  Write("Skipped", cursor.skipped, json);
  json.EndObject();
}

absl::string_view RoleName(const Role& dr, const std::string& self) {
  if (dr.epoch == 0) return "none";
  if (dr.primary == self) return dr.pending ? "promoting" : "primary";
  if (dr.standby == self) return dr.pending ? "demoted" : "standby";
  return "witness";
}

// In Consul's form, whose LastError is a time.
Answer AclReplication(Call& call) {
  std::vector<Report> reports;
  if (call.node.replication != nullptr && call.node.access != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(reports,
                            ReportsOf(call.node, Runtime::Of(call.node).settings(), kAclStream));
  } else if (call.node.access == nullptr) {
    return http::Response::Text(401, "ACL support disabled");
  }
  const Report report = reports.empty() ? Report() : reports.front();
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Enabled", !reports.empty());
    json.Add("Running", !reports.empty() && !report.cursor.held);
    json.Add("SourceDatacenter", report.inflow.source);
    json.Add("ReplicationType", reports.empty() ? "" : "tokens");
    for (const char* key : {"ReplicatedIndex", "ReplicatedRoleIndex", "ReplicatedTokenIndex"})
      json.Add(key, report.cursor.complete ? report.cursor.index : 0);
    json.Add("LastSuccess", TimeOf(report.succeeded));
    json.Add("LastError",
             TimeOf(report.error.empty() ? WallTime() : call.node.env.clock.WallNow()));
    if (!report.error.empty()) json.Add("LastErrorMessage", report.error);
    json.EndObject();
  });
}

Answer ListRules(Call& call) {
  std::vector<Rule> rules;
  KONSUL_RETURN_IF_ERROR(
      api::Read(call, [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
        KONSUL_ASSIGN_OR_RETURN(Settings settings, SettingsOf(txn));
        rules = std::move(settings.rules);
        return Index();
      }));
  return api::RecordReply(call.request, rules);
}

absl::StatusOr<Index> NoIndex(const state::ReadTxn&, state::WatchSet&) { return Index(); }

Answer ListRoots(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, NoIndex));
  return api::ListReply(call, std::move(tables), api::AllRows<Root>(&api::AlwaysVisible));
}

absl::StatusOr<bool> IsVisible(const policy::Authorizer& rights, absl::string_view,
                               absl::string_view value) {
  KONSUL_ASSIGN_OR_RETURN(const Conflict conflict, record::Decode<Conflict>(value));
  return MayRead(rights, conflict);
}

Answer ListConflicts(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, NoIndex));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t dropped,
                          state::ReadMetaU64(*tables, kMetaConflictsDropped));
  const auto shown = [manages = call.caller.Allows(api::Resource::kAcl, "", api::Access::kWrite)](
                         const Conflict& each) { return manages || !NeedsAclWrite(each); };
  KONSUL_ASSIGN_OR_RETURN(
      http::Response response,
      api::ListReply(call, std::move(tables), api::AllRows<Conflict>(&IsVisible, shown)));
  response.headers.Set("X-Konsul-Conflicts-Dropped", absl::StrCat(dropped));
  return response;
}

Answer DeleteConflicts(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto until, api::ParseNumber(call.request, "until"));
  KONSUL_RETURN_IF_ERROR(
      api::ExecuteAsServer(call.node, Prune{.through = until.value_or(UINT64_MAX)}).status());
  return api::BoolReply(call.request, true);
}

}  // namespace

Answer ReplicationStatus(Call& call) {
  const Runtime* runtime = call.node.Find<Runtime>();
  if (runtime == nullptr) return absl::FailedPreconditionError("this node does not replicate");
  const Settings settings = runtime->settings();
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Report> reports, ReportsOf(call.node, settings));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Datacenter", call.node.options.datacenter);
    Write("Primary", settings.acl, json);
    Write("DR", settings.dr, json);
    json.Key("Streams");
    json.BeginArray();
    for (const Report& report : reports) Write(report, json);
    json.EndArray();
    Write("SplitBrain", runtime->SplitBrain(), json);
    json.Add("Conflicts", call.node.store.CountRows(Conflict::kTable));
    json.EndObject();
  });
}

Answer DrStatus(Call& call) {
  const Runtime* runtime = call.node.Find<Runtime>();
  if (runtime == nullptr) return absl::FailedPreconditionError("this node does not replicate");
  const std::string& self = call.node.options.datacenter;
  const Settings settings = runtime->settings();
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Report> reports,
                          ReportsOf(call.node, settings, kDrStream));
  uint64_t lost = 0;
  const api::FrozenTables tables(call.node.long_reads, call.node.store);
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Conflict>(
      tables, "", [&](const Conflict& each) { return lost += each.kind == "lost", true; }));
  KONSUL_RETURN_IF_ERROR(tables.status());
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Datacenter", self);
    json.Add("Role", RoleName(settings.dr, self));
    json.Add("Writable", !settings.dr.Pairs(self) ||
                             (settings.dr.IsLedBy(self) && runtime->HasLease(settings.dr)));
    Write("State", settings.dr, json);
    json.Key("Replication");
    reports.empty() ? json.Null() : Write(reports.front(), json);
    Write("SplitBrain", runtime->SplitBrain(), json);
    json.Add("LostWrites", lost);
    json.EndObject();
  });
}

api::Endpoints StatusEndpoints() {
  constexpr auto kNothing = api::Reads::kNothing, kConsistency = api::Reads::kConsistency;
  const api::Schema role = {"ReplicationRole", &record::Describe<Role>};
  return {
      {"GET", "/v1/acl/replication", "aclReplication", "Read the status of ACL replication.",
       api::kAnyone, &AclReplication},
      {"GET",
       "/v1/operator/replication",
       "replicationStatus",
       "Read the state and lag of each replication stream.",
       api::kOperatorRead,
       &ReplicationStatus,
       kNothing,
       {},
       {role}},
      {"GET",
       "/v1/operator/dr",
       "drStatus",
       "Read this datacenter's disaster recovery role.",
       api::kOperatorRead,
       &DrStatus,
       kNothing,
       {},
       {role}},
      {"GET",
       "/v1/operator/replication/kv",
       "replicationRuleList",
       "List the replicated KV prefixes.",
       api::kOperatorRead,
       &ListRules,
       kConsistency,
       {},
       {{"ReplicationRule", &record::Describe<Rule>}}},
      {"GET",
       "/v1/operator/replication/roots",
       "replicationRootList",
       "List the CA certificates of the primary datacenter.",
       api::kOperatorRead,
       &ListRoots,
       kConsistency,
       {},
       {{"ReplicationRoot", &record::Describe<Root>}}},
      {"GET",
       "/v1/operator/replication/conflicts",
       "replicationConflictList",
       "List writes that lost a conflict or were lost in a failover.",
       api::kOperatorRead,
       &ListConflicts,
       kConsistency,
       {},
       {{"ReplicationConflict", &record::Describe<Conflict>}}},
      {"DELETE",
       "/v1/operator/replication/conflicts",
       "replicationConflictClear",
       "Clear the list of conflicts.",
       api::kOperatorWrite,
       &DeleteConflicts,
       kNothing,
       {"until"}},
  };
}

}  // namespace konsul::federation
