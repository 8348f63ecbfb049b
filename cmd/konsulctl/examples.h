// An example for each command, shown in its help and in the manual page. Pure.
#ifndef KONSUL_CMD_KONSULCTL_EXAMPLES_H_
#define KONSUL_CMD_KONSULCTL_EXAMPLES_H_

#include "absl/strings/string_view.h"

namespace konsul::ctl {

// The arguments of konsulctl, beginning with the command's `words`. Empty for an unknown command.
absl::string_view ExampleOf(absl::string_view words);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_EXAMPLES_H_
