#include "sim/checkers/originals.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::checkers {
namespace {

class OriginalsTest : public ::testing::Test {
 protected:
  void SeeCopysAddress(Duration now) {
    oracle_.OnAddress("n2", now, "the Raft configuration", "10.3.0.2", "10.0.0.2");
  }
  std::string Said() const { return findings_.empty() ? "" : findings_.list()[0].text; }

  Findings findings_;
  Originals oracle_{findings_};
};

TEST_F(OriginalsTest, TheOriginalKeepsItsAddress) {
  oracle_.OnFaults(1s, {"n2"}, {"n3"});
  oracle_.OnAddress("n2", 2s, "the Raft configuration", "10.0.0.2", "10.0.0.2");
  EXPECT_EQ(Said(), "");
  SeeCopysAddress(3s);
  EXPECT_EQ(Said(),
            "n2 was copied at 1.000s and has no other fault, but the Raft configuration has it at "
            "10.3.0.2 instead of 10.0.0.2");
}

TEST_F(OriginalsTest, ItKeepsWhatItWasSeenToHoldAlsoAfterTheCopysEnd) {
  oracle_.OnFaults(1s, {"a1"}, {});
  oracle_.OnHolding("a1", 2s, "lock x", false);
  oracle_.OnHolding("a1", 3s, "lock x", true);
  oracle_.OnFaults(4s, {}, {});
  EXPECT_FALSE(oracle_.JudgesAny(4s + Originals::kAftermath));
  EXPECT_EQ(Said(), "");
  oracle_.OnHolding("a1", 3s + Originals::kAftermath, "lock x", false);
  EXPECT_THAT(Said(), ::testing::HasSubstr("it has lost its lock x"));
}

TEST_F(OriginalsTest, AnotherFaultExcusesUntilALaterCopy) {
  oracle_.OnFaults(1s, {"n2"}, {});
  oracle_.OnFaults(2s, {"n2"}, {"n2"});
  SeeCopysAddress(3s);
  oracle_.OnFaults(4s, {}, {});
  oracle_.OnFaults(5s, {"n2"}, {});
  SeeCopysAddress(60s);
  oracle_.OnFaults(61s, {}, {});
  EXPECT_EQ(Said(), "");
  oracle_.OnFaults(62s, {"n2"}, {});
  SeeCopysAddress(63s);
  EXPECT_NE(Said(), "");
}

}  // namespace
}  // namespace konsul::checkers
