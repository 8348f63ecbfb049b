#include "core/api/blocking.h"

#include <algorithm>
#include <utility>

#include "core/api/node.h"
#include "core/api/quorum.h"
#include "core/base/check.h"
#include "core/base/status.h"

namespace konsul::api {
namespace {

constexpr int64_t kJitterFraction = 16;

Duration Limited(Duration wait) {
  return wait <= Duration::zero() ? Blocking::kDefaultWait : std::min(wait, Blocking::kLongestWait);
}

}  // namespace

BlockingQuery::BlockingQuery(Blocking& blocking, uint64_t index, Duration wait)
    : blocking_(blocking), index_(index), replaced_(blocking.watches_.replaced()) {
  const Duration limited = Limited(wait);
  const auto most = static_cast<uint64_t>(limited.count() / kJitterFraction);
  const Duration jitter(static_cast<int64_t>(blocking.random_.Below(most + 1)));
  deadline_ = blocking.env_.After(limited + jitter);
}

void BlockingQuery::Begin() {
  continuation_.reset();
  watches_.clear();
  if (std::exchange(waits_, false)) --blocking_.waiting_;
}

bool BlockingQuery::Waits(Index found) const {
  if (reports_lower_ && found.value < index_) return false;
  return found.value <= index_ && !answer_now_ && blocking_.env_.clock.Now() < deadline_ &&
         blocking_.watches_.replaced() == replaced_;
}

void BlockingQuery::Watch(const state::WatchSet& set) {
  if (waits_) {
    KONSUL_CHECK(set.items().size() == watched_, "a query says too late what it depends on");
    return;
  }
  watched_ = set.items().size();
  continuation_ = std::make_unique<fiber::Continuation>(blocking_.env_.scheduler);
  blocking_.watches_.Add(set, *continuation_, watches_);
  waits_ = true;
  ++blocking_.waiting_;
}

absl::StatusOr<std::unique_ptr<FrozenTables>> Freeze(Node& node, const ReadOptions& options,
                                                     ReadMeta& meta, Query query) {
  using server::Consistency;
  KONSUL_RETURN_IF_ERROR(node.long_reads.AwaitTurn());
  BlockingQuery* blocking = options.blocking;
  if (blocking != nullptr) blocking->Begin();
  // A lock holder waits with a blocking query, and after an error retries with consistent reads.
  const bool waits = blocking != nullptr || options.part_of_wait;
  const bool needs_quorum = options.consistency == Consistency::kConsistent ||
                            (options.consistency == Consistency::kDefault && waits);
  Quorum* const quorum = needs_quorum ? Quorum::Of(node) : nullptr;
  const auto barrier = [&](Consistency consistency) {
    meta.consistency = consistency;
    if (quorum != nullptr) return quorum->Barrier(consistency, node.ReadDeadline());
    return node.consensus.ReadBarrier(consistency, node.ReadDeadline());
  };
  KONSUL_ASSIGN_OR_RETURN(server::ReadPoint point, barrier(options.consistency));
  if (meta.consistency == Consistency::kStale && options.stale_max > Duration::zero() &&
      point.age > options.stale_max) {
    KONSUL_ASSIGN_OR_RETURN(point, barrier(Consistency::kDefault));
  }
  state::WatchSet watches(blocking != nullptr);
  meta.known_leader = point.known_leader;
  const bool lags = point.age - point.last_contact > kUnreportedLagMax;
  meta.last_contact = lags ? point.age : point.last_contact;
  auto tables = std::make_unique<FrozenTables>(node.long_reads, node.store, &node.replies);
  if (blocking != nullptr) tables->BeforeOthersRun([&] { blocking->Watch(watches); });
  const absl::StatusOr<Index> index = query(*tables, watches);
  tables->BeforeOthersRun(nullptr);
  const bool found = tables->status().ok() && index.ok();
  if (found) meta.index = std::max(*index, Index(1));
  if (found && blocking != nullptr && blocking->Waits(meta.index)) {
    blocking->Watch(watches);
    if (quorum != nullptr) blocking->continuation_->WaitIn(quorum->lost());
    return absl::AbortedError("the query has to wait");
  }
  if (blocking != nullptr) blocking->Begin();
  KONSUL_RETURN_IF_ERROR(tables->status());
  KONSUL_RETURN_IF_ERROR(index.status());
  return tables;
}

}  // namespace konsul::api
