#include "core/acl/user_sync.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/relations.h"
#include "core/acl/runtime.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/base/contain.h"
#include "core/base/status.h"
#include "core/record/codec.h"
#include "core/state/rows.h"

namespace konsul::acl {
namespace {

using state::Table;

// Results are stored after each batch, so a failover loses few rotated refresh tokens.
constexpr size_t kBatchUsers = 64;
constexpr size_t kCommandBytes = 1 << 20, kErrorBytesMax = 1024;
constexpr size_t kIdBytes = 36;

// The next `size` bytes, or those before a slash, of the first index key that starts with `prefix`
// and sorts after all that start with `prefix` + `previous`. Empty if there is none.
std::string NextPart(const state::ReadTxn& txn, absl::string_view prefix,
                     absl::string_view previous, size_t size = std::string::npos) {
  std::string part;
  txn.Scan(Table::kAclIndex, absl::StrCat(prefix, previous, previous.empty() ? "" : "\xff"),
           [&](absl::string_view key, absl::string_view) {
             if (absl::ConsumePrefix(&key, prefix))
               part = std::string(key.substr(0, std::min(size, key.find('/'))));
             return false;
           });
  return part;
}

void NoteFailure(const absl::Status& status, SyncState& result) {
  if (result.error.empty()) result.error = std::string(status.message().substr(0, kErrorBytesMax));
}

// Copies what the provider has reported to `user`. An error if it has not confirmed the user.
absl::Status UpdateUser(User& user, const Subject& reported) {
  User next = user;
  // Separately, so that too many groups do not discard a rotated refresh token.
  next.credential = reported.credential;
  KONSUL_RETURN_IF_ERROR(next.Validate());
  user.credential = reported.credential;
  next.SetGroups(reported.groups);
  KONSUL_RETURN_IF_ERROR(next.Validate());
  user.groups = std::move(next.groups);
  if (reported.confirmed.ok()) user.unconfirmed_since = 0;
  return reported.confirmed;
}

}  // namespace

UserSync::UserSync(api::Node& node) : node_(node), fibers_(node.env.scheduler) {
  Runtime::Of(node_).user_sync = this;
}

UserSync::~UserSync() { Runtime::Of(node_).user_sync = nullptr; }

bool UserSync::Leads() const { return node_.cluster.Stats().role == raft::Role::kLeader; }

absl::Status UserSync::Poll() {
  const bool leads = Leads();
  std::map<std::string, bool> methods;  // whether it has users with tokens
  absl::Status status;
  if (leads) {
    const std::unique_ptr<state::ReadTxn> txn = node_.store.Read();
    txn->ScanPrefix(
        Table::kAclIndex, kSyncStatePrefix, [&](absl::string_view key, absl::string_view value) {
          const SyncState state = record::Decode<SyncState>(value).value_or(SyncState());
          if (state.requested > state.completed)
            methods.emplace(key.substr(kSyncStatePrefix.size()), false);
          return true;
        });
    for (std::string key = NextPart(*txn, kUserTokensPrefix, ""); !key.empty();
         key = NextPart(*txn, kUserTokensPrefix, key + "/")) {
      methods[key] = true;
    }
    for (const auto& [key, has_users] : methods) status.Update(Consider(*txn, key, has_users));
  }
  std::erase_if(
      jobs_, [&](const auto& job) { return !job.second.running && !methods.contains(job.first); });
  led_ = leads;
  return status;
}

absl::Status UserSync::Consider(const state::ReadTxn& txn, const std::string& key, bool has_users) {
  KONSUL_ASSIGN_OR_RETURN(auto method, state::FindRow<AuthMethod>(txn, key));
  if (!method) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const SyncState stored, FindSyncState(txn, key));
  const Instant now = node_.env.clock.Now();
  // A new leader syncs at once. Otherwise, the method's first user has just logged in.
  Job& job = jobs_.try_emplace(key, Job{.began = led_ ? now : Instant::Past(), .state = stored})
                 .first->second;
  if (job.running) return absl::OkStatus();
  if (job.method_index != method->modify_index) {
    const auto provider = MakeProvider(*method);
    // The sync reports an invalid configuration.
    job.interval = provider.ok() ? (*provider)->SyncInterval() : Duration(1min);
    job.method_index = method->modify_index;
    if (job.interval == Duration::zero()) {
      node_.env.logger.Info(
          "acl", "users are not refreshed; a disabled user's tokens last until they expire",
          {{"method", key}});
    }
  }
  const bool due = has_users && job.interval > Duration::zero() && now >= job.began + job.interval;
  if (!due && stored.requested <= stored.completed) return absl::OkStatus();
  job.running = true;
  job.began = now;
  fibers_.Spawn("acl-user-sync", [this, &job, method = *std::move(method),
                                  requested = stored.requested] { Run(method, requested, job); });
  return absl::OkStatus();
}

void UserSync::Run(const AuthMethod& method, uint64_t requested, Job& job) {
  const WallTime began = node_.env.clock.WallNow();
  SyncState result{.completed = requested,
                   .last_attempt = FormatTime(began),
                   .last_success = job.state.last_success};
  const absl::Status status =
      Contain(node_.env.logger, "user sync", [&] { return RefreshAll(method, result); });
  if (!status.ok()) NoteFailure(status, result);
  if (result.error.empty()) {
    result.last_success = result.last_attempt;
    job.succeeded = began;
  }
  // After a failover, the new leader syncs and reports.
  if (Leads() && !node_.env.scheduler.cancelled()) {
    if (!result.error.empty() && result.error != job.state.error) {
      node_.env.logger.Warn(
          "acl", "cannot refresh users; they keep their tokens for SyncGracePeriod",
          {{"method", method.Key()}, {"users", result.failed}, {"error", result.error}});
    }
    job.state = result;
    const SyncState stored = FindSyncState(*node_.store.Read(), method.Key()).value_or(SyncState());
    if (result.changed + result.removed > 0 || result.error.empty() != stored.error.empty() ||
        result.completed > stored.completed) {
      // If this fails, the next sync stores its own result.
      api::ExecuteAsServer(node_, SyncUsers{.method = method.Key(), .result = result})
          .IgnoreError();
    }
  }
  job.running = false;
}

