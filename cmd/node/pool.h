// A server's part in the pool of all members: where it listens, who it says it is, and how it finds
// the others.
#ifndef KONSUL_CMD_NODE_POOL_H_
#define KONSUL_CMD_NODE_POOL_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/node/node.h"
#include "core/base/ids.h"
#include "core/env/env.h"
#include "core/server/server.h"
#include "net/gossip/driver.h"

namespace konsul::node {

// On any port that is free for both datagrams and streams.
absl::StatusOr<gossip::Ports> ListenAnywhere(env::Network& network, const std::string& host);

// Nothing when the node is not to gossip.
absl::StatusOr<std::optional<gossip::Ports>> ListenForGossip(env::Network& network,
                                                             const Options& options);

// Of a server: `servers` takes what comes from other servers to the port for gossip, and outlives
// the driver. Null: it is of an agent that is none. Suspends. InvalidArgument when the name or the
// datacenter is too long for a member.
absl::StatusOr<std::unique_ptr<gossip::Driver>> MakeDriver(const env::Env& env,
                                                           const Options& options,
                                                           const gossip::Ports& ports, NodeId id,
                                                           gossip::Handover* servers);

// The cluster whose servers this node is connected to, and where their gossip is reached. They tell
// whenever somebody connects, and are found wherever they are by now; so there is nothing to
// configure, and the pool comes together again after a partition, or when all addresses have
// changed.
struct ServersFound {
  ClusterId cluster;
  std::map<NodeId, env::Endpoint> gossip;
};
// Where the servers that are up take connections, as they say by gossip.
void AddServers(const gossip::Gossip& gossip, std::vector<env::Endpoint>& places);
// Joins those that the pool lacks, until the calling fiber is cancelled. A server is of one cluster
// for the life of its data. An agent has none, and is of that of the servers that it finds: when
// they have begun anew, it goes with them, and `on_move` is called.
void JoinServers(const env::Env& env, const std::function<ServersFound()>& servers,
                 gossip::Driver& pool, const std::function<void()>& on_move);

// A forced recovery may have removed this server while it was down, and the recovered server may be
// gone since. So this introduces it to the servers that only gossip knows, whose refusal fences it.
// It returns once all members are connected, so that a recovered copy cannot stop a running
// cluster.
void AskUnlistedServers(const env::Env& env, server::Server& server, const gossip::Gossip& gossip);

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_POOL_H_
