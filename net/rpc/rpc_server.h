// The listening side of the RPC between servers.
#ifndef KONSUL_NET_RPC_RPC_SERVER_H_
#define KONSUL_NET_RPC_RPC_SERVER_H_

#include <cstddef>
#include <functional>
#include <list>
#include <map>
#include <memory>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/server/transport.h"
#include "net/rpc/agents.h"
#include "net/rpc/connection.h"
#include "net/rpc/dial.h"
#include "net/rpc/places.h"

namespace konsul::rpc {

class Inbound;

// Accepts connections, introduces itself, and hands what arrives to the handler. Foreign bytes, a
// wrong protocol or join secret, and whoever the handler does not want are refused with a log line
// that names the peer, as long as these are few.
// A peer has one link at a time: its next one ends the one before, which it cannot know any more.
class RpcServer {
 public:
  // `on_link` is told of each peer that has opened a link; never suspends.
  RpcServer(const env::Env& env, server::TransportHandler& handler,
            std::function<void(NodeId)> on_link, const Options& options = {});

  // Lets agents connect, so many at a time: `speak` talks to one until its stream ends, and returns
  // why. Before Serve; without this, agents are refused.
  using Speak = std::function<absl::Status(const server::Introduction& agent, env::Stream& stream)>;
  void ServeAgents(size_t most, Speak speak);
  // Lets agents without a certificate connect briefly, to ask for one.
  void ServeEnrollment(Speak speak) { speak_to_newcomer_ = std::move(speak); }
  // Lets servers of other datacenters connect. `admit` never suspends; `serve` returns when the
  // connection has ended.
  struct Wan {
    std::function<absl::Status(const Hello&)> admit;
    std::function<absl::Status(const Hello&, env::Stream&)> serve;
  };
  static constexpr size_t kWanConnectionsMax = 1024;
  void ServeWan(Wan wan) { wan_ = std::move(wan); }
  // Lets cluster peers connect. They count as unauthenticated until `speak` calls `admitted`.
  using SpeakToPeer = std::function<absl::Status(env::Stream&, absl::FunctionRef<void()> admitted)>;
  void ServePeers(SpeakToPeer speak) { speak_to_peer_ = std::move(speak); }

  // After a reload: closes the connections that the TLS settings no longer admit.
  void Recheck();
  // Closes the connections whose CA is no longer trusted.
  void CloseDistrusted();
  // For a server that stops: no more agents connect, and they are told why.
  void RefuseAgents() { refuses_agents_ = true; }

  // Serves until the calling fiber is cancelled (Cancelled), or the listener is closed.
  absl::Status Serve(env::Listener& listener);

 private:
  void ServeConnection(std::unique_ptr<env::Stream> stream);
  void ServePeer(Connection& connection);
  absl::Status Welcome(const Hello& hello, const Connection& connection);
  absl::Status ServeAgent(const server::Introduction& agent, Connection& connection);
  absl::Status CheckPeer(const Connection& connection, Purpose purpose,
                         const std::string& datacenter) const;
  bool IsNewcomer(const Connection& connection) const;
  void LogConnection(absl::string_view line);
  // After which a connection is given up.
  Duration IdleTimeout(Purpose purpose) const;
  absl::Status ServeLink(Connection& connection, NodeId peer, Inbound& inbound);

  const env::Env env_;
  server::TransportHandler& handler_;
  const std::function<void(NodeId)> on_link_;
  const Options options_;

  Places places_;
  Agents agents_;
  Speak speak_to_agent_, speak_to_newcomer_;
  SpeakToPeer speak_to_peer_;
  Wan wan_;
  size_t wan_connections_ = 0;
  struct Admitted {
    Connection* connection;
    Purpose purpose;
    std::string datacenter;
  };
  std::list<Admitted> admitted_;
  bool refuses_agents_ = false;
  Instant lines_begun_ = Instant::Past();
  size_t lines_ = 0;                     // to the log since then
  std::map<NodeId, Connection*> links_;  // those that are open
};

}  // namespace konsul::rpc

#endif  // KONSUL_NET_RPC_RPC_SERVER_H_
