// What the leader owes the catalog, given its rows, the Raft configuration and gossip
// (docs/reference/api/catalog.md#registration, core/catalog/agents.h). Values; nothing suspends.
#ifndef KONSUL_SIM_TRIALS_CATALOG_REGISTRAR_MODEL_H_
#define KONSUL_SIM_TRIALS_CATALOG_REGISTRAR_MODEL_H_

#include <set>

#include "absl/algorithm/container.h"
#include "core/server/node_uuid.h"
#include "sim/trials/catalog/server.h"

namespace konsul::sim::catalog_trials {

inline constexpr char kAliveText[] = "Agent alive and reachable";
inline constexpr char kFailedText[] = "Agent not live or unreachable";

struct Address {
  const char *endpoint, *host, *family;
  uint64_t port;
};
inline constexpr Address kAddresses[] = {{"192.0.2.1:8300", "192.0.2.1", "_ipv4", 8300},
                                         {"192.0.2.2:8301", "192.0.2.2", "_ipv4", 8301},
                                         {"[2001:db8::1]:8300", "2001:db8::1", "_ipv6", 8300},
                                         {"nowhere", "nowhere", "", 0},
                                         {"", "", "", 0}};

inline std::string ValueOf(const record::Texts& texts, const std::string& key) {
  const auto it = texts.find(key);
  return it == texts.end() ? "" : it->second;
}

// The tagged addresses of a member at `host`. Its own WAN address, which is IPv4 here, stays.
inline record::Texts TaggedFor(const std::string& host, const Node* before) {
  const Address& at =
      *absl::c_find_if(kAddresses, [&](const Address& a) { return a.host == host; });
  record::Texts tagged = {{"lan", host}, {std::string("lan") + at.family, host}};
  const record::Texts old = before == nullptr ? record::Texts() : before->tagged_addresses;
  const bool own = old.contains("lan") && ValueOf(old, "wan") == "203.0.113.1";
  tagged["wan"] = tagged[absl::StrCat("wan", own ? "_ipv4" : at.family)] =
      own ? "203.0.113.1" : host;
  return tagged;
}

struct Duties {
  enum Action { kRegister, kMarkFailed, kRemove, kRemoveService, kForceLeave };
  using Key = std::pair<std::string, Action>;  // by node
  struct Duty {
    Instant earliest = Instant::Past();
    Instant timer = Instant::Never();  // the start of the observation that `earliest` rests on
    bool optional = false;             // it depends on what the registrar's looks have seen
  };

  // Recomputes the results from the inputs.
  void Plan(Instant now) {
    of_servers.clear();
    of_agents.clear();
    blocked.clear();
    const auto before = std::exchange(observed_, {});
    const auto since = [&](const std::string& condition) {
      const auto it = before.find(condition);
      return std::max(trusted, observed_[condition] = it == before.end() ? now : it->second);
    };
    for (const server::Peer& peer : peers) PlanServer(peer.member);
    for (const auto& [name, member] : members) {
      const gossip::Profile& profile = *member.profile;
      const auto has_id = [&](const auto& p) {
        return server::NodeUuid(p.member.id) == profile.id;
      };
      if (IsUpAgent(name)) PlanMember(now, profile, since);
      if (profile.role == gossip::kServerRole && member.state == gossip::State::kFailed &&
          absl::c_none_of(peers, has_id))
        of_agents[{name, kForceLeave}];
    }
    for (const auto& [name, node] : rows.nodes) {
      if (PeerNamed(name) != nullptr) continue;
      if (rows.FindService(name, "consul") == nullptr) {
        if (IsManaged(node)) PlanAbsent(node, since);
      } else if (server::IsNodeUuid(RaftId(node))) {
        const bool stays = IsUpAgent(name) && Lower(members.at(name).profile->id) == Lower(node.id);
        of_servers.insert({name, stays ? kRemoveService : kRemove});
      }
    }
  }

