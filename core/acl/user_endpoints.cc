// Users, their groups and their sync, and effective permissions.
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/directory_endpoints.h"
#include "core/acl/endpoints.h"
#include "core/acl/relations.h"
#include "core/acl/role_set.h"
#include "core/acl/runtime.h"
#include "core/acl/user_sync.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/record/text.h"

namespace konsul::acl {
namespace {

using api::Answer;
using api::Call;
using record::JsonWriter;

constexpr size_t kGroupsListedMax = 100'000;

std::string Parameter(const Call& call, absl::string_view name) {
  return std::string(call.request.Query(name).value_or(""));
}

void AddTexts(absl::string_view key, const std::vector<std::string>& texts, JsonWriter& json) {
  json.Key(key);
  json.BeginArray();
  for (const std::string& text : texts) json.String(text);
  json.EndArray();
}

Answer ListUsers(Call& call) {
  return ListIn<User>(call, [method = Parameter(call, "authmethod"), name = Parameter(call, "user"),
                             group = Parameter(call, "group")](const state::ReadTxn&, User& user) {
    return (method.empty() || absl::EqualsIgnoreCase(method, user.auth_method)) &&
           (name.empty() || name == user.name) &&
           (group.empty() || absl::c_binary_search(user.groups, group));
  });
}

Answer ReadUser(Call& call) {
  std::optional<User> user;
  KONSUL_RETURN_IF_ERROR(FreezeRow(call, user).status());
  if (!user) return absl::NotFoundError("No such user");
  return api::RecordReply(call.request, *user);
}

Answer DeleteUser(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto user, FindToDelete<User>(call));
  if (user) {
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteAsServer(call.node, Remove{User::kTable, {user->id}}).status());
  }
  return api::BoolReply(call.request, true);
}

// Those of the request's namespace, or the one of ?authmethod.
absl::StatusOr<std::vector<AuthMethod>> MethodsOf(const Call& call, const state::ReadTxn& txn) {
  const std::string name = Parameter(call, "authmethod");
  std::vector<AuthMethod> methods;
  KONSUL_RETURN_IF_ERROR(
      state::ScanRows<AuthMethod>(txn, MethodKey(call.caller.name_space, ""), [&](AuthMethod each) {
        if (NamespaceOf(each) == call.caller.name_space &&
            (name.empty() || absl::EqualsIgnoreCase(name, each.name)))
          methods.push_back(std::move(each));
        return true;
      }));
  return methods;
}

Answer ListGroups(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTable(call, User::kTable));
  KONSUL_ASSIGN_OR_RETURN(const auto methods, MethodsOf(call, *tables));
  std::map<std::pair<absl::string_view, std::string>, uint64_t> groups;
  for (const AuthMethod& method : methods) {
    for (const std::string& id : IndexedKeys(*tables, MethodPrefix(User::kTable, method.Key()))) {
      KONSUL_ASSIGN_OR_RETURN(const auto user, state::FindRow<User>(*tables, id));
      if (!user) continue;
      for (const std::string& group : user->groups) ++groups[{method.name, group}];
      if (groups.size() > kGroupsListedMax) {
        return absl::OutOfRangeError(absl::StrCat("There are more than ", kGroupsListedMax,
                                                  " groups: list the users instead"));
      }
    }
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const auto& [key, users] : groups) {
      json.BeginObject();
      json.Add("AuthMethod", key.first);
      json.Add("Name", key.second);
      json.Add("Users", users);
      if (!json.name_space().empty()) json.Add("Namespace", json.name_space());
      json.EndObject();
    }
    json.EndArray();
  });
}

struct SyncStatus {
  void WriteTo(JsonWriter& json) const {
    json.BeginObject();
    json.Add("AuthMethod", method);
    json.Add("Interval", record::FormatDuration(interval));
    json.Add("LastAttempt", state.last_attempt);
    json.Add("LastSuccess", state.last_success);
    json.Add("Error", state.error);
    json.Add("Users", state.users);
    json.Add("Changed", state.changed);
    json.Add("Removed", state.removed);
    json.Add("Failed", state.failed);
    json.Add("Latest", latest);
    if (!json.name_space().empty()) json.Add("Namespace", json.name_space());
    json.EndObject();
  }

