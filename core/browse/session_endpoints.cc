// GET /v1/browse/sessions and /v1/browse/locks (docs/reference/api/browse.md#sessions-and-locks).
#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/base/status.h"
#include "core/browse/feature.h"
#include "core/browse/paging.h"
#include "core/browse/summaries.h"
#include "core/kv/reader.h"
#include "core/record/json_impl.h"
#include "core/session/reader.h"
#include "core/state/keys.h"
#include "core/state/meta.h"

namespace konsul::browse {
namespace {

using api::Resource;
using record::Field;
using record::kNotStored;
using state::Table;

struct SessionItem : session::Session {
  uint64_t locks = 0;

  static constexpr auto Fields() {
    return Session::Fields()([](auto... inherited) {
      return record::List(
          inherited...,
          Field("Locks", &SessionItem::locks, kNotStored).About("Readable keys that it holds."));
    });
  }
};

struct LockItem {
  std::string key, session;
  uint64_t lock_index = 0;

  static constexpr auto Fields() {
    return record::List(Field("Key", &LockItem::key, kNotStored),
                        Field("Session", &LockItem::session, kNotStored),
                        Field("LockIndex", &LockItem::lock_index, kNotStored));
  }
};

Index WatchLocks(api::Node& node, state::WatchSet& watches, absl::string_view session) {
  watches.Prefix(Table::kSessionKeys, session);
  Summaries* const summaries = node.Find<Summaries>();
  return summaries != nullptr ? summaries->LocksIndex() : node.streams.changes.end();
}

// A list of locks reveals key names, so acl.enable_key_list_policy applies to it.
bool SeesLock(const api::Call& call, absl::string_view key) {
  const bool visible = call.caller.Allows(
      Resource::kKey, key,
      call.node.options.acl.key_list_policy ? api::Access::kList : api::Access::kRead);
  call.caller.filtered |= !visible;
  return visible;
}

api::Answer ListSessions(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  KONSUL_ASSIGN_OR_RETURN(const Search search, Search::Parse(call.request));
  const absl::string_view node = call.request.Query("node").value_or("");
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Prefix(Table::kSessions, "");
    const Index locks = WatchLocks(call.node, watches, "");
    KONSUL_ASSIGN_OR_RETURN(const Index sessions, state::LastChange(txn, Table::kSessions));
    return std::max(locks, sessions);
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  // In both tables, the session's ID follows the prefix.
  const Table table = node.empty() ? Table::kSessions : Table::kNodeSessions;
  const std::string prefix = node.empty() ? "" : state::NodePrefix(node);
  const auto visit = [&](absl::string_view id, auto, PageWriter& writer) -> absl::StatusOr<bool> {
    KONSUL_ASSIGN_OR_RETURN(auto found, session::Find(*tables, id));
    if (!found || !call.caller.Sees(Resource::kSession, found->node)) return true;
    if (!writer.Admit()) return false;
    if (!search.In(id) && !search.In(found->name) && !search.In(found->node)) return true;
    SessionItem item{*std::move(found)};
    tables->ScanPrefix(Table::kSessionKeys, item.id, [&](auto, absl::string_view key) {
      item.locks += SeesLock(call, key);
      return true;
    });
    KONSUL_RETURN_IF_ERROR(writer.Add(item));
    return true;
  };
  return ReplyFromTable(call, *tables, page, table, prefix, visit);
}

api::Answer ListLocks(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  const std::string session = absl::AsciiStrToLower(call.request.Query("session").value_or(""));
  if (!session.empty() && session.size() != state::kSessionIdSize) {
    return absl::InvalidArgumentError("Invalid session: give a complete session ID, or omit it");
  }
  const auto query = [&](const state::ReadTxn&, state::WatchSet& watches) -> absl::StatusOr<Index> {
    return WatchLocks(call.node, watches, session);
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  const auto visit = [&](auto, absl::string_view key, PageWriter& writer) -> absl::StatusOr<bool> {
    if (!SeesLock(call, key)) return true;
    if (!writer.Admit()) return false;
    KONSUL_ASSIGN_OR_RETURN(const auto entry, kv::Find(*tables, key));
    if (!entry) return absl::DataLossError("a locked key is missing");
    KONSUL_RETURN_IF_ERROR(
        writer.Add(LockItem{std::string(key), std::string(entry->session), entry->lock_index}));
    return true;
  };
  return ReplyFromTable(call, *tables, page, Table::kSessionKeys, session, visit);
}

}  // namespace

api::Endpoints SessionEndpoints() {
  return {{.method = "GET",
           .path = "/v1/browse/sessions",
           .name = "browseSessions",
           .about = "List sessions with their number of locks, page by page.",
           .needs = api::kSessionRead.Rows(Resource::kKey),
           .handler = &ListSessions,
           .reads = api::Reads::kBlocking,
           .parameters = {"node", "q", "limit", "cursor"},
           .records = {{"BrowseSession", &record::Describe<SessionItem>}}},
          {.method = "GET",
           .path = "/v1/browse/locks",
           .name = "browseLocks",
           .about = "List locked keys, page by page.",
           .needs = api::kKeyRead.Rows(),
           .handler = &ListLocks,
           .reads = api::Reads::kBlocking,
           .parameters = {"session", "limit", "cursor"},
           .records = {{"BrowseLock", &record::Describe<LockItem>}}}};
}

}  // namespace konsul::browse
