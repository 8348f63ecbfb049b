// Putting a snapshot in the place of the state of the whole cluster, and telling what that would
// change. What is promised across a restore: docs/reference/api/snapshot.md, restoration.h.
#ifndef KONSUL_CORE_SNAPSHOT_RESTORE_H_
#define KONSUL_CORE_SNAPSHOT_RESTORE_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/node.h"
#include "core/server/snapshot_store.h"
#include "core/snapshot/restoration.h"

namespace konsul::snapshot {

// In one step. Suspends until that is done. FailedPrecondition when the rows contradict themselves,
// or another restore began; then, and after any other error but DeadlineExceeded, nothing has
// changed.
absl::Status RestoreFile(api::Node& node, server::SnapshotFile& file);

// What RestoreFile would change.
struct Preview {
  struct Row {
    Change change;
    state::Table table;
    std::string key;
  };
  Restoration::Summary summary;
  std::vector<Row> first;  // as many as were asked for
};
// Against the state as a read of the default consistency would find it. InvalidArgument when the
// rows contradict themselves, ResourceExhausted when too many of such reads are under way.
absl::StatusOr<Preview> PreviewFile(api::Node& node, server::SnapshotFile& file,
                                    size_t changes_max);

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_RESTORE_H_
