// What to tell people whose service the agent that was asked does not have.
#ifndef KONSUL_CMD_KONSULCTL_NO_SUCH_SERVICE_H_
#define KONSUL_CMD_KONSULCTL_NO_SUCH_SERVICE_H_

#include <string>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

// "Error! ...", with the nodes that have one of this id or name. Suspends, to ask the catalog; what
// that does not tell is left out.
std::string NoSuchService(Api& api, const std::string& id);

// ", did you mean web?" if the catalog has a similar service, or else ".". Suspends.
std::string SuggestService(Api& api, const std::string& name);

// Adds a warning for each service, namespace or datacenter that a flag names exactly, and that does
// not exist. It may be created later, so this is no error. Suspends.
void WarnOfUnknownNames(Api& api, const flags::Parsed& parsed, Outcome& outcome,
                        const std::string& service_flag = "service");

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_NO_SUCH_SERVICE_H_
