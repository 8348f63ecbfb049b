// The replicated records of token quotas and metering, and the commands that change them
// (docs/internals/formats/kv.md). Values; commands suspend as state::Effects does. Times are in
// seconds since the Unix epoch.
#ifndef KONSUL_CORE_TENANCY_QUOTA_RECORDS_H_
#define KONSUL_CORE_TENANCY_QUOTA_RECORDS_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::quota {

// 0 is unlimited.
struct TokenLimits {
  uint64_t watches = 0, rate = 0, burst = 0;
  bool suspended = false;

  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Watches", &TokenLimits::watches, 0),
                        Field("RequestsPerSecond", &TokenLimits::rate, 1),
                        Field("Burst", &TokenLimits::burst, 2),
                        Field("Suspended", &TokenLimits::suspended, 3));
  }
  friend bool operator==(const TokenLimits&, const TokenLimits&) = default;
};

// Exists only while the token does, and has a limit or is suspended.
struct TokenQuota {
  std::string accessor;
  TokenLimits by_operator = {}, by_team = {};  // the stricter applies
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable = state::Table::kTokenQuotas;
  static constexpr absl::string_view kNoun = "token quota";
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  std::string Key() const { return accessor; }
  absl::Status Validate() const { return absl::OkStatus(); }
  TokenLimits Effective() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("AccessorID", &TokenQuota::accessor, 0),
                        Field("Operator", &TokenQuota::by_operator, 1),
                        Field("Team", &TokenQuota::by_team, 2),
                        Field("CreateIndex", &TokenQuota::create_index, 3).Label("indexes"),
                        Field("ModifyIndex", &TokenQuota::modify_index, 4).Label("indexes"));
  }
  friend bool operator==(const TokenQuota&, const TokenQuota&) = default;
};

// Not successful if the token is missing, or the row is not at its ModifyIndex (0: missing).
struct SetTokenQuota {
  TokenQuota row;

  static constexpr uint8_t kCommand = 35;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Embedded("", &SetTokenQuota::row, 0));
  }
  friend bool operator==(const SetTokenQuota&, const SetTokenQuota&) = default;
};

inline constexpr uint64_t kHour = 3600, kDay = 24 * kHour;
inline constexpr uint64_t kHourlyDays = 14, kServiceDays = 92, kRetentionDaysMax = 3660;
inline constexpr uint64_t kMicros = 1'000'000;  // money is stored in millionths

// The row kSettingsKey has the settings, and the row of a namespace's name its budget.
struct Settings {
  static constexpr absl::string_view kSettingsKey = "*";

  std::string key = std::string(kSettingsKey);
  std::string currency = "USD";
  uint64_t million_reads = 0, million_writes = 0, gib_month = 0, instance_month = 0;
  Duration interval = 5min;
  uint64_t retention_days = 400;
  uint64_t budget = 0;
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable = state::Table::kUsageSettings;
  static constexpr absl::string_view kNoun = "usage setting";
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  std::string Key() const { return key; }
  // InvalidArgument names the member.
  absl::Status Validate() const;
  // A stored time of last use is updated only when it is older than this.
  uint64_t Resolution() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("Key", &Settings::key, 0), Field("Currency", &Settings::currency, 1),
                        Field("MillionReads", &Settings::million_reads, 2),
                        Field("MillionWrites", &Settings::million_writes, 3),
                        Field("GiBMonth", &Settings::gib_month, 4),
                        Field("InstanceMonth", &Settings::instance_month, 5),
                        Field("FlushInterval", &Settings::interval, 6),
                        Field("RetentionDays", &Settings::retention_days, 7),
                        Field("Budget", &Settings::budget, 8),
                        Field("CreateIndex", &Settings::create_index, 9).Label("indexes"),
                        Field("ModifyIndex", &Settings::modify_index, 10).Label("indexes"));
  }
  friend bool operator==(const Settings&, const Settings&) = default;
};
// The defaults if none are stored.
absl::StatusOr<Settings> SettingsOf(const state::ReadTxn& txn);

// A budget of 0 is deleted. Not successful if the budget's namespace is missing, or the settings
// are not at their ModifyIndex.
struct SetSettings {
  Settings row;

  static constexpr uint8_t kCommand = 36;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Embedded("", &SetSettings::row, 0));
  }
  friend bool operator==(const SetSettings&, const SetSettings&) = default;
};

