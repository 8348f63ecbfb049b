#include "core/txn/txn.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "core/base/status.h"
#include "core/catalog/rules.h"
#include "core/record/codec_impl.h"
#include "core/session/rules.h"
#include "core/state/overlay.h"
#include "core/state/tombstones.h"

namespace konsul::txn {
namespace {

using state::Effects;
using state::Outcome;

std::string TooLarge() {
  return absl::StrCat("Results of the transaction are too large (> ", state::TxnResults::kBytesMax,
                      " bytes)");
}

state::OutcomeOr RunAll(Effects& effects, absl::Span<const Op> ops) {
  Outcome outcome{.success = false, .index = effects.index()};
  state::TxnResults results;
  uint32_t fit = 0;  // how many operations, until the results are too large
  for (uint32_t i = 0; i < ops.size(); ++i) {
    const auto run = [&](const auto& op) { return Run(effects, op, i, results); };
    KONSUL_ASSIGN_OR_RETURN(std::string why, std::visit(run, ops[i]));
    if (!why.empty()) outcome.txn_errors.push_back({i, std::move(why)});
    if (!results.full()) ++fit;
  }
  outcome.success = outcome.txn_errors.empty();
  if (!outcome.success) return outcome;
  if (results.full()) outcome.txn_errors.push_back({fit, TooLarge()});
  outcome.txn_results = results.Take();
  return outcome;
}

bool Writes(const kv::Op& op) { return kv::Writes(op.verb); }
template <typename Row>
bool Writes(const catalog::Op<Row>& op) {
  return op.verb != catalog::Verb::kGet;
}
bool Writes(const session::Destroy&) { return true; }

// Whether it may give back more than it brings.
bool GivesBack(const kv::Op& op) {
  return op.verb == kv::Verb::kGet || op.verb == kv::Verb::kGetOrEmpty ||
         op.verb == kv::Verb::kGetTree;
}
template <typename Row>
bool GivesBack(const catalog::Op<Row>& op) {
  return !Writes(op);
}
bool GivesBack(const session::Destroy&) { return false; }

// Whether it touches one row at most, or what it gives back.
bool IsShort(const kv::Op& op) { return op.verb != kv::Verb::kDeleteTree; }
template <typename Row>
bool IsShort(const catalog::Op<Row>& op) {
  return !Writes(op);
}
bool IsShort(const session::Destroy&) { return false; }

// On top of tables that stay as they are.
state::OutcomeOr Try(const state::ReadTxn& tables, absl::Span<const Op> ops) {
  state::Overlay overlay(tables);
  state::Tombstones none(0);
  RollingHash unused;
  state::Pace hurry;
  Effects effects(overlay, Index(), none, {}, unused, {}, hurry);
  return RunAll(effects, ops);
}

}  // namespace

state::WrittenRows Txn::ListWrites() const {
  state::WrittenRows rows;
  for (const Op& each : ops) {
    const auto* op = std::get_if<kv::Op>(&each);
    if (op == nullptr) continue;
    for (state::WrittenRow& row : op->ListWrites()) rows.push_back(std::move(row));
  }
  // A check of a key that the transaction writes is a check-and-set.
  for (const Op& each : ops) {
    const auto* op = std::get_if<kv::Op>(&each);
    if (op == nullptr ||
        (op->verb != kv::Verb::kCheckIndex && op->verb != kv::Verb::kCheckSession &&
         op->verb != kv::Verb::kCheckNotExists))
      continue;
    for (state::WrittenRow& row : rows) row.conditional = row.conditional || row.key == op->key;
  }
  return rows;
}

state::OutcomeOr Apply(Effects& effects, const Txn& txn) {
  if (txn.ops.size() > kOpsMax) {
    return Outcome::Refused(absl::StrCat("Transaction contains too many operations (",
                                         txn.ops.size(), " > ", kOpsMax, ")"));
  }
  state::Overlay overlay(effects.read());
  RollingHash unused;
  state::Tombstones& tombstones = effects.tombstones();
  state::Mentions mentions;
  Effects trial = effects.On(overlay, unused, mentions);
  const uint64_t changes = tombstones.changes();
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome, RunAll(trial, txn.ops));
  if (outcome.success) {
    KONSUL_RETURN_IF_ERROR(overlay.ApplyTo(effects));
    for (const auto& [table, key] : mentions) {
      // Streams have been told of a deletion already, unless the row never existed for them.
      if (effects.read().Get(table, key)) effects.Mention(table, key);
    }
    for (state::TxnError& each : outcome.txn_errors) {
      each.what.insert(0, "The transaction was done. ");
    }
  } else if (tombstones.changes() != changes) {
    // Their order in memory ran ahead of what is not done.
    KONSUL_RETURN_IF_ERROR(tombstones.Load(effects.read()));
  }
  overlay.Clear(effects.pace());
  return outcome;
}

bool IsReadOnly(const Txn& txn) {
  return std::none_of(txn.ops.begin(), txn.ops.end(), [](const Op& op) {
    return std::visit([](const auto& each) { return Writes(each); }, op);
  });
}

state::OutcomeOr Read(const state::ReadTxn& tables, const Txn& txn) { return Try(tables, txn.ops); }

absl::StatusOr<size_t> CheckResults(const state::ReadTxn& tables, const Txn& txn) {
  const auto gives_back = [](const Op& op) {
    return std::visit([](const auto& each) { return GivesBack(each); }, op);
  };
  // What deletes many rows is not tried twice; so nobody knows here what is left behind it.
  const auto is_long = [](const Op& op) {
    return !std::visit([](const auto& each) { return IsShort(each); }, op);
  };
  absl::Span<const Op> ops = txn.ops;
  ops = ops.first(static_cast<size_t>(std::find_if(ops.begin(), ops.end(), is_long) - ops.begin()));
  if (std::none_of(ops.begin(), ops.end(), gives_back)) return 0;
  KONSUL_ASSIGN_OR_RETURN(const Outcome outcome, Try(tables, ops));
  const bool fits = !outcome.success || outcome.txn_errors.empty();
  if (!fits) return absl::OutOfRangeError(outcome.txn_errors.front().what);
  return ResultBytes(outcome);
}

size_t ResultBytes(const Outcome& outcome) {
  size_t bytes = 0;
  for (const state::TxnResult& each : outcome.txn_results) {
    bytes += each.bytes();
  }
  return bytes;
}

}  // namespace konsul::txn

template struct konsul::record::UnionCodec<konsul::txn::Txn>;
