// An agent's connection to a server: one at a time, which all its clients' requests share.
#ifndef KONSUL_NET_FORWARD_SERVER_LINK_H_
#define KONSUL_NET_FORWARD_SERVER_LINK_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/base/ids.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "net/http2/client.h"
#include "net/rpc/tunnel.h"

namespace konsul::forward {

// What each agent asks its server every few seconds: whether it knows a leader. The answer's header
// says which snapshot was restored last, so that agents find out without asking for it.
inline constexpr char kLookPath[] = "/v1/status/leader";
inline constexpr char kRestoredHeader[] = "Konsul-Restored";
// Likewise, in a -secure cluster: the epoch of the credentials.
inline constexpr char kEpochHeader[] = "Konsul-Credentials";
// The features that the server or its leader has disabled, with commas.
inline constexpr char kDisabledHeader[] = "Konsul-Disabled";
// Present while the server is too far behind its leader to serve reads.
inline constexpr char kLaggingHeader[] = "Konsul-Lagging";
// How many times longer an agent of a large pool may stay silent.
inline constexpr int kLargePoolSlowdown = 3;
// A waiting read fails within 5 s of the last contact with a server: the silence after which it
// leaves a connection, and then the time to connect to another server. Neither is scaled for slow
// networks, because gossip is not: it would end the agent's sessions first.
inline constexpr Duration kServerSilence = 3500ms;
inline constexpr Duration kReconnectTime = 1250ms;

// Keeps a connection to one of the servers, chosen by lot, so that the agents of a cluster spread
// over its servers. When it ends, or its server has lost the others, another server takes its
// place. Now and then the lot is drawn again: a server that comes back gets its share. A server of
// another cluster is taken only when none of the one before can be reached: when the servers have
// begun anew, or their addresses belong to others. Fibers of env's scheduler only.
class ServerLink {
 public:
  struct Options {
    rpc::AgentIdentity agent;
    rpc::Options rpc;
    http2::Limits limits;
    // Until the lot is drawn again: between this and twice as long.
    Duration stay = 2min;
    // How often the server is asked whether it knows a leader, and where all servers are, at most;
    // about half of it is left to chance. The agent stays for a second look, because elections end
    // soon.
    Duration look = 5s;
    Duration second_look = 1s;
    // While no other server knows one either, the looks become as rare as this.
    Duration look_max = 40s;
    // Between two rounds in which no server could be reached, or none has stayed for `pause_max`;
    // doubles up to that. About half of it is left to chance, so that agents do not come back all
    // at once.
    Duration pause_min = 20ms;
    Duration pause_max = 1s;
    // When a server has ended, an agent that nobody asks takes up to this long before it looks for
    // another one, so that thousands of them do not come at once.
    Duration leisure = 1s;
    // The size of the gossip pool. Agents of a large one stay longer, spread their reconnects, and
    // ping and poll less often. Null: it is small.
    std::function<size_t()> members;
    // For a link to another datacenter: opens its connections. Only Places names its servers.
    std::function<absl::StatusOr<rpc::Tunnel>(const env::Endpoint&)> open;
  };
  // One connection. Requests on it hold it, so it may outlive its time as the current one.
  struct Connection {
    Connection(const env::Env& env, rpc::Tunnel tunnel_in, const http2::Limits& limits)
        : tunnel(std::move(tunnel_in)),
          client(env, tunnel.connection->TakeOver(), tunnel.server.name, limits) {}
    const rpc::Tunnel tunnel;
    http2::Client client;
    int slowdown = 1;  // of its pings
  };
  // While any copy lives, an agent of a large pool detects a silent server and reconnects as fast
  // as one of a small pool. It holds the time at which that began.
  using Haste = std::shared_ptr<const Instant>;

  // Where to look for servers besides those that a server has named: in the beginning, and when
  // these have gone.
  using Places = std::function<std::vector<env::Endpoint>()>;

  ServerLink(const env::Env& env, Options options, Places places);
  // Suspends until all connections have ended.
  ~ServerLink();
  ServerLink(const ServerLink&) = delete;
  ServerLink& operator=(const ServerLink&) = delete;

  // Until the fiber is cancelled.
  void Run();
  // Where the servers are now. The connection stays, also when its server is not among them.
  void Learn(std::vector<env::Endpoint> servers) { known_ = std::move(servers); }

