#include "core/agent/agent.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/proxy.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/http/uri.h"
#include "core/state/keys.h"

namespace konsul::agent {
namespace {

// An answer does not wait longer for the catalog.
constexpr Duration kCatalogWait = 2s;

void Drop(std::vector<CheckDefinition>& checks, absl::string_view id) {
  std::erase_if(checks, [&](const CheckDefinition& each) { return each.id == id; });
}

bool Has(const std::vector<CheckDefinition>& checks, absl::string_view id) {
  return std::any_of(checks.begin(), checks.end(),
                     [&](const CheckDefinition& each) { return each.id == id; });
}

absl::Status RefuseServers(const Registration& registration) {
  if (!IsOfServer(registration.service)) return absl::OkStatus();
  return absl::InvalidArgumentError("Service ID \"consul\" is that of the servers themselves");
}

// No path of a request can name what has a line's end, so it could never be deregistered.
absl::Status ValidateId(absl::string_view id) {
  if (http::IsPrintable(id)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("the id \"", absl::Utf8SafeCEscape(id), "\" has an unprintable character"));
}

absl::Status NoSuchService(const CheckDefinition& check) {
  return absl::NotFoundError(absl::StrCat("ServiceID \"", check.service_id, "\" does not exist"));
}

absl::Status ValidateCount(const std::string& node, const Registration& registration) {
  if (registration.checks.size() <= catalog::kChecksMax) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat("Node '", node,
                                                    "' or a service of it would have more than ",
                                                    catalog::kChecksMax, " checks"));
}

// Whether the catalog takes it, whatever it will say.
absl::Status Validate(const std::string& node, const CheckDefinition& check) {
  if (absl::EqualsIgnoreCase(check.id, state::kAliveCheck)) {
    return absl::InvalidArgumentError("Check ID \"serfHealth\" is that of the node itself");
  }
  catalog::Check row{.node = node,
                     .id = check.id,
                     .name = check.name,
                     .notes = check.notes,
                     .output = std::string(catalog::kOutputMax, ' '),
                     .service_id = check.service_id};
  KONSUL_RETURN_IF_ERROR(row.Validate());
  return catalog::Complete(row);
}

}  // namespace

Agent::Agent(const env::Env& env, Self self, Catalog& catalog, Means means, Agent* root)
    : env_(env),
      root_(root == nullptr ? *this : *root),
      catalog_(catalog),
      state_(env.clock, env.scheduler, std::move(self), root == nullptr ? nullptr : &root->state_),
      files_(env.disk, env.logger, root == nullptr ? nullptr : &root->files_, name_space()),
      changing_(env.scheduler),
      probe_(env, std::move(means), state_, catalog),
      checker_(
          env, state_, probe_,
          [this](const std::string& service) {
            const absl::Status removed = DeregisterService(service);
            if (removed.ok() || absl::IsCancelled(removed)) return;
            env_.logger.Error("agent", "a service cannot be deregistered",
                              {{"service", service}, {"error", removed.message()}});
          },
          root == nullptr ? nullptr : &root->checker_),
      syncer_(env, state_, catalog, [this](uint64_t presence) -> absl::Status {
        KONSUL_RETURN_IF_ERROR(root_.changing_.Lock());
        const fiber::MutexLock lock(root_.changing_);
        return files_.StorePresence(presence);
      }) {
  state_.others = [this] {
    std::vector<const LocalState*> all = {&root_.state_};
    for (const auto& [name, agent] : root_.namespaces_) all.push_back(&agent->state_);
    std::erase(all, &state_);
    return all;
  };
  if (root != nullptr) {
    syncer_.Follow(root->syncer_, [this] { return Retire(); });
  } else {
    // Its agent removes what it does not know. At the limit, a later comparison tries again.
    syncer_.found_namespace = [this](const std::string& name) { Open(name).IgnoreError(); };
  }
}

absl::Status Agent::LoadFiles() {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Registration> all, files_.Load());
  for (Registration registration : all) {
    if (!registration.service.id.empty()) registration.service.node = state_.node();
    // Earlier versions stored any block as it was sent.
    NormalizeProxy(registration.service).IgnoreError();
    state_.Put(registration, true);
  }
  // A crash while a check moved to another service leaves it in both files. The older copy would
  // bring it back once it is deregistered.
  for (const Registration& stored : all) {
    Registration kept = state_.RegistrationOf(stored.service.id);
    if (kept.checks.size() < stored.checks.size()) KONSUL_RETURN_IF_ERROR(Save(std::move(kept)));
  }
  return absl::OkStatus();
}

