#include "core/catalog/service_names.h"

#include <cstddef>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/list.h"
#include "core/base/status.h"
#include "core/catalog/answers.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/catalog/scans.h"
#include "core/catalog/secondary_index.h"
#include "core/catalog/tables.h"
#include "core/record/json_writer.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using api::FrozenTables;
using record::JsonWriter;
using state::Table;
using Keys = std::vector<std::string>;

// Of one service: its first tags in sorted order, until they reach this size.
constexpr size_t kShownTagBytes = 1 << 20;

void WriteService(const std::string& title, const auto& counts_by_tag, JsonWriter& json) {
  json.Key(title);
  json.BeginArray();
  size_t bytes = 0;
  for (auto it = counts_by_tag.begin(); it != counts_by_tag.end() && bytes < kShownTagBytes; ++it) {
    json.String(it->first);
    bytes += it->first.size();
  }
  json.EndArray();
}

// Collects a service's tags without a cached result, and keeps no more than are shown.
class Collector {
 public:
  Collector(const FrozenTables& tables, const Scan::Classify& classify)
      : tables_(tables), classify_(classify) {}

  // `key` is in kServiceNames. False after an error.
  bool Add(absl::string_view key) {
    absl::StatusOr<Match> match = classify_(tables_, key, "");
    status_ = match.status();
    if (!match.ok() || match->verdict != Match::Verdict::kMatched) return match.ok();
    title_ = std::move(match->title);
    for (const std::string& tag : match->texts) {
      if (tags_[tag]++ == 0) bytes_ += tag.size();
      while (bytes_ - tags_.rbegin()->first.size() >= kShownTagBytes) {
        bytes_ -= tags_.extract(tags_.rbegin()->first).key().size();
      }
    }
    return true;
  }
  absl::Status Write(JsonWriter& json) const {
    if (status_.ok() && !title_.empty()) WriteService(title_, tags_, json);
    return status_;
  }

 private:
  const FrozenTables& tables_;
  const Scan::Classify& classify_;
  absl::Status status_;
  std::string title_;
  std::map<std::string, size_t> tags_;
  size_t bytes_ = 0;
};

// `identity` is null unless hidden nodes are to be left out.
absl::StatusOr<Match> Classify(const FrozenTables& tables, absl::string_view key,
                               const record::Texts& meta, const api::RecordFilter& filter,
                               const api::Identity* identity) {
  KONSUL_ASSIGN_OR_RETURN(auto service,
                          state::FindRow<Service>(tables, key.substr(key.find('\0') + 1)));
  if (!service) return absl::DataLossError("an instance is missing");
  if (identity != nullptr && !identity->authorizer.Reads(api::Resource::kNode, service->node)) {
    return Match();
  }
  if (!meta.empty() || filter.work() > 0) {
    KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(tables, service->node));
    if (!node) return absl::DataLossError("the node of a service is missing");
    if (!HasMeta(*node, meta)) return Match();
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, Join(*node, *service)));
    if (!kept) return Match();
  }
  return Match{Match::Verdict::kMatched, std::move(service->name), std::move(service->tags)};
}

// The keys in kServiceNames of these instances, by the keys of their services.
using ByService = std::map<std::string, Keys, std::less<>>;
absl::StatusOr<ByService> Group(const FrozenTables& tables, const Keys& instances) {
  ByService groups;
  for (const std::string& key : instances) {
    KONSUL_ASSIGN_OR_RETURN(const auto service, state::FindRow<Service>(tables, key));
    if (service) groups[state::ServiceNameKey(service->name)].push_back(RowOf(*service).key);
  }
  return groups;
}

}  // namespace

api::Answer ListServices(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<ServiceNode>(call.request));
  const record::Texts meta = api::ParseNodeMeta(call.request);
  const bool reads_nodes = !meta.empty() || filter.work() > 0;
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return reads_nodes ? WatchTables(txn, watches, {Table::kServices, Table::kNodes})
                       : WatchTables(txn, watches, {Table::kServices});
  };
  // A filter must not reveal the data of hidden nodes.
  const bool by_rights = reads_nodes && !ReadsAll(call.caller, api::Resource::kNode);
  const Scan::Classify classify = [=, identity = by_rights ? call.caller.identity : nullptr](
                                      const FrozenTables& tables, absl::string_view key,
                                      absl::string_view) {
    return Classify(tables, key, meta, filter, identity.get());
  };
  api::Rows rows = {.table = Table::kServiceChanges,
                    .visible = api::VisibleByKey(api::Resource::kService),
                    .begin = [](JsonWriter& json) { json.BeginObject(); },
                    .end = [](JsonWriter& json) { json.EndObject(); }};
  ScanCache::Snapshot snapshot;
  ByService candidates;
  // Reverse DNS lookups name a different address each time, so caching their scans is useless.
  if (const std::string address = filter.Equal("ServiceAddress"); !address.empty()) {
    std::optional<Keys> instances;
    KONSUL_ASSIGN_OR_RETURN(snapshot.tables,
                            FreezeAndFind(call, By::kServiceAddress, address, instances, query));
    KONSUL_ASSIGN_OR_RETURN(candidates, Group(*snapshot.tables, instances.value_or(Keys())));
    // Whether the index has a hidden instance at this address must not show in the header.
    call.caller.filtered |= by_rights || !ReadsAll(call.caller, api::Resource::kService);
    if (instances) rows.keys.emplace();
    for (const auto& [name, keys] : candidates) rows.keys->push_back(name);
  } else {
    const Scan scan = {.name = reads_nodes ? ScanNameOf(call, by_rights) : "services",
                       .kind = Scan::Kind::kByService,
                       .table = Table::kServiceNames,
                       .classify = classify,
                       .reads_nodes = reads_nodes,
                       .optional = true};
    KONSUL_ASSIGN_OR_RETURN(snapshot, FreezeAndScan(call, query, scan));
    // With hidden services, the header that reports them must not depend on the filter.
    if (snapshot.result != nullptr && reads_nodes &&
        snapshot.result->groups.size() <= SecondaryIndex::kFoundMax &&
        ReadsAll(call.caller, api::Resource::kService)) {
      rows.keys.emplace();
      for (const auto& group : snapshot.result->groups) rows.keys->push_back(group->key);
    }
  }
  rows.write = [result = snapshot.result, candidates = std::move(candidates), classify](
                   const FrozenTables& tables, absl::string_view name, absl::string_view,
                   JsonWriter& json) -> absl::Status {
    if (result != nullptr) {
      if (const auto* group = result->Find(name)) WriteService(group->title, group->counts, json);
      return absl::OkStatus();
    }
    Collector collector(tables, classify);
    if (const auto known = candidates.find(name); known != candidates.end()) {
      for (const std::string& key : known->second) {
        if (!collector.Add(key)) break;
      }
    } else {
      tables.ScanPrefix(
          Table::kServiceNames, state::ServiceNamePrefix(name),
          [&](absl::string_view key, absl::string_view) { return collector.Add(key); });
    }
    return collector.Write(json);
  };
  return api::ListReply(call, std::move(snapshot.tables), std::move(rows));
}

}  // namespace konsul::catalog
