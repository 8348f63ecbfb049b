#include "core/template/regex.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"

namespace konsul::templates {
namespace {

// What is larger takes long to be made.
constexpr int64_t kMemoryMax = 1 << 20;

re2::RE2::Options Quiet() {
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(kMemoryMax);
  return options;
}

bool IsInName(char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '_'; }

// Go also takes (?<name>...), which RE2 does only from 2023 on.
std::string Pattern(std::string pattern) {
  for (size_t i = 0; i < pattern.size(); i += pattern[i] == '\\' ? 2 : 1) {
    if (pattern.compare(i, 3, "(?<") == 0 && IsInName(pattern[i + 3])) pattern.insert(i + 2, "P");
  }
  return pattern;
}

// Appends the replacement for one match. Groups that are not there are empty, as in Go.
void Expand(absl::string_view replacement, const re2::RE2& regex,
            const std::vector<re2::StringPiece>& match, std::string& out) {
  while (!replacement.empty() && out.size() <= kLengthMax) {
    const char c = replacement[0];
    replacement.remove_prefix(1);
    if (c != '$') out += c;
    if (c != '$') continue;
    const bool braces = !replacement.empty() && replacement[0] == '{';
    size_t size = braces ? 1 : 0;
    while (size < replacement.size() && IsInName(replacement[size])) ++size;
    const absl::string_view name = replacement.substr(braces ? 1 : 0, size - (braces ? 1 : 0));
    if (name.empty() || (braces && (size == replacement.size() || replacement[size] != '}'))) {
      out += '$';
      if (!replacement.empty() && replacement[0] == '$') replacement.remove_prefix(1);
      continue;
    }
    replacement.remove_prefix(size + (braces ? 1 : 0));
    int group = -1;
    const auto& groups = regex.NamedCapturingGroups();
    if (const auto found = groups.find(std::string(name)); found != groups.end()) {
      group = found->second;
    } else if (!absl::SimpleAtoi(name, &group)) {
      group = -1;
    }
    if (group >= 0 && group <= regex.NumberOfCapturingGroups())
      out.append(match[group].begin(), match[group].end());
  }
}

}  // namespace

Value RegexMatch(Arguments& arguments) {
  const re2::RE2 regex(Pattern(arguments.Text(0)), Quiet());
  if (!regex.ok()) return arguments.Fail(regex.error());
  return Value(re2::RE2::PartialMatch(arguments.Text(1), regex));
}

Value RegexReplaceAll(Arguments& arguments) {
  const re2::RE2 regex(Pattern(arguments.Text(0)), Quiet());
  if (!regex.ok()) return arguments.Fail(regex.error());
  const std::string& replacement = arguments.Text(1);
  const std::string& text = arguments.Text(2);
  std::vector<re2::StringPiece> match(1 + regex.NumberOfCapturingGroups());
  std::string out;
  size_t copied = 0;
  for (size_t at = 0;
       at <= text.size() && regex.Match(text, at, text.size(), re2::RE2::UNANCHORED, match.data(),
                                        static_cast<int>(match.size()));) {
    const size_t begin = match[0].data() - text.data(), end = begin + match[0].size();
    out.append(text, copied, begin - copied);
    // An empty match right after another does not count.
    if (end > copied || begin == 0) Expand(replacement, regex, match, out);
    if (out.size() > kLengthMax) return arguments.Fail("the result is too long");
    copied = end;
    at = std::max(end,
                  at + (at < text.size() ? FirstRune(absl::string_view(text).substr(at)).size : 1));
  }
  return Value(out.append(text, copied));
}

}  // namespace konsul::templates
