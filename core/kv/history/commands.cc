#include "core/kv/history/commands.h"

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/kv/history/recorder.h"
#include "core/kv/reader.h"
#include "core/kv/rules.h"
#include "core/kv/schema/checker.h"
#include "core/record/codec_impl.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::history {
namespace {

using state::Effects;
using state::Outcome;
using state::OutcomeOr;
using state::ReadTxn;

std::string Quoted(absl::string_view text) {
  return absl::StrCat("\"", absl::Utf8SafeCEscape(text), "\"");
}

absl::Status NoteRulesChanged(Effects& effects) {
  return effects.Put(state::Table::kMeta, kMetaRules, state::EncodeU64(effects.index().value));
}

// Owns its values, because applying it may evict the versions that they come from.
struct Plan {
  std::vector<kv::Entry> puts;
  std::vector<std::string> deletions;
  RollbackResult result;
  size_t bytes = 0;
};

absl::Status CheckUnchanged(const ReadTxn& txn, const Scope& scope, uint64_t since) {
  Index last;
  if (scope.prefix) {
    KONSUL_ASSIGN_OR_RETURN(last, kv::List(txn, scope.key, [](auto, const auto&) {}));
  } else {
    KONSUL_ASSIGN_OR_RETURN(const kv::Lookup lookup, kv::Get(txn, scope.key));
    last = lookup.index;
  }
  if (last.value <= since) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(Quoted(scope.key), " changed at index ",
                                                    last.value, ", after index ", since,
                                                    "; review the change and retry"));
}

absl::Status AddToPlan(const ReadTxn& txn, const std::string& key, std::optional<kv::Entry> wanted,
                       Plan& plan) {
  KONSUL_ASSIGN_OR_RETURN(const auto current, kv::Find(txn, key));
  const bool same = wanted && current
                        ? wanted->value == current->value && wanted->flags == current->flags
                        : !wanted && !current;
  if (same) return absl::OkStatus();
  if (current && !current->session.empty()) {
    return absl::FailedPreconditionError(
        absl::StrCat("Key ", Quoted(key), " is locked; release the lock before the rollback"));
  }
  ++(!wanted ? plan.result.deleted : current ? plan.result.updated : plan.result.created);
  if (wanted) {
    plan.bytes += wanted->value.size();
    plan.puts.push_back(*std::move(wanted));
  } else {
    plan.deletions.push_back(key);
  }
  if (plan.puts.size() + plan.deletions.size() <= kRollbackKeysMax &&
      plan.bytes <= kRollbackBytesMax) {
    return absl::OkStatus();
  }
  return absl::OutOfRangeError(absl::StrCat("The rollback would change more than ",
                                            kRollbackKeysMax, " keys or write more than ",
                                            kRollbackBytesMax, " bytes; use a longer prefix"));
}

absl::StatusOr<Plan> MakePlan(const ReadTxn& txn, const Rollback& rollback, uint64_t now) {
  KONSUL_RETURN_IF_ERROR(CheckReached(rollback.point, now));
  KONSUL_ASSIGN_OR_RETURN(const Reader reader,
                          Reader::Open(txn, rollback.scope, [](auto) { return true; }));
  KONSUL_RETURN_IF_ERROR(reader.Check(rollback.point));
  if (rollback.cas) KONSUL_RETURN_IF_ERROR(CheckUnchanged(txn, rollback.scope, *rollback.cas));
  Plan plan{.result = {.index = now}};
  const auto add = [&](const std::string& key) -> absl::StatusOr<bool> {
    // All writes wait for a rollback, so it reads no value that it cannot change.
    if (!reader.ChangedBetween(key, rollback.point, Point::Now())) return true;
    KONSUL_ASSIGN_OR_RETURN(auto wanted, reader.EntryAt(key, rollback.point));
    KONSUL_RETURN_IF_ERROR(AddToPlan(txn, key, std::move(wanted), plan));
    return true;
  };
  KONSUL_RETURN_IF_ERROR(reader.ForEachKey("", /*unchanged=*/false, add).status());
  return plan;
}

// Of the values to restore that have a schema; empty if there are none.
absl::StatusOr<std::string> DigestOf(const ReadTxn& txn, const Plan& plan) {
  std::optional<RollingHash> digest;
  for (const kv::Entry& entry : plan.puts) {
    KONSUL_ASSIGN_OR_RETURN(const auto schemas, schema::SchemasOf(txn, entry.key));
    if (schemas.empty()) continue;
    if (!digest) digest.emplace();
    digest->Add(entry.key);
    digest->Add(entry.value);
  }
  return digest ? digest->value().ToHex() : "";
}

// Whether a schema or a value differs from those that were validated.
absl::StatusOr<bool> IsStale(const ReadTxn& txn, const Plan& plan, const Rollback& rollback) {
  if (!schema::MayHaveSchemas(txn)) return false;
  for (const kv::Entry& entry : plan.puts) {
    KONSUL_ASSIGN_OR_RETURN(const bool stale, schema::IsStale(txn, entry.key, rollback.validated));
    if (stale) return true;
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string digest, DigestOf(txn, plan));
  return !digest.empty() && digest != rollback.digest;
}

}  // namespace

