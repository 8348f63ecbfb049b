#include "chaos/real/attached_cluster.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fstream>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "chaos/real/agent_api.h"
#include "chaos/real/agent_network.h"
#include "chaos/real/launch.h"
#include "core/base/status.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::chaos::real {
namespace {

namespace json = boost::json;
using Role = Member::Role;
using record::JsonView;

constexpr Duration kTimeout = 5s;
// After an abort, the cluster may need an election before keys can be deleted.
constexpr Duration kCleanUpLimit = 15s;
constexpr const char* kUndoFile = "/undo.json";

std::string KeyPrefix(const std::string& run) { return absl::StrCat("konsul-chaos/", run, "/"); }
std::string LeasePrefix(const std::string& run) { return run + "-"; }

// An agent's reported configuration.
struct Found {
  env::Endpoint http;
  std::string node;
  std::string datacenter;
  std::string cluster;
  uint64_t servers = 0;  // in its cluster; 0 if it is a client agent
  std::vector<env::Endpoint> ports;
};

absl::StatusOr<std::vector<std::string>> ActiveFaults(AgentApi& api) {
  KONSUL_ASSIGN_OR_RETURN(const json::value list, api.Call("GET", kFaultsPath));
  std::vector<std::string> ids;
  for (const json::value& fault : JsonView(list).Array()) {
    if (JsonView(fault)["Active"].IsTrue()) ids.push_back(TextAt(fault, "/ID"));
  }
  return ids;
}

absl::StatusOr<Found> Discover(AgentNetwork& network, const env::Endpoint& http) {
  AgentApi api(network.env(), http, network.token(), kTimeout);
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> active, ActiveFaults(api));
  if (!active.empty()) {
    return absl::FailedPreconditionError(
        absl::StrCat(http.ToString(), " has the active fault ", active[0],
                     "; wait until the other run has ended or its lease has expired"));
  }
  // Neither exists, so this only checks the permissions.
  for (const std::string& path : {absl::StrCat(kFaultsPath, "/permission-check"),
                                  "/v1/kv/" + KeyPrefix("permission-check")}) {
    const absl::Status status = api.Call("DELETE", path).status();
    if (absl::IsPermissionDenied(status)) return status;
  }

  KONSUL_ASSIGN_OR_RETURN(const json::value self, api.Call("GET", "/v1/agent/self"));
  Found found{.http = http,
              .node = TextAt(self, "/Config/NodeName"),
              .datacenter = TextAt(self, "/Config/Datacenter"),
              .ports = {http}};
  const std::string ip = TextAt(self, "/Member/Addr");
  for (const std::string& port : {absl::StrCat(JsonView(self).At("/Member/Port").Unsigned()),
                                  TextAt(self, "/Member/Tags/port")}) {
    uint32_t number = 0;
    if (absl::SimpleAtoi(port, &number) && number > 0)
      found.ports.push_back({ip, static_cast<uint16_t>(number)});
  }
  if (const auto wan = env::Endpoint::Parse(TextAt(self, "/Member/Tags/wan_join")); wan.ok())
    found.ports.push_back(*wan);
  if (!JsonView(self).At("/Config/Server").IsTrue()) return found;
  KONSUL_ASSIGN_OR_RETURN(const json::value status, api.Call("GET", "/v1/cluster/status"));
  found.cluster = TextAt(status, "/Cluster");
  found.servers = std::max<uint64_t>(1, JsonView(status)["Servers"].Unsigned());
  return found;
}

class AttachedCluster final : public Target {
 public:
  AttachedCluster(const env::Env& env, const Experiment& experiment, const Options& options,
                  std::shared_ptr<AgentNetwork> network)
      : Target(experiment),
        env_(env),
        options_(options),
        network_(std::move(network)),
        run_(absl::StrCat(absl::Hex(env::Random(env.random).Next(), absl::kZeroPad16))) {
    token_ = network_->token();
    key_prefix_ = KeyPrefix(run_);
    lease_prefix_ = LeasePrefix(run_);
  }

