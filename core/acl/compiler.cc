// From Grants to the identity for each namespace (docs/reference/acl-rules.md#namespaces).
#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/acl/grants.h"
#include "core/acl/policy/authorizer.h"
#include "core/acl/policy/rules.h"
#include "core/acl/tenancy.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"

namespace konsul::acl {

using api::Access;
using api::Resource;
using policy::Rules;
using SharedRules = std::shared_ptr<const Rules>;

struct Compiler::Parsed {
  std::string digest;
  SharedRules whole;
  SharedRules shared = nullptr, confined = nullptr;  // made on first use
};

struct Rights {
  struct Part {
    std::string label, name_space;  // as in Grants::Source
    bool confined;
    std::shared_ptr<Compiler::Parsed> parsed;
  };
  std::vector<Part> parts;
  bool default_deny;
};

namespace {

// The rules that a policy of the default namespace contributes to every namespace.
SharedRules Shared(const Rules& whole) {
  const auto rules = std::make_shared<Rules>();
  for (size_t i = 0; i < whole.all.size(); ++i) {
    const auto resource = static_cast<Resource>(i);
    if (policy::IsGlobal(resource) || resource == Resource::kNode) rules->all[i] = whole.all[i];
  }
  return rules;
}

// Templates and imported policies may have rules that ParseConfinedRules refuses.
SharedRules Confined(const Rules& whole) {
  const auto rules = std::make_shared<Rules>();
  for (size_t i = 0; i < whole.all.size(); ++i) {
    if (!policy::IsGlobal(static_cast<Resource>(i))) rules->all[i] = whole.all[i];
  }
  Rules::OfResource& nodes = rules->all[static_cast<size_t>(Resource::kNode)];
  for (Rules::ByName* named : {&nodes.exact, &nodes.prefix, &nodes.glob}) {
    for (auto& [name, access] : *named) access = access == Access::kDeny ? access : Access::kRead;
  }
  return rules;
}

bool GrantsAny(const Rules& rules) {
  const auto grants = [](const auto& rule) { return rule.second != Access::kDeny; };
  return absl::c_any_of(rules.all, [&](const Rules::OfResource& each) {
    return absl::c_any_of(each.exact, grants) || absl::c_any_of(each.prefix, grants) ||
           absl::c_any_of(each.glob, grants);
  });
}

SharedRules ImpliedAclWrite() {
  const auto rules = std::make_shared<Rules>();
  rules->all[static_cast<size_t>(Resource::kAcl)].exact[""] = Access::kWrite;
  rules->rank = 0;
  return rules;
}

// The rules that apply in one namespace.
class Selection {
 public:
  // `admin`: the token has acl:write in the default namespace, and this is another.
  Selection(const Rights& rights, absl::string_view name_space, bool admin)
      : name_space_(name_space) {
    for (const Rights::Part& part : rights.parts) AddPart(part, admin);
    if (admin) Open("acl:write in the default namespace", ImpliedAclWrite(), "admin");
    // `policy = "deny"` yields only to a more specific block.
    const bool closed = denied_ && denied_ >= opened_;
    default_allow = !closed && !rights.default_deny;
    permitted = default_allow || (!closed && opened_);
    if (!closed) return;
    sources.clear();
    keys.clear();
    for (const Rights::Part& part : rights.parts) AddShared(part);
  }

  std::vector<policy::Source> sources;
  std::set<std::string> keys;  // one for each source
  bool default_allow = false, permitted = false;

 private:
  void AddPart(const Rights::Part& part, bool admin) {
    Compiler::Parsed& parsed = *part.parsed;
    const bool here =
        part.name_space == api::kAllNamespaces ||
        (part.name_space.empty() ? IsDefault(name_space_) : part.name_space == name_space_);
    if (part.confined) {
      if (!here) return;
      if (parsed.confined == nullptr) parsed.confined = Confined(*parsed.whole);
      constexpr auto kAcl = static_cast<size_t>(Resource::kAcl);
      if (!admin || parsed.confined->all[kAcl].exact.empty()) {
        return Open(part.label, parsed.confined, parsed.digest + " confined");
      }
      // A team cannot keep the cluster's administrators from managing its ACLs.
      const auto rules = std::make_shared<Rules>(*parsed.confined);
      rules->all[kAcl] = {};
      return Open(part.label, rules, parsed.digest + " confined without acl");
    }
    here ? Open(part.label, parsed.whole, parsed.digest) : AddShared(part);
    for (const Rules::Block& block : parsed.whole->blocks) {
      if (block.prefix ? !absl::StartsWith(name_space_, block.name) : name_space_ != block.name)
        continue;
      if (block.policy) {
        std::optional<size_t>& rank = block.policy == Access::kDeny ? denied_ : opened_;
        rank = std::max(rank.value_or(0), block.rules->rank);
      }
      const std::string where =
          absl::StrCat(block.prefix ? ", namespace_prefix \"" : ", namespace \"", block.name, "\"");
      Open(part.label + where, block.rules, parsed.digest + where);
    }
  }

