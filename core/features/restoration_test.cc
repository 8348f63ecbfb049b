// Restores through commands: what comes of the tables, and what is promised across one.
#include "core/snapshot/restoration.h"

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/event/event.h"
#include "core/kv/entry.h"
#include "core/record/codec.h"
#include "core/session/session.h"
#include "core/snapshot/row_bytes.h"
#include "core/snapshot/staging.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/table_rows.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

using namespace konsul::state;  // NOLINT: these tests are about its tables

using ::testing::HasSubstr;
using Rows = std::vector<Replacement::Row>;

class VectorRows : public RowSource {
 public:
  explicit VectorRows(const Rows& rows) : rows_(rows) {}
  absl::StatusOr<bool> Next(Row& row) override {
    if (next_ == rows_.size()) return false;
    const auto& each = rows_[next_++];
    row = {each.table, each.key, each.value};
    return true;
  }

 private:
  const Rows& rows_;
  size_t next_ = 0;
};

Rows Snapshot(MachineWorld& world) {
  Rows rows;
  TableRows source(world.store().Read());
  Row row;
  while (*source.Next(row))
    rows.push_back({row.table, std::string(row.key), std::string(row.value)});
  return rows;
}

// "ok", or why not.
std::string Restore(MachineWorld& world, const Rows& rows, const std::string& id = "r1",
                    size_t rows_a_piece = 2, uint64_t seen = 0) {
  EXPECT_EQ(world.Say(snapshot::Restore{.id = id}), "ok");
  uint64_t pieces = 0;
  for (size_t i = 0; i < rows.size(); i += rows_a_piece) {
    std::string piece;
    for (size_t j = i; j < std::min(rows.size(), i + rows_a_piece); ++j) {
      snapshot::AppendRow(static_cast<uint8_t>(rows[j].table), rows[j].key, rows[j].value, piece);
    }
    EXPECT_EQ(world.Say(snapshot::Restore{id, snapshot::Step::kPiece, pieces++, piece}), "ok");
  }
  return world.Say(snapshot::Restore{id, snapshot::Step::kCommit, pieces, "", seen});
}

class RestorationTest : public ::testing::Test {
 protected:
  void SetUp() override {
    for (MachineWorld* each : {&world, &other}) {
      each->Apply(catalog::Register{.node = {.name = "n"}});
    }
  }
  void Put(MachineWorld& in, const std::string& key, const std::string& value) {
    EXPECT_EQ(in.Say(kv::Put{.key = key, .value = value}), "ok");
  }
  void Session(MachineWorld& in, char digit, int64_t ttl = 0, int64_t delay = 0) {
    const std::string id = SessionId(digit);
    session::Session session{
        .id = id, .node = "n", .lock_delay = Duration(delay), .ttl = Duration(ttl)};
    EXPECT_EQ(in.Say(session::Create{session}), "ok");
  }
  std::string Lock(MachineWorld& in, const std::string& key, char digit) {
    return in.Say(kv::Op{kv::Verb::kLock, key, "locked", 0, 0, SessionId(digit)});
  }
  uint64_t applied() { return world.machine().applied().value; }

  MachineWorld world;
  MachineWorld other;  // another cluster
};

TEST_F(RestorationTest, ContinuesToEndTheSessionsOfARemovedNode) {
  for (MachineWorld* each : {&world, &other}) each->Apply(RaiseLevel{kLevelShares});
  world.Apply(catalog::Register{.node = {.name = "n"},
                                .checks = {{.node = "n", .id = "c", .status = "passing"}}});
  Session(world, '1', 0, 15);
  for (size_t i = 0; i <= session::kEndedPerCommand; ++i) Lock(world, absl::StrCat(i), '1');
  world.Apply(session::Create{{.id = SessionId('2'), .node = "n", .checks = {"c"}}});
  world.Apply(catalog::Deregister{.node = "n"});
  Rows snapshot = Snapshot(world);
  EXPECT_EQ(Restore(other, snapshot, "whole", 1000), "ok");
  EXPECT_EQ(Contradiction(*other.store().Read()), "");
  EXPECT_GT(other.Rows(Table::kSessionKeys), 0U);
  other.Apply(session::Sweep());
  EXPECT_EQ(other.Rows(Table::kSessionKeys) + other.Rows(Table::kSessions), 0U);
  EXPECT_EQ(other.Rows(Table::kLockDelays), session::kEndedPerCommand + 1);

  std::erase_if(snapshot, [](const auto& row) { return row.table == session::Remainder::kTable; });
  EXPECT_THAT(Restore(other, snapshot, "damaged", 1000), HasSubstr("session"));
}

