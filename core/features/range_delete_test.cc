// Deleting a tree as a range: the same results as key by key, at a cost that ignores its size.
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/catalog/node.h"
#include "core/federation/commands.h"
#include "core/kv/history/commands.h"
#include "core/state/change_reader.h"
#include "core/state/scope.h"
#include "core/state/scopes.h"
#include "core/tenancy/namespaces/commands.h"
#include "core/tenancy/namespaces/scoped.h"
#include "core/txn/txn.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

using kv::Verb;
using state::ChangeReader;
using state::Table;

constexpr size_t kLimit = 2;

struct World : MachineWorld {
  explicit World(uint64_t level = state::kLevelRangeDelete, size_t limit = kLimit) {
    Reopen({.max_tombstones = limit});
    Apply(state::RaiseLevel{level});
    Apply(catalog::Register{.node = {.name = "n"}});
    Apply(session::Create{{.id = SessionId('1'), .node = "n"}});
  }

  void Fill(const std::string& prefix, size_t keys, Verb verb = Verb::kSet) {
    for (size_t i = 0; i < keys; ++i) {
      const kv::Op op{verb, absl::StrCat(prefix, i), "v", 0, 0, SessionId('1')};
      EXPECT_EQ(Say(txn::Txn{{op}}), "ok");
    }
  }
  Index Delete(const std::string& prefix) { return Apply(kv::Delete{prefix, true}).index; }
  // Only a range leaves no tombstones.
  bool DeletesAsRange(const std::string& prefix, size_t keys = kLimit + 1) {
    Fill(prefix, keys);
    Delete(prefix);
    EXPECT_EQ(Rows(Table::kKv), 0U);
    return !store().Read()->Get(Table::kTombstones, absl::StrCat(prefix, keys - 1));
  }
  auto Contents(Table table) { return store().tables()[static_cast<size_t>(table)]; }
};

TEST(RangeDelete, NeedsTheLevelAndMoreKeysThanTombstones) {
  EXPECT_TRUE(World().DeletesAsRange("t/"));
  EXPECT_TRUE(World().DeletesAsRange(""));
  EXPECT_FALSE(World().DeletesAsRange("t/", kLimit));
  EXPECT_FALSE(World(state::kLevelHistory).DeletesAsRange("t/"));
}

TEST(RangeDelete, TheTreesOfATransactionCountTogether) {
  const auto ranges_among_three = [](uint64_t level) {
    World world(level, 4);
    txn::Txn txn;
    for (const char* tree : {"a/", "b/", "c/"}) {
      world.Fill(tree, 2, Verb::kLock);
      txn.ops.emplace_back(kv::Op{Verb::kDeleteTree, tree});
    }
    EXPECT_EQ(world.Say(txn), "ok");
    EXPECT_EQ(world.Rows(Table::kKv) + world.Rows(Table::kSessionKeys), 0U);
    return world.store().Read()->Get(Table::kTombstones, "c/1") ? 0 : 1;
  };
  EXPECT_EQ(ranges_among_three(state::kLevelShares), 1);
  EXPECT_EQ(ranges_among_three(state::kLevelZones), 0);
}

TEST(RangeDelete, HistoryAndReplicationGetEveryKey) {
  for (const auto& [prefix, range] : std::map<std::string, bool>{
           {"", false}, {"r", false}, {"r/", false}, {"r/x/", false}, {"rx", true}, {"t", true}}) {
    World versioned, replicated;
    ASSERT_EQ(versioned.Say(history::SetRule{.prefix = "r/"}), "ok");
    EXPECT_EQ(versioned.DeletesAsRange(prefix), range) << prefix;
    const federation::Settings settings{.self = "a",
                                        .rules = {{"r/", "mirrored", "a", {"a", "b"}}}};
    ASSERT_EQ(replicated.Say(federation::Configure{settings}), "ok");
    EXPECT_EQ(replicated.DeletesAsRange(prefix), range) << prefix;
  }
  World primary;
  const federation::Settings pair{.self = "a", .dr = {.epoch = 1, .primary = "a", .standby = "b"}};
  ASSERT_EQ(primary.Say(federation::Configure{pair}), "ok");
  EXPECT_FALSE(primary.DeletesAsRange("t/"));
}

