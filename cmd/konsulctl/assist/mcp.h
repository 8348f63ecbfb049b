// The messages of the Model Context Protocol (https://modelcontextprotocol.io/specification).
#ifndef KONSUL_CMD_KONSULCTL_ASSIST_MCP_H_
#define KONSUL_CMD_KONSULCTL_ASSIST_MCP_H_

#include <string>

#include "cmd/konsulctl/assist/tools.h"

namespace konsul::ctl {

// The response to one line, or null if it needs none. Errors are responses. Suspends as `tools`
// does.
boost::json::value RespondToMcp(Toolbox& tools, const std::string& line);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ASSIST_MCP_H_
