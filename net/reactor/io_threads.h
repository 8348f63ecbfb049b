// Threads for socket calls and TLS (docs/internals/decisions/0048-io-threads.md).
//
// The event loop collects the calls of a turn and hands them over in batches. Waking a thread costs
// more than a call, so the loop makes the calls itself while there are few. No call blocks, so a
// slow peer holds no thread.
#ifndef KONSUL_NET_REACTOR_IO_THREADS_H_
#define KONSUL_NET_REACTOR_IO_THREADS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>

#include "absl/functional/function_ref.h"
#include "net/reactor/io_pool.h"
#include "net/reactor/reactor.h"

namespace konsul::reactor {

// Owned by the Reactor, and used on its thread only. Nothing here fails.
class IoThreads {
 public:
  static constexpr size_t kCountMax = 16;

  explicit IoThreads(Reactor& reactor);
  ~IoThreads();
  IoThreads(const IoThreads&) = delete;
  IoThreads& operator=(const IoThreads&) = delete;

  // At most once. For tests, `always` or the variable KONSUL_TEST_IO_ALWAYS hands over single calls
  // too.
  void Start(size_t count, bool always = false);
  // Completes all calls and joins the threads. The reactor has yet to deliver the results.
  void Stop();
  size_t count() const { return count_; }
  uint64_t calls_handed_over() const { return handed_over_; }

  // Runs `call`, which must not block. May suspend until it has ended, even if cancelled.
  template <typename Call>
  void Run(const Call& call) {
    if (!Admit()) return call();
    Await(call);
  }
  // The same for long work, which has threads of its own.
  void Compute(absl::FunctionRef<void()> work);

  // Counts a call. True: pass it to Add. False: make it at once.
  bool Admit() {
    return count_ > 0 && ++calls_in_turn_ > direct_calls_ && queued_ < count_ * kQueuedEachMax;
  }
  // Never suspends. `job` must live until its Deliver(), which runs outside any fiber.
  void Add(Job* job);
  // Before the loop looks for events.
  void EndTurn();

 private:
  class Batch;

  static constexpr size_t kBatchMin = 8;
  static constexpr size_t kBatchMax = 32;
  // Bounds how long a heartbeat waits behind other calls. Beyond it, the loop helps.
  static constexpr size_t kQueuedEachMax = 128;

  void Await(absl::FunctionRef<void()> call);
  void HandOver();

  Reactor& reactor_;
  size_t count_ = 0;
  size_t batch_min_ = kBatchMin;
  size_t calls_in_turn_ = 0;
  size_t direct_calls_ = 0;  // how many calls of this turn the loop makes at once
  size_t queued_ = 0;        // added, and not yet delivered
  uint64_t handed_over_ = 0;
  std::unique_ptr<Batch> next_;
  std::optional<IoPool> sockets_;
  std::optional<IoPool> computing_;  // started by its first use
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_IO_THREADS_H_
