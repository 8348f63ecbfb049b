// The state.bin of an archive that Consul saved, as rows of Konsul's tables. Format:
// docs/internals/formats/archive.md.
#ifndef KONSUL_CORE_SNAPSHOT_CONSUL_STATE_H_
#define KONSUL_CORE_SNAPSHOT_CONSUL_STATE_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/archive/meta.h"
#include "core/fiber/scheduler.h"
#include "core/server/snapshot_store.h"
#include "core/snapshot/consul_records.h"
#include "core/snapshot/message_pack.h"

namespace konsul::snapshot {

// Push all bytes, Finish, then read Rows once. The rows are sorted in memory. For one fiber of
// `scheduler`; pushing and reading yield. Errors are InvalidArgument and name the record, or
// Cancelled.
class ConsulState final : public server::SnapshotFile {
 public:
  static constexpr size_t kBytesMax = size_t{2} << 30;  // of all rows in memory

  explicit ConsulState(fiber::Scheduler& scheduler, size_t bytes_max = kBytesMax)
      : scheduler_(scheduler), bytes_max_(bytes_max) {}

  absl::Status Push(absl::string_view bytes);
  absl::Status Finish(const archive::Meta& meta);

  // The records that were not imported: "ACLToken (2), Intention (1)".
  std::string Skipped() const;

  const server::SnapshotMeta& meta() const override { return meta_; }
  absl::StatusOr<std::string> ReadAt(uint64_t, uint64_t) override {
    return absl::UnimplementedError("an imported snapshot has only rows");
  }
  std::unique_ptr<state::RowSource> Rows() override;

 private:
  class Source;
  using Sorted = std::map<std::pair<state::Table, std::string>, std::string>;

  absl::Status ReadRecord(const ConsulType& type, absl::string_view& bytes);
  // Stores the rows of one record in that namespace.
  absl::Status Store(ImportedRows rows, const std::string& name_space);
  // Copies the checks of each node into the namespaces that use it.
  absl::Status AttachNodes();
  void Put(state::Table table, std::string key, std::string value);

  fiber::Scheduler& scheduler_;
  const size_t bytes_max_;
  MessagePackReader reader_;
  std::optional<ConsulType> type_ = ConsulType{"header"};  // nothing between records
  uint64_t records_ = 0;
  Sorted rows_;
  std::set<std::pair<uint64_t, std::string>> attached_;  // scopes and node keys
  size_t bytes_ = 0;
  std::map<std::string, uint64_t> skipped_;
  server::SnapshotMeta meta_;
};

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_CONSUL_STATE_H_
