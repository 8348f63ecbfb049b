// /v1/acl/login and /v1/acl/logout.
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/acl/binding.h"
#include "core/acl/builtin.h"
#include "core/acl/endpoints.h"
#include "core/acl/grants.h"
#include "core/acl/identity_request.h"
#include "core/acl/role_set.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"

namespace konsul::acl {
namespace {

using api::Answer;
using api::Call;

constexpr Duration kUserTokenTtl = 8h;  // unless the auth method has a MaxTokenTTL
constexpr uint64_t kUsersMax = 1'000'000;

// The row that the login of a person stores.
absl::StatusOr<User> UserOf(api::Node& node, const AuthMethod& method, const Subject& subject,
                            WallTime now) {
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(node, User::kLevel));
  User user;
  user.id = UserId(method.Key(), subject.name);
  user.name_space = method.name_space;
  user.auth_method = method.name;
  user.name = subject.name;
  user.SetGroups(subject.groups);
  user.credential = subject.credential;
  user.last_login = FormatTime(now);
  KONSUL_ASSIGN_OR_RETURN(const auto stored, state::FindRow<User>(*node.store.Read(), user.id));
  if (stored && method.type == "oidc") {
    // oidc_provider.cc writes these credentials.
    const boost::json::value before = record::ParseJson(stored->credential).value_or(nullptr);
    const boost::json::value after = record::ParseJson(user.credential).value_or(nullptr);
    if (!stored->credential.empty() && TextAt(before, "/sub") != TextAt(after, "/sub")) {
      return LoginDenied(
          "the user name belongs to another account (sub); an administrator must delete that user "
          "first");
    }
    if (TextAt(after, "/token").empty()) user.credential = stored->credential;
  }
  KONSUL_RETURN_IF_ERROR(user.Validate());
  if (!stored) {
    KONSUL_RETURN_IF_ERROR(
        CheckRoom(node.store, User::kTable, User::kNoun, kUsersMax, user.name_space));
  }
  return user;
}

absl::StatusOr<bool> HasAssignment(api::Node& node, const User& user, const Token& token) {
  const api::FrozenTables tables(node.long_reads, node.store);
  state::WatchSet unwatched(false);
  RoleSet roles(tables, unwatched, node.env.clock.WallNow());
  KONSUL_RETURN_IF_ERROR(
      roles.AddPerson(MethodKeyOf(user), user.name, user.groups, token.name_space));
  KONSUL_RETURN_IF_ERROR(tables.status());
  return roles.has_origins();
}

absl::Status BindAll(api::Node& node, const Claims& claims, Token& token) {
  const size_t rule_work = SelectorWork(claims);
  const api::FrozenTables tables(node.long_reads, node.store);
  absl::Status status;
  tables.ScanPrefix(state::Table::kAclIndex, MethodPrefix(BindingRule::kTable, MethodKeyOf(token)),
                    [&](absl::string_view, absl::string_view id) {
                      const auto rule = state::FindRow<BindingRule>(tables, id);
                      status = rule.ok() && *rule
                                   ? Bind(tables, **rule, claims, node.options.datacenter, token)
                                   : rule.status();
                      return status.ok() && tables.Work(rule_work).ok();
                    });
  return tables.status().ok() ? status : tables.status();
}

Answer Login(Call& call) {
  api::Node& node = call.node;
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  std::string name, bearer_token, user, password;
  record::Texts meta;
  record::JsonReader reader(body);
  reader.Read("AuthMethod", name);
  reader.Read("BearerToken", bearer_token);
  reader.Read("Username", user);
  reader.Read("Password", password);
  reader.Read("Meta", meta);
  KONSUL_RETURN_IF_ERROR(reader.status());
  KONSUL_RETURN_IF_ERROR(
      node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status());
  KONSUL_ASSIGN_OR_RETURN(const auto method,
                          FindIn<AuthMethod>(*node.store.Read(), call.caller.name_space, name));
  if (!method) return TokenNotFound();
  // Signatures are costly, and anybody may ask.
  KONSUL_RETURN_IF_ERROR(node.env.scheduler.YieldInBackground());
  KONSUL_ASSIGN_OR_RETURN(const auto provider,
                          MakeProvider(*method, node.long_reads.BackgroundPace()));
  const auto log_in = [&]() -> Answer {
    if (reader.IsThere("Username") || reader.IsThere("Password")) {
      KONSUL_ASSIGN_OR_RETURN(const Verified login, provider->VerifyPassword(node, user, password));
      return IssueToken(call, *method, login, meta);
    }
    KONSUL_ASSIGN_OR_RETURN(
        const Claims claims,
        provider->Verify(node, std::string(absl::StripAsciiWhitespace(bearer_token))));

    return IssueToken(call, *method, {claims}, meta);
  };
  return CountLogin(node, *method, log_in());
}

Answer Logout(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Token token,
                          FindBySecret(call.node, *call.node.store.Read(), call.caller.secret));
  if (token.auth_method.empty()) return LoginDenied("the token was not created by a login");
  KONSUL_RETURN_IF_ERROR(
      api::ExecuteAsServer(call.node, Remove{Token::kTable, {token.id}}).status());
  return api::BoolReply(call.request, true);
}

}  // namespace

