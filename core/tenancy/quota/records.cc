#include "core/tenancy/quota/records.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::quota {
namespace {

using state::Effects;
using state::Outcome;
using state::Table;

constexpr size_t kTimeBytes = 4, kNumberBytes = 8;
constexpr size_t kExpiredMax = 4096;  // rows that one Flush deletes from each series

uint64_t Stricter(uint64_t a, uint64_t b) { return a == 0 || b == 0 ? a + b : std::min(a, b); }

absl::Status DeleteIfThere(Effects& effects, Table table, absl::string_view key) {
  return effects.read().Get(table, key) ? effects.Delete(table, key) : absl::OkStatus();
}

absl::Status Update(Effects& effects, const std::string& key,
                    absl::FunctionRef<void(UsageRow&)> change) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<UsageRow>(effects.read(), key));
  UsageRow row = before.value_or(UsageRow{.key = key});
  change(row);
  return state::StoreRow(effects, std::move(row), before);
}

std::vector<Buckets> SeriesOf(absl::string_view subject) {
  if (subject.size() > kSubjectPrefixSize) return {kOfServices};
  return {kHourly, kDaily};
}

absl::Status AddCounts(Effects& effects, const UsageRow& counts, uint64_t now) {
  for (const Buckets& series : SeriesOf(counts.key)) {
    KONSUL_RETURN_IF_ERROR(
        Update(effects, series.Prefix(now / series.width) + counts.key, [&](UsageRow& row) {
          row.name_space = counts.name_space;
          row.reads += counts.reads;
          row.writes += counts.writes;
        }));
  }
  return absl::OkStatus();
}

// Adds the previous level to the buckets up to `now`, so an unchanged one needs no writes.
absl::Status SetLevel(Effects& effects, const Settings& settings, const UsageRow& level,
                      uint64_t now) {
  const std::string key = absl::StrCat(kLevelPrefix, level.key);
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<UsageRow>(effects.read(), key));
  absl::Status status;
  for (const Buckets& series : before ? SeriesOf(level.key) : std::vector<Buckets>()) {
    const uint64_t from = std::max(before->since, series.Oldest(settings, now) * series.width);
    series.Spread(from, now, [&](uint64_t bucket, uint64_t seconds) {
      if (!status.ok()) return;
      status = Update(effects, series.Prefix(bucket) + level.key, [&](UsageRow& row) {
        row.name_space = before->name_space;
        row.byte_seconds += before->bytes * seconds;
        row.instance_seconds += before->instances * seconds;
      });
    });
  }
  KONSUL_RETURN_IF_ERROR(status);
  if (level.bytes == 0 && level.instances == 0) return DeleteIfThere(effects, Table::kUsage, key);
  return Update(effects, key, [&](UsageRow& row) {
    row.name_space = level.name_space;
    row.bytes = level.bytes;
    row.instances = level.instances;
    // A leader with an earlier clock must not add the same time again.
    row.since = std::max(row.since, now);
    if (!before) row.first = now;
  });
}

absl::Status AddUses(Effects& effects, absl::string_view uses, uint64_t now) {
  now = std::min<uint64_t>(now, std::numeric_limits<uint32_t>::max());
  const std::string time = state::EncodeU64(now).substr(kNumberBytes - kTimeBytes);
  for (; uses.size() >= 2 * kNumberBytes; uses.remove_prefix(2 * kNumberBytes)) {
    const uint64_t page = state::DecodeU64(uses.substr(0, kNumberBytes)).value_or(0) % kPages;
    const uint64_t slots = state::DecodeU64(uses.substr(kNumberBytes, kNumberBytes)).value_or(0);
    KONSUL_RETURN_IF_ERROR(Update(effects, PageKey(page), [&](UsageRow& row) {
      row.times.resize(kSlots * kTimeBytes);
      for (uint64_t slot = 0; slot < kSlots; ++slot) {
        if ((slots >> slot & 1U) == 0 || TimeAt(row, slot) >= now) continue;
        row.times.replace(slot * kTimeBytes, kTimeBytes, time);
      }
    }));
  }
  return absl::OkStatus();
}

