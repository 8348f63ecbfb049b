// The state machine's own records in table kMeta, fixed-width and big-endian. Bytes:
// docs/internals/formats/kv.md.
#ifndef KONSUL_CORE_STATE_META_H_
#define KONSUL_CORE_STATE_META_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/state/table_store.h"

namespace konsul::state {

inline constexpr absl::string_view kMetaApplied = "applied";  // u64: index
// u64: what clients see as an index is this much more than its place in the log (table_machine.h).
inline constexpr absl::string_view kMetaIndexOffset = "index.offset";
inline constexpr absl::string_view kMetaDigest = "digest";            // u64 hi, u64 lo
inline constexpr absl::string_view kMetaKvDropped = "kv.dropped";     // u64: index, tombstones.h
inline constexpr absl::string_view kMetaStaged = "staged";            // staging.h
inline constexpr absl::string_view kMetaRestored = "restored";        // id of the last restore
inline constexpr absl::string_view kMetaEventCount = "events.count";  // u64: all events there were
inline constexpr absl::string_view kMetaHistoryCount =
    "history.count";  // u64: likewise of kHistory

std::string EncodeU64(uint64_t value);
std::optional<uint64_t> DecodeU64(absl::string_view bytes);
std::string EncodeHash(const Hash128& hash);
std::optional<Hash128> DecodeHash(absl::string_view bytes);

// A number in kMeta; 0 when it is missing, DataLoss when it is damaged.
absl::StatusOr<uint64_t> ReadMetaU64(const ReadTxn& txn, absl::string_view key);
// The index of the last change of a table, or of its last removal of a row; at least 1, at which no
// command can be: that is the first leader's own entry. So 1 says "never", and clients can wait on
// it.
absl::StatusOr<Index> LastChange(const ReadTxn& txn, Table table);
absl::StatusOr<Index> LastRemoval(const ReadTxn& txn, Table table);
inline constexpr Index kNeverChanged(1);
// The digest in kMeta, or that of an empty state.
absl::StatusOr<Hash128> ReadMetaDigest(const ReadTxn& txn);

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_META_H_
