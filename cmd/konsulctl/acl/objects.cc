// `acl KIND create|read|update|delete|list` for each kind of ACL object, and `acl token clone`.
#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/acl/fields.h"
#include "cmd/konsulctl/acl/format.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using Flags = std::vector<flags::Flag>;

// The flags that select one object. For an update, -name is among the field flags.
Flags TargetFlags(const AclKind& kind, bool with_name = true) {
  Flags all;
  if (&kind == &kToken) {
    all.push_back({"accessor-id", Kind::kString, "ID", "Accessor ID, unique prefix or anonymous."});
    all.push_back({"id", Kind::kString, "ID", "Older name of -accessor-id."});
  } else if (&kind != &kAuthMethod) {
    all.push_back({"id", Kind::kString, "ID",
                   absl::StrCat("ID of the ", kind.noun, ", or a unique prefix.")});
  }
  if (with_name && &kind != &kToken && &kind != &kBindingRule) {
    all.push_back({"name", Kind::kString, "NAME", absl::StrCat("Name of the ", kind.noun, ".")});
  }
  return all;
}

absl::StatusOr<std::string> TargetOf(const AclKind& kind, Api& api, const flags::Parsed& parsed) {
  for (const char* flag : {"accessor-id", "id"}) {
    if (parsed.Has(flag)) return ResolveAclId(api, kind, parsed.Get(flag));
  }
  const std::string name = parsed.Get("name");
  if (!name.empty()) return &kind == &kAuthMethod ? name : ResolveAclName(api, kind, name);
  const bool has_both = &kind == &kPolicy || &kind == &kRole;
  return absl::InvalidArgumentError(
      absl::StrCat("-", TargetFlags(kind)[0].name, has_both ? " or -name" : "", " is required"));
}

absl::StatusOr<Outcome> Show(const AclKind& kind, Api& api, const flags::Parsed& parsed,
                             Api::Question request) {
  KONSUL_ASSIGN_OR_RETURN(const json::object object, CallAclObject(api, std::move(request)));
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(object)
                                       : FormatAcl(kind, object, parsed.GetBool("meta")));
}

Api::Question Put(std::string path, const json::object& body) {
  return {.method = "PUT", .path = std::move(path), .body = json::serialize(body)};
}

absl::StatusOr<Outcome> Create(const AclKind& kind, Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const json::object body,
                          ApplyAclFields(api, kind, AclWrite::kCreate, parsed, {}));
  return Show(kind, api, parsed, Put(kind.Path(), body));
}

absl::StatusOr<Outcome> Read(const AclKind& kind, Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  std::string id = "self";
  if (!parsed.GetBool("self")) {
    KONSUL_ASSIGN_OR_RETURN(id, TargetOf(kind, api, parsed));
  } else if (parsed.Has("accessor-id") || parsed.Has("id") || parsed.GetBool("expanded")) {
    return absl::InvalidArgumentError("-self excludes -accessor-id and -expanded");
  }
  if (parsed.GetBool("expanded")) query.push_back({"expanded", "true"});
  return Show(kind, api, parsed, {.path = kind.Path(id), .query = std::move(query)});
}

absl::StatusOr<Outcome> Update(const AclKind& kind, Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string id, TargetOf(kind, api, parsed));
  KONSUL_ASSIGN_OR_RETURN(json::object body, CallAclObject(api, {.path = kind.Path(id)}));
  KONSUL_ASSIGN_OR_RETURN(body, ApplyAclFields(api, kind, AclWrite::kUpdate, parsed, body));
  return Show(kind, api, parsed, Put(kind.Path(id), body));
}

