#include "core/server/membership_driver.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/mutation.h"
#include "core/base/probe.h"
#include "core/base/status.h"

namespace konsul::server {
namespace {

// The pause between two looks at another change that is under way.
constexpr Duration kBusyPause = 10ms;
constexpr Duration kPromotionTimeout = 5s;
// The silence after which a voter's failure alone may change the voters; at least four election
// timeouts.
constexpr Duration kFailureTimeout = 1s;
// How long a learner without a zone waits for its node metadata to reach the catalog.
constexpr Duration kZoneTimeout = 10s;

void Erase(std::vector<raft::Member>& members, NodeId id) {
  std::erase_if(members, [id](const raft::Member& member) { return member.id == id; });
}

void Insert(std::vector<raft::Member>& members, const raft::Member& member) {
  const auto at =
      std::lower_bound(members.begin(), members.end(), member.id,
                       [](const raft::Member& each, NodeId id) { return each.id < id; });
  members.insert(at, member);
}

}  // namespace

MembershipDriver::MembershipDriver(const env::Env& env, const raft::Options& options,
                                   RaftDriver& driver, Applier& applier, ReadRules rules,
                                   IsReplica is_replica)
    : env_(env),
      options_(options),
      driver_(driver),
      applier_(applier),
      rules_(std::move(rules)),
      is_replica_(std::move(is_replica)) {}

absl::Status MembershipDriver::Add(const raft::Member& member, Instant deadline) {
  return Apply(
      [&](raft::Configuration target) -> absl::StatusOr<raft::Configuration> {
        for (std::vector<raft::Member>* list : {&target.voters, &target.learners}) {
          for (raft::Member& each : *list) {
            if (each.id != member.id) continue;
            each = member;
            return target;
          }
        }
        // A new server is a learner first: a voter without the log would be missing in every
        // majority (thesis 4.2.1). An earlier learner at this address is gone.
        std::erase_if(target.learners, [&](const raft::Member& learner) {
          return learner.address == member.address;
        });
        Insert(target.learners, member);
        return target;
      },
      deadline);
}

absl::Status MembershipDriver::Remove(NodeId id, size_t voters_min, Instant deadline) {
  return Apply(
      [&](raft::Configuration target) -> absl::StatusOr<raft::Configuration> {
        if (!target.IsMember(id) && target.IsRetired(id)) return target;
        if (!target.IsMember(id)) {
          return absl::NotFoundError(absl::StrCat("server ", ToHex(id.value), " is not a member"));
        }
        Erase(target.voters, id);
        Erase(target.learners, id);
        if (target.voters.empty()) {
          return absl::FailedPreconditionError(
              "the last voter cannot be removed; stop it and delete its data instead");
        }
        if (target.voters.size() < voters_min) {
          return absl::FailedPreconditionError(
              absl::StrCat("fewer than ", voters_min, " voters would remain"));
        }
        return target;
      },
      deadline);
}

absl::Status MembershipDriver::DemoteSpare(NodeId id, uint64_t voters_min, Instant deadline) {
  const VotingRules rules = rules_({});
  // Of five voters with one failed, four would remain that tolerate nothing, even once the server
  // is back. So find out who has failed. A server that is stopping may just have made this one the
  // leader, which then knows nothing yet.
  const Instant asked = env_.clock.Now();
  const Instant timeout = asked + std::min(options_.election_timeout, (deadline - asked) / 2);
  const auto is_unclear = [&] {
    const raft::Configuration& current = driver_.raft().configuration();
    return rules.cleanup && driver_.raft().status().role == raft::Role::kLeader &&
           current.voters.size() > kVotersToTolerateOne + 1 && !SilentSince(asked, current).empty();
  };
  while (env_.clock.Now() < timeout && is_unclear()) KONSUL_RETURN_IF_ERROR(env_.Sleep(kBusyPause));
  const bool unclear = is_unclear();
  // It responds until it learns the result, which must not count as catching up again.
  stopping_[id] = deadline;
  const absl::Cleanup ended = [&] { stopping_[id] = env_.After(options_.election_timeout); };
  return Apply(
      [&](raft::Configuration target) -> absl::StatusOr<raft::Configuration> {
        if (!rules.cleanup || !target.IsVoter(id)) return target;
        if (target.voters.size() <= std::max(voters_min, rules.min_quorum)) return target;
        const raft::Member member = *target.Find(id);
        Erase(target.voters, id);
        Insert(target.learners, member);
        std::set<NodeId> chosen;
        std::vector<NodeId> failed;
        for (const raft::Member& voter : target.voters) chosen.insert(voter.id);
        for (const raft::FollowerStatus& each : driver_.raft().followers()) {
          const bool silent = (unclear && each.heard < asked) ||
                              env_.clock.Now() - each.heard > options_.election_timeout;
          if (silent && chosen.contains(each.id)) failed.push_back(each.id);
        }
        if (2 * failed.size() >= chosen.size())
          return absl::FailedPreconditionError("the other voters have no healthy majority");
        rounds_.erase(id);
        env_.logger.Info("membership", "demoting a server that is shutting down to non-voter",
                         {{"server", ToHex(id.value)}, {"name", member.name}});
        failed.resize(VotesToTake(chosen.size(), chosen.size() - failed.size(), failed.size(),
                                  rules.min_quorum));
        for (const NodeId each : failed) chosen.erase(each);
        return WithVoters(std::move(target), chosen, rules);
      },
      deadline);
}

absl::Status MembershipDriver::Prune(const Pruning& pruning, Instant deadline) {
  return Apply(
      [&](raft::Configuration target) -> absl::StatusOr<raft::Configuration> {
        if (driver_.raft().status().configuration_index != pruning.configuration_index) {
          return absl::AbortedError("the membership has changed meanwhile");
        }
        for (const NodeId id : pruning.removed) Erase(target.learners, id);
        for (const NodeId id : pruning.muted) {
          const raft::Member member = *target.Find(id);
          Erase(target.voters, id);
          rounds_.erase(id);
          if (!mutation::On(Mutation::kAbsenceIsRemoval)) Insert(target.learners, member);
          env_.logger.Warn("membership", "demoting failed server to non-voter",
                           {{"server", ToHex(id.value)}, {"name", member.name}});
        }
        return target;
      },
      deadline);
}

absl::Status MembershipDriver::Apply(Change change, Instant deadline) {
  while (true) {
    const raft::Status status = driver_.raft().status();
    if (status.role != raft::Role::kLeader) {
      return absl::UnavailableError("this server is not the leader");
    }
    // A change under way, perhaps this very one asked for before, comes to its end first.
    KONSUL_RETURN_IF_ERROR(AwaitFinal(deadline));
    const raft::Configuration current = driver_.raft().configuration();
    KONSUL_ASSIGN_OR_RETURN(const raft::Configuration target, change(current));
    if (target == current) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(AwaitQuorumOf(target, deadline));
    if (driver_.raft().configuration() != current) continue;
    const auto proposed = driver_.ProposeConfiguration(target);
    if (proposed.ok()) {
      KONSUL_RETURN_IF_ERROR(applier_.AwaitResult(*proposed, deadline).status());
      return AwaitFinal(deadline);
    }
    // Busy, or only just elected; everything else is final.
    const bool busy = absl::IsUnavailable(proposed.status()) &&
                      driver_.raft().status().role == raft::Role::kLeader;
    if (!busy) return proposed.status();
    if (env_.After(kBusyPause) >= deadline) return proposed.status();
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kBusyPause));
  }
}

