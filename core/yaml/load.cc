#include "core/yaml/load.h"

#include <yaml-cpp/eventhandler.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <sstream>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace konsul::yaml {
namespace {

constexpr absl::string_view kNoBreakSpace = "\xc2\xa0";

// Explains an error by a character that an editor does not show, in its line or one before. Empty:
// there is none.
std::string InvisibleCause(absl::string_view text, YAML::Mark& where) {
  const std::vector<absl::string_view> lines = absl::StrSplit(text, '\n');
  for (int i = std::min(where.line + 1, static_cast<int>(lines.size()) - 1); i >= 0; --i) {
    const absl::string_view line = lines[i].substr(0, lines[i].find_first_of("#\"'"));
    const size_t tab = line.substr(0, line.find_first_not_of(" \t-")).find('\t');
    const size_t at = std::min(tab, line.find(kNoBreakSpace));
    if (at == line.npos) continue;
    where.line = i;
    where.column = static_cast<int>(at);
    return at == tab ? "a tab in the indentation; indent with spaces"
                     : "a non-breaking space (U+00A0); replace it with a plain space";
  }
  return "";
}

// yaml-cpp decodes \N and \_ to one byte instead of UTF-8.
std::string RepairEscapes(const std::string& text) {
  std::string out;
  int expected = 0;  // continuation bytes
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (expected == 0 && (byte == 0x85 || byte == 0xA0)) out += '\xC2';
    expected = byte >= 0xF0   ? 3
               : byte >= 0xE0 ? 2
               : byte >= 0xC0 ? 1
               : byte >= 0x80 ? std::max(expected - 1, 0)
                              : 0;
    out += c;
  }
  return out;
}

void ResolveTag(YAML::Node node, bool has_escapes) {
  absl::string_view tag = node.Tag();
  if (absl::ConsumePrefix(&tag, "tag:yaml.org,2002:")) {
    const bool typed =
        (tag == "int" || tag == "float" || tag == "bool") && CoreScalar(node.Scalar());
    if (typed || (tag == "map" && node.IsMap()) || (tag == "seq" && node.IsSequence())) {
      node.SetTag("?");
    } else if (tag == "str" && node.IsScalar()) {
      node.SetTag("!");
    }
  }
  if (has_escapes && node.IsScalar() && node.Tag() == "!") node = RepairEscapes(node.Scalar());
}

// Reports by exceptions, as yaml-cpp does. `path` holds the node's ancestors.
void Resolve(YAML::Node node, std::vector<YAML::Node>& path, size_t& budget, bool has_escapes) {
  ResolveTag(node, has_escapes);
  const auto fail = [](const YAML::Node& at, const std::string& why) {
    throw YAML::Exception(at.Mark(), why);
  };
  const std::string& text = node.Scalar();
  if (text.size() >= budget) fail(node, "the aliases expand to too much; use fewer");
  budget -= 1 + text.size();
  // Where a space would have been syntax.
  if (node.Tag() == "?" && (absl::StartsWith(absl::StripPrefix(text, "-"), kNoBreakSpace) ||
                            absl::StrContains(text, absl::StrCat(":", kNoBreakSpace)))) {
    fail(node, "a non-breaking space (U+00A0); replace it with a plain space");
  }
  if (!node.IsMap() && !node.IsSequence()) return;
  if (absl::c_linear_search(path, node)) fail(node, "nested too deeply: an alias refers to itself");
  if (path.size() == kDepthMax) fail(node, "nested too deeply");
  path.push_back(node);
  std::map<std::string, int> lines;
  for (const auto& item : node) {
    if (node.IsSequence()) {
      Resolve(item, path, budget, has_escapes);
      continue;
    }
    if (!item.first.IsScalar()) fail(item.first, "a key must be a plain name");
    Resolve(item.first, path, budget, has_escapes);
    const auto [first, is_new] = lines.emplace(item.first.Scalar(), item.first.Mark().line + 1);
    if (!is_new) {
      fail(item.first,
           absl::StrCat("\"", first->first, "\" stands here twice, first in line ", first->second));
    }
    Resolve(item.second, path, budget, has_escapes);
  }
  path.pop_back();
  if (!lines.contains("<<")) return;
  const YAML::Node merged = node["<<"];
  node.remove("<<");
  for (const YAML::Node& source : merged.IsSequence()
                                      ? std::vector<YAML::Node>(merged.begin(), merged.end())
                                      : std::vector{merged}) {
    if (!source.IsMap()) fail(source, "only maps can be merged with <<");
    for (const auto& item : source) {
      if (lines.emplace(item.first.Scalar(), 0).second) node.force_insert(item.first, item.second);
    }
  }
}

