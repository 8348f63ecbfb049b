// The sources Cloud Map, ECS, Lambda and RDS, and the export to Cloud Map.
#include <boost/json.hpp>
#include <map>
#include <pugixml.hpp>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/outside.h"
#include "cmd/konsulctl/sync/reconcile.h"
#include "cmd/konsulctl/sync/sync.h"
#include "core/agent/url.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/env/cidr.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace sync {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr char kCloudMap[] = "servicediscovery", kEcs[] = "ecs";

// The calls of one round. All suspend.
struct Amazon {
  absl::StatusOr<std::string> Send(const std::string& service, const http::Request& request) {
    return aws.Call(service, round.parsed.Get("region"), round.parsed.Get("endpoint"), request,
                    round.deadline);
  }

  absl::StatusOr<json::value> Call(const std::string& service, absl::string_view action,
                                   const json::object& input) {
    http::Request request = http::Request::Make("POST", "/", serialize(input));
    request.headers.Set("Content-Type", "application/x-amz-json-1.1");
    request.headers.Set("X-Amz-Target",
                        absl::StrCat(service == kEcs ? "AmazonEC2ContainerServiceV20141113."
                                                     : "Route53AutoNaming_v20170314.",
                                     action));
    KONSUL_ASSIGN_OR_RETURN(const std::string body, Send(service, request));
    return record::ParseJson(body);
  }

  // Calls `page` with the marker that it last returned, until that is empty.
  absl::Status Pages(absl::FunctionRef<absl::StatusOr<std::string>(const std::string&)> page) {
    std::string marker;
    for (size_t pages = 0; pages < cloud::Web::kPagesMax; ++pages) {
      KONSUL_ASSIGN_OR_RETURN(marker, page(marker));
      if (marker.empty()) return absl::OkStatus();
    }
    return absl::UnavailableError("the listing has no last page");
  }

  // The items of `member` on all pages. Those of an object are [key, value].
  absl::StatusOr<json::value> List(const std::string& service, absl::string_view action,
                                   json::object input, absl::string_view member) {
    const char* const token = service == kEcs ? "nextToken" : "NextToken";
    json::array all;
    KONSUL_RETURN_IF_ERROR(Pages([&](const std::string& marker) -> absl::StatusOr<std::string> {
      if (!marker.empty()) input[token] = marker;
      KONSUL_ASSIGN_OR_RETURN(const json::value page, Call(service, action, input));
      const JsonView items = JsonView(page)[member];
      if (!items) return absl::UnavailableError(absl::StrCat(action, " returned no ", member));
      all.insert(all.end(), items.Array().begin(), items.Array().end());
      for (const auto& [key, value] : items.Members()) all.push_back({key.c_str(), value.Value()});
      return JsonView(page)[token].Text();
    }));
    return json::value(std::move(all));
  }

  absl::StatusOr<json::value> CloudMapServices() {
    const json::object filter = {{"Name", "NAMESPACE_ID"},
                                 {"Values", json::array(1, round.parsed.positional[0].c_str())}};
    // A wrong ID would list nothing.
    KONSUL_RETURN_IF_ERROR(
        Call(kCloudMap, "GetNamespace", {{"Id", round.parsed.positional[0]}}).status());
    return List(kCloudMap, "ListServices", {{"Filters", json::array(1, filter)}}, "Services");
  }

  // Calls `visit` for each DBInstance or DBCluster.
  absl::Status Describe(const std::string& kind, absl::FunctionRef<void(pugi::xml_node)> visit) {
    const std::string action = "Describe" + kind + "s";
    return Pages([&](const std::string& marker) -> absl::StatusOr<std::string> {
      http::Request request = http::Request::Make(
          "POST", "/",
          absl::StrCat("Action=", action, "&Version=2014-10-31",
                       marker.empty() ? "" : "&Marker=", http::EncodeQueryComponent(marker)));
      request.headers.Set("Content-Type", "application/x-www-form-urlencoded; charset=utf-8");
      KONSUL_ASSIGN_OR_RETURN(const std::string body, Send("rds", request));
      pugi::xml_document document;
      const bool parsed = document.load_buffer(body.data(), body.size());
      const pugi::xml_node result = document.document_element().child((action + "Result").c_str());
      if (!parsed || !result) return absl::UnavailableError(action + " returned no result");
      for (const pugi::xml_node each : result.child((kind + "s").c_str())) visit(each);
      return result.child_value("Marker");
    });
  }