  // Of several with one name: one that is alive, then the one in the catalog, then the first.
  const raft::Member* PeerNamed(const std::string& name) const {
    const Node* row = rows.FindNode(name);
    const auto rank = [&](const raft::Member& peer) {
      return std::pair(!HasFailed(peer),
                       row != nullptr && RaftId(*row) == server::NodeUuid(peer.id));
    };
    const raft::Member* best = nullptr;
    for (const server::Peer& peer : peers) {
      if (peer.member.name == name && (best == nullptr || rank(peer.member) > rank(*best)))
        best = &peer.member;
    }
    return best;
  }

  // Whether two agents may have shared an ID for too long to be one that was renamed.
  bool MayHaveCopies(Instant now) const {
    return absl::c_any_of(shared_,
                          [&](const auto& each) { return now >= each.second.since + 15s; });
  }

  // The entry that a server should have. What others have added to it stays.
  Register EntryOf(const raft::Member& peer) const {
    const std::string id = server::NodeUuid(peer.id);
    const Address& at =
        *absl::c_find_if(kAddresses, [&](const Address& a) { return a.endpoint == peer.address; });
    const Node* row = rows.FindNode(peer.name);
    Node node{row == nullptr || row->id.empty() ? id : row->id,
              peer.name,
              at.host,
              "dc1",
              TaggedFor(at.host, row),
              row == nullptr ? record::Texts() : row->meta};
    const auto member = members.find(peer.name);
    if (shows_ids && member != members.end() && member->second.profile->id == id) {
      const std::string configured = ValueOf(member->second.profile->tags, "node_id");
      const std::string wanted = configured.empty() ? id : configured;
      if (rows.FindNodeById(wanted) == nullptr) node.id = wanted;
    }
    node.meta["consul-network-segment"] = "";
    node.meta["consul-version"] = "1.2.3";
    node.meta["consul-raft-id"] = id;
    if (node.id == id) node.meta.erase("consul-raft-id");
    return {.node = node,
            .checks = {{.status = HasFailed(peer) ? "critical" : "passing"}},
            .services = {{.port = at.port}}};
  }

  bool Holds(const Register& entry) const {
    const Node* row = rows.FindNode(entry.node.name);
    const Service* service = rows.FindService(entry.node.name, "consul");
    return row != nullptr && row->id == entry.node.id && row->address == entry.node.address &&
           row->tagged_addresses == entry.node.tagged_addresses && row->meta == entry.node.meta &&
           service != nullptr && service->port == entry.services[0].port &&
           HealthOf(row->name) == entry.checks[0].status;
  }

  std::string HealthOf(const std::string& name) const {
    const Check* check = rows.FindCheck(name, "serfHealth");
    return check == nullptr ? "" : check->status;
  }

  // Inputs.
  Rows rows;
  std::vector<server::Peer> peers;
  std::map<std::string, gossip::Member> members;
  std::map<NodeId, int> silent_ticks;  // in a row, while this server leads
  Instant trusted = Instant::Never();  // 10 s after it has regained contact
  Duration reap{};
  bool shows_ids = false;  // the feature level allows `node_id`
  // Results.
  std::set<Key> of_servers;
  std::map<Key, Duty> of_agents;
  std::set<std::string> blocked;  // agents whose ID belongs to another that is up

 private:
  using Since = absl::FunctionRef<Instant(const std::string& condition)>;

  static std::string RaftId(const Node& node) {
    return node.meta.contains("consul-raft-id") ? node.meta.at("consul-raft-id") : node.id;
  }
  bool HasFailed(const raft::Member& peer) const {
    const auto silence = silent_ticks.find(peer.id);
    return silence != silent_ticks.end() && silence->second >= 50;
  }
  bool IsUpAgent(const std::string& name) const {
    const auto it = members.find(name);
    return it != members.end() && gossip::IsUp(it->second.state) &&
           it->second.profile->role == gossip::kClientRole;
  }
  // As opposed to registered by hand.
  bool IsManaged(const Node& node) const {
    const Check* check = rows.FindCheck(node.name, "serfHealth");
    return server::IsNodeUuid(node.id) ||
           (check != nullptr &&
            check->output == (check->status == "passing" ? kAliveText : kFailedText));
  }

