#include "sim/checkers/restores.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/state/command.h"

namespace konsul::checkers {
namespace {

bool IsCertain(const Operation& op) {
  return op.outcome == Outcome::kOk || op.outcome == Outcome::kFailed;
}

// The value that a successful operation found.
std::optional<std::string> Found(const Operation& op) {
  if (op.outcome != Outcome::kOk) return std::nullopt;
  return op.kind == OpKind::kRead ? op.value : op.expected;
}

// The operations of the period from the restore `before` to the restore `after`. Null: there is
// none.
History Period(const History& history, const Restores::Restore* before,
               const Restores::Restore* after) {
  const Duration begin = before == nullptr ? Duration::min() : before->committed;
  const Duration end = after == nullptr ? Duration::max() : after->applied;
  std::vector<Operation> own;
  std::set<std::string> earlier;  // values whose writes ended before the period
  std::set<std::string> keys;     // that had such a write
  for (Operation op : history.operations()) {
    if (op.outcome == Outcome::kNever || op.invoked > end) continue;
    const bool writes = op.kind != OpKind::kRead && op.outcome != Outcome::kFailed;
    if (IsCertain(op) && op.returned < begin) {
      if (writes && op.value) earlier.insert(*op.value), keys.insert(op.key);
      continue;
    }
    const bool overlaps = (before != nullptr && op.invoked <= before->applied) ||
                          (after != nullptr && (!IsCertain(op) || op.returned >= after->committed));
    if (overlaps && !writes) continue;
    if (overlaps) op.outcome = Outcome::kUnknown;
    own.push_back(std::move(op));
  }
  std::set<std::string> again = earlier;  // values that may have been restored with a new index
  std::map<std::string, std::string> restored;
  for (Operation& op : own) {
    if (before == nullptr) break;
    if (op.invoked <= before->applied && op.value) again.insert(*op.value);
    if (op.kind == OpKind::kCas && !IsCertain(op)) op.kind = OpKind::kPut;
    // A second value is left without a writer, and is reported as such.
    if (const auto found = Found(op); found && earlier.contains(*found))
      restored.emplace(op.key, *found);
  }
  History out;
  for (const std::string& key : keys) {
    const bool seen = restored.contains(key);
    out.Invoke({.kind = OpKind::kPut,
                .key = key,
                .value = seen ? restored[key] : "(restored)",
                .outcome = seen ? Outcome::kOk : Outcome::kUnknown,
                .invoked = begin,
                .returned = begin,
                .server = "a restore"});
  }
  for (Operation& op : own) {
    const bool by_index = op.outcome == Outcome::kFailed && op.expected;
    if (!by_index || !again.contains(*op.expected)) out.Invoke(std::move(op));
  }
  return out;
}

}  // namespace

bool Restores::Between(uint64_t after, uint64_t upto) const {
  const auto next = std::ranges::upper_bound(all_, after, {}, &Restore::index);
  return next != all_.end() && next->index <= upto;
}

std::vector<History> Restores::Split(const History& history) const {
  if (all_.empty()) return {history};
  std::vector<History> periods;
  for (size_t i = 0; i <= all_.size(); ++i) {
    periods.push_back(
        Period(history, i == 0 ? nullptr : &all_[i - 1], i == all_.size() ? nullptr : &all_[i]));
  }
  return periods;
}

void Restores::Decided(const Output& output) {
  for (const raft::Entry& entry : output.ready.committed) {
    if (entry.kind != raft::EntryKind::kCommand || !state::IsLongCommand(*entry.payload)) continue;
    if (!Between(entry.index.value - 1)) Add().index = entry.index.value;
  }
}

void Restores::Applied(const Progress& progress) {
  for (auto it = all_.rbegin(); it != all_.rend() && it->applied == Duration::max(); ++it) {
    if (it->index <= progress.index.value) it->applied = now_();
  }
}

}  // namespace konsul::checkers
