// The blast radius with real clusters, protected nodes, and the plan that shows both.
#include <string>

#include "chaos/director.h"
#include "chaos/expand.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/chaos/files.h"

namespace konsul::chaos::files {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string Cut(const char* name, const std::string& node, const std::string& links) {
  return absl::StrCat("{name: ", name, ", at: 1s, type: NetworkChaos, links: [", links,
                      "], networkChaos: {action: partition, mode: all, selector: {nodes: [", node,
                      "]}}},");
}

std::string Kill(const char* trigger, const std::string& selector, const char* more = "") {
  return absl::StrCat("{name: '", trigger, "', ", trigger, ", type: PodChaos, restart: {after: 1s",
                      more, "}, podChaos: {action: pod-kill, mode: one, selector: {", selector,
                      "}}},");
}

std::string BeginsOf(const char* mode, const std::string& faults, const std::string& more = "",
                     const std::string& dc = "servers: 3") {
  return Begins(Good(File(mode, "faults: [" + faults + "], " + more, dc)).experiment);
}

TEST(Budget, CountsLinksThatBypassTheTargets) {
  EXPECT_EQ(BeginsOf("both", Cut("a", "n1", "n2->n3")), "1s skipped n1; ");
  EXPECT_EQ(BeginsOf("real", Cut("a", "c1", "n1->n2, n2->n3, n3->n1")), "1s skipped c1; ");
  EXPECT_EQ(BeginsOf("both", Cut("a", "c1", "n1->n2, n1->n3") + Cut("b", "c1", "n2->n3")),
            "1s cut c1; 1s skipped c1; ");
  EXPECT_EQ(BeginsOf("both", Cut("a", "n1", "n2->n3"), "", "servers: 5"), "1s cut n1; ");
  EXPECT_EQ(BeginsOf("sim", Cut("a", "n1", "n2->n3")), "1s cut n1; ") << "keeps old schedules";
}

TEST(Budget, CountsServersThatAreDownOrMissing) {
  const Experiment e =
      Good(File("real", "faults: [" + Kill("at: 1s", "nodes: [n1]") + "]")).experiment;
  const auto kind = [&](void (*change)(Inventory&)) {
    Inventory inventory;
    for (const Labels& labels : e.StaticLabels()) inventory.push_back({labels.at("node"), labels});
    change(inventory);
    return Director(e, env::Random(1)).Advance(1s, inventory).at(0).kind;
  };
  EXPECT_EQ(kind([](Inventory&) {}), Injection::Kind::kKill);
  EXPECT_EQ(kind([](Inventory& all) { all[2].running = false; }), Injection::Kind::kSkipped);
  EXPECT_EQ(kind([](Inventory& all) { all.erase(all.begin() + 2); }), Injection::Kind::kSkipped);
}

TEST(Budget, CountsAWipedServerUntilTheEnd) {
  const std::string faults =
      Kill("at: 1s", "nodes: [n1]", ", wipe: true") + Kill("at: 9s", "nodes: [n2]");
  EXPECT_EQ(BeginsOf("real", faults, "safety: {damage: anywhere}"),
            "1s wipe n1 for 1s; 9s skipped n2; ");
}

TEST(Budget, QuorumLossNeedsPermission) {
  const std::string file = File("both", "faults: [" + Cut("a", "n1, n2", "") + "]");
  EXPECT_THAT(Good(file).notes,
              testing::ElementsAre(HasSubstr("skipped; pass -allow-quorum-loss")));
  EXPECT_EQ(Begins(Good(file, {.allow_quorum_loss = true}).experiment), "1s cut n1,n2; ");
  EXPECT_EQ(
      BeginsOf("both", Cut("a", "n1, n2", ""), "safety: {blastRadius: {allowQuorumLoss: true}}"),
      "1s cut n1,n2; ");
}

TEST(Budget, ARepeatOnARunningClusterKeepsIt) {
  const Experiment e = Good(File("real", "real: {agents: [a, b, c]}")).experiment;
  EXPECT_TRUE(Expand(e, 1, {}).blast_radius.minority_only);
}

TEST(Protect, KeepsNodesFromBeingSelected) {
  const auto protect = [](const char* labels) {
    return absl::StrCat("safety: {blastRadius: {protect: {labelSelectors: {", labels, "}}}}");
  };
  const std::string kills = Kill("every: 1500ms", "labelSelectors: {component: server}");
  EXPECT_THAT(BeginsOf("sim", kills), HasSubstr("kill n1"));
  const std::string spared = BeginsOf("sim", kills, protect("raft: leader"));
  EXPECT_THAT(spared, Not(HasSubstr("n1")));
  EXPECT_THAT(spared, Not(HasSubstr("skipped")));
  EXPECT_EQ(BeginsOf("sim", Cut("a", "n1", "n1->n2"), protect("node: n2")), "1s skipped n1; ");
  EXPECT_THAT(ErrorOf(File("sim", "faults: [" + kills + "], " + protect("dc: dc1"))),
              HasSubstr("protect covers every node that it selects"));
  EXPECT_THAT(Good(File("sim", protect("tier: typo"))).notes,
              testing::ElementsAre(HasSubstr("protects nothing")));
}

TEST(Plan, ShowsTargetsSkipsConditionsAndTheBudget) {
  const std::string leader = "labelSelectors: {raft: leader}";
  const Experiment e =
      Good(File("both", "faults: [" + Kill("at: 1s", leader) + Kill("at: 1500ms", leader) +
                            Kill("after: {event: leader-elected, delay: 50ms}", leader) +
                            Kill("at: 1h", leader) + "]"))
          .experiment;
  EXPECT_EQ(Begins(e), "1s kill n1 for 1s; 1.5s skipped n2; ");
  const std::string text = FormatPlan(e, MakePlan(e, 1));
  for (const char* line :
       {"at: 1s: restart n1\n", "50ms after each leader-elected event\n",
        "at: 1h: does not fire within spec.duration\n",
        "dc1: up to 1 of 3 servers affected at once, 1 allowed\n", "-allow-quorum-loss"}) {
    EXPECT_THAT(text, HasSubstr(line));
  }
  EXPECT_EQ(MapToSimulator(e).at(0).how, "stops the simulated process");
}

}  // namespace
}  // namespace konsul::chaos::files
