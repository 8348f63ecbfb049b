// A server's cache for /v1/browse. The model is loaded by the first request; later requests apply
// only the keys that have changed since. Nothing here is replicated or stored.
#ifndef KONSUL_CORE_BROWSE_SUMMARIES_H_
#define KONSUL_CORE_BROWSE_SUMMARIES_H_

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "core/api/node.h"
#include "core/base/ids.h"
#include "core/browse/model.h"
#include "core/fiber/mutex.h"
#include "core/state/table.h"
#include "core/state/watch_index.h"

namespace konsul::browse {

// A runtime of servers and namespaces. It is not keyed by segment, so filtered reads lack it.
// Fibers of the node's scheduler only. Requests read the model through View (view.h).
class Summaries final : public api::Runtime {
 public:
  // Changed keys that no request has applied yet. With more, the next request reloads the model.
  static constexpr size_t kChangesMax = 16'384;

  // Follows no changes, so it is valid for one request only.
  explicit Summaries(api::Node& node) : node_(node), mutex_(node.env.scheduler) {}
  // Follows the changes.
  Summaries(api::Node& node, state::WatchIndex& watches);

  // Frees the model of a deleted namespace in several time slices.
  void Stop() override;

  // At least the index at which a lock was last acquired or released, which no table records.
  Index LocksIndex();

  // Visits the services by name, regardless of ACLs. `visit` returns the cost of its work, in the
  // bytes of LongReads::Work. Suspends between visits, and returns the errors of api::FrozenTables.
  absl::Status ForEachService(
      absl::FunctionRef<size_t(const std::string&, const Model::Service&)> visit);

 private:
  friend class View;

  void Note(state::Table table, std::vector<std::string> keys);
  void Invalidate();
  // With the mutex held, and no suspension since `tables` were opened. Suspends.
  absl::Status Update(const api::FrozenTables& tables);

  api::Node& node_;
  fiber::Mutex mutex_;  // guards model_
  Model model_;
  bool loaded_ = false;  // model_ and changes_ together equal the tables
  std::vector<Model::Change> changes_;
  std::optional<Index> locks_index_;
  std::vector<state::WatchIndex::Following> following_;
};

}  // namespace konsul::browse

#endif  // KONSUL_CORE_BROWSE_SUMMARIES_H_
