// Staged rollouts (docs/guides/gitops.md#staged-rollouts).
#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/apply/journal.h"
#include "cmd/konsulctl/apply/plan.h"
#include "cmd/konsulctl/json.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::ctl::apply {
namespace {

constexpr Duration kPollInterval = 500ms;
constexpr Duration kBlindMax = 10s;  // without a health response; outlasts an election
constexpr int kRestoreAttempts = 3;

using Changes = std::vector<Change>;

class Run {
 public:
  Run(Cluster& cluster, client::Host& host, const Rollout& rollout, const Changes& changes)
      : cluster_(cluster), host_(host), rollout_(rollout), steps_(rollout.stages.size() + 2) {
    for (Change change : changes) {
      const Type type = change.id.type;
      if (change.live.value && !change.value &&
          (type == Type::kPolicy || type == Type::kNamespace)) {
        // These deletions cannot be undone: tokens link to a policy by its ID. So they come last,
        // and a stage only empties the policy, which has the same effect on its tokens.
        Change& last = final_.emplace_back(change);
        if (type == Type::kNamespace) continue;
        (*last.live.value)["Rules"] = "";
        change.value = last.live.value;
        change.record = change.live.record;
      }
      const size_t step = StepOf(change);
      steps_[step].push_back(std::move(change));
    }
  }

  // The faults of the services of all stages, except those that are about to be created.
  absl::StatusOr<Lines> FaultsAtStart() {
    Lines problems;
    for (const Rollout::Stage& stage : rollout_.stages) {
      for (const std::string& service : rollout_.services) {
        bool absent = false;
        KONSUL_ASSIGN_OR_RETURN(const std::string fault, FaultOf(stage.scope, service, absent));
        if (fault.empty() || (absent && Creates(stage.scope, service))) continue;
        problems.push_back(fault);
      }
    }
    return problems;
  }

  // After an interrupted run, stages without changes are watched too.
  absl::Status Forward(bool resumed) {
    std::vector<Scope> watched;
    for (size_t step = 0; step < steps_.size(); ++step) {
      const bool is_stage = step >= 1 && step <= rollout_.stages.size();
      if (steps_[step].empty() && !(resumed && is_stage)) continue;
      std::string title = step == 0 ? "New namespaces and policies" : "Changes outside the stages";
      if (is_stage) {
        const Rollout::Stage& stage = rollout_.stages[step - 1];
        watched.push_back(stage.scope);
        title = absl::StrCat("Stage ", step, " of ", rollout_.stages.size(), " (",
                             stage.all_namespaces ? stage.scope.datacenter : Describe(stage.scope),
                             ")");
      } else if (step != 0) {
        watched.clear();
        for (const Rollout::Stage& stage : rollout_.stages) watched.push_back(stage.scope);
      }
      begun_ = step + 1;
      Log(absl::StrCat(title, ": ", steps_[step].empty() ? "no changes" : Summary(steps_[step])));
      KONSUL_RETURN_IF_ERROR(Execute(cluster_, host_, steps_[step]));
      if (step == 0) continue;
      Log(absl::StrCat("Watching services for ", record::FormatDuration(rollout_.bake_time)));
      KONSUL_RETURN_IF_ERROR(Bake(watched));
    }
    return absl::OkStatus();
  }

  absl::Status Finish() { return Execute(cluster_, host_, final_); }

  Groups Planned() const { return GroupsOf(steps_.size()); }

  // Undoes the steps that were begun, the latest first, and then `groups`. Returns what it could
  // not restore.
  Lines RollBack(Groups groups) {
    absl::c_move(GroupsOf(begun_), std::back_inserter(groups));
    Lines left;
    for (auto group = groups.rbegin(); group != groups.rend(); ++group) {
      Lines skipped;
      for (int attempt = 1; !Restore(*group, attempt == kRestoreAttempts, skipped); ++attempt) {
        cluster_.env().Sleep(1s).IgnoreError();
      }
      left.insert(left.end(), skipped.begin(), skipped.end());
    }
    return left;
  }

