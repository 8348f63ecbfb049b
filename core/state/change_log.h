// What committed commands changed lately, by index: the history from which change streams are
// served.
//
// A ring bounded by bytes and by changes. The state machine (table_machine.h) fills it in the same
// turn in which it commits, though what it commits may have taken many; readers (change_reader.h)
// have no queue of their own, only a place in it. The history begins behind floor(): of what was
// changed up to there nothing is known, because it was pushed out, because the server was not
// running, or because a snapshot took its place.
//
// Only tables that somebody may stream are kept (TableInfo::streamed).
#ifndef KONSUL_CORE_STATE_CHANGE_LOG_H_
#define KONSUL_CORE_STATE_CHANGE_LOG_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/base/ids.h"
#include "core/fiber/scheduler.h"
#include "core/state/pace.h"
#include "core/state/table_store.h"

namespace konsul::state {

class ChangeReader;

// Owned by the composition root; outlives the state machine and every reader. Nothing suspends.
class ChangeLog {
 public:
  struct Options {
    size_t bytes_max = 32 << 20;  // of keys, rows and what it costs to keep them
    size_t changes_max = 200'000;
  };
  struct Change {
    Table table;
    std::string key;
    std::optional<std::string> row;  // nothing: the key was deleted
  };
  // What one command left behind of everything that it touched: ascending by (table, key), each key
  // once, because nobody ever sees a state in the middle of a command.
  struct Group {
    Index index;
    std::vector<Change> changes;
    size_t bytes = 0;
  };

  ChangeLog(fiber::Scheduler& scheduler, Options options)
      : scheduler_(scheduler), options_(options) {}
  explicit ChangeLog(fiber::Scheduler& scheduler) : ChangeLog(scheduler, Options()) {}
  // Nobody reads any more.
  ~ChangeLog();
  ChangeLog(const ChangeLog&) = delete;
  ChangeLog& operator=(const ChangeLog&) = delete;

  // For the log of a namespace, which is published only when it changes: it is complete up to
  // `end`, which outlives it.
  void EndAt(const Index& end) { shared_end_ = &end; }
  // Ends all readers for good.
  void Close();

  // For the state machine ------------------------------------------------------------------------

  // The command of `index` is about to be applied; indexes ascend. One that changes more than the
  // history may hold empties it.
  void Begin(Index index);
  // It puts or deletes a row. Nobody is told yet.
  void Note(Table table, absl::string_view key, std::optional<absl::string_view> row);
  // It deletes all rows with this prefix. Readers that overlap it must resynchronize.
  void NotePrefix(Table table, absl::string_view prefix);
  // It has been applied. May suspend: what was much is kept without haste.
  void End(Pace& pace);
  // Everything up to `applied` was committed: wakes the readers whom it concerns.
  void Publish(Index applied);
  // What was noted came to nothing.
  void Discard();
  // The tables are now as they were at `applied`, however that came about: the history is empty.
  void Restart(Index applied);

  // For readers ----------------------------------------------------------------------------------

  // Nothing is known of changes up to here.
  Index floor() const { return floor_; }
  // Everything is known from there up to here.
  Index end() const { return shared_end_ == nullptr ? end_ : *shared_end_; }
  // How often Restart went back, so that indexes from before mean nothing any more.
  uint64_t generation() const { return generation_; }
  // In ascending order of their indexes, above floor(); commands without a change have none.
  const std::deque<Group>& groups() const { return groups_; }
  // The position in groups() of the first one behind `index`.
  size_t FirstAfter(Index index) const;
  size_t bytes() const { return bytes_; }

 private:
  friend class ChangeReader;
  // Who waits for a change of a key with this prefix. In order of arrival, for the same one.
  using Waiting = std::multimap<std::string, ChangeReader*, std::less<>>;
  struct Part {
    Waiting prefixes;
    std::map<size_t, size_t> lengths;  // of the prefixes: how many have it
  };

  // Publish will wake the reader, for something that the command of `index` has changed.
  void Mark(ChangeReader& reader, Index index);
  // Whose prefix the key has.
  void MarkReaders(Table table, absl::string_view key);
  // Likewise one that begins to wait: it was not compared with what a transaction has changed so
  // far.
  void MarkLatecomer(ChangeReader& reader);
  void PushOut();
  // Some of what was pushed out: more than a change adds, and never so much that it takes long.
  void FreeSome();

  fiber::Scheduler& scheduler_;
  const Options options_;
  std::deque<Group> groups_;
  std::deque<Group> pushed_out_;  // and not freed yet
  // Of a transaction that is not committed:
  std::vector<Group> noted_;  // complete commands
  Index command_;             // the one after them
  std::map<std::pair<Table, std::string>, std::optional<std::string>> touched_;  // by it
  size_t touched_bytes_ = 0;  // over the limit: too many to be kept
  std::vector<ChangeReader*> marked_;
  size_t bytes_ = 0;
  size_t changes_ = 0;
  Index floor_;
  Index end_;
  const Index* shared_end_ = nullptr;
  uint64_t generation_ = 0;
  size_t readers_ = 0;
  std::map<Table, Part> waiting_;
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_CHANGE_LOG_H_
