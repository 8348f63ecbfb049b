// /v1/history/changes, kv, diff and rollback (docs/reference/api/history.md).
#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/api/execute.h"
#include "core/api/flag.h"
#include "core/api/page.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/http/growing_reply.h"
#include "core/kv/access.h"
#include "core/kv/history/feature.h"
#include "core/kv/origin.h"
#include "core/kv/reader.h"
#include "core/kv/schema/checker.h"
#include "core/kv/secrets.h"
#include "core/record/json_impl.h"
#include "core/state/meta.h"

namespace konsul::history {
namespace {

using api::Answer;
using api::Call;
using api::Resource;
using state::ReadTxn;
using state::WatchSet;

// A page ends after so many readable rows, or so many bytes of values.
constexpr size_t kRowsPerPage = 65'536;
constexpr size_t kScannedBytesPerPage = 32 << 20;
constexpr size_t kValueBytesPerPage = 4 << 20;

struct Change {
  std::string key;
  uint64_t index = 0;
  std::string time, op;
  uint64_t size = 0;
  Author author;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Key", &Change::key, 0), Field("Index", &Change::index, 1),
        Field("Time", &Change::time, 2).About("Briefly empty for a change without a caller."),
        Field("Op", &Change::op, 3).About("`create`, `update` or `delete`."),
        Field("Size", &Change::size, 4).About("Bytes of the new value."),
        Field("Author", &Change::author, 5));
  }
};

struct OptionalEntry {
  std::optional<kv::Entry> entry;
  void WriteTo(record::JsonWriter& json) const {
    entry ? record::WriteJson(*entry, json) : json.Null();
  }
  size_t size() const { return entry ? entry->value.size() : 0; }
};

struct Difference {
  std::string key;
  OptionalEntry before, after;
  std::string hidden;

  bool IsEmpty() const {
    const auto& a = before.entry;
    const auto& b = after.entry;
    return a && b ? a->value == b->value && a->flags == b->flags && a->session == b->session
                  : !a && !b;
  }
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Key", &Difference::key, 0), Field("Before", &Difference::before, 1),
                        Field("After", &Difference::after, 2),
                        Field("Hidden", &Difference::hidden, 3).WhenEmpty(record::Empty::kLeftOut));
  }
};

absl::StatusOr<Scope> ParseScope(const http::Request& request) {
  const auto key = request.Query("key");
  const auto prefix = request.Query("prefix");
  if (key.has_value() == prefix.has_value()) {
    return absl::InvalidArgumentError("Specify either ?key= or ?prefix=");
  }
  const Scope scope{std::string(key ? *key : *prefix), prefix.has_value()};
  if (key || !scope.key.empty()) KONSUL_RETURN_IF_ERROR(kv::ValidateKey(scope.key));
  return scope;
}

absl::StatusOr<Scope> ParseReadableScope(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Scope scope, ParseScope(call.request));
  KONSUL_RETURN_IF_ERROR(scope.prefix
                             ? kv::AuthorizeList(call.caller, call.node, scope.key)
                             : call.caller.Require(Resource::kKey, scope.key, api::Access::kRead));
  return scope;
}

std::optional<Point> ParseIndex(absl::string_view text) {
  Point point;
  if (!absl::c_all_of(text, absl::ascii_isdigit) || !absl::SimpleAtoi(text, &point.value)) {
    return std::nullopt;
  }
  return point;
}

std::optional<Point> ParseTime(absl::string_view text) {
  absl::Time time;
  // The parser also accepts "infinite-past" and "infinite-future".
  if (absl::StrContains(text, "inf") ||
      !absl::ParseTime(absl::RFC3339_full, text, &time, nullptr)) {
    return std::nullopt;
  }
  return Point{static_cast<uint64_t>(std::max<int64_t>(absl::ToUnixNanos(time), 0)), true};
}

// ?at= or ?time=.
absl::StatusOr<Point> ParsePoint(const http::Request& request) {
  const auto at = request.Query("at");
  const auto time = request.Query("time");
  if (at.has_value() == time.has_value()) {
    return absl::InvalidArgumentError("Specify either ?at=INDEX or ?time=RFC3339");
  }
  if (const auto point = at ? ParseIndex(*at) : ParseTime(*time)) return *point;
  return absl::InvalidArgumentError(
      at ? "Invalid at: use an index"
         : "Invalid time: use RFC 3339, such as 2030-01-02T03:04:05Z, and write + as %2B");
}

