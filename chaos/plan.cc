#include "chaos/plan.h"

#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "chaos/director.h"

namespace konsul::chaos {
namespace {

// In the simulator's order, so that a seed selects the same nodes.
Inventory InitialInventory(const Experiment& e) {
  std::set<std::string> spares;
  for (uint32_t i = 1; i <= e.datacenters[0].spares; ++i) {
    spares.insert(e.NodeName(0, 'n', e.datacenters[0].servers + i));
  }
  const std::vector<Labels> all = e.StaticLabels();
  Inventory out;
  for (const char* component : {"server", "agent", "client", "program"}) {
    for (const Labels& labels : all) {
      if (labels.at("component") != component || spares.contains(labels.at("node"))) continue;
      out.push_back({labels.at("node"), labels});
    }
  }
  return out;
}

void Apply(const Injection& injection, Inventory& inventory) {
  if (injection.kind == Injection::Kind::kSkipped) return;
  if (!std::holds_alternative<PodChaos>(injection.body)) return;
  for (Node& node : inventory) {
    if (std::ranges::count(injection.targets, node.name) == 0) continue;
    node.running = node.serving = injection.kind == Injection::Kind::kRestart;
  }
}

void Elect(Inventory& inventory) {
  std::set<std::string> led;
  for (Node& node : inventory) {
    if (node.labels.at("component") != "server") continue;
    node.labels.erase("raft");
    if (!node.running) continue;
    node.labels["raft"] = led.insert(node.labels.at("dc")).second ? "leader" : "follower";
  }
}

std::string Condition(const Fault& fault, bool swarmed_out) {
  const Trigger& trigger = fault.trigger;
  if (swarmed_out) return "left out of this seed's swarm";
  if (trigger.kind != Trigger::Kind::kAfter) return "does not fire within spec.duration";
  std::string out = FormatDuration(trigger.delay.low);
  if (trigger.delay.high != trigger.delay.low) {
    absl::StrAppend(&out, " to ", FormatDuration(trigger.delay.high));
  }
  absl::StrAppend(&out, " after each ", trigger.event, " event");
  if (trigger.percent_ppm == 1'000'000) return out;
  return absl::StrCat(out, ", with a chance of ", FormatPercent(trigger.percent_ppm), "%");
}

constexpr char kRealOnly[] = " on real clusters only (spec.mode: real)";

const char* Model(const FaultBody& body) {
  if (const auto* network = std::get_if<NetworkChaos>(&body)) {
    constexpr const char* kModels[] = {"cuts simulated links",
                                       "delays, drops or throttles traffic on simulated links",
                                       "resets simulated connections",
                                       "holds traffic on simulated links",
                                       "drops one end of simulated connections",
                                       "drops large packets on simulated links"};
    return kModels[static_cast<size_t>(network->action)];
  }
  if (const auto* pod = std::get_if<PodChaos>(&body)) {
    if (pod->grace_period > 0) return "asks the simulated process to shut down, then stops it";
    if (pod->wipe) return "stops the simulated process and empties its disk";
    if (pod->rollback > 0s) return "stops the simulated process and restores an earlier disk image";
    return pod->lose_unsynced ? "stops the simulated process and drops unsynced writes"
                              : "stops the simulated process";
  }
  if (const auto* process = std::get_if<ProcessChaos>(&body)) {
    constexpr const char* kModels[] = {
        "suspends the simulated process", "delays wake-ups of the simulated process",
        "fails accepts of the simulated process", "runs a copy of the simulated machine"};
    return kModels[static_cast<size_t>(process->action)];
  }
  if (const auto* io = std::get_if<IoChaos>(&body)) {
    constexpr const char* kModels[] = {
        "fails calls of the simulated disk",        "slows syncs of the simulated disk",
        "stalls calls of the simulated disk",       "flips bits on the simulated disk",
        "misdirects a write on the simulated disk", "fills the simulated disk"};
    return kModels[static_cast<size_t>(io->action)];
  }
  if (std::holds_alternative<TimeChaos>(body)) return "changes the simulated clock";
  return "models CPU stress as late wake-ups";
}

}  // namespace

Plan MakePlan(const Experiment& experiment, uint64_t seed) {
  Plan plan{.seed = seed};
  for (const Datacenter& dc : experiment.datacenters) {
    const bool minority = experiment.blast_radius.minority_only;
    plan.budgets.push_back({dc.name, dc.servers, minority ? (dc.servers - 1) / 2 : dc.servers});
  }
  Director director(experiment, env::Random(seed).Fork("chaos"));
  Inventory inventory = InitialInventory(experiment);
  for (Duration now = director.next(); now < experiment.duration; now = director.next()) {
    plan.truncated = director.record().size() >= kPlanEntriesMax;
    if (plan.truncated) break;
    Elect(inventory);
    const std::vector<Injection> due = director.Advance(now, inventory);
    if (due.empty()) continue;
    for (const Injection& injection : due) Apply(injection, inventory);
    Exposures exposures = director.ExposuresWith({}, inventory);
    for (Budget& budget : plan.budgets) {
      budget.peak = std::max(budget.peak, exposures[budget.datacenter].affected);
    }
  }
  if (!plan.truncated) director.Heal(experiment.duration);
  plan.timeline = director.record();
  plan.truncated = plan.truncated || plan.timeline.size() > kPlanEntriesMax;
  if (plan.truncated) plan.timeline.resize(kPlanEntriesMax);
  std::set<size_t> fired;
  for (const Injection& injection : plan.timeline) fired.insert(injection.fault_number);
  for (size_t i = 0; i < experiment.faults.size(); ++i) {
    const Fault& fault = experiment.faults[i];
    const bool waits = fault.trigger.kind == Trigger::Kind::kAfter;
    if (fired.contains(i) || (plan.truncated && !waits)) continue;
    plan.conditional.push_back(
        absl::StrCat(fault.name, ": ", Condition(fault, director.swarmed_out(i))));
  }
  return plan;
}

std::string FormatPlan(const Experiment& experiment, const Plan& plan) {
  std::string out = absl::StrCat("Plan of ", experiment.name, " for seed ", plan.seed, ", ",
                                 FormatDuration(experiment.duration),
                                 " of faults (assuming that the first running server leads):\n");
  for (Injection injection : plan.timeline) {
    // The line of the beginning has the links.
    if (injection.kind == Injection::Kind::kEnd) injection.links.clear();
    absl::StrAppend(&out, Summarize(injection), "\n");
  }
  if (plan.timeline.empty()) absl::StrAppend(&out, "  no faults\n");
  if (plan.truncated) absl::StrAppend(&out, "  (only the first ", kPlanEntriesMax, " entries)\n");
  if (!plan.conditional.empty()) absl::StrAppend(&out, "Conditional or unused:\n");
  for (const std::string& line : plan.conditional) absl::StrAppend(&out, "  ", line, "\n");
  absl::StrAppend(&out, "Fault budget:\n");
  for (const Budget& budget : plan.budgets) {
    absl::StrAppendFormat(&out, "  %s: up to %d of %d servers affected at once, %d allowed%s\n",
                          budget.datacenter, budget.peak, budget.servers, budget.allowed,
                          2 * budget.peak >= budget.servers ? " (may lose quorum)" : "");
  }
  if (std::ranges::count(plan.timeline, Director::kOverBudget, &Injection::why) > 0) {
    absl::StrAppend(&out, "Faults over the budget are skipped; -allow-quorum-loss permits them.\n");
  }
  return out;
}

SimMapping MapToSimulator(const Fault& fault) {
  const std::string what = absl::StrCat("fault \"", fault.name, "\"");
  const auto* stress = std::get_if<StressChaos>(&fault.body);
  if (stress == nullptr || stress->memory_bytes == 0) return {what, true, Model(fault.body)};
  return {what, false, absl::StrCat("memory stress runs", kRealOnly)};
}

SimMapping MapToSimulator(const Probe& probe) {
  const std::string what = absl::StrCat("probe \"", probe.name, "\"");
  if (probe.type == Probe::Type::kExec)
    return {what, false, absl::StrCat("commands run", kRealOnly)};
  if (probe.port != 0) return {what, false, absl::StrCat("a URL with a port works", kRealOnly)};
  return {what, true, "sends HTTP requests over the simulated network"};
}

SimMapping MapToSimulator(const Program& program) {
  return {absl::StrCat("program \"", program.name, "\""), false,
          absl::StrCat("programs run", kRealOnly)};
}

std::vector<SimMapping> MapToSimulator(const Experiment& experiment) {
  std::vector<SimMapping> out;
  const Execution& execution = experiment.execution;
  for (const Fault& fault : experiment.faults) out.push_back(MapToSimulator(fault));
  for (const Probe& probe : execution.probes) out.push_back(MapToSimulator(probe));
  for (const Datacenter& dc : experiment.datacenters) {
    for (const Program& program : dc.programs) out.push_back(MapToSimulator(program));
  }
  if (std::ranges::any_of(execution.abort_when, [](const AbortCondition& condition) {
        return condition.host != AbortCondition::Host::kNone;
      })) {
    out.push_back({"abortWhen.host", true, "not used: the simulator has no host to protect"});
  }
  if (!execution.real.agents.empty()) {
    out.push_back({"real.agents", true, "not used: the simulator runs the topology"});
  }
  return out;
}

std::string Summarize(Injection injection) {
  constexpr size_t kLinksListed = 12;
  if (injection.links.size() > kLinksListed) {
    injection.targets.push_back(absl::StrCat("(", injection.links.size(), " links)"));
    injection.links.clear();
  }
  return Describe(injection);
}

}  // namespace konsul::chaos
