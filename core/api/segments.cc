#include "core/api/segments.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/events.h"
#include "core/base/status.h"
#include "core/state/meta.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::api {
namespace {

using state::Table;
using View = std::shared_ptr<SegmentView>;

class FilteredStore final : public state::TableStore {
 public:
  FilteredStore(state::TableStore& all, View view) : all_(all), view_(std::move(view)) {}

  std::unique_ptr<state::ReadTxn> Read() override {
    return std::make_unique<FilteredTables>(all_.Read(), view_);
  }
  std::unique_ptr<state::ReadTxn> Freeze() override {
    return std::make_unique<FilteredTables>(all_.Freeze(), view_);
  }
  uint64_t CountRows(Table table) override { return all_.CountRows(table); }
  std::unique_ptr<state::WriteTxn> Write() override { return all_.Write(); }
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override { return all_.Replace(); }

 private:
  state::TableStore& all_;
  const View view_;
};

// For one request. It shares only the caches whose keys contain the view's fingerprint.
struct FilteredNode {
  FilteredNode(Node& base, const View& view)
      : store(base.store, view),
        node(base.root,
             {base.consensus, base.cluster, store, base.blocking.watches(), base.streams.changes,
              base.process},
             base.name_space, base.scope) {
    node.access = base.access;
    node.replication = base.replication;
    node.unfiltered = &base;
  }

  FilteredStore store;
  Node node;
};

// Ends an event stream when its client may discover more or less than before.
class SegmentStream final : public http::BodyStream {
 public:
  SegmentStream(const Call& call, const View& view, std::shared_ptr<BodyStream> inner)
      : root_(call.node.root),
        origin_(Origin::Of(call.request)),
        fingerprint_(view == nullptr ? "" : view->fingerprint),
        inner_(std::move(inner)) {}
  ~SegmentStream() override { wakes.reset(); }

  absl::StatusOr<Step> Next(std::string& out) override {
    wakes.reset();
    watches_.clear();
    const size_t before = out.size();
    inner_->answer_now = answer_now;
    KONSUL_ASSIGN_OR_RETURN(const Step step, inner_->Next(out));
    // Afterwards, because the inner stream may have suspended and read newer data.
    const absl::StatusOr<View> now = root_.segments->ViewOf(origin_);
    if (!now.ok() || (*now == nullptr ? "" : (*now)->fingerprint) != fingerprint_) {
      out.resize(before);
      AppendEvent({.name = "access-changed", .data = "{}", .last = true}, out);
      return Step::kEnd;
    }
    if (step != Step::kWaits) return step;
    wakes = std::move(inner_->wakes);
    deadline = inner_->deadline;
    wakes->WaitIn(root_.segments->changed);
    if (*now != nullptr && !(*now)->node.empty()) {
      state::WatchSet own(true);
      own.Key(Table::kNodes, (*now)->node);
      root_.blocking.watches().Add(own, *wakes, watches_);
    }
    return step;
  }

 private:
  Node& root_;
  const Origin origin_;
  const std::string fingerprint_;
  const std::shared_ptr<BodyStream> inner_;
  std::vector<state::WatchIndex::Watch> watches_;
};

Answer RunWith(const View& view, Call& call, absl::FunctionRef<Answer(Call&)> read) {
  call.caller.segment = view;
  if (!IsRestricted(call.caller)) return read(call);
  view->all = &call.node.store;
  const auto filtered = std::make_shared<FilteredNode>(call.node, view);
  Call inner{.node = filtered->node,
             .request = call.request,
             .rest = call.rest,
             .read = call.read,
             .caller = std::move(call.caller),
             .inherits_namespace = call.inherits_namespace};
  Answer answer = read(inner);
  call.caller = std::move(inner.caller);
  call.meta = inner.meta;
  call.data_index = inner.data_index;
  call.held.insert(call.held.end(), inner.held.begin(), inner.held.end());
  if (answer.ok() && answer->stream != nullptr) call.held.push_back(filtered);
  return answer;
}

bool IsEventStream(const http::Response& response) {
  return response.stream != nullptr && response.headers.Get("Content-Type") == "text/event-stream";
}

// Repeats a read that had its response, without waiting for the replica again: the tables have only
// become newer. Otherwise a slow replica could miss a change of the view at every attempt.
Answer RunAgain(const View& view, Call& call, absl::FunctionRef<Answer(Call&)> read,
                ReadMeta first) {
  const ReadOptions asked = call.read;
  call.read = {.consistency = server::Consistency::kStale, .blocking = asked.blocking};
  if (asked.blocking != nullptr) asked.blocking->AnswerNow();
  Answer answer = RunWith(view, call, read);
  call.read = asked;
  if (call.meta) {
    first.index = call.meta->index;
    call.meta = first;
  }
  return answer;
}

// Whether a scan from this key is one of all rows of a service or node. Other scans continue a
// list, or read a whole table.
bool IsPrefix(Table table, absl::string_view from) {
  if (from.empty() || from.back() != '\0') return false;
  if (table == Table::kServiceChecks) return true;
  return (table == Table::kServiceNames || table == Table::kServices || table == Table::kChecks) &&
         from.find('\0') == from.size() - 1;
}

}  // namespace