absl::StatusOr<Point> ParseEnd(const http::Request& request, absl::string_view name) {
  const absl::string_view text = request.Query(name).value_or("");
  if (const auto index = ParseIndex(text)) return *index;
  if (const auto time = ParseTime(text)) return *time;
  return absl::InvalidArgumentError(absl::StrCat(
      "Invalid ", name, ": use an index, or an RFC 3339 time such as 2030-01-02T03:04:05Z"));
}

// The index of the last command in these tables, as clients see it.
absl::StatusOr<uint64_t> LatestIndex(const ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t applied, state::ReadMetaU64(txn, state::kMetaApplied));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t offset, state::ReadMetaU64(txn, state::kMetaIndexOffset));
  return applied + offset;
}

Change Show(const api::Caller& caller, const Version& version) {
  const char* op = version.deleted ? "delete" : version.before.empty() ? "create" : "update";
  Change change{version.key, version.stamp.index, FormatTime(version.stamp.time),
                op,          version.size,        version.author};
  if (!caller.Allows(Resource::kAcl, "", api::Access::kRead) &&
      caller.identity->accessor != change.author.accessor) {
    change.author.description.clear();
  }
  return change;
}

// Collects one page of changes. Its cursor is a row key without the rule's part.
struct ChangePage {
  const api::Caller& caller;
  const Scope& scope;
  const api::Page& page;
  std::vector<Change> items = {};
  std::string next = {};
  uint64_t index = 0;  // of the last readable row
  size_t rows = 0;
  size_t bytes = 0;
  absl::Status status = {};

  // Returns false at the end of the page. Hidden keys neither count nor end it.
  bool Add(absl::string_view cursor, absl::string_view row) {
    const absl::StatusOr<Version> version = record::Decode<Version>(row);
    status = version.status();
    if (!version.ok()) return false;
    const bool wanted = scope.Contains(version->key);
    if (wanted ? !caller.Sees(Resource::kKey, version->key)
               : !caller.Allows(Resource::kKey, version->key, api::Access::kRead)) {
      return true;
    }
    const bool exhausted = rows >= kRowsPerPage || bytes >= kScannedBytesPerPage;
    // The caller may not be allowed to list keys outside the scope, so the cursor names only their
    // index, and the page can end only where that index begins.
    if (wanted ? exhausted || items.size() == page.limit
               : exhausted && version->stamp.index != index) {
      next = std::string(wanted ? cursor : cursor.substr(0, sizeof(index)));
      return false;
    }
    index = version->stamp.index;
    ++rows;
    bytes += row.size();
    if (wanted) items.push_back(Show(caller, *version));
    return true;
  }

  void Fill(const ReadTxn& txn, const Rule& rule) {
    const std::string prefix = VersionPrefix(rule.id);
    const std::string from = prefix + page.from;
    const auto add = [&](absl::string_view key, absl::string_view row) {
      return absl::StartsWith(key, prefix) && Add(key.substr(prefix.size()), row);
    };
    if (scope.prefix) return txn.Scan(Version::kTable, from, add);
    for (const Stamp& stamp : StampsOf(txn, scope.key)) {
      const std::string key = VersionKey(rule.id, stamp.index, scope.key);
      const auto row = key < from ? std::nullopt : txn.Get(Version::kTable, key);
      if (row && !add(key, *row)) break;
    }
  }
};

// The index of the last change to the scope's list of changes, or a later one.
uint64_t IndexOfChanges(const ReadTxn& txn, const Scope& scope, const Rule& rule) {
  if (scope.prefix) return rule.modify_index;
  const std::vector<Stamp> stamps = StampsOf(txn, scope.key);
  return std::max(rule.revised, stamps.empty() ? 0 : stamps.front().index);
}