  cloud::Aws& aws;
  Round& round;
};

uint16_t PortOf(JsonView number) { return static_cast<uint16_t>(number.Count()); }

absl::StatusOr<Instances> ListCloudMap(Amazon& amazon) {
  Instances instances;
  KONSUL_ASSIGN_OR_RETURN(const json::value services, amazon.CloudMapServices());
  for (const JsonView service : JsonView(services).List()) {
    const json::object input = {{"ServiceId", service["Id"].Text()}};
    KONSUL_ASSIGN_OR_RETURN(const auto listed,
                            amazon.List(kCloudMap, "ListInstances", input, "Instances"));
    std::set<std::string> unhealthy;
    if (service["HealthCheckConfig"] || service["HealthCheckCustomConfig"]) {
      KONSUL_ASSIGN_OR_RETURN(const auto states,
                              amazon.List(kCloudMap, "GetInstancesHealthStatus", input, "Status"));
      for (const JsonView state : JsonView(states).List()) {
        if (state.At("/1").Text() == "UNHEALTHY") unhealthy.insert(state.At("/0").Text());
      }
    }
    for (const JsonView each : JsonView(listed).List()) {
      const JsonView values = each["Attributes"];
      const std::string host = values["AWS_INSTANCE_IPV4"].Text(
          values["AWS_INSTANCE_IPV6"].Text(values["AWS_INSTANCE_CNAME"].Text()));
      if (host.empty() || values[kOwnerMeta]) continue;  // the latter came from a catalog
      const std::string id = service["Id"].Text() + "/" + each["Id"].Text();
      instances.push_back({id,
                           LabelOf(service["Name"].Text()),
                           {host, PortOf(values["AWS_INSTANCE_PORT"])},
                           !unhealthy.contains(each["Id"].Text()),
                           {},
                           {{"resource", id}}});
    }
  }
  return instances;
}

absl::StatusOr<Instances> ListEcs(Amazon& amazon) {
  constexpr size_t kBatch = 100;
  const std::string& cluster = amazon.round.parsed.positional[0];
  KONSUL_ASSIGN_OR_RETURN(
      const auto listed,
      amazon.List(kEcs, "ListTasks", {{"cluster", cluster}, {"desiredStatus", "RUNNING"}},
                  "taskArns"));
  const json::array& arns = listed.get_array();
  std::map<std::string, json::value> definitions;
  Instances instances;
  for (size_t at = 0; at < arns.size(); at += kBatch) {
    const json::array batch(arns.begin() + at, arns.begin() + std::min(arns.size(), at + kBatch));
    KONSUL_ASSIGN_OR_RETURN(
        const auto tasks,
        amazon.Call(kEcs, "DescribeTasks", {{"cluster", cluster}, {"tasks", batch}}));
    if (JsonView(tasks)["tasks"].Array().size() != batch.size()) {
      return absl::UnavailableError("DescribeTasks returned only some of the tasks");
    }
    for (const JsonView task : JsonView(tasks)["tasks"].List()) {
      const std::string arn = task["taskArn"].Text(), of = task["taskDefinitionArn"].Text();
      if (task["lastStatus"].Text() != "RUNNING") continue;
      if (!definitions.contains(of)) {
        KONSUL_ASSIGN_OR_RETURN(
            definitions[of], amazon.Call(kEcs, "DescribeTaskDefinition", {{"taskDefinition", of}}));
      }
      const JsonView definition = JsonView(definitions[of])["taskDefinition"];
      env::Endpoint address;
      bool is_checked = false;
      for (const JsonView container : definition["containerDefinitions"].List()) {
        if (address.port == 0) address.port = PortOf(container.At("/portMappings/0/containerPort"));
        is_checked = is_checked || (container["healthCheck"] && container["essential"].IsTrue());
      }
      for (const JsonView attachment : task["attachments"].List()) {
        for (const JsonView each : attachment["details"].List()) {
          if (each["name"].Text() == "privateIPv4Address") address.host = each["value"].Text();
        }
      }
      if (address.host.empty()) {
        amazon.round.Warn("skipping task " + arn + ": its network mode is not awsvpc");
        continue;
      }
      const std::string group = task["group"].Text();
      instances.push_back(
          {arn,
           LabelOf(group.starts_with("service:") ? group.substr(8) : definition["family"].Text()),
           address,
           !is_checked || task["healthStatus"].Text() == "HEALTHY",
           {},
           {{"resource", arn}}});
    }
  }
  return instances;
}

