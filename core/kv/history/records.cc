#include "core/kv/history/records.h"

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/records.h"
#include "core/base/status.h"
#include "core/kv/entry.h"
#include "core/kv/reader.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/state/table_store.h"

namespace konsul::history {
namespace {

using state::EncodeU64;

// Approximates the rest of a version: its row's key, its numbers and its stamp in kKvVersionKeys.
constexpr uint64_t kOverhead = 160;
// A KV key may fill a whole row key, so longer ones are abbreviated with a hash.
constexpr size_t kPlainKeyMax = 400;

}  // namespace

absl::Status Rule::Validate() const {
  constexpr size_t kPrefixMax = state::TableStore::kMaxKeySize - 1;
  if (prefix.size() > kPrefixMax || absl::StrContains(prefix, '\0')) {
    return absl::InvalidArgumentError(
        absl::StrCat("Invalid prefix: use at most ", kPrefixMax, " bytes, and no zero byte"));
  }
  if (max_versions == 0 || max_versions > kVersionsMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Invalid MaxVersions: use a number from 1 to ", kVersionsMax));
  }
  if (max_age < kAgeMin || max_age > kAgeMax) {
    return absl::InvalidArgumentError(absl::StrCat("Invalid MaxAge: use a duration from ",
                                                   record::FormatDuration(kAgeMin), " to ",
                                                   record::FormatDuration(kAgeMax)));
  }
  if (max_bytes < kBytesMin || max_bytes > kBytesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Invalid MaxBytes: use a number from ", kBytesMin, " to ", kBytesMax));
  }
  return gaps.size() <= kGapsMax ? absl::OkStatus() : absl::InvalidArgumentError("too many gaps");
}

void Rule::RestoredAt(uint64_t index) {
  gaps.push_back({.begin = {modify_index, clock}, .end = {index, Stamp::kUndated}});
  if (gaps.size() > kGapsMax) {
    if (gaps.front().end.index > oldest.index) oldest = gaps.front().end;
    gaps.erase(gaps.begin());
  }
  undated = true;
  revised = index;
}

std::string Version::Key() const { return VersionKey(rule, stamp.index, key); }

std::string Version::Title() const { return absl::StrCat(key, "@", stamp.index); }

absl::Status Version::Validate() const {
  KONSUL_RETURN_IF_ERROR(kv::ValidateKey(key));
  if (stamp.index <= rule || previous.index >= stamp.index) {
    return absl::InvalidArgumentError("its indexes are out of order");
  }
  if (before.empty() || record::Decode<kv::EntryView>(before).ok()) return absl::OkStatus();
  return absl::InvalidArgumentError("its previous entry is damaged");
}

uint64_t Version::Cost() const {
  return kOverhead + 2 * key.size() + before.size() + author.accessor.size() +
         author.description.size() + author.address.size();
}

std::string VersionPrefix(uint64_t rule) { return EncodeU64(~rule); }

std::string VersionPrefix(uint64_t rule, uint64_t index) {
  return VersionPrefix(rule) + EncodeU64(~index);
}

std::string VersionKey(uint64_t rule, uint64_t index, absl::string_view key) {
  return absl::StrCat(VersionPrefix(rule, index), key.substr(0, kPlainKeyMax),
                      key.size() > kPlainKeyMax ? acl::Sha256Of(key) : "");
}

std::string NameOfRow(state::Table table, absl::string_view key) {
  constexpr size_t kNumber = sizeof(uint64_t);
  if (table == Rule::kTable) return std::string(key.substr(0, key.find('\0')));
  if (table == state::Table::kKvSchemas) return std::string(key.substr(1));
  if (table != Version::kTable || key.size() < 2 * kNumber) return std::string(key);
  return absl::StrCat(key.substr(2 * kNumber, kPlainKeyMax), "@",
                      ~state::DecodeU64(key.substr(kNumber, kNumber)).value_or(0));
}

std::string EncodeStamps(const std::vector<Stamp>& stamps) {
  std::string bytes;
  for (const Stamp& stamp : stamps) {
    absl::StrAppend(&bytes, EncodeU64(stamp.index), EncodeU64(stamp.time));
  }
  return bytes;
}

std::vector<Stamp> DecodeStamps(absl::string_view bytes) {
  constexpr size_t kHalf = sizeof(uint64_t);
  std::vector<Stamp> stamps;
  for (; bytes.size() >= 2 * kHalf; bytes.remove_prefix(2 * kHalf)) {
    stamps.push_back({state::DecodeU64(bytes.substr(0, kHalf)).value_or(0),
                      state::DecodeU64(bytes.substr(kHalf, kHalf)).value_or(0)});
  }
  return stamps;
}

void OnRestore(const Version& version, api::Restored& restored) {
  restored.derived[{state::Table::kKvVersionKeys, version.key}] = EncodeStamps({version.stamp});
}

}  // namespace konsul::history

namespace konsul::record {

template struct Codec<history::Rule>;
template struct Codec<history::Version>;
template void WriteJson(const history::Rule&, JsonWriter&);
template void WriteJson(const history::Version&, JsonWriter&);
template std::vector<Member> Describe<history::Rule>();
template std::vector<Member> Describe<history::Version>();

}  // namespace konsul::record
