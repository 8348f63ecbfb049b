// The list of workloads: a new one is declared and listed here.
#include "sim/checkers/server_oracles.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {

WorkloadType KeyValue();
WorkloadType Histories();
WorkloadType Operators();
WorkloadType Watches();
WorkloadType Locks();
WorkloadType Streams();
WorkloadType Restores();
WorkloadType StaleReaders();
WorkloadType GreedyClients();
WorkloadType Services();
WorkloadType Agents();
WorkloadType Members();
WorkloadType Programs();
WorkloadType Upgrades();
WorkloadType Tokens();
WorkloadType Certificates();
WorkloadType Federation();
WorkloadType Standby();

const std::vector<WorkloadType>& WorkloadTypes() {
  // In the order in which they get their machines and their numbers in the history.
  static const auto* const all = new std::vector<WorkloadType>{
      KeyValue(), Histories(),    Operators(),     Watches(),      Locks(),      Streams(),
      Restores(), StaleReaders(), GreedyClients(), Services(),     Agents(),     Members(),
      Programs(), Upgrades(),     Tokens(),        Certificates(), Federation(), Standby()};
  return *all;
}

const std::vector<checkers::Invariant>& Invariants() {
  static const auto* const all = [] {
    auto* out = new std::vector<checkers::Invariant>;
    const auto add = [out](const std::vector<checkers::Invariant>& more) {
      out->insert(out->end(), more.begin(), more.end());
    };
    checkers::Findings none;
    checkers::ServerOracles of_servers(none);
    for (const checkers::ServerOracle* oracle : of_servers.all()) add(oracle->invariants());
    for (const WorkloadType& type : WorkloadTypes()) add(type.invariants);
    return out;
  }();
  return *all;
}

const chaos::Vocabulary& Vocabulary() {
  static const auto* const all = [] {
    auto* out = new chaos::Vocabulary;
    for (const WorkloadType& type : WorkloadTypes()) {
      out->settings.insert(out->settings.end(), type.settings.begin(), type.settings.end());
    }
    for (const checkers::Invariant& each : Invariants()) out->invariants.push_back(each.name);
    return out;
  }();
  return *all;
}

std::vector<std::unique_ptr<Workload>> MakeWorkloads(Context& context) {
  std::vector<std::unique_ptr<Workload>> out;
  for (size_t i = 0; i < WorkloadTypes().size(); ++i) {
    context.BeginWorkload(i);
    std::unique_ptr<Workload> workload = WorkloadTypes()[i].make(context);
    if (workload == nullptr) continue;
    for (const std::string& name : WorkloadTypes()[i].breaks) context.findings.Ignore(name);
    out.push_back(std::move(workload));
  }
  for (const checkers::Invariant& each : Invariants()) {
    const bool excused = each.excused_by_damage && context.may_be_ruined();
    if (excused || !context.experiment.Checks(each.name)) context.findings.Ignore(each.name);
  }
  return out;
}

}  // namespace konsul::workloads
