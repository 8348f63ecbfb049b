#include "cmd/konsulctl/chaos.h"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <iostream>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/common_flags.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using Flags = std::vector<flags::Flag>;

Flags operator+(Flags a, const Flags& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

Flags ExperimentFlags() {
  return {
      {"mode",
       Kind::kString,
       "MODE",
       "Where to run: sim, real or both. Default: the file's mode, or real with -agents.",
       {"sim", "real", "both"}},
      {"agents", Kind::kList, "ADDR,...",
       "HTTP addresses of a running cluster's agents, which need -enable-chaos. Default: "
       "real.agents, or else the runner starts a cluster."},
      {"base", Kind::kString, "FILE",
       "Experiment that supplies the topology, workloads and invariants for a Chaos Mesh file."},
      {"allow-quorum-loss", Kind::kBool, "",
       "Allow faults that affect a majority of a datacenter's servers."}};
}

flags::Flag FormatFlag() {
  return {"format",
          Kind::kString,
          "FORMAT",
          "pretty (default), or json for -json.",
          {"pretty", "json"}};
}

Flags SeedFlag() {
  return {{"seed", Kind::kString, "N", "First seed. Default: the file's seed, or a random one."}};
}

// For running clusters.
Flags CredentialFlags() {
  Flags all = GlobalFlags();
  std::erase_if(all, [](const flags::Flag& flag) { return !absl::StartsWith(flag.name, "token"); });
  return all + TlsFlags("");
}

Flags RunFlags() {
  return ExperimentFlags() +
         Flags{{"runs", Kind::kString, "N",
                "Number of seeds. With mode both, only of simulated ones. Default: sim.runs and "
                "real.runs."},
               {"jobs", Kind::kString, "N", "Parallel simulated runs. Default: one per CPU."},
               {"out", Kind::kString, "DIR",
                "Write results to DIR/NAME/SEED. Default: outputs.dir, or out/chaos."},
               {"konsul", Kind::kString, "PATH",
                "Agent program for real runs. Default: konsul beside this program, or on PATH."},
               {"mutant", Kind::kString, "NAME",
                "Enable a planted bug, such as ack-before-sync, in simulated runs."},
               {"json", Kind::kBool, "", "Print each result as one line of JSON."},
               FormatFlag()} +
         CredentialFlags();
}

Flags ListenFlag() {
  return {{"listen", Kind::kString, "[IP:]PORT",
           "Serve the read-only results API, without authentication. Default IP: 127.0.0.1."}};
}

}  // namespace

