// The wall clock of anomalies and remediation.
#ifndef KONSUL_CORE_ANOMALY_TIMING_H_
#define KONSUL_CORE_ANOMALY_TIMING_H_

#include <algorithm>

#include "core/api/node.h"

namespace konsul::anomaly {

inline Duration WallTimeOf(const api::Node& node) {
  return std::max(Duration(node.env.clock.WallNow().ns), Duration());
}

}  // namespace konsul::anomaly

#endif  // KONSUL_CORE_ANOMALY_TIMING_H_
