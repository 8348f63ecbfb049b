// Whether a client's write has missed a schema (schema::IsStale). A rollback checks this itself,
// and replicated keys are exempt. Suspends as the tables do; errors are the store's.
#ifndef KONSUL_CORE_FEATURES_SCHEMA_FENCE_H_
#define KONSUL_CORE_FEATURES_SCHEMA_FENCE_H_

#include <variant>

#include "core/base/status.h"
#include "core/kv/entry.h"
#include "core/kv/schema/store.h"
#include "core/txn/txn.h"

namespace konsul::features {

inline absl::StatusOr<bool> IsStale(const state::ReadTxn& txn, const kv::Put& put) {
  return schema::IsStale(txn, put.key, put.validated);
}
inline absl::StatusOr<bool> IsStale(const state::ReadTxn& txn, const kv::Op& op) {
  return schema::IsStale(txn, op.key, op.validated);
}
inline absl::StatusOr<bool> IsStale(const state::ReadTxn& txn, const txn::Txn& command) {
  for (const txn::Op& each : command.ops) {
    const auto* op = std::get_if<kv::Op>(&each);
    if (op == nullptr || !kv::WritesValue(op->verb)) continue;
    KONSUL_ASSIGN_OR_RETURN(const bool stale, schema::IsStale(txn, op->key, command.validated));
    if (stale) return true;
  }
  return false;
}

}  // namespace konsul::features

#endif  // KONSUL_CORE_FEATURES_SCHEMA_FENCE_H_
