// Makes users' text safe to show in a terminal. Pure.
#ifndef KONSUL_CORE_BASE_ESCAPE_H_
#define KONSUL_CORE_BASE_ESCAPE_H_

#include <string>

#include "absl/strings/string_view.h"

namespace konsul {

// Writes C0 and C1 control characters, except those in `kept`, as JSON does: \u001b.
std::string EscapeControls(absl::string_view text, absl::string_view kept = "");

// One word for a shell, on one line.
std::string ShellWord(absl::string_view text);

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_ESCAPE_H_
