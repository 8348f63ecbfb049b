#include "core/anomaly/remedy/cause.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/anomaly/timing.h"
#include "core/kv/history/reader.h"
#include "core/mesh/config/entry.h"
#include "core/record/text.h"
#include "core/timeline/revisions.h"
#include "core/timeline/timeline.h"

namespace konsul::remedy {
namespace {

using absl::FailedPreconditionError;
using timeline::Change;

constexpr Duration kBatchGap = 2s;   // between the writes of one script
constexpr Duration kBatchMax = 10s;  // from its first write to its last
constexpr size_t kBusyChanges = 10;  // of a key in an hour

// The service's own recent changes of some kinds, in log order.
absl::StatusOr<std::vector<Change>> ChangesOf(const api::Node& node,
                                              const api::FrozenTables& tables,
                                              const std::string& service, Duration since,
                                              std::initializer_list<const char*> kinds) {
  std::vector<Change> all;
  for (const char* kind : kinds) {
    KONSUL_ASSIGN_OR_RETURN(
        auto found,
        timeline::Read(node, tables, {}, {service, since, timeline::kShownMax, 0, kind}));
    for (Change& each : found.changes) {
      if (each.service == service) all.push_back(std::move(each));
    }
  }
  std::ranges::stable_sort(all, {}, &Change::index);
  return all;
}

// A policy undoes neither what another run has written, nor a change that one has tried to undo.
absl::Status RefuseRepetition(const state::ReadTxn& tables, const Run& run) {
  absl::Status status;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Run>(tables, "", [&](const Run& other) {
    const bool overlaps = run.entry.empty()
                              ? std::ranges::find_first_of(run.keys, other.keys) != run.keys.end()
                              : other.entry == run.entry && other.service == run.service;
    const bool has_acted = std::ranges::any_of(other.events, [&](const Event& each) {
      return each.step > 0 && other.steps[each.step - 1].action == kRollback;
    });
    if (overlaps && (other.active() || (has_acted && other.events.back().index > run.base)))
      status = FailedPreconditionError(
          absl::StrCat("run ", other.id, " has made or handled this change"));
    return status.ok();
  }));
  return status;
}

// A policy returns only to a state in which the service is known to have worked.
struct RollbackChooser {
  // Whether it had instances just before the change, and at most half as many new failures as now.
  bool Worked(const Change& before) const {
    std::set<std::string> failing;
    uint64_t instances = found.instances;
    for (const Change& each : changes) {
      if (each.index >= before.index) {
        if (each.effect == Change::Effect::kArrives) --instances;
        if (each.effect == Change::Effect::kLeaves) ++instances;
      } else if (each.effect == Change::Effect::kFails && before.time - each.time < 1h) {
        failing.insert(each.object);
      } else if (each.effect == Change::Effect::kRecovers ||
                 each.effect == Change::Effect::kLeaves) {
        for (auto check = failing.lower_bound(each.object);
             check != failing.end() && check->starts_with(each.object);)
          check = failing.erase(check);
      }
    }
    return instances > 0 && 2 * failing.size() <= found.instances - found.healthy;
  }

  std::vector<const Change*> EarlierChanges(const Change& of, Duration time) const {
    std::vector<const Change*> earlier;
    for (const Change& each : changes) {
      if (each.object == of.object && each.index < of.index && of.time - each.time < time)
        earlier.push_back(&each);
    }
    return earlier;
  }

  // Whether `later` has put back what was there before `earlier`.
  absl::StatusOr<bool> Reverts(const Change& later, const Change& earlier) const {
    if (later.kind != "kv") {
      std::string before, after;
      const std::string subject = timeline::Subject(
          timeline::kOfEntry, mesh::EntryKey(run.entry, run.service, node.name_space));
      const auto body = [](const std::string& row) {
        return record::Decode<mesh::Entry>(row).value_or(mesh::Entry()).body;
      };
      const api::FrozenTables root(node.long_reads, node.root.store);
      KONSUL_RETURN_IF_ERROR(timeline::ScanRevisions(
          node.scope == 0 ? tables : root, [&](auto each) { return each == subject; },
          [&](auto, const auto& each) {
            if (each.index == later.index) after = body(each.after);
            before = body(each.before);
            return each.index > earlier.index;
          }));
      KONSUL_RETURN_IF_ERROR(root.status());
      return before == after;
    }
    const std::string key = later.object.substr(later.object.find(' ') + 1);
    KONSUL_ASSIGN_OR_RETURN(const auto reader,
                            history::Reader::Open(tables, {key}, [](auto) { return true; }));
    KONSUL_ASSIGN_OR_RETURN(const auto before, reader.EntryAt(key, {earlier.index - 1}));
    KONSUL_ASSIGN_OR_RETURN(const auto after, reader.EntryAt(key, {later.index}));
    return before && after ? before->value == after->value : !before && !after;
  }

