#include "net/reactor/programs.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/cleanup/cleanup.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "net/reactor/errors.h"
#include "net/reactor/socket.h"

namespace konsul::reactor {
namespace {

absl::Status Failed(const std::string& program, int error) {
  const std::string text = absl::StrCat("cannot run ", program, ": ", ErrnoText(error));
  return error == ENOENT ? absl::NotFoundError(text) : absl::UnavailableError(text);
}

struct Started {
  pid_t pid = 0;
  int output = -1;  // where it can be read, without blocking
};

// Null-terminated. `more` takes precedence over the inherited variables.
std::vector<char*> EnvironmentWith(const std::vector<std::string>& more) {
  std::vector<char*> all;
  for (const std::string& each : more) all.push_back(const_cast<char*>(each.c_str()));
  for (char** inherited = environ; *inherited != nullptr; ++inherited) {
    const auto replaces = [&](const std::string& each) {
      return absl::StartsWith(*inherited, each.substr(0, each.find('=') + 1));
    };
    if (absl::c_none_of(more, replaces)) all.push_back(*inherited);
  }
  all.push_back(nullptr);
  return all;
}

int Spawn(const std::vector<std::string>& words, const env::ProgramOptions& options, int output,
          pid_t& pid) {
  // A file in memory, so that a program that never reads its input blocks nothing.
  const int input = memfd_create("input", MFD_CLOEXEC);
  if (input < 0) return errno;
  const absl::Cleanup close_input = [&] { close(input); };
  if (pwrite(input, options.input.data(), options.input.size(), 0) != std::ssize(options.input))
    return ENOMEM;
  std::vector<char*> arguments;
  for (const std::string& word : words) arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, output, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, output, STDERR_FILENO);
  // Libraries open files without O_CLOEXEC; LMDB's data file is one.
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  // Signals are blocked in this thread, and some ignored in the whole process.
  sigset_t none, all;
  sigemptyset(&none);
  sigfillset(&all);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setsigdefault(&attributes, &all);
  posix_spawnattr_setpgroup(&attributes, 0);
  posix_spawnattr_setflags(&attributes,
                           POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  const int error = posix_spawnp(&pid, arguments[0], &files, &attributes, arguments.data(),
                                 EnvironmentWith(options.variables).data());
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

// On an I/O thread: to begin a program takes a while.
absl::StatusOr<Started> Start(const std::vector<std::string>& words,
                              const env::ProgramOptions& options) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return Failed(words[0], errno);
  fcntl(ends[0], F_SETFL, O_NONBLOCK);
  Started started{.output = ends[0]};
  const int error = Spawn(words, options, ends[1], started.pid);
  close(ends[1]);
  if (error == 0) return started;
  close(ends[0]);
  return Failed(words[0], error);
}

// What a program writes, as it comes.
class Output {
 public:
  Output(Reactor& reactor, int fd, size_t kept_max) : pipe_(reactor, fd), kept_max_(kept_max) {}

  absl::Status Watch() { return pipe_.Watch(); }
  // Until nobody can write any more, or there was too much of it. ResourceExhausted, Cancelled.
  absl::Status ReadAll(bool limited) {
    while (true) {
      KONSUL_RETURN_IF_ERROR(pipe_.AwaitReadable(Instant::Never()));
      KONSUL_RETURN_IF_ERROR(pipe_.reactor().YieldPeriodically());
      if (!Read()) return absl::OkStatus();
      if (limited && written_ > env::Programs::kWrittenMax) {
        return absl::ResourceExhaustedError(absl::StrCat("it was ended after it had written ",
                                                         env::Programs::kWrittenMax, " bytes"));
      }
    }
  }
  // What is there already, and no more.
  std::string Take() {
    while (pipe_.maybe_readable() && written_ <= env::Programs::kWrittenMax && Read()) {
    }
    return std::move(kept_);
  }

 private:
  // False at the end.
  bool Read() {
    std::array<char, 16 << 10> buffer;
    const ssize_t n = read(pipe_.fd(), buffer.data(), buffer.size());
    if (n < 0 && errno == EAGAIN) pipe_.NotReadable();
    if (n < 0) return errno == EAGAIN || errno == EINTR;
    written_ += static_cast<size_t>(n);
    kept_.append(buffer.data(), std::min(static_cast<size_t>(n), kept_max_ - kept_.size()));
    return n > 0;
  }

  Socket pipe_;
  const size_t kept_max_;
  size_t written_ = 0;
  std::string kept_;
};

// Suspends until the program has ended; it stays a zombie, so that its group keeps its number.
absl::StatusOr<int> AwaitEnd(Reactor& reactor, const std::string& program, pid_t pid,
                             Instant deadline) {
  // The wrapper of glibc 2.36 cannot be used from C++.
  const int fd = static_cast<int>(syscall(SYS_pidfd_open, pid, 0));
  if (fd < 0) return Failed(program, errno);
  Socket ended(reactor, fd);
  KONSUL_RETURN_IF_ERROR(ended.Watch());
  while (true) {
    siginfo_t info{};
    if (waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
        info.si_pid == pid) {
      return info.si_code == CLD_EXITED ? info.si_status : 128 + info.si_status;
    }
    ended.NotReadable();
    KONSUL_RETURN_IF_ERROR(ended.AwaitReadable(deadline));
  }
}

}  // namespace

absl::StatusOr<env::ProgramEnd> RealPrograms::Run(const std::vector<std::string>& words,
                                                  size_t output_max, Instant deadline,
                                                  const env::ProgramOptions& options) {
  if (words.empty()) return absl::InvalidArgumentError("no program is named");
  KONSUL_ASSIGN_OR_RETURN(const Started started, pool_.Run([&] { return Start(words, options); }));
  Output output(reactor_, started.output, output_max);
  absl::Status written = output.Watch();
  absl::StatusOr<int> code;
  if (written.ok()) {
    fiber::Group reader(reactor_.scheduler());
    reader.Spawn("output", [&] {
      written = output.ReadAll(!options.unrestricted);
      if (absl::IsResourceExhausted(written)) kill(-started.pid, SIGKILL);
    });
    code = AwaitEnd(reactor_, words[0], started.pid, deadline);
    reader.Cancel();
    reader.Join();
  }
  if (!options.unrestricted || !code.ok()) kill(-started.pid, SIGKILL);
  ending_.push_back(started.pid);
  Reap();
  // What had no end is over now.
  if (!written.ok() && !absl::IsCancelled(written)) return written;
  KONSUL_RETURN_IF_ERROR(code.status());
  return env::ProgramEnd{*code, output.Take()};
}

void RealPrograms::Reap() {
  std::erase_if(ending_, [](pid_t pid) { return waitpid(pid, nullptr, WNOHANG) != 0; });
}

}  // namespace konsul::reactor
