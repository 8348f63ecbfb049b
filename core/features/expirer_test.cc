#include "core/session/expirer.h"

#include <algorithm>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/catalog/node.h"
#include "core/kv/entry.h"
#include "core/state/command.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"
#include "tests/support/core/server/parts.h"

namespace konsul::features {
namespace {

using namespace konsul::server;  // NOLINT: a server is what this is on

constexpr Duration kSecond = 1s;

TEST(RenewalClockTest, CountsWhileItIsToldAndALeaderIsKnown) {
  session::RenewalClock clock;
  int64_t ms = 0;
  const auto tick = [&](int64_t after, bool known) {
    clock.Tick(Instant{(ms += after) * 1'000'000}, known);
    return clock.elapsed() / 1ms;
  };
  EXPECT_EQ(tick(0, true), 0);
  EXPECT_EQ(tick(100, true), 100);
  EXPECT_EQ(tick(5000, true), 300) << "it was asleep";
  EXPECT_EQ(tick(100, false), 300) << "nobody knows when in that time the leader went";
  EXPECT_EQ(tick(100, true), 300);
  EXPECT_EQ(tick(100, true), 400);
  EXPECT_EQ(tick(-1000, true), 400) << "the clock went back";
  clock.Pause();
  EXPECT_EQ(tick(150, true), 400);
}

TEST(ExpiryQueueTest, TheLastTimeCounts) {
  session::ExpiryQueue due;
  due.Add("a", 1, 1s);
  due.Add("b", 2, 5s);
  due.Add("a", 1, 10s);
  due.Add("b", 3, 20s);
  const auto over = [&](Duration now) {
    std::string names;
    for (const auto& each : due.Expired(now, 9))
      absl::StrAppend(&names, each.name, each.since, " ");
    return names;
  };
  EXPECT_EQ(over(9s), "");
  EXPECT_EQ(over(10s), "a1 ");
  EXPECT_EQ(over(20s), "a1 b3 ");
  EXPECT_EQ(due.Expired(20s, 1).size(), 1u);
  due.Remove("a");
  due.Remove("c");
  EXPECT_EQ(over(20s), "b3 ");
}

// A server of one with real tables: what it proposes is applied at once.
class ExpirerTest : public PartsTest, public Consensus {
 protected:
  ExpirerTest() { world_.Apply(catalog::Register{.node = {.name = "n"}}); }
  ~ExpirerTest() override { Stop(); }

  absl::StatusOr<std::string> Execute(std::string command, Instant) override {
    if (!reachable_) return absl::UnavailableError("No cluster leader");
    ++proposals_;
    return world_.ApplyBytes(command);
  }
  absl::StatusOr<ReadPoint> ReadBarrier(Consistency, Instant) override { return ReadPoint(); }
  std::string LeaderAddress() const override { return ""; }
  std::vector<std::string> PeerAddresses() const override { return {}; }

  void Start(uint32_t drift_max_ppm = 50'000) {
    expirer_.reset();  // it follows the old index
    watches_ = std::make_unique<state::WatchIndex>(scheduler);
    world_.machine().PublishTo(*watches_);
    group_ = std::make_unique<fiber::Group>(scheduler);
    expirer_ = std::make_unique<session::Expirer>(
        session::Expirer::World{clock, scheduler, logger_}, *this, world_.store(), *watches_,
        [this] { return leader_state_; }, drift_max_ppm);
    group_->Spawn("expirer", [this] { expirer_->Run(); });
    Run(clock.now);
  }
  void Stop() {
    if (group_ == nullptr) return;
    group_->Cancel();
    Run(clock.now);
    group_.reset();
  }
  // As it passes for a server that runs.
  void Pass(Duration d) {
    const Instant end = clock.now + d;
    while (clock.now < end) Run(std::min(end, clock.now + 20ms));
  }
  void Create(char digit, int64_t ttl_s, int64_t lock_delay_s = 0) {
    const std::string id = SessionId(digit);
    ASSERT_TRUE(world_
                    .Apply(session::Create{{.id = id,
                                            .node = "n",
                                            .lock_delay = lock_delay_s * kSecond,
                                            .ttl = ttl_s * kSecond}})
                    .success);
  }
  void Renew(char digit) { world_.Apply(session::Renew{SessionId(digit)}); }
  bool Lives(char digit) {
    return session::Find(*world_.store().Read(), SessionId(digit))->has_value();
  }

  class Quiet final : public Logger {
    bool Enabled(LogLevel) const override { return false; }
    void Write(LogLevel, absl::string_view, absl::string_view,
               absl::Span<const LogField>) override {}
  };

