// Streams the rows of a replicated, append-only table as server-sent events
// (docs/reference/api/stream.md). Every server has the same rows, so a client can resume anywhere.
#ifndef KONSUL_CORE_API_LOG_STREAM_H_
#define KONSUL_CORE_API_LOG_STREAM_H_

#include <cstddef>
#include <functional>
#include <optional>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/base/ids.h"
#include "core/record/json_writer.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::api {

// A table whose keys are consecutive numbers from 1 (state::EncodeU64), in the order of their
// indexes, and whose oldest rows are removed. The functions must not refer to the request.
struct Log {
  state::Table table = state::Table::kNone;
  absl::string_view count;  // key in kMeta of the newest row's number
  absl::string_view items;  // name of the list in a `change` event
  size_t names = 0;         // that the client filters by, for Streams::Check
  // The lowest index after which no row has been removed.
  std::function<absl::StatusOr<Index>(const state::ReadTxn&)> floor;
  // Returns the row's index; nothing if it counts as removed. With `json`, also writes the row
  // unless it is filtered out or hidden from the caller.
  std::function<absl::StatusOr<std::optional<Index>>(absl::string_view row,
                                                     record::JsonWriter* json)>
      read;
};

// Streams the rows after the request's index, or from now on without one. 410 if some of them have
// been removed. May suspend. Errors: those of Streams::Check and Freeze.
Answer LogReply(Call& call, Log log);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_LOG_STREAM_H_
