// /v1/schema and /v1/schemas (docs/reference/api/schemas.md).
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/flag.h"
#include "core/api/list.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/jsonschema/schema.h"
#include "core/kv/feature.h"
#include "core/kv/reader.h"
#include "core/kv/schema/checker.h"
#include "core/record/json_impl.h"
#include "core/state/rows.h"

namespace konsul::kv {
namespace {

using api::Access;
using api::Answer;
using api::Call;
using api::Resource;
using schema::Schema;
using Violations = std::vector<schema::Violation>;

struct Shown {
  explicit Shown(const Schema& row = {})
      : prefix(row.prefix),
        version(row.version),
        oldest_version(row.version - row.earlier.size()),
        text(row.text),
        create_index(row.create_index),
        modify_index(row.modify_index) {}

  std::string prefix;
  uint64_t version, oldest_version;
  std::string text;
  uint64_t create_index, modify_index;
  Violations violations;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Prefix", &Shown::prefix, 0), Field("Version", &Shown::version, 1),
        Field("OldestVersion", &Shown::oldest_version, 2).About("The oldest retained version."),
        Field("Schema", &Shown::text, 3).About("The JSON Schema, as text."),
        Field("CreateIndex", &Shown::create_index, 4),
        Field("ModifyIndex", &Shown::modify_index, 5).About("The index of the current version."),
        Field("Violations", &Shown::violations, 6)
            .WhenEmpty(record::Empty::kLeftOut)
            .About("In the response to a `PUT`: the first violations by existing values."));
  }
};

struct Verdict {
  bool valid = false;
  Violations violations;

  static constexpr auto Fields() {
    return record::List(record::Field("Valid", &Verdict::valid, 0),
                        record::Field("Violations", &Verdict::violations, 1));
  }
};

absl::StatusOr<std::string> ParsePrefix(const Call& call) {
  if (const auto prefix = call.request.Query("prefix")) return std::string(*prefix);
  return absl::InvalidArgumentError("Missing prefix: use ?prefix=app/, or ?prefix= for all keys");
}

// key:write is not enough, or the writers that a schema restricts could drop it. A namespace's
// administrator has acl:write, and cannot have operator:write.
absl::Status AuthorizeChange(const api::Caller& caller, absl::string_view prefix) {
  const bool administers = !caller.Allows(Resource::kOperator, "", Access::kWrite) &&
                           caller.Allows(Resource::kAcl, "", Access::kWrite);
  KONSUL_RETURN_IF_ERROR(
      caller.Require(administers ? Resource::kAcl : Resource::kOperator, "", Access::kWrite));
  return caller.RequirePrefix(Resource::kKey, prefix, Access::kWrite);
}

// Runs `use` on tables that have every acknowledged write.
absl::Status WithChecker(api::Node& node, Instant deadline,
                         absl::FunctionRef<absl::Status(schema::Checker&)> use) {
  KONSUL_RETURN_IF_ERROR(
      node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status());
  const api::FrozenTables tables(node.long_reads, node.store);
  schema::Checker checker(node, tables, deadline);
  const absl::Status status = use(checker);
  KONSUL_RETURN_IF_ERROR(tables.status());
  return status;
}

// Adds the violations of values written after `since`, and advances `since` past them.
absl::Status CheckValues(schema::Checker& checker, Shown& shown, uint64_t& since) {
  const schema::Current schema = {shown.prefix, shown.version, shown.text};
  const uint64_t checked = since;
  absl::Status status;
  const auto check = [&](absl::string_view key, const EntryView& entry) {
    if (entry.modify_index <= checked) return true;
    since = std::max(since, entry.modify_index);
    status = checker.CheckAgainst(schema, key, entry.value, shown.violations);
    return status.ok() && shown.violations.size() < schema::kViolationsMax;
  };
  KONSUL_RETURN_IF_ERROR(Scan(checker.tables(), shown.prefix, shown.prefix, check).status());
  return status;
}

