// A scripted cluster in place of Raft: commands are applied to the real state machine at once.
// Hooks, or a subclass, add delays and faults. Nothing else suspends.
#ifndef KONSUL_SIM_RIG_CLUSTER_H_
#define KONSUL_SIM_RIG_CLUSTER_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/node.h"
#include "core/base/status.h"
#include "core/features/table_machine.h"

namespace konsul::sim::rig {

// Outlives the nodes that use it. Fibers of one scheduler only.
class Cluster : public server::Consensus, public server::Operator {
 public:
  // Empty: the command is applied.
  using Result = std::optional<absl::StatusOr<std::string>>;

  // `store` outlives it. `changes` stays empty until machine().RecordIn(changes).
  Cluster(fiber::Scheduler& scheduler, state::TableStore& store,
          const state::ChangeLog::Options& bounds = {})
      : watches(scheduler),
        changes(scheduler, bounds),
        store_(store),
        machine_(features::TableMachine::Open(store).value()) {
    machine_->PublishTo(watches);
  }

  // For a node that reads the tables through `view`; null: directly.
  api::Node::Parts Parts(state::TableStore* view = nullptr) {
    return {*this, *this, view == nullptr ? store_ : *view, watches, changes, process_};
  }
  // Applies the next log entry without the hooks. Returns the encoded state::Outcome, or the
  // store's error.
  absl::StatusOr<std::string> Apply(absl::string_view command) {
    KONSUL_ASSIGN_OR_RETURN(auto results, machine_->Apply({{applied() + 1, command}}));
    return std::move(results.front());
  }
  Index applied() const { return machine_->applied(); }
  features::TableMachine& machine() { return *machine_; }

  absl::StatusOr<std::string> Execute(std::string command, Instant) override {
    Result scripted = on_execute ? on_execute(command) : std::nullopt;
    return scripted ? *std::move(scripted) : Apply(command);
  }
  absl::StatusOr<server::ReadPoint> ReadBarrier(server::Consistency, Instant) override {
    if (on_barrier) KONSUL_RETURN_IF_ERROR(on_barrier());
    return read_point;
  }
  absl::StatusOr<server::Membership> Members(bool, Instant) override {
    if (on_members) KONSUL_RETURN_IF_ERROR(on_members());
    return members;
  }
  server::ServerStats Stats() const override {
    if (on_stats) on_stats();
    return stats;
  }
  std::vector<std::string> ServersBelow(uint64_t) const override { return old_servers; }
  std::string LeaderAddress() const override { return ""; }
  std::vector<std::string> PeerAddresses() const override { return {}; }

  absl::Status TransferLeadership(NodeId, Instant) override { return Unscripted(); }
  absl::Status AddServer(const raft::Member&, Instant) override { return Unscripted(); }
  absl::Status RemoveServer(NodeId, Instant) override { return Unscripted(); }
  absl::Status Leave(bool, Instant) override { return Unscripted(); }
  absl::StatusOr<Index> TakeSnapshot(Instant) override { return Unscripted(); }
  absl::StatusOr<std::unique_ptr<server::SnapshotFile>> OpenSnapshot(Instant) override {
    return Unscripted();
  }
  absl::StatusOr<std::unique_ptr<server::SnapshotSpool>> SpoolSnapshot() override {
    return Unscripted();
  }
  absl::Status SweepSnapshots() override { return Unscripted(); }
  absl::Status Join(const std::string&, Instant) override { return Unscripted(); }
  static absl::Status Unscripted() { return absl::UnimplementedError("not scripted"); }

  state::WatchIndex watches;
  state::ChangeLog changes;

  // Each hook is optional and runs first in its call. An error fails the call.
  std::function<Result(const std::string& command)> on_execute;
  std::function<absl::Status()> on_barrier, on_members;
  std::function<void()> on_stats;
  server::ReadPoint read_point = {.known_leader = true};
  server::Membership members;
  server::ServerStats stats;
  std::vector<std::string> old_servers;  // below every feature level

 private:
  state::TableStore& store_;
  const std::unique_ptr<features::TableMachine> machine_;
  api::NoProcess process_;
};

}  // namespace konsul::sim::rig

#endif  // KONSUL_SIM_RIG_CLUSTER_H_