absl::Status Agent::Load(const Definitions* definitions) {
  KONSUL_RETURN_IF_ERROR(changing_.Lock());
  const fiber::MutexLock lock(changing_);
  KONSUL_RETURN_IF_ERROR(LoadFiles());
  for (const std::string& name : files_.namespaces()) {
    KONSUL_ASSIGN_OR_RETURN(const std::shared_ptr<Agent> agent, Open(name));
    KONSUL_RETURN_IF_ERROR(agent->LoadFiles());
  }
  KONSUL_RETURN_IF_ERROR(AdoptAll(definitions == nullptr ? Definitions() : *definitions, true));
  std::vector<Agent*> all = {this};
  for (const auto& [name, agent] : namespaces_) all.push_back(agent.get());
  for (Agent* agent : all) {
    KONSUL_ASSIGN_OR_RETURN(const TtlStates ttls, agent->files_.TakeTtls());
    agent->checker_.RestoreTtls(ttls);
  }
  return absl::OkStatus();
}

void Agent::SaveTtls() {
  for (const auto& [name, agent] : Namespaces(namespaces_)) agent->SaveTtls();
  if (!root_.changing_.Lock().ok()) return;
  const fiber::MutexLock lock(root_.changing_);
  const TtlStates states = checker_.SaveTtls();
  if (states.checks.empty()) return;
  if (const absl::Status stored = files_.StoreTtls(states); !stored.ok()) {
    env_.logger.Warn("agent", "cannot save the state of TTL checks", {{"error", stored.message()}});
  }
}

void Agent::Run() {
  fiber::Group fibers(env_.scheduler);
  fibers.Spawn(&root_ == this ? "checker" : "namespace-checker", [this] { checker_.Run(); });
  running_ = &fibers;
  for (const auto& [name, agent] : namespaces_) Start(agent);
  syncer_.Run(files_.presence());
  running_ = nullptr;
}

// What the configuration defines is in its files. A service of it has one here when clients have
// registered checks for it, and a sidecar always, to keep its port.
absl::Status Agent::Save(Registration registration) {
  std::erase_if(registration.checks, [](const CheckDefinition& each) { return each.configured; });
  const bool is_elsewhere =
      (registration.configured && !registration.is_sidecar) || registration.service.id.empty();
  if (is_elsewhere && registration.checks.empty()) return files_.Remove(registration.service.id);
  return files_.Store(std::move(registration));
}

absl::Status Agent::Store(Registration registration, bool loaded) {
  std::sort(registration.checks.begin(), registration.checks.end(),
            [](const CheckDefinition& a, const CheckDefinition& b) { return a.id < b.id; });
  registration.sidecar.clear();
  // Many programs say the same again and again.
  if (registration == state_.RegistrationOf(registration.service.id)) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(ValidateCount(state_.node(), registration));
  for (const CheckDefinition& check : registration.checks) {
    KONSUL_RETURN_IF_ERROR(Validate(state_.node(), check));
  }
  KONSUL_RETURN_IF_ERROR(Save(registration));
  // A check that belonged to another service belongs to this one from now on.
  std::set<std::string> owners;
  for (const CheckDefinition& check : registration.checks) {
    const LocalCheck* before = state_.FindCheck(check.id);
    if (before != nullptr) owners.insert(absl::AsciiStrToLower(before->row.service_id));
  }
  owners.erase(absl::AsciiStrToLower(registration.service.id));
  for (const std::string& owner : owners) {
    Registration other = state_.RegistrationOf(owner);
    for (const CheckDefinition& check : registration.checks) Drop(other.checks, check.id);
    KONSUL_RETURN_IF_ERROR(Save(other));
  }
  state_.Put(registration, loaded);
  return absl::OkStatus();
}

absl::Status Agent::Accepts(const Registration& registration) const {
  KONSUL_RETURN_IF_ERROR(ValidateCount(state_.node(), registration));
  KONSUL_RETURN_IF_ERROR(RefuseServers(registration));
  KONSUL_RETURN_IF_ERROR(ValidateId(registration.service.id));
  for (const CheckDefinition& check : registration.checks) {
    KONSUL_RETURN_IF_ERROR(ValidateId(check.id));
    KONSUL_RETURN_IF_ERROR(RefuseIdOfNode(check));
    KONSUL_RETURN_IF_ERROR(probe_.Permits(check));
    if (registration.is_sidecar) KONSUL_RETURN_IF_ERROR(Validate(state_.node(), check));
  }
  return absl::OkStatus();
}

