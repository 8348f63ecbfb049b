#include "cmd/konsulctl/input.h"

#include <algorithm>
#include <boost/json/parser.hpp>
#include <boost/locale/encoding_utf.hpp>
#include <filesystem>
#include <iostream>
#include <iterator>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cmd/flags/read_file.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

bool IsFile(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

}  // namespace

absl::StatusOr<std::string> ReadBytes(const std::string& path) {
  constexpr size_t kBytesMax = 2047 << 20;  // `kv import` takes a whole store
  if (path == "-") return std::string(std::istreambuf_iterator<char>(std::cin), {});
  absl::StatusOr<std::string> content = flags::ReadFile(path, kBytesMax);
  if (content.ok()) return content;
  return absl::NotFoundError(
      absl::StrCat("Error! Cannot read the file ",
                   absl::StrReplaceAll(content.status().message(), {{" cannot be read", ""}})));
}

absl::StatusOr<std::string> ReadBinaryValue(const std::string& argument) {
  if (argument == "-") return ReadBytes(argument);
  if (!absl::StartsWith(argument, "@")) return argument;
  return ReadBytes(argument.substr(1));
}

std::string DecodeText(std::string bytes) {
  if (const size_t big = bytes.starts_with("\xFE\xFF"); big || bytes.starts_with("\xFF\xFE")) {
    std::u16string units;
    for (size_t i = 0; i + 1 < bytes.size(); i += 2)
      units += static_cast<char16_t>((bytes[i + big] & 255) | (bytes[i + 1 - big] & 255) << 8);
    bytes = boost::locale::conv::utf_to_utf<char>(units);
  }
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  if (bytes.starts_with(kMark)) bytes.erase(0, kMark.size());
  return bytes;
}

absl::StatusOr<std::string> ReadFile(const std::string& path) {
  const bool has_at = path.starts_with('@') && !IsFile(path);
  KONSUL_ASSIGN_OR_RETURN(std::string bytes, ReadBytes(has_at ? path.substr(1) : path));
  return DecodeText(std::move(bytes));
}

absl::StatusOr<std::string> ReadValue(const std::string& argument) {
  if (argument != "-" && !argument.starts_with('@') && IsFile(argument)) {
    return absl::InvalidArgumentError(
        absl::StrCat(argument, " is a file; write @", argument, " to use its content"));
  }
  KONSUL_ASSIGN_OR_RETURN(std::string bytes, ReadBinaryValue(argument));
  return DecodeText(std::move(bytes));
}

absl::StatusOr<boost::json::value> ParseJsonFile(const std::string& text) {
  boost::json::parser parser;
  boost::system::error_code error;
  const size_t end = parser.write(text, error);
  if (!error) return parser.release();
  const auto line = 1 + std::ranges::count(text.substr(0, end), '\n');
  return absl::DataLossError(absl::StrCat("line ", line, ": JSON ", error.message()));
}

std::string TrimSecret(absl::string_view text) {
  return std::string(absl::StripAsciiWhitespace(DecodeText(std::string(text))));
}

}  // namespace konsul::ctl
