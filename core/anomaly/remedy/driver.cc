#include "core/anomaly/remedy/driver.h"

#include <algorithm>

#include "core/anomaly/remedy/actions.h"
#include "core/anomaly/remedy/cause.h"
#include "core/anomaly/remedy/plan.h"
#include "core/anomaly/remedy/verdict.h"
#include "core/anomaly/timing.h"
#include "core/api/audit.h"
#include "core/api/execute.h"
#include "core/record/text.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::remedy {
namespace {

constexpr Duration kSteady = 3s;            // for which a verification must hold
constexpr Duration kBetweenRestarts = 15s;  // for checks to notice a failure
constexpr Duration kDiagnosisPause = 2s;
constexpr Duration kLateWrite = 5s;  // of an earlier leader

class Driver {
 public:
  Driver(api::Node& node, uint64_t id) : node_(node), run_{id} {}

  void Loop() {
    while (!node_.env.scheduler.cancelled()) {
      const auto stored =
          state::FindRow<Run>(*node_.store.Read(), run_.Key()).value_or(std::nullopt);
      if (!stored || !stored->active()) return;
      if (stored->modify_index != run_.modify_index) since_ = unverified_ = node_.env.clock.Now();
      run_ = *stored;
      advanced_ = false;
      if (!Next().ok() || !advanced_) node_.env.Sleep(500ms).IgnoreError();
    }
  }

 private:
  const Event& last() const { return run_.events.back(); }
  Duration elapsed() const { return node_.env.clock.Now() - since_; }
  bool HasRun(const char* action) const {
    return std::ranges::count(absl::MakeSpan(run_.steps).subspan(0, last().step), action,
                              &Step::action) > 0;
  }
  bool AlertFires() const {
    const auto alert =
        state::FindRow<alert::Alert>(*node_.store.Read(), run_.trigger).value_or(std::nullopt);
    return alert && alert->fires();
  }

