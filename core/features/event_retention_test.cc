// Retention of user events in the state machine.
#include <cstdint>
#include <string>

#include "core/event/event.h"
#include "core/event/retention.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

using event::Event;
using event::kEventsKept;

class EventRetentionTest : public ::testing::Test {
 protected:
  void Enable() { ASSERT_EQ(world.Say(state::RaiseLevel{state::kLevelHistory}), "ok"); }
  void Fire(uint64_t count, Event event = {.name = "e", .time = 1s, .retained = true}) {
    event.id = "1";
    while (count-- > 0) ASSERT_EQ(world.Say(event), "ok");
  }
  uint64_t Rows() const { return world.Rows(state::Table::kEvents); }
  Event At(uint64_t ltime) {
    return state::FindRow<Event>(*world.store().Read(), state::EncodeU64(ltime))->value();
  }
  uint64_t Due(Duration cutoff) { return *event::DueThrough(*world.store().Read(), cutoff, 5s); }

  MachineWorld world;
};

TEST_F(EventRetentionTest, BelowItsLevelTheNewFieldsChangeNothing) {
  MachineWorld old;
  for (uint64_t i = 0; i < kEventsKept + 2; ++i) old.Apply(Event{.id = "1", .name = "e"});
  Fire(kEventsKept + 2);
  EXPECT_EQ(Rows(), kEventsKept);
  constexpr auto kEvents = static_cast<size_t>(state::Table::kEvents);
  EXPECT_TRUE(world.store().tables()[kEvents] == old.store().tables()[kEvents]);
  EXPECT_FALSE(world.store().Read()->Get(state::Table::kMeta, "events.bytes"));
  EXPECT_NE(world.Say(event::Expire{kEventsKept}), "ok");
  EXPECT_FALSE(At(kEventsKept).expired);
}

TEST_F(EventRetentionTest, ExpiryLeavesTheIndexesOfListsAlone) {
  Enable();
  Fire(kEventsKept);
  Fire(1, {.name = "deploy", .payload = "secret", .time = 2s, .retained = true});
  Fire(1, {.name = "e", .time = 3s, .retained = true});
  const auto index = [&](const char* name) { return *event::LastOf(*world.store().Read(), name); };
  const Index all = index(""), deploy = index("deploy"), other = index("other");
  EXPECT_EQ(Rows(), kEventsKept + 2);
  EXPECT_EQ(Due(1s - 1ns), 0u);
  EXPECT_EQ(Due(2s), kEventsKept + 1);
  EXPECT_EQ(world.Say(event::Expire{kEventsKept + 1}), "ok");
  EXPECT_EQ(Due(2s), 0u);
  EXPECT_EQ(*event::FloorOf(*world.store().Read()), deploy);
  EXPECT_EQ(At(kEventsKept + 1).payload, "");
  EXPECT_FALSE(At(kEventsKept + 2).expired);
  EXPECT_EQ(world.Say(event::Expire{UINT64_MAX}), "ok");
  EXPECT_EQ(Rows(), kEventsKept);
  EXPECT_EQ(index(""), all);
  EXPECT_EQ(index("deploy"), deploy);
  EXPECT_EQ(index("other"), other);
  EXPECT_GT(*event::LastChangeOf(*world.store().Read()), all);
  EXPECT_EQ(*state::ReadMetaU64(*world.store().Read(), "events.bytes"), 0u);
  Fire(3);
  EXPECT_EQ(Rows(), kEventsKept);
}

TEST_F(EventRetentionTest, EventsFromBeforeTheLevelExpireToo) {
  Fire(2);
  Enable();
  EXPECT_EQ(Due(4s), 0u);
  EXPECT_EQ(Due(5s), 2u);
}

TEST_F(EventRetentionTest, TurningItOffKeepsTheLast256) {
  Enable();
  Fire(kEventsKept + 10);
  Fire(1, {.name = "e", .time = 1s});
  EXPECT_EQ(Rows(), kEventsKept);
}

TEST_F(EventRetentionTest, CountAndBytesAreLimited) {
  Enable();
  Fire(kEventsKept + 1);
  // As if the rest of the bytes had been fired.
  const auto set = [&](absl::string_view key, uint64_t value) {
    const auto txn = world.store().Write();
    ASSERT_TRUE(txn->Put(state::Table::kMeta, key, state::EncodeU64(value)).ok());
    ASSERT_TRUE(txn->Commit().ok());
  };
  set("events.bytes", event::kRetainedBytesMax - 1);
  Fire(1);
  EXPECT_EQ(Rows(), kEventsKept + 2);
  Fire(1);
  EXPECT_EQ(Rows(), kEventsKept + 2);
  Fire(1, {.name = "e", .payload = std::string(100, 'x'), .time = 1s, .retained = true});
  EXPECT_EQ(Rows(), kEventsKept);
  // Likewise of the count. The oldest row has LTime 5.
  set("events.bytes", 1000);
  set(state::kMetaEventCount, event::kRetainedMax + 3);
  Fire(1);
  EXPECT_EQ(Rows(), kEventsKept + 1);
  Fire(1);
  EXPECT_EQ(Rows(), kEventsKept + 1);
}

}  // namespace
}  // namespace konsul::features
