#include "core/kv/secrets.h"

#include "absl/strings/strip.h"
#include "core/acl/policy/denial.h"
#include "core/api/reply.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/kv/feature.h"
#include "core/kv/reader.h"

namespace konsul::kv {
namespace {

// A caller learns the marks that concern it without access to their keys.
api::Answer ListSecretPrefixes(api::Call& call) {
  SecretPrefixes secrets;
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(secrets, SecretPrefixes::Read(txn));
    return Index();
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  const policy::Authorizer* const rights = call.caller.filter();
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginArray();
    for (const std::string& each : secrets.prefixes) {
      if (rights == nullptr || !policy::DeniesPrefix(*rights, api::Resource::kKey, each)) {
        json.String(each);
      } else {
        call.caller.filtered = true;
      }
    }
    json.EndArray();
  });
}

}  // namespace

absl::StatusOr<SecretPrefixes> SecretPrefixes::Read(const state::ReadTxn& txn, bool reveal) {
  std::vector<std::string> found;
  size_t marks = 0;
  const auto add = [&](absl::string_view key, const EntryView&) {
    const absl::string_view prefix = absl::StripPrefix(key, kSecretMarks);
    if (found.empty() || !absl::StartsWith(prefix, found.back()) ||
        mutation::On(Mutation::kSecretMarksNested))
      found.emplace_back(prefix);
    return ++marks <= kMarksMax;
  };
  if (!reveal) KONSUL_RETURN_IF_ERROR(Scan(txn, kSecretMarks, kSecretMarks, add).status());
  if (marks > kMarksMax) found = {""};
  return SecretPrefixes{std::move(found)};
}

api::Endpoints SecretEndpoints() {
  return {{"GET", kSecretPrefixesPath, "kvSecretPrefixes",
           "List the key prefixes that are marked as secret.", api::kKeyRead, &ListSecretPrefixes,
           api::Reads::kConsistency}};
}

}  // namespace konsul::kv
