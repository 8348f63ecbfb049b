// The runner itself: what scenarios promise, and that its end-to-end oracles can fire.
#include "sim/cluster/runner.h"

#include <unistd.h>

#include <filesystem>
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/buggify.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "sim/scenarios/scenarios.h"

namespace konsul::cluster {
namespace {

using ::testing::HasSubstr;

class RunnerTest : public ::testing::Test {
 protected:
  RunnerTest()
      : scratch_(absl::StrCat(::testing::TempDir(), "/runner-", ::getpid(), "-",
                              ::testing::UnitTest::GetInstance()->random_seed())) {}
  ~RunnerTest() override { std::filesystem::remove_all(scratch_); }

  Report RunText(const std::string& text, uint64_t seed) {
    const auto experiment = ParseExperiment(text, "test.yaml");
    EXPECT_TRUE(experiment.ok()) << experiment.status();
    std::filesystem::remove_all(scratch_);
    std::filesystem::create_directories(scratch_);
    RunOptions options;
    options.seed = seed;
    options.scratch = scratch_;
    return RunExperiment(*experiment, options);
  }
  Report RunScenario(const std::string& name, uint64_t seed) {
    return RunText(scenarios::Find(name)->text, seed);
  }

 private:
  const std::string scratch_;
};

std::string FindingsOf(const Report& report) {
  std::string out = VerdictName(report.verdict);
  for (const auto& finding : report.findings) {
    absl::StrAppend(&out, "\n", finding.oracle, ": ", finding.text);
  }
  return out;
}

std::string Scenario(const std::string& faults, const std::string& liveness_within = "20s") {
  return absl::StrCat(R"(
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: test}
spec:
  duration: 5s
  topology: {datacenters: [{servers: 3, clients: 2}]}
  workload:
    - {name: reg, type: register, keys: 2, rate: 100/s, mix: {read: 2, write: 2, cas: 1}}
  safety: {blastRadius: {perDatacenter: all, allowQuorumLoss: true}}
  liveness: {heal: all, within: )",
                      liveness_within, "}\n", faults);
}

TEST_F(RunnerTest, ARolledBackFollowerLacksEntriesAndCatchesUp) {
  const Report report = RunText(Scenario(R"(
  faults:
    - {name: back, at: 3s, type: PodChaos, restart: {after: 100ms, rollback: 2s},
       podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: follower}}}})"),
                                1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_EQ(report.probes.at("fault-rollback"), 1u);
  EXPECT_GT(report.probes.at("entries-rolled-back"), 10u);
}

TEST_F(RunnerTest, AllDisksSlowDownTogether) {
  const Report report = RunText(Scenario(R"(
  faults:
    - {name: slow, at: 1s, type: IOChaos, ioChaos: {action: latency, mode: all, delay: 1200ms,
       selector: {labelSelectors: {component: server}}, duration: 3s}})"),
                                1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_EQ(report.schedule.at(0).targets.size(), 3u);
  EXPECT_GE(checkers::Percentile(report.measurements.leader_gaps, 100), 1200ms);
}

TEST_F(RunnerTest, ABlackHoleStopsWritesUntilItEnds) {
  const Report report = RunText(Scenario(R"(
  faults:
    - {name: hole, at: 1s, type: NetworkChaos, mtu: 20,
       networkChaos: {action: black-hole, mode: all, selector: {}, duration: 2s}})"),
                                1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_GE(checkers::Percentile(report.measurements.leader_gaps, 100), 1900ms);
}

TEST_F(RunnerTest, AQuietClusterAnswersEverything) {
  const Report report = RunText(Scenario(""), 1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_GT(report.operations.ok, 300u);
  EXPECT_EQ(report.operations.unknown, 0u);
  EXPECT_GT(report.probes.at("digests-compared"), 100u);
}

TEST_F(RunnerTest, StalledTableCommitsCauseNoElectionAndFailNoRequest) {
  std::string text = Scenario(R"(
  faults:
    - name: tables
      at: 500ms
      type: IOChaos
      ioChaos: {action: stall, path: "tables/*", mode: all, selector: {labelSelectors: {component: server}}, duration: 14s}
)");
  text.replace(text.find("duration: 5s"), 12, "duration: 15s");
  const Report report = RunText(text, 1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_EQ(report.effects.at(0).count, 3u) << "one stalled flush per server";
  EXPECT_EQ(report.probes.at("leaders"), 1u);
  EXPECT_GT(report.operations.ok, 900u);
  EXPECT_EQ(report.operations.unknown, 0u);
}

TEST_F(RunnerTest, DatacentersAreIndependentClustersWithTheirOwnBlastRadius) {
  const Report report = RunText(R"(
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: test}
spec:
  duration: 5s
  topology:
    datacenters: [{name: east, servers: 3, clients: 1}, {name: west, servers: 3, agents: 1}]
  workload: [{name: reg, type: register, rate: 20/s}]
  faults:
    - name: leaders
      at: 1s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {raft: leader}}}
    - name: second-in-west
      at: 2s
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {dc: west, component: server}}}
    - name: wan
      at: 3s
      type: NetworkChaos
      networkChaos: {action: partition, mode: one, selector: {}, target: {mode: one, selector: {}}}
      group: dc
      targetGroup: dc
)",
                                1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  ASSERT_GE(report.schedule.size(), 3u);
  EXPECT_EQ(report.schedule[0].targets.size(), 2u);
  EXPECT_EQ(report.schedule[1].kind, chaos::Injection::Kind::kSkipped);
  EXPECT_EQ(report.schedule[2].kind, chaos::Injection::Kind::kCut);
  EXPECT_EQ(report.schedule[2].links.size(), 4u * 5u);
  EXPECT_GE(report.probes.at("leaders"), 4u);
  EXPECT_EQ(report.probes.at("states-rebuilt"), 6u);
}

