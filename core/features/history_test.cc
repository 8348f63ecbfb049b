// KV history in the state machine, against a model that keeps every state.
#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/catalog/rules.h"
#include "core/env/random.h"
#include "core/kv/history/commands.h"
#include "core/kv/history/reader.h"
#include "core/kv/history/recorder.h"
#include "core/snapshot/row_bytes.h"
#include "core/snapshot/staging.h"
#include "core/state/table_rows.h"
#include "core/txn/txn.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

using history::Point;
using history::Reader;
using history::Rule;
using history::Version;
using state::Table;
using ::testing::HasSubstr;

struct Value {
  std::string bytes;
  uint64_t flags = 0;
  std::string session;
  friend bool operator==(const Value&, const Value&) = default;
};
using State = std::map<std::string, Value>;

std::optional<Value> Lookup(const State& state, const std::string& key) {
  const auto found = state.find(key);
  return found == state.end() ? std::nullopt : std::optional(found->second);
}

class World : public MachineWorld {
 public:
  World() {
    EXPECT_EQ(Say(history::SetRule{}), "unknown command");
    Apply(state::RaiseLevel{state::kLevelHistory});
    Apply(catalog::Register{.node = {.name = "n"}});
  }
  uint64_t index() { return machine().applied().value; }

  State Keys() {
    State keys;
    const auto add = [&](absl::string_view key, const kv::EntryView& entry) {
      keys[std::string(key)] = {std::string(entry.value), entry.flags, std::string(entry.session)};
    };
    EXPECT_TRUE(kv::List(*store().Read(), "", add).ok());
    return keys;
  }
  std::vector<Rule> Rules() { return *history::ListRules(*store().Read()); }
  std::vector<Version> Versions() {
    std::vector<Version> versions;
    for (const auto& [key, row] : store().tables()[static_cast<size_t>(Table::kKvVersions)]) {
      versions.push_back(*record::Decode<Version>(row));
    }
    return versions;
  }
  // a0, a1, ..., in one batch, because the memory store copies its tables for each.
  void PutMany(size_t count, const std::string& value) {
    std::vector<std::string> commands(count);
    std::vector<state::Committed> entries;
    for (size_t i = 0; i < count; ++i) {
      commands[i] = state::EncodeCommand(kv::Put{absl::StrCat("a", i), value, 0, std::nullopt, 2s});
      entries.push_back({Index(index() + 1 + i), commands[i]});
    }
    EXPECT_EQ(machine().Apply(entries)->size(), count);
  }

  absl::StatusOr<std::optional<Value>> At(const std::string& key, Point point) {
    const auto txn = store().Read();
    KONSUL_ASSIGN_OR_RETURN(const Reader reader,
                            Reader::Open(*txn, {key}, [](auto) { return true; }));
    KONSUL_RETURN_IF_ERROR(reader.Check(point));
    KONSUL_ASSIGN_OR_RETURN(const auto entry, reader.EntryAt(key, point));
    if (!entry) return std::nullopt;
    return Value{entry->value, entry->flags, entry->session};
  }

  std::string Save() {
    std::string rows;
    state::TableRows source(store().Read());
    for (state::Row row; *source.Next(row);) {
      snapshot::AppendRow(static_cast<uint8_t>(row.table), row.key, row.value, rows);
    }
    return rows;
  }
  std::string Restore(const std::string& rows) {
    const std::string id = absl::StrCat("restore-", index());
    Apply(snapshot::Restore{.id = id});
    Apply(snapshot::Restore{id, snapshot::Step::kPiece, 0, rows});
    return Say(snapshot::Restore{id, snapshot::Step::kCommit, 1});
  }
  // Returns the number of commands.
  int FinishUpkeep(Duration now) {
    int commands = 0;
    while (*history::NeedsUpkeep(*store().Read(), now) && ++commands < 1000) {
      Apply(history::Upkeep{now});
    }
    return commands;
  }
};

// One random run. With `evicts`, it also has small limits, expiry, restores and deleted rules.
class Trial {
 public:
  Trial(uint64_t seed, bool evicts) : random_(seed), evicts_(evicts) {}

  void Run() {
    world_.Apply(kv::Put{"a/1", "older than the rule"});
    Remember();
    for (const char* prefix : {"a/", "b"}) world_.Apply(NewRule(prefix));
    for (int step = 0; step < 120 && !::testing::Test::HasFailure(); ++step) {
      Remember();
      now_ += std::chrono::milliseconds(random_.Below(400));
      Step();
      Remember();
      CheckAccounting();
      CheckReads();
    }
  }
  uint64_t answered = 0, gone = 0, rollbacks = 0;

