#include "core/tenancy/quota/report.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/civil_time.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/record/text.h"
#include "core/state/rows.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::quota {
namespace {

constexpr double kHoursPerMonth = 730, kGiB = 1U << 30U;

double Real(uint64_t number) { return static_cast<double>(number); }

Amounts AmountsOf(const UsageRow& row, double byte_seconds, double instance_seconds) {
  return {row.reads, row.writes, byte_seconds / kGiB / kHour, instance_seconds / kHour};
}

}  // namespace

uint64_t Now(const env::Env& env) {
  return static_cast<uint64_t>(std::max<int64_t>(Duration(env.clock.WallNow().ns) / 1s, 1));
}

std::string FormatTime(uint64_t time) {
  if (time == 0) return "";
  const auto seconds = static_cast<int64_t>(std::min<uint64_t>(time, UINT32_MAX));
  return record::FormatRfc3339(WallTime{Duration(std::chrono::seconds(seconds)).count()});
}

uint64_t StartOfMonth(uint64_t time, int months_later) {
  const absl::CivilSecond epoch(1970);
  const absl::CivilMonth month(epoch + static_cast<int64_t>(time));
  return static_cast<uint64_t>(absl::CivilSecond(month + months_later) - epoch);
}

absl::StatusOr<uint64_t> ObservedSince(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(const auto row, state::FindRow<UsageRow>(txn, kObservedKey));
  return row ? row->since : 0;
}

Amounts& Amounts::operator+=(const Amounts& other) {
  reads += other.reads;
  writes += other.writes;
  gib_hours += other.gib_hours;
  instance_hours += other.instance_hours;
  return *this;
}

double Amounts::Cost(const Settings& prices) const {
  const double requests =
      Real(reads) * Real(prices.million_reads) + Real(writes) * Real(prices.million_writes);
  const double levels =
      gib_hours * Real(prices.gib_month) + instance_hours * Real(prices.instance_month);
  return (requests / 1e6 + levels / kHoursPerMonth) / kMicros;
}

absl::StatusOr<std::map<std::string, Series>> Report(const state::ReadTxn& txn,
                                                     const Settings& settings, uint64_t now,
                                                     const Selection& selection) {
  const Buckets& buckets = selection.buckets;
  const uint64_t first = std::max(selection.from / buckets.width, buckets.Oldest(settings, now));
  const uint64_t end = (std::min(selection.to, now + 1) + buckets.width - 1) / buckets.width;
  std::map<std::string, Series> all;
  size_t points = 0;
  const auto add = [&](Series& series, uint64_t bucket, const Amounts& amounts) {
    series.total += amounts;
    if (!selection.points) return;
    const auto [point, is_new] = series.points.try_emplace(bucket * buckets.width);
    point->second += amounts;
    points += is_new ? 1 : 0;
  };
  const auto scan = [&](const std::string& prefix,
                        absl::FunctionRef<void(Series&, const UsageRow&)> visit) {
    return state::ScanRows<UsageRow>(txn, prefix + selection.prefix, [&](const UsageRow& row) {
      if (row.key.size() < prefix.size() + kSubjectPrefixSize) return true;
      const std::string subject = row.key.substr(prefix.size());
      if (selection.exact && subject != selection.prefix) return false;
      if ((subject.size() > kSubjectPrefixSize) == (buckets.letter == kOfServices.letter)) {
        Series& series = all[subject];
        series.name_space = row.name_space;
        visit(series, row);
      }
      return all.size() + points <= kPointsMax;
    });
  };
  for (uint64_t bucket = first; bucket < end; ++bucket) {
    KONSUL_RETURN_IF_ERROR(scan(buckets.Prefix(bucket), [&](Series& series, const UsageRow& row) {
      add(series, bucket, AmountsOf(row, Real(row.byte_seconds), Real(row.instance_seconds)));
    }));
  }
  // The current levels are added to the buckets only when they change.
  KONSUL_RETURN_IF_ERROR(scan(std::string(kLevelPrefix), [&](Series& series, const UsageRow& row) {
    buckets.Spread(
        std::max(row.since, first * buckets.width), std::min(now, end * buckets.width),
        [&](uint64_t bucket, uint64_t seconds) {
          add(series, bucket,
              AmountsOf(row, Real(row.bytes) * Real(seconds), Real(row.instances) * Real(seconds)));
        });
  }));
  if (all.size() + points > kPointsMax) {
    return absl::OutOfRangeError(
        absl::StrCat("The report has more than ", kPointsMax,
                     " rows and points; select a namespace, a service or a shorter range"));
  }
  std::erase_if(all, [](const auto& each) {
    const Amounts& total = each.second.total;
    return total.reads + total.writes == 0 && total.gib_hours + total.instance_hours == 0;
  });
  return all;
}

absl::StatusOr<std::vector<Budget>> Budgets(const state::ReadTxn& txn, uint64_t now) {
  std::vector<Budget> budgets;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Settings>(txn, "", [&](const Settings& row) {
    if (row.budget != 0) budgets.push_back({row.key, Real(row.budget) / kMicros});
    return true;
  }));
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(txn));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t observed, ObservedSince(txn));
  const uint64_t start = StartOfMonth(now), end = StartOfMonth(now, 1);
  // At least a day, or the first minutes of a month would decide the forecast.
  const uint64_t elapsed = std::max(now - std::clamp(observed, start, now), kDay);
  for (Budget& budget : budgets) {
    KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(txn, budget.name_space));
    if (!space) continue;
    KONSUL_ASSIGN_OR_RETURN(
        const auto report,
        Report(txn, settings, now,
               {.from = start, .to = end, .prefix = SubjectOf(space->id), .exact = true}));
    for (const auto& [subject, series] : report) budget.spent += series.total.Cost(settings);
    budget.forecast = budget.spent * (1 + Real(end - now) / Real(elapsed));
  }
  return budgets;
}

}  // namespace konsul::quota
