// CPU and memory load inside this process, for the stress fault.
#ifndef KONSUL_CMD_KONSUL_STRESS_H_
#define KONSUL_CMD_KONSUL_STRESS_H_

#include <cstdint>
#include <memory>
#include <utility>

#include "absl/status/statusor.h"

namespace konsul::agent {

// No call blocks. After destruction, the threads end and free the memory within milliseconds.
class Stress {
 public:
  struct Shared;

  // Each worker is busy for `load` percent of the time. ResourceExhausted when the kernel refuses a
  // thread or the memory.
  static absl::StatusOr<std::unique_ptr<Stress>> Start(int64_t workers, int64_t load,
                                                       int64_t memory_bytes);
  explicit Stress(std::shared_ptr<Shared> shared) : shared_(std::move(shared)) {}
  ~Stress();
  Stress(const Stress&) = delete;
  Stress& operator=(const Stress&) = delete;

  // CPU milliseconds burnt plus MiB touched since the last call.
  uint64_t TakeCount();
  // Memory that the kernel does not count as used yet.
  int64_t untouched_bytes() const;

 private:
  const std::shared_ptr<Shared> shared_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_KONSUL_STRESS_H_
