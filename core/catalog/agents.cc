#include "core/catalog/agents.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/reader.h"
#include "core/server/consensus.h"
#include "core/server/node_uuid.h"
#include "core/state/command.h"
#include "core/state/keys.h"
#include "core/state/pace.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

// Whether the leader has registered the node: it is a server or another agent, or was one. Those
// that were given an ID (-node-id), or came from Consul's snapshot without one, are known by what
// leaders say of whom they look after.
absl::StatusOr<bool> IsOurs(const state::ReadTxn& txn, const Node& node) {
  if (server::IsNodeUuid(node.id)) return true;
  KONSUL_ASSIGN_OR_RETURN(const auto check, FindCheck(txn, node.name, state::kAliveCheck));
  return check && check->output == AliveCheck(node.name, check->status == kPassing).output;
}

// Whether it may be an agent that is no server.
absl::StatusOr<bool> IsAgent(const state::ReadTxn& txn, const Node& node) {
  KONSUL_ASSIGN_OR_RETURN(const bool ours, IsOurs(txn, node));
  if (!ours) return false;
  KONSUL_ASSIGN_OR_RETURN(const auto service, FindService(txn, node.name, kServersService));
  return !service.has_value();
}

bool IsFailedServer(const gossip::Member& member) {
  return member.state == gossip::State::kFailed && member.profile->role == gossip::kServerRole;
}

bool IsAmong(const server::Membership& servers, const std::string& id) {
  return std::any_of(servers.peers.begin(), servers.peers.end(), [&](const server::Peer& peer) {
    return server::NodeUuid(peer.member.id) == id;
  });
}

}  // namespace

Agents::Agents(fiber::Scheduler& scheduler, Logger& logger, gossip::Pool& pool,
               state::TableStore& store, state::WatchIndex& watches, std::string datacenter,
               Duration reap, size_t shared_ids_max)
    : scheduler_(scheduler),
      logger_(logger),
      pool_(pool),
      store_(store),
      datacenter_(std::move(datacenter)),
      reap_(reap),
      shared_ids_max_(shared_ids_max) {
  const auto doubt = [this](absl::string_view key) {
    if (!look_at_all_) doubtful_.emplace(key);
  };
  const auto replaced = [this] { look_at_all_ = true; };
  const std::string alive = state::CheckKey("", state::kAliveCheck);  // the end of such a key
  following_.push_back(watches.Follow(
      Node::kTable,
      [=](const std::vector<std::string>& keys) { std::for_each(keys.begin(), keys.end(), doubt); },
      replaced));
  following_.push_back(watches.Follow(
      Check::kTable,
      [=](const std::vector<std::string>& keys) {
        for (absl::string_view key : keys) {
          if (absl::ConsumeSuffix(&key, alive)) doubt(key);
        }
      },
      replaced));
}

bool Agents::IsUp(const Node& node) const {
  const std::optional<gossip::Member> member = pool_.gossip().Find(node.name);
  return member && gossip::IsUp(member->state) && member->profile->role != gossip::kServerRole &&
         absl::EqualsIgnoreCase(member->profile->id, node.id);
}

void Agents::NoteContact(Instant now, const server::ServerStats& stats) {
  leads_ = stats.role == raft::Role::kLeader;
  if (stats.last_contact == server::kNever) return;
  const Instant contact = now - stats.last_contact;
  // A leader that was busy for long, and leads on, was not cut off.
  const bool led_on = leads_ && stats.leaderships == leaderships_;
  if (contact_ == Instant::Past() || (!led_on && contact > contact_ + kBreakMax)) {
    in_touch_since_ = now;
    odd_.clear();
  }
  // Others have not done what only the leader does.
  if (leads_ && !led_on) look_at_all_ = true;
  contact_ = std::max(contact_, contact);
  leaderships_ = stats.leaderships;
}

