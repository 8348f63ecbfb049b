// Reading and writing the table of config entries. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_MESH_CONFIG_STORE_H_
#define KONSUL_CORE_MESH_CONFIG_STORE_H_

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/base/ids.h"
#include "core/mesh/config/entry.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {

// The entries in `txn`, which outlives this. Suspends as `txn` does.
class StoredEntries final : public Entries {
 public:
  // Adds the whole table to `watches` at once, because a query must name what it watches before it
  // first suspends. index() keeps unrelated changes from ending the wait.
  explicit StoredEntries(const state::ReadTxn& txn, state::WatchSet* watches = nullptr);

  absl::StatusOr<const boost::json::object*> Find(absl::string_view kind,
                                                  absl::string_view name) override;
  // Affects index() and reads() as Find does, but does not parse the entry.
  absl::Status Touch(absl::string_view kind, absl::string_view name);
  // What `visit` gets is valid until it returns. It may call Find and ForEach.
  absl::Status ForEach(absl::string_view kind,
                       absl::FunctionRef<absl::Status(const boost::json::object&)> visit) override;
  absl::Status Work(size_t bytes) override;
  void Trim() override;

  // For a blocking query: the last change to anything that was read so far, at least 1.
  Index index() const { return Index(index_); }
  // The keys that were looked up, and the key prefixes of the kinds that were listed.
  const std::set<std::string>& reads() const { return reads_; }

 private:
  absl::Status NoteRemovals();
  absl::StatusOr<std::optional<Entry>> ReadRow(const std::string& key);

  const state::ReadTxn& txn_;
  std::map<std::string, std::optional<boost::json::object>> found_;
  std::set<std::string> reads_;
  uint64_t index_ = 1;
};

struct Change {
  Entry entry;          // from ParseEntry; for a removal, only the kind and the name
  bool remove = false;  // removing a missing entry succeeds
  // The ModifyIndex that the entry must have; 0: it must not exist.
  std::optional<uint64_t> cas = std::nullopt;
};

// Reads the latest entries, lets `edit` choose a change (nothing: there is none to make), checks it
// against the other entries with CheckChains, and commits it if nothing that was read has changed
// meanwhile. Otherwise it starts again, so `edit` may run several times. Checks no ACLs. Suspends.
//
// False if Change::cas does not match. Errors: those of `edit` and CheckChains, FailedPrecondition
// below the feature level or in a replica, and those of server::Consensus.
absl::StatusOr<bool> EditEntries(
    api::Node& node, absl::FunctionRef<absl::StatusOr<std::optional<Change>>(Entries&)> edit);
// The same for a change that does not depend on the stored entries.
absl::StatusOr<bool> WriteEntry(api::Node& node, const Change& change);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_STORE_H_
