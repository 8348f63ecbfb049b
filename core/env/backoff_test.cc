#include "core/env/backoff.h"

#include <algorithm>

#include "gtest/gtest.h"

namespace konsul::env {
namespace {

TEST(BackoffTest, DoublesUpToTheCapUntilItIsReset) {
  Backoff backoff(1s, 5s);
  for (const Duration expected : {1s, 2s, 4s, 5s, 5s}) {
    EXPECT_EQ(backoff.delay(), expected);
    EXPECT_EQ(backoff.Next(), expected);
  }
  EXPECT_EQ(backoff.retries(), 5U);
  backoff.Reset();
  EXPECT_EQ(backoff.retries(), 0U);
  EXPECT_EQ(backoff.Next(), 1s);
}

TEST(BackoffTest, NeverExceedsTheCapOrOverflows) {
  EXPECT_EQ(Backoff(2s, 1s).Next(), 1s);
  Backoff backoff(1s, Duration::max());
  for (int i = 0; i < 100; ++i) EXPECT_GE(backoff.Next(), 1s);
  EXPECT_EQ(backoff.Next(), Duration::max());
}

TEST(BackoffTest, JitterCoversTheUpperHalfOfTheDelay) {
  Random random(1);
  Backoff backoff(1s, 1s);
  Duration shortest = 1h, longest = 0s;
  for (int i = 0; i < 1000; ++i) {
    const Duration delay = backoff.Next(random);
    shortest = std::min(shortest, delay);
    longest = std::max(longest, delay);
  }
  EXPECT_GE(shortest, 500ms);
  EXPECT_LT(shortest, 550ms);
  EXPECT_GT(longest, 950ms);
  EXPECT_LE(longest, 1s);
  EXPECT_EQ(Jitter(0s, random), 0s);
}

}  // namespace
}  // namespace konsul::env
