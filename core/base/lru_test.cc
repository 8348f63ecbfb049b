#include "core/base/lru.h"

#include <string>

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

TEST(Lru, OneOwnerCannotFlushTheOthers) {
  Lru<int> cache(10);
  const auto flood = [&](absl::string_view owner) {
    for (int i = 0; i < 100; ++i) cache.Put(std::string(owner) + std::to_string(i), i, 1, owner);
  };
  flood("greedy");
  EXPECT_EQ(cache.size(), 10u) << "alone, it may use everything";
  cache.Put("a", 1, 2, "modest");
  cache.Put("b", 2, 2, "");
  flood("greedy");
  EXPECT_NE(cache.Find("a"), nullptr);
  EXPECT_NE(cache.Find("b"), nullptr);
  EXPECT_EQ(cache.size(), 8u);
  cache.Put("huge", 3, 11, "third");
  EXPECT_EQ(cache.size(), 8u);
}

TEST(Lru, ASweepContinuesAcrossOtherChanges) {
  Lru<int> cache(10);
  for (int i = 0; i < 8; ++i) cache.Put(std::to_string(i), i);
  std::string examined;
  const auto is_odd = [&](const std::string& key, int value) {
    examined += key;
    return value % 2 == 1;
  };
  cache.Sweep(2, is_odd);
  cache.Erase("5");
  cache.Find("4");
  cache.Sweep(100, is_odd);
  EXPECT_EQ(examined, "763210");
  cache.Sweep(100, is_odd);
  EXPECT_EQ(examined, "7632104620");
  EXPECT_EQ(cache.size(), 4u);
}

}  // namespace
}  // namespace konsul
