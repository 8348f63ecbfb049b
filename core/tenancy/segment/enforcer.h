// Decides a client's segment, and which rows of the catalog it may discover.
//
// A runtime of servers. Never suspends.
#ifndef KONSUL_CORE_TENANCY_SEGMENT_ENFORCER_H_
#define KONSUL_CORE_TENANCY_SEGMENT_ENFORCER_H_

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/api/segments.h"
#include "core/base/ids.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"
#include "core/tenancy/segment/policy.h"

namespace konsul::segment {

struct Client {
  // Unavailable for an agent that is not in the catalog yet.
  static absl::StatusOr<Client> Of(const api::Origin& origin, const Policy& policy,
                                   const api::Node& root);

  std::string segment;
  absl::string_view source;  // "cidr", "node" or "unassigned"
  std::string node = {};     // as api::SegmentView::node
  Index changed = {};        // of that node
};

class Enforcer final : public api::Segments, public api::Runtime {
 public:
  // Enters itself in the root node.
  Enforcer(api::Node& root, state::WatchIndex& watches);
  ~Enforcer() override { root_.segments = nullptr; }

  void AppendMetrics(std::vector<api::Reading>& readings) override;
  absl::StatusOr<std::shared_ptr<api::SegmentView>> ViewOf(const api::Origin& origin) override;
  std::string SegmentAt(const std::string& address) override;

 private:
  absl::Status Load();

  api::Node& root_;
  std::shared_ptr<const Policy> policy_;  // null: it has to be read again
  std::optional<state::WatchIndex::Following> following_;
};

}  // namespace konsul::segment

#endif  // KONSUL_CORE_TENANCY_SEGMENT_ENFORCER_H_
