// Fibers of one node, and who of them runs next.
//
// A Scheduler belongs to one thread and reads no clock: its driver (net/reactor or the simulated
// world) calls Run(now) when something may be runnable and asks NextDeadline() when to call again.
// A fiber gives way only where it calls something that says so ("suspends"); between two such calls
// it has the node to itself, so plain data needs no lock.
//
// Cancellation is a property of the fiber: once cancelled, the suspension it is in and every later
// one returns absl::CancelledError at once, so straight-line code falls through its error returns.
// That is also how the simulator kills a process: it cuts the node's world off, cancels every
// fiber, and lets them fall out.
#ifndef KONSUL_CORE_FIBER_SCHEDULER_H_
#define KONSUL_CORE_FIBER_SCHEDULER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/functional/any_invocable.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/buggify.h"
#include "core/base/fair_queue.h"
#include "core/base/holdings.h"
#include "core/base/time.h"
#include "core/fiber/context.h"
#include "core/fiber/slices.h"
#include "core/fiber/stack_pool.h"

namespace konsul::fiber {

class Continuation;
class Group;
class Scheduler;
class WaitList;

// What waits in lists and for deadlines: a fiber, or a continuation (continuation.h).
class Waiter {
 protected:
  explicit Waiter(bool is_fiber) : is_fiber_(is_fiber) {}
  ~Waiter() = default;

 private:
  friend class Group;
  friend class Scheduler;
  friend class WaitList;

  static constexpr size_t kNoDeadline = static_cast<size_t>(-1);

  const bool is_fiber_;
  Instant deadline_;
  uint64_t deadline_order_ = 0;
  size_t heap_position_ = kNoDeadline;
};

// A link of a circular list. One link of each ring is its head, and the others are WaitEntries.
struct Ring {
  Ring() = default;
  Ring(const Ring&) = delete;
  Ring& operator=(const Ring&) = delete;

  bool alone() const { return next == this; }
  void Unlink();
  // Of a head: takes the entry from its ring, if it has one.
  void Append(Ring& entry);
  // Of a head: takes all entries of another head, in constant time.
  void Splice(Ring& head);

  Ring* prev = this;
  Ring* next = this;
};

// One place in a WaitList. A fiber has one, a continuation as many as it waits in.
struct WaitEntry : Ring {
  explicit WaitEntry(Waiter* waiter_in, WaitList* list_in = nullptr)
      : waiter(waiter_in), list(list_in) {}
  Waiter* const waiter;
  WaitList* const list;  // of a continuation; valid until that is woken or parked
};

// Which runnable fiber goes next. FIFO when absent; the simulator picks by seed.
class PickPolicy {
 public:
  virtual ~PickPolicy() = default;
  // In [0, runnable); `runnable` is at least 1.
  virtual size_t Pick(size_t runnable) = 0;
};

// A running body. Owned by its Scheduler from Spawn until the body returned; code outside this
// folder holds Groups, and a Fiber only while it knows that the body runs.
class Fiber final : public Waiter {
 public:
  const std::string& name() const { return name_; }
  // Its last route, as "GET /v1/kv/{key}", or else its name.
  std::string Task() const;
  // The namespace that it works for; empty for the node's own work.
  const std::string& owner() const { return owner_; }
  bool cancelled() const { return cancelled_; }

 private:
  friend class Continuation;
  friend class Group;
  friend class Scheduler;
  friend class WaitList;

  Fiber(StackPool& pool, absl::string_view name, Group* group, absl::AnyInvocable<void()> body)
      : Waiter(true), name_(name), group_(group), context_(pool, std::move(body)) {}

  std::string name_;
  absl::string_view method_, path_;
  std::string owner_;
  std::string resumed_for_;  // its owner in Group::resumed_
  Group* group_;
  Context context_;
  bool cancelled_ = false;
  bool runnable_ = false;
  bool resumed_ = false;  // was a continuation
  bool urgent_ = false;
  size_t all_position_ = 0;

  // While parked: where it waits, and what the wait returns.
  WaitEntry entry_{this};
  bool ignores_cancel_ = false;
  absl::Status wait_result_;

  Fiber* group_prev_ = nullptr;
  Fiber* group_next_ = nullptr;
};

class Scheduler {
 public:
  // `pool`, `policy` and `buggify` (the last two may be null) must outlive the scheduler.
  explicit Scheduler(StackPool& pool, PickPolicy* policy = nullptr, Buggify* buggify = nullptr);
  // Every fiber must have ended.
  ~Scheduler();
  Scheduler(const Scheduler&) = delete;
  Scheduler& operator=(const Scheduler&) = delete;

  // For the driver, outside any fiber ------------------------------------------------------------