  void AddShared(const Rights::Part& part) {
    if (part.confined) return;
    Compiler::Parsed& parsed = *part.parsed;
    if (parsed.shared == nullptr) parsed.shared = Shared(*parsed.whole);
    Add(part.label, parsed.shared, parsed.digest + " shared");
  }

  // For rules that count as permissions in the namespace.
  void Open(const std::string& label, const SharedRules& rules, std::string key) {
    if (GrantsAny(*rules)) opened_ = std::max(opened_.value_or(0), rules->rank);
    Add(label, rules, std::move(key));
  }

  void Add(const std::string& label, const SharedRules& rules, std::string key) {
    if (keys.insert(std::move(key)).second) sources.push_back({label, rules});
  }

  const absl::string_view name_space_;
  std::optional<size_t> opened_, denied_;  // the highest Rules::rank
};

bool ManagesAcls(const api::Identity& identity) {
  return identity.authorizer.Decide(Resource::kAcl, "", Access::kWrite).allowed;
}

// Returns whether the token has any permissions there.
bool Authorize(const Rights& rights, absl::string_view name_space, bool admin,
               api::Identity& identity) {
  Selection selection(rights, name_space, admin);
  identity.authorizer = policy::Authorizer(std::move(selection.sources), selection.default_allow);
  identity.fingerprint =
      Sha256Of(absl::StrCat(StoredNamespace(name_space), selection.default_allow ? "allow" : "deny",
                            absl::StrJoin(selection.keys, "")));
  return selection.permitted;
}

void Identify(const Grants& grants, const Rights& rights, api::Identity& identity) {
  identity.accessor = grants.accessor;
  identity.home = grants.home.empty() ? std::string(api::kDefaultNamespace) : grants.home;
  identity.user = grants.user;
  identity.changed = Index(grants.changed);
  Authorize(rights, api::kDefaultNamespace, false, identity);
}

struct InNamespace final : api::Identity {
  explicit InNamespace(const api::Identity& token_in) : token(token_in) {
    accessor = token.accessor;
    home = token.home;
    user = token.user;
    changed = token.changed;
  }
  bool IsCurrent() const override { return token.IsCurrent(); }
  Instant Watch(fiber::Continuation& continuation) const override {
    return token.Watch(continuation);
  }

