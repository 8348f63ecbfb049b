// /v1/timeline and /v1/config-history (docs/reference/api/timeline.md).
#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/schema.h"
#include "core/record/json_impl.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/tenancy/tenant/namespace.h"
#include "core/timeline/describe.h"
#include "core/timeline/feature.h"

namespace konsul::timeline {
namespace {

constexpr std::array<absl::string_view, 13> kChangeKinds = {
    "health",    "maintenance", "registration", "deployment", "update",  "kv",         "config",
    "intention", "event",       "leader",       "restore",    "anomaly", "remediation"};

absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeLatest(api::Call& call) {
  return api::Freeze(call,
                     [](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
                       KONSUL_ASSIGN_OR_RETURN(const uint64_t applied,
                                               state::ReadMetaU64(txn, state::kMetaApplied));
                       KONSUL_ASSIGN_OR_RETURN(const uint64_t offset,
                                               state::ReadMetaU64(txn, state::kMetaIndexOffset));
                       return Index(std::max<uint64_t>(applied + offset, 1));
                     });
}

absl::StatusOr<size_t> LimitOf(const http::Request& request) {
  KONSUL_ASSIGN_OR_RETURN(const auto limit, api::ParseNumber(request, "limit"));
  if (limit == 0u || limit > kShownMax)
    return absl::InvalidArgumentError(absl::StrCat("Invalid limit: use 1 to ", kShownMax));
  return limit.value_or(Question().limit);
}

api::Answer ShowTimeline(api::Call& call) {
  const http::Request& request = call.request;
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  const bool is_whole = call.rest == "*";
  // The history does not record which segment a deregistered instance was in.
  if (is_whole && api::IsRestricted(call.caller))
    return absl::InvalidArgumentError("Network segments restrict this caller: name a service");
  if (is_whole && request.Query("at"))
    return absl::InvalidArgumentError("Invalid at: only the timeline of a service has causes");
  Question question{.service = is_whole ? "" : std::string(call.rest),
                    .kind = std::string(request.Query("kind").value_or(""))};
  KONSUL_ASSIGN_OR_RETURN(question.limit, LimitOf(request));
  if (const auto since = request.Query("since"))
    question.since = record::ParseDuration(*since).value_or(0s);
  if (question.since <= 0s || question.since > kRetention)
    return absl::InvalidArgumentError("Invalid since: use a duration of at most 720h, such as 30m");
  if (request.Query("at") == "now") {
    question.at = Question::kNow;
  } else if (request.Query("at")) {
    question.at = api::ParseNumber(request, "at").value_or(0).value_or(0);
    if (question.at == 0) return absl::InvalidArgumentError("Invalid at: use an index or \"now\"");
  }
  if (!question.kind.empty() && std::ranges::count(kChangeKinds, question.kind) == 0)
    return absl::InvalidArgumentError("Invalid kind: use one of " +
                                      absl::StrJoin(kChangeKinds, ", "));
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeLatest(call));
  KONSUL_ASSIGN_OR_RETURN(const Timeline timeline, Read(call.node, *tables, call.caller, question));
  return api::RecordReply(request, timeline);
}

api::Answer ShowEntryHistory(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(mesh::CheckTenancy(call.request));
  const std::pair<absl::string_view, absl::string_view> path =
      absl::StrSplit(call.rest, absl::MaxSplits('/', 1));
  if (path.second.empty())
    return absl::InvalidArgumentError("Missing name: use /v1/config-history/KIND/NAME");
  KONSUL_RETURN_IF_ERROR(mesh::CheckKind(path.first));
  KONSUL_RETURN_IF_ERROR(mesh::AuthorizeRead(call.caller, path.first, path.second));
  KONSUL_ASSIGN_OR_RETURN(size_t room, LimitOf(call.request));
  KONSUL_ASSIGN_OR_RETURN(const auto at, api::ParseNumber(call.request, "at"));
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeLatest(call));
  const std::string subject = Subject(
      kOfEntry, mesh::EntryKey(path.first, mesh::EntryNameIn(call, path.first, path.second)));
  // An earlier namespace may have had the same name.
  KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(*tables, call.caller.name_space));
  const uint64_t since = space && space->id != 0 ? space->create_index : 0;
  const Describer describer(call.node);
  const Duration oldest = Duration(call.node.env.clock.WallNow().ns) - kRetention;
  absl::Status status;
  http::Response response = api::JsonReply(call.request, [&](record::JsonWriter& json) {
    const auto write = [&](absl::string_view, const Revision& revision) -> absl::StatusOr<bool> {
      if (revision.index < since) return false;
      if ((at && revision.index > *at) || (revision.time > 0s && revision.time < oldest))
        return true;
      KONSUL_RETURN_IF_ERROR(tables->Work(8 * (revision.before.size() + revision.after.size())));
      KONSUL_ASSIGN_OR_RETURN(const Change change, describer.OfEntry(revision));
      boost::json::value before;
      if (!revision.before.empty()) {
        KONSUL_ASSIGN_OR_RETURN(const auto entry, record::Decode<mesh::Entry>(revision.before));
        before = entry.Shown();
      }
      json.BeginObject();
      json.Add("Index", change.index);
      json.Add("Time", FormatTime(change.time));
      json.Add("Summary", change.summary);
      json.Add("Detail", change.detail);
      json.Key("Before");
      catalog::CopyJson(before, json);
      json.EndObject();
      return --room > 0 && json.size() < (4 << 20);
    };
    json.BeginArray();
    status = ScanRevisions(*tables, [&](absl::string_view each) { return each == subject; }, write);
    json.EndArray();
  });
  KONSUL_RETURN_IF_ERROR(tables->status());
  KONSUL_RETURN_IF_ERROR(status);
  return response;
}

}  // namespace

api::Endpoints MakeEndpoints() {
  return {{.method = "GET",
           .path = "/v1/timeline/{service}",
           .name = "timelineRead",
           .about = "List the changes around a service, and rank the causes of its last failure.",
           .needs = api::kServiceRead.OnPath(),
           .handler = &ShowTimeline,
           .reads = api::Reads::kConsistency,
           .parameters = {"since", "limit", "at", "kind"},
           .records = {{"Timeline", &record::Describe<Timeline>}}},
          {.method = "GET",
           .path = "/v1/config-history/{entry}",
           .name = "configHistory",
           .about = "List the changes of a config entry, newest first.",
           .needs = {"per-kind", api::Resource::kMesh, api::Access::kRead,
                     api::Permission::Scope::kHandler},
           .handler = &ShowEntryHistory,
           .reads = api::Reads::kConsistency,
           .parameters = {"limit", "at"},
           .tenancy = api::Tenancy::kNamed}};
}

}  // namespace konsul::timeline
