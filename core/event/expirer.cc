// The leader task that expires user events after `event_retention`.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/execute.h"
#include "core/api/feature.h"
#include "core/api/node.h"
#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/event/feature.h"
#include "core/event/retention.h"

namespace konsul::event {
namespace {

// Events without a time count as fired at this server's first round, in whichever term that was.
struct Epoch final : api::Runtime {
  explicit Epoch(api::Node&) {}
  std::optional<Duration> started;
};

class Expirer final : public api::Job {
 public:
  explicit Expirer(api::Node& node) : node_(node) {}

  absl::Status Round() override {
    std::optional<Duration>& started = node_.root.Get<Epoch>().started;
    if (!started) started = Duration(node_.env.clock.WallNow().ns);
    while (true) {
      const Duration cutoff =
          Duration(node_.env.clock.WallNow().ns) - node_.options.event_retention;
      const absl::StatusOr<uint64_t> through = DueThrough(*node_.store.Read(), cutoff, *started);
      if (!through.ok() || *through == 0) return through.status();
      KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node_, Expire{*through}).status());
      KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
    }
  }
  std::optional<Duration> pause() const override {
    return std::clamp<Duration>(node_.options.event_retention / 10, 100ms, 10s);
  }

 private:
  api::Node& node_;
};

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<Epoch>(); }

std::unique_ptr<api::Job> MakeExpirer(api::Node& node) {
  if (node.options.event_retention <= Duration::zero()) return nullptr;
  return std::make_unique<Expirer>(node);
}

}  // namespace konsul::event
