#include "core/server/applier.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/base/check.h"
#include "core/base/status.h"
#include "core/server/disk_reserve.h"

namespace konsul::server {

namespace {

constexpr Duration kLongApply = 1s;

constexpr Duration kSlowApply = 5ms;
// More than others take, as whoever writes or reads waits for it.
constexpr size_t kRowsPerTurn = state::Pace::kRowsPerTurnMax / 2;

// A block of a snapshot can hold thousands of small rows, and only reading the next one suspends.
class PacedRows final : public state::RowSource {
 public:
  PacedRows(state::RowSource& rows, fiber::Scheduler& scheduler)
      : rows_(rows), pace_(kRowsPerTurn, [&scheduler] { return scheduler.Yield(); }) {}

  absl::StatusOr<bool> Next(state::Row& row) override {
    pace_.Touch(0);
    KONSUL_RETURN_IF_ERROR(pace_.status());
    return rows_.Next(row);
  }

 private:
  state::RowSource& rows_;
  state::Pace pace_;
};

}  // namespace

Applier::Applier(fiber::Scheduler& scheduler, env::Clock& clock, Logger& logger,
                 state::StateMachine& machine, SnapshotStore& snapshots, NodeId node,
                 Observer* observer)
    : scheduler_(scheduler),
      clock_(clock),
      logger_(logger),
      machine_(machine),
      snapshots_(snapshots),
      node_(node),
      observer_(observer),
      wakes_(scheduler),
      applied_(machine.applied()),
      changed_(scheduler) {}

void Applier::Enqueue(std::vector<raft::Entry> committed) {
  if (committed.empty()) return;
  queue_.insert(queue_.end(), std::make_move_iterator(committed.begin()),
                std::make_move_iterator(committed.end()));
  wakes_.WakeOne();
}

void Applier::EnqueueRestore(raft::LogPosition last) {
  // What is queued is in the snapshot.
  queue_.clear();
  restore_ = last;
  restoring_ = true;
  wakes_.WakeOne();
}

absl::Status Applier::Run() {
  while (true) {
    if (restore_) {
      const raft::LogPosition last = *std::exchange(restore_, std::nullopt);
      KONSUL_RETURN_IF_ERROR(Restore(last));
      KONSUL_RETURN_IF_ERROR(scheduler_.Yield());
    } else if (!queue_.empty()) {
      const bool slow = scheduler_.Fires(BuggifySite::kSlowApply);
      if (slow) KONSUL_RETURN_IF_ERROR(scheduler_.SleepUntil(clock_.Now() + kSlowApply));
      // What is queued may have become part of a snapshot meanwhile.
      if (restore_) continue;
      KONSUL_RETURN_IF_ERROR(slow ? ApplySome(1, 1)
                                  : ApplySome(kEntriesPerTransaction, kRowsPerTurn));
      if (restore_ || !queue_.empty()) KONSUL_RETURN_IF_ERROR(scheduler_.Yield());
    } else {
      KONSUL_RETURN_IF_ERROR(wakes_.Wait());
    }
  }
}

absl::Status Applier::AwaitRoomFor(absl::FunctionRef<absl::Status()> change) {
  return AwaitRoom(scheduler_, clock_, logger_, "the tables", change);
}

absl::Status Applier::ApplySome(size_t most, size_t rows_per_turn) {
  // A snapshot that was loaded may reach further than the one that consensus asked for.
  while (!queue_.empty() && queue_.front().index <= machine_.applied()) queue_.pop_front();
  if (queue_.empty()) return absl::OkStatus();
  KONSUL_CHECK(queue_.front().index == machine_.applied() + 1, queue_.front().index.value,
               " would be applied after ", machine_.applied().value);
  // Out of the queue, which a snapshot may empty meanwhile.
  const auto end = queue_.begin() + static_cast<std::ptrdiff_t>(std::min(queue_.size(), most));
  const std::vector<raft::Entry> batch(std::make_move_iterator(queue_.begin()),
                                       std::make_move_iterator(end));
  queue_.erase(queue_.begin(), end);
  std::vector<state::Committed> committed;
  committed.reserve(batch.size());
  for (const raft::Entry& entry : batch) {
    const bool command = entry.kind == raft::EntryKind::kCommand;
    committed.push_back({entry.index, command ? absl::string_view(*entry.payload) : ""});
  }
  for (size_t done = 0; done < batch.size();) {
    const Instant begin = clock_.Now();
    std::vector<std::string> results;
    KONSUL_RETURN_IF_ERROR(AwaitRoomFor([&]() -> absl::Status {
      state::Pace pace(rows_per_turn, [this] { return scheduler_.Yield(); });
      const Instant attempt = clock_.Now();
      KONSUL_ASSIGN_OR_RETURN(results,
                              machine_.Apply(absl::MakeSpan(committed).subspan(done), pace));
      if (const Duration time = clock_.Now() - attempt; pace.gave_way() && time > kLongApply) {
        logger_.Warn("server", "a large write has delayed all other requests",
                     {{"namespace", pace.name_space.empty() ? "default" : pace.name_space},
                      {"index", machine_.applied().value},
                      {"ms", ToMillis(time)}});
      }
      return absl::OkStatus();
    }));
    applied_ = machine_.applied();
    apply_time_.Add(begin, clock_.Now());
    if (on_applied) on_applied(begin);
    if (observer_ != nullptr) observer_->OnApplied(node_, applied_, machine_.digest());
    for (const std::string& result : results) {
      bytes_applied_ += batch[done].payload->size();
      Resolve(batch[done++], result);
    }
    changed_.NotifyAll();
    // A command gave way, and has used up a part of this turn: the next one begins in its own.
    if (done < batch.size()) KONSUL_RETURN_IF_ERROR(scheduler_.Yield());
  }
  return absl::OkStatus();
}

absl::Status Applier::Restore(raft::LogPosition last) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<SnapshotFile> file, snapshots_.OpenLatest());
  const SnapshotMeta& meta = file->meta();
  KONSUL_CHECK(meta.point.last.index >= last.index, "the latest snapshot ends at ",
               meta.point.last.index.value, ", wanted ", last.index.value);
  KONSUL_RETURN_IF_ERROR(AwaitRoomFor([&] {
    const std::unique_ptr<state::RowSource> rows = file->Rows();
    PacedRows paced(*rows, scheduler_);
    return machine_.Restore(paced);
  }));
  if (machine_.applied() != meta.point.last.index || machine_.digest() != meta.digest) {
    return absl::DataLossError("a snapshot did not restore what it says it holds");
  }
  ++restores_;
  // A later one may have arrived meanwhile, together with its own restore.
  if (!restore_) restoring_ = false;
  applied_ = machine_.applied();
  if (observer_ != nullptr) observer_->OnApplied(node_, applied_, machine_.digest());
  // Whether a proposal from before is part of the snapshot cannot be told from it.
  while (!waiters_.empty() && waiters_.begin()->first <= applied_) {
    Waiter& waiter = *waiters_.begin()->second;
    waiters_.erase(waiters_.begin());
    if (waiter.term != Term()) {
      waiter.result = absl::AbortedError(
          "the leadership was lost, and it is not known whether the write was committed");
    }
    waiter.done = true;
    waiter.wakes.WakeAll();
  }
  changed_.NotifyAll();
  return absl::OkStatus();
}

