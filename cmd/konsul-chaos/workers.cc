#include "cmd/konsul-chaos/workers.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <random>

#include "absl/strings/str_cat.h"

namespace konsul::chaos::cli {
namespace {

volatile sig_atomic_t interrupted = 0;

void AwaitClose(int pipe) {
  char byte;
  while (read(pipe, &byte, 1) < 0 && errno == EINTR) {
  }
}

void Reap(pid_t pid) {
  while (waitpid(pid, nullptr, 0) < 0 && errno == EINTR) {
  }
}

[[noreturn]] void Janitor(int owner_pipe, int group_pipe, const std::string& scratch) {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) signal(number, SIG_IGN);
  setpgid(0, 0);
  // Killing the runner by name must not kill its janitor.
  prctl(PR_SET_NAME, "chaos-janitor");
  AwaitClose(owner_pipe);
  kill(-getpid(), SIGTERM);
  AwaitClose(group_pipe);
  std::error_code error;
  std::filesystem::remove_all(scratch, error);
  _exit(0);
}

std::string ScratchParent() {
  const char* chosen = std::getenv("TMPDIR");
  if (chosen != nullptr && *chosen != '\0') return chosen;
  return access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp";
}

}  // namespace

void CatchInterrupts() {
  for (const int number : {SIGINT, SIGTERM}) signal(number, [](int) { interrupted = 1; });
}

bool Interrupted() { return interrupted != 0; }

absl::StatusOr<std::unique_ptr<Workers>> Workers::Create() {
  std::unique_ptr<Workers> workers(new Workers());
  // The janitor starts before the directory exists, so there is no moment without one.
  workers->scratch_ =
      absl::StrCat(ScratchParent(), "/konsul-chaos-", getpid(), "-", std::random_device()());
  int owner[2];
  int group[2];
  if (pipe2(owner, O_CLOEXEC) != 0 || pipe2(group, O_CLOEXEC) != 0) {
    return absl::ErrnoToStatus(errno, "cannot create a pipe");
  }
  workers->owner_pipe_ = owner[1];
  workers->group_pipe_ = group[1];
  workers->janitor_ = fork();
  if (workers->janitor_ == 0) {
    close(owner[1]);
    close(group[1]);
    Janitor(owner[0], group[0], workers->scratch_);
  }
  const int fork_error = errno;
  close(owner[0]);
  close(group[0]);
  if (workers->janitor_ < 0) return absl::ErrnoToStatus(fork_error, "cannot start a process");
  setpgid(workers->janitor_, workers->janitor_);
  if (mkdir(workers->scratch_.c_str(), 0700) != 0) {
    return absl::ErrnoToStatus(errno, "cannot create " + workers->scratch_ + " (set TMPDIR)");
  }
  return workers;
}

Workers::~Workers() {
  KillAll();
  close(owner_pipe_);
  close(group_pipe_);
  if (janitor_ > 0) Reap(janitor_);
}

absl::StatusOr<pid_t> Workers::Start(absl::FunctionRef<int()> work) {
  std::fflush(nullptr);
  const pid_t pid = fork();
  if (pid < 0) return absl::ErrnoToStatus(errno, "cannot start a process");
  if (pid == 0) {
    for (const int number : {SIGINT, SIGTERM}) signal(number, SIG_DFL);
    signal(SIGTTOU, SIG_IGN);  // the group is in the terminal's background
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    // In this order, the janitor cannot signal the group before this process has joined it.
    setpgid(0, janitor_);
    close(owner_pipe_);
    const int code = work();
    std::fflush(nullptr);
    _exit(code);
  }
  running_.insert(pid);
  return pid;
}

std::optional<Workers::Exit> Workers::Wait() {
  while (!Interrupted()) {
    for (const pid_t pid : running_) {
      int status = 0;
      if (waitpid(pid, &status, WNOHANG) == 0) continue;
      running_.erase(pid);
      // Ctrl-C may have hit the worker before it left the terminal's process group.
      if (Interrupted()) return std::nullopt;
      return Exit{pid, status};
    }
    usleep(2000);
  }
  return std::nullopt;
}

void Workers::KillAll() {
  for (const pid_t pid : running_) kill(pid, SIGKILL);
  for (const pid_t pid : running_) Reap(pid);
  running_.clear();
}

}  // namespace konsul::chaos::cli
