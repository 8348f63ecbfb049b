#include "storage/buffer/store.h"

#include <stdlib.h>

#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/fiber/stack_pool.h"
#include "gtest/gtest.h"
#include "storage/lmdb/bulk_write.h"
#include "tests/support/core/state/memory_store.h"

namespace konsul::buffer {
namespace {

using state::Table;
using Rows = std::vector<std::pair<std::string, std::string>>;
constexpr Table kKv = Table::kKv;

// A clock that the test sets, a disk on which Offload can be held, and nothing else.
struct World final : env::Clock, env::Network, env::Disk {
  template <typename T>
  using Made = absl::StatusOr<std::unique_ptr<T>>;
  static absl::Status No() { return absl::UnimplementedError(""); }

  Instant Now() const override { return now; }
  WallTime WallNow() const override { return {}; }
  Made<env::Stream> Dial(const env::Endpoint&, Instant) override { return No(); }
  Made<env::Listener> Listen(const env::Endpoint&) override { return No(); }
  Made<env::DatagramSocket> Bind(const env::Endpoint&) override { return No(); }
  Made<env::File> Open(absl::string_view, env::OpenMode) override { return No(); }
  absl::Status Rename(absl::string_view, absl::string_view) override { return No(); }
  absl::Status Remove(absl::string_view) override { return No(); }
  absl::StatusOr<std::vector<std::string>> List(absl::string_view) override { return No(); }
  absl::StatusOr<bool> Exists(absl::string_view) override { return No(); }
  absl::Status CreateDir(absl::string_view) override { return No(); }
  absl::Status SyncDir(absl::string_view) override { return No(); }
  std::string root() const override { return ""; }
  void Offload(absl::FunctionRef<void()> work) override {
    ++offloads;
    pause();
    work();
    pause();
  }

  Instant now{0};
  int offloads = 0;
  std::function<void()> pause = [] {};
};

Rows Scan(const state::ReadTxn& txn, Table table = kKv, absl::string_view from = "") {
  Rows rows;
  txn.Scan(table, from, [&](absl::string_view key, absl::string_view value) {
    rows.emplace_back(key, value);
    return true;
  });
  return rows;
}

size_t CountEntries(const Entry* root) {
  return root == nullptr ? 0
                         : 1 + CountEntries(root->children[0]) + CountEntries(root->children[1]);
}

class BufferedStoreTest : public ::testing::Test {
 protected:
  BufferedStoreTest() { KONSUL_CHECK(mkdtemp(path.data()) != nullptr); }
  ~BufferedStoreTest() override { std::filesystem::remove_all(path); }

  // Opens the tables, runs `body` beside the flusher, and stops gracefully.
  void Run(const std::function<void()>& body) {
    fiber::Group main(scheduler);
    main.Spawn("test", [&] {
      tables = lmdb::Store::Open(path, {.map_bytes = map_bytes}, "boot", NullLogger()).value();
      store = std::make_unique<Store>(env, *tables, options);
      {
        fiber::Group flusher(scheduler);
        flusher.Spawn("flush", [&] { store->RunFlusher(); });
        body();
      }
      store.reset();
      tables.reset();
    });
    for (scheduler.Run(world.now); !main.empty(); scheduler.Run(world.now)) {
      world.now = scheduler.NextDeadline();
      KONSUL_CHECK(world.now < Instant{0} + 1h, "a fiber hangs");
    }
  }
  void Sleep(Duration time = 1ms) { EXPECT_TRUE(env.Sleep(time).ok()); }
  void Stall() {
    stalled = true;
    world.pause = [this] {
      while (stalled) released.WaitUncancellable();
    };
  }
  void Release() {
    stalled = false;
    released.WakeAll();
  }
  void Put(absl::string_view key, absl::string_view value) {
    const auto txn = store->Write();
    ASSERT_TRUE(txn->Put(kKv, key, value).ok());
    ASSERT_TRUE(txn->Commit().ok());
  }
  void Fill(absl::string_view prefix, int rows, size_t bytes) {
    for (int i = 0; i < rows; ++i) Put(absl::StrCat(prefix, i), std::string(bytes, 'v'));
  }

