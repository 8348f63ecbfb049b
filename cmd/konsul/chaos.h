// What -enable-chaos adds to an agent: a faulty Env for the node, an event loop that follows its
// clock, and the faults that act on the whole process (docs/reference/api/chaos.md).
#ifndef KONSUL_CMD_KONSUL_CHAOS_H_
#define KONSUL_CMD_KONSUL_CHAOS_H_

#include <deque>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cmd/konsul/stress.h"
#include "net/faults/faulty_env.h"
#include "net/reactor/reactor.h"

namespace konsul::agent {

// If a kill fault started this process, blocks for the fault's Duration and returns the fault;
// otherwise null. A stop signal ends the process meanwhile. Call it before opening anything.
faults::FaultPtr AwaitRestart();

// For the event loop's thread. Paces `reactor` until destroyed; call faults().Stop() on a fiber
// before that.
class Chaos final : public reactor::Pacer, public faults::ProcessHook {
 public:
  // `killed_by` is the result of AwaitRestart.
  Chaos(const env::Env& plain, reactor::Reactor& reactor, const faults::FaultPtr& killed_by);
  ~Chaos() override { reactor_.SetPacer(nullptr); }
  Chaos(const Chaos&) = delete;
  Chaos& operator=(const Chaos&) = delete;

  faults::FaultyEnv& faults() { return faults_; }

  const env::Clock& clock() const override { return faults_.env().clock; }
  // Blocks while a slow or pause fault holds the loop. Does not return after a kill fault.
  Instant BeginTurn() override;
  Duration SleepLimit(Instant next_deadline) override;

  absl::Status Begin(const faults::FaultPtr& fault, bool first) override;
  void End(faults::Fault& fault) override;

 private:
  absl::Status BeginStress(const faults::FaultPtr& fault);
  void DelayWakeUp();
  // Blocks until `until`, a stop signal, or the end of `fault` if there is one. Leases still
  // expire.
  void Block(Instant until, const faults::Fault* fault);

  reactor::Reactor& reactor_;
  Logger& logger_;
  faults::FaultyEnv faults_;
  std::vector<std::string> environment_;  // before the agent removes systemd's variables from it
  std::vector<std::pair<faults::FaultPtr, std::unique_ptr<Stress>>> stresses_;
  std::deque<std::pair<Instant, faults::FaultPtr>> pending_;  // pauses and kills of the last 20 ms
  bool slept_ = false;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_KONSUL_CHAOS_H_
