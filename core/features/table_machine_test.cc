#include "core/features/table_machine.h"

#include <string>
#include <vector>

#include "core/features/features.h"
#include "core/kv/reader.h"
#include "core/record/codec.h"
#include "core/record/field.h"
#include "core/state/command.h"
#include "core/state/meta.h"
#include "core/state/outcome.h"
#include "core/tenancy/namespaces/commands.h"
#include "core/txn/txn.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"
#include "tests/support/core/state/memory_store.h"

namespace konsul::features {
namespace {

using namespace konsul::state;  // NOLINT: these tests are about its tables

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// A state machine to which commands are applied one by one, and short questions.
class TableMachineTest : public ::testing::Test {
 protected:
  TableMachineTest() { Reopen(); }

  void Reopen(TableMachine::Options options = {}) {
    machine_ = *TableMachine::Open(store_, options);
  }

  state::Outcome ApplyBytes(absl::string_view bytes) {
    const auto results = machine_->Apply({{machine_->applied() + 1, bytes}});
    EXPECT_TRUE(results.ok()) << results.status();
    EXPECT_EQ(results->size(), 1u);
    const auto result = record::Decode<state::Outcome>(results->front());
    EXPECT_TRUE(result.ok()) << result.status();
    EXPECT_EQ(result->index, machine_->applied());
    return *result;
  }
  state::Outcome Apply(const auto& command) { return ApplyBytes(state::EncodeCommand(command)); }
  // Moves the applied index as a no-op does.
  void SkipTo(uint64_t index) {
    while (machine_->applied() < Index(index)) {
      ASSERT_TRUE(machine_->Apply({{machine_->applied() + 1, ""}}).ok());
    }
  }

  // "value flags=F create/modify/lock", or "missing"; then " @index".
  std::string Show(absl::string_view key) {
    const auto txn = store_.Read();
    const auto found = kv::Get(*txn, key);
    EXPECT_TRUE(found.ok()) << found.status();
    const std::string at = absl::StrCat(" @", found->index.value);
    if (!found->entry) return absl::StrCat("missing", at);
    const auto& e = *found->entry;
    return absl::StrCat(e.value, " flags=", e.flags, " ", e.create_index, "/", e.modify_index, "/",
                        e.lock_index, at);
  }
  uint64_t PrefixIndex(absl::string_view prefix) {
    return kv::List(*store_.Read(), prefix, [](absl::string_view, const kv::EntryView&) {})->value;
  }
  std::vector<std::string> Keys(absl::string_view prefix, absl::string_view separator = "") {
    std::vector<std::string> keys;
    kv::Stems stems(prefix.size(), separator);
    const auto index =
        kv::List(*store_.Read(), prefix, [&](absl::string_view key, const kv::EntryView&) {
          if (const auto stem = stems.Next(key)) keys.emplace_back(*stem);
        });
    EXPECT_TRUE(index.ok()) << index.status();
    return keys;
  }

