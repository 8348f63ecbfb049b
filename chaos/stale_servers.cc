#include "chaos/stale_servers.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace konsul::chaos {
namespace {

using Kind = Injection::Kind;

constexpr size_t kPeersMin = 2;

// Null if `name` is no server.
const Node* FindServer(const Inventory& inventory, const std::string& name) {
  const auto node = std::ranges::find(inventory, name, &Node::name);
  if (node == inventory.end()) return nullptr;
  const auto component = node->labels.find("component");
  return component != node->labels.end() && component->second == "server" ? &*node : nullptr;
}

bool IsServerIn(const Inventory& inventory, const std::string& name, const std::string& dc) {
  const Node* server = FindServer(inventory, name);
  return server != nullptr && server->labels.at("dc") == dc;
}

bool IsHealthy(const Node& server) { return server.running && server.serving && !server.rejoining; }

// These count as running until the healing.
bool IsOverAtOnce(Kind kind) { return kind == Kind::kReset || kind == Kind::kHalfOpen; }

}  // namespace

void StaleServers::Stale::Note(const Injection& injection, const Inventory& inventory) {
  const auto is_here = [&](const std::string& name) {
    return IsServerIn(inventory, name, datacenter);
  };
  for (const Link& link : injection.links) peers_hit |= is_here(link.from) && is_here(link.to);
  if (ConcernsLinks(injection.kind)) return;
  for (const std::string& target : injection.targets) {
    hit |= target == server;
    peers_hit |= target != server && is_here(target);
  }
}

std::vector<StaleServers::Stale> StaleServers::With(const Injection& injection,
                                                    const Faults& running,
                                                    const Inventory& inventory) const {
  std::vector<Stale> all = stale_;
  for (Stale& stale : all) stale.Note(injection, inventory);
  if (injection.kind != Kind::kRollback && injection.kind != Kind::kClone) return all;
  for (const std::string& target : injection.targets) {
    const Node* server = FindServer(inventory, target);
    if (server == nullptr) continue;
    Stale stale{.fault = injection.id, .server = target, .datacenter = server->labels.at("dc")};
    stale.Note(injection, inventory);
    stale.hit = injection.kind == Kind::kRollback || !IsHealthy(*server);
    for (const Injection* fault : running) {
      if (!IsOverAtOnce(fault->kind)) stale.Note(*fault, inventory);
    }
    size_t peers = 0;
    for (const Node& node : inventory) {
      if (node.name == target || !IsServerIn(inventory, node.name, stale.datacenter)) continue;
      ++peers;
      stale.peers_hit |= !IsHealthy(node);
    }
    stale.has_peers = peers >= kPeersMin && !server->only_copy;
    all.push_back(stale);
  }
  return all;
}

std::string StaleServers::Forbids(const Injection& injection, const Faults& running,
                                  const Inventory& inventory) const {
  for (const Stale& stale : With(injection, running, inventory)) {
    if (!stale.has_peers) {
      return absl::StrCat(stale.server, " needs two other servers that have its log");
    }
    if (stale.hit && stale.peers_hit) {
      return absl::StrCat(stale.server, " would have a stale disk while its peers have faults");
    }
  }
  return "";
}

void StaleServers::Begin(const Injection& injection, const Faults& running,
                         const Inventory& inventory) {
  stale_ = With(injection, running, inventory);
}

void StaleServers::End(uint64_t id) {
  for (Stale& stale : stale_) stale.ended |= stale.fault == id;
  // The copy of a server that kept running had no reason to take its place.
  std::erase_if(stale_, [](const Stale& stale) { return stale.ended && !stale.hit; });
}

void StaleServers::ReleaseRejoined(const Inventory& inventory) {
  std::erase_if(stale_, [&](const Stale& stale) {
    const Node* server = FindServer(inventory, stale.server);
    return stale.ended && (server == nullptr || IsHealthy(*server));
  });
}

}  // namespace konsul::chaos