Answer GetChanges(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Scope scope, ParseReadableScope(call));
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  std::optional<Rule> rule;
  const auto query = [&](const ReadTxn& txn, WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Key(state::Table::kMeta, kMetaRules);
    if (scope.prefix) {
      watches.Prefix(state::Table::kKvVersionKeys, scope.key);
    } else {
      watches.Key(state::Table::kKvVersionKeys, scope.key);
    }
    KONSUL_ASSIGN_OR_RETURN(const uint64_t index, state::ReadMetaU64(txn, kMetaRules));
    KONSUL_ASSIGN_OR_RETURN(rule, FindRule(txn, scope.key));
    return Index(std::max(index, rule ? IndexOfChanges(txn, scope, *rule) : 0));
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  ChangePage changes{call.caller, scope, page};
  if (rule) changes.Fill(*tables, *rule);
  KONSUL_RETURN_IF_ERROR(tables->status());
  KONSUL_RETURN_IF_ERROR(changes.status);
  return api::PageReply(call.request, changes.items, changes.next);
}

// A page of items by key, each made from the entries at `points`. `add` returns the bytes of the
// values that it has read.
template <typename Item>
Answer PageByKey(Call& call, const std::vector<Point>& points, bool unchanged,
                 absl::FunctionRef<absl::StatusOr<size_t>(const Reader&, const std::string& key,
                                                          std::vector<Item>& items)>
                     add,
                 kv::SecretPrefixes* secrets = nullptr) {
  KONSUL_ASSIGN_OR_RETURN(const Scope scope, ParseReadableScope(call));
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  std::vector<Item> items;
  std::string next;
  const auto query = [&](const ReadTxn& txn, WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(const uint64_t now, LatestIndex(txn));
    if (secrets != nullptr) {
      KONSUL_ASSIGN_OR_RETURN(const bool reveal, api::ParseFlag(call.request, "reveal"));
      KONSUL_ASSIGN_OR_RETURN(*secrets, kv::SecretPrefixes::Read(txn, reveal));
    }
    const auto visible = [&](absl::string_view key) {
      return call.caller.Sees(Resource::kKey, key);
    };
    KONSUL_ASSIGN_OR_RETURN(const Reader reader, Reader::Open(txn, scope, visible));
    for (const Point point : points) {
      KONSUL_RETURN_IF_ERROR(CheckReached(point, now));
      KONSUL_RETURN_IF_ERROR(reader.Check(point));
    }
    size_t rows = 0;
    http::GrowingReply bytes(call.node.replies);
    const auto visit = [&](const std::string& key) -> absl::StatusOr<bool> {
      if (items.size() == page.limit || rows++ == kRowsPerPage ||
          bytes.size() >= kValueBytesPerPage) {
        return false;
      }
      KONSUL_ASSIGN_OR_RETURN(const size_t read, add(reader, key, items));
      KONSUL_RETURN_IF_ERROR(bytes.Add(read));
      return true;
    };
    KONSUL_ASSIGN_OR_RETURN(next, reader.ForEachKey(page.from, unchanged, visit));
    return Index(now);
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  return api::PageReply(call.request, items, next);
}

Answer GetEntries(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Point point, ParsePoint(call.request));
  const auto add = [&](const Reader& reader, const std::string& key,
                       std::vector<kv::Entry>& items) -> absl::StatusOr<size_t> {
    KONSUL_ASSIGN_OR_RETURN(auto entry, reader.EntryAt(key, point));
    return entry ? items.emplace_back(*std::move(entry)).value.size() : 0;
  };
  return PageByKey<kv::Entry>(call, {point}, /*unchanged=*/true, add);
}

Answer GetDiff(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Point from, ParseEnd(call.request, "from"));
  std::vector<Point> points = {from};
  Point to = Point::Now();
  if (!call.request.Query("to").value_or("").empty()) {
    KONSUL_ASSIGN_OR_RETURN(to, ParseEnd(call.request, "to"));
    points.push_back(to);
  }
  kv::SecretPrefixes secrets;
  const auto add = [&](const Reader& reader, const std::string& key,
                       std::vector<Difference>& items) -> absl::StatusOr<size_t> {
    if (!reader.ChangedBetween(key, from, to)) return 0;
    Difference difference{.key = key};
    KONSUL_ASSIGN_OR_RETURN(difference.before.entry, reader.EntryAt(key, from));
    KONSUL_ASSIGN_OR_RETURN(difference.after.entry, reader.EntryAt(key, to));
    const size_t bytes = difference.before.size() + difference.after.size();
    if (difference.IsEmpty()) return bytes;
    if (secrets.Hides(key)) {
      difference.hidden = "secret";
      for (OptionalEntry* side : {&difference.before, &difference.after}) {
        if (side->entry) side->entry->value.clear();
      }
    }
    items.push_back(std::move(difference));
    return bytes;
  };
  return PageByKey<Difference>(call, points, /*unchanged=*/false, add, &secrets);
}

