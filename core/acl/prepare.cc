// The rules for ACL objects that callers create or update.
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/binding.h"
#include "core/acl/builtin.h"
#include "core/acl/endpoints.h"
#include "core/acl/provider.h"
#include "core/acl/runtime.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/base/uuid.h"
#include "core/record/json_reader.h"
#include "core/state/level.h"

namespace konsul::acl {
namespace {

absl::Status Refused(absl::string_view why) { return absl::FailedPreconditionError(why); }

template <typename Record>
absl::Status ResolveLinks(const state::ReadTxn& txn, absl::string_view name_space,
                          std::vector<Link>& links) {
  std::vector<Link> resolved;
  std::set<std::string> ids;
  for (const Link& link : links) {
    const bool by_id = !link.id.empty();
    KONSUL_ASSIGN_OR_RETURN(const auto row, by_id ? FindIn<Record>(txn, name_space, link.id)
                                                  : FindByName<Record>(txn, link.name, name_space));
    if (!row) {
      return Refused(absl::StrCat("No such ACL ", Record::kNoun, " with ", by_id ? "ID" : "name",
                                  " \"", absl::Utf8SafeCEscape(by_id ? link.id : link.name), "\""));
    }
    if (ids.insert(row->id).second) resolved.push_back({row->id});
  }
  links = std::move(resolved);
  return absl::OkStatus();
}

template <typename Record>
absl::Status Name(const state::ReadTxn& txn, absl::string_view name_space,
                  std::vector<Link>& links) {
  for (Link& link : links) {
    KONSUL_ASSIGN_OR_RETURN(const auto row, FindIn<Record>(txn, name_space, link.id));
    link.name = row ? row->name : "";
  }
  std::erase_if(links, [](const Link& link) { return link.name.empty(); });
  return absl::OkStatus();
}

template <typename Item>
void DropDuplicates(std::vector<Item>& items) {
  if (items.size() > kLinksMax) return;  // Validate refuses it
  std::vector<Item> kept;
  for (Item& item : items) {
    if (!absl::c_linear_search(kept, item)) kept.push_back(std::move(item));
  }
  items = std::move(kept);
}

absl::Status PrepareGrantor(const state::ReadTxn& txn, Grantor& grantor) {
  DropDuplicates(grantor.services);
  DropDuplicates(grantor.nodes);
  DropDuplicates(grantor.templates);
  return ResolveLinks<Policy>(txn, grantor.name_space, grantor.policies);
}

absl::Status PrepareNewToken(const api::Call& call, Token& token, Duration ttl) {
  if (!token.auth_method.empty()) return Refused("AuthMethod field is disallowed outside of Login");
  if (token.secret.empty()) token.secret = call.node.ids.NewUuid();
  for (const auto& [field, id] : {std::pair("AccessorID", token.id), {"SecretID", token.secret}}) {
    if (!CheckUuid(id).ok())
      return Refused(absl::StrCat("Invalid Token: ", field, " is not a valid UUID"));
    if (IsBuiltin(id)) {
      return Refused(absl::StrCat("Invalid Token: UUIDs with the prefix \"", kReservedIdPrefix,
                                  "\" are reserved"));
    }
  }
  if (absl::EqualsIgnoreCase(token.id, token.secret))
    return Refused("Invalid Token: the AccessorID is public and cannot be the SecretID");
  const WallTime now = call.node.env.clock.WallNow();
  token.created = FormatTime(now);
  if (ttl < Duration::zero() || ttl > 24h * 365 * 100)
    return Refused("Token Expiration TTL should be > 0 and at most 100 years");
  if (ttl > Duration::zero()) {
    if (!token.expires.empty())
      return Refused("Token Expiration TTL and Expiration Time cannot both be set");
    token.expires = FormatTime({now.ns + ttl.count()});
  }
  KONSUL_RETURN_IF_ERROR(token.Validate());
  return token.Expiry() <= now ? Refused("ExpirationTime cannot be before CreateTime")
                               : absl::OkStatus();
}

}  // namespace

// Other namespaces get a part of `limit` each and leave a part unused, so that none of them can
// keep the default namespace from creating objects.
absl::Status CheckRoom(state::TableStore& store, state::Table table, absl::string_view noun,
                       uint64_t limit, absl::string_view name_space) {
  constexpr uint64_t kShares = 50, kReserved = 10;
  const auto full = [&](uint64_t count, absl::string_view where) {
    return absl::FailedPreconditionError(absl::StrCat("The limit of ", count, " objects of kind ",
                                                      noun, where, " is reached: delete some"));
  };
  const uint64_t rows = store.CountRows(table), share = limit / kShares;
  const uint64_t total = name_space.empty() ? limit : limit - share * kReserved;
  if (rows >= total) return full(total, "");
  if (name_space.empty() || rows < share) return absl::OkStatus();
  uint64_t own = 0;
  store.Read()->ScanPrefix(state::Table::kAclIndex, NamespacePrefix(table, name_space),
                           [&](absl::string_view, absl::string_view) { return ++own < share; });
  return own < share ? absl::OkStatus() : full(share, " in one namespace");
}

absl::Status NameLinks(const state::ReadTxn& txn, Role& role) {
  KONSUL_RETURN_IF_ERROR(Name<Role>(txn, role.name_space, role.inherits));
  return Name<Policy>(txn, role.name_space, role.policies);
}

absl::Status NameLinks(const state::ReadTxn& txn, Token& token) {
  KONSUL_RETURN_IF_ERROR(Name<Role>(txn, token.name_space, token.roles));
  return Name<Policy>(txn, token.name_space, token.policies);
}

absl::Status RefuseIfFromFile(const api::Call& call, const Policy& policy) {
  if (!policy.from_file || !Runtime::Of(call.node).options.policy_files) return absl::OkStatus();
  return Refused(absl::StrCat("Policy \"", policy.name,
                              "\" is loaded from acl.policy_dir: change its file instead"));
}

absl::Status Prepare(const api::Call& call, const state::ReadTxn&, Policy& policy,
                     const std::optional<Policy>& before) {
  if (before) KONSUL_RETURN_IF_ERROR(RefuseIfFromFile(call, *before));
  if (before && IsBuiltin(policy.id)) {
    if (policy.rules != before->rules || !policy.datacenters.empty()) {
      return Refused(absl::StrCat("Changing the Rules or Datacenters of the builtin ", before->name,
                                  " policy is not permitted"));
    }
  } else if (absl::StartsWith(policy.name, "builtin/")) {
    return Refused("Invalid Policy: invalid Name. Names cannot be prefixed with 'builtin/'");
  }
  const absl::StatusOr<policy::Rules> rules =
      policy.name_space.empty() ? policy::ParseRules(policy.rules, policy::UnknownKeys::kRefused)
                                : policy::ParseConfinedRules(policy.rules);
  if (!rules.ok())
    return Refused(absl::StrCat("Failed to parse ACL rules: ", rules.status().message()));
  // An older server would ignore the blocks, including their deny rules.
  return rules->has_tenancy ? api::RequireLevel(call.node, state::kLevelTenancy) : absl::OkStatus();
}

absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, Role& role,
                     const std::optional<Role>& before) {
  KONSUL_RETURN_IF_ERROR(PrepareGrantor(txn, role));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  // Consul's clients do not know the member, and omit it when they update a role.
  if (before && !record::JsonReader(body).IsThere("Inherits")) {
    role.inherits = before->inherits;
    return absl::OkStatus();
  }
  if (role.inherits.empty()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(ResolveLinks<Role>(txn, role.name_space, role.inherits));
  return api::RequireLevel(call.node, state::kLevelTenancy);
}

absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, Token& token,
                     const std::optional<Token>& before) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  record::JsonReader reader(body);
  Duration ttl{};
  std::string rules, ttl_text = "set";
  if (!reader.IsNumber("ExpirationTTL")) reader.Read("ExpirationTTL", ttl_text);
  if (!ttl_text.empty()) reader.Read("ExpirationTTL", ttl);
  reader.Read("Rules", rules);
  std::string spelling;
  reader.Read("AccessorID", spelling);
  KONSUL_RETURN_IF_ERROR(reader.status());
  // The state machine compares only the lower-case ID with the stored secrets.
  if (!before && txn.Get(state::Table::kAclIndex, SecretKey(spelling)))
    return Refused("Invalid Token: AccessorID or SecretID is already in use");
  if (before) {
    token.spelling = before->spelling;
  } else if (spelling != token.id && state::LevelOf(txn) >= state::kLevelZones) {
    token.spelling = spelling;
  }
  if (token.local &&
      absl::c_any_of(token.services, [](const auto& each) { return !each.datacenters.empty(); })) {
    return Refused("Service identity cannot specify a list of datacenters on a local token");
  }
  if (!rules.empty())
    return Refused("Rules cannot be specified for this token: put them in a policy");
  KONSUL_RETURN_IF_ERROR(PrepareGrantor(txn, token));
  KONSUL_RETURN_IF_ERROR(ResolveLinks<Role>(txn, token.name_space, token.roles));
  token.method_namespace = before ? before->method_namespace : "";
  if (!before) return PrepareNewToken(call, token, ttl);
  if (!token.secret.empty() && token.secret != before->secret)
    return Refused("Changing a tokens SecretID is not permitted");
  if (token.local != before->local)
    return Refused(absl::StrCat("cannot toggle local mode of ", token.id));
  if (!token.auth_method.empty() && token.auth_method != before->auth_method) {
    return Refused(absl::StrCat("Cannot change AuthMethod of ", token.id));
  }
  if (ttl != Duration::zero() || (!token.expires.empty() && token.Expiry() != before->Expiry())) {
    return Refused(absl::StrCat("Cannot change expiration time of ", token.id));
  }
  token.secret = before->secret;
  token.auth_method = before->auth_method;
  token.user = before->user;
  token.expires = before->expires;
  token.created = before->created;
  return absl::OkStatus();
}

