// Workloads in one experiment: their types, what is refused or skipped, and what seeds draw.
#include "sim/workloads/composition.h"

#include <unistd.h>

#include <filesystem>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "chaos/write.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/cluster/runner.h"
#include "sim/scenarios/scenarios.h"

namespace konsul::cluster {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

absl::StatusOr<chaos::Experiment> Combined(const std::string& items, int agents = 2,
                                           const std::string& more = "") {
  return ParseExperiment(absl::StrCat(R"(
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: test}
spec:
  duration: 4s
  topology: {datacenters: [{servers: 3, clients: 1, agents: )",
                                      agents, R"(}]}
  workload: [{name: kv, type: kv, keys: 3, rate: 20/s}, )",
                                      items, "]\n", more),
                         "test.yaml");
}

Report RunCombined(const absl::StatusOr<chaos::Experiment>& experiment) {
  const std::string scratch = absl::StrCat(::testing::TempDir(), "/composition-", ::getpid());
  std::filesystem::create_directories(scratch);
  Report report = RunExperiment(experiment.value(), {.seed = 3, .scratch = scratch});
  std::filesystem::remove_all(scratch);
  for (const auto& finding : report.findings)
    ADD_FAILURE() << finding.oracle << ": " << finding.text;
  return report;
}

TEST(Composition, ATypeHasADefaultAndSurvivesWriting) {
  const auto read = Combined(
      "{name: a, type: mesh}, {name: b, type: token, tokenUsers: 5}, "
      "{name: c, type: restore}, {name: d, type: audit, auditLog: false}");
  ASSERT_TRUE(read.ok()) << read.status();
  const auto again = ParseExperiment(chaos::WriteExperiment(*read, ""), "again.yaml");
  ASSERT_TRUE(again.ok()) << again.status();
  EXPECT_EQ(again->Get("meshProxies"), 2u);
  EXPECT_EQ(again->Get("tokenUsers"), 5u);
  EXPECT_THAT(workloads::FeaturesOf(*again),
              ElementsAre("acls", "agents", "mesh", "restore", "token"));
  EXPECT_THAT(Combined("{name: a, type: mesh, rate: 5/s}").status().message(), HasSubstr("rate"));
}

TEST(Composition, AConflictIsRefusedWithItsReason) {
  EXPECT_THAT(
      Combined("{name: a, type: gossip-member}, {name: b, type: rotation}").status().message(),
      HasSubstr(R"("gossip-member" cannot run with "rotation": its members have no)"));
}

TEST(Composition, AnItemCannotUseThePrefixOfAnotherWorkload) {
  EXPECT_THAT(Combined("{name: tree, type: kv, treeClients: 1}").status().message(),
              HasSubstr(R"(the keys of the item "tree" are under "tree/")"));
  EXPECT_TRUE(Combined("{name: tree, type: kv}").ok());
  EXPECT_TRUE(Combined("{name: tree, type: tree}").ok());
}

TEST(Composition, PrefixWatchersIgnoreTheKeysOfOtherWorkloads) {
  RunCombined(Combined("{name: a, type: kv, rate: 5/s, watchers: 3, lockers: 3, streamers: 1}", 0));
  RunCombined(Combined("{name: treetop, type: kv, rate: 5/s, treeClients: 1}", 0));
}

TEST(Composition, WhatIsSwitchedOffIsReported) {
  EXPECT_THAT(RunCombined(Combined("{name: a, type: program}", 0)).unchecked,
              ElementsAre(Pair("program", "the first datacenter has no agents")));
  EXPECT_THAT(RunCombined(Combined("{name: a, type: peering}", 0)).unchecked,
              ElementsAre(Pair("peering", "the topology has one datacenter")));
  EXPECT_THAT(
      RunCombined(Combined("{name: a, type: stale-read}", 0, "  invariants: [{type: quorums}]"))
          .unchecked,
      ::testing::Contains(Pair("stale-reads", HasSubstr("not in the experiment's"))));
}

TEST(Composition, EverythingDrawsValidExperimentsWithEveryWorkload) {
  const auto whole = ParseExperiment(scenarios::Find("everything")->text, "everything");
  ASSERT_TRUE(whole.ok()) << whole.status();
  // These need all of the cluster, or conflict with most others (docs/development/simulator.md).
  std::set<std::string> drawn = {"greedy",   "replication-model", "standby",
                                 "calendar", "migration",         ""};
  for (uint64_t seed = 0; seed < 200; ++seed) {
    const chaos::Experiment part = workloads::Draw(*whole, env::Random(seed));
    const auto again = ParseExperiment(chaos::WriteExperiment(part, ""), "part.yaml");
    ASSERT_TRUE(again.ok()) << again.status();
    for (const std::string& name : workloads::FeaturesOf(part)) drawn.insert(name);
  }
  for (const workloads::WorkloadType& type : workloads::WorkloadTypes())
    EXPECT_TRUE(drawn.contains(type.name)) << "add it to everything.yaml: " << type.name;
}

TEST(Composition, ARollingRestartShutsEachServerDown) {
  const Report report = RunCombined(Combined("{name: a, type: reload}", 1, R"(  faults:
    - name: roll
      at: 0s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}, gracePeriod: 30}
      restart: {after: 0s}
      rolling: true
)"));
  EXPECT_EQ(report.probes.at("stopped-gracefully"), 3u);
  EXPECT_GT(report.probes.at("reloads"), 4u);
}

TEST(Composition, WorkloadsFollowServersThatAreReplaced) {
  for (const char* type : {"rotation", "gossip-key", "zone", "mesh", "agent-service"}) {
    SCOPED_TRACE(type);
    auto experiment = Combined(absl::StrCat("{name: a, type: ", type, "}"), 0,
                               "  operator: {rate: 10/s, mix: {add: 1, remove: 1}}");
    ASSERT_TRUE(experiment.ok()) << experiment.status();
    experiment->datacenters[0].spares = 2;
    EXPECT_GT(RunCombined(experiment).probes.at("operator-done"), 0u);
  }
}

// Each of these once failed because an oracle did not know what the other workloads do.
class Together : public ::testing::TestWithParam<const char*> {};

TEST_P(Together, PassWithEveryOracle) {
  std::string items;
  for (const absl::string_view type : absl::StrSplit(GetParam(), ' '))
    absl::StrAppend(&items, items.empty() ? "" : ", ", "{name: ", type, ", type: ", type, "}");
  EXPECT_THAT(RunCombined(Combined(items)).unchecked, IsEmpty());
}

INSTANTIATE_TEST_SUITE_P(Workloads, Together,
                         ::testing::Values("agent-service program service-watch",
                                           "restore event lock schema",
                                           "restore segment namespace metering", "role token tree",
                                           "mesh stream token", "catalog-model segment metering"),
                         [](const auto& info) {
                           return absl::StrReplaceAll(info.param, {{" ", "_"}, {"-", "_"}});
                         });

}  // namespace
}  // namespace konsul::cluster
