// GET /v1/browse/conflicts (docs/reference/api/browse.md#replication-conflicts).
#include "core/base/status.h"
#include "core/browse/feature.h"
#include "core/browse/paging.h"
#include "core/federation/conflict_access.h"
#include "core/federation/records.h"
#include "core/record/codec.h"

namespace konsul::browse {
namespace {

using federation::Conflict;

api::Answer List(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  const auto no_index = [](const state::ReadTxn&, state::WatchSet&) -> absl::StatusOr<Index> {
    return Index();
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, no_index));
  const policy::Authorizer* rights = call.caller.filter();
  const bool manages = call.caller.Allows(api::Resource::kAcl, "", api::Access::kWrite);
  const auto visit = [&](absl::string_view, absl::string_view value,
                         PageWriter& writer) -> absl::StatusOr<bool> {
    KONSUL_ASSIGN_OR_RETURN(const Conflict conflict, record::Decode<Conflict>(value));
    if (rights != nullptr && !MayRead(*rights, conflict)) return true;
    if (!manages && NeedsAclWrite(conflict)) return true;
    if (!writer.Admit()) return false;
    KONSUL_RETURN_IF_ERROR(writer.Add(conflict));
    return true;
  };
  return ReplyFromTable(call, *tables, page, Conflict::kTable, "", visit);
}

}  // namespace

api::Endpoints ConflictEndpoints() {
  return api::With(api::Tenancy::kGlobal,
                   {{.method = "GET",
                     .path = "/v1/browse/conflicts",
                     .name = "browseConflicts",
                     .about = "List replication conflicts and lost writes, page by page.",
                     .needs = api::kOperatorRead,
                     .handler = &List,
                     .reads = api::Reads::kConsistency,
                     .parameters = {"limit", "cursor"}}});
}

}  // namespace konsul::browse
