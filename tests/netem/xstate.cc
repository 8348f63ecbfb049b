// Preloaded into User-Mode Linux 6.1, whose buffer for a process's extended registers is too small
// on a CPU with AMX. The host refuses a partial write, so the rest is filled with current values.
#include <dlfcn.h>
#include <elf.h>
#include <linux/ptrace.h>
#include <sys/uio.h>

#include <cstring>

extern "C" long ptrace(int request, int pid, long address, void* data) {
  static long (*next)(int, ...);
  static char registers[1 << 16];  // the guest has one CPU, and small stacks
  iovec whole = {registers, sizeof(registers)};
  if (next == nullptr) next = reinterpret_cast<decltype(next)>(dlsym(RTLD_NEXT, "ptrace"));
  if (request == PTRACE_SETREGSET && address == NT_X86_XSTATE) {
    const auto* part = static_cast<const iovec*>(data);
    if (next(PTRACE_GETREGSET, pid, address, &whole) == 0 && part->iov_len < whole.iov_len) {
      std::memcpy(registers, part->iov_base, part->iov_len);
      data = &whole;
    }
  }
  return next(request, pid, address, data);
}