TEST_F(RunnerTest, TheScenariosPassAndTheirFaultsHappen) {
  std::map<std::string, uint64_t> happened;
  for (const char* name :
       {"default", "five", "lite", "membership", "snapshots", "leases", "clocks-beyond", "disk",
        "partial", "shapes", "network", "upgrade", "wiped", "ruined", "filled"}) {
    for (uint64_t seed = 1; seed <= 4; ++seed) {
      const Report report = RunScenario(name, seed);
      EXPECT_EQ(report.verdict, Verdict::kPass) << name << " " << seed << FindingsOf(report);
      for (const auto& [probe, count] : report.probes) happened[probe] += count;
    }
  }
  for (const char* probe :
       {"fault-cut",          "fault-netem",   "fault-kill",           "fault-power-loss",
        "fault-restart",      "fault-pause",   "fault-clock",          "fault-io-fault",
        "fault-io-stall",     "fault-io-rot",  "fault-io-misdirect",   "fault-clog",
        "fault-half-open",    "fault-reset",   "fault-slow",           "fault-no-descriptors",
        "fault-wipe",         "fault-io-fill", "refused-damaged-disk", "operator-done",
        "configurations",     "compactions",   "snapshots-installed",  "healed-a-core",
        "availability-judged"}) {
    EXPECT_GT(happened[probe], 0u) << probe;
  }
  EXPECT_EQ(happened["keys-undecided"], 0u);
}

// What each of them found is fixed. Any new draw, in a scenario or a server, makes another run of a
// seed: that it still goes where the bug was is sure only for the newest, so the others are no more
// than further seeds. Those whose bug a unit test, a transcript or a planted bug covers are left
// out.
TEST_F(RunnerTest, SeedsThatFoundBugsPass) {
  const struct {
    const char* scenario;
    uint64_t seed;
    const char* bug;
  } found[] = {
      {"five", 200094, "who died before its cluster's id was stored belonged to none"},
      {"membership", 137, "an admission that was lost with its leader was not asked for again"},
      {"membership", 46, "answers to a leader of a later configuration were dropped"},
      {"default", 100161, "answers to a leader of a later configuration were dropped"},
      {"membership", 339, "who was let in by an entry that nobody else kept did not ask again"},
      {"joining", 50, "who was let in by an entry that nobody else kept did not ask again"},
      {"disk", 2, "the log was compacted beyond a snapshot that had just been installed"},
      {"membership", 1000034, "the operator wiped a server that was let in at the same moment"},
      // In place of seed 88 of "disk", in whose run nothing of the kind happens any more.
      {"transfers", 3, "a leader sent its damaged snapshot for ever"},
      {"turning", 49, "a leader that had called before it had a cluster was never answered"},
      {"turning", 76, "a flipped bit was taken for another version of the format"},
      {"turning", 79, "the operator waited for a substitute that had been removed"},
      {"turning", 5009561, "a removed server that went on talking was dialled for ever"},
      {"turning", 8000076,
       "a leader was not answered that called before an old list of members came"},
      {"turning", 5005275, "a full disk was a crash right behind a misdirected write"},
  };
  for (const auto& [scenario, seed, bug] : found) {
    const Report report = RunScenario(scenario, seed);
    EXPECT_EQ(report.verdict, Verdict::kPass)
        << scenario << " " << seed << " (" << bug << "): " << FindingsOf(report);
  }
}

