// The runtime that owns a node's cache of leaf certificates (leaves.h). It exists on servers and
// client agents on which the mesh is enabled.
#ifndef KONSUL_CORE_MESH_CA_LOCAL_LEAVES_H_
#define KONSUL_CORE_MESH_CA_LOCAL_LEAVES_H_

#include <vector>

#include "core/api/mesh.h"
#include "core/api/node.h"
#include "core/api/runtime.h"
#include "core/mesh/ca/leaves.h"

namespace konsul::ca {

struct LocalLeaves final : api::Runtime {
  explicit LocalLeaves(api::Node& node) : cache(node.env, node.Get<api::Mesh>()) {}

  void Stop() override { cache.Close(); }
  void AppendMetrics(std::vector<api::Reading>& readings) override {
    cache.AppendMetrics(readings);
  }

  Leaves cache;
};

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_LOCAL_LEAVES_H_
