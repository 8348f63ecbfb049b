#include "core/server/known_peers.h"

#include <algorithm>

namespace konsul::server {

void KnownPeers::SetConfiguration(const raft::Configuration& configuration, Instant now) {
  for (auto& [id, known] : known_) {
    const bool member = configuration.IsMember(id);
    if (known.member && !member) known.last_seen = now;
    known.member = member;
    known.removed = !member && configuration.IsRetired(id);
  }
}

void KnownPeers::AddMember(NodeId id, const env::Endpoint& address, Instant now) {
  Known& known = known_[id];
  if (known.configured != address) known.configured = known.address = address;
  known.dialled = true;
  known.last_seen = now;
}

void KnownPeers::AddIntroduced(NodeId id, const env::Endpoint& address, bool dialled, Instant now) {
  // There is one server at an address: another one that was known there, and is not dialled, is
  // gone.
  std::erase_if(known_, [&](const auto& each) {
    return each.first != id && !each.second.dialled && each.second.address == address;
  });
  Known& known = known_[id];
  known.address = address;
  known.dialled |= dialled;
  known.last_seen = now;
  ForgetStrangers();
}

std::optional<KnownPeers::Holder> KnownPeers::Claim(NodeId id, const std::string& address,
                                                    uint64_t instance, bool connected,
                                                    Instant now) {
  const auto it = known_.find(id);
  if (it == known_.end()) return std::nullopt;
  Known& known = it->second;
  const std::pair claimant(address, instance);
  if (!connected || known.process.first.empty()) known.process = claimant;
  if (known.process == claimant) return std::nullopt;
  if (known.rival != claimant) known.rival_since = now;
  known.rival = claimant;
  return Holder{known.process.first, now - known.rival_since};
}

void KnownPeers::NoteGossip(NodeId id, uint16_t port) {
  const auto it = known_.find(id);
  if (it != known_.end()) it->second.gossip_port = port;
}

std::optional<env::Endpoint> KnownPeers::GossipOf(NodeId id) const {
  const auto it = known_.find(id);
  if (it == known_.end() || it->second.gossip_port == 0) return std::nullopt;
  return env::Endpoint{it->second.address.host, it->second.gossip_port};
}

void KnownPeers::ForgetStrangers() {
  size_t strangers = 0;
  auto oldest = known_.end();
  for (auto it = known_.begin(); it != known_.end(); ++it) {
    if (it->second.member || it->second.dialled) continue;
    ++strangers;
    if (oldest == known_.end() || it->second.last_seen < oldest->second.last_seen) oldest = it;
  }
  if (strangers > kStrangersMax) known_.erase(oldest);
}

std::optional<env::Endpoint> KnownPeers::OnMessage(NodeId id, Instant now) {
  const auto it = known_.find(id);
  if (it == known_.end() || it->second.removed) return std::nullopt;
  it->second.last_seen = now;
  if (it->second.dialled) return std::nullopt;
  it->second.dialled = true;
  return it->second.address;
}

std::optional<env::Endpoint> KnownPeers::AddressOf(NodeId id) const {
  const auto it = known_.find(id);
  return it == known_.end() ? std::nullopt : std::optional(it->second.address);
}

bool KnownPeers::IsMember(NodeId id) const {
  const auto it = known_.find(id);
  return it != known_.end() && it->second.member;
}

bool KnownPeers::IsMemberHost(const std::string& host) const {
  return std::any_of(known_.begin(), known_.end(), [&](const auto& each) {
    return each.second.member && each.second.address.host == host;
  });
}

bool KnownPeers::DialsNonMembers() const {
  for (const auto& [id, known] : known_) {
    if (known.dialled && !known.member) return true;
  }
  return false;
}

std::vector<NodeId> KnownPeers::StopDialing(Instant now) {
  std::vector<NodeId> parted;
  for (auto& [id, known] : known_) {
    if (!known.dialled || known.member || now - known.last_seen < kNonMemberTimeout) continue;
    known.dialled = false;
    parted.push_back(id);
  }
  return parted;
}

void KnownPeers::NoteLevel(NodeId id, uint64_t level) {
  const auto it = known_.find(id);
  if (it != known_.end()) it->second.level = level;
}

void KnownPeers::NoteReplica(NodeId id, bool read_replica) {
  const auto it = known_.find(id);
  if (it != known_.end()) it->second.read_replica = read_replica;
}

void KnownPeers::NoteDisabled(NodeId id, const std::string& features) {
  const auto it = known_.find(id);
  if (it != known_.end()) it->second.disabled_features = features;
}

std::string KnownPeers::DisabledBy(NodeId id) const {
  const auto it = known_.find(id);
  return it == known_.end() ? "" : it->second.disabled_features;
}

bool KnownPeers::IsReplica(NodeId id) const {
  const auto it = known_.find(id);
  return it != known_.end() && it->second.read_replica;
}

std::optional<uint64_t> KnownPeers::LevelOf(NodeId id) const {
  const auto it = known_.find(id);
  return it == known_.end() ? std::nullopt : it->second.level;
}

}  // namespace konsul::server