absl::StatusOr<Instances> ListLambda(Amazon& amazon) {
  // These calls share a fixed quota of 15 a second with the account's other tools.
  constexpr Duration kSpacing = 200ms;
  const env::Env& env = amazon.round.api.env();
  Instant next_call = env.clock.Now();
  const auto get = [&](const std::string& target) -> absl::StatusOr<std::string> {
    if (next_call + kSpacing >= amazon.round.deadline) {
      return absl::DeadlineExceededError(
          "at 5 calls a second, a round has time for at most 2,900 Lambda functions");
    }
    KONSUL_RETURN_IF_ERROR(env.scheduler.SleepUntil(next_call));
    next_call = env.After(kSpacing);
    return amazon.Send("lambda", http::Request::Make("GET", target));
  };
  const auto list = [&](const std::string& path, absl::string_view member,
                        absl::FunctionRef<absl::Status(JsonView)> visit) {
    return amazon.Pages([&](const std::string& marker) -> absl::StatusOr<std::string> {
      const std::string query =
          marker.empty() ? "" : "?Marker=" + http::EncodeQueryComponent(marker);
      KONSUL_ASSIGN_OR_RETURN(const std::string body, get(path + query));
      KONSUL_ASSIGN_OR_RETURN(const json::value page, record::ParseJson(body));
      if (!JsonView(page)[member]) return absl::UnavailableError(path + " returned no list");
      for (const JsonView each : JsonView(page)[member].List()) KONSUL_RETURN_IF_ERROR(visit(each));
      return JsonView(page)["NextMarker"].Text();
    });
  };
  Instances instances;
  const auto add = [&](JsonView config) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const auto url, agent::Url::Parse(config["FunctionUrl"].Text()));
    // An alias, after the name, is another service.
    const std::string arn = config["FunctionArn"].Text();
    const std::pair<std::string, std::string> parts =
        absl::StrSplit(arn, absl::MaxSplits(":function:", 1));
    instances.push_back({arn, LabelOf(parts.second), url.endpoint, true, {}, {{"resource", arn}}});
    return absl::OkStatus();
  };
  KONSUL_RETURN_IF_ERROR(
      list("/2015-03-31/functions", "Functions", [&](JsonView function) -> absl::Status {
        const std::string path =
            "/2021-10-31/functions/" + function["FunctionName"].Text() + "/url";
        const absl::Status listed = list(path + "s", "FunctionUrlConfigs", add);
        if (!absl::IsNotFound(listed)) return listed;
        // The function has just been deleted, or an emulator lacks that call.
        const absl::StatusOr<std::string> body = get(path);
        if (!body.ok()) return absl::IsNotFound(body.status()) ? absl::OkStatus() : body.status();
        KONSUL_ASSIGN_OR_RETURN(const json::value config, record::ParseJson(*body));
        return add(JsonView(config));
      }));
  return instances;
}

// It serves in most states, such as backing-up and modifying.
bool AcceptsConnections(pugi::xml_node database) {
  const absl::string_view state = database.child_value("DBInstanceStatus");
  for (const char* down :
       {"creating", "deleting", "failed", "inaccessible", "incompatible", "insufficient-capacity",
        "rebooting", "restore-error", "starting", "stopp", "storage-full", "upgrading"}) {
    if (absl::StartsWith(state, down)) return false;
  }
  return absl::string_view(database.child_value("ReplicaMode")) != "mounted";
}

