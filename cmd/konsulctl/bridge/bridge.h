// Keeps the catalogs of two clusters mirrored in each other, and Consul's objects in Konsul
// (docs/internals/migration.md).
//
// It stores nothing: each step reads one node in both clusters and writes the difference. So a late
// write of another bridge is repaired like any other change. A Bridge belongs to one fiber, and its
// calls and its destructor suspend. Errors are ready to print.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_BRIDGE_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_BRIDGE_H_

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/bridge/mirror.h"
#include "cmd/konsulctl/bridge/objects.h"
#include "cmd/konsulctl/bridge/progress.h"
#include "cmd/konsulctl/bridge/side.h"
#include "cmd/konsulctl/bridge/watcher.h"

namespace konsul::ctl::bridge {

class Bridge {
 public:
  struct Listener {
    std::function<void(Origin cluster, const std::string& node, const Write& write)> wrote =
        [](auto&&...) {};
    // Once for as long as the problem lasts.
    std::function<void(const std::string& problem)> warn = [](const std::string&) {};
  };

  // The two outlive it, and `konsul` is an OwnCopy.
  Bridge(Api& consul, Api& konsul, Listener listener);
  Bridge(Api& consul, Api& konsul) : Bridge(consul, konsul, Listener()) {}

  absl::Status Verify() { return VerifySides(consul_, konsul_); }
  // The lower-case names of the nodes of both clusters.
  absl::StatusOr<std::set<std::string>> ListNodes();
  absl::StatusOr<Comparison> Compare(const std::string& name);

  // Mirrors everything, and then each change, until `deadline` or an error. A further call
  // continues.
  absl::Status Follow(Instant deadline);
  // Removes what was mirrored of this node from both clusters.
  absl::Status Purge(const std::string& name);

  Side& consul() { return consul_; }
  Side& konsul() { return konsul_; }
  const Progress& progress() const { return progress_; }  // as Follow has found it

 private:
  struct Retry {
    size_t attempts = 0;
    Instant due = Instant::Past();
    std::string reported = {};
  };

  absl::Status FollowNodes(Instant deadline);
  void FollowObjects(Instant deadline);
  boost::json::object Report(absl::string_view phase);
  absl::Status Step(const std::string& name);
  // FailedPrecondition or Aborted if only this node is affected.
  absl::Status Mirror(const std::string& name);
  absl::Status Apply(Side& side, const std::string& node, Plan plan);
  absl::Status MakeRoom(Side& side, const std::string& node, const Plan& plan);

  Side consul_, konsul_;
  const Listener listener_;
  std::map<std::string, Retry> retries_;  // by node
  Progress progress_;
  // From the first Follow on.
  std::optional<Watcher> watcher_;
  std::optional<Objects> objects_;
};

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_BRIDGE_H_
