#include "sim/checkers/replication.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace konsul::checkers {
namespace {

// When every key was deleted, as far as oracles are concerned.
constexpr Duration kOrigin{-1};

// The latest time at which a write may take effect.
Duration End(const Operation& write) {
  if (write.outcome == Outcome::kNever) return Duration::min();
  return write.outcome == Outcome::kOk ? write.returned : Duration::max();
}

std::string Show(const Operation& op) { return absl::StrCat("[", Describe(op), "]"); }

// The oracle for a read that shows an older state than `newer` left.
const char* OracleFor(const Operation& newer, const char* otherwise) {
  return newer.value.has_value() ? otherwise : kNoResurrection;
}

}  // namespace

ReplicatedKeys::Write& ReplicatedKeys::Begin(const Operation& op, size_t datacenter) {
  return keys_[op.key].writes.emplace_back(Write{op, datacenter});
}

void ReplicatedKeys::OnRestore(const std::string& prefix, Duration from, Duration to,
                               Duration now) {
  for (const std::string& key : Keys(prefix)) {
    const Write* last = LastAcknowledged(key, from);
    std::deque<Write>& writes = keys_[key].writes;
    std::set<std::optional<std::string>> saved;
    if (last == nullptr) saved.insert(std::nullopt);
    for (const Write& write : writes) {
      const bool current = End(write.op) >= (last == nullptr ? kOrigin : last->op.invoked);
      if (current && write.op.invoked <= to) saved.insert(write.op.value);
    }
    for (const std::optional<std::string>& value : saved) {
      writes.push_back({{.kind = OpKind::kPut, .key = key, .value = value, .invoked = now}});
    }
  }
  restores_.emplace(prefix, now);
}

std::vector<std::string> ReplicatedKeys::Keys(const std::string& prefix) const {
  std::vector<std::string> keys;
  for (auto it = keys_.lower_bound(prefix); it != keys_.end(); ++it) {
    if (!absl::StartsWith(it->first, prefix)) break;
    keys.push_back(it->first);
  }
  return keys;
}

std::optional<Duration> ReplicatedKeys::Explain(const Operation& read, Duration floor) {
  if (!read.value.has_value() && floor <= kOrigin) return kOrigin;
  const std::deque<Write>& writes = keys_[read.key].writes;
  for (const Write& write : writes) {
    if (write.op.value == read.value && End(write.op) >= floor) return write.op.invoked;
  }
  // A restore also removes keys that are first written while it is under way.
  for (const auto& [prefix, began] : restores_) {
    const bool later = !writes.empty() && writes.front().op.invoked >= began;
    if (!read.value.has_value() && later && absl::StartsWith(read.key, prefix)) return began;
  }
  return std::nullopt;
}

const ReplicatedKeys::Write* ReplicatedKeys::LastAcknowledged(const std::string& key,
                                                              Duration time) {
  const Write* last = nullptr;
  for (const Write& write : keys_[key].writes) {
    if (write.op.outcome == Outcome::kOk && write.op.returned < time) last = &write;
  }
  return last;
}

void ReplicatedKeys::CheckWritten(const Operation& read, const char* oracle) {
  if (Explain(read, kOrigin).has_value()) return;
  findings_.Report(oracle, absl::StrCat(Show(read), " shows a value that was never written"));
}

void ReplicatedKeys::OnMirroredRead(const Operation& read, size_t datacenter) {
  CheckWritten(read, kMirroredWrites);
  std::vector<Read>& reads = keys_[read.key].reads;
  const Read* newest = nullptr;
  for (const Read& earlier : reads) {
    if (earlier.datacenter != datacenter || earlier.op.returned >= read.invoked) continue;
    if (newest == nullptr || earlier.floor > newest->floor) newest = &earlier;
  }
  const Duration floor = newest == nullptr ? kOrigin : newest->floor;
  const std::optional<Duration> began = Explain(read, floor);
  if (began.has_value()) {
    if (*began > floor) reads.push_back({read, datacenter, *began});
  } else if (newest != nullptr) {
    findings_.Report(OracleFor(newest->op, kMirroredWrites),
                     absl::StrCat(Show(read), " shows an older state than ", Show(newest->op)));
  }
}

void ReplicatedKeys::CheckFresh(const Operation& read, Duration time, const char* oracle,
                                const std::string& why) {
  const Write* last = LastAcknowledged(read.key, time);
  if (last == nullptr || Explain(read, last->op.invoked).has_value()) return;
  findings_.Report(oracle,
                   absl::StrCat(Show(read), " misses ", Show(last->op), ", although ", why));
}

