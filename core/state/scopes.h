// Routes the state machine's changes to the watches and change streams of each namespace other than
// the default (scope.h), in the keys that the namespace sees.
//
// Owned by the composition root; outlives the state machine. Only End suspends.
#ifndef KONSUL_CORE_STATE_SCOPES_H_
#define KONSUL_CORE_STATE_SCOPES_H_

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/base/ids.h"
#include "core/fiber/scheduler.h"
#include "core/state/change_log.h"
#include "core/state/pace.h"
#include "core/state/table.h"
#include "core/state/watch_index.h"

namespace konsul::state {

class Scopes {
 public:
  static constexpr ChangeLog::Options kHistory = {.bytes_max = 4 << 20, .changes_max = 25'000};

  struct Listeners {
    explicit Listeners(fiber::Scheduler& scheduler)
        : watches(scheduler), changes(scheduler, kHistory) {}

    WatchIndex watches;
    ChangeLog changes;
    bool in_command = false, in_transaction = false;
  };

  explicit Scopes(fiber::Scheduler& scheduler) : scheduler_(scheduler) {}

  // Between transactions only. The listeners are told of all later changes.
  std::shared_ptr<Listeners> Open(uint64_t scope);
  // Wakes all watches and ends all streams of the scope.
  void Close(uint64_t scope);
  // At shutdown, when the followers of its watches may be gone: only stops routing to the scope.
  void Drop(uint64_t scope);

  // For the state machine, as in ChangeLog and WatchIndex, and with the stored tables and keys.
  void Begin(Index index) { command_ = index; }
  void Note(Table table, absl::string_view key, std::optional<absl::string_view> row);
  void NotePrefix(Table table, absl::string_view prefix);
  void Mention(Table table, absl::string_view key);
  void End(Pace& pace);
  void Publish(Index applied);
  void Discard();
  void Restart(Index applied);

 private:
  // Null if nobody listens to the scope.
  Listeners* Changing(uint64_t scope);
  void Enlist(const std::shared_ptr<Listeners>& listeners);

  fiber::Scheduler& scheduler_;
  std::map<uint64_t, std::shared_ptr<Listeners>> open_;
  std::vector<std::shared_ptr<Listeners>> in_command_, in_transaction_;
  Index command_, applied_;
};

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_SCOPES_H_
