// What konsulctl can do: one Command each, found by its words. Help, completion and the manual page
// are made from the same descriptions.
#ifndef KONSUL_CMD_KONSULCTL_COMMAND_H_
#define KONSUL_CMD_KONSULCTL_COMMAND_H_

#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cmd/client/host.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

// Exit codes.
inline constexpr int kExitOk = 0;
inline constexpr int kExitFailure = 1;  // no such key, a lost check-and-set, an unreachable server
inline constexpr int kExitUsage = 2;
inline constexpr int kExitProblems = 3;  // it worked, and has found something wrong

// What a command prints on standard output, and whether it did what it was asked to.
struct Outcome {
  std::string out;
  std::string error;        // for standard error; the command failed when not empty
  std::optional<int> code;  // the exit code, where it is neither kExitOk nor kExitFailure

  bool is_data = false;    // `out` is printed byte for byte, control characters included
  bool explained = false;  // it needs no note about ACLs or an empty result (visibility.h)

  // Adds a line for standard error, unless it is empty, without changing the exit code.
  void AddNote(const std::string& line) {
    if (line.empty()) return;
    code = ExitCode();
    error += error.empty() ? line : "\n" + line;
  }
  int ExitCode() const { return code.value_or(error.empty() ? kExitOk : kExitFailure); }

  static Outcome Data(std::string out) { return {.out = std::move(out), .is_data = true}; }
  static Outcome Ok(std::string text) { return {std::move(text), ""}; }
  static Outcome Failed(std::string text) { return {"", std::move(text)}; }
};

// The three kinds of commands. All may return InvalidArgument for wrong usage, and any other error
// for what could not be done.
//
// Asks a server. Suspends.
using ServerCommand = absl::StatusOr<Outcome>(Api& api, const flags::Parsed& parsed);
// Asks a server and runs another program meanwhile. Suspends; is told about signals that end it.
using HostCommand = absl::StatusOr<Outcome>(Api& api, client::Host& host,
                                            const flags::Parsed& parsed);
// Needs no server.
using OfflineCommand = absl::StatusOr<Outcome>(const flags::Parsed& parsed);

struct Command {
  std::string words;               // "kv get"
  std::string arguments;           // for the usage line: "KEY"
  std::string help;                // one line; behind an empty one, whatever else is worth saying
  std::vector<flags::Flag> flags;  // without those that all commands have
  size_t arguments_min = 0;
  size_t arguments_max = 0;
  std::variant<ServerCommand*, HostCommand*, OfflineCommand*> run;
  flags::Order order = flags::Order::kMixed;
};

inline constexpr size_t kAnyNumber = static_cast<size_t>(-1);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_COMMAND_H_
