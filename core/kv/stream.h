// Change streams: the present state of some prefixes of a table, then every change to them, each
// once and in the order of the log (docs/reference/api/stream.md).
//
// A stream holds a place in the server's change log (core/state/change_log.h) and no queue, so a
// slow reader costs as much as a quick one; who falls out of the history is told so. It holds no
// fiber while it waits.
#ifndef KONSUL_CORE_KV_STREAM_H_
#define KONSUL_CORE_KV_STREAM_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/fiber/continuation.h"
#include "core/kv/entry.h"
#include "core/state/change_log.h"
#include "core/state/change_reader.h"

namespace konsul::kv {

struct StreamRequest {
  state::Table table = state::Table::kKv;
  std::vector<std::string> prefixes;  // empty: everything
  std::optional<Index> after;  // everything up to there is known; nothing: begin with the state
  bool coalesce = false;
  server::Consistency consistency = server::Consistency::kDefault;  // of the state
  std::shared_ptr<const api::Identity> identity = nullptr;          // null: every key is visible
};

struct StreamEvent {
  enum class Kind {
    kState,     // the entries as of `index`, by key
    kChange,    // what changed at `index`, by key; coalesced, up to it
    kProgress,  // everything up to `index` was told
    kAlive,     // nothing new, and no news of that either
    kTooLate,   // what came behind `index` is known from `oldest` on only. The last event
  };
  struct Change {
    Entry entry;  // of a key that was deleted, the key and as `modify_index` when
    bool deleted = false;
  };
  Kind kind = Kind::kAlive;
  Index index;
  Index oldest;
  bool more = false;  // of the same state or index follows; only behind the last one `index` is a
                      // place to go on from
  std::vector<Change> changes;
};

// Used by one fiber at a time.
class Stream {
 public:
  // Suspends until this server's state may be read, if that is how the stream begins or if it is
  // behind `request.after`. ResourceExhausted when there are too many, FailedPrecondition when
  // changes behind `request.after` are no longer known or (unless stale) the cluster has not come
  // that far, InvalidArgument for too many prefixes, and what server::Consensus returns.
  static absl::StatusOr<std::unique_ptr<Stream>> Open(api::Node& node, StreamRequest request);
  ~Stream();
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // The next event; nothing: there is none before Wait's continuation is woken or deadline() has
  // come. May suspend, to let others run. DataLoss when a stored entry is damaged.
  absl::StatusOr<std::optional<StreamEvent>> Next();
  // After nothing, and before the next suspension.
  std::unique_ptr<fiber::Continuation> Wait();
  Instant deadline() const { return alive_at_; }

 private:
  Stream(api::Node& node, StreamRequest request);

  // The next piece of the state; nothing: too many others are at it.
  absl::StatusOr<std::optional<StreamEvent>> NextState();
  absl::Status ReadPiece(StreamEvent& event);
  // Leaves `found` for what there is to be told.
  absl::StatusOr<state::ChangeReader::Found> NextChanges(StreamEvent& event);
  // What there is to say when nothing has happened: it is time, or not.
  std::optional<StreamEvent> Quiet();
  StreamEvent ProgressTo(Index index);
  StreamEvent TooLate() const;
  void BeginAt(Index index);
  void EndState();
  bool Shows(absl::string_view key) const;

  api::Streams& shared_;
  state::TableStore& store_;
  StreamRequest request_;
  std::unique_ptr<state::ChangeReader> reader_;  // null before the first piece of the state
  Index told_;                                   // up to where, with an index to go on from
  Instant alive_at_;

  // While the state is read: the tables of one moment, and where in them the next piece begins.
  std::unique_ptr<state::ReadTxn> tables_;
  bool counted_ = false;  // in Streams::states_
  bool state_over_;
  bool partial_ = false;  // the last event said that more of its index follows
  size_t prefix_ = 0;
  std::string from_;
};

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_STREAM_H_
