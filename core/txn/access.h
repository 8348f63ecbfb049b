// Access control for transactions: writes are checked before, and reads are filtered after. Both
// may suspend.
#ifndef KONSUL_CORE_TXN_ACCESS_H_
#define KONSUL_CORE_TXN_ACCESS_H_

#include <vector>

#include "core/api/endpoint.h"
#include "core/txn/txn.h"

namespace konsul::txn {

// The operations that are denied. A `get` of a hidden key becomes a `get-or-empty`, so that its
// failure does not tell whether the key exists.
absl::StatusOr<std::vector<state::TxnError>> Authorize(api::Call& call, Txn& txn);

absl::Status FilterResults(const api::Call& call, state::Outcome& outcome);

}  // namespace konsul::txn

#endif  // KONSUL_CORE_TXN_ACCESS_H_