absl::StatusOr<RollbackResult> RunRollback(Call& call) {
  const kv::Origin origin = kv::OriginOf(call, /*always=*/true);
  Rollback rollback{.asked = origin.time, .author = origin.author};
  KONSUL_ASSIGN_OR_RETURN(rollback.scope, ParseScope(call.request));
  KONSUL_ASSIGN_OR_RETURN(rollback.point, ParsePoint(call.request));
  KONSUL_ASSIGN_OR_RETURN(rollback.cas, api::ParseNumber(call.request, "cas"));
  // The changed keys are only known when the command is applied, so this needs the whole scope.
  KONSUL_RETURN_IF_ERROR(
      kv::Authorize(call.caller, call.node, kv::Delete{rollback.scope.key, rollback.scope.prefix}));
  const auto preview = [&](schema::Checker& checker) -> absl::StatusOr<RollbackResult> {
    KONSUL_ASSIGN_OR_RETURN(const uint64_t now, LatestIndex(checker.tables()));
    return Preview(checker, rollback, now);
  };
  if (call.request.HasQuery("dry-run")) {
    const auto query = [](const ReadTxn& txn, WatchSet&) -> absl::StatusOr<Index> {
      KONSUL_ASSIGN_OR_RETURN(const uint64_t now, LatestIndex(txn));
      return Index(now);
    };
    KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
    schema::Checker checker(call.node, *tables, call.node.ReadDeadline());
    absl::StatusOr<RollbackResult> result = preview(checker);
    KONSUL_RETURN_IF_ERROR(tables->status());
    return result;
  }
  const auto check = [&](schema::Checker& checker) { return preview(checker).status(); };
  const auto execute = [&](uint64_t validated) {
    rollback.validated = validated;
    return api::ExecuteAsServer(call.node, rollback);
  };
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                          schema::ExecuteChecked(call.node, check, execute));
  return ResultOf(outcome);
}

Answer PutRollback(Call& call) {
  const absl::StatusOr<RollbackResult> result = RunRollback(call);
  if (IsGone(result.status())) {
    call.meta.reset();
    return http::Response::Text(410, result.status().message());
  }
  KONSUL_RETURN_IF_ERROR(result.status());
  http::Response response = api::RecordReply(call.request, *result);
  response.headers.Set("X-Consul-Index", absl::StrCat(result->index));
  return response;
}

}  // namespace

api::Endpoints VersionEndpoints() {
  return {{.method = "GET",
           .path = "/v1/history/changes",
           .name = "historyChanges",
           .about = "List the changes of a key or prefix, newest first.",
           .needs = api::kKeyRead,
           .handler = &GetChanges,
           .reads = api::Reads::kBlocking,
           .parameters = {"key", "prefix", "limit", "cursor"},
           .records = {{"HistoryChange", &record::Describe<Change>}}},
          {.method = "GET",
           .path = "/v1/history/kv",
           .name = "historyGet",
           .about = "Read a key or prefix as of an earlier index or time.",
           .needs = api::kKeyRead,
           .handler = &GetEntries,
           .reads = api::Reads::kConsistency,
           .parameters = {"key", "prefix", "at", "time", "limit", "cursor"},
           .conflict_status = 410},
          {.method = "GET",
           .path = "/v1/history/diff",
           .name = "historyDiff",
           .about = "Compare a key or prefix at two indexes or times.",
           .needs = api::kKeyRead,
           .handler = &GetDiff,
           .reads = api::Reads::kConsistency,
           .parameters = {"key", "prefix", "from", "to", "reveal", "limit", "cursor"},
           .conflict_status = 410},
          {.method = "PUT",
           .path = "/v1/history/rollback",
           .name = "historyRollback",
           .about = "Atomically restore a key or prefix to an earlier index or time.",
           .needs = api::kKeyWrite,
           .handler = &PutRollback,
           .parameters = {"key", "prefix", "at", "time", "cas", "dry-run"},
           .records = {{"HistoryRollback", &record::Describe<RollbackResult>}},
           .conflict_status = 409}};
}

}  // namespace konsul::history
