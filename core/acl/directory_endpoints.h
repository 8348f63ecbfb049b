// What the handlers for assignments and users share. All may suspend.
#ifndef KONSUL_CORE_ACL_DIRECTORY_ENDPOINTS_H_
#define KONSUL_CORE_ACL_DIRECTORY_ENDPOINTS_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/acl/commands.h"
#include "core/acl/tenancy.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/record/codec.h"
#include "core/state/meta.h"

namespace konsul::acl {

// The auth method of that name in the request's namespace, or else in the default one. Only in
// `name_space` if that is not empty. InvalidArgument if there is none.
absl::StatusOr<AuthMethod> FindSharedMethod(const api::Call& call, const state::ReadTxn& txn,
                                            absl::string_view name, absl::string_view name_space);

// A blocking query on the table.
inline auto FreezeTable(api::Call& call, state::Table table) {
  return api::Freeze(call, [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(table, "");
    return state::LastChange(txn, table);
  });
}

// The namespace's rows for which `select`, which may complete them, returns true.
template <typename Record>
api::Answer ListIn(api::Call& call,
                   std::function<absl::StatusOr<bool>(const state::ReadTxn&, Record&)> select) {
  KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeTable(call, Record::kTable));
  const std::string name_space = StoredNamespace(call.caller.name_space);
  const auto write = [name_space, select = std::move(select)](
                         const api::FrozenTables& txn, absl::string_view, absl::string_view value,
                         record::JsonWriter& json) -> absl::Status {
    if (!name_space.empty()) value = txn.Get(Record::kTable, value).value_or("");
    KONSUL_ASSIGN_OR_RETURN(Record row, record::Decode<Record>(value));
    if (row.name_space != name_space) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const bool selected, select(txn, row));
    row.name_space = json.name_space();
    if (selected) record::WriteJson(row, json);
    return absl::OkStatus();
  };
  // The index has the keys of the rows outside the default namespace.
  return api::ListReply(call, std::move(tables),
                        {name_space.empty() ? Record::kTable : state::Table::kAclIndex,
                         name_space.empty() ? "" : NamespacePrefix(Record::kTable, name_space),
                         write, &api::AlwaysVisible});
}

// A blocking query for the row that the path names. It sets `row`, or resets it.
template <typename Record>
auto FreezeRow(api::Call& call, std::optional<Record>& row) {
  return api::Freeze(
      call, [&](const state::ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
        watches.Key(Record::kTable, absl::AsciiStrToLower(call.rest));
        KONSUL_ASSIGN_OR_RETURN(row, FindIn<Record>(txn, call.caller.name_space, call.rest));
        return row ? Index(row->modify_index) : state::LastChange(txn, Record::kTable);
      });
}

// The row that a DELETE names; nothing if there is none to delete. An error tells a cluster
// administrator that it is in another namespace, since success would suggest that access is gone.
template <typename Record>
absl::StatusOr<std::optional<Record>> FindToDelete(const api::Call& call) {
  if (!CheckUuid(call.rest).ok())
    return absl::InvalidArgumentError(absl::StrCat("Delete a ", Record::kNoun, " by its ID"));
  KONSUL_ASSIGN_OR_RETURN(
      auto row, state::FindRow<Record>(*call.node.store.Read(), absl::AsciiStrToLower(call.rest)));
  if (!row || NamespaceOf(*row) == call.caller.name_space) return row;
  if (!IsClusterAdmin(call)) return std::nullopt;
  return absl::InvalidArgumentError(absl::StrCat("The ", Record::kNoun, " is in namespace \"",
                                                 NamespaceOf(*row), "\": delete it there"));
}

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_DIRECTORY_ENDPOINTS_H_
