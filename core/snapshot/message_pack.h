// Reads MessagePack values from a stream of chunks, with MsgPuck. Never suspends.
#ifndef KONSUL_CORE_SNAPSHOT_MESSAGE_PACK_H_
#define KONSUL_CORE_SNAPSHOT_MESSAGE_PACK_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::snapshot {

// Strings, binaries and extensions all become JSON strings, which may hold any bytes.
class MessagePackReader {
 public:
  static constexpr size_t kDepthMax = 24;
  static constexpr size_t kValueBytesMax = 32 << 20;  // in memory

  // Consumes `bytes` up to the end of a value and returns it; nothing when more bytes are needed.
  // With `skip`, which stays the same within a value, it is null, and may have any size.
  // InvalidArgument: malformed, or beyond a limit. The reader is unusable then.
  absl::StatusOr<std::optional<boost::json::value>> Read(absl::string_view& bytes, bool skip);

 private:
  // A string, array or map that is not complete.
  struct Open {
    boost::json::value value;
    uint64_t left = 0;  // bytes, elements, or keys and values
    std::string key;
  };
  // Decodes a scalar, or the header of a longer value, and advances `at`.
  static Open Begin(const char*& at);
  // Consumes a header and opens its value. False: the header is incomplete.
  bool ReadHeader(absl::string_view& bytes);

  std::string header_;  // the part of one that has arrived
  std::vector<Open> open_;
  size_t bytes_ = 0;
};

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_MESSAGE_PACK_H_
