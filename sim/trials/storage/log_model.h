// The contents that a write-ahead log must recover, by core/raft/log_storage.h and
// docs/internals/formats/wal.md. Plain values.
#ifndef KONSUL_SIM_TRIALS_STORAGE_LOG_MODEL_H_
#define KONSUL_SIM_TRIALS_STORAGE_LOG_MODEL_H_

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/trials/storage/trials.h"
#include "storage/wal/wal.h"

namespace konsul::sim::storage {

inline constexpr NodeId kLogOwner{0x1122334455667788};
inline constexpr uint64_t kFirstRecord = 512;

inline std::string SegmentFile(uint64_t sequence) { return ToHex(sequence) + ".seg"; }

// One Append or Reset.
struct LogChange {
  std::optional<raft::HardState> hard_state;
  std::optional<raft::LogPosition> base;
  std::vector<raft::Entry> entries;

  // In a segment, without a head.
  uint64_t Bytes() const {
    uint64_t bytes = (hard_state ? 40 : 0) + (base ? 40 : 0);
    for (const raft::Entry& entry : entries) bytes += (41 + entry.payload->size() + 7) / 8 * 8;
    return bytes;
  }
};

struct LogModel {
  raft::HardState hard_state;
  raft::LogPosition base;            // of the last Reset
  std::vector<raft::Entry> entries;  // all since then
  Index released;                    // the log may have dropped the entries up to here
  // By segment: the highest index written there since the last Reset.
  std::map<uint64_t, Index> highest;
  uint64_t segment = 1;           // of the last batch
  uint64_t start = kFirstRecord;  // of the last batch
  uint64_t tail = kFirstRecord;   // after the last batch

  raft::LogPosition At(Index index) const {
    return index == base.index ? base
                               : raft::LogPosition{index, entries[index - base.index - 1].term};
  }
  raft::LogPosition end() const { return At(base.index + entries.size()); }

  // A valid change that differs from all earlier ones.
  LogChange Draw(env::Random& random, size_t payload_max) const {
    const auto term = [&] { return Term(random.Between(1, UINT32_MAX)); };
    const uint64_t changeable = end().index - released;
    LogChange change;
    if (random.Chance(1, 12)) {
      change.base = {released + random.Between(1, changeable + 3), term()};
      return change;
    }
    const uint64_t count = random.Below(4);
    if (count == 0 || random.Chance(1, 3)) change.hard_state = {term(), NodeId(random.Below(3))};
    const Index first = end().index + 1 - (random.Chance(1, 3) ? random.Below(changeable + 1) : 0);
    for (uint64_t i = 0; i < count; ++i) {
      const size_t size = random.Chance(1, 6) ? 0 : random.Below(payload_max);
      change.entries.push_back({first + i, term(), static_cast<raft::EntryKind>(random.Below(3)),
                                raft::MakePayload(Noise(random, size))});
    }
    return change;
  }

  // `change` was written to segment `sequence`, and ends at offset `stop`.
  void Apply(const LogChange& change, uint64_t sequence, uint64_t stop) {
    start = sequence == segment ? tail : kFirstRecord;
    segment = sequence;
    tail = stop;
    hard_state = change.hard_state.value_or(hard_state);
    if (change.base) {
      base = *change.base;
      entries.clear();
      released = base.index;
      highest = {{segment, base.index}};
    }
    for (const raft::Entry& entry : change.entries) {
      entries.resize(entry.index - base.index - 1);
      entries.push_back(entry);
      highest[segment] = std::max(highest[segment], entry.index);
    }
  }

  // Empty if `found` is this log.
  std::string Difference(const wal::Wal::Opened& found) const {
    const Index first = found.base.index;
    if (found.hard_state != hard_state) return "another term or vote";
    if (first < base.index || first > std::min(released, end().index) || found.base != At(first)) {
      return absl::StrCat("a log after ", first.value, " of term ", found.base.term.value,
                          "; it was reset to ", base.index.value, " and released up to ",
                          released.value);
    }
    const auto kept = absl::MakeConstSpan(entries).subspan(first - base.index);
    if (kept == absl::MakeConstSpan(found.entries)) return "";
    return absl::StrCat(found.entries.size(), " entries that differ from the ", kept.size(),
                        " written");
  }
};

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_LOG_MODEL_H_
