// What Linux tells of the machine that the agent runs on.
#ifndef KONSUL_CMD_AGENT_MACHINE_H_
#define KONSUL_CMD_AGENT_MACHINE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "core/api/agent_process.h"

namespace konsul::agent {

// For /v1/agent/host. Reads ROOT/proc, ROOT/etc and what statvfs says of `disk_path`; ROOT is ""
// but in tests. Blocks for as long as the disk takes to answer. `collected` is left to the caller.
api::HostInfo ReadMachine(const std::string& root, const std::string& disk_path);

// This process. Reads ROOT/proc; nothing when something is missing there.
std::optional<api::ProcessUse> ReadProcess(const std::string& root);
// Only its resident memory, without the cost of counting descriptors.
std::optional<uint64_t> ReadResidentBytes(const std::string& root);

// How many bytes of memory this process may use: what the machine has, or less where a control
// group (cgroups(7), version 1 or 2) has a limit, as in a container. 0 when the kernel does not
// say.
uint64_t MemoryLimit(const std::string& root);

// The default of -io-threads. A control group's CPU quota counts: once the threads have used it up,
// the kernel stops the event loop too, for about as long as an election timeout.
size_t IoThreadsFor(const std::string& root, size_t cores);
// The same for this process, as of the first call.
size_t DefaultIoThreads();

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_MACHINE_H_
