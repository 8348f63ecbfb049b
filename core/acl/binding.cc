#include "core/acl/binding.h"

#include <boost/json/serialize.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/acl/tenancy.h"
#include "core/api/namespaces.h"
#include "core/filter/filter.h"
#include "core/record/json_view.h"

namespace konsul::acl {
namespace {

absl::Status Invalid(absl::string_view what) {
  return absl::FailedPreconditionError(absl::StrCat("invalid Binding Rule: ", what));
}

filter::Type TypeOf(const boost::json::value& claims) {
  if (claims.is_array()) return filter::Type::List(filter::Type::Text());
  if (!claims.is_object()) return filter::Type::Text();
  std::vector<filter::Type::Member> members;
  for (const auto& [name, value] : claims.get_object())
    members.emplace_back(std::string(name), TypeOf(value));
  return filter::Type::Sparse(std::move(members));
}

}  // namespace

absl::StatusOr<bool> Selects(const std::string& selector, const Claims& claims) {
  if (selector.empty()) return true;
  const filter::Type type = TypeOf(claims);
  const absl::StatusOr<filter::Filter> filter = filter::Filter::Make(selector, type);
  if (!filter.ok())
    return Invalid(absl::StrCat("Selector is invalid: ", filter.status().message()));
  return filter->Keeps(claims);
}

namespace {

// Replaces each ${a} or ${a.b} by that claim in lower case.
absl::StatusOr<std::string> Interpolate(absl::string_view text, const Claims& claims) {
  std::string out;
  for (size_t begin = text.find("${"); begin != text.npos; begin = text.find("${")) {
    const size_t end = text.find('}', begin);
    if (end == text.npos) return Invalid("a ${ has no closing }");
    const absl::string_view name =
        absl::StripAsciiWhitespace(text.substr(begin + 2, end - begin - 2));
    const size_t dot = name.find('.');
    record::JsonView claim(claims, name.substr(0, dot));
    if (dot != name.npos) claim = claim[name.substr(dot + 1)];
    if (!claim.Value().is_string())
      return Invalid(absl::StrCat("unknown variable \"", absl::Utf8SafeCEscape(name), "\""));
    absl::StrAppend(&out, text.substr(0, begin), absl::AsciiStrToLower(claim.TextView()));
    text.remove_prefix(end + 1);
  }
  return absl::StrCat(out, text);
}

// What the rule grants, with links by name only.
absl::StatusOr<Token> Granted(const BindingRule& rule, const Claims& claims,
                              const std::string& datacenter) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, Interpolate(rule.bind_name, claims));
  KONSUL_ASSIGN_OR_RETURN(const std::string variable,
                          Interpolate(rule.bind_variables.name, claims));
  Token token;
  if (rule.bind_type == "service") {
    token.services = {{name}};
  } else if (rule.bind_type == "node") {
    token.nodes = {{name, datacenter}};
  } else if (rule.bind_type == "templated-policy") {
    token.templates = {{name, {variable}}};
  } else if (rule.bind_type == "role" || rule.bind_type == "policy") {
    const auto good = [](char c) { return absl::ascii_isalnum(c) || absl::StrContains("-_/", c); };
    if (!absl::c_all_of(name, good))
      return Invalid("BindName has characters that no role or policy name has");
    (rule.bind_type == "role" ? token.roles : token.policies) = {{"", name}};
  } else {
    return Invalid("BindType is one of service, node, role, policy and templated-policy");
  }
  for (const TemplatedPolicy& each : TemplatesOf(token)) {
    if (const absl::Status valid = Render(each).status(); !valid.ok())
      return Invalid(valid.message());
  }
  return token;
}

template <typename Item>
void AddNew(const std::vector<Item>& more, std::vector<Item>& items) {
  for (const Item& item : more) {
    if (!absl::c_linear_search(items, item)) items.push_back(item);
  }
}

