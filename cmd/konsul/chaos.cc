#include "cmd/konsul/chaos.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "cmd/agent/machine.h"
#include "core/base/status.h"
#include "net/reactor/errors.h"

namespace konsul::agent {
namespace {

using faults::Fault;
using faults::FaultPtr;
using faults::Kind;

// "NANOSECONDS ID NAME": the kill fault, and the process name that exec would lose.
constexpr const char* kRestartVariable = "_KONSUL_CHAOS_RESTART";
// Lets the response to a pause or kill leave first.
constexpr Duration kResponseTime = 20ms;
constexpr Duration kSignalPoll = 50ms;

// The agent keeps these signals blocked, so they stay pending.
bool StopRequested() {
  sigset_t pending;
  sigpending(&pending);
  return sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1;
}

std::vector<char*> Pointers(std::vector<std::string>& texts) {
  std::vector<char*> pointers(texts.size() + 1);
  std::ranges::transform(texts, pointers.begin(), [](std::string& text) { return text.data(); });
  return pointers;
}

// Replaces the process with a new start of the same program. Returns the error if it cannot.
std::string Reexecute(const Fault& fault, std::vector<std::string> environment) {
  std::vector<std::string> words;
  std::ifstream command_line("/proc/self/cmdline");
  for (std::string word; std::getline(command_line, word, '\0');) words.push_back(word);
  std::array<char, 16> name = {};
  prctl(PR_GET_NAME, name.data());
  environment.push_back(absl::StrCat(kRestartVariable, "=", fault.spec.duration.count(), " ",
                                     fault.id, " ", name.data()));
  // LMDB, for one, leaves its descriptor open across exec.
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error)) {
    int fd = 0;
    if (absl::SimpleAtoi(entry.path().filename().string(), &fd) && fd > STDERR_FILENO) {
      fcntl(fd, F_SETFD, FD_CLOEXEC);
    }
  }
  execve("/proc/self/exe", Pointers(words).data(), Pointers(environment).data());
  return reactor::ErrnoText(errno);
}

// The smaller of what the machine has free and what the control group leaves to this process.
int64_t AvailableMemory() {
  const uint64_t limit = MemoryLimit("");
  const uint64_t used = ReadProcess("").value_or(api::ProcessUse()).resident_bytes;
  uint64_t available = limit - std::min(limit, used);
  const api::HostMemory memory = ReadMachine("", "/").memory.value_or(api::HostMemory());
  for (const auto& [name, bytes] : memory.fields) {
    if (name == "available") available = std::min(available, bytes);
  }
  return static_cast<int64_t>(available);
}

}  // namespace

FaultPtr AwaitRestart() {
  const char* const value = std::getenv(kRestartVariable);
  if (value == nullptr) return nullptr;
  const std::vector<std::string> parts = absl::StrSplit(value, absl::MaxSplits(' ', 2));
  unsetenv(kRestartVariable);
  int64_t ns = 0;
  if (parts.size() != 3 || !absl::SimpleAtoi(parts[0], &ns)) return nullptr;
  prctl(PR_SET_NAME, parts[2].c_str());
  auto fault = std::make_shared<Fault>();
  fault->id = parts[1];
  fault->count = 1;
  fault->spec.kind = Kind::kKill;
  fault->spec.duration = std::clamp<Duration>(Duration(ns), 0s, faults::kDurationMax);
  const auto until = std::chrono::steady_clock::now() + fault->spec.duration;
  while (std::chrono::steady_clock::now() < until) {
    if (StopRequested()) _exit(EXIT_SUCCESS);
    std::this_thread::sleep_until(std::min(until, std::chrono::steady_clock::now() + kSignalPoll));
  }
  // Script checks of the previous life are still children of this process.
  while (waitpid(-1, nullptr, WNOHANG) > 0) {
  }
  return fault;
}

