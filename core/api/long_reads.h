// Reads of more rows than one turn has time for. All that endpoints read of the tables goes through
// FrozenTables, which sees to it that no query, however much it looks at, holds up the others: the
// heartbeats of a leader are sent by the same thread.
#ifndef KONSUL_CORE_API_LONG_READS_H_
#define KONSUL_CORE_API_LONG_READS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/reply_memory.h"
#include "core/state/pace.h"
#include "core/state/table_store.h"

namespace konsul::api {

class FrozenTables;

// What the long reads of a server share. Each keeps the pages of its moment from being used again,
// and some memory for its client; so there is a limit to how many are under way, and the others
// wait for their turn, as when thousands watch a large prefix. Owned by the composition root;
// outlives the reads.
class LongReads {
 public:
  // What a row costs beside its bytes: finding it, reading it, writing its names.
  static constexpr size_t kRowBytes = 128;

  struct Options {
    size_t most = 256;          // at once
    size_t waiting_max = 4096;  // for their turn; the tables have room for that many readers
    Duration waiting_time_max = 10s;
    size_t piece_bytes = 64 << 10;  // of rows that one of them looks at in its turn
    // How long a list is read from the tables while its client takes it. Then the rest is written
    // into memory, as far as there is room; and when there was none for too long, it is given up.
    Duration client_time = 30s;
    Duration client_time_max = 5min;
    // Who takes nothing for so long loses the list to another one that waits.
    Duration client_pause = 1s;
  };

  LongReads(const env::Env& env, const Options& options)
      : env_(env), options_(options), left_(env.scheduler) {}

  const Options& options() const { return options_; }
  size_t open() const { return open_; }
  // Before tables are looked at: suspends when that has been done enough in this turn. A client may
  // send many requests at once, which are answered one after the other.
  absl::Status AwaitTurn();
  // After work on a row of so many bytes that was read before: suspends as AwaitTurn does.
  absl::Status Work(size_t bytes);
  // What access rules have cost since the last call in this slice, beyond the cost of a row.
  size_t TakeAuthorizationWork();
  // For code that knows nothing of the scheduler.
  state::Pace BackgroundPace() const {
    return {state::Pace::kRowsPerTurnMax, [this] { return env_.scheduler.YieldInBackground(); }};
  }

 private:
  friend class FrozenTables;
  // Suspends until there is room for one more. ResourceExhausted when there is none for long.
  absl::Status Enter(const state::TableStore* owner);
  absl::Status AwaitRoom();
  void Leave(const state::TableStore* owner);
  // For one more. May end one whose client has paused for too long.
  bool HasRoom();
  void Count(size_t bytes);

  const env::Env env_;
  const Options options_;
  size_t open_ = 0;
  // Of each namespace, by its tables; never iterated.
  std::map<const state::TableStore*, size_t> open_by_owner_;
  size_t waiting_ = 0;
  uint64_t turn_ = 0;       // the last one in which somebody read, by the scheduler's switches
  size_t turn_bytes_ = 0;   // of the rows that were looked at in it
  uint64_t work_turn_ = 0;  // of the last TakeAuthorizationWork
  size_t work_seen_ = 0;    // policy::work_done at that time
  fiber::WaitList left_;
  std::list<FrozenTables*> paused_;  // the first one for longest
};

// The tables as they are when this is made. Looking at them suspends now and then, to let others
// run; the first time, it becomes one of the long reads. For one fiber at a time.
class FrozenTables final : public state::ReadTxn {
 public:
  // A read for a response passes `replies`: it cannot become long while that memory is full.
  FrozenTables(LongReads& reads, state::TableStore& store, http::ReplyMemory* replies = nullptr)
      : reads_(reads),
        replies_(replies),
        owner_(&store),
        tables_(store.Freeze()),
        room_(reads.options().piece_bytes / 2) {}
  ~FrozenTables() override {
    Resume().IgnoreError();
    if (long_) reads_.Leave(owner_);
  }
  FrozenTables(const FrozenTables&) = delete;
  FrozenTables& operator=(const FrozenTables&) = delete;

  std::optional<absl::string_view> Get(state::Table table, absl::string_view key) const override;
  void Scan(state::Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override;

  // To be looked at after reading. When it is not OK, scans have ended early, rows were not found
  // though they are there, and what was made of that is no answer: as LongReads::Enter says, or
  // Cancelled.
  const absl::Status& status() const { return status_; }
  // Counts as one of the long reads from now on: for whoever holds this across suspensions of his
  // own. Suspends; returns status().
  const absl::Status& BecomeLong() const;
  // The client now takes what was read. Until Resume, this may be ended for another one that waits,
  // as Options::client_pause says.
  void Pause();
  // Before reading on. Returns status(): DeadlineExceeded when this was ended.
  const absl::Status& Resume();
  // Before work on a row, which takes as long as reading so many bytes. Suspends when this turn has
  // no time for it; returns status().
  const absl::Status& Work(size_t bytes) const;
  // `before` is called once, before others run for the first time. Null: nothing is.
  void BeforeOthersRun(std::function<void()> before) { before_ = std::move(before); }

 private:
  friend class LongReads;
  void EndIfPausedTooLong();
  // Before a row is looked at. False: no more is to be read.
  bool GiveWay() const;
  void Count(absl::string_view key, absl::string_view value) const;

  LongReads& reads_;
  http::ReplyMemory* const replies_;
  const state::TableStore* const owner_;
  std::unique_ptr<state::ReadTxn> tables_;  // null: ended
  std::optional<std::list<FrozenTables*>::iterator> paused_;
  Instant paused_since_;
  mutable std::function<void()> before_;
  mutable absl::Status status_;
  mutable size_t room_;  // bytes until others have to run
  mutable bool long_ = false;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_LONG_READS_H_
