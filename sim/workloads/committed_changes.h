// What each committed command changes in keys and in instances of services (StreamData::rows),
// found out by applying it: the truth that streamers are compared with. A state machine of its own,
// on tables of its own, whose rows are compared before and after every command; nothing of the
// servers' own histories is used.
#ifndef KONSUL_SIM_WORKLOADS_COMMITTED_CHANGES_H_
#define KONSUL_SIM_WORKLOADS_COMMITTED_CHANGES_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/features/table_machine.h"
#include "core/raft/types.h"
#include "sim/checkers/stream_completeness.h"
#include "storage/lmdb/store.h"

namespace konsul::workloads {

class CommittedChanges {
 public:
  // `path`: a directory that does not exist yet, best on a memory file system.
  // `ranges`: servers delete even small trees as ranges. This machine never does.
  CommittedChanges(const std::string& path, checkers::StreamCompleteness& oracle, bool ranges);

  // Entries as servers commit them: each may come from several servers, and in order from each.
  void OnCommit(const std::vector<raft::Entry>& entries);

 private:
  using Rows = std::map<std::string, std::string>;
  Rows Read();
  void NoteTrees(uint64_t index, absl::string_view command);

  std::unique_ptr<lmdb::Store> store_;
  std::unique_ptr<features::TableMachine> machine_;
  checkers::StreamCompleteness& oracle_;
  const bool ranges_;
  Rows rows_;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_COMMITTED_CHANGES_H_
