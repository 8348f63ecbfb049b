// Matches a namespace's policies with the firing alerts, on the leader.
#include <algorithm>
#include <memory>
#include <set>

#include "core/anomaly/remedy/actions.h"
#include "core/anomaly/remedy/driver.h"
#include "core/anomaly/remedy/feature.h"
#include "core/anomaly/remedy/plan.h"
#include "core/anomaly/timing.h"
#include "core/api/execute.h"
#include "core/api/optional.h"
#include "core/base/contain.h"

namespace konsul::remedy {
namespace {

bool Triggers(const alert::Alert& alert, const Policy& policy) {
  return alert.rule == policy.rule && alert::Matches(policy.service, alert.service) &&
         (policy.metric.empty() || alert.subject.starts_with(policy.metric + " of "));
}

class Engine final : public api::Job {
 public:
  explicit Engine(api::Node& node) : node_(node), drivers_(node.env.scheduler) {}

  absl::Status Round() override {
    KONSUL_RETURN_IF_ERROR(Load());
    for (const Run& run : runs_.rows) {
      if (run.active()) StartDriver(run.id);
    }
    // The stored alerts are outdated.
    if (api::IsDisabled(node_, alert::kFeatureName) && !policies_.rows.empty())
      return absl::FailedPreconditionError("no policy acts, because alerts are disabled");
    if (node_.env.clock.Now() < resume_) return absl::OkStatus();
    for (const Policy& policy : policies_.rows) {
      KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(512 + 4 * alerts_.rows.size()));
      if (!WhyBlocked(*node_.store.Read(), policy, anomaly::WallTimeOf(node_)).empty()) continue;
      for (const alert::Alert& alert : alerts_.rows) {
        if (!Triggers(alert, policy) || handled_.contains({alert.id, policy.modify_index}))
          continue;
        KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(1024));
        Run run = NewRun(node_, policy, alert.service);
        std::tie(run.policy, run.policy_index, run.token, run.trigger, run.reason) =
            std::tie(policy.name, policy.modify_index, policy.token, alert.id, alert.summary);
        // One in each round, since it changes what may start.
        if (!WhyExcluded(runs_.rows, run).empty()) continue;
        absl::Status status = Begin(policy, alert, std::move(run));
        if (!status.ok()) resume_ = node_.env.After(10s);
        return status;
      }
    }
    return absl::OkStatus();
  }

 private:
  template <typename Row>
  static absl::Status Refresh(const api::FrozenTables& tables, state::Listing<Row>& list,
                              auto wanted) {
    KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(tables, Row::kTable));
    if (changed == list.index) return tables.status();
    list = {};
    KONSUL_RETURN_IF_ERROR(state::ScanRows<Row>(tables, "", [&](Row row) {
      if (wanted(row)) list.rows.push_back(std::move(row));
      return true;
    }));
    if (tables.status().ok()) list.index = changed;
    return tables.status();
  }

  absl::Status Load() {
    const api::FrozenTables tables(node_.long_reads, node_.store);
    const auto all = [](const auto&) { return true; };
    KONSUL_RETURN_IF_ERROR(Refresh(tables, policies_, all));
    KONSUL_RETURN_IF_ERROR(Refresh(tables, runs_, all));
    KONSUL_RETURN_IF_ERROR(Refresh(tables, alerts_, [&](const alert::Alert& each) {
      return each.fires() && !each.silenced && each.name_space == node_.name_space &&
             each.service != "consul" && each.service.size() <= anomaly::kServiceNameMax &&
             alert::TypeNamed(each.type) < alert::Type::kRemediation;
    }));
    std::erase_if(handled_, [&](const auto& each) {
      return !std::ranges::binary_search(alerts_.rows, each.first, {}, &alert::Alert::id);
    });
    return absl::OkStatus();
  }

  absl::Status Begin(const Policy& policy, const alert::Alert& alert, Run run) {
    KONSUL_ASSIGN_OR_RETURN(const std::string why, WhyMassFailure(node_));
    if (!why.empty()) return absl::FailedPreconditionError("no policy acts, because " + why);
    const absl::StatusOr<api::Caller> caller =
        policy.dry_run && policy.token.empty() ? api::Caller() : CallerOf(node_, run);
    const absl::Status planned =
        caller.ok() ? Plan(node_, *caller, policy, &alert, run) : caller.status();
    if (!absl::IsFailedPrecondition(planned) && !absl::IsPermissionDenied(planned))
      KONSUL_RETURN_IF_ERROR(planned);
    run.status = !planned.ok() ? kSkipped : policy.dry_run ? kDryRun : kRunning;
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                            api::ExecuteAsServer(node_, Start{run, std::string(planned.message()),
                                                              anomaly::WallTimeOf(node_)}));
    run.id = outcome.index.value;
    handled_.emplace(alert.id, policy.modify_index);
    Announce(node_, caller.value_or(api::Caller()), run, {0, run.status});
    if (run.active()) StartDriver(run.id);
    return absl::OkStatus();
  }

  void StartDriver(uint64_t id) {
    if (!driven_.insert(id).second) return;
    drivers_.Spawn("remediation-run", [this, id] {
      Contain(node_.env.logger, "remediation run", [&] { Drive(node_, id); }).IgnoreError();
      KONSUL_CHECK(driven_.contains(id));
      driven_.erase(id);
    });
  }

  api::Node& node_;
  state::Listing<Policy> policies_;
  state::Listing<Run> runs_;
  state::Listing<alert::Alert> alerts_;  // that may trigger a run
  // Alerts with the ModifyIndex of a policy. There may be more of them than stored runs.
  std::set<std::pair<std::string, uint64_t>> handled_;
  std::set<uint64_t> driven_;
  Instant resume_ = Instant::Past();
  fiber::Group drivers_;
};

}  // namespace

std::unique_ptr<api::Job> MakeEngine(api::Node& node) { return std::make_unique<Engine>(node); }

absl::Status StopRuns(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(const auto runs,
                          state::ListRows<Run>(api::FrozenTables(node.long_reads, node.store)));
  for (const Run& run : runs.rows) {
    if (!run.active()) continue;
    const Advance stop{run.id,
                       run.modify_index,
                       {0, kStopped, "remediation is disabled"},
                       anomaly::WallTimeOf(node)};
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node, stop));
    if (outcome.success) Announce(node, api::Caller(), run, stop.event);
  }
  return absl::OkStatus();
}

}  // namespace konsul::remedy
