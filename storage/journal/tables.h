// A table store in the journal's rows. A writer sees all changes at once, and cannot roll back.
// Readers see them once they are durable, so that a power loss takes back nothing that was read.
// While the disk is full they see them early, so that health checks still have an effect.
//
// The journal and the watches outlive it. Only Run and AwaitVisible suspend.
#ifndef KONSUL_STORAGE_JOURNAL_TABLES_H_
#define KONSUL_STORAGE_JOURNAL_TABLES_H_

#include <array>
#include <deque>

#include "core/state/table_store.h"
#include "core/state/watch_index.h"
#include "storage/journal/journal.h"

namespace konsul::journal {

class Tables final : public state::TableStore {
 public:
  Tables(Journal& journal, state::WatchIndex& watches);

  // Publishes changes until it is cancelled.
  void Run();
  // Until readers see all changes so far. DeadlineExceeded or Cancelled.
  absl::Status AwaitVisible(Instant deadline);

  std::unique_ptr<state::ReadTxn> Read() override;
  std::unique_ptr<state::ReadTxn> Freeze() override { return Read(); }
  uint64_t CountRows(state::Table table) override;
  // Of the keys and values that readers see.
  uint64_t CountBytes(state::Table table) { return bytes_[table]; }
  std::unique_ptr<state::WriteTxn> Write() override;
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override {
    return absl::UnimplementedError("an edge node has no snapshots");
  }

  // Called for each change, as it is made. A null value is a deletion.
  std::function<void(state::Table, absl::string_view key, const Value&)> on_change = [](auto&&...) {
  };

 private:
  class Reader;
  class Writer;
  using Rows = std::map<std::string, Value, std::less<>>;
  using Visible = std::map<state::Table, std::shared_ptr<Rows>>;  // copied on write
  struct Change {
    uint64_t position;
    state::Table table;
    std::string key;
    Value value;
  };

  void Show(const Change& change);
  void Publish();

  Journal& journal_;
  state::WatchIndex& watches_;
  Visible visible_;
  std::map<state::Table, uint64_t> bytes_;
  std::deque<Change> hidden_;
};

}  // namespace konsul::journal

#endif  // KONSUL_STORAGE_JOURNAL_TABLES_H_