  absl::Status CheckSafe(const Change& change) const {
    KONSUL_RETURN_IF_ERROR(tables.Work(16 * changes.size()));
    if (change.kind == "intention")
      return FailedPreconditionError("intentions are rolled back only by hand");
    if (!Worked(change))
      return FailedPreconditionError(
          "the service was not healthy before the change, which may be a fix");
    if (EarlierChanges(change, 1h).size() + 1 >= kBusyChanges)
      return FailedPreconditionError("what changed has changed ten times in an hour");
    const auto earlier = EarlierChanges(change, within);
    KONSUL_ASSIGN_OR_RETURN(const bool reverts,
                            earlier.empty() ? false : Reverts(change, *earlier.back()));
    if (reverts && Worked(*earlier.back()))
      return FailedPreconditionError("the change has undone an earlier one");
    return absl::OkStatus();
  }

  // Whether it replaced the value of an unlocked key, and is that key's last change. Applications
  // create, delete and lock keys for their own data.
  bool IsLastUpdate(const history::Version& version, uint64_t index) const {
    const auto reader = history::Reader::Open(tables, {version.key}, [](auto) { return true; });
    if (!reader.ok() || version.before.empty()) return false;
    const auto now = reader->EntryAt(version.key, history::Point::Now()).value_or(std::nullopt);
    return now && now->modify_index == index && now->session.empty();
  }

  // All keys of a command or none. They must belong to the service, and be new to the run. After
  // the first command, only `safe` updates are added.
  absl::Status AddKeys(uint64_t index, bool safe = true) const {
    KONSUL_ASSIGN_OR_RETURN(const auto rules, history::ListRules(tables));
    std::vector<std::string> keys = run.keys;
    bool own = true;
    for (const history::Rule& rule : rules) {
      KONSUL_RETURN_IF_ERROR(state::ScanRows<history::Version>(
          tables, history::VersionPrefix(rule.id, index), [&](const auto& each) {
            own = own && keys.size() < kKeysMax && std::ranges::count(keys, each.key) == 0 &&
                  std::ranges::any_of(
                      found.prefixes,
                      [&](const auto& prefix) { return each.key.starts_with(prefix); });
            safe = safe && (run.keys.empty() || IsLastUpdate(each, index));
            keys.push_back(each.key);
            return own;
          }));
    }
    if (!own)
      return FailedPreconditionError(
          "the transaction changed over 64 keys, or those of other services");
    if (keys == run.keys)
      return FailedPreconditionError(
          "the changed key has no history; see konsulctl kv history-rule");
    if (!safe) return absl::OkStatus();
    run.keys = std::move(keys);
    run.base = index - 1;
    return absl::OkStatus();
  }

  absl::Status AddBatch(const Change& last) const {
    KONSUL_RETURN_IF_ERROR(AddKeys(last.index));
    Duration time = last.time;
    for (size_t i = changes.size(); i-- > 0;) {
      const Change& each = changes[i];
      if (each.kind != "kv" || each.index > run.base) continue;
      if (std::exchange(time, each.time) - each.time > kBatchGap ||
          last.time - time > std::min(kBatchMax, within) || !Worked(each) ||
          !AddKeys(each.index, CheckSafe(each).ok()).ok())
        break;
    }
    return absl::OkStatus();
  }

  const api::FrozenTables& tables;
  const timeline::Timeline& found;
  const std::vector<Change>& changes;
  const Duration within;
  Run& run;
  const api::Node& node;
};

}  // namespace

absl::StatusOr<std::optional<anomaly::Anomaly>> AnomalyOf(const state::ReadTxn& tables,
                                                          const alert::Alert* alert) {
  std::optional<anomaly::Anomaly> last;
  if (alert == nullptr || alert::TypeNamed(alert->type) != alert::Type::kAnomaly) return last;
  KONSUL_RETURN_IF_ERROR(
      state::ScanRows<anomaly::Anomaly>(tables, anomaly::kAnomalyRow, [&](const auto& each) {
        if (each.metric + " of " + each.service == alert->subject) last = each;
        return true;
      }));
  return last;
}

absl::StatusOr<std::string> WhyUseless(const api::Node& node, const api::FrozenTables& tables,
                                       const std::string& service) {
  KONSUL_ASSIGN_OR_RETURN(const timeline::Timeline found,
                          timeline::Read(node, tables, {}, {service, timeline::kCauseAgeMax, 0}));
  // The run's readers may not be allowed to read which one.
  if (!found.failing.empty()) return "a dependency is failing; see konsulctl timeline";
  return found.has_stale_dependency ? "a dependency's results are stale; see konsulctl timeline"
                                    : "";
}

