// The request pipeline that servers and client agents share: listeners, access log and
// `http_config` in front of the API; DNS and watches as its clients within the node; and reloads of
// them all.
#ifndef KONSUL_CMD_NODE_FRONTEND_H_
#define KONSUL_CMD_NODE_FRONTEND_H_

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cmd/node/dns.h"
#include "cmd/node/grpc.h"
#include "cmd/node/node.h"
#include "core/api/node.h"
#include "core/api/runtimes.h"
#include "net/api/routes.h"
#include "net/api/version.h"
#include "net/graphql/gateway.h"
#include "net/http/access_log.h"
#include "net/http/server.h"
#include "net/http2/server.h"
#include "net/websocket/gateway.h"

namespace konsul::node {

// The limit of this request's body, given those of KV values and transactions.
size_t BodyBytesMax(const http::Request& request, size_t value, size_t txn);

struct ClientPorts {
  std::vector<std::unique_ptr<env::Listener>> http;
  DnsPorts dns;

  // An error names the address and its flags.
  static absl::StatusOr<ClientPorts> Listen(const env::Env& env, const Options& options);
};

// Owned by the composition root, on a fiber; all references outlive it.
class Frontend final : api::MetricSource {
 public:
  // `api` serves a request: from the tables on a server, mostly by forwarding on a client agent.
  Frontend(api::Runtimes& runtimes, const Options& options, const net_api::Router& router,
           size_t descriptors_max, http::Handler api);
  ~Frontend() override {
    Close();
    std::erase(node_.metrics, static_cast<api::MetricSource*>(this));
  }

  // Serves until Close. A gRPC port that cannot be bound is logged. `on_reload` takes over what
  // else may change.
  void Start(ClientPorts ports, std::function<void(const Options&)> on_reload = nullptr);
  // For a graceful shutdown: finishes the pending requests, and saves what they left in memory.
  // Suspends.
  void Drain(Instant deadline);
  // Ends everything at once. Suspends; may be repeated.
  void Close();

  // `api` with the access log, for requests that client agents forward.
  http::Handler Logged();
  api::HttpLoad load() const;

 private:
  // A request from the listeners that `http_config` has admitted.
  http::Response Serve(const http::Request& request);
  absl::Status Reload();
  void AppendMetrics(std::vector<api::Reading>& readings) override;
  // Watches that stay the same keep running, so a reload neither repeats nor interrupts a handler.
  void Watch(const std::vector<std::string>& definitions);

  api::Runtimes& runtimes_;
  api::Node& node_;
  const Options& options_;
  const http::Handler api_;
  const http::Handler for_clients_;  // the same with translate_wan_addrs
  const http::Handler measured_;     // the latter, counted in the metric history
  net_api::Policy policy_;
  net_api::Versions versions_;
  const http::AccessLogOptions access_defaults_;
  http::AccessLog access_log_;
  websocket::Gateway websockets_;
  net_graphql::Gateway graphql_;
  const http::Handler serve_;  // for both HTTP versions
  http2::Server http2_;
  http::Server http_;
  DnsPorts dns_ports_;
  std::optional<Dns> dns_;
  std::optional<Grpc> grpc_;
  std::function<void(const Options&)> on_reload_;
  std::map<std::string, fiber::Group> watches_;
  std::optional<agent::ExternalChecks> external_;
  bool is_draining_ = false;
  fiber::Group fibers_;
};

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_FRONTEND_H_
