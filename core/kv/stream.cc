#include "core/kv/stream.h"

#include <algorithm>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/kv/reader.h"
#include "core/record/codec.h"

namespace konsul::kv {
namespace {

using Found = state::ChangeReader::Found;
using Kind = StreamEvent::Kind;

}  // namespace

absl::StatusOr<std::unique_ptr<Stream>> Stream::Open(api::Node& node, StreamRequest request) {
  api::Streams& shared = node.streams;
  KONSUL_RETURN_IF_ERROR(shared.Check(request.prefixes.size()));
  auto stream = absl::WrapUnique(new Stream(node, std::move(request)));
  const bool ahead = stream->told_ > shared.changes.end();
  if (stream->reader_ == nullptr || ahead) {
    KONSUL_RETURN_IF_ERROR(
        node.consensus.ReadBarrier(stream->request_.consistency, node.ReadDeadline()).status());
    // Who has seen an index that the whole cluster has not reached has seen another history of it.
    const bool whole_cluster = stream->request_.consistency != server::Consistency::kStale;
    if (ahead && whole_cluster && stream->told_ > shared.changes.end()) {
      return absl::FailedPreconditionError(
          absl::StrCat("Index ", stream->told_.value, " is ahead of this cluster, which is at ",
                       shared.changes.end().value, ". Subscribe again without an index."));
    }
  }
  if (stream->reader_ != nullptr && stream->reader_->TooLate()) {
    return absl::FailedPreconditionError(
        absl::StrCat("The changes after index ", stream->told_.value,
                     " are no longer known: this server can resume from index ",
                     shared.changes.floor().value, ". Subscribe again without an index."));
  }
  return stream;
}

Stream::Stream(api::Node& node, StreamRequest request)
    : shared_(node.streams),
      store_(node.store),
      request_(std::move(request)),
      alive_at_(shared_.env.After(shared_.options.progress_interval)),
      state_over_(request_.after.has_value()) {
  shared_.CountStream(1);
  request_.prefixes = state::DistinctPrefixes(std::move(request_.prefixes));
  if (request_.after) BeginAt(*request_.after);
}

Stream::~Stream() {
  EndState();
  KONSUL_CHECK(shared_.open > 0);
  shared_.CountStream(-1);
}

void Stream::BeginAt(Index index) {
  told_ = index;
  reader_ = std::make_unique<state::ChangeReader>(shared_.changes, request_.table,
                                                  request_.prefixes, index);
}

bool Stream::Shows(absl::string_view key) const {
  return request_.identity == nullptr ||
         request_.identity->authorizer.Reads(api::Resource::kKey, key);
}

void Stream::EndState() {
  tables_.reset();
  if (!std::exchange(counted_, false)) return;
  KONSUL_CHECK(shared_.states > 0);
  shared_.CountState(-1);
  shared_.state_ended.WakeOne();
}

absl::StatusOr<std::optional<StreamEvent>> Stream::Next() {
  if (reader_ != nullptr) reader_->StopWaiting();
  std::optional<StreamEvent> event;
  if (!state_over_) {
    KONSUL_ASSIGN_OR_RETURN(event, NextState());
  } else {
    StreamEvent changes;
    KONSUL_ASSIGN_OR_RETURN(const Found found, NextChanges(changes));
    if (found == Found::kChanges) event = std::move(changes);
    if (found == Found::kTooLate) event = TooLate();
    if (found == Found::kNothing) event = Quiet();
  }
  if (event) alive_at_ = shared_.env.After(shared_.options.progress_interval);
  return event;
}

absl::StatusOr<std::optional<StreamEvent>> Stream::NextState() {
  if (tables_ == nullptr) {
    tables_ = store_.Freeze();
    // No command is at index 1, so nobody misses anything; and 0 says in a request that there is
    // none.
    BeginAt(std::max(shared_.changes.end(), Index(1)));
    from_ = request_.prefixes.front();
  }
  if (reader_->TooLate()) {
    EndState();
    return TooLate();
  }
  StreamEvent event;
  event.kind = Kind::kState;
  event.index = told_;
  KONSUL_RETURN_IF_ERROR(ReadPiece(event));
  event.more = prefix_ < request_.prefixes.size();
  if (!event.more) {
    EndState();
    state_over_ = true;
  } else if (!counted_) {
    if (!shared_.HasRoomForState()) {
      tables_.reset();
      prefix_ = 0;
      return Quiet();
    }
    shared_.CountState(1);
    counted_ = true;
  }
  return event;
}

absl::Status Stream::ReadPiece(StreamEvent& event) {
  size_t bytes = 0;
  const auto take = [&](absl::string_view key, const EntryView& entry) {
    if (bytes > 0 && bytes >= shared_.options.piece_bytes) return false;
    bytes += api::LongReads::kRowBytes + key.size() + entry.value.size();
    if (Shows(key)) event.changes.push_back({Own(key, entry), false});
    return true;
  };
  while (prefix_ < request_.prefixes.size()) {
    KONSUL_ASSIGN_OR_RETURN(auto next, Scan(*tables_, request_.prefixes[prefix_], from_, take));
    if (next) {
      from_ = *std::move(next);
      return absl::OkStatus();
    }
    if (++prefix_ < request_.prefixes.size()) from_ = request_.prefixes[prefix_];
  }
  return absl::OkStatus();
}

absl::StatusOr<Found> Stream::NextChanges(StreamEvent& event) {
  event.kind = Kind::kChange;
  state::ChangeReader::Batch batch;
  const size_t most = shared_.options.piece_bytes;
  const auto next = [&] {
    return request_.coalesce ? reader_->NextCoalesced(most, batch) : reader_->Next(most, batch);
  };
  Found found = next();
  // An event without visible changes would still tell when hidden keys change.
  const auto hidden = [&] {
    return found == Found::kChanges && request_.identity != nullptr && !partial_ &&
           std::none_of(batch.changes.begin(), batch.changes.end(),
                        [&](const auto& each) { return Shows(each.change->key); });
  };
  while (found == Found::kLookOn || hidden()) {
    batch = {};
    KONSUL_RETURN_IF_ERROR(shared_.env.scheduler.YieldInBackground());
    found = next();
  }
  if (found != Found::kChanges) return found;
  event.index = batch.index;
  event.more = partial_ = batch.more;
  for (const auto& [index, change] : batch.changes) {
    if (!Shows(change->key)) continue;
    if (change->row) {
      KONSUL_ASSIGN_OR_RETURN(const EntryView entry, record::Decode<EntryView>(*change->row));
      event.changes.push_back({Own(change->key, entry), false});
    } else {
      Entry entry{.key = change->key, .modify_index = index.value};
      event.changes.push_back({std::move(entry), true});
    }
  }
  if (!event.more) told_ = event.index;
  return found;
}

std::optional<StreamEvent> Stream::Quiet() {
  if (shared_.env.clock.Now() < alive_at_) return std::nullopt;
  if (state_over_ && reader_->position() > told_) return ProgressTo(reader_->position());
  return StreamEvent();
}

StreamEvent Stream::ProgressTo(Index index) {
  StreamEvent event;
  event.kind = Kind::kProgress;
  event.index = told_ = index;
  return event;
}

StreamEvent Stream::TooLate() const {
  StreamEvent event;
  event.kind = Kind::kTooLate;
  event.index = told_;
  event.oldest = reader_->oldest();
  return event;
}

std::unique_ptr<fiber::Continuation> Stream::Wait() {
  auto continuation = std::make_unique<fiber::Continuation>(shared_.env.scheduler);
  if (state_over_) {
    reader_->Wait(*continuation);
  } else {
    continuation->WaitIn(shared_.state_ended);
  }
  return continuation;
}

}  // namespace konsul::kv
