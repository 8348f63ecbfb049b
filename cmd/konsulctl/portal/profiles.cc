// `konsulctl catalog profile` and `konsulctl scorecard`.
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/portal/commands.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/portal/model/profile.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using record::JsonView;

absl::StatusOr<std::vector<http::QueryParameter>> ProfileQuery(const flags::Parsed& parsed) {
  std::vector<http::QueryParameter> query;
  for (const char* flag : {"owner", "filter", "scorecard"}) {
    if (parsed.Has(flag)) query.push_back({flag, parsed.Get(flag)});
  }
  return WithMode(parsed, std::move(query));
}

std::vector<flags::Flag> SelectionFlags() {
  return {
      {"owner", Kind::kString, "TEAM", "Only this owner's services; empty for those without one."},
      {"filter", Kind::kString, "EXPRESSION", "Only the services that match."},
      {"scorecard", Kind::kString, "NAME", "The scorecard to use. Default: production."}};
}

absl::StatusOr<json::object> ReadProfile(Api& api, const flags::Parsed& parsed,
                                         const std::string& name) {
  KONSUL_ASSIGN_OR_RETURN(const auto query, ProfileQuery(parsed));
  const absl::StatusOr<std::string> body =
      RequestBody(api, "GET", "/v1/portal/service/" + name, query);
  if (!body.ok())
    return absl::UnknownError(
        absl::StrCat(name, ": ", absl::StripPrefix(body.status().message(), "Error! ")));
  return ParseObject(*body);
}

std::string ScoreOf(JsonView profile) {
  const uint64_t rules = profile["Rules"].Unsigned();
  return absl::StrCat(rules - profile["Failed"].Array().size(), "/", rules);
}

std::string FailedRules(JsonView profile) {
  std::string out;
  for (const JsonView each : profile["Failed"].List())
    absl::StrAppend(&out, "  ", OneLine(each["Rule"]), ": ", OneLine(each["Fix"]), "\n");
  return out;
}

absl::StatusOr<Outcome> SearchProfiles(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto query, ProfileQuery(parsed));
  if (!parsed.positional.empty()) query.push_back({"q", parsed.positional[0]});
  KONSUL_ASSIGN_OR_RETURN(Profiles found, ListProfiles(api, query));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(found.items));
  if (found.items.empty()) return Outcome::Ok("No service matches.\n");
  for (json::value& each : found.items) each.get_object()["Score"] = ScoreOf(JsonView(each));
  return Outcome::Ok(ObjectTable(found.items, {"Name", "Owner", "System", "Lifecycle", "Instances",
                                               "Healthy", "Score", "Description"}));
}

absl::StatusOr<Outcome> DescribeProfile(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const json::value found, ReadProfile(api, parsed, parsed.positional[0]));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(found));
  const JsonView profile(found);
  std::vector<std::vector<std::string>> rows = {{"Name:", OneLine(profile["Name"])}};
  for (const portal::Label& label : portal::kLabels)
    rows.push_back({absl::StrCat(label.field, ":"), OneLine(profile[label.field])});
  for (const std::string name : {"DependsOn", "Instances", "Healthy"})
    rows.push_back({name + ":", OneLine(profile[name])});
  rows.push_back({"Score:", ScoreOf(profile)});
  const absl::string_view page = absl::StripTrailingAsciiWhitespace(profile["Page"].TextView());
  return Outcome::Ok(Table(rows) + FailedRules(profile) +
                     (page.empty() ? "" : absl::StrCat("\n", page, "\n")));
}

absl::StatusOr<Outcome> SetProfile(Api& api, const flags::Parsed& parsed) {
  const std::string& name = parsed.positional[0];
  json::object entry;
  for (const portal::Label& label : portal::kLabels) {
    if (parsed.Has(label.meta)) entry[label.field] = parsed.Get(label.meta);
  }
  if (parsed.Has("page")) {
    KONSUL_ASSIGN_OR_RETURN(entry["Page"], ReadValue(parsed.Get("page")));
  }
  if (entry.empty() || name.empty())
    return absl::InvalidArgumentError("give a field, such as -owner, and a service");
  KONSUL_ASSIGN_OR_RETURN(
      const auto before,
      api.Call("GET", absl::StrCat("/v1/config/", portal::kCatalogEntry, "/", name)));
  KONSUL_ASSIGN_OR_RETURN(const json::object kept,
                          ParseObject(before.status == 200 ? before.body : "{}"));
  entry.insert(kept.begin(), kept.end());
  entry.insert({{"Kind", std::string(portal::kCatalogEntry)}, {"Name", name}});
  KONSUL_ASSIGN_OR_RETURN(
      const std::string done,
      RequestBody(api, "PUT", "/v1/config", {{"cas", absl::StrCat(Number(kept, "ModifyIndex"))}},
                  json::serialize(entry)));
  if (done.starts_with("false"))
    return Outcome::Failed("Error! The entry changed meanwhile; try again.");
  return Outcome::Ok("Updated the catalog entry of " + name + "\n");
}