  // Ends the waits whose deadline is at or before `now`, then runs fibers until none is runnable or
  // `max_switches` were made. Fibers woken meanwhile run too.
  void Run(Instant now, size_t max_switches = static_cast<size_t>(-1));
  // As Run, but a fiber that yields goes on in the next turn only, after the driver has collected
  // what arrived meanwhile; and one background fiber has its turn after the others.
  void RunTurn(Instant now, size_t max_switches);
  bool HasRunnable() const {
    return !runnable_.empty() || !yielded_.empty() || !background_.empty() || !herd_.alone();
  }
  // The earliest deadline of what is parked; Never() when there is none.
  Instant NextDeadline() const;
  // Called when a fiber becomes runnable while Run() is not under way; lets an event-driven driver
  // know that it should call Run.
  void SetWakeHook(std::function<void()> hook) { wake_hook_ = std::move(hook); }
  // `observer` lives until it is replaced, and may be null.
  void SetObserver(SliceObserver* observer) { observer_ = observer; }
  // Cancels every fiber and continuation. They end as soon as Run() lets them.
  void CancelAll();

  // For fibers ----------------------------------------------------------------------------------

  // The fiber that is running; null outside.
  Fiber* current() const { return current_; }
  // Suspends until `deadline`. OK when it has passed, Cancelled otherwise.
  absl::Status SleepUntil(Instant deadline);
  // Lets other fibers go first: those that are runnable, and those that wait for what has arrived
  // meanwhile. OK or Cancelled.
  absl::Status Yield() { return YieldTo(Lane::kNextTurn); }
  // The same for long work, which takes its turns in the background: however many fibers are at it,
  // only one goes on between two looks at what has arrived. Owners alternate. OK or Cancelled.
  absl::Status YieldInBackground() { return YieldTo(Lane::kBackground); }
  // Yields now and then in the simulator, and never elsewhere: for calls that may suspend but
  // rarely need to.
  absl::Status MayYield() { return Fires(BuggifySite::kForcedYield) ? Yield() : absl::OkStatus(); }
  // Whenever a turn leaves fibers waiting, the running one goes first in the next. For heartbeats,
  // which must not wait behind thousands of requests.
  void MakeUrgent() { current_->urgent_ = true; }
  // Attributes the running fiber's slices to a route, from the present one on. Both are literals.
  void SetRoute(absl::string_view method, absl::string_view path) {
    if (current_ == nullptr) return;
    current_->method_ = method;
    current_->path_ = path;
  }
  // Sets Fiber::owner of the running fiber.
  void SetOwner(absl::string_view owner) {
    if (current_ != nullptr) current_->owner_ = std::string(owner);
  }
  // True when the running fiber was cancelled; for loops that do not suspend.
  bool cancelled() const { return current_ != nullptr && current_->cancelled_; }
  // Whether this site takes its rare choice now (core/base/buggify.h). Always false outside the
  // simulator.
  bool Fires(BuggifySite site) const { return buggify_ != nullptr && buggify_->Fires(site); }
  // For code without a scheduler; null outside the simulator.
  Buggify* buggify() const { return buggify_; }

  size_t fiber_count() const { return fibers_; }
  // How many continuations are parked.
  size_t continuation_count() const { return continuations_; }
  uint64_t switches() const { return switches_; }
  SliceLog& slices() { return slices_; }
  // Names of the live fibers in no particular order, for people.
  std::vector<std::string> FiberNames() const;

 private:
  friend class Continuation;
  friend class Group;
  friend class WaitList;

  enum class Lane { kThisTurn, kNextTurn, kBackground };

  Fiber* Start(absl::string_view name, Group* group, absl::AnyInvocable<void()> body);
  void Cancel(Fiber* fiber);
  absl::Status YieldTo(Lane lane);
  void Queue(Fiber* fiber, Lane lane);
  void MakeRunnable(Fiber* fiber) { Queue(fiber, Lane::kThisTurn); }
  void Park(Fiber* fiber, Instant deadline);
  void Unpark(Fiber* fiber, absl::Status result);
  void WakeFirst(Ring& head);
  void WakeEvery(Ring& head);
  void WakeSome(Ring& head, size_t most);
  void ExpireDeadlines(Instant now);

  static bool HeapBefore(const Waiter* a, const Waiter* b);
  void HeapPlace(size_t position, Waiter* waiter);
  void HeapInsert(Waiter* waiter, Instant deadline);
  void HeapRemove(Waiter* waiter);
  void HeapSift(size_t position);

