#include "core/kv/rules.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/kv/reader.h"
#include "core/record/codec.h"
#include "core/state/keys.h"
#include "core/state/level.h"
#include "core/state/tombstones.h"

namespace konsul::kv {
namespace {

using state::Effects;
using state::HeldKeyKey;
using state::Outcome;
using state::OutcomeOr;
using state::Table;

absl::Status Store(Effects& effects, absl::string_view key, bool exists, const EntryView& entry) {
  const std::string bytes = record::Encode(entry);
  if (!exists) KONSUL_RETURN_IF_ERROR(effects.tombstones().Remove(effects, key));
  return effects.Put(Table::kKv, key, bytes);
}

// Calls `take` with what `pick` makes of each entry under `prefix`, ascending, some at a time. It
// may delete them: a scan does not survive a write, and a tree may be larger than the memory.
absl::Status InPieces(Effects& effects, absl::string_view prefix,
                      std::optional<std::string> (*pick)(absl::string_view, const EntryView&),
                      absl::FunctionRef<absl::Status(std::string)> take) {
  constexpr size_t kPiece = 1024;
  std::optional<std::string> from = std::string(prefix);
  while (from) {
    std::vector<std::string> piece;
    KONSUL_ASSIGN_OR_RETURN(from, Scan(effects.read(), prefix, *from,
                                       [&](absl::string_view key, const EntryView& entry) {
                                         if (piece.size() == kPiece) return false;
                                         if (auto picked = pick(key, entry))
                                           piece.push_back(*std::move(picked));
                                         return true;
                                       }));
    for (std::string& each : piece) KONSUL_RETURN_IF_ERROR(take(std::move(each)));
  }
  return absl::OkStatus();
}

std::optional<std::string> HeldOf(absl::string_view, const EntryView& entry) {
  if (entry.session.empty()) return std::nullopt;
  return HeldKeyKey(entry.session, entry.lock_slot);
}
std::optional<std::string> KeyOf(absl::string_view key, const EntryView&) {
  return std::string(key);
}

// Finds the tree's locks through the table of all held locks, so that none of its keys is visited.
absl::Status DeleteLocks(Effects& effects, absl::string_view prefix) {
  constexpr size_t kChunk = 1024;
  for (std::string from;;) {
    std::vector<std::string> locks;
    effects.read().Scan(Table::kSessionKeys, from,
                        [&](absl::string_view lock, absl::string_view key) {
                          if (absl::StartsWith(key, prefix)) locks.emplace_back(lock);
                          return locks.size() < kChunk;
                        });
    for (const std::string& lock : locks) {
      KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kSessionKeys, lock));
    }
    if (locks.size() < kChunk) return absl::OkStatus();
    from = std::move(locks.back());
  }
}

// How many keys a row counts as. History copies the values that it records.
size_t WeightOf(absl::string_view row) { return 1 + row.size() / kTreeKeyBytes; }

bool OverlapsHistory(const state::ReadTxn& txn, absl::string_view prefix) {
  bool overlaps = false;
  txn.Scan(Table::kKvHistoryRules, "", [&](absl::string_view rule, absl::string_view) {
    rule.remove_suffix(1);  // the zero byte after its prefix
    overlaps = absl::StartsWith(prefix, rule) || absl::StartsWith(rule, prefix);
    return !overlaps;
  });
  return overlaps;
}

// Whether deleting the tree would change more than `most` rows one by one: its keys, or only its
// locks if it is deleted as a range.
bool IsTooLarge(const state::ReadTxn& txn, absl::string_view prefix, bool is_range, size_t most) {
  if (state::LevelOf(txn) < state::kLevelShares) return false;
  size_t rows = 0;
  if (is_range) {
    txn.Scan(Table::kSessionKeys, "", [&](absl::string_view, absl::string_view key) {
      rows += absl::StartsWith(key, prefix) ? 1 : 0;
      return rows <= most;
    });
  } else {
    const bool copies_values = OverlapsHistory(txn, prefix);
    txn.ScanPrefix(Table::kKv, prefix, [&](absl::string_view, absl::string_view row) {
      rows += copies_values ? WeightOf(row) : 1;
      return rows <= most;
    });
  }
  return rows > most;
}

OutcomeOr DeletePart(Effects& effects, absl::string_view prefix) {
  KONSUL_ASSIGN_OR_RETURN(const bool is_range,
                          effects.tombstones().IsRange(effects.read(), prefix, 0));
  if (!IsTooLarge(effects.read(), prefix, is_range, kTreeRowsMax)) return Outcome::No();
  return DeleteFirstKeys(effects, prefix);
}

