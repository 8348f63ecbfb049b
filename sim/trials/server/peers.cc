// What a server knows about other servers: generated handshakes, messages and configurations
// against a model of whom it admits and dials; feature levels; and the comparison of state digests.
#include <set>

#include "core/server/known_peers.h"
#include "core/server/node_uuid.h"
#include "sim/trials/server/rig.h"

namespace konsul::sim::server_trials {
namespace {

using server::KnownPeers;

// A configuration of s1 and of some of s2 to s5. Removed servers keep a vote while it is joint.
raft::Configuration DrawConfiguration(Episode& e) {
  raft::Configuration configuration{{MemberOf(1)}};
  for (uint64_t n = 2; n <= 5; ++n) {
    const uint64_t role = e.Draw(0, 5);
    raft::Member member = MemberOf(n);
    if (e.OneIn(6)) member.address = MemberOf(e.Draw(2, 7)).address;
    if (role <= 1) configuration.voters.push_back(member);
    if (role == 2) configuration.outgoing.push_back(member);
    if (role == 2 || role == 3) configuration.retired.push_back(member.id);
  }
  return configuration;
}

// The address book: members are dialled always, others from their first message until they fall
// silent.
void Dialling(Episode& e) {
  KnownPeers peers;
  std::map<NodeId, env::Endpoint> where, configured;
  std::map<NodeId, Instant> seen;
  std::map<NodeId, uint16_t> port;
  std::set<NodeId> dialled, members, removed;
  const auto evict = [&](NodeId id) {
    where.erase(id), configured.erase(id), port.erase(id), removed.erase(id);
  };
  const bool crowd = e.OneIn(6);
  for (uint64_t step = 0; step < (crowd ? 130 : 60); ++step) {
    const uint64_t operation = crowd && step > 20 && !e.OneIn(4) ? 9 : e.Draw(0, 6);
    const NodeId id(operation == 9 ? 200 - step : e.Draw(2, 7));
    if (operation == 0) {
      const raft::Configuration configuration = DrawConfiguration(e);
      for (const NodeId member : std::exchange(members, {})) seen[member] = e.now();
      for (const raft::Member& member : configuration.Members()) {
        const env::Endpoint address = *env::Endpoint::Parse(member.address);
        peers.AddMember(member.id, address, e.now());
        // Only a change of the configured address overrides what the server itself has said.
        if (std::exchange(configured[member.id], address) != address) where[member.id] = address;
        members.insert(member.id);
        dialled.insert(member.id);
      }
      peers.SetConfiguration(configuration, e.now());
      removed.clear();
      for (const NodeId retired : configuration.retired) {
        if (where.contains(retired) && !members.contains(retired)) removed.insert(retired);
      }
    } else if (operation <= 2 || operation == 9) {
      const env::Endpoint address =
          EndpointOf(operation == 9 || e.OneIn(2) ? id.value : e.Draw(2, 7));
      if (operation == 2) dialled.insert(id);
      peers.AddIntroduced(id, address, operation == 2, e.now());
      where[id] = address;
      seen[id] = e.now();
      std::set<std::pair<Instant, NodeId>> idle;
      for (const auto& [other, at] : decltype(where)(where)) {
        if (dialled.contains(other)) continue;
        if (other != id && at == address) evict(other);
        if (where.contains(other)) idle.emplace(seen[other], other);
      }
      if (idle.size() > KnownPeers::kStrangersMax) evict(idle.begin()->second);
    } else if (operation == 3) {
      const bool counts = where.contains(id) && !removed.contains(id);
      if (counts) seen[id] = e.now();
      e.Equal(peers.OnMessage(id, e.now()).has_value(), counts && dialled.insert(id).second,
              "a message starts dialling");
    } else if (operation == 4) {
      const auto value = static_cast<uint16_t>(e.Draw(0, 2));
      peers.NoteGossip(id, value);
      peers.NoteLevel(id, value);
      if (where.contains(id)) port[id] = value;
    } else {
      e.Wait(e.Pick<Duration>({500ms - 1ns, 500ms, 1s}));
      std::vector<NodeId> silent;
      for (const NodeId each : dialled) {
        if (!members.contains(each) && seen[each] + KnownPeers::kNonMemberTimeout <= e.now())
          silent.push_back(each);
      }
      e.Expect(peers.StopDialing(e.now()) == silent, "wrong servers are no longer dialled");
      for (const NodeId each : silent) dialled.erase(each);
    }
    e.Equal(peers.DialsNonMembers(), dialled.size() > members.size(), "non-members are dialled");
    for (NodeId n(2); n <= NodeId(step == 129 ? 200 : 7); ++n) {
      const auto at = peers.AddressOf(n);
      e.Expect(where.contains(n) ? at == where[n] : !at, "wrong address of a server");
      e.Equal(peers.IsMember(n), members.contains(n), "membership");
      e.Equal(peers.LevelOf(n).value_or(9), port.contains(n) ? port[n] : 9, "feature level");
      e.Equal(peers.GossipOf(n).has_value(), port.contains(n) && port[n] > 0, "gossip address");
    }
    const std::string host = EndpointOf(id.value).host;
    e.Equal(peers.IsMemberHost(host),
            std::any_of(members.begin(), members.end(),
                        [&](NodeId n) { return where[n].host == host; }),
            "member's host");
  }
}

// While a member is connected, no other process may speak for it.
void ExpectCopiesRefused(Episode& e, server::Server& server, const Introduction& original) {
  Introduction elsewhere = original, same_address = original;
  elsewhere.address = MemberOf(15).address;
  elsewhere.instance = same_address.instance = e.Draw(1, UINT32_MAX);
  e.Equal(server.OnIntroduction(e.Pick({elsewhere, same_address})), Code::kUnavailable, "copy");
}

void Handshaking(Episode& e) {
  Rig rig(e, false);
  rig.machine.feature_level = rig.options.level_max = e.Draw(0, 2);
  raft::Configuration configuration{.voters = MembersOf(1, 3), .retired = {NodeId(4), NodeId(5)}};
  configuration.voters.push_back({NodeId(9), "s9", "nowhere"});
  configuration.outgoing = {MemberOf(2), MemberOf(4)};
  rig.Start(configuration);
  server::Server& server = *rig.server;
  e.Expect(rig.peers[2].dialled && !rig.peers[9].dialled, "wrong members are dialled");
  std::vector<raft::Member> whereabouts = configuration.Members();
  std::map<NodeId, env::Endpoint> gossip;
  for (int step = 0; step < 16; ++step) {
    const uint64_t n = e.Note("server", e.Draw(1, 7)), defect = e.Note("defect", e.Draw(0, 9));
    Peer& peer = rig.peers[n];
    Introduction said = peer.introduction;
    said.datacenter = defect == 0 ? "dc2" : e.Pick({"dc1", "DC1"});
    if (defect == 1) said.cluster = kCluster + 1;
    if (defect == 2) said.name = "s1";
    said.level_max = defect == 3 ? 0 : rig.machine.feature_level + e.Draw(0, 1);
    if (defect == 4 || defect == 5)
      said.address = defect == 4 ? "nowhere" : MemberOf(n + 7).address;
    if (defect == 6 || defect == 7) said.cluster = ClusterId();
    said.gossip_port = e.Pick<uint16_t>({0, 8301});
    const bool conflicts = defect <= 1 || (n == 1 ? defect == 4 || defect == 5 : defect == 2);
    const bool old = said.level_max < rig.machine.feature_level;
    const Code code = n == 1 && (defect == 4 || defect == 5) ? Code::kAlreadyExists
                      : conflicts || (old && n != 5)         ? Code::kFailedPrecondition
                      : n == 5                               ? Code::kNotFound
                                                             : Code::kOk;
    peer.connected = false;  // it may have moved
    e.Equal(server.OnIntroduction(said), code, "handshake");
    peer.connected = true;
    if (code == Code::kOk && whereabouts[std::min<size_t>(n, 4) - 1].id == said.id && n > 1)
      ExpectCopiesRefused(e, server, said);
    const bool noted = code == Code::kOk && n > 1 && defect != 4, member = n <= 4;
    if (noted && member) {
      whereabouts[n - 1].address = said.address;
      gossip[said.id] = {env::Endpoint::Parse(said.address)->host, said.gossip_port};
      e.Expect(server.IsMember(NodeId(), gossip[said.id].host), "a member's host is unknown");
    }
    if (n > 1) e.Equal(server.IsMember(said.id, ""), member, "membership");
    if (!member) {
      // A server of this cluster is dialled at once, one without a cluster after a Raft message.
      e.Equal(peer.dialled.has_value(), noted && said.cluster == kCluster,
              "dialled after a handshake");
      if (!noted) continue;
      for (uint64_t messages = e.Draw(0, 3); messages > 0; --messages) {
        server.OnRaftMessage({said.id, kSelf, Term(1), raft::VoteReply{}});
        e.Wait(900ms);
        e.Expect(peer.dialled && peer.dialled->ToString() == said.address,
                 "an active server is not dialled");
      }
      const size_t fibers = e.env.scheduler.fiber_count();
      e.Equal(server.OnIntroduction(said), Code::kOk, "second handshake");
      e.Equal(e.env.scheduler.fiber_count(), fibers, "fibers after a second handshake");
      if (e.OneIn(16)) return;
      e.Wait(2s);
      e.Expect(!peer.dialled, "a silent server that is no member is still dialled");
    }
    rig.peers[3].connected = e.OneIn(2);
    std::map<NodeId, env::Endpoint> reachable = gossip;
    std::erase_if(reachable, [&](const auto& each) {
      return each.second.port == 0 || !rig.peers[each.first.value].connected;
    });
    e.Expect(server.GossipOfPeers() == reachable, "wrong gossip addresses");
    rig.peers[3].connected = true;
    e.Equal(server.Introduce().view, whereabouts, "announced addresses");
  }
  // A removed server is dialled long enough to learn of its removal.
  rig.peers[2].introduction.level_max = rig.machine.feature_level;
  rig.Follow(2);
  const size_t fibers = e.env.scheduler.fiber_count();
  configuration.outgoing.clear();
  configuration.voters[0].address = MemberOf(14).address;
  rig.Append(configuration);
  e.Equal(server.Introduce().view[0].address, MemberOf(1).address, "own announced address");
  e.Wait(1s - 1ns);
  e.Expect(rig.peers[4].dialled.has_value(), "a removed server was dropped early");
  e.Wait(1ns);
  e.Expect(!rig.peers[4].dialled, "a removed server is still dialled");
  rig.Append(configuration);
  e.Equal(e.env.scheduler.fiber_count(), fibers, "fibers once only members are dialled");
}

// The leader raises the level to the highest that all members are known to support.
void Levelling(Episode& e) {
  Rig rig(e, true);
  std::array<uint64_t, 4> levels = {0, rig.options.level_max = e.Draw(1, 3), 0, 0};
  rig.Start({MembersOf(1, 3)});
  server::Server& server = *rig.server;
  rig.Elect();
  const size_t fibers = e.env.scheduler.fiber_count();
  uint64_t level = 0;
  for (int step = 0; step < 8; ++step) {
    for (const uint64_t n : {2u, 3u}) {
      rig.peers[n].connected = !e.OneIn(5);
      rig.peers[n].introduction.level_max = levels[n] =
          e.Draw(level, std::min<uint64_t>(4, level + 2));
      e.Equal(server.OnIntroduction(rig.peers[n].introduction), Code::kOk, "handshake");
    }
    for (uint64_t wanted = 1; wanted <= 4; ++wanted) {
      std::vector<std::string> below;
      for (const uint64_t n : {1u, 2u, 3u}) {
        if (levels[n] < wanted || !rig.peers[n].connected) below.push_back(MemberOf(n).name);
      }
      e.Expect(server.ServersBelow(wanted) == below, "wrong servers below a level");
      if (below.empty()) level = std::max(level, wanted);
    }
    e.Wait(200ms);
    e.Equal(rig.machine.feature_level, level, "feature level");
    rig.Check();
  }
  e.Wait(200ms);
  e.Equal(e.env.scheduler.fiber_count(), fibers - (level == levels[1]), "fibers at the last level");
  // A server below the cluster's level takes no part in consensus.
  rig.peers[2].introduction.level_max = 9;
  e.Equal(server.OnIntroduction(rig.peers[2].introduction), Code::kOk, "handshake");
  rig.machine.feature_level = std::max(levels[1], levels[3] + 1);
  const uint64_t messages = rig.peers[3].messages;
  server.OnRaftMessage({NodeId(3), kSelf, rig.status().term + 1, raft::AppendReply{}});
  e.Equal(rig.status().leader, kSelf, "leader after a message of an outdated server");
  rig.Write(1);
  e.Equal(rig.peers[3].messages, messages, "messages to an outdated server");
}

// Every 5 s the server compares its digest with the voters'. It has diverged once a verified
// majority has differed four times in a row.
void Comparing(Episode& e) {
  enum Report {
    kSame,
    kVerified,
    kDifferent,
    kOffline,
    kError,
    kOtherId,
    kNoDigest,
    kEvicted,
    kAhead,
    kFarAhead
  };
  Rig rig(e, false);
  const uint64_t count = e.Pick({3u, 5u}),
                 usual = e.Pick({kSame, kVerified, kVerified, kDifferent});
  raft::Configuration configuration{MembersOf(1, count)};
  if (count == 5) configuration.voters[4].address = e.Pick({"nowhere", "10.0.0.5:8300"});
  rig.Start(configuration, 3);
  rig.machine.evicted = Index(2);
  Instant due = e.env.After(5s);
  rig.Follow(2);
  Call divergence(e, [&] { return rig.server->WaitForDivergence(); });
  for (uint64_t round = 0, streak = 0, lines = 0; round < 8 && streak < 4; ++round) {
    uint64_t same = 1, different = 0, verified = 0;
    Duration takes{};
    for (uint64_t n = 2; n <= count && configuration.voters[n - 1].address != "nowhere"; ++n) {
      const uint64_t report = e.OneIn(3) ? e.Draw(kSame, n == 2 ? kFarAhead : kEvicted) : usual;
      Introduction& said = rig.peers[n].introduction;
      rig.peers[n].connected = report != kOffline;
      rig.peers[n].handshake.Fail(Code::kUnavailable, report == kError ? UINT64_MAX : 0);
      said.id = NodeId(report == kOtherId ? 8 : n);
      said.applied = report == kNoDigest  ? Index()
                     : report == kEvicted ? Index(2)
                                          : rig.machine.at + (report >= kAhead);
      said.digest = {said.applied.value, report == kSame ? rig.machine.salt : 0};
      said.verified = report != kDifferent;
      if (report >= kAhead) takes = report == kAhead ? 100ms : 2500ms;
      same += report == kSame;
      verified += report == kVerified || report == kAhead;
      different += report == kVerified || report == kAhead || report == kDifferent;
    }
    e.WaitUntil(due - 1ns);
    rig.Check();
    if (takes > 0ms && e.OneIn(8)) return e.Wait(1ms);
    if (takes == 100ms) {
      e.Wait(60ms);
      rig.Append(1);
    }
    e.WaitUntil(due + takes);
    due = e.env.After(5s);
    lines += different - std::min(different, rig.expected.digest_mismatches);
    rig.expected.digest_mismatches = different;
    streak = 2 * verified > count ? streak + 1 : 0;
    rig.Check();
    e.Equal(rig.server->Introduce().verified, 2 * same > count, "the state counts as verified");
    e.Equal(divergence.done, streak == 4, "divergence");
    e.Equal(e.Logged("error: state digests differ"), lines, "log lines about new mismatches");
  }
}

// Ids survive their text forms, and text with one generated defect is rejected.
void ParsingIds(Episode& e) {
  for (int i = 0; i < 200; ++i) {
    const NodeId id(e.run.random().Next() >> e.Pick({0, 0, 8}));
    const bool uuid = e.OneIn(2);
    std::string text = uuid ? server::NodeUuid(id) : ToHex(id.value);
    const uint64_t defect = e.Draw(0, 5), at = e.Pick({e.Draw(0, text.size() - 1), 0ul, 8ul, 13ul});
    if (defect == 0) text[at] = text[at] == '-' ? 'a' : e.Pick({'g', ' ', '+'});
    if (defect == 1) text.erase(at, 1);
    if (defect == 2) text.insert(at, "0");
    if (defect == 3) text.erase(0, e.Draw(1, 15));
    const std::optional<NodeId> parsed = server::ParseNodeId(text);
    e.Expect(defect > 3 ? parsed == id : !parsed, "an id was misread");
    e.Equal(server::IsNodeUuid(text), defect > 3 && uuid, "the text is a server's UUID");
  }
}

}  // namespace

void RunPeers(TrialRun& run) {
  RunEpisodes(run, "dialling", 24, Dialling);
  RunEpisodes(run, "handshakes", 12, Handshaking);
  RunEpisodes(run, "levels", 6, Levelling);
  RunEpisodes(run, "digests", 12, Comparing);
  RunEpisodes(run, "ids", 1, ParsingIds);
}

}  // namespace konsul::sim::server_trials
