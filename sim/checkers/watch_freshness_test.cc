#include "sim/checkers/watch_freshness.h"

#include "gtest/gtest.h"

namespace konsul::checkers {
namespace {

class WatchFreshnessTest : public ::testing::Test {
 protected:
  WatchFreshnessTest() {
    oracle.OnPublished(1, 1s);
    oracle.OnResponse("w", watcher, 1, 1s);
    oracle.OnPublished(2, 10s);
  }
  bool PassesAt(Duration now) {
    oracle.Check(now);
    return findings.empty();
  }

  const WatchFreshness::Watcher watcher = {"n1", 5s};
  Findings findings;
  WatchFreshness oracle{findings};
};

TEST_F(WatchFreshnessTest, AnOutdatedWatcherWithoutAWarningIsAViolation) {
  oracle.OnPublished(2, 12s);
  oracle.OnResponse("w", watcher, 1, 14s);
  EXPECT_TRUE(PassesAt(15s));
  ASSERT_FALSE(PassesAt(15100ms));
  EXPECT_EQ(findings.list()[0].text,
            "at 15.100s w on n1 has version 1 and no warning, but version 2 was committed by "
            "10.000s, and its bound is 5s");
}

TEST_F(WatchFreshnessTest, ACurrentWatcherNeedsNoFurtherResponse) {
  EXPECT_EQ(oracle.CountWith(oracle.latest()), 0u);
  oracle.OnResponse("w", watcher, 2, 11s);
  EXPECT_EQ(oracle.CountWith(oracle.latest()), 1u);
  EXPECT_TRUE(PassesAt(100s));
}

TEST_F(WatchFreshnessTest, AWarningLastsUntilTheNextResponse) {
  oracle.OnWarning("w");
  EXPECT_TRUE(PassesAt(100s));
  oracle.OnResponse("w", watcher, 1, 100s);
  EXPECT_TRUE(PassesAt(105s));
  EXPECT_FALSE(PassesAt(106s));
}

TEST_F(WatchFreshnessTest, APauseOfItsOwnNodeRestartsTheBound) {
  oracle.Excuse("n1", 20s);
  oracle.Excuse("n2", 24s);
  EXPECT_TRUE(PassesAt(25s));
  EXPECT_FALSE(PassesAt(26s));
}

TEST_F(WatchFreshnessTest, APartitionExcusesOnlyWatchersThatCannotBeWarned) {
  oracle.OnResponse("dns", {"n1", 1s, false}, 1, 1s);
  oracle.OnImpaired("n1", 15s);
  EXPECT_TRUE(PassesAt(15s));
  EXPECT_FALSE(PassesAt(15500ms));
}

TEST_F(WatchFreshnessTest, ARestoreWithdrawsTheVersions) {
  oracle.OnRestore();
  EXPECT_TRUE(PassesAt(100s));
}

}  // namespace
}  // namespace konsul::checkers
