#include "core/kv/schema/checker.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/runtimes.h"
#include "core/base/check.h"
#include "core/base/lru.h"
#include "core/base/status.h"
#include "core/fiber/mutex.h"
#include "core/jsonschema/schema.h"
#include "core/kv/schema/feature.h"

namespace konsul::schema {
namespace {

constexpr uint64_t kWorkMax = 10'000'000;  // for one value and schema
constexpr size_t kBytesPerWork = 8;        // of rows that take as long to read as one unit
constexpr size_t kCacheBytesMax = 64 << 20;
constexpr size_t kFieldBytesMax = 512;
// A parsed value can take twelve times its size, and is kept while other fibers run. They share
// one thread: with many at once, all of them could time out and none finish.
constexpr size_t kLargeValueBytes = 16 << 10, kLargeValuesMax = 4;

// What the namespaces of a server share.
struct Runtime final : api::Runtime {
  explicit Runtime(api::Node& node) : finished(node.env.scheduler) {}

  void AppendMetrics(std::vector<api::Reading>& readings) override {
    if (!used) return;
    for (const auto& [result, count] :
         {std::pair("valid", valid), {"invalid", invalid}, {"retried", retried}}) {
      readings.push_back({"konsul_kv_schema_checks_total",
                          "Writes that this server has validated against a KV schema.",
                          {{"result", result}},
                          static_cast<double>(count)});
    }
  }

  // Beyond the limit lies a reserve of the same size, with one slot for each other namespace.
  bool HasRoomFor(uint64_t scope) const {
    return large_values.size() < (large_values.contains(scope) ? 1 : 2) * kLargeValuesMax;
  }

