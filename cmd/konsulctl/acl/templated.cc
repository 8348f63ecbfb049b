// `acl templated-policy list|read|preview`.
#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/acl/format.h"
#include "cmd/konsulctl/acl/links.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;

absl::StatusOr<std::string> PathOf(const char* action, const flags::Parsed& parsed) {
  if (parsed.Get("name").empty()) return absl::InvalidArgumentError("-name is required");
  return absl::StrCat("/v1/acl/templated-policy/", action, "/", parsed.Get("name"));
}

absl::StatusOr<Outcome> RunList(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const json::object all,
                          CallAclObject(api, {.path = "/v1/acl/templated-policies"}));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(all));
  std::string out;
  for (const auto& each : all) absl::StrAppend(&out, std::string(each.key()), "\n");
  return Outcome::Ok(out);
}

absl::StatusOr<Outcome> RunRead(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string path, PathOf("name", parsed));
  KONSUL_ASSIGN_OR_RETURN(const json::object policy, CallAclObject(api, {.path = path}));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(policy));
  const std::string name = Text(policy, "TemplateName"), schema = Text(policy, "Schema");
  const bool named = schema.find("\"name\"") != std::string::npos;
  std::string out =
      absl::StrCat("Name:            ", name, "\nDescription:     ", Text(policy, "Description"),
                   "\nInput variables:", named ? "\n\tName: String - Required" : " None",
                   "\nExample usage:\n\tkonsulctl acl token create -templated-policy ", name,
                   named ? " -var name:NAME\n" : "\n");
  if (parsed.GetBool("meta")) {
    if (!schema.empty()) absl::StrAppend(&out, "Schema:\n", schema, "\n\n");
    absl::StrAppend(&out, "Raw Template:\n", Text(policy, "Template"), "\n");
  }
  return Outcome::Ok(out);
}

absl::StatusOr<Outcome> RunPreview(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string path, PathOf("preview", parsed));
  KONSUL_ASSIGN_OR_RETURN(const json::value variables,
                          TemplateVariables(ValuesOf(parsed, "var"), ':'));
  const std::string body = variables.is_null() ? "{}" : json::serialize(variables);
  KONSUL_ASSIGN_OR_RETURN(const json::object policy,
                          CallAclObject(api, {.method = "POST", .path = path, .body = body}));
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(policy) : FormatAcl(kPolicy, policy, false));
}

}  // namespace

std::vector<Command> AclTemplatedCommands() {
  const flags::Flag name = {"name", Kind::kString, "NAME",
                            "Templated policy, such as builtin/service. Required."};
  return {{"acl templated-policy list", "", "List templated policies.", {}, 0, 0, RunList},
          {"acl templated-policy read",
           "",
           "Show a templated policy.",
           {name, {"meta", Kind::kBool, "", "Also print the schema and the template."}},
           0,
           0,
           RunRead},
          {"acl templated-policy preview",
           "",
           "Show the rules that a templated policy produces.",
           {name, {"var", Kind::kList, "name:VALUE", "Variable of the templated policy."}},
           0,
           0,
           RunPreview}};
}

}  // namespace konsul::ctl