TEST_F(RestorationTest, ChangesWhatDiffersAtItsOwnIndexAndLeavesTheRestAlone) {
  Put(world, "same", "1");
  Put(world, "changed", "old");
  const Rows snapshot = Snapshot(world);
  Put(world, "changed", "new");
  Put(world, "later", "x");
  EXPECT_EQ(Restore(world, snapshot), "ok");
  EXPECT_EQ(world.Show("same"), "1 2/2/0");
  EXPECT_EQ(world.Show("changed"), absl::StrCat("old 3/", applied(), "/0"));
  EXPECT_EQ(world.Show("later"), "missing");
  EXPECT_EQ(kv::Get(*world.store().Read(), "later")->index.value, applied());
  EXPECT_EQ(kv::List(*world.store().Read(), "", [](auto, auto&) {})->value, applied());
  EXPECT_EQ(world.Rows(Table::kStaged), 0u);
}

TEST_F(RestorationTest, TakesInASnapshotOfAnotherHistoryWithItsOwnIndexes) {
  for (int i = 0; i < 50; ++i) Put(other, "k", absl::StrCat(i));
  EXPECT_EQ(Restore(world, Snapshot(other)), "ok");
  EXPECT_EQ(world.Show("k"), absl::StrCat("49 ", applied(), "/", applied(), "/0"));
}

// Somebody who comes from the cluster that the snapshot is of has seen indexes up to 5000.
TEST_F(RestorationTest, IndexesGoOnAboveThoseThatOthersHaveSeen) {
  Put(world, "same", "1");
  Put(other, "same", "1");
  Put(other, "new", "2");
  Put(world, "gone", "3");
  EXPECT_EQ(Restore(world, Snapshot(other), "r1", 2, 5000), "ok");
  EXPECT_EQ(world.Show("same"), "1 5001/5001/0") << "it may have been another value for them";
  EXPECT_EQ(world.Show("new"), "2 5001/5001/0");
  const auto index_of = [&](absl::string_view key) {
    return kv::Get(*world.store().Read(), key)->index.value;
  };
  EXPECT_EQ(index_of("gone"), 5001u);
  EXPECT_EQ(index_of("never there"), 5001u) << "for them it may have been";
  EXPECT_EQ(LastChange(*world.store().Read(), Table::kSessions)->value, 5001u);

  const uint64_t in_log = applied();
  EXPECT_LT(in_log, 100u);
  EXPECT_EQ(world.Apply(kv::Put{.key = "later", .value = "x"}).index.value, 5002u);
  EXPECT_EQ(world.Show("later"), "x 5002/5002/0");
  world.Reopen();
  Put(world, "later", "y");
  EXPECT_EQ(world.Show("later"), "y 5002/5003/0") << "the offset is in the tables";
  EXPECT_EQ(applied(), in_log + 2);

  // Its own snapshots are of its own history.
  const Rows own = Snapshot(world);
  Put(world, "new", "other");
  EXPECT_EQ(Restore(world, own, "r2"), "ok");
  EXPECT_EQ(world.Show("same"), "1 5001/5001/0");
  EXPECT_EQ(world.Show("new"), absl::StrCat("2 5001/", applied() + 5002 - in_log - 1, "/0"));
}

TEST_F(RestorationTest, AnAbsurdIndexIsRefused) {
  Put(world, "k", "v");
  EXPECT_THAT(Restore(world, Snapshot(other), "r1", 2, UINT64_MAX), HasSubstr("more than"));
  EXPECT_EQ(world.Show("k"), "v 2/2/0");
}

TEST_F(RestorationTest, AConditionalWriteOfBeforeFails) {
  Put(world, "k", "mine");
  const Rows snapshot = Snapshot(world);
  Put(world, "k", "yours");
  const uint64_t seen = applied();
  EXPECT_EQ(Restore(world, snapshot), "ok");
  EXPECT_EQ(world.Say(kv::Put{.key = "k", .value = "late", .cas = seen}), "no");
}