  std::string method;
  Duration interval;
  SyncState state;
  bool latest;  // false: later syncs may have run, and changed nothing
};

Answer ListSyncs(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTable(call, AuthMethod::kTable));
  KONSUL_ASSIGN_OR_RETURN(const auto methods, MethodsOf(call, *tables));
  std::vector<SyncStatus> all;
  for (const AuthMethod& method : methods) {
    KONSUL_RETURN_IF_ERROR(tables->Work(method.config.size()));
    const auto provider = MakeProvider(method, call.node.long_reads.BackgroundPace());
    if (!provider.ok() || (*provider)->SyncInterval() == Duration::zero()) continue;
    KONSUL_ASSIGN_OR_RETURN(const SyncState stored, FindSyncState(*tables, method.Key()));
    const UserSync* sync = Runtime::Of(call.node).user_sync;
    const SyncState* latest = sync == nullptr ? nullptr : sync->Latest(method.Key());
    all.push_back({method.name, (*provider)->SyncInterval(), latest == nullptr ? stored : *latest,
                   latest != nullptr});
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const SyncStatus& each : all) each.WriteTo(json);
    json.EndArray();
  });
}

// The request goes through the log, so that only the leader ever uses a refresh token.
Answer SyncNow(Call& call) {
  api::Node& node = call.node;
  KONSUL_ASSIGN_OR_RETURN(
      const auto method, FindIn<AuthMethod>(*node.store.Read(), call.caller.name_space, call.rest));
  if (!method) return absl::NotFoundError("No such auth method");
  KONSUL_ASSIGN_OR_RETURN(const auto provider,
                          MakeProvider(*method, call.node.long_reads.BackgroundPace()));
  const Duration interval = provider->SyncInterval();
  if (interval == Duration::zero())
    return absl::InvalidArgumentError(
        "This auth method does not sync users, so a disabled user's tokens last until they expire");
  KONSUL_ASSIGN_OR_RETURN(
      const state::Outcome request,
      api::ExecuteAsServer(node, SyncUsers{.method = method->Key(), .request = true}));
  for (const Instant end = node.AdminDeadline(); node.env.clock.Now() < end;) {
    if (Runtime::Of(node).user_sync != nullptr)
      KONSUL_RETURN_IF_ERROR(Runtime::Of(node).user_sync->Poll());
    KONSUL_RETURN_IF_ERROR(node.env.Sleep(50ms));
    KONSUL_ASSIGN_OR_RETURN(const SyncState state,
                            FindSyncState(*node.store.Read(), method->Key()));
    if (state.completed < request.index.value) continue;
    return api::JsonReply(call.request, [&](JsonWriter& json) {
      SyncStatus{method->name, interval, state, true}.WriteTo(json);
    });
  }
  return absl::DeadlineExceededError(
      "The sync has not finished yet: GET /v1/acl/sync will show its result");
}

// The effective permissions of the subject that a request names.
class Effective {
 public:
  Effective(const Call& call, const state::ReadTxn& txn, bool admin)
      : call_(call),
        txn_(txn),
        name_space_(StoredNamespace(call.caller.name_space)),
        admin_(admin),
        roles_(txn, unwatched_, call.node.env.clock.WallNow()) {}

