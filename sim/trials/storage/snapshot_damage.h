// Damage to each field of a snapshot file, with and without valid checksums, and the error that it
// should cause. Nothing suspends.
#ifndef KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_DAMAGE_H_
#define KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_DAMAGE_H_

#include <string>
#include <vector>

#include "core/state/table_info.h"
#include "sim/trials/storage/snapshot_model.h"

namespace konsul::sim::storage {

inline constexpr uint64_t kMiB = 1 << 20;
inline constexpr int kLockDelays = 8;
inline constexpr int kStaged = 12;
inline constexpr char kGuard[] = "! restore this archive with a newer Konsul";

inline std::string WrapperKey(uint64_t number) { return "\xff" + ToHex(number); }

// A snapshot, and what its readers should make of it.
struct Specimen : SnapshotModel {
  explicit Specimen(env::Random& source)
      : SnapshotModel{source.Between(1, 9), DrawRows(source, source.Between(1, 6)), 150},
        random(source) {}

  size_t AnyBlock() { return random.Between(1, blocks.size()); }
  size_t End() const { return blocks.size() + 1; }
  void Refuse(size_t part, absl::string_view why) {
    reason = absl::StrCat("offset ", part < starts.size() ? starts[part] : bytes.size(), ": ", why);
  }
  // With valid checksums.
  void Set(size_t part, size_t at, size_t width, uint64_t value, absl::string_view why) {
    Encode(part, [&](std::string& edited) { Store(edited, at, width, value); });
    Refuse(part, why);
  }
  void SetBlockHeader(size_t at, size_t width, uint64_t value) {
    Set(AnyBlock(), at, width, value, "not the header of a block");
  }
  void Cut(size_t part, uint64_t keep, absl::string_view why) {
    bytes.resize(starts[part] + keep);
    Refuse(part, why);
  }
  // Replaces the blocks. Only readers of rows can tell.
  void Rows(std::vector<Block> with, absl::string_view why) {
    blocks = std::move(with);
    Encode();
    reason = std::string(why);
    only_rows = true;
  }
  void Row(const std::string& raw, absl::string_view why = "is no row") { Rows({{raw, 1}}, why); }
  void Packed(uint32_t raw_bytes, bool flip, absl::string_view why) {
    Block block{EncodeRow(1, "k", std::string(92, 'v')), 1};
    block.Pack();
    block.raw.resize(raw_bytes);
    if (flip) Flip(block.packed, 0);
    Rows({block}, why);
  }

