#include "core/fiber/continuation.h"

#include <utility>

#include "core/fiber/herd.h"

namespace konsul::fiber {

void Continuation::WaitIn(WaitList& list) {
  if (woken_) return;
  list.waiting_.Append(entries_.emplace_front(this, &list));
}

void Continuation::Wake() {
  woken_ = true;
  LeaveLists();
  if (group_ != nullptr && !queued_) Resume();
}

void Continuation::LeaveLists() {
  for (WaitEntry& entry : entries_) entry.Unlink();
  entries_.clear();
}

void Continuation::Park(Group* group, absl::string_view name, absl::AnyInvocable<void()> body) {
  group_ = group;
  name_ = std::string(name);
  body_ = std::move(body);
  for (WaitEntry& entry : entries_) entry.list->parked_.Append(entry);
  group_next_ = group->parked_;
  if (group_next_ != nullptr) group_next_->group_prev_ = this;
  group->parked_ = this;
  all_next_ = scheduler_.first_continuation_;
  if (all_next_ != nullptr) all_next_->all_prev_ = this;
  scheduler_.first_continuation_ = this;
  ++scheduler_.continuations_;
}

void Continuation::LeaveGroupList() {
  (group_prev_ != nullptr ? group_prev_->group_next_ : group_->parked_) = group_next_;
  if (group_next_ != nullptr) group_next_->group_prev_ = group_prev_;
}

void Continuation::Resume() {
  if (group_->MayResume(owner_)) return Start();
  LeaveLists();
  scheduler_.HeapRemove(this);
  LeaveGroupList();
  queued_ = true;
  group_->woken_.Push(owner_, this);
}

void Continuation::Start() {
  LeaveLists();
  scheduler_.HeapRemove(this);
  if (!queued_) LeaveGroupList();
  (all_prev_ != nullptr ? all_prev_->all_next_ : scheduler_.first_continuation_) = all_next_;
  if (all_next_ != nullptr) all_next_->all_prev_ = all_prev_;
  --scheduler_.continuations_;
  Fiber* const fiber = group_->Start(name_, std::move(body_));
  fiber->resumed_ = true;
  fiber->owner_ = owner_;
  fiber->resumed_for_ = owner_;
  group_->resumed_.Add(owner_, 1);
  if (scheduler_.in_turn_ && scheduler_.runnable_.size() > kHerdPerTurn) {
    scheduler_.yielded_.push_back(scheduler_.runnable_.back());
    scheduler_.runnable_.pop_back();
  }
  delete this;
}

}  // namespace konsul::fiber