 private:
  void Remember() {
    // Commands within a step, before its last, change no key.
    while (states_.size() < world_.index())
      states_.push_back(states_.empty() ? State() : states_.back());
    if (states_.size() == world_.index()) states_.push_back(world_.Keys());
  }
  std::string Key() { return keys_[random_.Below(keys_.size())]; }
  std::string Prefix() { return std::vector<std::string>{"a/", "b", "a/1"}[random_.Below(3)]; }
  std::string Bytes() { return std::string(random_.Chance(1, 20) ? 1500 : random_.Below(4), 'v'); }
  // Missing or skewed now and then.
  Duration Time() {
    if (random_.Chance(1, 5)) return {};
    return now_ - std::chrono::milliseconds(random_.Chance(1, 5) ? random_.Below(5000) : 0);
  }
  history::SetRule NewRule(const std::string& prefix) {
    if (!evicts_) return {prefix, kCountOnly, {}, 0, Time()};
    return {prefix, random_.Between(1, 6), std::chrono::seconds(random_.Between(1, 20)),
            random_.Between(1024, 8000), Time()};
  }
  kv::Op Operation() {
    using enum kv::Verb;
    constexpr kv::Verb kVerbs[] = {kSet, kSet, kSet, kDelete, kCas, kLock, kUnlock, kDeleteTree};
    const kv::Verb verb = kVerbs[random_.Below(std::size(kVerbs))];
    return {verb,          verb == kDeleteTree ? Prefix() : Key(), Bytes(), random_.Below(2), 0,
            SessionId('1')};
  }

  void Step() {
    const std::string key = Key();
    const std::string value = Bytes();
    const uint64_t choice = random_.Below(evicts_ ? 24 : 20);
    if (choice < 7) {
      world_.Apply(kv::Put{key, value, random_.Below(2), std::nullopt, Time()});
    } else if (choice < 9) {
      const bool recurse = random_.Chance(1, 3);
      world_.Apply(kv::Delete{recurse ? Prefix() : key, recurse, std::nullopt, Time()});
    } else if (choice < 13) {
      txn::Txn txn{.asked = Time()};
      for (uint64_t i = random_.Between(1, 4); i > 0; --i) txn.ops.emplace_back(Operation());
      world_.Apply(txn);
    } else if (choice < 15) {
      const auto behavior =
          random_.Chance(1, 2) ? session::Behavior::kDelete : session::Behavior::kRelease;
      session::Session session{.id = SessionId('1'), .node = "n"};
      session.behavior = behavior;
      session.lock_delay = {};
      world_.Apply(session::Create{session});
      world_.Apply(kv::Op{kv::Verb::kLock, key, value, 0, 0, SessionId('1'), Time()});
    } else if (choice < 17) {
      world_.Apply(session::Destroy{SessionId('1')});
    } else if (choice < 18) {
      EXPECT_LT(world_.FinishUpkeep(now_), 10);
    } else if (choice < 20) {
      RollBack();
    } else if (choice < 21) {
      world_.Apply(NewRule(random_.Chance(1, 2) ? "a/" : "b"));
    } else if (choice < 22) {
      if (random_.Chance(1, 2)) world_.Apply(history::DeleteRule{"b"});
    } else if (choice < 23 || saved_.empty()) {
      saved_.push_back(world_.Save());
    } else {
      EXPECT_EQ(world_.Restore(saved_[random_.Below(saved_.size())]), "ok");
    }
  }

  void RollBack() {
    const bool prefix = random_.Chance(1, 2);
    const history::Scope scope{prefix ? Prefix() : Key(), prefix};
    const uint64_t at = world_.index() - random_.Below(std::min<uint64_t>(world_.index(), 12));
    const history::Rollback rollback{scope, {at}, std::nullopt, Time()};
    const auto preview = history::Preview(*world_.store().Read(), rollback, world_.index() + 1);
    State expected = states_.back();
    const auto result = history::ResultOf(world_.Apply(rollback));
    EXPECT_EQ(result, preview);
    for (const std::string& key : keys_) {
      if (!result.ok() || !scope.Contains(key)) continue;
      const auto then = Lookup(states_[at], key);
      const auto now = Lookup(expected, key);
      if (then && now && then->bytes == now->bytes && then->flags == now->flags) continue;
      EXPECT_TRUE(!now || now->session.empty()) << "a locked key was changed";
      expected.erase(key);
      if (then) expected[key] = {then->bytes, then->flags, ""};
      ++rollbacks;
    }
    EXPECT_TRUE(world_.Keys() == expected) << "rollback of " << scope.key << " to " << at;
  }

