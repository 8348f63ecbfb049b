// The maps of an experiment file (docs/reference/experiment.md): each key with its notation and its
// limits stands in one of these functions and nowhere else (map_io.h). Defaults are those of the
// structs (experiment.h), or what Usual() says where they depend on something.
#ifndef KONSUL_CHAOS_DESCRIBE_H_
#define KONSUL_CHAOS_DESCRIBE_H_

#include <cstdint>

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
void Describe(MapIo& map, Program& program);
// The names in `outputs.formats`.
const std::vector<std::string>& OutputFormats();

// `sim.tunables`
void Describe(MapIo& map, Pins& pins);

// Items of `workload`, their `steps`, and `operator`.
void Describe(MapIo& map, const Datacenter& dc, const Vocabulary& words, Workload& workload);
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

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_DESCRIBE_H_
