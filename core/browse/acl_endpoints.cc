// GET /v1/browse/tokens, /v1/browse/policies and /v1/browse/roles
// (docs/reference/api/browse.md#acl-objects).
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "core/acl/commands.h"
#include "core/acl/endpoints.h"
#include "core/acl/listing.h"
#include "core/acl/tenancy.h"
#include "core/base/status.h"
#include "core/browse/feature.h"
#include "core/browse/paging.h"
#include "core/catalog/instances.h"
#include "core/state/rows.h"

namespace konsul::browse {
namespace {

using state::Table;

// The secret is never searched: that would let a reader guess it piece by piece.
template <typename Record>
bool Matches(const Search& search, const Record& object) {
  const auto in_names = [&](const auto& links) {
    return absl::c_any_of(links, [&](const auto& link) { return search.In(link.name); });
  };
  bool found = search.In(object.id) || search.In(object.description);
  if constexpr (acl::kIsToken<Record>) {
    found = found || in_names(object.roles);
  } else {
    found = found || search.In(object.name);
  }
  if constexpr (std::is_base_of_v<acl::Grantor, Record>) {
    found =
        found || in_names(object.policies) || in_names(object.services) || in_names(object.nodes);
  }
  return found;
}

template <typename Record>
api::Answer List(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  KONSUL_ASSIGN_OR_RETURN(const Search search, Search::Parse(call.request));
  const acl::Selection selection(call.request);
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    // Links show the names of policies and roles.
    std::vector<Table> read = {Record::kTable};
    if (std::is_base_of_v<acl::Grantor, Record>) read.push_back(Table::kAclPolicies);
    if (acl::kIsToken<Record>) read.push_back(Table::kAclRoles);
    return catalog::WatchTables(txn, watches, read);
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  const WallTime now = call.node.env.clock.WallNow();
  // Tokens are listed by accessor ID, and the others by name. The values of the index are IDs.
  const absl::string_view name_space = call.caller.name_space;
  const bool indexed = !acl::kIsToken<Record> || !acl::IsDefault(name_space);
  const std::string prefix = !indexed ? ""
                             : acl::kIsToken<Record>
                                 ? acl::NamespacePrefix(Record::kTable, name_space)
                                 : acl::NameKey(Record::kTable, "", name_space);
  const auto visit = [&](absl::string_view key, absl::string_view value,
                         PageWriter& writer) -> absl::StatusOr<bool> {
    KONSUL_ASSIGN_OR_RETURN(auto object, state::FindRow<Record>(*tables, indexed ? value : key));
    // The cursor must not name a token of another namespace.
    if (!object || object->name_space != selection.name_space) return true;
    if (!writer.Admit()) return false;
    if (!acl::IsLive(*object, now) || !selection.Has(*object)) return true;
    KONSUL_RETURN_IF_ERROR(acl::PresentInList(*tables, /*with_secret=*/false, *object));
    object->name_space = call.request.name_space;
    if (Matches(search, *object)) KONSUL_RETURN_IF_ERROR(writer.Add(*object));
    return true;
  };
  return ReplyFromTable(call, *tables, page, indexed ? Table::kAclIndex : Record::kTable, prefix,
                        visit);
}

template <typename Record>
api::Endpoint ListOf(absl::string_view path, std::string name, absl::string_view about,
                     std::vector<absl::string_view> parameters) {
  return {.method = "GET",
          .path = path,
          .name = std::move(name),
          .about = about,
          .needs = api::kAclRead,
          .handler = &acl::IfEnabled<List<Record>>,
          .reads = api::Reads::kBlocking,
          .parameters = std::move(parameters)};
}

}  // namespace

api::Endpoints AclEndpoints() {
  return api::With(
      api::Tenancy::kNamed,
      {ListOf<acl::Token>("/v1/browse/tokens", "browseTokens",
                          "List ACL tokens without their secrets, page by page.",
                          {"q", "policy", "role", "limit", "cursor"}),
       ListOf<acl::Policy>("/v1/browse/policies", "browsePolicies",
                           "List ACL policies without their rules, page by page.",
                           {"q", "limit", "cursor"}),
       ListOf<acl::Role>("/v1/browse/roles", "browseRoles", "List ACL roles, page by page.",
                         {"q", "policy", "limit", "cursor"})});
}

}  // namespace konsul::browse