absl::Status Agent::RegisterService(Registration registration, bool replace_checks) {
  KONSUL_RETURN_IF_ERROR(Accepts(registration));
  KONSUL_RETURN_IF_ERROR(root_.changing_.Lock());
  const fiber::MutexLock lock(root_.changing_);
  std::vector<Registration> all;
  all.push_back(std::move(registration));
  // Under the lock, so that concurrent registrations get different ports.
  if (!all[0].sidecar.empty()) {
    KONSUL_ASSIGN_OR_RETURN(Registration sidecar, PlaceSidecar(all[0], nullptr));
    KONSUL_RETURN_IF_ERROR(Accepts(all.emplace_back(std::move(sidecar))));
  }
  for (Registration& each : all) {
    for (CheckDefinition& before : state_.RegistrationOf(each.service.id).checks) {
      const bool stays = !replace_checks || catalog::IsMaintenance(before.id);
      if (stays && !Has(each.checks, before.id)) each.checks.push_back(std::move(before));
    }
    KONSUL_RETURN_IF_ERROR(Store(std::move(each)));
  }
  return absl::OkStatus();
}

absl::Status Agent::RegisterCheck(CheckDefinition check) {
  KONSUL_RETURN_IF_ERROR(ValidateId(check.id));
  KONSUL_RETURN_IF_ERROR(RefuseIdOfNode(check));
  KONSUL_RETURN_IF_ERROR(probe_.Permits(check));
  KONSUL_RETURN_IF_ERROR(root_.changing_.Lock());
  const fiber::MutexLock lock(root_.changing_);
  const catalog::Service* service = state_.FindService(check.service_id);
  if (!check.service_id.empty() && service == nullptr) return NoSuchService(check);
  Registration registration = state_.RegistrationOf(check.service_id);
  Drop(registration.checks, check.id);
  registration.checks.push_back(std::move(check));
  return Store(std::move(registration));
}

absl::Status Agent::Remove(const std::string& service_id) {
  // First, so that a crash leaves no sidecar without its service.
  const std::string sidecar = absl::StrCat(service_id, kSidecarSuffix);
  if (state_.RegistrationOf(sidecar).is_sidecar) KONSUL_RETURN_IF_ERROR(Remove(sidecar));
  KONSUL_RETURN_IF_ERROR(files_.Remove(service_id));
  state_.RemoveService(service_id);
  return absl::OkStatus();
}

absl::Status Agent::DeregisterService(const std::string& id) {
  KONSUL_RETURN_IF_ERROR(root_.changing_.Lock());
  const fiber::MutexLock lock(root_.changing_);
  return Remove(id);
}

absl::Status Agent::DeregisterCheck(const std::string& id) {
  KONSUL_RETURN_IF_ERROR(root_.changing_.Lock());
  const fiber::MutexLock lock(root_.changing_);
  const LocalCheck* check = state_.FindCheck(id);
  if (check == nullptr) return absl::OkStatus();
  Registration registration = state_.RegistrationOf(check->row.service_id);
  Drop(registration.checks, id);
  return Store(std::move(registration));
}

absl::Status Agent::Configure(const Definitions& definitions) {
  KONSUL_RETURN_IF_ERROR(root_.changing_.Lock());
  const fiber::MutexLock lock(root_.changing_);
  return AdoptAll(definitions, false);
}

absl::Status Agent::Reload(api::AgentProcess& process) {
  KONSUL_RETURN_IF_ERROR(process.Reload());
  if (process.definitions() == nullptr) return absl::OkStatus();
  const Definitions definitions = *process.definitions();
  const absl::Status status = Configure(definitions);
  if (!status.ok() && !absl::IsCancelled(status)) {
    env_.logger.Error("agent", "the services and checks of the configuration stay as they were",
                      {{"error", status.message()}});
  }
  return status;
}