TEST(RangeDelete, TouchesAsManyRowsAtTenTimesTheSize) {
  const auto rows = [](size_t keys, const std::string& command) {
    World world;
    world.Fill("t/", keys);
    size_t touched = 0;
    state::Pace pace(1, [&] { return ++touched, absl::OkStatus(); });
    EXPECT_TRUE(world.machine().Apply({{world.machine().applied() + 1, command}}, pace).ok());
    EXPECT_EQ(world.Rows(Table::kKv), 0U);
    return touched;
  };
  for (const std::string& command :
       {state::EncodeCommand(kv::Delete{"t/", true}),
        state::EncodeCommand(
            txn::Txn{{kv::Op{Verb::kDeleteTree, "t/"}, kv::Op{Verb::kGetTree, ""}}})}) {
    EXPECT_EQ(rows(10, command), rows(100, command));
  }
}

TEST(RangeDelete, ReleasesMoreLocksThanOneScanCollects) {
  World world;
  world.Fill("kept/", 1, Verb::kLock);
  world.Fill("t/", 1025, Verb::kLock);
  world.Delete("t/");
  EXPECT_EQ(world.Rows(Table::kSessionKeys), 1U);
  EXPECT_EQ(Contradiction(*world.store().Read()), "");
}

std::string DrawCommand() {
  const auto key = [] {
    return *rc::gen::element<std::string>("a", "a/", "a/1", "a/2", "a/\xff", "a0", "b", "\xff",
                                          "\xff\xff", "\xff\xff\x01");
  };
  const auto prefix = [] { return *rc::gen::element<std::string>("", "a", "a/", "\xff"); };
  const int kind = *rc::gen::resize(100, rc::gen::inRange(0, 8));
  if (kind == 0) return state::EncodeCommand(kv::Delete{prefix(), true});
  txn::Txn txn;
  for (int i = 0; i < kind; ++i) {
    const Verb verb = *rc::gen::weightedElement<Verb>({{12, Verb::kSet},
                                                       {4, Verb::kLock},
                                                       {3, Verb::kDelete},
                                                       {2, Verb::kDeleteTree},
                                                       {2, Verb::kGetTree},
                                                       {1, Verb::kGet}});
    const bool tree = verb == Verb::kDeleteTree || verb == Verb::kGetTree;
    txn.ops.emplace_back(kv::Op{verb, tree ? prefix() : key(), "v", 0, 0, SessionId('1')});
  }
  return state::EncodeCommand(txn);
}

RC_GTEST_PROP(RangeDelete, AgreesWithDeletingKeyByKeyAndIndexesNeverDecrease, ()) {
  World ranges, keys(state::kLevelHistory, 100);
  std::map<std::string, std::pair<Index, std::string>> seen;
  for (int step = 0; step < 25; ++step) {
    const std::string command = DrawCommand();
    RC_ASSERT(ranges.ApplyBytes(command) == keys.ApplyBytes(command));
    RC_ASSERT(ranges.Contents(Table::kKv) == keys.Contents(Table::kKv));
    RC_ASSERT(ranges.Contents(Table::kSessionKeys) == keys.Contents(Table::kSessionKeys));
    for (const char* prefix : {"", "a/", "a/1", "b", "\xff"}) {
      std::string listed;
      const Index index = *kv::List(*ranges.store().Read(), prefix, [&](auto key, const auto& row) {
        absl::StrAppend(&listed, key, "=", row.modify_index, ";");
      });
      const auto [before, was] = std::exchange(seen[prefix], {index, listed});
      RC_ASSERT(index.value >= before.value + (listed == was ? 0 : 1));
    }
  }
}

