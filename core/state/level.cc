#include "core/state/level.h"

#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/state/effects.h"
#include "core/state/meta.h"
#include "core/state/scope.h"

namespace konsul::state {

constinit const uint64_t kLevelMax = kLevelShares;

uint64_t LevelOf(const ReadTxn& txn) { return ReadMetaU64(txn, kMetaLevel).value_or(0); }

OutcomeOr Apply(Effects& effects, const RaiseLevel& raise) {
  const uint64_t before = LevelOf(effects.read());
  if (raise.level <= before) return Outcome::No();
  if (before < kLevelShares && raise.level >= kLevelShares)
    KONSUL_RETURN_IF_ERROR(CountQuotaTables(effects));
  KONSUL_RETURN_IF_ERROR(effects.Put(Table::kMeta, kMetaLevel, EncodeU64(raise.level)));
  return Outcome::Done();
}

}  // namespace konsul::state

template struct konsul::record::UnionCodec<konsul::state::RaiseLevel>;