absl::StatusOr<Outcome> Delete(const AclKind& kind, Api& api, const flags::Parsed& parsed) {
  const absl::StatusOr<std::string> target = TargetOf(kind, api, parsed);
  if (absl::IsNotFound(target.status()))
    return NothingToDelete(parsed, absl::StripPrefix(target.status().message(), "Error! "));
  KONSUL_ASSIGN_OR_RETURN(const std::string id, target);
  KONSUL_ASSIGN_OR_RETURN(const bool existed, DeleteAclObject(api, kind.Path(id)));
  // The ID is not repeated, because it could be a misplaced secret.
  if (!existed)
    return NothingToDelete(parsed, absl::StrCat("No ", kind.noun, " has this ", kind.id_key, "."));
  std::string line = absl::StrCat(kind.noun, " \"", id, "\" deleted successfully\n");
  line[0] = absl::ascii_toupper(line[0]);
  return Outcome::Ok(line);
}

absl::StatusOr<Outcome> List(const AclKind& kind, Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  if (parsed.Has("method")) query.push_back({"authmethod", parsed.Get("method")});
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          CallAcl(api, {.path = kind.ListPath(), .query = std::move(query)}));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<json::object> objects, ParseObjects(body));
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(json::array(objects.begin(), objects.end()))
                                       : FormatAclList(kind, objects, parsed.GetBool("meta")));
}

absl::StatusOr<Outcome> Clone(const AclKind& kind, Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string id, TargetOf(kind, api, parsed));
  return Show(kind, api, parsed,
              Put(kind.Path(id) + "/clone", {{"Description", parsed.Get("description")}}));
}

template <auto kVerb, const AclKind& kKind>
absl::StatusOr<Outcome> Run(Api& api, const flags::Parsed& parsed) {
  return kVerb(kKind, api, parsed);
}

Command Describe(const AclKind& kind, const std::string& verb, const std::string& help,
                 const std::vector<Flags>& groups, ServerCommand* run) {
  Command command = {absl::StrCat("acl ", kind.word, " ", verb), "", help, {}, 0, 0, run};
  for (const Flags& each : groups)
    command.flags.insert(command.flags.end(), each.begin(), each.end());
  if (verb != "delete") {
    command.flags.push_back({"meta", Kind::kBool, "", "Also print hashes and Raft indexes."});
  }
  return command;
}

template <const AclKind& kKind>
void AddCommands(const std::string& one, const std::string& many, std::vector<Command>& all,
                 const Flags& read_flags = {}, const Flags& list_flags = {}) {
  all.insert(all.end(),
             {Describe(kKind, "create", "Create " + one + ".",
                       {AclFieldFlags(kKind, AclWrite::kCreate)}, Run<Create, kKind>),
              Describe(kKind, "read", "Show " + one + ".",
                       {TargetFlags(kKind), WithReadFlags(read_flags)}, Run<Read, kKind>),
              Describe(kKind, "update",
                       "Update " + one + ".\n\nFields that no flag sets keep their values.",
                       {TargetFlags(kKind, false), AclFieldFlags(kKind, AclWrite::kUpdate)},
                       Run<Update, kKind>),
              Describe(kKind, "delete", "Delete " + one + ".",
                       {TargetFlags(kKind), {IfExistsFlag()}}, Run<Delete, kKind>),
              Describe(kKind, "list", "List " + many + ".", {WithReadFlags(list_flags)},
                       Run<List, kKind>)});
}

}  // namespace

std::vector<Command> AclObjectCommands() {
  std::vector<Command> all;
  AddCommands<kToken>(
      "an ACL token", "ACL tokens", all,
      {{"self", Kind::kBool, "", "Show the token that this command uses."},
       {"expanded", Kind::kBool, "", "Also show the token's roles, policies and agent defaults."}});
  const Flags description = {{"description", Kind::kString, "TEXT", "Description of the copy."}};
  all.push_back(Describe(kToken, "clone", "Copy an ACL token, with new IDs.",
                         {TargetFlags(kToken), description}, Run<Clone, kToken>));
  AddCommands<kPolicy>("an ACL policy", "ACL policies", all);
  AddCommands<kRole>("an ACL role", "ACL roles", all);
  AddCommands<kAuthMethod>("an auth method", "auth methods", all);
  AddCommands<kBindingRule>("a binding rule", "binding rules", all, {},
                            {{"method", Kind::kString, "NAME", "Only this auth method's rules."}});
  return all;
}

}  // namespace konsul::ctl
