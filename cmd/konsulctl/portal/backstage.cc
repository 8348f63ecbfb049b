// `konsulctl catalog backstage`. sdk/backstage makes the same entities.
// https://backstage.io/docs/features/software-catalog/descriptor-format
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/apply/cluster.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/portal/commands.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/archive/sha256.h"
#include "core/base/status.h"
#include "core/portal/model/profile.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kEntityNameMax = 63, kHashDigits = 8;

// The hash keeps the names apart that Backstage would refuse.
std::string EntityName(const std::string& text) {
  static const RE2 kValid("[A-Za-z0-9]+([-_.][A-Za-z0-9]+)*"), kOther("[^a-z0-9]+", RE2::Latin1);
  if (text.size() <= kEntityNameMax && RE2::FullMatch(text, kValid)) return text;
  std::string slug = absl::AsciiStrToLower(text);
  archive::Sha256 sum;
  sum.Add(slug);
  const std::string hash = sum.TakeHex().substr(0, kHashDigits);
  RE2::GlobalReplace(&slug, kOther, "-");
  slug = absl::StrCat(absl::StripSuffix(slug.substr(0, kEntityNameMax - kHashDigits - 1), "-"), "-",
                      hash);
  return std::string(absl::StripPrefix(slug, "-"));
}

// A full reference, such as user:default/ada, is kept.
std::string Reference(const char* kind, const std::string& text) {
  static const RE2 kFull(R"((group|user|system):([a-z0-9-]+/)?[\w.-]+)");
  return RE2::FullMatch(text, kFull) ? text : absl::StrCat(kind, ":default/", EntityName(text));
}

json::object EntityOf(JsonView profile, const std::string& name_space) {
  static const RE2 kTag("[a-z0-9:+#]+(-[a-z0-9:+#]+)*");
  static const RE2 kUrl(
      R"(https?://([a-zA-Z0-9-]+\.)*[a-zA-Z][a-zA-Z0-9-]*(:[1-5]?\d{1,4})?([/?#].*)?)");
  const std::string name = profile["Name"].Text();
  json::array tags, links, needs;
  for (const std::string& tag : profile["Tags"].Texts()) {
    if (tag.size() <= kEntityNameMax && RE2::FullMatch(tag, kTag)) tags.emplace_back(tag);
  }
  json::object annotations = {{"konsul.io/service", name}};
  for (const portal::Label& label : portal::kLabels) {
    const std::string url = profile[label.field].Text();
    if (!label.is_link || url.empty()) continue;
    // Backstage rejects the whole entity for a link that it cannot parse.
    if (RE2::FullMatch(url, kUrl) && !absl::StrContains(absl::AsciiStrToLower(url), "xn--"))
      links.push_back(json::object{{"url", url}, {"title", label.field}});
    annotations[absl::StrCat("konsul.io/", label.meta)] = url;
  }
  for (const std::string& each : profile["DependsOn"].Texts())
    needs.emplace_back("component:" + EntityName(each));
  json::object metadata = {{"name", EntityName(name)},
                           {"namespace", name_space},
                           {"title", name},
                           {"description", profile["Description"].Text()},
                           {"annotations", annotations},
                           {"tags", tags},
                           {"links", links}};
  json::object spec = {{"type", profile["Type"].Text("service")},
                       {"lifecycle", profile["Lifecycle"].Text("unknown")},
                       {"owner", Reference("group", profile["Owner"].Text("unknown"))},
                       {"dependsOn", needs}};
  if (!profile["System"].IsEmpty()) spec["system"] = Reference("system", profile["System"].Text());
  return {{"apiVersion", "backstage.io/v1alpha1"},
          {"kind", "Component"},
          {"metadata", std::move(metadata)},
          {"spec", std::move(spec)}};
}

absl::StatusOr<Outcome> ExportEntities(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto cluster, apply::Cluster::OpenOwn(api));
  apply::Lines spaces = {cluster.home().name_space};
  if (spaces[0] == "*") {
    KONSUL_ASSIGN_OR_RETURN(spaces, cluster.Namespaces(cluster.home().datacenter));
  }
  json::array entities;
  for (const std::string& space : spaces) {
    KONSUL_ASSIGN_OR_RETURN(const auto query, WithMode(parsed, {{"ns", space}}));
    KONSUL_ASSIGN_OR_RETURN(const Profiles found, ListProfiles(api, query));
    if (!found.complete && !parsed.GetBool("allow-partial")) {
      return absl::PermissionDeniedError(
          absl::StrCat("ACLs or network segments may hide services of namespace ", space,
                       ", whose entities Backstage would delete. Use a token that reads all "
                       "services and nodes, or -allow-partial"));
    }
    for (const json::value& each : found.items) entities.push_back(EntityOf(JsonView(each), space));
  }
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(entities));
  std::string out;
  for (const json::value& each : entities) out += apply::Yaml(each.get_object());
  return Outcome::Ok(std::move(out));
}

}  // namespace

Command CatalogExport() {
  return {"catalog backstage",
          "",
          "Print services as Backstage entities.\n\n"
          "The default, -format=backstage, is a catalog-info.yaml. -namespace='*' exports "
          "all\nnamespaces. A failed export prints nothing.",
          WithReadFlags({{"allow-partial", flags::Kind::kBool, "",
                          "Export even if the token cannot read every service and node."}}),
          0,
          0,
          ExportEntities};
}

}  // namespace konsul::ctl
