#include "core/catalog/registrar.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/reader.h"
#include "core/catalog/server_id.h"
#include "core/env/network.h"
#include "core/server/node_uuid.h"
#include "core/state/command.h"
#include "core/state/keys.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/pace.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using server::Membership;
using server::NodeUuid;
using server::Peer;

constexpr Duration kProposalTimeout = 5s;

std::string HostOf(const raft::Member& member) {
  const auto endpoint = env::Endpoint::Parse(member.address);
  return endpoint.ok() ? endpoint->host : member.address;
}

Service OwnService(const raft::Member& member) {
  const auto endpoint = env::Endpoint::Parse(member.address);
  return {.node = member.name,
          .id = std::string(kServersService),
          .name = std::string(kServersService),
          .port = endpoint.ok() ? endpoint->port : uint64_t{0},
          .weights = {.passing = 1, .warning = 1}};
}

}  // namespace

absl::StatusOr<std::optional<Deregister>> Registrar::FindGone(const state::ReadTxn& tables,
                                                              const Membership& members) const {
  // Among those that offer what servers do, which are few.
  const std::string prefix = state::ServiceNamePrefix(kServersService);
  const std::string own = state::ServiceKey("", kServersService);  // the end of such a key
  std::optional<Deregister> gone;
  absl::Status status;
  tables.ScanPrefix(state::Table::kServiceNames, prefix, [&](absl::string_view key, auto) {
    key.remove_prefix(prefix.size());
    if (!absl::ConsumeSuffix(&key, own)) return true;
    const auto node = state::FindRow<Node>(tables, key);
    status = node.status();
    if (!node.ok() || !*node || !server::IsNodeUuid(InternalId(**node))) return node.ok();
    const std::string& name = (*node)->name;
    const bool member = std::any_of(
        members.peers.begin(), members.peers.end(),
        [&](const Peer& peer) { return absl::EqualsIgnoreCase(peer.member.name, name); });
    if (!member) gone = Deregister{name};
    // Somebody has written that an agent does what servers do.
    if (gone && agents_ && agents_->IsUp(**node)) gone->service = std::string(kServersService);
    return member;
  });
  KONSUL_RETURN_IF_ERROR(status);
  return gone;
}

std::string Registrar::IdToShow(const state::ReadTxn& tables, const raft::Member& server,
                                const std::optional<Node>& node) const {
  const std::string present = node && !node->id.empty() ? node->id : NodeUuid(server.id);
  const std::string wanted = VisibleId(pool_, server).value_or(present);
  if (wanted == present || state::LevelOf(tables) < state::kLevelConsulParity) return present;
  // Taking the ID of another node would remove that node.
  const auto holder = FindNodeById(tables, wanted);
  return holder.ok() && !*holder ? wanted : present;
}

std::optional<std::string> Registrar::NextCommand(const Membership& members) {
  // Servers wait for this fiber's thread.
  state::Pace pace(state::Pace::kRowsPerTurn,
                   [this] { return world_.scheduler.YieldInBackground(); });
  const state::PacedTables tables(world_.store.Freeze(), pace);
  const auto gone = FindGone(tables, members);
  if (!gone.ok() || !pace.status().ok()) return std::nullopt;
  if (*gone) return state::EncodeCommand(**gone);
  for (const Peer& peer : members.peers) {
    if (IsSuperseded(peer, members)) continue;
    const std::string id = NodeUuid(peer.member.id);
    const std::string address = HostOf(peer.member);
    const std::string status(IsAlive(peer) ? kPassing : kCritical);
    const auto node = FindNode(tables, peer.member.name);
    if (!node.ok()) return std::nullopt;
    // Whoever took the name of a server, or was one before, is another node; but of two members
    // with one name the first stays.
    if (*node && !(*node)->id.empty() && !absl::EqualsIgnoreCase(InternalId(**node), id)) {
      const bool namesake =
          std::any_of(members.peers.begin(), members.peers.end(), [&](const Peer& other) {
            return NodeUuid(other.member.id) == InternalId(**node) &&
                   absl::EqualsIgnoreCase(other.member.name, peer.member.name) &&
                   !IsSuperseded(other, members);
          });
      if (namesake) continue;
      return state::EncodeCommand(Deregister{peer.member.name});
    }
    // Nor may another node keep its id.
    if (!*node || (*node)->id.empty()) {
      const auto holder = FindNodeById(tables, id);
      if (!holder.ok()) return std::nullopt;
      if (*holder) return state::EncodeCommand(Deregister{(*holder)->name});
    }
    // Its own agent may say more of it.
    const record::Texts tagged =
        AddressesOf(address, *node ? WanOf((*node)->tagged_addresses) : "");
    record::Texts wanted = *node ? (*node)->meta : record::Texts();
    wanted.try_emplace(kSegmentMeta);
    wanted["consul-version"] = version_;
    const std::string shown = IdToShow(tables, peer.member, *node);
    wanted.erase(kRaftIdMeta);
    if (shown != id) wanted[kRaftIdMeta] = id;
    const bool right = *node && (*node)->id == shown && (*node)->address == address &&
                       (*node)->tagged_addresses == tagged && (*node)->meta == wanted;
    const auto check = FindCheck(tables, peer.member.name, state::kAliveCheck);
    if (!check.ok()) return std::nullopt;
    const Service service = OwnService(peer.member);
    const auto known = FindService(tables, peer.member.name, service.id);
    if (!known.ok()) return std::nullopt;
    const bool served = *known && state::SameRow(service, **known);
    if (right && served && *check && (*check)->status == status) continue;
    const Register command{.node = {.id = shown,
                                    .name = peer.member.name,
                                    .address = address,
                                    .datacenter = datacenter_,
                                    .tagged_addresses = tagged,
                                    .meta = wanted},
                           .skip_node = right,
                           .checks = {AliveCheck(peer.member.name, IsAlive(peer))},
                           .services = {service},
                           .asked = Duration(world_.clock.WallNow().ns)};
    return state::EncodeCommand(command);
  }
  return std::nullopt;
}

