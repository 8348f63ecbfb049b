// Config files, HCL, JSON or YAML, as a flat list of keys and values.
#ifndef KONSUL_CMD_AGENT_CONFIG_FILE_H_
#define KONSUL_CMD_AGENT_CONFIG_FILE_H_

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::agent {

// In the file's order. {"ports": {"http": 8500}} is ("ports.http", {"8500"}); a list of values is
// one item with several; true and numbers are as written. A definition of a service or check is a
// value of its key (IsDefinition), as JSON.
using FileItems = std::vector<std::pair<std::string, std::vector<std::string>>>;

// "service", "services", "check", "checks" and "watches", which hold objects, or lists of them.
bool IsDefinition(absl::string_view key);

enum class FileFormat { kHcl, kJson, kYaml };

// InvalidArgument with line and column where the text is not of its format, or with the key where
// a value is neither a text, a number, a bool, a list of these, null, nor an object.
absl::StatusOr<FileItems> ParseConfigText(FileFormat format, absl::string_view text);

// Reads and parses. Without a format, it is told by the suffix. Every message names the file.
absl::StatusOr<FileItems> ReadConfigFile(const std::string& path,
                                         std::optional<FileFormat> format = std::nullopt);

// Where a key of a file that was read stands in it, for messages: the line, from 1.
size_t FindLine(const std::string& path, absl::string_view key);

// The config files of a directory, sorted: those with a suffix that tells their format, or all.
absl::StatusOr<std::vector<std::string>> ListConfigDir(const std::string& path,
                                                       bool any_suffix = false);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_CONFIG_FILE_H_
