// Clients that hold locks with sessions, and clients that do transactions. What they are told goes
// to the oracles.
#ifndef KONSUL_SIM_WORKLOADS_LOCK_CLIENTS_H_
#define KONSUL_SIM_WORKLOADS_LOCK_CLIENTS_H_

#include <cstdint>
#include <string>

#include "core/env/backoff.h"
#include "core/env/env.h"
#include "sim/checkers/leases.h"
#include "sim/checkers/lock_exclusion.h"
#include "sim/checkers/session_expiry.h"
#include "sim/checkers/txn_atomicity.h"
#include "sim/workloads/context.h"

namespace konsul::workloads {

// Outlives their process.
struct LockClients {
  explicit LockClients(Context& context_) : context(context_) {}

  Context& context;
  checkers::Leases leases;
  checkers::LockExclusion exclusion{leases, context.findings};
  checkers::SessionExpiry expiry{leases, context.findings};
  checkers::TxnAtomicity atomicity{context.findings};
  uint32_t first_client = 0;  // their numbers in the history
  std::string prefix;         // of all keys
  Duration ttl{};             // chaos::Workload
  Duration hold{};
  uint32_t locks = 3;          // how many there are
  uint64_t sessions = 0;       // that were created
  uint64_t abandoned = 0;      // whose clients just stopped
  uint64_t late_renewals = 0;  // on purpose
  uint64_t fenced_writes = 0;
  uint64_t fenced_off = 0;  // that found the lock lost
  uint64_t txns = 0;        // that were done
};

// How long a client pauses that gets no answers: twice as long each time. A cluster whose network
// and disks are drawn slow would otherwise never be done with what nobody waits for any more.
inline constexpr env::Backoff kClientBackoff(20ms, 4s);

// Creates a session, gets one of few locks that all compete for, writes under it with its token as
// long as it holds, renews the session meanwhile, and in the end releases the lock, ends the
// session, or just stops, as a client that has crashed. Some renew at the last moment, when the
// servers are about to let the session go. The session of a client that goes from one server to the
// next is the same. On the calling fiber until Context::stop or cancellation.
void RunLocker(const env::Env& env, uint32_t number, LockClients& shared);

// Takes a lock of its own and destroys the session at once, again and again, so that the lock is
// nearly always in a lock delay. It must never get the lock during one.
void RunRetaker(const env::Env& env, uint32_t number, LockClients& shared);

// Writes and reads sets of keys in transactions, likewise. A set is written as a whole, all keys
// with the same value: as it comes, or only if nobody has changed it since it was read (check-index
// on every key). It is read as a whole in a transaction, or a single key of it without one. To the
// history a set is one register, named after its first key.
void RunTxnClient(const env::Env& env, uint32_t number, LockClients& shared);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_LOCK_CLIENTS_H_
