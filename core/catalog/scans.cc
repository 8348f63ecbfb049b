#include "core/catalog/scans.h"

#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/base/status.h"
#include "core/catalog/scan_cache.h"
#include "core/catalog/scan_state.h"
#include "core/catalog/secondary_index.h"
#include "core/http/message.h"
#include "core/record/json_writer.h"
#include "core/state/table.h"

namespace konsul::catalog {
namespace {

using api::Resource;
using state::Table;

bool SeesAll(const api::Caller& caller, const api::Rows& rows) {
  if (!ReadsAll(caller, Resource::kNode)) return false;
  if (rows.table == Table::kNodes) return true;
  if (rows.table != Table::kServiceNames || rows.prefix.empty()) {
    return ReadsAll(caller, Resource::kService);
  }
  const absl::string_view prefix = rows.prefix;
  return caller.Allows(Resource::kService, prefix.substr(0, prefix.find('\0')), api::Access::kRead);
}

}  // namespace

bool ReadsAll(const api::Caller& caller, Resource resource) {
  return caller.filter() == nullptr ||
         caller.filter()->DecidePrefix(resource, "", api::Access::kRead).allowed;
}

bool IsSelective(const api::Call& call) {
  const http::Request& request = call.request;
  return request.HasQuery("tag") || request.HasQuery("node-meta") ||
         !request.Query("filter").value_or("").empty() || !ReadsAll(call.caller, Resource::kNode);
}

std::string ScanNameOf(const api::Call& call, bool by_rights) {
  constexpr std::array<absl::string_view, 10> kIgnored = {
      "index",  "wait",  "stale",  "max_stale", "consistent",
      "cached", "token", "pretty", "near",      "dc"};
  std::string name;
  const auto add = [&](absl::string_view part) { absl::StrAppend(&name, part.size(), " ", part); };
  add(by_rights ? absl::string_view(call.caller.identity->fingerprint) : "");
  add(call.request.path);
  add(call.request.name_space);  // filters see it, and `?ns=*` also shows the default one
  for (const auto& [key, value] : call.request.query) {
    if (absl::c_linear_search(kIgnored, key)) continue;
    add(key);
    add(value);
  }
  return absl::StrCat(by_rights ? "r" : "a", name);
}

absl::StatusOr<ScanCache::Snapshot> FreezeAndScan(api::Call& call, api::Query query,
                                                  const Scan& scan) {
  if (SecondaryIndex* const index = call.node.Find<SecondaryIndex>()) {
    return index->scans().Read(call, query, scan);
  }
  if (!scan.optional) return ScanCache().Read(call, query, scan);
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  return ScanCache::Snapshot{std::move(tables), nullptr};
}

absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeAndSelect(api::Call& call,
                                                                   api::Query query,
                                                                   api::Rows& rows,
                                                                   const api::Rows::Write& wanted) {
  const bool sees_all = SeesAll(call.caller, rows);
  const auto classify = [&](const api::FrozenTables& tables, absl::string_view key,
                            absl::string_view value) -> absl::StatusOr<Match> {
    // Visibility comes first: the header that reports hidden rows must not reveal their contents.
    if (!sees_all) {
      KONSUL_ASSIGN_OR_RETURN(const bool visible, rows.visible(*call.caller.filter(), key, value));
      if (!visible) return Match{Match::Verdict::kHidden};
    }
    record::JsonWriter json(false);
    json.BeginArray();
    const size_t empty = json.size();
    KONSUL_RETURN_IF_ERROR((wanted == nullptr ? rows.write : wanted)(tables, key, value, json));
    return Match{json.size() > empty ? Match::Verdict::kMatched : Match::Verdict::kSkipped};
  };
  KONSUL_ASSIGN_OR_RETURN(ScanCache::Snapshot snapshot,
                          FreezeAndScan(call, query,
                                        {.name = ScanNameOf(call, !sees_all),
                                         .table = rows.table,
                                         .prefix = rows.prefix,
                                         .classify = classify,
                                         .reads_nodes = true,
                                         .reads_checks = true,
                                         .optional = true}));
  if (snapshot.result != nullptr) rows.keys = snapshot.result->keys;
  return std::move(snapshot.tables);
}

}  // namespace konsul::catalog