// First what says who holds them, then the keys, then their tombstones: the digest knows the order.
OutcomeOr DeleteTree(Effects& effects, absl::string_view prefix, size_t rows_max) {
  const auto is_range_after = [&](size_t deleted) {
    return effects.tombstones().IsRange(effects.read(), prefix, deleted);
  };
  KONSUL_ASSIGN_OR_RETURN(const bool is_large, is_range_after(0));
  bool is_range = is_large;
  if (!is_large && effects.tree_keys_deleted() > 0) {
    KONSUL_ASSIGN_OR_RETURN(is_range, is_range_after(effects.tree_keys_deleted()));
  }
  const size_t rows_left = rows_max - std::min(rows_max, effects.tree_keys_deleted());
  if (IsTooLarge(effects.read(), prefix, is_large, rows_left)) {
    return Outcome::Refused(
        absl::StrCat("one write can delete at most ", rows_max,
                     " keys that are locked or that history, replication or an edge node records. "
                     "With history, a key counts once more for each KiB. "
                     "DELETE /v1/kv/PREFIX?recurse deletes a larger tree in steps"));
  }
  const auto release = [&](const std::string& held) {
    return effects.Delete(Table::kSessionKeys, held);
  };
  KONSUL_RETURN_IF_ERROR(is_large ? DeleteLocks(effects, prefix)
                                  : InPieces(effects, prefix, HeldOf, release));
  if (is_range) {
    KONSUL_RETURN_IF_ERROR(effects.DeletePrefix(Table::kKv, prefix));
    KONSUL_RETURN_IF_ERROR(state::Tombstones::AddRange(effects));
    return Outcome::Done();
  }
  state::Tombstones::Many deleted(effects.tombstones());
  const bool copies_values = OverlapsHistory(effects.read(), prefix);
  KONSUL_RETURN_IF_ERROR(InPieces(effects, prefix, KeyOf, [&](std::string key) {
    effects.tree_keys_deleted() +=
        copies_values ? WeightOf(effects.read().Get(Table::kKv, key).value_or("")) : 1;
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kKv, key));
    deleted.Add(std::move(key));
    return absl::OkStatus();
  }));
  KONSUL_RETURN_IF_ERROR(deleted.Finish(effects));
  return Outcome::Done();
}

// A place in table kSessionKeys that no other operation has.
uint64_t SlotOf(const Effects& effects, size_t place) {
  return effects.index().value * (2 * kOpsMax) + place;
}

OutcomeOr Lock(Effects& effects, const Op& op, size_t place) {
  if (const absl::Status valid = ValidateKey(op.key); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  const bool known = op.session.size() == state::kSessionIdSize &&
                     effects.read().Get(Table::kSessions, op.session);
  if (!known) return Outcome::Refused(InvalidSession(op.session));
  KONSUL_ASSIGN_OR_RETURN(const auto existing, Find(effects.read(), op.key));
  const bool again = existing && existing->session == op.session;
  if (existing && !existing->session.empty() && !again) return Outcome::No();
  if (!again && effects.read().Get(Table::kLockDelays, op.key)) return Outcome::No();
  if (again && existing->value == op.value && existing->flags == op.flags) return Outcome::Done();

  const uint64_t slot = again ? existing->lock_slot : SlotOf(effects, place);
  const EntryView entry{
      .value = op.value,
      .flags = op.flags,
      .create_index = existing ? existing->create_index : effects.index().value,
      .modify_index = effects.index().value,
      .lock_index = (existing ? existing->lock_index : 0) + (again ? 0 : 1),
      .session = op.session,
      .lock_slot = slot,
  };
  KONSUL_RETURN_IF_ERROR(Store(effects, op.key, existing.has_value(), entry));
  if (again) return Outcome::Done();
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kSessionKeys, HeldKeyKey(op.session, slot), op.key));
  return Outcome::Done();
}

OutcomeOr Unlock(Effects& effects, const Op& op) {
  if (op.session.empty()) return Outcome::Refused(InvalidSession(op.session));
  if (const absl::Status valid = ValidateKey(op.key); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto existing, Find(effects.read(), op.key));
  if (!existing || existing->session != op.session) return Outcome::No();
  const std::string held = HeldKeyKey(existing->session, existing->lock_slot);
  const EntryView entry{.value = op.value,
                        .flags = op.flags,
                        .create_index = existing->create_index,
                        .modify_index = effects.index().value,
                        .lock_index = existing->lock_index};
  KONSUL_RETURN_IF_ERROR(Store(effects, op.key, true, entry));
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kSessionKeys, held));
  return Outcome::Done();
}

}  // namespace

