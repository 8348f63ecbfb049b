#include "chaos/budget.h"

#include <algorithm>
#include <vector>

namespace konsul::chaos {
namespace {

// The size of the largest subset without any of `links` inside. A datacenter has at most 18
// servers.
size_t LargestGroup(std::vector<std::string> names, const std::set<Link>& links) {
  if (names.empty() || links.empty()) return names.size();
  const std::string last = names.back();
  names.pop_back();
  std::vector<std::string> peers = names;
  std::erase_if(peers, [&](const std::string& peer) {
    return links.contains({last, peer}) || links.contains({peer, last});
  });
  const size_t with_last = 1 + LargestGroup(peers, links);
  if (peers.size() == names.size()) return with_last;
  return std::max(with_last, LargestGroup(names, links));
}

}  // namespace

Exposures Expose(const Experiment& experiment, const Inventory& inventory,
                 const std::set<std::string>& hurt, const std::set<Link>& links) {
  const bool strict = experiment.execution.worlds != Worlds::kSim;
  Exposures out;
  std::map<std::string, std::vector<std::string>> healthy;
  for (const Node& node : inventory) {
    const auto component = node.labels.find("component");
    if (component == node.labels.end() || component->second != "server") continue;
    const auto label = node.labels.find("dc");
    const std::string dc = label == node.labels.end() ? "" : label->second;
    ++out[dc].servers;
    if (!hurt.contains(node.name) && (node.running || !strict)) healthy[dc].push_back(node.name);
  }
  // The operator changes the size of the first datacenter.
  for (size_t d = experiment.has_operator() ? 1 : 0; strict && d < experiment.datacenters.size();
       ++d) {
    uint32_t& servers = out[experiment.datacenters[d].name].servers;
    servers = std::max(servers, experiment.datacenters[d].servers);
  }
  for (auto& [dc, exposure] : out) {
    exposure.affected = exposure.servers - static_cast<uint32_t>(LargestGroup(healthy[dc], links));
  }
  return out;
}

bool TouchesProtected(const Labels& protect, const Injection& injection,
                      const Inventory& inventory) {
  const auto* network = std::get_if<NetworkChaos>(&injection.body);
  return std::ranges::any_of(inventory, [&](const Node& node) {
    if (!Protects(protect, node.labels)) return false;
    const auto touches = [&](const Link& link) {
      return link.from == node.name || link.to == node.name;
    };
    return std::ranges::count(injection.targets, node.name) > 0 ||
           (network != nullptr && std::ranges::any_of(network->links, touches));
  });
}

}  // namespace konsul::chaos
