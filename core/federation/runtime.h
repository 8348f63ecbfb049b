// The part of replication that a server keeps outside the tables: its contact with other
// datacenters, from which it knows its lease and its lag, and the leader's background work.
//
// A runtime of servers (core/api/runtime.h). Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_FEDERATION_RUNTIME_H_
#define KONSUL_CORE_FEDERATION_RUNTIME_H_

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "core/api/federation.h"
#include "core/api/node.h"
#include "core/federation/options.h"
#include "core/federation/records.h"
#include "core/federation/streams.h"
#include "core/fiber/mutex.h"
#include "core/state/watch_index.h"

namespace konsul::federation {

class Runtime final : public api::Replication, public api::Runtime {
 public:
  // What this server knows of another datacenter.
  struct Peer {
    explicit Peer(const env::Env& env) : since(env.clock.Now()), hurry(env.scheduler) {}

    Instant since;  // the last contact, or when this server began to try
    WallTime succeeded;
    absl::Status status;  // of the last attempt
    Role acl, dr;
    Instant leased = Instant::Past();  // when it was last asked and then confirmed `dr`
    bool wanted = false;               // somebody waits for the next contact
    fiber::Condition hurry;
  };

  // Enters itself in `node`. Both references outlive it.
  Runtime(api::Node& node, state::WatchIndex& watches, const Options& options);
  ~Runtime() override { node_.replication = nullptr; }
  static Runtime& Of(const api::Node& node) { return node.root.Get<Runtime>(); }

  // Both do nothing on a server without Node::datacenters.
  void Start(fiber::Group& fibers) override;
  void AppendMetrics(std::vector<api::Reading>& readings) override;

  // Until the fiber is cancelled.
  void Run();

  // A request of another datacenter to kPullPath or kContactPath. Suspends.
  http::Response Serve(const http::Request& request);

  // The datacenter that has to take this request because it changes global ACL objects; empty: this
  // one. Never suspends.
  std::string OwnerOf(const http::Request& request) const;
  // Whether writes at the ACL primary reach this datacenter only after an operator accepts them.
  bool IsHeld() const;
  // The ACL primary if it was never moved, for WAN gossip to keep two of them apart; else empty.
  std::string InitialPrimary() const;

  // Sends `contact` and adopts the response's roles. Suspends; errors as of Send (transfer.h).
  absl::Status Exchange(const std::string& datacenter, Contact contact);

  // As this server has applied them; without any if they are damaged.
  Settings settings() const;
  // Null before the first attempt.
  const Peer* PeerOf(const std::string& datacenter) const;
  bool HasLease(const Role& dr) const;
  // As LagOf.
  int64_t Lag(const Inflow& inflow);
  std::vector<std::string> SplitBrain() const;
  // The metrics of replication. Equal names are adjacent.
  std::vector<api::Reading> Readings();

  bool OwnsAcls() const override;
  bool CatchUp() override;
  std::string PortableToken(const std::string& secret) const override;
  absl::StatusOr<std::string> UnderLease(std::string command, Execute execute) override;
  absl::Status CheckRestore() const override;
  bool IsConfigured() const override;
  bool IsDrPrimary() const override;
  std::optional<int64_t> LagOf(absl::string_view key, bool prefix) override;

 private:
  // Of one inflow.
  struct Progress {
    struct Sample {
      Instant asked;
      Position position;
    };
    std::deque<Sample> ahead;  // the source's positions that the cursor has not reached
    Sample reached = {Instant::Past()};
  };

  Peer& PeerFor(const std::string& datacenter);
  void KeepContact(const std::string& datacenter);
  absl::StatusOr<Contact> Respond(const Contact& theirs);
  // Null while the cursor is incomplete, or has reached none.
  const Progress::Sample* Reached(const Inflow& inflow);

  // leader.cc
  void Lead(const Settings& settings);
  absl::Status FollowConfiguration(const Settings& settings);
  absl::Status FailOver(const Settings& settings, Instant& fenced);
  absl::Status PruneJournal(const Settings& settings, const std::string& stream);
  absl::Status PublishRoots(const Settings& settings);

  api::Node& node_;
  state::WatchIndex& watches_;
  const Options options_;
  const Instant started_;
  bool current_ = false;  // the tables have caught up since the start
  std::map<std::string, Peer> peers_;
  std::map<Inflow, Progress> progress_;
};

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_RUNTIME_H_
