#include "cmd/flags/read_file.h"

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"

namespace konsul::flags {

absl::StatusOr<std::string> ReadFile(const std::string& path, size_t bytes_max) {
  const auto unreadable = [&] {
    return absl::InvalidArgumentError(
        absl::StrCat(path, " cannot be read: ", std::strerror(errno)));
  };
  std::FILE* const file = std::fopen(path.c_str(), "re");
  if (file == nullptr) return unreadable();
  const absl::Cleanup close = [&] { std::fclose(file); };
  std::string text;
  std::array<char, 16 << 10> buffer;
  while (std::feof(file) == 0) {
    text.append(buffer.data(), std::fread(buffer.data(), 1, buffer.size(), file));
    if (std::ferror(file) != 0) return unreadable();
    if (text.size() > bytes_max) {
      return absl::InvalidArgumentError(absl::StrCat(path, " has more than ", bytes_max, " bytes"));
    }
  }
  return text;
}

}  // namespace konsul::flags
