// Clones, rollbacks and black holes in experiment files, and the budget rule of the first two.
#include <string>

#include "chaos/director.h"
#include "chaos/expand.h"
#include "chaos/write.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/chaos/files.h"

namespace konsul::chaos::files {
namespace {

using ::testing::HasSubstr;

std::string Restart(const char* at, const char* nodes, const char* more = "") {
  return absl::StrCat("{name: restart-", at, ", at: ", at, ", type: PodChaos, restart: {after: 1s",
                      more, "}, podChaos: {action: pod-kill, mode: all, selector: {nodes: [", nodes,
                      "]}}},");
}

std::string RollBack(const char* at, const char* nodes) {
  return Restart(at, nodes, ", rollback: 3s");
}

std::string Clone(const char* at, const char* nodes) {
  return absl::StrCat("{name: clone-", at, ", at: ", at,
                      ", type: ProcessChaos, processChaos: {action: clone, duration: 5s, "
                      "mode: all, selector: {nodes: [",
                      nodes, "]}}},");
}

std::string Hole(const char* at, const char* link, const char* more = "") {
  return absl::StrCat("{name: hole, at: ", at, ", type: NetworkChaos, mtu: 600, links: [", link,
                      "]", more,
                      ", networkChaos: {action: black-hole, duration: 1s, mode: one, "
                      "selector: {nodes: [c1]}}},");
}

std::string Unlimited(const std::string& faults, const char* dc = "servers: 3, agents: 2") {
  return File("sim", "safety: {blastRadius: {allowQuorumLoss: true}}, faults: [" + faults + "]",
              dc);
}

std::string Admitted(const std::string& faults) {
  return Begins(Good(Unlimited(faults)).experiment);
}

TEST(StaleServers, ARollbackExcludesFaultsOfThePeers) {
  EXPECT_EQ(Admitted(RollBack("1s", "n1") + Restart("1.5s", "n2") + Restart("3s", "n2")),
            "1s rollback n1 for 1s; 1.5s skipped n2; 3s kill n2 for 1s; ");
  EXPECT_EQ(Admitted(Restart("1s", "n2") + RollBack("1.5s", "n1")),
            "1s kill n2 for 1s; 1.5s skipped n1; ");
  EXPECT_EQ(Admitted(RollBack("1s", "n1, n2")), "1s skipped n1,n2; ");
  EXPECT_EQ(Admitted(Hole("1s", "n2->n3") + RollBack("1.5s", "n1")),
            "1s black-hole c1 for 1s; 1.5s skipped n1; ");
  EXPECT_EQ(Admitted(Hole("1s", "n2->c1") + RollBack("1.5s", "n1, a1, a2")),
            "1s black-hole c1 for 1s; 1.5s rollback n1,a1,a2 for 1s; ");
}

TEST(StaleServers, ACloneAllowsFaultsOfTheOriginalOrOfItsPeers) {
  EXPECT_EQ(Admitted(Clone("1s", "n1") + Restart("2s", "n1") + Restart("4s", "n2")),
            "1s clone n1 for 5s; 2s kill n1 for 1s; 4s skipped n2; ");
  EXPECT_EQ(
      Admitted(Clone("1s", "n1") + Restart("2s", "n2") + Restart("4s", "n1") + Restart("7s", "n1")),
      "1s clone n1 for 5s; 2s kill n2 for 1s; 4s skipped n1; 7s kill n1 for 1s; ");
  EXPECT_EQ(Admitted(Clone("1s", "a1") + Clone("2s", "a1, a2, c1")),
            "1s clone a1 for 5s; 2s clone a2 for 5s; ");
}

TEST(StaleServers, TheRuleLastsUntilTheServerHasRejoined) {
  const Experiment e =
      Good(Unlimited(RollBack("1s", "n1") + Restart("5s", "n2") + Restart("6s", "n2"))).experiment;
  Inventory inventory;
  for (const Labels& labels : e.StaticLabels()) inventory.push_back({labels.at("node"), labels});
  Director director(e, env::Random(1));
  director.Advance(1s, inventory);
  director.Advance(2s, inventory);
  inventory[0].rejoining = true;
  EXPECT_THAT(director.Advance(5s, inventory).at(0).why, HasSubstr("n1 would have a stale disk"));
  inventory[0].rejoining = false;
  EXPECT_EQ(director.Advance(6s, inventory).at(0).kind, Injection::Kind::kKill);
}

TEST(StaleServers, ADestroyedServerIsAFaultyPeer) {
  const std::string faults = RollBack("5s", "n2") + Clone("7s", "n2") + RollBack("9s", "a1");
  Experiment replacing = Good(Unlimited(faults)).experiment;
  replacing.op.replace = 1;
  EXPECT_EQ(Begins(replacing), "5s skipped n2; 7s skipped n2; 9s rollback a1 for 1s; ");
  Experiment wiping = Good(Unlimited(Restart("1s", "n1", ", wipe: true") + faults)).experiment;
  wiping.blast_radius.damage_anywhere = true;
  EXPECT_EQ(Begins(wiping), "1s wipe n1 for 1s; " + Begins(replacing));
}

TEST(StaleServers, NeedTwoPeers) {
  EXPECT_EQ(
      Begins(Good(Unlimited(Clone("1s", "n1") + RollBack("2s", "n1"), "servers: 2")).experiment),
      "1s skipped n1; 2s skipped n1; ");
}

TEST(StaleServers, AScheduleKeepsTheNewFaults) {
  const Experiment e =
      Good(Unlimited(Clone("1s", "a1") + RollBack("2s", "n1") + Hole("9s", "n1->n2"))).experiment;
  const Experiment again = Good(WriteExperiment(Expand(e, 1, MakePlan(e, 1).timeline))).experiment;
  EXPECT_EQ(Begins(again), "1s clone a1 for 5s; 2s rollback n1 for 1s; 9s black-hole c1 for 1s; ");
  EXPECT_EQ(std::get<PodChaos>(again.faults.at(1).body).rollback, 3s);
  EXPECT_EQ(std::get<NetworkChaos>(again.faults.at(2).body).mtu, 600u);
}

TEST(StaleServers, MistakesAreNamed) {
  const auto error = [](const std::string& fault) { return ErrorOf(Unlimited(fault)); };
  EXPECT_THAT(error(Clone("1s", "c1")), HasSubstr("clone needs a selector that matches a server"));
  EXPECT_THAT(error(RollBack("1s", "c1")), HasSubstr("restart.rollback needs a selector"));
  EXPECT_THAT(error(Restart("1s", "n1", ", rollback: 1s, wipe: true")), HasSubstr("neither wipe"));
  for (const char* age : {", rollback: 0s", ", rollback: 10m", ", rollback: true"}) {
    EXPECT_THAT(error(Restart("1s", "n1", age)), HasSubstr("rollback")) << age;
  }
  EXPECT_THAT(error(Hole("1s", "n1->n2", ", connections: one")),
              HasSubstr("connections goes with"));
}

}  // namespace
}  // namespace konsul::chaos::files
