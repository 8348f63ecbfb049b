// How each part of an experiment runs on a real cluster.
#include <algorithm>
#include <set>

#include "absl/strings/str_cat.h"
#include "chaos/real/agent_faults.h"
#include "chaos/real/run.h"

namespace konsul::chaos::real {
namespace {

Mapping Can(std::string how) { return {.how = std::move(how)}; }
Mapping Cannot(const std::string& what) {
  return {.supported = false, .how = what + " exists only in the simulator; use mode: sim"};
}
Mapping CannotAttached(const std::string& what) {
  return {.supported = false,
          .how = what + " is not possible on a running cluster; let the runner start one"};
}

Mapping MapBlackHole(const NetworkChaos& network, const RealSettings& real) {
  constexpr uint32_t kLinkMtu = 1500;
  if (!real.agents.empty()) return CannotAttached("black-hole");
  if (real.backend == RealSettings::Backend::kNetem) {
    return {.supported = false, .how = "netem has no black-hole; use real.backend: userspace"};
  }
  if (network.mtu >= kLinkMtu) {
    return {.supported = false,
            .how = absl::StrCat("no packet would be dropped; use an mtu below ", kLinkMtu)};
  }
  return Can("the user-space switch drops large packets");
}

Mapping Map(const NetworkChaos& network, bool attached) {
  using Action = NetworkChaos::Action;
  if (network.action == Action::kHalfOpen) return Cannot("half-open");
  if (network.one_connection) return Cannot("connections: one");
  if (network.truncate_ppm > 0) return Cannot("truncate");
  if (network.action == Action::kReset) return Can("agents and clients close their connections");
  if (network.action == Action::kClog)
    return Can("agents and clients hold stream data and drop datagrams");
  if (!attached)
    return Can(network.action == Action::kPartition
                   ? "packets are dropped between network namespaces"
                   : "packets are shaped between network namespaces");
  if (network.duplicate_ppm + network.corrupt_ppm + network.reorder_ppm > 0)
    return CannotAttached("duplicating, corrupting or reordering packets");
  return Can("a lease on the network interface of each agent");
}

Mapping Map(const PodChaos& pod, bool attached) {
  if (pod.grace_period > 0) return Cannot("gracePeriod");
  if (pod.move) return Cannot("restart.move");
  if (pod.version.has_value()) return Cannot("restart.version");
  if (pod.rollback > 0s)
    return attached ? CannotAttached("restart.rollback")
                    : Can("SIGKILL, then the data directory from before the faults");
  if (pod.wipe)
    return attached ? CannotAttached("restart.wipe") : Can("SIGKILL, then an empty data directory");
  return Can(
      absl::StrCat(attached ? "the agent re-executes itself without shutting down" : "SIGKILL",
                   pod.lose_unsynced ? "; unsynced writes survive in the page cache" : ""));
}

Mapping Map(const ProcessChaos& process, bool attached) {
  if (process.action == ProcessChaos::Action::kClone)
    return attached ? CannotAttached("clone")
                    : Can("another process, on a copy of the data directory");
  if (process.action == ProcessChaos::Action::kPause && !attached)
    return Can("SIGSTOP and SIGCONT");
  return Can(process.action == ProcessChaos::Action::kNoDescriptors
                 ? "a lease on the agent's listeners"
                 : "a lease on the agent's event loop");
}

Mapping Map(const TimeChaos&, bool) { return Can("a lease on the agent's clock interface"); }

Mapping Map(const IoChaos& io, bool attached) {
  using Action = IoChaos::Action;
  if (io.action == Action::kRot || io.action == Action::kMisdirect)
    return Cannot("corrupting stored data");
  if (io.action == Action::kFill)
    return attached ? CannotAttached("filling the disk")
                    : Can("the node's tmpfs shrinks to its used size");
  const bool stops = attached && io.action == Action::kFault;
  return Can(absl::StrCat("a lease on the agent's disk interface",
                          stops ? "; a server that stops needs a supervisor to restart it" : ""));
}

Mapping Map(const StressChaos&, bool) { return Can("a lease on threads and memory in the agent"); }

Mapping MapFault(const Fault& fault, const Experiment& experiment, bool attached) {
  const Trigger& trigger = fault.trigger;
  if (trigger.kind == Trigger::Kind::kAfter && trigger.event != "leader-elected" &&
      trigger.event != "turning-point") {
    return Cannot("the event " + trigger.event);
  }
  const auto* process = std::get_if<ProcessChaos>(&fault.body);
  const bool once = std::holds_alternative<PodChaos>(fault.body) ||
                    (process != nullptr && process->action == ProcessChaos::Action::kPause);
  const auto* pod = std::get_if<PodChaos>(&fault.body);
  const Duration lasts = pod != nullptr && pod->restart_after
                             ? pod->restart_after->high
                             : fault.duration.value_or(experiment.duration);
  if (attached && once && lasts > kOnceMax)
    return CannotAttached("stopping a node for more than " + FormatDuration(kOnceMax));
  const auto* network = std::get_if<NetworkChaos>(&fault.body);
  if (network != nullptr && network->action == NetworkChaos::Action::kBlackHole)
    return MapBlackHole(*network, experiment.execution.real);
  return std::visit([&](const auto& body) { return Map(body, attached); }, fault.body);
}

Mapping MapWorkload(const Workload& workload, bool attached) {
  static const auto* const kPortable =
      new std::set<std::string>{"watchers",        "serviceWatchers",    "lockers", "globalTokens",
                                "primaryRestores", "localLatencyMillis", "standby"};
  if (workload.steps.has_value()) return Cannot(workload.has_kv_clients() ? "steps" : "operations");
  if (attached && workload.type == Workload::Type::kFederation)
    return CannotAttached("changing the replication rules");
  for (const auto& [name, value] : workload.settings) {
    if (value.number == 0) continue;
    if (!kPortable->contains(name)) return Cannot("the setting " + name);
    if (attached) return CannotAttached("the setting " + name);
  }
  return {};
}

}  // namespace

std::vector<Mapping> MapToReal(const Experiment& experiment) {
  const bool attached = !experiment.execution.real.agents.empty();
  std::vector<Mapping> all;
  const auto add = [&](std::string what, Mapping mapping) {
    mapping.what = std::move(what);
    if (!mapping.how.empty()) all.push_back(std::move(mapping));
  };
  for (const Fault& fault : experiment.faults)
    add(absl::StrCat("fault \"", fault.name, "\""), MapFault(fault, experiment, attached));
  for (const Workload& item : experiment.workloads)
    add(absl::StrCat("workload \"", item.name, "\""), MapWorkload(item, attached));
  for (const Datacenter& dc : experiment.datacenters) {
    if (attached && !dc.programs.empty()) add("programs", CannotAttached("starting programs"));
  }
  if (experiment.has_operator()) add("operator", Cannot("the operator"));
  if (experiment.script) add("script", Cannot("a script"));
  if (experiment.blast_radius.damage_anywhere) add("safety.damage", Cannot("damage: anywhere"));
  if (experiment.liveness.core_first) add("liveness.heal", Can("all nodes are healed at once"));
  return all;
}

}  // namespace konsul::chaos::real
