// Child processes of an isolated run (sandbox.h), each in a process group of its own.
//
// For the thread that drives the run. Nothing suspends; the destructor and RunTool block.
#ifndef KONSUL_CHAOS_REAL_PROCESS_H_
#define KONSUL_CHAOS_REAL_PROCESS_H_

#include <sys/types.h>

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/real/sandbox.h"

namespace konsul::chaos::real {

class Process {
 public:
  struct Spec {
    std::vector<std::string> command;  // the program is looked for in PATH
    // Added to our environment, from which the CONSUL_ and KONSUL_ variables are removed.
    std::map<std::string, std::string> environment;
    std::string log;  // standard output and error are appended to it
    const NetworkNamespace* network = nullptr;
    // Instead of `log` and an empty input; -1: not used.
    int input = -1;
    int output = -1;
    int third = -1;  // becomes descriptor 3
  };

  // The calling thread enters the process's network namespace. Errors name the program.
  static absl::StatusOr<std::unique_ptr<Process>> Start(const Spec& spec);
  // Kills the process group.
  ~Process();
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;

  void Signal(int number) const;
  // The exit code, or 128 plus the signal; empty while it runs, unless `wait` is set.
  std::optional<int> ExitCode(bool wait = false) const;

 private:
  explicit Process(pid_t pid) : pid_(pid) {}

  const pid_t pid_;
};

// Runs `COMMAND -batch -`, ip or tc and its options, with these lines in a namespace and returns
// its output.
// `/proc/self/fd/3` names the namespace `other`.
absl::StatusOr<std::string> RunTool(std::vector<std::string> command, const std::string& lines,
                                    const NetworkNamespace& network,
                                    const NetworkNamespace* other = nullptr);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_PROCESS_H_
