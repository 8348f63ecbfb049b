#include "cmd/konsul/stress.h"

#include <sys/mman.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <system_error>
#include <thread>

#include "absl/strings/str_cat.h"
#include "core/base/time.h"
#include "net/reactor/errors.h"

namespace konsul::agent {

struct Stress::Shared {
  std::atomic<bool> stop = false;
  std::atomic<uint64_t> count = 0;
  std::atomic<int64_t> untouched = 0;
};

namespace {

constexpr Duration kPeriod = 20ms;
constexpr int64_t kMiB = 1 << 20;

Duration ThreadCpuTime() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return time.tv_sec * 1s + time.tv_nsec * 1ns;
}

void Burn(Stress::Shared& shared, int64_t load) {
  int64_t reported_ms = 0;
  while (!shared.stop) {
    const auto period_end = std::chrono::steady_clock::now() + kPeriod;
    const Duration busy_until = ThreadCpuTime() + kPeriod * load / 100;
    while (!shared.stop && ThreadCpuTime() < busy_until) {
    }
    const int64_t burnt_ms = ToMillis(ThreadCpuTime());
    shared.count += static_cast<uint64_t>(burnt_ms - reported_ms);
    reported_ms = burnt_ms;
    std::this_thread::sleep_until(period_end);
  }
}

void Occupy(Stress::Shared& shared, char* memory, int64_t bytes) {
  for (int64_t done = 0; done < bytes && !shared.stop; done += kMiB) {
    const int64_t part = std::min(kMiB, bytes - done);
    std::memset(memory + done, 0xa5, static_cast<size_t>(part));
    shared.untouched -= part;
    ++shared.count;
  }
  shared.stop.wait(false);
}

}  // namespace

absl::StatusOr<std::unique_ptr<Stress>> Stress::Start(int64_t workers, int64_t load,
                                                      int64_t memory_bytes) {
  const auto shared = std::make_shared<Shared>();
  auto stress = std::make_unique<Stress>(shared);
  std::shared_ptr<char> memory;
  if (memory_bytes > 0) {
    const auto size = static_cast<size_t>(memory_bytes);
    void* const mapped =
        mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (mapped == MAP_FAILED) {
      return absl::ResourceExhaustedError(
          absl::StrCat("cannot allocate ", size, " bytes: ", reactor::ErrnoText(errno)));
    }
    memory.reset(static_cast<char*>(mapped), [size](char* at) { munmap(at, size); });
    shared->untouched = memory_bytes;
  }
  try {
    if (memory) std::thread([=] { Occupy(*shared, memory.get(), memory_bytes); }).detach();
    for (int64_t i = 0; i < workers; ++i) std::thread([=] { Burn(*shared, load); }).detach();
  } catch (const std::system_error& error) {
    return absl::ResourceExhaustedError(absl::StrCat("cannot start a thread: ", error.what()));
  }
  return stress;
}

Stress::~Stress() {
  shared_->stop = true;
  shared_->stop.notify_all();
}

uint64_t Stress::TakeCount() { return shared_->count.exchange(0); }

int64_t Stress::untouched_bytes() const { return shared_->untouched; }

}  // namespace konsul::agent