absl::Status Expire(Effects& effects, const Settings& settings, uint64_t now) {
  std::vector<std::string> keys;
  for (const Buckets& series : {kHourly, kDaily, kOfServices}) {
    const std::string end = series.Prefix(series.Oldest(settings, now));
    const size_t most = keys.size() + kExpiredMax;
    effects.read().Scan(Table::kUsage, series.Prefix(0),
                        [&](absl::string_view key, absl::string_view) {
                          if (key >= end) return false;
                          keys.emplace_back(key);
                          return keys.size() < most;
                        });
  }
  KONSUL_RETURN_IF_ERROR(state::ScanRows<UsageRow>(effects.read(), "m/", [&](const UsageRow& run) {
    if (run.since + kRunKept < now) keys.push_back(run.key);
    return true;
  }));
  for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kUsage, key));
  return absl::OkStatus();
}

bool IsSubject(absl::string_view subject) {
  return subject.size() >= kSubjectPrefixSize &&
         subject.size() <= kSubjectPrefixSize + kServiceNameMax;
}

}  // namespace

TokenLimits TokenQuota::Effective() const {
  const auto burst = [](const TokenLimits& each) {
    return each.burst != 0 ? each.burst : each.rate;
  };
  const uint64_t rate = Stricter(by_operator.rate, by_team.rate);
  return {.watches = Stricter(by_operator.watches, by_team.watches),
          .rate = rate,
          .burst = rate == 0 ? 0 : Stricter(burst(by_operator), burst(by_team)),
          .suspended = by_operator.suspended || by_team.suspended};
}

absl::Status Settings::Validate() const {
  if (currency.size() != 3 || !absl::c_all_of(currency, absl::ascii_isupper)) {
    return absl::InvalidArgumentError("Currency must be three capital letters, such as EUR");
  }
  if (interval < 100ms || interval > 1h) {
    return absl::InvalidArgumentError("FlushInterval must be between 100ms and 1h");
  }
  // A budget needs the whole month.
  if (retention_days < 31 || retention_days > kRetentionDaysMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("RetentionDays must be between 31 and ", kRetentionDaysMax));
  }
  return absl::OkStatus();
}

uint64_t Settings::Resolution() const {
  return static_cast<uint64_t>(std::clamp<Duration>(12 * interval, 1s, 12h) / 1s);
}

absl::StatusOr<Settings> SettingsOf(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(const auto row, state::FindRow<Settings>(txn, Settings::kSettingsKey));
  return row.value_or(Settings());
}

absl::Status UsageRow::Validate() const {
  if (!absl::StartsWith(key, kLevelPrefix) || IsSubject(key.substr(kLevelPrefix.size()))) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError("the key names no namespace or service");
}

std::string SubjectOf(uint64_t scope, absl::string_view service) {
  return absl::StrCat(absl::Hex(scope, absl::kZeroPad16), "/", service);
}

std::string Buckets::Prefix(uint64_t bucket) const {
  return absl::StrCat(absl::string_view(&letter, 1), "/", absl::Dec(bucket, absl::kZeroPad8), "/");
}

uint64_t Buckets::Oldest(const Settings& settings, uint64_t now) const {
  return (now - std::min(now, std::min(days_max, settings.retention_days) * kDay)) / width;
}

void Buckets::Spread(uint64_t from, uint64_t to,
                     absl::FunctionRef<void(uint64_t, uint64_t)> visit) const {
  while (from < to) {
    const uint64_t seconds = std::min(to - from, width - from % width);
    visit(from / width, seconds);
    from += seconds;
  }
}

std::string PageKey(uint64_t page) { return absl::StrCat("u/", absl::Hex(page, absl::kZeroPad4)); }

uint64_t TimeAt(const UsageRow& page, uint64_t slot) {
  if (page.times.size() != kSlots * kTimeBytes) return 0;
  uint64_t time = 0;
  for (const char byte : absl::string_view(page.times).substr(slot * kTimeBytes, kTimeBytes)) {
    time = time << 8U | static_cast<uint8_t>(byte);
  }
  return time;
}

