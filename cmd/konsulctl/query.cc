// `konsulctl query`: prepared queries (docs/reference/api/query.md).
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/no_such_service.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using flags::Parsed;
using record::JsonView;

ObjectKind PreparedQueries() {
  return {.words = "query",
          .noun = "prepared query",
          .plural = "prepared queries",
          .short_noun = "query",
          .argument = "NAME|ID",
          .list_path = "/v1/query",
          .path = "/v1/query",
          .id = "ID",
          .found_in_list = true,
          .columns = {"Name", "ID", "/Service/Service", "/Service/Tags", "/Service/OnlyPassing",
                      "/Service/Failover/Datacenters"}};
}

std::vector<MemberFlag> QueryServiceFlags() {
  return {
      {"Service", {"service", Kind::kString, "NAME", "The service. Required without -f."}},
      {"Tags", {"tag", Kind::kList, "TAG", "Require TAG, or exclude !TAG. May be repeated."}},
      {"OnlyPassing", {"only-passing", Kind::kBool, "", "Also exclude instances with a warning."}},
      {"Near", {"near", Kind::kString, "NODE", "Sort by distance from NODE, _agent or _ip."}}};
}

std::vector<MemberFlag> QueryFailoverFlags() {
  return {{"NearestN",
           {"failover-nearest", Kind::kString, "N", "Fail over to the N nearest datacenters."}},
          {"Datacenters",
           {"failover-datacenter", Kind::kList, "DC", "Fail over to DC. May be repeated."}}};
}

absl::StatusOr<json::object> QueryDefinition(const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(json::object service, BodyOfFlags(parsed, QueryServiceFlags()));
  KONSUL_ASSIGN_OR_RETURN(const json::object failover, BodyOfFlags(parsed, QueryFailoverFlags()));
  if (!failover.empty()) service["Failover"] = failover;
  json::object query;
  if (!service.empty()) query["Service"] = service;
  if (parsed.Has("dns-ttl")) query["DNS"].emplace_object()["TTL"] = parsed.Get("dns-ttl");
  if (parsed.Has("f") ? !query.empty() : !parsed.Has("service"))
    return absl::InvalidArgumentError("give either -service with the other flags, or only -f");
  if (!parsed.Has("f")) return query;
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(parsed.Get("f")));
  const absl::StatusOr<json::value> file = ParseJsonFile(text);
  KONSUL_RETURN_IF_ERROR(Annotate(file.status(), parsed.Get("f")));
  if (file->is_object()) return file->get_object();
  return absl::DataLossError(parsed.Get("f") + " is not a JSON object");
}

absl::StatusOr<Outcome> WriteQuery(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(json::object query, QueryDefinition(parsed));
  const absl::StatusOr<json::object> found = FindObject(api, parsed, PreparedQueries());
  if (!found.ok() && !absl::IsNotFound(found.status())) return found.status();
  const std::string id = found.ok() ? Text(*found, "ID") : "";
  const std::string name = found.ok() ? Text(*found, "Name") : parsed.positional[0];
  query["ID"] = id;
  query["Name"] = name;
  KONSUL_RETURN_IF_ERROR(RequestBody(api, id.empty() ? "POST" : "PUT",
                                     id.empty() ? "/v1/query" : "/v1/query/" + id, {},
                                     json::serialize(query))
                             .status());
  Outcome outcome = Outcome::Ok(absl::StrCat("Wrote query ", parsed.positional[0], "\n"));
  WarnOfUnknownNames(api, parsed, outcome);
  return outcome;
}

absl::StatusOr<Outcome> ExecuteQuery(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const auto mode, WithMode(parsed, {}));
  KONSUL_ASSIGN_OR_RETURN(const json::value result,
                          GetJson(api, "/v1/query/" + parsed.positional[0] + "/execute", mode));
  const JsonView found(result);
  json::array rows;
  for (const JsonView each : found["Nodes"].List()) {
    json::object& row = rows.emplace_back(each["Service"].Object()).get_object();
    row["Node"] = each["Node"]["Node"].Text();
    row["Address"] = each["Service"]["Address"].Text(each["Node"]["Address"].Text());
    row["Datacenter"] = found["Datacenter"].Text();
  }
  Outcome outcome;
  if (rows.empty())
    outcome.error = absl::StrCat("No healthy instance of ", found["Service"].Text(), " matches.");
  if (!rows.empty())
    outcome.out = ObjectTable(rows, {"Node", "ID", "Address", "Port", "Datacenter"});
  if (WantsJson(parsed)) outcome.out = PrettyJson(result);
  return outcome;
}

}  // namespace

std::vector<Command> QueryCommands() {
  std::vector<flags::Flag> write = FlagsOf(QueryServiceFlags());
  for (const MemberFlag& each : QueryFailoverFlags()) write.push_back(each.flag);
  write.push_back({"dns-ttl", Kind::kString, "DURATION", "TTL of NAME.query.consul."});
  write.push_back({"f", Kind::kString, "FILE", "The API's JSON, for templates and other fields."});
  return {
      ObjectCommand<PreparedQueries, Verb::kList>(),
      ObjectCommand<PreparedQueries, Verb::kRead>(),
      {"query write", "NAME|ID", "Create or replace a prepared query.", write, 1, 1, WriteQuery},
      ObjectCommand<PreparedQueries, Verb::kDelete>(),
      {"query execute", "NAME|ID",
       "List the instances that a prepared query returns.\n\nFails if there are none.",
       WithReadFlags({}), 1, 1, ExecuteQuery}};
}

}  // namespace konsul::ctl
