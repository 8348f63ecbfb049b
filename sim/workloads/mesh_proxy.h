// A simulated sidecar: it registers with its node, follows ADS as Envoy does, and keeps what it
// received when the stream ends. It carries no traffic.
#ifndef KONSUL_SIM_WORKLOADS_MESH_PROXY_H_
#define KONSUL_SIM_WORKLOADS_MESH_PROXY_H_

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "core/env/env.h"
#include "core/env/network.h"
#include "core/record/json_view.h"

namespace konsul::grpc {
class AdsClient;
}

namespace konsul::workloads {

inline constexpr uint16_t kXdsPort = 8502;

// Owned by the workload. Only Run suspends.
class MeshProxy {
 public:
  static constexpr char kClusters[] = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
  static constexpr char kEndpoints[] =
      "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";
  static constexpr char kListeners[] = "type.googleapis.com/envoy.config.listener.v3.Listener";
  static constexpr char kSecrets[] =
      "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret";
  static constexpr char kRoutes[] = "type.googleapis.com/envoy.config.route.v3.RouteConfiguration";
  struct Resource {
    std::string version;
    boost::json::value json;
  };
  using Resources = std::map<std::string, Resource>;

  // A proxy of the service "app", with the upstream "db".
  // `node` is the HTTP address of its node. Proxies with an even `number` use the delta protocol.
  MeshProxy(size_t number, env::Endpoint node, std::string token);
  // Any kind of proxy, which the caller registers.
  MeshProxy(std::string id, bool delta, env::Endpoint node, std::string token);

  // Reconnects until the fiber is cancelled.
  void Run(const env::Env& env);

  const Resources& Held(const std::string& type) const;
  record::JsonView Find(const std::string& type, const std::string& name) const;
  // Empty until they arrive.
  std::string Leaf() const;
  std::string Roots() const;
  // The numbers in the names "guestN" that its listeners mention.
  std::set<uint64_t> Guests() const;
  // The ports of the healthy endpoints of its upstream.
  std::set<uint64_t> Ports() const;

  const std::string id;
  env::Endpoint node;      // a change takes effect at the next connection
  bool connected = false;  // its current stream has delivered a response
  absl::Status last_error;
  uint64_t streams = 0;

 private:
  struct Subscription {
    std::set<std::string> names;  // empty: all
    std::string nonce;
  };

  absl::Status Follow(const env::Env& env, env::Random& random);
  absl::Status Subscribe(grpc::AdsClient& ads, const std::string& type,
                         const std::set<std::string>& names);
  absl::Status Acknowledge(grpc::AdsClient& ads, const std::string& type);
  void Apply(const std::string& type, const boost::json::object& response);
  std::string Secret(const std::string& name, const char* kind, const char* part) const;

  const bool delta_;
  bool registers_ = false;
  const std::string token_;
  std::map<std::string, Subscription> subscriptions_;  // of the current stream, by type URL
  std::map<std::string, Resources> held_;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_MESH_PROXY_H_
