#include "core/acl/grants.h"

#include <algorithm>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/record/codec_impl.h"

namespace konsul::acl {
namespace {

class Collector {
 public:
  Collector(const api::Node& node, const state::ReadTxn& txn, state::WatchSet& rows, Grants& grants)
      : datacenter_(node.options.datacenter), txn_(txn), rows_(rows), grants_(grants) {}

  absl::Status Add(const Grantor& grantor, const std::string& via) {
    for (const Link& link : grantor.policies) {
      if (!seen_.insert(link.id).second) continue;
      KONSUL_ASSIGN_OR_RETURN(auto policy, Follow<Policy>(link));
      if (!policy || !IsHere(policy->datacenters)) continue;
      grants_.sources.push_back(
          {absl::StrCat("policy \"", policy->name, "\"", via), std::move(policy->rules)});
    }
    for (const TemplatedPolicy& each : TemplatesOf(grantor)) {
      if (!IsHere(each.datacenters)) continue;
      KONSUL_ASSIGN_OR_RETURN(std::string rules, Render(each));
      const std::string name =
          each.variables.empty() ? "" : absl::StrCat(" \"", each.variables.name, "\"");
      grants_.sources.push_back(
          {absl::StrCat("template ", each.name, name, via), std::move(rules)});
    }
    return absl::OkStatus();
  }

  template <typename Record>
  absl::StatusOr<std::optional<Record>> Follow(const Link& link) {
    rows_.Key(Record::kTable, link.id);
    KONSUL_ASSIGN_OR_RETURN(auto row, state::FindRow<Record>(txn_, link.id));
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
  Grants grants{.accessor = token.id,
                .default_deny = node.options.acl.default_deny,
                .expires = token.Expiry().ns,
                .changed = token.modify_index};
  rows.Key(Token::kTable, token.id);
  Collector collector(node, txn, rows, grants);
  KONSUL_RETURN_IF_ERROR(collector.Add(token, ""));
  for (const Link& link : token.roles) {
    KONSUL_ASSIGN_OR_RETURN(const auto role, collector.Follow<Role>(link));
    if (role)
      KONSUL_RETURN_IF_ERROR(collector.Add(*role, absl::StrCat(" of role \"", role->name, "\"")));
  }
  if (grants.changed <= token.create_index) grants.changed = 0;
  return grants;
}

absl::Status Compiler::Compile(const Grants& grants, api::Identity& identity) {
  constexpr size_t kOverhead = 4096;  // of parsed rules
  std::vector<policy::Source> sources;
  std::set<std::string> digests;
  for (const auto& [label, text] : grants.sources) {
    const auto [digest, is_new] = digests.insert(Sha256Of(text));
    if (!is_new) continue;
    if (const auto* known = parsed_.Find(*digest)) {
      sources.push_back({label, *known});
      continue;
    }
    absl::StatusOr<policy::Rules> rules = policy::ParseRules(text, policy::UnknownKeys::kIgnored);
    if (!rules.ok()) {
      return absl::PermissionDeniedError(
          absl::StrCat("Permission denied: ", label, " is invalid: ", rules.status().message()));
    }
    sources.push_back({label, std::make_shared<const policy::Rules>(*std::move(rules))});
    parsed_.Put(*digest, sources.back().rules, kOverhead + text.size());
  }
  std::string all = grants.default_deny ? "deny" : "allow";
  for (const std::string& digest : digests) all += digest;
  identity.accessor = grants.accessor;
  identity.authorizer = policy::Authorizer(std::move(sources), !grants.default_deny);
  identity.fingerprint = Sha256Of(all);
  identity.changed = Index(grants.changed);
  return absl::OkStatus();
}

}  // namespace konsul::acl

template struct konsul::record::Codec<konsul::acl::Grants>;
