#include "core/snapshot/restore.h"

#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/acl/credentials.h"
#include "core/api/execute.h"
#include "core/base/status.h"
#include "core/kv/history/records.h"
#include "core/mesh/config/tenancy.h"
#include "core/snapshot/cluster_tokens.h"
#include "core/snapshot/row_bytes.h"
#include "core/snapshot/staging.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/outcome.h"
#include "core/state/table_info.h"

namespace konsul::snapshot {
namespace {

// Of one step, which may be repeated without harm.
constexpr int kAttempts = 10;
// Of a whole restore: each of the three steps of a rotation can outdate one.
constexpr int kRounds = 4;
// The cluster that a snapshot is of went on after it was taken, and its clients have seen that.
// More than it can have written in the meantime: 12,000 a second for a day.
constexpr uint64_t kSeenLater = uint64_t{1} << 30;

// The steps of one restore.
class Restorer {
 public:
  explicit Restorer(api::Node& node) : node_(node), id_(node.ids.NewUuid()) {}

  absl::Status Run(server::SnapshotFile& file) {
    KONSUL_RETURN_IF_ERROR(Do(Step::kBegin, 0, ""));
    if (node_.cluster.Stats().level >= acl::Credentials::kLevel) {
      KONSUL_ASSIGN_OR_RETURN(const auto credentials, acl::CredentialsOf(*node_.store.Read()));
      expiry_epoch_ = credentials.epoch + 1;
    }
    KONSUL_ASSIGN_OR_RETURN(const auto rows, WithClusterTokens(node_, file.Rows()));
    std::string piece;
    uint64_t pieces = 0;
    uint64_t offset = 0;  // between the log of the snapshot and what its clients saw
    state::Row row;
    while (true) {
      KONSUL_ASSIGN_OR_RETURN(const bool more, rows->Next(row));
      if (!piece.empty() && (!more || piece.size() >= node_.options.restore_piece_bytes)) {
        // Sending suspends; what the row points to stays until the next one is asked for.
        KONSUL_RETURN_IF_ERROR(Do(Step::kPiece, pieces++, piece));
        piece.clear();
      }
      if (!more) break;
      if (row.table == state::Table::kMeta && row.key == state::kMetaIndexOffset) {
        offset = state::DecodeU64(row.value).value_or(0);
      }
      // Older servers would drop the fields and tables that they do not know.
      const bool is_level = row.table == state::Table::kMeta && row.key == state::kMetaLevel;
      uint64_t level = is_level ? state::DecodeU64(row.value).value_or(0) : LevelOf(row.table);
      if (row.table == mesh::Entry::kTable) {  // an archive of Consul has no level
        const auto entry = record::Decode<mesh::Entry>(row.value);
        if (entry.ok()) level = std::max(level, mesh::LevelOf(*entry));
      }
      if (level > 0) KONSUL_RETURN_IF_ERROR(api::RequireLevel(node_, level));
      if (!state::InfoOf(row.table).restored) continue;
      AppendRow(static_cast<uint8_t>(row.table), row.key, row.value, piece);
    }
    return Do(Step::kCommit, pieces, "", Seen(file.meta().point, offset));
  }

  void GiveUp() { Do(Step::kAbort, 0, "").IgnoreError(); }

 private:
  // Restore::seen. A cluster whose servers all went back to older disks has forgotten some of its
  // own history, so that is another one, too.
  uint64_t Seen(const raft::SnapshotPoint& point, uint64_t offset) const {
    const uint64_t last = point.last.index.value + offset;
    const bool ours = point.configuration.cluster == node_.cluster.Stats().cluster;
    if (!ours) return last + kSeenLater;
    return last > reached_.value ? last : 0;
  }

  absl::Status Do(Step step, uint64_t number, absl::string_view rows, uint64_t seen = 0) {
    const std::string command =
        state::EncodeCommand(Restore{id_, step, number, rows, seen, expiry_epoch_});
    absl::StatusOr<std::string> done;
    for (int attempt = 0; attempt < kAttempts; ++attempt) {
      done = node_.consensus.Execute(command, node_.WriteDeadline());
      const bool again = absl::IsUnavailable(done.status()) || absl::IsAborted(done.status()) ||
                         absl::IsDeadlineExceeded(done.status()) ||
                         absl::IsResourceExhausted(done.status());
      if (!again) break;
      // Until there is a leader that gets something done.
      const auto barrier =
          node_.consensus.ReadBarrier(server::Consistency::kConsistent, node_.ReadDeadline());
      if (absl::IsCancelled(barrier.status())) return barrier.status();
    }
    KONSUL_RETURN_IF_ERROR(done.status());
    KONSUL_ASSIGN_OR_RETURN(const auto outcome, record::Decode<state::Outcome>(*done));
    reached_ = outcome.index;
    return outcome.error.empty() ? absl::OkStatus() : absl::FailedPreconditionError(outcome.error);
  }

  api::Node& node_;
  const std::string id_;
  Index reached_;  // by the last step
  uint64_t expiry_epoch_ = 0;
};

}  // namespace

absl::Status RestoreFile(api::Node& node, server::SnapshotFile& file) {
  for (int round = 1;; ++round) {
    Restorer restorer(node);
    const absl::Status status = restorer.Run(file);
    if (!status.ok() && !absl::IsCancelled(status)) restorer.GiveUp();
    if (status.message() != kRotatedMeanwhile || round == kRounds) return status;
  }
}

absl::StatusOr<Preview> PreviewFile(api::Node& node, server::SnapshotFile& file,
                                    size_t changes_max) {
  KONSUL_ASSIGN_OR_RETURN(const auto rows, WithClusterTokens(node, file.Rows()));
  api::ReadMeta meta;
  // Stays as it is while the file is read, which suspends.
  KONSUL_ASSIGN_OR_RETURN(const auto present,
                          api::Freeze(node, {}, meta, [](auto&, auto&) { return Index(); }));
  KONSUL_RETURN_IF_ERROR(present->BecomeLong());
  Preview preview;
  // Nothing is written, so neither the index nor the number of tombstones matters.
  Restoration restoration(*present, Index(1), 0, 1);
  restoration.OnEachChange([&](Change change, state::Table table, absl::string_view key) {
    if (preview.first.size() < changes_max) {
      preview.first.push_back({change, table, std::string(key)});
    }
  });
  const auto ignore = [](state::Table, absl::string_view, absl::string_view) {
    return absl::OkStatus();
  };
  const absl::Status compared = restoration.Run(*rows, ignore, [] { return absl::OkStatus(); });
  KONSUL_RETURN_IF_ERROR(present->status());
  KONSUL_RETURN_IF_ERROR(compared);
  preview.summary = restoration.summary();
  return preview;
}

}  // namespace konsul::snapshot
