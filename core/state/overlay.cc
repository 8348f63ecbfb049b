#include "core/state/overlay.h"

#include <algorithm>
#include <string_view>

#include "absl/strings/match.h"
#include "core/base/status.h"

namespace konsul::state {
namespace {

// absl's string_view is not one that std::less<> compares with std::string.
std::string_view Comparable(absl::string_view text) { return {text.data(), text.size()}; }
std::string Owned(absl::string_view text) { return std::string(text); }

// The first key after all that begin with `prefix`; nothing if there can be none.
std::optional<std::string> KeyAfter(absl::string_view prefix) {
  std::string key(prefix.substr(0, prefix.find_last_not_of('\xff') + 1));
  if (key.empty()) return std::nullopt;
  key.back() = static_cast<char>(static_cast<unsigned char>(key.back()) + 1);
  return key;
}

}  // namespace

const std::string* Overlay::Hiding(Table table, absl::string_view key) const {
  for (const auto& [of, prefix] : deleted_prefixes_) {
    if (of == table && absl::StartsWith(key, prefix)) return &prefix;
  }
  return nullptr;
}

void Overlay::ScanBase(
    Table table, absl::string_view from,
    const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
  if (deleted_prefixes_.empty()) return base_.Scan(table, from, visit);
  for (std::optional<std::string> next = Owned(from); next;) {
    const std::string* hiding = nullptr;
    base_.Scan(table, *next, [&](absl::string_view key, absl::string_view value) {
      hiding = Hiding(table, key);
      return hiding == nullptr && visit(key, value);
    });
    next = hiding == nullptr ? std::nullopt : KeyAfter(*hiding);
  }
}

std::optional<absl::string_view> Overlay::Get(Table table, absl::string_view key) const {
  const auto it = Of(table).find(Comparable(key));
  if (it == Of(table).end()) {
    return Hiding(table, key) == nullptr ? base_.Get(table, key) : std::nullopt;
  }
  if (!it->second) return std::nullopt;
  return absl::string_view(*it->second);
}

void Overlay::Scan(Table table, absl::string_view from,
                   const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
  auto next = Of(table).lower_bound(Comparable(from));
  const auto end = Of(table).end();
  bool more = true;
  // Those of the changes before `key`, and whether `key` itself is among them.
  const auto visit_changes = [&](const absl::string_view* key) {
    for (; more && next != end && (key == nullptr || next->first <= *key); ++next) {
      const bool same = key != nullptr && next->first == *key;
      if (next->second) more = visit(next->first, *next->second);
      if (same) {
        ++next;
        return true;
      }
    }
    return false;
  };
  ScanBase(table, from, [&](absl::string_view key, absl::string_view value) {
    if (!visit_changes(&key) && more) more = visit(key, value);
    return more;
  });
  visit_changes(nullptr);
}

absl::Status Overlay::Put(Table table, absl::string_view key, absl::string_view value) {
  changes_[static_cast<size_t>(table)][Owned(key)] = std::string(value);
  return absl::OkStatus();
}

absl::Status Overlay::Delete(Table table, absl::string_view key) {
  changes_[static_cast<size_t>(table)][Owned(key)] = std::nullopt;
  return absl::OkStatus();
}

absl::Status Overlay::DeletePrefix(Table table, absl::string_view prefix) {
  Changes& changes = changes_[static_cast<size_t>(table)];
  const std::optional<std::string> after = KeyAfter(prefix);
  changes.erase(changes.lower_bound(Owned(prefix)),
                after ? changes.lower_bound(*after) : changes.end());
  deleted_prefixes_.emplace_back(table, prefix);
  return absl::OkStatus();
}

absl::Status Overlay::Commit() {
  return absl::FailedPreconditionError("changes on top of a read transaction have no store");
}

bool Overlay::empty() const {
  return deleted_prefixes_.empty() &&
         std::all_of(changes_.begin(), changes_.end(),
                     [](const Changes& changes) { return changes.empty(); });
}

void Overlay::Clear(Pace& pace) {
  deleted_prefixes_.clear();
  for (Changes& changes : changes_) {
    for (; !changes.empty(); changes.erase(changes.begin())) pace.Touch(0);
  }
}

absl::Status Overlay::ApplyTo(Effects& effects) const {
  for (const auto& [table, prefix] : deleted_prefixes_) {
    KONSUL_RETURN_IF_ERROR(effects.DeletePrefix(table, prefix));
  }
  for (size_t table = 0; table < changes_.size(); ++table) {
    for (const auto& [key, value] : changes_[table]) {
      KONSUL_RETURN_IF_ERROR(
          effects.Replay(static_cast<Table>(table), key,
                         value ? std::optional<absl::string_view>(*value) : std::nullopt));
    }
  }
  return absl::OkStatus();
}

}  // namespace konsul::state
