// Writes the faults of an experiment as a Chaos Mesh Workflow for the pods of Konsul's Helm chart.
// Pure.
//
// Chaos Mesh has no seed and no blast radius, so the Workflow is the plan of one seed (plan.h):
// explicit times and pods, without the faults that the blast radius skips.
#ifndef KONSUL_CHAOS_MESH_EXPORT_H_
#define KONSUL_CHAOS_MESH_EXPORT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/experiment.h"

namespace konsul::chaos {

struct ExportOptions {
  uint64_t seed = 1;
  std::string release = "konsul";  // of the Helm chart
  std::string kubernetes_namespace = "default";
};

struct Exported {
  std::string yaml;
  std::vector<std::string> notes;  // for the user, one line each: what was left out
};

// InvalidArgument with one line for each fault or setting that Chaos Mesh cannot express.
absl::StatusOr<Exported> ExportToChaosMesh(const Experiment& experiment,
                                           const ExportOptions& options);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_MESH_EXPORT_H_