  // Replaces the counts of the topology by those of the cluster.
  absl::Status Adopt(std::vector<Found> all) {
    std::vector<Datacenter>& datacenters = experiment_.datacenters;
    // With one datacenter, the names need not match.
    if (datacenters.size() == 1 &&
        std::ranges::count(all, all[0].datacenter, &Found::datacenter) == std::ssize(all)) {
      for (Found& found : all) found.datacenter = datacenters[0].name;
    }
    for (Datacenter& dc : datacenters) dc.servers = dc.agents = dc.spares = 0;
    for (const Found& found : all) {
      const auto dc = std::ranges::find(datacenters, found.datacenter, &Datacenter::name);
      if (dc == datacenters.end()) {
        return absl::FailedPreconditionError(
            absl::StrCat(found.http.ToString(), " is in the datacenter \"", found.datacenter,
                         "\", which the topology does not have"));
      }
      ++(found.servers > 0 ? dc->servers : dc->agents);
    }
    for (const Datacenter& dc : datacenters) KONSUL_RETURN_IF_ERROR(CheckServers(dc, all));
    members_ = MembersOf(experiment_);
    for (Member& member : members_) {
      if (!member.runs_konsul()) continue;
      const auto found = std::ranges::find_if(all, [&](const Found& each) {
        return each.datacenter == datacenters[member.datacenter].name &&
               (each.servers > 0) == (member.role == Role::kServer);
      });
      member.http = found->http;
      member.ports = found->ports;
      if (options_.progress)
        options_.progress(
            absl::StrCat(member.name, " is ", found->node, " at ", found->http.ToString()));
      all.erase(found);
    }
    return absl::OkStatus();
  }

  absl::StatusOr<std::shared_ptr<env::Network>> AddMachine(const std::string&) override {
    return network_;
  }

  absl::Status Start() override {
    // The keys are in the first datacenter, whose agents, the "Writers", come first.
    json::array agents;
    uint64_t writers = 0;
    for (const Member& member : members_) {
      if (!member.runs_konsul()) continue;
      const auto position =
          std::ranges::find(network_->agents(), member.http) - network_->agents().begin();
      agents.emplace(member.datacenter == 0 ? agents.begin() + writers++ : agents.end(),
                     experiment_.execution.real.agents[static_cast<size_t>(position)]);
    }
    const std::string text =
        json::serialize(json::object{{"Run", run_}, {"Agents", agents}, {"Writers", writers}});
    const std::string path = options_.directory + kUndoFile;
    const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_SYNC, 0644);
    recorded_ = file >= 0 && write(file, text.data(), text.size()) == std::ssize(text);
    if (file >= 0) close(file);
    if (recorded_) return absl::OkStatus();
    return absl::FailedPreconditionError(absl::StrCat(
        "cannot create ", path, "; if an earlier run left it, use `konsulctl chaos recover`"));
  }

  absl::Status CleanUp() override {
    if (!recorded_) return absl::OkStatus();
    return Undo(env_, options_.directory, [](const std::string&) {});
  }

  std::string backend() const override { return "agents"; }

  absl::Status Execute(const Probe& probe) override {
    return RunProbe(
        env_, probe,
        {.environment = {{"CONSUL_HTTP_ADDR", experiment_.execution.real.agents[0]}},
         .log = absl::StrCat(options_.directory, "/logs/probe.",
                             1 + (&probe - experiment_.execution.probes.data()), ".log")});
  }

 private:
  // The blast radius is only right if it knows every server.
  static absl::Status CheckServers(const Datacenter& dc, const std::vector<Found>& all) {
    if (dc.servers == 0)
      return absl::FailedPreconditionError(
          absl::StrCat("no server of ", dc.name, " is listed in real.agents"));
    std::set<std::string> clusters;
    std::set<std::string> nodes;
    for (const Found& found : all) {
      if (found.datacenter != dc.name || found.servers == 0) continue;
      clusters.insert(found.cluster);
      if (found.servers == dc.servers && clusters.size() == 1 && nodes.insert(found.node).second)
        continue;
      return absl::FailedPreconditionError(absl::StrCat(
          "the cluster of ", found.http.ToString(), " has ", found.servers,
          " servers; list each of them once, and no other server, in -agents or real.agents"));
    }
    return absl::OkStatus();
  }

  const env::Env env_;
  const Options& options_;
  const std::shared_ptr<AgentNetwork> network_;
  const std::string run_;
  bool recorded_ = false;
};

