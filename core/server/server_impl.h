// The parts of a server put together. Included by its own .cc files and tests only:
//
//   server.cc            start, failure, what consensus wants done
//   server_writes.cc     commands
//   server_reads.cc      read barriers
//   server_peers.cc      what other servers say
//   server_bootstrap.cc  the way into a cluster
//   server_fences.cc     copies, removed servers and disk rollbacks
//   server_operator.cc   what operators ask
//   server_levels.cc     feature levels
//   server_digests.cc    comparison of state digests
#ifndef KONSUL_CORE_SERVER_SERVER_IMPL_H_
#define KONSUL_CORE_SERVER_SERVER_IMPL_H_

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/server/applier.h"
#include "core/server/bootstrap.h"
#include "core/server/commit_timer.h"
#include "core/server/digest_check.h"
#include "core/server/disk_reserve.h"
#include "core/server/entry_traces.h"
#include "core/server/known_peers.h"
#include "core/server/log_writer.h"
#include "core/server/membership_driver.h"
#include "core/server/raft_driver.h"
#include "core/server/read_batcher.h"
#include "core/server/rollback.h"
#include "core/server/server.h"
#include "core/server/snapshot_installer.h"
#include "core/server/snapshot_sender.h"
#include "core/server/snapshot_taker.h"
#include "core/server/state_age.h"

namespace konsul::server {

// What to do with a server that was removed.
constexpr absl::string_view kComeBack =
    "to have it back as a new one, run `konsulctl leave` on it, and start it again; with ACLs, "
    "start it with an empty data directory instead";

class ServerImpl final : public Server {
 public:
  ServerImpl(const env::Env& env, Options options, Storage storage);

  void Start(Transport& transport, fiber::Group& group) override;
  void TraceWith(trace::Tracer& tracer) override;
  absl::Status WaitForFailure() override;
  absl::Status WaitForDivergence() override;
  void PrepareToStop() override;
  void GiveUpSpareVote(Instant deadline) override;
  absl::StatusOr<Introduction> Handshake(const env::Endpoint& address, Instant deadline) override;
  raft::Status raft_status() const override { return driver_.raft().status(); }
  bool IsLagging() const override { return state_age_.complete_at() < not_ready_at_; }
  Contact LatestContact() override;
  std::map<NodeId, env::Endpoint> GossipOfPeers() const override;

  absl::StatusOr<std::string> Execute(std::string command, Instant deadline) override;
  absl::StatusOr<ReadPoint> ReadBarrier(Consistency consistency, Instant deadline) override;
  std::string LeaderAddress() const override;
  std::vector<std::string> PeerAddresses() const override;

  absl::StatusOr<Membership> Members(bool stale, Instant deadline) override;
  absl::Status TransferLeadership(NodeId to, Instant deadline) override;
  absl::Status AddServer(const raft::Member& member, Instant deadline) override;
  absl::Status RemoveServer(NodeId id, Instant deadline) override;
  absl::Status Leave(bool if_spare, Instant deadline) override;
  absl::Status Prune(const Pruning& pruning, Instant deadline) override;
  absl::StatusOr<Index> TakeSnapshot(Instant deadline) override;
  absl::StatusOr<std::unique_ptr<SnapshotFile>> OpenSnapshot(Instant deadline) override;
  absl::StatusOr<std::unique_ptr<SnapshotSpool>> SpoolSnapshot() override;
  absl::Status SweepSnapshots() override;
  absl::Status Join(const std::string& address, Instant deadline) override;
  ServerStats Stats() const override;
  std::vector<std::string> ServersBelow(uint64_t level) const override;
  Term LeadingTerm() const override;
  absl::Status AwaitLeadingTermOtherThan(Term seen) override;
  std::string DisabledByLeader() const override;
  void Configure(const SnapshotOptions& snapshots) override {
    snapshot_taker_.Configure(snapshots);
  }

