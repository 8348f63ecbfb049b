// Turns cumulative samples into their increase since the last accepted export. Owned by an
// exporter. It has one entry for each current series. Nothing suspends or fails.
#ifndef KONSUL_CORE_TELEMETRY_DELTAS_H_
#define KONSUL_CORE_TELEMETRY_DELTAS_H_

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/metrics.h"

namespace konsul::telemetry {

class Deltas {
 public:
  struct Delta {
    cluster::Sample sample;
    WallTime since;
  };

  explicit Deltas(WallTime start) : now_(start) {}

  // Begins a collection, and evicts the series that it lacks. Returns its timestamp,
  // which advances even if the wall clock does not.
  WallTime Begin(const std::vector<cluster::Metric>& metrics, WallTime now);
  // Of a sample in that collection, but no gauge. One that has decreased counts from zero.
  Delta Take(const std::string& name, const cluster::Sample& total);
  // Ends a batch of calls to Take. Unless it was accepted, later deltas include its increase.
  void Settle(bool accepted);

 private:
  struct Series {
    Delta accepted, taken;  // totals, and their times
  };

  WallTime now_;
  std::map<std::pair<std::string, decltype(cluster::Sample::labels)>, Series> series_;
  std::vector<Series*> unsettled_;
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_DELTAS_H_
