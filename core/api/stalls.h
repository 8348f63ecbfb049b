// Makes long time slices visible, as metrics and in the log (docs/operations/features.md#stalls).
// A runtime of every agent's root node. Nothing suspends or fails.
#ifndef KONSUL_CORE_API_STALLS_H_
#define KONSUL_CORE_API_STALLS_H_

#include <vector>

#include "core/api/node.h"
#include "core/api/runtime.h"
#include "core/fiber/slices.h"

namespace konsul::api {

class Stalls final : public Runtime {
 public:
  // A slice above half of `election_timeout` is a stall.
  Stalls(Node& node, Duration election_timeout);
  ~Stalls() override { slices_.on_stall = nullptr; }

  void AppendMetrics(std::vector<Reading>& out) override;

 private:
  fiber::SliceLog& slices_;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_STALLS_H_