constexpr const char* kKillAll = R"(
  faults:
    - name: dark
      at: 2s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}
      restart: {after: 500ms, loseUnsynced: true}
)";

TEST_F(RunnerTest, AllServersLosePowerAndNothingIsLost) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const Report report = RunText(Scenario(kKillAll), seed);
    EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
    EXPECT_EQ(report.probes.at("fault-power-loss"), 1u);
    EXPECT_GT(report.probes.at("leaders"), 1u);
  }
}

TEST_F(RunnerTest, AClusterThatCannotRecoverInTimeIsALivenessFinding) {
  // No cluster elects a leader within a millisecond of coming back.
  const Report report = RunText(Scenario(R"(
  faults:
    - name: dark
      at: 4900ms
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}
)",
                                         "1ms"),
                                1);
  EXPECT_EQ(report.verdict, Verdict::kLiveness);
  ASSERT_FALSE(report.findings.empty());
  EXPECT_THAT(report.findings[0].text, HasSubstr("no leader"));
}

TEST_F(RunnerTest, AServerThatCannotSyncGivesUpAndThatIsExcusedOnlyWithAFault) {
  const Report report = RunText(Scenario(R"(
  faults:
    - name: eio
      at: 2s
      type: IOChaos
      ioChaos: {action: fault, mode: one, selector: {labelSelectors: {component: server}}, methods: [fsync], errno: 5, duration: 1s}
)"),
                                3);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_GT(report.probes.at("gave-up-after-disk-error"), 0u);
}

constexpr const char* kStallLeader = R"(
  faults:
    - name: stall
      at: 2s
      type: IOChaos
      ioChaos: {action: stall, mode: one, selector: {labelSelectors: {raft: leader}}, methods: [fsync], duration: 3s}
)";

TEST_F(RunnerTest, ALeaderWhoseDiskHangsMakesWay) {
  const Report report = RunText(Scenario(kStallLeader), 1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_EQ(report.probes.at("fault-io-stall"), 1u);
  EXPECT_GT(report.probes.at("leaders"), 1u);
}

TEST_F(RunnerTest, WritesThatStopWhileAMinorityIsHurtAreALivenessFinding) {
  // Half a second is not enough for a leader with a hanging disk to notice.
  const Report report =
      RunText(Scenario(std::string(kStallLeader) + "  invariants: [{type: linearizability}]\n",
                       "20s, progress: 300ms"),
              1);
  ASSERT_EQ(report.verdict, Verdict::kLiveness);
  EXPECT_THAT(report.findings[0].text, HasSubstr("no write was acknowledged"));
}

constexpr const char* kLostMajority = R"(
  faults:
    - name: dark
      at: 4900ms
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}
)";

TEST_F(RunnerTest, AMajorityIsEnough) {
  std::string text = Scenario(kLostMajority);
  text.replace(text.find("heal: all"), 9, "heal: core");
  const Report report = RunText(text, 1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_EQ(report.probes.at("healed-a-core"), 1u);
}

std::string WithOperator(const std::string& operator_spec, const std::string& faults = "") {
  std::string text = Scenario(absl::StrCat("  operator: ", operator_spec, "\n", faults));
  text.replace(text.find("servers: 3,"), 11, "servers: 3, spares: 2,");
  return text;
}

TEST_F(RunnerTest, AnOperatorAddsAndRemovesServersUnderLoad) {
  const Report report =
      RunText(WithOperator("{rate: 5/s, mix: {add: 3, remove: 3, transfer: 1, snapshot: 1}}"), 5);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_GT(report.probes.at("configurations"), 8u);
  EXPECT_GT(report.probes.at("operator-done"), 8u);
  // It is on record, in order.
  Duration last{};
  size_t done = 0;
  for (const chaos::Injection& injection : report.schedule) {
    if (injection.kind != chaos::Injection::Kind::kOperator) continue;
    EXPECT_GE(injection.at, last);
    last = injection.at;
    ++done;
  }
  EXPECT_GT(done, 10u);
}

TEST_F(RunnerTest, ADamagedServerIsReplaced) {
  const std::string rot = R"(
  faults:
    - name: rot
      every: 1s
      type: IOChaos
      ioChaos: {action: rot, mode: one, selector: {labelSelectors: {component: server}}, path: "wal/*"}
      bits: 3
    - name: dark
      at: 4s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}
      restart: {after: 100ms}
)";
  uint64_t replaced = 0;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    Report report = RunText(WithOperator("{rate: 1/s, mix: {snapshot: 1}}", rot), seed);
    EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
    // What was hit may have been compacted away before the restart.
    if (report.probes["refused-damaged-disk"] == 0) continue;
    ++replaced;
    EXPECT_GT(report.probes["configurations"], 1u) << seed;
  }
  EXPECT_GT(replaced, 0u);
}

