#include "core/catalog/registrar.h"

#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/catalog/alive.h"
#include "core/catalog/reader.h"
#include "core/record/codec.h"
#include "core/server/node_uuid.h"
#include "core/session/session.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"
#include "tests/support/core/gossip/fake_pool.h"
#include "tests/support/core/server/parts.h"

namespace konsul::features {
namespace {

using namespace konsul::server;  // NOLINT: a server is what this is on

// A leader with real tables: what it proposes is applied at once.
class RegistrarTest : public PartsTest, public Consensus, public Operator {
 protected:
  RegistrarTest() { Member(1, "n1", "10.0.0.1:8300"); }
  ~RegistrarTest() override { Stop(); }

  absl::StatusOr<std::string> Execute(std::string command, Instant) override {
    ++proposals_;
    return world_.ApplyBytes(command);
  }
  absl::StatusOr<ReadPoint> ReadBarrier(Consistency, Instant) override {
    if (lags_behind_) return absl::UnavailableError("Not ready to serve reads");
    return ReadPoint();
  }
  std::string LeaderAddress() const override { return ""; }
  std::vector<std::string> PeerAddresses() const override { return {}; }

  absl::StatusOr<Membership> Members(bool, Instant) override { return members_; }
  absl::Status TransferLeadership(NodeId, Instant) override { return absl::OkStatus(); }
  absl::Status AddServer(const raft::Member&, Instant) override { return absl::OkStatus(); }
  absl::Status RemoveServer(NodeId, Instant) override { return absl::OkStatus(); }
  absl::Status Leave(bool, Instant) override { return absl::OkStatus(); }
  absl::StatusOr<Index> TakeSnapshot(Instant) override { return Index(1); }
  absl::StatusOr<std::unique_ptr<SnapshotFile>> OpenSnapshot(Instant) override {
    return absl::UnimplementedError("");
  }
  absl::StatusOr<std::unique_ptr<SnapshotSpool>> SpoolSnapshot() override {
    return absl::UnimplementedError("");
  }
  absl::Status SweepSnapshots() override { return absl::OkStatus(); }
  absl::Status Join(const std::string&, Instant) override { return absl::OkStatus(); }
  ServerStats Stats() const override {
    ServerStats stats;
    stats.role = leads_ ? raft::Role::kLeader : raft::Role::kFollower;
    stats.last_contact = leads_ || hears_leader_ ? Duration(0) : clock.now - cut_off_since_;
    stats.leaderships = leaderships_;
    return stats;
  }
  void Lead() {
    leads_ = true;
    ++leaderships_;
  }
  void Follow() {
    leads_ = false;
    hears_leader_ = true;
  }
  void LoseLeader() {
    leads_ = hears_leader_ = false;
    cut_off_since_ = clock.now;
  }

  void Member(uint64_t id, std::string name, std::string address) {
    Peer peer;
    peer.member = {NodeId(id), std::move(name), std::move(address)};
    members_.peers.push_back(std::move(peer));
  }
  // For ten looks, or more; how many commands that took.
  int Look(std::string version = "1.2.3", int looks = 10) {
    const int before = proposals_;
    Start(std::move(version));
    GoOn(looks);
    Stop();
    return proposals_ - before;
  }
  void Start(std::string version = "1.2.3") {
    registrar_.reset();  // it follows the old index
    watches_ = std::make_unique<state::WatchIndex>(scheduler);
    world_.machine().PublishTo(*watches_);
    registrar_ = std::make_unique<catalog::Registrar>(
        catalog::Registrar::World{clock, scheduler, logger_, *this, *this, world_.store(),
                                  *watches_},
        "dc1", std::move(version));
    if (pool_ != nullptr) registrar_->Follow(*pool_, kReap, shared_ids_max_);
    group_ = std::make_unique<fiber::Group>(scheduler);
    group_->Spawn("registrar", [&] { registrar_->Run(); });
  }
  void GoOn(int looks) {
    for (int i = 0; i < looks; ++i) Run(clock.now + catalog::Registrar::kInterval);
  }
  void Stop() {
    if (group_ == nullptr) return;
    group_->Cancel();
    Run(clock.now);
    group_.reset();
    world_.Reopen();  // it tells nobody
  }
  std::string Register(const std::string& name, const std::string& id, const std::string& alive) {
    return world_.Say(
        catalog::Register{.node = {.id = id, .name = name, .address = "1.1.1.1"},
                          .checks = {{.node = name, .id = "serfHealth", .status = alive}}});
  }
  // "NAME LAST DIGIT OF ID; ..."
  std::string Nodes() {
    const auto txn = world_.store().Read();
    return absl::StrJoin(state::ListRows<catalog::Node>(*txn)->rows, "; ",
                         [](std::string* out, const catalog::Node& node) {
                           const auto id = server::ParseNodeId(node.id);
                           absl::StrAppend(out, node.name, " ", id ? absl::StrCat(id->value) : "-");
                         });
  }
  // "NAME=VALUE ..." of the tagged addresses and of the meta of n1.
  std::string Told() {
    const auto txn = world_.store().Read();
    const auto node = *catalog::FindNode(*txn, "n1");
    const auto show = [](const record::Texts& pairs) {
      return absl::StrJoin(pairs, " ", absl::PairFormatter("="));
    };
    return node ? absl::StrCat(show(node->tagged_addresses), "; ", show(node->meta)) : "";
  }

