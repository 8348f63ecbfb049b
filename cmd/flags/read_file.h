// Reads the files that users name on a command line or in a configuration.
#ifndef KONSUL_CMD_FLAGS_READ_FILE_H_
#define KONSUL_CMD_FLAGS_READ_FILE_H_

#include <string>

#include "absl/status/statusor.h"

namespace konsul::flags {

inline constexpr size_t kFileBytesMax = 16 << 20;

// The whole content; pipes work too. Blocks. InvalidArgument names the path and the cause: it is
// missing, unreadable, a directory, or longer than `bytes_max`.
absl::StatusOr<std::string> ReadFile(const std::string& path, size_t bytes_max = kFileBytesMax);

}  // namespace konsul::flags

#endif  // KONSUL_CMD_FLAGS_READ_FILE_H_