absl::StatusOr<std::string> DescribeRecovery(const api::Node& node, const api::FrozenTables& tables,
                                             const Run& run) {
  KONSUL_ASSIGN_OR_RETURN(
      const timeline::Timeline found,
      timeline::Read(node, tables, {}, {run.service, timeline::kCauseAgeMax, timeline::kShownMax}));
  std::string other;
  std::vector<std::string> undo;
  for (const Change& each : found.changes) {
    if (each.index < run.id) continue;
    const bool is_own = each.service == run.service;
    if (each.run == run.id) undo.push_back(each.undo);
    if (each.effect == Change::Effect::kRecovers && !is_own) other = "a dependency recovered";
    const bool is_change = each.weight > 0 && each.effect == Change::Effect::kNone;
    if (is_change && each.kind != "leader" && other.empty()) other = "something else changed";
  }
  const std::string doubt =
      other.empty() ? "" : absl::StrCat("the recovery may have had another cause: ", other, ". ");
  if (undo.empty()) return std::string(absl::StripSuffix(doubt, ". "));
  const std::string offer = absl::StrCat(
      doubt, other.empty() ? "If the failure ended by itself, undo" : "Undo", " the rollback with");
  const std::string full = absl::StrCat(offer, ": ", absl::StrJoin(undo, " && "));
  return full.size() <= kMessageMax ? full : offer + " the commands in konsulctl timeline";
}

absl::StatusOr<std::string> FindSuspect(const api::Node& node, const api::FrozenTables& tables,
                                        const alert::Alert* alert) {
  KONSUL_ASSIGN_OR_RETURN(const auto anomaly, AnomalyOf(tables, alert));
  std::string suspect = anomaly ? anomaly->instance : "";
  if (alert == nullptr || alert::TypeNamed(alert->type) != alert::Type::kFlapping) return suspect;
  KONSUL_ASSIGN_OR_RETURN(const auto changes,
                          ChangesOf(node, tables, alert->service, 10min, {"health"}));
  std::map<std::string, int> failures;
  for (const Change& each : changes) {
    if (each.effect != Change::Effect::kFails) continue;
    if (const int count = ++failures[each.instance]; count > failures[suspect])
      suspect = each.instance;
  }
  return suspect;
}

absl::Status ChooseChange(const api::Node& node, const api::FrozenTables& tables,
                          const Policy& policy, const alert::Alert* alert, Run& run) {
  KONSUL_ASSIGN_OR_RETURN(const auto anomaly, AnomalyOf(tables, alert));
  // Regardless of the token, since a hidden cause may be the likelier one.
  timeline::Question question{.service = run.service, .limit = 0};
  KONSUL_ASSIGN_OR_RETURN(timeline::Timeline found, timeline::Read(node, tables, {}, question));
  const Duration now = anomaly::WallTimeOf(node),
                 within = record::ParseDuration(policy.within).value_or(0s);
  Duration failed = found.failure.began;
  if (!found.failure.ongoing || (anomaly && now - failed > 1h)) {
    question.at = anomaly ? anomaly->index : timeline::Question::kNow;
    failed = anomaly ? std::chrono::seconds(anomaly->time) : now;
    KONSUL_ASSIGN_OR_RETURN(found, timeline::Read(node, tables, {}, question));
  }
  if (found.causes.empty()) return FailedPreconditionError("no recent change is recorded");
  const Change& cause = found.causes[0];
  if (cause.service != run.service ||
      (cause.kind != "kv" && cause.kind != "config" && cause.kind != "intention"))
    return FailedPreconditionError(
        "the likeliest cause is not a key or config entry of this service; see konsulctl timeline");
  KONSUL_ASSIGN_OR_RETURN(
      const auto changes,
      ChangesOf(node, tables, run.service, 3h, {"registration", "health", cause.kind.c_str()}));
  const RollbackChooser chooser{tables, found, changes, within, run, node};
  run.change = cause.index;
  run.base = cause.index - 1;
  if (cause.kind == "kv") KONSUL_RETURN_IF_ERROR(chooser.AddBatch(cause));
  if (cause.kind != "kv") run.entry = cause.object.substr(0, cause.object.find('/'));
  // The timeline names all keys of a script, which need not be those of the run.
  const auto alone = std::ranges::find_if(changes, [&](const Change& each) {
    return each.index == cause.index && each.object == cause.object;
  });
  const bool is_one_of_script =
      alone != changes.end() && cause.summary.starts_with(alone->summary + ",");
  run.cause =
      absl::StrCat(is_one_of_script ? alone->summary : cause.summary,
                   run.base + 1 < run.change ? ", just after other keys (" : " (", cause.why, ")");
  if (failed - cause.time > within)
    return FailedPreconditionError("the change was more than " + policy.within +
                                   " before the failure");
  if (alert == nullptr) return absl::OkStatus();
  if (now - failed > 1h) return FailedPreconditionError("the failure began over an hour ago");
  const auto is_redeployment = [&](const Change& each) {
    return each.kind == "deployment" && found.failure.ongoing && each.index > found.failure.index;
  };
  if (std::ranges::any_of(found.causes, is_redeployment))
    return FailedPreconditionError("another version was deployed as the failure began");
  KONSUL_RETURN_IF_ERROR(RefuseRepetition(tables, run));
  return chooser.CheckSafe(cause);
}

}  // namespace konsul::remedy
