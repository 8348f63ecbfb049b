// Ends the reads that wait on a server which can no longer tell whether its state is current
// (docs/reference/guarantees.md#waiting-reads). A lock holder learns from that error that it must
// stop, so the error has to come before the other servers can give the lock away.
//
// A runtime of a server's root node. Fibers of the node's scheduler only; only Barrier suspends.
#ifndef KONSUL_CORE_API_QUORUM_H_
#define KONSUL_CORE_API_QUORUM_H_

#include <functional>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/node.h"
#include "core/api/runtime.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/server/consensus.h"
#include "core/server/contact.h"

namespace konsul::api {

class Quorum final : public Runtime {
 public:
  Quorum(Node& node, Duration election_timeout, std::function<server::Contact()> contact);

  // Null on a node without Raft.
  static Quorum* Of(const Node& node) { return node.root.Find<Quorum>(); }

  void Start(fiber::Group& fibers) override;

  // Unavailable while this server is cut off from the quorum, or far behind it.
  absl::Status Check() const;
  // Whether clients that have a choice should move, before Check fails.
  bool IsBehind() const;
  // Woken when Check begins to fail.
  fiber::WaitList& lost() { return lost_; }

  // Consensus::ReadBarrier, which also fails as soon as Check does.
  absl::StatusOr<server::ReadPoint> Barrier(server::Consistency consistency, Instant deadline);
  // Makes a stream fail when Check does. This runtime outlives the result.
  std::shared_ptr<http::BodyStream> Guard(std::shared_ptr<http::BodyStream> stream);

 private:
  void Run();
  absl::Status Measure() const;
  Duration Silence() const;
  Duration Lag() const;

  Node& node_;
  const Duration silence_max_;
  const Duration lag_max_;
  const std::function<server::Contact()> contact_;
  const Instant started_;
  Instant last_cut_off_;  // lag counts only from then
  int failures_ = 0;      // of Measure, in a row
  fiber::WaitList lost_;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_QUORUM_H_
