// Regular expressions of ECMAScript, which JSON Schema specifies, in the syntax of RE2. Pure.
#ifndef KONSUL_CORE_JSONSCHEMA_PATTERN_H_
#define KONSUL_CORE_JSONSCHEMA_PATTERN_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::jsonschema {

struct PatternPart {
  std::string expression;
  bool matches = true;  // false: the text must not match
};

// A text matches the pattern if it satisfies all parts. Each lookahead directly after a leading ^
// becomes a part of its own. Whatever else RE2 lacks is left for RE2 to refuse.
std::vector<PatternPart> TranslatePattern(absl::string_view pattern);

}  // namespace konsul::jsonschema

#endif  // KONSUL_CORE_JSONSCHEMA_PATTERN_H_
