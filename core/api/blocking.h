// Reads that wait until their answer changes: blocking queries
// (https://developer.hashicorp.com/consul/api-docs/features/blocking).
//
// All reads go through Freeze() or Read(). One that is asked with a BlockingQuery whose index has
// not been passed gives, in place of an answer, a continuation that the next change to what it has
// looked at wakes; whoever has it runs the same read again then. Nothing is lost in between: what a
// query depends on is watched before anything can change. A query never holds a fiber while it
// waits.
#ifndef KONSUL_CORE_API_BLOCKING_H_
#define KONSUL_CORE_API_BLOCKING_H_

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/long_reads.h"
#include "core/base/ids.h"
#include "core/env/env.h"
#include "core/fiber/continuation.h"
#include "core/server/consensus.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::api {

struct Node;
class BlockingQuery;

// How a read is to be answered.
struct ReadOptions {
  server::Consistency consistency = server::Consistency::kDefault;
  BlockingQuery* blocking = nullptr;  // the request that waits; null: none does
  // With kStale: how old the state may be at most; beyond, the leader is asked after all. 0: any
  // age.
  Duration stale_max{};
  bool part_of_wait = false;  // as in http::Request
};

// A server whose state is older than its last contact with the leader by more than this reports the
// state's age as that contact, because clients judge a stale response by it.
inline constexpr Duration kUnreportedLagMax = 1s;

// Where an answer stands (the X-Consul-* headers of a read).
struct ReadMeta {
  Index index;  // of the query: the last change that concerns it; at least 1
  server::Consistency consistency = server::Consistency::kDefault;
  bool known_leader = false;
  Duration last_contact{};
};

// Looks at one moment of the tables: names in the watch set what the answer depends on, and that
// before it reads it; keeps what it finds, and returns the index of the query. Reading suspends
// when there is much to read (long_reads.h).
using Query = absl::FunctionRef<absl::StatusOr<Index>(const state::ReadTxn&, state::WatchSet&)>;

// What all blocking queries of a server share. Owned by the composition root.
class Blocking {
 public:
  static constexpr Duration kDefaultWait = 5min;
  static constexpr Duration kLongestWait = 10min;

  Blocking(const env::Env& env, state::WatchIndex& watches)
      : env_(env),
        random_(env.random.Fork("blocking-queries")),
        watches_(watches),
        waiting_(own_waiting_) {}
  // For a namespace; its queries are counted by `root`, which outlives it.
  Blocking(const env::Env& env, state::WatchIndex& watches, Blocking& root)
      : env_(env),
        random_(env.random.Fork("blocking-queries")),
        watches_(watches),
        waiting_(root.waiting_) {}
  Blocking(const Blocking&) = delete;
  Blocking& operator=(const Blocking&) = delete;

  state::WatchIndex& watches() const { return watches_; }

  // Queries that wait at this moment.
  size_t waiting() const { return waiting_; }

 private:
  friend class BlockingQuery;
  env::Env env_;
  env::Random random_;
  state::WatchIndex& watches_;
  size_t own_waiting_ = 0;
  size_t& waiting_;
};

// One request that waits, over all its evaluations. Used by one fiber at a time.
class BlockingQuery {
 public:
  // Waits for an index beyond `index`, which is at least 1, for `wait` (0 or less: the default; cut
  // at the longest), and a little longer by chance, so that clients that came together do not come
  // back together.
  BlockingQuery(Blocking& blocking, uint64_t index, Duration wait);
  ~BlockingQuery() { Begin(); }
  BlockingQuery(const BlockingQuery&) = delete;
  BlockingQuery& operator=(const BlockingQuery&) = delete;

  // When it is answered with what there is.
  Instant deadline() const { return deadline_; }
  // The next evaluation answers, whatever it finds.
  void AnswerNow() { answer_now_ = true; }
  // A result with a lower index is returned too: the servers' data has gone back in time.
  void ReportLowerIndex() { reports_lower_ = true; }
  // After Read: null when that was the answer. Otherwise what wakes when the read is worth another
  // try; the deadline has to be kept by the caller.
  std::unique_ptr<fiber::Continuation> TakeContinuation() { return std::move(continuation_); }

 private:
  friend absl::StatusOr<std::unique_ptr<FrozenTables>> Freeze(Node& node,
                                                              const ReadOptions& options,
                                                              ReadMeta& meta, Query query);

  // Nothing is watched any more.
  void Begin();
  bool Waits(Index found) const;
  // In the turn whose tables the query sees, or a change could be missed. Once it watches, nothing
  // may have come into the set.
  void Watch(const state::WatchSet& set);

  Blocking& blocking_;
  const uint64_t index_;
  Instant deadline_;
  const uint64_t replaced_;  // of the watch index, when the query was asked
  bool answer_now_ = false;
  bool reports_lower_ = false;
  bool waits_ = false;  // counted in blocking_.waiting_
  size_t watched_ = 0;  // items of the set
  std::vector<state::WatchIndex::Watch> watches_;
  std::unique_ptr<fiber::Continuation> continuation_;
};

// Suspends until this server's tables may answer, then runs `query`, and fills `meta`; an index of
// 0 becomes 1. Returns the tables that the query has seen, for whoever has more to read of them.
//
// Aborted when options.blocking has to wait: what `query` has kept is no answer. ResourceExhausted
// when it reads much and too many others do.
absl::StatusOr<std::unique_ptr<FrozenTables>> Freeze(Node& node, const ReadOptions& options,
                                                     ReadMeta& meta, Query query);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_BLOCKING_H_
