// TLS on the server port: when it is used, and which certificates count as a server's
// (docs/operations/tls.md#server-identity).
#ifndef KONSUL_NET_RPC_SECURITY_H_
#define KONSUL_NET_RPC_SECURITY_H_

#include <memory>

#include "absl/status/statusor.h"
#include "net/rpc/connection.h"
#include "net/rpc/dial.h"

namespace konsul::rpc {

// Dials a server, with TLS if the options require it or both sides are able to. Suspends.
// PermissionDenied says what is wrong with its certificate; other errors are the network's.
absl::StatusOr<std::unique_ptr<Connection>> DialServer(const env::Env& env,
                                                       const env::Endpoint& address,
                                                       const Options& options, Instant deadline);

// Whether a peer that connected may act as a server, or else as a client agent. PermissionDenied
// says what it lacks. Never suspends.
absl::Status CheckInbound(const Options& options, const Connection& connection, bool as_server);

}  // namespace konsul::rpc

#endif  // KONSUL_NET_RPC_SECURITY_H_
