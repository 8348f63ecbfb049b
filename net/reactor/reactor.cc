#include "net/reactor/reactor.h"

#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "net/reactor/errors.h"
#include "net/reactor/io_threads.h"

namespace konsul::reactor {
namespace {

constexpr int kEventsPerTurn = 256;
// epoll_wait counts milliseconds in an int.
constexpr Duration kLongestSleep = 1h;

// What sched_getattr(2) and sched_setattr(2) take, in their first version.
struct SchedulingAttributes {
  uint32_t size = sizeof(SchedulingAttributes);
  uint32_t policy = 0;
  uint64_t flags = 0;
  int32_t nice = 0;
  uint32_t priority = 0;
  uint64_t runtime = 0;  // ns; of an ordinary thread: how long it runs before others have a turn
  uint64_t deadline = 0;
  uint64_t period = 0;
};

// Asks for the processor in short turns, which come sooner: a node has much to wait for and little
// to compute. Linux before 6.12 takes no notice.
void AskForShortTurns() {
  constexpr uint64_t kShortest = 100'000;
  SchedulingAttributes attributes;
  if (syscall(SYS_sched_getattr, 0, &attributes, sizeof(attributes), 0) != 0) return;
  if (attributes.policy != SCHED_OTHER) return;
  attributes.runtime = kShortest;
  syscall(SYS_sched_setattr, 0, &attributes, 0);
}

}  // namespace

Reactor::Reactor(const env::Clock& clock, fiber::Scheduler& scheduler)
    : clock_(clock), scheduler_(scheduler), io_threads_(std::make_unique<IoThreads>(*this)) {
  signal(SIGPIPE, SIG_IGN);
  AskForShortTurns();
  epoll_ = epoll_create1(EPOLL_CLOEXEC);
  KONSUL_CHECK(epoll_ >= 0, "epoll_create1: ", ErrnoText(errno));
  wake_ = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  KONSUL_CHECK(wake_ >= 0, "eventfd: ", ErrnoText(errno));
  epoll_event event{};
  event.events = EPOLLIN | EPOLLET;
  event.data.ptr = nullptr;
  KONSUL_CHECK(epoll_ctl(epoll_, EPOLL_CTL_ADD, wake_, &event) == 0, ErrnoText(errno));
}

Reactor::~Reactor() {
  io_threads_->Stop();
  DeliverArrivals();
  close(wake_);
  close(epoll_);
}

void Reactor::RunUntil(const std::function<bool()>& done) {
  while (true) {
    const Instant now = pacer_ == nullptr ? clock_.Now() : pacer_->BeginTurn();
    slices_.BeginTurn();
    scheduler_.RunTurn(now, kSwitchesPerTurn);
    const bool unfinished = scheduler_.HasRunnable();
    io_threads_->EndTurn();
    if (done()) return;
    // Long work is under way. The kernel would let it go on until its next tick, up to 4 ms, while
    // others on this machine wait for the processor: the neighbour's heartbeat, say. To serve a
    // peer that sends without pause is no such work, and would have only every other turn of 4 ms.
    if (!std::exchange(serves_peers_, false) && unfinished) sched_yield();
    CollectEvents();
  }
}

absl::Status Reactor::Watch(int fd, EventSink* sink, uint32_t epoll_events) {
  epoll_event event{};
  event.events = epoll_events | EPOLLET;
  event.data.ptr = sink;
  if (epoll_ctl(epoll_, EPOLL_CTL_ADD, fd, &event) != 0) {
    return SocketError("epoll_ctl", errno);
  }
  return absl::OkStatus();
}

void Reactor::Unwatch(int fd) { epoll_ctl(epoll_, EPOLL_CTL_DEL, fd, nullptr); }

void Reactor::Post(PostedTask* task) {
  task->next_ = posted_.load(std::memory_order_relaxed);
  while (!posted_.compare_exchange_weak(task->next_, task)) {
  }
  // Pairs with CollectEvents(): either we see it asleep, or it sees the arrival before it sleeps.
  if (asleep_.exchange(false)) {
    const uint64_t one = 1;
    [[maybe_unused]] const ssize_t written = write(wake_, &one, sizeof(one));
  }
}

absl::Status Reactor::YieldPeriodically() {
  if (scheduler_.cancelled()) return absl::CancelledError("fiber cancelled");
  if (scheduler_.switches() != last_switch_) {
    last_switch_ = scheduler_.switches();
    operations_ = 0;
    return absl::OkStatus();
  }
  if (++operations_ < kOperationsInOneGo || scheduler_.current() == nullptr) {
    return absl::OkStatus();
  }
  serves_peers_ = true;
  return scheduler_.Yield();
}

Duration Reactor::SleepLimit() {
  const Instant next = scheduler_.NextDeadline();
  if (pacer_ != nullptr) return pacer_->SleepLimit(next);
  const Instant now = clock_.Now();
  return std::max(next, now) - now;
}

void Reactor::CollectEvents() {
  Duration at_most = Duration::zero();
  if (!scheduler_.HasRunnable()) {
    at_most = std::min(SleepLimit(), kLongestSleep);
    if (at_most > Duration::zero()) {
      asleep_.store(true);
      if (posted_.load() != nullptr) at_most = Duration::zero();
    }
  }
  epoll_event events[kEventsPerTurn];
  const int count = Wait(events, kEventsPerTurn, at_most);
  asleep_.store(false, std::memory_order_relaxed);
  for (int i = 0; i < count; ++i) {
    if (events[i].data.ptr != nullptr) {
      static_cast<EventSink*>(events[i].data.ptr)->OnEvents(events[i].events);
    }
  }
  DeliverArrivals();
}

int Reactor::Wait(epoll_event* events, int limit, Duration at_most) {
  if (at_most == Duration::zero()) return std::max(0, epoll_wait(epoll_, events, limit, 0));
  if (has_pwait2_) {
    const timespec timeout{.tv_sec = static_cast<time_t>(at_most / 1s),
                           .tv_nsec = static_cast<long>((at_most % 1s).count())};
    const int count = epoll_pwait2(epoll_, events, limit, &timeout, nullptr);
    if (count >= 0 || errno == EINTR) return std::max(0, count);
    has_pwait2_ = false;  // Linux before 5.11, or a sandbox that does not know it
  }
  const int ms = static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(at_most).count());
  return std::max(0, epoll_wait(epoll_, events, limit, ms));
}

void Reactor::DeliverArrivals() {
  PostedTask* newest = posted_.exchange(nullptr);
  PostedTask* oldest = nullptr;
  while (newest != nullptr) {
    PostedTask* next = newest->next_;
    newest->next_ = oldest;
    oldest = newest;
    newest = next;
  }
  while (oldest != nullptr) {
    PostedTask* next = oldest->next_;  // before Deliver(), which may delete it
    oldest->Deliver();
    oldest = next;
  }
}

}  // namespace konsul::reactor
