// Introductions and messages of other servers, and who is dialled.
#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/server/server_impl.h"

namespace konsul::server {
namespace {

constexpr Duration kRefusalPause = 10s;  // between two log lines about refused messages

}  // namespace

std::string ServerImpl::LeaderAddress() const {
  const raft::Member* leader = driver_.raft().configuration().Find(raft_status().leader);
  return leader == nullptr || fence_ != Fence::kNone ? "" : leader->address;
}

std::vector<std::string> ServerImpl::PeerAddresses() const {
  std::vector<std::string> addresses;
  for (const raft::Member& member : driver_.raft().configuration().Members()) {
    addresses.push_back(member.address);
  }
  std::sort(addresses.begin(), addresses.end());
  return addresses;
}

Introduction ServerImpl::Introduce() const {
  const raft::Configuration& configuration = driver_.raft().configuration();
  return Introduction{options_.id,
                      options_.cluster,
                      options_.name,
                      options_.address.ToString(),
                      configuration.empty() ? view_.members()
                      : IsClusterNew()      ? configuration.voters
                                            : Whereabouts(),
                      options_.bootstrap_expect,
                      raft_status().durable_index,
                      options_.datacenter,
                      options_.gossip_port,
                      options_.level_max,
                      storage_.state.applied(),
                      storage_.state.digest(),
                      digests_.IsVerified(env_.clock.Now()),
                      options_.read_replica,
                      raft_status().last_term,
                      raft_status().term,
                      instance_,
                      rollback_.Witnessed(),
                      options_.disabled_features};
}

std::string ServerImpl::DisabledByLeader() const {
  const NodeId leader = raft_status().leader;
  return leader == options_.id ? options_.disabled_features : known_peers_.DisabledBy(leader);
}

std::map<NodeId, env::Endpoint> ServerImpl::GossipOfPeers() const {
  std::map<NodeId, env::Endpoint> out;
  for (const raft::Member& member : driver_.raft().configuration().Members()) {
    if (member.id == options_.id || transport_ == nullptr) continue;
    const std::optional<env::Endpoint> at = known_peers_.GossipOf(member.id);
    if (at && transport_->IsConnected(member.id)) out[member.id] = *at;
  }
  return out;
}

std::vector<raft::Member> ServerImpl::Whereabouts() const {
  std::vector<raft::Member> members = driver_.raft().configuration().Members();
  for (raft::Member& member : members) {
    if (member.id == options_.id) member.address = options_.address.ToString();
    if (const auto at = known_peers_.AddressOf(member.id)) member.address = at->ToString();
  }
  return members;
}

absl::Status ServerImpl::CheckPeer(const Introduction& peer) const {
  const auto describe = [](absl::string_view name, NodeId id) {
    return absl::StrCat("server \"", name, "\" (", ToHex(id.value), ")");
  };
  if (peer.id == options_.id && peer.address != options_.address.ToString()) {
    return absl::AlreadyExistsError(
        absl::StrCat("two servers have the id ", ToHex(peer.id.value), ", at ", peer.address,
                     " and ", options_.address.ToString(), ": was a data directory copied?"));
  }
  if (peer.id != options_.id && peer.name == options_.name) {
    return absl::FailedPreconditionError(
        absl::StrCat("two servers are named \"", peer.name, "\", at ", peer.address, " and ",
                     options_.address.ToString(), ": give each its own -node"));
  }
  if (!absl::EqualsIgnoreCase(peer.datacenter, options_.datacenter)) {
    return absl::FailedPreconditionError(
        absl::StrCat(describe(peer.name, peer.id), " is in datacenter \"", peer.datacenter, "\", ",
                     describe(options_.name, options_.id), " in \"", options_.datacenter, "\""));
  }
  if (peer.cluster != ClusterId() && options_.cluster != ClusterId() &&
      peer.cluster != options_.cluster) {
    return absl::FailedPreconditionError(absl::StrCat(
        describe(peer.name, peer.id), " belongs to cluster ", ToHex(peer.cluster.value), ", ",
        describe(options_.name, options_.id), " to cluster ", ToHex(options_.cluster.value)));
  }
  const raft::Configuration& configuration = driver_.raft().configuration();
  if (configuration.IsRetired(peer.id) && !configuration.IsMember(peer.id)) {
    return absl::NotFoundError(
        absl::StrCat(describe(peer.name, peer.id), " was removed from the cluster; ", kComeBack));
  }
  if (peer.level_max < storage_.state.level()) {
    return absl::FailedPreconditionError(absl::StrCat(
        describe(peer.name, peer.id), " supports feature level ", peer.level_max,
        ", and the cluster is at level ", storage_.state.level(), ": upgrade that server"));
  }
  return absl::OkStatus();
}

absl::StatusOr<Introduction> ServerImpl::IntroduceAt(const env::Endpoint& address,
                                                     Instant deadline) {
  absl::StatusOr<Introduction> peer = transport_->Introduce(address, deadline);
  if (!absl::IsNotFound(peer.status()) && !absl::IsAlreadyExists(peer.status())) return peer;
  removed_ |= absl::IsNotFound(peer.status());
  return absl::FailedPreconditionError(peer.status().message());
}

absl::StatusOr<Introduction> ServerImpl::Handshake(const env::Endpoint& address, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(Introduction peer, IntroduceAt(address, deadline));
  KONSUL_RETURN_IF_ERROR(OnIntroduction(peer));
  return peer;
}

bool ServerImpl::WasRemoved() const {
  const raft::Configuration& configuration = driver_.raft().configuration();
  return removed_ || (configuration.IsRetired(options_.id) && !configuration.IsMember(options_.id));
}

// A server joins only where it was told to: at -retry-join, and with others that were. A member of
// some cluster that calls here without knowing this server may look for the one that had this
// address before.
bool ServerImpl::KnowsOfUs(const Introduction& peer) const {
  return peer.cluster == ClusterId() ||
         std::any_of(peer.view.begin(), peer.view.end(),
                     [this](const raft::Member& member) { return member.id == options_.id; });
}

absl::Status ServerImpl::OnIntroduction(const Introduction& peer) {
  // This comes first: a fenced copy that claimed its ID could fence its original, too.
  if (fence_ == Fence::kCopy) return absl::FailedPreconditionError(WhyFenced());
  KONSUL_RETURN_IF_ERROR(CheckPeer(peer));
  KONSUL_RETURN_IF_ERROR(CheckClaim(peer));
  if (IsClusterNew() && KnowsOfUs(peer)) view_.Add(peer, env_.clock.Now());
  NotePeer(peer);
  CheckRollback(peer);
  return absl::OkStatus();
}

bool ServerImpl::IsMember(NodeId peer, const std::string& host) const {
  return peer == NodeId() ? known_peers_.IsMemberHost(host) : known_peers_.IsMember(peer);
}

// A peer that does not belong to this server's cluster is not dialled yet. It may do so while this
// connection lasts, and is dialled once it sends a message of consensus.
void ServerImpl::NotePeer(const Introduction& peer) {
  const absl::StatusOr<env::Endpoint> address = env::Endpoint::Parse(peer.address);
  if (peer.id == options_.id || transport_ == nullptr || !address.ok()) return;
  if (peer.cluster != ClusterId() && peer.cluster == options_.cluster) {
    Dial(peer.id, *address);
  } else {
    known_peers_.AddIntroduced(peer.id, *address, false, env_.clock.Now());
  }
  known_peers_.NoteGossip(peer.id, peer.gossip_port);
  known_peers_.NoteLevel(peer.id, peer.level_max);
  known_peers_.NoteReplica(peer.id, peer.read_replica);
  known_peers_.NoteDisabled(peer.id, peer.disabled_features);
}

void ServerImpl::Dial(NodeId id, const env::Endpoint& address) {
  known_peers_.AddIntroduced(id, address, true, env_.clock.Now());
  transport_->Learn(id, address);
  ForgetNonMembers();
}

// Stops the dialling of servers that are not members, once they are silent. Not before this server
// has a configuration: until then it does not know who the members are.
void ServerImpl::ForgetNonMembers() {
  if (forgetting_non_members_ || driver_.raft().configuration().empty() ||
      !known_peers_.DialsNonMembers())
    return;
  forgetting_non_members_ = true;
  group_->Spawn("forget-non-members", [this] {
    while (known_peers_.DialsNonMembers() && env_.Sleep(KnownPeers::kNonMemberTimeout).ok()) {
      const Instant now = env_.clock.Now();
      if (asked_ != NodeId()) known_peers_.OnMessage(asked_, now);
      for (const NodeId id : known_peers_.StopDialing(now)) transport_->Forget(id);
    }
    forgetting_non_members_ = false;
  });
}

void ServerImpl::OnRaftMessage(raft::Message message) {
  if (!failure_.ok() || stopped_voting_ || IsOutdated(message.from)) return;
  if (fence_ != Fence::kNone || !rollback_.Admits(message)) return;
  if (Refuses(driver_.raft().Check(message), message.from)) return;
  const NodeId from = message.from;
  if (const auto address = known_peers_.OnMessage(from, env_.clock.Now())) Dial(from, *address);
  const NodeId before = raft_status().leader;
  if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) {
    apply_lag_.Note({append->commit, env_.clock.Now()}, applier_.applied());
  }
  if (traces_) traces_->Received(message);
  rollback_.NoteMessage(message);
  driver_.Step(std::move(message));
  if (from != raft_status().leader) return;
  EndRollback(/*has_leader=*/true);
  // Judge the old leader's silence now, before the new leader's contact replaces it.
  if (before != from) LeaderChanged(before);
  leader_contact_ = env_.clock.Now();
  UpdateStateAge();
}

