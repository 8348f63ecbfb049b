// `konsulctl new`: finds a template, and applies, prints or publishes it.
#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsulctl/apply/apply.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/confirm.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/portal/commands.h"
#include "cmd/konsulctl/portal/scaffold.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace apply {
namespace {

namespace fs = std::filesystem;
using record::JsonView;

constexpr char kPublished[] = "konsul/templates/";
constexpr size_t kTemplateBytesMax = 512 << 10;

absl::StatusOr<Scaffold> ReadTemplate(const fs::path& directory) {
  std::set<fs::path> files;
  std::error_code error;
  for (fs::recursive_directory_iterator it(directory, error), end; !error && it != end;
       it.increment(error)) {
    const std::string name = absl::AsciiStrToLower(it->path().filename().string());
    if (name.starts_with('.')) {
      it.disable_recursion_pending();
    } else if (name.ends_with(".yaml") || name.ends_with(".yml")) {
      files.insert(it->path());
    }
  }
  if (error) return absl::NotFoundError(directory.string() + ": " + error.message());
  Lines problems;
  std::vector<Document> documents;
  for (const fs::path& file : files) {
    KONSUL_ASSIGN_OR_RETURN(const std::string text, flags::ReadFile(file, kTemplateBytesMax));
    absl::c_move(ParseDocuments(file, text, problems), std::back_inserter(documents));
  }
  Scaffold scaffold = Scaffold::Of(std::move(documents), problems);
  KONSUL_RETURN_IF_ERROR(Refusal(problems));
  return scaffold;
}

// The built-in ones, and the published ones that the token can read.
absl::StatusOr<std::map<std::string, Scaffold>> KnownTemplates(Api& api, client::Host& host,
                                                               bool published) {
  std::map<std::string, Scaffold> all;
  for (const Scaffold& each : Scaffold::BuiltIn()) all[each.name()] = each;
  if (!published) return all;
  KONSUL_ASSIGN_OR_RETURN(const auto reply, api.Send({.path = absl::StrCat("/v1/kv/", kPublished),
                                                      .query = {{"recurse", ""}}}));
  if (reply.status == 403 || reply.status == 404) return all;
  if (reply.status != 200) return UnexpectedReply(reply);
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, ParsePairs(reply.body));
  for (const KvPair& pair : pairs) {
    Lines problems;
    const Scaffold each = Scaffold::Of(ParseDocuments(pair.key, pair.value, problems), problems);
    if (pair.key != kPublished + each.name()) problems.emplace_back("it has another name");
    if (problems.empty()) all.emplace(each.name(), each);
    if (!problems.empty())
      host.PrintError(EscapeControls("Skipped " + pair.key + ": " + problems[0]));
  }
  return all;
}

absl::StatusOr<Scaffold> FindTemplate(Api& api, client::Host& host, const std::string& name) {
  if (absl::StrContains(name, '/') || name == ".") return ReadTemplate(name);
  for (const bool published : {false, true}) {
    KONSUL_ASSIGN_OR_RETURN(auto all, KnownTemplates(api, host, published));
    if (all.contains(name)) return all[name];
  }
  return absl::NotFoundError(absl::StrCat("No template ", JsonString(name),
                                          "; `konsulctl new` lists them. For a directory, write ./",
                                          name));
}

absl::StatusOr<Outcome> ListTemplates(Api& api, client::Host& host, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const auto all, KnownTemplates(api, host, true));
  json::array list;
  for (const auto& [name, each] : all) {
    list.push_back({{"Name", name},
                    {"Description", each.spec()["description"].Text()},
                    {"Parameters", each.spec()["parameters"].Value()}});
  }
  return Outcome::Ok(WantsJson(parsed) ? PrettyJson(list)
                                       : ObjectTable(list, {"Name", "Description"}));
}

std::string YamlOf(const std::vector<Document>& documents) {
  std::string text;
  for (const Document& each : documents) text += Yaml(each.root);
  return text;
}

absl::StatusOr<Outcome> Publish(Api& api, const Scaffold& scaffold) {
  const std::string key = kPublished + scaffold.name();
  if (std::ranges::count(Scaffold::BuiltIn(), scaffold.name(), &Scaffold::name) > 0)
    return absl::AlreadyExistsError("A built-in template has this name; change metadata.name");
  // The rest of a resource can be checked only with its parameters.
  Lines problems;
  ValidDocuments(scaffold.resources, false, problems);
  std::erase_if(problems, [](const std::string& each) {
    return !absl::StrContains(each, ": kind: ") && !absl::StrContains(each, ": apiVersion: ");
  });
  KONSUL_RETURN_IF_ERROR(Refusal(problems));
  KONSUL_RETURN_IF_ERROR(RequestBody(api, "PUT", "/v1/kv/" + key, {},
                                     Yaml(scaffold.header.root) + YamlOf(scaffold.resources))
                             .status());
  return Outcome::Ok("Published " + key + "\n");
}

