#include "core/api/node.h"

#include "core/base/uuid.h"

namespace konsul::api {

std::string IdSource::NewUuid() {
  constexpr uint64_t kVersion = 4;
  const uint64_t high = (secrets_.Next() & ~0xf000ULL) | kVersion << 12;
  const uint64_t low = (secrets_.Next() & ~(3ULL << 62)) | 2ULL << 62;
  return FormatUuid(high, low);
}

}  // namespace konsul::api
