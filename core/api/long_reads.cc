#include "core/api/long_reads.h"

#include <typeinfo>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/acl/policy/work.h"
#include "core/api/segments.h"
#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/base/reserve.h"
#include "core/base/status.h"

namespace konsul::api {

absl::Status LongReads::AwaitTurn() {
  // The other half is for what is read next, before it has to give way itself.
  const bool enough = turn_ == env_.scheduler.switches() && turn_bytes_ >= options_.piece_bytes / 2;
  return enough ? env_.scheduler.YieldInBackground() : absl::OkStatus();
}

absl::Status LongReads::Work(size_t bytes) {
  Count(kRowBytes + bytes + TakeAuthorizationWork());
  return AwaitTurn();
}

void LongReads::Count(size_t bytes) {
  if (turn_ != env_.scheduler.switches()) turn_bytes_ = 0;
  turn_ = env_.scheduler.switches();
  turn_bytes_ += bytes;
}

size_t LongReads::TakeAuthorizationWork() {
  const size_t work = work_turn_ == env_.scheduler.switches() ? policy::work_done - work_seen_ : 0;
  work_turn_ = env_.scheduler.switches();
  work_seen_ = policy::work_done;
  return work > 4 * kRowBytes ? work : 0;
}

absl::Status LongReads::Enter(const state::TableStore* owner) {
  const auto own = open_by_owner_.find(owner);
  // It does not queue behind other namespaces.
  if (!FitsReserve(options_.most, open_, own == open_by_owner_.end() ? 0 : own->second))
    KONSUL_RETURN_IF_ERROR(AwaitRoom());
  ++open_;
  ++open_by_owner_[owner];
  return absl::OkStatus();
}

absl::Status LongReads::AwaitRoom() {
  const absl::Status too_many = absl::ResourceExhaustedError(
      absl::StrCat("Too many long reads (", options_.most, ") on this server; try again"));
  if (waiting_ >= options_.waiting_max) return too_many;
  const Instant deadline = env_.After(options_.waiting_time_max);
  // Whoever comes goes behind those that wait.
  bool its_turn = waiting_ == 0;
  ++waiting_;
  absl::Status status;
  while (status.ok() && !(its_turn && HasRoom())) {
    const Instant look = std::min(deadline, env_.After(options_.client_pause));
    status = left_.Wait(look);
    if (absl::IsDeadlineExceeded(status) && look < deadline) status = absl::OkStatus();
    its_turn = true;
  }
  --waiting_;
  KONSUL_CHECK(waiting_ < options_.waiting_max);
  // There may be room for the next one, too; or it was woken for nothing.
  if (open_ + (status.ok() ? 1 : 0) < options_.most) left_.WakeOne();
  return absl::IsDeadlineExceeded(status) ? too_many : status;
}

void LongReads::Leave(const state::TableStore* owner) {
  KONSUL_CHECK(open_ > 0);
  --open_;
  if (--open_by_owner_.at(owner) == 0) open_by_owner_.erase(owner);
  left_.WakeOne();
}

bool LongReads::HasRoom() {
  if (open_ >= options_.most && !paused_.empty()) paused_.front()->EndIfPausedTooLong();
  return open_ < options_.most;
}

void FrozenTables::Pause() {
  Resume().IgnoreError();
  if (!long_) return;
  paused_since_ = reads_.env_.clock.Now();
  paused_ = reads_.paused_.insert(reads_.paused_.end(), this);
}

const absl::Status& FrozenTables::Resume() {
  if (paused_) reads_.paused_.erase(*std::exchange(paused_, std::nullopt));
  return status_;
}

void FrozenTables::EndIfPausedTooLong() {
  if (reads_.env_.clock.Now() - paused_since_ < reads_.options_.client_pause) return;
  Resume().IgnoreError();
  status_ = absl::DeadlineExceededError("the client is too slow while others wait");
  tables_.reset();
  long_ = false;
  reads_.Leave(owner_);
}

const absl::Status& FrozenTables::BecomeLong() const {
  if (long_ || !status_.ok()) return status_;
  if (before_) std::exchange(before_, nullptr)();
  status_ = replies_ != nullptr && replies_->full() ? replies_->Full() : reads_.Enter(owner_);
  long_ = status_.ok();
  return status_;
}

bool FrozenTables::GiveWay() const {
  fiber::Scheduler& scheduler = reads_.env_.scheduler;
  reads_.Count(reads_.TakeAuthorizationWork());
  // A task may open several FrozenTables in one turn. They share that turn's budget.
  const bool spent =
      reads_.turn_ == scheduler.switches() && reads_.turn_bytes_ >= reads_.options_.piece_bytes;
  const bool goes_on = (room_ > 0 && !spent) || mutation::On(Mutation::kListInOneTurn);
  if (goes_on && !scheduler.Fires(BuggifySite::kForcedYield)) return status_.ok();
  if (!BecomeLong().ok()) return false;
  status_ = scheduler.YieldInBackground();
  reads_.TakeAuthorizationWork();  // that of other fibers
  if (status_.ok()) room_ = reads_.options_.piece_bytes;
  return status_.ok();
}

const absl::Status& FrozenTables::Work(size_t bytes) const {
  bytes += reads_.TakeAuthorizationWork();
  if (bytes > room_) {
    room_ = 0;
    if (!GiveWay()) return status_;
  }
  room_ -= std::min(room_, bytes);
  return status_;
}

void FrozenTables::Count(absl::string_view key, absl::string_view value) const {
  const size_t bytes = LongReads::kRowBytes + key.size() + value.size();
  reads_.Count(bytes);
  room_ -= std::min(room_, bytes);
}

std::optional<absl::string_view> FrozenTables::Get(state::Table table,
                                                   absl::string_view key) const {
  if (!GiveWay()) return std::nullopt;
  const std::optional<absl::string_view> value = tables_->Get(table, key);
  Count(key, value.value_or(""));
  return value;
}

void FrozenTables::Scan(
    state::Table table, absl::string_view from,
    const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
  if (!GiveWay()) return;
  reads_.Count(LongReads::kRowBytes);  // also a scan that finds nothing takes time
  const auto shown = [&](absl::string_view key, absl::string_view value) {
    Count(key, value);
    return visit(key, value) && GiveWay();
  };
  const state::ReadTxn& tables = *tables_;
  if (typeid(tables) != typeid(FilteredTables)) return tables.Scan(table, from, shown);
  // Hidden rows take time, too.
  dynamic_cast<const FilteredTables&>(tables).Scan(
      table, from, shown, [&](absl::string_view key, absl::string_view value) {
        Count(key, value);
        return GiveWay();
      });
}

}  // namespace konsul::api
