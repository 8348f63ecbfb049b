// Runs the leader tasks of all features and namespaces (leader_task.h). A server leads, for all of
// them, from a read barrier after its election until that term ends.
//
// A runtime of a server's root node. Fibers of the node's scheduler only; only Confirm suspends.
#ifndef KONSUL_CORE_API_SUPERVISOR_H_
#define KONSUL_CORE_API_SUPERVISOR_H_

#include <cstdint>
#include <list>
#include <map>
#include <vector>

#include "absl/status/status.h"
#include "core/api/leader_task.h"
#include "core/api/node.h"
#include "core/fiber/scheduler.h"

namespace konsul::server {
class Server;
}

namespace konsul::api {

class Supervisor final : public Runtime {
 public:
  Supervisor(Node& root, server::Server& server);

  void Start(fiber::Group& fibers) override;
  void AppendMetrics(std::vector<Reading>& out) override;

  // Runs `task` for `node` whenever it is due, until `fibers` is cancelled. The first two outlive
  // the group. `feature` is Feature::kOptional.
  void Supervise(Node& node, const LeaderTask& task, absl::string_view feature,
                 fiber::Group& fibers);
  // For a job that is about to act outside the log: Aborted unless a quorum confirms its term, or
  // an error of the read barrier.
  absl::Status Confirm() const;

 private:
  struct Assignment {
    Node& node;
    const LeaderTask& task;
    MakeJob make;
    fiber::Group& fibers;
  };
  struct Running {
    fiber::Group& group;
    fiber::Fiber* fiber;
    bool deposed = false;
  };
  struct Counts {
    uint64_t rounds = 0, failures = 0;
  };

  void FollowTerms();
  bool IsDue(const Assignment& assignment) const;
  // Without a fiber, until the task may be due.
  void Park(const Assignment& assignment);
  // Runs jobs while the task is due, then parks it.
  void Attend(const Assignment& assignment);
  // False if the node needs no job.
  bool RunJob(const Assignment& assignment);

  Node& root_;
  server::Server& server_;
  Term term_;  // 0 unless this server leads
  fiber::WaitList elected_, job_ended_;
  std::list<Running> running_;  // the jobs that end with the term
  std::map<absl::string_view, Counts> counts_;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_SUPERVISOR_H_
