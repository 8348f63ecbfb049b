// Reads keys as they were at an earlier point. The entry at a point is the one that the key's first
// later change replaced, or else the current entry.
//
// Functions suspend as their transaction does. Errors: DataLoss for a damaged row; others as noted,
// fit for the client.
#ifndef KONSUL_CORE_KV_HISTORY_READER_H_
#define KONSUL_CORE_KV_HISTORY_READER_H_

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/kv/entry.h"
#include "core/kv/history/records.h"
#include "core/record/field.h"
#include "core/state/table_store.h"

namespace konsul::history {

// One key, or all keys with a prefix.
struct Scope {
  std::string key;
  bool prefix = false;

  bool Contains(absl::string_view other) const;
  static constexpr auto Fields() {
    return record::List(record::Bytes("", &Scope::key, 0), record::Hidden(&Scope::prefix, 1));
  }
  friend bool operator==(const Scope&, const Scope&) = default;
};

// An index or a time. Changes at exactly that point have happened.
struct Point {
  static constexpr Point Now() { return {.value = UINT64_MAX}; }

  uint64_t value = 0;
  bool is_time = false;

  bool Precedes(const Stamp& stamp) const {
    return is_time ? stamp.time == Stamp::kUndated || value < stamp.time : value < stamp.index;
  }
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Point::value, 0), record::Hidden(&Point::is_time, 1));
  }
  friend bool operator==(const Point&, const Point&) = default;
};

// The first key of a table at or after `from`; empty without one.
std::string SeekKey(const state::ReadTxn& txn, state::Table table, absl::string_view from);

// The rule whose prefix `key` starts with.
absl::StatusOr<std::optional<Rule>> FindRule(const state::ReadTxn& txn, absl::string_view key);
absl::StatusOr<std::vector<Rule>> ListRules(const state::ReadTxn& txn);

// The stamps of a key's versions, newest first, including those of deleted rules.
std::vector<Stamp> StampsOf(const state::ReadTxn& txn, absl::string_view key);

// RFC 3339 with all decimals, so that it can be passed back as a point; empty if undated.
std::string FormatTime(uint64_t time);

// Whether the error is the FailedPrecondition for a point outside the retained history.
bool IsGone(const absl::Status& status);

// The history of a scope. The transaction outlives it.
class Reader {
 public:
  // Keys for which it returns false are skipped, and cause no error.
  using Visible = std::function<bool(absl::string_view key)>;

  // NotFound unless one rule covers the whole scope.
  static absl::StatusOr<Reader> Open(const state::ReadTxn& txn, Scope scope, Visible visible);

  const Rule& rule() const { return rule_; }

  // IsGone if the rule does not retain the point. Call it before EntryAt.
  absl::Status Check(Point point) const;
  // IsGone if the key's versions do not reach back that far.
  absl::StatusOr<std::optional<kv::Entry>> EntryAt(absl::string_view key, Point point) const;
  // Whether the key changed between the two points, in either order.
  bool ChangedBetween(absl::string_view key, Point a, Point b) const;

  // Visits the keys at or after `from`, ascending, until `visit` returns false: those with versions
  // and, if `unchanged` is set, also the current ones. Returns the refused key, or "" at the end.
  absl::StatusOr<std::string> ForEachKey(
      absl::string_view from, bool unchanged,
      absl::FunctionRef<absl::StatusOr<bool>(const std::string& key)> visit) const;

 private:
  Reader(const state::ReadTxn& txn, Scope scope, Visible visible, Rule rule);

  // The index of the key's first change after the point; 0 without one.
  uint64_t FirstChangeAfter(absl::string_view key, Point point) const;
  absl::StatusOr<Version> VersionAt(absl::string_view key, uint64_t index) const;
  // The error that names the oldest point at which the whole scope can be read.
  absl::Status TooOld() const;

  const state::ReadTxn* txn_;
  Scope scope_;
  Visible visible_;
  Rule rule_;
};

}  // namespace konsul::history

#endif  // KONSUL_CORE_KV_HISTORY_READER_H_
