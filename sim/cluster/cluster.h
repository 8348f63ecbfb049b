// The machines of all datacenters in one simulated world: complete servers, spares, agents and
// clients. The servers of each datacenter form a Raft cluster of their own.
//
// Owned by the runner.
#ifndef KONSUL_SIM_CLUSTER_CLUSTER_H_
#define KONSUL_SIM_CLUSTER_CLUSTER_H_

#include <deque>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "chaos/experiment.h"
#include "chaos/inventory.h"
#include "cmd/node/node.h"
#include "sim/cluster/oracles.h"
#include "sim/cluster/server_host.h"
#include "sim/cluster/tunables.h"
#include "sim/host.h"
#include "sim/pki.h"
#include "sim/script/nodes.h"
#include "sim/workloads/context.h"
#include "sim/workloads/workload.h"
#include "sim/world.h"

namespace konsul::cluster {

class Cluster {
 public:
  // Everything referred to must outlive the cluster. `oracles` are by datacenter.
  Cluster(sim::World& world, const chaos::Experiment& experiment, const Tunables& tunables,
          std::deque<Oracles>& oracles, workloads::Context& context);
  // Every process in the world. Before anything goes that they refer to.
  void KillAll();

  void StartServers();
  // A machine of the operator's gets a server, or loses it. Not from fibers.
  void Deploy(ServerHost& server);
  void Retire(ServerHost& server);
  // The disk of a server is taken away; what Reinstall puts there is a new server that asks the
  // others for membership, unless somebody was quicker. Not from fibers.
  void Wipe(ServerHost& server) { Retire(server); }
  void Reinstall(ServerHost& server) { Deploy(server); }
  // Those of `names` that are servers, and are down, come back at other addresses; each is told
  // where all others are by then.
  void Move(const std::vector<std::string>& names);
  // One process per client machine, with a fiber for each program of the workloads.
  void StartClients();
  // True once all client processes have ended, as they do after Context::stop is set.
  bool AllClientsEnded() const;

  // A machine without a server goes on after its death: an agent, or a client.
  void StartOther(const std::string& name);
  // As SIGTERM does by default: a server stays a member, and an agent leaves. False for a machine
  // without a node that would notice.
  bool Terminate(const std::string& name);

  // Everything that has a server, an agent or a client on it, with live labels, in this order.
  chaos::Inventory Inventory() const;
  // The servers and the agents. Spares are included only before the run begins.
  std::vector<script::Node> Nodes();
  // Of all datacenters, and of one.
  const std::vector<std::unique_ptr<ServerHost>>& servers() const { return servers_; }
  std::span<const std::unique_ptr<ServerHost>> servers(size_t datacenter) const;
  size_t datacenters() const { return experiment_.datacenters.size(); }
  // Lets a workload change the options of servers and agents, from their next start on.
  void Configure(workloads::Workload& workload);
  // The host of a name in the inventory, and the server on it, or null.
  sim::Host& HostOf(const std::string& name);
  ServerHost* ServerOf(const std::string& name);

 private:
  struct Agent {
    sim::Host* host;
    uint32_t number;  // in its datacenter, from 1
    node::Options options;
    sim::Pki pki;
  };
  struct Client {
    sim::Host* host;
    uint32_t number;  // likewise
  };

  void AddAgent(size_t datacenter, uint32_t number);
  void Start(Agent& agent);
  void Start(const Client& client);
  // Of the deployed servers in the datacenter of `host`.
  std::vector<env::Endpoint> Addresses(const sim::Host& host) const;
  // Tells the clients where servers are.
  void ListServers();

  const chaos::Experiment& experiment_;
  sim::World& world_;
  workloads::Context& context_;
  std::vector<workloads::Workload*> workloads_;
  std::vector<std::unique_ptr<ServerHost>> servers_;
  std::deque<Agent> agents_;
  std::vector<Client> clients_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_CLUSTER_H_