// A change that the voters to come could not commit would never end, and nothing else could be
// committed meanwhile: better to refuse it while the old voters can still do something else. Only
// what is heard from now on counts, since a server may have died a moment ago.
absl::Status MembershipDriver::AwaitQuorumOf(const raft::Configuration& target, Instant deadline) {
  const Instant asked = env_.clock.Now();
  const Instant timeout = asked + 2 * options_.election_timeout;
  const Index current = driver_.raft().status().configuration_index;
  while (true) {
    // Who leads no more hears of nobody, and a server that has just left is not missing: Apply
    // looks again.
    const raft::Status status = driver_.raft().status();
    if (status.role != raft::Role::kLeader || status.configuration_index != current) {
      return absl::OkStatus();
    }
    const std::vector<std::string> silent = SilentSince(asked, target);
    if (target.voters.size() - silent.size() > target.voters.size() / 2) return absl::OkStatus();
    if (env_.clock.Now() >= timeout) {
      probe::Reached(Probe::kMembershipWithoutQuorum);
      return absl::FailedPreconditionError(
          absl::StrCat("the ", target.voters.size(),
                       " voters that would remain have no majority: ", absl::StrJoin(silent, ", "),
                       " cannot be reached; bring them back, or remove them first"));
    }
    if (env_.After(kBusyPause) > deadline) {
      return absl::UnavailableError(
          absl::StrCat("nothing was changed: ", absl::StrJoin(silent, ", "),
                       " did not respond in time; try again"));
    }
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kBusyPause));
  }
}