  // The connection that takes new requests; null when there is none at the moment.
  std::shared_ptr<Connection> current();
  // New requests go elsewhere; for when this connection has refused one.
  void GiveUp(const std::shared_ptr<Connection>& connection);
  // The server has failed a read because it is cut off or lags: looks for a better one at once.
  void Doubt(const std::shared_ptr<Connection>& connection);
  // While there is no connection: from when on the servers count as unreachable for waiting reads.
  // Never before the first connection.
  Instant CutOffAt() const;
  // Keep the result until the request has ended. It is null unless the pool is large and the
  // request is a read that is not stale.
  Haste HasteFor(const http::Request& request);
  // Closes the connections to servers whose CA is no longer trusted, with their requests.
  void CloseDistrusted();
  // Asks the current server, for which it waits if there is none. Errors as http2::Client::Do;
  // Unavailable when there was none in time.
  absl::StatusOr<http::Response> Ask(const http::Request& request, size_t body_max,
                                     Instant deadline);
  // The same on a connection of its own that shows no certificate, to the first server that
  // responds: for asking for one.
  absl::StatusOr<http::Response> AskAnonymously(const http::Request& request, size_t body_max,
                                                Instant deadline);
  // Another text after each restore of a snapshot, as a server has said last.
  const std::string& restored() const { return restored_; }
  const std::string& disabled_features() const { return disabled_features_; }
  uint64_t credentials_epoch() const { return credentials_epoch_; }
  // Woken when there is a connection.
  fiber::WaitList& linked() { return linked_; }
  // Unavailable, with why there is none: what the last server that was tried said.
  absl::Status Unreachable() const;
  // Whether there is no connection, and the last attempt failed at every server or has taken longer
  // than `patience`.
  bool IsDown(Duration patience) const {
    return current_ == nullptr && (down_ || env_.clock.Now() >= connecting_ + patience);
  }

 private:
  // The members of a large pool; 0 in a small one.
  int64_t LargeSize() const;
  int slowdown() const { return LargeSize() == 0 ? 1 : kLargePoolSlowdown; }
  // When the connection counts as silent, unless the server sends something before.
  Instant SilentAt(const Connection& connection) const;
  // Spreads the reconnections of a large pool. Suspends.
  void AwaitTurn();
  // Moves reads off a connection that has fallen silent. Writes stay until it ends.
  void LeaveWhenSilent(const std::shared_ptr<Connection>& connection);
  void NoteLoss(const Connection& connection);
  // All addresses, in an order left to chance.
  std::vector<env::Endpoint> Shuffled();
  // False when no server can be reached.
  bool Connect();
  void Failed(const absl::Status& status);
  absl::StatusOr<std::shared_ptr<Connection>> Dial(const env::Endpoint& server);
  // Whether the server is of the cluster that this agent was connected to last.
  bool IsOfCluster(const Connection& connection) const;
  // New requests go there.
  void Take(std::shared_ptr<Connection> connection);
  void Serve(const std::shared_ptr<Connection>& connection);
  // Until there is another current connection, or none.
  void Stay();
  // Goes to another server if the lot says so.
  void DrawAgain();
  // Goes to a server that knows a leader. False: there is none that can be reached.
  bool FindLed();
  // False also if the server lags.
  absl::StatusOr<bool> KnowsLeader(Connection& connection);
  // Asks the server where all of them are.
  void AskForServers(Connection& connection);

  const env::Env env_;
  const Options options_;
  const Places places_;
  std::vector<env::Endpoint> known_;
  env::Endpoint lost_server_;  // the last one whose connection ended; it is tried last
  std::string restored_, disabled_features_;
  uint64_t credentials_epoch_ = 0;
  ClusterId cluster_;  // of the latest server that belonged to one
  env::Random random_;
  std::shared_ptr<Connection> current_;
  std::vector<std::shared_ptr<Connection>>
      connections_;  // that have not ended, the current one included
  bool down_ = false;
  Instant heard_ = Instant::Past();  // last, on the connections that were current before
  bool doubted_ = false;
  Instant next_doubt_ = Instant::Past();
  Instant connecting_ = Instant::Never();  // since when
  absl::Status failure_;
  std::set<std::string> told_;  // failures that the log has, since there was a connection
  fiber::WaitList lost_;
  fiber::WaitList linked_;
  fiber::WaitList wanted_;  // woken when somebody asks for a connection that is not there
  std::weak_ptr<const Instant> haste_;
  fiber::WaitList hastened_{env_.scheduler};
  fiber::Group fibers_;
};

}  // namespace konsul::forward

#endif  // KONSUL_NET_FORWARD_SERVER_LINK_H_
