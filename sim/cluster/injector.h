// Does to the simulated world what a chaos::Director says. The only place where words of an
// experiment meet calls of the simulator; links have a part of their own (link_faults.h).
//
// Fault model, by node (what each does exactly stands at the top of sim/host.h, clock.h, disk.h):
//   kill, power loss    of any number at once: one server, a rack, all
//   wipe                the disk is emptied while the server is down; what is installed there
//                       afterwards is a new server with a new identity, which asks to be let in.
//                       The old one is a member that never answers again
//   move                a server comes back with its data at another port; what it is told of the
//                       others is where they are then, and nobody tells them
//   rollback            a power loss, after which the disk is an earlier image (disk_images.h)
//   clone               a copy of a machine runs beside it (copies.h)
//   rolling restart     one after the other; each step is a kill and a restart, maybe of another
//                       version of the program
//   pause, slow         a process that stands still, or whose processor is late each time
//   no descriptors      accepting connections fails
//   clocks              steps, drift, standstill; wall and monotonic apart
//   disks               errors, slow syncs, hanging calls; rot and misdirected writes on the
//   machines
//                       of the fault atlas (chaos/director.h)
// Faults may overlap: a link stays cut until the last cut of it has ended, of several slow
// processors the slowest counts. HealEverything also ends the choices of buggify sites.
#ifndef KONSUL_SIM_CLUSTER_INJECTOR_H_
#define KONSUL_SIM_CLUSTER_INJECTOR_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "chaos/experiment.h"
#include "chaos/injection.h"
#include "sim/cluster/cluster.h"
#include "sim/cluster/copies.h"
#include "sim/cluster/disk_images.h"
#include "sim/cluster/link_faults.h"
#include "sim/cluster/tunables.h"
#include "sim/world.h"

namespace konsul::cluster {

class Injector {
 public:
  // Everything must outlive the injector.
  Injector(sim::World& world, Cluster& cluster, Copies& copies, const chaos::Experiment& experiment,
           const Tunables& tunables)
      : world_(world),
        cluster_(cluster),
        copies_(copies),
        links_(world, cluster, experiment, tunables),
        images_(world, cluster, experiment) {}

  // Before the first process starts, once all hosts exist.
  void Connect() { links_.Connect(); }
  // At the start of the fault phase.
  void BeginFaults() { images_.Begin(); }
  // Not from fibers.
  void Apply(const chaos::Injection& injection);
  // Whatever is left: links, clocks, disks and processes are as at the beginning afterwards.
  // Apply the ends from Director::Heal first: only they remove disk latency.
  void HealEverything();
  void Stop(const std::string& name, chaos::Injection::Kind how);
  // Asks the node to shut down, and stops it after `grace`; at once if it cannot be asked.
  void Terminate(const std::string& name, Duration grace, chaos::Injection::Kind how);
  void Start(const std::string& name);

  // How often each kind took effect.
  const std::map<std::string, uint64_t>& counts() const { return counts_; }
  // Whether an agent's disk was rolled back to an image from before its first start.
  bool agent_lost_its_id() const { return agent_lost_its_id_; }
  // The longest that added latency has made a sync. Healing does not shorten one in progress.
  Duration slowest_sync() const { return slowest_sync_; }

  // Nodes that are shutting down, and whether each is to start again afterwards.
  const std::map<std::string, bool>& stopping() const { return stopping_; }

 private:
  void AwaitExit(const std::string& name, uint64_t start, sim::Time kill);
  void Begin(const chaos::Injection& injection);
  void End(const chaos::Injection& injection);
  void Restart(const chaos::Injection& injection);
  void RollBack(const std::string& name, Duration age);
  // If `name` is a server, it counts as rejoining until it has all that its peers have now.
  void AwaitRejoin(const std::string& name);
  void ApplyClone(const chaos::Injection& injection, bool begin);
  void ApplyProcessFault(const chaos::Injection& injection, bool begin);
  void BeginClock(const chaos::Injection& injection);
  void EndClock(const chaos::Injection& injection);
  void BeginIo(const chaos::Injection& injection);
  void BeginIo(const chaos::Injection& injection, const std::string& target);
  void EndIo(const chaos::Injection& injection);
  // On a disk that was filled, as much as there was at the beginning.
  void MakeRoom(const std::string& name);

  template <typename Body>
  static const Body& BodyOf(const chaos::Injection& injection) {
    return std::get<Body>(injection.body);
  }

  sim::World& world_;
  Cluster& cluster_;
  Copies& copies_;
  LinkFaults links_;
  DiskImages images_;
  // By host, and whether it is slowness rather than a lack of descriptors.
  std::map<std::pair<std::string, bool>, std::multiset<int64_t>> process_faults_;
  std::map<uint64_t, std::vector<std::pair<std::string, uint64_t>>> armed_;  // disk faults, by id
  std::map<std::string, uint64_t> sizes_;  // of disks that are filled now, by host
  std::map<std::string, uint64_t> counts_;
  bool agent_lost_its_id_ = false;
  Duration slowest_sync_{};
  std::map<std::string, bool> stopping_;
};

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_INJECTOR_H_
