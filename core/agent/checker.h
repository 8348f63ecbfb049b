// Looks after the agent's checks: runs those that are to be run, ends those of which nobody has
// heard in time, and removes services that were critical for as long as they may.
//
// All times are of the monotonic clock: what a calendar jumps by ends or prolongs nothing.
#ifndef KONSUL_CORE_AGENT_CHECKER_H_
#define KONSUL_CORE_AGENT_CHECKER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/agent/local_state.h"
#include "core/agent/probe.h"
#include "core/agent/ttl_state.h"
#include "core/agent/verdict.h"
#include "core/env/env.h"

namespace konsul::agent {

// Owned by the agent, with one fiber in Run.
class Checker {
 public:
  // Looks under way at a time. Most wait for a peer, with a connection and a stack each; a script
  // is a process. The limits are for all namespaces together, but each may always run one.
  static constexpr size_t kLooksMax = 1024, kScriptsMax = 256;

  // `state` and `probe` outlive it, and nobody else follows the checks. `remove` is called with the
  // id of a service whose time is over, on a fiber of its own; it may suspend. `root` is the
  // checker of the default namespace, and outlives it; null: this one.
  using Remove = std::function<void(const std::string& service_id)>;
  Checker(const env::Env& env, LocalState& state, const Probe& probe, Remove remove,
          Checker* root = nullptr);

  // Until the calling fiber is cancelled.
  void Run();
  // What its program says of a check with a TTL, which begins anew. NotFound: there is none.
  absl::Status Hear(absl::string_view id, absl::string_view status, std::string output);

  // For a graceful restart. The downtime counts against each TTL.
  TtlStates SaveTtls() const;
  void RestoreTtls(const TtlStates& states);

 private:
  struct Job {
    explicit Job(const CheckDefinition& definition) : verdict(definition) {}
    uint64_t version = 0;  // LocalCheck::version
    Verdict verdict;
    Instant next = Instant::Never();   // when it is run, or its TTL is over
    Instant due = Instant::Never();    // its place in due_
    Instant since = Instant::Never();  // its place in Places::waiting
    fiber::Fiber* look = nullptr;      // under way
    KeptConnection connection;
  };
  // Who has waited longest begins first, so that checks that hang keep nobody away.
  struct Places {
    const size_t most;
    size_t& taken_by_all;
    size_t taken = 0;
    std::set<std::pair<Instant, std::string>> waiting;
  };

  // A check has come, gone, or has another status.
  void Note(const std::string& id);
  Instant FirstLook(const LocalCheck& check);
  // When its service has to go.
  Instant EndOf(const LocalCheck& check) const;
  void Schedule(const std::string& id, Job& job);
  // Nobody looks for this job any more, or waits to do so.
  void Withdraw(const std::string& id, Job& job);
  // Does what is due.
  void Work();
  void BeginLooks(Places& places);
  void Look(const std::string& id, uint64_t version);
  void RemoveServiceOf(const std::string& id, const LocalCheck& check);

  env::Env env_;
  env::Random random_;
  LocalState& state_;
  const Probe& probe_;
  const Remove remove_;
  std::map<std::string, Job> jobs_;
  std::set<std::pair<Instant, std::string>> due_;
  size_t all_looks_ = 0, all_scripts_ = 0;  // under way; they count in the root only
  Places looks_, scripts_;
  std::set<std::string> leaving_;  // services
  fiber::WaitList changed_;
  fiber::Group fibers_;  // empty unless Run is under way
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_CHECKER_H_
