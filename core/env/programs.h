// Other programs of the machine that a node runs to their end, as checks of services are.
#ifndef KONSUL_CORE_ENV_PROGRAMS_H_
#define KONSUL_CORE_ENV_PROGRAMS_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"

namespace konsul::env {

struct ProgramEnd {
  int code = 0;        // its exit code, or 128 and the number of the signal that ended it
  std::string output;  // what it has written to its standard output and error, from the beginning
};

struct ProgramOptions {
  std::string input;                   // its standard input
  std::vector<std::string> variables;  // "NAME=value", in addition to the agent's environment
  // For watch handlers: output beyond kWrittenMax is discarded, and the daemons that it has started
  // keep running after it exits.
  bool unrestricted = false;
};

// Outlives those who run programs.
class Programs {
 public:
  // Who writes more is ended: reading it would keep the node from its work.
  static constexpr size_t kWrittenMax = 1 << 20;

  virtual ~Programs() = default;

  // Runs a program, looked for in PATH, with its arguments. Suspends until it has
  // ended. Nothing that it has started goes on when this returns, be it an error: NotFound and
  // others name a program that cannot be run, ResourceExhausted is one that has written more than
  // kWrittenMax; DeadlineExceeded, Cancelled. Of the output `output_max` bytes are kept.
  virtual absl::StatusOr<ProgramEnd> Run(const std::vector<std::string>& words, size_t output_max,
                                         Instant deadline, const ProgramOptions& options = {}) = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_PROGRAMS_H_
