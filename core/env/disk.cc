#include "core/env/disk.h"

#include "core/base/status.h"

namespace konsul::env {

absl::Status File::WriteAndSync(uint64_t offset, absl::string_view data) {
  KONSUL_RETURN_IF_ERROR(WriteAt(offset, data));
  return Sync();
}

}  // namespace konsul::env
