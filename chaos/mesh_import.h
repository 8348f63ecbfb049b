// Adds the faults of Chaos Mesh resources to an experiment (docs/reference/chaos-mesh.md).
// Schedules and Workflows become faults with the trigger `at`. Pure.
#ifndef KONSUL_CHAOS_MESH_IMPORT_H_
#define KONSUL_CHAOS_MESH_IMPORT_H_

#include <map>
#include <string>
#include <vector>

#include "chaos/mesh_context.h"
#include "chaos/yaml.h"

namespace konsul::chaos {

inline constexpr Duration kMeshStart = 1s;  // of every resource, in the fault phase
inline constexpr Duration kMeshLengthMax = 24h;
inline constexpr size_t kMeshFaultsMax = 1000;

// Lengthens the experiment to cover the faults. Returns the place in the file of each added fault,
// by name; its repetitions are named NAME/2, NAME/3...
std::map<std::string, YamlNode> ImportMesh(const std::vector<YamlNode>& resources,
                                           MeshContext& context);

// A name that is valid for experiments and for Kubernetes resources.
std::string SafeName(const std::string& name);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_MESH_IMPORT_H_
