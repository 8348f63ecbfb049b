#include "sim/cluster/server_meter.h"

#include "core/state/pace.h"
#include "sim/cluster/allocations.h"
#include "sim/cluster/measured_tables.h"

namespace konsul::cluster {
namespace {

// What a connection may hold however little memory is left: a small request, and the answer that it
// is being sent. That is a piece of a list at most, whose last value may be one of 512 KiB, in
// Base64; transactions that write may get more, but no workload asks for it.
constexpr size_t kRequestBytes = 8 << 10;
constexpr size_t kAnswerBytes = 1 << 20;

}  // namespace

std::unique_ptr<state::TableStore> ServerMeter::Around(state::TableStore& tables,
                                                       const fiber::Scheduler& scheduler) {
  return Measured(
      tables,
      [this, &scheduler](size_t value_bytes) {
        if (node_ != nullptr) OnRow(scheduler, value_bytes);
      },
      [this] { oracle_.OnPartialCommit(server_); });
}

void ServerMeter::Serves(const api::Node* node) {
  responses_ = Responses();
  if (node_ != nullptr) node_->env.scheduler.SetObserver(nullptr);
  node_ = node;
  if (node_ != nullptr) node_->env.scheduler.SetObserver(this);
  BeginSlice();
}

void ServerMeter::BeginSlice() { allocations_ = Allocations(); }

bool ServerMeter::EndSlice(const fiber::Fiber& fiber) {
  const uint64_t work = Allocations() - allocations_;
  if (work > checkers::Costs::kSliceAllocationsMax)
    oracle_.OnLongSlice(server_, fiber.Task(), work);
  return true;
}

void ServerMeter::OnRow(const fiber::Scheduler& scheduler, size_t value_bytes) {
  if (turn_.rows == 0 || scheduler.switches() != switch_) BeginTurn(scheduler);
  turn_.Add(state::Pace::CostOf(value_bytes));
}

void ServerMeter::BeginTurn(const fiber::Scheduler& scheduler) {
  EndTurn();
  switch_ = scheduler.switches();
  turn_ = {.fiber = scheduler.current()->name(), .cost_max = state::Pace::kRowsPerTurnMax};
}

void ServerMeter::EndTurn() {
  if (turn_.rows > 0) oracle_.OnTurn(server_, turn_);
  turn_ = {};
}

void ServerMeter::AfterStep() {
  if (node_ == nullptr) return;
  EndTurn();
  const api::HttpLoad load = node_->http_load();
  const size_t with_reserve = options_.request_bytes_max + options_.request_bytes_max / 8;
  oracle_.OnMemory(server_, "requests",
                   {load.request_bytes, with_reserve + load.connections * kRequestBytes});
  oracle_.OnMemory(server_, "answers",
                   {node_->replies.used(),
                    options_.reply_bytes_max + (load.connections + load.agents) * kAnswerBytes});
}

std::map<std::string, uint64_t> ServerMeter::Responses() const {
  std::map<std::string, uint64_t> all = responses_;
  if (node_ == nullptr) return all;
  for (const auto& [name, answers] : node_->answers) all[std::string(name)] += answers.times.count;
  return all;
}

uint64_t ServerMeter::held_for_clients() const {
  return node_ == nullptr ? 0 : node_->http_load().request_bytes + node_->replies.used();
}

}  // namespace konsul::cluster
