// The oracles of one datacenter, fed by one observer per server.
//
// Owned by the runner. Called from fibers of the servers while the world steps; the runner looks at
// the findings afterwards.
#ifndef KONSUL_SIM_CLUSTER_ORACLES_H_
#define KONSUL_SIM_CLUSTER_ORACLES_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/server/observer.h"
#include "sim/checkers/findings.h"
#include "sim/checkers/server_oracle.h"
#include "sim/checkers/server_oracles.h"

namespace konsul::report {
class Recorder;
}

namespace konsul::cluster {

class Oracles {
 public:
  explicit Oracles(checkers::Findings& findings) : servers(findings) {}

  checkers::ServerOracles servers;
  // All that are told what servers do: the ones above, and those that workloads add.
  std::vector<checkers::ServerOracle*> all = servers.all();

  // Terms whose leader has shown itself, and configurations that leaders have appended, since this
  // was last asked.
  size_t TakeNewLeaders();
  size_t TakeNewConfigurations();
  // Snapshots that leaders began to send since this was last asked.
  size_t TakeNewSnapshots() { return std::exchange(snapshots_begun, 0); }

  // Sees what the oracles see, for a picture of the run; null when nobody wants one.
  report::Recorder* recorder = nullptr;

  // What happened on servers, for the report.
  uint64_t restores = 0;
  uint64_t compactions = 0;
  size_t snapshots_begun = 0;
  uint64_t copies = 0;
  uint64_t entries_rolled_back = 0;  // that servers had applied, and lacked after a rollback

 private:
  size_t leaders_told_ = 0;
  size_t configurations_told_ = 0;
};

// The window into the servers of one machine. Outlives their processes; Mute while a process is
// killed, because what dying fibers do reaches nobody.
class NodeObserver : public server::Observer {
 public:
  // `number` of the machine among those of all datacenters, from 0; `address` is its IP address.
  NodeObserver(Oracles& oracles, size_t number, std::string address)
      : oracles_(oracles), number_(number), address_(std::move(address)) {}
  // For the one process of a copy. Oracles know it by an ID of its own; the recorder omits it.
  NodeObserver(Oracles& oracles, std::string address)
      : oracles_(oracles), address_(std::move(address)), copy_(++oracles.copies) {}

  void Mute(bool muted);

  // The disk was taken away: the next server is somebody else, or has lost its memory.
  void Forget();
  // The disk was put back to an earlier image.
  void RolledBack();

  void OnStart(const raft::Raft& raft) override;
  void OnEnd() override { raft_ = nullptr; }
  void OnStep(const raft::Message& message) override;
  void OnReady(const raft::Raft& raft, const raft::Ready& ready) override;
  void OnPersisted(const raft::Raft& raft) override;
  void OnApplied(NodeId node, Index index, const Hash128& digest) override;
  void OnDataLoss(const absl::Status& status) override { data_loss_ = status; }
  uint64_t OnCall(const server::PeerCall& call) override;
  void OnAnswer(uint64_t call, const absl::Status& status, uint64_t have) override;

  // Its consensus while a process runs and has its log recovered, else null.
  const raft::Raft* raft() const { return raft_; }
  bool leads() const { return raft_ != nullptr && raft_->status().role == raft::Role::kLeader; }
  // What its consensus knows now, for people; "not running" when it does not.
  std::string Describe() const;
  Index applied() const { return applied_; }
  // Entries of its log that it holds in memory.
  uint64_t log_entries() const {
    return raft_ == nullptr ? 0 : raft_->status().last_index - raft_->status().log_base;
  }
  // 0 until the server has shown itself.
  NodeId id() const { return id_; }
  // At how many moments something became durable.
  uint64_t persisted() const { return persisted_; }
  // What it found damaged since this was last asked.
  absl::Status TakeDataLoss() { return std::exchange(data_loss_, absl::OkStatus()); }
  // The index of the latest configuration that it ever had in its log.
  Index configuration_index() const { return configuration_index_; }

 private:
  raft::Status StatusOf(const raft::Raft& raft) const;
  report::Recorder* recorder() const { return copy_ == 0 ? oracles_.recorder : nullptr; }

  Oracles& oracles_;
  const size_t number_ = 0;
  const std::string address_;
  const uint64_t copy_ = 0;  // added to the ID of a copy
  const raft::Raft* raft_ = nullptr;
  bool muted_ = false;
  NodeId id_;
  bool rolled_back_ = false;  // since its last start
  Index applied_;
  Index base_;
  Index configuration_index_;
  std::optional<Index> restores_;  // a snapshot of then or later is to be loaded
  // The hard states of the batches that are being written, oldest first.
  std::deque<std::optional<raft::HardState>> hard_states_;
  uint64_t persisted_ = 0;
  absl::Status data_loss_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_ORACLES_H_