std::optional<absl::string_view> FilteredTables::Get(Table table, absl::string_view key) const {
  const std::optional<absl::string_view> value = all_->Get(table, key);
  if (!value || shows_(table, key, *value)) return value;
  redacted_ = view_->Redact(table, *value);
  if (!redacted_) return std::nullopt;
  return *redacted_;
}

void FilteredTables::Scan(Table table, absl::string_view from, const Visit& visit) const {
  Scan(table, from, visit, [](absl::string_view, absl::string_view) { return true; });
}

void FilteredTables::Scan(Table table, absl::string_view from, const Visit& visit,
                          const Visit& skipped) const {
  // Otherwise a prefix scan would read all hidden rows that follow its range.
  const absl::string_view prefix = IsPrefix(table, from) ? from : absl::string_view();
  all_->Scan(table, from, [&](absl::string_view key, absl::string_view value) {
    if (!absl::StartsWith(key, prefix)) return false;
    return shows_(table, key, value) ? visit(key, value) : skipped(key, value);
  });
}

const state::ReadTxn& FilteredTables::Unfiltered(const state::ReadTxn& tables) {
  const auto* filtered = dynamic_cast<const FilteredTables*>(&tables);
  return filtered == nullptr ? tables : *filtered->all_;
}

bool SeesAllSegments(const Caller& caller) {
  if (caller.identity == nullptr || caller.identity->accessor == kAnonymousAccessor) return false;
  const policy::Decision decision =
      caller.identity->authorizer.Decide(Resource::kOperator, "", Access::kWrite);
  return decision.allowed && decision.source != nullptr;
}

Answer WithinSegment(Call& call, absl::FunctionRef<Answer(Call&)> read, bool of_one_service) {
  constexpr int kAttempts = 8;
  Segments* const segments = call.node.root.segments;
  call.caller.segment = nullptr;
  if (segments == nullptr || SeesAllSegments(call.caller)) return read(call);
  const Origin origin = Origin::Of(call.request);
  const bool filtered = call.caller.filtered;
  absl::StatusOr<View> view = segments->ViewOf(origin);
  std::optional<ReadMeta> passed;  // of the attempt that has waited for the replica
  for (int attempt = 0; attempt < kAttempts && view.ok(); ++attempt) {
    const View used = *view;
    if (used != nullptr) used->of_one_service = of_one_service;
    call.caller.filtered = filtered;
    Answer answer = passed ? RunAgain(used, call, read, *passed) : RunWith(used, call, read);
    // The read has waited for its replica, which may have brought a newer policy.
    view = segments->ViewOf(origin);
    const bool same = view.ok() && (used == nullptr || *view == nullptr
                                        ? used == *view
                                        : used->changed == (*view)->changed &&
                                              used->fingerprint == (*view)->fingerprint);
    if (!same) {
      if (call.read.blocking != nullptr) call.read.blocking->TakeContinuation();
      const bool has_read = answer.ok() && call.meta && call.meta->index != Index();
      // An event stream keeps its options for later reads.
      if (has_read && !IsEventStream(*answer)) passed = call.meta;
      continue;
    }
    if (!answer.ok()) return answer;
    if (IsRestricted(call.caller)) ++segments->restricted_reads;
    if (IsEventStream(*answer)) {
      answer->stream = std::make_shared<SegmentStream>(call, used, std::move(answer->stream));
    }
    return answer;
  }
  if (view.ok()) return absl::UnavailableError("The network segments keep changing; try again");
  ++segments->unidentified_reads;
  return view.status();
}

absl::StatusOr<Index> QueryInSegment(Call& call, Query query, const state::ReadTxn& txn,
                                     state::WatchSet& watches) {
  const SegmentView& view = *call.caller.segment;
  if (!view.node.empty()) watches.Key(Table::kNodes, view.node);
  // A node or service that changes its segment shows or hides rows of other tables.
  const bool wide = IsRestricted(call.caller) && !view.of_one_service;
  if (wide) {
    watches.Prefix(Table::kNodes, "");
    watches.Prefix(Table::kServices, "");
  }
  KONSUL_ASSIGN_OR_RETURN(call.data_index, query(txn, watches));
  if (wide) {
    KONSUL_ASSIGN_OR_RETURN(const Index nodes, state::LastChange(txn, Table::kNodes));
    KONSUL_ASSIGN_OR_RETURN(const Index services, state::LastChange(txn, Table::kServices));
    call.data_index = std::max({call.data_index, nodes, services});
  }
  const auto& identity = call.caller.identity;
  return std::max(
      {call.data_index, view.changed, identity == nullptr ? Index() : identity->changed});
}

bool IsDiscovery(const Endpoint& endpoint) {
  const Permission& needs = endpoint.needs;
  return needs.access == Access::kRead &&
         (needs.resource == Resource::kNode || needs.resource == Resource::kService) &&
         !absl::StartsWith(endpoint.path, "/agent/");
}

Answer Handle(const Endpoint& endpoint, Call& call) {
  if (!IsDiscovery(endpoint)) return endpoint.handler(call);
  return WithinSegment(
      call, [&](Call& each) { return endpoint.handler(each); },
      endpoint.needs.named_by_path && endpoint.needs.resource == Resource::kService);
}

}  // namespace konsul::api
