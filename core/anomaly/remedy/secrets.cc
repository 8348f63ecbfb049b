#include "core/anomaly/remedy/secrets.h"

#include <set>
#include <string>

#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "core/kv/history/reader.h"
#include "core/kv/secrets.h"
#include "re2/re2.h"

namespace konsul::remedy {
namespace {

bool NamesCredential(absl::string_view text) {
  static const LazyRE2 kNames = {
      "(?i:passw|passphrase|secret|token|credential|(api|access|private)key|"
      "(^|[^a-z])(pass|pwd|pw|auth|dsn)($|[^a-z])|[a-z][ ._-]key($|[^a-z]))|[a-z](Key|Pass)\\b",
      RE2::Latin1};
  return RE2::PartialMatch({text.data(), text.size()}, *kNames);
}

bool HasUrlWithPassword(absl::string_view line) {
  static const LazyRE2 kUrl = {"://[^/@:]*:[^@]+@", RE2::Latin1};
  return RE2::PartialMatch({line.data(), line.size()}, *kUrl);
}

absl::StatusOr<bool> ChangesCredential(const api::FrozenTables& tables, const std::string& restored,
                                       const std::string& present) {
  // The lines of a PEM block do not name what they are.
  if (restored.contains("PRIVATE KEY-----")) return true;
  std::set<absl::string_view> unchanged;
  for (const absl::string_view line : absl::StrSplit(present, '\n')) {
    KONSUL_RETURN_IF_ERROR(tables.Work(line.size()));
    unchanged.insert(line);
  }
  for (const absl::string_view line : absl::StrSplit(restored, '\n')) {
    KONSUL_RETURN_IF_ERROR(tables.Work(line.size()));
    if (!unchanged.contains(line) && (NamesCredential(line) || HasUrlWithPassword(line)))
      return true;
  }
  return false;
}

}  // namespace

absl::StatusOr<bool> RestoresSecret(const api::FrozenTables& tables, const Run& run) {
  KONSUL_ASSIGN_OR_RETURN(const kv::SecretPrefixes secrets, kv::SecretPrefixes::Read(tables));
  for (const std::string& key : run.keys) {
    if (secrets.Hides(key) || NamesCredential(key.substr(key.rfind('/') + 1))) return true;
    KONSUL_ASSIGN_OR_RETURN(const auto reader,
                            history::Reader::Open(tables, {key}, [](auto) { return true; }));
    KONSUL_ASSIGN_OR_RETURN(const auto restored, reader.EntryAt(key, {run.base}));
    KONSUL_ASSIGN_OR_RETURN(const auto present, reader.EntryAt(key, {run.change}));
    if (!restored) continue;
    KONSUL_ASSIGN_OR_RETURN(
        const bool is_secret,
        ChangesCredential(tables, restored->value, present.value_or(kv::Entry()).value));
    if (is_secret) return true;
  }
  return false;
}

}  // namespace konsul::remedy
