// The agents of the other namespaces, which the default namespace's agent owns (agent.h).
#include "core/api/namespaces.h"

#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/agent/agent.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"

namespace konsul::agent {

std::shared_ptr<Agent> Agent::Make(absl::string_view name_space, std::shared_ptr<Catalog> catalog) {
  env::Env env = env_;
  env.random = env.random.Fork(name_space);
  Self self = state_.self();
  self.name_space = std::string(name_space);
  Catalog& used = catalog == nullptr ? catalog_ : *catalog;
  auto agent = std::make_shared<Agent>(env, std::move(self), used, probe_.means(), this);
  agent->own_catalog_ = std::move(catalog);
  return agent;
}

std::shared_ptr<Agent> Agent::In(absl::string_view name_space) {
  const auto known = namespaces_.find(name_space);
  return known != namespaces_.end() ? known->second : Make(name_space, nullptr);
}

absl::StatusOr<std::shared_ptr<Agent>> Agent::Open(absl::string_view name_space) {
  if (const auto known = namespaces_.find(name_space); known != namespaces_.end()) {
    return known->second;
  }
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name_space));
  if (namespaces_.size() >= kNamespacesMax) {
    return absl::FailedPreconditionError(
        absl::StrCat("This agent has services in ", kNamespacesMax,
                     " namespaces, which is its limit: deregister some"));
  }
  std::shared_ptr<Catalog> catalog = catalog_.In(std::string(name_space));
  if (catalog == nullptr) return api::NoSuchNamespace(name_space);
  std::shared_ptr<Agent> agent = Make(name_space, std::move(catalog));
  namespaces_.emplace(name_space, agent);
  if (running_ != nullptr) Start(agent);
  return agent;
}

size_t Agent::CountRefusing() const {
  size_t count = 0;
  for (const auto& [name, agent] : namespaces_) count += agent->syncer_.has_refusals() ? 1U : 0U;
  return count;
}

void Agent::Start(const std::shared_ptr<Agent>& agent) {
  running_->Spawn("namespace-agent", [this, agent] {
    agent->Run();
    if (!changing_.Lock().ok()) return;
    const fiber::MutexLock lock(changing_);
    // A file that stays is removed after the next start.
    if (!namespaces_.contains(agent->name_space())) agent->files_.RemovePresence().IgnoreError();
  });
}

bool Agent::Retire() {
  const auto self = root_.namespaces_.find(name_space());
  // The map and the fiber of Start each have a reference.
  if (!state_.services().empty() || self->second.use_count() > 2) return false;
  root_.namespaces_.erase(self);
  return true;
}

absl::Status Agent::AdoptAll(const Definitions& definitions, bool loaded) {
  Namespaces all = namespaces_;  // none retires meanwhile
  for (const Definitions& each : definitions.namespaces) {
    KONSUL_ASSIGN_OR_RETURN(all[each.name_space], Open(each.name_space));
    KONSUL_RETURN_IF_ERROR(all[each.name_space]->Sort(each).status());
  }
  KONSUL_RETURN_IF_ERROR(Adopt(definitions, loaded));
  for (const Definitions& each : definitions.namespaces) {
    KONSUL_RETURN_IF_ERROR(all[each.name_space]->Adopt(each, loaded));
  }
  for (const Definitions& each : definitions.namespaces) all.erase(each.name_space);
  for (const auto& [name, agent] : all) KONSUL_RETURN_IF_ERROR(agent->Adopt({}, loaded));
  return absl::OkStatus();
}

absl::Status Agent::RefuseIdOfNode(const CheckDefinition& check) const {
  if (&root_ == this) return absl::OkStatus();
  const LocalCheck* other = root_.state_.FindCheck(check.id);
  const bool is_taken = other != nullptr && other->row.service_id.empty();
  if (!is_taken && check.id != catalog::kNodeMaintenance) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("Check ID \"", absl::Utf8SafeCEscape(check.id),
                                                 "\" belongs to the node: use another one"));
}

Registration Agent::Before(const Registration& next) const {
  if (&root_ == this) return Registration();
  Registration before = state_.RegistrationOf(next.service.id);
  for (const CheckDefinition& check : next.checks) {
    const LocalCheck* taken = state_.FindCheck(check.id);
    if (taken != nullptr && !absl::EqualsIgnoreCase(taken->row.service_id, next.service.id))
      before.checks.push_back(taken->definition);
  }
  return before;
}

absl::Status Agent::AwaitOrUndo(const std::string& service_id, Registration before) {
  syncer_.RetryIfRefused(service_id);
  AwaitCatalog();
  absl::Status refusal = syncer_.RefusalOf(service_id);
  if (refusal.ok()) return refusal;
  KONSUL_RETURN_IF_ERROR(root_.changing_.Lock());
  const fiber::MutexLock lock(root_.changing_);
  // Checks that were taken from other services return to them.
  for (CheckDefinition& check : std::exchange(before.checks, {})) {
    if (absl::EqualsIgnoreCase(check.service_id, service_id)) {
      before.checks.push_back(std::move(check));
      continue;
    }
    Registration owner = state_.RegistrationOf(check.service_id);
    const LocalCheck* now = state_.FindCheck(check.id);
    if (owner.service.id.empty() || now == nullptr ||
        !absl::EqualsIgnoreCase(now->row.service_id, service_id))
      continue;
    owner.checks.push_back(std::move(check));
    KONSUL_RETURN_IF_ERROR(Store(std::move(owner)));
  }
  KONSUL_RETURN_IF_ERROR(before.service.id.empty() ? Remove(service_id) : Store(std::move(before)));
  return refusal;
}

void Agent::TellAgain() {
  syncer_.CompareAgain();
  for (const auto& [name, agent] : namespaces_) agent->TellAgain();
}

void Agent::Update(const record::Texts& meta, size_t output_max) {
  for (const auto& [name, agent] : namespaces_) agent->state_.Update(meta, output_max);
  if (state_.Update(meta, output_max)) syncer_.CompareAgain();
}

}  // namespace konsul::agent
