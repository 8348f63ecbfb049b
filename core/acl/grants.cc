#include "core/acl/grants.h"

#include <algorithm>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/acl/role_set.h"
#include "core/acl/tenancy.h"
#include "core/api/namespaces.h"
#include "core/record/codec_impl.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::acl {
namespace {

class Collector {
 public:
  Collector(const api::Node& node, const state::ReadTxn& txn, state::WatchSet& rows, Grants& grants)
      : datacenter_(node.options.datacenter), txn_(txn), rows_(rows), grants_(grants) {}

  absl::Status Add(const Grantor& grantor, const std::string& via) {
    // Objects of the default namespace reach other tokens only as a namespace's defaults.
    const bool confined = !grantor.name_space.empty();
    const std::string& target = confined ? grantor.name_space : grants_.home;
    for (const Link& link : grantor.policies) {
      if (!seen_.insert(link.id).second) continue;
      KONSUL_ASSIGN_OR_RETURN(auto policy, Follow<Policy>(link, grantor.name_space));
      if (!policy || !IsHere(policy->datacenters)) continue;
      // Their stored text predates namespaces.
      const bool everywhere = target.empty() && absl::StartsWith(policy->id, kReservedIdPrefix);
      grants_.sources.push_back({absl::StrCat("policy \"", policy->name, "\"", via),
                                 std::move(policy->rules),
                                 everywhere ? std::string(api::kAllNamespaces) : target, confined});
    }
    for (const TemplatedPolicy& each : TemplatesOf(grantor)) {
      if (!IsHere(each.datacenters)) continue;
      KONSUL_ASSIGN_OR_RETURN(std::string rules, Render(each));
      const std::string name =
          each.variables.empty() ? "" : absl::StrCat(" \"", each.variables.name, "\"");
      grants_.sources.push_back(
          {absl::StrCat("template ", each.name, name, via), std::move(rules), target, confined});
    }
    return absl::OkStatus();
  }

  // The policies and roles that the token's namespace gives to all its tokens.
  absl::StatusOr<Token> Defaults() {
    const absl::string_view name = grants_.home.empty() ? api::kDefaultNamespace : grants_.home;
    rows_.Key(state::Table::kNamespaces, name);
    KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(txn_, name));
    // A replica may have the token before its namespace, or after it.
    if (!space) return TokenNotFound();
    grants_.changed = std::max(grants_.changed, space->modify_index);
    Token defaults;
    for (const tenant::Link& link : space->acls.policies) defaults.policies.push_back({link.id});
    for (const tenant::Link& link : space->acls.roles) defaults.roles.push_back({link.id});
    return defaults;
  }

  // Nothing for a row outside `name_space`.
  template <typename Record>
  absl::StatusOr<std::optional<Record>> Follow(const Link& link, absl::string_view name_space) {
    rows_.Key(Record::kTable, link.id);
    KONSUL_ASSIGN_OR_RETURN(auto row, FindIn<Record>(txn_, name_space, link.id));
    KONSUL_ASSIGN_OR_RETURN(const Index changed, row ? Index(row->modify_index)
                                                     : state::LastRemoval(txn_, Record::kTable));
    grants_.changed = std::max(grants_.changed, changed.value);
    return row;
  }

 private:
  bool IsHere(const std::vector<std::string>& datacenters) const {
    return datacenters.empty() || absl::c_any_of(datacenters, [&](const std::string& each) {
             return absl::EqualsIgnoreCase(each, datacenter_);
           });
  }

  const std::string& datacenter_;
  const state::ReadTxn& txn_;
  state::WatchSet& rows_;
  Grants& grants_;
  std::set<std::string> seen_;
};

}  // namespace

int64_t Grants::NextChange() const {
  int64_t next = INT64_MAX;
  for (const Source& source : sources) {
    if (source.expires != 0) next = std::min(next, source.expires);
  }
  return next;
}

absl::Status TokenNotFound() { return absl::PermissionDeniedError(api::kAclNotFound); }

absl::StatusOr<Token> FindBySecret(const api::Node& node, const state::ReadTxn& txn,
                                   absl::string_view secret) {
  if (secret.empty() || secret == kAnonymousSecret) {
    KONSUL_ASSIGN_OR_RETURN(auto token, state::FindRow<Token>(txn, api::kAnonymousAccessor));
    return token ? *std::move(token) : NewToken(api::kAnonymousAccessor, kAnonymousSecret, "", {});
  }
  KONSUL_ASSIGN_OR_RETURN(auto token, FindByIndex<Token>(txn, SecretKey(secret)));
  if (!token && !txn.Get(Bootstrap::kTable, Bootstrap().Key())) {
    return absl::PermissionDeniedError(absl::StrCat(
        "ACL system must be bootstrapped before making any requests that require authorization: ",
        api::kAclNotFound));
  }
  if (!token || token->Expiry() <= node.env.clock.WallNow()) return TokenNotFound();
  return *std::move(token);
}

absl::StatusOr<Grants> GrantsOf(const api::Node& node, const state::ReadTxn& txn,
                                const Token& token, state::WatchSet& rows) {
  RoleSet roles(txn, rows, node.env.clock.WallNow());
  return GrantsOf(node, token, roles);
}

absl::StatusOr<Grants> GrantsOf(const api::Node& node, const Token& token, RoleSet& roles) {
  Grants grants{.accessor = token.id,
                .default_deny = node.options.acl.default_deny,
                .expires = token.Expiry().ns,
                .changed = token.modify_index,
                .home = token.name_space,
                .user = token.user};
  roles.rows().Key(Token::kTable, token.id);
  Collector collector(node, roles.txn(), roles.rows(), grants);
  if (!token.id.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const Token defaults, collector.Defaults());
    KONSUL_RETURN_IF_ERROR(collector.Add(token, ""));
    KONSUL_RETURN_IF_ERROR(collector.Add(defaults, " of the namespace's defaults"));
    roles.AddLinks(token);
    roles.AddLinks(defaults, "the namespace's defaults");
    KONSUL_RETURN_IF_ERROR(roles.AddAssignments(token));
  }
  KONSUL_RETURN_IF_ERROR(roles.Resolve());
  for (const RoleSet::Held& held : roles.held()) {
    const size_t first = grants.sources.size();
    KONSUL_RETURN_IF_ERROR(collector.Add(held.role, roles.Via(held)));
    for (size_t i = first; i < grants.sources.size(); ++i)
      grants.sources[i].expires = held.origin->expires;
    if (held.origin->expires != 0) grants.resolved = node.env.clock.WallNow().ns;
  }
  grants.changed = std::max(grants.changed, roles.changed());
  if (grants.changed <= token.create_index) grants.changed = 0;
  return grants;
}

}  // namespace konsul::acl

template struct konsul::record::Codec<konsul::acl::Grants>;
