// /v1/acl/assignment*, and the leader's deletion of expired assignments.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/acl/directory_endpoints.h"
#include "core/acl/endpoints.h"
#include "core/acl/relations.h"
#include "core/acl/user_sync.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"

namespace konsul::acl {
namespace {

using api::Answer;
using api::Call;

constexpr uint64_t kAssignmentsMax = 100'000;
constexpr size_t kExpiredAtOnce = 256;
constexpr Duration kLifetimeMax = 24h * 365 * 100;

absl::Status Invalid(absl::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat("Invalid Assignment: ", what));
}

absl::Status Missing() { return absl::NotFoundError("No such assignment, or it has expired"); }

absl::Status NameRole(const state::ReadTxn& txn, Assignment& assignment) {
  KONSUL_ASSIGN_OR_RETURN(const auto role,
                          FindIn<Role>(txn, assignment.name_space, assignment.role.id));
  if (role) assignment.role.name = role->name;
  return absl::OkStatus();
}

// `caller` is null for an expiry.
void Audit(api::Node& node, const api::Identity* caller, absl::string_view event,
           const Assignment& assignment) {
  if (node.audit == nullptr) return;
  record::JsonWriter json(false);
  json.BeginObject();
  json.Add("time",
           absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ",
                            absl::FromUnixNanos(node.env.clock.WallNow().ns), absl::UTCTimeZone()));
  json.Add("node", node.options.name);
  json.Add("event", event);
  if (caller != nullptr) json.Add("accessor", caller->accessor);
  if (caller != nullptr && !caller->user.empty()) json.Add("user", caller->user);
  json.Key("assignment");
  record::WriteJson(assignment, json);
  json.EndObject();
  node.audit(json.Take());
}

// In RFC 3339; empty if the request sets none.
absl::StatusOr<std::string> ReadExpiry(record::JsonReader& reader, WallTime now) {
  Duration ttl{};
  std::string text;
  reader.Read("ExpirationTTL", ttl);
  reader.Read("ExpirationTime", text);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (reader.IsThere("ExpirationTTL") && !text.empty())
    return Invalid("ExpirationTTL and ExpirationTime cannot both be set");
  if (!reader.IsThere("ExpirationTTL")) {
    if (text.empty()) return text;
    absl::Time time;
    if (!absl::ParseTime(absl::RFC3339_full, text, &time, nullptr))
      return Invalid("the ExpirationTime is not a time such as 2030-01-02T03:04:05Z");
    ttl = Duration(absl::ToInt64Nanoseconds(time - absl::FromUnixNanos(now.ns)));
  }
  if (ttl <= Duration::zero() || ttl > kLifetimeMax)
    return Invalid("the expiration must be in the future, and within 100 years");
  return FormatTime({now.ns + ttl.count()});
}

// Resolves the names that a request has given.
absl::Status FindRoleAndMethod(const Call& call, Assignment& assignment) {
  const std::unique_ptr<state::ReadTxn> txn = call.node.store.Read();
  Link& link = assignment.role;
  const bool by_id = !link.id.empty();
  if (!by_id && link.name.empty()) return Invalid("no Role is set");
  KONSUL_ASSIGN_OR_RETURN(const auto role,
                          by_id ? FindIn<Role>(*txn, assignment.name_space, link.id)
                                : FindByName<Role>(*txn, link.name, assignment.name_space));
  if (!role) {
    return Invalid(absl::StrCat("no role has the ", by_id ? "ID" : "name", " \"",
                                absl::Utf8SafeCEscape(by_id ? link.id : link.name), "\""));
  }
  link = {role->id, role->name};
  const std::string method_namespace = std::exchange(assignment.method_namespace, "");
  if (assignment.auth_method.empty()) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const AuthMethod method,
                          FindSharedMethod(call, *txn, assignment.auth_method, method_namespace));
  assignment.auth_method = method.name;
  if (method.name_space != assignment.name_space)
    assignment.method_namespace = std::string(api::kDefaultNamespace);
  return absl::OkStatus();
}

// A team's deny rules must not reach the tokens of the cluster's administrators.
absl::Status CheckToken(const Call& call, const Assignment& assignment) {
  if (assignment.accessor.empty()) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const auto token,
                          state::FindRow<Token>(*call.node.store.Read(), assignment.accessor));
  if (token && token->Expiry() > call.node.env.clock.WallNow() &&
      (token->name_space == assignment.name_space ||
       (token->name_space.empty() && IsClusterAdmin(call)))) {
    return absl::OkStatus();
  }
  return Invalid(
      absl::StrCat("no token in namespace \"", call.caller.name_space, "\" has this AccessorID"));
}

