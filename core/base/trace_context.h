// The position of a span in a distributed trace (https://www.w3.org/TR/trace-context/). A value;
// nothing suspends or fails.
#ifndef KONSUL_CORE_BASE_TRACE_CONTEXT_H_
#define KONSUL_CORE_BASE_TRACE_CONTEXT_H_

#include <cstdint>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul {

struct TraceContext {
  static constexpr absl::string_view kHeader = "traceparent";

  // Empty if the header's value is malformed, in which case the standard starts a new trace.
  static TraceContext Parse(absl::string_view text);
  std::string ToString() const;
  bool empty() const { return span == 0; }
  friend bool operator==(const TraceContext&, const TraceContext&) = default;

  uint64_t high = 0, low = 0;  // the trace ID
  uint64_t span = 0;
  bool sampled = false;
};

}  // namespace konsul

#endif  // KONSUL_CORE_BASE_TRACE_CONTEXT_H_
