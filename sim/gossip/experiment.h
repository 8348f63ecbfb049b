// The experiments of the Lifeguard paper (arXiv 1707.00788, section V): how often members that are
// well are taken for failed while others are slow, what that costs, and how long it takes to notice
// a real failure. docs/internals/gossip.md has the results.
#ifndef KONSUL_SIM_GOSSIP_EXPERIMENT_H_
#define KONSUL_SIM_GOSSIP_EXPERIMENT_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <vector>

#include "core/gossip/options.h"
#include "sim/gossip/pool.h"

namespace konsul::sim {

inline constexpr size_t kPaperMembers = 128;

// The protocol as it is measured: without the extensions, with them, and with Konsul's defaults.
struct GossipSetup {
  const char* name;
  gossip::Options options;
};
const std::vector<GossipSetup>& GossipSetups();

// Some members are slow for a while, then well for a while, all at once, again and again for two
// minutes.
struct Strain {
  size_t slow = 0;
  Duration slow_for{};
  Duration well_for{};
};
const std::vector<Strain>& PaperStrains();

struct FalsePositives {
  uint64_t all = 0;      // members that were well the whole time, taken for failed by anybody
  uint64_t at_well = 0;  // of these, by members that were well the whole time, too
  double packets = 0;    // sent by one member in a second
  double bytes = 0;
};
FalsePositives CountFalsePositives(const gossip::Options& options, uint64_t seed,
                                   const Strain& strain);

struct Detection {
  std::vector<Duration> first;  // for each that was killed: until somebody took it for failed
  std::vector<Duration> all;    // until everybody did
};
// So many members are killed at once, while all others are well.
Detection TimeDetection(const gossip::Options& options, uint64_t seed, size_t killed);

// Of one member in a second, on average.
struct GossipLoad {
  double packets = 0;         // sent
  double packet_bytes = 0;    // of these
  double exchange_bytes = 0;  // sent in exchanges of full states
  double processor_us = 0;    // of the protocol alone: without sockets, sealing and encoding
};
struct Growth {
  // After the first member began: until half of the members know all, and until all do.
  Duration half_know_all{};
  Duration all_know_all{};
  GossipLoad growing;  // until then
  GossipLoad calm;     // in the minute that begins a minute later
};
// A pool of `members`, all of which begin within `within`, each by an exchange with one of the
// first three. `processor` tells the time that this process has used.
Growth MeasureGrowth(uint64_t seed, size_t members, Duration within,
                     const std::function<Duration()>& processor);

}  // namespace konsul::sim

#endif  // KONSUL_SIM_GOSSIP_EXPERIMENT_H_