state::OutcomeOr Apply(Effects& effects, const SetTokenQuota& command) {
  const TokenQuota& row = command.row;
  if (row.accessor.empty() || row.accessor.size() > state::TableStore::kMaxKeySize ||
      !effects.read().Get(Table::kAclTokens, row.accessor)) {
    return Outcome::No();
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<TokenQuota>(effects.read(), row.Key()));
  if (row.modify_index != (before ? before->modify_index : 0)) return Outcome::No();
  const bool empty = row.by_operator == TokenLimits() && row.by_team == TokenLimits();
  KONSUL_RETURN_IF_ERROR(empty ? DeleteIfThere(effects, TokenQuota::kTable, row.accessor)
                               : state::StoreRow(effects, row, before));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const SetSettings& command) {
  const Settings& row = command.row;
  if (const absl::Status valid = row.Validate(); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Settings>(effects.read(), row.key));
  const bool is_budget = row.key != Settings::kSettingsKey;
  if (is_budget) {
    KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(effects.read(), row.key));
    if (!space) return Outcome::No();
  } else if (row.modify_index != (before ? before->modify_index : 0)) {
    return Outcome::No();
  }
  KONSUL_RETURN_IF_ERROR(is_budget && row.budget == 0
                             ? DeleteIfThere(effects, Settings::kTable, row.key)
                             : state::StoreRow(effects, row, before));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const Flush& flush) {
  const auto named = [](const UsageRow& each) { return IsSubject(each.key); };
  if (!absl::c_all_of(flush.counts, named) || !absl::c_all_of(flush.levels, named)) {
    return Outcome::Refused("A usage record names no namespace or service");
  }
  const std::string run = absl::StrCat("m/", absl::Hex(flush.run, absl::kZeroPad16));
  KONSUL_ASSIGN_OR_RETURN(const auto last, state::FindRow<UsageRow>(effects.read(), run));
  if (last && last->sequence >= flush.sequence) return Outcome::No();
  KONSUL_ASSIGN_OR_RETURN(const Settings settings, SettingsOf(effects.read()));
  KONSUL_RETURN_IF_ERROR(Update(effects, run, [&](UsageRow& row) {
    row.sequence = flush.sequence;
    row.since = flush.now;
  }));
  KONSUL_RETURN_IF_ERROR(Update(effects, std::string(kObservedKey), [&](UsageRow& row) {
    if (row.since == 0) row.since = flush.now;
  }));
  for (const UsageRow& each : flush.counts) {
    KONSUL_RETURN_IF_ERROR(AddCounts(effects, each, flush.now));
  }
  for (const UsageRow& each : flush.levels) {
    KONSUL_RETURN_IF_ERROR(SetLevel(effects, settings, each, flush.now));
  }
  KONSUL_RETURN_IF_ERROR(AddUses(effects, flush.uses, flush.now));
  KONSUL_RETURN_IF_ERROR(Expire(effects, settings, flush.now));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const EndObservation&) {
  KONSUL_RETURN_IF_ERROR(DeleteIfThere(effects, Table::kUsage, kObservedKey));
  return Outcome::Done();
}

absl::Status OnToken(Effects& effects, absl::string_view accessor,
                     std::optional<absl::string_view> value) {
  return value ? absl::OkStatus() : DeleteIfThere(effects, TokenQuota::kTable, accessor);
}

absl::Status OnNamespace(Effects& effects, absl::string_view name,
                         std::optional<absl::string_view> value) {
  return value ? absl::OkStatus() : DeleteIfThere(effects, Settings::kTable, name);
}

}  // namespace konsul::quota

namespace konsul::record {

template struct Codec<quota::TokenQuota>;
template struct Codec<quota::Settings>;
template struct Codec<quota::UsageRow>;
template struct UnionCodec<quota::SetTokenQuota>;
template struct UnionCodec<quota::SetSettings>;
template struct UnionCodec<quota::Flush>;
template struct UnionCodec<quota::EndObservation>;
template void WriteJson(const quota::TokenLimits&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, quota::TokenLimits&);
template std::vector<Member> Describe<quota::TokenLimits>();

}  // namespace konsul::record
