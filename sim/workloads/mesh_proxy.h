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

namespace konsul::grpc {
class AdsClient;
}

namespace konsul::workloads {

inline constexpr uint16_t kXdsPort = 8502;

// A proxy of the service "app", with the upstream "db". Owned by the workload. Only Run suspends.
class MeshProxy {
 public:
  // `node` is the HTTP address of its node. Proxies with an even `number` use the delta protocol.
  MeshProxy(size_t number, env::Endpoint node, std::string token);

  // Reconnects until the fiber is cancelled.
  void Run(const env::Env& env);

  // Empty until they arrive.
  std::string Leaf() const;
  std::string Roots() const;
  // The numbers in the names "guestN" that its listeners mention.
  std::set<uint64_t> Guests() const;
  // The ports of the healthy endpoints of its upstream.
  std::set<uint64_t> Ports() const;

  const std::string id;
  const env::Endpoint node;
  bool connected = false;  // its current stream has delivered a response
  absl::Status last_error;
  uint64_t streams = 0;

 private:
  struct Subscription {
    std::set<std::string> names;  // empty: all
    std::string nonce;
  };
  struct Resource {
    std::string version;
    boost::json::object json;
  };
  using Resources = std::map<std::string, Resource>;

  absl::Status Follow(const env::Env& env, env::Random& random);
  absl::Status Subscribe(grpc::AdsClient& ads, const std::string& type,
                         const std::set<std::string>& names);
  absl::Status Acknowledge(grpc::AdsClient& ads, const std::string& type);
  void Apply(const std::string& type, const boost::json::object& response);
  const Resources& Held(const std::string& type) const;
  std::string Secret(const std::string& name, const char* kind, const char* part) const;

  const bool delta_;
  const std::string token_;
  std::map<std::string, Subscription> subscriptions_;  // of the current stream, by type URL
  std::map<std::string, Resources> held_;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_MESH_PROXY_H_