std::string InvalidSession(absl::string_view id) {
  if (id.empty()) return "missing session";
  return absl::StrCat("invalid session \"", absl::Utf8SafeCEscape(id), "\"");
}

state::WrittenRows Put::ListWrites() const {
  return {{.table = Table::kKv, .key = std::string(key), .conditional = cas.has_value()}};
}

OutcomeOr Apply(Effects& effects, const Put& put) {
  if (const absl::Status valid = ValidateKey(put.key); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto existing, Find(effects.read(), put.key));
  if (put.cas && *put.cas != (existing ? existing->modify_index : 0)) return Outcome::No();

  // The index is left alone when nothing changes, so that watchers are not woken for nothing.
  if (existing && existing->value == put.value && existing->flags == put.flags) {
    return Outcome::Done();
  }
  EntryView entry = existing ? *existing : EntryView{.create_index = effects.index().value};
  entry.value = put.value;
  entry.flags = put.flags;
  entry.modify_index = effects.index().value;
  KONSUL_RETURN_IF_ERROR(Store(effects, put.key, existing.has_value(), entry));
  return Outcome::Done();
}

OutcomeOr DeleteFirstKeys(Effects& effects, absl::string_view prefix) {
  std::vector<std::string> keys;  // a scan does not survive a write
  size_t weight = 0;
  effects.read().ScanPrefix(Table::kKv, prefix, [&](absl::string_view key, absl::string_view row) {
    keys.emplace_back(key);
    weight += WeightOf(row);
    return weight < kTreePartKeys;
  });
  for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(Apply(effects, Delete{key}).status());
  return keys.empty() ? Outcome::No() : Outcome::Done();
}

state::WrittenRows Delete::ListWrites() const {
  return {{Table::kKv, std::string(key), recurse, cas.has_value()}};
}

OutcomeOr Apply(Effects& effects, const Delete& del) {
  if (del.recurse) {
    if (del.cas) return Outcome::Refused("recursive deletion with a condition");
    return del.part ? DeletePart(effects, del.key) : DeleteTree(effects, del.key, kTreeRowsMax);
  }
  if (const absl::Status valid = ValidateKey(del.key); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto existing, Find(effects.read(), del.key));
  if (!existing) return Outcome::Done();
  if (del.cas && *del.cas != existing->modify_index) return Outcome::No();
  KONSUL_RETURN_IF_ERROR(Remove(effects, del.key, *existing));
  return Outcome::Done();
}

state::WrittenRows Op::ListWrites() const {
  if (!Writes(verb)) return {};
  const bool tree = verb == Verb::kDeleteTree;
  return {{Table::kKv, key, tree, !tree && verb != Verb::kSet && verb != Verb::kDelete}};
}

OutcomeOr Apply(Effects& effects, const Op& op) {
  if (op.verb == Verb::kLock || op.verb == Verb::kUnlock) return Apply(effects, op, 0);
  return Outcome::Refused("an operation that stands in transactions only");
}

OutcomeOr Apply(Effects& effects, const Op& op, size_t place) {
  switch (op.verb) {
    case Verb::kSet:
      return Apply(effects, Put{.key = op.key, .value = op.value, .flags = op.flags});
    case Verb::kCas:
      return Apply(effects,
                   Put{.key = op.key, .value = op.value, .flags = op.flags, .cas = op.index});
    case Verb::kLock:
      return Lock(effects, op, place);
    case Verb::kUnlock:
      return Unlock(effects, op);
    case Verb::kDeleteTree:
      return DeleteTree(effects, op.key, kTxnTreeRowsMax);
    case Verb::kDeleteCas:
      return Apply(effects, Delete{.key = op.key, .cas = op.index});
    default:
      return Apply(effects, Delete{.key = op.key});
  }
}

absl::Status Remove(Effects& effects, absl::string_view key, const EntryView& entry) {
  if (!entry.session.empty()) {
    const std::string held = HeldKeyKey(entry.session, entry.lock_slot);
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kSessionKeys, held));
  }
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kKv, key));
  return effects.tombstones().Add(effects, key);
}

absl::Status Release(Effects& effects, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(auto existing, Find(effects.read(), key));
  if (!existing) return absl::OkStatus();
  const std::string held = HeldKeyKey(existing->session, existing->lock_slot);
  existing->session = {};
  existing->lock_slot = 0;
  existing->modify_index = effects.index().value;
  KONSUL_RETURN_IF_ERROR(Store(effects, key, true, *existing));
  return effects.Delete(Table::kSessionKeys, held);
}

}  // namespace konsul::kv
