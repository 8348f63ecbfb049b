#include "cmd/konsulctl/bridge/progress.h"

#include <boost/json.hpp>
#include <ranges>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/migration/names.h"

namespace konsul::ctl::bridge {
namespace {

boost::json::object SampleOf(const auto& names) {
  boost::json::array first;
  for (const std::string& name : names | std::views::take(migration::kSampleNamesMax))
    first.emplace_back(name);
  return {{"Count", names.size()}, {"Names", std::move(first)}};
}

}  // namespace

bool RunsApplications(const NodeState& node) {
  return node.HasLiveAgent() && (!node.IsServer() || node.HasOwnServices());
}

std::string Some(const std::set<std::string>& names) {
  constexpr size_t kShownMax = 8;
  const auto end = std::next(names.begin(), ptrdiff_t(std::min(names.size(), kShownMax)));
  return absl::StrCat(absl::StrJoin(names.begin(), end, ", "), end == names.end() ? "" : ", ...");
}

void Progress::Take(const std::string& name, const Comparison& both) {
  for (auto* names : {&on_consul, &on_konsul, &on_both, &failed}) names->erase(name);
  conflicts.erase(name);
  instances.erase(name);
  if (both.in_consul.exists()) instances[name] = both.in_consul.services.size();
  const bool is_on_consul = RunsApplications(both.in_consul);
  const bool is_on_konsul = RunsApplications(both.in_konsul);
  if (is_on_consul) (is_on_konsul ? on_both : on_consul).insert(name);
  if (is_on_konsul && !is_on_consul) on_konsul.insert(name);
  if (both.in_consul.HasAgent() && !both.in_consul.HasLiveAgent() && !both.in_konsul.HasAgent())
    failed.insert(name);
  for (const Plan* plan : {&both.for_consul, &both.for_konsul}) {
    if (!plan->conflicts.empty()) conflicts[name] = absl::StrJoin(plan->conflicts, "; ");
  }
}

std::string Progress::NextStep(absl::string_view phase) const {
  if (phase == "none")
    return "None, if the migration is over. To begin one, run `konsulctl migrate start`.";
  if (phase == "cut-over") return "Stop the bridges, and run `konsulctl migrate finish`.";
  if (!has_bridge) return "Start `konsulctl migrate bridge`, or see the log of one that runs.";
  if (!conflicts.empty() || !problems.empty()) return "Resolve the problems.";
  if (!behind.empty() || lag > Duration::zero())
    return "Wait for the bridge; if that does not help, see its log.";
  std::string step =
      phase == "forwarding" ? "Run `konsulctl migrate cutover`." : "Wait for the cut-over.";
  if (!on_consul.empty() || !on_both.empty()) step = "Move the next machine.";
  if (failed.empty()) return step;
  return absl::StrCat("These machines are gone from Consul, and have not joined Konsul: ",
                      Some(failed), ". Check their retry_join. If they were retired: ", step);
}

boost::json::object Progress::Report(absl::string_view phase) const {
  std::set<std::string> not_moved = on_consul;
  not_moved.insert(on_both.begin(), on_both.end());
  return {{"OnConsul", SampleOf(not_moved)},
          {"OnKonsul", SampleOf(on_konsul)},
          {"Problems", SampleOf(problems)},
          {"Lag", lag.count()},
          {"NextStep", NextStep(phase)}};
}

}  // namespace konsul::ctl::bridge
