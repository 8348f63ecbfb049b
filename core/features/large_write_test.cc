// One command ends a bounded number of sessions and locks, and deletes a bounded number of keys.
#include <cstddef>
#include <string>

#include "absl/strings/str_format.h"
#include "core/catalog/large_node.h"
#include "core/catalog/node.h"
#include "core/kv/history/commands.h"
#include "core/kv/rules.h"
#include "core/session/remainder.h"
#include "core/tenancy/namespaces/removal.h"
#include "core/tenancy/namespaces/scoped.h"
#include "core/txn/txn.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

using kv::Verb;
using session::kEndedPerCommand;
using state::Table;
using ::testing::HasSubstr;

struct World : MachineWorld {
  explicit World(uint64_t level = state::kLevelShares) {
    Apply(state::RaiseLevel{level});
    SetCheck("passing");
  }
  ~World() { EXPECT_EQ(Contradiction(*store().Read()), ""); }

  static std::string Id(size_t number) { return absl::StrFormat("%036d", number); }
  void SetCheck(const std::string& status) {
    EXPECT_EQ(Say(catalog::Register{.node = {.name = "n"},
                                    .checks = {{.node = "n", .id = "c", .status = status}}}),
              "ok");
  }
  void Fill(const std::string& prefix, size_t keys, Verb verb, const std::string& session = "") {
    for (size_t done = 0; done < keys;) {
      txn::Txn txn;
      while (done < keys && txn.ops.size() < kv::kOpsMax)
        txn.ops.emplace_back(kv::Op{verb, absl::StrCat(prefix, done++), "v", 0, 0, session});
      EXPECT_EQ(Say(txn), "ok");
    }
  }
  void Hoard(size_t number, size_t locks) {
    const session::Session session = {
        .id = Id(number), .node = "n", .checks = {"c"}, .lock_delay = 1s, .ttl = 10s};
    EXPECT_EQ(Say(session::Create{session}), "ok");
    Fill(absl::StrCat(number, "/"), locks, Verb::kLock, Id(number));
  }
  size_t Alive() const { return Rows(Table::kSessions) + Rows(Table::kSessionKeys); }
  void SweepAll() {
    for (int i = 0; i < 20 && Rows(session::Remainder::kTable) > 0; ++i) {
      EXPECT_EQ(Contradiction(*store().Read()), "");
      Apply(session::Sweep());
    }
    EXPECT_EQ(Rows(session::Remainder::kTable), 0U);
  }
};

TEST(LargeWrite, ASessionEndsAtOnceAndLosesItsLocksInSteps) {
  World world;
  world.Hoard(1, 2 * kEndedPerCommand + 1);
  EXPECT_EQ(world.Say(session::Destroy{World::Id(1)}), "no");
  EXPECT_EQ(world.Say(session::Renew{World::Id(1)}), "no");
  EXPECT_THAT(world.Say(kv::Op{Verb::kLock, "k", "", 0, 0, World::Id(1)}), HasSubstr("invalid"));
  EXPECT_EQ(world.Rows(Table::kSessionKeys), kEndedPerCommand + 1);
  EXPECT_EQ(world.Say(session::Destroy{World::Id(1)}), "no");
  world.SweepAll();
  EXPECT_EQ(world.Say(session::Destroy{World::Id(1)}), "ok");
  EXPECT_EQ(world.Alive() + world.Rows(session::Remainder::kTable), 0U);
  EXPECT_EQ(world.Rows(Table::kLockDelays), 2 * kEndedPerCommand + 1);
}

TEST(LargeWrite, ASessionAtTheLimitOrBelowTheLevelEndsInOneCommand) {
  for (const bool is_old : {false, true}) {
    World world(is_old ? state::kLevelZones : state::kLevelShares);
    world.Hoard(1, kEndedPerCommand + (is_old ? 1 : 0));
    EXPECT_EQ(world.Say(session::Destroy{World::Id(1)}), "ok");
    EXPECT_EQ(world.Alive(), 0U);
  }
}

TEST(LargeWrite, TheOperationsOfACommandShareTheLimit) {
  World world;
  world.Hoard(1, kEndedPerCommand);
  world.Hoard(2, kEndedPerCommand);
  EXPECT_EQ(world.Say(txn::Txn{{session::Destroy{World::Id(1)}, session::Destroy{World::Id(2)}}}),
            "ok");
  EXPECT_EQ(world.Alive(), kEndedPerCommand);
  world.SweepAll();
  EXPECT_EQ(world.Alive(), 0U);
}

TEST(LargeWrite, ASmallSessionDoesNotWaitForALargeOne) {
  World world;
  world.Hoard(1, 4 * kEndedPerCommand);
  world.Hoard(2, 1);
  world.SetCheck("critical");
  world.Apply(session::Sweep());
  EXPECT_EQ(world.Rows(Table::kSessions), 0U);
  EXPECT_TRUE(world.store().Read()->Get(Table::kLockDelays, "2/0"));
  EXPECT_GT(world.Rows(Table::kSessionKeys), kEndedPerCommand);
}

TEST(LargeWrite, SessionsFromAfterAFailureStay) {
  for (const bool removes_node : {false, true}) {
    World world;
    for (size_t i = 0; i < 2 * kEndedPerCommand; ++i) world.Hoard(i, 0);
    if (removes_node) world.Apply(catalog::Deregister{.node = "n"});
    if (!removes_node) world.SetCheck("critical");
    EXPECT_EQ(world.Alive(), kEndedPerCommand);
    world.SetCheck("passing");
    world.Hoard(9999, 1);
    world.SweepAll();
    EXPECT_EQ(world.Alive(), 2U);
  }
}

