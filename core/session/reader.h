// Questions about sessions, asked of one moment of the tables; as in core/kv/reader.h.
#ifndef KONSUL_CORE_SESSION_READER_H_
#define KONSUL_CORE_SESSION_READER_H_

#include <optional>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/session/remainder.h"
#include "core/session/session.h"
#include "core/state/rows.h"

namespace konsul::session {

// Nothing for an id that cannot be one.
absl::StatusOr<std::optional<Session>> Find(const state::ReadTxn& txn, absl::string_view id);
// The locks that an ended session still holds.
absl::StatusOr<std::optional<Remainder>> FindLocksLeft(const state::ReadTxn& txn,
                                                       absl::string_view id);

using Sessions = state::Listing<Session>;
// None or one. The index of a missing one may grow when others end.
absl::StatusOr<Sessions> Get(const state::ReadTxn& txn, absl::string_view id);
// The index of a query for all sessions of a node.
absl::StatusOr<Index> LastChangeOfNode(const state::ReadTxn& txn, absl::string_view node);

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_READER_H_
