#include "core/alert/departures.h"

#include <algorithm>
#include <optional>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/agent/proxy.h"
#include "core/base/status.h"
#include "core/catalog/history.h"
#include "core/catalog/instances.h"
#include "core/state/keys.h"

namespace konsul::alert {
namespace {

constexpr char kRetirement[] = "retirement";
constexpr size_t kIndexDigits = 14;  // at the start of an alert's ID

// What the scanned part of the history shows of one instance.
struct Life {
  std::optional<Duration> registered;
  std::set<std::string> critical = {};  // checks
  bool has_passed = false;
};

void NoteCheck(const catalog::HealthChange& change, Life& life) {
  if (change.status == catalog::kCritical) {
    life.critical.insert(change.check);
    return;
  }
  life.critical.erase(change.check);
  if (change.status != catalog::kDeregistered && life.critical.empty()) life.has_passed = true;
}

void NoteDeparture(const catalog::HealthChange& change, const Life& life, Departures& departures) {
  const std::string service = state::ServiceNameKey(change.service);
  if (std::ranges::any_of(life.critical, &catalog::IsMaintenance)) {
    departures.erase(service);
    return;
  }
  // A new instance is critical until its first result. Later ones of a crash loop never pass.
  const bool was_healthy = life.has_passed || !life.registered;
  if (!was_healthy && !life.critical.empty() && !departures.contains(service)) return;
  Departure& departure = departures[service];
  departure.index = change.index;
  departure.failing = !life.critical.empty();
  departure.of_primary |= change.was_primary;
  if (!change.owner.empty()) departure.owner = change.owner;
  const Duration lifetime = life.registered ? change.time - *life.registered : kLifetimeMax;
  departure.lifetime = std::clamp(lifetime, departure.lifetime, kLifetimeMax);
}

}  // namespace

absl::StatusOr<Departures> FindDepartures(const state::ReadTxn& tables, Duration since) {
  KONSUL_ASSIGN_OR_RETURN(const catalog::RecentChanges recent,
                          catalog::FindRecent(tables, since - kLifetimeMax));
  std::map<std::string, Life> lives;
  Departures departures;
  absl::Status status;
  tables.Scan(state::Table::kHistory, recent.first, [&](absl::string_view, absl::string_view row) {
    const auto change = record::Decode<catalog::HealthChange>(row);
    status = change.status();
    if (!change.ok() || change->service.empty()) return change.ok();
    const std::string instance = state::ServiceKey(change->node, change->service_id);
    if (!change->check.empty()) {
      NoteCheck(*change, lives[instance]);
    } else if (change->status == catalog::kRegistered) {
      lives[instance] = {change->time};
    } else {
      if (change->time >= since) NoteDeparture(*change, lives[instance], departures);
      lives.erase(instance);
    }
    return true;
  });
  KONSUL_RETURN_IF_ERROR(status);
  return departures;
}

std::string LostPrimarySummary(const std::string& service) {
  return absl::StrCat("The primary of ", service, " was deregistered, and has no successor. ",
                      "If that is intended: konsulctl alert retire ", service);
}

bool IsForLostPrimary(const Alert& alert) {
  return alert.summary == LostPrimarySummary(alert.service);
}

bool OutlastsInstances(const Alert& alert) {
  const Type type = TypeNamed(alert.type);
  return type == Type::kHealthyInstances || type == Type::kHealthyPercent ||
         type == Type::kNoPrimary || type == Type::kVanished;
}

Alert MakeRetirement(const std::string& name_space, const std::string& service, uint64_t index,
                     const std::string& now) {
  return {.id = absl::StrCat(absl::Hex(index, absl::kZeroPad14), "ffff"),
          .type = kRetirement,
          .name_space = name_space,
          .service = service,
          .subject = service,
          .severity = "warning",
          .status = kResolved,
          .summary = service + " was retired",
          .starts = now,
          .ends = now};
}

bool IsRetirement(const Alert& alert) { return alert.type == kRetirement; }

uint64_t IndexOf(const Alert& alert) {
  uint64_t index = 0;
  return absl::SimpleHexAtoi(alert.id.substr(0, kIndexDigits), &index) ? index : 0;
}

std::string RetiredWith(const std::string& service) {
  return std::string(absl::StripSuffix(service, agent::kSidecarSuffix));
}

}  // namespace konsul::alert
