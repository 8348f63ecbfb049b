#include "core/anomaly/remedy/plan.h"

#include <algorithm>
#include <set>

#include "core/anomaly/prometheus.h"
#include "core/anomaly/remedy/actions.h"
#include "core/anomaly/remedy/cause.h"
#include "core/anomaly/remedy/secrets.h"
#include "core/api/namespaces.h"
#include "core/api/optional.h"
#include "core/browse/summaries.h"
#include "core/catalog/reader.h"
#include "core/state/keys.h"

namespace konsul::remedy {
namespace {

using absl::FailedPreconditionError;

absl::Status ChooseInstances(const api::Node& node, const api::FrozenTables& tables,
                             const Policy& policy, const alert::Alert* alert, Run& run) {
  KONSUL_ASSIGN_OR_RETURN(const std::string suspect, FindSuspect(node, tables, alert));
  const std::vector<Target> named = std::exchange(run.instances, {});
  std::multimap<std::pair<bool, Duration>, Target>
      chosen;  // failed ones first, then the last to change
  KONSUL_RETURN_IF_ERROR(ScanHealth(tables, run.service, [&](const Health& each) {
    const std::string key = state::ServiceKey(each.instance.node, each.instance.id);
    const bool is_named = std::ranges::any_of(
        named, [&](const Target& one) { return state::ServiceKey(one.node, one.id) == key; });
    if (!named.empty() ? is_named
                       : !each.excused && (suspect.empty() ? !each.passing : key == suspect))
      chosen.emplace(std::pair(each.healthy, -each.changed), each.instance);
    if (chosen.size() > (!named.empty() ? kInstancesMax : policy.max_instances))
      chosen.erase(std::prev(chosen.end()));
    return true;
  }));
  if (chosen.size() < named.size())
    return FailedPreconditionError("Instances: name up to 32 different instances of the service");
  if (chosen.empty())
    return FailedPreconditionError(
        "no instance is failing, apart from maintenance and failed nodes");
  for (const auto& [rank, instance] : chosen) run.instances.push_back(instance);
  for (Step step : std::exchange(run.steps, {})) {
    for (; step.target < (step.action == kRestart ? run.instances.size() : 1); ++step.target)
      run.steps.push_back(step);
    for (const Target& each : run.instances) {
      KONSUL_ASSIGN_OR_RETURN(auto row, catalog::FindService(tables, each.node, each.id));
      if (step.action != kWeight || !row) continue;
      row->meta.try_emplace(kHoldMeta);
      if (!row->Validate().ok())
        return FailedPreconditionError("the instance's metadata has no room for another key");
      if (row->weights.passing <= step.weight)
        return FailedPreconditionError(absl::StrCat("the weight is only ", row->weights.passing,
                                                    "; register the service with higher Weights"));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string why, WhyUnsafe(tables, run));
  return why.empty() ? absl::OkStatus() : FailedPreconditionError(why);
}

// Adds an approval before the rollback of a secret, unless the policy has one there.
absl::Status RequireApproval(const api::FrozenTables& tables, Run& run) {
  const auto rollback = std::ranges::find(run.steps, kRollback, &Step::action);
  if (std::ranges::find(run.steps, kApproval, &Step::action) < rollback) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const bool is_secret, RestoresSecret(tables, run));
  if (is_secret) run.steps.insert(rollback, {kApproval});
  return absl::OkStatus();
}

struct Failures {
  int64_t all = 0, failing = 0;  // services
  int64_t Excess() const { return failing - (all - failing); }
};

absl::StatusOr<Failures> CountFailures(api::Node& space) {
  KONSUL_RETURN_IF_ERROR(space.long_reads.Work(1024));
  std::set<std::string> anomalous;
  if (!api::IsDisabled(space, anomaly::kFeatureName)) {
    const api::FrozenTables tables(space.long_reads, space.store);
    KONSUL_RETURN_IF_ERROR(
        state::ScanRows<anomaly::Anomaly>(tables, anomaly::kAnomalyRow, [&](const auto& each) {
          if (each.ends.empty()) anomalous.insert(each.service);
          return true;
        }));
    KONSUL_RETURN_IF_ERROR(tables.status());
  }
  Failures count;
  KONSUL_RETURN_IF_ERROR(space.Get<browse::Summaries>().ForEachService(
      [&](const std::string& service, const auto& model) -> size_t {
        if (service == "consul" || service.ends_with("-sidecar-proxy")) return 0;
        ++count.all;
        if (model.counts[static_cast<size_t>(browse::Status::kCritical)] > model.maintenance ||
            anomalous.contains(service))
          ++count.failing;
        return 0;
      }));
  return count;
}

}  // namespace

Run NewRun(const api::Node& node, const Policy& policy, const std::string& service) {
  return {.service = state::ServiceNameKey(service),
          .steps = policy.steps,
          .restored = std::string(
              node.store.Read()->Get(state::Table::kMeta, state::kMetaRestored).value_or(""))};
}

absl::Status Plan(const api::Node& node, const api::Caller& caller, const Policy& policy,
                  const alert::Alert* alert, Run& run) {
  const api::FrozenTables tables(node.long_reads, node.store);
  absl::Status status = ScanHealth(tables, run.service, [&](const Health& each) {
    run.healthy += each.healthy ? 1 : 0;
    return true;
  });
  if (std::ranges::any_of(run.steps, &Step::Repairs)) {
    KONSUL_ASSIGN_OR_RETURN(const std::string why, WhyUseless(node, tables, run.service));
    if (!why.empty()) return FailedPreconditionError(why);
  }
  if (std::ranges::any_of(run.steps, &Step::NeedsInstances))
    status.Update(ChooseInstances(node, tables, policy, alert, run));
  for (const Step& step : policy.steps) {
    if (step.action == kCall)
      status.Update(anomaly::FindDestination(node, step.destination, run.service, false).status());
    if (step.action != kRollback) continue;
    status.Update(ChooseChange(node, tables, policy, alert, run));
    if (status.ok()) status = RollBack(node, caller, run, false, /*writes=*/false);
    // A person has confirmed the preview of a manual run.
    if (status.ok() && alert != nullptr) status = RequireApproval(tables, run);
  }
  KONSUL_RETURN_IF_ERROR(tables.status());
  return absl::IsNotFound(status) || absl::IsInvalidArgument(status) ||
                 absl::IsAlreadyExists(status)
             ? FailedPreconditionError(status.message())
             : status;
}

absl::StatusOr<std::string> WhyMassFailure(api::Node& own) {
  api::Node& root = own.root;
  KONSUL_ASSIGN_OR_RETURN(Failures total, CountFailures(root));
  Failures worst;  // of another namespace
  if (own.scope != 0 && total.Excess() > 0) worst = total;
  for (const std::string& name :
       root.namespaces == nullptr ? std::vector<std::string>() : root.namespaces->Names()) {
    const std::shared_ptr<api::Node> space = root.namespaces->Find(name);
    if (space == nullptr) continue;
    KONSUL_ASSIGN_OR_RETURN(const Failures each, CountFailures(*space));
    total.all += each.all;
    total.failing += each.failing;
    if (space->scope != own.scope && each.Excess() > worst.Excess()) worst = each;
  }
  // One other team's outage is no sign of a common cause.
  const Failures rest{total.all - worst.all, total.failing - worst.failing};
  return rest.failing >= 2 && rest.Excess() > 0 ? "most services are failing" : "";
}

}  // namespace konsul::remedy
