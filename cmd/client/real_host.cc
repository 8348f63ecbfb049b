#include "cmd/client/real_host.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>
#include <iostream>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "net/reactor/io_threads.h"
#include "net/reactor/names.h"
#include "net/reactor/socket.h"

namespace konsul::client {
namespace {

absl::Status Failed(absl::string_view what) {
  return absl::UnknownError(absl::StrCat("Error! ", what, ": ", std::strerror(errno)));
}

// The children for which a RealChild or GroupGuard will wait. Of the reactor's thread.
std::set<pid_t>& Awaited() {
  static std::set<pid_t> pids;
  return pids;
}

// As PID 1 or a subreaper, this process inherits the orphans of its programs.
void ReapOrphans() {
  for (siginfo_t ended{}; waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT) == 0; ended = {}) {
    if (ended.si_pid == 0 || Awaited().contains(ended.si_pid)) return;
    waitpid(ended.si_pid, nullptr, 0);
  }
}

// The process of a GroupGuard. Between fork and exec, as it were: only what is safe when other
// threads held locks.
[[noreturn]] void RunGuard(int orders) {
  // Signals to the group or the terminal of its parent are not for it.
  setsid();
  prctl(PR_SET_NAME, "child-guard");
  dup2(orders, STDIN_FILENO);
  // Whoever reads what the parent prints waits until nobody has that open any more.
  syscall(SYS_close_range, 1, ~0U, 0);
  pid_t group = 0;
  pid_t order = 0;
  while (read(STDIN_FILENO, &order, sizeof(order)) == sizeof(order)) group = order;
  if (group > 0) kill(-group, SIGKILL);
  _exit(0);
}

// Ends the process group of a program when this process is gone, however that came: a small process
// of its own waits for it. PR_SET_PDEATHSIG alone ends the program, but not what it has started.
class GroupGuard {
 public:
  ~GroupGuard() {
    if (pid_ <= 0) return;
    Order(0);
    close(orders_);
    Awaited().erase(pid_);
    while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
  }

  absl::Status Start() {
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) return Failed("starting the command");
    pid_ = fork();
    if (pid_ == 0) {
      close(ends[1]);
      RunGuard(ends[0]);
    }
    const absl::Status forked = pid_ < 0 ? Failed("starting the command") : absl::OkStatus();
    close(ends[0]);
    orders_ = ends[1];
    if (pid_ < 0) close(orders_);
    if (pid_ > 0) Awaited().insert(pid_);
    return forked;
  }

  // Which group; 0 for none. The program says so itself before it begins, so that there is no
  // moment in which it runs unguarded.
  void Order(pid_t group) const {
    [[maybe_unused]] const ssize_t written = write(orders_, &group, sizeof(group));
  }

 private:
  pid_t pid_ = -1;
  int orders_ = -1;
};

class RealChild final : public Child {
 public:
  RealChild(reactor::Reactor& reactor, pid_t pid, std::unique_ptr<GroupGuard> guard, int pidfd)
      : pid_(pid), guard_(std::move(guard)), ended_(reactor, pidfd) {
    Awaited().insert(pid_);
  }
  ~RealChild() override {
    if (code_) return;
    Awaited().erase(pid_);
    Signal(SIGKILL);
    while (waitpid(pid_, nullptr, 0) < 0 && errno == EINTR) {
    }
  }

  absl::Status Watch() { return ended_.Watch(); }

  absl::StatusOr<int> Wait(Instant deadline) override {
    ReapOrphans();
    while (!code_) {
      KONSUL_RETURN_IF_ERROR(ended_.AwaitReadable(deadline));
      int status = 0;
      const pid_t got = waitpid(pid_, &status, WNOHANG);
      if (got == pid_) {
        Awaited().erase(pid_);
        code_ = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
      } else if (got < 0 && errno != EINTR) {
        return Failed("waiting for the command");
      } else {
        ended_.NotReadable();
      }
    }
    return *code_;
  }

  void Signal(int number) override {
    if (guard_ != nullptr) {
      // What loses its parent now becomes a child of this process, for IsRunning to wait for.
      prctl(PR_SET_CHILD_SUBREAPER, 1);
      kill(-pid_, number);
    } else if (!code_) {
      kill(pid_, number);
    }
  }

  bool IsRunning() override {
    if (!code_) return true;
    if (guard_ == nullptr) return false;
    while (waitpid(-pid_, nullptr, WNOHANG) > 0) {
    }
    return kill(-pid_, 0) == 0;
  }

 private:
  const pid_t pid_;
  // Of its process group; null when it shares that of this process.
  const std::unique_ptr<GroupGuard> guard_;
  reactor::Socket ended_;
  std::optional<int> code_;
};

// A descriptor from which `text` can be read, without a pipe that could fill up.
absl::StatusOr<int> Readable(absl::string_view text) {
  const int fd = memfd_create("input", MFD_CLOEXEC);
  if (fd < 0) return Failed("the command's standard input");
  while (!text.empty()) {
    const ssize_t n = write(fd, text.data(), text.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) {
      const absl::Status failed = Failed("the command's standard input");
      close(fd);
      return failed;
    }
    text.remove_prefix(static_cast<size_t>(n));
  }
  lseek(fd, 0, SEEK_SET);
  return fd;
}

