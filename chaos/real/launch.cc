#include "chaos/real/launch.h"

#include <algorithm>
#include <fstream>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "sim/workloads/federation_client.h"
#include "sim/workloads/token_admin.h"

namespace konsul::chaos::real {

using Role = Member::Role;

std::string TokenOf(const Experiment& experiment) {
  const bool acls =
      workloads::FederationItem(experiment) != nullptr && experiment.Get("globalTokens") > 0;
  return acls ? workloads::kManagementSecret : "";
}

std::vector<std::string> AgentCommand(const std::string& konsul, const Target& cluster,
                                      const Member& member, const std::string& data,
                                      bool bootstrap) {
  const Experiment& experiment = cluster.experiment();
  const Datacenter& dc = experiment.datacenters[member.datacenter];
  const bool server = member.role == Role::kServer;
  std::vector<std::string> command = {konsul,
                                      "agent",
                                      "-enable-chaos",
                                      absl::StrCat("-node=", server ? "n" : "a", member.number),
                                      "-datacenter=" + dc.name,
                                      "-bind=" + member.http.host,
                                      "-client=" + member.http.host,
                                      "-data-dir=" + data,
                                      "-retry-interval=200ms"};
  if (server) command.emplace_back("-server");
  if (server && bootstrap) command.push_back(absl::StrCat("-bootstrap-expect=", dc.servers));
  const bool federated = server && workloads::FederationItem(experiment) != nullptr;
  if (federated) command.emplace_back("-retry-interval-wan=500ms");
  for (const Member& other : cluster.members()) {
    if (other.role != Role::kServer || &other == &member) continue;
    if (other.datacenter == member.datacenter) command.push_back("-retry-join=" + other.http.host);
    if (federated && other.datacenter == 0) command.push_back("-retry-join-wan=" + other.http.host);
  }
  // What the workloads configure in the simulator.
  if (experiment.Get("lockers") > 0) command.emplace_back(R"(-hcl=session_ttl_min = "1s")");
  if (!cluster.token().empty()) {
    command.push_back(absl::Substitute(R"(-hcl=primary_datacenter = "$0"
acl {
  enabled = true
  default_policy = "deny"
  tokens { initial_management = "$1", default = "$1" }
})",
                                       experiment.datacenters[0].name, cluster.token()));
  }
  return command;
}

std::map<std::string, std::string> ClientEnvironment(const Target& cluster, size_t datacenter,
                                                     uint32_t number) {
  const bool agents = cluster.experiment().datacenters[datacenter].agents > 0;
  std::vector<env::Endpoint> entrances;
  std::string nodes;
  for (const Member& member : cluster.members()) {
    if (member.role == Role::kClient) continue;
    absl::StrAppend(&nodes, nodes.empty() ? "" : " ", member.name, "=", member.http.host);
    if (member.datacenter == datacenter && member.role == (agents ? Role::kAgent : Role::kServer)) {
      entrances.push_back(member.http);
    }
  }
  return {{"CONSUL_HTTP_ADDR", entrances[(number - 1) % entrances.size()].ToString()},
          {"KONSUL_CHAOS_NODES", nodes}};
}

absl::Status RunProbe(const env::Env& env, const Probe& probe, Process::Spec spec) {
  spec.command = probe.command;
  // Only the latest output is kept.
  std::ofstream(spec.log).close();
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Process> process, Process::Start(spec));
  const Instant deadline = env.After(probe.timeout);
  while (!process->ExitCode().has_value()) {
    if (env.clock.Now() >= deadline) {
      return absl::DeadlineExceededError("the command runs longer than " +
                                         FormatDuration(probe.timeout));
    }
    KONSUL_RETURN_IF_ERROR(env.Sleep(5ms));
  }
  const int code = process->ExitCode().value_or(0);
  if (code == 0) return absl::OkStatus();
  return absl::UnavailableError(absl::StrCat("exit code ", code, ": ", LastLine(spec.log)));
}

std::string LastLine(const std::string& log) {
  constexpr std::streamoff kBytes = 500;
  std::ifstream file(log, std::ios::ate);
  file.seekg(std::max<std::streamoff>(0, file.tellg() - kBytes));
  std::string last = "no output";
  for (std::string line; std::getline(file, line);) {
    if (!absl::StripAsciiWhitespace(line).empty()) last = line;
  }
  return last;
}

}  // namespace konsul::chaos::real
