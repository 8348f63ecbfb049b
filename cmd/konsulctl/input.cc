#include "cmd/konsulctl/input.h"

#include <iostream>
#include <iterator>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "cmd/flags/read_file.h"

namespace konsul::ctl {

absl::StatusOr<std::string> ReadFile(const std::string& path) {
  constexpr size_t kBytesMax = 2047 << 20;  // `kv import` takes a whole store
  absl::StatusOr<std::string> content = flags::ReadFile(path, kBytesMax);
  if (content.ok()) return content;
  return absl::NotFoundError(
      absl::StrCat("Error! Cannot read the file ",
                   absl::StrReplaceAll(content.status().message(), {{" cannot be read", ""}})));
}

absl::StatusOr<std::string> ReadValue(const std::string& argument) {
  if (argument == "-") return std::string(std::istreambuf_iterator<char>(std::cin), {});
  if (!absl::StartsWith(argument, "@")) return argument;
  return ReadFile(argument.substr(1));
}

std::string TrimSecret(absl::string_view text) {
  return std::string(absl::StripAsciiWhitespace(absl::StripPrefix(text, "\xEF\xBB\xBF")));
}

}  // namespace konsul::ctl
