#include "cmd/konsulctl/acl/fields.h"

#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/acl/links.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"
#include "core/base/utf8.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;

enum class Type {
  kText,
  kBool,
  kList,
  kDuration,
  kData,       // text, @FILE or -
  kJson,       // kData that holds an object
  kConfig,     // kData for a member of Config
  kVariables,  // name=VALUE
};
// Bits of Field::use.
constexpr int kRequired = 1, kCreateOnly = 2;

struct Field {
  const AclKind* kind;  // null: every kind
  const char* flag;
  const char* key;
  Type type;
  const char* placeholder;
  const char* help;
  int use = 0;
};

// Applied in this order, so the -kubernetes flags refine -config.
constexpr Field kFields[] = {
    {&kPolicy, "name", "Name", Type::kText, "NAME", "Policy name.", kRequired},
    {&kRole, "name", "Name", Type::kText, "NAME", "Role name.", kRequired},
    {&kAuthMethod, "name", "Name", Type::kText, "NAME", "Auth method name.", kRequired},
    {nullptr, "description", "Description", Type::kText, "TEXT", "Free-form description."},
    {&kToken, "accessor", "AccessorID", Type::kText, "UUID", "Accessor ID. Default: random.",
     kCreateOnly},
    {&kToken, "secret", "SecretID", Type::kText, "UUID", "Secret ID. Default: random.",
     kCreateOnly},
    {&kToken, "local", "Local", Type::kBool, "", "Limit the token to this datacenter.",
     kCreateOnly},
    {&kToken, "expires-ttl", "ExpirationTTL", Type::kDuration, "DURATION",
     "Token lifetime. Default: unlimited.", kCreateOnly},
    {&kPolicy, "rules", "Rules", Type::kData, "TEXT|@FILE|-", "Rules in HCL or JSON."},
    {&kPolicy, "valid-datacenter", "Datacenters", Type::kList, "NAME",
     "Datacenter in which the policy applies. May be repeated. Default: all."},
    {&kAuthMethod, "type", "Type", Type::kText, "TYPE",
     "kubernetes, jwt, oidc, github, ldap, saml or aws-iam.", kRequired | kCreateOnly},
    {&kAuthMethod, "display-name", "DisplayName", Type::kText, "NAME", "Name for user interfaces."},
    {&kAuthMethod, "max-token-ttl", "MaxTokenTTL", Type::kDuration, "DURATION",
     "Lifetime of the tokens that logins create."},
    {&kAuthMethod, "token-locality", "TokenLocality", Type::kText, "SCOPE",
     "Scope of the tokens that logins create: local (default) or global."},
    {&kAuthMethod, "config", "Config", Type::kJson, "JSON|@FILE|-", "The whole configuration."},
    {&kAuthMethod, "kubernetes-host", "Host", Type::kConfig, "URL", "Kubernetes API server."},
    {&kAuthMethod, "kubernetes-ca-cert", "CACert", Type::kConfig, "PEM|@FILE|-",
     "CA certificate of the Kubernetes API server."},
    {&kAuthMethod, "kubernetes-service-account-jwt", "ServiceAccountJWT", Type::kConfig,
     "JWT|@FILE|-", "Service account token for the TokenReview API."},
    {&kBindingRule, "method", "AuthMethod", Type::kText, "NAME", "Auth method of the rule.",
     kRequired | kCreateOnly},
    {&kBindingRule, "selector", "Selector", Type::kText, "EXPRESSION",
     "Filter on the login's identity. Default: match all."},
    {&kBindingRule, "bind-type", "BindType", Type::kText, "TYPE",
     "service (default), node, role, policy or templated-policy."},
    {&kBindingRule, "bind-name", "BindName", Type::kText, "NAME",
     "Name to bind; may contain ${variable}.", kRequired},
    {&kBindingRule, "bind-vars", "BindVars", Type::kVariables, "name=VALUE",
     "Variable of a templated policy; may contain ${variable}."},
};

bool Applies(const Field& field, const AclKind& kind, AclWrite write) {
  return (field.kind == nullptr || field.kind == &kind) &&
         (write == AclWrite::kCreate || (field.use & kCreateOnly) == 0);
}

