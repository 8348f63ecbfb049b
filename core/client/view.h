// The subscriber's side: a typed copy of a list, kept current from the responses of protocol.h. The
// subscriber sends the requests itself, with `View::cursor`, so it chooses the token, consistency
// mode and datacenter, and whether to block.
#ifndef KONSUL_CORE_CLIENT_VIEW_H_
#define KONSUL_CORE_CLIENT_VIEW_H_

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/client/protocol.h"
#include "core/env/env.h"
#include "core/http/message.h"

namespace konsul::subscription {

// Gets a record as JSON, or nothing for a removal. The records of a plain list have empty keys.
using Visit =
    absl::FunctionRef<absl::Status(absl::string_view key, std::optional<absl::string_view> json)>;

// Consumes the body of `response` and returns the JSON around its list. Suspends between chunks.
// OutOfRange when that or one record exceeds `bytes_max`, DataLoss for a malformed list; otherwise
// the errors of `visit` and of the body's stream.
absl::StatusOr<std::string> ReadChanges(const env::Env& env, http::Response& response,
                                        size_t bytes_max, Visit visit);

// Owned by the subscriber; updated by one fiber at a time.
template <typename Record>
class View {
 public:
  // Nothing: the record does not belong in this view.
  using Decode = absl::FunctionRef<absl::StatusOr<std::optional<Record>>(absl::string_view json)>;

  virtual ~View() = default;

  // A response that is not a delta (IsDelta) needs a new, empty view. A delta is applied without
  // suspending, and completely or not at all; after an error the cursor is empty, which requests a
  // snapshot. Returns and suspends as ReadChanges.
  absl::StatusOr<std::string> Apply(const env::Env& env, http::Response& response, size_t bytes_max,
                                    Decode decode) {
    const bool delta = IsDelta(response);
    if (delta && response.headers.Get(kDeltaHeader) != cursor) {
      cursor.clear();
      return absl::DataLossError("a delta is relative to another cursor");
    }
    std::vector<std::pair<std::string, std::optional<Record>>> changes;
    const auto visit = [&](absl::string_view key,
                           std::optional<absl::string_view> json) -> absl::Status {
      std::optional<Record> record;
      if (json) {
        KONSUL_ASSIGN_OR_RETURN(record, decode(*json));
      }
      if (delta) {
        if (changes.size() == kChangesMax) return absl::DataLossError("a delta is too long");
        changes.emplace_back(key, std::move(record));
      } else if (record) {
        Put(std::string(key), *std::move(record));
      }
      return absl::OkStatus();
    };
    absl::StatusOr<std::string> rest = ReadChanges(env, response, bytes_max, visit);
    cursor = std::string(rest.ok() ? response.headers.Get(kCursorHeader).value_or("") : "");
    if (!rest.ok()) return rest;
    for (auto& [key, record] : changes) {
      record ? Put(std::move(key), *std::move(record)) : Remove(key);
    }
    return rest;
  }

  // Neither suspends. Put replaces the record with the same non-empty key; Remove may get a key
  // that is not there.
  virtual void Put(std::string key, Record record) = 0;
  virtual void Remove(const std::string& key) = 0;

  std::string cursor;
};

}  // namespace konsul::subscription

#endif  // KONSUL_CORE_CLIENT_VIEW_H_
