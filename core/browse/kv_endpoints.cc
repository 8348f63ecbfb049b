// GET /v1/browse/kv and /v1/browse/kv-usage (docs/reference/api/browse.md#keys).
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "core/acl/policy/denial.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/browse/feature.h"
#include "core/browse/paging.h"
#include "core/kv/access.h"
#include "core/kv/reader.h"
#include "core/record/json_impl.h"
#include "core/state/change_log.h"
#include "core/state/change_reader.h"

namespace konsul::browse {
namespace {

using api::Resource;
using record::Field;
using record::kNotStored;

// How many commands IndexOf examines; it cannot yield.
constexpr size_t kRecentCommandsMax = 1024;

struct KeyItem {
  std::string key;
  bool folder = false;
  uint64_t size = 0, flags = 0, modify_index = 0;
  std::string session = {};

  static constexpr auto Fields() {
    return record::List(
        Field("Key", &KeyItem::key, kNotStored),
        Field("Folder", &KeyItem::folder, kNotStored).About("If true, the other fields are empty."),
        Field("Size", &KeyItem::size, kNotStored).About("Bytes of the value."),
        Field("Flags", &KeyItem::flags, kNotStored),
        Field("ModifyIndex", &KeyItem::modify_index, kNotStored),
        Field("Session", &KeyItem::session, kNotStored).About("The lock holder, or empty."));
  }
};

struct Usage {
  uint64_t keys = 0, bytes = 0, locked = 0;

