// The way into a cluster: beginning one together with others (bootstrap.h), or asking one that
// exists for membership.
//
// Every round, a server without a log asks at all addresses that it knows of. Whoever has a cluster
// is asked for membership in it; this server then waits for the leader to bring the log. Where
// nobody has one, all of them begin it together as soon as they agree on who they are, and stand
// for election when all of them have done so.
#include <algorithm>
#include <string>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "core/env/backoff.h"
#include "core/server/server_impl.h"

namespace konsul::server {
namespace {

constexpr Duration kAskPause = 200ms;
constexpr Duration kAskTimeout = 1s;
// For the leader to commit a change of the configuration.
constexpr Duration kJoinTimeout = 5s;
constexpr Duration kJoinPause = 20ms;
constexpr int kRoundsPerLogLine = 25;
// Between two times that a member asks around for others. One that is only started anew is back by
// itself before the first.
constexpr Duration kSearchPauseMin = 1s;
constexpr Duration kSearchPauseMax = 10s;
// Without a leader: the time before the first log line about it, and between later ones.
constexpr Duration kNoLeaderDelay = 3s;
constexpr Duration kNoLeaderInterval = 30s;
// How often a new member checks, a kAskPause apart, whether its membership is committed, before it
// asks for it again.
constexpr int kCommitChecks = 10;

bool IsToBeLogged(int round) { return round % kRoundsPerLogLine == kRoundsPerLogLine - 1; }

}  // namespace

bool ServerImpl::IsInCluster() const {
  if (membership_in_doubt_ && !IsConfigurationCommitted()) return false;
  const raft::Configuration& configuration = driver_.raft().configuration();
  return configuration.IsMember(options_.id) || configuration.IsRetired(options_.id);
}

// A configuration in the log is not enough: the leader that let this server in may have lost its
// leadership, and the entry that said so, right afterwards. Then nobody else knows of this server,
// and nobody is going to take the entry back.
bool ServerImpl::IsConfigurationCommitted() const {
  return raft_status().commit >= raft_status().configuration_index;
}

// The log holds no more than the first entry, the cluster's first configuration.
bool ServerImpl::IsClusterNew() const { return raft_status().last_index <= Index(1); }

absl::Status ServerImpl::RunBootstrap() {
  while (true) {
    bool all_have_bootstrapped = false;
    for (int round = 0; !IsInCluster() || (IsClusterNew() && !all_have_bootstrapped); ++round) {
      const bool log = IsToBeLogged(round);
      if (driver_.raft().configuration().empty()) view_.ForgetSilent(env_.clock.Now());
      if (fence_ == Fence::kCopy) return absl::OkStatus();
      KONSUL_RETURN_IF_ERROR(AskKnownServers(round));
      if (options_.bootstrap_expect > 0) KONSUL_RETURN_IF_ERROR(BootstrapTogether());
      all_have_bootstrapped =
          IsInCluster() && view_.AllHaveBootstrapped(driver_.raft().configuration());
      if (all_have_bootstrapped) break;
      if (log) LogWhatIsMissing();
      KONSUL_RETURN_IF_ERROR(env_.Sleep(kAskPause));
    }
    driver_.AllowElections();
    for (int i = 0; i < kCommitChecks && IsInCluster() && !IsConfigurationCommitted(); ++i) {
      KONSUL_RETURN_IF_ERROR(env_.Sleep(kAskPause));
    }
    if (IsInCluster() && IsConfigurationCommitted()) return absl::OkStatus();
    membership_in_doubt_ = true;
  }
}

void ServerImpl::LogWhatIsMissing() {
  if (found_cluster_ == ClusterId()) {
    env_.logger.Info("bootstrap", options_.bootstrap_expect > 0
                                      ? view_.Missing()
                                      : "no cluster found; check -retry-join, or set "
                                        "-bootstrap-expect on the first servers of a new cluster");
  } else if (raft_status().last_index == Index(0)) {
    env_.logger.Info("bootstrap",
                     "waiting for the leader to bring the log; if this server was a member before "
                     "and has lost its log, delete its data directory: it joins as a new server");
  }
}

// Stores the cluster id of the log in the node file, where it is known before there is a log.
absl::Status ServerImpl::RunClusterUpdate() {
  KONSUL_RETURN_IF_ERROR(
      driver_.AwaitChange([this] { return !driver_.raft().configuration().empty(); }));
  const ClusterId cluster = driver_.raft().configuration().cluster;
  return stored_cluster_ == cluster ? absl::OkStatus() : storage_.store_cluster(cluster);
}

std::vector<env::Endpoint> ServerImpl::AddressesToAsk() const {
  std::vector<env::Endpoint> addresses = options_.retry_join;
  for (const auto& members : {view_.members(), view_.heard_of(), Whereabouts()}) {
    for (const raft::Member& member : members) {
      if (auto address = env::Endpoint::Parse(member.address); address.ok()) {
        addresses.push_back(*std::move(address));
      }
    }
  }
  std::sort(addresses.begin(), addresses.end());
  addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
  std::erase(addresses, options_.address);
  return addresses;
}

// Only a cancellation is an error. What waiting may cure is logged after a while, the rest at once;
// both again only now and then.
absl::Status ServerImpl::AskKnownServers(int round) {
  for (const env::Endpoint& address : AddressesToAsk()) {
    const absl::Status status = Ask(address, env_.After(kAskTimeout));
    if (absl::IsCancelled(status)) return status;
    if (!status.ok() && (IsToBeLogged(round) || (round == 0 && !absl::IsUnavailable(status)))) {
      env_.logger.Warn("bootstrap", status.message(), {{"server", address.ToString()}});
    }
    if (IsInCluster() && !IsClusterNew()) break;  // a leader found us meanwhile
  }
  return absl::OkStatus();
}

absl::Status ServerImpl::Ask(const env::Endpoint& address, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const Introduction peer, IntroduceAt(address, deadline));
  KONSUL_RETURN_IF_ERROR(OnIntroduction(peer));
  if (IsClusterNew()) view_.Add(peer, env_.clock.Now());
  if (peer.cluster == ClusterId()) return absl::OkStatus();
  if (peer.id == options_.id) return absl::OkStatus();
  // A server that bootstraps together with this one may be a little ahead; there is no need to ask
  // it for membership.
  if (IsInCluster() || BootstrapsWithUs()) return absl::OkStatus();
  found_cluster_ = peer.cluster;
  Dial(peer.id, address);
  asked_ = peer.id;
  const absl::Cleanup answered = [this] { asked_ = NodeId(); };
  const AdminRequest request{.kind = AdminRequest::Kind::kAddServer,
                             .member = {options_.id, options_.name, options_.address.ToString()}};
  // Its link is only just being dialled, and there may be no leader for a moment.
  const Instant end = env_.After(kJoinTimeout);
  while (true) {
    const absl::Status status = transport_->Admin(peer.id, request, end).status();
    if (!absl::IsUnavailable(status) || env_.After(kJoinPause) >= end) return status;
    if (IsInCluster() || BootstrapsWithUs()) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kJoinPause));
  }
}

