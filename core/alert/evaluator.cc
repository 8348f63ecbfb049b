// The leader's loop. An alert is stored before it is sent, and each delivery after it was
// acknowledged, so the next leader sends what is missing
// (docs/internals/decisions/0050-alerts-and-timeline.md).
#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "absl/strings/str_cat.h"
#include "core/alert/conditions.h"
#include "core/alert/feature.h"
#include "core/alert/sender.h"
#include "core/alert/store/feature.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/api/runtimes.h"
#include "core/api/supervisor.h"
#include "core/base/status.h"
#include "core/cluster/stale.h"
#include "core/portal/facts.h"
#include "core/record/text.h"
#include "core/state/rows.h"
#include "core/timeline/timeline.h"

namespace konsul::alert {
namespace {

constexpr size_t kInDefaultMax = 5000, kInNamespaceMax = 1000;  // violations
// Whatever the other namespaces use, each can have so many violations, and one diagnosis in a
// round.
constexpr size_t kGuaranteed = 32;
constexpr size_t kDiagnosesMax = 16;  // in one round
// Evaluation gets about 2% of the time. A namespace that costs more waits alone.
constexpr int kPauseFactor = 50;
constexpr Duration kSharedCostMax = 20ms;
constexpr size_t kUpdateRowsMax = 64, kCausesSent = 3, kUndoBytesMax = 1024;
constexpr Duration kResolvedKept = 24h;
// For how long after its rule's For a deregistration can start an alert.
constexpr Duration kDepartureWindow = 10min;

// At most one alert with the same identity fires.
std::string IdentityOf(const Alert& alert) {
  return absl::StrCat(alert.name_space, "/", alert.rule, "/", alert.type, "/", alert.severity, "/",
                      alert.subject);
}

std::string IdentityOf(const std::string& name_space, const Rule& rule,
                       const std::string& subject) {
  return absl::StrCat(name_space, "/", rule.name, "/", rule.type, "/", rule.severity, "/", subject);
}

// It brings its own cause, and gets no recovery message.
bool IsNotice(const Alert& alert) { return TypeNamed(alert.type) == Type::kRemediation; }

Measurement MeasurementOf(const std::string& name, const std::string& reason, size_t nodes) {
  if (nodes == 0) return {Type::kStale, name, HUGE_VAL, reason};
  return {Type::kStale, name, static_cast<double>(nodes),
          absl::StrCat("The results of ", nodes, nodes == 1 ? " node" : " nodes", " are stale. ",
                       reason)};
}

class Evaluator final : public api::Job {
 public:
  explicit Evaluator(api::Node& node) : node_(node), runtime_(node.Get<Runtime>()) {}
  ~Evaluator() override { runtime_.firing = runtime_.omitted = 0; }

  std::optional<Duration> pause() const override {
    return std::clamp<Duration>(kPauseFactor * cost_, 1s, kMeasureInterval);
  }

  absl::Status Round() override {
    // After an error, a write may have been committed and not applied yet.
    if (base_ == 0) KONSUL_RETURN_IF_ERROR(Confirm());
    KONSUL_RETURN_IF_ERROR(Load());
    now_ = record::FormatRfc3339(node_.env.clock.WallNow());
    KONSUL_RETURN_IF_ERROR(ObserveAll());
    KONSUL_RETURN_IF_ERROR(Reconcile());
    for (auto& [name, sender] : senders_)
      KONSUL_RETURN_IF_ERROR(sender.Dispatch(alerts_, [this] { return Confirm(); }));
    return absl::OkStatus();
  }

 private:
  struct Condition {
    Alert alert;
    Instant since;
    uint64_t round = 0;  // in which it last held
    bool due = false;    // it has held for the rule's For
  };

  // Of a namespace.
  struct Observed {
    uint64_t scope = 0;
    std::vector<Measurement> measurements = {};
    Departures departures = {};
    Instant remeasure = Instant::Past(), due = Instant::Past();
    uint64_t round = 0;  // in which its rules were last evaluated
    double omitted = 0;
  };

  // What the stored alerts say about the services of a namespace.
  struct Remembered {
    Departures firing;
    std::map<std::string, uint64_t> retired;  // up to that index
  };

  // A deposed leader neither writes nor sends what it concluded from outdated tables.
  absl::Status Confirm() const { return node_.Get<api::Supervisor>().Confirm(); }

