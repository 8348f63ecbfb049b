// Notices which nodes have changed in the catalogs of a migration, with three blocking queries for
// each cluster. At first, all nodes have changed.
//
// It runs on fibers of its own, with connections of its own. Await and the destructor suspend.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_WATCHER_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_WATCHER_H_

#include <deque>
#include <list>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "cmd/konsulctl/bridge/side.h"
#include "core/fiber/scheduler.h"

namespace konsul::ctl::bridge {

class Watcher {
 public:
  explicit Watcher(const std::vector<Side*>& sides);

  // Until a node has changed, or `deadline`. Fails while one of the queries does.
  absl::Status Await(Instant deadline);
  // The lower-case name of the node that has waited longest.
  std::optional<std::string> Take();
  // Queues this node, unless it is queued already.
  void Note(const std::string& name);
  // How long the first queued node has waited, or the watcher for a first list.
  Duration Lag() const;

 private:
  enum class List : uint8_t { kNodes, kChecks, kServices };

  void Watch(Side& side, List list, absl::Status& latest);

  const env::Clock& clock_;
  const Instant began_;
  size_t lists_missing_ = 0;
  std::deque<std::pair<std::string, Instant>> queue_;
  std::set<std::string> queued_;
  std::list<absl::Status> results_;  // the latest one of each query
  fiber::WaitList changed_;
  fiber::Group fibers_;
};

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_WATCHER_H_