std::vector<std::string> MembershipDriver::SilentSince(Instant begin,
                                                       const raft::Configuration& target) const {
  std::set<NodeId> heard = {driver_.raft().status().id};
  for (const raft::FollowerStatus& follower : driver_.raft().followers()) {
    if (follower.heard >= begin) heard.insert(follower.id);
  }
  std::vector<std::string> silent;
  for (const raft::Member& voter : target.voters) {
    if (heard.count(voter.id) == 0) silent.push_back(voter.name);
  }
  return silent;
}

absl::Status MembershipDriver::AwaitFinal(Instant deadline) {
  while (true) {
    const Index at = driver_.raft().status().configuration_index;
    if (!driver_.raft().configuration().joint() && applier_.applied() >= at) {
      return absl::OkStatus();
    }
    // The final one is appended when the joint one is committed, so before it is applied.
    if (applier_.applied() >= at) {
      return absl::UnavailableError("the leadership was lost in the middle of the change");
    }
    KONSUL_RETURN_IF_ERROR(applier_.AwaitApplied(at, deadline));
  }
}

absl::Status MembershipDriver::Transfer(NodeId to, Instant deadline) {
  const NodeId self = driver_.raft().status().id;
  KONSUL_RETURN_IF_ERROR(driver_.TransferLeadership(to));
  // Given up by consensus after one election time-out; another one for the election itself.
  const Instant timeout = std::min(deadline, env_.After(2 * options_.election_timeout));
  const absl::Status status = driver_.AwaitLeaderOtherThan(self, timeout);
  if (!absl::IsDeadlineExceeded(status)) return status;
  return absl::AbortedError("the leadership transfer timed out; this server remains the leader");
}

// ---- Learners -----------------------------------------------------------------------------------

bool MembershipDriver::MayChangeVoters() const {
  if (driver_.raft().status().role != raft::Role::kLeader) return false;
  const raft::Configuration& current = driver_.raft().configuration();
  return !current.learners.empty() || current.voters.size() > kVotersToTolerateOne ||
         std::ranges::any_of(current.voters, is_replica_, &raft::Member::id);
}

absl::Status MembershipDriver::Run() {
  while (true) {
    if (!MayChangeVoters()) {
      rounds_.clear();
      KONSUL_RETURN_IF_ERROR(driver_.AwaitChange(
          [this] { return driver_.raft().status().role == raft::Role::kLeader; }));
      // With a timeout, because Raft reports no change when a voter restarts as a read replica.
      const absl::Status waited =
          driver_.AwaitChange([this] { return MayChangeVoters(); }, env_.After(kFailureTimeout));
      if (absl::IsCancelled(waited)) return waited;
      continue;
    }
    const absl::Status status = UpdateVoters();
    if (absl::IsCancelled(status)) return status;
    // Without learners there are no rounds to time, but one that joins is seen at once.
    const auto has_learners = [this] { return !driver_.raft().configuration().learners.empty(); };
    if (has_learners()) {
      KONSUL_RETURN_IF_ERROR(env_.Sleep(options_.heartbeat_interval));
    } else if (const absl::Status waited =
                   driver_.AwaitChange(has_learners, env_.After(options_.election_timeout));
               absl::IsCancelled(waited)) {
      return waited;
    }
  }
}

// Whether a voter that is alive still counts as being where `learner` is. It has moved, and is
// about to say so; or it has only just died. Until that is clear the learner must not take its
// place.
bool MembershipDriver::AwaitsMove(const raft::Member& learner) const {
  const Instant lately = env_.clock.Now() - options_.election_timeout;
  std::set<NodeId> alive = {driver_.raft().status().id};
  for (const raft::FollowerStatus& follower : driver_.raft().followers()) {
    if (follower.heard >= lately) alive.insert(follower.id);
  }
  const std::vector<raft::Member>& voters = driver_.raft().configuration().voters;
  return std::any_of(voters.begin(), voters.end(), [&](const raft::Member& voter) {
    return voter.address == learner.address && alive.contains(voter.id);
  });
}

