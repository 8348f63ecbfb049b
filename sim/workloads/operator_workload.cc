// The operator works from the first fault on, on a machine that faults do not meet.
#include <memory>

#include "sim/workloads/operator.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

// For requests to come to an end, on the operator's side and on the servers'.
constexpr Duration kHoldLimit = 10s;

class OperatorWorkload final : public Workload {
 public:
  explicit OperatorWorkload(Context& context)
      : context_(context), host_(context.AddHost("operator")) {}

  void BeginFaults() override {
    if (!context_.experiment.has_operator()) return;
    host_.Start([this](env::Env env) { RunOperator(env, context_, state_); });
  }

  bool Hold() override {
    if (!host_.running()) return true;
    state_.pause = true;
    context_.world().RunUntilTrue([this] { return context_.failed() || !state_.busy; }, kHoldLimit);
    // What was asked for last may still be under way on the servers.
    context_.world().RunFor(kHoldLimit);
    return !state_.busy;
  }

  void Healed(bool all) override {
    if (!all) return;
    state_.pause = false;
    state_.finish = host_.running();
  }

  void AddTo(checkers::LivenessView& view) const override {
    if (state_.finish) view.operator_waits = state_.waits_for;
  }

  void Summarize(Summary& out) const override {
    out.turns = state_.turns;
    out.probes["operator-done"] = state_.done;
    out.probes["operator-unknown"] = state_.unknown;
  }

 private:
  Context& context_;
  sim::Host& host_;
  OperatorState state_;
};

}  // namespace

WorkloadType Operators() {
  // There is always one, though it may have nothing to do: a run stays what it is when an operator
  // without turns is left out.
  return {.make = [](Context& context) -> std::unique_ptr<Workload> {
    if (context.stage.simulation() == nullptr) return nullptr;
    return std::make_unique<OperatorWorkload>(context);
  }};
}

}  // namespace konsul::workloads