  Introduction Introduce() const override;
  absl::Status OnIntroduction(const Introduction& peer) override;
  void OnRefusal(const env::Endpoint& address, const absl::Status& status) override;
  Index Applied() const override { return storage_.state.applied(); }
  absl::Status OnPing(NodeId peer, Index applied) override;
  bool IsMember(NodeId peer, const std::string& host) const override;
  bool IsLeaving() const override { return leaving_; }
  void OnRaftMessage(raft::Message message) override;
  void OnPeerLost(NodeId peer, bool closed) override;
  absl::StatusOr<ExecuteReply> OnExecute(ExecuteRequest request, Instant deadline) override;
  absl::StatusOr<ReadIndexReply> OnReadIndex(ReadIndexRequest request, Instant deadline) override;
  absl::StatusOr<AdminReply> OnAdmin(AdminRequest request, Instant deadline) override;
  absl::StatusOr<SnapshotChunkReply> OnSnapshotChunk(SnapshotChunk chunk,
                                                     Instant deadline) override;

 private:
  // A read round on the leader that waits for its quorum; on the stack of the waiting fiber.
  struct PendingRead {
    explicit PendingRead(fiber::Scheduler& scheduler) : wakes(scheduler) {}
    fiber::WaitList wakes;
    bool done = false;
    absl::StatusOr<Index> result = Index();
  };

  void Dispatch(raft::Ready ready);
  void FinishRead(uint64_t context, absl::StatusOr<Index> result);
  void Fail(const absl::Status& status);
  void LeaderChanged(NodeId before);
  absl::Status CheckPeer(const Introduction& peer) const;
  void NotePeer(const Introduction& peer);
  bool KnowsOfUs(const Introduction& peer) const;
  // FailedPrecondition if the member asks for a new address, but still runs at its listed one.
  absl::Status CheckMove(const raft::Member& member);
  absl::Status DemoteIfWithoutLog(const raft::Member& member, Instant deadline);
  // transport_->Introduce, which may tell that this server was removed.
  absl::StatusOr<Introduction> IntroduceAt(const env::Endpoint& address, Instant deadline);
  // This server, from its cluster. By then the change cannot be lost any more (membership.cc).
  bool WasRemoved() const;
  // All members, each where it was last.
  std::vector<raft::Member> Whereabouts() const;
  bool Refuses(const absl::Status& checked, NodeId from);
  void Dial(NodeId id, const env::Endpoint& address);
  void ForgetNonMembers();
  // Keeps transport and identity in step with the configuration in the log.
  void ConfigurationChanged();

  // server_bootstrap.cc
  absl::Status RunBootstrap();
  bool IsClusterNew() const;
  bool BootstrapsWithUs() const;
  void LogWhatIsMissing();
  bool IsInCluster() const;
  bool IsConfigurationCommitted() const;
  std::vector<env::Endpoint> AddressesToAsk() const;
  absl::Status AskKnownServers(int round);
  absl::Status Ask(const env::Endpoint& address, Instant deadline);
  absl::Status BootstrapTogether();
  absl::Status RunAddressUpdate();
  absl::Status RunSearch();
  absl::Status CheckOwnAddress();
  bool MissesMembers() const;
  std::string WhyNoLeader() const;
  absl::Status AskForMembers();
  absl::Status RunClusterUpdate();

  // server_fences.cc. A fenced server ignores Raft, and serves only stale reads.
  enum class Fence : uint8_t { kNone, kCopy, kRemoved };
  // Whether its own log lists this server at another address.
  bool HasMoved() const;
  absl::Status CheckClaim(const Introduction& peer);
  std::string FenceFile(Fence fence) const;
  std::string WhyFenced() const;
  void LoadFence();  // suspends
  void RaiseFence(Fence fence, bool store);
  absl::Status CheckFence() const;
  void CheckRollback(const Introduction& peer);
  void EndRollback(bool has_leader);