// Repeating a request changes nothing but the description and the expiration.
Answer StoreAssignment(Call& call, Store::Mode mode, absl::string_view event,
                       Assignment assignment) {
  api::Node& node = call.node;
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(node, Assignment::kLevel));
  KONSUL_ASSIGN_OR_RETURN(const auto before,
                          state::FindRow<Assignment>(*node.store.Read(), assignment.id));
  if (!before) {
    KONSUL_RETURN_IF_ERROR(CheckRoom(node.store, Assignment::kTable, Assignment::kNoun,
                                     kAssignmentsMax, assignment.name_space));
  } else if (before->Expiry() > node.env.clock.WallNow()) {
    assignment.created = before->created;
    assignment.created_by = before->created_by;
  }
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                          api::ExecuteAsServer(node, Store{mode, {assignment}}));
  assignment.modify_index =
      before && state::SameRow(assignment, *before) ? before->modify_index : outcome.index.value;
  assignment.create_index = before ? before->create_index : outcome.index.value;
  Audit(node, call.caller.identity.get(), event, assignment);
  return api::RecordReply(call.request, assignment);
}

Answer Create(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  record::JsonReader reader(body);
  // A misspelled expiration must not make the assignment permanent.
  reader.Known({"ID", "Description", "Role", "AuthMethod", "AuthMethodNamespace", "User", "Group",
                "AccessorID", "ExpirationTTL", "ExpirationTime", "CreateTime", "CreatedBy",
                "CreateIndex", "ModifyIndex", "Namespace"});
  Assignment assignment;
  assignment.name_space = StoredNamespace(call.caller.name_space);
  reader.Read("Description", assignment.description);
  reader.Read("AuthMethod", assignment.auth_method);
  reader.Read("AuthMethodNamespace", assignment.method_namespace);
  reader.Read("User", assignment.user);
  reader.Read("Group", assignment.group);
  reader.Read("AccessorID", assignment.accessor);
  absl::AsciiStrToLower(&assignment.accessor);
  if (const boost::json::value* role = reader.Object("Role")) {
    record::JsonReader link(*role);
    link.Read("ID", assignment.role.id);
    link.Read("Name", assignment.role.name);
    KONSUL_RETURN_IF_ERROR(record::Within("Role", link.status()));
  }
  const WallTime now = call.node.env.clock.WallNow();
  KONSUL_ASSIGN_OR_RETURN(assignment.expires, ReadExpiry(reader, now));
  KONSUL_RETURN_IF_ERROR(FindRoleAndMethod(call, assignment));
  assignment.id = AssignmentId(assignment);
  if (const absl::Status valid = assignment.Validate(); !valid.ok())
    return absl::InvalidArgumentError(valid.message());
  KONSUL_RETURN_IF_ERROR(CheckToken(call, assignment));
  const api::Identity& caller = *call.caller.identity;
  assignment.created = FormatTime(now);
  assignment.created_by = caller.user.empty() ? caller.accessor : caller.user;
  return StoreAssignment(call, Store::Mode::kReplace, "assignment-created", std::move(assignment));
}

Answer Extend(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  record::JsonReader reader(body);
  reader.Known({"ExpirationTTL", "ExpirationTime", "Namespace"});
  const WallTime now = call.node.env.clock.WallNow();
  KONSUL_ASSIGN_OR_RETURN(std::string expires, ReadExpiry(reader, now));
  if (expires.empty()) return Invalid("set ExpirationTTL or ExpirationTime");
  KONSUL_ASSIGN_OR_RETURN(
      auto found, FindIn<Assignment>(*call.node.store.Read(), call.caller.name_space, call.rest));
  if (!found || found->Expiry() <= now) return Missing();
  if (found->expires.empty()) return Invalid("it is permanent, and needs no extension");
  Assignment extended = *found;
  extended.expires = std::move(expires);
  if (extended.Expiry() < found->Expiry())
    return Invalid(absl::StrCat("it already lasts longer, until ", found->expires));
  KONSUL_RETURN_IF_ERROR(NameRole(*call.node.store.Read(), extended));
  return StoreAssignment(call, Store::Mode::kUpdate, "assignment-extended", std::move(extended));
}

Answer Read(Call& call) {
  std::optional<Assignment> assignment;
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeRow(call, assignment));
  if (!assignment || assignment->Expiry() <= call.node.env.clock.WallNow()) return Missing();
  KONSUL_RETURN_IF_ERROR(NameRole(*tables, *assignment));
  return api::RecordReply(call.request, *assignment);
}

Answer Delete(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(auto assignment, FindToDelete<Assignment>(call));
  if (assignment) {
    KONSUL_RETURN_IF_ERROR(NameRole(*call.node.store.Read(), *assignment));
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteAsServer(call.node, Remove{Assignment::kTable, {assignment->id}}).status());
    Audit(call.node, call.caller.identity.get(), "assignment-deleted", *assignment);
  }
  return api::BoolReply(call.request, true);
}

