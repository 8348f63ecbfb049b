// What people hand to a command: a value, a file, or standard input. All functions block, and
// their errors name the file.
#ifndef KONSUL_CMD_KONSULCTL_INPUT_H_
#define KONSUL_CMD_KONSULCTL_INPUT_H_

#include <boost/json/value.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::ctl {

// The bytes of a file, or of standard input for "-". NotFound if it cannot be read.
absl::StatusOr<std::string> ReadBytes(const std::string& path);
// The bytes of "@FILE", of standard input for "-", else the argument itself.
absl::StatusOr<std::string> ReadBinaryValue(const std::string& argument);

// Converts UTF-16 with a byte order mark to UTF-8, and removes the mark from both.
std::string DecodeText(std::string bytes);
// As ReadBytes with DecodeText. `path` may also be written "@FILE".
absl::StatusOr<std::string> ReadFile(const std::string& path);
// As ReadBinaryValue with DecodeText. InvalidArgument if the argument is the name of a file,
// because the "@" was probably forgotten.
absl::StatusOr<std::string> ReadValue(const std::string& argument);

// The JSON in a user's file. DataLoss names the line of a syntax error, but not the file.
absl::StatusOr<boost::json::value> ParseJsonFile(const std::string& text);

// A token or key from a file, without the byte order mark and whitespace that editors add.
std::string TrimSecret(absl::string_view text);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_INPUT_H_
