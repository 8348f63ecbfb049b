// The blast radius of a set of faults: how many servers of each datacenter they affect. Pure.
#ifndef KONSUL_CHAOS_BUDGET_H_
#define KONSUL_CHAOS_BUDGET_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "chaos/experiment.h"
#include "chaos/injection.h"
#include "chaos/inventory.h"

namespace konsul::chaos {

struct Exposure {
  uint32_t servers = 0;
  uint32_t affected = 0;
};
using Exposures = std::map<std::string, Exposure>;  // by datacenter

// A server is unaffected if it belongs to the largest group of servers that are not `hurt` and have
// none of `links` between them. With mode real or both, servers that are down or missing from the
// inventory are affected too.
Exposures Expose(const Experiment& experiment, const Inventory& inventory,
                 const std::set<std::string>& hurt, const std::set<Link>& links);

// Whether a target or an end of an explicitly listed link is protected now.
bool TouchesProtected(const Labels& protect, const Injection& injection,
                      const Inventory& inventory);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_BUDGET_H_
