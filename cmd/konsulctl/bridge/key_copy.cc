#include "cmd/konsulctl/bridge/key_copy.h"

#include <algorithm>
#include <boost/json.hpp>
#include <span>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/bridge/progress.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate_keys.h"
#include "core/base/status.h"
#include "core/kv/reader.h"
#include "core/migration/names.h"

namespace konsul::ctl::bridge {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr char kProbeSession[] = "konsulctl migrate cutover";
constexpr size_t kBatchBytes = 256 << 10;
constexpr size_t kLocksPerTxn = 63;  // Consul takes 64 operations

json::object JsonOf(const KvPair& entry) {
  return {{"Key", entry.key},
          {"Value", absl::Base64Escape(entry.value)},
          {"Flags", entry.flags},
          {"CreateIndex", entry.create_index},
          {"ModifyIndex", entry.modify_index},
          {"LockIndex", entry.lock_index},
          {"Session", entry.session}};
}

// Versions of Consul list the checks in different members.
json::object ImportOf(JsonView session) {
  json::array checks = session["NodeChecks"].Array();
  for (const json::value& each : session["Checks"].Array()) checks.push_back(each);
  json::object import = {{"NodeChecks", std::move(checks)}};
  for (const char* member : {"ID", "Name", "Node", "LockDelay", "Behavior", "TTL", "ServiceChecks"})
    import[member] = session[member].Value();
  return import;
}

}  // namespace

absl::StatusOr<std::vector<KvPair>> ReadKeys(Side& side) {
  const absl::StatusOr<http::Response> response =
      side.api().Call("GET", "/v1/kv/", {{"recurse", ""}, {"consistent", ""}});
  if (!response.ok()) return side.Named(response.status());
  if (response->status == 404) return std::vector<KvPair>();
  KONSUL_ASSIGN_OR_RETURN(std::vector<KvPair> keys, ParsePairs(response->body));
  std::erase_if(keys, [](const KvPair& each) {
    return each.key.starts_with(migration::kSyncPrefix) || each.key.starts_with(kFollowerRecords);
  });
  if (!std::ranges::is_sorted(keys, {}, &KvPair::key)) std::ranges::sort(keys, {}, &KvPair::key);
  return keys;
}

// JSON replaces the bytes of a key that are not UTF-8, so its copy would have another name.
absl::Status CheckKeyNames(Side& consul, const std::vector<KvPair>& keys) {
  constexpr size_t kShownBytes = 60;
  std::set<std::string> names;
  for (const KvPair& entry : keys) {
    bool is_valid = kv::ValidateKey(entry.key).ok();
    if (is_valid && entry.key.contains("\uFFFD")) {
      KONSUL_ASSIGN_OR_RETURN(const http::Response same,
                              consul.api().Call("GET", "/v1/kv/" + entry.key));
      is_valid = same.status == 200;
    }
    const size_t shown = std::min(kShownBytes, entry.key.find("\uFFFD"));
    if (!is_valid) names.insert(absl::Utf8SafeCEscape(entry.key.substr(0, shown)) + "...");
  }
  if (names.empty()) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat(
      "The cut-over cannot copy keys that are longer than ", state::TableStore::kMaxKeySize,
      " bytes or not UTF-8. Rename them, or delete them by a prefix: ", Some(names)));
}

absl::StatusOr<json::array> ReadSessions(Side& side) {
  KONSUL_ASSIGN_OR_RETURN(const json::value all,
                          side.Get("/v1/session/list", {{"consistent", ""}}));
  json::array sessions;
  for (const JsonView session : JsonView(all).List()) {
    const absl::string_view name = session["Name"].TextView();
    if (name != migration::kSyncSession && name != kProbeSession)
      sessions.push_back(session.Value());
  }
  return sessions;
}

absl::Status KeyCopy::Reset() {
  KONSUL_ASSIGN_OR_RETURN(const json::array left, ReadSessions(konsul_));
  for (const json::value& session : left)
    KONSUL_RETURN_IF_ERROR(
        konsul_.Put("/v1/session/destroy/" + JsonView(session)["ID"].Text(), {}));
  KONSUL_ASSIGN_OR_RETURN(copied_, ReadKeys(konsul_));
  return absl::OkStatus();
}

absl::Status KeyCopy::Import(const char* list, json::array items) {
  json::array batch;
  size_t bytes = 0;
  const auto send = [&] {
    bytes = 0;
    return konsul_.Put("/v1/operator/migration/import", {{"Attempt", attempt_},
                                                         {"LockDelay", lock_delay_.count()},
                                                         {list, std::exchange(batch, {})}});
  };
  for (json::value& item : items) {
    const size_t size = JsonView(item)["Value"].TextView().size();
    if (batch.size() == migration::kBatchItemsMax || (bytes > 0 && bytes + size > kBatchBytes))
      KONSUL_RETURN_IF_ERROR(send());
    bytes += size;
    batch.push_back(std::move(item));
  }
  return batch.empty() ? absl::OkStatus() : send();
}