// Follows `parents` from an instance through its replication sources and its cluster, if any.
std::string OriginOf(std::string id, const record::Texts& parents) {
  for (size_t steps = 0; steps < parents.size() && parents.contains(id); ++steps) {
    id = parents.at(id);
  }
  // A source in another region is an ARN.
  return id.substr(id.rfind(':') + 1);
}

absl::StatusOr<Instances> ListRds(Amazon& amazon) {
  std::set<std::string> writers;
  KONSUL_RETURN_IF_ERROR(amazon.Describe("DBCluster", [&](pugi::xml_node cluster) {
    for (const pugi::xml_node member : cluster.child("DBClusterMembers")) {
      if (member.child("IsClusterWriter").text().as_bool()) {
        writers.insert(member.child_value("DBInstanceIdentifier"));
      }
    }
  }));
  Instances instances;
  record::Texts parents;
  KONSUL_RETURN_IF_ERROR(amazon.Describe("DBInstance", [&](pugi::xml_node each) {
    const std::string id = each.child_value("DBInstanceIdentifier");
    const std::string cluster = each.child_value("DBClusterIdentifier");
    const std::string source = each.child_value("ReadReplicaSourceDBInstanceIdentifier");
    const std::string group =
        cluster.empty() ? each.child_value("ReadReplicaSourceDBClusterIdentifier") : cluster;
    // The prefix keeps a cluster apart from an instance of the same name.
    if (!group.empty()) {
      parents[id] = "cluster:" + group;
    } else if (!source.empty()) {
      parents[id] = source;
    }
    const pugi::xml_node endpoint = each.child("Endpoint");
    if (!endpoint) return;
    const bool is_primary = !parents.contains(id) || writers.contains(id);
    instances.push_back({id,
                         "",
                         {endpoint.child_value("Address"),
                          static_cast<uint16_t>(endpoint.child("Port").text().as_uint())},
                         AcceptsConnections(each),
                         {is_primary ? "primary" : "replica"},
                         {{"resource", each.child_value("DBInstanceArn")},
                          {"engine", each.child_value("Engine")}}});
  }));
  for (Instance& each : instances) each.service = LabelOf(OriginOf(each.id, parents));
  return instances;
}

// The attributes of the healthy instances with the tag, by service and Cloud Map instance ID.
using Exported = std::map<std::string, std::map<std::string, json::object>>;

// Fails if ACLs hide anything, since it would be removed from Cloud Map.
absl::StatusOr<json::value> ReadUnfiltered(Api& api, const std::string& path,
                                           std::vector<http::QueryParameter> query) {
  query.push_back({"consistent", ""});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", path, std::move(query)));
  if (reply.headers.Has("X-Consul-Results-Filtered-By-ACLs")) {
    return absl::PermissionDeniedError("the token cannot read all services and nodes");
  }
  return record::ParseJson(reply.body);
}

absl::StatusOr<Exported> ListForExport(Round& round) {
  const std::string tag = round.parsed.Get("tag", "cloudmap");
  KONSUL_ASSIGN_OR_RETURN(const json::value names,
                          ReadUnfiltered(round.api, "/v1/catalog/services",
                                         {{"filter", JsonString(tag) + " in ServiceTags"}}));
  if (!names.is_object()) return NotUnderstood();
  Exported exported;
  round.instances = 0;
  for (const auto& member : names.get_object()) {
    const std::string name(member.key());
    KONSUL_ASSIGN_OR_RETURN(
        const auto entries,
        ReadUnfiltered(round.api, "/v1/health/service/" + name, {{"passing", ""}, {"tag", tag}}));
    if (!entries.is_array()) return NotUnderstood();
    for (const json::value& entry : entries.get_array()) {
      const JsonView node = JsonView(entry)["Node"], service = JsonView(entry)["Service"];
      if (service["Meta"]["external-source"].Text() == "aws-cloudmap") continue;
      const std::string host = service["Address"].Text(node["Address"].Text());
      const size_t bytes = env::AddressBytes(host).value_or("").size();
      const std::string key = node["Node"].Text() + "/" + service["ID"].Text();
      json::object& values =
          exported[name][absl::StrCat(round.owner, "-", absl::Hex(HashContent(key)))];
      values = {{bytes == 4    ? "AWS_INSTANCE_IPV4"
                 : bytes == 16 ? "AWS_INSTANCE_IPV6"
                               : "AWS_INSTANCE_CNAME",
                 host},
                {kOwnerMeta, round.owner}};
      // Cloud Map refuses port 0.
      if (const uint64_t port = service["Port"].Unsigned())
        values["AWS_INSTANCE_PORT"] = absl::StrCat(port);
      ++round.instances;
    }
  }
  return exported;
}

