#include "cmd/konsul-chaos/job.h"

#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <random>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "chaos/load.h"
#include "chaos/results/summary.h"
#include "chaos/write.h"
#include "cmd/flags/nearest.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsul-sim/common.h"
#include "cmd/konsulctl/chaos.h"
#include "cmd/konsulctl/common_flags.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "sim/cluster/runner.h"
#include "sim/workloads/workload.h"

namespace konsul::chaos::cli {
namespace {

namespace fs = std::filesystem;

bool IsPlain(char c) {
  return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_' || c == '.';
}

// One path component that is neither hidden nor "..".
std::string FileName(std::string name) {
  name.resize(std::clamp<size_t>(name.size(), 1, 128));
  std::ranges::replace_if(name, [](char c) { return !IsPlain(c); }, '_');
  if (name[0] == '.') name[0] = '_';
  return name;
}

absl::StatusOr<Loaded> Load(const std::string& name, const LoadOptions& options) {
  std::error_code error;
  if (fs::exists(name, error) && !fs::is_directory(name, error)) {
    KONSUL_ASSIGN_OR_RETURN(const std::string text, flags::ReadFile(name));
    return LoadExperiment(text, name, options);
  }
  std::vector<std::string> names;
  for (const auto* list : {&Shipped(), &scenarios::All()}) {
    for (const scenarios::Scenario& each : *list) {
      if (each.name == name) return LoadExperiment(each.text, name, options);
      names.push_back(each.name);
    }
  }
  return absl::NotFoundError(absl::StrCat("no file or built-in experiment is named \"", name, "\"",
                                          flags::DidYouMean(name, names),
                                          "\n`konsulctl chaos list` lists the experiments."));
}

void ChooseWorlds(const flags::Parsed& parsed, Job& job) {
  const Worlds worlds = job.experiment.execution.worlds;
  const std::string mode = parsed.Get("mode", parsed.Has("agents") ? "real" : "");
  job.sim = mode.empty() ? worlds != Worlds::kReal : mode != "real";
  job.real = mode.empty() ? worlds != Worlds::kSim : mode != "sim";
}

absl::Status ReadNumbers(const flags::Parsed& parsed, Job& job) {
  Experiment& experiment = job.experiment;
  KONSUL_ASSIGN_OR_RETURN(
      job.seed, Number(parsed, "seed", 0, UINT64_MAX, experiment.seed.value_or(RandomSeed())));
  uint64_t& runs = job.sim ? experiment.runs : experiment.execution.real.runs;
  KONSUL_ASSIGN_OR_RETURN(runs, Number(parsed, "runs", 1, kRunsMax, runs));
  const auto cpus = static_cast<uint64_t>(std::max<int64_t>(1, sysconf(_SC_NPROCESSORS_ONLN)));
  KONSUL_ASSIGN_OR_RETURN(job.jobs, Number(parsed, "jobs", 1, kJobsMax, std::min(cpus, kJobsMax)));
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Experiment> Job::ForRealCluster() const {
  Experiment copy = experiment;
  if (copy.execution.worlds == Worlds::kSim) copy.execution.worlds = Worlds::kReal;
  const absl::Status status = cluster::ParseExperiment(WriteExperiment(copy), "-").status();
  if (status.ok()) return copy;
  // Lines and columns are those of the generated text.
  std::string problems(status.message());
  RE2::GlobalReplace(&problems, R"((?m)^-:\d+:\d+: )", "");
  return absl::InvalidArgumentError(absl::StrCat(arguments, ": on a real cluster: ", problems));
}

std::string Job::Repeat(World world, uint64_t run_seed) const {
  return absl::StrCat("konsulctl chaos run ", arguments, " -mode ", WorldName(world), " -seed ",
                      run_seed, " -runs 1");
}

std::string Job::Directory(uint64_t run_seed) const {
  return absl::StrReplaceAll(directory, {{"${seed}", absl::StrCat(run_seed)}});
}

std::string Job::Root() const {
  const std::string root = fs::path(directory.substr(0, directory.find("${seed}"))).parent_path();
  return root.empty() ? "." : root;
}

absl::StatusOr<Job> LoadJob(const std::string& name, const flags::Parsed& parsed) {
  Job job;
  job.arguments = ShellWord(name);
  LoadOptions options{.words = workloads::Vocabulary(),
                      .allow_quorum_loss = parsed.GetBool("allow-quorum-loss")};
  if (options.allow_quorum_loss) job.arguments += " -allow-quorum-loss";
  if (parsed.Has("base")) {
    KONSUL_ASSIGN_OR_RETURN(Loaded base, Load(parsed.Get("base"), options));
    options.base = std::move(base.experiment);
    job.arguments += " -base " + ShellWord(parsed.Get("base"));
  }
  KONSUL_ASSIGN_OR_RETURN(Loaded loaded, Load(name, options));
  job.experiment = std::move(loaded.experiment);
  job.notes = std::move(loaded.notes);
  if (parsed.Has("agents")) {
    const std::string agents = absl::StrJoin(parsed.values.at("agents"), ",");
    job.experiment.execution.real.agents = absl::StrSplit(agents, ',', absl::SkipEmpty());
    if (job.experiment.execution.real.agents.empty()) {
      return absl::InvalidArgumentError("-agents needs at least one address");
    }
    job.arguments += " -agents " + ShellWord(agents);
  }
  job.mutant = parsed.Get("mutant");
  KONSUL_RETURN_IF_ERROR(simulator::CheckMutant(job.mutant));
  if (!job.mutant.empty()) job.arguments += " -mutant " + job.mutant;
  ChooseWorlds(parsed, job);
  if (job.real && !job.mutant.empty())
    return absl::InvalidArgumentError("-mutant applies only to the simulator; add -mode sim");
  if (job.real) KONSUL_RETURN_IF_ERROR(job.ForRealCluster().status());
  KONSUL_RETURN_IF_ERROR(ReadNumbers(parsed, job));

  std::error_code error;
  job.konsul = parsed.Has("konsul") ? fs::absolute(parsed.Get("konsul"), error).string()
                                    : ctl::FindProgram("konsul");
  fs::path directory = parsed.Get("out", job.experiment.execution.outputs.dir);
  for (const char* placeholder : {"${name}", "${seed}"}) {
    if (!absl::StrContains(directory.native(), placeholder)) directory /= placeholder;
  }
  job.directory =
      absl::StrReplaceAll(directory.native(), {{"${name}", FileName(job.experiment.name)}});
  return job;
}

absl::StatusOr<uint64_t> Number(const flags::Parsed& parsed, const char* flag, uint64_t low,
                                uint64_t high, uint64_t fallback) {
  if (!parsed.Has(flag)) return fallback;
  if (const auto number = flags::ParseNumber(parsed.Get(flag), low, high)) return *number;
  return absl::InvalidArgumentError(absl::StrCat("-", flag, " must be a whole number from ", low,
                                                 " to ", high, ", not \"", parsed.Get(flag), "\""));
}

uint64_t RandomSeed() { return std::random_device()(); }

absl::Status ExportCredentials(const flags::Parsed& parsed) {
  const auto variable = [](const std::string& name) -> std::optional<std::string> {
    const char* value = std::getenv(name.c_str());
    return value != nullptr ? std::optional<std::string>(value) : std::nullopt;
  };
  KONSUL_ASSIGN_OR_RETURN(const ctl::Api::Options api, ctl::ApiOptions(parsed, variable));
  const std::pair<std::string, std::string> settings[] = {
      {"HTTP_TOKEN", api.token},
      {"HTTP_TOKEN_FILE", ""},
      {"HTTP_SSL", api.tls.enabled ? "true" : ""},
      {"HTTP_SSL_VERIFY", api.tls.verify ? "" : "false"},
      {"CACERT", api.tls.ca_file},
      {"CAPATH", api.tls.ca_path},
      {"CLIENT_CERT", api.tls.cert_file},
      {"CLIENT_KEY", api.tls.key_file},
      {"TLS_SERVER_NAME", api.tls.server_name}};
  for (const auto& [name, value] : settings) {
    unsetenv(("KONSUL_" + name).c_str());
    unsetenv(("CONSUL_" + name).c_str());
    if (!value.empty()) setenv(("CONSUL_" + name).c_str(), value.c_str(), 1);
  }
  return absl::OkStatus();
}

}  // namespace konsul::chaos::cli
