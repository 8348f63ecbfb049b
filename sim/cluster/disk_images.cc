#include "sim/cluster/disk_images.h"

#include <algorithm>
#include <variant>

#include "chaos/stale_servers.h"

namespace konsul::cluster {

void DiskImages::Begin() {
  const bool needed = std::ranges::any_of(experiment_.faults, [](const chaos::Fault& fault) {
    const auto* pod = std::get_if<chaos::PodChaos>(&fault.body);
    return pod != nullptr && pod->rollback > Duration::zero();
  });
  if (needed) TakeUntil(world_.now() + experiment_.duration);
}

NodeId DiskImages::IdOf(const std::string& name) {
  const ServerHost* server = cluster_.ServerOf(name);
  return server == nullptr ? NodeId(0) : server->observer().id();
}

void DiskImages::TakeUntil(sim::Time end) {
  const sim::Time now = world_.now();
  if (now >= end) return;
  for (const script::Node& node : cluster_.Nodes()) {
    const ServerHost* server = cluster_.ServerOf(node.name);
    if (server != nullptr && server->observer().applied() == Index(0)) continue;
    std::deque<Taken>& taken = taken_[node.name];
    taken.push_back({now, IdOf(node.name), cluster_.HostOf(node.name).disk().TakeImage()});
    while (now - taken.front().at > chaos::kRollbackMax + kInterval) taken.pop_front();
  }
  world_.AtUnrecorded(now + kInterval, [this, end] { TakeUntil(end); });
}

sim::DiskImage DiskImages::Find(const std::string& name, Duration age) {
  const NodeId id = IdOf(name);
  sim::DiskImage found;
  for (const Taken& taken : taken_[name]) {
    if (taken.server != id) continue;
    if (found == nullptr || world_.now() - taken.at >= age) found = taken.image;
  }
  return found;
}

}  // namespace konsul::cluster