bool ServerImpl::BootstrapsWithUs() const {
  return driver_.raft().configuration().empty() && !view_.Agreed(options_.cluster).empty();
}

absl::Status ServerImpl::BootstrapTogether() {
  raft::Configuration agreed = view_.Agreed(options_.cluster);
  if (agreed.empty() || !driver_.raft().configuration().empty()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(storage_.store_cluster(agreed.cluster));
  options_.cluster = stored_cluster_ = agreed.cluster;
  // A leader may have brought the log meanwhile, or somebody has moved.
  agreed = view_.Agreed(options_.cluster);
  if (agreed.empty() || !driver_.raft().configuration().empty()) return absl::OkStatus();
  const absl::Status status = driver_.Bootstrap(agreed);
  if (!status.ok()) {
    // The cluster exists already, and its leader has brought the log.
    env_.logger.Info("bootstrap", status.message());
    return absl::OkStatus();
  }
  env_.logger.Info("bootstrap", "cluster bootstrapped",
                   {{"cluster", ToHex(options_.cluster.value)}, {"servers", agreed.voters.size()}});
  return absl::OkStatus();
}

// Members remember where the others were. That is of no help when these have moved, too: so whoever
// misses a member asks around, as it did before it was one itself.
absl::Status ServerImpl::RunSearch() {
  env::Backoff backoff(kSearchPauseMin, kSearchPauseMax);
  Instant report_at = env_.After(kNoLeaderDelay);
  while (true) {
    KONSUL_RETURN_IF_ERROR(CheckOwnAddress());
    const Instant due = env_.After(backoff.Next());
    KONSUL_RETURN_IF_ERROR(env_.scheduler.SleepUntil(due));
    // No election could succeed while this process was paused.
    const bool was_paused = env_.clock.Now() > due + kSearchPauseMin;
    const bool takes_part = fence_ == Fence::kNone && !rollback_.active();
    if ((raft_status().leader != NodeId() && takes_part) || IsClusterNew() || was_paused) {
      report_at = env_.After(kNoLeaderDelay);
    } else if (env_.clock.Now() >= report_at) {
      env_.logger.Warn("server", absl::StrCat("no cluster leader: ", WhyNoLeader()));
      report_at = env_.After(kNoLeaderInterval);
    }
    if (MissesMembers() && !IsClusterNew() && fence_ != Fence::kCopy) {
      KONSUL_RETURN_IF_ERROR(AskForMembers());
    } else {
      backoff.Reset();
    }
  }
}

// If this server still runs at the address in the log, this process is a copy: see OnRefusal.
// Otherwise it has moved, or a copy had taken its place while it was down.
absl::Status ServerImpl::CheckOwnAddress() {
  if (!HasMoved() || fence_ != Fence::kNone) return absl::OkStatus();
  const auto listed =
      env::Endpoint::Parse(driver_.raft().configuration().Find(options_.id)->address);
  absl::Status status;
  if (listed.ok()) status = IntroduceAt(*listed, env_.After(kAskTimeout)).status();
  if (has_updated_address_ && KnowsLeader() && !absl::IsCancelled(status)) {
    status = AddServer({options_.id, options_.name, options_.address.ToString()},
                       env_.After(kJoinTimeout));
  }
  return absl::IsCancelled(status) ? status : absl::OkStatus();
}

std::string ServerImpl::WhyNoLeader() const {
  if (WasRemoved() || fence_ != Fence::kNone) return WhyFenced();
  if (rollback_.active()) {
    return "this server's disk has gone back to an older state, so it does not vote until it has "
           "caught up with a leader or reaches all other voters. If one is lost for good, see "
           "`konsul recover -h`";
  }
  const raft::Configuration& configuration = driver_.raft().configuration();
  for (const auto* voters : {&configuration.voters, &configuration.outgoing}) {
    std::vector<std::string> missing;
    for (const raft::Member& voter : *voters) {
      if (voter.id == options_.id || transport_->IsConnected(voter.id)) continue;
      missing.push_back(absl::StrCat(voter.name, " (", voter.address, ")"));
    }
    if (missing.empty() || 2 * missing.size() < voters->size()) continue;
    return absl::StrCat("quorum needs ", voters->size() / 2 + 1, " of ", voters->size(),
                        " voters, and these are unreachable: ", absl::StrJoin(missing, ", "),
                        ". Check the network, or start them with their data. If they are lost "
                        "for good, see `konsul recover -h` or write raft/peers.json");
  }
  return "a majority of the voters is connected, but elections fail. Check their logs for full, "
         "stalled or rolled back disks, and the network between them; on slow machines raise "
         "-raft-multiplier";
}

bool ServerImpl::MissesMembers() const {
  const raft::Configuration& configuration = driver_.raft().configuration();
  const std::vector<raft::Member> members = configuration.Members();
  return configuration.IsMember(options_.id) &&
         std::any_of(members.begin(), members.end(), [this](const raft::Member& member) {
           return member.id != options_.id && !transport_->IsConnected(member.id);
         });
}

// Only a cancellation is an error. Whoever answers learns by that where this server is.
absl::Status ServerImpl::AskForMembers() {
  std::string refusal;
  for (const env::Endpoint& at : AddressesToAsk()) {
    const absl::StatusOr<Introduction> peer = IntroduceAt(at, env_.After(kAskTimeout));
    if (absl::IsCancelled(peer.status())) return peer.status();
    if (absl::IsFailedPrecondition(peer.status()) && refusal.empty()) {
      refusal = std::string(peer.status().message());
    }
    if (!peer.ok() || peer->cluster != options_.cluster || !OnIntroduction(*peer).ok()) continue;
    for (const raft::Member& member : peer->view) {
      const bool other = member.id != options_.id && known_peers_.IsMember(member.id);
      const absl::StatusOr<env::Endpoint> address = env::Endpoint::Parse(member.address);
      if (other && address.ok()) transport_->Learn(member.id, *address);
    }
  }
  // Perhaps this server was removed while it was away. The first to refuse speaks for all, and is
  // not logged again in the next round.
  if (!refusal.empty() && refusal != search_refusal_) env_.logger.Warn("server", refusal);
  search_refusal_ = std::move(refusal);
  return absl::OkStatus();
}

// A server that comes back at another address tells the cluster.
absl::Status ServerImpl::RunAddressUpdate() {
  const std::string mine = options_.address.ToString();
  while (true) {
    const raft::Member* self = driver_.raft().configuration().Find(options_.id);
    has_updated_address_ = self == nullptr || self->address == mine || fence_ != Fence::kNone;
    if (has_updated_address_) return absl::OkStatus();
    const absl::Status status =
        AddServer({options_.id, options_.name, mine}, env_.After(kJoinTimeout));
    if (absl::IsCancelled(status)) return status;
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kAskPause));
  }
}

}  // namespace konsul::server
