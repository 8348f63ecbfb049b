// The list of workloads: a new one is declared and listed here.
#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "sim/checkers/server_oracles.h"
#include "sim/script/syntax.h"
#include "sim/workloads/composition.h"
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
WorkloadType CatalogModel();
WorkloadType AclModel();
WorkloadType AgentModel();
WorkloadType ReplicationModel();
WorkloadType Events();
WorkloadType VersionedKeys();
WorkloadType Trees();
WorkloadType Segments();
WorkloadType Namespaces();
WorkloadType Roles();
WorkloadType Quotas();
WorkloadType Mesh();
WorkloadType Schemas();
WorkloadType Zones();
WorkloadType Rotations();
WorkloadType SecretModel();
WorkloadType HoardModel();
WorkloadType SyncModel();
WorkloadType Encryption();
WorkloadType GossipKeys();
WorkloadType Calendar();
WorkloadType GlobalTokens();
WorkloadType PrimaryRestores();
WorkloadType Reloads();
WorkloadType AuditLog();
WorkloadType Https();
WorkloadType IdempotentWrites();
WorkloadType WanGateways();
WorkloadType ViewModel();
WorkloadType ObjectModel();
WorkloadType ApplyModel();
WorkloadType RoutingModel();
WorkloadType DnsModel();
WorkloadType ExternalChecks();
WorkloadType Telemetry();
WorkloadType Alerts();
WorkloadType Incidents();
WorkloadType Anomalies();
WorkloadType Remediation();
WorkloadType Mqtt();
WorkloadType EdgeNodes();
WorkloadType Peerings();
WorkloadType VirtualAddresses();
WorkloadType PortalModel();
WorkloadType DisabledFeatures();
WorkloadType Applications();
WorkloadType CopiedNodes();
WorkloadType Migrations();

const std::vector<WorkloadType>& WorkloadTypes() {
  // In the order in which they get their machines and their numbers in the history.
  static const auto* const all = new std::vector<WorkloadType>{KeyValue(),
                                                               Histories(),
                                                               Operators(),
                                                               Watches(),
                                                               Locks(),
                                                               Streams(),
                                                               Restores(),
                                                               StaleReaders(),
                                                               GreedyClients(),
                                                               Services(),
                                                               Agents(),
                                                               Members(),
                                                               Programs(),
                                                               Upgrades(),
                                                               Tokens(),
                                                               Certificates(),
                                                               Federation(),
                                                               Standby(),
                                                               CatalogModel(),
                                                               AclModel(),
                                                               AgentModel(),
                                                               ReplicationModel(),
                                                               Events(),
                                                               VersionedKeys(),
                                                               Trees(),
                                                               Segments(),
                                                               Namespaces(),
                                                               Roles(),
                                                               Quotas(),
                                                               Mesh(),
                                                               Schemas(),
                                                               Zones(),
                                                               SecretModel(),
                                                               Encryption(),
                                                               GossipKeys(),
                                                               Rotations(),
                                                               Calendar(),
                                                               GlobalTokens(),
                                                               PrimaryRestores(),
                                                               Reloads(),
                                                               AuditLog(),
                                                               Https(),
                                                               ViewModel(),
                                                               ObjectModel(),
                                                               WanGateways(),
                                                               IdempotentWrites(),
                                                               ApplyModel(),
                                                               RoutingModel(),
                                                               DnsModel(),
                                                               ExternalChecks(),
                                                               Telemetry(),
                                                               Alerts(),
                                                               Incidents(),
                                                               Anomalies(),
                                                               Remediation(),
                                                               Mqtt(),
                                                               EdgeNodes(),
                                                               Peerings(),
                                                               VirtualAddresses(),
                                                               PortalModel(),
                                                               DisabledFeatures(),
                                                               Applications(),
                                                               CopiedNodes(),
                                                               HoardModel(),
                                                               SyncModel(),
                                                               Migrations()};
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
    add({{"slo"}, {"script", true}});
    return out;
  }();
  return *all;
}

