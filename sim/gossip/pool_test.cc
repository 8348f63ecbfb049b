// What a whole pool promises: all find out what is true, and nobody who is well is taken for
// failed. `konsul-sim gossip --seeds 5000` looks further.
#include "sim/gossip/pool.h"

#include <gtest/gtest.h>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "sim/gossip/crowd.h"
#include "sim/gossip/experiment.h"
#include "sim/gossip/trial.h"

namespace konsul::sim {
namespace {

class PoolTrialTest : public ::testing::TestWithParam<PoolTrial> {};

TEST_P(PoolTrialTest, KeepsItsPromises) {
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    EXPECT_EQ(GetParam().run(seed).finding, "") << GetParam().name << ", seed " << seed;
  }
}

INSTANTIATE_TEST_SUITE_P(All, PoolTrialTest, ::testing::ValuesIn(PoolTrials()),
                         [](const auto& trial) {
                           return absl::StrReplaceAll(trial.param.name, {{"-", "_"}});
                         });

TEST(PoolTest, TheSameSeedGivesTheSameRun) {
  const auto run = [](uint64_t seed) {
    GossipPool pool({.seed = seed, .faults = {.lost = 20}});
    std::string events;
    pool.SetObserver([&](size_t member, const gossip::Event& event) {
      absl::StrAppend(&events, pool.now().ns, " ", member, " ", gossip::EventName(event.kind), " ",
                      event.member.profile->name, "\n");
    });
    for (int i = 0; i < 12; ++i) pool.Join(pool.Add(absl::StrCat("m", i)), 0);
    pool.RunFor(1min);
    pool.Kill(3);
    pool.RunFor(1min);
    return events;
  };
  EXPECT_EQ(run(7), run(7));
  EXPECT_NE(run(7), run(8));
}

// More at once than packets can tell of. Sums of messages, not times: a machine may be slow.
TEST(PoolTest, ManyThatBeginTogetherSoonKnowEachOtherAndThenSayLittle) {
  constexpr size_t kMembers = 250;
  const Growth growth = MeasureGrowth(1, kMembers, 2s, [] { return Duration(); });
  EXPECT_LT(growth.all_know_all, 15s);
  EXPECT_LT(growth.growing.exchange_bytes, 200 * kMembers) << "each learns of each once, or twice";
  EXPECT_LT(growth.calm.packet_bytes, 100);
  EXPECT_LT(growth.calm.exchange_bytes, kMembers) << "only differences are told";
}

TEST(PoolTest, TheModelOfALargePoolAgreesWithRealMembers) {
  const Detection real = TimeDetection({}, 1, kCrowdKilled);
  const CrowdResult model = SimulateCrowd(1, kPaperMembers);
  EXPECT_EQ(model.members_up, kPaperMembers - kCrowdKilled);
  EXPECT_NEAR(ToSeconds(model.all_know.value_or(0s)),
              ToSeconds(*std::max_element(real.all.begin(), real.all.end())), 4);
}

TEST(PoolTest, AScanSurvivesChangesInItsPauses) {
  GossipPool pool({.gossip = {.members_per_turn = 2}});
  for (const char* name : {"a", "b", "c", "d", "e", "f"}) pool.Add(name);
  pool.Introduce();
  std::string seen;
  pool.at(0)->ForEachMember([&](const gossip::Member& each) { seen += each.profile->name; }, false,
                            [&] {
                              seen += "|";
                              pool.at(0)->Forget(pool.Now(), [](const gossip::Profile& each) {
                                return each.name <= "c";
                              });
                            });
  EXPECT_EQ(seen, "ab|de|f");
}

}  // namespace
}  // namespace konsul::sim