  void CheckAccounting() {
    std::map<uint64_t, std::pair<uint64_t, uint64_t>> usage;
    std::map<std::string, std::string> stamps;
    for (const Version& version : world_.Versions()) {
      ++usage[version.rule].first;
      usage[version.rule].second += version.Cost();
      stamps[version.key] += history::EncodeStamps({version.stamp});
    }
    EXPECT_TRUE(world_.store().tables()[static_cast<size_t>(Table::kKvVersionKeys)] == stamps);
    for (const Rule& rule : world_.Rules()) {
      EXPECT_EQ(std::pair(rule.changes, rule.bytes), usage[rule.id]);
      EXPECT_LE(rule.bytes, evicts_ ? 8000 : rule.max_bytes);
    }
  }

  void Compare(const std::string& key, Point point, uint64_t index) {
    const auto found = world_.At(key, point);
    if (found.ok()) {
      ++answered;
      EXPECT_TRUE(*found == Lookup(states_[index], key)) << key << " at " << index;
      return;
    }
    if (absl::IsNotFound(found.status())) return;
    ++gone;
    EXPECT_TRUE(history::IsGone(found.status())) << found.status();
    if (evicts_ || index < kRulesCreated || point.is_time) return;
    const std::vector<history::Stamp> stamps = history::StampsOf(*world_.store().Read(), key);
    EXPECT_TRUE(stamps.size() == kCountOnly && index < stamps.back().index)
        << key << " at " << index;
  }

  void CheckReads() {
    for (const std::string& key : keys_) {
      for (int i = 0; i < 4; ++i) {
        const uint64_t index =
            world_.index() - random_.Below(std::min<uint64_t>(world_.index(), 30));
        Compare(key, {index}, index);
      }
    }
    // The time of a change reads as the last change with that time under the same rule.
    for (const Rule& rule : world_.Rules()) {
      uint64_t later = UINT64_MAX;
      for (const Version& version : world_.Versions()) {
        const uint64_t time = version.stamp.time;
        if (version.rule != rule.id || time == history::Stamp::kUndated || time == later) continue;
        EXPECT_LT(time, later);
        later = time;
        // A restore within that instant has no version.
        const auto restored = [&](const history::Gap& gap) { return gap.end.time == time; };
        if (time == rule.oldest.time || std::ranges::any_of(rule.gaps, restored)) continue;
        if (random_.Chance(1, 4)) Compare(version.key, {time, true}, version.stamp.index);
      }
    }
  }

  static constexpr uint64_t kCountOnly = 5;
  static constexpr uint64_t kRulesCreated = 6;  // the index of the second rule
  const std::string long_ = "b" + std::string(509, 'x');
  const std::vector<std::string> keys_ = {"a/",    "a/1",       "a/12",      "a",
                                          "b\xff", long_ + "1", long_ + "2", std::string("b\0", 2)};
  env::Random random_;
  const bool evicts_;
  World world_;
  Duration now_ = 1000s;
  std::vector<State> states_;  // by index
  std::vector<std::string> saved_;
};