TEST(LargeWrite, ARecordedOrLockedTreeIsRefusedUntilPartsOfItAreDeleted) {
  for (const Verb verb : {Verb::kSet, Verb::kLock}) {
    World world;
    world.Hoard(1, 0);
    if (verb == Verb::kSet) world.Apply(history::SetRule{.prefix = "t/", .max_bytes = 1024});
    world.Fill("t/", kv::kTreeRowsMax + 1, verb, World::Id(1));
    const kv::Delete whole = {"t/", true}, part = {.key = "t/", .recurse = true, .part = true};
    EXPECT_THAT(world.Say(whole), HasSubstr("at most 16384 keys"));
    EXPECT_EQ(world.Rows(Table::kKv), kv::kTreeRowsMax + 1);
    EXPECT_EQ(world.Say(part), "ok");
    EXPECT_EQ(world.Say(part), "no");
    EXPECT_EQ(world.Rows(Table::kKv), kv::kTreeRowsMax + 1 - kv::kTreePartKeys);
    EXPECT_EQ(world.Say(whole), "ok");
    EXPECT_EQ(world.Rows(Table::kKv), 0U);
  }
}

TEST(LargeWrite, LargeValuesOfARecordedTreeCountAsSeveralKeys) {
  constexpr size_t kKeys = kv::kTreeRowsMax / kv::kTreePartKeys;
  const std::string value(kv::kTreePartKeys * kv::kTreeKeyBytes, 'v');
  World world;
  world.Apply(history::SetRule{.prefix = "t/", .max_bytes = 1024});
  for (const char* prefix : {"t/", "unrecorded/"}) {
    for (size_t i = 0; i < kKeys; ++i) world.Apply(kv::Put{absl::StrCat(prefix, i), value});
  }
  EXPECT_EQ(world.Say(kv::Delete{"unrecorded/", true}), "ok");
  const kv::Delete whole = {"t/", true}, part = {.key = "t/", .recurse = true, .part = true};
  EXPECT_THAT(world.Say(whole), HasSubstr("for each KiB"));
  EXPECT_EQ(world.Say(part), "ok");
  EXPECT_EQ(world.Rows(Table::kKv), kKeys - 1);
  EXPECT_EQ(world.Say(whole), "ok");
}

TEST(LargeWrite, TheRecordedTreesOfATransactionShareTheLimitOnValues) {
  constexpr size_t kKeysEach = kv::kTxnTreeRowsMax / kv::kTreePartKeys / 2;
  const std::string value(kv::kTreePartKeys * kv::kTreeKeyBytes, 'v');
  World world;
  for (const char* prefix : {"t/a/", "t/b/"}) {
    for (size_t i = 0; i < kKeysEach; ++i) world.Apply(kv::Put{absl::StrCat(prefix, i), value});
  }
  world.Apply(history::SetRule{.prefix = "t/", .max_bytes = 1024});
  const kv::Op first = {Verb::kDeleteTree, "t/a/"}, second = {Verb::kDeleteTree, "t/b/"};
  world.Apply(txn::Txn{{first, second}});
  EXPECT_EQ(world.Rows(Table::kKv), 2 * kKeysEach);
  world.Apply(txn::Txn{{first}});
  EXPECT_EQ(world.Rows(Table::kKv), kKeysEach);
}

TEST(LargeWrite, AStepRemovesABoundedNumberOfANodesServicesAndChecks) {
  World world;
  catalog::Register reg = {.node = {.name = "n"}};
  for (size_t i = 0; i < catalog::kNodeStepRows; ++i) {
    const std::string id = World::Id(i);
    reg.services.push_back({.node = "n", .id = id, .name = "web"});
    reg.checks.push_back({.node = "n", .id = id, .status = "passing", .service_id = id});
  }
  EXPECT_EQ(world.Say(reg), "ok");
  EXPECT_EQ(world.Say(catalog::Register{.node = {.name = "n2"},
                                        .services = {{.node = "n2", .id = "a", .name = "web"}}}),
            "ok");
  EXPECT_EQ(world.Say(session::Create{{.id = World::Id(1), .node = "n", .checks = {World::Id(0)}}}),
            "ok");
  EXPECT_EQ(world.Say(catalog::RemoveServices{"N"}), "ok");
  EXPECT_EQ(world.Rows(Table::kServices), catalog::kNodeStepRows / 2 + 1);
  EXPECT_EQ(world.Rows(Table::kSessions), 0U);
  EXPECT_EQ(world.Say(catalog::RemoveServices{"n"}), "ok");
  for (const std::string& node : {std::string("n"), std::string(), std::string(600, 'x')})
    EXPECT_EQ(world.Say(catalog::RemoveServices{node}), "no");
  EXPECT_EQ(world.Rows(Table::kServices), 1U);
  EXPECT_EQ(world.Rows(Table::kChecks), 1U);
}

TEST(LargeWrite, AStepDeletesABoundedNumberOfKeysInASuspendedNamespace) {
  World world;
  const auto say_in_team = [&](const auto& command) {
    return world.Say(namespaces::Scoped{"team", 7, state::EncodeCommand(command)});
  };
  world.Fill("k", 1, Verb::kSet);
  const Index created = world.Apply(namespaces::Store{{.name = "team", .id = 7}}).index;
  for (size_t i = 0; i <= kv::kTreePartKeys; ++i)
    EXPECT_EQ(say_in_team(kv::Put{World::Id(i), "v"}), "ok");
  EXPECT_EQ(
      world.Say(namespaces::Store{{.name = "team", .id = 7, .suspended = true}, created.value}),
      "ok");
  for (const char* expected : {"ok", "ok", "no"})
    EXPECT_EQ(say_in_team(namespaces::DeleteKeys()), expected);
  EXPECT_EQ(world.Rows(Table::kKv), 1U);
}

}  // namespace
}  // namespace konsul::features