Chaos::Chaos(const env::Env& plain, reactor::Reactor& reactor, const FaultPtr& killed_by)
    : reactor_(reactor), logger_(plain.logger), faults_(plain, this) {
  logger_.Warn("chaos",
               "fault injection is enabled: callers with operator:write can stop this agent");
  for (char** each = environ; *each != nullptr; ++each) environment_.emplace_back(*each);
  // Otherwise a renewal of the kill fault would kill the process again.
  if (killed_by != nullptr) faults_.leases().Remember(killed_by);
  reactor_.SetPacer(this);
}

Instant Chaos::BeginTurn() {
  faults::Leases& leases = faults_.leases();
  if (std::exchange(slept_, false)) DelayWakeUp();
  while (!pending_.empty() && pending_.front().first <= leases.PlainNow()) {
    const auto [start, fault] = pending_.front();
    pending_.pop_front();
    if (fault->spec.kind == Kind::kPause) {
      Block(start + fault->spec.duration, nullptr);
    } else {
      logger_.Error("chaos", "cannot restart the process",
                    {{"id", fault->id}, {"error", Reexecute(*fault, environment_)}});
    }
  }
  for (const auto& [fault, stress] : stresses_) leases.Count(*fault, stress->TakeCount());
  return faults_.Tick();
}

Duration Chaos::SleepLimit(Instant next_deadline) {
  slept_ = true;
  const Duration limit = faults_.SleepLimit(next_deadline);
  if (pending_.empty()) return limit;
  return std::clamp<Duration>(pending_.front().first - faults_.leases().PlainNow(), 0s, limit);
}

// Of overlapping delays the longest applies, as in the simulator.
void Chaos::DelayWakeUp() {
  faults::Leases& leases = faults_.leases();
  const Instant woken = leases.PlainNow();
  for (const FaultPtr& fault : std::vector(leases.Active())) {
    if (fault->spec.kind != Kind::kSlow) continue;
    leases.Count(*fault);
    Block(woken + fault->spec.delay, fault.get());
  }
}

void Chaos::Block(Instant until, const Fault* fault) {
  const faults::Leases& leases = faults_.leases();
  while (leases.PlainNow() < until && (fault == nullptr || fault->active) && !StopRequested()) {
    std::this_thread::sleep_for(std::min(until - leases.PlainNow(), kSignalPoll));
    faults_.Tick();
  }
}

absl::Status Chaos::Begin(const FaultPtr& fault, bool first) {
  if (fault->spec.kind == Kind::kStress) return BeginStress(fault);
  if (fault->spec.kind == Kind::kSlow || !first) return absl::OkStatus();
  pending_.emplace_back(faults_.leases().PlainNow() + kResponseTime, fault);
  return absl::OkStatus();
}

absl::Status Chaos::BeginStress(const FaultPtr& fault) {
  const faults::Spec& spec = fault->spec;
  int64_t workers = spec.workers;
  int64_t available = spec.memory_bytes > 0 ? AvailableMemory() : 0;
  for (const auto& [other, stress] : stresses_) {
    workers += other->spec.workers;
    available = std::max<int64_t>(available - stress->untouched_bytes(), 0);
  }
  if (workers > faults::kWorkersMax) {
    return absl::ResourceExhaustedError(absl::StrCat("all stress faults together may have at most ",
                                                     faults::kWorkersMax, " workers"));
  }
  if (spec.memory_bytes > available) {
    return absl::FailedPreconditionError(absl::StrCat("\"MemoryBytes\" is ", spec.memory_bytes,
                                                      ", but only ", available, " are available"));
  }
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Stress> stress,
                          Stress::Start(spec.workers, spec.load, spec.memory_bytes));
  stresses_.emplace_back(fault, std::move(stress));
  return absl::OkStatus();
}

void Chaos::End(Fault& fault) {
  const auto found =
      std::ranges::find_if(stresses_, [&](const auto& each) { return each.first.get() == &fault; });
  if (found == stresses_.end()) return;
  faults_.leases().Count(fault, found->second->TakeCount());
  stresses_.erase(found);
}

}  // namespace konsul::agent
