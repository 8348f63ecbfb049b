// The other servers that this one knows, and which of them it keeps connections to.
//
// Members are always dialled. Other servers are dialled once they send a message of consensus: they
// may be members, even the leader, by a configuration that this server has not got yet, and may
// need its answer to bring it. When they fall silent they are dialled no longer, or every server
// that ever called would cost a fiber for ever.
#ifndef KONSUL_CORE_SERVER_KNOWN_PEERS_H_
#define KONSUL_CORE_SERVER_KNOWN_PEERS_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/env/network.h"
#include "core/raft/configuration.h"

namespace konsul::server {

// No I/O: the server tells its transport what these functions return.
class KnownPeers {
 public:
  // How long a server that is no member may be silent before it is dialled no longer. A removed
  // server is dialled for so long after its removal, whatever it sends, so that it learns of it.
  static constexpr Duration kNonMemberTimeout = std::chrono::seconds(1);
  // Servers that are neither members nor dialled; beyond, the one that is silent longest is
  // forgotten.
  static constexpr size_t kStrangersMax = 64;

  // `configuration` is in force now. AddMember has to be called for each of its members besides.
  void SetConfiguration(const raft::Configuration& configuration, Instant now);
  // `id` is a member, and dialled. `address` is that of the configuration and may be outdated:
  // another server may have it by now, and `id` may have said since where it is.
  void AddMember(NodeId id, const env::Endpoint& address, Instant now);
  // Where the gossip of `id` is reached, as it has said; nothing when it is nowhere, or not known.
  void NoteGossip(NodeId id, uint16_t port);
  std::optional<env::Endpoint> GossipOf(NodeId id) const;
  // The highest feature level that `id` supported at its last handshake; nothing before the first.
  void NoteLevel(NodeId id, uint64_t level);
  std::optional<uint64_t> LevelOf(NodeId id) const;
  // Whether `id` was a read replica at its last handshake.
  void NoteReplica(NodeId id, bool read_replica);
  bool IsReplica(NodeId id) const;
  // The features that `id` had disabled at its last handshake.
  void NoteDisabled(NodeId id, const std::string& features);
  std::string DisabledBy(NodeId id) const;
  // `id` has introduced itself and is at `address`. Unless `dialled`, it is dialled only when it
  // sends a message.
  void AddIntroduced(NodeId id, const env::Endpoint& address, bool dialled, Instant now);
  // Records which process speaks for `id`: the one at `address` that drew `instance`. While
  // another one is `connected`, that one keeps its place, and the result says who it is.
  struct Holder {
    std::string address;
    Duration disputed_for;  // by this process
  };
  std::optional<Holder> Claim(NodeId id, const std::string& address, uint64_t instance,
                              bool connected, Instant now);
  // A message from `id` came. Returns the address if it has to be dialled from now on.
  std::optional<env::Endpoint> OnMessage(NodeId id, Instant now);
  // Where `id` was last, by what it said or by the configuration; nothing when it is not known.
  std::optional<env::Endpoint> AddressOf(NodeId id) const;
  bool IsMember(NodeId id) const;
  // Whether a member was last at `host`.
  bool IsMemberHost(const std::string& host) const;
  // Whether any server is dialled that is no member.
  bool DialsNonMembers() const;
  // Ends the dialling of silent and removed servers, and returns them.
  std::vector<NodeId> StopDialing(Instant now);

 private:
  struct Known {
    env::Endpoint address;
    env::Endpoint configured;  // by the last configuration; only its changes are news
    uint16_t gossip_port = 0;
    std::optional<uint64_t> level;
    bool read_replica = false;
    std::string disabled_features;
    std::pair<std::string, uint64_t> process, rival;  // address and instance
    Instant rival_since;
    bool dialled = false;
    bool member = false;
    bool removed = false;
    Instant last_seen;  // last message or introduction, or when it ceased to be a member
  };
  void ForgetStrangers();

  std::map<NodeId, Known> known_;
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_KNOWN_PEERS_H_
