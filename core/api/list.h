// Lists of rows as answers. They are written while they are sent, from the tables of one moment and
// in pieces between which others have their turn; so a list costs the server the same few kilobytes
// however long it is, and a new endpoint has nothing to do for that.
#ifndef KONSUL_CORE_API_LIST_H_
#define KONSUL_CORE_API_LIST_H_

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/base/status.h"
#include "core/record/codec.h"
#include "core/record/json.h"
#include "core/state/meta.h"
#include "core/state/table_store.h"

namespace konsul::api {

// The rows of a table whose keys begin with `prefix`, ascending.
struct Rows {
  // Writes what the list shows of a row: a value, several, or nothing. Called once for each row, in
  // order.
  using Write = std::function<absl::Status(const FrozenTables& tables, absl::string_view key,
                                           absl::string_view value, record::JsonWriter& json)>;
  // What is asked of a row for its place; what is less comes first.
  using Rank = std::function<absl::StatusOr<double>(
      const FrozenTables& tables, absl::string_view key, absl::string_view value)>;
  // Whether a caller with these rights may read a row.
  using Visible = std::function<absl::StatusOr<bool>(
      const policy::Authorizer& rights, absl::string_view key, absl::string_view value)>;
  // Keys of sorted lists are held in memory.
  static constexpr size_t kRankedMax = 65'536;

  state::Table table = state::Table::kNone;
  std::string prefix;
  Write write;
  // Runs before `rank` and `write`. A list without it is an error when ACLs are enabled.
  Visible visible = nullptr;
  // What is around them; null: an array.
  std::function<void(record::JsonWriter& json)> begin = nullptr, end = nullptr;
  Rank rank = nullptr;  // null: all in the order of their keys
  // Of the rows of the table, only these; some may be missing. Nothing: all.
  std::optional<std::vector<std::string>> keys = std::nullopt;
  // What is asked gives the same list as long as its query has the same index. Then it is written
  // once (list_memory.h), unless it is sorted.
  bool lasting = false;
};

// 200 with the rows, indented when the request says `?pretty`. `tables` are those that
// the query of the answer's index has seen. Suspends. What is longer than a piece is sent as a
// stream; its tables are kept for LongReads::Options::client_time_max at most, then the rest is
// written into memory, if there is room for it.
Answer ListReply(const Call& call, std::unique_ptr<FrozenTables> tables, Rows rows);

// For a Rows::Write whose record is made of many rows. Suspends; returns the status of `tables`.
template <typename Record>
absl::Status WritePaced(const FrozenTables& tables, const Record& record,
                        record::JsonWriter& json) {
  json.SetPace([&tables] { tables.Work(record::JsonWriter::kPacedBytes).IgnoreError(); });
  record::WriteJson(record, json);
  json.SetPace(nullptr);
  return tables.status();
}

// For rows that are readable with the resource that their `member` names.
template <typename Record>
Rows::Visible VisibleBy(Resource resource, std::string Record::* member) {
  return [=](const policy::Authorizer& rights, absl::string_view,
             absl::string_view value) -> absl::StatusOr<bool> {
    KONSUL_ASSIGN_OR_RETURN(const Record record, record::Decode<Record>(value));
    return rights.Reads(resource, record.*member);
  };
}
// Likewise, named by their key up to its first zero byte.
Rows::Visible VisibleByKey(Resource resource);
// For rows that `write` filters, or that the endpoint's permission covers.
inline absl::StatusOr<bool> AlwaysVisible(const policy::Authorizer&, absl::string_view,
                                          absl::string_view) {
  return true;
}

// All records of a table, or those that `shown` is true of. To say that takes as long as reading
// each byte `work` times.
template <typename Record>
Rows AllRows(Rows::Visible visible, std::function<bool(const Record&)> shown = nullptr,
             size_t work = 0) {
  const auto write = [shown = std::move(shown), work](const FrozenTables& tables, absl::string_view,
                                                      absl::string_view value,
                                                      record::JsonWriter& json) -> absl::Status {
    KONSUL_RETURN_IF_ERROR(tables.Work(work * value.size()));
    KONSUL_ASSIGN_OR_RETURN(const Record record, record::Decode<Record>(value));
    if (shown == nullptr || shown(record)) record::WriteJson(record, json);
    return absl::OkStatus();
  };
  return {Record::kTable, "", write, std::move(visible)};
}

// The same as an answer, for tables that know their last change (state::TableInfo::changed).
template <typename Record>
Answer ListAll(Call& call, Rows::Visible visible,
               std::function<bool(const Record&)> shown = nullptr, size_t work = 0) {
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(Record::kTable, "");
    return state::LastChange(txn, Record::kTable);
  };
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<FrozenTables> tables, Freeze(call, query));
  return ListReply(call, std::move(tables),
                   AllRows<Record>(std::move(visible), std::move(shown), work));
}

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_LIST_H_
