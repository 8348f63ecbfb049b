#include "core/api/supervisor.h"

#include <memory>
#include <utility>

#include "core/api/optional.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/status.h"
#include "core/fiber/continuation.h"
#include "core/server/server.h"
#include "core/state/level.h"

namespace konsul::api {
namespace {

constexpr Duration kBarrierRetry = 100ms, kRestartPause = 5s;

bool IsUsed(const Node& node, const LeaderTask& task) {
  bool used = task.used_by.front().table == state::Table::kNone;
  for (const LeaderTask::Rows& rows : task.used_by) {
    if (used || rows.table == state::Table::kNone) break;
    node.store.Read()->ScanPrefix(rows.table, rows.prefix, [&](auto, auto) {
      used = true;
      return false;
    });
  }
  return used;
}

bool IsFailure(const absl::Status& status) {
  return !status.ok() && !absl::IsAborted(status) && !absl::IsCancelled(status);
}

}  // namespace

Supervisor::Supervisor(Node& root, server::Server& server)
    : root_(root), server_(server), elected_(root.env.scheduler), job_ended_(root.env.scheduler) {}

void Supervisor::Start(fiber::Group& fibers) {
  fibers.Spawn("supervisor", [this] { FollowTerms(); });
}

void Supervisor::FollowTerms() {
  while (server_.AwaitLeadingTermOtherThan(Term()).ok()) {
    KONSUL_CHECK(running_.empty(), "a job has outlived its term");
    const Term term = server_.LeadingTerm();
    // A new leader may not have applied the entries of earlier ones yet.
    const auto barrier =
        root_.consensus.ReadBarrier(server::Consistency::kConsistent, root_.ReadDeadline());
    if (!barrier.ok() || server_.LeadingTerm() != term) {
      root_.env.Sleep(kBarrierRetry).IgnoreError();
      if (root_.env.scheduler.cancelled()) return;
      continue;
    }
    term_ = term;
    elected_.WakeAll();
    server_.AwaitLeadingTermOtherThan(term).IgnoreError();
    term_ = Term();
    for (Running& job : running_) {
      job.deposed = true;
      job.group.Cancel(job.fiber);
    }
    while (!running_.empty()) job_ended_.WaitUncancellable();
    if (root_.env.scheduler.cancelled()) return;
  }
}

absl::Status Supervisor::Confirm() const {
  KONSUL_RETURN_IF_ERROR(
      root_.consensus.ReadBarrier(server::Consistency::kConsistent, root_.ReadDeadline()).status());
  const bool leads = term_ != Term() && server_.LeadingTerm() == term_;
  return leads ? absl::OkStatus() : absl::AbortedError("leadership lost");
}

void Supervisor::Supervise(Node& node, const LeaderTask& task, absl::string_view feature,
                           fiber::Group& fibers) {
  const MakeJob make = IsDisabled(node, feature) ? task.wind_down : task.make;
  if (make == nullptr || (node.scope != 0 && !task.scoped)) return;
  counts_.try_emplace(task.name);
  fibers.Spawn(task.name,
               [this, assignment = Assignment{node, task, make, fibers}] { Attend(assignment); });
}

bool Supervisor::IsDue(const Assignment& assignment) const {
  const bool may_run = assignment.task.on_followers || term_ != Term();
  return may_run && IsUsed(assignment.node, assignment.task);
}

void Supervisor::Attend(const Assignment& assignment) {
  fiber::Scheduler& scheduler = root_.env.scheduler;
  bool deposed = false;
  while (!scheduler.cancelled() && IsDue(assignment)) {
    std::list<Running> unlisted;
    std::list<Running>& jobs = assignment.task.on_followers ? unlisted : running_;
    const auto job = jobs.insert(jobs.end(), {assignment.fibers, scheduler.current()});
    const bool is_needed = RunJob(assignment);
    deposed = job->deposed;
    jobs.erase(job);
    job_ended_.WakeAll();
    if (!is_needed) return;
  }
  if (deposed || !scheduler.cancelled()) Park(assignment);
}

void Supervisor::Park(const Assignment& assignment) {
  auto wakes = std::make_unique<fiber::Continuation>(root_.env.scheduler);
  std::vector<state::WatchIndex::Watch> watches;
  if (IsUsed(assignment.node, assignment.task)) {
    KONSUL_CHECK(term_ == Term(), assignment.task.name, " is due, but would not be woken");
    wakes->WaitIn(elected_);
  } else {
    state::WatchSet set(true);
    for (const LeaderTask::Rows& rows : assignment.task.used_by) {
      if (rows.table != state::Table::kNone) set.Prefix(rows.table, rows.prefix);
    }
    assignment.node.blocking.watches().Add(set, *wakes, watches);
  }
  assignment.fibers.Park(std::move(wakes), assignment.task.name, Instant::Never(),
                         [this, assignment, watches = std::move(watches)]() mutable {
                           watches.clear();
                           Attend(assignment);
                         });
}

bool Supervisor::RunJob(const Assignment& assignment) {
  Node& node = assignment.node;
  const LeaderTask& task = assignment.task;
  const std::unique_ptr<Job> job = assignment.make(node);
  if (job == nullptr) return false;
  Counts& counts = counts_.at(task.name);
  absl::Status logged;
  while (true) {
    const bool is_last = !IsUsed(node, task);
    absl::Status status;
    if (state::LevelOf(*node.store.Read()) >= task.level) {
      status = Contain(node.env.logger, task.name, [&] { return job->Round(); });
      ++counts.rounds;
    }
    if (IsFailure(status)) ++counts.failures;
    if (IsFailure(status) && status != logged) {
      node.env.logger.Warn(task.name, "task failed; retrying",
                           {{"namespace", node.name_space}, {"error", status.message()}});
    }
    logged = status;
    if (is_last && status.ok()) return true;
    if (absl::IsInternal(status)) {
      // An exception may have left the job half changed, so another one takes over.
      node.env.Sleep(kRestartPause).IgnoreError();
      return true;
    }
    if (!node.env.Sleep(job->pause().value_or(task.interval)).ok()) return true;
  }
}

void Supervisor::AppendMetrics(std::vector<Reading>& out) {
  const auto add = [&](const char* name, const char* help, uint64_t Counts::* count) {
    for (const auto& [task, counts] : counts_)
      out.push_back(
          {name, help, {{"task", std::string(task)}}, static_cast<double>(counts.*count)});
  };
  add("konsul_task_rounds_total", "Rounds of a leader task.", &Counts::rounds);
  add("konsul_task_failures_total", "Rounds of a leader task that failed.", &Counts::failures);
}

}  // namespace konsul::api