absl::Status Refusal(const Violations& violations) {
  std::string text = "Existing values violate the schema; correct them, or force the change:";
  for (const schema::Violation& each : violations) absl::StrAppend(&text, "\n", each.Text());
  return absl::FailedPreconditionError(text);
}

bool IsSameJson(absl::string_view a, absl::string_view b) {
  const auto first = jsonschema::Parse(a), second = jsonschema::Parse(b);
  return first.ok() && second.ok() &&
         jsonschema::Canonical(*first) == jsonschema::Canonical(*second);
}

Answer PutSchema(Call& call) {
  schema::Set set{.text = call.request.body};
  KONSUL_ASSIGN_OR_RETURN(set.prefix, ParsePrefix(call));
  KONSUL_RETURN_IF_ERROR(AuthorizeChange(call.caller, set.prefix));
  KONSUL_ASSIGN_OR_RETURN(set.cas, api::ParseNumber(call.request, "cas"));
  KONSUL_ASSIGN_OR_RETURN(const bool force, api::ParseFlag(call.request, "force"));
  const bool dry_run = call.request.HasQuery("dry-run");
  const Schema first = {.prefix = set.prefix, .version = 1, .text = set.text};
  KONSUL_RETURN_IF_ERROR(first.Validate());
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, Schema::kLevel));

  Shown shown;
  bool unchanged = false;
  uint64_t checked = 0;
  KONSUL_RETURN_IF_ERROR(WithChecker(
      call.node, call.node.SnapshotDeadline(), [&](schema::Checker& checker) -> absl::Status {
        KONSUL_RETURN_IF_ERROR(checker.CheckSchema(set.text));
        KONSUL_ASSIGN_OR_RETURN(const auto row,
                                state::FindRow<Schema>(checker.tables(), first.Key()));
        KONSUL_RETURN_IF_ERROR(schema::CheckVersion(row, set.cas));
        shown = Shown(row.value_or(first));
        unchanged = row && IsSameJson(row->text, set.text);
        if (row && !unchanged) {
          ++shown.version;
          shown.text = set.text;
        }
        return force && !unchanged && !dry_run ? absl::OkStatus()
                                               : CheckValues(checker, shown, checked);
      }));
  if (!force && !unchanged && !shown.violations.empty()) return Refusal(shown.violations);
  if (unchanged || dry_run) return api::RecordReply(call.request, shown);

  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(call.node, set));
  if (outcome.txn_results.empty()) return absl::InternalError("The command returned no schema");
  KONSUL_ASSIGN_OR_RETURN(const auto row, record::Decode<Schema>(outcome.txn_results[0].entry));
  shown = Shown(row);
  // Writes were not blocked meanwhile, so those that preceded the schema in the log are reported.
  const absl::Status rest =
      WithChecker(call.node, call.node.SnapshotDeadline(),
                  [&](schema::Checker& checker) { return CheckValues(checker, shown, checked); });
  if (rest.ok()) return api::RecordReply(call.request, shown);
  return absl::UnknownError(absl::StrCat("Version ", row.version,
                                         " of the schema is in force, but the existing values "
                                         "could not be checked; repeat the request: ",
                                         rest.message()));
}

Answer DeleteSchema(Call& call) {
  schema::Remove remove;
  KONSUL_ASSIGN_OR_RETURN(remove.prefix, ParsePrefix(call));
  KONSUL_RETURN_IF_ERROR(AuthorizeChange(call.caller, remove.prefix));
  KONSUL_ASSIGN_OR_RETURN(remove.cas, api::ParseNumber(call.request, "cas"));
  KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(call.node, remove).status());
  return api::BoolReply(call.request, true);
}

