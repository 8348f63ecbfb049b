// Network segments in the request pipeline
// (docs/internals/decisions/0037-segments-filter-tables.md). A restricted discovery read runs on a
// Node whose tables lack the rows that its client may not discover. core/tenancy/segment has the
// rules. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_API_SEGMENTS_H_
#define KONSUL_CORE_API_SEGMENTS_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/base/ids.h"
#include "core/fiber/scheduler.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::api {

// As the host of http::Request::peer, followed by a name: the request is for a DNS client in that
// segment. No socket has such an address.
inline constexpr absl::string_view kSegmentPeer = "segment:";

// Where a request came from. Its client can choose none of this.
struct Origin {
  static Origin Of(const http::Request& request) {
    return {request.peer.host, request.agent, request.forwarded};
  }

  std::string host, agent;
  bool forwarded = false;
};

// What one client may discover at one moment.
class SegmentView {
 public:
  virtual ~SegmentView() = default;

  // Whether a row of `all` is visible. Never suspends. The result is for one transaction.
  using Filter = std::function<bool(state::Table, absl::string_view key, absl::string_view value)>;
  virtual Filter FilterOf(const state::ReadTxn& all) const = 0;
  // What Get returns for a hidden row of a table that must have no gaps; otherwise nothing.
  virtual std::optional<std::string> Redact(state::Table table, absl::string_view value) const = 0;

  std::string fingerprint;  // equal for views that hide the same; empty: nothing is hidden
  Index changed;            // the last change that may have affected it
  std::string node;         // the key of the node that decides the client's segment, if one does
  // Set by WithinSegment.
  state::TableStore* all = nullptr;  // the unfiltered tables of the request's namespace
  bool of_one_service = false;       // the query's own index covers moves between segments
};

// Empty for a caller that may discover everything.
inline absl::string_view SegmentFingerprint(const Caller& caller) {
  return caller.segment == nullptr ? absl::string_view() : caller.segment->fingerprint;
}
inline bool IsRestricted(const Caller& caller) { return !SegmentFingerprint(caller).empty(); }

// Implemented by a runtime of servers; outlives every request. Never suspends.
class Segments {
 public:
  explicit Segments(fiber::Scheduler& scheduler) : changed(scheduler) {}
  virtual ~Segments() = default;

  // By this server's latest tables. Null if no segment was ever defined. Unavailable for an agent
  // that is not in the catalog yet.
  virtual absl::StatusOr<std::shared_ptr<SegmentView>> ViewOf(const Origin& origin) = 0;
  // The segment with the longest CIDR that contains the address; empty if there is none.
  virtual std::string SegmentAt(const std::string& address) = 0;

  fiber::WaitList changed;  // woken when a segment is written or deleted
  uint64_t restricted_reads = 0, unidentified_reads = 0;
};

// A transaction without the hidden rows. Never suspends, unless `skipped` does.
class FilteredTables final : public state::ReadTxn {
 public:
  using Visit = std::function<bool(absl::string_view, absl::string_view)>;

  FilteredTables(std::unique_ptr<state::ReadTxn> all, std::shared_ptr<const SegmentView> view)
      : all_(std::move(all)), view_(std::move(view)), shows_(view_->FilterOf(*all_)) {}

  // A redacted row is valid until the next call.
  std::optional<absl::string_view> Get(state::Table table, absl::string_view key) const override;
  void Scan(state::Table table, absl::string_view from, const Visit& visit) const override;
  // Calls `skipped` for each hidden row, so that a long scan can yield. Either ends the scan.
  void Scan(state::Table table, absl::string_view from, const Visit& visit,
            const Visit& skipped) const;

  // `tables` themselves, unless they are filtered.
  static const state::ReadTxn& Unfiltered(const state::ReadTxn& tables);

 private:
  const std::unique_ptr<state::ReadTxn> all_;
  const std::shared_ptr<const SegmentView> view_;
  const SegmentView::Filter shows_;
  mutable std::optional<std::string> redacted_;
};

// Whether a rule gives the caller's token operator:write, which lifts all restrictions.
bool SeesAllSegments(const Caller& caller);

// Runs `read` with the tables that the caller may discover, and again if that changes meanwhile, so
// it must have no effects. An event stream ends when it changes later. Suspends as `read` does.
Answer WithinSegment(Call& call, absl::FunctionRef<Answer(Call&)> read,
                     bool of_one_service = false);

// For Freeze: runs `query`, and adds what the caller's view depends on to its watches and index.
absl::StatusOr<Index> QueryInSegment(Call& call, Query query, const state::ReadTxn& txn,
                                     state::WatchSet& watches);

// Whether segments restrict the endpoint: every read that needs node:read or service:read, except
// for an agent's anti-entropy.
bool IsDiscovery(const Endpoint& endpoint);
// The endpoint's handler, within the caller's segment if it is a discovery read.
Answer Handle(const Endpoint& endpoint, Call& call);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_SEGMENTS_H_
