// The way back from a tree to text.
#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "chaos/injection.h"
#include "chaos/yaml.h"

namespace konsul::chaos {
namespace {

constexpr size_t kWidth = 100;

using Kind = YamlNode::Kind;

bool IsPlain(const std::string& text) {
  // What YAML takes for a value of another type.
  for (const absl::string_view word :
       {"true", "false", "null", "yes", "no", "on", "off", "n", "y"}) {
    if (absl::EqualsIgnoreCase(text, word)) return false;
  }
  // "200ms" is a text, "200" is none.
  const auto letter = [](char c) { return absl::ascii_isalpha(static_cast<unsigned char>(c)); };
  return !text.empty() && text.front() != '>' && (letter(text.front()) || letter(text.back())) &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return absl::ascii_isalnum(static_cast<unsigned char>(c)) ||
                  absl::StrContains("-_./>", absl::string_view(&c, 1));
         });
}

std::string WordText(const std::string& text) { return IsPlain(text) ? text : JsonString(text); }

}  // namespace

std::string OnOneLine(const YamlNode& node) {
  switch (node.kind) {
    case Kind::kNull:
      return "";
    case Kind::kScalar:
      return node.quoted ? JsonString(node.text) : node.text;
    case Kind::kList:
      return absl::StrCat("[",
                          absl::StrJoin(node.items, ", ",
                                        [](std::string* out, const YamlNode& item) {
                                          out->append(OnOneLine(item));
                                        }),
                          "]");
    case Kind::kMap:
      break;
  }
  return absl::StrCat("{",
                      absl::StrJoin(node.entries, ", ",
                                    [](std::string* out, const YamlEntry& entry) {
                                      absl::StrAppend(out, WordText(entry.key), ": ",
                                                      OnOneLine(entry.value));
                                    }),
                      "}");
}

namespace {

// A literal block ends with exactly one newline and has no escapes.
bool IsLiteral(absl::string_view text) {
  return text.size() > 1 && absl::EndsWith(text, "\n") && !absl::EndsWith(text, "\n\n") &&
         std::ranges::all_of(text, [](unsigned char c) { return c >= ' ' || c == '\n'; });
}

// A text of several lines, as it is.
void Literal(const std::string& head, absl::string_view text, const std::string& margin,
             std::string& out) {
  // The indentation is said, since a text may begin with a space.
  absl::StrAppend(&out, head, "|2\n");
  for (const absl::string_view line : absl::StrSplit(absl::StripSuffix(text, "\n"), '\n')) {
    absl::StrAppend(&out, line.empty() ? "" : margin + "  ", line, "\n");
  }
}

// Each item or entry on lines of its own.
void Block(const YamlNode& node, size_t indent, std::string& out) {
  const std::string margin(indent, ' ');
  const auto add = [&](const std::string& head, const YamlNode& value) {
    if (IsLiteral(value.text)) {
      Literal(head, value.text, margin, out);
      return true;
    }
    const std::string flow = OnOneLine(value);
    const bool small = value.items.empty() && value.entries.empty();
    const bool fits = small || head.size() + flow.size() <= kWidth;
    if (fits) absl::StrAppend(&out, head, flow, "\n");
    return fits;
  };
  for (const YamlEntry& entry : node.entries) {
    const std::string key = absl::StrCat(margin, WordText(entry.key), ":");
    if (add(key + " ", entry.value)) continue;
    absl::StrAppend(&out, key, "\n");
    Block(entry.value, indent + 2, out);
  }
  for (const YamlNode& item : node.items) {
    if (add(margin + "- ", item)) continue;
    const size_t begin = out.size();
    Block(item, indent + 2, out);
    out[begin + indent] = '-';
  }
}

}  // namespace

YamlNode YamlNode::Of(std::string text, bool quoted) {
  YamlNode node;
  node.kind = Kind::kScalar;
  node.text = std::move(text);
  node.quoted = quoted;
  return node;
}

YamlNode YamlNode::Word(const std::string& text) { return Of(text, !IsPlain(text)); }

YamlNode YamlNode::Map() {
  YamlNode node;
  node.kind = Kind::kMap;
  return node;
}

YamlNode YamlNode::List() {
  YamlNode node;
  node.kind = Kind::kList;
  return node;
}

YamlNode& YamlNode::Add(std::string key, YamlNode value) {
  entries.push_back({std::move(key), 0, 0, std::move(value)});
  return *this;
}

std::string FormatYaml(const YamlNode& map) {
  std::string out;
  Block(map, 0, out);
  return out;
}

}  // namespace konsul::chaos
