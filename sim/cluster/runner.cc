#include "sim/cluster/runner.h"

#include <memory>
#include <utility>

#include "chaos/parse.h"
#include "core/base/check.h"
#include "core/fiber/context.h"
#include "core/fiber/stack_pool.h"
#include "sim/cluster/run.h"
#include "sim/workloads/composition.h"

namespace konsul::cluster {

const char* VerdictName(Verdict verdict) {
  switch (verdict) {
    case Verdict::kPass:
      return "pass";
    case Verdict::kSafety:
      return "safety";
    case Verdict::kLiveness:
      return "liveness";
    case Verdict::kNondeterminism:
      return "nondeterminism";
    case Verdict::kCrash:
      return "crash";
  }
  return "?";
}

namespace {

// The stack of the run itself: its oracles need more than a fiber of a server does.
constexpr size_t kStackBytes = 16 << 20;

// A run on a stack of its own. When a check fails, on it or on that of a fiber, that stack is left
// as it is and control comes back here: nothing of the run goes on, no destructor runs on a state
// that makes no sense any more, and still everything is there to be told. What the run holds is
// lost to the process.
class RunOnOwnStack {
 public:
  RunOnOwnStack(const chaos::Experiment& experiment, const RunOptions& options)
      : run_(experiment, options),
        stacks_(kStackBytes),
        context_(stacks_, [this] { report_ = run_.Execute(); }) {}

  // True when it came to its end.
  bool Go() {
    current = this;
    const CheckFailureHandler before = SetCheckFailureHandler(&Leave);
    context_.Resume();
    SetCheckFailureHandler(before);
    current = nullptr;
    return context_.finished();
  }

  Report TakeReport() { return std::move(report_); }
  Report ReportOfFailedCheck() { return run_.ReportOfFailedCheck(failure_); }

 private:
  // On the stack of the failure; does not come back.
  static void Leave(const std::string& text) {
    current->failure_ = text;
    current->context_.Suspend();
  }

  static thread_local RunOnOwnStack* current;  // of the run under way

  Run run_;
  Report report_;
  std::string failure_;
  fiber::StackPool stacks_;
  fiber::Context context_;
};

thread_local RunOnOwnStack* RunOnOwnStack::current = nullptr;

}  // namespace

absl::StatusOr<chaos::Experiment> ParseExperiment(absl::string_view text, absl::string_view file) {
  return chaos::ParseExperiment(text, file, workloads::Vocabulary());
}

Report RunExperiment(const chaos::Experiment& experiment, const RunOptions& options) {
  if (experiment.draw > 0) {
    chaos::Experiment part = workloads::Draw(experiment, env::Random(options.seed).Fork("draw"));
    Report report = RunExperiment(part, options);
    report.part = std::move(part);
    return report;
  }
  auto run = std::make_unique<RunOnOwnStack>(experiment, options);
  if (run->Go()) return run->TakeReport();
  return run.release()->ReportOfFailedCheck();
}

}  // namespace konsul::cluster
