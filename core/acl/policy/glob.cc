#include "core/acl/policy/glob.h"

#include <bitset>

namespace konsul::policy {

GlobMatch MatchGlob(absl::string_view pattern, absl::string_view text) {
  // Bit i: the text so far can be matched by the first i bytes of the pattern.
  using States = std::bitset<kGlobBytesMax + 1>;
  const auto skip_stars = [&](States states) {
    for (size_t i = 0; i < pattern.size(); ++i) {
      if (states[i] && pattern[i] == '*') states.set(i + 1);
    }
    return states;
  };
  States states = skip_stars(1);
  for (size_t at = 0; at < text.size() && states.any(); ++at) {
    States next;
    for (size_t i = 0; i < pattern.size(); ++i) {
      if (!states[i]) continue;
      if (pattern[i] != '*') {
        if (pattern[i] == text[at]) next.set(i + 1);
      } else if (text[at] != '/' || pattern.substr(i, 2) == "**") {
        next.set(i);
      }
    }
    states = skip_stars(next);
  }
  const bool open_end = pattern.size() >= 2 && pattern.substr(pattern.size() - 2) == "**";
  return {.whole = states[pattern.size()],
          .some_below = states.any(),
          .all_below = open_end && states[pattern.size() - 2]};
}

}  // namespace konsul::policy