  class Quiet final : public Logger {
    bool Enabled(LogLevel) const override { return false; }
    void Write(LogLevel, absl::string_view, absl::string_view,
               absl::Span<const LogField>) override {}
  };

  static constexpr Duration kReap = 10min;

  Quiet logger_;
  features::MachineWorld world_;
  std::unique_ptr<gossip::testing::FakePool> pool_;  // null: no gossip
  size_t shared_ids_max_ = catalog::Agents::kSharedIdsMax;
  Membership members_;
  bool leads_ = true, hears_leader_ = true, lags_behind_ = false;
  uint64_t leaderships_ = 1;
  Instant cut_off_since_ = Instant::Past();
  int proposals_ = 0;
  std::unique_ptr<state::WatchIndex> watches_;
  std::unique_ptr<catalog::Registrar> registrar_;
  std::unique_ptr<fiber::Group> group_;
};

TEST_F(RegistrarTest, TellsWhatConsulsServersTell) {
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(Told(),
            "lan=10.0.0.1 lan_ipv4=10.0.0.1 wan=10.0.0.1 wan_ipv4=10.0.0.1; "
            "consul-network-segment= consul-version=1.2.3");
  const auto service = *catalog::FindService(*world_.store().Read(), "n1", "consul");
  ASSERT_TRUE(service.has_value());
  EXPECT_EQ(service->port, 8300u);
  EXPECT_EQ(Look(), 0) << "it is right";
  EXPECT_EQ(Look("1.2.4"), 1);
  EXPECT_EQ(Look("1.2.4"), 0);
  members_.peers[0].member.address = "[fd00::1]:8300";
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(Told(),
            "lan=fd00::1 lan_ipv6=fd00::1 wan=fd00::1 wan_ipv6=fd00::1; "
            "consul-network-segment= consul-version=1.2.3");
  // Its agent says where other datacenters reach it.
  catalog::Node node = **catalog::FindNode(*world_.store().Read(), "n1");
  node.tagged_addresses = catalog::AddressesOf("fd00::1", "198.18.0.1");
  world_.Apply(catalog::Register{.node = node});
  EXPECT_EQ(Look(), 0);
  members_.peers[0].member.address = "10.0.0.2:8300";
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(Told(),
            "lan=10.0.0.2 lan_ipv4=10.0.0.2 wan=198.18.0.1 wan_ipv4=198.18.0.1; "
            "consul-network-segment= consul-version=1.2.3");
}

TEST_F(RegistrarTest, BringsARegistrationOfBeforeUpToDateAndItsSessionsLive) {
  world_.Apply(catalog::Register{
      .node = {.id = NodeUuid(NodeId(1)), .name = "n1", .address = "10.0.0.1", .datacenter = "dc1"},
      .checks = {{.node = "n1", .id = "serfHealth", .status = "passing"}}});
  const std::string id = SessionId('1');
  ASSERT_TRUE(
      world_.Apply(session::Create{{.id = id, .node = "n1", .checks = {"serfHealth"}}}).success);
  EXPECT_EQ(Look(), 1);
  EXPECT_NE(Told(), "; ");
  EXPECT_EQ(world_.Rows(state::Table::kSessions), 1u);
}

TEST_F(RegistrarTest, AServerGetsItsNameAndItsIdBackFromWhoeverTookThem) {
  const std::string own = NodeUuid(NodeId(1));
  const std::string other = "aaaaaaaa-0000-0000-0000-000000000009";
  EXPECT_EQ(Register("n1", other, "passing"), "ok");
  Look();
  EXPECT_EQ(Nodes(), "n1 1") << "another node that is said to be alive";
  EXPECT_EQ(Register("x", own, "passing"), "ok");
  EXPECT_EQ(Nodes(), "x 1");
  Look();
  EXPECT_EQ(Nodes(), "n1 1");
  EXPECT_EQ(Register("n1", "", "passing"), "ok");
  EXPECT_EQ(Register("x", own, "passing"), "ok");
  EXPECT_EQ(Nodes(), "n1 -; x 1");
  Look();
  EXPECT_EQ(Nodes(), "n1 1");
  EXPECT_EQ(Look(), 0);
}

TEST_F(RegistrarTest, AServerInThePlaceOfOneThatLeftIsAnotherNode) {
  Look();
  members_.peers.clear();
  Member(2, "n1", "10.0.0.2:8300");
  EXPECT_EQ(Look(), 2);
  EXPECT_EQ(Nodes(), "n1 2");
}

TEST_F(RegistrarTest, ANewLeaderWritesNothingBeforeItKnowsWhatOthersHaveWritten) {
  Start();
  GoOn(2);
  Follow();
  GoOn(2);
  Register("gone", NodeUuid(NodeId(7)), "passing");
  world_.Say(catalog::Register{.node = {.name = "gone"},
                               .skip_node = true,
                               .services = {{.node = "gone", .id = "consul", .name = "consul"}}});
  lags_behind_ = true;
  Lead();
  GoOn(5);
  EXPECT_EQ(Nodes(), "gone 7; n1 1") << "it may be there again";
  lags_behind_ = false;
  GoOn(2);
  EXPECT_EQ(Nodes(), "n1 1");
  Stop();
}

TEST_F(RegistrarTest, RemovesServersThatLeftAndNobodyElse) {
  const std::string kept[] = {"", "00000000-0000-0000-0000-000000000001",
                              "00000000-0000-0001-8000-000000000000"};
  for (size_t i = 0; i < std::size(kept); ++i) {
    EXPECT_EQ(Register(absl::StrCat("x", i), kept[i], "critical"), "ok");
  }
  EXPECT_EQ(Register("left", NodeUuid(NodeId(7)), "passing"), "ok");
  EXPECT_EQ(world_.Say(catalog::Register{
                .node = {.name = "left"},
                .skip_node = true,
                .services = {{.node = "left", .id = "consul", .name = "consul"}}}),
            "ok");
  EXPECT_EQ(Look(), 2);
  EXPECT_EQ(Nodes(), "n1 1; x0 -; x1 -; x2 -");
}

TEST_F(RegistrarTest, TwoOfOneNameDoNotTakeTurns) {
  Member(2, "N1", "10.0.0.2:8300");
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(Nodes(), "n1 1");
  EXPECT_EQ(Look(), 0);
}

// Agents that are no servers: gossip tells of them.
class AgentsTest : public RegistrarTest {
 protected:
  AgentsTest() {
    gossip::Profile self = Agent("n1", 1);
    self.role = gossip::kServerRole;
    pool_ = std::make_unique<gossip::testing::FakePool>(std::move(self), clock.now);
    Look();
  }

