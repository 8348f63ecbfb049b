// Generated segments, encoded from docs/internals/formats/wal.md, with the means to damage them.
// Nothing suspends.
#ifndef KONSUL_SIM_TRIALS_STORAGE_LOG_FILES_H_
#define KONSUL_SIM_TRIALS_STORAGE_LOG_FILES_H_

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "core/base/crc32c.h"
#include "core/base/fixed.h"
#include "sim/trials/storage/log_model.h"

namespace konsul::sim::storage {

enum RecordType : uint8_t { kHardState = 1, kEntry, kHead, kBase };

inline std::string SegmentPath(uint64_t sequence) { return "wal/" + SegmentFile(sequence); }
inline std::string Pair(uint64_t a, uint64_t b) { return Number(8, a) + Number(8, b); }
inline std::string EntryAt(Index index, char kind = 1) { return Pair(index.value, 9) + kind; }

struct Place {
  uint64_t segment = 0;
  uint64_t offset = 0;
  uint64_t size = 0;  // without padding
  uint64_t batch = 0;
};

// The files of a log, and what recovery should make of them.
struct LogFiles {
  explicit LogFiles(env::Random& source) : random(source) {
    for (uint64_t left = random.Between(1, 4); left > 0; --left) {
      AddSegment();
      for (uint64_t batches = random.Between(1, 3); batches > 0; --batches) AddBatch();
    }
    const uint64_t first = random.Chance(1, 2) ? 1 : random.Between(1, last());
    segments.erase(segments.begin(), segments.find(first));
    std::erase_if(records, [&](const Place& place) { return place.segment < first; });
  }

  uint64_t first() const { return segments.begin()->first; }
  uint64_t last() const { return segments.empty() ? 0 : segments.rbegin()->first; }
  std::string Head() const {
    return Pair(model.hard_state.term.value, model.hard_state.vote.value) +
           Pair(model.end().index.value, model.end().term.value);
  }

  uint64_t AddSegment() {
    const uint64_t sequence = last() + 1;
    segments[sequence] = "KNSLWAL\n" + Number(8, 2) + Pair(kLogOwner.value, sequence);
    segments[sequence].resize(kFirstRecord);
    SetHeader(sequence, 0, 0, 0);
    return sequence;
  }
  // With a valid checksum.
  void SetHeader(uint64_t sequence, size_t at, size_t width, uint64_t value) {
    std::string& bytes = segments[sequence];
    Store(bytes, at, width, value);
    Store(bytes, 32, 4, Crc32c(bytes.substr(0, 32)));
  }
  // Computes the checksum as if the record belonged to `node` and stood at `as`.
  void Seal(const Place& place, const Place& as, NodeId node = kLogOwner) {
    std::string& bytes = segments[place.segment];
    Store(bytes, place.offset, 4,
          Crc32c(Number(8, node.value) + Pair(as.segment, as.offset) +
                 bytes.substr(place.offset + 4, place.size - 4)));
  }
  void Set(const Place& place, size_t at, size_t width, uint64_t value) {
    Store(segments[place.segment], place.offset + at, width, value);
    Seal(place, place);
  }
  Place Add(RecordType type, const std::string& payload, bool ends_batch = true) {
    std::string& bytes = segments[last()];
    bytes.resize((bytes.size() + 7) / 8 * 8);
    const Place place{last(), bytes.size(), 24 + payload.size(), batch};
    absl::StrAppend(&bytes, Number(4, 0), Number(4, payload.size()), Number(8, batch),
                    Number(8, type + (ends_batch ? 256 : 0)), payload);
    Seal(place, place);
    records.push_back(place);
    batch += ends_batch ? 1 : 0;
    return place;
  }
  void AddBatch() { AddBatch(model.Draw(random, 30)); }
  void AddBatch(const LogChange& change) {
    if (last() > 1 && segments[last()].size() == kFirstRecord) Add(kHead, Head(), false);
    if (const auto& state = change.hard_state) {
      Add(kHardState, Pair(state->term.value, state->vote.value), change.entries.empty());
    }
    if (change.base) Add(kBase, Pair(change.base->index.value, change.base->term.value));
    for (const raft::Entry& entry : change.entries) {
      Add(kEntry,
          Pair(entry.index.value, entry.term.value) + static_cast<char>(entry.kind) +
              *entry.payload,
          &entry == &change.entries.back());
    }
    previous = model;
    model.Apply(change, last(), (segments[last()].size() + 7) / 8 * 8);
  }
  void AddGarbage() { segments[last()] += std::string(8, '\0') + Noise(random, 40) + "x"; }

  void Refuse(uint64_t sequence, absl::string_view reason, Code with = Code::kDataLoss) {
    code = with;
    evidence = {SegmentPath(sequence) + ": ", std::string(reason)};
  }
  void Refuse(const Place& place, absl::string_view reason) {
    Refuse(place.segment, reason);
    evidence.push_back(absl::StrCat("damaged at offset ", place.offset, ":"));
  }
  // Makes one record invalid: a torn write in the last batch, otherwise corruption.
  void Spoil(absl::FunctionRef<void(const Place&)> spoil, absl::string_view reason = "") {
    const size_t among = random.Chance(1, 2) ? std::min<size_t>(2, records.size()) : records.size();
    const Place place = records[records.size() - 1 - random.Below(among)];
    spoil(place);
    const auto later = [&](const Place& other) {
      return other.segment == place.segment && other.batch > place.batch;
    };
    const uint32_t stored = GetFixed32(&segments[place.segment][place.offset]);
    if (first() > 1 && place.batch == records.front().batch) {
      Refuse(records.front(), "were removed");
    } else if (std::any_of(records.begin(), records.end(), later)) {
      Refuse(place, reason.empty()
                        ? absl::StrCat("stored checksum ", absl::Hex(stored, absl::kZeroPad8))
                        : reason);
    } else if (place.batch < records.back().batch) {
      Refuse(place.segment + 1, "batch");
    } else {
      model = previous;
    }
  }
  void SpoilField(size_t at, size_t width, uint64_t value) {
    Spoil([&](const Place& place) { Set(place, at, width, value); });
  }
  void Unfinished(bool short_file) {
    std::string& bytes = segments[AddSegment()];
    if (short_file) {
      bytes.resize(random.Chance(1, 2) ? kFirstRecord - 1 : random.Below(kFirstRecord));
    } else {
      Flip(bytes, random.Below(36));
    }
    exact = exact || short_file;
    spares = 0;
    unfinished = true;
  }

  env::Random& random;
  std::map<uint64_t, std::string> segments;
  std::vector<std::string> foreign;  // names of other files
  std::vector<Place> records;
  uint64_t batch = 1;
  bool exact = random.Chance(1, 3);  // files end with their last record, not with zeros
  uint64_t spares = random.Below(3);

  LogModel model;
  LogModel previous;        // without the last batch
  bool unfinished = false;  // the last segment is to be removed
  Code code = Code::kOk;
  std::vector<std::string> evidence;
};

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_LOG_FILES_H_
