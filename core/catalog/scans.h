// How endpoints use the ScanCache (scan_cache.h). Errors are those of ScanCache::Read.
#ifndef KONSUL_CORE_CATALOG_SCANS_H_
#define KONSUL_CORE_CATALOG_SCANS_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/catalog/scan_cache.h"
#include "core/catalog/scan_state.h"

namespace konsul::catalog {

// Whether the caller may read every name of this kind. Never suspends.
bool ReadsAll(const api::Caller& caller, api::Resource resource);
// Whether `tag`, `node-meta`, `filter` or node ACLs may shorten a list. Never suspends.
bool IsSelective(const api::Call& call);
// The request's path and query, without the parameters that cannot affect which rows match. With
// `by_rights`, only callers with the same ACL rules share it. Never suspends.
std::string ScanNameOf(const api::Call& call, bool by_rights);

// As ScanCache::Read. On a node without a cache, an optional scan has no result, and any other
// reads its whole range. Suspends.
absl::StatusOr<ScanCache::Snapshot> FreezeAndScan(api::Call& call, api::Query query,
                                                  const Scan& scan);

// As api::Freeze, for a list that may show few of its rows. Unless too many match, it limits
// `rows.keys` to the visible rows for which `wanted` writes something. `wanted` must depend only on
// the request's target and on the row's node, service and checks; null: `rows.write`. Suspends.
absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeAndSelect(
    api::Call& call, api::Query query, api::Rows& rows, const api::Rows::Write& wanted = nullptr);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SCANS_H_