struct Team : World {
  static constexpr uint64_t kId = 7;

  explicit Team(uint64_t level) : World(level) {
    for (const uint64_t id : {kId - 1, kId, kId + 1}) {
      const std::string name = absl::StrCat("team", id);
      EXPECT_EQ(Say(namespaces::Store{{.name = name, .id = id}}), "ok");
      EXPECT_EQ(Say(namespaces::Scoped{name, id, state::EncodeCommand(kv::Put{"a/0", "v"})}), "ok");
    }
    Run(state::EncodeCommand(session::Create{{.id = SessionId('1'), .node = "n"}}));
  }

  std::string Run(const std::string& command) {
    return ApplyBytes(state::EncodeCommand(namespaces::Scoped{"team7", kId, command}));
  }
  void Fill(const std::string& prefix) {
    for (size_t i = 0; i <= kLimit; ++i)
      Run(state::EncodeCommand(kv::Put{absl::StrCat(prefix, i), "v"}));
  }
  bool DeletesAsRange(const std::string& prefix) {
    Fill(prefix);
    Run(state::EncodeCommand(kv::Delete{prefix, true}));
    return RowsOf(Table::kTombstones).empty();
  }
  std::map<std::string, std::string> RowsOf(Table table, uint64_t id = kId) {
    std::map<std::string, std::string> rows;
    state::ScopedTables(store().Read(), id).Scan(table, "", [&](auto key, auto value) {
      return rows.emplace(key, value).second;
    });
    return rows;
  }
  state::Usage Used() { return state::Usage::Of(state::ScopedTables(store().Read(), kId)); }
};

TEST(RangeDelete, InANamespaceNeedsItsLevelAndNoHistoryOrStandby) {
  EXPECT_FALSE(Team(state::kLevelZones).DeletesAsRange("t/"));
  EXPECT_TRUE(Team(state::kLevelShares).DeletesAsRange("t/"));
  Team versioned(state::kLevelShares), primary(state::kLevelShares);
  versioned.Run(state::EncodeCommand(history::SetRule{.prefix = "t/"}));
  EXPECT_FALSE(versioned.DeletesAsRange("t/"));
  const federation::Settings pair{.self = "a", .dr = {.epoch = 1, .primary = "a", .standby = "b"}};
  ASSERT_EQ(primary.Say(federation::Configure{pair}), "ok");
  EXPECT_FALSE(primary.DeletesAsRange("t/"));
}

RC_GTEST_PROP(RangeDelete, InANamespaceAgreesWithDeletingKeyByKey, ()) {
  Team ranges(state::kLevelShares), keys(state::kLevelZones);
  for (int step = 0; step < 25; ++step) {
    const std::string command = DrawCommand();
    RC_ASSERT(ranges.Run(command) == keys.Run(command));
    RC_ASSERT(ranges.RowsOf(Table::kKv) == keys.RowsOf(Table::kKv));
    RC_ASSERT(ranges.RowsOf(Table::kSessionKeys) == keys.RowsOf(Table::kSessionKeys));
    RC_ASSERT(ranges.Used() == keys.Used());
  }
  for (const uint64_t neighbour : {Team::kId - 1, Team::kId + 1})
    RC_ASSERT(ranges.RowsOf(Table::kKv, neighbour).size() == 1U);
}

TEST(RangeDelete, InANamespaceWakesOnlyItsOwnQueriesAndStreams) {
  for (const char* deleted : {"", "t/"}) {
    fiber::StackPool stacks;
    fiber::Scheduler scheduler(stacks);
    state::Scopes scopes(scheduler);
    Team team(state::kLevelShares);
    team.Fill("t/");
    team.machine().RouteTo(scopes);
    const auto own = scopes.Open(Team::kId), other = scopes.Open(Team::kId + 1);
    fiber::Continuation query(scheduler), other_query(scheduler);
    std::vector<state::WatchIndex::Watch> held;
    state::WatchSet key(true);
    key.Key(Table::kKv, "t/1");
    own->watches.Add(key, query, held);
    other->watches.Add(key, other_query, held);
    ChangeReader stream(own->changes, Table::kKv, {"t/1"}, own->changes.end());
    team.Run(state::EncodeCommand(kv::Delete{deleted, true}));
    EXPECT_TRUE(query.woken()) << deleted;
    EXPECT_FALSE(other_query.woken()) << deleted;
    ChangeReader::Batch batch;
    EXPECT_EQ(stream.Next(1 << 20, batch), ChangeReader::Found::kTooLate) << deleted;
  }
}

