// A cluster of one that always agrees: commands are applied to a memory store at once, after the
// fiber has given way once as it would in a real server.
#ifndef KONSUL_TESTS_SUPPORT_NET_API_FAKE_CONSENSUS_H_
#define KONSUL_TESTS_SUPPORT_NET_API_FAKE_CONSENSUS_H_

#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/fiber/scheduler.h"
#include "sim/rig/cluster.h"
#include "tests/support/core/state/memory_store.h"

namespace konsul::net_api {

class FakeConsensus : public sim::rig::Cluster {
 public:
  FakeConsensus(fiber::Scheduler& scheduler, state::MemoryStore& store)
      : Cluster(scheduler, store), scheduler_(scheduler), store_(store) {
    // As in a real log, the first entry is the first leader's own.
    KONSUL_CHECK(Apply("").ok());
  }

  absl::StatusOr<std::string> Execute(std::string command, Instant deadline) override {
    last_deadline = deadline;
    if (absl::Status status = GiveWay(); !status.ok()) return status;
    if (!failure.ok()) return failure;
    return Apply(command);
  }

  absl::StatusOr<server::ReadPoint> ReadBarrier(server::Consistency consistency,
                                                Instant deadline) override {
    last_deadline = deadline;
    last_consistency = consistency;
    if (consistency != server::Consistency::kStale) {
      if (absl::Status status = GiveWay(); !status.ok()) return status;
      if (!failure.ok()) return failure;
    }
    return server::ReadPoint{!leader.empty(), last_contact, age};
  }

  std::string LeaderAddress() const override { return leader; }
  std::vector<std::string> PeerAddresses() const override { return peers; }

  std::string leader = "127.0.0.1:8300";
  std::vector<std::string> peers = {"127.0.0.1:8300", "127.0.0.2:8300"};
  Duration last_contact{}, age{};
  absl::Status failure;
  Instant last_deadline;
  server::Consistency last_consistency = server::Consistency::kDefault;

 private:
  absl::Status GiveWay() {
    KONSUL_CHECK(store_.unfrozen_transactions() == 0, "a transaction is held across a suspension");
    return scheduler_.Yield();
  }

  fiber::Scheduler& scheduler_;
  state::MemoryStore& store_;
};

}  // namespace konsul::net_api

#endif  // KONSUL_TESTS_SUPPORT_NET_API_FAKE_CONSENSUS_H_
