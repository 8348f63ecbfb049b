#include "sim/checkers/measurements.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "chaos/values.h"

namespace konsul::checkers {

Duration Percentile(const std::vector<Duration>& ascending, int percent) {
  if (ascending.empty()) return {};
  const size_t rank = (ascending.size() * static_cast<size_t>(percent) + 99) / 100;
  return ascending[std::max<size_t>(rank, 1) - 1];
}

Measurements Measure(const std::vector<Operation>& operations,
                     const std::vector<Duration>& injections, Duration begin, Duration end,
                     Duration now) {
  Measurements out;
  std::vector<Duration> acks;
  for (const Operation& op : operations) {
    if (op.outcome != Outcome::kOk && op.outcome != Outcome::kFailed) continue;
    const bool read = op.kind == OpKind::kRead;
    if (!read) acks.push_back(op.returned);
    if (op.invoked < begin || op.invoked >= end) continue;
    (read ? out.read_latencies : out.write_latencies).push_back(op.returned - op.invoked);
  }
  const bool writes =
      std::ranges::any_of(operations, [](const Operation& op) { return op.kind != OpKind::kRead; });
  std::ranges::sort(acks);
  for (size_t i = 0; writes && i < injections.size(); ++i) {
    const Duration until = i + 1 < injections.size() ? injections[i + 1] : end;
    if (until == injections[i]) continue;
    Duration longest{};
    Duration last = injections[i];
    for (auto ack = std::ranges::upper_bound(acks, last); last < until; ++ack) {
      longest = std::max(longest, (ack == acks.end() ? now : *ack) - last);
      if (ack == acks.end()) break;
      last = *ack;
    }
    out.leader_gaps.push_back(longest);
  }
  for (auto* samples : {&out.leader_gaps, &out.read_latencies, &out.write_latencies}) {
    std::ranges::sort(*samples);
  }
  return out;
}

const chaos::Slo* CheckSlos(const std::vector<chaos::Slo>& slos, const Measurements& measured,
                            bool real, Findings& findings) {
  const chaos::Slo* unmeasured = nullptr;
  for (const chaos::Slo& slo : slos) {
    // In the order of Slo::Measure and Slo::Stat.
    const std::vector<Duration>* const samples[] = {&measured.leader_gaps, &measured.read_latencies,
                                                    &measured.write_latencies};
    constexpr int kPercents[] = {50, 99, 100};
    const std::vector<Duration>& values = *samples[static_cast<size_t>(slo.measure)];
    if (values.empty() && unmeasured == nullptr) unmeasured = &slo;
    const Duration value = Percentile(values, kPercents[static_cast<size_t>(slo.stat)]);
    const Duration limit = real ? slo.max / 100 * slo.real_percent : slo.max;
    if (value <= limit) continue;
    findings.Report("slo", absl::StrCat(slo.name, " is ", chaos::FormatDuration(value),
                                        ", above the limit of ", chaos::FormatDuration(limit)));
  }
  return unmeasured;
}

}  // namespace konsul::checkers
