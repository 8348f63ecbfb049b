#include "sim/script/syntax.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"

namespace konsul::script {
namespace {

constexpr char kBlocks[] = " define for repeat ", kDetails[] = " > < = == <> ~ !~ len range let ";
constexpr char kCommands[] =
    " as close dig disturb echo h2 heal isolate kill mock on open power-off ready receive received"
    " send set skip-day sleep start stop token var xds ";

bool IsAmong(absl::string_view words, absl::string_view word) {
  return absl::StrContains(words, absl::StrCat(" ", word, " "));
}

absl::Status Problem(const Line& line, absl::string_view text) {
  return absl::InvalidArgumentError(absl::StrCat("line ", line.number, " of the script: ", text));
}

std::vector<Line> LinesOf(absl::string_view text) {
  std::vector<Line> lines;
  size_t number = 0;
  for (absl::string_view line : absl::StrSplit(text, '\n')) {
    ++number;
    line = absl::StripAsciiWhitespace(line);
    if (line.empty() || line[0] == '#') continue;
    if (!lines.empty() && absl::ConsumePrefix(&line, "... ")) {
      absl::StrAppend(&lines.back().rest, " ", line);
    } else {
      lines.push_back({number, TakeWord(line), std::string(line)});
    }
  }
  return lines;
}

// The position of the parenthesis that closes the "$(" at the start, or the size.
size_t EndOfCall(absl::string_view text) {
  size_t at = 2;
  for (size_t open = 1; at < text.size(); ++at) {
    if (text[at] == '(') ++open;
    if (text[at] == ')' && --open == 0) break;
  }
  return at;
}

absl::StatusOr<Arguments> ExpandParts(absl::string_view text, bool split, size_t depth,
                                      Function function) {
  if (depth > kDepthMax) return absl::InvalidArgumentError("expansions are nested too deeply");
  Arguments parts(split && text.empty() ? 0 : 1);
  for (size_t bytes = 0; !text.empty();) {
    if (split && absl::ConsumePrefix(&text, " | ")) {
      parts.emplace_back();
    } else if (absl::StartsWith(text, "$(")) {
      const size_t end = EndOfCall(text);
      if (end == text.size()) return absl::InvalidArgumentError("$( has no closing parenthesis");
      absl::string_view call = text.substr(2, end - 2);
      text.remove_prefix(end + 1);
      const std::string name = TakeWord(call);
      KONSUL_ASSIGN_OR_RETURN(const Arguments given, ExpandParts(call, true, depth + 1, function));
      KONSUL_ASSIGN_OR_RETURN(const std::string value, function(name, given));
      bytes += value.size();
      if (bytes > kTextMax) return absl::InvalidArgumentError("the line expands to over 64 MiB");
      parts.back() += value;
    } else {
      parts.back() += text[0];
      text.remove_prefix(1);
    }
  }
  return parts;
}

}  // namespace

absl::StatusOr<Steps> Parse(absl::string_view text) {
  Steps open(1);  // the script, and the blocks that have not ended
  std::set<std::string> macros;
  const auto is_command = [](const std::string& w) { return IsMethod(w) || IsAmong(kCommands, w); };
  for (const Line& line : LinesOf(text)) {
    Steps& steps = open.back().block;
    if (IsAmong(kDetails, line.word)) {
      if (steps.empty() || IsAmong(kBlocks, steps.back().word))
        return Problem(line, absl::StrCat(line.word, " must follow a step"));
      if (line.word == ">" && !IsMethod(steps.back().word) &&
          !IsAmong(" h2 mock open ", steps.back().word))
        return Problem(line, "a header must follow a request, open or mock");
      steps.back().details.push_back(line);
    } else if (IsAmong(kBlocks, line.word)) {
      if (open.size() > kDepthMax) return Problem(line, "blocks are nested too deeply");
      if (line.word == "define" && (is_command(line.rest) || !macros.insert(line.rest).second))
        return Problem(line, "that name is taken");
      open.push_back({line, "", {}, {}});
    } else if (line.word == "end" && line.rest.empty() && open.size() > 1) {
      open[open.size() - 2].block.push_back(std::move(open.back()));
      open.pop_back();
    } else {
      Step& step = steps.emplace_back(Step{line, "", {}, {}});
      if (line.word == "within") {
        absl::string_view rest = line.rest;
        step.within = TakeWord(rest);
        step.word = TakeWord(rest);
        step.rest = std::string(rest);
      }
      if (!is_command(step.word) && !macros.contains(step.word)) {
        return Problem(line, absl::StrCat("\"", step.word, "\" is no HTTP method, defined name or ",
                                          "command; see docs/reference/script.md"));
      }
    }
  }
  if (open.size() > 1) return Problem(open.back(), "this block has no end");
  if (open[0].block.empty()) return absl::InvalidArgumentError("the script has no steps");
  return std::move(open[0].block);
}

bool IsMethod(absl::string_view word) {
  return IsAmong(" GET PUT POST DELETE HEAD OPTIONS PATCH ", word);
}

std::string TakeWord(absl::string_view& text) {
  std::string word(text.substr(0, text.find(' ')));
  text.remove_prefix(std::min(text.size(), word.size() + 1));
  return word;
}

absl::StatusOr<std::string> Expand(absl::string_view text, Function function) {
  KONSUL_ASSIGN_OR_RETURN(Arguments parts, ExpandParts(text, false, 0, function));
  return std::move(parts[0]);
}

absl::StatusOr<Arguments> ExpandList(absl::string_view text, Function function) {
  return ExpandParts(text, true, 0, function);
}

}  // namespace konsul::script