  absl::Status Resolve() {
    const http::Request& request = call_.request;
    const bool person =
        request.HasQuery("authmethod") || request.HasQuery("user") || request.HasQuery("group");
    const int subjects = request.HasQuery("accessor") + request.HasQuery("role") + person;
    if (subjects > 1)
      return absl::InvalidArgumentError("Pass only one of accessor, role and authmethod");
    own_ = subjects == 0;
    if (!own_)
      KONSUL_RETURN_IF_ERROR(call_.caller.Require(api::Resource::kAcl, "", api::Access::kRead));
    Token token;
    if (person) {
      KONSUL_RETURN_IF_ERROR(AddPerson());
    } else if (request.HasQuery("role")) {
      KONSUL_RETURN_IF_ERROR(AddRole());
    } else {
      KONSUL_ASSIGN_OR_RETURN(
          token, own_ ? FindBySecret(call_.node, txn_, call_.caller.secret) : FindToken());
      if (!token.user.empty()) KONSUL_RETURN_IF_ERROR(LoadGroups(MethodKeyOf(token), token.user));
      shows_groups_ = own_ || token.method_namespace.empty();
    }
    KONSUL_ASSIGN_OR_RETURN(grants_, GrantsOf(call_.node, token, roles_));
    return absl::OkStatus();
  }

  // Only the token itself and cluster administrators see what other namespaces grant.
  void WriteTo(JsonWriter& json) const {
    const bool reads = call_.caller.Allows(api::Resource::kAcl, "", api::Access::kRead);
    json.BeginObject();
    json.Key("Roles");
    json.BeginArray();
    for (const RoleSet::Held& held : roles_.held()) {
      if (own_ || admin_ || held.role.name_space == name_space_) WriteRole(held, json);
    }
    json.EndArray();
    json.Key("Policies");
    json.BeginArray();
    for (const Grants::Source& source : grants_.sources) {
      if (!own_ && !admin_ && source.name_space != name_space_ &&
          source.name_space != api::kAllNamespaces)
        continue;
      json.BeginObject();
      json.Add("Source", source.label);
      if (!source.name_space.empty()) json.Add("Namespace", source.name_space);
      if (admin_ || (reads && (source.confined ? source.name_space : "") == name_space_))
        json.Add("Rules", source.rules);
      if (source.expires != 0) json.Add("ExpirationTime", FormatTime({source.expires}));
      json.EndObject();
    }
    json.EndArray();
    AddTexts("Groups", shows_groups_ || admin_ ? groups_ : std::vector<std::string>(), json);
    json.EndObject();
  }

 private:
  absl::StatusOr<Token> FindToken() const {
    const std::string id = absl::AsciiStrToLower(Parameter(call_, "accessor"));
    KONSUL_ASSIGN_OR_RETURN(auto token, state::FindRow<Token>(txn_, id));
    if (!token || (!admin_ && token->name_space != name_space_) ||
        token->Expiry() <= call_.node.env.clock.WallNow())
      return absl::NotFoundError("No token has this AccessorID, or it has expired");
    return *std::move(token);
  }

  absl::Status AddRole() {
    const std::string name = Parameter(call_, "role");
    KONSUL_ASSIGN_OR_RETURN(auto role, FindIn<Role>(txn_, name_space_, name));
    if (!role) {
      KONSUL_ASSIGN_OR_RETURN(role, FindByName<Role>(txn_, name, name_space_));
    }
    if (!role) return absl::NotFoundError("No role has this name or ID");
    Token holder;
    holder.name_space = name_space_;
    holder.roles = {{role->id}};
    roles_.AddLinks(holder);
    return absl::OkStatus();
  }

  absl::Status LoadGroups(const std::string& method, const std::string& name) {
    KONSUL_ASSIGN_OR_RETURN(auto user, state::FindRow<User>(txn_, UserId(method, name)));
    if (user) groups_ = std::move(user->groups);
    return absl::OkStatus();
  }

  absl::Status AddPerson() {
    const std::string name = Parameter(call_, "user");
    if (!call_.request.HasQuery("authmethod") || (name.empty() && !call_.request.HasQuery("group")))
      return absl::InvalidArgumentError("Pass authmethod together with user or group");
    KONSUL_ASSIGN_OR_RETURN(const AuthMethod method,
                            FindSharedMethod(call_, txn_, Parameter(call_, "authmethod"), ""));
    if (!name.empty()) KONSUL_RETURN_IF_ERROR(LoadGroups(method.Key(), name));
    for (const auto& each : call_.request.query) {
      if (each.key == "group" && !absl::c_linear_search(groups_, each.value))
        groups_.push_back(each.value);
    }
    shows_groups_ = method.name_space == name_space_;
    return roles_.AddPerson(method.Key(), name, groups_, admin_ ? "" : name_space_);
  }

