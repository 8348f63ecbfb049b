#include "storage/lmdb/store.h"

#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/env/random.h"
#include "core/state/table_info.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"

namespace konsul::lmdb {
namespace {

using state::Table;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// A directory of its own; on a memory file system when the mode under test asks for one.
class Directory {
 public:
  explicit Directory(bool in_memory) {
    const char* base = in_memory && ::access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp";
    std::string name = absl::StrCat(base, "/konsul-store-test-XXXXXX");
    path_ = ::mkdtemp(name.data());
  }
  ~Directory() { std::filesystem::remove_all(path_); }
  std::string tables() const { return path_ + "/tables"; }

 private:
  std::string path_;
};

struct Lines : Logger {
  bool Enabled(LogLevel) const override { return true; }
  void Write(LogLevel, absl::string_view, absl::string_view,
             absl::Span<const LogField> fields) override {
    for (const LogField& field : fields) text += field.value + " ";
  }
  std::string text;
};

Options OptionsFor(bool in_memory) {
  return Options{.map_bytes = 16 << 20, .in_memory_directory = in_memory};
}

// In both modes.
class StoreTest : public ::testing::TestWithParam<bool> {
 protected:
  std::unique_ptr<Store> Open(absl::string_view boot_id = "boot-1") {
    log.text.clear();
    auto store = Store::Open(directory.tables(), OptionsFor(GetParam()), boot_id, log);
    EXPECT_TRUE(store.ok()) << store.status();
    return store.ok() ? *std::move(store) : nullptr;
  }
  static void Put(Store& store, absl::string_view key, absl::string_view value) {
    auto txn = store.Write();
    ASSERT_TRUE(txn->Put(Table::kKv, key, value).ok());
    ASSERT_TRUE(txn->Commit().ok());
  }
  static std::string Get(const state::ReadTxn& txn, absl::string_view key) {
    std::optional<absl::string_view> value = txn.Get(Table::kKv, key);
    return value ? std::string(*value) : "-";
  }
  static std::vector<std::string> Keys(const state::ReadTxn& txn, absl::string_view prefix) {
    std::vector<std::string> keys;
    txn.ScanPrefix(Table::kKv, prefix, [&](absl::string_view key, absl::string_view) {
      keys.emplace_back(key);
      return true;
    });
    return keys;
  }

