// One real Server, s1, on the stores of stores.h and among scripted peers. The rig is its transport
// and its observer. Peers follow when s1 leads; Follow and Append make one of them its leader.
//
// Check compares the server's statistics with what the rig has seen. The destructor checks them
// once more, and that shutdown is immediate and logs no warning or error.
#ifndef KONSUL_SIM_TRIALS_SERVER_RIG_H_
#define KONSUL_SIM_TRIALS_SERVER_RIG_H_

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/server/server.h"
#include "sim/trials/server/stores.h"

namespace konsul::sim::server_trials {

using server::Introduction;
using server::SnapshotChunk;
using server::SnapshotChunkReply;
using AdminKind = server::AdminRequest::Kind;

inline constexpr NodeId kSelf(1);
inline constexpr ClusterId kCluster(0xc1);
inline constexpr Duration kHeartbeat = 25ms, kElection = 5 * kHeartbeat;

// Server n, and whatever listens at its address.
struct Peer {
  bool connected = true;  // for Transport::IsConnected
  bool answers = true;    // Raft messages
  bool stores = true;     // otherwise it answers, but its log does not grow
  Duration round_trip{};
  Index match;
  Introduction introduction;
  Gate handshake;

  // What s1 has done.
  std::optional<env::Endpoint> dialled;
  std::vector<Instant> handshakes;
  uint64_t messages = 0, vote_requests = 0, transfers = 0, abandoned = 0;
  Instant answered;  // when s1 got its last Raft message
};

// A forwarded request, and its scripted response.
struct Rpc {
  NodeId to;
  Instant at;
  std::string request;  // "write LENGTH", "read lease", "read quorum" or "KIND ID ADDRESS"
};
struct Response {
  Code code = Code::kOk;
  Duration delay{};
  Index index{};  // of a read
};

// Used by the episode's fiber. All methods other than the overrides may suspend.
class Rig final : private server::Transport, private server::Observer {
 public:
  // Without elections, the election timeout is an hour and the leader needs no heartbeats.
  Rig(Episode& episode, bool elections);
  ~Rig() override;

  // Starts s1 with `entries` applied entries: `configuration` and then no-ops.
  void Start(raft::Configuration configuration, uint64_t entries = 2);
  // Waits until s1 leads and has applied its first entry.
  void Elect(Duration limit = 3 * kElection);
  // Makes a peer the leader of a new term. It sends only a heartbeat that commits nothing.
  void Follow(uint64_t peer);
  // The scripted leader appends an entry, with or without committing it.
  void Append(size_t bytes, bool commit = true) {
    const Index index = status().last_index + 1;
    Lead({{index, term, raft::EntryKind::kCommand, raft::MakePayload(std::string(bytes, '+'))}},
         commit ? index : Index());
  }
  void Append(raft::Configuration configuration, bool commit = true) {
    configuration.cluster = kCluster;
    const Index index = status().last_index + 1;
    Lead(
        {{index, term, raft::EntryKind::kConfiguration, raft::MakePayload(configuration.Encode())}},
        commit ? index : Index());
  }
  void Heartbeat(Index commit) { Lead({}, commit); }
  // Writes on s1 and expects success.
  void Write(size_t bytes);
  // Makes the server fail, and checks that it reports the first error.
  void ExpectFailure(Code code);
  void Check();
  raft::Status status() const { return server->raft_status(); }

  Episode& e;
  server::Options options;  // used by Start
  Log log;
  Machine machine;
  Snapshots snapshots;
  Gate store_cluster;
  ClusterId stored_cluster;
  std::array<Peer, 16> peers;
  std::deque<Response> responses;  // the last one repeats
  std::vector<Rpc> rpcs;
  std::function<absl::StatusOr<SnapshotChunkReply>(const SnapshotChunk&)> on_chunk;
  std::unique_ptr<server::Server> server;

  NodeId leader;  // the scripted one
  Term term;
  Instant contact;  // its last message
  // Expected statistics that only the episode knows.
  server::ServerStats expected;
  uint64_t steps = 0, data_losses = 0, snapshot_progress = 0;  // as observed

