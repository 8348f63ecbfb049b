// Random changes of gossip, of the Raft configuration and of members' rows for the registrar's
// trial. They update the model's inputs, too. Nothing suspends.
#ifndef KONSUL_SIM_TRIALS_CATALOG_REGISTRAR_INPUTS_H_
#define KONSUL_SIM_TRIALS_CATALOG_REGISTRAR_INPUTS_H_

#include "core/catalog/registrar.h"
#include "sim/trials/catalog/registrar_model.h"

namespace konsul::sim::catalog_trials {

inline constexpr Duration kTick = catalog::Registrar::kInterval;
inline constexpr Duration kRestMin = 2200ms;
inline constexpr int kTicksPerLook = 5;
inline constexpr size_t kBatch = catalog::Agents::kCommandsMax;

inline Duration Ticks(uint64_t count) { return kTick * static_cast<int64_t>(count); }

struct Episode {
  Duration length;
  size_t agents;  // with the batch size or more, they only join
  bool gossips = true, faulty = false;
};

class Disturbances {
 protected:
  using State = gossip::State;

  Disturbances(Server& s, const Episode& episode) : s_(s), run_(s.run), episode_(episode) {}

  Instant Now() const { return s_.env.clock.Now(); }
  bool Crowded() const { return episode_.agents >= kBatch - 1; }
  template <typename... Text>
  void Note(const Text&... text) {
    run_.Note((Now() - start_) / 1ms, " ms: ", text...);
  }

  // Each member rests after a change, at least until the registrar has examined it.
  void Disturb() {
    for (size_t i = 0; i < episode_.agents + 4; ++i) {
      const std::string name = absl::StrCat(i < 4 ? "v" : "a", i);
      if (rests_.contains(name) && Now() < rests_[name]) continue;
      constexpr Duration kRests[] = {kRestMin, 2400ms, 2600ms, 3s, 12s, 25s, 75s};
      Rest(name, Crowded() ? 1h : kRests[s_.Below(i < 4 ? 4 : 7)]);
      i < 4 ? DisturbServer(name) : DisturbAgent(name);
    }
  }
  void Rest(const std::string& name, Duration time) {
    Instant& until = rests_.try_emplace(name, Now()).first->second;
    until = std::max(until, Now() + time);
  }

  void Announce(State state, const gossip::Profile& profile) {
    if (!episode_.gossips) return;
    Note("gossip: ", profile.name, " ", profile.id, " is ", gossip::StateName(state));
    s_.Announce(state, profile);
    if (const auto member = s_.pool().gossip().Find(profile.name))
      model_.members[profile.name] = *member;
    doubts_[profile.name] = 2 * kTicksPerLook;
    stale_ = true;
  }
  // Makes a member suspect, failed or left.
  void Doubt(const std::string& name) {
    if (!model_.members.contains(name)) return;
    Announce(static_cast<State>(1 + s_.Below(3)), gossip::Profile(*model_.members[name].profile));
  }
  void DoubtAll() {
    for (auto& [name, ticks] : doubts_) ticks = 2 * kTicksPerLook;
  }

  std::string AnyAgentId() {
    return s_.OneIn(3) ? Uuid(s_.Below(9)) : server::NodeUuid(NodeId(1000 + s_.Below(60)));
  }

  void DisturbAgent(const std::string& name) {
    const auto known = model_.members.find(name);
    std::string id = Crowded() ? server::NodeUuid(NodeId(++last_id_)) : AnyAgentId();
    if (known != model_.members.end() && !s_.OneIn(3)) id = known->second.profile->id;
    const uint64_t action = Crowded() ? 0 : s_.Below(8);
    if (action < 3) {
      const Address& at = kAddresses[s_.OneIn(2) ? 0 : s_.Below(4)];
      // Long enough for a new ID to replace the old one.
      if (known != model_.members.end() && known->second.profile->id != id) Rest(name, 22s);
      Announce(State::kAlive, {name, id, {at.host, 8301}, "dc1", gossip::kClientRole});
    } else if (action < 5) {
      Doubt(name);
    } else {
      Overwrite(name, s_.OneIn(8) ? absl::AsciiStrToUpper(id) : id);
    }
  }

