// The API that `konsulctl migrate` and the UI use (docs/reference/api/migration.md).
#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/kept.h"
#include "core/kv/reader.h"
#include "core/migration/feature.h"
#include "core/migration/names.h"
#include "core/migration/relay.h"
#include "core/record/json_reader.h"
#include "core/session/feature.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::migration {
namespace {

using api::Answer;
using api::Call;
using record::JsonReader;

// The largest value in base64, and the other members of its entry.
constexpr size_t kUploadBytesMax = api::kValueBytesMax / 3 * 4 + (64 << 10);
constexpr Duration kHoldMax = 1min, kPreparationMax = 2h, kLockDelayMax = 1min;

Answer Show(Call& call) {
  Migration migration;
  bool has_bridge = false;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Key(Migration::kTable, Migration::kNoun);
    watches.Key(state::Table::kKv, kBridgeLock);
    KONSUL_ASSIGN_OR_RETURN(migration, MigrationOf(txn));
    KONSUL_ASSIGN_OR_RETURN(const kv::Lookup lock, kv::Get(txn, kBridgeLock));
    has_bridge = lock.entry && !lock.entry->session.empty();
    KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(txn, Migration::kTable));
    return std::max(changed, lock.index);
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  record::JsonWriter stored(false);
  record::WriteJson(migration, stored);
  boost::json::object body = boost::json::parse(stored.Take()).as_object();
  body["BridgeActive"] = has_bridge;
  body["OwnsACLs"] = call.node.replication == nullptr || call.node.replication->OwnsAcls();
  return api::JsonReply(call.request,
                        [&](record::JsonWriter& json) { catalog::CopyJson(body, json); });
}

template <typename Command>
Answer Run(const Call& call, const Command& command) {
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(call.node, command));
  if (!outcome.txn_errors.empty())
    return absl::FailedPreconditionError(outcome.txn_errors.front().what);
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Index", outcome.index.value);
    json.EndObject();
  });
}

// Reads `command`, and calls `read` with each element of the list `member`.
template <typename Command, typename Read>
absl::Status ReadBody(absl::string_view text, Command& command, const char* member, Read read) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(text));
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kRefused, command));
  JsonReader reader(body);
  if (const boost::json::array* list = reader.List(member)) {
    for (const boost::json::value& each : *list)
      KONSUL_RETURN_IF_ERROR(record::Within(member, read(each)));
  }
  return reader.status();
}

template <typename Command>
absl::Status ReadWithQueries(const Call& call, Command& command) {
  return ReadBody(call.request.body, command, "Queries", [&](const boost::json::value& each) {
    return record::ReadJson(each, record::Others::kAllowed, command.queries.emplace_back());
  });
}

absl::Status CheckSizes(std::initializer_list<size_t> sizes, size_t most = kBatchItemsMax) {
  if (std::max(sizes) <= most) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat("A list in the body has more than ", most, " items"));
}

Answer Start(Call& call) {
  Change change;
  KONSUL_RETURN_IF_ERROR(ReadWithQueries(call, change));
  KONSUL_RETURN_IF_ERROR(change.consul.Validate());
  KONSUL_RETURN_IF_ERROR(call.node.Get<Relay>().Probe(change.consul));
  return Run(call, change);
}

Answer End(Call& call) { return Run(call, Change{.step = Step::kEnd}); }

Answer TakeStep(Call& call) {
  const std::map<absl::string_view, std::pair<Step, Duration>> steps = {
      {"prepare", {Step::kPrepare, kPreparationMax}},
      {"hold", {Step::kHold, kHoldMax}},
      {"release", {Step::kRelease, kPreparationMax}},
      {"commit", {Step::kCommit, {}}},
      {"cancel", {Step::kCancel, {}}}};
  const auto found = steps.find(call.rest);
  if (found == steps.end())
    return absl::NotFoundError("The steps are prepare, hold, release, commit and cancel");
  const auto [step, limit_max] = found->second;
  Change change = {.step = step};
  KONSUL_RETURN_IF_ERROR(ReadWithQueries(call, change));
  const bool needs_limit = limit_max > Duration::zero();
  if (change.limit > limit_max || (needs_limit && change.limit <= Duration::zero())) {
    return absl::InvalidArgumentError(
        absl::StrCat("Limit must be a duration of at most ", limit_max / 1s, "s for this step"));
  }
  return Run(call, change);
}

