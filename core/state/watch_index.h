// Who wants to hear of a change to which part of the tables.
//
// A query watches keys and prefixes; a change to any of them wakes it, also when the key did not
// exist or exists no longer. Nothing that is not watched costs anything, and a change costs
// look-ups by its own key only, however many watch other keys: one for the key, and one for each
// length of which there is a watched prefix.
//
// Nothing is lost as long as a query reads and watches without suspending in between, because the
// state machine (core/features/table_machine.h) tells of a change in the same turn as it commits
// it. A transaction may take many turns; who begins to watch meanwhile has read the state before
// it, and is woken by its commit in any case, as what it has changed so far was not compared with
// him.
#ifndef KONSUL_CORE_STATE_WATCH_INDEX_H_
#define KONSUL_CORE_STATE_WATCH_INDEX_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/fiber/continuation.h"
#include "core/state/table_store.h"

namespace konsul::state {

// What the answer of a query depends on. A query fills it while it reads; an inactive one, for
// those that do not wait, ignores everything.
class WatchSet {
 public:
  struct Item {
    Table table;
    bool prefix;
    std::string key;
  };

  explicit WatchSet(bool active) : active_(active) {}
  void Key(Table table, absl::string_view key) { Add(table, false, key); }
  // Empty: the whole table.
  void Prefix(Table table, absl::string_view prefix) { Add(table, true, prefix); }
  const std::vector<Item>& items() const { return items_; }

 private:
  void Add(Table table, bool prefix, absl::string_view key) {
    if (active_) items_.push_back({table, prefix, std::string(key)});
  }

  bool active_;
  std::vector<Item> items_;
};

// Owned by the composition root; outlives the state machine and every Watch and Following. Nothing
// suspends.
class WatchIndex {
  struct Part;
  struct Entry {
    Entry(fiber::Scheduler& scheduler, Part& part_in, bool prefix_in)
        : part(part_in), prefix(prefix_in), waiting(scheduler) {}
    Part& part;
    const bool prefix;
    bool noted = false;
    size_t watches = 0;
    fiber::WaitList waiting;
  };
  using Map = std::map<std::string, Entry, std::less<>>;
  // Of one table.
  struct Follower {
    std::function<void(std::vector<std::string>)> changed;
    std::function<void()> replaced;
    std::vector<std::string> keys;  // that changed in the present transaction
  };
  using Followers = std::multimap<Table, Follower>;

 public:
  explicit WatchIndex(fiber::Scheduler& scheduler) : scheduler_(scheduler) {}
  // Nobody watches any more.
  ~WatchIndex();
  WatchIndex(const WatchIndex&) = delete;
  WatchIndex& operator=(const WatchIndex&) = delete;

  // One key or prefix that somebody watches, for as long as this lives.
  class Watch {
   public:
    Watch(Watch&& other) noexcept
        : index_(std::exchange(other.index_, nullptr)), entry_(other.entry_) {}
    ~Watch() {
      if (index_ != nullptr) index_->Drop(entry_);
    }
    Watch& operator=(Watch&&) = delete;

   private:
    friend class WatchIndex;
    Watch(WatchIndex* index, Map::value_type* entry) : index_(index), entry_(entry) {}
    WatchIndex* index_;
    Map::value_type* entry_;
  };

  // `continuation` is woken by the next change; `watches` are to be kept until then.
  void Add(const WatchSet& set, fiber::Continuation& continuation, std::vector<Watch>& watches);

  // Keeps the callbacks of Follow registered. Destroy it before the index, and not from within its
  // own callbacks.
  class [[nodiscard]] Following {
   public:
    Following(Following&& other) noexcept
        : index_(std::exchange(other.index_, nullptr)), follower_(other.follower_) {}
    ~Following() {
      if (index_ != nullptr) index_->followers_.erase(follower_);
    }
    Following& operator=(Following&&) = delete;

   private:
    friend class WatchIndex;
    Following(WatchIndex* index, Followers::iterator follower)
        : index_(index), follower_(follower) {}
    WatchIndex* index_;
    Followers::iterator follower_;
  };

  // Whoever has to know each key of a table that changes: `changed` is called with those that a
  // commit has changed, maybe more than can be looked at in one turn, `replaced` when the tables
  // are others. Neither suspends, nor changes a table.
  Following Follow(Table table, std::function<void(std::vector<std::string> keys)> changed,
                   std::function<void()> replaced);

  // For the state machine ------------------------------------------------------------------------

  // A transaction changes `key`. Nobody is woken before Publish.
  void Note(Table table, absl::string_view key);
  // It may change any key with this prefix, in a table that nobody follows.
  void NotePrefix(Table table, absl::string_view prefix);
  // It was committed: wakes those who watch what was noted.
  void Publish();
  // It came to nothing.
  void Discard();
  // Everything is replaced: wakes everybody.
  void PublishAll();

  // How often everything was replaced. Whoever waits across that has to be answered: what he knows
  // is of another history, and its indexes may be higher.
  uint64_t replaced() const { return replaced_; }
  // Keys and prefixes that are watched.
  size_t size() const;

 private:
  // Of one table.
  struct Part {
    Map keys;
    Map prefixes;
    std::map<size_t, size_t> lengths;  // of the prefixes: how many have it
  };

  void Note(Map& map, absl::string_view key);
  void Note(Entry& entry);
  void Drop(Map::value_type* entry);

  fiber::Scheduler& scheduler_;
  std::array<Part, kTableCapacity> parts_;
  Followers followers_;
  bool changing_ = false;  // a transaction has changed something and is not committed
  std::vector<Entry*> noted_;
  uint64_t replaced_ = 0;
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_WATCH_INDEX_H_