  void DisturbServer(const std::string& name) {
    std::vector<server::Peer>& peers = s_.cluster.members.peers;
    const auto peer = absl::c_find_if(peers, [&](const auto& p) { return p.member.name == name; });
    const std::string id = peer == peers.end() ? "" : server::NodeUuid(peer->member.id);
    const uint64_t action = id.empty() ? 0 : s_.Below(16);
    // A server's row is complete before the configuration changes again.
    const bool may_change = model_.of_servers.empty();
    if (action == 0 && may_change) {
      peers.push_back({{NodeId(++last_id_), name, kAddresses[s_.Below(5)].endpoint}});
      Note(name, " joins as ", last_id_);
    } else if (action < 3 && may_change) {
      peers.erase(peer);
      Note(name, " is removed");
    } else if (action == 3 || action == 4) {
      peer->progress = {.last_contact = kTick + (s_.OneIn(3) ? 0ns : 1ns)};
      Rest(name, 11s);
    } else if (action == 5) {
      peer->progress.reset();
    } else if (action > 5 && action < 9) {
      gossip::Profile profile{name, id, {"192.0.2.1", 8301}, "dc1", gossip::kServerRole};
      if (s_.OneIn(2)) profile.tags["node_id"] = Uuid(50 + s_.Below(2));
      Announce(State::kAlive, profile);
    } else if (action == 9 || action == 10) {
      Doubt(name);
    } else if (action > 10) {
      Overwrite(s_.OneIn(6) ? "x" : name, s_.OneIn(4) ? Uuid(50 + s_.Below(3)) : id);
    }
    stale_ = true;
  }

  // What an operator, the node's own agent or a restore may write.
  void Overwrite(const std::string& name, const std::string& id) {
    const Node* row = model_.rows.FindNode(name);
    Register command{.node = {s_.OneIn(4) ? "" : id, name, "192.0.2.1"}};
    if (row != nullptr && !s_.OneIn(4)) command.node = *row;
    const uint64_t what = s_.OneIn(8) ? 5 : s_.Below(13);
    if (what == 0) command.node.address = "192.0.2.9";
    if (what == 1) command.node.meta[s_.Any({"rack", "consul-version"})] = "r";
    if (what == 2) command.node.tagged_addresses["wan"] = "203.0.113.1";
    if (what == 3) command.node.tagged_addresses.erase(s_.Any({"lan", "wan"}));
    if (what == 4) command.node.id.clear();
    if (what == 5) command.services = {{.node = name, .id = "consul", .name = "consul", .port = 1}};
    if (what == 6) command.services = {{.node = name, .id = "other", .name = "consul"}};
    if (what == 4 || what == 7 || what == 8 || what == 9) {
      command.checks = {{.node = name,
                         .id = what == 9 ? "other" : "serfHealth",
                         .status = s_.Any({"passing", "passing", "critical"}),
                         .output = s_.Any({kAliveText, kAliveText, kFailedText, ""})}};
    }
    Deregister removal{name, what == 10 ? "serfHealth" : ""};
    if (what == 11 && model_.PeerNamed(name) != nullptr) removal.service = "consul";
    const bool restores = s_.OneIn(10);
    Note(restores ? "restore " : "write ", what, " of ", name, " ", command.node.id);
    s_.Apply(what < 10 ? state::EncodeCommand(command) : state::EncodeCommand(removal), restores)
        .IgnoreError();
    if (restores) DoubtAll();
    Reload();
  }

  void Reload() {
    const Rows before = std::exchange(model_.rows, s_.ReadRows());
    const auto version = [](const Rows& rows, const std::string& name) {
      const Node* node = rows.FindNode(name);
      const Check* check = rows.FindCheck(name, "serfHealth");
      return std::pair(node ? node->modify_index : 0, check ? check->modify_index : 0);
    };
    for (const auto& [name, node] : model_.rows.nodes) {
      if (version(before, name) != version(model_.rows, name)) doubts_[name] = 2 * kTicksPerLook;
    }
    stale_ = true;
  }

  Server& s_;
  TrialRun& run_;
  const Episode episode_;
  const Instant start_ = Now();
  Duties model_;
  bool stale_ = true;  // the model's inputs have changed
  uint64_t last_id_ = 0;
  std::map<std::string, Instant> rests_;  // until the next disturbance
  std::map<std::string, int> doubts_;     // for how many more ticks a node may be read
};

}  // namespace konsul::sim::catalog_trials

#endif  // KONSUL_SIM_TRIALS_CATALOG_REGISTRAR_INPUTS_H_