std::vector<char*> Pointers(std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (std::string& text : texts) pointers.push_back(text.data());
  pointers.push_back(nullptr);
  return pointers;
}

std::vector<std::string> EnvironmentWith(const ChildSpec& spec) {
  std::map<std::string, std::string> all;
  for (char** it = environ; *it != nullptr; ++it) {
    const std::pair<std::string, std::string> parts = absl::StrSplit(*it, absl::MaxSplits('=', 1));
    if (!spec.inherits || spec.inherits(parts.first)) all.insert(parts);
  }
  for (const auto& [name, value] : spec.environment) all[name] = value;
  std::vector<std::string> lines;
  for (const auto& [name, value] : all) lines.push_back(absl::StrCat(name, "=", value));
  return lines;
}

// In the child, between fork and exec: only what is safe when other threads held locks. Answers
// with errno on `report`.
[[noreturn]] void ExecChild(char** words, char** environment, int input, const GroupGuard* guard,
                            pid_t parent, int report) {
  // When konsulctl is killed its lock is lost, so the program that ran under the lock has to end,
  // too.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(127);
  if (guard != nullptr) {
    setpgid(0, 0);
    guard->Order(getpid());
  }
  if (input >= 0) dup2(input, STDIN_FILENO);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
  // A shell starts background jobs with the last two ignored.
  for (const int each : {SIGPIPE, SIGINT, SIGQUIT}) signal(each, SIG_DFL);
  execvpe(words[0], words, environment);
  const int error = errno;
  [[maybe_unused]] const ssize_t written = write(report, &error, sizeof(error));
  _exit(127);
}

// 0, or the errno of the exec that failed.
int ReadReport(int fd) {
  int error = 0;
  while (true) {
    const ssize_t n = read(fd, &error, sizeof(error));
    if (n < 0 && errno == EINTR) continue;
    return n == sizeof(error) ? error : 0;
  }
}

}  // namespace

absl::StatusOr<std::unique_ptr<Child>> RealHost::Start(const ChildSpec& spec) {
  std::vector<std::string> words = spec.words;
  std::vector<std::string> environment = EnvironmentWith(spec);
  const std::vector<char*> word_pointers = Pointers(words);
  const std::vector<char*> environment_pointers = Pointers(environment);
  int input = -1;
  if (spec.input) {
    KONSUL_ASSIGN_OR_RETURN(input, Readable(*spec.input));
  } else if (!spec.pass_stdin) {
    input = open("/dev/null", O_RDONLY | O_CLOEXEC);
  }
  // A program that reads from the terminal has to stay in the terminal's foreground process group.
  std::unique_ptr<GroupGuard> guard;
  absl::Status ready;
  if (!spec.pass_stdin || spec.own_group) {
    guard = std::make_unique<GroupGuard>();
    ready = guard->Start();
  }
  int report[2];
  if (ready.ok() && pipe2(report, O_CLOEXEC) != 0) ready = Failed("starting the command");
  if (!ready.ok()) {
    if (input >= 0) close(input);
    return ready;
  }
  const pid_t parent = getpid();
  const pid_t pid = fork();
  if (pid == 0) {
    ExecChild(const_cast<char**>(word_pointers.data()),
              const_cast<char**>(environment_pointers.data()), input, guard.get(), parent,
              report[1]);
  }
  const absl::Status forked = pid < 0 ? Failed("starting the command") : absl::OkStatus();
  if (input >= 0) close(input);
  close(report[1]);
  const int exec_error = pid < 0 ? 0 : ReadReport(report[0]);
  close(report[0]);
  KONSUL_RETURN_IF_ERROR(forked);
  if (exec_error != 0) {
    waitpid(pid, nullptr, 0);
    return absl::NotFoundError(
        absl::StrCat("Error! Cannot run ", words[0], ": ", std::strerror(exec_error)));
  }
  // The wrapper of glibc 2.36 cannot be used from C++.
  const int pidfd = static_cast<int>(syscall(SYS_pidfd_open, pid, 0));
  if (pidfd < 0) {
    const absl::Status failed = Failed("watching the command");
    kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
    return failed;
  }
  auto child = std::make_unique<RealChild>(world_.reactor(), pid, std::move(guard), pidfd);
  KONSUL_RETURN_IF_ERROR(child->Watch());
  return child;
}

absl::StatusOr<int> RealHost::NextSignal(Instant deadline) { return world_.NextSignal(deadline); }

void RealHost::Print(absl::string_view text) { std::cout << text << std::flush; }

void RealHost::PrintError(absl::string_view line) { std::cerr << line << "\n" << std::flush; }

std::unique_ptr<env::Names> RealHost::MakeNames() {
  return std::make_unique<reactor::RealNames>(world_.reactor());
}

absl::Status RealHost::StartIoThreads(const std::optional<std::string>& count) {
  using reactor::IoThreads;
  // Even on one core, handshakes should not delay established connections.
  size_t number = 1;
  if (count && (!absl::SimpleAtoi(*count, &number) || number > IoThreads::kCountMax)) {
    return absl::InvalidArgumentError(
        absl::StrCat("-io-threads must be a number from 0 to ", IoThreads::kCountMax));
  }
  world_.reactor().io_threads().Start(number);
  return absl::OkStatus();
}

}  // namespace konsul::client