  absl::Status Load() {
    const api::FrozenTables tables(node_.long_reads, node_.store);
    KONSUL_ASSIGN_OR_RETURN(const auto destinations, state::ListRows<Destination>(tables));
    KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(tables, Alert::kTable));
    if (std::exchange(base_, 0) != changed.value) {
      for (; !alerts_.empty(); alerts_.erase(alerts_.begin()))
        KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      firing_.clear();
      KONSUL_RETURN_IF_ERROR(state::ScanRows<Alert>(tables, "", [&](Alert row) {
        if (row.fires()) firing_.insert(IdentityOf(row));
        return alerts_.emplace(std::string(row.id), std::move(row)).second;
      }));
    }
    KONSUL_RETURN_IF_ERROR(tables.status());
    base_ = changed.value;
    std::erase_if(senders_, [&](const auto& each) {
      return std::ranges::count(destinations.rows, each.second.to()) == 0;
    });
    for (const Destination& each : destinations.rows) senders_.try_emplace(each.name, node_, each);
    return absl::OkStatus();
  }

  absl::Status ObserveAll() {
    ++round_;
    cost_ = {};
    in_maintenance_.clear();
    KONSUL_RETURN_IF_ERROR(Remember());
    KONSUL_RETURN_IF_ERROR(ObserveIfDue(node_));
    for (const std::string& name : node_.namespaces->Names()) {
      if (const auto space = node_.namespaces->Find(name))
        KONSUL_RETURN_IF_ERROR(ObserveIfDue(*space));
    }
    std::erase_if(observed_, [&](const auto& each) {
      return api::FindNamespace(node_, each.first) == nullptr;
    });
    for (auto each = conditions_.begin(); each != conditions_.end();) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      const auto space = observed_.find(each->second.alert.name_space);
      const bool holds = space != observed_.end() && each->second.round >= space->second.round;
      each = holds ? std::next(each) : conditions_.erase(each);
    }
    return absl::OkStatus();
  }