  Directory directory{GetParam()};
  Lines log;
};

INSTANTIATE_TEST_SUITE_P(Modes, StoreTest, ::testing::Bool(),
                         [](const auto& info) { return info.param ? "InMemory" : "OnDisk"; });

TEST(StoreInMemory, LeavesNothingBehind) {
  const Directory directory(false);
  const std::string path = std::filesystem::path(directory.tables()).parent_path();
  const char* before = getenv("TMPDIR");
  const std::string old = before == nullptr ? "" : before;
  setenv("TMPDIR", path.c_str(), 1);
  const auto opened = Store::OpenInMemory(OptionsFor(false));
  old.empty() ? unsetenv("TMPDIR") : setenv("TMPDIR", old.c_str(), 1);
  ASSERT_TRUE(opened.ok()) << opened.status();
  EXPECT_TRUE(std::filesystem::is_empty(path));
  Store& store = **opened;
  for (const char* value : {"1", "2"}) {
    const auto earlier = store.Read();
    auto txn = store.Write();
    ASSERT_TRUE(txn->Put(Table::kKv, "a", value).ok());
    ASSERT_TRUE(txn->Commit().ok());
    EXPECT_NE(earlier->Get(Table::kKv, "a"), value);
    EXPECT_EQ(store.Read()->Get(Table::kKv, "a"), value);
  }
}

// A disk that hangs would hold them up.
TEST(StoreFileTest, ReadersWriteNothingToTheDisk) {
  const Directory directory(false);
  Lines log;
  const auto store = Store::Open(directory.tables(), OptionsFor(false), "boot", log);
  ASSERT_TRUE(store.ok()) << store.status();
  const auto reader = (*store)->Read();
  std::ifstream maps("/proc/self/maps");
  for (std::string line; std::getline(maps, line);) {
    if (line.find(directory.tables()) != std::string::npos) EXPECT_THAT(line, HasSubstr(" r--s "));
  }
}

TEST_P(StoreTest, KeepsItsContentWithinABoot) {
  {
    Put(*Open(), "a", "1");
  }
  auto store = Open();
  EXPECT_EQ(log.text, "");
  EXPECT_EQ(Get(*store->Read(), "a"), "1");
}

TEST_P(StoreTest, BeginsEmptyAfterAPowerLoss) {
  {
    Put(*Open(), "a", "1");
  }
  auto store = Open("boot-2");
  EXPECT_THAT(log.text, HasSubstr("a reboot"));
  EXPECT_EQ(Get(*store->Read(), "a"), "-");
  Put(*store, "a", "2");
  store.reset();
  EXPECT_EQ(Get(*Open("boot-2")->Read(), "a"), "2");
}

TEST_P(StoreTest, AnUnknownBootNeverMatches) {
  {
    Put(*Open(""), "a", "1");
  }
  EXPECT_EQ(Get(*Open("")->Read(), "a"), "-");
}

TEST_P(StoreTest, ReadersSeeOneMoment) {
  auto store = Open();
  Put(*store, "a", "1");
  auto before = store->Read();
  auto writer = store->Write();
  ASSERT_TRUE(writer->Put(Table::kKv, "a", "2").ok());
  EXPECT_EQ(Get(*writer, "a"), "2");
  auto during = store->Read();
  ASSERT_TRUE(writer->Commit().ok());
  writer.reset();
  auto after = store->Read();
  EXPECT_EQ(Get(*before, "a"), "1");
  EXPECT_EQ(Get(*during, "a"), "1");
  EXPECT_EQ(Get(*after, "a"), "2");
}

TEST_P(StoreTest, AnAbandonedWriteLeavesNoTrace) {
  auto store = Open();
  Put(*store, "a", "1");
  {
    auto txn = store->Write();
    ASSERT_TRUE(txn->Put(Table::kKv, "b", "2").ok());
    ASSERT_TRUE(txn->Delete(Table::kKv, "a").ok());
  }
  EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("a"));
}

TEST_P(StoreTest, TablesAreApart) {
  auto store = Open();
  auto txn = store->Write();
  ASSERT_TRUE(txn->Put(Table::kMeta, "k", "meta").ok());
  ASSERT_TRUE(txn->Put(Table::kTombstones, "k", "dead").ok());
  ASSERT_TRUE(txn->Commit().ok());
  txn.reset();
  auto read = store->Read();
  EXPECT_EQ(read->Get(Table::kMeta, "k"), "meta");
  EXPECT_EQ(read->Get(Table::kTombstones, "k"), "dead");
  EXPECT_EQ(read->Get(Table::kKv, "k"), std::nullopt);
}

TEST_P(StoreTest, ScansByBytesAndStopsAtThePrefixEnd) {
  auto store = Open();
  for (absl::string_view key : {"a", "a/", "a/b", "a0", "\xff", "\xff\xff"}) Put(*store, key, "");
  auto read = store->Read();
  EXPECT_THAT(Keys(*read, "a/"), ElementsAre("a/", "a/b"));
  EXPECT_THAT(Keys(*read, "\xff"), ElementsAre("\xff", "\xff\xff"));
  EXPECT_THAT(Keys(*read, std::string(600, 'a')), ElementsAre());
  EXPECT_THAT(Keys(*read, ""), ElementsAre("a", "a/", "a/b", "a0", "\xff", "\xff\xff"));
}

TEST_P(StoreTest, TheLongestKeyAndABigValueFit) {
  auto store = Open();
  const std::string key(state::TableStore::kMaxKeySize, 'k');
  const std::string value(600 * 1024, 'v');
  Put(*store, key, value);
  EXPECT_EQ(Get(*store->Read(), key), value);
}

// What rows of all sizes hold, overwritten and deleted in any order.
TEST_P(StoreTest, LargeValuesComeAndGoAmongSmallOnes) {
  auto store = Open();
  std::map<std::string, std::string> expected;
  env::Random random(1);
  constexpr size_t kSizes[] = {0, 10, 1'900, 1'994, 1'995, 2'000, 4'000, 4'001, 20'000};
  for (int round = 0; round < 40; ++round) {
    auto txn = store->Write();
    for (int i = 0; i < 20; ++i) {
      const std::string key = absl::StrCat("k", random.Below(30));
      if (random.Below(3) == 0) {
        ASSERT_TRUE(txn->Delete(Table::kKv, key).ok());
        expected.erase(key);
      } else {
        const std::string value(kSizes[random.Below(std::size(kSizes))],
                                static_cast<char>('a' + random.Below(26)));
        ASSERT_TRUE(txn->Put(Table::kKv, key, value).ok());
        expected[key] = value;
      }
    }
    ASSERT_TRUE(txn->Commit().ok());
    if (round % 10 == 9) {
      txn.reset();
      store.reset();
      store = Open();
    }
    std::map<std::string, std::string> found;
    store->Read()->Scan(Table::kKv, "", [&](absl::string_view key, absl::string_view value) {
      found.emplace(key, value);
      return true;
    });
    ASSERT_EQ(found, expected);
  }
}

TEST_P(StoreTest, LargeValuesStayReadableForAWhile) {
  auto store = Open();
  const auto value = [](size_t i) { return std::string(5'000, static_cast<char>('a' + i)); };
  for (size_t i = 0; i < state::ReadTxn::kLargeValuesKept; ++i) {
    Put(*store, absl::StrCat("k", i), value(i));
  }
  const auto txn = store->Read();
  std::vector<absl::string_view> found;
  for (size_t i = 0; i < state::ReadTxn::kLargeValuesKept; ++i) {
    found.push_back(txn->Get(Table::kKv, absl::StrCat("k", i)).value_or(""));
  }
  for (size_t i = 0; i < found.size(); ++i) EXPECT_EQ(found[i], value(i));
}

// LMDB looks for neighbours among all free pages, whose list is as long as what was deleted.
TEST_P(StoreTest, ALargeValueTakesNoLongerWhenMuchWasDeleted) {
  log.text.clear();
  auto store = Store::Open(directory.tables(),
                           {.map_bytes = 1 << 30, .in_memory_directory = GetParam()}, "b", log)
                   .value();
  // Every other page becomes free, in many transactions.
  constexpr int kRows = 40'000;
  const auto key = [](int i) { return absl::StrFormat("%08d", i); };
  const std::string page(1'900, 'x');
  for (int i = 0; i < kRows;) {
    auto txn = store->Write();
    for (const int end = i + 1'000; i < end; ++i) {
      ASSERT_TRUE(txn->Put(Table::kKv, key(i), page).ok());
    }
    ASSERT_TRUE(txn->Commit().ok());
  }
  for (int i = 0; i < kRows;) {
    auto txn = store->Write();
    for (const int end = i + 8; i < end; ++i) {
      if (i % 4 < 2) ASSERT_TRUE(txn->Delete(Table::kKv, key(i)).ok());
    }
    ASSERT_TRUE(txn->Commit().ok());
  }
  const std::clock_t begin = std::clock();
  Put(*store, "value", std::string(500 << 10, 'x'));
  EXPECT_LT(std::clock() - begin, CLOCKS_PER_SEC / 67) << "one or two milliseconds are enough";
}

TEST_P(StoreTest, AFullStoreSaysSoAndGoesOn) {
  auto store = Open();
  Put(*store, "a", "1");
  {
    auto txn = store->Write();
    absl::Status status;
    for (int i = 0; i < 100 && status.ok(); ++i) {
      status = txn->Put(Table::kKv, absl::StrCat("big", i), std::string(1 << 20, 'x'));
    }
    EXPECT_TRUE(absl::IsResourceExhausted(status)) << status;
    EXPECT_THAT(std::string(status.message()), HasSubstr(directory.tables()));
    EXPECT_EQ(txn->Commit(), status);
  }
  EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("a"));
  Put(*store, "b", "2");
  EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("a", "b"));
}

TEST_P(StoreTest, ADamagedFileIsReplaced) {
  const std::string file = directory.tables() + "/data.mdb";
  for (const std::string& garbage :
       {std::string(), std::string(100, 'g'), std::string(20000, 'g')}) {
    {
      Put(*Open(), "a", "1");
    }
    {
      std::ofstream(file, std::ios::trunc) << garbage;
    }
    auto store = Open();
    ASSERT_NE(store, nullptr);
    EXPECT_NE(log.text, "");
    EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre());
    Put(*store, "a", "1");
  }
}

TEST_P(StoreTest, TablesWithoutAnActiveSetAreReplaced) {
  Put(*Open(), "a", "1");
  {
    const Env env = OpenEnv(directory.tables(), 16 << 20, 1, MDB_NOSYNC).value();
    Txn txn = BeginTxn(env.get(), "", 0).value();
    MDB_dbi own = 0;
    MDB_val key = ToVal("current");
    ASSERT_EQ(mdb_dbi_open(txn.get(), "store", 0, &own), 0);
    ASSERT_EQ(mdb_del(txn.get(), own, &key, nullptr), 0);
    ASSERT_EQ(mdb_txn_commit(txn.release()), 0);
  }
  EXPECT_NE(Open(), nullptr);
  EXPECT_THAT(log.text, HasSubstr("no active set"));
}

// It must end neither by SIGBUS, nor with tables that are found damaged at every start.
TEST(StoreDeathTest, AFileThatIsCutShortIsReplacedAtTheNextStart) {
  Directory directory(false);
  const std::string file = directory.tables() + "/data.mdb";
  const auto open = [&] {
    return Store::Open(directory.tables(), OptionsFor(false), "b", NullLogger()).value();
  };
  {
    auto store = open();
    for (int i = 0; i < 100; ++i) {
      auto txn = store->Write();
      ASSERT_TRUE(txn->Put(Table::kKv, absl::StrCat(i), std::string(500, 'x')).ok());
      ASSERT_TRUE(txn->Commit().ok());
    }
  }
  const auto size = std::filesystem::file_size(file);
  std::filesystem::resize_file(file, size / 2);
  EXPECT_DEATH(
      {
        auto store = open();
        auto read = store->Read();
        for (int i = 0; i < 100; ++i) read->Get(Table::kKv, absl::StrCat(i));
      },
      "are damaged");
  auto store = open();
  EXPECT_EQ(store->Read()->Get(Table::kKv, "0"), std::nullopt);
}

TEST(StoreDeathTest, AFlippedBitIsNeverRead) {
  Directory directory(false);
  const std::string file = directory.tables() + "/data.mdb";
  const auto open = [&] {
    return Store::Open(directory.tables(), OptionsFor(false), "b", NullLogger()).value();
  };
  const std::string text = "a value that is found in the file";
  const auto flip = [&] {
    {
      auto store = open();
      auto txn = store->Write();
      ASSERT_TRUE(txn->Put(Table::kKv, "key", text).ok());
      ASSERT_TRUE(txn->Commit().ok());
      EXPECT_EQ(store->Read()->Get(Table::kKv, "key"), text);
    }
    std::fstream bytes(file, std::ios::in | std::ios::out | std::ios::binary);
    const std::string all{std::istreambuf_iterator<char>(bytes), {}};
    const size_t at = all.find(text);
    ASSERT_NE(at, std::string::npos);
    bytes.seekp(static_cast<std::streamoff>(at)).put('A');
  };
  flip();
  EXPECT_DEATH(open()->Read()->Get(Table::kKv, "key"), "the checksum of a row is wrong");
  EXPECT_EQ(open()->Read()->Get(Table::kKv, "key"), std::nullopt) << "rebuilt from the log";
  flip();
  const auto pass = [](absl::string_view, absl::string_view) { return true; };
  EXPECT_DEATH(open()->Freeze()->Scan(Table::kKv, "", pass), "the checksum of a row is wrong");
}

TEST(StoreFileTest, AnUnusablePathIsNamed) {
  Lines log;
  auto store = Store::Open("/dev/null/tables", OptionsFor(false), "b", log);
  EXPECT_FALSE(store.ok());
  EXPECT_THAT(std::string(store.status().message()), HasSubstr("/dev/null/tables"));
}

// The writer leaves alone the pages that a reader sees, however often it commits.
TEST_P(StoreTest, AFrozenReaderSeesItsMomentWhileEverythingIsOverwritten) {
  auto store = Open();
  constexpr int kKeys = 240;
  const auto value = [](int key, int round) {
    return absl::StrCat(std::string(static_cast<size_t>(50 + key % 7 * 400), 'v'), key, "/", round);
  };
  const auto overwrite = [&](int round) {
    auto txn = store->Write();
    for (int key = 0; key < kKeys; ++key) {
      ASSERT_TRUE(txn->Put(Table::kKv, absl::StrCat("key", 1000 + key), value(key, round)).ok());
    }
    ASSERT_TRUE(txn->Commit().ok());
  };
  overwrite(0);
  auto frozen = store->Freeze();
  int seen = 0;
  frozen->Scan(Table::kKv, "", [&](absl::string_view key, absl::string_view found) {
    // In the middle of the iteration, everything it has yet to see changes, again and again.
    if (seen % 40 == 0) overwrite(1 + seen);
    EXPECT_EQ(key, absl::StrCat("key", 1000 + seen));
    EXPECT_EQ(found, value(seen, 0));
    ++seen;
    return true;
  });
  EXPECT_EQ(seen, kKeys);
  frozen.reset();
  // And they are used again once it has ended.
  const uint64_t bytes = store->file_bytes();
  for (int round = 0; round < 10; ++round) overwrite(1000 + round);
  EXPECT_EQ(store->file_bytes(), bytes);
  EXPECT_EQ(Get(*store->Read(), "key1000"), value(0, 1009));
}

TEST_P(StoreTest, AReplacementIsUnseenUntilItIsFinished) {
  auto store = Open();
  for (int round = 0; round < 3; ++round) {
    Put(*store, "old", "1");
    auto before = store->Freeze();
    auto replacement = store->Replace().value();
    ASSERT_TRUE(replacement->Add({{Table::kMeta, "m", "x"}, {Table::kKv, "a", "1"}}).ok());
    EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("old"));
    Put(*store, "lost", "as everything else");
    ASSERT_TRUE(replacement->Add({{Table::kKv, "b", "2"}, {Table::kTombstones, "a", "3"}}).ok());
    auto during = store->Read();
    ASSERT_TRUE(replacement->Finish().ok());
    EXPECT_THAT(Keys(*before, ""), ElementsAre("old"));
    EXPECT_THAT(Keys(*during, ""), ElementsAre("lost", "old"));
    EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("a", "b"));
    EXPECT_EQ(store->Read()->Get(Table::kTombstones, "a"), "3");
    before.reset();
    during.reset();
    replacement.reset();
    store.reset();
    store = Open();
    EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("a", "b"));
    auto txn = store->Write();
    ASSERT_TRUE(txn->Delete(Table::kKv, "a").ok());
    ASSERT_TRUE(txn->Delete(Table::kKv, "b").ok());
    ASSERT_TRUE(txn->Commit().ok());
  }
}