  // server_levels.cc
  absl::Status RunLevelUpdate();
  // Whether the peer is below the cluster's level. It would apply the log differently, so consensus
  // ignores it.
  bool IsOutdated(NodeId peer) const;

  // server_digests.cc
  absl::Status RunDigestCheck();
  void CompareDigest(const raft::Member& voter, DigestCheck::Round& round);

  uint64_t IntendedVoters() const {
    return std::max<uint64_t>(kVotersToTolerateOne, options_.bootstrap_expect);
  }

  // kNever for Past().
  Duration Since(Instant past) const;
  Duration LastContact() const;
  bool KnowsLeader() const;
  void UpdateStateAge();

  // Suspends at times.
  absl::StatusOr<raft::Raft::Proposed> Propose(const std::string& command);
  absl::StatusOr<ExecuteReply> Forward(NodeId leader, const std::string& command, Instant deadline);
  absl::StatusOr<ExecuteReply> ExecuteHere(const std::string& command, Instant deadline);
  absl::StatusOr<ReadPoint> AwaitReadable(Consistency consistency, Instant deadline);
  absl::StatusOr<Index> ConfirmHere(Instant deadline);
  absl::StatusOr<Index> ReadRound(bool lease);
  absl::StatusOr<AdminReply> Admin(AdminRequest request, Instant deadline);
  // Suspends until a leader is known; Unavailable "No cluster leader" when that takes too long.
  absl::StatusOr<NodeId> AwaitLeader(Instant deadline);

  const env::Env env_;
  Options options_;
  Storage storage_;
  BootstrapView view_;
  KnownPeers known_peers_;
  DiskReserve disk_reserve_;
  RaftDriver driver_;
  Rollback rollback_{driver_.raft()};
  const uint64_t instance_ = env_.random.Fork("instance").Next();
  Fence fence_ = Fence::kNone;
  LogWriter log_writer_;
  Applier applier_;
  ReadBatcher consistent_reads_;
  ReadBatcher default_reads_;
  SnapshotTaker snapshot_taker_;
  SnapshotSender snapshot_sender_;
  SnapshotInstaller snapshot_installer_;
  MembershipDriver membership_;
  Transport* transport_ = nullptr;
  fiber::Group* group_ = nullptr;

  std::map<uint64_t, PendingRead*> pending_reads_;
  uint64_t next_read_context_ = 1;
  Instant leader_contact_ = Instant::Past();  // when it was heard from last
  Instant led_at_ = Instant::Past();          // as last seen by LatestContact
  StateAge state_age_;
  StateAge apply_lag_;  // by when the leader's commit index arrived, not by when it was sent
  Instant not_ready_at_ = Instant::Past();
  bool forgetting_non_members_ = false;  // the fiber of ForgetNonMembers runs
  NodeId asked_;                         // the server that is being asked to make this one a member
  ClusterId stored_cluster_;             // in the node file
  ClusterId found_cluster_;           // that was found at another server, before this one has any
  std::string search_refusal_;        // the one that was logged last, of RunSearch
  bool removed_ = false;              // others say that this server was removed
  bool has_updated_address_ = false;  // RunAddressUpdate has ended
  bool stopped_voting_ = false;       // by GiveUpSpareVote
  bool leaving_ = false;              // at its own wish
  // This server is in a configuration that stays uncommitted, so maybe no other server has it.
  bool membership_in_doubt_ = false;
  CommitTimer commit_timer_;
  trace::Tracer* tracer_ = nullptr;
  std::optional<EntryTraces> traces_;
  std::map<uint8_t, Timing> write_times_;
  uint64_t rejected_proposals_ = 0;
  uint64_t refused_messages_ = 0;  // that no member can have sent
  Instant refusal_noted_ = Instant::Past();
  uint64_t followers_gone_back_ = 0;

  absl::Status failure_;
  fiber::WaitList failed_;
  DigestCheck digests_;
  fiber::Condition compared_{env_.scheduler};
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_SERVER_IMPL_H_
