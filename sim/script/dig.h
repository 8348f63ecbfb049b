// The DNS client of scripts. Functions with a deadline or an environment suspend.
#ifndef KONSUL_SIM_SCRIPT_DIG_H_
#define KONSUL_SIM_SCRIPT_DIG_H_

#include <string>

#include "core/env/env.h"
#include "sim/script/result.h"

namespace konsul::script {

// The step `dig`. InvalidArgument if the operands are wrong; other errors are the network's.
absl::StatusOr<Result> Dig(const env::Env& env, const env::Endpoint& server,
                           absl::string_view operands);

// A message on TCP, where its length precedes it.
std::string Framed(const std::string& message);
absl::StatusOr<std::string> ReadFramed(env::Stream& stream, Instant deadline);

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_DIG_H_