  std::string path = ::testing::TempDir() + "/konsul-buffer-test-XXXXXX";
  uint64_t map_bytes = 256 << 20;
  Options options;
  fiber::StackPool stacks;
  fiber::Scheduler scheduler{stacks};
  World world;
  env::SeededSecrets secrets{env::Random(1)};
  env::Env env{world, world, world, env::Random(1), secrets, scheduler, NullLogger()};
  std::unique_ptr<lmdb::Store> tables;
  std::unique_ptr<Store> store;
  bool stalled = false;
  fiber::WaitList released{scheduler};
};

TEST_F(BufferedStoreTest, FlushesByAgeBySizeAndAtAStop) {
  options.flush_bytes = 100'000;
  Run([&] {
    for (int i = 0; i < 1000; ++i) Put("hot", absl::StrCat(i));
    Sleep(options.flush_age - 1ms);
    EXPECT_EQ(world.offloads, 0) << "overwrites reuse their entries";
    Sleep(1min);
    EXPECT_EQ(world.offloads, 1);
    EXPECT_EQ(Scan(*tables->Read()), (Rows{{"hot", "999"}}));
    Put("large", std::string(options.flush_bytes, 'v'));
    Sleep();
    EXPECT_EQ(world.offloads, 2);
    Put("last", "1");
  });
  Run([&] { EXPECT_EQ(store->Read()->Get(kKv, "last"), "1"); });
}

TEST_F(BufferedStoreTest, AStalledFlushHoldsWritersOnlyAtTheLimit) {
  options = {.flush_bytes = 10'000, .bytes_max = 100'000};
  Run([&] {
    Stall();
    Put("sealed", std::string(10'000, 'v'));
    Sleep();
    Put("below", std::string(99'000, 'v'));
    EXPECT_TRUE(store->AwaitCapacity().ok());
    Put("above", std::string(1'000, 'v'));
    bool admitted = false;
    fiber::Group writer(scheduler);
    writer.Spawn("writer", [&] { admitted = store->AwaitCapacity().ok(); });
    Sleep(1min);
    EXPECT_FALSE(admitted);
    EXPECT_EQ(Scan(*store->Read()).size(), 3u);
    Release();
    Sleep();
    EXPECT_TRUE(admitted);
    EXPECT_EQ(tables->CountRows(kKv), 3u);
  });
}

TEST_F(BufferedStoreTest, AFailedFlushIsRetriedAndLosesNothing) {
  map_bytes = 16 << 20;
  Run([&] {
    Fill("a", 500, 1900);
    ASSERT_TRUE(store->Flush().ok());
    // The map fills up because this reader pins every page.
    auto reader = store->Freeze();
    char round = 'a';
    for (; store->AwaitCapacity().ok(); ++round) {
      ASSERT_LT(round, 'z');
      for (int i = 0; i < 500; ++i) Put(absl::StrCat("a", i), std::string(1900, round));
      Sleep(2s);
    }
    Sleep(10s);
    EXPECT_TRUE(absl::IsResourceExhausted(store->AwaitCapacity()));
    const Rows rows = Scan(*store->Read());
    EXPECT_EQ(rows.at(499).second, std::string(1900, static_cast<char>(round - 1)));
    reader.reset();
    Sleep(2s);
    EXPECT_TRUE(store->AwaitCapacity().ok());
    EXPECT_TRUE(Scan(*tables->Read()) == rows);
  });
}

TEST_F(BufferedStoreTest, APartlyWrittenFlushIsInvisibleAndIsNotTrustedAtTheNextStart) {
  map_bytes = 8 << 20;
  constexpr int kRows = 8 * lmdb::BulkWrite::kPagesPerTransaction;
  for (const bool replaced : {false, true}) {
    Run([&] {
      EXPECT_EQ(store->CountRows(kKv), 0u);
      Fill("a", kRows, 1500);
      EXPECT_TRUE(absl::IsResourceExhausted(store->Flush()));
      EXPECT_GT(tables->CountRows(kKv), 0u);
      EXPECT_EQ(store->CountRows(kKv), kRows);
      EXPECT_EQ(Scan(*store->Read()).size(), kRows);
      if (!replaced) return;
      const auto replacement = store->Replace().value();
      ASSERT_TRUE(replacement->Add({{kKv, "new", "1"}}).ok());
      ASSERT_TRUE(replacement->Finish().ok());
      EXPECT_TRUE(store->AwaitCapacity().ok());
    });
  }
  Run([&] { EXPECT_EQ(Scan(*store->Read()), (Rows{{"new", "1"}})); });
}

TEST_F(BufferedStoreTest, DeletesALargePrefixWhileWritesContinue) {
  const Rows left = {{"a", ""}, {"b/7", "again"}, {"b0", ""}};
  options.flush_bytes = 1 << 10;
  Run([&] {
    Fill("b/", 70'000, 1);
    Fill("b/large", 3, 100'000);
    Put("a", "");
    Put("b0", "");
    ASSERT_TRUE(store->Flush().ok());
    Stall();
    {
      const auto txn = store->Write();
      ASSERT_TRUE(txn->DeletePrefix(kKv, "b/").ok());
      ASSERT_TRUE(txn->Commit().ok());
    }
    const int before = world.offloads;
    Sleep();
    EXPECT_EQ(world.offloads, before) << "the deletion takes less than flush_bytes";
    Sleep(2s);
    Put("b/7", "again");
    EXPECT_EQ(Scan(*store->Read()), left);
    Release();
    ASSERT_TRUE(store->Flush().ok());
    EXPECT_EQ(store->CountRows(kKv), left.size());
    EXPECT_LT(store->UsedBytes(), 20'000u) << "the chunks of large values are gone too";
  });
  Run([&] { EXPECT_EQ(Scan(*store->Read()), left); });
}

TEST_F(BufferedStoreTest, ReadersKeepTheirOwnLargeValues) {
  Run([&] {
    Put("a", std::string(5000, 'a'));
    Put("b", std::string(5000, 'b'));
    ASSERT_TRUE(store->Flush().ok());
    const auto reader = store->Freeze();
    const auto value = reader->Get(kKv, "a");
    for (size_t i = 0; i <= state::ReadTxn::kLargeValuesKept; ++i) store->Read()->Get(kKv, "b");
    EXPECT_TRUE(value == std::string(5000, 'a'));
  });
}

TEST(Buffer, AdjacentTombstonesMerge) {
  Buffer buffer;
  buffer.Begin();
  Entry* root = nullptr;
  for (int i = 5000; i < 6000; ++i) buffer.Erase(root, absl::StrCat(i), absl::StrCat(i + 1));
  EXPECT_EQ(CountEntries(root), 1u);
  for (int i = 4999; i > 4000; --i) buffer.Erase(root, absl::StrCat(i), "6000");
  EXPECT_EQ(CountEntries(root), 1u);
  buffer.Put(root, Find(root, "5000"), "5000", "v");
  EXPECT_EQ(CountEntries(root), 3u);
}

// Generated operations against state::MemoryStore, while flushes begin and end at any point.
class ModelTest : public BufferedStoreTest {
 protected:
  static constexpr Table kTables[] = {Table::kMeta, kKv};
  using Readers = std::pair<std::unique_ptr<state::ReadTxn>, std::unique_ptr<state::ReadTxn>>;

  // Few different bytes, so that keys collide and are prefixes of each other.
  std::string AnyKey() {
    if (random.Chance(1, 50)) return std::string(state::TableStore::kMaxKeySize, '\xff');
    std::string key(random.Between(1, 4), '\0');
    for (char& c : key) c = "\0a\xff"[random.Below(3)];
    return key;
  }
  std::string AnyValue() {
    return std::string(random.Chance(1, 20) ? 4500 : random.Below(20),
                       static_cast<char>(random.Next()));
  }
  void MaySleep() {
    if (random.Chance(1, 3)) env.Sleep(1ms).IgnoreError();
  }
  void Compare(const state::ReadTxn& real, const state::ReadTxn& expected) {
    const Table table = kTables[random.Below(2)];
    const std::string key = AnyKey();
    ASSERT_TRUE(real.Get(table, key) == expected.Get(table, key));
    const std::string from = random.Chance(1, 2) ? key : "";
    ASSERT_TRUE(Scan(real, table, from) == Scan(expected, table, from));
  }

  void Write() {
    const auto real = store->Write();
    const auto expected = model.Write();
    for (uint64_t left = random.Below(12); left > 0; --left) {
      const Table table = kTables[random.Below(2)];
      const std::string key = AnyKey();
      const std::string value = AnyValue();
      const std::string prefix = key.substr(0, random.Chance(1, 10) ? 0 : 4);
      const uint64_t kind = random.Below(20);
      for (state::WriteTxn* txn : {real.get(), expected.get()}) {
        ASSERT_TRUE((kind == 0  ? txn->DeletePrefix(table, prefix)
                     : kind < 6 ? txn->Delete(table, key)
                                : txn->Put(table, key, value))
                        .ok());
      }
      overcounts |= kind == 0 && prefix.size() <= 1;  // others match at most 13 keys
      if (random.Chance(1, 4)) Compare(*real, *expected);
      if (random.Chance(1, 40)) readers.emplace_back(store->Freeze(), model.Freeze());
      if (random.Chance(1, 10)) MaySleep();
    }
    if (random.Chance(1, 5)) return;
    ASSERT_TRUE(real->Commit().ok());
    ASSERT_TRUE(expected->Commit().ok());
  }

  void Replace() {
    std::map<std::string, std::string> rows;
    for (uint64_t left = random.Below(40); left > 0; --left) rows[AnyKey()] = AnyValue();
    if (random.Chance(1, 4)) rows["a"] = std::string(1 << 20, 'v');  // ends a batch
    const auto real = store->Replace().value();
    const auto expected = model.Replace().value();
    for (const auto& [key, value] : rows) {
      ASSERT_TRUE(real->Add({{kKv, key, value}}).ok());
      ASSERT_TRUE(expected->Add({{kKv, key, value}}).ok());
    }
    Write();
    if (random.Chance(1, 4)) return;
    ASSERT_TRUE(real->Finish().ok());
    ASSERT_TRUE(expected->Finish().ok());
  }

  void Step() {
    if (random.Chance(1, 40)) {
      Replace();
    } else {
      Write();
    }
    MaySleep();
    if (random.Chance(1, 30)) {
      ASSERT_TRUE(store->Flush().ok());
      overcounts = false;
    }
    Compare(*store->Read(), *model.Read());
    for (const Table table : kTables) {
      ASSERT_GE(store->CountRows(table), model.CountRows(table));
      if (!overcounts) ASSERT_EQ(store->CountRows(table), model.CountRows(table));
    }
    for (const auto& [real, expected] : readers) Compare(*real, *expected);
    if (random.Chance(1, 8)) readers.clear();
  }

  env::Random random{1};
  state::MemoryStore model;
  std::vector<Readers> readers;
  bool overcounts = false;
};

TEST_F(ModelTest, BehavesLikeTheMemoryStore) {
  random = env::Random(static_cast<uint64_t>(::testing::UnitTest::GetInstance()->random_seed()));
  world.pause = [&] { env.Sleep(random.Below(4) * 1ms).IgnoreError(); };
  for (int start = 0; start < 8 && !HasFailure(); ++start) {
    options.flush_bytes = size_t{500} << start;
    Run([&] {
      for (int step = 0; step < 200 && !HasFailure(); ++step) Step();
      readers.clear();
    });
  }
  EXPECT_GT(world.offloads, 100);
}

}  // namespace
}  // namespace konsul::buffer
