// What becomes of single rows of tables that have rules of their own.
#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/kv/entry.h"
#include "core/session/reader.h"
#include "core/snapshot/incoming.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/table_info.h"

namespace konsul::snapshot {
namespace {

using kv::EntryView;
using session::Session;
using state::DecodeU64;
using state::EncodeU64;
using state::Table;

bool Same(const EntryView& a, const EntryView& b) {
  return a.value == b.value && a.flags == b.flags && a.session == b.session;
}

}  // namespace

absl::Status InvalidRow(Table table, absl::string_view key, absl::string_view why) {
  return absl::InvalidArgumentError(absl::StrCat(
      "row \"", absl::Utf8SafeCEscape(key), "\" of table ", static_cast<int>(table), ": ", why));
}

absl::Status Restoration::Incoming::Advance() {
  do {
    KONSUL_ASSIGN_OR_RETURN(const bool more, rows_.Next(row_));
    if (!more) {
      done_ = true;
      return absl::OkStatus();
    }
    if (row_.key.empty() || row_.key.size() > state::TableStore::kMaxKeySize) {
      return InvalidRow(row_.table, row_.key, "a key of 1 to 511 bytes is wanted");
    }
    if (before_ && std::pair(row_.table, row_.key) <= std::pair(table_, absl::string_view(key_))) {
      return InvalidRow(row_.table, row_.key, "not in ascending order");
    }
    before_ = true;
    table_ = row_.table;
    key_.assign(row_.key.data(), row_.key.size());
  } while (!state::InfoOf(row_.table).restored);
  return absl::OkStatus();
}

absl::Status Restoration::LoadTombstones() {
  absl::Status status;
  present_.Scan(Table::kTombstones, "", [&](absl::string_view key, absl::string_view value) {
    const auto index = DecodeU64(value);
    if (!index) status = absl::DataLossError("table tombstones: damaged record");
    if (index) tombstones_.emplace(key, *index);
    return status.ok();
  });
  return status;
}

absl::Status Restoration::LoseLock(absl::string_view key, absl::string_view session) {
  ++summary_.locks_lost;
  KONSUL_ASSIGN_OR_RETURN(const auto holder, session::Find(present_, session));
  KONSUL_ASSIGN_OR_RETURN(const auto ended, session::FindLocksLeft(present_, session));
  const Duration delay =
      holder ? holder->lock_delay : ended.value_or(session::Remainder()).lock_delay;
  if (delay > Duration::zero()) {
    lost_delays_[std::string(key)] =
        absl::StrCat(EncodeU64(index_), EncodeU64(static_cast<uint64_t>(delay.count())));
  }
  return absl::OkStatus();
}

absl::Status Restoration::MergeKey(absl::string_view key, MaybeBytes now, MaybeBytes incoming,
                                   Emit emit) {
  std::optional<EntryView> before, after;
  if (now) {
    KONSUL_ASSIGN_OR_RETURN(before, record::Decode<EntryView>(*now));
  }
  if (incoming) {
    const auto decoded = record::Decode<EntryView>(*incoming);
    if (!decoded.ok()) return InvalidRow(Table::kKv, key, decoded.status().message());
    after = *decoded;
  }
  const bool same = before && after && Same(*before, *after);
  Note(Table::kKv, key, before.has_value(), after.has_value(), same);
  if (before && !before->session.empty() && (!after || after->session != before->session)) {
    KONSUL_RETURN_IF_ERROR(LoseLock(key, before->session));
  }
  if (!after) {
    // Beyond what is kept, it is enough to know that there were more.
    if (tombstones_.size() < max_tombstones_) {
      tombstones_[std::string(key)] = index_;
    } else {
      tombstones_dropped_ = index_;
    }
    return absl::OkStatus();
  }
  tombstones_.erase(std::string(key));
  EntryView entry = same ? *before : *after;
  if (same) {
    entry.create_index = Kept(before->create_index);
    entry.modify_index = Kept(before->modify_index);
  } else {
    const bool taken = !after->session.empty() && (!before || before->session != after->session);
    entry.create_index = before ? Kept(before->create_index) : index_;
    if (!mutation::On(Mutation::kRestoreKeepsIndexes)) entry.modify_index = index_;
    entry.lock_index =
        std::max(before ? before->lock_index : 0, after->lock_index) + (taken ? 1 : 0);
  }
  entry.lock_slot = 0;
  if (!entry.session.empty()) {
    if (entry.session.size() != state::kSessionIdSize) {
      return InvalidRow(Table::kKv, key, "held by what is no session");
    }
    entry.lock_slot = slot_++;
    held_.emplace(state::HeldKeyKey(entry.session, entry.lock_slot), key);
  }
  return emit(Table::kKv, key, record::Encode(entry));
}

absl::Status Restoration::MergeSession(absl::string_view id, MaybeBytes now, MaybeBytes incoming,
                                       Emit emit) {
  if (!incoming) {
    Note(Table::kSessions, id, true, false, false);
    return absl::OkStatus();
  }
  auto decoded = record::Decode<Session>(*incoming);
  if (!decoded.ok()) return InvalidRow(Table::kSessions, id, decoded.status().message());
  Session session = *std::move(decoded);
  if (session.id != id || id.size() != state::kSessionIdSize) {
    return InvalidRow(Table::kSessions, id, "of another session");
  }
  std::optional<Session> before;
  if (now) {
    KONSUL_ASSIGN_OR_RETURN(before, record::Decode<Session>(*now));
  }
  const bool same = before && state::SameRow(session, *before);
  Note(Table::kSessions, id, before.has_value(), true, same);
  session.create_index = before ? Kept(before->create_index) : index_;
  session.modify_index = same ? Kept(before->modify_index) : index_;

  absl::Status valid = state::ValidateNodeName(session.node);
  const std::vector<std::string> checks = session::ChecksOf(session);
  for (const std::string& check : checks) {
    if (valid.ok()) valid = state::ValidateCheckId(check);
  }
  if (!valid.ok()) return InvalidRow(Table::kSessions, id, valid.message());
  if (!UsesNode(session.node)) needed_.emplace(Table::kNodes, state::NodeKey(session.node));
  node_sessions_.insert(absl::StrCat(state::NodePrefix(session.node), id));
  for (const std::string& check : checks) {
    needed_.emplace(Table::kChecks, state::CheckKey(session.node, check));
    check_sessions_.insert(absl::StrCat(state::CheckPrefix(session.node, check), id));
  }
  sessions_.emplace(id);
  if (session.ttl > Duration::zero()) with_ttl_.emplace(id);
  return emit(Table::kSessions, id, record::Encode(session));
}

absl::Status Restoration::MergeDelay(absl::string_view key, MaybeBytes now, MaybeBytes incoming) {
  if (now) {
    delays_.emplace(key, *now);
    return absl::OkStatus();
  }
  constexpr size_t kHalf = sizeof(uint64_t);
  const auto length =
      incoming->size() == 2 * kHalf ? DecodeU64(incoming->substr(kHalf)) : std::nullopt;
  if (!length) return InvalidRow(Table::kLockDelays, key, "no lock delay");
  delays_.emplace(key, absl::StrCat(EncodeU64(index_), EncodeU64(*length)));
  return absl::OkStatus();
}

}  // namespace konsul::snapshot
