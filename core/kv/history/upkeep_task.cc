// The leader task of KV history.
#include <algorithm>
#include <memory>
#include <optional>

#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/kv/history/feature.h"

namespace konsul::history {
namespace {

// Between the commands of a long eviction, to leave most of the time to clients.
constexpr Duration kPause = 10ms;

class UpkeepJob final : public api::Job {
 public:
  explicit UpkeepJob(api::Node& node) : node_(node) {}

  absl::Status Round() override {
    pause_.reset();
    const Duration now(std::max<int64_t>(node_.env.clock.WallNow().ns, 1));
    {
      const api::FrozenTables tables(node_.long_reads, node_.store);
      const absl::StatusOr<bool> needed = NeedsUpkeep(tables, now);
      KONSUL_RETURN_IF_ERROR(tables.status());
      if (!needed.ok() || !*needed) return needed.status();
    }
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node_, Upkeep{now}).status());
    pause_ = kPause;
    return absl::OkStatus();
  }
  std::optional<Duration> pause() const override { return pause_; }

 private:
  api::Node& node_;
  std::optional<Duration> pause_;
};

}  // namespace

std::unique_ptr<api::Job> MakeUpkeepJob(api::Node& node) {
  return std::make_unique<UpkeepJob>(node);
}

}  // namespace konsul::history