  void Log(const std::string& line) { host_.PrintError(EscapeControls(line)); }

 private:
  // Each scope on its own, so that an unreachable datacenter does not hold up the others. The first
  // step has dependencies between scopes.
  Groups GroupsOf(size_t steps) const {
    std::map<std::pair<size_t, Scope>, Changes> by_scope;
    for (size_t step = 0; step < steps; ++step) {
      for (const Change& change : steps_[step])
        by_scope[{step, step == 0 ? Scope() : change.id.scope}].push_back(change);
    }
    Groups groups;
    for (auto& [place, changes] : by_scope) groups.push_back(std::move(changes));
    return groups;
  }

  // 0 for what stages may depend on, then the stages, then the rest.
  size_t StepOf(const Change& change) const {
    const Id& id = change.id;
    if (!change.live.value && change.value && id.scope.name_space == kDefault &&
        (id.type == Type::kNamespace || id.type == Type::kPolicy)) {
      return 0;
    }
    const auto covers = [&](const Rollout::Stage& stage) {
      return stage.scope.datacenter == id.scope.datacenter &&
             (stage.all_namespaces || stage.scope.name_space == id.scope.name_space);
    };
    return 1 +
           static_cast<size_t>(absl::c_find_if(rollout_.stages, covers) - rollout_.stages.begin());
  }

  bool Creates(const Scope& scope, const std::string& service) const {
    return absl::c_any_of(steps_, [&](const Changes& changes) {
      return absl::c_any_of(changes, [&](const Change& change) {
        return change.id.type == Type::kService && change.id.scope == scope && change.value &&
               absl::EqualsIgnoreCase(Text(*change.value, "Service"), service);
      });
    });
  }

  // Why the service is unhealthy; empty if it is healthy.
  absl::StatusOr<std::string> FaultOf(const Scope& scope, const std::string& service,
                                      bool& absent) {
    const absl::StatusOr<json::value> list =
        cluster_.Call(scope, {.path = "/v1/health/service/" + service, .timeout = 5s});
    const std::string subject =
        absl::StrCat("service ", JsonString(service), " in ", Describe(scope));
    if (!absl::IsNotFound(list.status())) {
      KONSUL_RETURN_IF_ERROR(Annotate(list.status(), "cannot read the health of " + subject));
      if (!list->is_array()) return NotUnderstood();
    }
    absent = !list.ok() || list->get_array().empty();
    if (absent) return subject + " has no instances";
    const size_t all = list->get_array().size();
    const auto is_critical = [](const json::object& c) { return Text(c, "Status") == "critical"; };
    size_t healthy = 0;
    for (const json::value& each : list->get_array()) {
      healthy +=
          each.is_object() && absl::c_none_of(Objects(each.get_object(), "Checks"), is_critical);
    }
    if (healthy * 100 >= all * rollout_.healthy_percent) return "";
    return absl::StrCat(subject, " has ", healthy, " of ", all, " instances healthy");
  }

  // Ends with a complete, healthy reading that began after the bake time.
  absl::Status Bake(const std::vector<Scope>& scopes) {
    const env::Env& env = cluster_.env();
    const Instant end = env.After(rollout_.bake_time);
    Instant blind_until = env.After(kBlindMax);
    while (true) {
      const bool last = env.clock.Now() >= end;
      absl::Status read;
      for (const Scope& scope : scopes) {
        for (const std::string& service : rollout_.services) {
          bool absent = false;
          const absl::StatusOr<std::string> fault = FaultOf(scope, service, absent);
          if (fault.ok() && !fault->empty()) return absl::FailedPreconditionError(*fault);
          read.Update(fault.status());
          if (!fault.ok()) break;
        }
      }
      KONSUL_RETURN_IF_ERROR(Pause(env, host_, read.ok() && last ? Duration() : kPollInterval));
      if (read.ok() && last) return read;
      if (read.ok()) blind_until = env.After(kBlindMax);
      if (env.clock.Now() > blind_until) return read;
    }
  }