std::vector<Command> ChaosCommands() {
  return {
      {"chaos list",
       "",
       "List the built-in chaos experiments.\n\n"
       "Other chaos commands accept these names, and those of simulator scenarios, as FILE.",
       {{"json", Kind::kBool, "", "Print a JSON array."}, FormatFlag()},
       0,
       0,
       {}},
      {"chaos validate",
       "FILE...",
       "Check experiment files, and show how each fault is injected.\n\n"
       "Exits with 2 if a file is invalid, or its mode needs a fault this machine cannot inject.",
       ExperimentFlags() +
           Flags{{"schema", Kind::kBool, "", "Print the JSON Schema of experiment files."}},
       0,
       kAnyNumber,
       {}},
      {"chaos plan",
       "FILE",
       "Print an experiment's fault timeline without running it.",
       ExperimentFlags() + SeedFlag() +
           Flags{{"format",
                  Kind::kString,
                  "FORMAT",
                  "pretty (default), or chaos-mesh to export the faults as Chaos Mesh manifests.",
                  {"pretty", "chaos-mesh"}},
                 {"release", Kind::kString, "NAME", "Helm release to export for. Default: konsul."},
                 {"namespace", Kind::kString, "NAME",
                  "Kubernetes namespace to export for. Default: default."}},
       1,
       1,
       {}},
      {"chaos run",
       "FILE...",
       "Run experiments in the simulator and against real processes.\n\n"
       "Exit codes: 0 pass, 1 fail, 2 error, 3 aborted, 4 inconclusive. With several results,\n"
       "the lowest nonzero code applies. An aborted run ends the command.",
       SeedFlag() + RunFlags(),
       1,
       kAnyNumber,
       {}},
      {"chaos schedule",
       "FILE",
       "Run an experiment repeatedly, each time with a random seed.\n\n"
       "Stays in the foreground. Runs never overlap: times that pass during a run are skipped.\n"
       "Stops at the first result that is not a pass. Exit codes are those of `chaos run`.",
       Flags{{"cron", Kind::kString, "SPEC",
              "When to run: cron fields in UTC, @hourly or \"@every 10m\". Required."},
             {"count", Kind::kString, "N", "Stop after N runs. Default: unlimited."},
             {"keep", Kind::kString, "N",
              "Keep the newest N passing and N other runs of this command. Default: 100."},
             {"keep-going", Kind::kBool, "",
              "Continue after a failed, inconclusive or erroneous run, but not an aborted one."}} +
           ListenFlag() + RunFlags(),
       1,
       1,
       {}},
      {"chaos report",
       "DIR...",
       "Print or serve the chaos results stored below directories.",
       Flags{{"format",
              Kind::kString,
              "FORMAT",
              "pretty (default), json, or markdown for a table that compares the two worlds.",
              {"pretty", "json", "markdown"}},
             {"json", Kind::kBool, "", "Same as -format=json."}} +
           ListenFlag(),
       1,
       kAnyNumber,
       {}},
      {"chaos recover",
       "DIR",
       "Clean up after chaos runs whose runner was killed.\n\n"
       "Removes the faults and keys that runs below DIR left in a running cluster, and marks\n"
       "unfinished runs as aborted. Runs in progress are left alone.",
       CredentialFlags(),
       1,
       1,
       {}}};
}

bool IsChaos(const Command& command) { return absl::StartsWith(command.words, "chaos "); }

std::string ChaosUsage() {
  std::string out = "Usage: konsulctl chaos COMMAND [FLAGS] [ARGUMENTS]\n\n";
  for (const Command& command : ChaosCommands()) {
    absl::StrAppend(&out, "  ", command.words, command.arguments.empty() ? "" : " ",
                    command.arguments, "\n      ", command.help.substr(0, command.help.find('\n')),
                    "\n");
  }
  return out +
         "\nRun `konsulctl chaos COMMAND -h` for flags.\n\n"
         "Exit codes: 0 pass, 1 fail, 2 error, 3 aborted, 4 inconclusive.\n";
}

std::string FindProgram(const std::string& name) {
  namespace fs = std::filesystem;
  std::error_code error;
  const char* path = std::getenv("PATH");
  std::vector<std::string> directories =
      absl::StrSplit(path != nullptr ? path : "", ':', absl::SkipEmpty());
  const fs::path self = fs::read_symlink("/proc/self/exe", error);
  if (!error) directories.insert(directories.begin(), self.parent_path());
  for (const std::string& directory : directories) {
    const fs::path program = fs::absolute(fs::path(directory) / name, error);
    if (fs::is_regular_file(program, error) && access(program.c_str(), X_OK) == 0) return program;
  }
  return "";
}

int ExecChaos(const std::vector<std::string>& args) {
  std::string program = FindProgram("konsul-chaos");
  if (program.empty()) {
    std::cerr << "konsulctl chaos: the program konsul-chaos is neither beside konsulctl nor on "
                 "PATH.\nInstall it from the tarball, deb or rpm, or build it with `make chaos`.\n";
    return kExitUsage;
  }
  std::vector<char*> words = {program.data()};
  for (const std::string& each : args) words.push_back(const_cast<char*>(each.c_str()));
  words.push_back(nullptr);
  execv(program.c_str(), words.data());
  std::cerr << "konsulctl chaos: cannot execute " << program << ": " << strerror(errno) << "\n";
  return kExitUsage;
}

}  // namespace konsul::ctl
