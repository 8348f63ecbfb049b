#include "core/base/lru.h"

#include "gtest/gtest.h"

namespace konsul {
namespace {

TEST(Lru, EvictsTheLeastRecentlyUsedByWeight) {
  Lru<int> cache(3);
  cache.Put("a", 1);
  cache.Put("b", 2);
  cache.Put("b", 3);
  EXPECT_EQ(*cache.Find("b"), 3);
  EXPECT_EQ(*cache.Find("a"), 1);
  cache.Put("c", 4, 2);
  EXPECT_EQ(cache.Find("b"), nullptr);
  EXPECT_EQ(cache.size(), 2u);
  cache.Put("heavier than the limit", 5, 4);
  EXPECT_EQ(cache.size(), 0u);
}

}  // namespace
}  // namespace konsul
