// Probes, abort conditions, objectives and effects in the simulator: each verdict is seen once.
#include "chaos/results/simulated.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "sim/cluster/runner.h"

namespace konsul::chaos {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;

constexpr const char* kKillLeader = R"(
    - {name: f, at: 1s, type: PodChaos, restart: {after: 1s},
       podChaos: {action: pod-kill, mode: one, selector: {labelSelectors: {raft: leader}}}})";
constexpr const char* kKillAll = R"(
    - {name: f, at: 1s, type: PodChaos,
       podChaos: {action: pod-kill, mode: all, selector: {labelSelectors: {component: server}}}})";
constexpr const char* kLeaderProbe = R"(
  steadyState: {probes: [{name: p, url: "http://dc1/v1/status/leader", contains: ":"}]})";

RunResult Simulate(const std::string& fault, const std::string& more,
                   const std::string& keys = "keys: 1") {
  const auto experiment = cluster::ParseExperiment(absl::StrCat(R"(
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: test}
spec:
  mode: both
  duration: 4s
  liveness: {within: 3s}
  topology: {datacenters: [{name: dc1, servers: 3, clients: 2}]}
  workload: [{name: reg, type: register, )",
                                                                keys, R"(}]
  faults:)",
                                                                fault, more),
                                                   "test.yaml");
  EXPECT_TRUE(experiment.ok()) << experiment.status();
  std::string scratch = std::filesystem::temp_directory_path() / "konsul-simulated-XXXXXX";
  RunResult result = RunSimulated(experiment.value(), 1, mkdtemp(scratch.data()), "");
  std::filesystem::remove_all(scratch);
  Conclude(result, /*require_effects=*/true);
  return result;
}

TEST(Simulated, APassHasMeasurementsAndEvidence) {
  const RunResult result = Simulate(kKillLeader, kLeaderProbe);
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
  ASSERT_EQ(result.measurements.leader_gaps.size(), 1u);
  EXPECT_GT(result.measurements.leader_gaps[0], 10ms);
  EXPECT_EQ(result.effects.at(0).count, 1u);
  EXPECT_THAT(result.checked, Contains("steady-state"));
}

TEST(Simulated, AProbeThatFailsBeforeTheFaultsIsInconclusive) {
  const RunResult result = Simulate(kKillLeader, R"(
  steadyState: {probes: [{name: p, url: "http://n1/v1/kv/missing"}]})");
  EXPECT_EQ(result.verdict, Verdict::kInconclusive);
  EXPECT_THAT(result.reason, HasSubstr("before the faults: n1 responds with status 404"));
  EXPECT_TRUE(result.schedule.empty());
}

TEST(Simulated, AProbeThatFailsAfterHealingFails) {
  // The workload creates the key after the first check.
  const RunResult result = Simulate(kKillLeader, R"(
  steadyState: {probes: [{name: p, url: "http://n1/v1/kv/reg/0?stale", tolerance: 404}]})");
  EXPECT_EQ(result.verdict, Verdict::kFail);
  EXPECT_THAT(result.reason, HasSubstr("steady-state: probe \"p\" fails after healing"));
}

TEST(Simulated, AProbeThatKeepsFailingAborts) {
  const std::string safety = R"(
  safety:
    blastRadius: {perDatacenter: all, allowQuorumLoss: true}
    abortWhen: [{probe: p, failsFor: 1s}])";
  EXPECT_EQ(Simulate(kKillAll, kLeaderProbe + safety).verdict, Verdict::kAborted);
  EXPECT_EQ(Simulate(kKillLeader, kLeaderProbe + safety).verdict, Verdict::kPass);
}

TEST(Simulated, WatchersOfManyKeysFinishInTime) {
  const RunResult result = Simulate(kKillLeader, "", "keys: 50000, rate: 10/s, watchers: 3");
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

TEST(Simulated, AMissedObjectiveFails) {
  const RunResult result = Simulate(kKillLeader, R"(
  invariants: [{type: slo, name: failover, measure: leader-gap, max: 5ms, realFactor: 100}])");
  EXPECT_EQ(result.verdict, Verdict::kFail);
  EXPECT_THAT(result.reason, HasSubstr("above the limit of 5ms"));
}

TEST(Simulated, AFaultWithoutEffectIsInconclusive) {
  const RunResult skipped = Simulate(kKillAll, "");
  EXPECT_EQ(skipped.verdict, Verdict::kInconclusive);
  EXPECT_THAT(skipped.reason, HasSubstr("skipped"));
  const RunResult missed = Simulate(R"(
    - {name: f, at: 1s, type: IOChaos,
       ioChaos: {action: fault, errno: 5, path: "nothing/*", mode: one, selector: {nodes: [n1]}}})",
                                    "");
  EXPECT_EQ(missed.verdict, Verdict::kInconclusive);
  EXPECT_THAT(missed.reason, HasSubstr("0 disk calls failed"));
}

}  // namespace
}  // namespace konsul::chaos
