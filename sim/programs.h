// Programs for machines that have none: what they do is in their arguments.
#ifndef KONSUL_SIM_PROGRAMS_H_
#define KONSUL_SIM_PROGRAMS_H_

#include <algorithm>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/env/clock.h"
#include "core/env/programs.h"
#include "core/fiber/scheduler.h"

namespace konsul::sim {

// "sleep 3 exit 1" takes three seconds and ends with the code 1. Both outlive it.
class Programs final : public env::Programs {
 public:
  Programs(const env::Clock& clock, fiber::Scheduler& scheduler)
      : clock_(clock), scheduler_(scheduler) {}

  absl::StatusOr<env::ProgramEnd> Run(const std::vector<std::string>& words, size_t,
                                      Instant deadline, const env::ProgramOptions&) override {
    int seconds = 0, code = 0;
    if (words.size() != 4 || !absl::SimpleAtoi(words[1], &seconds) ||
        !absl::SimpleAtoi(words[3], &code)) {
      return absl::NotFoundError(absl::StrCat("cannot run ", words.empty() ? "" : words[0]));
    }
    const Instant end = clock_.Now() + std::chrono::seconds(seconds);
    KONSUL_RETURN_IF_ERROR(scheduler_.SleepUntil(std::min(end, deadline)));
    if (end > deadline) return absl::DeadlineExceededError("not done in time");
    return env::ProgramEnd{code, absl::StrCat("exit ", code)};
  }

 private:
  const env::Clock& clock_;
  fiber::Scheduler& scheduler_;
};

}  // namespace konsul::sim

#endif  // KONSUL_SIM_PROGRAMS_H_