absl::Status ExportService(Amazon& amazon, const std::string& name, std::string id,
                           std::map<std::string, json::object> wanted) {
  Round& round = amazon.round;
  std::map<std::string, json::object> owned;
  if (!id.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto listed, amazon.List(kCloudMap, "ListInstances",
                                                           {{"ServiceId", id}}, "Instances"));
    for (const JsonView each : JsonView(listed).List()) {
      if (each["Attributes"][kOwnerMeta].Text() != round.owner) continue;
      owned[each["Id"].Text()] = each["Attributes"].Object();
    }
  } else if (!round.dry_run) {
    KONSUL_ASSIGN_OR_RETURN(
        const auto made,
        amazon.Call(
            kCloudMap, "CreateService",
            {{"Name", name}, {"NamespaceId", round.parsed.positional[0]}, {"Type", "HTTP"}}));
    id = JsonView(made)["Service"]["Id"].Text();
  }
  const auto write = [&](const char* action, const std::string& instance) -> absl::Status {
    json::object input = {{"ServiceId", id}, {"InstanceId", instance}};
    const bool stays = wanted.contains(instance);
    if (stays) input["Attributes"] = wanted[instance];
    if (!round.dry_run) {
      KONSUL_RETURN_IF_ERROR(
          amazon.Call(kCloudMap, stays ? "RegisterInstance" : "DeregisterInstance", input)
              .status());
    }
    round.Note(action, name, instance);
    return absl::OkStatus();
  };
  for (const auto& [instance, values] : wanted) {
    const auto before = owned.extract(instance);
    if (before && before.mapped() == values) continue;
    KONSUL_RETURN_IF_ERROR(write(before ? "update" : "create", instance));
  }
  for (const auto& [instance, values] : owned) KONSUL_RETURN_IF_ERROR(write("delete", instance));
  return absl::OkStatus();
}

absl::Status ExportToCloudMap(Amazon& amazon) {
  KONSUL_ASSIGN_OR_RETURN(Exported exported, amazon.round.parsed.GetBool("purge")
                                                 ? Exported()
                                                 : ListForExport(amazon.round));
  KONSUL_ASSIGN_OR_RETURN(const json::value services, amazon.CloudMapServices());
  std::map<std::string, std::string> ids;
  for (const auto& [name, instances] : exported) ids[name];
  for (const JsonView each : JsonView(services).List())
    ids[each["Name"].Text()] = each["Id"].Text();
  absl::Status status;
  for (const auto& [name, id] : ids) {
    status.Update(Annotate(ExportService(amazon, name, id, std::move(exported[name])), name));
  }
  return status;
}

// -endpoint is that of the synced service. Only an emulator serves STS there too.
std::string StsEndpoint(const cloud::Web& web, const std::string& endpoint) {
  const bool is_aws =
      absl::StrContains(endpoint, ".amazonaws.") || absl::StrContains(endpoint, ".api.aws");
  return web.Variable("AWS_ENDPOINT_URL_STS",
                      web.Variable("AWS_ENDPOINT_URL", is_aws ? "" : endpoint));
}