  absl::Status Remember() {
    remembered_.clear();
    for (const auto& [id, alert] : alerts_) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      if (IsRetirement(alert))
        remembered_[alert.name_space].retired[alert.service] = IndexOf(alert);
      if (!alert.fires() || !OutlastsInstances(alert)) continue;
      Departure& departure = remembered_[alert.name_space].firing[alert.service];
      departure.index = IndexOf(alert);
      departure.failing |= TypeNamed(alert.type) != Type::kVanished;
      departure.fires = true;
      departure.of_primary |= IsForLostPrimary(alert);
    }
    return absl::OkStatus();
  }

  bool IsRetired(const std::string& name_space, const std::string& service, uint64_t index) const {
    const auto space = remembered_.find(name_space);
    if (space == remembered_.end()) return false;
    const auto retired = space->second.retired.find(RetiredWith(service));
    return retired != space->second.retired.end() && retired->second >= index;
  }

  // The services that raise an alert if they have no instances.
  absl::StatusOr<Departures> Missed(const std::string& name_space, const Observed& observed) {
    Departures all = std::move(remembered_[name_space].firing);
    for (const auto& [service, departure] : observed.departures) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      Departure& known = all.try_emplace(service, departure).first->second;
      known.index = std::max(known.index, departure.index);
      known.failing |= departure.failing;
      known.of_primary |= departure.of_primary;
    }
    for (auto each = all.begin(); each != all.end();) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      const bool is_retired = IsRetired(name_space, each->first, each->second.index);
      each = is_retired ? all.erase(each) : std::next(each);
    }
    return all;
  }

  absl::Status Remeasure(api::Node& space, const std::vector<Rule>& rules, Observed& observed) {
    const Instant next = node_.env.After(kMeasureInterval);
    KONSUL_ASSIGN_OR_RETURN(observed.measurements, Measure(space));
    // The default namespace comes first in each round.
    if (space.scope == 0) KONSUL_RETURN_IF_ERROR(sources_.Update());
    for (const auto& [name, source] : sources_.stopped()) {
      const auto share = source.nodes_of.find(space.name_space);
      if (source.name_space == space.name_space) {
        observed.measurements.push_back(MeasurementOf(name, source.reason, source.nodes));
      } else if (share != source.nodes_of.end()) {
        observed.measurements.push_back(MeasurementOf(name, source.reason, share->second));
      }
    }
    Duration longest{};
    for (const Rule& rule : rules)
      longest = std::max(longest, record::ParseDuration(rule.hold).value_or(0s));
    const Duration since = Duration(node_.env.clock.WallNow().ns) - longest - kDepartureWindow;
    const api::FrozenTables tables(space.long_reads, space.store);
    KONSUL_ASSIGN_OR_RETURN(observed.departures, FindDepartures(tables, since));
    KONSUL_RETURN_IF_ERROR(tables.status());
    observed.remeasure = next;
    return absl::OkStatus();
  }

  absl::Status ObserveIfDue(api::Node& space) {
    Observed& observed = observed_[space.name_space];
    if (observed.scope != space.scope) observed = {space.scope};
    const Instant began = node_.env.clock.Now();
    if (began < observed.due) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(Observe(space, observed));
    observed.round = round_;
    const Duration took = node_.env.clock.Now() - began;
    cost_ += std::min(took, kSharedCostMax);
    if (took > kSharedCostMax)
      observed.due = node_.env.After(std::min<Duration>(kPauseFactor * took, kMeasureInterval));
    return absl::OkStatus();
  }

  absl::Status Observe(api::Node& space, Observed& observed) {
    KONSUL_RETURN_IF_ERROR(space.long_reads.Work(4096));
    std::optional<api::FrozenTables> tables(std::in_place, space.long_reads, space.store);
    KONSUL_ASSIGN_OR_RETURN(auto rules, ListRules(*tables, space.scope == 0));
    std::erase_if(rules, [](const Rule& rule) { return rule.disabled; });
    KONSUL_ASSIGN_OR_RETURN(const auto silences, state::ListRows<Silence>(*tables));
    KONSUL_RETURN_IF_ERROR(tables->status());
    tables.reset();
    if (node_.env.clock.Now() >= observed.remeasure)
      KONSUL_RETURN_IF_ERROR(Remeasure(space, rules, observed));
    KONSUL_ASSIGN_OR_RETURN(Departures missed, Missed(space.name_space, observed));
    observed.omitted = 0;
    const Instant now = node_.env.clock.Now();
    // '0' follows '/'.
    auto count =
        static_cast<size_t>(std::distance(conditions_.lower_bound(space.name_space + "/"),
                                          conditions_.lower_bound(space.name_space + "0")));
    const auto note = [&](const Rule& rule, const Measurement& of, std::string summary,
                          bool may_begin) {
      const std::string identity = IdentityOf(space.name_space, rule, of.subject);
      if (summary == kInMaintenance) {
        if (firing_.contains(identity)) in_maintenance_.insert(identity);
        return;
      }
      if (!may_begin && !firing_.contains(identity)) return;
      const bool fits = conditions_.contains(identity) || HasRoom(space, ++count);
      if (!fits && !firing_.contains(identity)) {
        ++observed.omitted;
        return;
      }
      Alert alert{.rule = rule.name,
                  .type = rule.type,
                  .name_space = space.name_space,
                  .service = of.service,
                  .subject = of.subject,
                  .severity = rule.severity,
                  .summary = std::move(summary),
                  .description = rule.description,
                  .output = of.output};
      if (!of.cause.empty()) alert.causes = {of.cause};
      alert.silenced = std::ranges::any_of(silences.rows, [&](const Silence& each) {
        return now_ < each.ends && Matches(each.rule, alert.rule) &&
               Matches(each.service, alert.service);
      });
      Condition& condition =
          conditions_.try_emplace(identity, Condition{.since = now}).first->second;
      condition = {std::move(alert), condition.since, round_,
                   now - condition.since >= record::ParseDuration(rule.hold)};
    };
    for (const Rule& rule : rules) {
      if (TypeNamed(rule.type) != Type::kDestination) continue;
      for (const auto& [name, sender] : senders_) {
        // Until a new leader has tried a destination, its alert keeps firing with the same summary.
        const std::optional<absl::Status>& result = sender.result();
        if (result && result->ok()) continue;
        note(rule, {.subject = name},
             result ? absl::StrCat("Notifications to ", name,
                                   " fail: ", result->message().substr(0, 512))
                    : "",
             sender.failures() >= rule.threshold);
      }
    }
    return Evaluate(space, rules, observed.measurements, std::move(missed), note);
  }

  // For a namespace's violation with this number, from 1.
  bool HasRoom(const api::Node& space, size_t number) const {
    if (number <= kGuaranteed) return true;
    return number <= (space.scope == 0 ? kInDefaultMax : kInNamespaceMax) &&
           conditions_.size() < Alert::kRowsMax;
  }

  absl::Status FindOwner(Alert& alert) const {
    const auto space = api::FindNamespace(node_, alert.name_space);
    if (space == nullptr || alert.service.empty()) return absl::OkStatus();
    const api::FrozenTables tables(space->long_reads, space->store);
    KONSUL_ASSIGN_OR_RETURN(
        const auto profile,
        portal::ReadProfile(tables, {.name_space = alert.name_space}, alert.service));
    if (profile) alert.owner = profile->owner;
    const auto observed = observed_.find(alert.name_space);
    if (alert.owner.empty() && observed != observed_.end()) {
      const Departures& departures = observed->second.departures;
      if (departures.contains(alert.service)) alert.owner = departures.at(alert.service).owner;
    }
    return tables.status();
  }

  // Attaches the likely causes. An alert fires without them rather than not at all.
  void Diagnose(Alert& alert) const {
    const auto space = api::FindNamespace(node_, alert.name_space);
    if (space == nullptr) return;
    const api::FrozenTables tables(space->long_reads, space->store);
    auto found = timeline::Read(*space, tables, {}, {.service = alert.service, .limit = 0});
    if (found.ok() && found->failure.ongoing) {
      alert.output = found->failure.detail;
    } else {
      found =
          timeline::Read(*space, tables, {},
                         {.service = alert.service, .limit = 0, .at = timeline::Question::kNow});
    }
    if (!found.ok()) return;
    for (const timeline::Change& cause : absl::MakeSpan(found->causes).subspan(0, kCausesSent)) {
      // Its details belong to another team.
      if (cause.is_foreign) {
        alert.causes.push_back(
            absl::StrCat("the dependency ", cause.service, " (", cause.why, ")"));
        continue;
      }
      std::string& text =
          alert.causes.emplace_back(absl::StrCat(cause.summary, " (", cause.why, ")"));
      if (!cause.hint.empty()) absl::StrAppend(&text, ". ", cause.hint);
      if (!cause.undo.empty() && cause.undo.size() <= kUndoBytesMax)
        absl::StrAppend(&text, ". Undo: ", cause.undo);
    }
  }

  // An alert also ends when its service has not recovered, and must say so.
  std::string FinalSummary(const Alert& alert) const {
    if (in_maintenance_.contains(IdentityOf(alert)))
      return absl::StrCat(alert.service, " has not recovered, but ", kInMaintenance);
    const auto space = api::FindNamespace(node_, alert.name_space);
    const bool is_registered =
        space != nullptr && space->store.Read()->Get(state::Table::kServiceChanges, alert.service);
    const bool is_retired = IsRetired(alert.name_space, alert.service, IndexOf(alert));
    if (is_retired && (!is_registered || IsForLostPrimary(alert)))
      return alert.service + " was retired";
    if (alert.service.empty() || is_registered) return alert.summary;
    return alert.service + " has not recovered: it has no registered instances";
  }

  // Brings one alert up to date. Returns whether it has changed.
  bool Advance(Alert& alert, const std::map<std::string, record::Texts>& delivered) {
    size_t changes =
        std::erase_if(alert.routed, [&](const auto& name) { return !senders_.contains(name); });
    changes += std::erase_if(alert.pending, [&](const std::string& name) {
      const auto of = delivered.find(name);
      return of == delivered.end() ||
             (of->second.contains(alert.id) && of->second.at(alert.id) == alert.status);
    });
    if (!alert.fires()) return changes > 0;
    const auto condition = conditions_.find(IdentityOf(alert));
    if (condition == conditions_.end()) {
      firing_.erase(IdentityOf(alert));
      alert.status = kResolved;
      alert.ends = std::max(now_, alert.starts);
      if (IsNotice(alert)) return true;
      alert.summary = FinalSummary(alert);
      alert.pending = alert.routed;
      return true;
    }
    const Alert& seen = condition->second.alert;
    if (!seen.summary.empty() && std::exchange(alert.summary, seen.summary) != seen.summary)
      ++changes;
    if (std::exchange(alert.silenced, seen.silenced) != seen.silenced) ++changes;
    for (const auto& [name, sender] : senders_) {
      if (alert.silenced || std::ranges::count(alert.routed, name) > 0 || !sender.Wants(alert))
        continue;
      alert.routed.push_back(name);
      alert.pending.push_back(name);
      ++changes;
    }
    return changes > 0;
  }

  // Adds the alerts that are due, and returns their IDs.
  absl::StatusOr<std::set<std::string>> Fire(uint64_t base) {
    std::set<std::string> ids, diagnosed;  // the latter are namespaces
    for (const auto& [identity, condition] : conditions_) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      if (!condition.due || firing_.contains(identity)) continue;
      firing_.insert(identity);
      // Only one Update with this base succeeds.
      const std::string id =
          absl::StrCat(absl::Hex(base, absl::kZeroPad14), absl::Hex(ids.size(), absl::kZeroPad4));
      Alert& alert = alerts_[id] = condition.alert;
      alert.id = id;
      alert.starts = now_;
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(1024));
      KONSUL_RETURN_IF_ERROR(FindOwner(alert));
      const bool has_turn = ids.size() < kDiagnosesMax || !diagnosed.contains(alert.name_space);
      if (!alert.service.empty() && !IsNotice(alert) && has_turn) {
        diagnosed.insert(alert.name_space);
        KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
        Diagnose(alert);
      }
      ids.insert(id);
    }
    return ids;
  }

  // Deletes resolved alerts: old ones, and while the table is full, those of the namespaces that
  // have more than an equal part of it.
  absl::Status Evict(std::set<std::string>& changed) {
    const std::string old =
        record::FormatRfc3339({node_.env.clock.WallNow().ns - kResolvedKept.count()});
    std::map<std::string, size_t> rows;
    for (const auto& [id, alert] : alerts_) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
      ++rows[alert.name_space];
    }
    for (const bool undelivered : {false, true}) {
      for (auto each = alerts_.begin(); each != alerts_.end();) {
        KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(0));
        const Alert& alert = each->second;
        const bool is_surplus = alerts_.size() > Alert::kRowsMax &&
                                rows[alert.name_space] > Alert::kRowsMax / rows.size();
        const bool goes = !alert.fires() && alert.pending.empty() != undelivered &&
                          (is_surplus || (!undelivered && alert.ends < old));
        if (!goes) {
          ++each;
          continue;
        }
        changed.insert(alert.id);
        --rows[alert.name_space];
        if (undelivered) ++runtime_.dropped;
        each = alerts_.erase(each);
      }
    }
    return absl::OkStatus();
  }

  // Changes the alerts in memory, then in the log. After an error they are loaded again.
  absl::Status Reconcile() {
    Update update{std::exchange(base_, 0)};
    KONSUL_ASSIGN_OR_RETURN(std::set<std::string> changed, Fire(update.base));
    std::map<std::string, record::Texts> delivered;
    for (const auto& [name, sender] : senders_) delivered[name] = sender.delivered;
    for (auto& [id, alert] : alerts_) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(16 * senders_.size()));
      if (Advance(alert, delivered)) changed.insert(id);
    }
    KONSUL_RETURN_IF_ERROR(Evict(changed));
    KONSUL_CHECK(firing_.size() <= alerts_.size() && firing_.size() <= conditions_.size());
    if (!changed.empty()) KONSUL_RETURN_IF_ERROR(Confirm());
    for (const std::string& id : changed) {
      alerts_.contains(id) ? update.stored.push_back(alerts_[id]) : update.deleted.push_back(id);
      if (update.stored.size() + update.deleted.size() < kUpdateRowsMax && id != *changed.rbegin())
        continue;
      KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node_, update));
      if (!outcome.success) return absl::AbortedError("the alerts have changed");
      update = {outcome.index.value};
    }
    base_ = update.base;
    for (auto& [name, sender] : senders_) {
      for (const auto& [id, status] : delivered[name]) sender.delivered.erase(id);
    }
    runtime_.firing = static_cast<double>(firing_.size());
    runtime_.omitted = 0;
    for (const auto& [name, observed] : observed_) runtime_.omitted += observed.omitted;
    return absl::OkStatus();
  }

  api::Node& node_;
  Runtime& runtime_;
  cluster::SourceSurvey sources_{node_};
  uint64_t base_ = 0;                    // the table's index that the next two reflect; 0: none
  std::map<std::string, Alert> alerts_;  // by ID
  std::set<std::string> firing_;         // identities
  std::map<std::string, Condition> conditions_;   // by identity
  std::map<std::string, Observed> observed_;      // by namespace
  std::map<std::string, Remembered> remembered_;  // likewise
  std::set<std::string> in_maintenance_;  // identities that this round resolves for that reason
  uint64_t round_ = 0;
  std::string now_;
  Duration cost_{};
  std::map<std::string, Sender> senders_;
};

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) {
  runtimes.Add<Runtime>(runtimes.settings().Get<telemetry::Means>());
}

std::unique_ptr<api::Job> MakeEvaluator(api::Node& node) {
  return std::make_unique<Evaluator>(node);
}

}  // namespace konsul::alert
