// How a server gets into a cluster and finds it again. Scripted peers are late, silent, ahead or
// inconsistent; the oracles check what the server writes, when it campaigns, and whom it contacts
// how often.
#include "absl/strings/match.h"
#include "core/server/bootstrap.h"
#include "sim/trials/server/rig.h"

namespace konsul::sim::server_trials {
namespace {

using server::BootstrapView;

constexpr Duration kRound = 200ms;  // between handshakes at an address

Introduction Founder(uint64_t n, uint64_t count) {
  const auto [id, name, address] = MemberOf(n);
  return {id,      ClusterId(), name, address, MembersOf(1, count), static_cast<uint32_t>(count),
          Index(), "dc1"};
}

// Servers agree on the first configuration, unless one of them has a generated defect.
void Agreeing(Episode& e) {
  const uint64_t count = e.Draw(2, 5), defect = e.Note("defect", e.Draw(0, 9));
  const uint64_t odd = e.Draw(2, count), begun = e.OneIn(2) ? e.Draw(2, count) : 0;
  raft::Configuration expected{MembersOf(1, count)};
  expected.cluster = server::ClusterIdOf(expected);
  e.Expect(expected.cluster != server::ClusterIdOf({MembersOf(2, count + 1)}),
           "clusters share an id");
  BootstrapView view(MemberOf(1), static_cast<uint32_t>(count));
  for (uint64_t n = 2; n <= count + (defect == 1); ++n) {
    Introduction peer = Founder(n, count);
    if (n == begun) peer.log_end = Index(1);
    if (n == begun || e.OneIn(4)) peer.cluster = expected.cluster;
    if (n == odd) {
      if (defect == 2) continue;
      if (defect == 3) peer.log_end = Index(2);
      if (defect == 4) peer.view.pop_back();
      if (defect == 5) peer.cluster = kCluster;
      if (defect == 6) peer.view[0].address = MemberOf(9).address;
      if (defect == 6 && n == begun) expected.voters = peer.view;
      if (defect == 7 && n != begun) std::swap(peer.view[0], peer.view[1]);
    }
    view.Add(peer, e.now());
  }
  const ClusterId stored = defect == 8 ? kCluster : e.Pick({ClusterId(), expected.cluster});
  const bool agrees = defect == 0 || defect == 9 || ((defect == 6 || defect == 7) && begun != 0);
  const raft::Configuration got = view.Agreed(stored);
  if (!agrees) expected = {};
  e.Equal(got.voters, expected.voters, "agreed voters");
  e.Equal(got.cluster, expected.cluster, "agreed cluster id");
  e.Expect(absl::StrContains(view.Missing(), defect == 1   ? "start exactly"
                                             : defect == 2 ? "waiting for servers"
                                                           : "know each other"),
           "wrong reason for waiting");
}

// The view holds the founders that were heard lately, one per address, up to a limit.
void Viewing(Episode& e) {
  BootstrapView view(MemberOf(1), 3);
  std::map<uint64_t, std::pair<Introduction, Instant>> heard;
  const bool crowd = e.OneIn(4);
  for (uint64_t step = 0; step < (crowd ? 80 : 30); ++step) {
    const uint64_t n = !crowd ? e.Draw(0, 5) : step < 70 ? step : e.Draw(2, 70);
    Introduction peer = Founder(n, 1);
    if (!crowd || step >= 70) {
      peer.address = MemberOf(crowd ? step + 100 : e.Draw(2, 6)).address;
      peer.view = MembersOf(1, e.Pick({1u, 4u, 7u, 22u}));
      peer.bootstrap_expect = e.Pick({0u, 3u, 3u});
      peer.log_end = Index(e.OneIn(4));
    }
    view.Add(peer, e.now());
    const bool counts = n > 1 && (peer.bootstrap_expect > 0 || peer.log_end > Index());
    if (counts && (heard.contains(n) || heard.size() + 1 < BootstrapView::kMembersMax)) {
      heard[n] = {peer, e.now()};
    }
    if (!crowd) e.Wait(e.Pick<Duration>({0s, 0s, 1ns, 5s, 10s}));
    view.ForgetSilent(e.now());
    std::erase_if(heard, [&](const auto& each) {
      const auto& [said, at] = each.second;
      const bool displaced = counts && said.id != peer.id && said.address == peer.address;
      return said.log_end == Index() && (displaced || at + BootstrapView::kSilenceMax < e.now());
    });
    if (crowd && step < 60) continue;
    std::vector<raft::Member> members = {MemberOf(1)}, hearsay;
    size_t widest = 0;
    bool all_begun = true;
    for (const auto& [id, each] : heard) {
      members.push_back({NodeId(id), each.first.name, each.first.address});
      widest = std::max(widest, each.first.view.size());
    }
    for (uint64_t id = 2; id <= widest && hearsay.size() < BootstrapView::kHeardOfMax; ++id) {
      if (!heard.contains(id)) hearsay.push_back(MemberOf(id));
    }
    for (const uint64_t id : {2u, 3u})
      all_begun &= heard.contains(id) && heard[id].first.log_end > Index();
    e.Equal(view.members(), members, "view");
    e.Equal(view.heard_of(), hearsay, "servers heard of");
    e.Equal(view.AllHaveBootstrapped({MembersOf(1, 3)}), all_begun, "all have bootstrapped");
  }
}

// s1 knows the address of s2, and hears of s3 from it. Nothing listens at the address of s9.
void Founding(Episode& e) {
  Rig rig(e, true);
  const uint64_t count = e.Draw(2, 3), obstacle = e.Note("obstacle", e.Draw(0, 8));
  raft::Configuration first{MembersOf(1, count)};
  first.cluster = server::ClusterIdOf(first);
  rig.options.bootstrap_expect = static_cast<uint32_t>(count);
  rig.options.retry_join = {EndpointOf(2), EndpointOf(9), EndpointOf(1), EndpointOf(2)};
  const Code refusal = e.Pick({Code::kUnavailable, Code::kPermissionDenied});
  rig.peers[9].handshake.Fail(refusal, UINT64_MAX);
  const auto announce = [&](bool begun) {
    for (uint64_t n = 2; n <= count; ++n) {
      rig.peers[n].introduction = Founder(n, count);
      rig.peers[n].introduction.log_end = rig.peers[n].match = Index(begun);
      if (begun) rig.peers[n].introduction.cluster = first.cluster;
    }
  };
  const bool ahead = obstacle == 0, restarted = obstacle == 1;
  announce(ahead);
  rig.responses = {{Code::kUnavailable}};
  if (obstacle == 2 || obstacle == 3) rig.peers[2].introduction.view.pop_back();
  rig.store_cluster.delay = obstacle >= 4 ? 50ms : 0ms;
  if (obstacle == 4) rig.store_cluster.Fail(Code::kDataLoss);
  rig.Start(first, restarted);
  server::Server& server = *rig.server;
  const auto greet = [&](const Introduction& peer) {
    e.Equal(server.OnIntroduction(peer), Code::kOk, "handshake");
  };
  if (obstacle == 2) {  // the views differ for some rounds
    const size_t rounds = e.Pick({1u, 24u, 25u, 51u});
    e.Wait(static_cast<int>(rounds) * kRound - 1ms);
    e.Equal(rig.peers[2].handshakes.size(), rounds, "handshakes with a founder");
    e.Equal(rig.peers[9].handshakes.size(), rounds, "handshakes at a dead address");
    e.Equal(e.Logged("info: waiting for"), rounds / 25, "log lines about waiting");
    e.Equal(e.Logged("warn: injected"), rounds / 25 + (refusal != Code::kUnavailable),
            "warnings about an address");
    e.Equal(server.Introduce().view, MembersOf(1, 2), "announced view");
  } else if (obstacle == 3) {  // one server too many appears once; a foreign one does not count
    Introduction extra = Founder(9, count);
    extra.view = {MemberOf(9)};
    greet(extra);
    Introduction foreign = rig.peers[8].introduction;
    foreign.view = {MemberOf(8)};
    greet(foreign);
    announce(false);
    e.Wait(BootstrapView::kSilenceMax);
  } else if (obstacle >= 4 && obstacle <= 7) {  // something happens while the cluster id is stored
    e.Await([&] { return rig.store_cluster.calls == 1; }, kRound, "the cluster id was not stored");
    if (obstacle == 5) greet(Founder(2, count + 1));
    if (obstacle == 6) {
      rig.Follow(2);
      server.OnRaftMessage(
          {NodeId(2), kSelf, rig.term,
           raft::AppendRequest{.entries = {{Index(1), Term(1), raft::EntryKind::kConfiguration,
                                            raft::MakePayload(first.Encode())}},
                               .to_learner = true}});
    }
    if (obstacle == 7) return;
    e.Wait(50ms);
    if (obstacle == 4) return rig.ExpectFailure(Code::kDataLoss);
    e.Equal(e.Logged("has a log already"), 0, "attempts to bootstrap twice");
  } else if (ahead && count == 3) {  // s1 asks to join until it sees that it is a founder
    e.Wait(50ms);
    greet(rig.peers[3].introduction);
    rig.rpcs.clear();
  }
  if (obstacle == 2 || obstacle == 3 || obstacle == 5) {
    e.Equal(rig.log.last(), 0, "log end before the founders agree");
    announce(false);
  }
  e.Await([&] { return rig.log.last() > Index(); }, 2 * kRound + 50ms, "no bootstrap in time");
  if (!e.run.ok()) return;
  e.Expect(*rig.log.entries[Index(1)].payload == first.Encode(), "wrong first configuration");
  if (!ahead) {
    // The view repeats the first entry, even for a founder that has moved.
    Introduction moved = Founder(2, count);
    moved.address = MemberOf(9).address;
    rig.peers[2].connected = false;
    if (restarted) greet(moved);
    rig.peers[2].connected = true;
    e.Equal(server.Introduce().view, first.voters, "announced first configuration");
    if (obstacle != 6) {
      rig.peers[2].connected = false;
      rig.peers[9].handshakes.clear();
      e.Wait(6 * kRound);
      rig.peers[2].connected = true;
      e.Equal(rig.peers[9].handshakes.size(), 6, "handshakes while founders have no log");
      e.Equal(rig.peers[2].vote_requests, 0, "votes requested before all founders have a log");
    }
    announce(true);
  }
  rig.Elect(ahead || obstacle == 6 ? 3 * kElection : kRound);
  if (!restarted) e.Equal(rig.stored_cluster, first.cluster, "stored cluster id");
  if (obstacle != 6)
    e.Equal(rig.store_cluster.calls,
            restarted       ? 0
            : obstacle == 5 ? 2
                            : 1,
            "writes of the cluster id");
  e.Expect(rig.rpcs.size() <= (ahead && count == 3), "a founder asked to join");
  const size_t handshakes = rig.peers[9].handshakes.size();
  e.Wait(2 * kRound);
  e.Equal(rig.peers[9].handshakes.size(), handshakes, "handshakes after the bootstrap");
}

// s2 and s3 are a cluster. s1 asks s2, or s4, which is missing from the log that s1 gets.
void Joining(Episode& e) {
  Rig rig(e, false);
  const bool by_hand = e.OneIn(3), knows_cluster = !by_hand && e.OneIn(3), moved = e.OneIn(3);
  const uint64_t contact = e.Pick({2u, 4u});
  rig.options.bootstrap_expect = e.Pick({0u, 3u});
  if (knows_cluster) rig.options.cluster = kCluster;
  if (!by_hand) rig.options.retry_join = {EndpointOf(contact), EndpointOf(7), EndpointOf(10)};
  // 10 is another address of s1, and s7 has no cluster.
  rig.peers[10].introduction = Founder(1, 1);
  rig.peers[10].introduction.cluster = rig.options.cluster;
  rig.peers[7].introduction.cluster = ClusterId();
  const uint64_t answer = e.Note("answer", by_hand ? 0 : e.Draw(0, 3));
  const int retries = static_cast<int>(e.Draw(0, 3));
  rig.responses.assign(static_cast<size_t>(retries), {Code::kUnavailable});
  rig.responses.push_back({answer == 0   ? Code::kOk
                           : answer == 1 ? Code::kFailedPrecondition
                                         : Code::kUnavailable});
  rig.Start({}, 0);
  server::Server& server = *rig.server;
  const auto join = [&](const std::string& address) {
    return server.Join(address, e.env.After(10s));
  };
  std::optional<Call> joining;
  if (by_hand) {
    rig.peers[8].handshake.Fail(Code::kUnavailable);
    rig.peers[9].introduction.datacenter = "dc2";
    e.Equal(join("nowhere"), Code::kInvalidArgument, "join at a malformed address");
    e.Equal(join(MemberOf(8).address), Code::kUnavailable, "join at a dead address");
    for (const uint64_t n : {7u, 9u})
      e.Equal(join(MemberOf(n).address), Code::kFailedPrecondition,
              "join of no cluster, or a foreign one");
    if (e.OneIn(3)) {
      e.Wait(5s);
      e.Equal(e.Logged("info: "), 1, "log lines without a cluster");
    }
    joining.emplace(e, [&] { return join(MemberOf(contact).address); });
  }
  e.Wait(90ms);
  e.Equal(rig.rpcs.size(), answer < 2 ? retries + 1 : 5, "join requests");
  e.Equal(e.Logged("warn: scripted"), answer == 1, "warnings about a refusal");
  if (answer == 0 && !by_hand && e.OneIn(2)) {
    rig.peers[contact].handshake.Fail(Code::kUnavailable, 15);
    e.Wait(3s);
    e.Expect(rig.peers[contact].dialled.has_value(), "the contact was dropped before the log came");
    e.Wait(2s);
    e.Equal(e.Logged("waiting for the leader"), 1, "log lines about the missing log");
  } else if (answer == 2) {  // the attempt ends after 5 s, and the other addresses get their turn
    e.Wait(5s - 91ms);
    e.Equal(rig.peers[7].handshakes.size(), 1, "handshakes at the next address");
  }
  if (answer == 3 && e.OneIn(3)) return;
  const size_t later = rig.peers[7].handshakes.size();
  for (const Rpc& rpc : rig.rpcs) {
    e.Equal(rpc.request, "add 1 " + MemberOf(1).address, "join request");
    e.Equal(rpc.to, contact, "receiver of a join request");
  }

  raft::Configuration with_s1{.voters = MembersOf(2, 3), .learners = {MemberOf(1)}};
  if (moved) with_s1.learners[0].address = MemberOf(10).address;
  const bool committed = e.Note("committed", !e.OneIn(3));
  rig.Follow(2);
  rig.Append({MembersOf(2, 3)});
  if (joining) joining->Expect(Code::kOk, 90ms, "join");
  if (joining) e.Equal(join(MemberOf(2).address), Code::kFailedPrecondition, "second join");
  rig.Append(with_s1, committed);
  e.Equal(rig.stored_cluster, knows_cluster ? ClusterId() : kCluster, "stored cluster id");
  e.Equal(server.Introduce().cluster, kCluster, "announced cluster id");
  e.Wait(20ms);
  if (answer == 3) e.Equal(rig.peers[7].handshakes.size(), later, "handshakes after joining");
  rig.rpcs.clear();
  rig.responses = {{Code::kOk}};
  if (!committed) {  // s1 asks again, since nobody else may know of it
    const bool waits = e.OneIn(2);
    rig.responses = {{.delay = waits ? 3s : 0s}};
    for (const uint64_t n : {2u, 3u}) rig.peers[n].handshake.Fail(Code::kUnavailable, n != contact);
    e.Await([&] { return !rig.rpcs.empty(); }, 3s, "an uncommitted member did not ask again");
    if (!e.run.ok()) return;
    e.Within(e.now() - rig.contact, 10 * kRound, 12 * kRound, "wait for the commit");
    if (waits) e.Wait(2900ms);
    rig.responses = {{Code::kOk}};
    rig.Heartbeat(rig.status().last_index);
    e.Wait(kRound + 100ms);
    rig.rpcs.clear();
  }
  e.Wait(3 * kRound);
  // An outdated address is reported to the leader once per round, until it is corrected.
  e.Expect(moved ? rig.rpcs.size() == 3 || rig.rpcs.size() == 4 : rig.rpcs.empty(),
           "wrong number of address updates");
  with_s1.learners = {MemberOf(1)};
  if (moved && e.OneIn(2)) with_s1.learners.clear();
  if (moved && e.OneIn(4)) {
    rig.responses = {{.delay = 1s}};
    return e.Wait(kRound);
  }
  rig.Append(with_s1);
  rig.rpcs.clear();
  e.Wait(3s);
  e.Equal(rig.rpcs.size(), 0, "requests of a settled member");
  e.Equal(rig.peers[contact].dialled.has_value(), contact == 2, "the contact is dialled");
}

// A member that misses another one queries all known addresses, with exponential backoff.
void Searching(Episode& e) {
  Rig rig(e, false);
  rig.options.retry_join = {EndpointOf(7), EndpointOf(8)};
  if (e.OneIn(5)) {  // a removed server neither searches nor asks to join again
    rig.peers[3].connected = false;
    rig.expected.removed = true;
    rig.Start({.voters = MembersOf(2, 3), .retired = {kSelf}});
    e.Wait(3s);
    return e.Equal(rig.peers[7].handshakes.size(), 0, "handshakes of a removed server");
  }
  rig.Start({MembersOf(1, 3)});
  Peer &seed = rig.peers[7], &lost = rig.peers[3];
  Duration pause = 1s;
  bool refused_before = false;
  for (size_t step = 0, warnings = 0; step < 10; ++step) {
    const uint64_t answer = e.Note("answer", e.Draw(0, 6));
    lost.connected = e.OneIn(5);
    lost.handshake.Fail(Code::kUnavailable, UINT64_MAX);
    seed.handshake = {};
    seed.introduction = rig.peers[2].introduction;
    seed.introduction.view = {MemberOf(1),
                              {NodeId(2), "s2", "nowhere"},
                              {NodeId(3), "s3", MemberOf(11).address},
                              MemberOf(5)};
    seed.introduction.address = MemberOf(2).address;
    if (answer == 1) seed.introduction.cluster = ClusterId();
    if (answer == 2) seed.introduction.datacenter = "dc2";
    if (answer == 3 || answer == 4) seed.handshake.Fail(Code::kFailedPrecondition);
    if (answer == 5) seed.handshake.Fail(Code::kUnavailable);
    if (answer == 6 && step > 6) seed.handshake.Fail(Code::kNotFound);
    const bool refuses = seed.handshake.failures > 0 && answer != 5;
    const bool informs = seed.handshake.failures == 0 && answer != 1 && answer != 2;
    rig.peers[8].handshake = {
        .code = Code::kFailedPrecondition, .message = "second refusal", .failures = refuses};
    lost.dialled = EndpointOf(3);
    seed.handshakes.clear();
    e.Wait(pause);
    e.Equal(seed.handshakes.size(), !lost.connected, "searches");
    if (!seed.handshakes.empty())
      e.Equal(e.now() - seed.handshakes[0], 0ns, "time since the search");
    pause = lost.connected ? 1s : std::min<Duration>(2 * pause, 10s);
    if (lost.connected) continue;
    e.Equal(lost.dialled->host, EndpointOf(informs ? 11 : 3).host, "address of the lost member");
    e.Expect(!rig.peers[5].dialled, "a server that is no member is dialled by hearsay");
    warnings += refuses && !refused_before;
    refused_before = refuses;
    e.Equal(e.Logged("warn: injected"), warnings, "warnings about refusals");
    rig.expected.removed |= refuses && answer == 6;
    rig.Check();
  }
  lost.connected = false;
  seed.handshake.delay = 1s;
  e.Wait(pause);
}

}  // namespace

void RunJoining(TrialRun& run) {
  RunEpisodes(run, "agreement", 80, Agreeing);
  RunEpisodes(run, "view", 12, Viewing);
  RunEpisodes(run, "bootstrap", 24, Founding);
  RunEpisodes(run, "join", 20, Joining);
  RunEpisodes(run, "search", 8, Searching);
}

}  // namespace konsul::sim::server_trials
