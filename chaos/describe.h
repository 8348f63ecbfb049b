// The maps of an experiment file (docs/reference/experiment.md): each key with its notation and its
// limits stands in one of these functions and nowhere else (map_io.h). Defaults are those of the
// structs (experiment.h), or what Usual() says where they depend on something.
#ifndef KONSUL_CHAOS_DESCRIBE_H_
#define KONSUL_CHAOS_DESCRIBE_H_

#include <cstdint>
#include <set>
#include <string>

#include "chaos/experiment.h"
#include "chaos/map_io.h"
#include "chaos/vocabulary.h"

namespace konsul::chaos {

// The whole file.
void Describe(MapIo& root, const Vocabulary& words, Experiment& experiment);

// `real`, `steadyState` and `outputs`; the keys of `safety` that end a run; an `slo`; a program.
void DescribeExecution(MapIo& spec, Experiment& experiment);
void DescribeAborts(MapIo& safety, Execution& execution);
void Describe(MapIo& map, Slo& slo);
void Describe(MapIo& map, const Experiment& experiment, Program& program);
// With mode real or both, names become file and host names. `what` is for the message.
void CheckName(MapIo& map, const Experiment& experiment, absl::string_view what,
               const std::string& name);
// The names in `outputs.formats`.
const std::vector<std::string>& OutputFormats();

// `sim.tunables`
void Describe(MapIo& map, Pins& pins);

// Items of `workload`, their `steps`, and `operator`.
// The first returns the names of all items, including `watch` items that were merged into others.
std::set<std::string> DescribeWorkloads(MapIo& spec, const Vocabulary& words, Experiment& e);
void Describe(MapIo& map, const Datacenter& dc, uint32_t keys, Step& step);
void Describe(MapIo& map, const Datacenter& dc, Operator& op);
Workload Usual(const Workload& like);

// Items of `faults`. A body is a map of its own, as Chaos Mesh has it; what Konsul adds stands
// beside it, in the map of the fault.
void Describe(MapIo& map, Fault& fault);
void DescribeBody(MapIo& body, MapIo& map, Fault& fault);
void Describe(MapIo& body, MapIo& fault, NetworkChaos& network);
void Describe(MapIo& body, TargetSet& targets);
Fault Usual(const Fault& like);
// The key of the body of a fault type: "ioChaos" for "IOChaos".
std::string BodyKey(absl::string_view type);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_DESCRIBE_H_