// Thesis 4.2.1: a learner has caught up when it got, within an election time-out, all that the log
// had at the beginning of that time. If it became a voter earlier, commits might have to wait for
// it.
void MembershipDriver::AdvanceRounds(const VotingRules& rules) {
  const raft::Configuration& current = driver_.raft().configuration();
  const Instant now = env_.clock.Now();
  const Index last = driver_.raft().status().last_index;
  // Silence is measured from the election, so older rounds cannot be compared with it.
  if (const Term term = driver_.raft().status().term; std::exchange(term_, term) != term) {
    rounds_.clear();
  }
  std::erase_if(stopping_, [&](const auto& each) { return !current.IsMember(each.first); });
  std::erase_if(rounds_, [&](const auto& round) {
    return !current.IsLearner(round.first) || AwaitsMove(*current.Find(round.first));
  });
  for (const raft::FollowerStatus& follower : driver_.raft().followers()) {
    if (!current.IsLearner(follower.id) || AwaitsMove(*current.Find(follower.id))) continue;
    const auto [it, is_new] = rounds_.try_emplace(follower.id, Round{last, now});
    Round& round = it->second;
    const auto stopping = stopping_.find(follower.id);
    if (now - follower.heard > options_.election_timeout ||
        (stopping != stopping_.end() && follower.heard < stopping->second)) {
      round = {last, now};  // whoever is silent has not kept up
      continue;
    }
    const bool in_time = now - round.began <= options_.election_timeout;
    if (!in_time) round.ready_since.reset();
    if (is_new || follower.match < round.target) continue;
    if (in_time) {
      if (!round.well_since) round.well_since = now;
      const bool lacks_zone = !rules.zone_tag.empty() && !rules.zones.contains(follower.id);
      const Duration wait = std::max(rules.stabilization, lacks_zone ? kZoneTimeout : Duration());
      if (!round.ready_since) round.ready_since = round.began;
      if (now - *round.well_since < wait) round.ready_since.reset();
    } else {
      probe::Reached(Probe::kLearnerTooSlow);
      round.well_since.reset();
    }
    round.target = last;
    round.began = now;
  }
}

// Leaves out a voter whose address a ready learner has. That voter has lost its data and returned
// under a new ID; one change replaces it, so that the number of voters stays the same.
std::vector<Candidate> MembershipDriver::Candidates() const {
  const raft::Configuration& current = driver_.raft().configuration();
  const NodeId self = driver_.raft().status().id;
  std::map<NodeId, Duration> silence;
  for (const raft::FollowerStatus& follower : driver_.raft().followers()) {
    silence[follower.id] = env_.clock.Now() - follower.heard;
  }
  std::vector<Candidate> candidates;
  std::set<std::string> taken;
  for (const auto& [id, round] : rounds_) {
    if (!round.ready_since || is_replica_(id)) continue;
    candidates.push_back({.id = id, .silence = silence[id]});
    taken.insert(current.Find(id)->address);
  }
  for (const raft::Member& voter : current.voters) {
    if (taken.contains(voter.address)) continue;
    candidates.push_back(
        {voter.id, true, voter.id == self, is_replica_(voter.id), silence[voter.id]});
  }
  return candidates;
}

// Whether each voter has either timed out or responded since the chosen learners became ready. A
// voter that was stopped just before its replacement joined must not count as healthy, nor
// one whose silence merely began with this leader's election.
bool MembershipDriver::KnowsWhoFailed(const std::vector<Candidate>& candidates,
                                      const std::set<NodeId>& chosen) const {
  Duration ready_for = options_.election_timeout;
  for (const auto& [id, round] : rounds_) {
    if (chosen.contains(id)) ready_for = std::min(ready_for, env_.clock.Now() - *round.ready_since);
  }
  return std::ranges::all_of(candidates, [&](const Candidate& each) {
    return !each.voter || each.silence < ready_for || each.silence > options_.election_timeout;
  });
}