// At a stray comma yaml-cpp begins empty documents without end, and LoadAll exhausts the memory.
class ProgressCheck final : public YAML::EventHandler {
 public:
  using Mark = const YAML::Mark&;
  using Text = const std::string&;
  void OnDocumentStart(Mark mark) override {
    if (std::exchange(position_, mark.pos) == mark.pos)
      throw YAML::Exception(mark, "unexpected character");
  }
  void OnDocumentEnd() override {}
  void OnNull(Mark, YAML::anchor_t) override {}
  void OnAlias(Mark, YAML::anchor_t) override {}
  void OnScalar(Mark, Text, YAML::anchor_t, Text) override {}
  void OnSequenceStart(Mark, Text, YAML::anchor_t, YAML::EmitterStyle::value) override {}
  void OnSequenceEnd() override {}
  void OnMapStart(Mark, Text, YAML::anchor_t, YAML::EmitterStyle::value) override {}
  void OnMapEnd() override {}

 private:
  int position_ = -1;
};

void Scan(std::string text) {
  std::istringstream stream{std::move(text)};
  ProgressCheck progress;
  for (YAML::Parser parser(stream); parser.HandleNextDocument(progress);) {
  }
}

// yaml-cpp lets a quote that is never closed run to the end of the file, if that ends a line, so
// the keys that follow would vanish into one value. It does notice if a comment comes last.
bool EndsInsideQuotes(absl::string_view text) {
  std::string comment = "\n#";
  if (absl::StartsWith(text, "\xFF\xFE")) comment = {'\n', '\0', '#', '\0'};  // UTF-16
  if (absl::StartsWith(text, "\xFE\xFF")) comment = {'\0', '\n', '\0', '#'};
  try {
    Scan(absl::StrCat(text, comment));
    return false;
  } catch (const YAML::Exception& error) {
    return error.msg == YAML::ErrorMsg::EOF_IN_SCALAR;
  }
}

// The path of the last value below `node`, such as "a.b[1]". Sets `where` to its key.
std::string LastField(YAML::Node node, YAML::Mark& where) {
  std::string path;
  where = node.Mark();
  for (size_t depth = 0; depth < kDepthMax && node.size() > 0; ++depth) {
    const auto last = *std::next(node.begin(), static_cast<ptrdiff_t>(node.size() - 1));
    if (node.IsSequence()) {
      absl::StrAppend(&path, "[", node.size() - 1, "]");
      where = last.Mark();
      node.reset(last);
    } else {
      // Without a value, the key itself has the open quote.
      if (!last.second.IsNull())
        absl::StrAppend(&path, path.empty() ? "" : ".", last.first.Scalar());
      where = last.first.Mark();
      node.reset(last.second);
    }
  }
  return path;
}

}  // namespace

absl::StatusOr<std::vector<YAML::Node>> Load(absl::string_view text, YAML::Mark& where) {
  where = {};
  if (absl::StrContains(text, '\r') && !absl::StrContains(text, '\n')) {
    return absl::InvalidArgumentError(
        "lines end in CR (carriage return) alone; save the file with LF or CR LF line ends");
  }
  try {
    Scan(std::string(text));
    const std::vector<YAML::Node> all = YAML::LoadAll(std::string(text));
    if (!all.empty() && EndsInsideQuotes(text)) {
      const std::string field = LastField(all.back(), where);
      return absl::InvalidArgumentError(
          absl::StrCat(field, field.empty() ? "" : ": ", "the closing quote is missing"));
    }
    std::vector<YAML::Node> documents, path;
    size_t budget = 2 * text.size() + kExpansionMax;
    const bool has_escapes = absl::StrContains(text, "\\N") || absl::StrContains(text, "\\_");
    for (const YAML::Node& document : all) {
      Resolve(document, path, budget, has_escapes);
      if (!document.IsNull()) documents.push_back(document);
    }
    return documents;
  } catch (const YAML::Exception& error) {
    where = error.mark;
    std::string cause = InvisibleCause(text, where);
    if (cause.empty()) cause = error.msg;
    if (cause == YAML::ErrorMsg::MAP_VALUE) {
      cause = "unexpected colon; check the indentation, or quote a value that contains \": \"";
    }
    return absl::InvalidArgumentError(cause);
  }
}

std::optional<std::string> CoreScalar(absl::string_view text) {
  if (text == "true" || text == "True" || text == "TRUE") return "true";
  if (text == "false" || text == "False" || text == "FALSE") return "false";
  const int base = absl::ConsumePrefix(&text, "0x")   ? 16
                   : absl::ConsumePrefix(&text, "0o") ? 8
                                                      : 10;
  const bool negative = base == 10 && absl::ConsumePrefix(&text, "-");
  if (base == 10 && !negative) absl::ConsumePrefix(&text, "+");
  const char* const end = text.data() + text.size();
  const auto whole = [&](std::from_chars_result read) {
    return read.ec == std::errc() && read.ptr == end;
  };
  if (uint64_t number = 0; whole(std::from_chars(text.data(), end, number, base))) {
    return absl::StrCat(negative && number != 0 ? "-" : "", number);
  }
  double number = 0;
  if (base != 10 || text.empty() ||
      (!absl::ascii_isdigit(static_cast<unsigned char>(text[0])) && text[0] != '.') ||
      !whole(std::from_chars(text.data(), end, number))) {
    return std::nullopt;
  }
  char shortest[32];
  return std::string(shortest,
                     std::to_chars(shortest, std::end(shortest), negative ? -number : number).ptr);
}

}  // namespace konsul::yaml