  static constexpr auto Fields() {
    return record::List(Field("Keys", &Usage::keys, kNotStored),
                        Field("Bytes", &Usage::bytes, kNotStored).About("Of the values."),
                        Field("Locked", &Usage::locked, kNotStored).About("Keys with a lock."));
  }
};

// The exact index of a prefix takes a scan of all keys below it, but any index from its last change
// to the present serves a blocking query. This is the client's own if the change log shows nothing
// newer below the prefix, and otherwise the present. Call in the turn that froze the tables.
Index IndexOf(const state::ChangeLog& log, absl::string_view prefix, Index known) {
  if (known == Index() || known < log.floor() || known >= log.end()) return log.end();
  const auto& commands = log.groups();
  const size_t first = log.FirstAfter(known);
  if (commands.size() - first > kRecentCommandsMax) return log.end();
  for (size_t i = first; i < commands.size(); ++i) {
    if (state::DeletesRange(commands[i], state::Table::kKv, prefix)) return log.end();
    const auto& changes = commands[i].changes;
    const auto change = std::partition_point(changes.begin(), changes.end(), [&](const auto& each) {
      return each.table != state::Table::kKv ? each.table < state::Table::kKv : each.key < prefix;
    });
    if (change != changes.end() && change->table == state::Table::kKv &&
        absl::StartsWith(change->key, prefix)) {
      return log.end();
    }
  }
  return known;
}

// The first key after all that start with `prefix`; empty if there can be none.
std::string After(absl::string_view prefix) {
  std::string key(prefix.substr(0, prefix.find_last_not_of('\xff') + 1));
  if (!key.empty()) key.back() = static_cast<char>(static_cast<unsigned char>(key.back()) + 1);
  return key;
}

// A short prefix of a hidden key below which all keys are hidden, if there is one.
std::optional<absl::string_view> HiddenPrefix(const policy::Authorizer& rights,
                                              absl::string_view key) {
  if (!policy::DeniesPrefix(rights, Resource::kKey, key)) return std::nullopt;
  size_t low = 0;
  while (low < key.size()) {
    const absl::string_view half = key.substr(0, std::midpoint(low, key.size()));
    if (policy::DeniesPrefix(rights, Resource::kKey, half)) {
      key = half;
    } else {
      low = half.size() + 1;
    }
  }
  return key;
}

// Visits the readable keys below `prefix`, starting at `from`. `visit` returns a prefix of the key
// to skip with a seek, or nothing to continue. Hidden prefixes are skipped in the same way.
using Skip = std::optional<absl::string_view>;
constexpr Skip kStop = "";
absl::Status ScanVisible(const api::Caller& caller, const api::FrozenTables& tables,
                         absl::string_view prefix, std::string from,
                         absl::FunctionRef<Skip(absl::string_view, const kv::EntryView&)> visit) {
  std::string next;
  const auto step = [&](absl::string_view key, const kv::EntryView& entry) {
    const bool visible = caller.filter() == nullptr || caller.Sees(Resource::kKey, key);
    const Skip skip = visible ? visit(key, entry) : HiddenPrefix(*caller.filter(), key);
    if (skip) next = After(*skip);
    return !skip;
  };
  do {
    KONSUL_RETURN_IF_ERROR(kv::Scan(tables, prefix, from, step).status());
    from = std::exchange(next, {});
  } while (!from.empty());
  return tables.status();
}

api::Answer ListKeys(api::Call& call) {
  const std::string prefix(call.request.Query("prefix").value_or(""));
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  KONSUL_RETURN_IF_ERROR(kv::AuthorizeList(call.caller, call.node, prefix));
  KONSUL_ASSIGN_OR_RETURN(const api::ReadParameters read, api::ParseRead(call.request));
  const auto query = [&](const state::ReadTxn&, state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Prefix(state::Table::kKv, prefix);
    return IndexOf(call.node.streams.changes, prefix, Index(read.index));
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  const auto fill = [&](PageWriter& writer) -> absl::StatusOr<std::string> {
    absl::StatusOr<std::string> cursor = std::string();
    const auto visit = [&](absl::string_view key, const kv::EntryView& entry) -> Skip {
      const size_t slash = key.find('/', prefix.size());
      const Skip folder = slash == absl::string_view::npos ? Skip() : key.substr(0, slash + 1);
      if (!writer.Admit()) {
        cursor = std::string(folder.value_or(key));
        return kStop;
      }
      const KeyItem item = folder ? KeyItem{std::string(*folder), true}
                                  : KeyItem{std::string(key),   false,
                                            entry.value.size(), entry.flags,
                                            entry.modify_index, std::string(entry.session)};
      if (absl::Status added = writer.Add(item); !added.ok()) cursor = std::move(added);
      return cursor.ok() ? folder : kStop;
    };
    KONSUL_RETURN_IF_ERROR(
        ScanVisible(call.caller, *tables, prefix, std::max(prefix, page.from), visit));
    return cursor;
  };
  return PageWriter::Reply(call, *tables, page, fill);
}

api::Answer MeasureKeys(api::Call& call) {
  const std::string prefix(call.request.Query("prefix").value_or(""));
  KONSUL_RETURN_IF_ERROR(kv::AuthorizeList(call.caller, call.node, prefix));
  const auto query = [&](const state::ReadTxn&, state::WatchSet&) -> absl::StatusOr<Index> {
    return call.node.streams.changes.end();
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  Usage usage;
  const auto count = [&](absl::string_view, const kv::EntryView& entry) {
    ++usage.keys;
    usage.bytes += entry.value.size();
    usage.locked += !entry.session.empty();
    return Skip();
  };
  KONSUL_RETURN_IF_ERROR(ScanVisible(call.caller, *tables, prefix, prefix, count));
  return api::RecordReply(call.request, usage);
}

}  // namespace

api::Endpoints KvEndpoints() {
  return {{.method = "GET",
           .path = "/v1/browse/kv",
           .name = "browseKv",
           .about = "List the keys and folders of one level, page by page.",
           .needs = api::kKeyRead,
           .handler = &ListKeys,
           .reads = api::Reads::kBlocking,
           .parameters = {"prefix", "limit", "cursor"},
           .records = {{"BrowseKey", &record::Describe<KeyItem>}}},
          {.method = "GET",
           .path = "/v1/browse/kv-usage",
           .name = "browseKvUsage",
           .about = "Count the keys, bytes and locks below a prefix.",
           .needs = api::kKeyRead,
           .handler = &MeasureKeys,
           .reads = api::Reads::kConsistency,
           .parameters = {"prefix"},
           .records = {{"BrowseKvUsage", &record::Describe<Usage>}}}};
}

}  // namespace konsul::browse