 private:
  void Lead(std::vector<raft::Entry> entries, Index commit);
  absl::StatusOr<Index> Forward(NodeId to, std::string request, Instant deadline);
  void Deliver();

  void Send(raft::Message message) override;
  void Learn(NodeId id, const env::Endpoint& address) override { PeerOf(id).dialled = address; }
  void Forget(NodeId id) override { PeerOf(id).dialled.reset(); }
  bool IsConnected(NodeId id) const override { return id != kSelf && peers[id.value].connected; }
  void Abandon(NodeId id) override { ++PeerOf(id).abandoned; }
  absl::StatusOr<Introduction> Introduce(const env::Endpoint& address, Instant deadline) override;
  absl::StatusOr<server::ExecuteReply> Execute(NodeId to, server::ExecuteRequest request,
                                               Instant deadline) override {
    ++calls_;
    const std::string length = std::to_string(request.command.size());
    KONSUL_ASSIGN_OR_RETURN(const Index index, Forward(to, "write " + length, deadline));
    return server::ExecuteReply{index, length};
  }
  absl::StatusOr<server::ReadIndexReply> ReadIndex(NodeId to, server::ReadIndexRequest request,
                                                   Instant deadline) override {
    ++calls_;
    KONSUL_ASSIGN_OR_RETURN(const Index index,
                            Forward(to, request.lease ? "read lease" : "read quorum", deadline));
    return server::ReadIndexReply{index};
  }
  absl::StatusOr<server::AdminReply> Admin(NodeId to, server::AdminRequest request,
                                           Instant deadline) override {
    constexpr const char* kKinds[] = {"add", "remove", "transfer", "members", "spare"};
    const std::string text = absl::StrCat(kKinds[static_cast<int>(request.kind)], " ",
                                          request.member.id.value, " ", request.member.address);
    KONSUL_RETURN_IF_ERROR(Forward(to, text, deadline).status());
    return server::AdminReply{};
  }
  absl::StatusOr<SnapshotChunkReply> SendChunk(NodeId, SnapshotChunk chunk, Instant) override {
    ++calls_;
    if (!on_chunk) return absl::UnavailableError("not connected");
    return on_chunk(chunk);
  }
  Peer& PeerOf(NodeId id);

  void OnStart(const raft::Raft& raft) override { raft_ = &raft; }
  void OnEnd() override { raft_ = nullptr; }
  void OnStep(const raft::Message&) override { ++steps; }
  void OnReady(const raft::Raft&, const raft::Ready& ready) override {
    e.Expect(!ready.empty(), "the driver dispatched an empty batch");
    unsynced_ += ready.NeedsPersist();
    // Each response is observed before the next request of its kind: a write, two reads and a
    // chunk.
    e.Expect(calls_seen_ - answers_seen_ <= 4, "responses were not observed");
  }
  void OnPersisted(const raft::Raft&) override { --unsynced_; }
  void OnApplied(NodeId, Index index, const Hash128&) override { applied_ = index; }
  void OnDataLoss(const absl::Status&) override { ++data_losses; }
  uint64_t OnCall(const server::PeerCall&) override { return ++calls_seen_; }
  void OnAnswer(uint64_t call, const absl::Status&, uint64_t have) override {
    e.Expect(call > 0 && call <= calls_seen_, "a response was observed without its request");
    ++answers_seen_;
    snapshot_progress = have;
  }

  const raft::Raft* raft_ = nullptr;
  Index applied_;
  Term candidacy_;
  uint64_t unsynced_ = 0, calls_ = 0, calls_seen_ = 0, answers_seen_ = 0;
  bool failed_ = false;
  std::multimap<Instant, raft::Message> in_flight_;
  fiber::WaitList sent_;
  fiber::Group fibers_;
  std::optional<Call> failure_;
};

}  // namespace konsul::sim::server_trials

#endif  // KONSUL_SIM_TRIALS_SERVER_RIG_H_