TEST_P(StoreTest, AReplacementThatIsGivenUpLeavesNoTrace) {
  auto store = Open();
  Put(*store, "old", "1");
  {
    auto replacement = store->Replace().value();
    ASSERT_TRUE(replacement->Add({{Table::kKv, "a", "1"}}).ok());
  }
  EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("old"));
  {
    auto replacement = store->Replace().value();
    ASSERT_TRUE(replacement->Add({{Table::kKv, "b", "1"}}).ok());
    EXPECT_TRUE(absl::IsInvalidArgument(replacement->Add({{Table::kKv, "a", "1"}})));
    EXPECT_FALSE(replacement->Finish().ok());
  }
  store.reset();
  store = Open();
  EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("old"));
  auto replacement = store->Replace().value();
  ASSERT_TRUE(replacement->Add({{Table::kKv, "c", "1"}}).ok());
  ASSERT_TRUE(replacement->Finish().ok());
  EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("c"));
}

TEST_P(StoreTest, AReplacementThatFindsNoRoomSaysSo) {
  auto store = Open();
  Put(*store, "old", "1");
  {
    auto replacement = store->Replace().value();
    absl::Status status;
    for (int i = 0; i < 100 && status.ok(); ++i) {
      status = replacement->Add({{Table::kKv, absl::StrCat(100 + i), std::string(1 << 20, 'x')}});
    }
    EXPECT_TRUE(absl::IsResourceExhausted(status)) << status;
    EXPECT_EQ(replacement->Finish(), status);
  }
  EXPECT_THAT(Keys(*store->Read(), ""), ElementsAre("old"));
}

