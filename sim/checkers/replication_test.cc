#include "sim/checkers/replication.h"

#include "gtest/gtest.h"

namespace konsul::checkers {
namespace {

using Value = std::optional<std::string>;
const Value kMissing;

// Every operation is on one key and takes 10 ms.
class ReplicationTest : public ::testing::Test {
 protected:
  static Operation Op(Value value, Duration at, Outcome outcome = Outcome::kOk) {
    return {.key = "k", .value = value, .outcome = outcome, .invoked = at, .returned = at + 10ms};
  }
  void Write(Value value, Duration at, size_t datacenter = 0) {
    keys.Begin(Op(value, at), datacenter);
  }
  // The first oracle that reported since the last call.
  std::string Found() {
    const Findings found = std::exchange(findings, {});
    return found.empty() ? "" : found.list()[0].oracle;
  }

  Findings findings;
  ReplicatedKeys keys{findings};
};

TEST_F(ReplicationTest, AMirrorMayLagButNeitherGoesBackNorInvents) {
  Write("a", 1s);
  Write("b", 2s);
  keys.OnMirroredRead(Op("a", 3s), 1);
  keys.OnMirroredRead(Op("b", 4s), 1);
  keys.OnMirroredRead(Op(kMissing, 5s), 2);
  EXPECT_EQ(Found(), "");
  for (const Value& value : {Value("a"), Value("x"), kMissing}) {
    keys.OnMirroredRead(Op(value, 6s), 1);
    EXPECT_EQ(Found(), kMirroredWrites);
  }
  keys.CheckFresh(Op("a", 7s), 1500ms, kReplicationProgress, "");
  EXPECT_EQ(Found(), "");
  keys.CheckFresh(Op("a", 7s), 3s, kReplicationProgress, "");
  EXPECT_EQ(Found(), kReplicationProgress);
}

TEST_F(ReplicationTest, OnlyARestoreBringsADeletedKeyBack) {
  Write("a", 1s);
  Write("b", 2s);
  keys.OnMirroredRead(Op("b", 3s), 1);
  Write(kMissing, 4s);
  keys.OnMirroredRead(Op(kMissing, 5s), 1);
  keys.OnMirroredRead(Op("b", 6s), 1);
  EXPECT_EQ(Found(), kNoResurrection);
  keys.OnRestore("k", 2500ms, 2600ms, 7s);
  keys.OnMirroredRead(Op("b", 8s), 1);
  EXPECT_EQ(Found(), "");
  keys.OnMirroredRead(Op("a", 9s), 1);
  EXPECT_EQ(Found(), kMirroredWrites);
}

TEST_F(ReplicationTest, TheLoserOfConcurrentSharedWritesIsListedWhereItWasAccepted) {
  Write("a", 1s, 0);
  Write("b", 1s, 1);
  keys.CheckSharedEnd(Op("b", 9s), {{0, "k", "a"}}, 20ms);
  EXPECT_EQ(Found(), "");
  keys.CheckSharedEnd(Op("b", 9s), {{1, "k", "a"}}, 20ms);
  EXPECT_EQ(Found(), kSharedWrites);
}

TEST_F(ReplicationTest, ASharedWriteWinsOverWhatItSaw) {
  Write("a", 1s, 0);
  keys.OnSharedRead(Op("a", 2s), 1);
  Write(kMissing, 3s, 1);
  keys.OnSharedRead(Op("a", 4s), 0);
  keys.CheckSharedEnd(Op(kMissing, 9s), {}, 20ms);
  EXPECT_EQ(Found(), "");
  keys.OnSharedRead(Op("a", 5s), 1);
  EXPECT_EQ(Found(), kNoResurrection);
  keys.CheckSharedEnd(Op("a", 9s), {}, 20ms);
  EXPECT_EQ(Found(), kNoResurrection);
}

TEST_F(ReplicationTest, AFailoverListsTheLatestLostWrite) {
  Write("a", 1s);
  Write("b", 2s);
  keys.CheckStandbyEnd(Op("b", 9s), {});
  keys.CheckStandbyEnd(Op(kMissing, 9s), {{0, "k", "b"}});
  EXPECT_EQ(Found(), "");
  keys.CheckStandbyEnd(Op(kMissing, 9s), {{0, "k", "a"}});
  EXPECT_EQ(Found(), kLostWrites);
}

TEST_F(ReplicationTest, AnOldPrimaryIsFencedUntilItHasALaterEpoch) {
  Fencing fencing(findings);
  fencing.OnEpoch(1, 2, 1s, 1s);
  fencing.OnAcknowledged(Op("new", 2s), 1);
  fencing.OnAcknowledged(Op("concurrent", 2s), 0);
  fencing.OnEpoch(0, 1, 3s, 3s);
  EXPECT_EQ(Found(), "");
  fencing.OnAcknowledged(Op("late", 4s), 0);
  fencing.OnEpoch(0, 1, 5s, 5s);
  EXPECT_EQ(Found(), kFencing);
  fencing.OnAcknowledged(Op("after failback", 6s), 0);
  fencing.OnEpoch(0, 3, 7s, 7s);
  EXPECT_EQ(Found(), "");
}

}  // namespace
}  // namespace konsul::checkers