  env::Random& random;
  std::string reason;  // empty if it is valid
  bool only_rows = false;
  Code code = Code::kDataLoss;
};

inline constexpr void (*kSnapshotDamage[])(Specimen&) = {
    [](Specimen&) {},
    [](Specimen& f) { f.Set(0, f.random.Below(8), 1, 0, "not a snapshot"); },
    [](Specimen& f) { f.Cut(0, 63, "not a snapshot"); },
    [](Specimen& f) { f.Cut(0, 64, "cut short within the header"); },
    [](Specimen& f) { f.Set(0, 12, 4, 64 * kMiB, "cut short within the header"); },
    [](Specimen& f) { f.Set(0, 12, 4, 64 * kMiB + 1, "overlong header"); },
    [](Specimen& f) {
      Flip(f.bytes, f.random.Between(16, f.starts[1] - 1));
      f.Refuse(0, "the header's checksum");
    },
    [](Specimen& f) {
      Flip(f.bytes, 8);
      f.Refuse(0, "the header's checksum");
    },
    [](Specimen& f) {
      f.Set(0, 8, 4, 2, "");
      f.reason = "format version 2";
      f.code = Code::kFailedPrecondition;
    },
    [](Specimen& f) {
      f.meta.point.configuration_index = Index();
      f.Set(0, 16, 8, 0, "the header names no place");
    },
    [](Specimen& f) {
      f.Set(0, 32, 8, f.meta.point.last.index.value + 1, "the header names no place");
    },
    [](Specimen& f) { f.Set(0, 64, 4, UINT32_MAX, ""); },
    [](Specimen& f) { f.SetBlockHeader(4, 1, 0); },
    [](Specimen& f) { f.SetBlockHeader(4, 1, 3); },
    [](Specimen& f) { f.SetBlockHeader(5, 1, 2); },
    [](Specimen& f) { f.SetBlockHeader(6, 1, 1); },
    [](Specimen& f) { f.SetBlockHeader(7, 1, 1); },
    [](Specimen& f) { f.SetBlockHeader(f.random.Between(20, 23), 1, 1); },
    [](Specimen& f) { f.SetBlockHeader(12, 4, 64 * kMiB + 1); },
    [](Specimen& f) { f.SetBlockHeader(12, 4, 7); },
    [](Specimen& f) {
      const size_t b = f.AnyBlock();
      Flip(f.bytes, f.starts[b] + 24);
      f.Refuse(b, "a block's checksum");
    },
    [](Specimen& f) { f.Cut(1, 0, "no end"); },
    [](Specimen& f) { f.Cut(f.End(), 23, "no end"); },
    [](Specimen& f) { f.Cut(f.AnyBlock(), 24, "a block is cut short"); },
    [](Specimen& f) { f.Cut(f.End(), 55, "a block is cut short"); },
    [](Specimen& f) { f.Set(f.End(), 24, 8, 99, "the end does not fit"); },
    [](Specimen& f) { f.Set(f.End(), 32, 8, 99, "the end does not fit"); },
    [](Specimen& f) { f.Set(f.End(), 40, 8, 1, "the end does not fit"); },
    [](Specimen& f) { f.Set(f.End(), 48, 4, 1, "the end does not fit"); },
    [](Specimen& f) {
      f.Encode(f.End(), [](std::string& end) {
        end += "x";
        end[8] = end[12] = 33;
      });
      f.Refuse(f.End(), "the end does not fit");
    },
    [](Specimen& f) {
      f.Refuse(f.End() + 1, "bytes behind the end");
      f.bytes += "x";
    },
    [](Specimen& f) { f.Row(EncodeRow(1, "k", "").substr(0, 6)); },
    [](Specimen& f) { f.Row(EncodeRow(1, "k", "v").substr(0, 8)); },
    [](Specimen& f) { f.Row(EncodeRow(1, "", "v")); },
    [](Specimen& f) { f.Row(EncodeRow(1, std::string(512, 'k'), "")); },
    [](Specimen& f) { f.Row(EncodeRow(1, "k", "v") + "x", "more than its rows"); },
    [](Specimen& f) { f.Rows({{EncodeRow(1, "k", ""), 2}}, "is no row"); },
    [](Specimen& f) {
      f.Rows({{EncodeRow(1, "k", "") + EncodeRow(1, "k", ""), 2}}, "out of order");
    },
    [](Specimen& f) {
      f.Rows({{EncodeRow(2, "a", ""), 1}, {EncodeRow(1, "b", ""), 1}}, "out of order");
    },
    [](Specimen& f) {
      f.Rows({{EncodeRow(1, "b", ""), 1}, {EncodeRow(1, "a", ""), 1}}, "out of order");
    },
    [](Specimen& f) { f.Row(EncodeRow(kStaged, WrapperKey(0), "x")); },
    [](Specimen& f) { f.Row(EncodeRow(kStaged, WrapperKey(0), "")); },
    [](Specimen& f) { f.Row(EncodeRow(kStaged, WrapperKey(0), EncodeRow(13, "k", "") + "x")); },
    [](Specimen& f) { f.Row(EncodeRow(kStaged, WrapperKey(0), EncodeRow(kStaged, "k", ""))); },
    [](Specimen& f) { f.Row(EncodeRow(state::kTableCount, "k", ""), "a newer Konsul"); },
    [](Specimen& f) {
      f.Row(EncodeRow(kStaged, WrapperKey(0), EncodeRow(200, "k", "")), "a newer Konsul");
    },
    [](Specimen& f) { f.Row(EncodeRow(kStaged, WrapperKey(0), EncodeRow(200, "k", "") + "x")); },
    [](Specimen& f) {
      f.Row(EncodeRow(1, "k", ""));
      f.Set(1, 12, 4, 64 * kMiB, "");
      f.reason = "another length";
    },
    [](Specimen& f) { f.Packed(101, false, "another length"); },
    [](Specimen& f) { f.Packed(99, false, "too small"); },
    [](Specimen& f) { f.Packed(100, true, "Unknown frame"); },
};

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_DAMAGE_H_
