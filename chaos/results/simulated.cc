#include "chaos/results/simulated.h"

#include <algorithm>

#include "sim/cluster/runner.h"
#include "sim/report/recorder.h"
#include "sim/report/serialize.h"
#include "sim/workloads/workload.h"

namespace konsul::chaos {

RunResult RunSimulated(const Experiment& experiment, uint64_t seed, const std::string& scratch,
                       const std::string& repeat) {
  report::Recorder recorder;
  RunResult out{.world = World::kSim, .seed = seed};
  cluster::Report report = cluster::RunExperiment(
      experiment, {.seed = seed,
                   .scratch = scratch,
                   .log_level = repeat.empty() ? LogLevel::kWarn : LogLevel::kInfo,
                   .recorder = repeat.empty() ? nullptr : &recorder,
                   .keep_history = true});
  report::Heading heading{experiment.name, seed, "", report.hash.ToHex(), repeat, report.events,
                          report.tunables, ""};
  cluster::AddFacts(report, heading);
  for (const auto& [name, why] : report.unchecked) out.unchecked.push_back(name);
  out.findings = std::move(report.findings);
  out.checked = std::move(report.checked);
  out.schedule = std::move(report.schedule);
  out.effects = std::move(report.effects);
  out.measurements = std::move(report.measurements);
  out.elapsed = report.simulated;
  out.history = std::move(report.history);
  out.clients = std::move(report.clients);
  Conclude(out, /*require_effects=*/false);
  heading.verdict = VerdictWord(out.verdict);
  if (!repeat.empty()) out.page = report::Page(heading, recorder.recording());
  return out;
}

}  // namespace konsul::chaos