  void PlanServer(const raft::Member& peer) {
    if (PeerNamed(peer.name) != &peer) return;
    const std::string id = server::NodeUuid(peer.id);
    const Node *row = rows.FindNode(peer.name), *holder = rows.FindNodeById(id);
    const bool has_id = row != nullptr && !row->id.empty();
    if (has_id && RaftId(*row) != id) {
      of_servers.insert({peer.name, kRemove});
    } else if (!has_id && holder != nullptr) {
      of_servers.insert({holder->name, kRemove});
    } else if (!Holds(EntryOf(peer))) {
      of_servers.insert({peer.name, kRegister});
    }
  }

  void PlanMember(Instant now, const gossip::Profile& agent, Since since) {
    const Node *row = rows.FindNode(agent.name), *holder = rows.FindNodeById(agent.id);
    const bool has_id = row != nullptr && !row->id.empty();
    const bool passes = HealthOf(agent.name) == "passing";
    if (has_id && Lower(row->id) != agent.id) {
      if (!IsManaged(*row)) return;
      Duty& duty = of_agents[{agent.name, kRemove}] = {trusted};
      if (!passes) return;
      duty.timer = since(agent.name + row->id + agent.id);
      duty.earliest = duty.timer + 20s;
    } else if (!has_id && holder != nullptr && members.contains(holder->name) &&
               members.at(holder->name).profile->id == agent.id) {
      PlanSharedId(now, agent, members.at(holder->name));
    } else if (!has_id || row->id != agent.id || row->address != agent.address.host || !passes) {
      of_agents[{agent.name, kRegister}];
    }
  }

  // An earlier holder may take its ID back, and a holder that is down may keep it from a copy.
  void PlanSharedId(Instant now, const gossip::Profile& agent, const gossip::Member& holder) {
    if (!gossip::IsUp(holder.state)) {
      const auto shared = shared_.find(agent.id);
      of_agents[{agent.name, kRegister}].optional =
          shared != shared_.end() && now >= shared->second.since + 15s;
      return;
    }
    Shared& shared = shared_.try_emplace(agent.id, Shared{now}).first->second;
    shared.holders.insert(holder.profile->name);
    blocked.insert(agent.name);
    if (shared.holders.contains(agent.name)) of_agents[{agent.name, kRegister}].optional = true;
  }

  void PlanAbsent(const Node& node, Since since) {
    const auto member = members.find(node.name);
    if (member != members.end() && gossip::IsUp(member->second.state)) return;
    Duty mark{trusted}, removal{trusted};
    if (member == members.end() || member->second.profile->id != node.id) {
      const Instant timer = since(node.name + node.id);
      mark = {timer + 60s, timer};
      removal = {timer + std::max<Duration>(60s, reap), timer};
    } else if (member->second.state == gossip::State::kFailed) {
      removal.earliest = std::max(trusted, member->second.since + reap);
    }
    of_agents[{node.name, kRemove}] = removal;
    if (HealthOf(node.name) != "critical" && mark.earliest < removal.earliest)
      of_agents[{node.name, kMarkFailed}] = mark;
  }

  std::map<std::string, Instant> observed_;  // since when each condition has held
  struct Shared {
    Instant since;
    std::set<std::string> holders = {};  // that had it while another agent wanted it
  };
  std::map<std::string, Shared> shared_;  // by the ID
};

}  // namespace konsul::sim::catalog_trials

#endif  // KONSUL_SIM_TRIALS_CATALOG_REGISTRAR_MODEL_H_