// Such messages repeat themselves; now and then one gets a line in the log.
bool ServerImpl::Refuses(const absl::Status& checked, NodeId from) {
  if (checked.ok()) return false;
  ++refused_messages_;
  const Instant now = env_.clock.Now();
  if (now >= refusal_noted_ + kRefusalPause) {
    refusal_noted_ = now;
    env_.logger.Error("raft", checked.message(), {{"from", ToHex(from.value)}});
  }
  return true;
}

void ServerImpl::OnPeerLost(NodeId peer, bool closed) { driver_.PeerUnreachable(peer, closed); }

absl::StatusOr<SnapshotChunkReply> ServerImpl::OnSnapshotChunk(SnapshotChunk chunk,
                                                               Instant deadline) {
  KONSUL_RETURN_IF_ERROR(failure_);
  KONSUL_RETURN_IF_ERROR(CheckFence());
  const absl::Status checked =
      driver_.raft().CheckSnapshot(chunk.from, chunk.term, chunk.meta.point);
  if (Refuses(checked, chunk.from)) return checked;
  absl::StatusOr<SnapshotChunkReply> reply = snapshot_installer_.OnChunk(chunk, deadline);
  if (reply.ok() && chunk.from == raft_status().leader) leader_contact_ = env_.clock.Now();
  return reply;
}

}  // namespace konsul::server