absl::StatusOr<std::vector<std::string>> Agents::NextCommands(const env::Clock& clock,
                                                              const server::Membership& servers) {
  const Instant now = clock.Now();
  asked_ = Duration(clock.WallNow().ns);
  std::vector<std::string> commands;
  // Whoever is cut off sees nothing that counts.
  if (now < next_ || now >= contact_ + kBreakMax) return commands;
  // Servers wait for this fiber's thread.
  state::Pace pace(state::Pace::kRowsPerTurn, [this] { return scheduler_.YieldInBackground(); });
  std::erase_if(shared_ids_, [&](const auto& each) { return now > each.second.last + kIdMemory; });
  // What changes from now on is for the next look.
  const state::PacedTables tables(store_.Freeze(), pace);
  std::set<std::string> doubtful = std::exchange(doubtful_, {});
  if (std::exchange(look_at_all_, false)) {
    known_changes_ = 0;
    resume_at_.clear();
    tables.Scan(Node::kTable, "", [&](absl::string_view key, absl::string_view) {
      doubtful.emplace(key);
      return true;
    });
  }
  const absl::Status status = Look(now, tables, servers, doubtful, commands);
  doubtful_.swap(doubtful);  // the rest may be all nodes
  doubtful_.merge(doubtful);
  KONSUL_RETURN_IF_ERROR(status);
  KONSUL_RETURN_IF_ERROR(pace.status());
  if (!leads_ || commands.size() < kCommandsMax) next_ = now + kInterval;
  return commands;
}

absl::Status Agents::Look(Instant now, const state::ReadTxn& txn, const server::Membership& servers,
                          std::set<std::string>& doubtful, std::vector<std::string>& commands) {
  const gossip::Gossip& gossip = pool_.gossip();
  const uint64_t known_changes = std::exchange(known_changes_, gossip.changes());
  if (known_changes != known_changes_) {
    failed_servers_.clear();
    const auto note = [&](const gossip::Member& member) {
      if (member.change > known_changes) doubtful.insert(state::NodeKey(member.profile->name));
      if (IsFailedServer(member)) failed_servers_.push_back(member.profile->name);
    };
    gossip::ScanMembers(scheduler_, gossip, note, /*with_pruned=*/true);
  }
  for (const std::string& name : failed_servers_) {
    const std::optional<gossip::Member> member = gossip.Find(name);
    if (leads_ && !doubtful.empty() && member && IsFailedServer(*member) &&
        !IsAmong(servers, member->profile->id)) {
      KONSUL_RETURN_IF_ERROR(pool_.ForceLeave(name, false));
    }
  }
  auto key = doubtful.lower_bound(std::exchange(resume_at_, ""));
  for (size_t left = doubtful.size(); left > 0; --left) {
    if (key == doubtful.end()) key = doubtful.begin();
    if (commands.size() == kCommandsMax) {
      resume_at_ = *key;
      break;
    }
    const std::optional<gossip::Member> member = gossip.Find(*key);
    const bool is_up =
        member && gossip::IsUp(member->state) && member->profile->role != gossip::kServerRole;
    KONSUL_ASSIGN_OR_RETURN(Finding finding, is_up ? ForMember(now, txn, *member->profile, doubtful)
                                                   : ForNode(now, txn, servers, *key));
    const auto odd = odd_.find(*key);
    if (odd != odd_.end() && odd->second.last != now) odd_.erase(odd);
    if (finding.command) commands.push_back(*std::move(finding.command));
    key = finding.settled ? doubtful.erase(key) : std::next(key);
  }
  return absl::OkStatus();
}

absl::StatusOr<Agents::Finding> Agents::ForMember(Instant now, const state::ReadTxn& txn,
                                                  const gossip::Profile& profile,
                                                  const std::set<std::string>& doubtful) {
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Node> node, FindNode(txn, profile.name));
  const bool is_other = node && !node->id.empty() && !absl::EqualsIgnoreCase(node->id, profile.id);
  KONSUL_ASSIGN_OR_RETURN(const auto check, FindCheck(txn, profile.name, state::kAliveCheck));
  // An agent with an empty disk has another id than before. Any other node has its name by hand.
  if (is_other) {
    KONSUL_ASSIGN_OR_RETURN(const bool ours, IsOurs(txn, *node));
    if (!ours) return Settled();
    const bool was_alive = check && check->status == kPassing;
    if (!IsTrusted(now)) return Finding();
    const std::string what = absl::StrCat(node->id, " is now ", profile.id);
    if (was_alive && now < SeenSince(now, profile.name, what) + kReplacement) return Finding();
    return Finding{state::EncodeCommand(Deregister{.node = profile.name, .asked = asked_})};
  }
  if (!node || node->id.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto holder, FindNodeById(txn, profile.id));
    if (holder && !MayTakeId(now, profile, *holder)) return Finding();
    // A command for the holder in the same batch would take the ID again.
    if (holder && IsUp(*holder) && doubtful.contains(holder->Key())) return Finding();
  }
  const std::string& host = profile.address.host;
  const std::string wan = node ? WanOf(node->tagged_addresses) : "";
  const bool right = node && node->id == profile.id && node->address == host;
  if (right && check && check->status == kPassing) return Settled();
  // Its meta, and where it is for others, are the agent's own affair. But a new node must not be
  // in the default segment until its agent has synced.
  record::Texts meta = node ? node->meta : record::Texts();
  if (const auto tag = profile.tags.find(kSegmentTag); tag != profile.tags.end()) {
    meta[kSegmentMeta] = tag->second;
  }
  return Finding{state::EncodeCommand(Register{.node = {.id = profile.id,
                                                        .name = profile.name,
                                                        .address = host,
                                                        .datacenter = datacenter_,
                                                        .tagged_addresses = AddressesOf(host, wan),
                                                        .meta = std::move(meta)},
                                               .skip_node = right,
                                               .checks = {AliveCheck(profile.name, true)},
                                               .asked = asked_})};
}

