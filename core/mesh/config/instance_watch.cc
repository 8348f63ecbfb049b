#include "core/mesh/config/instance_watch.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/api/parameters.h"
#include "core/api/segments.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/catalog/service.h"
#include "core/http/message.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/table.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {
namespace {

using state::Table;

constexpr size_t kBytesMax = 256 << 10;  // that are read in one time slice

// Stored as the deleter of an element of http::Parked::held, where it can be found by its type.
struct Seen {
  std::string digest;
  std::set<std::string> names;  // of the instances
  void operator()(void*) const {}
};

const Seen* SeenBy(const http::Request& request) {
  if (request.parked == nullptr) return nullptr;
  for (const std::shared_ptr<void>& each : request.parked->held) {
    if (const Seen* seen = std::get_deleter<Seen>(each)) return seen;
  }
  return nullptr;
}

}  // namespace

// A client that is ahead of this server has a list that was not seen here.
bool InstanceWatch::StartsWaiting() const {
  if (call_.read.blocking == nullptr || call_.request.parked != nullptr) return false;
  const auto& identity = call_.caller.identity;
  return api::ParseRead(call_.request).value_or(api::ReadParameters()).index ==
         std::max(index_, identity == nullptr ? Index() : identity->changed).value;
}

absl::StatusOr<std::string> InstanceWatch::WatchServices(const state::ReadTxn& txn,
                                                         state::WatchSet& watches,
                                                         const std::vector<std::string>& keys,
                                                         std::set<std::string>& names) const {
  // Known names need no decoding: another instance changes the keys in the digest, and an instance
  // that changes its name changes the index of the old one.
  const bool known = !names.empty();
  std::string present;
  // Its own instances decide whether the wildcard of a gateway covers it.
  names.insert(state::ServiceNameKey(call_.rest));
  size_t bytes = 0;
  const std::string prefix = EntryKey(kTerminatingGateway, Name("", call_.node.name_space).Key());
  txn.ScanPrefix(Entry::kTable, prefix, [&](absl::string_view key, absl::string_view value) {
    names.emplace(key.substr(prefix.size()));
    bytes += api::LongReads::kRowBytes + value.size();
    return bytes <= kBytesMax;
  });
  for (const std::string& key : keys) {
    const std::optional<absl::string_view> row = txn.Get(Table::kServices, key);
    bytes += row.value_or("").size();
    if (bytes > kBytesMax) break;
    if (!row) continue;
    absl::StrAppend(&present, " ", key.size(), ":", key);
    if (known) continue;
    KONSUL_ASSIGN_OR_RETURN(const auto instance, record::Decode<catalog::Service>(*row));
    names.insert(state::ServiceNameKey(instance.name));
  }
  if (bytes > kBytesMax) return "";
  watches.Prefix(Table::kServices, "");  // for instances under other names
  KONSUL_ASSIGN_OR_RETURN(const Index entries, state::LastChange(txn, Entry::kTable));
  std::string seen = ToString(entries) + present;
  for (const std::string& name : names) {
    if (name.size() > state::TableStore::kMaxKeySize || !txn.Get(Table::kServiceChanges, name)) {
      continue;
    }
    KONSUL_ASSIGN_OR_RETURN(const Index index, health_ ? catalog::WatchHealth(txn, watches, name)
                                                       : catalog::WatchService(txn, watches, name));
    absl::StrAppend(&seen, " ", index.value, " ", name.size(), ":", name);
  }
  return ToHex(HashContent(seen));
}

absl::StatusOr<Index> InstanceWatch::Evaluate(const state::ReadTxn& paced, state::WatchSet& watches,
                                              const Keys& keys) {
  std::vector<Table> tables = {Table::kServices, Table::kNodes};
  if (health_) tables.push_back(Table::kChecks);
  watches.Prefix(Entry::kTable, kind_.empty() ? "" : EntryKey(kind_, ""));
  const auto read_index = [&](const state::ReadTxn& txn, state::WatchSet& named) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(index_, catalog::WatchTables(txn, named, tables));

    KONSUL_ASSIGN_OR_RETURN(const Index entries, state::LastChange(txn, Entry::kTable));
    index_ = std::max(index_, entries);
    return absl::OkStatus();
  };
  if (keys && call_.read.blocking != nullptr && !api::IsRestricted(call_.caller)) {
    // The same moment as `paced`, but all watches can be named before anything suspends.
    const std::unique_ptr<state::ReadTxn> txn = call_.node.store.Read();
    state::WatchSet unused(false);
    KONSUL_RETURN_IF_ERROR(read_index(*txn, unused));
    const Seen* seen = SeenBy(call_.request);
    if (seen != nullptr || StartsWaiting()) {
      std::set<std::string> names;
      if (seen != nullptr) names = seen->names;
      KONSUL_ASSIGN_OR_RETURN(const std::string digest, WatchServices(*txn, watches, *keys, names));
      if (seen != nullptr && seen->digest == digest) return Index();
      if (seen == nullptr && !digest.empty()) {
        call_.held.emplace_back(nullptr, Seen{digest, std::move(names)});
        return index_;
      }
    }
  }
  KONSUL_RETURN_IF_ERROR(read_index(paced, watches));
  return index_;
}

}  // namespace konsul::mesh
