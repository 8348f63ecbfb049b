#include "core/session/expirer.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/kv/reader.h"
#include "core/session/reader.h"
#include "core/state/command.h"
#include "core/state/meta.h"

namespace konsul::session {
namespace {

using state::Table;

// In one command; the rest follows with the next.
constexpr size_t kAtOnce = 512;
constexpr Duration kProposalTimeout = 5s, kBlockingWrite = 500ms;
constexpr Table kFollowed[] = {Table::kRenewals, Table::kLockDelays};
// Clients written for Consul turn the lock delay off with this value, since 0 may mean the default.
constexpr Duration kNominalLockDelay = 1ms;

// Consul expires a session after twice its TTL. A lock delay hides that difference from the holder.
// Patroni has none, and requests half of the time for which its primary may go on accepting writes.
Duration Lifetime(const Session& session) {
  const bool unprotected = session.lock_delay > 0s && session.lock_delay <= kNominalLockDelay;
  return unprotected ? 2 * session.ttl : session.ttl;
}

}  // namespace

Expirer::Expirer(const World& world, server::Consensus& consensus, state::TableStore& store,
                 state::WatchIndex& watches, std::function<LeaderState()> leader_state,
                 uint32_t drift_max_ppm)
    : world_(world),
      consensus_(consensus),
      store_(store),
      leader_state_(std::move(leader_state)),
      drift_max_ppm_(drift_max_ppm),
      changed_(world.scheduler) {
  for (const Table table : kFollowed) {
    const auto changed = [this, table](std::vector<std::string> keys) {
      Note(table, std::move(keys));
    };
    following_.push_back(watches.Follow(table, changed, [this] { Load(); }));
  }
  Load();
}

void Expirer::Load() {
  sessions_.Clear();
  lock_delays_.Clear();
  changes_.clear();
  const auto txn = store_.Read();
  for (const Table table : kFollowed) {
    std::vector<std::string> keys;
    txn->Scan(table, "", [&](absl::string_view key, absl::string_view) {
      keys.emplace_back(key);
      return true;
    });
    if (!keys.empty()) Note(table, std::move(keys));
  }
}

void Expirer::Note(Table table, std::vector<std::string> keys) {
  clock_.Advance(world_.clock.Now());
  changes_.push_back({table, std::move(keys), clock_.elapsed()});
  changed_.WakeAll();
}

absl::Status Expirer::TakeChanges() {
  size_t taken = 0;
  while (!changes_.empty()) {
    const Changes changes = std::move(changes_.front());
    changes_.pop_front();
    for (const std::string& key : changes.keys) {
      changes.table == Table::kRenewals ? Renewed(key, changes.at) : Delayed(key, changes.at);
      if (++taken % kAtOnce == 0) KONSUL_RETURN_IF_ERROR(world_.scheduler.Yield());
    }
  }
  return absl::OkStatus();
}

Duration Expirer::After(Duration at, Duration length) const {
  return at + length + length / 1'000'000 * drift_max_ppm_;
}

void Expirer::Renewed(absl::string_view id, Duration at) {
  const auto txn = store_.Read();
  const auto bytes = txn->Get(Table::kRenewals, id);
  const auto since = bytes ? state::DecodeU64(*bytes) : std::nullopt;
  const auto session = Find(*txn, id);
  if (!since || !session.ok() || !*session) {
    sessions_.Remove(id);
    return;
  }
  sessions_.Add(id, *since, After(at, Lifetime(**session)));
}

void Expirer::Delayed(absl::string_view key, Duration at) {
  const auto txn = store_.Read();
  const auto delay = kv::FindLockDelay(*txn, key);
  if (!delay.ok() || !*delay) {
    lock_delays_.Remove(key);
    return;
  }
  const Duration length(static_cast<int64_t>((*delay)->nanoseconds));
  lock_delays_.Add(key, (*delay)->since, After(at, length));
}

bool Expirer::IsBlockedByWrite(const LeaderState& state) {
  const Instant now = world_.clock.Now();
  if (state.applied != applied_ || state.applied >= state.commit) unblocked_ = now;
  applied_ = state.applied;
  return now - unblocked_ > kBlockingWrite;
}

void Expirer::Run() {
  while (TakeChanges().ok() && Sleep().ok()) {
    const LeaderState leader_state = leader_state_();
    const bool is_blocked = IsBlockedByWrite(leader_state);
    clock_.Tick(world_.clock.Now(), leader_state.leader_known && !is_blocked);
    if (mutation::On(Mutation::kTtlBeginsAtElection) && !leader_state.is_leader) Load();
    // What was renewed meanwhile is not due.
    if (leader_state.is_leader && TakeChanges().ok()) ProposeExpired();
  }
}

absl::Status Expirer::Sleep() {
  if (sessions_.empty() && lock_delays_.empty()) {
    clock_.Pause();
    return changed_.Wait();
  }
  clock_.Advance(world_.clock.Now());
  // What is due already could not be ended, and is tried again in a while.
  Duration rest = RenewalClock::kTick;
  for (const ExpiryQueue* due : {&sessions_, &lock_delays_}) {
    if (due->empty()) continue;
    const Duration left = due->first() - clock_.elapsed();
    if (left > Duration::zero()) rest = std::min(rest, left);
  }
  const absl::Status status = changed_.Wait(world_.clock.Now() + rest);
  return absl::IsDeadlineExceeded(status) ? absl::OkStatus() : status;
}

void Expirer::ProposeExpired() {
  const std::vector<ExpiryQueue::Item> sessions = sessions_.Expired(clock_.elapsed(), kAtOnce);
  const std::vector<ExpiryQueue::Item> delays = lock_delays_.Expired(clock_.elapsed(), kAtOnce);
  if (sessions.empty() && delays.empty()) return;
  KONSUL_CHECK(sessions.size() <= kAtOnce && delays.size() <= kAtOnce);
  // Otherwise a session that was renewed would be proposed.
  KONSUL_CHECK(changes_.empty());
  Expire expire;
  for (const ExpiryQueue::Item& each : sessions) expire.sessions.push_back({each.name, each.since});
  for (const ExpiryQueue::Item& each : delays)
    expire.lock_delays.push_back({each.name, each.since});
  // What has ended is taken out as it is applied; what has not is proposed again.
  const auto result =
      consensus_.Execute(state::EncodeCommand(expire), world_.clock.Now() + kProposalTimeout);
  if (!result.ok() && !absl::IsCancelled(result.status())) {
    world_.logger.Warn("sessions", result.status().message());
  }
}

}  // namespace konsul::session
