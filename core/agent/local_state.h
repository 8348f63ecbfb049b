// The services and checks of one agent, as they are now: what the catalog is to have of its node
// (syncer.h), and what is to be looked at (checker.h). Plain data, in memory; what of it survives
// the process is in registration_files.h.
#ifndef KONSUL_CORE_AGENT_LOCAL_STATE_H_
#define KONSUL_CORE_AGENT_LOCAL_STATE_H_

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/agent/definition.h"
#include "core/api/caller.h"
#include "core/api/mesh.h"
#include "core/base/time.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/env/clock.h"
#include "core/fiber/scheduler.h"
#include "core/record/field.h"

namespace konsul::agent {

// What was found out about a check once.
struct CheckResult {
  WallTime at;
  std::string status;  // that was found; the check itself may need several such (verdict.h)
  std::string output;  // its beginning
};

struct LocalCheck {
  static constexpr size_t kResultsMax = 10;
  static constexpr size_t kResultOutputMax = 256;

  CheckDefinition definition;
  catalog::Check row;    // as the catalog is to have it
  uint64_t version = 0;  // another one each time that it is registered
  // Whether it was looked at, or its program has said how it is, since it was registered or the
  // process began. Until then the catalog may know better.
  bool heard = false;
  Instant critical_since = Instant::Never();  // Never: it is not critical
  std::deque<CheckResult> results;            // the last ones, the newest first
  uint16_t exposed_port = 0;    // of the proxy through which it runs; 0: it runs directly
  absl::string_view role = {};  // Finding::role
  Duration took = {};           // its last run; 0: there was none
};

// The agent's own node, as the catalog is to know it.
struct Self {
  std::string node;    // its name
  std::string id;      // a UUID
  record::Texts meta;  // besides what others say of it
  std::string wan;     // its address for other datacenters; empty: the same
  // Whether another node of the pool has this name, or may have it, as this one has only begun.
  // Does not suspend; null: nobody can say.
  std::function<bool()> name_is_taken = nullptr;
  // The name of another node of the pool that has this ID, if one has. Likewise.
  std::function<std::string()> id_taken_by = nullptr;
  size_t output_max = catalog::kOutputMax;   // bytes that are kept of any check's output
  const api::AgentTokens* tokens = nullptr;  // outlives the agent; null: there are none
  std::string name_space = {};               // of the services; empty: the default one
  api::PortRange sidecar_ports = {}, expose_ports = {};
};

// Whether the catalog need not be told of a change from one to the other: it says itself which
// service a check is of.
bool SaysTheSame(const catalog::Check& own, const catalog::Check& other);

// Fibers of the agent's scheduler only; nothing here suspends. Services are found whatever the case
// of their ids' letters, as in the catalog.
class LocalState {
 public:
  // All outlive it. `root` is the state of the default namespace; null: this one.
  LocalState(const env::Clock& clock, fiber::Scheduler& scheduler, Self self,
             const LocalState* root = nullptr)
      : changed(scheduler), clock_(clock), self_(std::move(self)), root_(root) {}

  const Self& self() const { return self_; }
  const std::string& node() const { return self_.node; }
  // Returns whether the metadata has changed.
  bool Update(record::Texts meta, size_t output_max) {
    self_.output_max = output_max;
    self_.meta.swap(meta);
    return self_.meta != meta;
  }
  // Ascending by id, in lower case.
  // The states of the node's other namespaces, which share its ports. The agent sets it.
  std::function<std::vector<const LocalState*>()> others = [] {
    return std::vector<const LocalState*>();
  };
  const std::map<std::string, catalog::Service>& services() const { return services_; }
  const std::map<std::string, LocalCheck>& checks() const { return checks_; }
  // Null when it is not there.
  const catalog::Service* FindService(absl::string_view id) const;
  const LocalCheck* FindCheck(absl::string_view id) const;
  // Of a service; with an empty id those of the node alone.
  std::vector<const LocalCheck*> ChecksOf(absl::string_view service_id) const;
  // The checks of the node, which count in every namespace.
  std::vector<const LocalCheck*> NodeChecks() const {
    return (root_ == nullptr ? this : root_)->ChecksOf("");
  }
  // As it was registered last; empty when nothing is there.
  Registration RegistrationOf(absl::string_view service_id) const;

