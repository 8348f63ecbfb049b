#include "net/faults/faulty_clock.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "tests/support/net/faults/fixture.h"

namespace konsul::faults {
namespace {

// Drives a scheduler of its own as the reactor does, in the simulator's time.
class ClockTest : public FaultTest {
 protected:
  ClockTest() {
    host_.Start([&](env::Env env) {
      driven_.emplace(env::Env{env.clock, env.network, env.disk, env.random, env.secrets,
                               scheduler_, env.logger});
      env.scheduler.SleepUntil(Instant::Never()).IgnoreError();
    });
    world_.RunFor(1s);
    faulty_ = &*driven_;
    faulty_->Tick();
  }

  // The true time that `body` takes on a fiber.
  Duration Drive(const std::function<void()>& body) {
    fiber::Group group(scheduler_);
    group.Spawn("test", body);
    turns_ = 0;
    return Time([&] {
      while (scheduler_.Run(faulty_->Tick()), !group.empty()) {
        world_.RunFor(std::min<Duration>(faulty_->SleepLimit(scheduler_.NextDeadline()), 1h));
        ++turns_;
      }
    });
  }
  Duration Sleep(Duration time) {
    return Drive([&] { EXPECT_TRUE(faulty_->env().Sleep(time).ok()); });
  }
  Instant Now() { return faulty_->env().clock.Now(); }
  Duration WallError() {
    return Duration(faulty_->env().clock.WallNow().ns - host_.clock().WallNow().ns);
  }

  fiber::StackPool stacks_;
  fiber::Scheduler scheduler_{stacks_};
  std::optional<FaultyEnv> driven_;
  int turns_ = 0;
};

TEST_F(ClockTest, WallFaultsLeaveTimersAloneAndHealCompletely) {
  Put("back", Body("clock", R"("Offset":"-1h")"));
  Put("forth", Body("clock", R"("Offset":"10m")"));
  Put("drift", Body("clock", R"("DriftPPM":100000,"DriftWallOnly":true)"));
  EXPECT_EQ(Sleep(10s), 10s);
  EXPECT_EQ(WallError(), -50min + 1s);
  EXPECT_GT(Remove("back"), 0);
  Put("freeze", Body("clock", R"("FreezeWall":true)", "20s"));
  EXPECT_EQ(Sleep(10s), 10s);
  EXPECT_EQ(WallError(), 10min + 1s - 10s);
  Remove("forth");
  Remove("drift");
  world_.RunFor(10s);
  EXPECT_EQ(WallError(), 0s);
}

TEST_F(ClockTest, TimersFollowTheDrift) {
  Put("fast", Body("clock", R"("DriftPPM":250000)"));
  EXPECT_EQ(Sleep(10s), 8s);
  EXPECT_EQ(turns_, 1);
  EXPECT_EQ(WallError(), 2s);
  Remove("fast");
  Put("slow", Body("clock", R"("DriftPPM":-500000)", "4s"));
  Put("slower", Body("clock", R"("DriftPPM":-500000)", "4s"));
  EXPECT_EQ(Sleep(10s), 12s);
}

TEST_F(ClockTest, AFreezeEndsWithItsLastLeaseWithoutSpinning) {
  Put("short", Body("clock", R"("Freeze":true)", "1s"));
  Put("long", Body("clock", R"("Freeze":true)", "5s"));
  EXPECT_EQ(Sleep(1ns), 5s + 1ns);
  EXPECT_EQ(turns_, 3);
  EXPECT_EQ(WallError(), 0s);
}

TEST_F(ClockTest, InjectedDelaysAndLeasesIgnoreTheFaultedClock) {
  Put("freeze", Body("clock", R"("Freeze":true)"));
  Put("delay", Body("disk-latency", R"("Delay":"2s")"));
  Put("error", Body("disk-error"));  // keeps the call from the simulated disk
  Put("step", Body("clock", R"("Offset":"1h","Monotonic":true)"));
  EXPECT_EQ(Drive([&] { EXPECT_FALSE(faulty_->env().disk.Exists("f").ok()); }), 2s);
  for (const Entry& entry : faulty_->List()) EXPECT_EQ(entry.expires_in, 10min - 2s) << entry.id;
}

TEST_F(ClockTest, AMonotonicStepIsForwardOnceAndPermanent) {
  const Instant begin = Now();
  Put("back", Body("clock", R"("Offset":"-1h","Monotonic":true)"));
  EXPECT_EQ(Now(), begin);
  const std::string step = Body("clock", R"("Offset":"1h","Monotonic":true)", "1s");
  Put("step", step);
  Put("step", step);
  world_.RunFor(2s);
  Put("step", step);
  EXPECT_EQ(WallError(), 0s);
  Remove("step");
  EXPECT_EQ(Now(), begin + 1h + 2s);
}

TEST_F(ClockTest, ExtremeOffsetsDoNotOverflow) {
  const std::string step = Body("clock", R"("Offset":"87600h","Monotonic":true)");
  for (int i = 0; i < 10; ++i) Put(absl::StrCat("step", i), step);
  EXPECT_TRUE(absl::IsFailedPrecondition(faulty_->Put("more", step).status()));
  EXPECT_EQ(Sleep(1s), 1s);
  for (const char* offset : {R"("Offset":"87600h")", R"("Offset":"-87600h")"}) {
    faulty_->HealAll();
    for (size_t i = 0; i < kActiveMax; ++i) Put(absl::StrCat(i), Body("clock", offset));
    EXPECT_GE(faulty_->env().clock.WallNow().ns, 0);
    EXPECT_GT(std::chrono::abs(WallError()), kOffsetMax);
  }
}

TEST_F(ClockTest, TheMonotonicClockNeverGoesBack) {
  const std::vector<std::string> faults = {
      R"("Freeze":true)", R"("DriftPPM":499999)", R"("DriftPPM":-333333)",
      R"("Offset":"-3s","Monotonic":true)", R"("Offset":"7ms","Monotonic":true)"};
  env::Random random(1);
  Instant last = Now();
  for (int i = 0; i < 5000; ++i) {
    const uint64_t which = random.Below(faults.size());
    if (random.Chance(1, 2)) {
      Put(absl::StrCat(which), Body("clock", faults[which], "100ms"));
    } else {
      faulty_->Remove(absl::StrCat(which)).IgnoreError();
    }
    ASSERT_GE(Now(), last);
    last = Now();
    world_.RunFor(Duration(random.Below(40'000'000)));
    ASSERT_GE(Now(), last);
    last = Now();
  }
}

}  // namespace
}  // namespace konsul::faults
