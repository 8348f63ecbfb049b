#include "core/kv/schema/store.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/rows.h"
#include "core/state/table_info.h"

namespace konsul::schema {
namespace {

using state::Outcome;

bool RetainsTooMuch(const Schema& schema) {
  size_t bytes = 0;
  for (const std::string& text : schema.earlier) bytes += text.size();
  return schema.earlier.size() > kEarlierMax || bytes > kEarlierBytesMax;
}

Outcome Refused(const absl::Status& why) { return Outcome::Refused(std::string(why.message())); }

}  // namespace

absl::Status Schema::Validate() const {
  if (prefix.size() > kPrefixBytesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("The prefix of a schema may have at most ", kPrefixBytesMax, " bytes"));
  }
  if (text.size() > kTextBytesMax) {
    return absl::OutOfRangeError(
        absl::StrCat("The schema has ", text.size(), " bytes; the limit is ", kTextBytesMax));
  }
  if (version > earlier.size() && !RetainsTooMuch(*this)) return absl::OkStatus();
  return absl::InvalidArgumentError("The schema has too many earlier versions");
}

absl::Status CheckVersion(const std::optional<Schema>& current, std::optional<uint64_t> cas) {
  if (!cas || *cas == (current ? current->version : 0)) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat(
      "Check-and-set failed: ", current
                                    ? absl::StrCat("the schema is at version ", current->version)
                                    : "there is no schema"));
}

state::WrittenRows Set::ListWrites() const { return {{Schema::kTable, RowKey(prefix)}}; }

state::OutcomeOr Apply(state::Effects& effects, const Set& set) {
  const std::string key = RowKey(set.prefix);
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Schema>(effects.read(), key));
  if (const absl::Status cas = CheckVersion(before, set.cas); !cas.ok()) return Refused(cas);
  Schema schema = before.value_or(Schema{set.prefix});
  if (!before) {
    size_t count = 0;
    effects.read().Scan(Schema::kTable, "", [&](auto, auto) { return ++count < kSchemasMax; });
    if (count == kSchemasMax) {
      return Outcome::Refused(absl::StrCat("The namespace already has ", kSchemasMax,
                                           " schemas; use fewer, shorter prefixes"));
    }
  }
  if (!before || before->text != set.text) {
    if (before) schema.earlier.push_back(before->text);
    while (RetainsTooMuch(schema)) schema.earlier.erase(schema.earlier.begin());
    schema.text = set.text;
    ++schema.version;
  }
  if (const absl::Status valid = schema.Validate(); !valid.ok()) return Refused(valid);
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, std::move(schema), before));
  return Outcome{.txn_results = {
                     {.entry = std::string(effects.read().Get(Schema::kTable, key).value_or(""))}}};
}

state::WrittenRows Remove::ListWrites() const { return {{Schema::kTable, RowKey(prefix)}}; }

state::OutcomeOr Apply(state::Effects& effects, const Remove& remove) {
  const std::string key = RowKey(remove.prefix);
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Schema>(effects.read(), key));
  if (!before) return Outcome::Done();
  if (const absl::Status cas = CheckVersion(before, remove.cas); !cas.ok()) return Refused(cas);
  KONSUL_RETURN_IF_ERROR(effects.Delete(Schema::kTable, key));
  return Outcome::Done();
}

bool MayHaveSchemas(const state::ReadTxn& txn) {
  return txn.Get(state::Table::kMeta, state::InfoOf(Schema::kTable).changed).has_value();
}

absl::StatusOr<std::vector<Current>> SchemasOf(const state::ReadTxn& txn, absl::string_view key) {
  std::vector<Current> schemas;
  if (!MayHaveSchemas(txn)) return schemas;
  const std::string whole = RowKey(key.substr(0, kPrefixBytesMax));
  // The first row at or after a prefix of `whole` shows how long the next match has to be.
  for (size_t length = 1; length <= whole.size();) {
    std::string next;
    txn.Scan(Schema::kTable, whole.substr(0, length), [&](absl::string_view row, auto) {
      next = std::string(row);
      return false;
    });
    if (next.empty() || next > whole) break;
    const auto differs = std::mismatch(next.begin(), next.end(), whole.begin(), whole.end()).first;
    length = static_cast<size_t>(differs - next.begin()) + 1;
    if (differs != next.end()) continue;
    KONSUL_ASSIGN_OR_RETURN(const Current current,
                            record::Decode<Current>(txn.Get(Schema::kTable, next).value_or("")));
    schemas.push_back(current);
  }
  return schemas;
}

absl::StatusOr<bool> IsStale(const state::ReadTxn& txn, absl::string_view key, uint64_t validated) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Current> schemas, SchemasOf(txn, key));
  return std::any_of(schemas.begin(), schemas.end(), [&](const Current& each) {
    return each.modify_index > validated && !mutation::On(Mutation::kSchemaCheckedStale);
  });
}

}  // namespace konsul::schema

namespace konsul::record {

template struct Codec<schema::Schema>;
template struct UnionCodec<schema::Set>;
template struct UnionCodec<schema::Remove>;
template void WriteJson(const schema::Schema&, JsonWriter&);

}  // namespace konsul::record
