// When the first datacenter's state was replaced by a snapshot, read from its log. What a client
// was told before a restore need not hold after it, so oracles ask here before they judge.
//
// Owned by the workloads' Context. Nothing suspends or fails.
#ifndef KONSUL_SIM_CHECKERS_RESTORES_H_
#define KONSUL_SIM_CHECKERS_RESTORES_H_

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "sim/checkers/history.h"
#include "sim/checkers/server_oracle.h"

namespace konsul::checkers {

class Restores final : public ServerOracle {
 public:
  // It takes effect at some moment of this interval.
  struct Restore {
    uint64_t index = 0;
    Duration committed{};
    Duration applied = Duration::max();  // by the first server
  };

  explicit Restores(std::function<Duration()> now) : now_(std::move(now)) {}

  // For real clusters, whose log nobody sees. The reference is valid until the next call.
  Restore& Add() { return all_.emplace_back(Restore{.committed = now_()}); }

  // Whether one may have taken effect at `time` or later.
  bool Since(Duration time) const { return !all_.empty() && all_.back().applied >= time; }
  // Whether one has an index in (after, upto].
  bool Between(uint64_t after, uint64_t upto = UINT64_MAX) const;
  const std::vector<Restore>& all() const { return all_; }

  // The history as one per period between restores, each of which must be linearizable by itself.
  // A period may begin with any value of an earlier one. A write that overlaps a restore has an
  // unknown outcome on both sides of it.
  std::vector<History> Split(const History& history) const;

 private:
  void Decided(const Output& output) override;
  void Applied(const Progress& progress) override;

  const std::function<Duration()> now_;
  std::vector<Restore> all_;
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_RESTORES_H_
