#include "net/http/lenient_head.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace konsul::http {

std::string NormalizeResponseHead(absl::string_view head) {
  const std::string unfolded = absl::StrReplaceAll(head, {{"\r", ""}, {"\n ", " "}, {"\n\t", " "}});
  const std::vector<absl::string_view> lines = absl::StrSplit(unfolded, '\n');
  const std::vector<absl::string_view> status = absl::StrSplit(lines[0], ' ', absl::SkipEmpty());
  if (status.size() < 2 || !absl::StartsWith(status[0], "HTTP/")) return std::string(head);
  std::string out = absl::StrCat("HTTP/1.1 ", status[1], " \r\n");
  std::string framing;
  const auto is_name = [](char c) { return absl::ascii_isalnum(c) || c == '-'; };
  for (size_t i = 1; i < lines.size(); ++i) {
    const absl::string_view line = lines[i];
    const absl::string_view name = line.substr(0, line.find(':'));
    if (name.empty() || name == line || !absl::c_all_of(name, is_name)) continue;
    if (absl::EqualsIgnoreCase(name, "Transfer-Encoding")) {
      const bool chunked = absl::EndsWithIgnoreCase(absl::StripAsciiWhitespace(line), "chunked");
      if (chunked && status[0] != "HTTP/1.0") framing = "Transfer-Encoding: chunked\r\n";
    } else if (absl::EqualsIgnoreCase(name, "Content-Length")) {
      const bool has_value = !absl::StripAsciiWhitespace(line.substr(name.size() + 1)).empty();
      if (framing.empty() && has_value) framing = absl::StrCat(line, "\r\n");
    } else if (!absl::EndsWithIgnoreCase(name, "Connection")) {
      absl::StrAppend(&out, line, "\r\n");
    }
  }
  return absl::StrCat(out, framing, "Connection: close\r\n\r\n");
}

}  // namespace konsul::http