absl::StatusOr<json::value> ValueOf(const Field& field, const flags::Parsed& parsed) {
  const auto must_be = [&](const char* what) {
    return absl::InvalidArgumentError(absl::StrCat("-", field.flag, " must be ", what));
  };
  std::string text = parsed.Get(field.flag);
  if (field.type == Type::kData || field.type == Type::kJson || field.type == Type::kConfig) {
    KONSUL_ASSIGN_OR_RETURN(text, ReadValue(text));
    for (absl::string_view rest = text; !rest.empty(); rest.remove_prefix(FirstRune(rest).size)) {
      if (FirstRune(rest).valid && rest[0] != '\0') continue;
      return absl::InvalidArgumentError(
          absl::StrCat("-", field.flag, " is not UTF-8 text: convert the file"));
    }
  }
  switch (field.type) {
    case Type::kBool:
      return json::value(parsed.GetBool(field.flag));
    case Type::kList:
      return json::value_from(ValuesOf(parsed, field.flag));
    case Type::kDuration:
      if (!flags::ParseDuration(text)) return must_be("a duration such as 90s or 24h");
      break;
    case Type::kJson:
      if (auto object = ParseObject(text); object.ok()) return json::value(*std::move(object));
      return must_be("a JSON object");
    case Type::kVariables:
      return TemplateVariables(ValuesOf(parsed, field.flag), '=');
    case Type::kConfig:
      // A JWT from a file ends in a newline, which is not valid in an HTTP header.
      if (field.key == std::string("ServiceAccountJWT")) absl::StripAsciiWhitespace(&text);
      break;
    case Type::kText:
    case Type::kData:
      break;
  }
  return json::value(json::string(text));
}

}  // namespace

std::vector<flags::Flag> AclFieldFlags(const AclKind& kind, AclWrite write) {
  const bool update = write == AclWrite::kUpdate;
  std::vector<flags::Flag> all;
  for (const Field& field : kFields) {
    if (!Applies(field, kind, write)) continue;
    const bool list = field.type == Type::kList || field.type == Type::kVariables;
    const bool required = !update && (field.use & kRequired) != 0;
    all.push_back({field.flag,
                   field.type == Type::kBool ? Kind::kBool
                   : list                    ? Kind::kList
                                             : Kind::kString,
                   field.placeholder, absl::StrCat(field.help, required ? " Required." : "")});
  }
  if (&kind == &kAuthMethod) {
    all.push_back(
        {"namespace-rule-selector", Kind::kList, "EXPRESSION",
         "Logins that the matching -namespace-rule-bind-namespace applies to. May be repeated."});
    all.push_back(
        {"namespace-rule-bind-namespace", Kind::kList, "NAME",
         "Namespace for the tokens of those logins; may contain ${variable}. May be repeated."});
  }
  for (flags::Flag& flag : AclLinkFlags(kind, update)) all.push_back(std::move(flag));
  if (update && &kind != &kToken) {
    all.push_back({"no-merge", Kind::kBool, "", "Clear every field that no flag sets."});
  }
  return all;
}

absl::StatusOr<json::object> ApplyAclFields(Api& api, const AclKind& kind, AclWrite write,
                                            const flags::Parsed& parsed, json::object current) {
  json::object body = std::move(current);
  for (const char* key : {"Hash", "CreateIndex", "ModifyIndex"}) body.erase(key);
  if (parsed.GetBool("no-merge")) {
    json::object immutable;
    for (const char* key : {kind.id_key, "Type", "AuthMethod"}) {
      if (body.contains(key)) immutable[key] = body[key];
    }
    body = std::move(immutable);
  }
  if (&kind == &kBindingRule && !body.contains("BindType")) body["BindType"] = "service";
  for (const Field& field : kFields) {
    if (!Applies(field, kind, write)) continue;
    if (parsed.Has(field.flag)) {
      KONSUL_ASSIGN_OR_RETURN(json::value value, ValueOf(field, parsed));
      const bool in_config = field.type == Type::kConfig;
      if (in_config && !body["Config"].is_object()) body["Config"].emplace_object();
      (in_config ? body["Config"].get_object() : body)[field.key] = std::move(value);
    }
    if ((field.use & kRequired) != 0 && Text(body, field.key).empty()) {
      return absl::InvalidArgumentError(absl::StrCat("-", field.flag, " is required"));
    }
  }
  const std::vector<std::string> selectors = ValuesOf(parsed, "namespace-rule-selector");
  const std::vector<std::string> names = ValuesOf(parsed, "namespace-rule-bind-namespace");
  if (selectors.size() != names.size() && !(selectors.empty() && names.size() == 1)) {
    return absl::InvalidArgumentError(
        "give one -namespace-rule-selector for each -namespace-rule-bind-namespace");
  }
  for (size_t i = 0; i < names.size(); ++i) {
    if (i == 0) body["NamespaceRules"].emplace_array();
    body["NamespaceRules"].get_array().emplace_back(json::object{
        {"Selector", selectors.empty() ? "" : selectors[i]}, {"BindNamespace", names[i]}});
  }
  KONSUL_RETURN_IF_ERROR(ApplyAclLinks(api, kind, write == AclWrite::kUpdate, parsed, body));
  return body;
}

}  // namespace konsul::ctl
