// Puts a server's WAN and replication together, and decides which datacenter answers a request.
#ifndef KONSUL_CMD_NODE_FEDERATION_H_
#define KONSUL_CMD_NODE_FEDERATION_H_

#include <memory>
#include <optional>

#include "cmd/node/node.h"
#include "core/api/node.h"
#include "core/federation/runtime.h"
#include "net/api/router.h"
#include "net/http2/server.h"
#include "net/rpc/rpc_server.h"
#include "net/wan/wan.h"

namespace konsul::node {

// Absent when the server has no WAN port. Errors name the settings.
absl::StatusOr<std::optional<gossip::Ports>> ListenForWan(env::Network& network,
                                                          const Options& options);

// Owned by the server's composition root; outlives every request. Fibers of its scheduler only.
class Federation {
 public:
  // Enters the WAN in `node`, which has its runtimes. `lan` is null when the server does not
  // gossip. All outlive it.
  Federation(api::Node& node, const Options& options, gossip::Driver* lan,
             std::optional<gossip::Ports> ports);

  // Answers with `local`, or forwards to the datacenter that the request names or that owns what it
  // changes. Suspends.
  http::Response Handle(const http::Request& request, const http::Handler& local);

  // `api` answers what the servers of other datacenters forward.
  void Start(rpc::RpcServer& rpc_server, const http2::ServerOptions& options, http::Handler api,
             fiber::Group& fibers);
  // Tells other datacenters to go elsewhere; suspends as http2::Server::Stop does.
  void Stop(Instant deadline);
  // Says good-bye in the WAN pool. Suspends.
  void Leave();
  void CloseDistrusted() {
    if (wan_ != nullptr) wan_->CloseDistrusted();
  }

 private:
  std::string DestinationOf(const http::Request& request) const;
  http::Response Forward(const std::string& datacenter, const http::Request& request);

  api::Node& node_;
  federation::Runtime& runtime_;
  const net_api::Router internal_;
  std::unique_ptr<wan::Wan> wan_;          // null: there is no WAN port
  std::shared_ptr<http2::Server> server_;  // null: other datacenters are refused
};

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_FEDERATION_H_