class Property {
 public:
  using Tables = std::map<std::pair<Table, std::string>, std::string>;

  Property(bool in_memory, uint64_t seed)
      : in_memory_(in_memory), random_(seed), directory_(in_memory) {
    Reopen();
  }

  // True when the store behaved like the maps.
  bool Run() {
    for (int step = 0; step < 40; ++step) {
      std::unique_ptr<state::ReadTxn> earlier = store_->Read();
      const Tables earlier_model = model_;
      if (!WriteSome() || !Same(*earlier, earlier_model)) return false;
      earlier.reset();
      if (!Same(*store_->Read(), model_) || !SameCounts()) return false;
      if (random_.Chance(1, 8)) Reopen();
    }
    return true;
  }

 private:
  void Reopen() {
    store_.reset();
    store_ = Store::Open(directory_.tables(), OptionsFor(in_memory_), "b", NullLogger()).value();
  }
  Table AnyTable() { return static_cast<Table>(random_.Below(state::kTableCount)); }
  // Few different bytes, so that keys meet and are prefixes of each other.
  std::string AnyKey() {
    std::string key(random_.Between(1, 4), '\0');
    for (char& c : key) c = "\x00/a\x7f\xff"[random_.Below(5)];
    return key;
  }

  bool WriteSome() {
    auto txn = store_->Write();
    Tables changed = model_;
    for (uint64_t n = random_.Below(30); n > 0; --n) {
      const Table table = AnyTable();
      const std::string key = AnyKey();
      if (random_.Chance(1, 3)) {
        if (!txn->Delete(table, key).ok()) return false;
        changed.erase({table, key});
      } else {
        const std::string value(random_.Chance(1, 10) ? random_.Below(20000) : random_.Below(50),
                                static_cast<char>(random_.Next()));
        if (!txn->Put(table, key, value).ok()) return false;
        changed[{table, key}] = value;
      }
    }
    if (!Same(*txn, changed)) return false;
    if (random_.Chance(1, 4)) return true;  // abandoned
    if (!txn->Commit().ok()) return false;
    model_ = changed;
    return true;
  }

