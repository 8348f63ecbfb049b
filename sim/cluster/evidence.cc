#include "sim/cluster/evidence.h"

namespace konsul::cluster {

using Kind = chaos::Injection::Kind;

Evidence::Evidence(sim::World& world, Cluster& cluster, const chaos::Experiment& experiment)
    : world_(world), cluster_(cluster) {
  for (const chaos::Fault& fault : experiment.faults) effects_.push_back({.fault = fault.name});
}

Evidence::Reading Evidence::Read(const chaos::Injection& injection) {
  Reading out;
  if (injection.kind == Kind::kReset) return {world_.network().counters().resets, "resets"};
  if (chaos::ConcernsLinks(injection.kind)) {
    for (const chaos::Link& link : injection.links) {
      out.value +=
          world_.network().Sends(cluster_.HostOf(link.from).id(), cluster_.HostOf(link.to).id());
    }
    return {out.value, "messages affected"};
  }
  for (const std::string& name : injection.targets) {
    const sim::DiskCounters& disk = cluster_.HostOf(name).disk().counters();
    if (injection.kind == Kind::kIoFault || injection.kind == Kind::kIoFill) {
      out = {out.value + disk.failures, "disk calls failed"};
    } else if (injection.kind == Kind::kIoLatency) {
      out = {out.value + disk.syncs, "disk calls delayed"};
    } else if (injection.kind == Kind::kIoStall) {
      out = {out.value + disk.stalls, "disk calls stalled"};
    }
  }
  return out;
}

void Evidence::Note(const chaos::Injection& injection) {
  if (injection.kind == Kind::kSkipped) return;
  chaos::Effect& effect = effects_[injection.fault_number];
  if (injection.kind == Kind::kEnd || injection.kind == Kind::kRestart) {
    const auto begun = running_.extract(injection.id);
    if (begun) effect.count += Read(begun.mapped().injection).value - begun.mapped().value;
    return;
  }
  ++effect.injections;
  const Reading reading = Read(injection);
  effect.unit = reading.unit;
  if (!effect.unit.empty()) {
    running_[injection.id] = {injection, reading.value};
    return;
  }
  effect.unit = "running nodes hit";
  for (const std::string& name : injection.targets) effect.count += cluster_.HostOf(name).running();
}

}  // namespace konsul::cluster
