#include "chaos/real/sandbox.h"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::chaos::real {
namespace {

// Fits in a pipe, so the child never waits for its parent.
constexpr size_t kMessageMax = 4000;
// For an isolated child to end after a signal.
constexpr time_t kGraceSeconds = 20;

absl::Status SystemError(absl::string_view what) {
  return absl::FailedPreconditionError(absl::StrCat(what, ": ", std::strerror(errno)));
}

absl::Status WriteTo(const char* path, const std::string& text) {
  std::ofstream file(path);
  file << text;
  file.close();
  return file ? absl::OkStatus() : SystemError(absl::StrCat("cannot write ", path));
}

absl::Status Unshare() {
  constexpr int kNamespaces = CLONE_NEWPID | CLONE_NEWNET | CLONE_NEWNS;
  const std::string user = absl::StrCat("0 ", geteuid(), " 1");
  const std::string group = absl::StrCat("0 ", getegid(), " 1");
  if (unshare(kNamespaces) != 0) {
    if (unshare(kNamespaces | CLONE_NEWUSER) != 0) return SystemError("unshare");
    KONSUL_RETURN_IF_ERROR(WriteTo("/proc/self/setgroups", "deny"));
    KONSUL_RETURN_IF_ERROR(WriteTo("/proc/self/uid_map", user));
    KONSUL_RETURN_IF_ERROR(WriteTo("/proc/self/gid_map", group));
  }
  // Otherwise our mounts would appear outside.
  if (mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return SystemError("mount");
  return absl::OkStatus();
}

// Returns the child's wait status. The last signal is also left pending for the caller.
int PassSignalsOn(pid_t child, const sigset_t& signals, bool isolated) {
  int last = 0;
  int status = 0;
  while (waitpid(child, &status, WNOHANG) == 0) {
    const timespec grace{.tv_sec = kGraceSeconds, .tv_nsec = 0};
    const int number = sigtimedwait(&signals, nullptr, &grace);
    // Killing an isolated run leaves nothing behind.
    if (number < 0 && errno == EAGAIN && last != 0 && isolated) kill(child, SIGKILL);
    if (number <= 0 || number == SIGCHLD) continue;
    kill(child, number);
    last = number;
  }
  if (last != 0) (void)raise(last);
  return status;
}

// The pipe has no reader once the original caller is dead, which may be before this call.
void FollowParent(int pipe, int signal) {
  prctl(PR_SET_PDEATHSIG, signal);
  pollfd reader{.fd = pipe, .events = 0, .revents = 0};
  if (poll(&reader, 1, 0) > 0) _exit(1);
}

[[noreturn]] void Reply(int pipe, const absl::Status& status) {
  std::string message(1, static_cast<char>(status.code()));
  absl::StrAppend(&message, status.message().substr(0, kMessageMax));
  (void)std::fflush(nullptr);
  _exit(write(pipe, message.data(), message.size()) > 0 ? 0 : 1);
}

[[noreturn]] void RunChild(bool isolate, int pipe, const sigset_t& signals,
                           const std::function<absl::Status()>& body) {
  // Progress may go to a pipe that nobody reads any more; the run still has to clean up.
  (void)std::signal(SIGPIPE, SIG_IGN);
  if (!isolate) {
    FollowParent(pipe, SIGTERM);
    Reply(pipe, body());
  }
  if (const absl::Status status = Unshare(); !status.ok()) {
    Reply(pipe, absl::PermissionDeniedError(
                    absl::StrCat("cannot create namespaces (", status.message(),
                                 "); run as root, or allow unprivileged user namespaces (sysctls "
                                 "user.max_user_namespaces, kernel.unprivileged_userns_clone and "
                                 "kernel.apparmor_restrict_unprivileged_userns)")));
  }
  FollowParent(pipe, SIGKILL);
  const pid_t first = fork();
  if (first < 0) Reply(pipe, SystemError("fork"));
  if (first == 0) {
    FollowParent(pipe, SIGKILL);
    // Containers may forbid this; programs then see the process IDs of the outer namespace.
    (void)mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);
    Reply(pipe, body());
  }
  const int status = PassSignalsOn(first, signals, /*isolated=*/true);
  _exit(WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status));
}

absl::Status Mount(const std::string& path, uint64_t bytes, unsigned flags) {
  const std::string options = absl::StrCat("mode=0700,size=", bytes);
  if (mount("tmpfs", path.c_str(), "tmpfs", MS_NOSUID | MS_NODEV | flags, options.c_str()) == 0) {
    return absl::OkStatus();
  }
  return SystemError(absl::StrCat("cannot mount a tmpfs on ", path));
}

}  // namespace

absl::Status InChild(bool isolate, const std::function<absl::Status()>& body) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC | O_NONBLOCK) != 0) return SystemError("pipe");
  sigset_t signals;
  sigset_t before;
  sigemptyset(&signals);
  for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGCHLD}) sigaddset(&signals, number);
  sigprocmask(SIG_BLOCK, &signals, &before);
  // With SIGCHLD ignored, children could not be waited for.
  const auto on_child = std::signal(SIGCHLD, SIG_DFL);
  (void)std::fflush(nullptr);
  const pid_t child = fork();
  if (child == 0) {
    close(ends[0]);
    RunChild(isolate, ends[1], signals, body);
  }
  absl::Status result = SystemError("fork");
  if (child > 0) {
    const int status = PassSignalsOn(child, signals, isolate);
    const int code = WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    char message[1 + kMessageMax];
    const ssize_t size = read(ends[0], message, sizeof(message));
    result = size > 0 ? absl::Status(static_cast<absl::StatusCode>(message[0]),
                                     absl::string_view(message + 1, static_cast<size_t>(size) - 1))
                      : absl::InternalError(absl::StrCat("the runner died with exit code ", code));
  }
  close(ends[0]);
  close(ends[1]);
  (void)std::signal(SIGCHLD, on_child);
  sigprocmask(SIG_SETMASK, &before, nullptr);
  return result;
}

absl::StatusOr<std::unique_ptr<NetworkNamespace>> NetworkNamespace::Create() {
  if (unshare(CLONE_NEWNET) != 0) return SystemError("cannot create a network namespace");
  return Current();
}

absl::StatusOr<std::unique_ptr<NetworkNamespace>> NetworkNamespace::Current() {
  const int descriptor = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return SystemError("cannot open /proc/thread-self/ns/net");
  return std::unique_ptr<NetworkNamespace>(new NetworkNamespace(descriptor));
}

NetworkNamespace::~NetworkNamespace() { close(descriptor_); }

absl::Status NetworkNamespace::Enter() const {
  return setns(descriptor_, CLONE_NEWNET) == 0 ? absl::OkStatus() : SystemError("setns");
}

absl::Status MountMemoryDisk(const std::string& path, uint64_t bytes) {
  if (mkdir(path.c_str(), 0700) != 0 && errno != EEXIST) {
    return SystemError(absl::StrCat("cannot create ", path));
  }
  return Mount(path, bytes, 0);
}

absl::Status ResizeMemoryDisk(const std::string& path, uint64_t bytes) {
  return Mount(path, bytes, MS_REMOUNT);
}

}  // namespace konsul::chaos::real
