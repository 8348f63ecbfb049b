// The sources Docker, Google Cloud Run and Azure Container Instances.
#include <boost/json.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/cloud/oauth.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/outside.h"
#include "cmd/konsulctl/sync/reconcile.h"
#include "cmd/konsulctl/sync/sync.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace sync {
namespace {

using record::JsonView;

// The lowest TCP port, or that of the label. With `address`, it must be published there.
absl::StatusOr<env::Endpoint> AddressOf(JsonView container, const std::string& address) {
  uint64_t wanted = 0;
  if (!absl::SimpleAtoi(container["Labels"]["konsul.port"].Text("0"), &wanted) ||
      wanted > UINT16_MAX) {
    return absl::InvalidArgumentError("the label konsul.port must be a port number");
  }
  JsonView chosen;
  for (const JsonView port : container["Ports"].List()) {
    const uint64_t number = port["PrivatePort"].Unsigned();
    const std::string bound = port["IP"].Text("0.0.0.0");
    const bool is_published =
        port["PublicPort"] && (bound == "0.0.0.0" || bound == "::" || bound == address);
    if (port["Type"].Text() == "tcp" && (wanted == 0 || number == wanted) &&
        (address.empty() || is_published) &&
        (!chosen || number < chosen["PrivatePort"].Unsigned())) {
      chosen = port;
    }
  }
  const auto at = [](std::string host, uint64_t port) {
    return env::Endpoint{std::move(host), static_cast<uint16_t>(port)};
  };
  if (container["HostConfig"]["NetworkMode"].Text() == "host") {
    if (!address.empty() && wanted != 0) return at(address, wanted);
    return absl::NotFoundError("host networking needs -address and the label konsul.port");
  }
  if (!address.empty()) {
    if (chosen) return at(address, chosen["PublicPort"].Unsigned());
    return absl::NotFoundError("its port is not published at " + address);
  }
  for (const auto& [name, network] : container["NetworkSettings"]["Networks"].Members()) {
    if (network["IPAddress"].IsEmpty() || container["Labels"]["konsul.network"].Text(name) != name)
      continue;
    return at(network["IPAddress"].Text(), chosen ? chosen["PrivatePort"].Unsigned() : wanted);
  }
  return absl::NotFoundError("it has no address; check the label konsul.network");
}

absl::StatusOr<boost::json::value> CallDocker(const cloud::Web& web, absl::string_view daemon,
                                              absl::string_view target, Instant deadline) {
  const http::Request request = http::Request::Make("GET", target);
  const auto attempt = [&]() -> absl::StatusOr<http::Response> {
    if (absl::StartsWith(daemon, "unix://")) {
      return http::Client(web.env, {std::string(daemon.substr(7)), 0}, {.host = "docker"})
          .Do(request, deadline);
    }
    return web.Send(daemon, request, deadline);
  };
  KONSUL_ASSIGN_OR_RETURN(const std::string body, web.Retry("Docker", deadline, attempt));
  return record::ParseJson(body);
}

// The CA and client certificate of a daemon, as the docker command finds them.
tls::Client::Files DockerCertificates(const cloud::Web& web, const flags::Parsed& parsed) {
  const std::string directory = web.Variable(
      "DOCKER_CERT_PATH", web.Variable("DOCKER_CONFIG", web.Variable("HOME") + "/.docker"));
  const auto path_of = [&](const char* name) {
    const std::string path = absl::StrCat(directory, "/", name);
    // A directory that the user has named must have all three.
    return !web.Variable("DOCKER_CERT_PATH").empty() || web.surroundings.file(path) ? path : "";
  };
  const std::string ca_file = parsed.Get("source-ca-file", path_of("ca.pem"));
  return {.ca_file = ca_file,
          .cert_file = path_of("cert.pem"),
          .key_file = path_of("key.pem"),
          .system_roots = ca_file.empty()};
}

absl::StatusOr<Outcome> RunDocker(Api& api, client::Host& host, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(auto outside, Outside::Open(api.env(), parsed.Get("source-ca-file")));
  std::string daemon =
      parsed.Get("endpoint", outside->web.Variable("DOCKER_HOST", "unix:///var/run/docker.sock"));
  const bool uses_tls =
      !outside->web.Variable("DOCKER_TLS_VERIFY", outside->web.Variable("DOCKER_TLS")).empty();
  if (absl::string_view rest = daemon; absl::ConsumePrefix(&rest, "tcp://")) {
    KONSUL_ASSIGN_OR_RETURN(const auto server, env::Endpoint::Parse(absl::StripSuffix(rest, "/"),
                                                                    uses_tls ? 2376 : 2375));
    daemon = (uses_tls ? "https://" : "http://") + server.ToString();
  }
  if (uses_tls && daemon.starts_with("https://")) {
    KONSUL_ASSIGN_OR_RETURN(outside,
                            Outside::OpenWith(api.env(), DockerCertificates(outside->web, parsed)));
  }
  // Every machine has the same socket, so the daemon's identity names the source.
  boost::json::value info;
  if (!parsed.Has("owner")) {
    KONSUL_ASSIGN_OR_RETURN(info, CallDocker(outside->web, daemon, "/info", api.env().After(1min)));
  }
  const std::string source = JsonView(info)["ID"].Text() + JsonView(info)["Name"].Text();
  return Import(
      api, host, parsed, "docker", source, [&](Round& round) -> absl::StatusOr<Instances> {
        KONSUL_ASSIGN_OR_RETURN(
            const auto containers,
            CallDocker(outside->web, daemon, "/containers/json", round.deadline));
        if (!containers.is_array()) return absl::UnavailableError("Docker returned no list");
        Instances instances;
        for (const JsonView each : JsonView(containers).List()) {
          const std::string service = each["Labels"]["konsul.service"].Text();
          const std::string name(absl::StripPrefix(each.At("/Names/0").Text(), "/"));
          if (service.empty()) continue;
          const absl::StatusOr<env::Endpoint> address = AddressOf(each, parsed.Get("address"));
          if (!address.ok()) {
            round.Warn(absl::StrCat("skipping container ", name, ": ", address.status().message()));
            continue;
          }
          const std::string state = each["Status"].Text();
          instances.push_back({name,
                               service,
                               *address,
                               each["State"].Text() == "running" &&
                                   !absl::StrContains(state, "(unhealthy)") &&
                                   !absl::StrContains(state, "starting)"),
                               absl::StrSplit(each["Labels"]["konsul.tags"].TextView(), ',',
                                              absl::SkipWhitespace()),
                               {{"container", name}, {"image", each["Image"].Text()}}});
          for (std::string& tag : instances.back().tags) absl::StripAsciiWhitespace(&tag);
        }
        return instances;
      });
}

absl::StatusOr<Outcome> RunCloudRun(Api& api, client::Host& host, const flags::Parsed& parsed) {
  if (parsed.Get("region").empty()) return absl::InvalidArgumentError("-region is required");
  KONSUL_ASSIGN_OR_RETURN(const auto outside,
                          Outside::Open(api.env(), parsed.Get("source-ca-file")));
  cloud::OAuthApi google = cloud::OAuthApi::Google(outside->web, {});
  const std::string path = absl::StrCat("/v2/projects/", parsed.positional[0], "/locations/",
                                        parsed.Get("region"), "/services");
  const auto list = [&](Round& round) -> absl::StatusOr<Instances> {
    Instances instances;
    const auto visit = [&](JsonView page) {
      if (!page["unreachable"].IsEmpty()) return absl::UnavailableError("a region is unreachable");
      for (const JsonView each : page["services"].List()) {
        const std::string id = each["name"].Text();
        const auto url = agent::Url::Parse(each["uri"].Text());
        if (!url.ok()) continue;  // its default URL is disabled, or it was never ready
        // After a failed deployment, the last ready revision still serves.
        instances.push_back({id,
                             LabelOf(id.substr(id.rfind('/') + 1)),
                             url->endpoint,
                             !each["latestReadyRevision"].IsEmpty(),
                             {},
                             {{"resource", id}}});
      }
      return absl::OkStatus();
    };
    KONSUL_RETURN_IF_ERROR(google.List(parsed.Get("endpoint", "https://run.googleapis.com") + path,
                                       round.deadline, visit));
    return instances;
  };
  return Import(api, host, parsed, "gcp-cloud-run", path, list);
}

absl::StatusOr<Outcome> RunAzure(Api& api, client::Host& host, const flags::Parsed& parsed) {
  static constexpr char kVersion[] = "2023-05-01";
  KONSUL_ASSIGN_OR_RETURN(const auto outside,
                          Outside::Open(api.env(), parsed.Get("source-ca-file")));
  cloud::OAuthApi azure = cloud::OAuthApi::Azure(outside->web, {});
  KONSUL_ASSIGN_OR_RETURN(
      const std::string url,
      cloud::OAuthApi::AzureUrl(outside->web, {{"endpoint", parsed.Get("endpoint")}}));
  const std::string scope = absl::StrCat(
      "/subscriptions/", parsed.positional[0],
      parsed.Has("resource-group") ? "/resourceGroups/" + parsed.Get("resource-group") : "");
  const auto list = [&](Round& round) -> absl::StatusOr<Instances> {
    Instances instances;
    const auto visit = [&](JsonView page) -> absl::Status {
      if (!page["value"].Value().is_array())
        return absl::UnavailableError("Azure returned no list");
      for (const JsonView each : page["value"].List()) {
        const JsonView address = each["properties"]["ipAddress"];
        if (address["ip"].IsEmpty()) continue;
        // The list lacks the state, and its provisioningState is that of the last deployment.
        KONSUL_ASSIGN_OR_RETURN(
            const auto group, azure.GetResource(url, each["id"].Text(), kVersion, round.deadline));
        if (group.is_null()) continue;
        // Azure does not preserve the case of IDs.
        instances.push_back(
            {absl::AsciiStrToLower(each["id"].Text()),
             each["tags"].Option("konsul-service").Text(LabelOf(each["name"].Text())),
             {address["ip"].Text(), static_cast<uint16_t>(address.At("/ports/0/port").Unsigned())},
             JsonView(group).At("/properties/instanceView/state").Text() == "Running",
             {},
             {{"resource", each["id"].Text()}}});
      }
      return absl::OkStatus();
    };
    KONSUL_RETURN_IF_ERROR(azure.List(
        url + scope +
            "/providers/Microsoft.ContainerInstance/containerGroups?api-version=" + kVersion,
        round.deadline, visit));
    return instances;
  };
  return Import(api, host, parsed, "azure-containers", scope, list);
}

}  // namespace
}  // namespace sync

std::vector<Command> SyncCommands() {
  using flags::Kind;
  std::vector<Command> all = SyncAwsCommands();
  all.insert(
      all.end(),
      {{"sync docker", "",
        "Register the containers that have the label konsul.service.\n\n"
        "The labels konsul.port and konsul.network select the address; konsul.tags adds tags.",
        sync::WithSourceFlags({{"address", Kind::kString, "IP",
                                "Register published ports at this address. Default: each "
                                "container's own address."}}),
        0, 0, sync::RunDocker},
       {"sync gcp-cloud-run", "PROJECT", "Register the services of Google Cloud Run.",
        sync::WithSourceFlags({{"region", Kind::kString, "NAME", "Region. Required."}}), 1, 1,
        sync::RunCloudRun},
       {"sync azure-containers", "SUBSCRIPTION", "Register Azure Container Instances.",
        sync::WithSourceFlags({{"resource-group", Kind::kString, "NAME", "Default: all."}}), 1, 1,
        sync::RunAzure}});
  return all;
}

}  // namespace konsul::ctl
