// What Envoy would do with the resources that a MeshProxy holds, written from Envoy's
// documentation. Borrows the proxy; nothing suspends. Missing resources yield "missing ...".
#ifndef KONSUL_SIM_WORKLOADS_ENVOY_MODEL_H_
#define KONSUL_SIM_WORKLOADS_ENVOY_MODEL_H_

#include <cstdint>
#include <map>
#include <string>

#include "core/record/json_view.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/mesh_proxy.h"

namespace konsul::workloads {

struct MeshRequest {
  std::string method, path, header, parameter;  // the values of "x-user" and "debug", if any
};

class EnvoyModel {
 public:
  explicit EnvoyModel(const MeshProxy& proxy) : proxy_(proxy) {}

  // The route's settings, and under "Targets" the weight of each set of healthy ports.
  Json Route(uint64_t port, const std::string& host, const MeshRequest& request) const;
  // Whether the listener accepts the request from the holder of that SPIFFE ID.
  bool Admits(uint64_t port, const std::string& sni, const std::string& peer,
              const MeshRequest& request) const;
  // The healthy ports, such as "1 3".
  std::string PortsOf(const std::string& cluster) const;

 private:
  record::JsonView Filters(uint64_t port, const std::string& sni) const;
  record::JsonView VirtualHost(record::JsonView filters, const std::string& host) const;

  const MeshProxy& proxy_;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_ENVOY_MODEL_H_
