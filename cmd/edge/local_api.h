// The HTTP API of an edge node (docs/reference/edge.md#http-and-dns): the servers' own handlers on
// the replica, and the node's status. Owned by the node; its references outlive it.
#ifndef KONSUL_CMD_EDGE_LOCAL_API_H_
#define KONSUL_CMD_EDGE_LOCAL_API_H_

#include "cmd/edge/uplink.h"
#include "core/telemetry/channel.h"
#include "net/api/routes.h"

namespace konsul::edge {

inline constexpr char kBridgeSession[] = "$bridge", kOtlpSession[] = "$otlp";

class LocalApi {
 public:
  struct Parts {
    journal::Journal& journal;
    const Replica& replica;
    const Devices& devices;
    mqtt::Broker& broker;
    const Uplink& uplink;
    const telemetry::Channel& otlp;
    std::function<SiteStatus()> describe;
    std::string name_space;
  };

  LocalApi(api::Node& node, Parts parts);
  // As http::Handler.
  http::Response Handle(const http::Request& request) const;

 private:
  std::optional<http::Response> HandleOwn(const http::Request& request) const;
  http::Response Metrics() const;

  api::Node& node_;
  const Parts parts_;
  const net_api::Routes routes_;
};

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_LOCAL_API_H_