Answer GetSchema(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string prefix, ParsePrefix(call));
  KONSUL_ASSIGN_OR_RETURN(const auto version, api::ParseNumber(call.request, "version"));
  KONSUL_RETURN_IF_ERROR(call.caller.Require(Resource::kKey, prefix, Access::kRead));
  std::optional<Schema> row;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Prefix(Schema::kTable, "");
    KONSUL_ASSIGN_OR_RETURN(row, state::FindRow<Schema>(txn, schema::RowKey(prefix)));
    return row ? Index(row->modify_index) : state::LastChange(txn, Schema::kTable);
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  const std::string name = absl::StrCat("prefix \"", absl::Utf8SafeCEscape(prefix), "\"");
  if (!row) return http::Response::Text(404, absl::StrCat("There is no schema for ", name));
  Shown shown(*row);
  shown.version = version.value_or(row->version);
  if (shown.version < shown.oldest_version || shown.version > row->version) {
    return http::Response::Text(404, absl::StrCat("The schema for ", name, " has versions ",
                                                  shown.oldest_version, " to ", row->version));
  }
  if (shown.version < row->version) shown.text = row->earlier[shown.version - shown.oldest_version];
  return api::RecordReply(call.request, shown);
}

Answer ListSchemas(Call& call) {
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(Schema::kTable, "");
    return state::LastChange(txn, Schema::kTable);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  const auto write = [](const state::ReadTxn&, absl::string_view, absl::string_view value,
                        record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const Schema row, record::Decode<Schema>(value));
    record::WriteJson(Shown(row), json);
    return absl::OkStatus();
  };
  return api::ListReply(
      call, std::move(tables),
      {Schema::kTable, "", write, api::VisibleBy(Resource::kKey, &Schema::prefix)});
}

Answer CheckValue(Call& call) {
  KONSUL_RETURN_IF_ERROR(ValidateKey(call.rest));
  KONSUL_RETURN_IF_ERROR(CheckValueSize(call));
  Verdict verdict;
  KONSUL_RETURN_IF_ERROR(
      WithChecker(call.node, call.node.WriteDeadline(), [&](schema::Checker& checker) {
        return checker.Check(call.rest, call.request.body, verdict.violations);
      }));
  verdict.valid = verdict.violations.empty();
  return api::RecordReply(call.request, verdict);
}

}  // namespace

api::Endpoints SchemaEndpoints() {
  const api::Schema shown = {"KvSchema", &record::Describe<Shown>};
  return {{.method = "GET",
           .path = "/v1/schemas",
           .name = "schemaList",
           .about = "List the JSON Schemas of KV prefixes.",
           .needs = api::kKeyRead.Rows(),
           .handler = &ListSchemas,
           .reads = api::Reads::kBlocking,
           .records = {shown}},
          {.method = "GET",
           .path = "/v1/schema",
           .name = "schemaGet",
           .about = "Read a version of the JSON Schema of a KV prefix.",
           .needs = api::kKeyRead,
           .handler = &GetSchema,
           .reads = api::Reads::kBlocking,
           .parameters = {"prefix", "version"},
           .records = {shown}},
          {.method = "PUT",
           .path = "/v1/schema",
           .name = "schemaPut",
           .about = "Set the JSON Schema that writes under a KV prefix must satisfy.",
           .needs = api::kKeyWrite,
           .handler = &PutSchema,
           .parameters = {"prefix", "cas", "force", "dry-run"},
           .records = {shown},
           .conflict_status = 409},
          {.method = "DELETE",
           .path = "/v1/schema",
           .name = "schemaDelete",
           .about = "Delete the JSON Schema of a KV prefix, with all its versions.",
           .needs = api::kKeyWrite,
           .handler = &DeleteSchema,
           .parameters = {"prefix", "cas"},
           .conflict_status = 409},
          {.method = "PUT",
           .path = "/v1/schema/check/{key}",
           .name = "schemaCheck",
           .about = "Validate a value against the schemas of a key, without writing it.",
           .needs = api::kKeyWrite.OnPath(),
           .handler = &CheckValue,
           .records = {{"KvSchemaVerdict", &record::Describe<Verdict>}}}};
}

}  // namespace konsul::kv
