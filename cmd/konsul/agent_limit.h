// How many client agents this machine lets a server accept. Reads /proc; never suspends.
#ifndef KONSUL_CMD_KONSUL_AGENT_LIMIT_H_
#define KONSUL_CMD_KONSUL_AGENT_LIMIT_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <fstream>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/descriptors.h"
#include "core/fiber/guard_pages.h"

namespace konsul::agent {

// `wanted` is -max-agents. FailedPrecondition names the system limit to raise.
inline absl::StatusOr<size_t> AgentLimit(size_t wanted, uint64_t descriptors) {
  constexpr size_t kClientsMin = 256;
  size_t mappings = 65'530;  // Linux's default
  std::ifstream("/proc/sys/vm/max_map_count") >> mappings;
  // An agent has up to two fibers, and a third of the mappings is left for others. Neighbouring
  // stacks with light guard pages share a mapping, so at worst every other one needs its own.
  const size_t each = fiber::HasLightGuardPages() ? 2 : 6;
  if (wanted == 0) return std::min(node::ShareOut(descriptors, 0).agents, mappings / each);
  if (wanted + kClientsMin > node::SharedDescriptors(descriptors)) {
    return absl::FailedPreconditionError(absl::StrCat(
        "-max-agents=", wanted, " needs ", wanted + kClientsMin + node::kDescriptorsReserved,
        " file descriptors, but the limit is ", descriptors,
        ": raise LimitNOFILE or `ulimit -Hn`"));
  }
  if (wanted * each <= mappings) return wanted;
  return absl::FailedPreconditionError(absl::StrCat(
      "-max-agents=", wanted,
      " needs more memory mappings: run `sysctl vm.max_map_count=", wanted * each, "`"));
}

}  // namespace konsul::agent

#endif  // KONSUL_CMD_KONSUL_AGENT_LIMIT_H_