std::string ParameterTable(const Scaffold& scaffold) {
  std::vector<Lines> rows = {{"Parameter", "Type", "Default", "Description"}};
  for (const JsonView each : scaffold.spec()["parameters"].List()) {
    rows.push_back({each["name"].Text(), OneLine(each[each["choices"] ? "choices" : "type"]),
                    each["default"] ? OneLine(each["default"]) : "(required)",
                    OneLine(each["description"])});
  }
  return Table(rows);
}

absl::StatusOr<Outcome> RunNew(Api& api, client::Host& host, const flags::Parsed& parsed) {
  const auto modes = absl::c_count_if(Lines{"yes", "dry-run", "print", "publish"},
                                      [&](auto& flag) { return parsed.GetBool(flag); });
  if (modes > 1)
    return absl::InvalidArgumentError("give only one of -yes, -dry-run, -print and -publish");
  if (parsed.positional.empty() && modes > 0)
    return absl::InvalidArgumentError("missing argument: TEMPLATE");
  if (parsed.positional.empty()) return ListTemplates(api, host, parsed);
  KONSUL_ASSIGN_OR_RETURN(const Scaffold scaffold, FindTemplate(api, host, parsed.positional[0]));
  std::map<std::string, std::string> given;
  for (const std::string& each : absl::MakeSpan(parsed.positional).subspan(1)) {
    const size_t sign = each.find('=');
    if (parsed.GetBool("publish"))
      return absl::InvalidArgumentError("-publish takes no parameters");
    if (sign == each.npos || !given.emplace(each.substr(0, sign), each.substr(sign + 1)).second)
      return absl::InvalidArgumentError(JsonString(each) +
                                        ": give each parameter once, as NAME=VALUE");
  }
  if (parsed.GetBool("publish")) return Publish(api, scaffold);
  if (given.empty() && modes == 0)
    return Outcome::Ok(WantsJson(parsed) ? PrettyJson(scaffold.spec().Value())
                                         : ParameterTable(scaffold));
  Lines problems;
  std::vector<Document> documents = scaffold.Render(given, problems);
  if (!problems.empty()) {
    return Outcome{.error = absl::StrCat("Error! ", absl::StrJoin(problems, "; "), "\n\n",
                                         ParameterTable(scaffold)),
                   .code = kExitUsage};
  }
  documents = ValidDocuments(std::move(documents), false, problems);
  Scope home = {"", api.options().name_space.empty() ? kDefault : api.options().name_space};
  if (!parsed.GetBool("print")) {
    KONSUL_ASSIGN_OR_RETURN(Cluster cluster, Cluster::OpenOwn(api));
    home = cluster.home();
    const auto is_policy = [](const Document& each) {
      return Text(each.root, "kind") == "ACLPolicy";
    };
    if (absl::IsUnimplemented(cluster.Call(home, {.path = "/v1/acl/token/self"}).status()) &&
        std::erase_if(documents, is_policy) > 0)
      host.PrintError("ACLs are disabled, so the template's policies are left out.");
  }
  PlaceInNamespace(documents, home.name_space);
  Desired desired = ObjectsOf(documents, home, problems);
  KONSUL_RETURN_IF_ERROR(Refusal(problems));
  if (parsed.GetBool("print")) return Outcome::Ok(YamlOf(documents));
  const std::string owner = absl::StrCat(scaffold.name(), ".", given["name"]);
  return ApplyObjects(api, host, parsed, owner, std::move(desired), [&] {
    if (parsed.GetBool("yes") || (!parsed.GetBool("dry-run") && Agrees("Apply this plan?")))
      return true;
    host.PrintError("Nothing was changed. To apply this plan, pass -yes.");
    return false;
  });
}

}  // namespace
}  // namespace apply

Command NewCommand() {
  using flags::Kind;
  return {"new",
          "[TEMPLATE [NAME=VALUE...]]",
          "Start a service from a template, or list the templates.\n\n"
          "TEMPLATE is web-service, worker, database, a published one, or a directory such as\n"
          "./mine. Prints the plan and asks. Exits with 3 if a plan with changes is not applied.",
          {{"yes", Kind::kBool, "", "Apply the plan without asking."},
           {"adopt", Kind::kBool, "", "Take over existing objects that have no owner."},
           {"dry-run", Kind::kBool, "", "Only print the plan."},
           {"print", Kind::kBool, "", "Only print the resources, as YAML for `apply`."},
           {"publish", Kind::kBool, "",
            "Store the directory's template for this namespace and the UI."}},
          0,
          kAnyNumber,
          &apply::RunNew};
}

}  // namespace konsul::ctl
