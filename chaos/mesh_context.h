// What the parts of the Chaos Mesh importer (mesh_import.h) share while they read one file.
#ifndef KONSUL_CHAOS_MESH_CONTEXT_H_
#define KONSUL_CHAOS_MESH_CONTEXT_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "chaos/experiment.h"
#include "chaos/reader.h"
#include "chaos/yaml.h"

namespace konsul::chaos {

// Where the Helm chart mounts the data directory.
inline constexpr char kChartDataDir[] = "/konsul/data";

struct MeshContext {
  Experiment& experiment;  // receives the faults
  bool is_default;         // not the user's own, so its mode may change
  Problems& problems;
  std::vector<std::string>& notes;
  // The servers that stand in for pods and Kubernetes nodes with foreign names.
  std::map<std::string, std::string> stand_ins;
  std::set<std::string> noted;

  void Note(const std::string& text) {
    if (noted.insert(text).second) notes.push_back(text);
  }
};

// Sets the labels and nodes of `set` from a Kubernetes pod selector. `path` is its place in the
// file, and `label` begins the notes.
void ReadMeshSelector(const YamlNode& selector, const std::string& path, const std::string& label,
                      MeshContext& context, TargetSet& set);

// Whether faults of this Chaos Mesh kind can be run.
bool IsMeshFault(const std::string& kind);
// The fault of such a kind with this spec, without a trigger. Valid only while `context.problems`
// is empty. Fault::duration is that of the spec, also for pod-failure, which has no restart time
// yet.
Fault ReadMeshFault(const std::string& kind, const std::string& name, YamlNode spec,
                    const std::string& path, MeshContext& context);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_MESH_CONTEXT_H_