const ReplicatedKeys::Write* ReplicatedKeys::Successor(const Key& key, const std::string& value,
                                                       size_t datacenter, Duration time) const {
  Duration known = Duration::max();  // since when the datacenter has had the value
  for (const Read& read : key.reads) {
    if (read.datacenter != datacenter || read.op.value != value) continue;
    known = std::min(known, read.op.returned);
  }
  for (const Write& write : key.writes) {
    if (write.datacenter != datacenter || write.op.outcome != Outcome::kOk) continue;
    if (write.op.value == value) known = std::min(known, write.op.returned);
    if (write.op.invoked > known && write.op.returned < time) return &write;
  }
  return nullptr;
}

void ReplicatedKeys::OnSharedRead(const Operation& read, size_t datacenter) {
  CheckWritten(read, kSharedWrites);
  Key& key = keys_[read.key];
  key.reads.push_back({read, datacenter});
  if (!read.value.has_value()) return;
  const Write* successor = Successor(key, *read.value, datacenter, read.invoked);
  const Operation* newer = successor == nullptr ? nullptr : &successor->op;
  Duration seen = Duration::max();
  for (const Read& earlier : key.reads) {
    if (earlier.datacenter != datacenter || earlier.op.returned >= read.invoked) continue;
    if (earlier.op.value == read.value) seen = std::min(seen, earlier.op.returned);
    if (earlier.op.value != read.value && earlier.op.invoked > seen) newer = &earlier.op;
  }
  if (newer == nullptr) return;
  findings_.Report(OracleFor(*newer, kSharedWrites),
                   absl::StrCat(Show(read), " shows a value that was replaced before ",
                                Show(*newer), " returned"));
}

void ReplicatedKeys::CheckSharedEnd(const Operation& read, const ListedWrites& conflicts,
                                    Duration latency) {
  CheckWritten(read, kSharedWrites);
  const Key& key = keys_[read.key];
  const bool deleted = std::ranges::any_of(key.writes, [](const Write& write) {
    return !write.op.value.has_value() && write.op.outcome != Outcome::kNever;
  });
  for (const Write& write : key.writes) {
    if (write.op.outcome != Outcome::kOk) continue;
    if (read.value.has_value() &&
        Successor(key, *read.value, write.datacenter, read.invoked) == &write) {
      return findings_.Report(
          OracleFor(write.op, kSharedWrites),
          absl::StrCat(Show(read), " shows a value that ", Show(write.op), " saw and replaced"));
    }
    if (!write.op.value.has_value() || write.op.value == read.value) continue;
    if (!read.value.has_value() && !deleted) {
      return findings_.Report(kSharedWrites, absl::StrCat(Show(read), " misses ", Show(write.op)));
    }
    const bool maybe_seen = std::ranges::any_of(key.writes, [&](const Write& other) {
      const Duration travel = other.datacenter == write.datacenter ? 0s : latency;
      return &other != &write && End(other.op) > write.op.invoked + travel;
    });
    if (maybe_seen || conflicts.contains({write.datacenter, read.key, write.op.value})) continue;
    return findings_.Report(kSharedWrites,
                            absl::StrCat(Show(write.op), " lost against a concurrent write, ",
                                         Show(read), ", and is not listed as a conflict"));
  }
}

void ReplicatedKeys::CheckStandbyEnd(const Operation& read, const ListedWrites& lost) {
  CheckWritten(read, kLostWrites);
  const Write* last = LastAcknowledged(read.key, read.invoked);
  if (last == nullptr || Explain(read, last->op.invoked).has_value()) return;
  // Only the latest change of a key is listed.
  for (const Write& write : keys_[read.key].writes) {
    const bool listed = lost.contains({write.datacenter, read.key, write.op.value});
    if (listed && End(write.op) >= last->op.invoked) return;
  }
  findings_.Report(kLostWrites, absl::StrCat(Show(read), " misses ", Show(last->op),
                                             ", which no forced promotion lists as lost"));
}

void Fencing::OnAcknowledged(const Operation& write, size_t datacenter) {
  Side& side = sides_[datacenter];
  side.unjudged.push_back(write);
  for (const auto& [epoch, since] : side.reported) {
    if (since < write.invoked) side.first.emplace(epoch, write);
  }
}

void Fencing::OnEpoch(size_t datacenter, uint64_t epoch, Duration invoked, Duration returned) {
  Side& side = sides_[datacenter];
  side.reported.emplace(epoch, returned);
  const std::map<uint64_t, Operation>& others = sides_[1 - datacenter].first;
  std::erase_if(side.unjudged, [&](const Operation& write) {
    if (write.returned >= invoked) return false;
    for (auto it = others.lower_bound(epoch); it != others.end(); ++it) {
      if (it->second.returned >= write.invoked) continue;
      findings_.Report(kFencing,
                       absl::StrCat(Show(write), " was acknowledged in epoch ", epoch,
                                    " or earlier, after the other datacenter acknowledged ",
                                    Show(it->second), " in epoch ", it->first, " or later"));
      break;
    }
    return true;
  });
}

}  // namespace konsul::checkers
