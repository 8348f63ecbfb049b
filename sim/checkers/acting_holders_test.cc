#include "sim/checkers/acting_holders.h"

#include "gtest/gtest.h"

namespace konsul::checkers {
namespace {

class ActingHoldersTest : public ::testing::Test {
 protected:
  // Each client has a node of the same name.
  void Acts(const std::string& client, Duration now, size_t limit = 1) {
    oracle.OnActs(client, {"job", limit, client, now - 1s}, now);
  }

  Findings findings;
  Restores restores{[] { return Duration(); }};
  ActingHolders oracle{restores, findings};
};

TEST_F(ActingHoldersTest, TwoHoldersOfALockAreAViolation) {
  Acts("a", 2s);
  oracle.OnStops("a");
  Acts("b", 3s);
  Acts("b", 4s);
  oracle.OnActs("c", {"other", 1, "c", 4s}, 5s);
  EXPECT_TRUE(findings.empty());
  Acts("a", 30s);
  ASSERT_EQ(findings.list().size(), 1u);
  EXPECT_EQ(findings.list()[0].text,
            "job admits 1, but 2 act as holders: a on a (since 30.000s, last renewal at 29.000s), "
            "b on b (since 3.000s, last renewal at 3.000s)");
}

TEST_F(ActingHoldersTest, ASemaphoreAdmitsItsLimit) {
  Acts("a", 2s, 2);
  Acts("b", 3s, 2);
  EXPECT_TRUE(findings.empty());
  Acts("c", 4s, 2);
  EXPECT_EQ(findings.list().size(), 1u);
}

TEST_F(ActingHoldersTest, APauseExcusesOnlyItsNodeAndOnlyUntilTheNextRenewal) {
  Acts("a", 2s);
  oracle.Excuse("a", 5s);
  oracle.OnRenewed("a", 4s);
  Acts("b", 30s);
  oracle.OnStops("b");
  EXPECT_TRUE(findings.empty());
  oracle.OnRenewed("a", 31s);
  oracle.Excuse("c", 40s);
  Acts("b", 60s);
  EXPECT_EQ(findings.list().size(), 1u);
}

TEST_F(ActingHoldersTest, ARestoreExcusesOnlyEarlierHolders) {
  Acts("a", 2s);
  restores.Add().applied = 5s;
  oracle.OnRenewed("a", 6s);
  Acts("b", 8s);
  EXPECT_TRUE(findings.empty());
  Acts("c", 9s);
  EXPECT_EQ(findings.list().size(), 1u);
}

}  // namespace
}  // namespace konsul::checkers
