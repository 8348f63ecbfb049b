// Keeps the catalog's rows of this agent's node as the agent has them (anti-entropy).
//
// What changes here is told at once. Besides, both sides are compared now and then: what the
// catalog has and the agent does not know is removed, what is missing or different is registered
// again. So they agree
//   - kRetryMax and a time-out after the servers can be reached again, whatever was lost meanwhile;
//   - soon after a snapshot was restored, of which servers tell within some seconds;
//   - kInterval and a quarter of it after somebody else has changed the catalog.
//
// What is removed from the catalog is decided in the turn that sends it, by what the agent has
// then: a service that was registered a moment ago is never taken for an unknown one. A command
// whose outcome is unknown may still be done after a later one, and say what was before; so there
// is a comparison after each failure, and another one kLate behind it.
#ifndef KONSUL_CORE_AGENT_SYNCER_H_
#define KONSUL_CORE_AGENT_SYNCER_H_

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/agent/catalog.h"
#include "core/agent/local_state.h"
#include "core/env/env.h"

namespace konsul::agent {

// Owned by the agent, with one fiber in Run.
class Syncer {
 public:
  static constexpr Duration kInterval = 1min;
  static constexpr Duration kRestoreLook = 3s;  // costs no request
  static constexpr Duration kRetryMin = 500ms;
  static constexpr Duration kRetryMax = 10s;
  static constexpr Duration kTimeout = 5s;  // of one command
  // After a failure, for what servers that were paused or cut off may still do then.
  static constexpr Duration kLate = 15s;

  // Makes durable what Run is to be given after a restart.
  using Remember = std::function<absl::Status(uint64_t presence)>;

  // All outlive it.
  Syncer(const env::Env& env, LocalState& state, Catalog& catalog, Remember remember)
      : env_(env),
        random_(env.random.Fork("anti-entropy")),
        state_(state),
        catalog_(catalog),
        remember_(std::move(remember)),
        tried_(env.scheduler) {}

  // Before Run, for a namespace other than the default: leaves the node and its checks to `root`,
  // which outlives it. When there is nothing to send, Run calls `retire`, and returns if that is
  // true.
  void Follow(Syncer& root, std::function<bool()> retire) {
    root_ = &root;
    retire_ = std::move(retire);
  }
  // In the default namespace, each comparison calls it for the others with services on this node.
  std::function<void(const std::string&)> found_namespace = [](const std::string&) {};
  // Why the namespace refused this service at the last attempt. Always OK in the default one.
  absl::Status RefusalOf(absl::string_view service_id) const;
  bool has_refusals() const { return !refusals_.empty(); }
  // Drops that error, and makes another attempt.
  void RetryIfRefused(absl::string_view service_id);

  // Until the calling fiber is cancelled. `presence`: what was remembered last; 0 for nothing.
  void Run(uint64_t presence);
  // Suspends until the catalog was told of all that had changed before the call, or telling it has
  // failed; at most until the deadline, and not at all while nobody is in Run.
  void AwaitTry(Instant deadline);
  // The catalog may be another one than before: it is compared at once.
  void CompareAgain();

 private:
  void KeepTelling();
  void RememberPresence();
  // Unavailable while another node has the name. Its ID may be the same, when a disk was copied.
  absl::Status CheckName() const;
  // Notes in the state what the catalog has otherwise.
  absl::Status Compare();
  // Without the right to read the catalog, everything is sent.
  void NoteAll();
  // Tells it what is noted.
  absl::Status Tell();
  // Gives its node the metadata of this agent's configuration, beside what servers say of it.
  absl::Status TellNode(const catalog::Node& there);
  absl::Status TellService(const std::string& key);
  absl::Status TellCheck(const std::string& id);
  // What the catalog refuses is tried again with the next comparison only.
  absl::Status Written(const absl::Status& status, absl::string_view what, absl::string_view id);
  // With the agent's token, and if that is denied with the one that registered it.
  absl::Status Remove(const catalog::Deregister& command, const std::string& key);
  void WarnOfDenial(absl::string_view what, const absl::Status& status);
  // Logs a failure in a namespace other than the default, at most once in kInterval.
  void Report(const absl::Status& status, absl::string_view id = "");
  Instant Deadline() const { return env_.After(kTimeout); }

  env::Env env_;
  env::Random random_;
  LocalState& state_;
  Catalog& catalog_;
  const Remember remember_;
  // The index of the check that says whether the node is there: another one each time that it was
  // lost or found. As the last comparison saw it; and when the catalog was last told of everything.
  uint64_t presence_ = 0, told_presence_ = 0;
  std::string restored_;  // Catalog::restored() before the last comparison
  // The tokens of what was registered, by "s" and a service's key or "c" and a check's id.
  std::map<std::string, std::string> tokens_;
  Syncer* root_ = nullptr;  // null: this is the default namespace
  std::function<bool()> retire_ = [] { return false; };
  // By the service's key; by "" for the whole namespace.
  std::map<std::string, absl::Status> refusals_;
  bool retries_soon_ = false;          // a write was refused since the last comparison
  Instant warn_at_ = Instant::Past();  // of denials
  bool runs_ = false;
  bool compared_ = false;     // since the last failure; before, nobody knows what the catalog has
  uint64_t tried_count_ = 0;  // changes that were tried, by LocalState::change_count
  fiber::WaitList tried_;
};

// What the server itself has in the catalog, which is no business of its agent's.
bool IsOfServer(const catalog::Service& service);
bool IsOfServer(const catalog::Check& check);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_SYNCER_H_
