// konsulctl segment: network segments (docs/guides/segments.md).
#ifndef KONSUL_CMD_KONSULCTL_SEGMENT_H_
#define KONSUL_CMD_KONSULCTL_SEGMENT_H_

#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> SegmentCommands();

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_SEGMENT_H_