absl::Status UserSync::RefreshAll(const AuthMethod& method, SyncState& result) {
  const auto provider = MakeProvider(method);  // if it is invalid, no user can be confirmed
  const std::string key = method.Key(), prefix = absl::StrCat(kUserTokensPrefix, key, "/");
  std::string id;
  do {
    KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
    KONSUL_RETURN_IF_ERROR(
        node_.consensus.ReadBarrier(server::Consistency::kDefault, node_.ReadDeadline()).status());
    if (!Leads()) return absl::UnavailableError("this server has lost leadership");
    std::vector<User> users;
    {
      const std::unique_ptr<state::ReadTxn> txn = node_.store.Read();
      for (size_t i = 0; i < kBatchUsers; ++i) {
        id = NextPart(*txn, prefix, id, kIdBytes);
        if (id.empty()) break;
        KONSUL_ASSIGN_OR_RETURN(auto user, state::FindRow<User>(*txn, id));
        if (user) users.push_back(*std::move(user));
      }
    }
    if (!users.empty()) KONSUL_RETURN_IF_ERROR(Refresh(provider, key, std::move(users), result));
  } while (!id.empty());
  return provider.status();
}

bool UserSync::NoteUnconfirmed(User& user, const absl::Status& why, Duration grace_period,
                               SyncState& result) const {
  ++result.failed;
  // A server that stops or is cut off learns nothing about the provider.
  if (!Leads() || node_.env.scheduler.cancelled() ||
      state::LevelOf(*node_.store.Read()) < state::kLevelZones) {
    NoteFailure(why, result);
    return false;
  }
  const int64_t now = std::max<int64_t>(node_.env.clock.WallNow().ns, 1);
  // The clock of an earlier leader may have been ahead.
  if (user.unconfirmed_since == 0 || user.unconfirmed_since > static_cast<uint64_t>(now))
    user.unconfirmed_since = static_cast<uint64_t>(now);
  const WallTime end{(Instant{static_cast<int64_t>(user.unconfirmed_since)} + grace_period).ns};
  NoteFailure(
      Annotate(why, absl::StrCat("cannot confirm user \"", absl::CEscape(user.name.substr(0, 100)),
                                 "\", whose tokens are revoked after ", FormatTime(end))),
      result);
  if (now < end.ns) return false;
  node_.env.logger.Warn(
      "acl", "revoking the tokens of a user who is unconfirmed after SyncGracePeriod",
      {{"method", MethodKeyOf(user)}, {"user", user.name}, {"error", why.message()}});
  return true;
}

absl::Status UserSync::Refresh(const absl::StatusOr<std::unique_ptr<Provider>>& provider,
                               const std::string& method, std::vector<User> users,
                               SyncState& result) {
  std::vector<Subject> subjects;
  subjects.reserve(users.size());
  for (const User& user : users) subjects.push_back({user.name, user.groups, user.credential});
  std::vector<Provider::Refreshed> responses =
      provider.ok() ? (*provider)->Refresh(node_, subjects)
                    : std::vector<Provider::Refreshed>(users.size(), provider.status());
  const Duration grace_period = provider.ok() ? (*provider)->SyncGracePeriod() : kSyncGracePeriod;
  responses.resize(users.size(), absl::InternalError("the auth method has skipped a user"));
  result.users += users.size();
  SyncUsers sync{.method = method};
  size_t bytes = 0;
  for (size_t i = 0; i < users.size(); ++i) {
    User user = users[i];
    const Provider::Refreshed& response = responses[i];
    bool present = response.ok() && response->has_value();
    const absl::Status confirmed = present ? UpdateUser(user, **response) : response.status();
    if (!confirmed.ok()) present = !NoteUnconfirmed(user, confirmed, grace_period, result);
    if (!present || user != users[i]) {
      result.changed += user.groups != users[i].groups ? 1 : 0;
      result.removed += present ? 0 : 1;
      bytes += record::Encode(user).size();
      (present ? sync.changed : sync.gone).push_back(std::move(user));
    }
    if (bytes > kCommandBytes || (bytes > 0 && i + 1 == users.size())) {
      KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node_, sync).status());
      sync = {.method = method};
      bytes = 0;
    }
  }
  return absl::OkStatus();
}

const SyncState* UserSync::Latest(const std::string& method) const {
  const auto job = jobs_.find(method);
  return job == jobs_.end() ? nullptr : &job->second.state;
}

void UserSync::AddReadings(std::vector<api::Reading>& readings) const {
  const auto add = [&](absl::string_view name, absl::string_view help, auto value_of) {
    for (const auto& [method, job] : jobs_) {
      if (job.interval > Duration::zero())
        readings.push_back({name, help, {{"method", method}}, value_of(job)});
    }
  };
  add("konsul_acl_user_sync_failing",
      "1 if the last user sync of the auth method had an error; on the leader.",
      [](const Job& job) { return job.state.error.empty() ? 0.0 : 1.0; });
  add("konsul_acl_user_sync_last_success_seconds",
      "Unix time of this leader's last user sync without an error; 0 if there was none.",
      [](const Job& job) { return ToSeconds(Duration(job.succeeded.ns)); });
}

}  // namespace konsul::acl