// Two agents with one ID would take it from each other for ever. It stays with the first, which
// also gets it back after a restart. Only a renamed agent takes it from a node that has failed.
bool Agents::MayTakeId(Instant now, const gossip::Profile& agent, const Node& holder) {
  const std::optional<gossip::Member> other = pool_.gossip().Find(holder.name);
  if (!other || other->profile->id != agent.id) return true;
  const bool is_up = gossip::IsUp(other->state);
  const bool is_full = shared_ids_.size() >= shared_ids_max_;
  if ((!is_up || is_full) && !shared_ids_.contains(agent.id)) return !is_up;
  SharedId& shared =
      shared_ids_.try_emplace(agent.id, SharedId{holder.name, now, now}).first->second;
  if (absl::EqualsIgnoreCase(shared.first, agent.name)) return true;
  if (now > shared.last + kRename) shared = {shared.first, now, now};
  shared.last = now;
  if (other->state == gossip::State::kAlive && now >= shared.since + kRename) {
    shared.both_ran = true;
    ReportSharedId(now, *other->profile, agent);
  }
  return !is_up && !shared.both_ran;
}

void Agents::ReportSharedId(Instant now, const gossip::Profile& holder,
                            const gossip::Profile& copy) {
  if (!pool_.NoteDuplicate(holder.name, {holder.address, copy.address, now})) return;
  logger_.Error(
      "catalog",
      "another agent runs with the ID of a node, and is not registered: stop it, or start "
      "it with an empty data directory and its own -node-id",
      {{"node", holder.name}, {"duplicate", copy.name}});
}

Instant Agents::SeenSince(Instant now, const std::string& node, const std::string& what) {
  Oddity& odd = odd_.try_emplace(state::NodeKey(node), Oddity{what, now, now}).first->second;
  if (odd.what != what) odd = {what, now, now};
  odd.last = now;
  return odd.since;
}

absl::StatusOr<Agents::Finding> Agents::ForNode(Instant now, const state::ReadTxn& txn,
                                                const server::Membership& servers,
                                                const std::string& key) {
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Node> node, state::FindRow<Node>(txn, key));
  if (!node) return Settled();
  const bool serves =
      std::any_of(servers.peers.begin(), servers.peers.end(), [&](const server::Peer& peer) {
        return absl::EqualsIgnoreCase(peer.member.name, node->name);
      });
  KONSUL_ASSIGN_OR_RETURN(const bool is_agent, IsAgent(txn, *node));
  if (serves || !is_agent) return Settled();
  const std::optional<gossip::Member> member = pool_.gossip().Find(node->name);
  const bool is_known = member && member->profile->id == node->id;
  if (member && gossip::IsUp(member->state)) return Settled();
  if (!IsTrusted(now)) return Finding();
  const Finding removal = {state::EncodeCommand(Deregister{.node = node->name, .asked = asked_})};
  if (is_known && member->state == gossip::State::kLeft) return removal;
  const Instant since = is_known ? member->since : SeenSince(now, node->name, node->id);
  if (!is_known && now < since + kReunion) return Finding();
  if (now - since >= reap_ || mutation::On(Mutation::kReapAtOnce)) return removal;
  KONSUL_ASSIGN_OR_RETURN(const auto check, FindCheck(txn, node->name, state::kAliveCheck));
  if (check && check->status == kCritical) return Finding();
  return Finding{state::EncodeCommand(Register{.node = {.name = node->name},
                                               .skip_node = true,
                                               .checks = {AliveCheck(node->name, false)},
                                               .asked = asked_})};
}

}  // namespace konsul::catalog