  static gossip::Profile Agent(const std::string& name, uint64_t id) {
    gossip::Profile profile;
    profile.name = name;
    profile.id = NodeUuid(NodeId(id));
    profile.address = {absl::StrCat("10.0.1.", id), 8301};
    profile.role = gossip::kClientRole;
    return profile;
  }
  void Say(gossip::State state, const std::string& name, uint64_t id) {
    pool_->SetTime(clock.now);
    pool_->Say(state, Agent(name, id));
  }
  // As long as this server leads without a break.
  int LookFor(Duration time) {
    return Look("1.2.3", static_cast<int>(time / catalog::Registrar::kInterval) + 1);
  }
  // With the same registrar.
  void GoOnFor(Duration time) { GoOn(static_cast<int>(time / catalog::Registrar::kInterval)); }
  std::string StatusOf(const std::string& node) {
    const auto check = *catalog::FindCheck(*world_.store().Read(), node, "serfHealth");
    return check ? check->status : "none";
  }

  static constexpr Duration kTrusted = catalog::Agents::kGrace + 2s;
};

TEST_F(AgentsTest, AMemberIsANodeThatIsAlive) {
  Say(gossip::State::kAlive, "a", 10);
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(Nodes(), "a 10; n1 1");
  EXPECT_EQ(StatusOf("a"), "passing");
  const auto node = *catalog::FindNode(*world_.store().Read(), "a");
  EXPECT_EQ(node->address, "10.0.1.10");
  EXPECT_EQ(node->tagged_addresses.at("lan"), "10.0.1.10");
  EXPECT_EQ(Look(), 0);
}

TEST_F(AgentsTest, WhoeverIsCalledAServerByClientsIsNone) {
  Say(gossip::State::kAlive, "a", 10);
  Look();
  world_.Say(catalog::Register{.node = {.name = "a"},
                               .skip_node = true,
                               .services = {{.node = "a", .id = "consul", .name = "consul"},
                                            {.node = "a", .id = "web", .name = "web"}}});
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(Nodes(), "a 10; n1 1");
  EXPECT_TRUE(catalog::FindService(*world_.store().Read(), "a", "web")->has_value());
}

TEST_F(AgentsTest, WhoHasFailedIsCriticalAndWhoIsBackIsNot) {
  Say(gossip::State::kAlive, "a", 10);
  Look();
  Say(gossip::State::kFailed, "a", 10);
  EXPECT_EQ(Look(), 0) << "a new leader may have been cut off itself";
  EXPECT_EQ(LookFor(kTrusted), 1);
  EXPECT_EQ(StatusOf("a"), "critical");
  Say(gossip::State::kAlive, "a", 10);
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ(StatusOf("a"), "passing");
}

TEST_F(AgentsTest, WhoHasLeftIsRemovedAtOnceAndWhoHasFailedMuchLater) {
  Say(gossip::State::kAlive, "left", 10);
  Say(gossip::State::kAlive, "failed", 11);
  Look();
  Say(gossip::State::kLeft, "left", 10);
  Say(gossip::State::kFailed, "failed", 11);
  EXPECT_EQ(LookFor(kTrusted), 2);
  EXPECT_EQ(Nodes(), "failed 11; n1 1");
  LookFor(kReap - 2 * kTrusted);
  EXPECT_EQ(Nodes(), "failed 11; n1 1");
  LookFor(2 * kTrusted);
  EXPECT_EQ(Nodes(), "n1 1");
}

TEST_F(AgentsTest, AServerThatHasFailedHasLeftOnceItIsNoMemberOfTheCluster) {
  Member(2, "n2", "10.0.0.2:8300");
  gossip::Profile server = Agent("n2", 2);
  server.role = gossip::kServerRole;
  pool_->Say(gossip::State::kAlive, server);
  pool_->Say(gossip::State::kFailed, server);
  LookFor(kTrusted);
  EXPECT_EQ(pool_->gossip().Find("n2")->state, gossip::State::kFailed);
  members_.peers.pop_back();
  Look();
  EXPECT_EQ(pool_->gossip().Find("n2")->state, gossip::State::kLeft);
  EXPECT_EQ(Nodes(), "n1 1");
}

TEST_F(AgentsTest, WhomNobodyRemembersGetsTheTimeToComeBack) {
  EXPECT_EQ(Register("a", NodeUuid(NodeId(10)), "passing"), "ok");
  LookFor(kTrusted);
  EXPECT_EQ(StatusOf("a"), "passing");
  LookFor(kTrusted + catalog::Agents::kReunion);
  EXPECT_EQ(StatusOf("a"), "critical");
  EXPECT_EQ(Nodes(), "a 10; n1 1");
  LookFor(kReap + kTrusted);
  EXPECT_EQ(Nodes(), "n1 1");
}

TEST_F(AgentsTest, AnUnknownAgentWithoutAnIdGetsTheSameTime) {
  clock.now = clock.now + 2 * kReap;
  EXPECT_EQ(world_.Say(catalog::Register{.node = {.name = "a"},
                                         .checks = {catalog::AliveCheck("a", true)}}),
            "ok");
  LookFor(kTrusted);
  EXPECT_EQ(StatusOf("a"), "passing");
  LookFor(kTrusted + catalog::Agents::kReunion);
  EXPECT_EQ(StatusOf("a"), "critical");
}

TEST_F(AgentsTest, AnAgentWithAnEmptyDiskReplacesItself) {
  Say(gossip::State::kAlive, "a", 10);
  Look();
  Say(gossip::State::kFailed, "a", 10);
  Say(gossip::State::kAlive, "a", 11);
  EXPECT_EQ(LookFor(kTrusted), 0);
  EXPECT_EQ(LookFor(catalog::Agents::kReplacement + kTrusted), 2);
  EXPECT_EQ(Nodes(), "a 11; n1 1");
}

TEST_F(AgentsTest, AnElectionDoesNotBeginTheWaitForAReplacementAnew) {
  Say(gossip::State::kAlive, "a", 10);
  Look();
  Say(gossip::State::kFailed, "a", 10);
  Say(gossip::State::kAlive, "a", 11);
  Start();
  for (int i = 0; i < 4; ++i) {
    EXPECT_EQ(Nodes(), "a 10; n1 1") << i;
    GoOnFor(7s);
    LoseLeader();
    GoOnFor(1s);
    Lead();
  }
  GoOnFor(2s);
  EXPECT_EQ(Nodes(), "a 11; n1 1");
  Stop();
}

TEST_F(AgentsTest, ANewLeaderKnowsWhatItHasSeenAsAFollower) {
  Say(gossip::State::kAlive, "a", 10);
  Say(gossip::State::kAlive, "b", 12);
  Look();
  Say(gossip::State::kFailed, "a", 10);
  Say(gossip::State::kAlive, "a", 11);
  Say(gossip::State::kFailed, "b", 12);
  Follow();
  Start();
  const int before = proposals_;
  GoOnFor(kTrusted + catalog::Agents::kReplacement);
  EXPECT_EQ(proposals_, before) << "that is for the leader to do";
  Lead();
  GoOnFor(3s);
  EXPECT_EQ(Nodes(), "a 11; b 12; n1 1");
  EXPECT_EQ(StatusOf("b"), "critical");
  Stop();
}

TEST_F(AgentsTest, WhoWasCutOffTakesNothingAwayAtFirst) {
  Say(gossip::State::kAlive, "a", 10);
  Start();
  GoOnFor(kTrusted);
  LoseLeader();
  GoOnFor(catalog::Agents::kBreakMax + 1s);
  Say(gossip::State::kFailed, "a", 10);
  Lead();
  GoOnFor(catalog::Agents::kGrace - 1s);
  EXPECT_EQ(StatusOf("a"), "passing");
  GoOnFor(3s);
  EXPECT_EQ(StatusOf("a"), "critical");
  Stop();
}

TEST_F(AgentsTest, WhosePredecessorIsDeadNeedNotWait) {
  Say(gossip::State::kAlive, "a", 10);
  Look();
  Say(gossip::State::kFailed, "a", 10);
  EXPECT_EQ(LookFor(kTrusted), 1);
  Say(gossip::State::kAlive, "a", 11);
  EXPECT_EQ(LookFor(kTrusted), 2);
  EXPECT_EQ(Nodes(), "a 11; n1 1");
}

TEST_F(AgentsTest, WhatWasRegisteredByHandStays) {
  const std::string other = "aaaaaaaa-0000-0000-0000-000000000009";
  EXPECT_EQ(Register("a", other, "critical"), "ok");
  EXPECT_EQ(Register("b", "", "passing"), "ok");
  Say(gossip::State::kAlive, "a", 10);
  EXPECT_EQ(LookFor(kReap + kTrusted), 0);
  EXPECT_EQ(Nodes(), "a -; b -; n1 1");
}

TEST_F(AgentsTest, WhoHasChosenItsIdIsTreatedAsAnyOther) {
  gossip::Profile agent = Agent("a", 10);
  agent.id = "aaaaaaaa-0000-0000-0000-000000000009";
  pool_->Say(gossip::State::kAlive, agent);
  EXPECT_EQ(Look(), 1);
  EXPECT_EQ((*catalog::FindNode(*world_.store().Read(), "a"))->id, agent.id);
  EXPECT_EQ(Look(), 0);
  pool_->SetTime(clock.now);
  pool_->Say(gossip::State::kFailed, agent);
  EXPECT_EQ(LookFor(kTrusted), 1);
  EXPECT_EQ(StatusOf("a"), "critical");
  // Its successor has chosen none.
  Say(gossip::State::kAlive, "a", 11);
  EXPECT_EQ(LookFor(kTrusted), 2);
  EXPECT_EQ(Nodes(), "a 11; n1 1");
}

TEST_F(AgentsTest, AnIdStaysWithTheFirstOfTwoThatHaveIt) {
  Say(gossip::State::kAlive, "a", 10);
  Look();
  gossip::Profile other = Agent("b", 10);
  pool_->Say(gossip::State::kAlive, other);
  // Not even that of a server.
  other.name = "c";
  other.id = NodeUuid(NodeId(1));
  pool_->Say(gossip::State::kAlive, other);
  EXPECT_EQ(LookFor(kTrusted), 0);
  EXPECT_EQ(Nodes(), "a 10; n1 1");
  Say(gossip::State::kLeft, "a", 10);
  LookFor(kTrusted);
  EXPECT_EQ(Nodes(), "b 10; n1 1");
}

TEST_F(AgentsTest, BeyondTheLimitOfSharedIdsACopyWaitsOnlyWhileTheHolderIsUp) {
  shared_ids_max_ = 1;
  Say(gossip::State::kAlive, "a", 10);
  Say(gossip::State::kAlive, "b", 11);
  Start();
  GoOnFor(kTrusted);
  Say(gossip::State::kAlive, "copy-of-a", 10);
  GoOnFor(2s);
  Say(gossip::State::kAlive, "copy-of-b", 11);
  GoOnFor(2 * catalog::Agents::kRename);
  EXPECT_EQ(Nodes(), "a 10; b 11; n1 1");
  Say(gossip::State::kFailed, "a", 10);
  Say(gossip::State::kFailed, "b", 11);
  GoOnFor(5s);
  EXPECT_EQ(Nodes(), "a 10; copy-of-b 11; n1 1");
  Stop();
}

TEST_F(AgentsTest, ServersAreThoseOfTheCluster) {
  gossip::Profile other = Agent("n9", 9);
  other.role = gossip::kServerRole;
  pool_->Say(gossip::State::kAlive, other);
  EXPECT_EQ(LookFor(kTrusted), 0);
  EXPECT_EQ(Nodes(), "n1 1");
}

TEST_F(AgentsTest, OnlyThoseAreLookedAtOfWhichThereIsSomethingNew) {
  constexpr uint64_t kAgents = 300;
  for (uint64_t i = 0; i < kAgents; ++i) Say(gossip::State::kAlive, absl::StrCat("a", i), 10 + i);
  Start();
  const auto rows_read_in = [&](Duration time) {
    const uint64_t before = world_.store().rows_read();
    GoOn(static_cast<int>(time / catalog::Registrar::kInterval));
    return world_.store().rows_read() - before;
  };
  rows_read_in(kTrusted);
  ASSERT_EQ(world_.Rows(state::Table::kNodes), kAgents + 1);
  const uint64_t idle = rows_read_in(10s);
  EXPECT_LT(idle, kAgents) << "of servers alone";
  Say(gossip::State::kFailed, "a7", 17);
  EXPECT_LT(rows_read_in(10s), idle + kAgents);
  EXPECT_EQ(StatusOf("a7"), "critical");
  Say(gossip::State::kAlive, "a7", 17);
  rows_read_in(2s);
  EXPECT_EQ(Register("a7", NodeUuid(NodeId(17)), "critical"), "ok");
  world_.Apply(catalog::Deregister{"a8"});
  rows_read_in(2s);
  EXPECT_EQ(StatusOf("a7"), "passing") << "the catalog was changed by somebody else";
  EXPECT_EQ(StatusOf("a8"), "passing");
  Stop();
}

}  // namespace
}  // namespace konsul::features
