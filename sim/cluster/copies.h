// Copies of running servers and agents, as a cloned virtual machine would be: the disk of that
// instant, the same configuration and node name, and another address.
//
// A copy is the host NAME-copy. It reaches others over its original's links, so it shares their
// faults; no other fault hits it, and no client uses it. It may exit at any time, and is not
// restarted. The server oracles see it as a process of its own (checkers::ServerOracle::Copied).
//
// Owned by the runner; everything referred to must outlive it. Not for fibers.
#ifndef KONSUL_SIM_CLUSTER_COPIES_H_
#define KONSUL_SIM_CLUSTER_COPIES_H_

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "cmd/node/node.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/oracles.h"
#include "sim/pki.h"
#include "sim/tls.h"
#include "sim/world.h"

namespace konsul::cluster {

class Copies {
 public:
  // `oracles` are by datacenter. A host is added when its first copy starts, so that a fault that
  // never fires leaves the trace as it is; `on_host` is called for each.
  Copies(sim::World& world, Cluster& cluster, std::deque<Oracles>& oracles,
         std::function<void(sim::Host&)> on_host)
      : world_(world), cluster_(cluster), oracles_(oracles), on_host_(std::move(on_host)) {}

  // `name` is a server or an agent that has no copy now.
  void Start(const std::string& name);
  // The copy loses power for good.
  void Destroy(const std::string& name);
  void DestroyAll();

 private:
  struct Copy {
    Copy(sim::Host& host_in, const std::string& name) : host(host_in), pki(name) {}

    sim::Host& host;
    sim::Pki pki;
    std::optional<sim::Tls> tls;
    node::Options options;
    std::optional<NodeObserver> observer;  // of a server
  };

  Copy& MachineFor(const sim::Host& original);

  sim::World& world_;
  Cluster& cluster_;
  std::deque<Oracles>& oracles_;
  const std::function<void(sim::Host&)> on_host_;
  std::map<std::string, Copy> copies_;  // by the original's name
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_COPIES_H_