  void WriteRole(const RoleSet::Held& held, JsonWriter& json) const {
    const RoleSet::Origin& origin = *held.origin;
    std::vector<std::string> path;
    if (!origin.holder.empty()) path.push_back(origin.holder);
    for (const Role* role : roles_.ChainOf(held))
      path.push_back(absl::StrCat("role \"", role->name, "\""));
    json.BeginObject();
    json.Add("ID", held.role.id);
    json.Add("Name", held.role.name);
    if (!held.role.name_space.empty()) json.Add("Namespace", held.role.name_space);
    AddTexts("Path", path, json);
    if (!origin.assignment.empty()) json.Add("Assignment", origin.assignment);
    if (origin.expires != 0) json.Add("ExpirationTime", FormatTime({origin.expires}));
    json.EndObject();
  }

  const Call& call_;
  const state::ReadTxn& txn_;
  const std::string name_space_;
  const bool admin_;
  bool own_ = false, shows_groups_ = false;
  state::WatchSet unwatched_{false};
  RoleSet roles_;
  std::vector<std::string> groups_;
  Grants grants_;
};

Answer ReadEffective(Call& call) {
  const bool admin = IsClusterAdmin(call);
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTable(call, Role::kTable));
  Effective effective(call, *tables, admin);
  const absl::Status resolved = effective.Resolve();
  KONSUL_RETURN_IF_ERROR(tables->status());
  KONSUL_RETURN_IF_ERROR(resolved);
  return api::JsonReply(call.request, [&](JsonWriter& json) { effective.WriteTo(json); });
}

}  // namespace

api::Endpoints UserEndpoints() {
  using enum api::Reads;
  return {
      {.method = "GET",
       .path = "/v1/acl/users",
       .name = "aclUserList",
       .about = "List the users who have logged in, with their groups.",
       .needs = api::kAclRead,
       .handler = &IfEnabled<ListUsers>,
       .reads = kBlocking,
       .parameters = {"authmethod", "user", "group"},
       .records = {{"AclUser", &record::Describe<User>}}},
      {"GET", "/v1/acl/user/{id}", "aclUserRead", "Read a user.", api::kAclRead,
       &IfEnabled<ReadUser>, kBlocking},
      {"DELETE", "/v1/acl/user/{id}", "aclUserDelete", "Delete a user and revoke their tokens.",
       api::kAclWrite, &IfEnabled<DeleteUser>},
      {.method = "GET",
       .path = "/v1/acl/groups",
       .name = "aclGroupList",
       .about = "List the groups of the users who have logged in.",
       .needs = api::kAclRead,
       .handler = &IfEnabled<ListGroups>,
       .reads = kBlocking,
       .parameters = {"authmethod"}},
      {.method = "GET",
       .path = "/v1/acl/sync",
       .name = "aclSyncList",
       .about = "Show the last user sync of each auth method.",
       .needs = api::kAclRead,
       .handler = &IfEnabled<ListSyncs>,
       .reads = kConsistency,
       .parameters = {"authmethod"}},
      {"PUT", "/v1/acl/sync/{name}", "aclSyncNow",
       "Refresh an auth method's users from its identity provider now.", api::kAclWrite,
       &IfEnabled<SyncNow>},
      {.method = "GET",
       .path = "/v1/acl/effective",
       .name = "aclEffective",
       .about = "Show the effective roles and policies of a token, role, user or group.",
       .needs = api::kAnyToken,
       .handler = &IfEnabled<ReadEffective>,
       .reads = kConsistency,
       .parameters = {"accessor", "role", "authmethod", "user", "group"}},
  };
}

}  // namespace konsul::acl
