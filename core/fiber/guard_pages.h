// How StackPool protects stacks. Never suspends.
#ifndef KONSUL_CORE_FIBER_GUARD_PAGES_H_
#define KONSUL_CORE_FIBER_GUARD_PAGES_H_

namespace konsul::fiber {

// Whether a guard page needs no mapping of its own (Linux 6.13). Otherwise each stack takes two of
// the mappings that vm.max_map_count allows.
bool HasLightGuardPages();

}  // namespace konsul::fiber

#endif  // KONSUL_CORE_FIBER_GUARD_PAGES_H_