raft::Configuration MembershipDriver::WithVoters(raft::Configuration target,
                                                 const std::set<NodeId>& chosen,
                                                 const VotingRules& rules) const {
  const raft::Configuration before = target;
  std::set<std::string> taken;
  for (const raft::Member& member : before.learners) {
    if (chosen.contains(member.id)) taken.insert(member.address);
  }
  target.voters.clear();
  target.learners.clear();
  for (const raft::Member& member : before.Members()) {
    const auto log = [&](absl::string_view text) {
      env_.logger.Info("membership", text,
                       {{"server", ToHex(member.id.value)}, {"name", member.name}});
    };
    if (chosen.contains(member.id)) {
      target.voters.push_back(member);
      if (before.IsVoter(member.id)) continue;
      log("a server has caught up and becomes a voter");
      if (!rules.zone_tag.empty() && !rules.zones.contains(member.id)) {
        log(absl::StrCat("the server is in no redundancy zone; set node_meta.", rules.zone_tag,
                         ", and with ACLs an agent token"));
      }
    } else if (taken.contains(member.address)) {
      probe::Reached(Probe::kMemberReplaced);
    } else if (!before.IsVoter(member.id) || !mutation::On(Mutation::kAbsenceIsRemoval)) {
      target.learners.push_back(member);
      if (before.IsVoter(member.id)) log("demoting a failed or redundant server to non-voter");
    }
  }
  return target;
}

absl::Status MembershipDriver::UpdateVoters() {
  const VotingRules rules = rules_(raft::Configuration(driver_.raft().configuration()));
  const raft::Configuration current = driver_.raft().configuration();
  if (current.joint() || driver_.raft().status().role != raft::Role::kLeader) {
    return absl::OkStatus();
  }
  AdvanceRounds(rules);
  const std::vector<Candidate> candidates = Candidates();
  const auto is_current = [&](const std::set<NodeId>& voters) {
    return std::ranges::equal(voters, current.voters, {}, {}, &raft::Member::id);
  };
  // A short silence starts no change, but counts in one that happens anyway.
  const Duration failure = std::max(kFailureTimeout, 4 * options_.election_timeout);
  const bool any_failed = std::ranges::any_of(
      candidates, [&](const Candidate& each) { return each.silence > failure; });
  if (!any_failed && is_current(ChooseVoters(candidates, rules, failure))) return absl::OkStatus();
  const std::set<NodeId> chosen = ChooseVoters(candidates, rules, options_.election_timeout);
  if (is_current(chosen) || !KnowsWhoFailed(candidates, chosen)) return absl::OkStatus();
  return Apply(
      [&](raft::Configuration target) -> absl::StatusOr<raft::Configuration> {
        return target == current ? WithVoters(target, chosen, rules) : target;
      },
      env_.After(kPromotionTimeout));
}

// ---- Looking ------------------------------------------------------------------------------------

Membership MembershipDriver::Current() const {
  const raft::Raft& raft = driver_.raft();
  const raft::Status status = raft.status();
  const raft::Configuration& configuration = raft.configuration();
  Membership view{.configuration_index = status.configuration_index,
                  .joint = configuration.joint(),
                  .last_index = status.last_index,
                  .term = status.term};
  std::map<NodeId, raft::FollowerStatus> followers;
  for (const raft::FollowerStatus& follower : raft.followers()) {
    followers.emplace(follower.id, follower);
  }
  // Operators stop an old server as soon as its replacement is shown as a voter. Until the
  // promotion is committed, the old voters are still needed.
  const bool pending = status.leader != NodeId() && status.configuration_index > status.commit;
  const raft::Configuration& change = pending && !configuration.joint()
                                          ? raft.ConfigurationAt(status.configuration_index - 1)
                                          : configuration;
  for (const raft::Member& member : configuration.Members()) {
    const auto in = [&](const std::vector<raft::Member>& list) {
      return std::any_of(list.begin(), list.end(),
                         [&](const raft::Member& each) { return each.id == member.id; });
    };
    Peer peer{.member = member,
              .voter = in(configuration.voters) && (!change.joint() || in(change.outgoing)),
              .leaving = in(configuration.outgoing) && !in(configuration.voters),
              .leader = member.id == status.leader,
              .read_replica = is_replica_(member.id)};
    if (const auto found = followers.find(member.id); found != followers.end()) {
      peer.progress = Peer::Progress{found->second.match, env_.clock.Now() - found->second.heard,
                                     found->second.snapshot};
    }
    view.peers.push_back(std::move(peer));
  }
  return view;
}

}  // namespace konsul::server
