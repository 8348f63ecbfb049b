// Totals, trends, costs and budgets from the usage tables. Suspends as the transaction does.
#ifndef KONSUL_CORE_TENANCY_QUOTA_REPORT_H_
#define KONSUL_CORE_TENANCY_QUOTA_REPORT_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/state/table_store.h"
#include "core/tenancy/quota/records.h"

namespace konsul::quota {

inline constexpr size_t kPointsMax = 100'000;  // rows and points of one report

// In seconds since the Unix epoch.
uint64_t Now(const env::Env& env);
// RFC 3339; empty for 0.
std::string FormatTime(uint64_t time);
uint64_t StartOfMonth(uint64_t time, int months_later = 0);
// 0 before the first Flush.
absl::StatusOr<uint64_t> ObservedSince(const state::ReadTxn& txn);

struct Amounts {
  uint64_t reads = 0, writes = 0;
  double gib_hours = 0, instance_hours = 0;

  Amounts& operator+=(const Amounts& other);
  double Cost(const Settings& prices) const;
};

struct Series {
  std::string name_space;
  Amounts total;
  std::map<uint64_t, Amounts> points;  // by the start of the bucket
};

struct Selection {
  Buckets buckets = kDaily;
  uint64_t from = 0, to = 0;  // all buckets that overlap [from, to)
  std::string prefix = {};    // of the subjects
  bool exact = false;         // `prefix` is the whole subject
  bool points = false;
};

// By subject. OutOfRange above kPointsMax.
absl::StatusOr<std::map<std::string, Series>> Report(const state::ReadTxn& txn,
                                                     const Settings& settings, uint64_t now,
                                                     const Selection& selection);

struct Budget {
  std::string name_space;
  double amount = 0, spent = 0, forecast = 0;

  absl::string_view State() const {
    return spent > amount ? "exceeded" : forecast > amount ? "at-risk" : "ok";
  }
};
// For the calendar month of `now`, in UTC. Ascending by namespace.
absl::StatusOr<std::vector<Budget>> Budgets(const state::ReadTxn& txn, uint64_t now);

}  // namespace konsul::quota

#endif  // KONSUL_CORE_TENANCY_QUOTA_REPORT_H_
