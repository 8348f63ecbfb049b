#include "core/migration/feature.h"

#include "core/api/execute.h"
#include "core/api/runtimes.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/migration/relay.h"

namespace konsul::migration {
namespace {

class Canceller final : public api::Job {
 public:
  explicit Canceller(api::Node& root) : root_(root) {}

  absl::Status Round() override {
    KONSUL_ASSIGN_OR_RETURN(const Migration migration, MigrationOf(*root_.store.Read()));
    if (std::exchange(since_, migration.since) != migration.since)
      deadline_ = root_.env.After(migration.limit);
    if (!migration.IsCuttingOver() || root_.env.clock.Now() < deadline_ ||
        mutation::On(Mutation::kHoldNeverEnds)) {
      return absl::OkStatus();
    }
    root_.env.logger.Warn("migration", "cancelling a cut-over that has taken too long");
    return api::ExecuteAsServer(root_, Change{.step = Step::kCancel, .attempt = migration.attempt})
        .status();
  }

 private:
  api::Node& root_;
  uint64_t since_ = 0;
  Instant deadline_;
};

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) {
  runtimes.Add<Relay>(runtimes.settings().Get<LinkFactory>());
}

std::unique_ptr<api::Job> MakeCanceller(api::Node& root) {
  return std::make_unique<Canceller>(root);
}

}  // namespace konsul::migration
