#include "core/api/stalls.h"

namespace konsul::api {

Stalls::Stalls(Node& node, Duration election_timeout) : slices_(node.env.scheduler.slices()) {
  slices_.stall_min = election_timeout / 2;
  slices_.on_stall = [&logger = node.env.logger](const fiber::Slice& slice) {
    logger.Warn("agent", "the event loop stalled",
                {{"task", slice.task},
                 {"namespace", slice.owner},
                 {"ms", ToMillis(slice.time)},
                 {"cpu_ms", ToMillis(slice.cpu_time)}});
  };
}

void Stalls::AppendMetrics(std::vector<Reading>& out) {
  const auto add = [&](const char* name, const char* help, auto value_of) {
    for (const auto& [task, longest] : slices_.by_task)
      out.push_back({name, help, {{"task", task}}, value_of(longest)});
  };
  add("konsul_longest_slice_seconds", "The longest time slice of a task or route.",
      [](const auto& longest) { return ToSeconds(longest.time); });
  add("konsul_longest_slice_cpu_seconds", "The most CPU time in one slice of a task or route.",
      [](const auto& longest) { return ToSeconds(longest.cpu_time); });
  add("konsul_stalls_total", "Time slices above half the election timeout.",
      [](const auto& longest) { return static_cast<double>(longest.stalls); });
}

}  // namespace konsul::api
