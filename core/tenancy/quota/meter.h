// A server's metering, and the source of its admission limits. It counts in memory, and writes what
// has changed to the log once per flush interval (docs/internals/decisions/0036).
//
// A runtime of servers (core/api/runtime.h).
#ifndef KONSUL_CORE_TENANCY_QUOTA_METER_H_
#define KONSUL_CORE_TENANCY_QUOTA_METER_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/admission.h"
#include "core/api/metering.h"
#include "core/api/node.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/fiber/scheduler.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"
#include "core/tenancy/quota/records.h"
#include "core/tenancy/quota/report.h"

namespace konsul::quota {

// The numbers are part of stored hashes. kServices stands for all services of a namespace.
enum class Used : uint8_t { kKey = 1, kFolder, kService, kServices, kToken };
api::Metering::Item ItemOf(uint64_t scope, Used kind, absl::string_view name);

class Meter final : public api::Metering, public api::Runtime {
 public:
  static constexpr size_t kServicesMax = 10'000;  // of one namespace

  // Enters itself and its api::Admission in the root node. Both arguments outlive it.
  Meter(api::Node& root, state::WatchIndex& watches);
  ~Meter() override;

  void Start(fiber::Group& fibers) override;
  // Tries to store what has been counted.
  void Drain(Instant deadline) override;
  // Those of all namespaces.
  void AppendMetrics(std::vector<api::Reading>& readings) override;

  // Whether this server has seen a use that it has not flushed yet.
  bool IsUsed(Item item) const { return (uses_[PageOf(item)] & SlotsOf(item)) == SlotsOf(item); }

  void Count(const api::Endpoint& endpoint, const api::Call& call, int status,
             const api::Limiter* payer, std::vector<Item>* items) override;
  void Use(Item item) override { uses_[PageOf(item)] |= SlotsOf(item); }
  void UseKey(const api::Node& node, absl::string_view key, bool prefix) override;
  void UseService(const api::Node& node, absl::string_view name) override;

 private:
  // Since the last flush.
  struct Counts {
    std::string name_space;
    uint64_t reads = 0, writes = 0;
    std::map<std::string, uint64_t, std::less<>> services = {};
  };

  Counts& CountsOf(uint64_t scope, absl::string_view name);
  void NoteUses(api::Uses uses, const api::Call& call, absl::FunctionRef<void(Item)> use);
  // Everything below may suspend.
  // Flushes and checks the budgets until the fiber is cancelled.
  void Run();
  absl::Status Send(bool samples, Instant deadline);
  absl::Status Collect(bool samples);
  // The levels that differ from the stored ones.
  absl::StatusOr<std::vector<UsageRow>> Sample() const;
  absl::Status CheckBudgets();
  // In place of a flush while metering is disabled.
  absl::Status Discard();

  api::Node& node_;
  const bool disabled_;  // lookups are still counted, for api::Tally
  api::Admission admission_;
  fiber::WaitList changed_;  // the settings have
  std::map<uint64_t, Counts> counts_;
  std::vector<uint64_t> uses_;  // the slots of each page
  std::deque<Flush> pending_;   // in order; the first may have been applied
  Instant collected_;
  bool sending_ = false;
  uint64_t run_ = 0, sequence_ = 0, failures_ = 0;
  Index sampled_;
  std::vector<Budget> budgets_;  // on the leader
  std::vector<state::WatchIndex::Following> following_;
};

}  // namespace konsul::quota

#endif  // KONSUL_CORE_TENANCY_QUOTA_METER_H_
