// Membership changes on a leader with scripted followers, against a model of operator.h; the
// promotion of learners; and the rules of Autopilot.
#include <set>

#include "absl/strings/match.h"
#include "core/state/tombstones.h"
#include "sim/trials/server/rig.h"

namespace konsul::sim::server_trials {
namespace {

using server::AdminRequest;

struct Roster {
  // The result of a request that is made while the servers in `silent` do not answer.
  Code Apply(const AdminRequest& request, const std::set<uint64_t>& silent) {
    Roster next = *this;
    const uint64_t id = request.member.id.value;
    if (request.kind == AdminKind::kAddServer) {
      if (retired.contains(id)) return Code::kFailedPrecondition;
      for (const auto& [other, member] : members) {
        const bool replaced = !voters.contains(other) && member.address == request.member.address;
        if (replaced && !members.contains(id)) next.Retire(other);
      }
      next.members[id] = request.member;
    } else {
      if (!members.contains(id)) return retired.contains(id) ? Code::kOk : Code::kNotFound;
      next.Retire(id);
      const size_t least = request.kind == AdminKind::kRemoveSpare ? 3 : 1;
      if (next.voters.size() < least) return Code::kFailedPrecondition;
    }
    size_t alive = 0;
    for (const uint64_t voter : next.voters) alive += !silent.contains(voter);
    if (2 * alive <= next.voters.size()) return Code::kUnknown;  // waits for a majority
    *this = next;
    return Code::kOk;
  }
  void Retire(uint64_t id) {
    members.erase(id);
    voters.erase(id);
    retired.insert(id);
  }