  Quiet logger_;
  features::MachineWorld world_;
  std::unique_ptr<state::WatchIndex> watches_;
  session::Expirer::LeaderState leader_state_{.is_leader = true, .leader_known = true};
  bool reachable_ = true;
  int proposals_ = 0;
  std::unique_ptr<session::Expirer> expirer_;
  std::unique_ptr<fiber::Group> group_;
};

TEST_F(ExpirerTest, ASessionEndsAfterItsTtlAndAMargin) {
  Start();
  Create('1', 10);
  Create('2', 0);
  Pass(10s);
  EXPECT_TRUE(Lives('1'));
  Pass(1s);
  EXPECT_FALSE(Lives('1'));
  EXPECT_TRUE(Lives('2'));
  EXPECT_EQ(proposals_, 1);
}

TEST_F(ExpirerTest, ARenewalBeginsItAnew) {
  Start();
  Create('1', 10);
  Pass(9s);
  Renew('1');
  Pass(10s);
  EXPECT_TRUE(Lives('1'));
  Pass(1s);
  EXPECT_FALSE(Lives('1'));
}

TEST_F(ExpirerTest, AFollowerCountsAndTheNextLeaderGoesOn) {
  leader_state_.is_leader = false;
  Start();
  Create('1', 10);
  Pass(9s);
  for (int election = 0; election < 5; ++election) {
    leader_state_.is_leader = true;
    Pass(100ms);
    leader_state_.is_leader = false;
    Pass(100ms);
  }
  EXPECT_EQ(proposals_, 0);
  EXPECT_TRUE(Lives('1'));
  leader_state_.is_leader = true;
  Pass(1s);
  EXPECT_FALSE(Lives('1'));
}

TEST_F(ExpirerTest, ASleepOfTheProcessIsNotHeldAgainstClients) {
  Start();
  Create('1', 10);
  Pass(5s);
  Run(clock.now + 60s);
  EXPECT_TRUE(Lives('1'));
  Pass(4500ms);
  EXPECT_TRUE(Lives('1'));
  Pass(1500ms);
  EXPECT_FALSE(Lives('1'));
}

TEST_F(ExpirerTest, NorIsALateTickThatItBeganIn) {
  Start(0);
  Create('1', 100);
  Pass(1s);
  clock.now = clock.now + 190ms;
  Create('2', 1);
  Pass(990ms);
  EXPECT_TRUE(Lives('2'));
  Pass(400ms);
  EXPECT_FALSE(Lives('2'));
}

TEST_F(ExpirerTest, NorIsATimeWithoutALeader) {
  Start();
  Create('1', 10);
  Pass(5s);
  leader_state_ = {.is_leader = false, .leader_known = false};
  Pass(60s);
  leader_state_ = {.is_leader = true, .leader_known = true};
  Pass(4500ms);
  EXPECT_TRUE(Lives('1'));
  Pass(1500ms);
  EXPECT_FALSE(Lives('1'));
}

TEST_F(ExpirerTest, ALargeWriteUsesUpNoTtlButABacklogDoes) {
  Start();
  Create('1', 10);
  leader_state_.applied = Index(1);
  leader_state_.commit = Index(1000);
  Pass(60s);
  for (int i = 0; i < 45; ++i) {
    leader_state_.applied = leader_state_.applied + 1;
    Pass(200ms);
  }
  EXPECT_TRUE(Lives('1'));
  leader_state_.applied = leader_state_.commit;
  Pass(1500ms);
  EXPECT_FALSE(Lives('1'));
}

TEST_F(ExpirerTest, WhatCouldNotBeProposedIsProposedAgain) {
  Start();
  Create('1', 10);
  reachable_ = false;
  Pass(20s);
  EXPECT_TRUE(Lives('1'));
  reachable_ = true;
  Pass(100ms);
  EXPECT_FALSE(Lives('1'));
}

TEST_F(ExpirerTest, ALockDelayEndsToo) {
  Start();
  Create('1', 0, 5);
  const std::string id = SessionId('1');
  world_.Apply(kv::Op{kv::Verb::kLock, "k", "", 0, 0, id});
  world_.Apply(session::Destroy{id});
  Create('2', 0);
  const std::string next = SessionId('2');
  const kv::Op lock{kv::Verb::kLock, "k", "", 0, 0, next};
  Pass(5s);
  EXPECT_EQ(world_.Say(lock), "no");
  Pass(600ms);
  EXPECT_EQ(world_.Say(lock), "ok");
}

TEST_F(ExpirerTest, AShortLockDelayIsShort) {
  Start();
  Create('1', 100);
  Pass(50ms);
  Create('2', 0);
  const std::string next = SessionId('2');
  const kv::Op lock{kv::Verb::kLock, "k", "", 0, 0, next};
  ASSERT_TRUE(
      world_
          .Apply(session::Create{{.id = SessionId('3'), .node = "n", .lock_delay = kSecond / 1000}})
          .success);
  world_.Apply(kv::Op{kv::Verb::kLock, "k", "", 0, 0, SessionId('3')});
  world_.Apply(session::Destroy{SessionId('3')});
  Run(clock.now);
  EXPECT_EQ(world_.Say(lock), "no");
  Run(clock.now + 1ms);
  EXPECT_EQ(world_.Say(lock), "no") << "the clock may run fast";
  Run(clock.now + 50us);
  EXPECT_EQ(world_.Say(lock), "ok");
}

TEST_F(ExpirerTest, ARestartedServerBeginsAnewFromTheTables) {
  Create('1', 10);
  Start();
  Pass(9s);
  Stop();
  Start();
  Pass(10s);
  EXPECT_TRUE(Lives('1'));
  Pass(1s);
  EXPECT_FALSE(Lives('1'));
}

TEST_F(ExpirerTest, NothingToDoCostsNothing) {
  Start();
  EXPECT_EQ(scheduler.NextDeadline(), Instant::Never());
  Create('1', 10);
  Pass(15s);
  EXPECT_EQ(scheduler.NextDeadline(), Instant::Never());
}

}  // namespace
}  // namespace konsul::features