  bool IsConfigured(const std::string& key) const { return configured_.contains(key); }

  // For `expose.checks` (sidecars.cc): the check with its proxy as the target, if it has one; and
  // the configuration of one of services() with the paths of the checks that it exposes.
  CheckDefinition Routed(const LocalCheck& check) const;
  catalog::Proxy ProxyWithChecks(const catalog::Service& service) const;
  // Woken when this one of services() changes or is removed. Valid until then.
  fiber::WaitList& WatchersOf(const catalog::Service& service) const;

  // The token with which the catalog is told of a service or check.
  std::string TokenOf(const catalog::Service& service) const;
  std::string TokenOf(const CheckDefinition& check) const;

  // In the place of what belonged to the same service, or to the node. Checks that were there go on
  // as they are; `loaded` says that others may be known to the catalog from an earlier process.
  void Put(const Registration& registration, bool loaded);
  // With its checks.
  void RemoveService(absl::string_view id);
  // Somebody has found `found` out about a check that is there, and it has `status` now.
  void SetStatus(absl::string_view id, absl::string_view found, absl::string_view status,
                 std::string output, absl::string_view role = {});
  void SetLatency(const std::string& id, Duration took) { checks_.at(id).took = took; }
  // What the catalog knows of a check that was not heard of yet.
  void Adopt(const catalog::Check& row);
  // Nobody knows how the checks are that were not heard of yet: they are critical, and looked at
  // soon.
  void DoubtUnheard();
  // Of a service whose tags others may change in the catalog (EnableTagOverride).
  void AdoptTags(const catalog::Service& row);

  // What the catalog has to be told: ids of services, in lower case, and of checks.
  struct Changes {
    std::set<std::string> services, checks;
    // The checks of removed services, by service, until the removal is sent.
    std::map<std::string, std::vector<std::string>> removed_with;
    bool empty() const { return services.empty() && checks.empty(); }
  };
  Changes changes;
  // Counts them; woken with each.
  uint64_t change_count() const { return change_count_; }
  mutable fiber::WaitList changed;
  void NoteService(absl::string_view id);
  void NoteCheck(absl::string_view id);

  // Called with the id of each check that has come, gone, or has another status.
  std::function<void(const std::string&)> check_changed = [](const std::string&) {};

 private:
  std::string TokenOr(const std::string& token, bool configured) const;
  void WakeWatchers(const std::string& key);
  // After a service has changed; null: it is removed.
  void NoteProxy(const std::string& key, const catalog::Service* service);
  // Assigns or releases the exposed ports of a service's checks.
  void Expose(const std::string& service_key);
  void PutCheck(const CheckDefinition& definition, const catalog::Service& service, bool loaded);
  void RemoveCheck(const std::string& id);
  // It is no longer among the checks of its service.
  void Disown(const catalog::Check& row);
  // Whether it is another status.
  bool ChangeStatus(LocalCheck& check, absl::string_view status, std::string output,
                    absl::string_view role = {});
  // Gives a service the tags that follow from the results of its checks.
  void Retag(const std::string& key);

  const env::Clock& clock_;
  Self self_;
  const LocalState* const root_;
  std::map<std::string, catalog::Service> services_;
  std::map<std::string, LocalCheck> checks_;
  // The ids of the checks of each service by its key; of the node itself by "".
  std::map<std::string, std::set<std::string>> checks_of_;
  std::set<std::string> configured_;             // keys of services
  std::map<std::string, std::string> tokens_;    // likewise
  std::set<std::string> sidecars_;               // likewise
  std::map<std::string, std::string> exposing_;  // the proxy that exposes each service's checks
  // The tags as they were registered, of the services whose checks have changed them.
  std::map<std::string, std::vector<std::string>> registered_tags_;
  mutable std::map<std::string, fiber::WaitList> watchers_;
  uint64_t last_version_ = 0;
  uint64_t change_count_ = 0;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_LOCAL_STATE_H_
