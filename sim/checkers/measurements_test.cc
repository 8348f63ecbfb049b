#include "sim/checkers/measurements.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace konsul::checkers {
namespace {

using ::testing::ElementsAre;

Operation Put(Duration invoked, Duration returned, Outcome outcome = Outcome::kOk) {
  return {.kind = OpKind::kPut, .outcome = outcome, .invoked = invoked, .returned = returned};
}

TEST(Measurements, AGapBelongsToTheInjectionBeforeIt) {
  const std::vector<Operation> history = {Put(0ms, 10ms), Put(90ms, 400ms), Put(410ms, 420ms),
                                          Put(500ms, 600ms, Outcome::kUnknown),
                                          Put(1000ms, 1100ms)};
  const Measurements measured = Measure(history, {100ms, 415ms, 415ms}, 50ms, 1s, 2s);
  EXPECT_THAT(measured.leader_gaps, ElementsAre(300ms, 680ms));
  EXPECT_THAT(measured.write_latencies, ElementsAre(10ms, 310ms));
}

TEST(Measurements, WritesThatNeverResumeCountUntilTheEnd) {
  EXPECT_THAT(Measure({Put(0ms, 10ms)}, {1s}, 0s, 2s, 5s).leader_gaps, ElementsAre(4s));
  EXPECT_TRUE(Measure({}, {1s}, 0s, 2s, 5s).leader_gaps.empty());
}

TEST(Measurements, RealClustersGetTheirFactor) {
  const std::vector<chaos::Slo> slos = {{.name = "failover", .max = 200ms, .real_percent = 150}};
  Findings findings;
  EXPECT_EQ(CheckSlos(slos, {.leader_gaps = {100ms, 300ms}}, /*real=*/true, findings), nullptr);
  EXPECT_TRUE(findings.empty());
  CheckSlos(slos, {.leader_gaps = {100ms, 300ms}}, /*real=*/false, findings);
  EXPECT_EQ(findings.list().at(0).text, "failover is 300ms, above the limit of 200ms");
  EXPECT_EQ(CheckSlos(slos, {}, /*real=*/false, findings), slos.data());
}

}  // namespace
}  // namespace konsul::checkers
