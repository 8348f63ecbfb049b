// The RPC between servers, as core/server needs it; net/rpc implements it on env streams.
#ifndef KONSUL_CORE_SERVER_TRANSPORT_H_
#define KONSUL_CORE_SERVER_TRANSPORT_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/env/network.h"
#include "core/raft/configuration.h"
#include "core/raft/types.h"
#include "core/server/operator.h"
#include "core/server/snapshot_store.h"

namespace konsul::server {

// What a server has certainly had on its disk. Neither number goes down unless the disk does.
struct Reached {
  NodeId id;
  Term term = {};
  Index committed = {};
};

// Who a server says it is, on every connection, both ways. Servers of different clusters or
// datacenters refuse each other; a server that is not bootstrapped yet (cluster 0) talks to all.
struct Introduction {
  NodeId id;
  ClusterId cluster;
  std::string name;
  std::string address;  // of its RPC port, "127.0.0.1:8300"
  // While looking for a cluster to be bootstrapped: all servers it has heard from, itself included,
  // ascending by id (bootstrap.h). With a log that has only begun: what it begins with. Afterwards:
  // the members, where they were last.
  std::vector<raft::Member> view;
  uint32_t bootstrap_expect = 0;
  Index log_end;  // as far as it is durable: 0 without a log, 1 when it has only begun one
  std::string datacenter;
  // Where its gossip is reached, at the host of `address`; 0: nowhere. Whoever finds the servers
  // after all of them have moved so finds the pool, too.
  uint16_t gossip_port = 0;
  uint64_t level_max = 0;  // the highest feature level that it supports (core/state/level.h)
  // Its state, for others to compare theirs with; `applied` is 0 from a version that does not say.
  Index applied = {};
  Hash128 digest = {};
  bool verified = false;  // a majority of the voters had the same state when it last compared
  bool read_replica = false;
  Term last_term = {};  // of its last log entry; 0 from a version that does not send it
  // An older version sends none of the following.
  Term term = {};
  uint64_t instance = 0;               // drawn at each start, so that a copy has another one
  std::vector<Reached> reached = {};   // by the other members, as far as the sender has seen
  std::string disabled_features = {};  // with commas
};

// A command for the leader to replicate, and its result once applied there.
struct ExecuteRequest {
  std::string command;
  TraceContext trace = {};
};
struct ExecuteReply {
  Index index;
  std::string result;
};
// "Up to which index must I have applied to read linearizably?"
struct ReadIndexRequest {
  bool lease = false;  // the leader may answer by its lease, without asking a quorum
};
struct ReadIndexReply {
  Index index;
};

// What a server asks of the leader on behalf of an operator (operator.h) or for itself.
struct AdminRequest {
  enum class Kind : uint8_t {
    kAddServer = 0,
    kRemoveServer = 1,
    kTransfer = 2,
    kMembers = 3,
    kRemoveSpare = 4,  // as Operator::Leave says
    kDemoteSpare = 5,  // as Server::GiveUpSpareVote says; needs kLevelZones
  };
  Kind kind = Kind::kMembers;
  raft::Member member;  // kAddServer; of the others only the id counts, 0 for any in kTransfer
};
struct AdminReply {
  Membership members;  // as of the end of the request
};

// One piece of a snapshot from the leader of `term`. Pieces of one snapshot come one after the
// other, each after the reply to the one before; the first has no bytes and asks where to begin.
struct SnapshotChunk {
  NodeId from;
  Term term;
  SnapshotMeta meta;  // `bytes` is the size of the whole file
  uint64_t offset = 0;
  std::string bytes;
  bool to_learner = false;  // as in raft::AppendRequest
};
struct SnapshotChunkReply {
  Term term;               // of the receiver; a higher one than the sender's ends the transfer
  uint64_t offset = 0;     // the first byte that is missing; meta.bytes when it is complete
  bool installed = false;  // complete, verified, durable, and handed to consensus
};

// The other side of Transport: what the server does with what arrives. Called on the transport's
// fibers; the request handlers may suspend.
class TransportHandler {
 public:
  virtual ~TransportHandler() = default;

