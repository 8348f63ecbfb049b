// Ends sessions that nobody renews, and lock delays.
//
// Every server follows renewals as it applies them, by its own clock; the leader alone proposes
// what is due (Expire), and the order of the log decides against a renewal that came before.
// So a session never ends earlier than its TTL after its last acknowledged renewal: applying comes
// after the client has asked, the clock stands while clients could not be heard
// (renewal_clock.h), and what a clock may run too fast (raft::Options::clock_drift_max_ppm) is
// added. And a new leader goes on where it was as a follower, so that elections do not prolong what
// is due.
//
// After a restart, or when a snapshot took the place of the tables, everything begins anew on this
// server: that is later, never earlier.
#ifndef KONSUL_CORE_SESSION_EXPIRER_H_
#define KONSUL_CORE_SESSION_EXPIRER_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/base/ids.h"
#include "core/base/log.h"
#include "core/env/clock.h"
#include "core/fiber/scheduler.h"
#include "core/server/consensus.h"
#include "core/session/expiry_queue.h"
#include "core/session/renewal_clock.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::session {

// Owned by the composition root, with one fiber in Run. Costs nothing while nothing can expire.
class Expirer {
 public:
  struct LeaderState {
    bool is_leader = false;
    bool leader_known = false;
    Index applied = {}, commit = {};
  };

  // All outlive it, and nobody else follows the tables of renewals and lock delays. `leader_state`
  // does not suspend.
  struct World {
    const env::Clock& clock;
    fiber::Scheduler& scheduler;
    Logger& logger;
  };
  Expirer(const World& world, server::Consensus& consensus, state::TableStore& store,
          state::WatchIndex& watches, std::function<LeaderState()> leader_state,
          uint32_t drift_max_ppm);

  // Until the calling fiber is cancelled.
  void Run();

 private:
  // Rows that were written at the same time, by clock_.
  struct Changes {
    state::Table table;
    std::vector<std::string> keys;
    Duration at;
  };

  // Anew, from the tables.
  void Load();
  void Note(state::Table table, std::vector<std::string> keys);
  // Takes in what has changed; suspends now and then when that is much.
  absl::Status TakeChanges();
  void Renewed(absl::string_view id, Duration at);
  void Delayed(absl::string_view key, Duration at);
  // When something of that length which began then is over for certain.
  Duration After(Duration at, Duration length) const;
  // Suspends until something has changed or may be due, and the clock has to be told of the time.
  absl::Status Sleep();
  void ProposeExpired();
  // Whether one write has kept all others waiting, and so renewals. To be called at each tick.
  bool IsBlockedByWrite(const LeaderState& state);

  const World world_;
  server::Consensus& consensus_;
  state::TableStore& store_;
  const std::function<LeaderState()> leader_state_;
  const uint32_t drift_max_ppm_;
  RenewalClock clock_;
  Index applied_;
  Instant unblocked_;  // when `applied_` last advanced, or had nothing to wait for
  ExpiryQueue sessions_;
  ExpiryQueue lock_delays_;
  std::deque<Changes> changes_;  // that are not looked at yet
  fiber::WaitList changed_;
  std::vector<state::WatchIndex::Following> following_;
};

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_EXPIRER_H_
