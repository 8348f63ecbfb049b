// The subcommands of konsul-chaos; cmd/konsulctl/chaos.cc has their flags. Each blocks and returns
// the exit code. An error is for the user, and becomes the exit code of Verdict::kError.
#ifndef KONSUL_CMD_KONSUL_CHAOS_COMMANDS_H_
#define KONSUL_CMD_KONSUL_CHAOS_COMMANDS_H_

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"

namespace konsul::chaos::cli {

inline constexpr int kExitError = 2;

absl::StatusOr<int> ListCommand(const flags::Parsed& parsed);
absl::StatusOr<int> ValidateCommand(const flags::Parsed& parsed);
absl::StatusOr<int> PlanCommand(const flags::Parsed& parsed);
absl::StatusOr<int> RunCommand(const flags::Parsed& parsed);
absl::StatusOr<int> ScheduleCommand(const flags::Parsed& parsed);
absl::StatusOr<int> ReportCommand(const flags::Parsed& parsed);
absl::StatusOr<int> RecoverCommand(const flags::Parsed& parsed);

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_COMMANDS_H_
