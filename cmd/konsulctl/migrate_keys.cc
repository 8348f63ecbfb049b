#include "cmd/konsulctl/migrate_keys.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/progress.h"
#include "core/base/status.h"
#include "core/migration/names.h"

namespace konsul::ctl {
namespace {

constexpr size_t kKeysPerTxn = 64;
constexpr size_t kValueBytesPerTxn = 256 << 10;

bool HasCopy(const KeyTree& tree, const KvPair& original) {
  const auto copy = tree.find(original.key);
  return copy != tree.end() && copy->second.flags == original.flags &&
         copy->second.value == original.value;
}

}  // namespace

absl::StatusOr<KeyTree> ReadKeyTree(Api& api, const std::string& prefix,
                                    client::Follower* follower) {
  client::Follower once(api.env(), {.wait = kSourceWait});
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      api.Poll(follower != nullptr ? *follower : once, "/v1/kv/" + prefix, {{"recurse", ""}}));
  KeyTree tree;
  if (reply.status == 404) return tree;
  KONSUL_ASSIGN_OR_RETURN(std::vector<KvPair> pairs, ParsePairs(reply.body));
  for (KvPair& pair : pairs) {
    if (pair.key.starts_with(kFollowerRecords) && !prefix.starts_with(kFollowerRecords)) continue;
    if (pair.key == migration::kBridgeLock) continue;
    const std::string key = pair.key;
    tree[key] = std::move(pair);
  }
  return tree;
}

absl::Status KeyWriter::Add(const std::string& key, const KvPair* entry,
                            std::optional<uint64_t> cas) {
  const size_t bytes = entry == nullptr ? 0 : entry->value.size();
  if (changes_.size() == kKeysPerTxn || bytes_ + bytes > kValueBytesPerTxn)
    KONSUL_RETURN_IF_ERROR(Finish());
  bytes_ += bytes;
  changes_.push_back({key, entry, cas});
  return absl::OkStatus();
}

absl::Status KeyWriter::Finish() {
  const std::vector<Change> changes = std::exchange(changes_, {});
  // One value alone may be too large for a transaction, where it is in base64.
  const bool fits = std::exchange(bytes_, 0) <= kValueBytesPerTxn;
  if (fits && !changes.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const bool is_written, WriteTogether(changes));
    if (is_written) return absl::OkStatus();
  }
  for (const Change& change : changes) KONSUL_RETURN_IF_ERROR(WriteAlone(change));
  return absl::OkStatus();
}

bool KeyWriter::HasFailed(const std::string& key) const {
  return outdated.contains(key) || refused.contains("key " + key);
}

absl::StatusOr<bool> KeyWriter::WriteTogether(const std::vector<Change>& changes) {
  boost::json::array operations;
  for (const auto& [key, entry, cas] : changes) {
    boost::json::object operation = {{"Verb", cas ? "delete-cas" : "delete"}, {"Key", key}};
    if (cas) operation["Index"] = *cas;
    if (entry != nullptr) {
      operation["Verb"] = cas ? "cas" : "set";
      operation["Flags"] = entry->flags;
      operation["Value"] = absl::Base64Escape(entry->value);
    }
    operations.emplace_back(boost::json::object{{"KV", std::move(operation)}});
  }
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      api_.Send({.method = "PUT", .path = "/v1/txn", .body = boost::json::serialize(operations)}));
  const bool refused_one = reply.status == 400 || reply.status == 409 || reply.status == 413;
  if (reply.status != 200 && !refused_one) return UnexpectedReply(reply);
  return reply.status == 200;
}

absl::Status KeyWriter::WriteAlone(const Change& change) {
  Api::Question question = {.method = "DELETE", .path = "/v1/kv/" + change.key};
  if (change.cas) question.query.push_back({"cas", absl::StrCat(*change.cas)});
  if (change.entry != nullptr) {
    question.method = "PUT";
    question.query.push_back({"flags", absl::StrCat(change.entry->flags)});
    question.body = change.entry->value;
  }
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api_.Send(std::move(question)));
  const std::string body(absl::StripAsciiWhitespace(reply.body));
  if (reply.status != 200) refused["key " + change.key] = body;
  if (reply.status == 200 && body == "false") outdated.insert(change.key);
  return absl::OkStatus();
}

std::string CopiedKeys::Summary(size_t source_keys, bool has_conflicts) const {
  return absl::StrCat("Keys: ", source_keys, " there, ", written, " written, ", deleted,
                      " deleted here; all ", refused.empty() && !has_conflicts ? "" : "others ",
                      "are the same now\n");
}

absl::StatusOr<CopiedKeys> CopyKeys(const KeyTree& source, Api& api, const std::string& prefix,
                                    bool remove) {
  KONSUL_ASSIGN_OR_RETURN(const KeyTree here, ReadKeyTree(api, prefix));
  CopiedKeys copied;
  KeyWriter writer(api);
  Progress progress("Copying keys", source.size());
  size_t seen = 0;
  for (const auto& [key, entry] : source) {
    progress.Update(++seen);
    if (HasCopy(here, entry)) continue;
    KONSUL_RETURN_IF_ERROR(writer.Add(key, &entry));
    ++copied.written;
  }
  for (const auto& [key, entry] : here) {
    if (!remove || source.contains(key)) continue;
    KONSUL_RETURN_IF_ERROR(writer.Add(key, nullptr));
    ++copied.deleted;
  }
  KONSUL_RETURN_IF_ERROR(writer.Finish());
  copied.refused = writer.refused;
  copied.written -= copied.refused.size();
  if (copied.written + copied.deleted == 0) return copied;
  KONSUL_ASSIGN_OR_RETURN(const KeyTree now, ReadKeyTree(api, prefix));
  const auto is_settled = [&](const auto& each) {
    return HasCopy(now, each.second) || writer.HasFailed(each.first);
  };
  if (std::ranges::all_of(source, is_settled)) return copied;
  return absl::AbortedError("Error! Somebody else writes the same keys here: run it again");
}

}  // namespace konsul::ctl