absl::StatusOr<Agent::Wanted> Agent::Sort(const Definitions& definitions) const {
  Wanted wanted;
  for (const Registration& each : definitions.services) {
    KONSUL_RETURN_IF_ERROR(RefuseServers(each));
    wanted[absl::AsciiStrToLower(each.service.id)] = each;
  }
  AddSidecars(definitions, wanted);
  for (const CheckDefinition& each : definitions.checks) {
    const std::string key = absl::AsciiStrToLower(each.service_id);
    if (!key.empty() && wanted.count(key) == 0) {
      const Registration before = state_.RegistrationOf(key);
      if (before.service.id.empty() || before.configured) return NoSuchService(each);
      wanted[key].service = before.service;
      wanted[key].token = before.token;
      wanted[key].is_sidecar = before.is_sidecar;
    }
    std::vector<CheckDefinition>& checks = wanted[key].checks;
    Drop(checks, each.id);
    checks.push_back(each);
  }
  for (const auto& [key, registration] : wanted) {
    for (const CheckDefinition& check : registration.checks) {
      KONSUL_RETURN_IF_ERROR(probe_.Permits(check));
      KONSUL_RETURN_IF_ERROR(Validate(state_.node(), check));
    }
  }
  return wanted;
}

absl::Status Agent::Adopt(const Definitions& definitions, bool loaded) {
  KONSUL_ASSIGN_OR_RETURN(Wanted wanted, Sort(definitions));
  std::set<std::string> defined;  // IDs of checks
  for (const auto& [key, registration] : wanted) {
    for (const CheckDefinition& check : registration.checks) defined.insert(check.id);
  }
  std::vector<std::string> keys = {""};
  for (const auto& [key, service] : state_.services()) keys.push_back(key);
  for (const std::string& key : keys) {
    Registration before = state_.RegistrationOf(key);
    if (!key.empty() && before.service.id.empty()) continue;  // removed with its parent
    const auto it = wanted.find(key);
    if (it == wanted.end() && before.configured) {
      KONSUL_RETURN_IF_ERROR(Remove(key));
      continue;
    }
    std::erase_if(before.checks, [](const CheckDefinition& each) { return each.configured; });
    if (it == wanted.end()) {
      KONSUL_RETURN_IF_ERROR(Store(std::move(before), loaded));
      continue;
    }
    std::vector<CheckDefinition>& checks = it->second.checks;
    for (CheckDefinition& each : before.checks) {
      if (!defined.contains(each.id)) checks.push_back(std::move(each));
    }
  }
  const auto tags_before = std::exchange(configured_tags_, {});
  for (auto& [key, registration] : wanted) {
    catalog::Service& service = registration.service;
    configured_tags_[key] = service.tags;
    // Tags that were overridden in the catalog stay, unless the file has new ones.
    const auto tags = tags_before.find(key);
    const catalog::Service* running = state_.FindService(key);
    if (service.enable_tag_override && running != nullptr && tags != tags_before.end() &&
        tags->second == service.tags) {
      service.tags = state_.RegistrationOf(key).service.tags;
    }
    KONSUL_RETURN_IF_ERROR(Store(std::move(registration), loaded));
  }
  return absl::OkStatus();
}

void Agent::AwaitCatalog() { syncer_.AwaitTry(env_.After(kCatalogWait)); }

absl::Status ValidateDefinitions(const std::string& node, const Definitions& definitions) {
  std::set<std::string> ids = {""};
  for (const Registration& each : definitions.services) {
    KONSUL_RETURN_IF_ERROR(RefuseServers(each));
    for (const CheckDefinition& check : each.checks) KONSUL_RETURN_IF_ERROR(Validate(node, check));
    ids.insert(absl::AsciiStrToLower(each.service.id));
    if (!each.sidecar.empty())
      ids.insert(absl::AsciiStrToLower(absl::StrCat(each.service.id, kSidecarSuffix)));
  }
  for (const CheckDefinition& check : definitions.checks)
    KONSUL_RETURN_IF_ERROR(Validate(node, check));
  for (const CheckDefinition& check : definitions.checks) {
    if (!ids.contains(absl::AsciiStrToLower(check.service_id))) return NoSuchService(check);
  }
  if (definitions.namespaces.size() > Agent::kNamespacesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("services are defined in more than ", Agent::kNamespacesMax, " namespaces"));
  }
  for (const Definitions& each : definitions.namespaces) {
    KONSUL_RETURN_IF_ERROR(ValidateDefinitions(node, each));
  }
  return absl::OkStatus();
}

}  // namespace konsul::agent
