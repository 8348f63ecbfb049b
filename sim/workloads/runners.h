// What the simulated and the real runner do alike with a Context.
#ifndef KONSUL_SIM_WORKLOADS_RUNNERS_H_
#define KONSUL_SIM_WORKLOADS_RUNNERS_H_

#include <vector>

#include "absl/functional/function_ref.h"
#include "sim/workloads/context.h"

namespace konsul::workloads {

// Runs `count` fibers and suspends until they have ended. If the caller is cancelled, so are they.
void RunTogether(const env::Env& env, const char* name, size_t count,
                 absl::FunctionRef<void(size_t)> body);

// The process of a client machine of the topology: runs the workloads' programs, each on a fiber,
// and suspends until they have ended. `machine` is its position in the datacenter.
void RunClientPrograms(const Context& context, const env::Env& env, size_t datacenter,
                       size_t machine);

// The server machines of the first datacenter.
std::vector<Machine> ServerMachines(const Context& context);

// Both histories of the context, in the order of invocation.
checkers::History AllOperations(const Context& context);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_RUNNERS_H_
