// Other programs, each in a process group of its own.
#ifndef KONSUL_NET_REACTOR_PROGRAMS_H_
#define KONSUL_NET_REACTOR_PROGRAMS_H_

#include <sys/types.h>

#include <string>
#include <vector>

#include "core/env/programs.h"
#include "net/reactor/io_pool.h"
#include "net/reactor/reactor.h"

namespace konsul::reactor {

// Fibers of the reactor's scheduler only.
class RealPrograms final : public env::Programs {
 public:
  RealPrograms(Reactor& reactor, IoPool& pool) : reactor_(reactor), pool_(pool) {}
  ~RealPrograms() override { Reap(); }

  absl::StatusOr<env::ProgramEnd> Run(const std::vector<std::string>& words, size_t output_max,
                                      Instant deadline,
                                      const env::ProgramOptions& options = {}) override;

 private:
  void Reap();

  Reactor& reactor_;
  IoPool& pool_;
  // Killed, but not gone yet: one that waits for a dead disk takes its time, and nobody waits for
  // it.
  std::vector<pid_t> ending_;
};

}  // namespace konsul::reactor

#endif  // KONSUL_NET_REACTOR_PROGRAMS_H_