absl::StatusOr<std::vector<std::string>> KeyCopy::Copy(bool with_locks) {
  const env::Clock& clock = consul_.api().env().clock;
  const Instant began = clock.Now();
  KONSUL_ASSIGN_OR_RETURN(std::vector<KvPair> keys, ReadKeys(consul_));
  // Consul hides the keys from a token that has lost its rights.
  KONSUL_RETURN_IF_ERROR(VerifySides(consul_, konsul_));
  KONSUL_RETURN_IF_ERROR(CheckKeyNames(consul_, keys));
  read_time_ = clock.Now() - began;
  const std::map<std::string, std::string> earlier_holders = std::exchange(holders_, {});
  std::vector<std::string> changed;
  const auto note = [&](const std::string& key, const std::string& holder) {
    const auto earlier = earlier_holders.find(key);
    if (earlier == earlier_holders.end() || earlier->second == holder) changed.push_back(key);
  };
  json::array stored, deleted;
  auto copy = copied_.begin();
  const auto delete_before = [&](const std::string* key) {
    for (; copy != copied_.end() && (key == nullptr || copy->key < *key); ++copy) {
      deleted.emplace_back(copy->key);
      note(copy->key, "");
    }
  };
  for (KvPair& entry : keys) {
    delete_before(&entry.key);
    const std::string holder = with_locks ? entry.session : std::exchange(entry.session, "");
    if (!holder.empty()) holders_[entry.key] = holder;
    highest_index_ = std::max(highest_index_, entry.modify_index);
    const bool is_copied = copy != copied_.end() && copy->key == entry.key;
    const bool is_same = is_copied && *copy == entry;
    if (is_copied) ++copy;
    if (!holder.empty() || (entry.lock_index > 0 && !is_same)) may_be_delayed_.insert(entry.key);
    if (is_same) continue;
    stored.push_back(JsonOf(entry));
    note(entry.key, holder);
  }
  delete_before(nullptr);
  KONSUL_RETURN_IF_ERROR(Import("Deleted", std::move(deleted)));
  KONSUL_RETURN_IF_ERROR(Import("Keys", std::move(stored)));
  copied_ = std::move(keys);
  return changed;
}

absl::StatusOr<json::array> KeyCopy::Sessions() {
  constexpr Duration kLockDelayMax = 1min;
  KONSUL_ASSIGN_OR_RETURN(json::array sessions, ReadSessions(consul_));
  for (const json::value& session : sessions)
    lock_delay_ = std::clamp(JsonView(session)["LockDelay"].Time(), lock_delay_, kLockDelayMax);
  return sessions;
}

// Returns the keys that cannot be locked. The last operation fails, so nothing is changed.
absl::StatusOr<std::set<std::string>> KeyCopy::TryLocks(const std::vector<std::string>& keys) {
  const json::value spec = {{"Name", kProbeSession},
                            {"TTL", "1h"},
                            {"Checks", json::array()},
                            {"NodeChecks", json::array()}};
  KONSUL_ASSIGN_OR_RETURN(const json::value created,
                          consul_.Send("PUT", "/v1/session/create", spec));
  const std::string session = JsonView(created)["ID"].Text();
  const auto operation = [&](const char* verb, const std::string& key) {
    return json::object{{"KV", {{"Verb", verb}, {"Key", key}, {"Session", session}}}};
  };
  std::set<std::string> delayed;
  for (std::span<const std::string> rest = keys; !rest.empty();) {
    const auto some = rest.first(std::min(rest.size(), kLocksPerTxn));
    rest = rest.subspan(some.size());
    json::array operations;
    for (const std::string& key : some) operations.push_back(operation("lock", key));
    operations.push_back(operation("check-session", migration::kSyncPrefix + session));
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            consul_.api().Send({"PUT", "/v1/txn", {}, serialize(operations)}));
    if (response.status != 409) return consul_.Named(UnexpectedReply(response));
    KONSUL_ASSIGN_OR_RETURN(const json::object result, ParseObject(response.body));
    for (const JsonView error : JsonView(result, "Errors").List()) {
      if (const uint64_t place = error["OpIndex"].Unsigned(); place < some.size())
        delayed.insert(some[place]);
    }
  }
  KONSUL_RETURN_IF_ERROR(consul_.Put("/v1/session/destroy/" + session, {}));
  return delayed;
}

// Consul's API does not list lock delays, so this tries the locks that may have been lost lately.
absl::StatusOr<json::array> KeyCopy::FindDelayed() {
  KONSUL_ASSIGN_OR_RETURN(const auto marks, konsul_.ReadMarks(migration::kLockMarks));
  const uint64_t known = last_lock_mark_;
  for (const auto& [name, mark] : marks) {
    if (mark.index > known && !mark.value.empty()) may_be_delayed_.insert(mark.value);
    last_lock_mark_ = std::max(last_lock_mark_, mark.index);
  }
  std::vector<std::string> free;
  for (const std::string& key : may_be_delayed_) {
    if (!holders_.contains(key)) free.push_back(key);
  }
  if (free.empty()) return json::array();
  KONSUL_ASSIGN_OR_RETURN(const std::set<std::string> delayed, TryLocks(free));
  for (const std::string& key : free) {
    if (!delayed.contains(key)) may_be_delayed_.erase(key);
  }
  return json::array(delayed.begin(), delayed.end());
}

absl::Status KeyCopy::CopyAll() {
  KONSUL_ASSIGN_OR_RETURN(json::array sessions, Sessions());
  std::set<std::string> ended;
  for (json::value& session : sessions) {
    ended.insert(JsonView(session)["ID"].Text());
    session = ImportOf(JsonView(session));
  }
  KONSUL_RETURN_IF_ERROR(Import("Sessions", std::move(sessions)));
  KONSUL_RETURN_IF_ERROR(Copy(/*with_locks=*/true).status());
  // A session that has ended since would live on without its locks, and its client would not know.
  KONSUL_ASSIGN_OR_RETURN(const json::array left, Sessions());
  sessions_ = left.size();
  for (const json::value& session : left) ended.erase(JsonView(session)["ID"].Text());
  for (const std::string& id : ended)
    KONSUL_RETURN_IF_ERROR(konsul_.Put("/v1/session/destroy/" + id, {}));
  KONSUL_ASSIGN_OR_RETURN(json::array delayed, FindDelayed());
  return Import("Delayed", std::move(delayed));
}

}  // namespace konsul::ctl::bridge
