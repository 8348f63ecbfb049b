// Change streams of services: the instances that there are, with their health; then those that have
// changed, as they are by then (docs/reference/api/stream.md).
//
// What the stream of keys promises (core/kv/stream.h), every step, nobody asks of services: they
// change faster than anybody needs to know. So a client that has been away, or is slow, gets what
// is true now, and all that changed too often comes once.
#ifndef KONSUL_CORE_CATALOG_STREAM_H_
#define KONSUL_CORE_CATALOG_STREAM_H_

#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/container/flat_hash_set.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/events.h"
#include "core/api/node.h"
#include "core/catalog/instances.h"
#include "core/record/json_writer.h"
#include "core/state/change_reader.h"
#include "core/state/table_store.h"

namespace konsul::catalog {

class ServiceStream final : public api::EventSource {
 public:
  struct Request {
    std::vector<std::string> names;  // of services; empty: all
    Wanted wanted;                   // what is none of these is told as gone
    std::optional<Index> after;      // everything up to there is known
    server::Consistency consistency = server::Consistency::kDefault;
    std::shared_ptr<const api::Identity> identity = nullptr;  // null: every instance is visible
    bool restricted = false;  // network segments hide some instances
  };
  // Instances that one event names. When more have changed, all there is comes instead.
  static constexpr size_t kChangedMax = 1024;

  // Suspends until this server's state may be read, if that is how the stream begins or if it is
  // behind `request.after`. Errors as of api::Streams::Check and server::Consensus.
  static absl::StatusOr<std::unique_ptr<ServiceStream>> Open(api::Node& node, Request request);
  ~ServiceStream() override;

  absl::StatusOr<std::optional<api::Event>> Next() override;
  std::unique_ptr<fiber::Continuation> Wait() override;
  Instant deadline() const override { return alive_at_; }

 private:
  ServiceStream(api::Node& node, Request request);

  void Follow(Index after);
  // Finds out what has changed; when it is not known, or too much, `reader_` is null afterwards.
  // Suspends when there is much to look at, but not at the end.
  absl::Status Gather();
  // The next piece of what `tables_` say. Nothing: too many others read as much.
  absl::StatusOr<std::optional<api::Event>> Tell();
  // Of what there is to be told, the first key that is not before `from`.
  std::optional<std::string> KeyFrom(const std::string& from) const;
  absl::Status WriteInstance(const std::string& key, record::JsonWriter& json);
  void LeaveTables();
  bool Shows(absl::string_view key) const;
  // What there is to say when nothing has happened: it is time, or not.
  std::optional<api::Event> Quiet();

  api::Streams& shared_;
  state::TableStore& store_;
  const absl::string_view name_space_;  // of the node
  const Request request_;
  const std::vector<std::string> prefixes_;      // of rows in kServiceNames
  std::unique_ptr<state::ChangeReader> reader_;  // null: all there is has to be told
  std::set<std::string> changed_;                // keys of such rows, not told yet
  // If restricted, hashes of the keys that the client has: it must not see others removed.
  absl::flat_hash_set<uint64_t> sent_;
  Index index_;  // of the last change among them
  Index told_;   // up to where, with an index to go on from
  Instant alive_at_;

  // While something is told: the tables of one moment, and where the next piece begins.
  std::unique_ptr<state::ReadTxn> tables_;
  bool whole_ = false;    // all there is, and not only what has changed
  bool counted_ = false;  // in Streams::states
  bool queues_ = false;   // for a place there
  std::string from_;
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_STREAM_H_
