// The HTML report of a real run: the simulator's page, with sampled server states and the nodes'
// logs instead of a trace. Blocks while it reads the logs.
#ifndef KONSUL_CHAOS_REAL_PAGE_H_
#define KONSUL_CHAOS_REAL_PAGE_H_

#include <string>

#include "chaos/real/run.h"
#include "chaos/real/target.h"
#include "sim/report/recorder.h"
#include "sim/workloads/context.h"

namespace konsul::chaos::real {

// `stage` must outlive the recorder's use.
void BeginRecording(report::Recorder& recorder, const workloads::Stage& stage,
                    const Target& cluster);

// `began` is the wall time at the stage's time 0.
std::string MakePage(report::Recorder& recorder, const workloads::Context& context,
                     const Target& cluster, const Options& options, const RunResult& result,
                     WallTime began, Duration faults_began);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_PAGE_H_
