// list, validate and plan: the commands that change nothing.
#include <boost/json/serialize.hpp>

#include "absl/strings/str_cat.h"
#include "chaos/mesh_export.h"
#include "chaos/plan.h"
#include "chaos/real/run.h"
#include "chaos/schema.h"
#include "cmd/konsul-chaos/commands.h"
#include "cmd/konsul-chaos/job.h"
#include "cmd/konsul-chaos/text.h"
#include "cmd/konsulctl/chaos.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "sim/workloads/workload.h"

namespace konsul::chaos::cli {
namespace {

// Prints the mappings. False if a world that the job runs in lacks one.
bool Validate(const std::string& file, const Job& job) {
  std::vector<std::vector<std::string>> rows;
  bool runs = true;
  const auto add = [&](const char* world, bool needed, const auto& mappings) {
    for (const auto& mapping : mappings) {
      runs = runs && (mapping.supported || !needed);
      rows.push_back({"", world, mapping.what,
                      absl::StrCat(mapping.supported ? "" : "UNSUPPORTED: ", mapping.how)});
    }
  };
  add("sim", job.sim, MapToSimulator(job.experiment));
  add("real", job.real, real::MapToThisMachine(job.experiment));
  const char* mode = job.sim && job.real ? "both" : (job.sim ? "sim" : "real");
  Print(absl::StrCat(file, ": experiment \"", job.experiment.name, "\" ",
                     runs ? "is valid" : "cannot run here", " in mode ", mode, "\n"));
  for (const std::string& note : job.notes) Print(absl::StrCat("  note: ", note, "\n"));
  Print(ctl::Table(rows));
  return runs;
}

}  // namespace

absl::StatusOr<int> ListCommand(const flags::Parsed& parsed) {
  std::vector<std::vector<std::string>> rows;
  boost::json::array json;
  for (const scenarios::Scenario& each : Shipped()) {
    rows.push_back({each.name, each.Summary()});
    json.push_back({{"name", each.name}, {"summary", each.Summary()}});
  }
  Print(ctl::ChaosWantsJson(parsed) ? boost::json::serialize(json) + "\n" : ctl::Table(rows));
  return 0;
}

absl::StatusOr<int> ValidateCommand(const flags::Parsed& parsed) {
  if (parsed.GetBool("schema") != parsed.positional.empty()) {
    return absl::InvalidArgumentError("give either FILE... or -schema");
  }
  if (parsed.GetBool("schema")) Print(ExperimentSchema(workloads::Vocabulary()));
  int code = 0;
  for (const std::string& file : parsed.positional) {
    const absl::StatusOr<Job> job = LoadJob(file, parsed);
    if (!job.ok()) Note(job.status().message());
    if (!job.ok() || !Validate(file, *job)) code = kExitError;
  }
  return code;
}

absl::StatusOr<int> PlanCommand(const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Job job, LoadJob(parsed.positional[0], parsed));
  for (const std::string& note : job.notes) Note("note: " + note);
  KONSUL_ASSIGN_OR_RETURN(const Experiment experiment,
                          job.sim ? job.experiment : job.ForRealCluster());
  if (parsed.Get("format") != "chaos-mesh") {
    Print(FormatPlan(experiment, MakePlan(experiment, job.seed)));
    return 0;
  }
  ExportOptions options{.seed = job.seed};
  options.release = parsed.Get("release", options.release);
  options.kubernetes_namespace = parsed.Get("namespace", options.kubernetes_namespace);
  KONSUL_ASSIGN_OR_RETURN(const Exported exported, ExportToChaosMesh(experiment, options));
  for (const std::string& note : exported.notes) Note("note: " + note);
  Print(exported.yaml);
  return 0;
}

}  // namespace konsul::chaos::cli