// A row of Table::kUsage. SUBJECT is SubjectOf.
//
//   d/DAY/SUBJECT, h/HOUR/SUBJECT, s/DAY/SUBJECT  name_space, counts and *_seconds of a bucket
//   l/SUBJECT   name_space, and the bytes and instances that it has had `since`
//   m/RUN       the `sequence` and time (`since`) of a server process's last Flush
//   o           `since` when usage has been observed
//   u/PAGE      `times` of last use
struct UsageRow {
  std::string key;
  std::string name_space = {};
  uint64_t reads = 0, writes = 0, byte_seconds = 0, instance_seconds = 0;
  uint64_t bytes = 0, instances = 0, since = 0, first = 0;  // first: when the row was created
  uint64_t sequence = 0;
  std::string times = {};
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable = state::Table::kUsage;
  static constexpr absl::string_view kNoun = "usage record";
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  std::string Key() const { return key; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("Key", &UsageRow::key, 0), Field("Namespace", &UsageRow::name_space, 1),
        Field("Reads", &UsageRow::reads, 2), Field("Writes", &UsageRow::writes, 3),
        Field("ByteSeconds", &UsageRow::byte_seconds, 4),
        Field("InstanceSeconds", &UsageRow::instance_seconds, 5),
        Field("Bytes", &UsageRow::bytes, 6), Field("Instances", &UsageRow::instances, 7),
        Field("Since", &UsageRow::since, 8), Field("First", &UsageRow::first, 9),
        Field("Sequence", &UsageRow::sequence, 10), record::Bytes("Times", &UsageRow::times, 11),
        Field("CreateIndex", &UsageRow::create_index, 12).Label("indexes"),
        Field("ModifyIndex", &UsageRow::modify_index, 13).Label("indexes"));
  }
  friend bool operator==(const UsageRow&, const UsageRow&) = default;
};

inline constexpr absl::string_view kLevelPrefix = "l/", kObservedKey = "o";
inline constexpr size_t kSubjectPrefixSize = 17, kServiceNameMax = 255;
// The namespace's ID in hexadecimal, a slash, and the service if there is one.
std::string SubjectOf(uint64_t scope, absl::string_view service = "");

// A series of buckets.
struct Buckets {
  char letter;
  uint64_t width, days_max;

  std::string Prefix(uint64_t bucket) const;
  // The first bucket that is still kept.
  uint64_t Oldest(const Settings& settings, uint64_t now) const;
  // Visits the buckets that overlap [from, to), with the seconds of the overlap.
  void Spread(uint64_t from, uint64_t to,
              absl::FunctionRef<void(uint64_t bucket, uint64_t seconds)> visit) const;
};
inline constexpr Buckets kHourly{'h', kHour, kHourlyDays}, kDaily{'d', kDay, kRetentionDaysMax},
    kOfServices{'s', kDay, kServiceDays};

// Times of last use are kept in a table of fixed size. An item's hash selects a page and two of its
// slots; the older of the two is never earlier than the item's last use.
inline constexpr uint64_t kPages = 16384, kSlots = 64;
constexpr uint64_t PageOf(uint64_t item) { return item % kPages; }
constexpr uint64_t SlotsOf(uint64_t item) {
  return uint64_t{1} << (item >> 32U) % kSlots | uint64_t{1} << (item >> 40U) % kSlots;
}
std::string PageKey(uint64_t page);
// 0: never.
uint64_t TimeAt(const UsageRow& page, uint64_t slot);

// What a server has counted, and the leader has sampled. Applied at most once.
struct Flush {
  uint64_t run = 0, sequence = 0;  // random for each process; ascending from 1
  uint64_t now = 0;
  std::vector<UsageRow> counts = {}, levels = {};  // their keys are subjects
  std::string uses = {};                           // pages and their slots, each as EncodeU64

  static constexpr uint8_t kCommand = 37;
  static constexpr uint64_t kLevel = state::kLevelTenancy;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Flush::run, 0), Hidden(&Flush::sequence, 1), Hidden(&Flush::now, 2),
                        Hidden(&Flush::counts, 3), Hidden(&Flush::levels, 4),
                        record::Bytes("", &Flush::uses, 5));
  }
  friend bool operator==(const Flush&, const Flush&) = default;
};
// From a server that does not meter. Nothing counts as idle before it has been observed again.
struct EndObservation {
  bool unused = false;

  static constexpr uint8_t kCommand = 64;
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&EndObservation::unused, 0));
  }
  friend bool operator==(const EndObservation&, const EndObservation&) = default;
};
// How long a repeated Flush is recognized.
inline constexpr uint64_t kRunKept = 7 * kDay;

state::OutcomeOr Apply(state::Effects& effects, const SetTokenQuota& command);
state::OutcomeOr Apply(state::Effects& effects, const SetSettings& command);
state::OutcomeOr Apply(state::Effects& effects, const Flush& flush);
state::OutcomeOr Apply(state::Effects& effects, const EndObservation& end);

// Triggers: a token's quota and a namespace's budget are deleted with them.
absl::Status OnToken(state::Effects& effects, absl::string_view accessor,
                     std::optional<absl::string_view> value);
absl::Status OnNamespace(state::Effects& effects, absl::string_view name,
                         std::optional<absl::string_view> value);

}  // namespace konsul::quota

#endif  // KONSUL_CORE_TENANCY_QUOTA_RECORDS_H_