ObjectKind CatalogEntries() {
  const std::string path = absl::StrCat("/v1/config/", portal::kCatalogEntry);
  return {.words = "catalog profile",
          .noun = "catalog entry",
          .plural = "catalog entries",
          .argument = "SERVICE",
          .list_path = path,
          .path = path,
          .delete_help = "The service's instances and their metadata stay."};
}

absl::StatusOr<Outcome> RunScorecard(Api& api, const flags::Parsed& parsed) {
  Profiles found;
  if (parsed.positional.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto query, ProfileQuery(parsed));
    KONSUL_ASSIGN_OR_RETURN(found, ListProfiles(api, query));
  } else if (parsed.Has("owner") || parsed.Has("filter")) {
    return absl::InvalidArgumentError("give either services, or -owner and -filter");
  }
  for (const std::string& name : parsed.positional) {
    KONSUL_ASSIGN_OR_RETURN(found.items.emplace_back(nullptr), ReadProfile(api, parsed, name));
  }
  // A mistyped owner or a missing token must not pass in CI.
  if (found.items.empty())
    return Outcome::Failed("Error! No service matches, or the token can read none.");
  Outcome outcome = {.error = found.complete ? "" : "Scored only what the token can read.",
                     .code = kExitOk,
                     .explained = true};
  for (const json::value& each : found.items) {
    const JsonView profile(each);
    const std::string failed = FailedRules(profile);
    absl::StrAppend(&outcome.out, failed.empty() ? "PASS " : "FAIL ", ScoreOf(profile), " ",
                    OneLine(profile["Name"]), "\n", failed);
    if (!failed.empty()) outcome.code = kExitProblems;
  }
  if (WantsJson(parsed)) outcome.out = PrettyJson(found.items);
  return outcome;
}

}  // namespace

absl::StatusOr<Profiles> ListProfiles(Api& api, std::vector<http::QueryParameter> query) {
  Profiles all;
  query.insert(query.end(), {{"limit", "1000"}, {"cursor", ""}});
  do {
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                            api.Call("GET", "/v1/portal/services", query));
    if (reply.status == 404)
      return absl::UnimplementedError("This cluster has no portal; upgrade it");
    KONSUL_ASSIGN_OR_RETURN(json::object page, ParseObject(reply.body));
    if (!page["Items"].is_array()) return NotUnderstood();
    for (json::value& each : page["Items"].get_array()) {
      if (!all.items.emplace_back(std::move(each)).is_object()) return NotUnderstood();
    }
    all.complete &= reply.headers.Get("Konsul-Complete") == "true";
    query.back().value = Text(page, "Next");
  } while (!query.back().value.empty());
  return all;
}

Command CatalogSearch() {
  return {"catalog profile list",
          "[TEXT]",
          "Find services by name, owner, system, lifecycle, tag or description.",
          WithReadFlags(SelectionFlags()),
          0,
          1,
          SearchProfiles};
}

Command CatalogDescribe() {
  return {"catalog profile read", "SERVICE", "Show a service's owner, links, score and page.",
          WithReadFlags({}),      1,         1,
          DescribeProfile};
}

Command CatalogSet() {
  std::vector<flags::Flag> own;
  for (const portal::Label& label : portal::kLabels)
    own.push_back({label.meta, Kind::kString, label.is_link ? "URL" : "TEXT",
                   absl::StrCat("Overrides the meta key ", label.meta, ".")});
  own.push_back({"page", Kind::kString, "TEXT|@FILE|-", "The service's page, in Markdown."});
  return {"catalog profile write",
          "SERVICE",
          "Set a service's owner, description or links in its catalog entry.\n\n"
          "The entry outlives the service's instances. An empty value removes a field.",
          own,
          1,
          1,
          SetProfile};
}

Command CatalogProfileDelete() { return ObjectCommand<CatalogEntries, Verb::kDelete>(); }

Command ScorecardCommand() {
  return {"scorecard",
          "[SERVICE...]",
          "Check services against a scorecard, and say how to fix each failed rule.\n\n"
          "Exit codes: 0 all rules pass, 1 error or no service, 2 usage error, 3 a rule fails.",
          WithReadFlags(SelectionFlags()),
          0,
          kAnyNumber,
          RunScorecard};
}

}  // namespace konsul::ctl
