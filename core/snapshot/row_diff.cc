#include "core/snapshot/row_diff.h"

#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/base/status.h"
#include "core/record/diff.h"
#include "core/state/meta.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::snapshot {
namespace {

using state::Row;
using state::RowSource;

absl::StatusOr<std::vector<std::string>> FieldsThatDiffer(const Row& before, const Row& after) {
  using Labels = absl::StatusOr<std::vector<std::string>>;
  return VisitRecord(before.table, Labels(), [&]<typename Record>() -> Labels {
    KONSUL_ASSIGN_OR_RETURN(const Record old, record::Decode<Record>(before.value));
    KONSUL_ASSIGN_OR_RETURN(const Record now, record::Decode<Record>(after.value));
    return record::Differences(old, now);
  });
}

// The row as its namespace sees it.
Row Seen(const Row& row) {
  const auto scoped =
      row.table == state::Table::kScoped ? state::ScopedKey::Parse(row.key) : std::nullopt;
  return scoped ? Row{scoped->table, scoped->key, row.value} : row;
}

// A source with the row that it stands at.
class Side {
 public:
  explicit Side(RowSource& source) : source_(source) {}

  // To the next row of a table that people know.
  absl::Status Advance() {
    do {
      KONSUL_ASSIGN_OR_RETURN(there_, source_.Next(row_));
    } while (there_ && state::InfoOf(Seen(row_).table).noun.empty());
    return absl::OkStatus();
  }
  bool there() const { return there_; }
  const Row& row() const { return row_; }
  // It has a row, and `other` is further.
  bool Before(const Side& other) const {
    if (!there_ || !other.there_) return there_;
    if (row_.table != other.row_.table) return row_.table < other.row_.table;
    return row_.key < other.row_.key;
  }

 private:
  RowSource& source_;
  Row row_;
  bool there_ = false;
};

class Comparer {
 public:
  explicit Comparer(size_t first_max) : first_max_(first_max) {}

  absl::Status OneSided(const Row& row, Change change) {
    KONSUL_RETURN_IF_ERROR(Learn(row));
    diff_.tables.of(Seen(row).table).Add(change);
    return Keep(row, change, {});
  }
  absl::Status Both(const Row& before, const Row& after) {
    KONSUL_RETURN_IF_ERROR(Learn(before));
    KONSUL_RETURN_IF_ERROR(Learn(after));
    if (before.value == after.value) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(std::vector<std::string> fields,
                            FieldsThatDiffer(Seen(before), Seen(after)));
    diff_.tables.of(Seen(before).table).Add(Change::kChanged);
    return Keep(after, Change::kChanged, std::move(fields));
  }
  RowDiff Take() { return std::move(diff_); }

 private:
  absl::Status Learn(const Row& row) {
    if (row.table != tenant::Namespace::kTable) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const auto space, record::Decode<tenant::Namespace>(row.value));
    namespaces_[state::EncodeU64(space.id)] = space.name;
    return absl::OkStatus();
  }
  absl::Status Keep(const Row& row, Change change, std::vector<std::string> fields) {
    if (diff_.first.size() >= first_max_) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(std::string name, NameOf(Seen(row)));
    if (row.table == state::Table::kScoped) {
      name = absl::StrCat("[", namespaces_[std::string(row.key.substr(0, sizeof(uint64_t)))], "] ",
                          name);
    }
    diff_.first.push_back({Seen(row).table, std::move(name), change, std::move(fields)});
    return absl::OkStatus();
  }

  const size_t first_max_;
  RowDiff diff_;
  std::map<std::string, std::string> namespaces_;  // names by encoded ID
};

}  // namespace

absl::string_view NameOf(Change change) {
  switch (change) {
    case Change::kAdded:
      return "added";
    case Change::kChanged:
      return "changed";
    case Change::kRemoved:
      return "removed";
  }
  return "";
}

uint64_t RowDiff::all() const {
  uint64_t sum = 0;
  for (const ChangeCounts& counts : tables) sum += counts.all();
  return sum;
}

absl::StatusOr<std::string> NameOf(const Row& row) {
  using Name = absl::StatusOr<std::string>;
  // Parts of a key are apart by a zero byte.
  const std::string key = absl::StrReplaceAll(row.key, {{{"\0", 1}, "/"}});
  return VisitRecord(row.table, Name(key), [&]<typename Record>() -> Name {
    if constexpr (requires(const Record& record) { record.Title(); }) {
      KONSUL_ASSIGN_OR_RETURN(const Record record, record::Decode<Record>(row.value));
      return record.Title();
    } else {
      return row.table == state::Table::kKv ? std::string(row.key) : key;
    }
  });
}

absl::StatusOr<RowDiff> Compare(RowSource& before, RowSource& after, size_t first_max) {
  Side a(before);
  Side b(after);
  Comparer comparer(first_max);
  KONSUL_RETURN_IF_ERROR(a.Advance());
  KONSUL_RETURN_IF_ERROR(b.Advance());
  while (a.there() || b.there()) {
    if (a.Before(b)) {
      KONSUL_RETURN_IF_ERROR(comparer.OneSided(a.row(), Change::kRemoved));
      KONSUL_RETURN_IF_ERROR(a.Advance());
    } else if (b.Before(a)) {
      KONSUL_RETURN_IF_ERROR(comparer.OneSided(b.row(), Change::kAdded));
      KONSUL_RETURN_IF_ERROR(b.Advance());
    } else {
      KONSUL_RETURN_IF_ERROR(comparer.Both(a.row(), b.row()));
      KONSUL_RETURN_IF_ERROR(a.Advance());
      KONSUL_RETURN_IF_ERROR(b.Advance());
    }
  }
  return comparer.Take();
}

}  // namespace konsul::snapshot