  absl::Status Record(uint64_t step, const char* status, absl::string_view message = "") {
    const Advance command{run_.id,
                          run_.modify_index,
                          {step, status, std::string(message)},
                          anomaly::WallTimeOf(node_)};
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node_, command));
    if (!outcome.success) return absl::AbortedError("the run has changed");
    advanced_ = true;
    acts_at_ = outcome.index.value;
    result_.reset();
    Announce(node_, caller_, run_, command.event);
    return absl::OkStatus();
  }
  absl::Status Conclude(const absl::Status& result) {
    return Record(last().step, result.ok() ? kDone : kFailed, result.message());
  }

  absl::Status Next() {
    const auto caller = CallerOf(node_, run_);
    if (absl::IsPermissionDenied(caller.status()))
      return Record(0, kFailed, caller.status().message());
    KONSUL_ASSIGN_OR_RETURN(caller_, caller);
    if (last().status == kDone && last().step == run_.steps.size()) return Finish();
    KONSUL_ASSIGN_OR_RETURN(const std::string why, WhyStop());
    if (!why.empty()) return Record(0, kStopped, why);
    if (last().step == 0 || last().status == kDone) return BeginStep();
    if (last().status == kFailed) return AfterFailure();
    const Step& step = *run_.current();
    if (last().status == kUndoing || step.action == kRollback || step.action == kCall) return Act();
    if (step.action == kVerify) return Verify(step);
    if (elapsed() < step.Time() + (last().status == kClaimed ? kLateWrite : 0s))
      return absl::OkStatus();
    if (step.Holds()) return Record(last().step, kDone);
    if (step.action == kApproval) return Record(0, kStopped, "it was not approved in time");
    return Record(last().step, kFailed,
                  last().status == kClaimed ? "the agent reported no result"
                                            : "no agent took it; see restart_commands");
  }

  absl::Status Verify(const Step& step) {
    KONSUL_ASSIGN_OR_RETURN(const Verdict verdict, Assess(node_, run_));
    const Instant now = node_.env.clock.Now();
    if (verdict.problem.empty()) {
      // A process in a crash loop is healthy for a while after each restart.
      const Duration steady =
          HasRun(kRestart) ? std::clamp(step.Time() / 2, kSteady, kBetweenRestarts) : kSteady;
      return now - unverified_ >= steady ? Record(last().step, kDone) : absl::OkStatus();
    }
    unverified_ = now;
    if (elapsed() >= step.Time()) return Record(last().step, kFailed, verdict.problem);
    if (!HasRun(kRollback) || now < next_diagnosis_) return absl::OkStatus();
    // A dependency's check may notice its failure only after the rollback, which was then in vain.
    next_diagnosis_ = now + kDiagnosisPause;
    KONSUL_ASSIGN_OR_RETURN(
        const std::string why,
        WhyUseless(node_, api::FrozenTables(node_.long_reads, node_.store), run_.service));
    return why.empty() ? absl::OkStatus() : Record(last().step, kFailed, why);
  }

  // Without a final `verify`, a repair still has to work, but is not undone.
  absl::Status Finish() {
    if (!HasRun(kRollback) && !HasRun(kRestart)) return Record(0, kSucceeded);
    if (run_.steps.back().action != kVerify) {
      KONSUL_ASSIGN_OR_RETURN(const Verdict verdict, Assess(node_, run_));
      if (!verdict.is_healthy) return AwaitRecovery();
    }
    std::optional<api::FrozenTables> tables(std::in_place, node_.long_reads, node_.store);
    KONSUL_ASSIGN_OR_RETURN(const std::string message, DescribeRecovery(node_, *tables, run_));
    tables.reset();
    return Record(0, kSucceeded, message);
  }

  absl::Status AwaitRecovery() {
    KONSUL_ASSIGN_OR_RETURN(const std::string why, WhyHalted(*node_.store.Read(), run_));
    if (!why.empty()) return Record(0, kStopped, why);
    if (elapsed() < Step{kVerify}.Time()) return absl::OkStatus();
    return Record(0, kFailed, "its steps are done, but the service has not recovered");
  }

  absl::Status BeginStep() {
    const Step& step = run_.steps[last().step];
    if (step.NeedsInstances()) {
      KONSUL_ASSIGN_OR_RETURN(const Verdict verdict, Assess(node_, run_));
      if (verdict.instances_recovered && !HasRun(kMaintenance) && !HasRun(kWeight) &&
          !HasRun(kRestart))
        return Record(0, kStopped, "its instances have recovered");
      if (!verdict.restarts_healthy) unverified_ = node_.env.clock.Now();
      if (step.target > 0 && node_.env.clock.Now() - unverified_ < kBetweenRestarts)
        return verdict.restarts_healthy || elapsed() < step.Time()
                   ? absl::OkStatus()
                   : Record(0, kFailed, "a restarted instance is missing or not healthy");
    }
    return Record(last().step + 1, kStarted);
  }

  absl::StatusOr<std::string> WhyStop() {
    const bool begins = last().step == 0 || last().status == kDone;
    const auto begun = absl::MakeSpan(run_.steps).subspan(0, last().step);
    if (!run_.policy.empty() && std::ranges::none_of(begun, &Step::Changes) &&
        (std::ranges::any_of(run_.steps, &Step::Changes) || !HasRun(kCall)) && !AlertFires())
      return "its alert was resolved";
    const api::FrozenTables tables(node_.long_reads, node_.store);
    KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(tables, node_.name_space));
    if (space && space->suspended) return "its namespace is suspended";
    KONSUL_ASSIGN_OR_RETURN(std::string why, WhyHalted(tables, run_));
    const bool takes = begins ? run_.steps[last().step].NeedsInstances()
                              : last().status == kStarted && run_.current()->action == kRestart;
    if (why.empty() && (takes || std::ranges::any_of(begun, &Step::Holds))) {
      KONSUL_ASSIGN_OR_RETURN(why, WhyUnsafe(tables, run_));
    }
    if (why.empty() && begins && run_.steps[last().step].Repairs()) {
      KONSUL_ASSIGN_OR_RETURN(why, WhyUseless(node_, tables, run_.service));
    }
    KONSUL_RETURN_IF_ERROR(tables.status());
    const bool acts = begins ? run_.steps[last().step].Acts() : takes || last().status == kFailed;
    return why.empty() && acts && !run_.policy.empty() ? WhyMassFailure(node_) : why;
  }

  absl::Status Act() {
    const bool undo = last().status == kUndoing, calls = run_.current()->action == kCall;
    if (std::exchange(acts_at_, 0) == last().index) {
      result_ = calls ? CallDestination(node_, run_) : RollBack(node_, caller_, run_, undo, true);
    } else if (!result_) {
      if (elapsed() < kLateWrite) return absl::OkStatus();
      result_ = absl::UnknownError(
          "its outcome is unknown after a leader change or a timeout, and it is not repeated");
    }
    if (!calls && !result_->ok() &&
        absl::IsAlreadyExists(RollBack(node_, caller_, run_, undo, false)))
      result_ = absl::OkStatus();
    if (!undo) return Conclude(*result_);
    return Record(0, kFailed,
                  result_->ok()
                      ? "verification failed, so the rollback was undone"
                      : absl::StrCat("verification failed, and so did undoing the rollback: ",
                                     result_->message()));
  }

  absl::Status AfterFailure() {
    const std::string what = absl::StrCat(run_.current()->action, " failed: ", last().message);
    if (run_.current()->action != kVerify || !HasRun(kRollback)) return Record(0, kFailed, what);
    KONSUL_ASSIGN_OR_RETURN(const Verdict verdict, Assess(node_, run_));
    if (!verdict.may_have_helped) return Record(last().step, kUndoing);
    return Record(0, kFailed, what + "; the rollback stays, since it may have helped");
  }

  api::Node& node_;
  Run run_;
  api::Caller caller_;
  Instant since_,
      unverified_;        // when the last event was first seen, and a verification last failed
  uint64_t acts_at_ = 0;  // the index of the last event that this driver stored, until it acts
  std::optional<absl::Status> result_;  // of that action, until it is stored
  Instant next_diagnosis_ = Instant::Past();
  bool advanced_ = false;
};

}  // namespace

void Drive(api::Node& node, uint64_t id) { Driver(node, id).Loop(); }

void Announce(api::Node& node, const api::Caller& caller, const Run& run, const Event& event) {
  node.env.logger.Info("remediation", run.Describe(event),
                       {{"namespace", node.name_space}, {"service", run.service}});
  if (node.audit == nullptr) return;
  http::Request request;
  request.path = absl::StrCat(
      "/v1/remediation/run/", run.id,
      event.step == 0 ? "" : absl::StrCat("/", event.step, "/", run.steps[event.step - 1].action),
      "/", event.status);
  node.audit(api::AuditEntry({"PUT", "", "remediationStep", "", api::kServiceWrite, nullptr},
                             {.node = node, .request = request, .caller = caller}, 200));
}

}  // namespace konsul::remedy
