// What commands do to keys and values.
//
// Semantics are those of Consul's KV store (https://developer.hashicorp.com/consul/api-docs/kv):
// CreateIndex and ModifyIndex are log indexes, what changes nothing keeps ModifyIndex, a
// conditional command that does not hold changes nothing.
#ifndef KONSUL_CORE_KV_RULES_H_
#define KONSUL_CORE_KV_RULES_H_

#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/kv/entry.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"

namespace konsul::kv {

// What is said of a session that does not exist, in the words that clients match on.
std::string InvalidSession(absl::string_view id);

// The recorded or locked keys that one command deletes with trees, while other writes wait. A
// transaction gets more, because it cannot be divided into parts.
inline constexpr size_t kTreeRowsMax = 16'384, kTxnTreeRowsMax = 131'072, kTreePartKeys = 256;
// With history, and in a part, a key counts once more for each time that it has this size.
inline constexpr size_t kTreeKeyBytes = 1024;

// Deletes one part of a tree, whatever its size. No success if the tree is empty.
state::OutcomeOr DeleteFirstKeys(state::Effects& effects, absl::string_view prefix);

state::OutcomeOr Apply(state::Effects& effects, const Put& put);
state::OutcomeOr Apply(state::Effects& effects, const Delete& del);
// As a command of its own: only kLock and kUnlock.
state::OutcomeOr Apply(state::Effects& effects, const Op& op);

// Of a transaction: any verb that writes. `place` is that of the operation, and below kOpsMax.
state::OutcomeOr Apply(state::Effects& effects, const Op& op, size_t place);
inline constexpr size_t kOpsMax = 128;

// An operation of a transaction (core/txn/txn.h): why it failed, or nothing.
absl::StatusOr<std::string> Run(state::Effects& effects, const Op& op, size_t place,
                                state::TxnResults& results);

// Of a key whose session has ended: nobody holds it any more.
absl::Status Release(state::Effects& effects, absl::string_view key);
// Deletes it, locked or not. `entry` is what is there.
absl::Status Remove(state::Effects& effects, absl::string_view key, const EntryView& entry);

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_RULES_H_