TEST_F(RestorationTest, ALockThatHasAnotherHolderHasAHigherLockIndexThanEver) {
  Session(world, '1');
  EXPECT_EQ(Lock(world, "k", '1'), "ok");
  const Rows snapshot = Snapshot(world);
  Session(world, '2', 0, 15);
  for (int i = 0; i < 3; ++i) {
    const std::string id = SessionId(i % 2 == 0 ? '1' : '2');
    world.Apply(kv::Op{kv::Verb::kUnlock, "k", "", 0, 0, id});
    EXPECT_EQ(Lock(world, "k", i % 2 == 0 ? '2' : '1'), "ok");
  }
  EXPECT_THAT(world.Show("k"), HasSubstr("/4 2"));
  EXPECT_EQ(Restore(world, snapshot), "ok");
  EXPECT_THAT(world.Show("k"), HasSubstr("/5 1"));
  // Who lost it leaves its delay behind.
  EXPECT_EQ(kv::FindLockDelay(*world.store().Read(), "k").value()->nanoseconds, 15u);
  EXPECT_EQ(kv::FindLockDelay(*world.store().Read(), "k").value()->since, applied());
  // What holds it can let go of it, and its end releases it.
  EXPECT_EQ(world.Rows(Table::kSessionKeys), 1u);
  EXPECT_EQ(world.Say(session::Destroy{SessionId('1')}), "ok");
  EXPECT_EQ(world.Rows(Table::kSessionKeys), 0u);
  EXPECT_EQ(Contradiction(*world.store().Read()), "");
}

TEST_F(RestorationTest, ATtlBeginsAnew) {
  Session(world, '1', 10);
  const Rows snapshot = Snapshot(world);
  EXPECT_EQ(Restore(world, snapshot), "ok");
  EXPECT_EQ(DecodeU64(*world.store().Read()->Get(Table::kRenewals, SessionId('1'))), applied());
}

TEST_F(RestorationTest, EventsAreLeftAlone) {
  const Rows snapshot = Snapshot(world);
  world.Apply(event::Event{.id = "0123456789abcdef", .name = "deploy"});
  EXPECT_EQ(Restore(world, snapshot), "ok");
  EXPECT_EQ(world.store().tables()[static_cast<size_t>(Table::kEvents)].size(), 1u);
}

TEST_F(RestorationTest, ServicesComeBackWithTheirChecksAndIndexes) {
  const auto run = [&](const std::string& name, const std::string& status) {
    return world.Say(catalog::Register{
        .node = {.name = "n"},
        .skip_node = true,
        .checks = {{.node = "n", .id = name, .status = status, .service_id = name}},
        .services = {{.node = "n", .id = name, .name = name}}});
  };
  const auto index_of = [&](absl::string_view service) {
    WatchSet watches(false);
    return catalog::WatchHealth(*world.store().Read(), watches, service)->value;
  };
  EXPECT_EQ(run("web", "passing"), "ok");
  const Rows snapshot = Snapshot(world);
  EXPECT_EQ(run("web", "critical"), "ok");
  EXPECT_EQ(run("db", "passing"), "ok");
  EXPECT_EQ(Restore(world, snapshot), "ok");
  EXPECT_EQ(Contradiction(*world.store().Read()), "");
  EXPECT_EQ(catalog::ListChecks(*world.store().Read(), "n", "web")->at(0).status, "passing");
  EXPECT_EQ(index_of("web"), applied());
  EXPECT_EQ(index_of("db"), applied()) << "it is gone";
  EXPECT_EQ(world.Say(catalog::Deregister{.node = "n"}), "ok");
  EXPECT_EQ(Restore(world, snapshot, "r2"), "ok") << "with its node";
  EXPECT_EQ(Contradiction(*world.store().Read()), "");
  EXPECT_EQ(index_of("web"), applied());
}

TEST_F(RestorationTest, WithoutItsCommitNothingHappens) {
  Put(world, "k", "v");
  const Rows snapshot = Snapshot(other);
  world.Say(snapshot::Restore{.id = "r"});
  world.Say(snapshot::Restore{"r", snapshot::Step::kPiece, 0, "anything"});
  EXPECT_EQ(world.Show("k"), "v 2/2/0");
  EXPECT_EQ(world.Rows(Table::kStaged), 1u);
  EXPECT_EQ(world.Say(snapshot::Restore{"r", snapshot::Step::kAbort}), "ok");
  EXPECT_EQ(world.Rows(Table::kStaged), 0u);
  EXPECT_THAT(world.Say(snapshot::Restore{"r", snapshot::Step::kCommit, 1}),
              HasSubstr("not under way"));
}