const chaos::Vocabulary& Vocabulary() {
  static const auto* const all = [] {
    auto* out = new chaos::Vocabulary;
    for (const WorkloadType& type : WorkloadTypes()) {
      out->settings.insert(out->settings.end(), type.settings.begin(), type.settings.end());
      if (type.usual > 0) out->types.push_back({type.name, type.settings.front(), type.usual});
    }
    for (const checkers::Invariant& each : Invariants()) out->invariants.push_back(each.name);
    out->conflict = &Conflict;
    out->check_script = [](const std::string& text) {
      return std::string(script::Parse(text).status().message());
    };
    return out;
  }();
  return *all;
}

std::vector<std::unique_ptr<Workload>> MakeWorkloads(Context& context) {
  std::vector<std::unique_ptr<Workload>> out = Compose(context);
  for (size_t i = 0; i < WorkloadTypes().size(); ++i) {
    const WorkloadType& type = WorkloadTypes()[i];
    context.BeginWorkload(i);
    if (type.make == nullptr || context.skipped.contains(type.name)) continue;
    std::unique_ptr<Workload> workload = type.make(context);
    if (workload == nullptr) continue;
    for (const auto& each : type.invariants) context.in_use.push_back(each.name);
    out.push_back(std::move(workload));
  }
  for (const checkers::Invariant& each : Invariants()) {
    if (!context.experiment.Checks(each.name)) {
      context.findings.Ignore(each.name, "it is not in the experiment's invariants");
    } else if (each.excused_by_damage && context.may_be_ruined()) {
      context.findings.Ignore(each.name, "with damage: anywhere, data can be lost");
    }
  }
  return out;
}

std::map<std::string, std::string> Unchecked(const Context& context) {
  std::map<std::string, std::string> out = context.skipped;
  for (const auto& [name, why] : context.findings.ignored()) {
    if (name == "liveness" || std::ranges::count(context.in_use, name) > 0) out[name] = why;
  }
  return out;
}

std::vector<std::string> CheckedInvariants(const Context& context) {
  std::set<std::string> names(context.in_use.begin(), context.in_use.end());
  names.insert("liveness");
  if (!context.experiment.execution.slos.empty()) names.insert("slo");
  if (!context.experiment.execution.probes.empty()) names.insert("steady-state");
  std::erase_if(names, [&](const std::string& name) { return context.findings.Ignores(name); });
  return {names.begin(), names.end()};
}

checkers::Measurements JudgeObjectives(Context& context,
                                       const std::vector<chaos::Injection>& schedule,
                                       Duration faults_began) {
  using Kind = chaos::Injection::Kind;
  std::vector<Duration> injections;
  for (const chaos::Injection& each : schedule) {
    const bool begins = each.id != 0 && each.kind != Kind::kEnd && each.kind != Kind::kRestart;
    if (begins) injections.push_back(faults_began + each.at);
  }
  // Without a workload of its own, the first datacenter is measured by the federated requests.
  const checkers::History& history =
      context.last_acked_write >= 0s ? context.history : context.replicated;
  checkers::Measurements measured =
      checkers::Measure(history.operations(), injections, faults_began,
                        faults_began + context.experiment.duration, context.Now());
  const bool real = context.stage.simulation() == nullptr;
  const chaos::Slo* unmeasured =
      CheckSlos(context.experiment.execution.slos, measured, real, context.findings);
  // A simulated seed may leave out all faults.
  if (unmeasured != nullptr &&
      (real || unmeasured->measure != chaos::Slo::Measure::kLeaderGap || !injections.empty())) {
    context.findings.Report(
        checkers::kInconclusive,
        absl::StrCat("nothing was measured for the objective \"", unmeasured->name, "\""));
  }
  return measured;
}

}  // namespace konsul::workloads
