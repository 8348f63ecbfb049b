// Reads the files of `ui_config.dir`. Blocks, so the agent calls it on an I/O thread.
#ifndef KONSUL_NET_UI_DIRECTORY_H_
#define KONSUL_NET_UI_DIRECTORY_H_

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::ui {

inline constexpr size_t kFileBytesMax = 32 << 20;

// The regular file `name` below `root`. NotFound also for hidden files and for anything that `..`
// or a symbolic link places outside `root`; OutOfRange above kFileBytesMax. Errors do not contain
// `root`, since unauthenticated callers see them.
absl::StatusOr<std::string> ReadBelow(const std::string& root, absl::string_view name);

}  // namespace konsul::ui

#endif  // KONSUL_NET_UI_DIRECTORY_H_