class RangeDeleteListeners : public ::testing::Test {
 protected:
  RangeDeleteListeners() {
    world_.Fill("t/x", kLimit + 1);
    world_.machine().PublishTo(watches_);
    world_.machine().RecordIn(changes_);
  }

  fiber::StackPool stacks_;
  fiber::Scheduler scheduler_{stacks_};
  state::WatchIndex watches_{scheduler_};
  state::ChangeLog changes_{scheduler_};
  World world_;
};

TEST_F(RangeDeleteListeners, QueriesAndStreamsInsideAndAboveWake) {
  for (const auto& [watched, wakes] : std::map<std::string, bool>{
           {"", true}, {"t", true}, {"t/", true}, {"t/x1", true}, {"t0", false}, {"s", false}}) {
    world_.Fill("t/x", kLimit + 1);
    fiber::Continuation key(scheduler_), prefix(scheduler_), stream(scheduler_);
    std::vector<state::WatchIndex::Watch> held;
    state::WatchSet one(true), all(true);
    one.Key(Table::kKv, watched);
    all.Prefix(Table::kKv, watched);
    watches_.Add(one, key, held);
    watches_.Add(all, prefix, held);
    ChangeReader reader(changes_, Table::kKv, {watched}, changes_.end());
    reader.Wait(stream);
    world_.Delete("t/");
    EXPECT_EQ(key.woken(), watched.starts_with("t/")) << watched;
    EXPECT_EQ(prefix.woken(), wakes) << watched;
    EXPECT_EQ(stream.woken(), wakes) << watched;
  }
}

TEST_F(RangeDeleteListeners, OnlyOverlappingStreamsResynchronize) {
  const Index begin = changes_.end();
  world_.Fill("u/before", 1);
  const Index last = world_.Apply(kv::Put{"t/x0", "new"}).index;
  const Index deleted =
      world_.Apply(txn::Txn{{kv::Op{Verb::kDeleteTree, "t/"}, kv::Op{Verb::kSet, "u/with", "v"}}})
          .index;
  world_.Fill("t/x", 1);
  ChangeReader::Batch batch;
  for (const char* prefix : {"", "t/", "t/x0"}) {
    ChangeReader reader(changes_, Table::kKv, {prefix}, begin);
    ASSERT_EQ(reader.NextCoalesced(1 << 20, batch), ChangeReader::Found::kChanges);
    EXPECT_EQ(batch.index, last);
    EXPECT_EQ(reader.Next(1 << 20, batch), ChangeReader::Found::kTooLate);
    EXPECT_TRUE(reader.TooLate());
    EXPECT_EQ(reader.oldest(), deleted);
    ChangeReader resumed(changes_, Table::kKv, {prefix}, deleted);
    EXPECT_EQ(resumed.Next(1 << 20, batch), ChangeReader::Found::kChanges);
  }
  ChangeReader beside(changes_, Table::kKv, {"u/"}, begin);
  ASSERT_EQ(beside.NextCoalesced(1 << 20, batch), ChangeReader::Found::kChanges);
  EXPECT_EQ(batch.changes.size(), 2U);
  ChangeReader services(changes_, Table::kServiceNames, {""}, begin);
  EXPECT_EQ(services.Next(1 << 20, batch), ChangeReader::Found::kNothing);
}

}  // namespace
}  // namespace konsul::features
