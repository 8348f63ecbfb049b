// The node options that a script can set. Nothing suspends.
#ifndef KONSUL_SIM_SCRIPT_SETTINGS_H_
#define KONSUL_SIM_SCRIPT_SETTINGS_H_

#include "absl/status/status.h"
#include "absl/strings/string_view.h"

namespace konsul::node {
struct Options;
}

namespace konsul::script {

// The operands are a key and its value. InvalidArgument if one is wrong.
absl::Status Set(node::Options& options, absl::string_view operands);

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_SETTINGS_H_
