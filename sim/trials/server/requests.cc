// Requests to one server, as a follower of a scripted leader and as the leader of scripted
// followers. The oracles check each request's result, its exact duration and the RPCs that it
// costs.
#include "absl/strings/match.h"
#include "sim/trials/server/rig.h"

namespace konsul::sim::server_trials {
namespace {

using server::Consistency;

enum Kind { kWrite, kRead, kConsistentRead, kMembers, kAdd, kRemove, kLeave, kSpare, kTransfer };
constexpr const char* kForwardedAs[] = {
    "write 3",   "read lease", "read quorum", "members 0 ", "add 5 10.0.0.5:8300",
    "remove 3 ", "remove 1 ",  "spare 1 ",    "transfer 3 "};

absl::Status Issue(server::Server& server, uint64_t kind, Instant deadline) {
  if (kind == kWrite) return server.Execute("+++", deadline).status();
  if (kind == kRead) return server.ReadBarrier(Consistency::kDefault, deadline).status();
  if (kind == kConsistentRead)
    return server.ReadBarrier(Consistency::kConsistent, deadline).status();
  if (kind == kMembers) return server.Members(false, deadline).status();
  if (kind == kAdd) return server.AddServer(MemberOf(5), deadline);
  if (kind == kRemove) return server.RemoveServer(NodeId(3), deadline);
  if (kind == kTransfer) return server.TransferLeadership(NodeId(3), deadline);
  return server.Leave(kind == kSpare, deadline);
}

// Reads have no effect and most membership changes are idempotent. A write is sent once at most.
bool MayRetry(uint64_t kind, Code error) {
  if (kind == kRead || kind == kConsistentRead || error == Code::kUnavailable) return true;
  return error == Code::kAborted && kind != kWrite && kind != kTransfer;
}

// After the log or the state machine has failed, the server refuses everything with that error.
void FailStorage(Episode& e, Rig& rig) {
  server::Server& server = *rig.server;
  const bool log_first = e.OneIn(2), leads = rig.status().leader == kSelf;
  rig.machine.apply = {.delay = log_first ? 30ms : 20ms, .code = Code::kDataLoss, .failures = 1};
  const auto append = [&] {
    if (leads) return server.Execute("+", e.env.After(10ms)).IgnoreError();
    rig.Append(1);
    e.Wait(10ms);
  };
  append();
  rig.log.append = {.delay = log_first ? 1ms : 30ms, .code = Code::kInternal, .failures = 1};
  append();
  e.Wait(20ms);
  const Code code = log_first ? Code::kInternal : Code::kDataLoss;
  rig.ExpectFailure(code);
  const Instant begin = e.now(), deadline = e.env.After(1s);
  for (uint64_t kind = kWrite; kind <= kTransfer; ++kind) {
    e.Equal(Issue(server, kind, deadline), code, "request to a failed server");
  }
  for (const absl::Status& status :
       {server.OnAdmin({}, deadline).status(), server.Prune({}, deadline),
        server.TakeSnapshot(deadline).status(), server.SpoolSnapshot().status(),
        server.SweepSnapshots(), server.OnExecute({"+"}, deadline).status(),
        server.OnReadIndex({true}, deadline).status(),
        server.OnSnapshotChunk({}, deadline).status()}) {
    e.Equal(status, code, "operation on a failed server");
  }
  e.Equal(e.now() - begin, 0ns, "time to refuse");
  const Term term = rig.status().term;
  rig.Follow(2);
  e.Equal(rig.status().term, term, "term of a failed server after a message");
}

void Forwarding(Episode& e) {
  Rig rig(e, false);
  rig.Start({MembersOf(1, 3)});
  server::Server& server = *rig.server;
  rig.Follow(2);
  // A stale read is local once the state has been complete, even if it lags again.
  const uint64_t start = e.Note("start", e.Draw(0, 2));
  if (start > 0) rig.Append(1);
  rig.machine.apply.delay = 5ms;
  if (start > 1) rig.Append(1);
  rig.responses = {{.index = Index(2)}};
  e.Expect(server.ReadBarrier(Consistency::kStale, e.env.After(1s)).ok(), "a stale read failed");
  e.Equal(rig.rpcs.size(), start == 0, "RPCs of the first stale read");
  e.Wait(std::exchange(rig.machine.apply.delay, 0ms));

  for (int step = 0; step < 24; ++step) {
    const uint64_t kind = e.Note("kind", e.Draw(kWrite, kTransfer));
    const uint64_t situation = e.Note("situation", e.Draw(0, 7));
    const Duration pause = kind <= kConsistentRead ? 5ms : 20ms;
    Duration timeout = 20 * e.Millis(1, 4);
    const auto issue = [&] { return Issue(server, kind, e.env.After(timeout)); };
    rig.rpcs.clear();
    rig.responses.clear();
    if (situation <= 1) {  // some errors, then success
      Code code = Code::kOk;
      int retries = 0;
      for (uint64_t errors = e.Draw(0, 3); errors > 0; --errors) {
        const Code error = e.Pick({Code::kUnavailable, Code::kAborted, Code::kResourceExhausted});
        rig.responses.push_back({error});
        if (code == Code::kOk && MayRetry(kind, error)) ++retries;
        if (code == Code::kOk && !MayRetry(kind, error)) code = error;
      }
      rig.responses.emplace_back();
      timeout = 1s;
      Call(e, issue).Expect(code, retries * pause, "forwarded request");
      e.Equal(rig.rpcs.size(), retries + 1, "attempts");
    } else if (situation == 2) {
      rig.responses = {{Code::kUnavailable}};
      Call(e, issue).Expect(Code::kUnavailable, timeout - pause, "request that keeps failing");
    } else if (situation <= 4) {  // no leader for a time
      server.OnPeerLost(rig.leader, true);
      e.Wait();
      e.Equal(server.LeaderAddress(), "", "address of no leader");
      e.Equal(server.OnAdmin({AdminKind::kAddServer, MemberOf(5)}, e.env.After(1s)).status(),
              Code::kUnavailable, "join request without a leader");
      timeout = e.Pick<Duration>({3ms, 60ms, 6s});
      Call call(e, issue);
      const uint64_t then = e.Draw(0, 2);
      e.Wait(2ms);
      if (then == 0) call.Expect(Code::kUnavailable, std::min<Duration>(timeout, 5s), "no leader");
      if (then == 1) call.Cancel();
      e.Wait();
      rig.Follow(e.Draw(2, 3));
      if (then > 0) call.Expect(then == 1 ? Code::kCancelled : Code::kOk, 2ms, "waiting request");
    } else if (situation == 5) {  // cancelled in flight
      rig.responses = {{.delay = 2ms}};
      timeout = e.Pick<Duration>({3ms, 1s});
      Call call(e, issue);
      e.Wait(1ms);
      e.Equal(server.IsLeaving(), kind == kLeave || kind == kSpare, "leaving");
      call.Cancel();
      call.Expect(Code::kCancelled, 1ms, "cancelled request");
      e.Wait(1ms);
    } else if (situation == 6) {  // a read waits for the leader's commit index
      rig.responses = {{.delay = 1ms, .index = rig.status().last_index + 1}};
      server::ReadPoint point;
      const uint64_t then = e.Draw(0, 2);
      Call read(e, [&] {
        const auto got = server.ReadBarrier(Consistency::kDefault, e.env.After(timeout));
        point = got.value_or(point);
        return got.status();
      });
      e.Wait(7ms);
      if (then == 0) read.Expect(Code::kUnavailable, timeout, "read on a lagging follower");
      if (then == 0) e.Expect(absl::StartsWith(read.status.message(), "Not ready"), "not ready");
      if (then == 1) read.Cancel();
      e.Wait();
      rig.Append(1);
      if (then > 0) read.Expect(then == 1 ? Code::kCancelled : Code::kOk, 7ms, "waiting read");
      if (then == 2) e.Equal(point.age, Duration(7ms), "age of the state");
      continue;
    } else {  // only join requests are relayed, and never back to their sender
      const auto relayed = e.Pick({AdminKind::kAddServer, AdminKind::kRemoveServer});
      const raft::Member member = MemberOf(e.Pick<uint64_t>({5, rig.leader.value}));
      const bool relays = relayed == AdminKind::kAddServer && member.id != rig.leader;
      e.Equal(server.OnAdmin({relayed, member}, e.env.After(1s)).status(),
              relays ? Code::kOk : Code::kUnavailable, "admin RPC to a follower");
      e.Equal(rig.rpcs.size(), relays, "relayed RPCs");
      // A queued read does not go to a leader that was lost meanwhile.
      rig.responses = {{.delay = 2ms}};
      const auto read = [&] { return Issue(server, kRead, e.env.After(1s)); };
      Call first(e, read);
      e.Wait(1ms);
      Call second(e, read);
      e.Wait();
      server.OnPeerLost(rig.leader, true);
      e.Wait(10ms);
      rig.Follow(e.Draw(2, 3));
      second.Expect(Code::kOk, 12ms, "read across a change of leader");
      continue;
    }
    for (const Rpc& rpc : rig.rpcs) {
      e.Equal(rpc.request, kForwardedAs[kind], "forwarded request");
      e.Equal(rpc.to, rig.leader, "receiver of a forwarded request");
    }
    e.Equal(server.LeaderAddress(), MemberOf(rig.leader.value).address, "leader address");
    e.Expect(!server.IsLeaving(), "a member still counts as leaving");
    rig.Check();
  }
  rig.rpcs.clear();
  if (e.OneIn(8)) {
    e.Equal(
        server.Execute(std::string(server::kCommandBytesMax + 1, '+'), e.env.After(1s)).status(),
        Code::kOutOfRange, "oversized write");
  }
  server.PrepareToStop();
  e.Equal(e.Logged("warn: this server is not"), 0, "warnings of a follower that stops");
  if (e.OneIn(2)) return FailStorage(e, rig);

  // Removal takes effect with the final configuration. It also completes a Leave that failed.
  rig.responses = {{Code::kNotFound, 2ms}};
  Call leave(e, [&] { return server.Leave(false, e.env.After(1s)); });
  e.Wait(1ms);
  rig.Append({.voters = MembersOf(2, 3), .outgoing = MembersOf(1, 3), .retired = {kSelf}});
  rig.Check();
  rig.Append({.voters = MembersOf(2, 3), .retired = {kSelf}});
  rig.expected.removed = true;
  leave.Expect(Code::kOk, 2ms, "leave of a server that was removed meanwhile");
  e.Expect(server.IsLeaving(), "a server that left does not count as leaving");
  e.Equal(server.Leave(true, e.env.After(1s)), Code::kFailedPrecondition, "leave if spare");
  e.Equal(server.Leave(false, e.env.After(1s)), Code::kOk, "second leave");
  e.Equal(rig.rpcs.size(), 1, "RPCs to leave");
  for (Peer& peer : rig.peers) peer.handshakes.clear();
  rig.peers[2].connected = e.OneIn(2);
  e.Wait(6s);
  e.Equal(rig.peers[3].handshakes.size(), 0, "handshakes of a removed server");
}

// A learner may hear of a new leader from its first append, without any election message.
void ReplacedLeader(Episode& e) {
  Rig rig(e, true);
  rig.Start({.voters = MembersOf(2, 3), .learners = {MemberOf(1)}});
  rig.Follow(2);
  const Duration silence = e.Pick({kElection - 1ns, kElection});
  e.Wait(silence);
  rig.Follow(3);
  e.Wait();
  e.Equal(rig.peers[2].abandoned, silence >= kElection, "abandoned requests to the old leader");
}

// A learner never campaigns, so only the leader's silence tells it that the leader is gone.
void SilentLeader(Episode& e) {
  Rig rig(e, true);
  rig.options.level_max = e.Draw(0, 1);
  rig.Start({.voters = MembersOf(2, 3), .learners = {MemberOf(1)}});
  server::Server& server = *rig.server;
  e.Equal(server.Stats().last_contact, server::kNever, "last contact at the start");
  Instant logged = Instant::Past();
  for (size_t step = 0, lines = 0; step < 8; ++step) {
    rig.Follow(2 + step % 2);
    rig.Append(1);
    const Duration silence =
        e.Pick({kElection - 1ns, kElection, 2 * kElection - 1ns, 2 * kElection});
    e.Wait(silence);
    // Other servers' messages are no contact, and one without effect wakes nobody.
    server.OnRaftMessage({NodeId(3 - step % 2), kSelf, Term(1), raft::VoteReply{}});
    e.Expect(!e.env.scheduler.HasRunnable(), "a stale message woke a fiber");
    const auto point = [&] {
      return server.ReadBarrier(Consistency::kStale, e.now()).value_or(server::ReadPoint{});
    };
    e.Equal(point().known_leader, silence < 2 * kElection, "known leader");
    e.Equal(point().last_contact, silence, "last contact of a read");
    e.Equal(server.Stats().last_contact, silence, "Stats: last contact");
    Peer& leader = rig.peers[rig.leader.value];
    leader.abandoned = 0;
    server.OnRaftMessage(
        {NodeId(3 - step % 2), kSelf, rig.term + 1, raft::VoteRequest{.transfer = true}});
    e.Wait();
    e.Equal(leader.abandoned, silence >= kElection, "abandoned requests to the old leader");
    e.Expect(!point().known_leader, "a lost leader is still known");

    if (step > 0 && e.OneIn(2)) e.WaitUntil(logged + 10s - e.Pick({0ns, 1ns}));
    const uint64_t steps = rig.steps;
    server.OnRaftMessage({NodeId(2), kSelf, Term(uint64_t{1} << 40), raft::VoteReply{}});
    ++rig.expected.refused_messages;
    if (step == 0 || e.now() - logged >= 10s) {
      logged = e.now();
      ++lines;
    }
    e.Equal(e.Logged("error: no member can have sent"), lines, "log lines about refusals");
    e.Equal(rig.steps, steps, "observed messages after a refusal");
    if (rig.options.observer != nullptr) e.Equal(steps, 4 * (step + 1), "observed messages");
    rig.Check();
  }
  // The search for members and the digest check are the only periodic work.
  const uint64_t slice = e.slice();
  e.Wait(5s);
  e.Expect(e.slice() - slice <= 10, "an idle follower keeps waking up");
}

void Leading(Episode& e) {
  Rig rig(e, true);
  const uint64_t voters = e.Pick({1u, 3u, 3u});
  const Duration trip = voters == 1 ? 0ms : 2 * e.Millis(0, 4);
  for (Peer& peer : rig.peers) peer.round_trip = trip;
  rig.options.apply_lag_max = e.Draw(1, 3);
  rig.options.disk_reserve_bytes = 1000;
  rig.Start({MembersOf(1, voters)});
  server::Server& server = *rig.server;
  rig.Elect();
  for (int step = 0; step < 12; ++step) {
    const uint64_t operation = e.Note("operation", e.Draw(0, voters == 1 ? 3 : 7));
    const Instant deadline = e.env.After(1s);
    const auto write = [&] { return server.OnExecute({"+"}, deadline).status(); };
    const auto confirm = [&] { return server.OnReadIndex({}, deadline).status(); };
    if (operation == 0) {
      const server::ServerStats before = server.Stats();
      const size_t length = e.OneIn(100) ? server::kCommandBytesMax : e.Draw(1, 9);
      rig.Write(length);
      e.Equal(e.env.After(1s) - deadline, trip, "duration of a write");
      server::ServerStats after = server.Stats();
      e.Equal(after.commit_time.count, before.commit_time.count + 1, "Stats: commits");
      e.Expect(after.write_times[0].count > 0, "Stats: no duration of a write");
      if (length < server::kCommandBytesMax) continue;
      e.Equal(server.OnExecute({std::string(length + 1, '+')}, deadline).status(),
              Code::kOutOfRange, "oversized forwarded write");
    } else if (operation == 1) {
      const bool lease = e.OneIn(2), forwarded = e.OneIn(2);
      Call(e, [&]() -> absl::Status {
        if (forwarded) {
          KONSUL_ASSIGN_OR_RETURN(const auto reply, server.OnReadIndex({lease}, deadline));
          e.Equal(reply.index, rig.status().commit, "read index");
          return absl::OkStatus();
        }
        const auto mode = lease ? Consistency::kDefault : Consistency::kConsistent;
        KONSUL_ASSIGN_OR_RETURN(const auto point, server.ReadBarrier(mode, deadline));
        e.Expect(point.known_leader && point.last_contact == 0ns, "the leader has no leader");
        e.Within(point.age, 0ns, trip, "age of the leader's state");

        return absl::OkStatus();
      }).Expect(Code::kOk, lease ? 0ms : trip, "read on the leader");
    } else if (operation == 2) {  // backpressure from a slow state machine
      rig.machine.apply.delay = 100ms;
      for (uint64_t lag = 0; lag <= rig.options.apply_lag_max + 1; ++lag) {
        const bool refused = lag > rig.options.apply_lag_max;
        e.Equal(server.OnExecute({"+"}, e.env.After(10ms)).status(),
                refused ? Code::kResourceExhausted : Code::kDeadlineExceeded, "write behind a lag");
      }
      ++rig.expected.rejected_proposals;
      rig.machine.apply.delay = 0ms;
      e.Wait(100ms);
    } else if (operation == 3) {
      e.free_bytes = e.Pick<uint64_t>({999, 1999, 2000});
      e.Wait(100ms);
      const auto fits = [&](uint64_t need) {
        return *e.free_bytes >= need ? Code::kOk : Code::kResourceExhausted;
      };
      e.Equal(write(), fits(1000), "write on a nearly full disk");
      rig.expected.rejected_proposals += *e.free_bytes < 1000;
      e.Equal(server.Execute("-", deadline).status(), Code::kOk, "deletion on a full disk");
      e.Equal(server.SpoolSnapshot().status(), fits(2000), "snapshot upload");
      e.free_bytes = UINT64_MAX;
      e.Wait(100ms);
    } else if (operation == 4 && trip > 0ms) {
      Call(e, [&] {
        return server.OnReadIndex({}, e.env.After(trip / 2)).status();
      }).Expect(Code::kDeadlineExceeded, trip / 2, "read with a short deadline");
      Call(e, confirm).Expect(Code::kOk, trip, "read after an abandoned one");
    } else if (operation == 5) {  // without a quorum, reads fail and writes stay open
      rig.peers[2].answers = rig.peers[3].answers = false;
      Call open(e, write), read(e, confirm);
      Call members(e, [&] { return server.OnAdmin({}, deadline).status(); });
      rig.Check();
      read.Expect(Code::kUnavailable, kElection - kHeartbeat, kElection + trip,
                  "read without quorum");
      members.Expect(Code::kUnavailable, read.end - read.begin, "members without quorum");
      Call(e, confirm).Expect(Code::kUnavailable, 0ns, "read RPC to a follower");
      rig.peers[2].answers = rig.peers[3].answers = true;
      rig.Elect();
      e.Equal(open.status, Code::kOk, "write committed in a later term");
    } else if (operation == 6) {  // a closed connection to the leader starts an election
      rig.Follow(2);
      e.free_bytes = 0;
      e.Wait(100ms);
      Call(e, write).Expect(Code::kUnavailable, 0ns, "write RPC to a follower");
      e.free_bytes = UINT64_MAX;
      rig.Heartbeat(Index());
      server.OnPeerLost(rig.leader, true);
      rig.Elect(60ms + 5 * trip);
      e.Wait(100ms);
    } else if (operation == 7) {
      e.Wait(2 * kHeartbeat);
      rig.peers[3].match = Index(1);
      ++rig.expected.followers_gone_back;
      e.Wait(3 * kHeartbeat);
      e.Expect(server.Stats().follower_silence.count > 0, "Stats: no follower silence");
    }
    e.Wait(trip);
    rig.Check();
  }
  if (voters == 1) FailStorage(e, rig);
}

}  // namespace

void RunRequests(TrialRun& run) {
  RunEpisodes(run, "forwarding", 16, Forwarding);
  RunEpisodes(run, "silent-leader", 6, SilentLeader);
  RunEpisodes(run, "leading", 16, Leading);
  RunEpisodes(run, "replaced-leader", 4, ReplacedLeader);
}

}  // namespace konsul::sim::server_trials
