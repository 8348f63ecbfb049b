// The text of a script (docs/reference/script.md): steps, blocks and $(...) expansions.
// Nothing suspends. Errors are InvalidArgument; those of Parse name the line.
#ifndef KONSUL_SIM_SCRIPT_SYNTAX_H_
#define KONSUL_SIM_SCRIPT_SYNTAX_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::script {

inline constexpr size_t kDepthMax = 16;  // of blocks, calls and expansions
inline constexpr size_t kTextMax = 64 << 20;

struct Line {
  size_t number = 0;
  std::string word, rest;
};

struct Step : Line {
  std::string within;         // how long it is repeated until it passes; empty: it runs once
  std::vector<Line> details;  // headers, expectations and captures
  std::vector<Step> block;    // of `define`, `for` and `repeat`
};

using Steps = std::vector<Step>;
using Arguments = std::vector<std::string>;
using Function =
    absl::FunctionRef<absl::StatusOr<std::string>(const std::string& name, const Arguments&)>;

absl::StatusOr<Steps> Parse(absl::string_view text);
bool IsMethod(absl::string_view word);
// Removes the first word and one space.
std::string TakeWord(absl::string_view& text);
// Replaces each $(NAME A | B). The results are not expanded again.
absl::StatusOr<std::string> Expand(absl::string_view text, Function function);
// Splits at " | " and expands each part.
absl::StatusOr<Arguments> ExpandList(absl::string_view text, Function function);

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_SYNTAX_H_
