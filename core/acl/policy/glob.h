// Glob patterns: `*` matches any bytes but `/`, `**` any bytes at all. Pure.
#ifndef KONSUL_CORE_ACL_POLICY_GLOB_H_
#define KONSUL_CORE_ACL_POLICY_GLOB_H_

#include <bitset>
#include <cstddef>

#include "absl/strings/string_view.h"

namespace konsul::policy {

inline constexpr size_t kGlobBytesMax = 255;

struct GlobMatch {
  bool whole = false;       // the text itself matches
  bool some_below = false;  // it, or some text that starts with it
  bool all_below = false;   // every text that starts with it
};

// `pattern` has at most kGlobBytesMax bytes.
GlobMatch MatchGlob(absl::string_view pattern, absl::string_view text);
// Whether the text has the parts between the pattern's stars, in order. `whole` and `all_below`
// need that, and this is much faster to find out.
bool HasLiteralsOf(absl::string_view pattern, absl::string_view text);

// The pairs of adjacent bytes other than `*`, as a Bloom filter. A text can have the literals of a
// pattern only if it has all of its bits.
using BytePairs = std::bitset<256>;
BytePairs BytePairsOf(absl::string_view text);

}  // namespace konsul::policy

#endif  // KONSUL_CORE_ACL_POLICY_GLOB_H_