bool Registrar::IsAlive(const Peer& peer) const {
  const auto it = silent_looks_.find(peer.member.id);
  return it == silent_looks_.end() || it->second < kSilentLooksMax;
}

bool Registrar::IsSuperseded(const Peer& peer, const Membership& members) const {
  return !IsAlive(peer) && std::ranges::any_of(members.peers, [&](const Peer& other) {
    return IsAlive(other) && absl::EqualsIgnoreCase(other.member.name, peer.member.name);
  });
}

void Registrar::CountSilence(const Membership& members) {
  std::map<NodeId, int> looks;
  for (const Peer& peer : members.peers) {
    const bool silent = peer.progress && peer.progress->last_contact > kInterval;
    if (silent) looks[peer.member.id] = silent_looks_[peer.member.id] + 1;
  }
  silent_looks_ = std::move(looks);
}

absl::Status Registrar::Execute(const std::string& command, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const std::string bytes, world_.consensus.Execute(command, deadline));
  KONSUL_ASSIGN_OR_RETURN(const auto result, record::Decode<state::Outcome>(bytes));
  return result.error.empty() ? absl::OkStatus() : absl::InternalError(result.error);
}

bool Registrar::MayAct() const {
  const server::ServerStats stats = world_.cluster.Stats();
  return stats.role == raft::Role::kLeader && stats.leaderships == caught_up_;
}

absl::Status Registrar::CatchUp() {
  const server::ServerStats stats = world_.cluster.Stats();
  if (stats.role != raft::Role::kLeader || stats.leaderships == caught_up_) return absl::OkStatus();
  const Instant deadline = world_.clock.Now() + kProposalTimeout;
  const absl::Status status =
      world_.consensus.ReadBarrier(server::Consistency::kDefault, deadline).status();
  if (status.ok()) caught_up_ = stats.leaderships;
  // Whoever does not lead any more has nothing to report, and whoever does tries again.
  return absl::IsCancelled(status) ? status : absl::OkStatus();
}

absl::Status Registrar::Update() {
  KONSUL_RETURN_IF_ERROR(CatchUp());
  bool looked = false;
  while (MayAct()) {
    const Instant deadline = world_.clock.Now() + kProposalTimeout;
    KONSUL_ASSIGN_OR_RETURN(const Membership members, world_.cluster.Members(true, deadline));
    if (!looked) CountSilence(members);
    looked = true;
    const std::optional<std::string> command = NextCommand(members);
    if (command) {
      KONSUL_RETURN_IF_ERROR(Execute(*command, deadline));
      continue;
    }
    return UpdateAgents(members);
  }
  if (looked) return absl::OkStatus();
  silent_looks_.clear();
  KONSUL_ASSIGN_OR_RETURN(const Membership members,
                          world_.cluster.Members(true, world_.clock.Now() + kProposalTimeout));
  return UpdateAgents(members);
}

absl::Status Registrar::UpdateAgents(const Membership& members) {
  if (!agents_) return absl::OkStatus();
  agents_->NoteContact(world_.clock.Now(), world_.cluster.Stats());
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> commands,
                          agents_->NextCommands(world_.clock, members));
  absl::Status refused;
  for (const std::string& command : commands) {
    // All others only look.
    if (!MayAct()) break;
    const absl::Status status = Execute(command, world_.clock.Now() + kProposalTimeout);
    // An agent that cannot be registered must not keep the others from it.
    if (!status.ok() && !absl::IsInternal(status)) return status;
    refused.Update(status);
  }
  return refused;
}

void Registrar::Run() {
  while (true) {
    const absl::Status status = Update();
    if (absl::IsCancelled(status)) return;
    if (!status.ok()) world_.logger.Warn("catalog", status.message());
    if (!world_.scheduler.SleepUntil(world_.clock.Now() + kInterval).ok()) return;
  }
}

}  // namespace konsul::catalog
