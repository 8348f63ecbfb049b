#include "sim/cluster/allocations.h"

#include <cstdlib>
#include <new>

#include "absl/base/config.h"

namespace konsul::cluster {
namespace {

thread_local uint64_t allocations = 0;

}  // namespace

uint64_t Allocations() { return allocations; }

}  // namespace konsul::cluster

#if !defined(ABSL_HAVE_ADDRESS_SANITIZER) && !defined(ABSL_HAVE_THREAD_SANITIZER)
// Weak, because a test may have its own.
[[gnu::weak]] void* operator new(size_t size) {
  ++konsul::cluster::allocations;
  while (true) {
    if (void* memory = std::malloc(size == 0 ? 1 : size)) return memory;
    const std::new_handler handler = std::get_new_handler();
    if (handler == nullptr) throw std::bad_alloc();
    handler();
  }
}
[[gnu::weak]] void operator delete(void* memory) noexcept { std::free(memory); }
[[gnu::weak]] void operator delete(void* memory, size_t /*size*/) noexcept { std::free(memory); }
#endif
