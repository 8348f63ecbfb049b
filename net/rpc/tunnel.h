// An agent's way to a server: a connection to the port of the servers that carries HTTP/2 once both
// have introduced themselves (docs/internals/formats/rpc.md).
#ifndef KONSUL_NET_RPC_TUNNEL_H_
#define KONSUL_NET_RPC_TUNNEL_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "core/base/ids.h"
#include "core/env/env.h"
#include "net/rpc/connection.h"
#include "net/rpc/dial.h"

namespace konsul::rpc {

// Who an agent says it is.
struct AgentIdentity {
  NodeId id;
  std::string name;
  std::string datacenter;
  uint16_t gossip_port = 0;  // 0: it does not gossip, and is no node that others know
};

struct Tunnel {
  std::unique_ptr<Connection> connection;  // for TakeOver()
  server::Introduction server;             // who is at the other end
};

// Suspends for `options.dial` and `options.introduction` at most. Unavailable, DeadlineExceeded, or
// the text with which the server refused.
absl::StatusOr<Tunnel> OpenTunnel(const env::Env& env, const env::Endpoint& server,
                                  const AgentIdentity& agent, const Options& options,
                                  Purpose purpose = Purpose::kAgent);

}  // namespace konsul::rpc

#endif  // KONSUL_NET_RPC_TUNNEL_H_
