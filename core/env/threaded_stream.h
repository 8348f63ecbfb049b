// A stream whose system calls may run on I/O threads, and that takes the work of a filter (TLS)
// there with them. Simulated streams are never of this kind.
//
// The callbacks run on any thread while the calling fiber is suspended, also if it is cancelled.
// They must not suspend or touch node state. Those of a read and a write may run at the same time.
#ifndef KONSUL_CORE_ENV_THREADED_STREAM_H_
#define KONSUL_CORE_ENV_THREADED_STREAM_H_

#include <cstddef>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/base/time.h"
#include "core/env/network.h"

namespace konsul::env {

class ThreadedStream : public Stream {
 public:
  // 0: everything runs on the calling thread.
  virtual size_t threads() const = 0;
  // As Read. Calls `decode` with the result if that is a positive size.
  virtual absl::StatusOr<size_t> ReadAndDecode(absl::Span<char> buffer, Instant deadline,
                                               absl::FunctionRef<void(size_t)> decode) = 0;
  // As Write, for the bytes that `encode` returns. Calls it at most once.
  virtual absl::Status EncodeAndWrite(absl::FunctionRef<absl::string_view()> encode,
                                      Instant deadline) = 0;
  // For work that takes milliseconds. With threads, it delays no read or write.
  virtual void Compute(absl::FunctionRef<void()> work) = 0;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_THREADED_STREAM_H_
