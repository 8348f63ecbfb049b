// Bootstrap, and the operations that only tokens have.
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/builtin.h"
#include "core/acl/endpoints.h"
#include "core/acl/listing.h"
#include "core/acl/role_set.h"
#include "core/acl/runtime.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/api/flag.h"
#include "core/api/reply.h"
#include "core/base/uuid.h"
#include "core/record/json_reader.h"

namespace konsul::acl {
namespace {

using api::Answer;
using api::Call;
using Mode = Store::Mode;

absl::StatusOr<std::string> TextOfBody(const Call& call, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  record::JsonReader reader(body);
  std::string text;
  reader.Read(key, text);
  KONSUL_RETURN_IF_ERROR(reader.status());
  return text;
}

absl::Status RequireNotBootstrapped(api::Node& node) {
  // Also creates the initial management token, which counts as a bootstrap.
  KONSUL_RETURN_IF_ERROR(node.access->Resolve("", api::AccessControl::Freshness::kLatest).status());
  KONSUL_ASSIGN_OR_RETURN(const auto done,
                          state::FindRow<Bootstrap>(*node.store.Read(), Bootstrap().Key()));
  if (!done) return absl::OkStatus();
  return absl::PermissionDeniedError(absl::StrCat(
      "Permission denied: ACL bootstrap no longer allowed (reset index: ", done->modify_index,
      ")"));
}

Answer RunBootstrap(Call& call) {
  api::Node& node = call.node;
  KONSUL_ASSIGN_OR_RETURN(std::string secret, TextOfBody(call, "BootstrapSecret"));
  if (secret.empty()) secret = node.ids.NewUuid();
  if (!CheckUuid(secret).ok())
    return absl::FailedPreconditionError("Invalid Token: BootstrapSecret is not a valid UUID");
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(node, state::kLevelSecurity));
  KONSUL_RETURN_IF_ERROR(ApplyBootstrapReset(node));
  KONSUL_RETURN_IF_ERROR(RequireNotBootstrapped(node));
  Token token = NewToken(node.ids.NewUuid(), secret, "Bootstrap Token (Global Management)",
                         node.env.clock.WallNow());
  token.policies = {{std::string(kManagementPolicy)}};
  Answer answer = StoreAndReply(call, Mode::kCreate, std::move(token), {Bootstrap()});
  if (absl::IsFailedPrecondition(answer.status()))
    KONSUL_RETURN_IF_ERROR(RequireNotBootstrapped(node));
  KONSUL_RETURN_IF_ERROR(answer.status());
  // Older clients read the secret from "ID".
  answer->body.insert(1, absl::StrCat("\"ID\":\"", secret, "\","));
  return answer;
}

Answer ReadSelf(Call& call) {
  if (call.caller.secret.empty()) return TokenNotFound();
  Token token;
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(token, FindBySecret(call.node, txn, call.caller.secret));
    KONSUL_RETURN_IF_ERROR(Present(txn, /*with_secret=*/true, token));
    return Index(token.modify_index);  // the caller's identity watches the row
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  if (!api::ParseFlag(call.request, "expanded").value_or(true))
    return api::RecordReply(call.request, token);
  api::Caller at_home = call.caller;
  if (!token.name_space.empty()) {
    KONSUL_ASSIGN_OR_RETURN(at_home.identity,
                            call.node.access->ResolveIn(token.name_space, at_home.secret,
                                                        api::AccessControl::Freshness::kCached));
  }
  const absl::Status allowed = at_home.Require(api::Resource::kAcl, "", api::Access::kRead);
  call.caller.uses = std::move(at_home.uses);
  KONSUL_RETURN_IF_ERROR(allowed);
  return ExpandedReply(call, *tables, token);
}

Answer Clone(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string description, TextOfBody(call, "Description"));
  KONSUL_ASSIGN_OR_RETURN(
      auto token, FindIn<Token>(*call.node.store.Read(), call.caller.name_space, call.rest));
  const WallTime now = call.node.env.clock.WallNow();
  if (!token || token->Expiry() <= now) return TokenNotFound();
  if (!token->auth_method.empty())
    return absl::FailedPreconditionError("Cannot clone a token created from an auth method");
  token->id = call.node.ids.NewUuid();
  token->secret = call.node.ids.NewUuid();
  token->created = FormatTime(now);
  if (!description.empty()) token->description = description;
  return StoreAndReply(call, Mode::kCreate, *std::move(token));
}

}  // namespace

Answer ExpandedReply(const Call& call, const state::ReadTxn& txn, const Token& token) {
  std::vector<Role> roles;
  std::vector<Link> links = token.policies;
  std::vector<TemplatedPolicy> templates = TemplatesOf(token);
  state::WatchSet unwatched(false);
  RoleSet linked(txn, unwatched, call.node.env.clock.WallNow());
  linked.AddLinks(token);
  KONSUL_RETURN_IF_ERROR(linked.Resolve());
  for (const RoleSet::Held& held : linked.held()) {
    KONSUL_RETURN_IF_ERROR(NameLinks(txn, roles.emplace_back(held.role)));
    links.insert(links.end(), roles.back().policies.begin(), roles.back().policies.end());
    for (TemplatedPolicy& each : TemplatesOf(roles.back())) templates.push_back(std::move(each));
  }
  std::vector<Policy> policies;
  std::set<std::string> seen;
  for (const Link& link : links) {
    if (!seen.insert(link.id).second) continue;
    KONSUL_ASSIGN_OR_RETURN(auto policy, FindIn<Policy>(txn, token.name_space, link.id));
    if (policy) policies.push_back(*std::move(policy));
  }
  for (const TemplatedPolicy& each : templates) {
    KONSUL_ASSIGN_OR_RETURN(policies.emplace_back(), SyntheticPolicy(each));
  }
  const api::AclOptions& options = call.node.options.acl;
  constexpr const char* kDownPolicies[] = {"extend-cache", "deny", "allow", "async-cache"};
  record::JsonWriter json(false);
  json.BeginObject();
  json.Key("ExpandedPolicies");
  record::WriteJson(policies, json);
  json.Key("ExpandedRoles");
  record::WriteJson(roles, json);
  json.Add("AgentACLDefaultPolicy", options.default_deny ? "deny" : "allow");
  json.Add("AgentACLDownPolicy", kDownPolicies[static_cast<size_t>(options.down_policy)]);
  json.Add("ResolvedByAgent", call.node.options.name);
  // The token's own members follow in the same object.
  http::Response response = api::RecordReply(call.request, token);
  response.body.replace(0, 1, json.Take() + ",");
  return response;
}

api::Endpoints TokenEndpoints() {
  api::Endpoints all =
      api::With(api::Tenancy::kGlobal,
                {{"PUT", "/v1/acl/bootstrap", "aclBootstrap", "Create the first management token.",
                  api::kAnyone, &IfEnabled<RunBootstrap>},
                 {"GET",
                  "/v1/acl/token/self",
                  "aclTokenSelf",
                  "Read the request's own ACL token.",
                  api::kAnyToken,
                  &IfEnabled<ReadSelf>,
                  api::Reads::kBlocking,
                  {"expanded"}}});
  all.push_back({"PUT", "/v1/acl/token/{id}/clone", "aclTokenClone",
                 "Create an ACL token with the links of another.", api::kAclWrite,
                 &IfEnabled<Clone>});
  return all;
}

}  // namespace konsul::acl
