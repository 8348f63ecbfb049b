// Outage recovery by Consul's raft/peers.json (docs/operations/cluster.md#recovery-with-peersjson).
//
// The operator gives every survivor the same file. If each rewrote its own log, a server that lags
// could be elected and overwrite entries that another has applied. So the listed servers compare
// their logs first, and only the most recent one forces the configuration, as `konsul recover`
// does.
#ifndef KONSUL_CMD_NODE_PEERS_FILE_H_
#define KONSUL_CMD_NODE_PEERS_FILE_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "cmd/node/forced_configuration.h"
#include "cmd/node/storage.h"
#include "core/env/env.h"
#include "core/server/server.h"

namespace konsul::node {

struct ListedPeer {
  std::string id;  // may be empty
  env::Endpoint address;
  bool votes = true;
};

// InvalidArgument, naming the entry.
absl::StatusOr<std::vector<ListedPeer>> ParsePeers(absl::string_view text);
// Empty without the file. Errors name the file. Suspends.
absl::StatusOr<std::vector<ListedPeer>> ReadPeersFile(const env::Env& env);

// Suspends until this server must recover, and returns the members for Recover. Returns none when
// cancelled, and after deleting the file once the cluster has a leader, or this server was removed
// or is a copy. Logs what it waits for. `alias` is this server's configured node_id.
std::vector<ForcedVoter> AwaitRecovery(const env::Env& env, server::Server& server,
                                       const std::vector<ListedPeer>& listed,
                                       absl::string_view alias);

// Deletes a file that stays in place while this server has a leader, because it would split the
// cluster at a later start without one. Runs until the fiber is cancelled.
void DeleteUnusedPeersFiles(const env::Env& env, const server::Server& server);

// Forces the configuration and deletes the file. The storage must not be open. Suspends.
absl::Status Recover(const env::Env& env, const StorageOptions& options,
                     std::vector<ForcedVoter> members);

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_PEERS_FILE_H_
