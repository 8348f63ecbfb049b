#include "core/fiber/slices.h"

#include <algorithm>

namespace konsul::fiber {

void SliceLog::Add(const Slice& slice) {
  Longest& longest = by_task[slice.task];
  longest.time = std::max(longest.time, slice.time);
  longest.cpu_time = std::max(longest.cpu_time, slice.cpu_time);
  if (slice.time <= stall_min) return;
  ++longest.stalls;
  last_stall = slice;
  if (on_stall) on_stall(slice);
}

}  // namespace konsul::fiber
