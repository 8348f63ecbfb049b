#include "core/agent/local_state.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/result_tags.h"
#include "core/base/check.h"
#include "core/catalog/roles.h"
#include "core/record/text.h"
#include "core/state/rows.h"

namespace konsul::agent {
namespace {

std::string KeyOf(absl::string_view service_id) { return absl::AsciiStrToLower(service_id); }

std::string Spelled(Duration time) {
  return time > Duration::zero() ? record::FormatDuration(time) : "";
}

}  // namespace

bool SaysTheSame(const catalog::Check& own, const catalog::Check& other) {
  catalog::Check wanted = own;
  wanted.service_name = other.service_name;
  wanted.service_tags = other.service_tags;
  return state::SameRow(wanted, other);
}

const catalog::Service* LocalState::FindService(absl::string_view id) const {
  const auto it = services_.find(KeyOf(id));
  return it == services_.end() ? nullptr : &it->second;
}

const LocalCheck* LocalState::FindCheck(absl::string_view id) const {
  const auto it = checks_.find(std::string(id));
  return it == checks_.end() ? nullptr : &it->second;
}

std::vector<const LocalCheck*> LocalState::ChecksOf(absl::string_view service_id) const {
  std::vector<const LocalCheck*> found;
  const auto ids = checks_of_.find(KeyOf(service_id));
  if (ids == checks_of_.end()) return found;
  for (const std::string& id : ids->second) found.push_back(&checks_.at(id));
  return found;
}

Registration LocalState::RegistrationOf(absl::string_view service_id) const {
  Registration registration;
  if (const catalog::Service* service = FindService(service_id)) registration.service = *service;
  if (const auto it = registered_tags_.find(KeyOf(service_id)); it != registered_tags_.end())
    registration.service.tags = it->second;
  registration.configured = configured_.count(KeyOf(service_id)) > 0;
  registration.is_sidecar = sidecars_.contains(KeyOf(service_id));
  if (const auto it = tokens_.find(KeyOf(service_id)); it != tokens_.end())
    registration.token = it->second;
  for (const LocalCheck* check : ChecksOf(service_id)) {
    registration.checks.push_back(check->definition);
  }
  return registration;
}

std::string LocalState::TokenOr(const std::string& token, bool configured) const {
  if (!token.empty() || self_.tokens == nullptr) return token;
  return configured ? self_.tokens->Or(self_.tokens->registration) : self_.tokens->fallback;
}

std::string LocalState::TokenOf(const catalog::Service& service) const {
  const std::string key = KeyOf(service.id);
  return TokenOr(tokens_.at(key), configured_.contains(key));
}

std::string LocalState::TokenOf(const CheckDefinition& check) const {
  const catalog::Service* service = FindService(check.service_id);
  if (check.token.empty() && service != nullptr) return TokenOf(*service);
  return TokenOr(check.token, check.configured);
}

void LocalState::Put(const Registration& registration, bool loaded) {
  const catalog::Service& service = registration.service;
  const std::vector<CheckDefinition>& checks = registration.checks;
  std::vector<std::string> gone;
  for (const LocalCheck* check : ChecksOf(service.id)) {
    const std::string& id = check->row.id;
    const bool stays = std::any_of(checks.begin(), checks.end(),
                                   [&](const CheckDefinition& each) { return each.id == id; });
    if (!stays) gone.push_back(id);
  }
  for (const std::string& id : gone) RemoveCheck(id);
  if (!service.id.empty()) {
    const std::string key = KeyOf(service.id);
    const auto before = services_.find(key);
    // When only its checks change, the catalog's tags may be somebody else's (EnableTagOverride).
    if (before == services_.end() || before->second != service ||
        tokens_[key] != registration.token)
      NoteService(key);
    // If its removal was never sent, the catalog still has its old checks.
    if (const auto old = changes.removed_with.extract(key)) {
      for (const std::string& check : old.mapped()) NoteCheck(check);
    }
    tokens_[key] = registration.token;
    services_[key] = service;
    registered_tags_.erase(key);
    if (registration.configured) {
      configured_.insert(key);
    } else {
      configured_.erase(key);
    }
    sidecars_.erase(key);
    if (registration.is_sidecar) sidecars_.insert(key);
    NoteProxy(key, &service);
  }
  for (const CheckDefinition& check : checks) PutCheck(check, service, loaded);
  if (!exposing_.empty()) Expose(KeyOf(service.id));
  Retag(KeyOf(service.id));
}

void LocalState::Retag(const std::string& key) {
  const auto service = services_.find(key);
  if (service == services_.end()) return;
  ResultTags results;
  for (const LocalCheck* check : ChecksOf(key)) {
    results.Add(check->definition, check->row.status, check->role);
  }
  std::vector<std::string>& tags = service->second.tags;
  const auto registered = registered_tags_.find(key);
  std::vector<std::string> next =
      results.AppliedTo(registered == registered_tags_.end() ? tags : registered->second);
  if (next == tags) return;
  registered_tags_.try_emplace(key, tags);
  tags = std::move(next);
  NoteService(key);
}

fiber::WaitList& LocalState::WatchersOf(const catalog::Service& service) const {
  return watchers_.try_emplace(KeyOf(service.id), changed.scheduler()).first->second;
}

void LocalState::WakeWatchers(const std::string& key) {
  if (const auto watchers = watchers_.extract(key)) watchers.mapped().WakeAll();
}

void LocalState::PutCheck(const CheckDefinition& definition, const catalog::Service& service,
                          bool loaded) {
  const auto [it, fresh] = checks_.try_emplace(definition.id);
  LocalCheck& check = it->second;
  catalog::Check row{.node = self_.node,
                     .id = definition.id,
                     .name = definition.name,
                     .status = definition.status,
                     .notes = definition.notes,
                     .type = std::string(definition.Type()),
                     .service_id = service.id,
                     .service_name = service.name,
                     .service_tags = service.tags,
                     .interval = Spelled(definition.interval),
                     .timeout = Spelled(definition.timeout)};
  if (row.status.empty()) row.status = std::string(catalog::kCritical);
  // Nothing runs such a check, so only its definition sets its status.
  const bool is_fixed = definition.Kind() == CheckKind::kNone;
  if (!fresh) {
    if (!is_fixed) row.status = check.row.status;
    row.output = check.row.output;
    Disown(check.row);
    if (KeyOf(check.row.service_id) != KeyOf(service.id)) Retag(KeyOf(check.row.service_id));
    // The role is that of the server which was checked.
    const NativeSystem* system = definition.System();
    if (system == nullptr || definition.*system->address != check.definition.*system->address) {
      check.role = {};
    }
  }
  checks_of_[KeyOf(service.id)].insert(definition.id);
  // The same again, as many programs register themselves now and then, disturbs nothing.
  const bool same = !fresh && check.definition == definition;
  const bool is_known = same && SaysTheSame(check.row, row);
  check.row = std::move(row);
  if (!same) {
    check.definition = definition;
    check.version = ++last_version_;
  }
  if (fresh) {
    check.heard = !loaded || is_fixed;
    if (check.row.status == catalog::kCritical) check.critical_since = clock_.Now();
  }
  // Its service may have a thousand others, and each would be a write.
  if (!is_known) NoteCheck(definition.id);
  check_changed(definition.id);
}

void LocalState::Disown(const catalog::Check& row) {
  const auto ids = checks_of_.find(KeyOf(row.service_id));
  KONSUL_CHECK(ids != checks_of_.end() && ids->second.contains(row.id));
  ids->second.erase(row.id);
  if (ids->second.empty()) checks_of_.erase(ids);
}

void LocalState::RemoveCheck(const std::string& id) {
  const auto it = checks_.find(id);
  if (it == checks_.end()) return;
  Disown(it->second.row);
  checks_.erase(it);
  NoteCheck(id);
  check_changed(id);
}

void LocalState::RemoveService(absl::string_view id) {
  for (const LocalCheck* each : ChecksOf(id)) {
    const std::string check = each->row.id;
    // In the catalog it goes with its service, unless that knows it as another's.
    const bool noted = changes.checks.count(check) > 0;
    RemoveCheck(check);
    if (!noted) changes.checks.erase(check);
    changes.removed_with[KeyOf(id)].push_back(check);
  }
  configured_.erase(KeyOf(id));
  tokens_.erase(KeyOf(id));
  sidecars_.erase(KeyOf(id));
  registered_tags_.erase(KeyOf(id));
  const std::string key = KeyOf(id);
  if (services_.erase(key) > 0) NoteService(key);
  KONSUL_CHECK(!checks_of_.contains(key));
  KONSUL_CHECK(configured_.size() <= services_.size() && sidecars_.size() <= services_.size());
  NoteProxy(key, nullptr);
  Expose(key);
}

bool LocalState::ChangeStatus(LocalCheck& check, absl::string_view status, std::string output,
                              absl::string_view role) {
  check.heard = true;
  check.row.output = std::move(output);
  role = RoleAfter(check.role, role, status);
  const bool same_status = check.row.status == status;
  if (same_status && check.role == role) return false;
  check.row.status = std::string(status);
  check.role = role;
  if (SetsTags(check.definition)) Retag(KeyOf(check.row.service_id));
  if (same_status) return false;
  check.critical_since = status == catalog::kCritical ? clock_.Now() : Instant::Never();
  check_changed(check.row.id);
  return true;
}

void LocalState::SetStatus(absl::string_view id, absl::string_view found, absl::string_view status,
                           std::string output, absl::string_view role) {
  const auto it = checks_.find(std::string(id));
  if (it == checks_.end()) return;
  const uint64_t wanted = it->second.definition.output_max;
  const size_t most = wanted > 0 ? std::min<uint64_t>(wanted, self_.output_max) : self_.output_max;
  if (output.size() > most) output.resize(most);
  std::deque<CheckResult>& results = it->second.results;
  const bool is_news = results.empty() && output != it->second.row.output;
  if (results.size() == LocalCheck::kResultsMax) results.pop_back();
  results.push_front(
      {clock_.WallNow(), std::string(found), output.substr(0, LocalCheck::kResultOutputMax)});
  // An output alone waits for the next comparison, for some are different each time; but not the
  // first one, which says why a new check is critical.
  if (ChangeStatus(it->second, status, std::move(output), role) || is_news) NoteCheck(id);
}

void LocalState::Adopt(const catalog::Check& row) {
  const auto it = checks_.find(row.id);
  if (it != checks_.end() && !it->second.heard) {
    ChangeStatus(it->second, row.status, row.output, catalog::RoleIn(row.service_tags));
  }
}

void LocalState::DoubtUnheard() {
  for (auto& [id, check] : checks_) {
    const CheckDefinition& definition = check.definition;
    const bool is_looked_at = definition.ttl + definition.Period() > Duration::zero();
    if (check.heard || !is_looked_at) continue;
    ChangeStatus(check, catalog::kCritical, "not looked at since the node was lost");
    check.version = ++last_version_;
    NoteCheck(id);
    check_changed(id);
  }
}

void LocalState::AdoptTags(const catalog::Service& row) {
  const auto it = services_.find(KeyOf(row.id));
  if (it == services_.end() || !it->second.enable_tag_override || it->second.tags == row.tags)
    return;
  it->second.tags = row.tags;
  registered_tags_.erase(it->first);
  Retag(it->first);
  WakeWatchers(it->first);
}

void LocalState::NoteService(absl::string_view id) {
  changes.services.insert(KeyOf(id));
  WakeWatchers(KeyOf(id));
  ++change_count_;
  changed.WakeAll();
}

void LocalState::NoteCheck(absl::string_view id) {
  changes.checks.emplace(id);
  ++change_count_;
  changed.WakeAll();
}

}  // namespace konsul::agent
