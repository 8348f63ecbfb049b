// The list of state trials, and the trial of the watch index.
//
//   wake-up    a commit wakes exactly the watchers of what it changed, and those who began to watch
//              during its transaction
//   followers  each follower of a table gets the keys of each commit once
//   leak       the index holds only what is watched
#include <array>
#include <compare>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "core/fiber/continuation.h"
#include "core/fiber/scheduler.h"
#include "core/state/watch_index.h"
#include "sim/trials/state/state_trials.h"

namespace konsul::sim {
namespace state_trials {
namespace {

using state::Table;

struct Item {
  Table table;
  bool prefix;
  std::string key;
  friend auto operator<=>(const Item&, const Item&) = default;
};

struct Watcher {
  explicit Watcher(fiber::Scheduler& scheduler) : waiting(scheduler) {}
  fiber::Continuation waiting;
  std::vector<state::WatchIndex::Watch> watches;
  std::set<Item> items;
  bool due = false;
};

class WatchEpisode {
 public:
  WatchEpisode(TrialRun& run, fiber::Scheduler& scheduler)
      : run_(run), scheduler_(scheduler), index_(scheduler) {}

  void Step() {
    const uint64_t choice = random_.Below(20);
    if (choice < 5) {
      Watch();
    } else if (choice < 10) {
      Leave();
    } else if (choice < 15) {
      Change();
    } else {
      End(choice < 18, choice == 19);
    }
    for (const Watcher& watcher : watchers_) {
      run_.Expect(watcher.waiting.woken() == watcher.due, "wake-up", "the watcher of ",
                  watcher.items.begin()->key, watcher.due ? " was not woken" : " woke needlessly");
    }
    run_.Expect(index_.size() == watched_.size(), "leak", "the index has ", index_.size(),
                " entries for ", watched_.size(), " watched items");
  }

 private:
  Table DrawTable() { return random_.Chance(3, 4) ? Table::kKv : Table::kNodes; }

  void Watch() {
    Watcher& watcher = watchers_.emplace_back(scheduler_);
    for (uint64_t n = random_.Between(1, 2); n > 0; --n) {
      const bool prefix = random_.Chance(1, 2);
      watcher.items.insert({DrawTable(), prefix, DrawKey(random_, prefix ? 0 : 1)});
    }
    state::WatchSet set(true);
    for (const Item& item : watcher.items) {
      run_.Note(item.prefix ? "watch prefix " : "watch key ", item.key);
      item.prefix ? set.Prefix(item.table, item.key) : set.Key(item.table, item.key);
      ++watched_[item];
      if (changing_) changed_.insert(item);
    }
    index_.Add(set, watcher.waiting, watcher.watches);
  }

  void Leave() {
    if (watchers_.empty()) return;
    const auto it = std::next(watchers_.begin(), static_cast<int>(random_.Below(watchers_.size())));
    run_.Note("stop watching ", it->items.begin()->key);
    for (const Item& item : it->items) {
      if (--watched_[item] > 0) continue;
      watched_.erase(item);
      changed_.erase(item);
      it->due = true;
    }
    it->watches.clear();
    run_.Expect(it->waiting.woken() == it->due, "wake-up", "ending a watch ",
                it->due ? "left a waiter on a removed entry" : "woke an entry that others watch");
    watchers_.erase(it);
  }

  void Change() {
    const Table table = DrawTable();
    const std::string key = DrawKey(random_);
    run_.Note("change ", key);
    index_.Note(table, key);
    changing_ = true;
    if (table == Table::kKv) keys_.push_back(key);
    for (const auto& [item, count] : watched_) {
      const bool matches = item.prefix ? absl::StartsWith(key, item.key) : key == item.key;
      if (matches && item.table == table) changed_.insert(item);
    }
  }

  void End(bool commit, bool replace) {
    run_.Note(commit ? "commit" : replace ? "replace" : "discard");
    commit ? index_.Publish() : replace ? index_.PublishAll() : index_.Discard();
    for (Watcher& watcher : watchers_) {
      for (const Item& item : watcher.items)
        watcher.due |= replace || (commit && changed_.contains(item));
    }
    std::vector<std::vector<std::string>> expected;
    if (commit && !keys_.empty()) expected.push_back(keys_);
    replaced_ += replace ? 1 : 0;
    run_.Expect(std::exchange(told_, {}) == expected, "followers", "were not given exactly the ",
                keys_.size(), " keys of the transaction");
    run_.Expect(told_replaced_ == replaced_ && index_.replaced() == replaced_, "followers",
                "did not learn of exactly ", replaced_, " replacements");
    changing_ = false;
    changed_.clear();
    keys_.clear();
  }

  TrialRun& run_;
  env::Random& random_ = run_.random();
  fiber::Scheduler& scheduler_;
  state::WatchIndex index_;
  const state::WatchIndex::Following following_ = index_.Follow(
      Table::kKv, [this](std::vector<std::string> keys) { told_.push_back(std::move(keys)); },
      [this] { ++told_replaced_; });
  std::list<Watcher> watchers_;
  std::map<Item, int> watched_;
  bool changing_ = false;
  std::set<Item> changed_;
  std::vector<std::string> keys_;
  std::vector<std::vector<std::string>> told_;
  uint64_t replaced_ = 0;
  uint64_t told_replaced_ = 0;
};

}  // namespace

void Watches(TrialRun& run) {
  fiber::StackPool stacks;
  fiber::Scheduler scheduler(stacks);
  for (int episode = 0; episode < 40; ++episode) {
    WatchEpisode watches(run, scheduler);
    for (int step = 0; step < 100 && run.ok(); ++step) watches.Step();
  }
}

}  // namespace state_trials

std::vector<Trial> StateTrials() {
  return {{"state-changes", "the change log and its readers: limits, batches, wake-ups, restarts",
           &state_trials::Changes},
          {"state-watches", "blocking queries and followers during commits, rollbacks and restores",
           &state_trials::Watches},
          {"state-commands",
           "effects, overlays, tombstones and pacing, with failing writes and damaged rows",
           &state_trials::Commands},
          {"state-rows", "table iteration, pacing, and the names and keys of catalog rows",
           &state_trials::Rows}};
}

}  // namespace konsul::sim
