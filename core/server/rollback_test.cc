#include "core/server/rollback.h"

#include "absl/strings/str_cat.h"
#include "gtest/gtest.h"

namespace konsul::server {
namespace {

raft::Member MemberOf(uint64_t id) { return {NodeId(id), absl::StrCat("s", id), "127.0.0.1:1"}; }

// Server 1 of three has only the first entry, although server 2 saw it commit ten.
class RollbackTest : public ::testing::Test {
 protected:
  RollbackTest() {
    EXPECT_TRUE(raft_.Bootstrap({}, {.voters = members_, .cluster = ClusterId(7)}).ok());
    EXPECT_TRUE(rollback_.OnIntroduction(Peer(2)));
  }

  Introduction Peer(uint64_t id) const {
    return {.id = NodeId(id),
            .view = members_,
            .log_end = Index(10),
            .last_term = Term(2),
            .term = Term(2),
            .reached = {{NodeId(1), Term(2), Index(10)}}};
  }
  bool MayVote(uint64_t last_index = 10) const {
    raft::VoteRequest request;
    request.last_index = Index(last_index);
    request.last_term = Term(2);
    return rollback_.Admits({.from = NodeId(2), .to = NodeId(1), .term = Term(3), .body = request});
  }

  const std::vector<raft::Member> members_ = {MemberOf(1), MemberOf(2), MemberOf(3)};
  raft::Raft raft_{NodeId(1), {}, {}, {}};
  Rollback rollback_{raft_};
};

TEST_F(RollbackTest, AVoterWithoutALogCountsAsHeard) {
  EXPECT_FALSE(MayVote());
  rollback_.OnIntroduction({.id = NodeId(3)});
  EXPECT_TRUE(MayVote());
  EXPECT_FALSE(MayVote(9));
}

TEST_F(RollbackTest, AMemberThatItHasForgottenIsHeardHoweverManyFailedToJoin) {
  for (uint64_t id = 100; id < 3000; ++id) rollback_.OnIntroduction({.id = NodeId(id)});
  Introduction third = Peer(3);
  third.view.push_back(MemberOf(4));
  rollback_.OnIntroduction(third);
  EXPECT_FALSE(MayVote());
  rollback_.OnIntroduction(Peer(4));
  EXPECT_TRUE(MayVote());
}

}  // namespace
}  // namespace konsul::server
