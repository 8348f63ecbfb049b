#include "net/rpc/tunnel.h"

#include <utility>

#include "core/base/status.h"
#include "net/rpc/handshake.h"
#include "net/rpc/security.h"

namespace konsul::rpc {

absl::StatusOr<Tunnel> OpenTunnel(const env::Env& env, const env::Endpoint& server,
                                  const AgentIdentity& agent, const Options& options,
                                  Purpose purpose) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Connection> connection,
                          DialServer(env, server, options, Instant::Never()));
  const auto self = [&] {
    server::Introduction introduction;
    introduction.id = agent.id;
    introduction.name = agent.name;
    introduction.datacenter = agent.datacenter;
    introduction.gossip_port = agent.gossip_port;
    return introduction;
  };
  KONSUL_ASSIGN_OR_RETURN(server::Introduction peer,
                          IntroduceTo(*connection, self, purpose, NodeId(), options.join_secret,
                                      env.secrets, env.After(options.introduction)));
  return Tunnel{std::move(connection), std::move(peer)};
}

}  // namespace konsul::rpc
