#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "core/api/execute.h"
#include "core/state/meta.h"
#include "core/timeline/feature.h"

namespace konsul::timeline {
namespace {

class MilestoneJob final : public api::Job {
 public:
  explicit MilestoneJob(api::Node& node) : node_(node) {}

  absl::Status Round() override {
    using state::Table;
    const std::optional<std::string> earlier = std::move(restore_);
    restore_ =
        std::string(node_.store.Read()->Get(Table::kMeta, state::kMetaRestored).value_or(""));
    const server::ServerStats stats = node_.cluster.Stats();
    const bool elected = !earlier.has_value();
    // The first election is no change.
    const bool changed = elected ? stats.term != Term(1) : earlier != restore_;
    // The servers' own service is always there.
    const bool has_services = node_.store.CountRows(Table::kServiceChanges) > 1 ||
                              node_.store.CountRows(Table::kNodeScopes) > 0;
    if (!changed || !has_services || stats.level < Milestone::kLevel) return absl::OkStatus();
    const Milestone milestone{elected ? stats.name : "", Duration(node_.env.clock.WallNow().ns)};
    // Not retried: a second entry would report a change that did not happen.
    return api::ExecuteAsServer(node_, milestone).status();
  }

 private:
  api::Node& node_;
  std::optional<std::string> restore_;  // the last one, as of the last round
};

}  // namespace

std::unique_ptr<api::Job> MakeMilestoneJob(api::Node& node) {
  return std::make_unique<MilestoneJob>(node);
}

}  // namespace konsul::timeline
