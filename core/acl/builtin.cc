#include "core/acl/builtin.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "core/acl/policy/resource.h"
#include "core/base/status.h"

namespace konsul::acl {
namespace {

constexpr absl::string_view kVariable = "{{.Name}}";
constexpr absl::string_view kService = "builtin/service", kNode = kNodeTemplate;
constexpr absl::string_view kNamespacePolicyPrefix = "00000000-0000-0001-";

constexpr Template kTemplates[] = {
    {"builtin/api-gateway", "For an API gateway with this name.",
     R"(mesh = "read"
node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
service "{{.Name}}" { policy = "write" }
)"},
    {"builtin/dns", "Resolves every node, service and prepared query over DNS.",
     R"(node_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
query_prefix "" { policy = "read" }
)"},
    {kNode, "Registers this node and reads its services, as an agent token must.",
     R"(node "{{.Name}}" { policy = "write" }
service_prefix "" { policy = "read" }
)"},
    {"builtin/nomad-client", "For a Nomad client.",
     R"(agent_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
service_prefix "" { policy = "write" }
key_prefix "" { policy = "read" }
)"},
    {"builtin/nomad-server", "For a Nomad server.",
     R"(acl = "write"
agent_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
service_prefix "" { policy = "write" }
)"},
    {kService, "Registers this service and its sidecar, and discovers all others.",
     R"(service "{{.Name}}" { policy = "write" }
service "{{.Name}}-sidecar-proxy" { policy = "write" }
service_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
)"},
};

// Nothing that could end the string in which it is rendered. Node names are often host names.
bool IsIdentityName(absl::string_view name, bool of_node) {
  const auto good = [&](char c) {
    return absl::ascii_islower(c) || absl::ascii_isdigit(c) || c == '-' || c == '_' ||
           (of_node && (c == '.' || absl::ascii_isupper(c)));
  };
  return !name.empty() && name.size() <= 256 && absl::c_all_of(name, good) &&
         absl::ascii_isalnum(name.front()) && absl::ascii_isalnum(name.back());
}

Policy Global(absl::string_view id, absl::string_view name, absl::string_view description,
              absl::string_view access) {
  Policy global;
  global.id = std::string(id);
  global.name = std::string(name);
  global.description = std::string(description);
  for (size_t i = 0; i < policy::kResourceNames.size(); ++i) {
    const auto resource = static_cast<policy::Resource>(i);
    if (resource == policy::Resource::kIntention) continue;
    const std::string value = absl::StrCat(" = \"", access, "\"\n");
    absl::StrAppend(
        &global.rules, NameOf(resource),
        !HasNames(resource)
            ? value
            : absl::StrCat("_prefix \"\" {\n  policy", value,
                           resource == policy::Resource::kService ? "  intentions" + value : "",
                           "}\n"));
  }
  SetHash(global);
  return global;
}

}  // namespace

std::vector<Policy> BuiltinPolicies() {
  return {Global(kManagementPolicy, "global-management",
                 "Builtin Policy that grants unlimited access", "write"),
          Global(kReadOnlyPolicy, "builtin/global-read-only",
                 "Builtin Policy that grants read access to everything", "read")};
}

// The state machine stores it, so a change needs a feature level.
Policy NamespacePolicy(absl::string_view name_space, uint64_t scope) {
  Policy policy;
  policy.id = absl::StrFormat("%s%04x-%012x", kNamespacePolicyPrefix, scope >> 48U,
                              scope & 0xFFFF'FFFF'FFFFU);
  policy.name = "namespace-management";
  policy.name_space = std::string(name_space);
  policy.description = "Builtin Policy that grants unlimited access to this namespace";
  policy.rules = R"(acl = "write"
event_prefix "" { policy = "write" }
key_prefix "" { policy = "write" }
node_prefix "" { policy = "read" }
query_prefix "" { policy = "write" }
service_prefix "" {
  policy = "write"
  intentions = "write"
}
session_prefix "" { policy = "write" }
)";
  SetHash(policy);
  return policy;
}

bool IsBuiltin(absl::string_view id) {
  return absl::StartsWith(id, kReservedIdPrefix) || absl::StartsWith(id, kNamespacePolicyPrefix);
}

Token NewToken(absl::string_view accessor, absl::string_view secret, absl::string_view description,
               WallTime now) {
  Token token;
  token.id = std::string(accessor);
  token.secret = std::string(secret);
  token.description = std::string(description);
  token.created = FormatTime(now);
  return token;
}

bool Template::has_variable() const { return absl::StrContains(rules, kVariable); }

absl::Span<const Template> Templates() { return kTemplates; }

absl::StatusOr<std::string> Render(const TemplatedPolicy& policy) {
  const auto* found =
      absl::c_find_if(kTemplates, [&](const Template& each) { return each.name == policy.name; });
  if (found == std::end(kTemplates)) {
    return absl::FailedPreconditionError(absl::StrCat("no such templated policy with Name \"",
                                                      absl::Utf8SafeCEscape(policy.name), "\""));
  }
  const std::string& name = policy.variables.name;
  if (found->has_variable() && !IsIdentityName(name, policy.name == kNode)) {
    return absl::FailedPreconditionError(absl::StrCat(
        "\"", absl::Utf8SafeCEscape(name.substr(0, 300)), "\" is an invalid name for ", policy.name,
        ". Only lowercase alphanumeric characters, '-' and '_' are allowed"));
  }
  return absl::StrReplaceAll(found->rules, {{kVariable, name}});
}

absl::StatusOr<Policy> SyntheticPolicy(const TemplatedPolicy& templated) {
  Policy policy;
  KONSUL_ASSIGN_OR_RETURN(policy.rules, Render(templated));
  policy.id = Sha256Of(policy.rules).substr(0, 32);
  policy.name = absl::StrCat("synthetic-policy-", policy.id);
  policy.description =
      absl::StrCat("synthetic policy generated from templated policy: ", templated.name);
  policy.datacenters = templated.datacenters;
  return policy;
}

std::vector<TemplatedPolicy> TemplatesOf(const Grantor& grantor) {
  std::vector<TemplatedPolicy> all = grantor.templates;
  for (const ServiceIdentity& each : grantor.services)
    all.push_back({std::string(kService), {each.name}, each.datacenters});
  for (const NodeIdentity& each : grantor.nodes)
    all.push_back({std::string(kNode), {each.name}, {each.datacenter}});
  return all;
}

}  // namespace konsul::acl
