#include "core/api/log_stream.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "core/api/blocking.h"
#include "core/api/events.h"
#include "core/api/long_reads.h"
#include "core/api/node.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/fiber/continuation.h"
#include "core/http/message.h"
#include "core/server/consensus.h"
#include "core/state/meta.h"
#include "core/state/watch_index.h"

namespace konsul::api {
namespace {

// Changes when a snapshot is restored.
std::string RestoreOf(const state::ReadTxn& txn) {
  return std::string(txn.Get(state::Table::kMeta, state::kMetaRestored).value_or(""));
}

// Nothing: the row has been removed, or does not exist yet.
absl::StatusOr<std::optional<Index>> ReadRow(const state::ReadTxn& txn, const Log& log,
                                             uint64_t number, record::JsonWriter* json = nullptr) {
  const auto row = txn.Get(log.table, state::EncodeU64(number));
  if (!row) return std::nullopt;
  return log.read(*row, json);
}

// The number of the first row after `index`, which may not exist yet.
absl::StatusOr<uint64_t> FirstAfter(const state::ReadTxn& txn, const Log& log, Index index) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t count, state::ReadMetaU64(txn, log.count));
  uint64_t low = 1, high = count + 1;
  while (low < high) {
    const uint64_t middle = low + (high - low) / 2;
    KONSUL_ASSIGN_OR_RETURN(const std::optional<Index> found, ReadRow(txn, log, middle));
    if (found && *found > index) {
      high = middle;
    } else {
      low = middle + 1;
    }
  }
  return low;
}

class LogStream final : public EventSource {
 public:
  // A client without a resume point gets one at once.
  LogStream(Node& node, Log log, Index after, bool resumed, uint64_t next, std::string restore)
      : node_(node),
        log_(std::move(log)),
        restore_(std::move(restore)),
        after_(after),
        next_(next),
        sent_(resumed ? after : Index()),
        progress_at_(resumed ? NextProgress() : Instant::Past()) {
    node_.streams.CountStream(1);
  }
  ~LogStream() override { node_.streams.CountStream(-1); }
  LogStream(const LogStream&) = delete;
  LogStream& operator=(const LogStream&) = delete;

  absl::StatusOr<std::optional<Event>> Next() override;
  std::unique_ptr<fiber::Continuation> Wait() override { return query_->TakeContinuation(); }
  Instant deadline() const override { return progress_at_; }

 private:
  Instant NextProgress() const { return node_.env.After(node_.streams.options.progress_interval); }
  // Advances next_. Nothing: none of the rows is for this client.
  absl::StatusOr<std::optional<Event>> ReadRows(const state::ReadTxn& txn, uint64_t count);
  absl::StatusOr<Event> TooLate(const state::ReadTxn& txn) const;
  std::optional<Event> Progress(Index applied);

  Node& node_;
  const Log log_;
  const std::string restore_;
  const Index after_;
  uint64_t next_;
  Index sent_;            // the client's resume point
  bool partial_ = false;  // the last event had "More"
  Instant progress_at_;
  std::optional<BlockingQuery> query_;
};

absl::StatusOr<std::optional<Event>> LogStream::Next() {
  while (true) {
    Index applied;
    uint64_t count = 0;
    const auto query = [&](const state::ReadTxn& txn,
                           state::WatchSet& watches) -> absl::StatusOr<Index> {
      watches.Prefix(log_.table, "");
      applied = node_.streams.changes.end();
      KONSUL_ASSIGN_OR_RETURN(count, state::ReadMetaU64(txn, log_.count));
      // Row numbers take the place of indexes: the query waits until row next_ exists.
      return Index(RestoreOf(txn) == restore_ ? count + 1 : next_ + 1);
    };
    query_.emplace(node_.blocking, next_, Blocking::kLongestWait);
    ReadMeta meta;
    const auto tables = Freeze(
        node_, {.consistency = server::Consistency::kStale, .blocking = &*query_}, meta, query);
    if (absl::IsAborted(tables.status())) return Progress(applied);
    KONSUL_RETURN_IF_ERROR(tables.status());
    if (RestoreOf(**tables) != restore_) return TooLate(**tables);
    KONSUL_ASSIGN_OR_RETURN(std::optional<Event> event, ReadRows(**tables, count));
    KONSUL_RETURN_IF_ERROR((*tables)->status());
    if (!event) continue;
    progress_at_ = NextProgress();
    return event;
  }
}