Answer List(Call& call) {
  const auto parameter = [&](absl::string_view name) {
    return std::string(call.request.Query(name).value_or(""));
  };
  const WallTime now = call.node.env.clock.WallNow();
  WallTime end{INT64_MAX};
  if (call.request.HasQuery("expires-within")) {
    const std::optional<Duration> within = record::ParseDuration(parameter("expires-within"));
    if (!within || *within < Duration::zero() || *within > kLifetimeMax)
      return absl::InvalidArgumentError("Invalid expires-within: pass a duration such as 24h");
    end = {now.ns + within->count()};
  }
  return ListIn<Assignment>(
      call,
      [now, end, role = parameter("role"), method = parameter("authmethod"),
       user = parameter("user"), group = parameter("group"), accessor = parameter("accessor")](
          const state::ReadTxn& txn, Assignment& each) -> absl::StatusOr<bool> {
        const auto is = [](const std::string& wanted, const std::string& value) {
          return wanted.empty() || absl::EqualsIgnoreCase(wanted, value);
        };
        const WallTime expiry = each.Expiry();
        if (expiry <= now || expiry > end || !is(method, each.auth_method) ||
            !is(accessor, each.accessor) || (!user.empty() && user != each.user) ||
            (!group.empty() && group != each.group)) {
          return false;
        }
        KONSUL_RETURN_IF_ERROR(NameRole(txn, each));
        return is(role, each.role.id) || is(role, each.role.name);
      });
}

}  // namespace

absl::StatusOr<AuthMethod> FindSharedMethod(const Call& call, const state::ReadTxn& txn,
                                            absl::string_view name, absl::string_view name_space) {
  for (const absl::string_view each : {call.caller.name_space, api::kDefaultNamespace}) {
    if (!name_space.empty() && name_space != each) continue;
    KONSUL_ASSIGN_OR_RETURN(auto method, FindIn<AuthMethod>(txn, each, name));
    if (method) return *std::move(method);
  }
  return absl::InvalidArgumentError(
      absl::StrCat("cannot find auth method with name \"", absl::Utf8SafeCEscape(name), "\""));
}

absl::Status RemoveExpiredAssignments(api::Node& node) {
  for (bool more = true; more;) {
    Remove remove{.table = Assignment::kTable};
    std::vector<Assignment> expired;
    {
      const std::unique_ptr<state::ReadTxn> txn = node.store.Read();
      const std::string end = AssignmentExpiryKey(node.env.clock.WallNow(), "");
      txn->ScanPrefix(state::Table::kAclIndex, kAssignmentExpiryPrefix,
                      [&](absl::string_view key, absl::string_view id) {
                        if (key < end) remove.keys.emplace_back(id);
                        return key < end && remove.keys.size() < kExpiredAtOnce;
                      });
      if (remove.keys.empty()) break;
      // One that is extended meanwhile stays.
      KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(*txn, Assignment::kTable));
      remove.index = changed.value;
      for (const std::string& id : remove.keys) {
        KONSUL_ASSIGN_OR_RETURN(auto assignment, state::FindRow<Assignment>(*txn, id));
        if (assignment)
          KONSUL_RETURN_IF_ERROR(NameRole(*txn, expired.emplace_back(*std::move(assignment))));
      }
    }
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(node, remove).status());
    // This server may no longer lead, and not have applied the command yet.
    KONSUL_RETURN_IF_ERROR(
        node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status());
    size_t removed = 0;
    for (const Assignment& each : expired) {
      if (node.store.Read()->Get(Assignment::kTable, each.id)) continue;
      ++removed;
      Audit(node, nullptr, "assignment-expired", each);
    }
    more = removed == kExpiredAtOnce;
  }
  return absl::OkStatus();
}

api::Endpoints AssignmentEndpoints() {
  const api::Schema schema = {"AclAssignment", &record::Describe<Assignment>};
  return {
      {.method = "PUT",
       .path = "/v1/acl/assignment",
       .name = "aclAssignmentCreate",
       .about = "Assign a role to a user, group or token, permanently or until a given time.",
       .needs = api::kAclWrite,
       .handler = &IfEnabled<Create>,
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/acl/assignment/{id}",
       .name = "aclAssignmentRead",
       .about = "Read a role assignment.",
       .needs = api::kAclRead,
       .handler = &IfEnabled<Read>,
       .reads = api::Reads::kBlocking},
      {"PUT", "/v1/acl/assignment/{id}/extend", "aclAssignmentExtend",
       "Postpone the expiration of a temporary role assignment.", api::kAclWrite,
       &IfEnabled<Extend>},
      {"DELETE", "/v1/acl/assignment/{id}", "aclAssignmentDelete", "Delete a role assignment.",
       api::kAclWrite, &IfEnabled<Delete>},
      {.method = "GET",
       .path = "/v1/acl/assignments",
       .name = "aclAssignmentList",
       .about = "List role assignments.",
       .needs = api::kAclRead,
       .handler = &IfEnabled<List>,
       .reads = api::Reads::kBlocking,
       .parameters = {"role", "authmethod", "user", "group", "accessor", "expires-within"}},
  };
}

}  // namespace konsul::acl
