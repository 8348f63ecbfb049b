// The network between the machines of an isolated run: one network namespace per IPv4 address in
// 10.0.0.0/8, and a link with its own properties for each ordered pair of them.
//
// For the thread that drives the run, whose current network namespace any call may change. Calls
// block.
#ifndef KONSUL_CHAOS_REAL_FABRIC_H_
#define KONSUL_CHAOS_REAL_FABRIC_H_

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/experiment.h"
#include "chaos/real/sandbox.h"
#include "core/base/time.h"
#include "core/env/random.h"

namespace konsul::chaos::real {

// Applies to IP packets, as netem does.
struct LinkShape {
  bool cut = false;
  Duration latency{};
  Duration jitter{};  // up to this much more, without reordering
  uint32_t loss_ppm = 0;
  uint32_t duplicate_ppm = 0;
  uint32_t corrupt_ppm = 0;
  uint32_t reorder_ppm = 0;
  uint64_t rate = 0;  // bytes per second; 0: no limit
  // Larger packets are dropped. Only the user-space switch can do this.
  uint32_t packet_max = UINT32_MAX;
  friend bool operator==(const LinkShape&, const LinkShape&) = default;
};

class Fabric {
 public:
  using Link = std::pair<std::string, std::string>;  // source and destination address
  struct Traffic {
    uint64_t packets = 0;  // including the dropped ones
    uint64_t dropped = 0;
  };

  virtual ~Fabric() = default;

  // Adds a machine whose links are perfect. The namespace lives as long as the fabric.
  virtual absl::StatusOr<const NetworkNamespace*> Attach(const std::string& ip) = 0;
  // Changes these links, all of whose machines are attached, and leaves the others.
  virtual absl::Status Shape(const std::map<Link, LinkShape>& links) = 0;
  // The sum over these distinct links, since each was first shaped.
  virtual absl::StatusOr<Traffic> Count(const std::vector<Link>& links) = 0;
  // "userspace" or "netem".
  virtual const char* name() const = 0;
};

// The backend that the experiment names; for kAuto, the user-space switch if a fault needs it.
RealSettings::Backend BackendOf(const Experiment& experiment);

// Built in the calling thread's network namespace, which must be private. `random` decides which
// packets the user-space switch hits. kAuto is netem if all of it works here, and otherwise the
// switch. FailedPrecondition says what the kernel lacks.
absl::StatusOr<std::unique_ptr<Fabric>> MakeFabric(RealSettings::Backend backend,
                                                   env::Random random);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_FABRIC_H_