  std::map<uint64_t, raft::Member> members;
  std::set<uint64_t> voters, retired;
};

void CheckMembers(Episode& e, Rig& rig, const Roster& roster) {
  const server::Membership got = rig.server->Members(true, e.now()).value_or(server::Membership());
  std::vector<raft::Member> members, expected;
  std::vector<std::string> addresses;
  for (const server::Peer& peer : got.peers) {
    const uint64_t id = peer.member.id.value;
    members.push_back(peer.member);
    e.Equal(peer.voter, roster.voters.contains(id), "voter flag");
    e.Equal(peer.leader, id == 1, "leader flag");
    e.Equal(peer.progress.has_value(), id != 1, "progress is reported");
    e.Expect(!peer.leaving && !got.joint, "a change that ended is still under way");
    e.Expect(id == 1 || rig.peers[id].dialled, "a member is not dialled");
  }
  for (const auto& [id, member] : roster.members) {
    expected.push_back(member);
    addresses.insert(std::upper_bound(addresses.begin(), addresses.end(), member.address),
                     member.address);
  }
  e.Equal(members, expected, "members");
  e.Expect(rig.server->PeerAddresses() == addresses, "wrong or unsorted peer addresses");
  rig.Check();
}

// The leader is deposed while a removal is in its log. The outcome must not be reported as success.
void InterruptChange(Episode& e, Rig& rig, const Roster& roster) {
  const NodeId removed(*roster.voters.rbegin());
  for (Peer& peer : rig.peers) peer.stores = false;
  Call change(e, [&] {
    return rig.server->OnAdmin({AdminKind::kRemoveServer, {removed}}, e.env.After(1s)).status();
  });
  e.Wait(50ms);
  const server::Membership joint =
      rig.server->Members(true, e.now()).value_or(server::Membership());
  e.Expect(joint.joint, "removing a voter needs a joint configuration");
  for (const server::Peer& peer : joint.peers) {
    e.Equal(peer.leaving, peer.member.id == removed, "leaving flag");
  }
  const raft::Status status = rig.status();
  const Term term = status.term + 1;
  if (e.OneIn(2)) {
    rig.Follow(2);
    rig.Heartbeat(status.last_index);
  } else {
    rig.server->OnRaftMessage({NodeId(2), kSelf, term,
                               raft::AppendRequest{.prev_index = status.last_index - 1,
                                                   .prev_term = status.term,
                                                   .commit = status.last_index,
                                                   .entries = {{status.last_index, term}}}});
    ++rig.expected.leader_changes;
  }
  change.Expect(Code::kUnavailable, 50ms, "change across a loss of leadership");
  e.Wait();
  e.Equal(rig.server->Prune({rig.status().configuration_index}, e.env.After(1s)),
          Code::kUnavailable, "pruning on a follower");
}

void Transfer(Episode& e, Rig& rig, Roster& roster, Duration trip) {
  server::Server& server = *rig.server;
  const uint64_t to = e.Draw(0, 5);
  const bool stops = to == 0 && e.OneIn(2);
  const Duration timeout = stops ? 2s : e.Pick<Duration>({200ms, 1s});
  Call transfer(e, [&] {
    if (!stops) return server.TransferLeadership(NodeId(to), e.env.After(timeout));
    server.PrepareToStop();
    return absl::OkStatus();
  });
  const auto ends = [&](Code code, Duration took) {
    transfer.Expect(stops ? Code::kOk : code, took, "transfer");
  };
  if (to == 1) return ends(Code::kFailedPrecondition, 0ms);
  if (to == 0 ? roster.voters.size() == 1 : !roster.voters.contains(to)) {
    return ends(Code::kNotFound, 0ms);
  }
  e.Wait();
  uint64_t told = 0;
  for (Peer& peer : rig.peers) told += std::exchange(peer.transfers, 0);
  e.Equal(told, 1, "servers told to campaign");
  if (e.OneIn(2)) {
    const NodeId successor(to == 0 ? *roster.voters.rbegin() : to);
    server.OnRaftMessage(
        {successor, kSelf, rig.status().term + 1, raft::VoteRequest{.transfer = true}});
    e.Wait(9ms);
    rig.Follow(successor.value);
    ends(Code::kOk, 9ms);
    return rig.Elect();
  }
  // The successor does not react. Changes wait until the transfer is given up.
  const AdminRequest add{AdminKind::kAddServer, MemberOf(14)};
  if (!roster.members.contains(14) && !roster.retired.contains(14)) {
    const auto change = [&](Duration limit) {
      return server.OnAdmin(add, e.env.After(limit)).status();
    };
    Call(e, [&] {
      return change(trip + 40ms);
    }).Expect(Code::kUnavailable, 15ms, trip + 75ms, "change during a transfer");
    Call(e, [&] {
      return change(1s);
    }).Expect(roster.Apply(add, {}), 40ms, kElection + 3 * trip, "change after a transfer");
  }
  ends(Code::kAborted, std::min(timeout, 2 * kElection));
}

void Changing(Episode& e) {
  Rig rig(e, true);
  const Duration trip = e.Pick({0ms, 0ms, 4ms});
  for (Peer& peer : rig.peers) peer.round_trip = trip;
  rig.options.voting = [](const raft::Configuration&) { return server::VotingRules{1h}; };
  Roster roster;
  for (uint64_t n = 1, voters = e.Pick({1u, 3u, 3u, 4u, 5u}); n <= voters; ++n) {
    roster.members[n] = MemberOf(n);
    roster.voters.insert(n);
  }
  rig.Start({MembersOf(1, roster.voters.size())});
  server::Server& server = *rig.server;
  rig.Elect();
  const auto draw = [&] {
    AdminRequest request{e.Pick({AdminKind::kAddServer, AdminKind::kAddServer,
                                 AdminKind::kRemoveServer, AdminKind::kRemoveSpare})};
    const bool adds = request.kind == AdminKind::kAddServer;
    request.member = MemberOf(e.Draw(2, adds ? 9 : 7));
    if (adds && e.OneIn(2)) request.member.address = MemberOf(e.Draw(10, 11)).address;
    e.run.Note("request ", static_cast<int>(request.kind), " ", Shown({request.member}).text);
    return request;
  };
  const auto issue = [&](const AdminRequest& request) {
    return [&, request] {
      const auto reply = server.OnAdmin(request, e.env.After(1s));
      if (reply.ok())
        e.Expect(!reply->members.joint && reply->members.configuration_index <= rig.machine.at,
                 "a change was acknowledged before it was final");
      return reply.status();
    };
  };
  if (roster.voters.contains(2)) {
    AdminRequest copy{AdminKind::kAddServer, MemberOf(2)};
    copy.member.address = MemberOf(10).address;
    Call(e, issue(copy))
        .Expect(Code::kFailedPrecondition, 0ms, 6 * trip + kHeartbeat, "move of a running server");
  }
  // From now on, a member that asks for another address has left its own.
  for (Peer& peer : rig.peers) peer.handshake.Fail(Code::kUnavailable, UINT64_MAX);
  for (int step = 0; step < 10; ++step) {
    e.Wait(kHeartbeat + 2 * trip + 1us);
    const uint64_t operation = e.Note("operation", e.Draw(0, 7));
    if (operation <= 2) {  // two changes take turns
      const AdminRequest first = draw(), second = draw();
      Call one(e, issue(first));
      e.Wait(1ms);
      Call other(e, issue(second));
      const Duration most = trip == 0ms ? 0ms : 6 * trip + kHeartbeat + 10ms;
      one.Expect(roster.Apply(first, {}), 0ms, most, "first change");
      other.Expect(roster.Apply(second, {}), 0ms, most, "second change");
    } else if (operation <= 4 && roster.voters.size() >= 3 && trip == 0ms) {  // a silent minority
      std::set<uint64_t> silent;
      for (auto it = roster.voters.rbegin(); 2 * silent.size() + 2 < roster.voters.size(); ++it) {
        silent.insert(*it);
        rig.peers[*it].answers = false;
      }
      const uint64_t alive = *std::next(roster.voters.begin());
      const AdminRequest removal{AdminKind::kRemoveServer, MemberOf(alive)};
      if (Roster(roster).Apply(removal, silent) == Code::kUnknown) {
        Call(e, [&] {
          return server.OnAdmin(removal, e.env.After(60ms)).status();
        }).Expect(Code::kUnavailable, 40ms, 60ms, "wait for a majority with a short deadline");
      }
      Call change(e, issue(removal));
      e.Wait(55ms);
      const uint64_t then = e.Note("then", e.Draw(0, 3));
      if (roster.Apply(removal, silent) == Code::kOk) {
        change.Expect(Code::kOk, 0ms, "removal that leaves a majority");
      } else if (then == 0) {
        change.Expect(Code::kFailedPrecondition, 2 * kElection, "removal that leaves no majority");
        e.Expect(absl::StrContains(change.status.message(), MemberOf(*silent.begin()).name),
                 "the refusal does not name the silent server");
      } else if (then == 1) {
        const AdminRequest rescue{AdminKind::kRemoveServer, MemberOf(*silent.begin())};
        Call(e, issue(rescue))
            .Expect(roster.Apply(rescue, silent), 0ms, "removal of a silent server");
        change.Expect(roster.Apply(removal, silent), 55ms, 55ms + kHeartbeat + 20ms,
                      "removal after that of a silent server");
      } else {
        if (then == 2) change.Cancel();
        if (then == 3) rig.Follow(alive);
        change.Expect(then == 2 ? Code::kCancelled : Code::kUnavailable, 55ms, 65ms,
                      "interrupted wait for a majority");
        if (then == 3) rig.Elect();
      }
      for (Peer& peer : rig.peers) peer.answers = true;
      e.Wait(kHeartbeat);
    } else if (operation == 5) {
      server::Pruning pruning{rig.status().configuration_index - e.OneIn(4)};
      const bool current = pruning.configuration_index == rig.status().configuration_index;
      for (const auto& [id, member] : Roster(roster).members) {
        if (id == 1 || !e.OneIn(3)) continue;
        const bool votes = roster.voters.contains(id);
        (votes ? pruning.muted : pruning.removed).push_back(member.id);
        if (current && votes) roster.voters.erase(id);
        if (current && !votes) roster.Retire(id);
      }
      Call(e, [&] {
        return server.Prune(pruning, e.env.After(1s));
      }).Expect(current ? Code::kOk : Code::kAborted, 0ms, kHeartbeat + 10ms + 3 * trip, "pruning");
    } else if (operation == 6) {
      Transfer(e, rig, roster, trip);
    }
    CheckMembers(e, rig, roster);
  }
  if (roster.voters.size() > 1 && e.OneIn(2)) return InterruptChange(e, rig, roster);
  const bool spare = e.OneIn(2);
  const Code code =
      roster.Apply({spare ? AdminKind::kRemoveSpare : AdminKind::kRemoveServer, MemberOf(1)}, {});
  e.Equal(server.Leave(spare, e.env.After(1s)), code, "leave of the leader");
  rig.expected.removed = code == Code::kOk;
}

// A learner votes once it has kept up for the stabilization time (thesis 4.2.1).
void Promoting(Episode& e) {
  Rig rig(e, true);
  const Duration stable = kHeartbeat * e.Pick({0, 4, 16, 16});
  rig.options.voting = [&](const raft::Configuration&) { return server::VotingRules{stable}; };
  rig.Start({MembersOf(1, 3)});
  server::Server& server = *rig.server;
  rig.Elect();
  const auto voters = [&] {
    std::vector<raft::Member> members;
    const auto membership = server.Members(true, e.now());
    for (const server::Peer& peer : membership->peers) {
      if (peer.voter) members.push_back(peer.member);
    }
    return members;
  };
  std::vector<raft::Member> expected = MembersOf(1, 3);
  // Leaders look at learners once per heartbeat.
  const auto promotes = [&](Duration earliest, Duration latest) {
    const Instant begin = e.now();
    const auto decisions = [&] { return e.Logged("becomes a voter"); };
    const size_t before = decisions();
    e.Await([&] { return decisions() > before; }, latest, "a learner was not promoted in time");
    e.Within(e.now() - begin, earliest, latest, "time to promotion");
    e.Wait(4 * kHeartbeat);
    e.Equal(voters(), expected, "voters after a promotion");
  };
  for (uint64_t id = 4; id <= 5; ++id) {
    Peer& peer = rig.peers[id];
    raft::Member member = MemberOf(id);
    const uint64_t trouble = e.Note("trouble", e.Draw(0, 5));
    const bool replaces = trouble == 5 && id == 4;
    if (replaces) member.address = MemberOf(3).address;
    peer.stores = trouble != 1;
    e.Wait(e.Millis(1, 24) + 1us);
    e.Equal(server.AddServer(member, e.env.After(1s)), Code::kOk, "join");
    expected.push_back(member);
    if (replaces) {  // it takes the place of the voter at its address, once that is silent
      e.Wait(stable + 4 * kHeartbeat);
      e.Equal(voters(), MembersOf(1, 3), "voters while the old server answers");
      rig.peers[3].answers = false;
      expected.erase(expected.begin() + 2);
      promotes(kElection + stable, kElection + stable + 3 * kHeartbeat);
    } else if (trouble == 1) {  // it answers, but has no log yet
      e.Wait(stable + 2 * kElection);
      peer.stores = true;
      promotes(stable + kHeartbeat, stable + 3 * kHeartbeat);
    } else if (trouble >= 2 && trouble <= 4 && stable > 2 * kElection) {
      // A long silence or lag restarts the stabilization time; a short one does not.
      e.Wait(2 * kHeartbeat);
      (trouble == 2 ? peer.answers : peer.stores) = false;
      if (trouble > 2) rig.Write(1);
      const Duration outage =
          trouble == 4 ? 2 * kHeartbeat : e.Pick({2 * kElection, 4 * kElection});
      e.Wait(outage);
      e.Equal(voters().size(), expected.size() - 1, "voters while a learner is unhealthy");
      peer.answers = peer.stores = true;
      if (trouble < 4) promotes(stable, stable + 3 * kHeartbeat);
      if (trouble == 4) promotes(stable - 3 * kHeartbeat, stable - 3 * kHeartbeat);
    } else {
      promotes(stable + kHeartbeat, stable + kHeartbeat);
    }
  }
  // A demoted voter starts over.
  e.Equal(server.Prune({rig.status().configuration_index, {NodeId(5)}}, e.env.After(1s)), Code::kOk,
          "demotion");
  if (e.OneIn(2)) return promotes(stable, stable + 2 * kHeartbeat);
  // A removal overtakes a promotion that still waits for a majority.
  e.Await([&] { return e.Logged("becomes a voter") == 3; }, 1s, "no second promotion");
  e.Equal(server.RemoveServer(NodeId(5), e.env.After(1s)), Code::kOk, "removal of a learner");
  e.Wait(2 * kHeartbeat);
  expected.pop_back();
  e.Equal(voters(), expected, "voters after the removal");
  e.Equal(e.Logged("becomes a voter"), 3, "promotions logged");
}

struct OneTable final : state::WriteTxn {
  using Visit = std::function<bool(absl::string_view, absl::string_view)>;
  std::optional<absl::string_view> Get(state::Table, absl::string_view key) const override {
    const auto it = rows.find(std::string(key));
    if (it == rows.end()) return std::nullopt;
    return it->second;
  }
  absl::Status Put(state::Table, absl::string_view key, absl::string_view value) override {
    if (full) return absl::ResourceExhaustedError("full");
    rows[std::string(key)] = std::string(value);
    return absl::OkStatus();
  }
  void Scan(state::Table, absl::string_view, const Visit&) const override {}
  absl::Status Delete(state::Table, absl::string_view) override { return absl::OkStatus(); }
  absl::Status Commit() override { return absl::OkStatus(); }