TEST_F(RestorationTest, OneThatBeginsEndsAnother) {
  world.Say(snapshot::Restore{.id = "a"});
  world.Say(snapshot::Restore{"a", snapshot::Step::kPiece, 0, "anything"});
  world.Say(snapshot::Restore{.id = "b"});
  EXPECT_EQ(world.Rows(Table::kStaged), 0u);
  EXPECT_THAT(world.Say(snapshot::Restore{"a", snapshot::Step::kPiece, 1, "x"}),
              HasSubstr("restore a is not under way"));
  EXPECT_THAT(world.Say(snapshot::Restore{"b", snapshot::Step::kPiece, 1, "x"}),
              HasSubstr("piece 1 of a restore that has 0"));
  EXPECT_THAT(world.Say(snapshot::Restore{"b", snapshot::Step::kCommit, 1}),
              HasSubstr("not under way"));
}

TEST_F(RestorationTest, StepsMayBeRepeated) {
  Put(other, "k", "v");
  const Rows rows = Snapshot(other);
  world.Say(snapshot::Restore{.id = "r"});
  std::string piece;
  for (const auto& row : rows) {
    snapshot::AppendRow(static_cast<uint8_t>(row.table), row.key, row.value, piece);
  }
  for (int i = 0; i < 2; ++i) {
    EXPECT_EQ(world.Say(snapshot::Restore{"r", snapshot::Step::kPiece, 0, piece}), "ok");
  }
  EXPECT_EQ(world.Say(snapshot::Restore{"r", snapshot::Step::kCommit, 1}), "ok");
  Put(world, "k", "later");
  EXPECT_EQ(world.Say(snapshot::Restore{"r", snapshot::Step::kCommit, 1}), "ok");
  EXPECT_THAT(world.Show("k"), HasSubstr("later"));
}

TEST_F(RestorationTest, RefusesWhatMakesNoSenseAndChangesNothing) {
  Put(world, "k", "v");
  const auto refused = [&](Rows rows) {
    const std::string said = Restore(world, rows);
    EXPECT_EQ(world.Show("k"), "v 2/2/0");
    return said;
  };
  const std::string entry = record::Encode(kv::EntryView{.value = "x"});
  const std::string holder = SessionId('7');
  const std::string locked = record::Encode(kv::EntryView{.value = "x", .session = holder});
  const std::string session =
      record::Encode(session::Session{.id = SessionId('7'), .node = "nowhere"});
  const std::string node = record::Encode(catalog::Node{.name = "N"});
  EXPECT_THAT(refused({{Table::kKv, "b", entry}, {Table::kKv, "a", entry}}),
              HasSubstr("not in ascending order"));
  EXPECT_THAT(refused({{Table::kKv, "a", "rubbish"}}), HasSubstr("row \"a\" of table 1"));
  EXPECT_THAT(refused({{Table::kKv, "a", locked}}), HasSubstr("a session that is not there"));
  EXPECT_THAT(refused({{Table::kSessions, SessionId('7'), session}}),
              HasSubstr("a session depends on it"));
  EXPECT_THAT(refused({{Table::kSessions, SessionId('8'), session}}),
              HasSubstr("of another session"));
  EXPECT_THAT(refused({{Table::kNodes, "m", node}}), HasSubstr("another name"));
  EXPECT_THAT(refused({{static_cast<Table>(99), "m", node}}), HasSubstr("does not know"));
  world.Say(snapshot::Restore{.id = "r"});
  world.Say(snapshot::Restore{"r", snapshot::Step::kPiece, 0, "abc"});
  EXPECT_THAT(world.Say(snapshot::Restore{"r", snapshot::Step::kCommit, 1}),
              HasSubstr("cut short"));
}

TEST_F(RestorationTest, ManyDeletionsLeaveOneIndexBehind) {
  world.Reopen({.max_tombstones = 3});
  const Rows snapshot = Snapshot(world);
  for (int i = 0; i < 5; ++i) Put(world, absl::StrCat("k", i), "v");
  EXPECT_EQ(Restore(world, snapshot), "ok");
  EXPECT_EQ(world.Rows(Table::kTombstones), 0u);
  EXPECT_EQ(kv::Get(*world.store().Read(), "k1")->index.value, applied());
}

