// Transactions: several operations, all or nothing
// (https://developer.hashicorp.com/consul/api-docs/txn).
//
// An operation is a record, and beside it a function `Run(Effects&, const Op&, place, results)`
// that does it and says why it failed, or nothing.
#ifndef KONSUL_CORE_TXN_TXN_H_
#define KONSUL_CORE_TXN_TXN_H_

#include <cstddef>
#include <cstdint>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/catalog/node.h"
#include "core/kv/entry.h"
#include "core/kv/rules.h"
#include "core/record/field.h"
#include "core/session/session.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"

namespace konsul::txn {

// At most so many operations: their numbers and the index make slots of locked keys.
inline constexpr size_t kOpsMax = kv::kOpsMax;

// Append only: the place of a kind is its number in the log.
using Op =
    std::variant<kv::Op, catalog::NodeOp, session::Destroy, catalog::CheckOp, catalog::ServiceOp>;

struct Txn {
  std::vector<Op> ops;
  Duration asked = {};      // state::Effects::asked
  std::string author = {};  // state::Effects::author
  uint64_t validated = 0;   // schema::IsStale

  static constexpr uint8_t kCommand = 4;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Field("", &Txn::ops, 0), record::Field("", &Txn::asked, 1),
                        record::Bytes("", &Txn::author, 2), record::Field("", &Txn::validated, 3));
  }
  friend bool operator==(const Txn&, const Txn&) = default;
};

// Each operation sees what those before it did. When one fails, nothing is changed, and the result
// says of each that failed why.
state::OutcomeOr Apply(state::Effects& effects, const Txn& txn);

// Whether it changes nothing, whatever it finds.
bool IsReadOnly(const Txn& txn);
// Of one that is read-only, on any server, without an entry of the log.
state::OutcomeOr Read(const state::ReadTxn& tables, const Txn& txn);

// How many bytes it gives back, as far as these tables tell. OutOfRange when they do not fit into
// one answer (state::TxnResults). Once it is in the log it is done in any case, and
// Outcome::txn_errors says that its results are left out.
absl::StatusOr<size_t> CheckResults(const state::ReadTxn& tables, const Txn& txn);
// The same of what it gave back.
size_t ResultBytes(const state::Outcome& outcome);

}  // namespace konsul::txn

#endif  // KONSUL_CORE_TXN_TXN_H_
