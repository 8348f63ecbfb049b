#include "core/idempotency/receipts.h"

#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::idempotency {
namespace {

using state::Outcome;
using state::Table;

constexpr size_t kDeletionsMax = 512;  // of one command
// Beyond the limit, as in docs/reference/limits.md#shares.
constexpr uint64_t kReserveBytes = kGenerationBytesMax / 8, kShareBytes = kReserveBytes / 8;

std::string RowKey(uint64_t generation, absl::string_view key = "") {
  return absl::StrCat(state::EncodeU64(generation), key);
}

uint64_t ShareUsed(const state::ReadTxn& txn, absl::string_view key) {
  const auto row = state::FindRow<Receipt>(txn, key).value_or(std::nullopt);
  return row ? state::DecodeU64(row->outcome).value_or(0) : 0;
}

Outcome Carrying(const Receipt& receipt) {
  return {.txn_results = {{.key = "", .entry = record::Encode(receipt)}}};
}

}  // namespace

state::OutcomeOr Apply(state::Effects& effects, const Once& once,
                       absl::FunctionRef<state::OutcomeOr()> apply) {
  if (RowKey(0, once.key).size() > state::TableStore::kMaxKeySize)
    return Outcome::Refused("malformed command");
  const state::ReadTxn& txn = effects.read();
  KONSUL_ASSIGN_OR_RETURN(const uint64_t generation, state::ReadMetaU64(txn, kMetaGeneration));
  for (const uint64_t each : {generation, generation - 1}) {
    KONSUL_ASSIGN_OR_RETURN(const std::optional<Receipt> first,
                            state::FindRow<Receipt>(txn, RowKey(each, once.key)));
    if (!first) continue;
    if (first->request == once.request) return Carrying(*first);
    return Outcome::Refused(absl::StrCat(kReused, ": use a new key for each write"));
  }
  KONSUL_ASSIGN_OR_RETURN(const uint64_t bytes, state::ReadMetaU64(txn, kMetaBytes));
  const bool is_full = bytes >= kGenerationBytesMax;
  // A token's use of the reserve is a row that is deleted with its generation.
  const std::string share_key = RowKey(generation, once.key.substr(0, once.key.find('\0')));
  const uint64_t share_used = is_full ? ShareUsed(txn, share_key) : 0;
  const bool has_share = is_full && state::LevelOf(txn) >= state::kLevelShares &&
                         bytes < kGenerationBytesMax + kReserveBytes && share_used < kShareBytes;
  if (is_full && !has_share)
    return Outcome::Refused(absl::StrCat(kFull, "; nothing was written. Retry within two minutes"));

  KONSUL_ASSIGN_OR_RETURN(Outcome outcome, apply());
  if (!outcome.error.empty()) return outcome;
  outcome.index = effects.index();
  Receipt receipt{once.request, std::string(once.id), record::Encode(outcome)};
  Outcome response = Carrying(receipt);
  // The texts of errors may differ between versions, and rows must not.
  for (state::TxnError& error : outcome.txn_errors) error.what.clear();
  size_t results = 0;
  for (const state::TxnResult& result : outcome.txn_results) results += result.bytes();
  if (results > (2 * bytes < kGenerationBytesMax ? kResultBytesMax : 0)) {
    outcome.txn_results.clear();
    outcome.txn_errors = {{}};
  }
  receipt.outcome = record::Encode(outcome);
  const std::string key = RowKey(generation, once.key), row = record::Encode(receipt);
  KONSUL_RETURN_IF_ERROR(effects.Put(Receipt::kTable, key, row));
  KONSUL_RETURN_IF_ERROR(
      effects.Put(Table::kMeta, kMetaBytes, state::EncodeU64(bytes + key.size() + row.size())));
  if (has_share) {
    const Receipt share{.outcome = state::EncodeU64(share_used + key.size() + row.size())};
    KONSUL_RETURN_IF_ERROR(effects.Put(Receipt::kTable, share_key, record::Encode(share)));
  }
  return response;
}

state::OutcomeOr Apply(state::Effects& effects, const Rotate& rotate) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t generation,
                          state::ReadMetaU64(effects.read(), kMetaGeneration));
  if (generation != rotate.generation) return Outcome::No();
  std::vector<std::string> old;
  effects.read().ScanPrefix(Receipt::kTable, RowKey(generation - 1),
                            [&](absl::string_view key, absl::string_view) {
                              old.emplace_back(key);
                              return old.size() < kDeletionsMax;
                            });
  for (const std::string& key : old) KONSUL_RETURN_IF_ERROR(effects.Delete(Receipt::kTable, key));
  if (old.size() == kDeletionsMax) return Outcome::No();
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaBytes, state::EncodeU64(0)));
  KONSUL_RETURN_IF_ERROR(
      effects.Put(Table::kMeta, kMetaGeneration, state::EncodeU64(generation + 1)));
  return Outcome::Done();
}

}  // namespace konsul::idempotency

namespace konsul::record {

template struct Codec<idempotency::Receipt>;
template struct UnionCodec<idempotency::Once>;
template struct UnionCodec<idempotency::Rotate>;

}  // namespace konsul::record
