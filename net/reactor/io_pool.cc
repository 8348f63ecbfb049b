#include "net/reactor/io_pool.h"

#include <pthread.h>
#include <signal.h>

namespace konsul::reactor {

IoPool::IoPool(Reactor& reactor, int threads, const char* name) : reactor_(reactor) {
  // Threads inherit the mask; signals are the loop's business.
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  for (int i = 0; i < threads; ++i) threads_.emplace_back([this] { ThreadMain(); });
  for (std::thread& thread : threads_) pthread_setname_np(thread.native_handle(), name);
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

IoPool::~IoPool() {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    ending_ = true;
  }
  changed_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void IoPool::Submit(Job* job) {
  {
    const std::lock_guard<std::mutex> lock(mutex_);
    queue_.push_back(job);
  }
  changed_.notify_one();
}

void IoPool::ThreadMain() {
  std::unique_lock<std::mutex> lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return ending_ || !queue_.empty(); });
    if (queue_.empty()) return;
    Job* job = queue_.front();
    queue_.pop_front();
    lock.unlock();
    job->Work();
    reactor_.Post(job);
    lock.lock();
  }
}

}  // namespace konsul::reactor