TEST_F(RestorationTest, TellsWhatWouldChange) {
  Put(world, "same", "1");
  Put(world, "changed", "1");
  Put(world, "removed", "1");
  Put(other, "same", "1");
  Put(other, "changed", "2");
  Put(other, "added", "1");
  const Rows wanted = Snapshot(other);
  VectorRows rows(wanted);
  const auto txn = world.store().Read();
  snapshot::Restoration restoration(*txn, Index(100), 0, 10);
  std::map<std::string, snapshot::Change> changes;
  restoration.OnEachChange(
      [&](snapshot::Change change, Table, absl::string_view key) { changes.emplace(key, change); });
  EXPECT_TRUE(restoration
                  .Run(
                      rows, [](auto, auto, auto) { return absl::OkStatus(); },
                      [] { return absl::OkStatus(); })
                  .ok());
  EXPECT_EQ(changes,
            (std::map<std::string, snapshot::Change>{{"added", snapshot::Change::kAdded},
                                                     {"changed", snapshot::Change::kChanged},
                                                     {"removed", snapshot::Change::kRemoved}}));
  EXPECT_EQ(restoration.summary().of(Table::kKv).unchanged, 1u);
  EXPECT_EQ(restoration.summary().of(Table::kNodes).unchanged, 1u);
}

// Any two histories: afterwards the contents are those of the snapshot, nothing contradicts itself,
// a crash in the middle leaves what was, and doing it in one go gives the same as in many.
RC_GTEST_PROP(RestorationProperty, GivesWhatTheSnapshotHas, ()) {
  MachineWorld a, b;
  const auto step = [](MachineWorld& world) {
    const auto key = absl::StrCat("k", *rc::gen::inRange(0, 6));
    const auto digit = static_cast<char>('0' + *rc::gen::inRange(0, 4));
    const std::string id = SessionId(digit);
    switch (*rc::gen::inRange(0, 7)) {
      case 0:
        world.Apply(catalog::Register{.node = {.name = "n"}});
        break;
      case 1:
      case 2:
        world.Apply(kv::Put{.key = key, .value = absl::StrCat(*rc::gen::inRange(0, 3))});
        break;
      case 3:
        world.Apply(kv::Delete{.key = key});
        break;
      case 4:
        world.Apply(session::Create{{.id = id,
                                     .node = "n",
                                     .lock_delay = 5ns,
                                     .ttl = 7ns,
                                     .behavior = static_cast<session::Behavior>(digit == '1')}});
        break;
      case 5:
        world.Apply(kv::Op{kv::Verb::kLock, key, "l", 0, 0, id});
        break;
      case 6:
        world.Apply(session::Destroy{id});
        break;
    }
  };
  for (MachineWorld* each : {&a, &b}) {
    const int steps = *rc::gen::inRange(0, 30);
    for (int i = 0; i < steps; ++i) step(*each);
  }
  const Rows snapshot = Snapshot(b);
  const auto before = a.store().tables();
  RC_ASSERT(Restore(a, snapshot, "r", static_cast<size_t>(*rc::gen::inRange(1, 5))) == "ok");
  const Hash128 digest = a.machine().digest();
  RC_ASSERT(Contradiction(*a.store().Read()) == "");
  const auto contents = [](const MachineWorld& world, uint64_t least) {
    std::map<std::string, std::string> all;
    const auto& tables = const_cast<MachineWorld&>(world).store().tables();
    for (const auto& [key, value] : tables[static_cast<size_t>(Table::kKv)]) {
      const auto entry = *record::Decode<kv::EntryView>(value);
      RC_ASSERT(entry.modify_index <= least);
      all[key] = absl::StrCat(entry.value, "|", entry.flags, "|", entry.session);
    }
    for (const auto& [key, value] : tables[static_cast<size_t>(Table::kSessions)]) all[key] = "";
    return all;
  };
  const uint64_t applied = a.machine().applied().value;
  RC_ASSERT(contents(a, applied) == contents(b, ~uint64_t{0}));
  // No index and no lock index goes back.
  for (const auto& [key, value] : before[static_cast<size_t>(Table::kKv)]) {
    const auto was = *record::Decode<kv::EntryView>(value);
    const auto reading = a.store().Read();
    const auto is = *kv::Get(*reading, key);
    RC_ASSERT(is.index.value >= was.modify_index);
    if (!is.entry) continue;
    RC_ASSERT(is.entry->lock_index >= was.lock_index);
    const bool same = is.entry->value == was.value && is.entry->session == was.session;
    RC_ASSERT(same == (is.entry->modify_index == was.modify_index));
  }
  // The machine goes on, and a restart finds the same.
  a.Reopen();
  RC_ASSERT(a.machine().digest() == digest);
  for (int i = 0; i < 10; ++i) step(a);
  RC_ASSERT(Contradiction(*a.store().Read()) == "");
}

}  // namespace
}  // namespace konsul::features
