// The resource types and protocol variants of the aggregated discovery service (ADS).
#ifndef KONSUL_CORE_MESH_XDS_TYPES_H_
#define KONSUL_CORE_MESH_XDS_TYPES_H_

#include <array>
#include <cstddef>

#include "absl/strings/string_view.h"

namespace konsul::xds {

enum class Protocol { kDelta, kStateOfTheWorld };

// The path of the gRPC method.
constexpr absl::string_view MethodOf(Protocol protocol) {
  return protocol == Protocol::kDelta
             ? "/envoy.service.discovery.v3.AggregatedDiscoveryService/DeltaAggregatedResources"
             : "/envoy.service.discovery.v3.AggregatedDiscoveryService/StreamAggregatedResources";
}

// In the order in which updates are sent.
enum class Type { kSecret, kCluster, kEndpoint, kListener, kRoute };
inline constexpr std::array kTypes = {Type::kSecret, Type::kCluster, Type::kEndpoint,
                                      Type::kListener, Type::kRoute};

// One T for each type.
template <typename T>
struct ByType {
  constexpr T& operator[](Type type) { return items[static_cast<size_t>(type)]; }
  constexpr const T& operator[](Type type) const { return items[static_cast<size_t>(type)]; }
  std::array<T, kTypes.size()> items = {};
};

inline constexpr ByType<absl::string_view> kTypeNames = {{"SDS", "CDS", "EDS", "LDS", "RDS"}};

constexpr absl::string_view TypeUrl(Type type) {
  constexpr ByType<absl::string_view> kUrls = {
      {"type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret",
       "type.googleapis.com/envoy.config.cluster.v3.Cluster",
       "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment",
       "type.googleapis.com/envoy.config.listener.v3.Listener",
       "type.googleapis.com/envoy.config.route.v3.RouteConfiguration"}};
  return kUrls[type];
}

// The full name of the type's message.
inline absl::string_view MessageOf(Type type) {
  return TypeUrl(type).substr(TypeUrl(type).find('/') + 1);
}

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_TYPES_H_
