#include "core/cluster/metric_history.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>

#include "gtest/gtest.h"

namespace konsul::cluster {
namespace {

constexpr int64_t kStart = 1'800'000'000;  // a multiple of five minutes

struct ManualClock final : env::Clock {
  Instant Now() const override { return now; }
  WallTime WallNow() const override { return {now.ns + wall_offset.count()}; }

  Instant now{7};
  Duration wall_offset = kStart * 1s - 7ns;
};

class MetricHistoryTest : public testing::Test {
 protected:
  // Samples whenever it is due. `keys` holds the seconds since the start.
  void Run(Duration duration) {
    const Instant end = clock_.now + duration;
    while (history_.NextSample() <= end) {
      clock_.now = std::max(clock_.now, history_.NextSample());
      reading_.keys = static_cast<uint64_t>(clock_.now.ns / 1'000'000'000);
      history_.Sample(reading_);
    }
    clock_.now = end;
  }
  void Request(const std::string& method, Duration taken, const std::string& index = "") {
    history_.Record({.method = method, .query = {{"index", index}}}, clock_.now - taken);
  }
  MetricPoint Newest(Duration range = 2s) { return history_.Last(range).points.back(); }

  ManualClock clock_;
  MetricHistory history_{clock_};
  MetricReading reading_;
};

TEST_F(MetricHistoryTest, HasNoPointsBeforeTheStart) {
  EXPECT_TRUE(history_.Last(24h).points.empty());
  Run(5s);
  const MetricHistory::Window window = history_.Last(24h);
  EXPECT_EQ(window.interval, 2);
  EXPECT_EQ(window.first, kStart + 2);
  EXPECT_EQ(window.points.size(), 2);
  EXPECT_EQ(history_.Last(1ns).points.size(), 1);
  EXPECT_TRUE(std::isnan(Newest().memory_bytes));
}

TEST_F(MetricHistoryTest, TimesAreRoundAndTheFirstRateCoversAPartialInterval) {
  clock_.now = clock_.now + 1500ms;
  MetricHistory late(clock_);
  EXPECT_EQ(late.NextSample(), clock_.now + 500ms);
  clock_.now = late.NextSample();
  late.Sample({.writes = 5});
  EXPECT_EQ(late.Last(5min).first, kStart + 2);
  EXPECT_EQ(late.Last(5min).points.at(0).writes, 10);
}

TEST_F(MetricHistoryTest, QuantilesAndRatesAreThoseOfTheirInterval) {
  for (int i = 1; i <= 100; ++i) Request("PUT", i * 1ms);
  reading_.reads = 30;
  Run(2s);
  EXPECT_NEAR(Newest().write_latency_p50, 0.050, 0.050 * 0.03);
  EXPECT_NEAR(Newest().write_latency_p99, 0.099, 0.099 * 0.03);
  EXPECT_EQ(Newest().requests, 50);
  EXPECT_EQ(Newest().reads, 15);
  Request("GET", 200us);
  Run(2s);
  EXPECT_NEAR(Newest().request_latency_p99, 0.0002, 0.0002 * 0.03);
  EXPECT_TRUE(std::isnan(Newest().write_latency_p50));
  EXPECT_EQ(Newest().reads, 0);
}

TEST_F(MetricHistoryTest, ExtremeLatenciesAreClamped) {
  Request("GET", 0s);
  Request("GET", 100h);
  Run(2s);
  EXPECT_EQ(Newest().request_latency_p50, 1e-6);
  EXPECT_NEAR(Newest().request_latency_p99, 263, 1);
}

TEST_F(MetricHistoryTest, BlockingQueriesAreCountedButNotTimed) {
  Request("GET", 5min, "10");
  Run(2s);
  EXPECT_EQ(Newest().requests, 0.5);
  EXPECT_TRUE(std::isnan(Newest().request_latency_p50));
  Request("GET", 1ms, "0");
  Run(2s);
  EXPECT_FALSE(std::isnan(Newest().request_latency_p50));
}

TEST_F(MetricHistoryTest, CoarseTiersCoverAllRequestsAndKeepTheHighestLag) {
  Run(1h);
  for (int i = 0; i < 89; ++i) Request("PUT", 1ms);
  reading_.replication_lag = 9;
  Run(2s);
  Request("PUT", 1s);
  reading_.replication_lag = 1;
  Run(28s);
  EXPECT_NEAR(Newest(1h).write_latency_p50, 0.001, 0.00003);
  EXPECT_NEAR(Newest(1h).write_latency_p99, 1, 0.03);
  EXPECT_EQ(Newest(1h).requests, 3);
  EXPECT_EQ(Newest(1h).replication_lag, 9);
  EXPECT_EQ(Newest(2s).replication_lag, 1);
}

TEST_F(MetricHistoryTest, EachTierWrapsAroundAtItsLimit) {
  Run(50h);
  const struct {
    Duration range;
    int64_t interval;
    size_t points;
  } cases[] = {{15min, 2, 450},    {15min + 1s, 30, 31}, {6h, 30, 720},
               {6h + 1s, 300, 73}, {24h, 300, 288},      {240h, 300, 288}};
  for (const auto& [range, interval, points] : cases) {
    const MetricHistory::Window window = history_.Last(range);
    EXPECT_EQ(window.interval, interval);
    ASSERT_EQ(window.points.size(), points);
    int64_t time = window.first;
    for (const MetricPoint& point : window.points) {
      ASSERT_EQ(point.keys, time - kStart);
      time += interval;
    }
    EXPECT_EQ(window.points.back().keys, 50 * 3600);
  }
}

TEST_F(MetricHistoryTest, APauseLeavesAGapAndNoSpike) {
  Run(1h);
  for (const Duration pause : {Duration(10s), Duration(1000h)}) {
    clock_.now = clock_.now + pause;
    reading_.writes += static_cast<uint64_t>(3 * pause / 1s);
    Run(0s);
    const MetricHistory::Window window = history_.Last(15min);
    EXPECT_EQ(std::ranges::count_if(window.points, [](auto& p) { return std::isnan(p.keys); }),
              pause == 10s ? 4 : 449);
    EXPECT_EQ(window.points.back().writes, 3);
  }
}

TEST_F(MetricHistoryTest, AWallClockStepOnlyShiftsTheTimes) {
  Run(10s);
  clock_.wall_offset += 700ms;
  EXPECT_EQ(history_.Last(5min).first, kStart + 2);
  clock_.wall_offset -= 1h + 700ms;
  Run(10s);
  EXPECT_EQ(history_.Last(5min).first, kStart + 2 - 3600);
  EXPECT_EQ(history_.Last(5min).points.size(), 10);
}

TEST_F(MetricHistoryTest, ACounterThatRestartsHasNoRate) {
  reading_.dns_queries = 8;
  Run(2s);
  reading_.dns_queries = 0;
  Run(2s);
  EXPECT_TRUE(std::isnan(Newest().dns_queries));
}

}  // namespace
}  // namespace konsul::cluster
