#include "core/session/reader.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/base/status.h"
#include "core/state/keys.h"
#include "core/state/meta.h"

namespace konsul::session {

using state::ReadTxn;
using state::Table;

absl::StatusOr<std::optional<Session>> Find(const ReadTxn& txn, absl::string_view id) {
  if (id.size() != state::kSessionIdSize) return std::nullopt;
  return state::FindRow<Session>(txn, id);
}

absl::StatusOr<std::optional<Remainder>> FindLocksLeft(const state::ReadTxn& txn,
                                                       absl::string_view id) {
  return state::FindRow<Remainder>(txn, Remainder::KeyOf(state::Table::kSessionKeys, id));
}

absl::StatusOr<Sessions> Get(const ReadTxn& txn, absl::string_view id) {
  Sessions found;
  KONSUL_ASSIGN_OR_RETURN(auto session, Find(txn, id));
  if (session) {
    found.index = Index(session->modify_index);
    found.rows.push_back(*std::move(session));
    return found;
  }
  KONSUL_ASSIGN_OR_RETURN(found.index, state::LastRemoval(txn, Table::kSessions));
  return found;
}

absl::StatusOr<Index> LastChangeOfNode(const ReadTxn& txn, absl::string_view node) {
  KONSUL_ASSIGN_OR_RETURN(Index last, state::LastRemoval(txn, Table::kSessions));
  if (!state::ValidateNodeName(node).ok()) return last;
  absl::Status status;
  const std::string prefix = state::NodePrefix(node);
  txn.ScanPrefix(Table::kNodeSessions, prefix, [&](absl::string_view key, absl::string_view) {
    auto session = Find(txn, state::SessionAtEnd(key, prefix));
    status = session.status();
    if (!session.ok() || !*session) return status.ok();
    last = std::max(last, Index((*session)->modify_index));
    return true;
  });
  KONSUL_RETURN_IF_ERROR(status);
  return last;
}

}  // namespace konsul::session
