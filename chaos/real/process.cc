#include "chaos/real/process.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstring>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::chaos::real {
namespace {

std::vector<char*> Pointers(std::vector<std::string>& words) {
  std::vector<char*> out;
  out.reserve(words.size() + 1);
  for (std::string& word : words) out.push_back(word.data());
  out.push_back(nullptr);
  return out;
}

std::vector<std::string> Environment(const std::map<std::string, std::string>& added) {
  std::vector<std::string> out;
  out.reserve(added.size());
  for (const auto& [name, value] : added) out.push_back(absl::StrCat(name, "=", value));
  for (char** each = environ; *each != nullptr; ++each) {
    const std::string name(*each, std::strcspn(*each, "="));
    // They describe the user's own cluster.
    if (absl::StartsWith(name, "CONSUL_") || absl::StartsWith(name, "KONSUL_")) continue;
    if (!added.contains(name)) out.emplace_back(*each);
  }
  return out;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Process>> Process::Start(const Spec& spec) {
  if (spec.network != nullptr) KONSUL_RETURN_IF_ERROR(spec.network->Enter());
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  if (spec.input >= 0) {
    posix_spawn_file_actions_adddup2(&files, spec.input, 0);
    posix_spawn_file_actions_adddup2(&files, spec.output, 1);
  } else {
    posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
    posix_spawn_file_actions_addopen(&files, 1, spec.log.c_str(), O_WRONLY | O_CREAT | O_APPEND,
                                     0644);
  }
  posix_spawn_file_actions_adddup2(&files, 1, 2);
  if (spec.third >= 0) posix_spawn_file_actions_adddup2(&files, spec.third, 3);

  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t signals;
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigfillset(&signals);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes,
                           POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);

  std::vector<std::string> command = spec.command;
  std::vector<std::string> environment = Environment(spec.environment);
  pid_t pid = 0;
  const int error = posix_spawnp(&pid, command[0].c_str(), &files, &attributes,
                                 Pointers(command).data(), Pointers(environment).data());
  posix_spawn_file_actions_destroy(&files);
  posix_spawnattr_destroy(&attributes);
  if (error == 0) return std::unique_ptr<Process>(new Process(pid));
  return absl::NotFoundError(absl::StrCat("cannot run ", command[0], ": ", std::strerror(error)));
}

Process::~Process() {
  Signal(SIGKILL);
  waitpid(pid_, nullptr, 0);
}

void Process::Signal(int number) const {
  // It may have left its group.
  if (kill(-pid_, number) != 0 || number == SIGKILL) kill(pid_, number);
}

std::optional<int> Process::ExitCode(bool wait) const {
  siginfo_t info{};
  // It stays a zombie, so that its process ID is not reused while we may signal it.
  waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOWAIT | (wait ? 0 : WNOHANG));
  if (info.si_pid == 0) return std::nullopt;
  return info.si_code == CLD_EXITED ? info.si_status : 128 + info.si_status;
}

absl::StatusOr<std::string> RunTool(std::vector<std::string> command, const std::string& lines,
                                    const NetworkNamespace& network,
                                    const NetworkNamespace* other) {
  const std::string tool = command[0];
  command.insert(command.end(), {"-batch", "-"});
  const int input = memfd_create("input", MFD_CLOEXEC);
  const int output = memfd_create("output", MFD_CLOEXEC);
  const absl::Cleanup closer = [&] {
    close(input);
    close(output);
  };
  if (output < 0 || pwrite(input, lines.data(), lines.size(), 0) < 0) {
    return absl::UnavailableError(absl::StrCat("cannot run ", tool, ": ", std::strerror(errno)));
  }
  std::unique_ptr<Process> process;
  // A user's PATH often lacks the administrator's directories.
  for (const char* directory : {"", "/usr/sbin/", "/sbin/"}) {
    command[0] = directory + tool;
    auto started = Process::Start({.command = command,
                                   .network = &network,
                                   .input = input,
                                   .output = output,
                                   .third = other == nullptr ? -1 : other->descriptor()});
    if (!started.ok()) continue;
    process = std::move(*started);
    break;
  }
  if (process == nullptr) return absl::NotFoundError(tool + " was not found; install iproute2");
  const std::optional<int> code = process->ExitCode(/*wait=*/true);
  std::string text(static_cast<size_t>(std::max<off_t>(0, lseek(output, 0, SEEK_END))), '\0');
  if (pread(output, text.data(), text.size(), 0) >= 0 && code == 0) return text;
  return absl::FailedPreconditionError(
      absl::StrCat(tool, " failed: ", absl::StripAsciiWhitespace(text)));
}

}  // namespace konsul::chaos::real