Answer IssueToken(Call& call, const AuthMethod& method, const Verified& login,
                  const record::Texts& meta) {
  api::Node& node = call.node;
  const WallTime now = node.env.clock.WallNow();
  const std::string accessor = node.ids.NewUuid();
  Token token = NewToken(accessor, node.ids.NewUuid(), "token created via login", now);
  if (!meta.empty())
    absl::StrAppend(&token.description, ": ",
                    boost::json::serialize(boost::json::value_from(meta)));
  token.auth_method = method.name;
  token.local = method.locality != "global";
  std::optional<Duration> ttl = record::ParseDuration(method.token_ttl);
  if (!ttl && login.subject) ttl = kUserTokenTtl;
  if (ttl) token.expires = FormatTime({(Instant{now.ns} + *ttl).ns});
  absl::Status bound = BindNamespace(node.long_reads, method, login.claims, token);
  if (bound.ok()) bound = BindAll(node, login.claims, token);
  KONSUL_ASSIGN_OR_RETURN(const auto current,
                          state::FindRow<AuthMethod>(*node.store.Read(), method.Key()));
  if (!current || current->modify_index != method.modify_index)
    return LoginDenied("the auth method has changed during the login; log in again");
  bool granted = !TemplatesOf(token).empty() || !token.roles.empty() || !token.policies.empty();
  std::vector<Row> with;
  if (login.subject) {
    KONSUL_ASSIGN_OR_RETURN(const User user, UserOf(node, method, *login.subject, now));
    token.user = user.name;
    with.emplace_back(user);
    if (bound.ok() && !granted) {
      KONSUL_ASSIGN_OR_RETURN(granted, HasAssignment(node, user, token));
    }
    if (!bound.ok() || !granted) {
      // The user's earlier tokens must not keep groups that this login shows to be gone.
      if (node.store.Read()->Get(User::kTable, user.id)) {
        KONSUL_RETURN_IF_ERROR(
            api::ExecuteAsServer(node, Store{Store::Mode::kUpdate, with}).status());
      }
      KONSUL_RETURN_IF_ERROR(bound);
      return LoginDenied(absl::StrCat(
          "no binding rule or role assignment of the auth method grants anything to user \"",
          absl::Utf8SafeCEscape(user.name), "\""));
    }
  }
  KONSUL_RETURN_IF_ERROR(bound);
  if (!granted) {
    return LoginDenied("no binding rule of the auth method grants anything to this login");
  }
  // The audit log names the new token.
  const auto identity = std::make_shared<FixedIdentity>();
  identity->accessor = accessor;
  identity->user = token.user;
  call.caller.identity = identity;
  return StoreAndReply(call, Store::Mode::kCreate, std::move(token), std::move(with));
}

api::Endpoints LoginEndpoints() {
  return {
      {"POST", "/v1/acl/login", "aclLogin",
       "Exchange a bearer token, or a user name and password, for an ACL token.", api::kAnyone,
       &IfEnabled<Login>},
      {.method = "POST",
       .path = "/v1/acl/logout",
       .name = "aclLogout",
       .about = "Revoke the request's token, which a login created.",
       .needs = api::kAnyToken,
       .handler = &IfEnabled<Logout>,
       .tenancy = api::Tenancy::kGlobal},
      SamlMetadataEndpoint(),
  };
}

}  // namespace konsul::acl
