#include "net/reactor/io_threads.h"

#include <cstddef>
#include <cstdlib>
#include <memory>

#include "absl/container/inlined_vector.h"
#include "absl/functional/function_ref.h"
#include "core/base/check.h"
#include "core/fiber/scheduler.h"
#include "net/reactor/io_pool.h"
#include "net/reactor/reactor.h"

namespace konsul::reactor {

class IoThreads::Batch final : public Job {
 public:
  explicit Batch(size_t& queued) : queued_(queued) {}

  void Work() override {
    for (Job* job : jobs) job->Work();
  }
  void Deliver() override {
    KONSUL_CHECK(queued_ >= jobs.size());
    queued_ -= jobs.size();
    for (Job* job : jobs) job->Deliver();
    delete this;
  }

  absl::InlinedVector<Job*, kBatchMax> jobs;

 private:
  size_t& queued_;
};

IoThreads::IoThreads(Reactor& reactor) : reactor_(reactor) {}

IoThreads::~IoThreads() { KONSUL_CHECK(queued_ == 0, queued_, " calls were not delivered"); }

void IoThreads::Start(size_t count, bool always) {
  KONSUL_CHECK(count_ == 0 && count <= kCountMax);
  count_ = count;
  if (always || std::getenv("KONSUL_TEST_IO_ALWAYS") != nullptr) batch_min_ = 0;
  sockets_.emplace(reactor_, static_cast<int>(count), "konsul-io");
}

void IoThreads::Stop() {
  if (next_ != nullptr) HandOver();
  count_ = 0;
  sockets_.reset();
  computing_.reset();
}

void IoThreads::Await(absl::FunctionRef<void()> call) {
  if (reactor_.scheduler().current() == nullptr) return call();
  auto work = [call] { return call(), true; };
  IoPool::FiberJob<decltype(work), bool> job(work, reactor_.scheduler());
  Add(&job);
  while (!job.result) job.done.WaitUncancellable();
}

void IoThreads::Compute(absl::FunctionRef<void()> work) {
  if (count_ == 0) return work();
  if (!computing_) computing_.emplace(reactor_, static_cast<int>(count_), "konsul-tls");
  computing_->Run([work] { return work(), true; });
}

void IoThreads::Add(Job* job) {
  if (next_ == nullptr) next_ = std::make_unique<Batch>(queued_);
  next_->jobs.push_back(job);
  ++queued_;
  if (next_->jobs.size() == kBatchMax) HandOver();
}

void IoThreads::HandOver() {
  handed_over_ += next_->jobs.size();
  sockets_->Submit(next_.release());
}

void IoThreads::EndTurn() {
  if (next_ != nullptr && next_->jobs.size() >= batch_min_) HandOver();
  if (next_ != nullptr) {
    next_->Work();
    next_.release()->Deliver();
  }
  calls_in_turn_ = 0;
  direct_calls_ = queued_ > 0 ? 0 : batch_min_;
}

}  // namespace konsul::reactor
