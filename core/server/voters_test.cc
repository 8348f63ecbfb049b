#include "core/server/voters.h"

#include "absl/strings/str_split.h"
#include "gtest/gtest.h"

namespace konsul::server {
namespace {

// Each server is V (voter), F (failed voter), L (ready learner) or R (voter that has become a read
// replica), then its zone if it has one. The first leads. Returns their numbers, from 1.
std::string Choose(absl::string_view servers, VotingRules rules = {}) {
  std::vector<Candidate> candidates;
  for (const absl::string_view each : absl::StrSplit(servers, ' ')) {
    const NodeId id{candidates.size() + 1};
    candidates.push_back({id, each[0] != 'L', candidates.empty(), each[0] == 'R',
                          each[0] == 'F' ? Duration(2s) : Duration()});
    if (each.size() == 1) continue;
    rules.zone_tag = "zone";
    rules.zones[id] = std::string(each.substr(1));
  }
  std::string numbers;
  for (const NodeId id : ChooseVoters(candidates, rules, 1s)) numbers += std::to_string(id.value);
  return numbers;
}

TEST(Voters, PromotionDemotesStoppedVoters) {
  EXPECT_EQ(Choose("V L"), "12");
  EXPECT_EQ(Choose("V V V L"), "1234");
  EXPECT_EQ(Choose("V V F L"), "124");
  EXPECT_EQ(Choose("V V F L", {.cleanup = false}), "1234");
  EXPECT_EQ(Choose("V V F L", {.min_quorum = 4}), "1234");
}

TEST(Voters, FailureAloneDemotesOnlyWithoutTolerance) {
  EXPECT_EQ(Choose("V V F"), "123");
  EXPECT_EQ(Choose("V V V F"), "123");
  EXPECT_EQ(Choose("V V V V F"), "12345");
  EXPECT_EQ(Choose("V V V F F"), "123");
  EXPECT_EQ(Choose("V V F F"), "1234") << "no majority is left to agree";
}

TEST(Voters, ReadReplicasDoNotVote) {
  EXPECT_EQ(Choose("V V V R"), "123");
  EXPECT_EQ(Choose("R V"), "2");
  EXPECT_EQ(Choose("R"), "1") << "somebody has to";
}

TEST(Voters, OneServerOfEachZoneVotes) {
  EXPECT_EQ(Choose("Va Va Vb Vb Vc Vc"), "135");
  EXPECT_EQ(Choose("Va La Vb Lb Fc Lc"), "136");
  EXPECT_EQ(Choose("Va La Vb Lb Fc"), "123") << "a standby stands in for the lost zone";
  EXPECT_EQ(Choose("Va Va Vb Lb Lc"), "135") << "until that returns";
  EXPECT_EQ(Choose("Va La La La"), "123");
  EXPECT_EQ(Choose("Va Vb Vc L"), "1234");
}

}  // namespace
}  // namespace konsul::server
