#include "core/state/scopes.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/state/scope.h"

namespace konsul::state {

std::shared_ptr<Scopes::Listeners> Scopes::Open(uint64_t scope) {
  auto listeners = std::make_shared<Listeners>(scheduler_);
  listeners->changes.Restart(applied_);
  listeners->changes.EndAt(applied_);
  return open_[scope] = std::move(listeners);
}

void Scopes::Drop(uint64_t scope) {
  const auto entry = open_.extract(scope);
  if (entry.empty()) return;
  std::erase(in_command_, entry.mapped());
  std::erase(in_transaction_, entry.mapped());
}

void Scopes::Close(uint64_t scope) {
  const auto found = open_.find(scope);
  if (found == open_.end()) return;
  const std::shared_ptr<Listeners> listeners = found->second;
  Drop(scope);
  listeners->changes.Close();
  listeners->watches.PublishAll();
}

void Scopes::Enlist(const std::shared_ptr<Listeners>& listeners) {
  if (!std::exchange(listeners->in_transaction, true)) in_transaction_.push_back(listeners);
}

Scopes::Listeners* Scopes::Changing(uint64_t scope) {
  const auto found = open_.find(scope);
  if (found == open_.end()) return nullptr;
  Enlist(found->second);
  if (!std::exchange(found->second->in_command, true)) {
    found->second->changes.Begin(command_);
    in_command_.push_back(found->second);
  }
  return found->second.get();
}

void Scopes::Note(Table table, absl::string_view key, std::optional<absl::string_view> row) {
  if (table == Table::kNodes || table == Table::kCoordinates || table == Table::kConfigEntries) {
    // The only shared tables that queries of a namespace depend on.
    for (const auto& [scope, listeners] : open_) {
      Enlist(listeners);
      listeners->watches.Note(table, key);
    }
  }
  if (table != Table::kScoped) return;
  const std::optional<ScopedKey> seen = ScopedKey::Parse(key);
  Listeners* const listeners = seen ? Changing(seen->scope) : nullptr;
  if (listeners == nullptr) return;
  listeners->watches.Note(seen->table, seen->key);
  listeners->changes.Note(seen->table, seen->key, row);
}

void Scopes::NotePrefix(Table table, absl::string_view prefix) {
  // A shorter prefix is that of a whole namespace, whose listeners are closed.
  if (table != Table::kScoped || prefix.size() < kScopeBytes) return;
  const std::string any_key = absl::StrCat(prefix, "x");  // the prefix within may be empty
  const std::optional<ScopedKey> seen = ScopedKey::Parse(any_key);
  Listeners* const listeners = seen ? Changing(seen->scope) : nullptr;
  if (listeners == nullptr) return;
  listeners->watches.NotePrefix(seen->table, prefix.substr(kScopeBytes));
  listeners->changes.NotePrefix(seen->table, prefix.substr(kScopeBytes));
}

void Scopes::Mention(Table table, absl::string_view key) {
  if (table != Table::kScoped) return;
  const std::optional<ScopedKey> seen = ScopedKey::Parse(key);
  Listeners* const listeners = seen ? Changing(seen->scope) : nullptr;
  if (listeners != nullptr) listeners->changes.Note(seen->table, seen->key, "");
}

void Scopes::End(Pace& pace) {
  for (const auto& listeners : std::exchange(in_command_, {})) {
    listeners->changes.End(pace);
    listeners->in_command = false;
  }
}

void Scopes::Publish(Index applied) {
  for (const auto& listeners : std::exchange(in_transaction_, {})) {
    listeners->in_transaction = false;
    listeners->watches.Publish();
    listeners->changes.Publish(applied);
  }
  applied_ = applied;
}

void Scopes::Discard() {
  in_command_.clear();
  for (const auto& listeners : std::exchange(in_transaction_, {})) {
    listeners->in_command = listeners->in_transaction = false;
    listeners->watches.Discard();
    listeners->changes.Discard();
  }
}

void Scopes::Restart(Index applied) {
  Discard();
  for (const auto& [scope, listeners] : open_) listeners->changes.Restart(applied);
  applied_ = applied;
  for (const auto& [scope, listeners] : open_) listeners->watches.PublishAll();
}

}  // namespace konsul::state