TEST(HistoryTest, ReadsAndRollbacksAgreeWithAModelThatKeepsEveryState) {
  uint64_t answered = 0, gone = 0, rollbacks = 0;
  for (uint64_t seed = 0; seed < 60 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    Trial trial(seed, /*evicts=*/seed % 3 != 0);
    trial.Run();
    answered += trial.answered;
    gone += trial.gone;
    rollbacks += trial.rollbacks;
  }
  EXPECT_GT(answered, 50'000u);
  EXPECT_GT(gone, 5000u);
  EXPECT_GT(rollbacks, 100u);
}

TEST(HistoryTest, FindsTheRuleOfAKey) {
  World world;
  const std::vector<std::string> prefixes = {"a/a", "a/b/", "a/bb", "ab", "c", "d\xff"};
  for (const std::string& prefix : prefixes) ASSERT_EQ(world.Say(history::SetRule{prefix}), "ok");
  for (const std::string key : {"", "a", "a/", "a/a", "a/ab", "a/b", "a/b/c", "a/ba", "a/bbb",
                                "a/c", "ab", "b", "cc", "d", "d\xff\xff", "e"}) {
    const auto expected = std::ranges::find_if(
        prefixes, [&](const std::string& prefix) { return absl::StartsWith(key, prefix); });
    EXPECT_EQ(history::FindRule(*world.store().Read(), key)->value_or(Rule{"none"}).prefix,
              expected == prefixes.end() ? "none" : *expected);
  }
}

TEST(HistoryTest, ExpiresByAge) {
  World world;
  world.Apply(history::SetRule{"", 0, 10s, 0, 100s});
  const uint64_t first = world.Apply(kv::Put{"k", "1", 0, std::nullopt, 101s}).index.value;
  world.Apply(kv::Put{"k", "2", 0, std::nullopt, 105s});
  EXPECT_EQ(world.FinishUpkeep(111s), 0);
  EXPECT_EQ(world.FinishUpkeep(111s + 1ns), 1);
  EXPECT_THAT(std::string(world.At("k", {first - 1}).status().message()),
              HasSubstr(absl::StrCat("oldest usable index is ", first, " (1970-01-01T00:01:41Z)")));
  EXPECT_EQ(world.At("k", {first}).value()->bytes, "1");
  EXPECT_EQ(world.FinishUpkeep(200s), 1);
  EXPECT_EQ(world.Rows(Table::kKvVersions) + world.Rows(Table::kKvVersionKeys), 0u);
  EXPECT_EQ(world.At("k", {world.index()}).value()->bytes, "2");
}

TEST(HistoryTest, AChangeWithoutATimeIsNotBackdated) {
  World world;
  world.Apply(history::SetRule{"", 0, {}, 0, 100s});
  world.Apply(kv::Put{"k", "1", 0, std::nullopt, 101s});
  world.Apply(kv::Delete{"k"});
  const auto exists = [&](Duration time) {
    return world.At("k", {static_cast<uint64_t>(time.count()), true}).value().has_value();
  };
  EXPECT_TRUE(exists(150s));
  EXPECT_EQ(world.FinishUpkeep(200s), 1);
  EXPECT_TRUE(exists(200s - 1ns));
  EXPECT_FALSE(exists(200s));
}

TEST(HistoryTest, DeletedAndShrunkRulesAreCleanedInSmallSteps) {
  for (const bool deletes : {true, false}) {
    World world;
    world.Apply(history::SetRule{"", 0, {}, 0, 1s});
    world.PutMany(3000, "v");
    deletes ? world.Apply(history::DeleteRule{""}) : world.Apply(history::SetRule{"", 0, {}, 1024});
    world.Apply(kv::Put{"more", "v", 0, std::nullopt, 2s});
    EXPECT_GE(world.Rows(Table::kKvVersions), 2999u);
    EXPECT_GT(world.FinishUpkeep(3s), 3);
    EXPECT_EQ(world.Rows(Table::kKvVersions), deletes ? 0u : 6u);
    EXPECT_EQ(world.Rows(Table::kKvVersionKeys), world.Rows(Table::kKvVersions));
  }
}

TEST(HistoryTest, OnlyTheLatestRestoresAreRemembered) {
  World world;
  world.Apply(history::SetRule{"", 0, {}, 0, 1s});
  const uint64_t first = world.Apply(kv::Put{"k", "kept"}).index.value;
  for (size_t i = 0; i <= history::kGapsMax; ++i) {
    EXPECT_EQ(world.At("k", {first}).value()->bytes, "kept");
    const std::string rows = world.Save();
    const uint64_t lost = world.Apply(kv::Put{"k", "lost"}).index.value;
    ASSERT_EQ(world.Restore(rows), "ok");
    EXPECT_TRUE(history::IsGone(world.At("k", {lost}).status()));
    EXPECT_EQ(world.At("k", {world.index()}).value()->bytes, "kept");
  }
  EXPECT_TRUE(history::IsGone(world.At("k", {first}).status()));
}

TEST(HistoryTest, RollbackHasASizeLimit) {
  for (const auto& [count, size] : {std::pair<size_t, size_t>(history::kRollbackKeysMax, 0),
                                    {64, history::kRollbackBytesMax / 64}}) {
    World world;
    world.PutMany(count, std::string(size, 'v'));
    world.Apply(kv::Put{"b", "v"});
    const uint64_t at = world.Apply(history::SetRule{""}).index.value;
    world.Apply(kv::Delete{"", true});
    const auto roll_back = [&](const char* prefix) {
      return history::ResultOf(world.Apply(history::Rollback{{prefix, true}, {at}}));
    };
    EXPECT_TRUE(absl::IsOutOfRange(roll_back("").status()));
    EXPECT_EQ(world.Rows(Table::kKv), 0u);
    EXPECT_EQ(roll_back("a").value().created, count);
  }
}

}  // namespace
}  // namespace konsul::features
