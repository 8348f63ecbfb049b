#include "core/acl/policy/glob.h"

#include <array>
#include <bitset>

#include "absl/strings/str_split.h"

namespace konsul::policy {

GlobMatch MatchGlob(absl::string_view pattern, absl::string_view text) {
  // Bit i: the text so far can be matched by the first i bytes of the pattern.
  using States = std::bitset<kGlobBytesMax + 1>;
  std::array<States, 256> literals;  // by byte: where the pattern has it
  States stars, double_stars;
  for (size_t i = 0; i < pattern.size(); ++i) {
    (pattern[i] == '*' ? stars : literals[static_cast<unsigned char>(pattern[i])]).set(i);
    double_stars[i] = pattern.substr(i, 2) == "**";
  }
  const auto skip_stars = [&](States states) {
    for (States added = states; added.any(); states |= added)
      added = ((added & stars) << 1) & ~states;
    return states;
  };
  States states = skip_stars(1);
  for (size_t at = 0; at < text.size() && states.any(); ++at) {
    const States advanced = (states & literals[static_cast<unsigned char>(text[at])]) << 1;
    states = skip_stars(advanced | (states & (text[at] == '/' ? double_stars : stars)));
  }
  const bool open_end = pattern.size() >= 2 && pattern.substr(pattern.size() - 2) == "**";
  return {.whole = states[pattern.size()],
          .some_below = states.any(),
          .all_below = open_end && states[pattern.size() - 2]};
}

bool HasLiteralsOf(absl::string_view pattern, absl::string_view text) {
  for (const absl::string_view literal : absl::StrSplit(pattern, '*', absl::SkipEmpty())) {
    const size_t found = text.find(literal);
    if (found == text.npos) return false;
    text.remove_prefix(found + literal.size());
  }
  return true;
}

BytePairs BytePairsOf(absl::string_view text) {
  BytePairs pairs;
  for (size_t i = 1; i < text.size(); ++i) {
    const size_t first = static_cast<unsigned char>(text[i - 1]);
    const size_t second = static_cast<unsigned char>(text[i]);
    if (first != '*' && second != '*') pairs.set((first * 31 + second) % pairs.size());
  }
  return pairs;
}

}  // namespace konsul::policy