  bool used = false;                     // a node without schemas has none of their metrics
  std::multiset<uint64_t> large_values;  // the scope of each one that is being validated
  uint64_t large_values_begun = 0;
  fiber::Condition finished;
  Lru<jsonschema::Schema> compiled{kCacheBytesMax};  // by text
  uint64_t valid = 0, invalid = 0, retried = 0;
};

Runtime& UseRuntime(api::Node& node) {
  Runtime& runtime = node.root.Get<Runtime>();
  runtime.used = true;
  return runtime;
}

absl::Status TimedOut() { return absl::DeadlineExceededError("Schema validation timed out"); }

absl::Status Overloaded() {
  return absl::ResourceExhaustedError(
      "Too many large values are being validated on this server; try again");
}

bool HasSchemas(api::Node& node) {
  if (node.scope == 0) return node.store.CountRows(Schema::kTable) > 0;
  return MayHaveSchemas(*node.store.Read());
}

}  // namespace

std::string Violation::Text() const {
  return absl::StrCat("key \"", absl::Utf8SafeCEscape(key), "\" does not satisfy version ", version,
                      " of the schema for prefix \"", absl::Utf8SafeCEscape(prefix),
                      "\": ", absl::Utf8SafeCEscape(field), field.empty() ? "" : ": ", reason);
}

jsonschema::Limits Checker::MakeLimits() const {
  const auto pace = [this](uint64_t work) {
    if (node_.env.clock.Now() < deadline_) return tables_.Work(work * kBytesPerWork);
    return TimedOut();
  };
  return {.violations = kViolationsMax, .work = kWorkMax, .pace = pace};
}

absl::StatusOr<jsonschema::Schema> Checker::Compile(absl::string_view text) {
  Runtime& runtime = UseRuntime(node_);
  if (const jsonschema::Schema* cached = runtime.compiled.Find(text)) return *cached;
  KONSUL_ASSIGN_OR_RETURN(const auto document, jsonschema::Parse(text));
  KONSUL_ASSIGN_OR_RETURN(auto schema, jsonschema::Schema::Compile(document, MakeLimits()));
  runtime.compiled.Put(text, schema, text.size() + schema.bytes(), node_.name_space);
  return schema;
}

absl::Status Checker::CheckSchema(absl::string_view text) {
  const absl::StatusOr<jsonschema::Schema> schema = Compile(text);
  if (schema.ok() && schema->is_extended()) return api::RequireLevel(node_, state::kLevelZones);
  const absl::Status& status = schema.status();
  if (!absl::IsInvalidArgument(status)) return status;
  return absl::InvalidArgumentError(absl::StrCat("Invalid schema: ", status.message()));
}

absl::Status Checker::CheckAgainst(const Current& schema, absl::string_view key,
                                   absl::string_view value, std::vector<Violation>& out) {
  const bool folder = value.empty() && absl::EndsWith(key, "/");
  if (folder || out.size() >= kViolationsMax) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(tables_.Work(value.size() + schema.text.size() / 16));
  const absl::StatusOr<jsonschema::Schema> compiled = Compile(schema.text);
  Runtime& runtime = UseRuntime(node_);
  const bool large = value.size() > kLargeValueBytes;
  const bool busy = !runtime.large_values.empty();
  const uint64_t begun = runtime.large_values_begun;
  if (large) {
    const auto has_room = [&] { return runtime.HasRoomFor(node_.scope); };
    const absl::Status room = runtime.finished.Await(has_room, deadline_);
    if (!room.ok()) return absl::IsDeadlineExceeded(room) ? Overloaded() : room;
    runtime.large_values.insert(node_.scope);
    ++runtime.large_values_begun;
  }
  absl::StatusOr<std::vector<jsonschema::Violation>> found =
      compiled.ok() ? compiled->ValidateText(value, MakeLimits()) : compiled.status();
  if (large) {
    KONSUL_CHECK(runtime.large_values.contains(node_.scope));
    runtime.large_values.erase(runtime.large_values.find(node_.scope));
    runtime.finished.NotifyAll();
    // Other values took part of its time, so a later attempt may succeed.
    const bool shared = busy || runtime.large_values_begun != begun + 1;
    if (shared && absl::IsDeadlineExceeded(found.status())) return Overloaded();
  }
  // Fails closed, also for a schema that only another version of the program can compile.
  if (absl::IsOutOfRange(found.status()) || absl::IsInvalidArgument(found.status())) {
    found = std::vector<jsonschema::Violation>{
        {"", "", absl::StrCat("cannot be validated: ", found.status().message())}};
  }
  KONSUL_RETURN_IF_ERROR(found.status());
  for (jsonschema::Violation& each : *found) {
    if (out.size() == kViolationsMax) break;
    out.push_back({std::string(key), std::string(schema.prefix), schema.version,
                   each.pointer.substr(0, kFieldBytesMax), std::move(each.message)});
  }
  return absl::OkStatus();
}

absl::Status Checker::Check(absl::string_view key, absl::string_view value,
                            std::vector<Violation>& out) {
  const absl::StatusOr<std::vector<Current>> schemas = SchemasOf(tables_, key);
  KONSUL_RETURN_IF_ERROR(tables_.status());
  KONSUL_RETURN_IF_ERROR(schemas.status());
  for (const Current& schema : *schemas) {
    validated_ = std::max(validated_, schema.modify_index);
    KONSUL_RETURN_IF_ERROR(CheckAgainst(schema, key, value, out));
  }
  return absl::OkStatus();
}

absl::Status Checker::Require(absl::string_view key, absl::string_view value) {
  std::vector<Violation> violations;
  KONSUL_RETURN_IF_ERROR(Check(key, value, violations));
  std::string text;
  for (const Violation& each : violations) {
    absl::StrAppend(&text, text.empty() ? "" : "\n", "Schema violation: ", each.Text());
  }
  return text.empty() ? absl::OkStatus() : absl::InvalidArgumentError(text);
}

absl::StatusOr<state::Outcome> ExecuteChecked(
    api::Node& node, absl::FunctionRef<absl::Status(Checker&)> check,
    absl::FunctionRef<absl::StatusOr<state::Outcome>(uint64_t validated)> execute) {
  const Instant deadline = node.WriteDeadline();
  for (bool first = true; first || node.env.clock.Now() < deadline; first = false) {
    if (!first) {
      KONSUL_RETURN_IF_ERROR(
          node.consensus.ReadBarrier(server::Consistency::kDefault, deadline).status());
    }
    uint64_t validated = 0;
    if (HasSchemas(node)) {
      const api::FrozenTables tables(node.long_reads, node.store);
      Checker checker(node, tables, deadline);
      const absl::Status valid = check(checker);
      KONSUL_RETURN_IF_ERROR(tables.status());
      if (absl::IsDeadlineExceeded(valid) || absl::IsResourceExhausted(valid)) return valid;
      // The schema may have been relaxed since the last entry that this server has applied.
      if (!valid.ok() && first) continue;
      validated = checker.validated();
      if (validated != 0 && absl::IsInvalidArgument(valid)) ++UseRuntime(node).invalid;
      KONSUL_RETURN_IF_ERROR(valid);
    }
    absl::StatusOr<state::Outcome> outcome = execute(validated);
    if (outcome.status().message() != kStale) {
      if (validated != 0) ++UseRuntime(node).valid;
      return outcome;
    }
    ++UseRuntime(node).retried;
  }
  return absl::UnavailableError(
      "The schema or the keys kept changing during validation; nothing was written");
}

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<Runtime>(); }

}  // namespace konsul::schema
