// Writes JSON as YAML.
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/apply/source.h"
#include "core/base/escape.h"
#include "re2/re2.h"

namespace konsul::ctl::apply {
namespace {

// Quotes whatever any version of YAML might take for something else.
std::string Scalar(const std::string& text) {
  static const RE2 kPlain("[A-Za-z_/][\\w./-]*"), kWord("(?i)y|n|yes|no|on|off|true|false|null");
  return RE2::FullMatch(text, kPlain) && !RE2::FullMatch(text, kWord)
             ? text
             : EscapeControls(JsonString(text));
}

// Appends what follows "key:" or "-".
void Emit(const json::value& value, const std::string& indent, bool in_list, std::string& out) {
  if (value.is_object() && !value.get_object().empty()) {
    std::string lead = in_list ? " " : "\n" + indent;
    for (const auto& member : value.get_object()) {
      const std::string key = Scalar(std::string(member.key()));
      // YAML limits a key without "?" to 1,024 characters.
      absl::StrAppend(&out, std::exchange(lead, indent),
                      key.size() > 1000 ? absl::StrCat("? ", key, "\n", indent) : key, ":");
      Emit(member.value(), indent + "  ", false, out);
    }
  } else if (value.is_array() && !value.get_array().empty()) {
    out += "\n";
    for (const json::value& each : value.get_array()) {
      absl::StrAppend(&out, indent, "-");
      Emit(each, indent + "  ", true, out);
    }
  } else if (const std::string text = TextOf(value); !value.is_string()) {
    absl::StrAppend(&out, " ", text, "\n");
  } else if (absl::StrContains(text, '\n') && IsPrintable(text) && !absl::ascii_isspace(text[0]) &&
             !text.ends_with("\n\n") && !absl::StrContains(text, "\n\t")) {
    out += text.ends_with('\n') ? " |\n" : " |-\n";
    for (const absl::string_view line : absl::StrSplit(absl::StripSuffix(text, "\n"), '\n')) {
      absl::StrAppend(&out, line.empty() ? "" : indent, line, "\n");
    }
  } else {
    absl::StrAppend(&out, " ", Scalar(text), "\n");
  }
}

}  // namespace

std::string Yaml(const json::object& document) {
  std::string out = "---";
  Emit(document, "", false, out);
  return out;
}

}  // namespace konsul::ctl::apply
