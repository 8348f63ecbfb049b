// Output for terminals. Control characters in users' text are escaped.
#ifndef KONSUL_CMD_KONSUL_CHAOS_TEXT_H_
#define KONSUL_CMD_KONSUL_CHAOS_TEXT_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "cmd/konsul-chaos/store.h"

namespace konsul::chaos::cli {

// On standard output, flushed.
void Print(absl::string_view text);
// On standard error, with a newline.
void Note(absl::string_view line);

// Results of one experiment side by side, then their reasons and report paths. Not empty.
std::string Comparison(const std::vector<Stored>& results);

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_TEXT_H_