  std::map<std::string, std::string> rows;
  bool full = false;
};

void Autopilot(Episode& e) {
  OneTable table;
  state::Tombstones tombstones(1);
  RollingHash digest;
  state::Pace pace;
  server::AutopilotConfig stored;
  for (uint64_t index = 1; index <= 30; ++index) {
    server::ConfigureAutopilot command{
        {.last_contact_threshold = e.Pick({-1ns, 0ns, 1ns, 1ns, 1ns}),
         .min_quorum = index,
         .server_stabilization_time = e.Pick({-1ns, 0ns, 0ns, 1ns})}};
    if (e.OneIn(2)) command.cas = stored.modify_index + e.OneIn(2);
    table.full = e.OneIn(8);
    state::Effects effects(table, Index(index), tombstones, {}, digest, {}, pace);
    const state::OutcomeOr outcome = Apply(effects, command);
    const bool valid = command.config.last_contact_threshold > 0ns &&
                       command.config.server_stabilization_time >= 0ns;
    const bool stores = valid && (!command.cas || command.cas == stored.modify_index);
    e.Equal(outcome.ok(), !stores || !table.full, "the store's error is reported");
    if (!outcome.ok()) continue;
    e.Equal(outcome->success, stores, "success of a configuration");
    e.Equal(outcome->error.empty(), valid, "validity of a configuration");
    command.config.create_index = stored.create_index > 0 ? stored.create_index : index;
    command.config.modify_index = index;
    if (stores) stored = command.config;
    e.Expect(server::FindAutopilot(table, {}).value_or(stored) == stored,
             "wrong stored configuration");
  }
  // Autopilot demotes the fewest dead voters that give the highest failure tolerance.
  for (int i = 0; i < 200; ++i) {
    const uint64_t voters = e.Draw(1, 9), healthy = e.Draw(1, voters);
    const uint64_t dead = e.Draw(0, voters - healthy), min_quorum = e.Draw(0, 7);
    const uint64_t fewest = std::max(voters - dead, std::min(voters, min_quorum));
    // An even number of voters needs the same majority as the odd number above it.
    const uint64_t remain = 2 * healthy > voters ? std::min(voters, fewest | 1) : voters;
    e.Equal(server::VotesToTake(voters, healthy, dead, min_quorum), voters - remain, "demotions");
  }
}

}  // namespace

void RunMembership(TrialRun& run) {
  RunEpisodes(run, "changes", 24, Changing);
  RunEpisodes(run, "promotion", 10, Promoting);
  RunEpisodes(run, "autopilot", 2, Autopilot);
}

}  // namespace konsul::sim::server_trials
