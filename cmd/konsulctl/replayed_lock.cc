#include "cmd/konsulctl/replayed_lock.h"

#include <cstdint>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

struct Locks {
  std::map<std::string, std::string> sessions;  // by key
  std::string name_space = {};                  // that the body names, if any
};
// CreateIndex and LockIndex, which together identify one acquisition of a key.
using AcquisitionsByKey = std::map<std::string, std::pair<uint64_t, uint64_t>>;

// The locks that a transaction acquires and does not give up again.
Locks LocksKeptBy(const boost::json::array& operations) {
  Locks locks;
  for (const boost::json::value& each : operations) {
    const record::JsonView op = record::JsonView(each).Option("KV");
    const std::string verb = op.Option("Verb").Text();
    const std::string key = op.Option("Key").Text();
    locks.name_space = op.Option("Namespace").Text(locks.name_space);
    if (verb == "lock") {
      locks.sessions[key] = op.Option("Session").Text();
    } else if (verb == "unlock" || verb == "delete" || verb == "delete-cas") {
      locks.sessions.erase(key);
    } else if (verb == "delete-tree") {
      std::erase_if(locks.sessions, [&](const auto& lock) { return lock.first.starts_with(key); });
    }
  }
  return locks;
}

AcquisitionsByKey AcquisitionsIn(const boost::json::object& response) {
  AcquisitionsByKey found;
  for (const record::JsonView result : record::JsonView(response, "Results").List()) {
    const record::JsonView entry = result["KV"];
    found[entry["Key"].Text()] = {entry["CreateIndex"].Unsigned(), entry["LockIndex"].Unsigned()};
  }
  return found;
}

absl::Status LostSince() {
  return absl::AbortedError("Error! The write was applied, but its lock has since been lost");
}

absl::Status ConfirmHeld(Api& api, const Locks& locks, const AcquisitionsByKey& reported) {
  if (!api.options().idempotency_key || locks.sessions.empty()) return absl::OkStatus();
  boost::json::array checks;
  for (const auto& [key, session] : locks.sessions) {
    const boost::json::object check = {{"Verb", "check-session"},
                                       {"Key", key},
                                       {"Session", session},
                                       {"Namespace", locks.name_space}};
    checks.emplace_back(boost::json::object{{"KV", check}});
  }
  // A transaction that only reads has no receipt.
  absl::StatusOr<http::Response> response = api.Send({.method = "PUT",
                                                      .path = "/v1/txn",
                                                      .query = {{"consistent", ""}},
                                                      .body = boost::json::serialize(checks)});
  if (response.ok() && response->status == 409) return LostSince();
  if (response.ok() && response->status != 200) response = UnexpectedReply(*response);
  if (!response.ok()) {
    return {response.status().code(),
            absl::StrCat(response.status().message(),
                         "\nThe write was applied, but whether its lock is held is unknown.")};
  }
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object current, ParseObject(response->body));
  for (const auto& [key, acquisition] : AcquisitionsIn(current)) {
    const auto first = reported.find(key);
    if (first != reported.end() && first->second != acquisition) return LostSince();
  }
  return absl::OkStatus();
}

}  // namespace

absl::Status ConfirmLock(Api& api, const std::string& key, const std::string& session) {
  return ConfirmHeld(api, {.sessions = {{key, session}}}, {});
}

absl::Status ConfirmLocks(Api& api, absl::string_view operations,
                          const boost::json::object& response) {
  const boost::json::array list = ParseArray(operations).value_or(boost::json::array());
  return ConfirmHeld(api, LocksKeptBy(list), AcquisitionsIn(response));
}

}  // namespace konsul::ctl
