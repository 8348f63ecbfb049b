// Generated snapshots, and their bytes as docs/internals/formats/snapshot.md defines them. Only
// Drain suspends.
#ifndef KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_MODEL_H_
#define KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_MODEL_H_

#include <zstd.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "core/base/crc32c.h"
#include "core/base/fixed.h"
#include "core/base/status.h"
#include "core/state/table_info.h"
#include "sim/trials/storage/trials.h"
#include "storage/snapshot/store.h"

namespace konsul::sim::storage {

// Values by table number and key.
using SnapshotRows = std::map<std::pair<int, std::string>, std::string>;

inline std::string EncodeRow(int table, const std::string& key, const std::string& value) {
  return Number(1, table) + Number(2, key.size()) + Number(4, value.size()) + key + value;
}

inline SnapshotRows DrawRows(env::Random& random, size_t count) {
  SnapshotRows rows;
  while (rows.size() < count) {
    const size_t key_bytes = random.Chance(1, 12) ? 511 : random.Between(1, 6);
    const size_t bytes = random.Chance(1, 4) ? 0 : random.Below(200);
    const auto table = static_cast<int>(random.Below(state::kTableCount));
    const std::string key = Noise(random, key_bytes);
    rows[{table, key}] = random.Chance(1, 4) ? std::string(bytes, 'v') : Noise(random, bytes);
  }
  return rows;
}

inline absl::StatusOr<SnapshotRows> Drain(state::RowSource& source) {
  SnapshotRows rows;
  for (state::Row row;;) {
    KONSUL_ASSIGN_OR_RETURN(const bool more, source.Next(row));
    if (!more) return rows;
    rows[{static_cast<int>(row.table), std::string(row.key)}] = std::string(row.value);
  }
}

inline absl::Status AddAll(const SnapshotRows& rows, server::SnapshotWriter& writer) {
  for (const auto& [id, value] : rows) {
    KONSUL_RETURN_IF_ERROR(writer.Add({static_cast<state::Table>(id.first), id.second, value}));
  }
  return absl::OkStatus();
}

struct SnapshotModel {
  struct Block {
    std::string raw;
    uint32_t rows = 0;
    std::string packed;  // empty if stored raw

    void Pack() {
      packed.resize(ZSTD_compressBound(raw.size()));
      packed.resize(ZSTD_compress(packed.data(), packed.size(), raw.data(), raw.size(), 1));
      if (packed.size() >= raw.size()) packed.clear();
    }
  };

  SnapshotModel(uint64_t index, SnapshotRows all, size_t block_bytes) : rows(std::move(all)) {
    meta.point = {
        {Index(index), Term(index + 3)}, Index(index - index % 2), {{{NodeId(1), "n", "a:1"}}}};
    meta.digest = {index * 5, index * 7};
    for (const auto& [id, value] : rows) {
      if (blocks.empty() || blocks.back().raw.size() >= block_bytes) blocks.emplace_back();
      blocks.back().raw += EncodeRow(id.first, id.second, value);
      ++blocks.back().rows;
    }
    for (Block& block : blocks) block.Pack();
    Encode();
  }

  // The parts are the header (0), the row blocks and the end block. `edit` changes one of them
  // before its checksum is computed.
  void Encode(
      size_t edited = SIZE_MAX, absl::FunctionRef<void(std::string&)> edit = [](std::string&) {}) {
    const std::string configuration = meta.point.configuration.Encode();
    bytes = absl::StrCat("KNSLSNAP", Number(4, 1), Number(4, configuration.size()));
    for (const uint64_t field :
         {meta.point.last.index.value, meta.point.last.term.value,
          meta.point.configuration_index.value, meta.digest.hi, meta.digest.lo, uint64_t{0}}) {
      bytes += Number(8, field);
    }
    bytes += configuration;
    if (edited == 0) edit(bytes);
    const std::string header_crc = Number(4, Crc32c(bytes));
    bytes += header_crc;
    starts = {0};
    uint64_t total_rows = 0;
    uint64_t total_raw = 0;
    const auto add = [&](int type, const Block& block) {
      const std::string& stored = block.packed.empty() ? block.raw : block.packed;
      std::string part = absl::StrCat(
          Number(4, 0), Number(1, type), Number(3, block.packed.empty() ? 0 : 1),
          Number(4, stored.size()), Number(4, block.raw.size()), Number(8, block.rows), stored);
      if (edited == starts.size()) edit(part);
      Store(
          part, 0, 4,
          Crc32c(absl::string_view(part).substr(4), Crc32c(header_crc + Number(8, bytes.size()))));
      total_raw += GetFixed32(&part[12]);
      total_rows += GetFixed32(&part[16]);
      starts.push_back(bytes.size());
      bytes += part;
    };
    for (const Block& block : blocks) add(1, block);
    add(2, {Number(8, blocks.size()) + Number(8, total_rows) + Number(8, total_raw) +
            Number(8, Crc32c(bytes))});
    meta.bytes = bytes.size();
  }

  std::string Path() const { return Stem() + ".snap"; }
  std::string PartPath() const {
    return absl::StrCat(Stem(), "-", ToHex(meta.bytes), "-", meta.digest.ToHex(), ".part");
  }
  // The start of the part that contains this offset, or the end.
  uint64_t PartAt(uint64_t offset) const {
    return offset >= bytes.size() ? bytes.size()
                                  : *--std::upper_bound(starts.begin(), starts.end(), offset);
  }
  bool Is(const server::SnapshotMeta& other) const {
    return other.point == meta.point && other.digest == meta.digest && other.bytes == meta.bytes;
  }

  server::SnapshotMeta meta;
  SnapshotRows rows;
  std::vector<Block> blocks;
  std::string bytes;
  std::vector<uint64_t> starts;  // of the parts

 private:
  std::string Stem() const {
    return absl::StrCat("snapshots/", ToHex(meta.point.last.index.value), "-",
                        ToHex(meta.point.last.term.value));
  }
};

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_MODEL_H_