// The export if `list` is null.
absl::StatusOr<Outcome> RunAws(Api& api, client::Host& host, const flags::Parsed& parsed,
                               absl::string_view kind, decltype(&ListEcs) list) {
  KONSUL_ASSIGN_OR_RETURN(const auto outside,
                          Outside::Open(api.env(), parsed.Get("source-ca-file"), "AWS_CA_BUNDLE"));
  if (parsed.Get("region").empty()) return absl::InvalidArgumentError("-region is required");
  cloud::Aws aws = outside->Aws();
  // Syncs of two accounts, or from two datacenters, must not remove each other's instances.
  std::string source =
      parsed.Get("region") + (parsed.positional.empty() ? "" : parsed.positional[0]);
  if (list == nullptr) {
    KONSUL_ASSIGN_OR_RETURN(const auto reply, api.Call("GET", "/v1/catalog/datacenters"));
    KONSUL_ASSIGN_OR_RETURN(const auto names, ParseStrings(reply.body));
    if (names.empty()) return NotUnderstood();
    source += api.options().datacenter.empty() ? names[0] : api.options().datacenter;
    return RunRounds(api, host, parsed, kind, source, [&](Round& round) {
      Amazon amazon = {aws, round};
      return ExportToCloudMap(amazon);
    });
  }
  if (!parsed.Has("owner")) {
    http::Request request =
        http::Request::Make("POST", "/", "Action=GetCallerIdentity&Version=2011-06-15");
    request.headers.Set("Content-Type", "application/x-www-form-urlencoded");
    const absl::StatusOr<std::string> caller =
        aws.Call("sts", parsed.Get("region"), StsEndpoint(outside->web, parsed.Get("endpoint")),
                 request, api.env().After(1min));
    if (!caller.ok()) {
      return Annotate(
          caller.status(),
          "cannot look up the account, which -owner avoids and AWS_ENDPOINT_URL_STS redirects");
    }
    pugi::xml_document document;
    document.load_buffer(caller->data(), caller->size());
    source += document.document_element().child("GetCallerIdentityResult").child_value("Account");
  }
  return Import(api, host, parsed, kind, source, [&](Round& round) {
    Amazon amazon = {aws, round};
    return list(amazon);
  });
}

}  // namespace
}  // namespace sync

std::vector<Command> SyncAwsCommands() {
  using flags::Kind;
  const flags::Flag region = {"region", Kind::kString, "NAME", "AWS region. Required."};
  const std::vector<flags::Flag> import = sync::WithSourceFlags({region});
#define KONSUL_RUN_AWS(kind, list)                                 \
  +[](Api& api, client::Host& host, const flags::Parsed& parsed) { \
    return sync::RunAws(api, host, parsed, kind, list);            \
  }
  return {
      {"sync aws-cloudmap", "NAMESPACE_ID", "Register the instances of an AWS Cloud Map namespace.",
       import, 1, 1, KONSUL_RUN_AWS("aws-cloudmap", sync::ListCloudMap)},
      {"sync to-aws-cloudmap", "NAMESPACE_ID",
       "Register healthy, tagged instances in an AWS Cloud Map namespace.",
       sync::WithLoopFlags(
           {region,
            {"endpoint", Kind::kString, "URL", "The API. Default: the provider's."},
            {"tag", Kind::kString, "TAG", "Selects the instances. Default: cloudmap."}}),
       1, 1, KONSUL_RUN_AWS("to-aws-cloudmap", nullptr)},
      {"sync aws-ecs", "CLUSTER", "Register the running tasks of an ECS cluster.", import, 1, 1,
       KONSUL_RUN_AWS("aws-ecs", sync::ListEcs)},
      {"sync aws-lambda", "", "Register the URLs of Lambda functions.", import, 0, 0,
       KONSUL_RUN_AWS("aws-lambda", sync::ListLambda)},
      {"sync aws-rds", "", "Register RDS and Aurora instances, tagged by role.", import, 0, 0,
       KONSUL_RUN_AWS("aws-rds", sync::ListRds)}};
#undef KONSUL_RUN_AWS
}

}  // namespace konsul::ctl