  const api::Identity& token;
  std::shared_ptr<const api::Identity> keeps;  // `token`, unless that owns this
};

// Without its blocks.
std::string TextOf(const policy::Source& source) {
  using Match = policy::Decision::Match;
  std::string text;
  for (size_t i = 0; i < source.rules->all.size(); ++i) {
    const auto resource = static_cast<Resource>(i);
    if (resource == Resource::kIntention) continue;
    const Rules::OfResource& rules = source.rules->all[i];
    for (const auto& [match, named] : {std::pair(Match::kExact, &rules.exact),
                                       {Match::kPrefix, &rules.prefix},
                                       {Match::kGlob, &rules.glob}}) {
      for (const auto& [name, access] : *named) {
        const policy::Decision rule{false, &source, resource, match, name, access};
        absl::StrAppend(&text, rule.Rule(), "\n");
      }
    }
  }
  return text;
}

}  // namespace

absl::Status NoPermissionsIn(absl::string_view accessor, absl::string_view name_space) {
  return absl::PermissionDeniedError(absl::StrCat(
      "Permission denied: ",
      accessor == api::kAnonymousAccessor ? "anonymous token"
                                          : absl::StrCat("token with AccessorID '", accessor, "'"),
      " has no permissions in namespace \"", name_space, "\""));
}

absl::StatusOr<std::shared_ptr<const api::Identity>> TokenIdentity::In(
    const std::shared_ptr<const TokenIdentity>& token, absl::string_view name_space) {
  using Pointer = std::shared_ptr<const api::Identity>;
  for (const auto& [name, known] : token->others_) {
    if (name == name_space) return Pointer(token, known.get());
  }
  auto identity = std::make_unique<InNamespace>(*token);
  const bool home = name_space == token->home;
  if (!Authorize(*token->rights_, name_space, ManagesAcls(*token), *identity) && !home)
    return NoPermissionsIn(token->accessor, name_space);
  if (!home && token->others_.size() >= kNamespacesCachedMax) {
    identity->keeps = token;
    return Pointer(std::move(identity));
  }
  return Pointer(token, token->others_.emplace_back(name_space, std::move(identity)).second.get());
}

absl::StatusOr<Rights> Compiler::Parse(const Grants& grants, const Rights* previous, Pace pace) {
  constexpr size_t kOverhead = 4096;  // of parsed rules, and of each block
  std::map<std::string, std::shared_ptr<Parsed>> reusable;
  for (size_t i = 0; previous != nullptr && i < previous->parts.size(); ++i)
    reusable.emplace(previous->parts[i].parsed->digest, previous->parts[i].parsed);
  Rights rights{.parts = {}, .default_deny = grants.default_deny};
  rights.parts.reserve(grants.sources.size());
  for (const auto& [label, text, name_space, confined, expires] : grants.sources) {
    KONSUL_RETURN_IF_ERROR(pace(text.size()));
    const std::string digest = Sha256Of(text);
    const auto* known = reusable.contains(digest) ? &reusable[digest] : parsed_.Find(digest);
    if (known != nullptr) {
      rights.parts.push_back({label, name_space, confined, *known});
      continue;
    }
    absl::StatusOr<Rules> rules = policy::ParseRules(text, policy::UnknownKeys::kIgnored);
    if (!rules.ok()) {
      return absl::PermissionDeniedError(
          absl::StrCat("Permission denied: ", label, " is invalid: ", rules.status().message()));
    }
    const size_t weight = kOverhead * (1 + rules->blocks.size()) + text.size();
    const auto parsed =
        std::make_shared<Parsed>(Parsed{digest, std::make_shared<const Rules>(*std::move(rules))});
    if (confined) parsed->confined = Confined(*parsed->whole);  // here, where it is paced
    rights.parts.push_back({label, name_space, confined, parsed});
    parsed_.Put(digest, parsed, weight, confined ? name_space : "");
  }
  return rights;
}

absl::Status Compiler::Compile(const Grants& grants, api::Identity& identity,
                               absl::string_view name_space) {
  KONSUL_ASSIGN_OR_RETURN(const Rights rights, Parse(grants));
  Identify(grants, rights, identity);
  if (!IsDefault(name_space)) Authorize(rights, name_space, ManagesAcls(identity), identity);
  return absl::OkStatus();
}

absl::Status Compiler::Compile(const Grants& grants, TokenIdentity& identity,
                               const TokenIdentity* previous, Pace pace) {
  KONSUL_ASSIGN_OR_RETURN(
      Rights rights, Parse(grants, previous == nullptr ? nullptr : previous->rights_.get(), pace));
  Identify(grants, rights, identity);
  identity.rights_ = std::make_shared<const Rights>(std::move(rights));
  return absl::OkStatus();
}

absl::Status Compiler::Flatten(Grants& grants) {
  KONSUL_ASSIGN_OR_RETURN(const Rights rights, Parse(grants));
  if (grants.home.empty() && absl::c_none_of(rights.parts, [](const Rights::Part& part) {
        return part.confined || part.parsed->whole->has_tenancy;
      })) {
    return absl::OkStatus();
  }
  const Selection selection(rights, api::kDefaultNamespace, false);
  grants.default_deny = !selection.default_allow;
  grants.sources.clear();
  for (const policy::Source& source : selection.sources)
    grants.sources.push_back({source.label, TextOf(source)});
  return absl::OkStatus();
}

}  // namespace konsul::acl