  MemoryStore store_;
  std::unique_ptr<TableMachine> machine_;
};

TEST_F(TableMachineTest, PutSetsIndexes) {
  SkipTo(4);
  EXPECT_EQ(Show("a"), "missing @1");
  EXPECT_TRUE(Apply(kv::Put{"a", "x", ~0ull}).success);
  EXPECT_EQ(Show("a"), "x flags=18446744073709551615 5/5/0 @5");
  EXPECT_TRUE(Apply(kv::Put{"a", "y", 7}).success);
  EXPECT_EQ(Show("a"), "y flags=7 5/6/0 @6");
}

TEST_F(TableMachineTest, PutOfTheSameKeepsTheIndex) {
  Apply(kv::Put{"a", "x", 1});
  EXPECT_TRUE(Apply(kv::Put{"a", "x", 1}).success);
  EXPECT_EQ(Show("a"), "x flags=1 1/1/0 @1");
  EXPECT_TRUE(Apply(kv::Put{"a", "x", 1, 1}).success) << "a condition that holds";
  EXPECT_EQ(Show("a"), "x flags=1 1/1/0 @1");
  Apply(kv::Put{"a", "x", 2});
  EXPECT_EQ(Show("a"), "x flags=2 1/4/0 @4") << "other flags are a change";
}

TEST_F(TableMachineTest, CasZeroOnlyCreates) {
  EXPECT_TRUE(Apply(kv::Put{"a", "x", 0, 0}).success);
  EXPECT_FALSE(Apply(kv::Put{"a", "y", 0, 0}).success);
  EXPECT_EQ(Show("a"), "x flags=0 1/1/0 @1");
}

TEST_F(TableMachineTest, CasNeedsTheModifyIndex) {
  EXPECT_FALSE(Apply(kv::Put{"a", "x", 0, 1}).success) << "missing key";
  EXPECT_EQ(Show("a"), "missing @1");
  Apply(kv::Put{"a", "x"});
  EXPECT_FALSE(Apply(kv::Put{"a", "y", 0, 1}).success);
  EXPECT_FALSE(Apply(kv::Put{"a", "y", 0, 3}).success);
  EXPECT_TRUE(Apply(kv::Put{"a", "y", 0, 2}).success);
  EXPECT_EQ(Show("a"), "y flags=0 2/5/0 @5");
}

TEST_F(TableMachineTest, DeleteLeavesATombstone) {
  Apply(kv::Put{"a", "x"});
  Apply(kv::Put{"ab", "x"});
  EXPECT_TRUE(Apply(kv::Delete{"a"}).success);
  EXPECT_EQ(Show("a"), "missing @3");
  EXPECT_EQ(Show("ab"), "x flags=0 2/2/0 @2");
  EXPECT_EQ(PrefixIndex("a"), 3u);
  EXPECT_EQ(PrefixIndex("ab"), 2u);
  EXPECT_EQ(Show("b"), "missing @1") << "a watcher of another key is not concerned";

  Apply(kv::Put{"a", "again"});
  EXPECT_EQ(Show("a"), "again flags=0 4/4/0 @4");
  EXPECT_THAT(store_.tables()[static_cast<size_t>(Table::kTombstones)], IsEmpty());
}

TEST_F(TableMachineTest, DeleteOfAMissingKeyIsTrueAndChangesNothing) {
  Apply(kv::Put{"a", "x"});
  EXPECT_TRUE(Apply(kv::Delete{"b"}).success);
  EXPECT_TRUE(Apply(kv::Delete{.key = "b", .cas = 9}).success);
  EXPECT_EQ(Show("b"), "missing @1");
  EXPECT_EQ(PrefixIndex(""), 1u);
}

TEST_F(TableMachineTest, DeleteCas) {
  Apply(kv::Put{"a", "x"});
  EXPECT_FALSE(Apply(kv::Delete{.key = "a", .cas = 0}).success);
  EXPECT_FALSE(Apply(kv::Delete{.key = "a", .cas = 2}).success);
  EXPECT_EQ(Show("a"), "x flags=0 1/1/0 @1");
  EXPECT_TRUE(Apply(kv::Delete{.key = "a", .cas = 1}).success);
  EXPECT_EQ(Show("a"), "missing @4");
}

TEST_F(TableMachineTest, RecursiveDelete) {
  for (const char* key : {"a", "a/b", "a/c/d", "b"}) Apply(kv::Put{key, "x"});
  EXPECT_TRUE(Apply(kv::Delete{"a/", true}).success);
  EXPECT_THAT(Keys(""), ElementsAre("a", "b"));
  EXPECT_EQ(Show("a/b"), "missing @5");
  EXPECT_EQ(PrefixIndex("a/"), 5u);
  EXPECT_EQ(PrefixIndex("a/c"), 5u);
  EXPECT_EQ(PrefixIndex("b"), 4u);
  EXPECT_TRUE(Apply(kv::Delete{"nothing", true}).success);
  EXPECT_EQ(PrefixIndex("nothing"), 1u);
  EXPECT_TRUE(Apply(kv::Delete{"", true}).success);
  EXPECT_THAT(Keys(""), IsEmpty());
  EXPECT_EQ(PrefixIndex(""), 7u);
}

TEST_F(TableMachineTest, KeysStopAtTheSeparator) {
  for (const char* key : {"a", "a/", "a/1", "a/b/1", "a/b/2", "a/c", "b/1"})
    Apply(kv::Put{key, "x"});
  EXPECT_THAT(Keys("", "/"), ElementsAre("a", "a/", "b/"));
  EXPECT_THAT(Keys("a/", "/"), ElementsAre("a/", "a/1", "a/b/", "a/c"));
  EXPECT_THAT(Keys("a/b", "/"), ElementsAre("a/b/"));
  EXPECT_THAT(Keys("a/b"), ElementsAre("a/b/1", "a/b/2"));
  EXPECT_THAT(Keys("a/", "b/"), ElementsAre("a/", "a/1", "a/b/", "a/c"));
  EXPECT_THAT(Keys("c", "/"), IsEmpty());
}

TEST_F(TableMachineTest, OldTombstonesAreDroppedAndNoIndexGoesBack) {
  Reopen({.max_tombstones = 2});
  for (const char* key : {"a", "b", "c"}) Apply(kv::Put{key, "x"});
  for (const char* key : {"a", "b", "c"}) Apply(kv::Delete{key});
  EXPECT_EQ(store_.tables()[static_cast<size_t>(Table::kTombstones)].size(), 2u);
  EXPECT_EQ(Show("a"), "missing @4") << "dropped, remembered";
  EXPECT_EQ(Show("b"), "missing @5");
  EXPECT_EQ(Show("c"), "missing @6");
  EXPECT_EQ(Show("z"), "missing @4");
  Apply(kv::Put{"d", "x"});
  Apply(kv::Delete{"d"});
  EXPECT_EQ(Show("a"), "missing @5");
  EXPECT_EQ(PrefixIndex("zz"), 5u);
}

TEST_F(TableMachineTest, ATreeIsDeletedAsItsKeysOneByOne) {
  const auto tables_after = [&](size_t limit, size_t keys, bool at_once) {
    MemoryStore store;
    const auto machine = *TableMachine::Open(store, {.max_tombstones = limit});
    uint64_t index = 0;
    const auto apply = [&](const auto& command) {
      const std::string bytes = state::EncodeCommand(command);
      EXPECT_TRUE(machine->Apply({{Index(++index), bytes}}).ok());
    };
    for (const char* key : {"b", "z"}) {
      apply(kv::Put{key, "x"});
      apply(kv::Delete{key});
    }
    txn::Txn txn;
    const std::vector<std::string> names = {"t/0", "t/1", "t/2", "t/3", "t/4"};
    for (size_t i = 0; i < keys; ++i) {
      apply(kv::Put{names[i], "x"});
      txn.ops.push_back(kv::Op{kv::Verb::kDelete, names[i]});
    }
    if (at_once) txn.ops = {kv::Op{kv::Verb::kDeleteTree, "t/"}};
    apply(txn);
    auto tables = store.tables();
    tables[static_cast<size_t>(Table::kMeta)].erase(std::string(kMetaDigest));
    return tables;
  };
  for (size_t limit = 1; limit <= 8; ++limit) {
    for (size_t keys = 1; keys <= 5; ++keys) {
      EXPECT_EQ(tables_after(limit, keys, true), tables_after(limit, keys, false))
          << limit << " tombstones, " << keys << " keys";
    }
  }
}

TEST_F(TableMachineTest, TombstonesKeepTheirOrderOverARestart) {
  Reopen({.max_tombstones = 2});
  for (const char* key : {"z", "y"}) Apply(kv::Put{key, "x"});
  for (const char* key : {"z", "y"}) Apply(kv::Delete{key});
  Reopen({.max_tombstones = 2});
  Apply(kv::Put{"a", "x"});
  Apply(kv::Delete{"a"});
  EXPECT_EQ(Show("z"), "missing @3");
  EXPECT_EQ(Show("y"), "missing @4");
}

TEST_F(TableMachineTest, CommandsThatMakeNoSenseFailAlikeEverywhere) {
  const std::string long_key(512, 'k');
  for (const std::string& bytes :
       {std::string("nonsense"), std::string(100, '\0'), state::EncodeCommand(kv::Put{"", "x"}),
        state::EncodeCommand(kv::Put{long_key, "x"}), state::EncodeCommand(kv::Delete{long_key}),
        state::EncodeCommand(kv::Delete{""}), state::EncodeCommand(kv::Delete{"a", true, 3})}) {
    const Hash128 before = machine_->digest();
    const auto result = ApplyBytes(bytes);
    EXPECT_FALSE(result.success);
    EXPECT_FALSE(result.error.empty());
    EXPECT_NE(machine_->digest(), before);
  }
  EXPECT_TRUE(Apply(kv::Put{std::string(511, 'k'), "x"}).success);
  EXPECT_THAT(Keys(long_key), IsEmpty());
  EXPECT_EQ(Show(long_key), "missing @1");
}

TEST_F(TableMachineTest, AFailedCommitLeavesNoTrace) {
  Reopen({.max_tombstones = 1});
  Apply(kv::Put{"a", "x"});
  Apply(kv::Put{"b", "x"});
  Apply(kv::Delete{"a"});
  const Hash128 before = machine_->digest();
  store_.FailNextCommit(absl::ResourceExhaustedError("disk full"));
  const std::string del = state::EncodeCommand(kv::Delete{"b"});
  EXPECT_EQ(machine_->Apply({{Index(4), del}}).status().code(),
            absl::StatusCode::kResourceExhausted);
  EXPECT_EQ(machine_->applied(), Index(3));
  EXPECT_EQ(machine_->digest(), before);
  EXPECT_EQ(Show("a"), "missing @3");
  Apply(kv::Delete{"b"});
  EXPECT_EQ(Show("b"), "missing @4");
  EXPECT_EQ(store_.tables()[static_cast<size_t>(Table::kTombstones)].size(), 1u)
      << "the one of \"a\" was dropped, as on every other replica";
  EXPECT_EQ(store_.open_transactions(), 0);
}

TEST_F(TableMachineTest, DamagedRecordsAreReported) {
  const auto damage = [&](Table table, absl::string_view key) {
    const auto txn = store_.Write();
    ASSERT_TRUE(txn->Put(table, key, "bad").ok());
    ASSERT_TRUE(txn->Commit().ok());
  };
  damage(Table::kKv, "a");
  EXPECT_EQ(kv::Get(*store_.Read(), "a").status().code(), absl::StatusCode::kDataLoss);
  EXPECT_EQ(kv::List(*store_.Read(), "", [](auto, auto&) {}).status().code(),
            absl::StatusCode::kDataLoss);
  const std::string put = state::EncodeCommand(kv::Put{"a", "x"});
  EXPECT_EQ(machine_->Apply({{Index(1), put}}).status().code(), absl::StatusCode::kDataLoss);
  damage(Table::kTombstones, "t");
  EXPECT_EQ(TableMachine::Open(store_).status().code(), absl::StatusCode::kDataLoss);
  EXPECT_EQ(kv::Get(*store_.Read(), "t").status().code(), absl::StatusCode::kDataLoss);
  damage(Table::kMeta, kMetaDigest);
  EXPECT_THAT(std::string(TableMachine::Open(store_).status().message()), HasSubstr("digest"));
}

using TableMachineDeathTest = TableMachineTest;
TEST_F(TableMachineDeathTest, AGapStopsTheProcess) {
  EXPECT_DEATH((void)machine_->Apply({{Index(2), ""}}), "entry 2 after 0");
}

// Sets every text of a record, also of those in it, and every switch.
template <typename Value>
void Fill(Value& value, const std::string& text, bool is_on) {
  if constexpr (std::is_same_v<Value, std::string>) {
    value = text;
  } else if constexpr (std::is_same_v<Value, bool>) {
    value = is_on;
  } else if constexpr (std::is_same_v<Value, std::vector<std::string>>) {
    value = {text};
  } else if constexpr (record::IsRecord<Value>) {
    record::ForEach<Value>([&](const auto& field) {
      if constexpr (record::kIsField<std::decay_t<decltype(field)>>) {
        Fill(value.*field.member, text, is_on);
      }
    });
  }
}

// Endpoints refuse such texts, but a faulty server may write them into the log, and then they would
// end every other one.
TEST_F(TableMachineTest, NoTextIsTooShortOrTooLongToBeApplied) {
  const auto apply = [&]<typename Command>(Command command) {
    for (const size_t size : {0, 1, 36, 511, 512, 5'000}) {
      for (const bool is_on : {false, true}) {
        Fill(command, std::string(size, 'x'), is_on);
        Apply(command);
      }
    }
  };
  std::apply([&](const auto&... each) { (apply(each), ...); }, Commands());
}

// Servers of an earlier version apply the same entry, so a new scoped table must not add a row.
TEST(TableMachine, ANewNamespaceHasOnlyTheRowsOfItsLevel) {
  for (const auto& [level, rows] :
       {std::pair(state::kLevelTenancy, 7U), {state::kLevelMesh, 7U}, {state::kLevelSchemas, 8U}}) {
    MachineWorld world;
    world.Apply(state::RaiseLevel{level});
    ASSERT_TRUE(world.Apply(namespaces::Store{{.name = "team", .id = 7}}).success);
    EXPECT_EQ(world.Rows(state::Table::kScoped), rows) << level;
  }
}

}  // namespace
}  // namespace konsul::features
