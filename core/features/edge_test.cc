// The limits of edge nodes' bookkeeping, and cases of merging that the simulator does not reach.
#include "core/edge/feature.h"
#include "core/kv/reader.h"
#include "core/record/codec.h"
#include "core/state/level.h"
#include "gmock/gmock.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

class EdgeState : public testing::Test {
 protected:
  EdgeState() {
    world_.Apply(state::RaiseLevel{state::kLevelZones});
    world_.Apply(edge::Change::To(edge::Site{.name = "n", .shared = {"s/"}, .key = "k"}));
    world_.Apply(edge::Contact{"n", {.key = "k", .serial = 5}});
  }

  void Merge(const std::string& key, const std::string& value, Duration time, uint64_t base = 0) {
    world_.Apply(
        edge::Merge{"n", "k", {key, value, 0, value.empty(), ++sequence_, time, base}, 100h});
  }
  std::string Value(const std::string& key) {
    return std::string(kv::Find(*world_.store().Read(), key)->value_or(kv::EntryView()).value);
  }
  size_t Rows(const char* prefix) {
    size_t count = 0;
    world_.store().Read()->ScanPrefix(edge::kStateTable, prefix,
                                      [&](auto, auto) { return ++count > 0; });
    return count;
  }

  MachineWorld world_;
  uint64_t sequence_ = 0;
};

TEST_F(EdgeState, ARepeatedWriteDoesNotUndoALaterOne) {
  Merge("s/a", "node", 9000h);
  world_.Apply(kv::Put{.key = "s/a", .value = "cluster", .asked = 101h});
  --sequence_;
  Merge("s/a", "node", 9000h);
  EXPECT_EQ(Value("s/a"), "cluster");
  // The clock that was ahead has left no trace.
  Merge("s/a", "again", 102h);
  EXPECT_EQ(Value("s/a"), "again");
}

TEST_F(EdgeState, ADelayedOrRevokedReportFails) {
  EXPECT_NE(world_.Say(edge::Contact{"n", {.key = "k", .serial = 4}}), "ok");
  EXPECT_NE(world_.Say(edge::Contact{"n", {.key = "old", .serial = 6}}), "ok");
  EXPECT_EQ(world_.Say(edge::Contact{"n", {.key = "k", .serial = 6}}), "ok");
}

TEST_F(EdgeState, OnlyTheLatestConflictsAreKept) {
  for (size_t i = 0; i < edge::Conflict::kRowsMax + 2; ++i) Merge("other/a", "x", 1h);
  EXPECT_EQ(Value("other/a"), "");
  EXPECT_EQ(Rows(edge::kConflictRow), edge::Conflict::kRowsMax);
}

TEST_F(EdgeState, ALargeDeletedTreeStaysDeletedWithBoundedStamps) {
  auto txn = world_.store().Write();
  for (int i = 10'000; i < 20'002; ++i)
    ASSERT_TRUE(txn->Put(state::Table::kKv, absl::StrCat("s/", i),
                         record::Encode(kv::EntryView{.value = "x"}))
                    .ok());
  ASSERT_TRUE(txn->Commit().ok());
  txn.reset();
  world_.Apply(kv::Delete{.key = "", .recurse = true, .asked = 50h});
  EXPECT_EQ(Rows("s"), 10'000u);
  Merge("s/10000", "after a deletion at an unknown time", 60h, 2);
  Merge("s/20000", "earlier", 40h, 2);
  Merge("s/20001", "later", 60h, 2);
  EXPECT_EQ(Value("s/10000") + Value("s/20000") + Value("s/20001"), "later");
  EXPECT_EQ(Rows(edge::kConflictRow), 3u);
}

TEST_F(EdgeState, TypesAreLimited) {
  for (size_t i = 0; i < edge::DeviceType::kRowsMax; ++i)
    ASSERT_EQ(world_.Say(edge::Change::To(edge::DeviceType{absl::StrCat(i)})), "ok");
  EXPECT_THAT(world_.Say(edge::Change::To(edge::DeviceType{"more"})),
              testing::HasSubstr("the limit is 256"));
}

}  // namespace

}  // namespace konsul::features
