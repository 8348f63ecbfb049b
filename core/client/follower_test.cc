#include "core/client/follower.h"

#include <string>
#include <vector>

#include "core/http/uri.h"
#include "gtest/gtest.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::client {
namespace {

class FollowerTest : public ::testing::Test {
 protected:
  // The target of the next request, whose response takes `time` and has this position.
  std::string Exchange(Follower& follower, const std::string& position, Duration time = 0s) {
    std::vector<http::QueryParameter> query;
    world_.OnFiber([&] {
      EXPECT_TRUE(follower.Wait().ok());
      EXPECT_GE(world_.env.clock.Now(), follower.due());
      follower.Prepare(query);
      EXPECT_TRUE(world_.env.Sleep(time).ok());
      http::Response response;
      if (!position.empty()) response.headers.Set(header_, position);
      follower.Take(response);
      pause_ = PauseOf(follower);
    });
    return http::BuildTarget("/", query);
  }
  Duration PauseOf(const Follower& follower) { return follower.due() - world_.env.clock.Now(); }

  http::MemoryWorld world_;
  Follower::Options options_{.wait = 1min, .interval = 10ms, .poll = 7s, .backoff = {1s, 4s}};
  std::string header_ = "X-Consul-Index";
  Duration pause_{};  // after the last response
};

TEST_F(FollowerTest, BlocksOnTheLastIndex) {
  Follower follower(world_.env, options_);
  EXPECT_EQ(Exchange(follower, "7"), "/");
  EXPECT_EQ(Exchange(follower, "10"), "/?index=7&wait=60s");
  EXPECT_EQ(follower.index(), 10U);
  EXPECT_EQ(pause_, 10ms);
  follower.Restart();
  EXPECT_EQ(follower.due(), Instant::Past());
  EXPECT_EQ(Exchange(follower, "10"), "/");
}

TEST_F(FollowerTest, RestartsWhenTheIndexGoesBackwards) {
  Follower follower(world_.env, {});
  Exchange(follower, "10");
  EXPECT_EQ(Exchange(follower, "9"), "/?index=10");
  EXPECT_EQ(Exchange(follower, "9"), "/");
  EXPECT_EQ(Exchange(follower, "11"), "/?index=9");
}

TEST_F(FollowerTest, PollsWithoutAnIndex) {
  Follower follower(world_.env, options_);
  Exchange(follower, "7");
  for (const char* position : {"0", "", "", "seven"}) {
    Exchange(follower, position);
    EXPECT_FALSE(follower.blocks());
    EXPECT_EQ(pause_, 7s);
  }
}

TEST_F(FollowerTest, HashesHaveNoOrder) {
  options_.by_hash = true;
  header_ = "X-Consul-ContentHash";
  Follower follower(world_.env, options_);
  Exchange(follower, "9");
  EXPECT_EQ(Exchange(follower, "3"), "/?hash=9&wait=60s");
  EXPECT_EQ(Exchange(follower, "ab"), "/?hash=3&wait=60s");
  EXPECT_EQ(Exchange(follower, ""), "/?hash=ab&wait=60s");
  EXPECT_EQ(pause_, 7s);
}

TEST_F(FollowerTest, LimitsTheRateOfQueriesThatDoNotWait) {
  Follower follower(world_.env, options_);
  Exchange(follower, "7");
  for (const Duration expected : {900ms, 1900ms, 3900ms, 3900ms}) {
    EXPECT_EQ(Exchange(follower, "7", 100ms), "/?index=7&wait=60s");
    EXPECT_EQ(pause_, expected);
  }
  Exchange(follower, "7", 5s);  // a server with a low limit on the wait time
  EXPECT_EQ(pause_, 10ms);
  Exchange(follower, "7");
  EXPECT_EQ(pause_, 1s);
}

TEST_F(FollowerTest, BacksOffAfterErrorsUntilAResponseArrives) {
  Follower follower(world_.env, options_);
  Exchange(follower, "7");
  for (const Duration expected : {1s, 2s, 4s, 4s}) {
    follower.Fail();
    EXPECT_EQ(PauseOf(follower), expected);
  }
  EXPECT_EQ(Exchange(follower, "7"), "/");
  follower.Fail();
  EXPECT_EQ(PauseOf(follower), 1s);
}

TEST_F(FollowerTest, JitterShortensTheDelay) {
  options_.jitter = env::Random(1);
  Follower follower(world_.env, options_);
  follower.Fail();
  EXPECT_GE(PauseOf(follower), 500ms);
  EXPECT_LT(PauseOf(follower), 1s);
}

}  // namespace
}  // namespace konsul::client
