// An agent's own services and checks: what programs on its machine register with it, whether they
// are well, and that the catalog knows (docs/reference/api/agent.md).
//
// The same on a server and on a machine without one: all that it needs of the servers is Catalog.
//
// The composition root's Agent serves the default namespace, and has the checks of the node. It
// owns another Agent for each namespace with services on this node, with its own state, files and
// anti-entropy, so that a namespace that fails holds up no other. They share all limits.
#ifndef KONSUL_CORE_AGENT_AGENT_H_
#define KONSUL_CORE_AGENT_AGENT_H_

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/catalog.h"
#include "core/agent/checker.h"
#include "core/agent/definition.h"
#include "core/agent/local_state.h"
#include "core/agent/probe.h"
#include "core/agent/registration_files.h"
#include "core/agent/syncer.h"
#include "core/api/agent_process.h"
#include "core/env/env.h"
#include "core/fiber/mutex.h"

namespace konsul::agent {

// Whether an agent without registrations of clients takes these. NotFound: a check names a service
// that they lack.
absl::Status ValidateDefinitions(const std::string& node, const Definitions& definitions);

// Owned by the composition root, outlives every request. Whatever changes is durable when a call
// returns OK. Errors: FailedPrecondition when it cannot be; those of env::Disk.
class Agent {
 public:
  static constexpr size_t kNamespacesMax = 256;  // besides the default one
  using Namespaces = std::map<std::string, std::shared_ptr<Agent>, std::less<>>;

  // `catalog` outlives it, and what `means` names. Only Make passes `root`.
  Agent(const env::Env& env, Self self, Catalog& catalog, Means means, Agent* root = nullptr);

  // Once, before Run: what was registered before the last restart, and what the configuration
  // defines now; null: nothing.
  absl::Status Load(const Definitions* definitions);
  // Until the calling fiber is cancelled.
  void Run();
  // At a graceful shutdown, after the last request: keeps the state of TTL checks for Load.
  // Suspends; a failure is logged.
  void SaveTtls();

  const LocalState& state() const { return state_; }
  const Probe& probe() const { return probe_; }

  // On the default namespace's agent, for the others. None suspends. An agent without services ends
  // once nobody else refers to it.
  const Namespaces& namespaces() const { return namespaces_; }
  // If the namespace has none, an empty one that must not be given a service.
  std::shared_ptr<Agent> In(absl::string_view name_space);
  // The namespaces that are missing, or have refused a service that is still registered here.
  size_t CountRefusing() const;
  // Starts one if necessary.
  absl::StatusOr<std::shared_ptr<Agent>> Open(absl::string_view name_space);

  // In the place of a service with the same id. Its checks that `registration` does not name stay,
  // unless they are to be replaced. Registers its sidecar, too.
  absl::Status RegisterService(Registration registration, bool replace_checks);
  absl::Status RegisterCheck(CheckDefinition check);
  // In the place of all that the configuration has defined so far, and of what clients have
  // registered under the same ids. Nothing has changed when the definitions are refused.
  absl::Status Configure(const Definitions& definitions);
  // Has the process read its configuration, and follows it. Errors are in the log.
  absl::Status Reload(api::AgentProcess& process);
  // Done also when it is not there. A service takes its sidecar with it.
  absl::Status DeregisterService(const std::string& id);
  absl::Status DeregisterCheck(const std::string& id);
  // What its program says of a check with a TTL.
  absl::Status Hear(absl::string_view check, absl::string_view status, std::string output) {
    return checker_.Hear(check, status, std::move(output));
  }
  // Suspends until the catalog knows of what has changed, or could not be told: clients expect to
  // find there what they have registered here.
  void AwaitCatalog();
  // AwaitCatalog after RegisterService. If a namespace other than the default refuses the service,
  // it restores what Before returned ahead of the registration, and returns the catalog's error.
  Registration Before(const Registration& next) const;
  absl::Status AwaitOrUndo(const std::string& service_id, Registration before);
  // The catalog may be another one than before, which has to be told of everything.
  void TellAgain();
  // After a reload.
  void Update(const record::Texts& meta, size_t output_max);

 private:
  // With all that a service has, or the node: makes it durable, and what it takes from others; then
  // it counts. `loaded` as in LocalState::Put.
  absl::Status Store(Registration registration, bool loaded = false);
  absl::Status Save(Registration registration);
  absl::Status Remove(const std::string& service_id);
  // What the configuration defines, by the services' ids.
  using Wanted = std::map<std::string, Registration>;
  absl::StatusOr<Wanted> Sort(const Definitions& definitions) const;
  absl::Status Adopt(const Definitions& definitions, bool loaded);
  absl::Status LoadFiles();

  // Whether this agent can store the registration and run its checks.
  absl::Status Accepts(const Registration& registration) const;

  // sidecars.cc
  // The sidecar of `parent`, on the port that it has, or else on a free one. `wanted` replaces the
  // configured services; null: they stay.
  absl::StatusOr<Registration> PlaceSidecar(const Registration& parent, const Wanted* wanted) const;
  // A sidecar that cannot be registered is logged and left out.
  void AddSidecars(const Definitions& definitions, Wanted& wanted) const;

  // namespaces.cc
  const std::string& name_space() const { return state_.self().name_space; }
  std::shared_ptr<Agent> Make(absl::string_view name_space, std::shared_ptr<Catalog> catalog);
  void Start(const std::shared_ptr<Agent>& agent);
  // Removes this agent from its root, unless it has services or is in use.
  bool Retire();
  absl::Status AdoptAll(const Definitions& definitions, bool loaded);
  // The catalog shows the checks of the node in every namespace.
  absl::Status RefuseIdOfNode(const CheckDefinition& check) const;

  env::Env env_;
  Agent& root_;  // of the default namespace; may be this one
  Catalog& catalog_;
  std::shared_ptr<Catalog> own_catalog_;  // owns `catalog_` in other namespaces
  LocalState state_;
  RegistrationFiles files_;
  fiber::Mutex changing_;  // the root's is held while any files are written
  // The tags that the configuration last gave to each service.
  std::map<std::string, std::vector<std::string>> configured_tags_;
  const Probe probe_;
  Checker checker_;
  Syncer syncer_;
  Namespaces namespaces_;
  fiber::Group* running_ = nullptr;  // during Run
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_AGENT_H_
