// The links of a started cluster: those of the topology, changed by the active network faults.
// Faults overlap as in the simulator: a link stays cut until its last cut ends, and for each netem
// parameter the latest fault counts.
//
// Owned by the cluster; `experiment` and `fabric` must outlive it. Calls block.
#ifndef KONSUL_CHAOS_REAL_LINKS_H_
#define KONSUL_CHAOS_REAL_LINKS_H_

#include <map>
#include <string>
#include <vector>

#include "chaos/injection.h"
#include "chaos/real/fabric.h"

namespace konsul::chaos::real {

class Links {
 public:
  // `random` draws the latencies between datacenters.
  Links(const Experiment& experiment, Fabric& fabric, env::Random random)
      : experiment_(experiment), fabric_(fabric), random_(random) {}

  // Gives the links between these addresses the properties of the topology.
  absl::Status Connect(const std::vector<std::string>& addresses);
  // From now on the machine `copy` has the same links as `original`, with all their faults.
  absl::Status Share(const std::string& copy, const std::string& original);
  // For a cut, netem or black-hole injection.
  absl::Status Begin(const Injection& injection, std::vector<Fabric::Link> links);
  // Adds the packets that it affected.
  absl::Status End(uint64_t id, Effect& effect);

 private:
  struct Active {
    NetworkChaos how;
    std::vector<Fabric::Link> links;
    uint64_t affected_before = 0;
  };

  // The address, and that of its copy if there is one.
  std::vector<std::string> WithCopy(const std::string& address) const;
  LinkShape ShapeOf(const Fabric::Link& link) const;
  absl::Status Update(const std::vector<Fabric::Link>& links);
  absl::StatusOr<uint64_t> Affected(const Active& fault);

  const Experiment& experiment_;
  Fabric& fabric_;
  const env::Random random_;
  std::vector<std::string> addresses_;
  std::map<std::string, std::string> copies_;  // addresses, by the original's
  std::map<uint64_t, Active> active_;          // by injection ID
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_LINKS_H_
