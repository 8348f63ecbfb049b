// Assembles an edge node on any environment (docs/internals/edge.md).
#ifndef KONSUL_CMD_EDGE_NODE_H_
#define KONSUL_CMD_EDGE_NODE_H_

#include "core/edge/store/protocol.h"
#include "core/env/names.h"
#include "core/env/tls.h"
#include "core/telemetry/options.h"
#include "net/egress/proxies.h"
#include "net/mqtt/connection.h"

namespace konsul::edge {

// All pointers may be null, and outlive the node.
struct Options {
  bool standalone = false;
  std::optional<EnrollmentToken> token;  // needed at the first start
  std::vector<std::string> servers;      // these two replace the token's
  std::string ca_pem;
  std::string version, address = "127.0.0.1";
  std::optional<env::Endpoint> http, dns, mqtt, mqtt_tls, updates;
  bool allow_anonymous = false;
  mqtt::Broker::Options broker;
  mqtt::BridgeOptions bridge;  // off without filters
  env::Network* bridge_network = nullptr;
  telemetry::Destination otlp;
  std::vector<std::string> otlp_filters;
  egress::Proxies proxies;  // for OTLP and firmware downloads
  uint64_t segment_bytes = 4 << 20;

  env::Names* names = nullptr;
  env::Tls* tls = nullptr;
  env::NodeTls* server_tls = nullptr;
  // Receives a time that has certainly passed, for verifying certificates without a set clock.
  std::function<void(WallTime)> on_time = [](WallTime) {};
  // Called once the ports are open. Suspends until the node is to stop. Null: until it is
  // cancelled.
  std::function<void()> serve;
};

// Suspends until the node has stopped. Errors: it cannot start, or its disk has failed.
absl::Status RunNode(const env::Env& env, const Options& options);

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_NODE_H_