// A value of the usual largest size exceeds the limit of other bodies, since it is in base64.
absl::StatusOr<std::string> ReadUpload(const http::Request& request) {
  std::string body = request.body;
  for (bool more = request.upload != nullptr; more;) {
    KONSUL_ASSIGN_OR_RETURN(more, request.upload->Read(body));
    if (body.size() > kUploadBytesMax)
      return absl::OutOfRangeError(absl::StrCat("The body exceeds ", kUploadBytesMax, " bytes"));
  }
  return body;
}

Answer ImportSome(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, ReadUpload(call.request));
  Import import;
  const auto read_session = [&](const boost::json::value& each) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(session::Session session,
                            session::ReadSession(serialize(each), "", api::kDefaultNamespace));
    JsonReader reader(each);
    reader.Read("ID", session.id);
    session.lock_delay = std::clamp(session.lock_delay, Duration::zero(), kLockDelayMax);
    std::ranges::replace(session.checks, kMirroredAgentCheck, std::string(state::kAliveCheck));
    import.sessions.push_back(std::move(session));
    return reader.status();
  };
  KONSUL_RETURN_IF_ERROR(ReadBody(body, import, "Sessions", read_session));
  KONSUL_RETURN_IF_ERROR(CheckSizes(
      {import.sessions.size(), import.deleted.size(), import.keys.size(), import.delayed.size()}));
  if (import.delay < Duration::zero() || import.delay > kLockDelayMax)
    return absl::InvalidArgumentError("LockDelay must be from 0s to 60s");
  return Run(call, import);
}

Answer MirrorSome(Call& call) {
  Mirror mirror;
  KONSUL_RETURN_IF_ERROR(ReadWithQueries(call, mirror));
  KONSUL_RETURN_IF_ERROR(
      CheckSizes({mirror.marks.size(), mirror.unmarked.size(), mirror.queries.size()}));
  const Report& report = mirror.report;
  KONSUL_RETURN_IF_ERROR(CheckSizes(
      {report.on_consul.names.size(), report.on_konsul.names.size(), report.problems.names.size()},
      kSampleNamesMax));
  return Run(call, mirror);
}

Answer ListMarks(Call& call) {
  const std::string prefix(call.request.Query("prefix").value_or(""));
  const auto query = [](const state::ReadTxn& txn, state::WatchSet&) {
    return state::LastChange(txn, Mark::kTable);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  const auto write = [](const state::ReadTxn&, absl::string_view, absl::string_view row,
                        record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const Mark mark, record::Decode<Mark>(row));
    record::WriteJson(mark, json);
    return absl::OkStatus();
  };
  return api::ListReply(call, std::move(tables),
                        {Mark::kTable, prefix, write, &api::AlwaysVisible});
}

}  // namespace

api::Endpoints MakeEndpoints() {
  const auto put = [](absl::string_view path, const char* name, absl::string_view about,
                      api::Handler handler) {
    return api::Endpoint{.method = "PUT",
                         .path = path,
                         .name = name,
                         .about = about,
                         .needs = api::kManagement,
                         .handler = handler,
                         .uploads = handler == &ImportSome,
                         .conflict_status = 409};
  };
  return {{.method = "GET",
           .path = "/v1/operator/migration",
           .name = "migrationRead",
           .about = "Read the state of the migration from Consul.",
           .needs = api::kOperatorRead,
           .handler = &Show,
           .reads = api::Reads::kBlocking},
          put("/v1/operator/migration", "migrationStart",
              "Let Consul own the keys, or change its addresses.", &Start),
          {.method = "DELETE",
           .path = "/v1/operator/migration",
           .name = "migrationEnd",
           .about = "End the migration, so that no request goes to Consul.",
           .needs = api::kManagement,
           .handler = &End,
           .conflict_status = 409},
          put("/v1/operator/migration/cutover/{step}", "migrationStep",
              "Take one step of a cut-over.", &TakeStep),
          put("/v1/operator/migration/import", "migrationImport",
              "Store Consul's keys and sessions during a cut-over.", &ImportSome),
          put("/v1/operator/migration/mirror", "migrationMirror",
              "Store the bridge's marks, prepared queries and report.", &MirrorSome),
          {.method = "GET",
           .path = "/v1/operator/migration/marks",
           .name = "migrationMarks",
           .about = "List the mirrored objects, and the keys written during a cut-over.",
           .needs = api::kManagement,
           .handler = &ListMarks,
           .reads = api::Reads::kConsistency,
           .parameters = {"prefix"},
           .records = {{"MigrationMark", &record::Describe<Mark>}}}};
}

}  // namespace konsul::migration
