// The functions of $(NAME A | B): encodings, arithmetic, times, JWTs and certificates.
// Borrows the clock. Nothing suspends.
#ifndef KONSUL_SIM_SCRIPT_FUNCTIONS_H_
#define KONSUL_SIM_SCRIPT_FUNCTIONS_H_

#include <string>

#include "core/env/clock.h"
#include "core/env/random.h"
#include "sim/pki.h"
#include "sim/script/signer.h"
#include "sim/script/syntax.h"

namespace konsul::script {

absl::StatusOr<Duration> ReadDuration(absl::string_view text);
absl::StatusOr<int64_t> ReadNumber(absl::string_view text, int64_t low, int64_t high);

class Functions {
 public:
  Functions(const env::Clock& clock, env::Random random) : clock_(clock), random_(random) {}

  // InvalidArgument if the name or the arguments are wrong.
  absl::StatusOr<std::string> Call(const std::string& name, const Arguments& a);

 private:
  absl::StatusOr<WallTime> After(absl::string_view offset) const;
  absl::StatusOr<std::string> Certificate(const Arguments& a, bool authority);

  const env::Clock& clock_;
  env::Random random_;
  Signer signer_{random_, false};
  sim::Pki pki_{"script"};
};

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_FUNCTIONS_H_