OutcomeOr Apply(Effects& effects, const SetRule& set) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ListRules(effects.read()));
  Rule rule{.prefix = set.prefix};
  for (const Rule& other : rules) {
    if (other.prefix == set.prefix) {
      rule = other;
    } else if (absl::StartsWith(other.prefix, set.prefix) ||
               absl::StartsWith(set.prefix, other.prefix)) {
      return Outcome::Refused(absl::StrCat("Prefix ", Quoted(set.prefix),
                                           " overlaps the history rule for ", Quoted(other.prefix),
                                           "; change or delete that rule"));
    }
  }
  if (set.max_versions != 0) rule.max_versions = set.max_versions;
  if (set.max_age != Duration::zero()) rule.max_age = set.max_age;
  if (set.max_bytes != 0) rule.max_bytes = set.max_bytes;
  if (const absl::Status valid = rule.Validate(); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  if (rule.id == 0) {
    if (rules.size() >= kRulesMax) {
      return Outcome::Refused(absl::StrCat("There are already ", kRulesMax,
                                           " history rules; use fewer, shorter prefixes"));
    }
    rule.id = rule.create_index = effects.index().value;
    rule.oldest = NextStamp(effects, rule);
  }
  KONSUL_RETURN_IF_ERROR(StoreRule(effects, std::move(rule)));
  KONSUL_RETURN_IF_ERROR(NoteRulesChanged(effects));
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const DeleteRule& deletion) {
  const std::string row = Rule{.prefix = deletion.prefix}.Key();
  KONSUL_ASSIGN_OR_RETURN(const auto rule, state::FindRow<Rule>(effects.read(), row));
  if (!rule) return Outcome::No();
  KONSUL_RETURN_IF_ERROR(effects.Delete(Rule::kTable, row));
  KONSUL_RETURN_IF_ERROR(NoteRulesChanged(effects));
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const Upkeep& /*upkeep*/) {
  KONSUL_RETURN_IF_ERROR(RunUpkeep(effects));
  return Outcome::Done();
}

state::WrittenRows Rollback::ListWrites() const {
  return {{state::Table::kKv, scope.key, scope.prefix, cas.has_value()}};
}

// The outcome carries a refusal as a TxnError whose `op` is the status code, and the result as the
// entry of a TxnResult.
OutcomeOr Apply(Effects& effects, const Rollback& rollback) {
  absl::StatusOr<Plan> plan = MakePlan(effects.read(), rollback, effects.index().value - 1);
  if (absl::IsDataLoss(plan.status())) return plan.status();
  if (!plan.ok()) {
    const auto code = static_cast<uint32_t>(plan.status().code());
    return Outcome{.success = false, .txn_errors = {{code, std::string(plan.status().message())}}};
  }
  KONSUL_ASSIGN_OR_RETURN(const bool stale, IsStale(effects.read(), *plan, rollback));
  if (stale) return Outcome::Refused(std::string(schema::kStale));
  for (const kv::Entry& entry : plan->puts) {
    KONSUL_RETURN_IF_ERROR(
        kv::Apply(effects, kv::Put{entry.key, entry.value, entry.flags}).status());
  }
  for (const std::string& key : plan->deletions) {
    KONSUL_RETURN_IF_ERROR(kv::Apply(effects, kv::Delete{key}).status());
  }
  plan->result.index = effects.index().value;
  return Outcome{.txn_results = {{.entry = record::Encode(plan->result)}}};
}

absl::StatusOr<RollbackResult> Preview(const ReadTxn& txn, const Rollback& rollback, uint64_t now) {
  KONSUL_ASSIGN_OR_RETURN(const Plan plan, MakePlan(txn, rollback, now));
  return plan.result;
}

absl::StatusOr<RollbackResult> Preview(schema::Checker& checker, Rollback& rollback, uint64_t now) {
  KONSUL_ASSIGN_OR_RETURN(const Plan plan, MakePlan(checker.tables(), rollback, now));
  for (const kv::Entry& entry : plan.puts) {
    KONSUL_RETURN_IF_ERROR(checker.Require(entry.key, entry.value));
  }
  KONSUL_ASSIGN_OR_RETURN(rollback.digest, DigestOf(checker.tables(), plan));
  return plan.result;
}

absl::StatusOr<RollbackResult> ResultOf(const Outcome& outcome) {
  if (!outcome.txn_errors.empty()) {
    const state::TxnError& error = outcome.txn_errors.front();
    return absl::Status(static_cast<absl::StatusCode>(error.op), error.what);
  }
  if (outcome.txn_results.empty()) return absl::FailedPreconditionError(outcome.error);
  return record::Decode<RollbackResult>(outcome.txn_results.front().entry);
}

absl::Status CheckReached(Point point, uint64_t now) {
  if (point.is_time || point.value <= now) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("Index ", point.value, " is in the future; the latest index is ", now));
}

}  // namespace konsul::history

namespace konsul::record {

template struct UnionCodec<history::SetRule>;
template struct UnionCodec<history::DeleteRule>;
template struct UnionCodec<history::Upkeep>;
template struct UnionCodec<history::Rollback>;

}  // namespace konsul::record
