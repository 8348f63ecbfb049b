// The catalog as one request may read it: the cached model (model.h) and the tables of the same
// moment, filtered by the caller's ACLs. An instance is visible if its service and its node are.
#ifndef KONSUL_CORE_BROWSE_VIEW_H_
#define KONSUL_CORE_BROWSE_VIEW_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/base/ids.h"
#include "core/browse/model.h"
#include "core/browse/paging.h"
#include "core/browse/summaries.h"
#include "core/fiber/mutex.h"

namespace konsul::browse {

inline constexpr absl::string_view kFoldSidecars = "fold-sidecars";

// An api::Query that any change to a node, instance or check wakes.
absl::StatusOr<Index> WatchCatalog(const state::ReadTxn& txn, state::WatchSet& watches);

// Lives on the stack of a handler, and keeps other requests from the model until Release. All
// methods that return a status may suspend, and return the errors of api::FrozenTables.
class View {
 public:
  // The rollup is valid during the call; the key and the labels until Release.
  using VisitService = absl::FunctionRef<absl::Status(absl::string_view key, const Rollup&)>;
  using Names = std::set<std::string, std::less<>>;

  explicit View(api::Call& call) : call_(call) {}

  // Call first. As api::Freeze; a query that has to wait does not touch the model.
  absl::Status Open(api::Query query);
  // Only tables() may be used afterwards.
  void Release() { lock_.reset(); }
  const api::FrozenTables& tables() const { return *tables_; }

  // From now on, an instance is at most as healthy as its visible sidecars, and Services skips the
  // sidecars' own services. With keys in `names`, only for those services. Call at most once. The
  // cost grows with the number of services and of unhealthy sidecars.
  absl::Status FoldSidecars(const Names& names = {});
  bool has_sidecars() const { return !folded_.empty(); }
  // The key of the least healthy sidecar that is folded into the instance, or empty.
  absl::StatusOr<std::string> SidecarOf(absl::string_view key);

  // Each visits in ascending order of keys. A service without visible instances is skipped.
  absl::Status Services(VisitService visit);
  absl::Status Service(absl::string_view name, VisitService visit);
  absl::StatusOr<Counts> CountNodes();
  // These offer at least the rows that the selection wants. With keys in `names`, only those nodes.
  absl::Status Nodes(const Names& names, Selection& selection);
  // Of the service, the node and the ID. Empty matches all, but not both service and node.
  absl::Status Instances(absl::string_view service, absl::string_view node, absl::string_view id,
                         Selection& selection);

 private:
  // The sidecars of one service.
  struct Folded {
    std::vector<Model::Service*> proxies;
    uint64_t sidecars = 0;
    std::map<absl::string_view, Status> worsened;  // by the keys of Model::instances
  };

  // Of the visible instances; as Model::RollupOf.
  absl::StatusOr<const Rollup*> RollupOf(Model::Service& service);
  // False if an unhealthy sidecar has no instance to show its failure.
  absl::StatusOr<bool> Fold(const Model::Service& proxy, const Model::Service& service,
                            Folded& into);
  Health FoldedHealth(absl::string_view key, const Model::Instance& instance) const;
  absl::Status Refresh(api::Query query);
  absl::Status Visit(Model::Map<Model::Service>::value_type& entry, VisitService visit);
  absl::Status MarkVisibleNodes();
  bool SeesService(absl::string_view name) const;
  bool SeesNode(absl::string_view name) const;

  api::Call& call_;
  std::optional<Summaries> uncached_;  // for a node without that runtime
  Summaries* summaries_ = nullptr;
  Model* model_ = nullptr;
  std::optional<fiber::MutexLock> lock_;
  std::unique_ptr<api::FrozenTables> tables_;
  bool all_services_ = true, all_nodes_ = true;  // are readable
  uint64_t audience_ = Model::kAllNodes;         // set by MarkVisibleNodes
  // By the keys of Model::services.
  std::map<absl::string_view, Folded> folded_;
  std::set<absl::string_view> skipped_;
};

}  // namespace konsul::browse

#endif  // KONSUL_CORE_BROWSE_VIEW_H_
