#include "chaos/real/packet_queue.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace konsul::chaos::real {
namespace {

constexpr PacketQueue::Link kLink{0, 1};

std::string Frame(int number) { return std::string(96, '.') + std::to_string(1000 + number); }

// Sends `count` frames of 100 bytes at time 0 and returns what has arrived by `until`.
std::vector<std::string> Send(PacketQueue& queue, int count, Duration until) {
  for (int i = 0; i < count; ++i) queue.Push(0s, kLink, Frame(i));
  std::vector<std::string> arrived;
  while (const auto packet = queue.Pop(until)) arrived.push_back(packet->frame);
  return arrived;
}

PacketQueue Shaped(const LinkShape& shape) {
  PacketQueue queue(env::Random(1));
  queue.Shape(kLink, shape);
  return queue;
}

TEST(PacketQueue, JitterDelaysWithoutReordering) {
  PacketQueue queue = Shaped({.latency = 10ms, .jitter = 5ms});
  EXPECT_TRUE(Send(queue, 100, 9ms).empty());
  const std::vector<std::string> arrived = Send(queue, 0, 15ms);
  EXPECT_EQ(arrived.size(), 100u);
  EXPECT_TRUE(std::ranges::is_sorted(arrived));
  EXPECT_EQ(queue.next(), Duration::max());
}

TEST(PacketQueue, ABlackHoleDropsOnlyLargerPackets) {
  PacketQueue queue = Shaped({.packet_max = 86});  // and 14 bytes of Ethernet
  EXPECT_EQ(Send(queue, 3, 0s).size(), 3u);
  queue.Shape(kLink, {.packet_max = 85});
  EXPECT_TRUE(Send(queue, 2, 1s).empty());
  EXPECT_EQ(queue.Count(kLink).dropped, 2u);
}

TEST(PacketQueue, ACutIsOneWayAndTakesPacketsInFlight) {
  PacketQueue queue = Shaped({.latency = 10ms});
  Send(queue, 3, 0s);
  queue.Shape(kLink, {.cut = true});
  EXPECT_TRUE(Send(queue, 2, 1s).empty());
  EXPECT_EQ(queue.Count(kLink).dropped, 5u);
  queue.Push(1s, {1, 0}, Frame(0));
  EXPECT_TRUE(queue.Pop(1s).has_value());
}

TEST(PacketQueue, LosesDuplicatesCorruptsAndReorders) {
  PacketQueue lossy = Shaped({.loss_ppm = 300'000});
  const size_t arrived = Send(lossy, 1000, 1s).size();
  EXPECT_NEAR(static_cast<double>(arrived), 700, 60);
  EXPECT_EQ(lossy.Count(kLink).dropped, 1000 - arrived);
  PacketQueue twice = Shaped({.duplicate_ppm = 1'000'000});
  EXPECT_EQ(Send(twice, 10, 1s).size(), 20u);
  PacketQueue corrupt = Shaped({.corrupt_ppm = 1'000'000});
  EXPECT_NE(Send(corrupt, 1, 1s).at(0), Frame(0));
  PacketQueue reorder = Shaped({.reorder_ppm = 500'000});
  EXPECT_FALSE(std::ranges::is_sorted(Send(reorder, 100, 1s)));
}

TEST(PacketQueue, ARateLimitsThroughputAndBacklog) {
  PacketQueue queue = Shaped({.rate = 10'000});
  EXPECT_EQ(Send(queue, 1000, 500ms).size(), 50u);
  EXPECT_EQ(Send(queue, 0, 1h).size(), 51u);
  EXPECT_EQ(queue.Count(kLink).dropped, 899u);
}

TEST(PacketQueue, HoldsNoMoreThanItsLimit) {
  PacketQueue queue = Shaped({.latency = 1h});
  for (int i = 0; i < 70; ++i) queue.Push(0s, kLink, std::string(1 << 20, '.'));
  EXPECT_EQ(queue.Count(kLink).dropped, 70 - (PacketQueue::kBytesMax >> 20));
}

}  // namespace
}  // namespace konsul::chaos::real
