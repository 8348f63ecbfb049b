// Notices when the source of a node's results has stopped: the sync that follows it, or all agents
// that run external checks (docs/guides/external-checks.md#stale-results).
#ifndef KONSUL_CORE_CLUSTER_STALE_H_
#define KONSUL_CORE_CLUSTER_STALE_H_

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/api/node.h"
#include "core/catalog/node.h"

namespace konsul::cluster {

struct StoppedSource {
  std::string name_space;
  std::string reason;  // a sentence that says what to do
  size_t nodes = 0;    // that depend on it; 0: unknown
  // The numbers of those nodes that have instances in each namespace, if the source is shared.
  std::map<std::string, size_t> nodes_of = {};
};

// Owned by one job of the leader. It scans the nodes only after they have changed.
class SourceSurvey {
 public:
  static constexpr char kRunners[] = "external checks";  // the name of that source

  explicit SourceSurvey(api::Node& root) : root_(root) {}

  // Suspends. Errors are those of api::FrozenTables.
  absl::Status Update();
  // By name: kRunners, or the lock of a sync.
  const std::map<std::string, StoppedSource>& stopped() const { return stopped_; }
  // The names of the sources that this node depends on, as far as they can have stopped.
  std::vector<std::string> SourcesOf(const catalog::Node& node) const;
  // Whether some node has the metadata or the check of stale results.
  bool has_marks() const { return has_marks_ || has_stray_checks_; }

 private:
  absl::Status ScanNodes();
  absl::Status SurveySync(const std::string& lock, size_t nodes);
  absl::Status SurveyRunners();
  absl::Status FindUnchecked();

  api::Node& root_;
  Index scanned_ = {};
  std::map<std::string, size_t> followed_;  // the number of nodes, by lock
  std::vector<std::string> runners_;
  bool has_external_ = false, has_marks_ = false;
  // A registration has replaced a node's metadata. Removing its check does not change the node.
  bool has_stray_checks_ = false;
  // While no agent runs external checks: the keys of the nodes that have results of one.
  std::optional<std::set<std::string>> unchecked_;
  std::map<std::string, size_t> unchecked_of_;  // their numbers, by namespace
  std::map<std::string, StoppedSource> stopped_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_CORE_CLUSTER_STALE_H_
