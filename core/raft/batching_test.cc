// What a leader holds back for Options::batch_delay: commit notices and small appends.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <utility>
#include <vector>

#include "tests/support/core/raft/paper.h"

namespace konsul::raft::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

class BatchingTest : public OneServerTest {
 protected:
  // Leads three servers; entry 3 is in flight.
  void SetUp() override {
    options_.batch_delay = 1ms;
    Start(3, {1}, 1);
    Lead(3);
    cluster_->wire.clear();
    Acknowledge(2, 2);
    Acknowledge(3, 2);
    first_of_term_ = Notices();
    Propose("a");
    cluster_->wire.clear();
  }
  // The recipient and commit index of each message sent since the last call.
  std::vector<std::pair<uint64_t, uint64_t>> Notices() {
    std::vector<std::pair<uint64_t, uint64_t>> notices;
    for (const auto& [to, append] : Sent<AppendRequest>()) {
      notices.emplace_back(to.value, append.commit.value);
    }
    return notices;
  }
  void Expedite(uint64_t index) {
    raft().ExpediteCommit(Index(index));
    cluster_->Pump(server());
  }

  std::vector<std::pair<uint64_t, uint64_t>> first_of_term_;
};

TEST_F(BatchingTest, TheFirstCommitOfATermIsSentAtOnce) {
  EXPECT_THAT(first_of_term_, ElementsAre(Pair(2, 2), Pair(3, 2)));
}

TEST_F(BatchingTest, TheNextAppendCarriesTheCommitIndex) {
  Acknowledge(2, 3);
  Acknowledge(3, 3);
  EXPECT_EQ(status().commit, Index(3));
  EXPECT_THAT(Notices(), IsEmpty());
  Propose("b");
  EXPECT_THAT(Notices(), ElementsAre(Pair(2, 3), Pair(3, 3)));
  Timeout();
  EXPECT_THAT(Notices(), IsEmpty());
}

TEST_F(BatchingTest, WithoutAnAppendTheCommitIndexIsSentAfterTheDelay) {
  Acknowledge(2, 3);
  EXPECT_EQ(raft().NextDeadline(), now() + 1ms);
  Timeout();
  EXPECT_THAT(Notices(), ElementsAre(Pair(2, 3)));
  EXPECT_GT(raft().NextDeadline(), now() + 1ms);
  // The slower follower does not wait again.
  Acknowledge(3, 3);
  EXPECT_THAT(Notices(), ElementsAre(Pair(3, 3)));
}

TEST_F(BatchingTest, AWaitingFollowerIsToldAtOnce) {
  Acknowledge(2, 3);
  Expedite(3);
  EXPECT_THAT(Notices(), ElementsAre(Pair(2, 3)));
}

TEST_F(BatchingTest, AnEntryCanBeExpeditedBeforeItCommits) {
  Expedite(3);
  EXPECT_THAT(Notices(), IsEmpty());
  Acknowledge(2, 3);
  EXPECT_THAT(Notices(), ElementsAre(Pair(2, 3)));
}

TEST_F(BatchingTest, EntriesWaitForTheReplyToTheAppendInFlight) {
  Propose("b");
  Propose("c");
  EXPECT_THAT(Notices(), IsEmpty());
  Acknowledge(2, 3);
  EXPECT_EQ(OnlySent<AppendRequest>().entries.size(), 2U);
}

TEST_F(BatchingTest, EntriesWaitNoLongerThanTheDelay) {
  const Instant sent = now();
  Wait(400us);
  Propose("b");
  EXPECT_EQ(raft().NextDeadline(), sent + 1ms);
  Timeout();
  EXPECT_THAT(Notices(), ElementsAre(Pair(2, 2), Pair(3, 2)));
  EXPECT_GT(raft().NextDeadline(), now() + 1ms);
}

// Otherwise it could commit first, and the removed server would never receive it.
TEST_F(BatchingTest, AConfigurationDoesNotWait) {
  ASSERT_TRUE(raft().ProposeConfiguration(cluster_->Now(), MakeConfiguration(2)).ok());
  cluster_->Pump(server());
  EXPECT_THAT(Notices(), ElementsAre(Pair(2, 2), Pair(3, 2)));
}

TEST_F(BatchingTest, AFullBatchDoesNotWait) {
  for (int i = 0; i < 63; ++i) Propose("b");
  EXPECT_THAT(Notices(), IsEmpty());
  Propose("c");
  EXPECT_THAT(Notices(), ElementsAre(Pair(2, 2), Pair(3, 2)));
}

}  // namespace
}  // namespace konsul::raft::testing
