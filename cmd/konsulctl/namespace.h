// What the `namespace` commands share. Functions that take an Api suspend and return errors that
// are ready to print; InvalidArgument means wrong usage.
#ifndef KONSUL_CMD_KONSULCTL_NAMESPACE_H_
#define KONSUL_CMD_KONSULCTL_NAMESPACE_H_

#include <boost/json/object.hpp>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

std::vector<Command> NamespaceCommands();
Command NamespaceOnboard();

// The argument or -name, in lower case.
absl::StatusOr<std::string> NamespaceName(const flags::Parsed& parsed);
std::string NamespacePath(const std::string& name);

// `own`, followed by the flags that set the members of a namespace.
std::vector<flags::Flag> NamespaceFlags(std::vector<flags::Flag> own);
absl::StatusOr<boost::json::object> ApplyNamespaceFlags(const flags::Parsed& parsed,
                                                        boost::json::object space);
// Returns the namespace as it is stored.
absl::StatusOr<boost::json::object> PutNamespace(Api& api, const boost::json::object& space,
                                                 bool create);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_NAMESPACE_H_