  bool Same(const state::ReadTxn& txn, const Tables& model) {
    for (int t = 0; t < state::kTableCount; ++t) {
      const auto table = static_cast<Table>(t);
      const std::string from = random_.Chance(1, 3) ? "" : AnyKey();
      const bool prefix = random_.Chance(1, 2);
      std::vector<std::pair<std::string, std::string>> expected;
      for (const auto& [key, value] : model) {
        if (key.first != table || key.second < from) continue;
        if (prefix && key.second.compare(0, from.size(), from) != 0) continue;
        expected.emplace_back(key.second, value);
      }
      std::vector<std::pair<std::string, std::string>> found;
      const auto visit = [&](absl::string_view key, absl::string_view value) {
        found.emplace_back(key, value);
        return true;
      };
      prefix ? txn.ScanPrefix(table, from, visit) : txn.Scan(table, from, visit);
      if (found != expected) return false;
      const std::string key = AnyKey();
      const auto in_model = model.find({table, key});
      const std::optional<absl::string_view> got = txn.Get(table, key);
      if (got.has_value() != (in_model != model.end())) return false;
      if (got && *got != in_model->second) return false;
    }
    return true;
  }

  bool SameCounts() {
    std::array<uint64_t, state::kTableCount> rows{};
    for (const auto& [key, value] : model_) ++rows[static_cast<size_t>(key.first)];
    for (size_t t = 0; t < rows.size(); ++t) {
      if (store_->CountRows(static_cast<Table>(t)) != rows[t]) return false;
    }
    return true;
  }

  const bool in_memory_;
  env::Random random_;
  Directory directory_;
  std::unique_ptr<Store> store_;
  Tables model_;
};

RC_GTEST_PROP(StoreProperty, DoesAsMapsDo, (bool in_memory, uint64_t seed)) {
  Property property(in_memory, seed);
  RC_ASSERT(property.Run());
}

}  // namespace
}  // namespace konsul::lmdb