  virtual Introduction Introduce() const = 0;
  // An introduction arrived. An error refuses the connection, and the peer is told the text.
  virtual absl::Status OnIntroduction(const Introduction& peer) = 0;
  // The server at `address` has not accepted the introduction of this one.
  virtual void OnRefusal(const env::Endpoint& /*address*/, const absl::Status& /*status*/) {}
  // Pings carry the sender's applied index. An error ends the connection.
  virtual Index Applied() const { return {}; }
  virtual absl::Status OnPing(NodeId /*peer*/, Index /*applied*/) { return absl::OkStatus(); }
  // Whether a connection is that of a member, as far as this server knows: by who is there or,
  // before that was said (0), by the host from which it comes. Members have places of their own.
  virtual bool IsMember(NodeId peer, const std::string& host) const = 0;
  // Whether this server leaves at its own wish, so that it is no news when members refuse it.
  virtual bool IsLeaving() const = 0;
  virtual void OnRaftMessage(raft::Message message) = 0;
  // A connection with `peer`, either way, is gone; messages may be lost. `closed` when the peer's
  // side ended it (reset or end of stream), which is what the end of its process looks like; not
  // when we gave up on it.
  virtual void OnPeerLost(NodeId peer, bool closed) = 0;
  virtual absl::StatusOr<ExecuteReply> OnExecute(ExecuteRequest request, Instant deadline) = 0;
  virtual absl::StatusOr<ReadIndexReply> OnReadIndex(ReadIndexRequest request,
                                                     Instant deadline) = 0;
  virtual absl::StatusOr<AdminReply> OnAdmin(AdminRequest request, Instant deadline) = 0;
  virtual absl::StatusOr<SnapshotChunkReply> OnSnapshotChunk(SnapshotChunk chunk,
                                                             Instant deadline) = 0;
};

// Fibers of the server's scheduler only.
class Transport {
 public:
  virtual ~Transport() = default;

  // Queues a message; never suspends. Dropped when the peer is not connected or its queue is full:
  // consensus repeats itself.
  virtual void Send(raft::Message message) = 0;
  // Tells an address of a server, from its introduction, from the configuration, or by hearsay; it
  // is dialled from now on, there and where it was before.
  virtual void Learn(NodeId id, const env::Endpoint& address) = 0;
  // Stops dialling a server that is no member any more, until the next Learn. Connections that it
  // has dialled itself stay.
  virtual void Forget(NodeId id) = 0;
  // Whether the link to a server is up.
  virtual bool IsConnected(NodeId id) const = 0;
  // Introduces itself at an address (one of -retry-join) and returns who answered there.
  virtual absl::StatusOr<Introduction> Introduce(const env::Endpoint& address,
                                                 Instant deadline) = 0;

  // Suspend until the reply. Unavailable when the request was certainly not sent, ResourceExhausted
  // when too much waits for that server already (not sent either); Aborted when the connection
  // broke after it was sent (the outcome is unknown); or the error that the peer returned.
  virtual absl::StatusOr<ExecuteReply> Execute(NodeId to, ExecuteRequest request,
                                               Instant deadline) = 0;
  virtual absl::StatusOr<ReadIndexReply> ReadIndex(NodeId to, ReadIndexRequest request,
                                                   Instant deadline) = 0;
  virtual absl::StatusOr<AdminReply> Admin(NodeId to, AdminRequest request, Instant deadline) = 0;
  // Nobody expects an answer from this peer any more: what waits for one fails, as if the
  // connection had broken. The connection itself stays.
  virtual void Abandon(NodeId peer) = 0;
  // Over a connection of its own, so that chunks do not hold up heartbeats.
  virtual absl::StatusOr<SnapshotChunkReply> SendChunk(NodeId to, SnapshotChunk chunk,
                                                       Instant deadline) = 0;
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_TRANSPORT_H_
