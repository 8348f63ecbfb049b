// The bootstrap configuration of Envoy (docs/reference/envoy.md). Pure.
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_ENVOY_BOOTSTRAP_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_ENVOY_BOOTSTRAP_H_

#include <boost/json/object.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/connect/xds_client.h"
#include "core/env/network.h"

namespace konsul::ctl {

struct EnvoyBootstrap {
  boost::json::object service;  // the proxy's registration, merged with the central configuration
  std::string datacenter, token;
  XdsServer server;
  std::string trusted_certificates;  // PEM, for a server with TLS
  bool delta = true;
  env::Endpoint admin;
  std::string admin_log;
  std::string ready_address;  // used if Proxy.Config has no envoy_ready_bind_addr
  std::string scrape_path;
  int prometheus_backend_port = 0;  // 0: Envoy's own metrics
};

// The JSON text. FailedPrecondition names a faulty key of Proxy.Config. `variables` resolves
// "$NAME" in statsd URLs.
absl::StatusOr<std::string> RenderBootstrap(const EnvoyBootstrap& from, const Variables& variables);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_ENVOY_BOOTSTRAP_H_
