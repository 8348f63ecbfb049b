// Background work of the leader, as a feature's descriptor declares it
// (docs/development/add-a-feature.md#leader-tasks). supervisor.h runs it.
#ifndef KONSUL_CORE_API_LEADER_TASK_H_
#define KONSUL_CORE_API_LEADER_TASK_H_

#include <array>
#include <cstdint>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"

namespace konsul::api {

// Lives for at most one term as leader, on one fiber. The destructor may suspend.
class Job {
 public:
  Job() = default;
  virtual ~Job() = default;
  Job(const Job&) = delete;
  Job& operator=(const Job&) = delete;

  // May suspend, and is cancelled when the term ends. Each new error is logged once, except for
  // Aborted, which stands for a lost race. The next round follows in any case.
  virtual absl::Status Round() = 0;
  // Until the next round, if that differs from LeaderTask::interval.
  virtual std::optional<Duration> pause() const { return std::nullopt; }
};

// Null if the node's configuration needs no such job. Never suspends.
using MakeJob = std::unique_ptr<Job> (*)(Node&);

// A MakeJob for work that keeps nothing between its rounds.
template <absl::Status (*kRound)(Node&)>
std::unique_ptr<Job> Repeating(Node& node) {
  struct Stateless final : Job {
    explicit Stateless(Node& node_in) : node(node_in) {}
    absl::Status Round() override { return kRound(node); }
    Node& node;
  };
  return std::make_unique<Stateless>(node);
}

struct LeaderTask {
  struct Rows {
    state::Table table = state::Table::kNone;
    absl::string_view prefix = {};
  };

  absl::string_view name;
  MakeJob make;
  Duration interval = std::chrono::seconds(1);
  // The task has neither a fiber nor a timer while there are no such rows, after one last round.
  // Without any, it always runs.
  std::array<Rows, 2> used_by = {};
  uint64_t level = 0;         // the feature level that its commands need
  bool scoped = false;        // it also runs for each other namespace, with that one's node
  bool on_followers = false;  // it runs on every server, regardless of terms
  // Runs in place of `make` while the feature is disabled, for rows that would harm applications if
  // they stayed as they are.
  MakeJob wind_down = nullptr;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_LEADER_TASK_H_