  StackPool& pool_;
  PickPolicy* policy_;
  Buggify* const buggify_;
  std::function<void()> wake_hook_;
  SliceObserver* observer_ = nullptr;
  SliceLog slices_;
  std::deque<Fiber*> runnable_;
  std::deque<Fiber*> yielded_;          // in this turn; runnable in the next one
  FairQueue<Fiber*> background_;        // runnable one by one, a turn for each
  uint64_t budget_slice_ = UINT64_MAX;  // in which WaitList::WakeAll last woke a parked one
  size_t wake_budget_ = 0;              // how many more it may wake in that slice
  Ring herd_;  // parked continuations that WaitList::WakeAll has left for later turns
  std::vector<Waiter*> heap_;  // by (deadline, order of parking)
  std::vector<Fiber*> all_;    // each fiber knows its position, so that ending one of many is cheap
  Fiber* current_ = nullptr;
  bool running_ = false;
  bool in_turn_ = false;
  bool has_backlog_ = false;  // the last turn ended before all runnable fibers had run
  size_t fibers_ = 0;
  Continuation* first_continuation_ = nullptr;  // of those that are parked
  size_t continuations_ = 0;
  uint64_t switches_ = 0;
  uint64_t next_deadline_order_ = 0;
};

// Where fibers and continuations wait to be woken: the primitive from which all others are made.
// It wakes waiters in order of arrival, but parked continuations after all others. Owned by whoever
// owns the condition waited for; must be empty when destroyed.
class WaitList {
 public:
  explicit WaitList(Scheduler& scheduler) : scheduler_(scheduler) {}
  ~WaitList();
  WaitList(const WaitList&) = delete;
  WaitList& operator=(const WaitList&) = delete;

  // Suspends the running fiber. OK when woken, DeadlineExceeded, or Cancelled. A wake-up is only a
  // hint: the caller looks at its condition again.
  absl::Status Wait(Instant deadline = Instant::Never());
  // As Wait, but a cancelled fiber waits as well: for cleaning up after others.
  void WaitUncancellable();

  // From any fiber, or from outside on the scheduler's thread. Never suspends.
  void WakeOne();
  // Empties the list. Its cost does not grow with the parked continuations, because the scheduler
  // wakes most of a large number later.
  void WakeAll();

  bool empty() const { return waiting_.alone() && parked_.alone(); }
  Scheduler& scheduler() const { return scheduler_; }

 private:
  friend class Continuation;

  Scheduler& scheduler_;
  // Fibers, and continuations that their owners still have. Caches test Continuation::woken to see
  // whether they are current, so these are always woken at once.
  Ring waiting_;
  Ring parked_;
};

// Fibers that belong together and end together (structured concurrency): the destructor cancels
// and joins, so a fiber never outlives what it refers to. A parked continuation belongs to it as a
// fiber does.
class Group {
 public:
  explicit Group(Scheduler& scheduler) : scheduler_(scheduler), ended_(scheduler) {}
  // Suspends until the fibers are gone, so it must run on a fiber unless the group is empty.
  ~Group();
  Group(const Group&) = delete;
  Group& operator=(const Group&) = delete;

  // The new fiber is runnable at once and runs when the caller suspends. `name` is for people. A
  // fiber spawned into a cancelled group is born cancelled.
  void Spawn(absl::string_view name, absl::AnyInvocable<void()> body);
  // Spawns `body` once `continuation` is woken, also when it was before this call, or at
  // `deadline`; born cancelled when the group is cancelled first. Until then it costs its own few
  // hundred bytes: there is no fiber and no stack. `owner` becomes its Fiber::owner.
  void Park(std::unique_ptr<Continuation> continuation, absl::string_view name, Instant deadline,
            absl::AnyInvocable<void()> body, absl::string_view owner = "");
  // Lets at most so many woken continuations be fibers at a time; the others wait their turn, still
  // without a stack. For groups in which thousands may be woken together. Their fibers must not
  // wait for each other. Owners alternate, and have a reserve (core/base/reserve.h). No limit by
  // default.
  void LimitResumed(size_t most) { resumed_max_ = most; }
  // Cancels all fibers and continuations, and those still to come.
  void Cancel();
  // Cancels one of its fibers, which has told who it is (Scheduler::current) and has not ended.
  void Cancel(Fiber* fiber) {
    if (fiber != scheduler_.current_) scheduler_.Cancel(fiber);
  }
  // Suspends until every fiber and continuation has ended; also when the caller is cancelled.
  void Join();

  bool empty() const { return head_ == nullptr && parked_ == nullptr && woken_.empty(); }
  size_t size() const { return size_; }
  Scheduler& scheduler() const { return scheduler_; }

 private:
  friend class Continuation;
  friend class Scheduler;
  Fiber* Start(absl::string_view name, absl::AnyInvocable<void()> body);
  void Ended(Fiber* fiber);
  bool MayResume(absl::string_view owner) const;

  Scheduler& scheduler_;
  WaitList ended_;
  Fiber* head_ = nullptr;
  Continuation* parked_ = nullptr;
  // Continuations that were woken while `resumed_max_` others ran.
  FairQueue<Continuation*> woken_;
  Holdings resumed_;
  size_t resumed_max_ = static_cast<size_t>(-1);
  size_t size_ = 0;
  bool cancelled_ = false;
};

}  // namespace konsul::fiber

#endif  // KONSUL_CORE_FIBER_SCHEDULER_H_