absl::Status RemoveFaults(AgentApi& api, const std::string& run,
                          const std::function<void(const std::string&)>& progress) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> active, ActiveFaults(api));
  for (const std::string& id : active) {
    if (!absl::StartsWith(id, LeasePrefix(run))) continue;
    const absl::Status status = api.Call("DELETE", absl::StrCat(kFaultsPath, "/", id)).status();
    if (!absl::IsNotFound(status)) KONSUL_RETURN_IF_ERROR(status);
    progress("removed the fault " + id);
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<Target>> Attach(const env::Env& env, const Experiment& experiment,
                                               const Options& options) {
  KONSUL_ASSIGN_OR_RETURN(const auto network,
                          AgentNetwork::Make(env, experiment.execution.real.agents));
  std::vector<Found> all;
  for (const env::Endpoint& agent : network->agents()) {
    KONSUL_ASSIGN_OR_RETURN(all.emplace_back(), Discover(*network, agent));
  }
  auto cluster = std::make_unique<AttachedCluster>(env, experiment, options, network);
  KONSUL_RETURN_IF_ERROR(cluster->Adopt(std::move(all)));
  return cluster;
}

absl::Status Undo(const env::Env& env, const std::string& directory,
                  const std::function<void(const std::string&)>& progress) {
  const std::string path = directory + kUndoFile;
  std::ifstream file(path);
  if (!file) return absl::NotFoundError(path);
  boost::system::error_code error;
  const json::value record = json::parse(file, error);
  const std::string run = TextAt(record, "/Run");
  std::vector<std::string> addresses;
  for (std::string address;
       !(address = TextAt(record, absl::StrCat("/Agents/", addresses.size()).c_str())).empty();)
    addresses.push_back(address);
  // The ID becomes part of a prefix that is deleted.
  if (!RE2::FullMatch(run, "[0-9a-f]{16}") || addresses.empty()) {
    return absl::InvalidArgumentError(path + " is not an undo record; remove it");
  }
  KONSUL_ASSIGN_OR_RETURN(const auto network, AgentNetwork::Make(env, addresses));
  for (const env::Endpoint& agent : network->agents()) {
    AgentApi api(network->env(), agent, network->token(), kTimeout);
    const absl::Status status = RemoveFaults(api, run, progress);
    if (!absl::IsUnavailable(status)) KONSUL_RETURN_IF_ERROR(status);
    if (!status.ok()) progress(absl::StrCat(status.message(), "; its faults expire by themselves"));
  }
  const size_t writers =
      std::clamp<uint64_t>(JsonView(record)["Writers"].Unsigned(), 1, addresses.size());
  const Instant deadline = env.After(kCleanUpLimit);
  absl::Status status;
  for (size_t i = 0; i < writers || env.clock.Now() < deadline; ++i) {
    AgentApi api(network->env(), network->agents()[i % writers], network->token(), kTimeout);
    status = api.Call("DELETE", absl::StrCat("/v1/kv/", KeyPrefix(run), "?recurse")).status();
    if (!absl::IsUnavailable(status) || !env.Sleep(200ms).ok()) break;
  }
  if (!status.ok()) {
    return absl::UnavailableError(absl::StrCat("cannot delete the keys under ", KeyPrefix(run),
                                               " (", status.message(),
                                               "); run `konsulctl chaos recover ", directory, "`"));
  }
  progress("deleted the keys under " + KeyPrefix(run));
  unlink(path.c_str());
  return absl::OkStatus();
}

}  // namespace konsul::chaos::real