bool IsSelfContained(const AuthMethod& method) {
  const auto config = record::ParseJson(method.config);
  if (method.type != "jwt" || !config.ok()) return false;
  const boost::json::array* keys = record::JsonReader(*config).List("JWTValidationPubKeys");
  return keys != nullptr && !keys->empty();
}

absl::Status Prepare(const api::Call& call, const state::ReadTxn&, AuthMethod& method,
                     const std::optional<AuthMethod>& before) {
  if (before && method.type.empty()) method.type = before->type;
  if (before && method.type != before->type)
    return Refused("the Type field of an Auth Method is immutable");
  if (!IsSelfContained(method) || (before && !IsSelfContained(*before))) {
    KONSUL_RETURN_IF_ERROR(RequireClusterAdmin(
        call, "Configuring an auth method other than jwt with JWTValidationPubKeys"));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto provider,
                          MakeProvider(method, call.node.long_reads.BackgroundPace()));
  // An older server would show the method's secrets to readers.
  if (method.type != "jwt" && method.type != "kubernetes")
    KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, state::kLevelTenancy));
  if (method.type == "aws-iam")
    KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, state::kLevelZones));
  if (method.namespace_rules.empty()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(method.Validate());
  KONSUL_RETURN_IF_ERROR(
      ValidateNamespaceRules(call.node.long_reads, method, provider->SampleClaims()));
  return api::RequireLevel(call.node, state::kLevelTenancy);
}

absl::Status Prepare(const api::Call& call, const state::ReadTxn& txn, BindingRule& rule,
                     const std::optional<BindingRule>& before) {
  if (before && rule.auth_method.empty()) rule.auth_method = before->auth_method;
  if (before && rule.auth_method != before->auth_method)
    return Refused("the AuthMethod field of a Binding Rule is immutable");
  KONSUL_RETURN_IF_ERROR(rule.Validate());
  KONSUL_ASSIGN_OR_RETURN(const auto method,
                          FindIn<AuthMethod>(txn, rule.name_space, rule.auth_method));
  if (!method)
    return Refused(absl::StrCat("cannot find auth method with name \"",
                                absl::Utf8SafeCEscape(rule.auth_method), "\""));
  KONSUL_ASSIGN_OR_RETURN(const auto provider,
                          MakeProvider(*method, call.node.long_reads.BackgroundPace()));
  return ValidateBinding(rule, provider->SampleClaims());
}

}  // namespace konsul::acl
