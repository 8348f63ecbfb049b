#include "sim/cluster/cluster.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/node/agent.h"
#include "cmd/node/signal.h"
#include "core/base/check.h"
#include "sim/programs.h"
#include "sim/workloads/runners.h"

namespace konsul::cluster {
namespace {

using workloads::AddressIn;
using workloads::DatacenterOf;

constexpr uint16_t kHttpPort = 8500;

}  // namespace

Cluster::Cluster(sim::World& world, const chaos::Experiment& experiment, const Tunables& tunables,
                 std::deque<Oracles>& oracles, workloads::Context& context)
    : experiment_(experiment), world_(world), context_(context) {
  context.sites.resize(datacenters());
  // The recorder expects all servers before any other host.
  for (size_t d = 0; d < datacenters(); ++d) {
    const chaos::Datacenter& dc = experiment.datacenters[d];
    for (uint32_t i = 1; i <= dc.servers + dc.spares; ++i) {
      const std::string name = experiment.NodeName(d, 'n', i);
      ServerHost& server = *servers_.emplace_back(std::make_unique<ServerHost>(
          world, name, AddressIn(d, 0, 0, i), tunables, servers_.size(),
          absl::StrCat(context.scratch, "/", name), oracles[d]));
      // Node names repeat in every datacenter.
      server.options().name = absl::StrCat("n", i);
      server.options().datacenter = dc.name;
      context.sites[d].machines.push_back({name, server.http()});
      if (i > dc.servers) continue;
      context.sites[d].servers.push_back({name, server.http()});
      if (dc.agents == 0) context.sites[d].entrances.push_back(server.http());
    }
  }
  for (size_t d = 0; d < datacenters(); ++d) {
    const chaos::Datacenter& dc = experiment.datacenters[d];
    for (uint32_t i = 1; i <= dc.agents; ++i) AddAgent(d, i);
    for (uint32_t i = 1; i <= dc.clients; ++i) {
      clients_.push_back(
          {&world.AddHost(AddressIn(d, 0, 1, i), {.name = experiment.NodeName(d, 'c', i)}), i});
    }
  }
}

void Cluster::AddAgent(size_t datacenter, uint32_t number) {
  const std::string name = experiment_.NodeName(datacenter, 'a', number);
  const std::string ip = AddressIn(datacenter, 1, 0, number);
  agents_.push_back({&world_.AddHost(ip, {.name = name}), number, {}, sim::Pki(name)});
  node::Options& options = agents_.back().options;
  options.name = absl::StrCat("a", number);
  options.datacenter = experiment_.datacenters[datacenter].name;
  options.http = {{ip, kHttpPort}};
  options.server_address = {ip, 0};
  options.gossip_port = 0;
  options.mesh.pki = &agents_.back().pki;
  options.process = &TheMachine();
  options.programs_of_clients = true;
  context_.sites[datacenter].entrances.push_back(options.http.front());
  context_.sites[datacenter].agents.push_back({name, options.http.front()});
  if (datacenter == 0) context_.agents.push_back({.name = name, .http = options.http.front()});
}

std::span<const std::unique_ptr<ServerHost>> Cluster::servers(size_t datacenter) const {
  const auto count = [this](size_t d) {
    return experiment_.datacenters[d].servers + experiment_.datacenters[d].spares;
  };
  size_t first = 0;
  for (size_t d = 0; d < datacenter; ++d) first += count(d);
  return std::span(servers_).subspan(first, count(datacenter));
}

void Cluster::Configure(workloads::Workload& workload) {
  workloads_.push_back(&workload);
  for (const auto& server : servers(0)) workload.Configure(server->options());
  for (const auto& server : servers_) workload.ConfigureEverywhere(server->options(), true);
  for (Agent& agent : agents_) {
    if (DatacenterOf(*agent.host) == 0) workload.ConfigureAgent(agent.options);
    workload.ConfigureEverywhere(agent.options, false);
  }
}

void Cluster::KillAll() {
  // Servers first: what dying fibers do reaches no observer.
  for (auto& server : servers_) server->Stop(false);
  for (const sim::HostId id : world_.host_ids()) world_.host(id).Kill();
}

void Cluster::StartServers() {
  for (size_t d = 0; d < datacenters(); ++d) {
    const uint32_t first = experiment_.datacenters[d].servers;
    std::vector<env::Endpoint> peers;
    for (const auto& server : servers(d).first(first)) peers.push_back(server->rpc());
    for (const auto& server : servers(d).first(first)) server->Deploy(peers, first);
  }
  ListServers();
  for (Agent& agent : agents_) Start(agent);
}

void Cluster::Start(Agent& agent) {
  if (agent.host->running()) return;
  agent.host->Start([this, &agent](env::Env env) {
    agent.options.retry_join = Addresses(*agent.host);
    // Without one, an agent takes a spurious wake-up for the request to stop.
    node::Stop stop(env.scheduler);
    agent.options.stop = &stop;
    sim::Programs programs(env.clock, env.scheduler);
    agent.options.programs = &programs;
    context_.starting_agents.insert(agent.host->name());
    agent.options.on_serving = [this, &agent] {
      context_.starting_agents.erase(agent.host->name());
    };
    const absl::Status end = node::RunAgent(env, agent.options);
    agent.options.stop = nullptr;
    KONSUL_CHECK(end.ok() || absl::IsCancelled(end), "an agent ended by itself: ", end.ToString());
  });
}

void Cluster::Deploy(ServerHost& server) {
  if (server.deployed()) return;
  for (workloads::Workload* each : workloads_) each->ConfigureNewServer(server.options());
  server.Deploy(Addresses(server.host()), 0);
  ListServers();
  context_.servers_changed = context_.Now();
}

std::vector<env::Endpoint> Cluster::Addresses(const sim::Host& host) const {
  std::vector<env::Endpoint> addresses;
  for (const auto& each : servers(DatacenterOf(host))) {
    if (each->deployed()) addresses.push_back(each->rpc());
  }
  return addresses;
}

void Cluster::Move(const std::vector<std::string>& names) {
  std::vector<ServerHost*> moved;
  for (const std::string& name : names) {
    ServerHost* server = ServerOf(name);
    if (server == nullptr || !server->deployed() || server->host().running()) continue;
    ++server->options().server_address.port;
    moved.push_back(server);
  }
  for (ServerHost* server : moved) server->options().retry_join = Addresses(server->host());
}

void Cluster::Retire(ServerHost& server) {
  server.Retire();
  ListServers();
  context_.servers_changed = context_.Now();
}

void Cluster::ListServers() {
  workloads::Site& site = context_.sites[0];
  site.servers.clear();
  for (const auto& server : servers(0)) {
    if (server->deployed()) site.servers.push_back({server->name(), server->http()});
  }
  const auto& nodes = site.agents.empty() ? site.servers : site.agents;
  // While every server is retired, clients keep trying the addresses that they know.
  if (nodes.empty()) return;
  site.entrances.clear();
  for (const auto& node : nodes) site.entrances.push_back(node.http);
  context_.servers = site.entrances;
}

void Cluster::StartClients() {
  for (const Client& client : clients_) Start(client);
}

void Cluster::Start(const Client& client) {
  if (client.host->running() || context_.stop) return;
  client.host->Start([this, client](env::Env env) {
    workloads::RunClientPrograms(context_, env, DatacenterOf(*client.host), client.number - 1);
  });
}

bool Cluster::AllClientsEnded() const {
  return std::none_of(clients_.begin(), clients_.end(),
                      [](const Client& client) { return client.host->running(); });
}

chaos::Inventory Cluster::Inventory() const {
  chaos::Inventory inventory;
  const auto add = [&](const char* component, const sim::Host& host, uint32_t number) {
    const chaos::Datacenter& dc = experiment_.datacenters[DatacenterOf(host)];
    inventory.push_back({host.name(), dc.LabelsOf(component, host.name(), number), host.running()});
  };
  for (size_t d = 0; d < datacenters(); ++d) {
    // Until something is committed, whoever begins the cluster may be the only one that knows of
    // it.
    const bool begun = std::ranges::any_of(
        servers(d), [](const auto& server) { return server->observer().applied() > Index(0); });
    uint32_t number = 0;
    for (const auto& server : servers(d)) {
      ++number;
      if (!server->deployed()) continue;
      add("server", server->host(), number);
      chaos::Node& node = inventory.back();
      node.serving = server->serving();
      if (node.running) node.labels["raft"] = server->observer().leads() ? "leader" : "follower";
      node.running = node.running && !server->fragile();
      node.only_copy = !begun;
      node.rejoining = server->rejoining();
    }
  }
  for (const Agent& agent : agents_) add("agent", *agent.host, agent.number);
  for (const Client& client : clients_) add("client", *client.host, client.number);
  return inventory;
}

std::vector<script::Node> Cluster::Nodes() {
  std::vector<script::Node> nodes;
  const auto add = [&](const sim::Host& host, node::Options& options, bool server, bool leads) {
    nodes.push_back({host.name(), host.ip(), options.datacenter, server, host.running(),
                     host.running() && leads, &options});
  };
  for (const auto& server : servers_) {
    if (server->deployed() || !context_.begun)
      add(server->host(), server->options(), true, server->observer().leads());
  }
  for (Agent& agent : agents_) add(*agent.host, agent.options, false, false);
  return nodes;
}

ServerHost* Cluster::ServerOf(const std::string& name) {
  for (auto& server : servers_) {
    if (server->name() == name) return server.get();
  }
  return nullptr;
}

void Cluster::StartOther(const std::string& name) {
  for (Agent& agent : agents_) {
    if (agent.host->name() == name) Start(agent);
  }
  for (const Client& client : clients_) {
    if (client.host->name() == name) Start(client);
  }
}

bool Cluster::Terminate(const std::string& name) {
  if (ServerHost* server = ServerOf(name)) return server->Terminate();
  for (Agent& agent : agents_) {
    if (agent.host->name() != name || agent.options.stop == nullptr) continue;
    context_.before_leave(agent.host->ip());
    agent.options.stop->Request();
    return true;
  }
  return false;
}

sim::Host& Cluster::HostOf(const std::string& name) {
  for (const sim::HostId id : world_.host_ids()) {
    if (world_.host(id).name() == name) return world_.host(id);
  }
  KONSUL_CHECK(false, "there is no host ", name);
}

}  // namespace konsul::cluster