TEST_F(RunnerTest, AWipedServerComesBackAsAnotherOne) {
  uint64_t wiped = 0;
  for (uint64_t seed = 1; seed <= 4; ++seed) {
    Report report = RunText(Scenario(R"(
  faults:
    - name: wipe
      at: 2s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}
      restart: {after: 100ms, wipe: true}
)"),
                            seed);
    EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
    wiped += report.probes["fault-wipe"];
    ASSERT_FALSE(report.schedule.empty());
    EXPECT_EQ(report.schedule[0].targets.size(), 1u) << "a minority";
    EXPECT_GT(report.probes["configurations"], 1u) << "it asked for membership";
  }
  EXPECT_EQ(wiped, 4u);
}

constexpr const char* kWipeAll = R"(
  faults:
    - name: wipe
      at: 2s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}
      restart: {after: 100ms, wipe: true}
)";

TEST_F(RunnerTest, WhereDamageMayBeAnywhereOnlySafetyIsAsked) {
  std::string text = Scenario(kWipeAll);
  text.replace(text.find("allowQuorumLoss: true}"), 22, "allowQuorumLoss: true}, damage: anywhere");
  Report report = RunText(text, 1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_EQ(report.schedule[0].targets.size(), 3u);
  EXPECT_EQ(report.probes["fault-wipe"], 1u);
}

TEST_F(RunnerTest, ARollingUpgradeRestartsEverybodyAndTheClusterWorksMeanwhile) {
  Report report = RunText(Scenario(R"(
  faults:
    - name: upgrade
      at: 1s
      type: PodChaos
      podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}
      restart: {after: 50ms, version: 1}
      rolling: true
)"),
                          1);
  EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
  EXPECT_EQ(report.probes["fault-kill"], 3u);
  EXPECT_EQ(report.probes["fault-restart"], 3u);
  EXPECT_GT(report.operations.ok, 200u);
}

TEST_F(RunnerTest, BuggifySitesFireWhenTheyAreArmedAndAreCounted) {
  std::string text = Scenario("");
  text.replace(text.find("duration: 5s"), 12, "duration: 5s\n  sim: {buggify: {SITES}}");
  std::string sites;
  for (size_t i = 0; i < kBuggifySites; ++i) {
    absl::StrAppend(&sites, i > 0 ? ", " : "", BuggifyName(static_cast<BuggifySite>(i)),
                    ": \"10\"");
  }
  // Snapshots that have to be sent, so that they are sent in pieces.
  absl::StrAppend(&sites, "}, tunables: {trailingEntries: 0, snapshotEntries: 20, chunkBytes: 200");
  text.replace(text.find("SITES}"), 6, sites + "}");
  text.replace(text.rfind("\n", text.find("safety:")), 1, R"(
  faults:
    - name: away
      every: 1s
      type: PodChaos
      podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {component: server}}}
      restart: {after: 500ms}
)");
  std::map<std::string, uint64_t> fired;
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    const Report report = RunText(text, seed);
    EXPECT_EQ(report.verdict, Verdict::kPass) << FindingsOf(report);
    for (const auto& [site, count] : report.buggify) fired[site] += count;
  }
  EXPECT_EQ(fired.size(), kBuggifySites);
  // Sites that are hardly ever asked: two things must wait at once, or a snapshot be under way.
  for (const char* rare : {"commit-of-one", "read-batch-of-one", "small-chunk"}) fired.erase(rare);
  for (const auto& [site, count] : fired) EXPECT_GT(count, 0u) << site;
  const Report plain = RunText(Scenario(""), 1);
  for (const auto& [site, count] : plain.buggify) EXPECT_EQ(count, 0u) << site;
}

TEST_F(RunnerTest, TheScheduleIsOnRecord) {
  const Report report = RunText(Scenario(kKillAll), 1);
  ASSERT_EQ(report.schedule.size(), 2u);
  EXPECT_EQ(report.schedule[0].kind, chaos::Injection::Kind::kPowerLoss);
  EXPECT_EQ(report.schedule[0].targets.size(), 3u);
  EXPECT_EQ(report.schedule[1].kind, chaos::Injection::Kind::kRestart);
}

}  // namespace
}  // namespace konsul::cluster