  // Reads what was really written, since a request may have failed with an unknown outcome.
  // False: try again. The `last` attempt restores all that it can. `left` lists the rest.
  bool Restore(const Changes& changes, bool last, Lines& left) {
    left.clear();
    std::vector<Id> ids;
    for (const Change& change : changes) ids.push_back(change.id);
    absl::StatusOr<std::vector<Live>> lives = cluster_.Read(ids);
    if (absl::IsNotFound(lives.status())) return true;
    if (!lives.ok()) {
      for (const Id& id : ids)
        left.push_back(absl::StrCat(Describe(id), ": ", lives.status().message()));
      return last;
    }
    Changes undo;
    for (size_t i = 0; i < changes.size(); ++i) {
      const Change& done = changes[i];
      Change change = {done.id, std::move((*lives)[i]), done.live.value, done.live.record};
      const Live& now = change.live;
      if (!change.Writes() && now.record == change.record) continue;
      if ((change.Writes() && !Same(now.value, done.value)) ||
          (now.record != done.record && now.record != done.live.record)) {
        left.push_back(Describe(done.id) + " was changed by someone else");
      } else {
        undo.push_back(std::move(change));
      }
    }
    if (!last) return Execute(cluster_, host_, std::move(undo), false).ok();
    // One at a time, for as long as any succeeds, since config entries constrain each other.
    Sort(undo);
    const size_t edited = left.size();
    for (size_t before = SIZE_MAX; undo.size() < before;) {
      before = undo.size();
      left.resize(edited);
      std::erase_if(undo, [&](const Change& change) {
        const absl::Status status = Execute(cluster_, host_, {change}, false);
        if (!status.ok()) left.push_back(absl::StrCat(Describe(change.id), ": ", status.message()));
        return status.ok();
      });
    }
    return true;
  }

  Cluster& cluster_;
  client::Host& host_;
  const Rollout& rollout_;
  std::vector<Changes> steps_;
  Changes final_;
  size_t begun_ = 0;
};

}  // namespace

absl::Status RollOut(Cluster& cluster, client::Host& host, const Rollout& rollout,
                     const std::vector<Change>& changes, Journal& journal, bool& rolled_back) {
  const bool resumed = journal.unfinished();
  if (changes.empty() && !resumed) return absl::OkStatus();
  Run run(cluster, host, rollout, changes);
  if (resumed) run.Log("An earlier rollout did not finish; all stages are watched again");
  KONSUL_ASSIGN_OR_RETURN(Lines faults, run.FaultsAtStart());
  absl::Status status;
  if (faults.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const std::string unsaved, journal.Begin(run.Planned()));
    if (!unsaved.empty()) {
      run.Log("Warning: only this process can roll back, because the old values were not stored: " +
              unsaved);
    }
    status = run.Forward(resumed);
  } else if (!journal.earlier().empty()) {
    status = absl::FailedPreconditionError(faults.front());
  } else {
    for (std::string& each : faults)
      each += " before the rollout; -skip-rollout applies the change anyway";
    return Refusal(faults);
  }
  if (status.ok()) {
    KONSUL_RETURN_IF_ERROR(run.Finish());
    return journal.Clear();
  }
  run.Log(absl::StrCat("Rolling back: ", status.message()));
  rolled_back = !absl::IsCancelled(status);
  Lines left = run.RollBack(journal.earlier());
  if (!journal.complete()) {
    left.emplace_back(
        "the changes of the earlier rollout, which had another token or stored no old values; "
        "apply the old files with -skip-rollout");
  }
  if (!left.empty()) {
    return {status.code(),
            absl::StrCat("The rollback is incomplete after: ", status.message(),
                         "\nNot restored: ", absl::StrJoin(left, "\nNot restored: "))};
  }
  journal.Clear().IgnoreError();
  return Annotate(status, "The rollout was rolled back");
}

}  // namespace konsul::ctl::apply
