// Accounts for a response that is built across suspensions. Hundreds may be built at once, so each
// has to count before it is complete.
#ifndef KONSUL_CORE_HTTP_GROWING_REPLY_H_
#define KONSUL_CORE_HTTP_GROWING_REPLY_H_

#include <cstddef>

#include "absl/status/status.h"
#include "core/http/reply_memory.h"

namespace konsul::http {

// Holds its bytes of `memory`, which outlives it, until it is destroyed. Never suspends.
class GrowingReply {
 public:
  explicit GrowingReply(ReplyMemory& memory) : memory_(memory), part_(memory) {}

  // ResourceExhausted, as ReplyMemory::Check; the caller then drops the response.
  absl::Status Add(size_t bytes) {
    size_ += bytes;
    absl::Status room = memory_.Check(size_);
    part_.Add(bytes);
    return room;
  }
  size_t size() const { return size_; }

 private:
  ReplyMemory& memory_;
  ReplyMemory::Part part_;
  size_t size_ = 0;
};

}  // namespace konsul::http

#endif  // KONSUL_CORE_HTTP_GROWING_REPLY_H_
