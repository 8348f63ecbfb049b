#include "sim/checkers/restores.h"

#include <vector>

#include "gtest/gtest.h"
#include "sim/checkers/linearizability.h"
#include "tests/support/sim/checkers/history.h"

namespace konsul::checkers {
namespace {

// With a restore from time 10 to 11.
bool IsLegalAcrossRestore(const std::vector<Operation>& operations) {
  const Operation interval = Put("", 10, 11);
  Restores restores([&] { return interval.invoked; });
  restores.Add().applied = interval.returned;
  History history;
  for (const Operation& op : operations) history.Invoke(op);
  Findings findings;
  for (const History& period : restores.Split(history)) CheckLinearizability(period, findings);
  return findings.empty();
}

TEST(Restores, AnyEarlierValueOrNoneMayComeBack) {
  EXPECT_TRUE(IsLegalAcrossRestore({Put("a", 0, 1), Put("b", 2, 3), Read("a", 12, 13)}));
  EXPECT_TRUE(IsLegalAcrossRestore({Put("a", 0, 1), ReadMissing(12, 13)}));
  EXPECT_TRUE(IsLegalAcrossRestore({Put("a", 0, 1), Put("b", 9, 12), Read("a", 13, 14)}));
  EXPECT_TRUE(IsLegalAcrossRestore({Put("a", 0, 1), Put("b", 9, 12), Read("b", 13, 14)}));
}

TEST(Restores, EachPeriodIsStillJudged) {
  EXPECT_FALSE(IsLegalAcrossRestore({Put("a", 0, 1), Put("b", 2, 3), Read("a", 4, 5)}));
  EXPECT_FALSE(IsLegalAcrossRestore({Put("a", 0, 1), Put("b", 12, 13), Read("a", 14, 15)}));
  EXPECT_FALSE(IsLegalAcrossRestore({Put("a", 0, 1), Read("never written", 12, 13)}));
  EXPECT_FALSE(
      IsLegalAcrossRestore({Put("a", 0, 1), Put("b", 2, 3), Read("a", 12, 13), Read("b", 14, 15)}));
  EXPECT_FALSE(IsLegalAcrossRestore({Put("a", 0, 1), Read("a", 12, 13), ReadMissing(14, 15)}));
}

TEST(Restores, TellsWhetherKnowledgeIsOutdated) {
  Restores restores([] { return Duration(5s); });
  EXPECT_FALSE(restores.Since(0s));
  Restores::Restore& restore = restores.Add();
  restore.index = 7;
  EXPECT_TRUE(restores.Since(1h)) << "it has not been applied yet";
  restore.applied = 6s;
  EXPECT_TRUE(restores.Since(6s));
  EXPECT_FALSE(restores.Since(7s));
  EXPECT_TRUE(restores.Between(6, 7));
  EXPECT_FALSE(restores.Between(7));
  EXPECT_FALSE(restores.Between(0, 6));
}

}  // namespace
}  // namespace konsul::checkers
