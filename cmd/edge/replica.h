// An edge node's KV store and catalog. It takes the place of Raft for the usual handlers: commands
// run on the journal's tables, and writes below shared prefixes are queued for the servers.
//
// Owned by the node; its references outlive it. Only Execute and Confirm suspend.
#ifndef KONSUL_CMD_EDGE_REPLICA_H_
#define KONSUL_CMD_EDGE_REPLICA_H_

#include "core/edge/store/protocol.h"
#include "core/server/consensus.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"
#include "core/state/tombstones.h"
#include "storage/journal/tables.h"

namespace konsul::edge {

class Replica final : public server::Consensus {
 public:
  // Without a cluster, all keys are local.
  Replica(const env::Env& env, journal::Journal& journal, journal::Tables& tables, std::string node,
          bool standalone)
      : env_(env),
        journal_(journal),
        tables_(tables),
        node_(std::move(node)),
        standalone_(standalone) {}
  // DataLoss.
  absl::Status Load();

  absl::StatusOr<std::string> Execute(std::string command, Instant deadline) override;
  absl::StatusOr<server::ReadPoint> ReadBarrier(server::Consistency, Instant) override;
  std::string LeaderAddress() const override { return ""; }
  std::vector<std::string> PeerAddresses() const override { return {}; }

  // Stores an item from the servers; an empty value removes it. DataLoss if it is malformed.
  absl::Status Store(const Item& item);
  // Visits the ID and the hash of each item.
  void ScanItems(absl::FunctionRef<void(absl::string_view, uint64_t)> visit) const;
  // The oldest queued writes.
  absl::StatusOr<std::vector<KeyWrite>> NextWrites(size_t bytes_max) const;
  // The servers have decided on a write, so the key has to be fetched again.
  void Settle(const KeyWrite& write);
  size_t pending_writes() const { return queue_.size(); }

  // The servers' clock, as well as it is known. It advances with the monotonic clock.
  Duration Now() const { return time_ + (env_.clock.Now() - time_at_); }
  void SetTime(Duration now);
  // All items are at least as new as this time of the servers.
  absl::Status Confirm(Duration time);
  Duration confirmed() const { return clock_.confirmed; }
  bool standalone() const { return standalone_; }
  // Since the servers last confirmed all items.
  Duration Staleness() const { return standalone_ ? 0s : std::max(Now() - clock_.confirmed, 0ns); }
  bool synced() const { return standalone_ || clock_.confirmed > 0s; }
  // Higher than all earlier ones that are durable.
  uint64_t NextSequence();

  const Site& site() const { return site_; }
  bool online = false;
  std::function<void()> on_write = [] {};

 private:
  struct Clock {
    Duration latest{}, offset{}, confirmed{};  // `offset` is from this machine's wall clock
    uint64_t sequence = 0;
    static constexpr auto Fields() {
      return record::List(Hidden(&Clock::latest, 0), Hidden(&Clock::offset, 1),
                          Hidden(&Clock::confirmed, 2), Hidden(&Clock::sequence, 3));
    }
  };

  void SaveClock();
  state::OutcomeOr Transact(absl::FunctionRef<state::OutcomeOr(state::Effects&)> change);
  state::OutcomeOr Dispatch(state::Effects& effects, absl::string_view command);
  absl::Status Admit(absl::string_view key, bool conditional, size_t bytes) const;
  void Enqueue(KeyWrite write);
  void Dequeue(const std::string& key);
  state::OutcomeOr StoreInstance(state::Effects& effects, const Item& item);

  const env::Env env_;
  journal::Journal& journal_;
  journal::Tables& tables_;
  const std::string node_;
  const bool standalone_;
  state::Tombstones tombstones_{state::kTombstonesMax};
  Site site_;
  std::map<std::string, uint64_t> queue_;  // the sequence number of each key's write
  size_t queue_bytes_ = 0;
  Clock clock_;
  Duration time_{};
  Instant time_at_;
};

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_REPLICA_H_