template <typename Record>
absl::Status AddLinks(const state::ReadTxn& txn, absl::string_view name_space,
                      const std::vector<Link>& named, std::vector<Link>& links) {
  for (const Link& link : named) {
    KONSUL_ASSIGN_OR_RETURN(const auto row, FindByName<Record>(txn, link.name, name_space));
    if (row) AddNew({Link{row->id}}, links);
  }
  return absl::OkStatus();
}

absl::StatusOr<std::string> BoundNamespace(const NamespaceRule& rule, const Claims& claims) {
  KONSUL_ASSIGN_OR_RETURN(std::string name, Interpolate(rule.bind_namespace, claims));
  absl::AsciiStrToLower(&name);
  const absl::Status valid = api::ValidateNamespace(name);
  if (!valid.ok()) return Invalid(absl::StrCat("BindNamespace: ", valid.message()));
  return name;
}

}  // namespace

size_t SelectorWork(const Claims& claims) {
  constexpr size_t kParsing = 4096;
  return kParsing + boost::json::serialize(claims).size() / 4;
}

absl::Status ValidateNamespaceRules(api::LongReads& reads, const AuthMethod& method,
                                    const Claims& sample) {
  for (const NamespaceRule& rule : method.namespace_rules) {
    KONSUL_RETURN_IF_ERROR(reads.Work(SelectorWork(sample)));
    absl::Status status = Selects(rule.selector, sample).status();
    status.Update(BoundNamespace(rule, sample).status());
    KONSUL_RETURN_IF_ERROR(Annotate(status, "Invalid Auth Method: NamespaceRules"));
  }
  return absl::OkStatus();
}

absl::Status BindNamespace(api::LongReads& reads, const AuthMethod& method, const Claims& claims,
                           Token& token) {
  token.name_space = method.name_space;
  const size_t rule_work = method.namespace_rules.empty() ? 0 : SelectorWork(claims);
  for (const NamespaceRule& rule : method.namespace_rules) {
    KONSUL_RETURN_IF_ERROR(reads.Work(rule_work));
    // An error must not leave the token in the default namespace.
    KONSUL_ASSIGN_OR_RETURN(const bool selected, Selects(rule.selector, claims));
    if (!selected) continue;
    KONSUL_ASSIGN_OR_RETURN(const std::string name, BoundNamespace(rule, claims));
    token.name_space = StoredNamespace(name);
    if (!token.name_space.empty()) token.method_namespace = std::string(api::kDefaultNamespace);
    break;
  }
  return absl::OkStatus();
}

absl::Status ValidateBinding(const BindingRule& rule, const Claims& sample) {
  if (!rule.name_space.empty() && (rule.bind_type == "node" || rule.bind_name == kNodeTemplate))
    return Invalid("node identities are allowed only in the default namespace");
  // As in Consul, a selector may name a claim that is not mapped yet.
  using filter::Type;
  const Type any_claims = Type::Object(
      {{"value", Type::Map(Type::Text())}, {"list", Type::Map(Type::List(Type::Text()))}});
  if (!sample.contains("value") || !filter::Filter::Make(rule.selector, any_claims).ok())
    KONSUL_RETURN_IF_ERROR(Selects(rule.selector, sample).status());
  return Granted(rule, sample, "").status();
}

absl::Status Bind(const state::ReadTxn& txn, const BindingRule& rule, const Claims& claims,
                  const std::string& datacenter, Token& token) {
  // A selector that names a claim without a mapping selects nothing.
  if (!Selects(rule.selector, claims).value_or(false)) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const Token granted, Granted(rule, claims, datacenter));
  AddNew(granted.services, token.services);
  AddNew(granted.nodes, token.nodes);
  AddNew(granted.templates, token.templates);
  KONSUL_RETURN_IF_ERROR(AddLinks<Role>(txn, token.name_space, granted.roles, token.roles));
  return AddLinks<Policy>(txn, token.name_space, granted.policies, token.policies);
}

}  // namespace konsul::acl
