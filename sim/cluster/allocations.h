// The simulator's measure of work. Unlike CPU time it is the same in every run of a seed, and
// unlike rows it also grows with work in memory.
#ifndef KONSUL_SIM_CLUSTER_ALLOCATIONS_H_
#define KONSUL_SIM_CLUSTER_ALLOCATIONS_H_

#include <cstdint>

namespace konsul::cluster {

// The calls of operator new on this thread. Always 0 with a sanitizer, which has its own operator.
uint64_t Allocations();

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_ALLOCATIONS_H_
