#include "core/anomaly/store/runs.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/catalog/rules.h"
#include "core/record/codec_impl.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/scope.h"

namespace konsul::remedy {
namespace {

using state::Effects;
using state::Outcome;
using state::Table;

constexpr char kIsStopped[] = "automation is stopped";

// Begins or ends what `step` does to an instance. `check` is the ID of its maintenance.
absl::Status HoldOne(Effects& effects, const Run& run, const Step& step, const Target& target,
                     const std::string& check, bool begins) {
  KONSUL_ASSIGN_OR_RETURN(auto service,
                          catalog::FindService(effects.read(), target.node, target.id));
  if (!service || (begins && !absl::EqualsIgnoreCase(service->name, run.service) &&
                   !absl::EqualsIgnoreCase(catalog::ConnectedName(*service), run.service)))
    return absl::OkStatus();
  catalog::Register command{.node = {.name = service->node}, .skip_node = true};
  catalog::Weights& weights = service->weights;
  if (step.action == kMaintenance) {
    if (!begins) return catalog::Apply(effects, catalog::Deregister{service->node, check}).status();
    command.checks.push_back({.node = service->node,
                              .id = check,
                              .name = "Service Maintenance Mode",
                              .status = std::string(catalog::kCritical),
                              .notes = absl::StrCat("Until remediation run ", run.id, " ends"),
                              .type = "maintenance",
                              .service_id = service->id});
  } else if (begins) {
    service->meta[kHoldMeta] = absl::StrCat(weights.passing, ",", weights.warning);
    weights = {std::min(weights.passing, step.weight), std::min(weights.warning, step.weight)};
    command.services = {*service};
  } else if (const auto held = service->meta.extract(kHoldMeta)) {
    const std::pair<std::string, std::string> before = absl::StrSplit(held.mapped(), ',');
    if (absl::SimpleAtoi(before.first, &weights.passing) &&
        absl::SimpleAtoi(before.second, &weights.warning))
      command.services = {*service};
  }
  if (!service->Validate().ok()) command.services.clear();
  return catalog::Apply(effects, command).status();
}

// Traffic in the mesh goes to the sidecars.
absl::Status Hold(Effects& effects, const Run& run, const Step& step, bool begins) {
  if (!step.Holds()) return absl::OkStatus();
  for (int number = 0; const Target& each : run.instances) {
    for (const char* suffix : {"", "-sidecar-proxy"})
      KONSUL_RETURN_IF_ERROR(HoldOne(effects, run, step, {each.node, each.id + suffix},
                                     absl::StrCat(kHoldCheck, run.id, ".", number++), begins));
  }
  return absl::OkStatus();
}

void AddEvent(const Effects& effects, Event event, Run& run) {
  event.message = event.message.substr(0, kMessageMax);
  event.index = run.modify_index = effects.index().value;
  event.time = effects.asked();
  event.shown_time = record::FormatRfc3339({event.time.count()});
  run.events.push_back(std::move(event));
}

bool Follows(const Run& run, const Event& next) {
  const Event& last = run.events.back();
  const bool between = last.step == 0 || last.status == kDone;
  if (next.step == 0)
    return next.status == kFailed || next.status == kStopped ||
           (next.status == kSucceeded && between && last.step == run.steps.size());
  if (next.status == kStarted)
    return between && next.step == last.step + 1 && next.step <= run.steps.size();
  if (next.step != last.step) return false;
  if (next.status == kClaimed) return last.status == kStarted;
  if (next.status == kUndoing) return last.status == kFailed;
  return (next.status == kDone || next.status == kFailed) &&
         (last.status == kStarted || last.status == kClaimed);
}

absl::Status Finish(Effects& effects, const Run& run) {
  for (const Step& step : absl::MakeSpan(run.steps).subspan(0, run.events.back().step)) {
    KONSUL_RETURN_IF_ERROR(Hold(effects, run, step, false));
  }
  if (run.policy.empty() || !effects.read().Get(Policy::kTable, run.policy))
    return absl::OkStatus();
  Breaker breaker = BreakerOf(effects.read(), run.policy);
  if (run.status != kStopped) breaker.failures = run.status == kFailed ? breaker.failures + 1 : 0;
  breaker.last = effects.asked();
  return effects.Put(Breaker::kTable, anomaly::kBreakerRow + run.policy, record::Encode(breaker));
}

}  // namespace

absl::Status ScanHealth(const state::ReadTxn& txn, const std::string& service,
                        absl::FunctionRef<bool(const Health&)> visit) {
  const std::string prefix = state::ServiceNamePrefix(service);
  absl::Status status;
  txn.ScanPrefix(Table::kServiceNames, prefix, [&](absl::string_view key, absl::string_view) {
    const std::pair<std::string, std::string> names =
        absl::StrSplit(key.substr(prefix.size()), absl::MaxSplits('\0', 1));
    Health health{{names.first, names.second}};
    for (const std::string& owner : {names.second, std::string()}) {
      const auto checks = catalog::ListChecksWithoutTags(txn, names.first, owner);
      if (status = checks.status(); !checks.ok()) return false;
      for (const catalog::Check& check : *checks) {
        if (check.id.starts_with(kHoldCheck)) continue;
        const bool critical = check.status == catalog::kCritical;
        health.healthy &= !critical;
        health.passing &= check.status == catalog::kPassing;
        health.excused |= critical && (owner.empty() || catalog::IsMaintenance(check.id));
        health.changed = std::max(health.changed, check.since);
      }
    }
    return visit(health);
  });
  return status;
}

absl::StatusOr<std::string> WhyUnsafe(const state::ReadTxn& txn, const Run& run) {
  // Some clients accept an instance with a warning, and others do not.
  int taken = 0, left = 0;
  KONSUL_RETURN_IF_ERROR(ScanHealth(txn, run.service, [&](const Health& each) {
    int& best = std::ranges::count(run.instances, each.instance) > 0 ? taken : left;
    best = std::max(best, each.passing ? 2 : each.healthy ? 1 : 0);
    return left < 2;
  }));
  return taken > left ? "it would affect the last healthy instance" : "";
}

absl::StatusOr<std::string> WhyHalted(const state::ReadTxn& txn, const Run& run) {
  if (txn.Get(Table::kMeta, kMetaStopped)) return kIsStopped;
  if (txn.Get(Table::kMeta, state::kMetaRestored).value_or("") != run.restored)
    return "a snapshot was restored";
  KONSUL_ASSIGN_OR_RETURN(const auto policy, state::FindRow<Policy>(txn, run.policy));
  return (policy ? policy->modify_index : 0) == run.policy_index ? "" : "its policy has changed";
}

Breaker BreakerOf(const state::ReadTxn& txn, const std::string& policy) {
  return state::FindRow<Breaker>(txn, anomaly::kBreakerRow + policy)
      .value_or(std::nullopt)
      .value_or(Breaker());
}

std::string WhyBlocked(const state::ReadTxn& txn, const Policy& policy, Duration now) {
  if (txn.Get(Table::kMeta, kMetaStopped)) return kIsStopped;
  const Breaker breaker = BreakerOf(txn, policy.name);
  if (breaker.failures >= policy.max_failures) return "its circuit breaker is open";
  const Instant end =
      Instant{breaker.last.count()} + record::ParseDuration(policy.cooldown).value_or(0s);
  return now.count() < end.ns ? "cooldown until " + record::FormatRfc3339({end.ns}) : "";
}

std::string WhyExcluded(const std::vector<Run>& runs, const Run& run) {
  size_t active = 0;
  for (const Run& each : runs) {
    const bool same_policy = each.policy == run.policy;
    if (same_policy && each.trigger == run.trigger &&
        (each.is_real() || each.policy_index == run.policy_index))
      return absl::StrCat("it was already started, as run ", each.id);
    if (!each.active()) continue;
    if (each.service == run.service || (same_policy && !run.policy.empty()))
      return absl::StrCat("run ", each.id, " has not ended");
    if (++active == kActiveRunsMax) return absl::StrCat(active, " runs are active");
  }
  return "";
}

state::OutcomeOr Apply(Effects& effects, const alert::Write<Policy>& write) {
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome, alert::Apply(effects, write));
  if (outcome.success && write.remove && write.cas != 0)
    KONSUL_RETURN_IF_ERROR(effects.Delete(Breaker::kTable, anomaly::kBreakerRow + write.row.name));
  return outcome;
}