absl::StatusOr<std::optional<Event>> LogStream::ReadRows(const state::ReadTxn& txn,
                                                         uint64_t count) {
  record::JsonWriter json(false, ShownNamespace(node_));
  json.BeginObject();
  json.Key(log_.items);
  json.BeginArray();
  const size_t empty = json.size();
  Index last;
  for (; next_ <= count && json.size() < empty + node_.streams.options.piece_bytes; ++next_) {
    KONSUL_ASSIGN_OR_RETURN(const std::optional<Index> index, ReadRow(txn, log_, next_));
    if (!index) return TooLate(txn);
    last = *index;
    // A stale stream may start on a server that is behind the client.
    if (last > after_) KONSUL_RETURN_IF_ERROR(ReadRow(txn, log_, next_, &json).status());
  }
  if (json.size() == empty && !partial_) return std::nullopt;
  json.EndArray();
  json.Add("Index", last);
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Index> following, ReadRow(txn, log_, next_));
  partial_ = following == last;
  if (partial_) json.Add("More", true);
  json.EndObject();
  Event event{.name = "change", .data = json.Take()};
  if (!partial_) event.id = sent_ = last;
  return event;
}

absl::StatusOr<Event> LogStream::TooLate(const state::ReadTxn& txn) const {
  KONSUL_ASSIGN_OR_RETURN(const Index floor, log_.floor(txn));
  return Event{.name = "too-late",
               .data = absl::StrCat(R"({"Index":)", sent_.value, R"(,"Oldest":)", floor.value, "}"),
               .last = true};
}

std::optional<Event> LogStream::Progress(Index applied) {
  if (node_.env.clock.Now() < progress_at_) return std::nullopt;
  query_.reset();
  progress_at_ = NextProgress();
  const Index index = std::max(applied, after_);
  if (index <= sent_) return Event();
  sent_ = index;
  return Event{
      .name = "progress", .data = absl::StrCat(R"({"Index":)", index.value, "}"), .id = index};
}

http::Response Gone(absl::string_view why) {
  return http::Response::Text(410, absl::StrCat(why, " Start again without an index."));
}

}  // namespace

Answer LogReply(Call& call, Log log) {
  Node& node = call.node;
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Index> resume, ParseLastEvent(call.request));
  if (!resume || *resume > node.streams.changes.end()) {
    KONSUL_RETURN_IF_ERROR(
        node.consensus.ReadBarrier(call.read.consistency, node.ReadDeadline()).status());
  }
  const Index applied = std::max(node.streams.changes.end(), Index(1));
  const Index after = resume.value_or(applied);
  const FrozenTables tables(node.long_reads, node.store);
  if (resume) {
    if (after > applied && call.read.consistency != server::Consistency::kStale) {
      return Gone(absl::StrCat("Index ", after.value, " is ahead of this cluster, which is at ",
                               applied.value, "."));
    }
    if (call.caller.identity != nullptr && after < call.caller.identity->changed) {
      return Gone("The token's permissions have changed since that index.");
    }
    if (call.caller.segment != nullptr && after < call.caller.segment->changed) {
      return Gone("The network segments have changed since that index.");
    }
    KONSUL_ASSIGN_OR_RETURN(const Index floor, log.floor(tables));
    KONSUL_RETURN_IF_ERROR(tables.status());
    if (after < floor) {
      return Gone(absl::StrCat("The changes after index ", after.value,
                               " are no longer known: this server can resume from index ",
                               floor.value, "."));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const uint64_t next, FirstAfter(tables, log, after));
  std::string restore = RestoreOf(tables);
  KONSUL_RETURN_IF_ERROR(tables.status());
  KONSUL_RETURN_IF_ERROR(node.streams.Check(log.names));
  return EventReply(std::make_unique<LogStream>(node, std::move(log), after, resume.has_value(),
                                                next, std::move(restore)),
                    &node);
}

}  // namespace konsul::api
