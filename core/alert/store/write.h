// The command for the named objects of alerting and of what builds on it. Apply suspends as its
// transaction does, and its errors are the store's.
#ifndef KONSUL_CORE_ALERT_STORE_WRITE_H_
#define KONSUL_CORE_ALERT_STORE_WRITE_H_

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/alert/store/records.h"
#include "core/state/command_policy.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"

namespace konsul::alert {

// Stores or deletes a row, if its ModifyIndex is `cas`; 0 stands for a missing row.
template <typename Row>
struct Write {
  Row row;
  bool remove = false;
  uint64_t cas = 0;

  static constexpr bool kIsGlobal = std::is_same_v<Row, Destination>;
  static constexpr uint8_t kCommand = Row::kWriteCommand;
  static constexpr uint64_t kLevel = Row::kLevel;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace =
      kIsGlobal ? state::InNamespace::kRefused : state::InNamespace::kChecked;
  static constexpr auto Fields() {
    return record::List(record::Embedded("", &Write::row, 0), record::Hidden(&Write::remove, 1),
                        record::Hidden(&Write::cas, 2));
  }
  friend bool operator==(const Write&, const Write&) = default;
};

template <typename Row>
state::OutcomeOr Apply(state::Effects& effects, const Write<Row>& write) {
  using state::Outcome;
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Row>(effects.read(), write.row.name));
  if ((before ? before->modify_index : 0) != write.cas) return Outcome::No();
  if (write.remove) {
    if (before) KONSUL_RETURN_IF_ERROR(effects.Delete(Row::kTable, write.row.name));
    return Outcome::Done();
  }
  if (const absl::Status valid = write.row.Validate(); !valid.ok())
    return Outcome::Refused(std::string(valid.message()));
  if constexpr (std::is_same_v<Row, Rule>) {
    if (write.row.LevelOfType() > std::max(state::LevelOf(effects.read()), Rule::kLevel))
      return Outcome::Refused("Type: upgrade all servers first");
  }
  size_t rows = 0;
  effects.read().Scan(Row::kTable, "",
                      [&](auto, auto) { return !before && ++rows < Row::kRowsMax; });
  if (rows == Row::kRowsMax)
    return Outcome::Refused(absl::StrCat("No room for another ", Row::kNoun, ": the limit is ",
                                         rows, ". Delete one first"));
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, write.row, before));
  return Outcome::Done();
}

}  // namespace konsul::alert

#endif  // KONSUL_CORE_ALERT_STORE_WRITE_H_