state::OutcomeOr Apply(Effects& effects, const Start& start) {
  const state::ReadTxn& txn = effects.read();
  Run run = start.run;
  run.id = run.create_index = effects.index().value;
  AddEvent(effects, {0, run.status, start.message}, run);
  if (!run.Validate().ok()) return Outcome::Refused("malformed command");
  KONSUL_ASSIGN_OR_RETURN(const auto runs, state::ListRows<Run>(txn));
  KONSUL_ASSIGN_OR_RETURN(const auto policy, state::FindRow<Policy>(txn, run.policy));
  KONSUL_ASSIGN_OR_RETURN(std::string why, WhyHalted(txn, run));
  if (why.empty()) why = WhyExcluded(runs.rows, run);
  if (why.empty() && policy) why = WhyBlocked(txn, *policy, start.asked);
  if (!why.empty()) return Outcome::Refused("The run cannot start: " + why);
  if (runs.rows.size() >= Run::kRowsMax) {
    // Recent rollbacks go last, since they keep policies from undoing each other.
    const auto oldest = std::ranges::min_element(runs.rows, {}, [&](const Run& each) {
      const bool recent = &each >= &runs.rows[Run::kRowsMax / 2];
      return std::tuple(each.active(), recent, each.is_real(), each.change != 0);
    });
    KONSUL_RETURN_IF_ERROR(effects.Delete(Run::kTable, oldest->Key()));
  }
  KONSUL_RETURN_IF_ERROR(effects.Put(Run::kTable, run.Key(), record::Encode(run)));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const Advance& advance) {
  KONSUL_ASSIGN_OR_RETURN(auto run, state::FindRow<Run>(effects.read(), Run{advance.id}.Key()));
  Event event = advance.event;
  if (!run || !run->active() || run->modify_index != advance.cas || !Follows(*run, event))
    return Outcome::No();
  std::string why;
  if (event.status == kStarted || event.status == kClaimed || event.status == kUndoing) {
    KONSUL_ASSIGN_OR_RETURN(why, WhyHalted(effects.read(), *run));
    if (why.empty() && run->steps[event.step - 1].NeedsInstances()) {
      KONSUL_ASSIGN_OR_RETURN(why, WhyUnsafe(effects.read(), *run));
    }
    if (!why.empty()) return Outcome::Refused(why);
  }
  run->status = event.step == 0 ? event.status : kRunning;
  if (event.step == 0) KONSUL_RETURN_IF_ERROR(Finish(effects, *run));
  if (event.status == kStarted) {
    const Step& step = run->steps[event.step - 1];
    if (step.action == kApproval) run->status = kWaiting;
    KONSUL_RETURN_IF_ERROR(Hold(effects, *run, step, true));
  }
  AddEvent(effects, std::move(event), *run);
  KONSUL_RETURN_IF_ERROR(effects.Put(Run::kTable, run->Key(), record::Encode(*run)));
  return Outcome::Done();
}

state::OutcomeOr Apply(Effects& effects, const Stop& stop) {
  KONSUL_RETURN_IF_ERROR(stop.reason.empty()
                             ? effects.Delete(Table::kMeta, kMetaStopped)
                             : effects.Put(Table::kMeta, kMetaStopped, stop.reason));
  return Outcome::Done();
}

}  // namespace konsul::remedy

namespace konsul::record {

template struct Codec<remedy::Policy>;
template struct Codec<remedy::Run>;
template struct UnionCodec<alert::Write<remedy::Policy>>;
template struct UnionCodec<remedy::Start>;
template struct UnionCodec<remedy::Advance>;
template struct UnionCodec<remedy::Stop>;

}  // namespace konsul::record