absl::Status Applier::AwaitRestored(Instant deadline) {
  return changed_.Await([this] { return !restoring_; }, deadline);
}

absl::Status Applier::AwaitMore(Index seen) {
  return changed_.Await([&] { return applied_ > seen; });
}

absl::StatusOr<std::string> Applier::AwaitResult(const raft::Raft::Proposed& proposed,
                                                 Instant deadline) {
  Waiter waiter(scheduler_);
  waiter.term = proposed.term;
  KONSUL_RETURN_IF_ERROR(Await(proposed.index, waiter, deadline));
  return std::move(waiter.result);
}

absl::Status Applier::AwaitApplied(Index index, Instant deadline) {
  if (index <= applied()) return absl::OkStatus();
  Waiter waiter(scheduler_);
  return Await(index, waiter, deadline);
}

absl::Status Applier::Await(Index index, Waiter& waiter, Instant deadline) {
  const auto it = waiters_.emplace(index, &waiter);
  while (!waiter.done) {
    const absl::Status status = waiter.wakes.Wait(deadline);
    if (!status.ok() && !waiter.done) {
      waiters_.erase(it);
      return status;
    }
  }
  return absl::OkStatus();
}

void Applier::Resolve(const raft::Entry& entry, const std::string& result) {
  while (!waiters_.empty() && waiters_.begin()->first <= entry.index) {
    Waiter& waiter = *waiters_.begin()->second;
    waiters_.erase(waiters_.begin());
    if (waiter.term == entry.term) {
      waiter.result = result;
    } else if (waiter.term != Term()) {
      waiter.result =
          absl::UnavailableError("the leadership changed before the write was committed");
    }
    waiter.done = true;
    waiter.wakes.WakeAll();
  }
}

}  // namespace konsul::server
