// What one server costs its machine while it serves: the rows and allocations of each turn, and the
// memory that it holds for clients. Tells the oracle sim/checkers/costs.h.
#ifndef KONSUL_SIM_CLUSTER_SERVER_METER_H_
#define KONSUL_SIM_CLUSTER_SERVER_METER_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "cmd/node/meter.h"
#include "cmd/node/node.h"
#include "sim/checkers/costs.h"

namespace konsul::cluster {

// Outlives the processes of its machine.
class ServerMeter final : public node::Meter, public fiber::SliceObserver {
 public:
  ServerMeter(std::string server, const node::Options& options, checkers::Costs& oracle)
      : server_(std::move(server)), options_(options), oracle_(oracle) {}

  std::unique_ptr<state::TableStore> Around(state::TableStore& tables,
                                            const fiber::Scheduler& scheduler) override;
  void Serves(const api::Node* node) override;
  void BeginSlice() override;
  bool EndSlice(const fiber::Fiber& fiber) override;

  // Its fibers ran, and all of them wait.
  void AfterStep();
  // Bytes that it holds for requests and answers.
  uint64_t held_for_clients() const;
  // The process is about to be killed: what its dying fibers do costs nobody anything.
  void Forget() { Serves(nullptr), turn_ = {}; }
  // Of all its processes, by endpoint.
  std::map<std::string, uint64_t> Responses() const;

 private:
  void OnRow(const fiber::Scheduler& scheduler, size_t value_bytes);
  void BeginTurn(const fiber::Scheduler& scheduler);
  void EndTurn();

  const std::string server_;
  const node::Options& options_;
  checkers::Costs& oracle_;
  const api::Node* node_ = nullptr;            // null while it does not serve
  std::map<std::string, uint64_t> responses_;  // of earlier processes
  checkers::Turn turn_;
  uint64_t allocations_ = 0;  // when the present slice began
  uint64_t switch_ = 0;       // of the scheduler, that began the turn
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_SERVER_METER_H_
