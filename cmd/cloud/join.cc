#include "cmd/cloud/join.h"

#include <re2/re2.h>

#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/cloud/aws.h"
#include "cmd/cloud/oauth.h"
#include "core/base/status.h"
#include "core/http/uri.h"

namespace konsul::cloud {
namespace {

using record::JsonView;
using Addresses = std::vector<std::string>;

std::string Or(const std::string& value, const std::string& fallback) {
  return value.empty() ? fallback : value;
}

absl::Status FindInGoogle(const Web& web, record::Texts options, Instant deadline,
                          Addresses& found) {
  std::string project = options["project_name"];
  if (project.empty()) {
    KONSUL_ASSIGN_OR_RETURN(project, OAuthApi::GoogleMetadata(web, "project/project-id", deadline));
  }
  const RE2 zones(absl::StrCat("zones/(?:", Or(options["zone_pattern"], ".*"), ")"), RE2::Quiet);
  if (!zones.ok()) return absl::InvalidArgumentError("zone_pattern: " + zones.error());
  const std::string tag = options["tag_value"], label = options["label_key"];
  const auto visit = [&](JsonView page) {
    for (const auto& [zone, list] : page["items"].Members()) {
      if (!RE2::FullMatch(zone, zones)) continue;
      for (const JsonView machine : list["instances"].List()) {
        if (machine["status"].Text() == "RUNNING" &&
            (tag.empty() || absl::c_linear_search(machine["tags"]["items"].Texts(), tag)) &&
            (label.empty() || machine["labels"][label].Value() == options["label_value"].c_str())) {
          found.push_back(machine.At("/networkInterfaces/0/networkIP").Text());
        }
      }
    }
    return absl::OkStatus();
  };
  // A machine's other fields can take 512 KB. The API can filter by label, but not by network tag.
  std::string query =
      "?returnPartialSuccess=true&fields=" +
      http::EncodeQueryComponent(
          "items/*/instances(status,tags/items,labels,networkInterfaces/networkIP),nextPageToken");
  if (!label.empty()) {
    query += "&filter=" + http::EncodeQueryComponent(
                              absl::StrCat("labels.", label, " eq ", options["label_value"]));
  }
  return OAuthApi::Google(web, options)
      .List(absl::StrCat(Or(options["endpoint"], "https://compute.googleapis.com"),
                         "/compute/v1/projects/", project, "/aggregated/instances", query),
            deadline, visit);
}

void AddAddressesOf(JsonView card, Addresses& found) {
  for (const JsonView each : card["properties"]["ipConfigurations"].List()) {
    found.push_back(each["properties"]["privateIPAddress"].Text());
  }
}

// `group` is the ID of a resource group.
absl::Status FindInScaleSet(OAuthApi& azure, const std::string& url, const std::string& group,
                            const std::string& name, Instant deadline, Addresses& found) {
  const std::string set = group + "/providers/Microsoft.Compute/virtualMachineScaleSets/" + name;
  const absl::Status uniform = azure.List(url + set + "/networkInterfaces?api-version=2018-10-01",
                                          deadline, [&](JsonView page) {
                                            for (const JsonView card : page["value"].List())
                                              AddAddressesOf(card, found);
                                            return absl::OkStatus();
                                          });
  const bool may_be_flexible = found.empty() && (uniform.ok() || absl::IsNotFound(uniform));
  if (!may_be_flexible) return uniform;
  // In Flexible mode, the members are ordinary machines with their own interfaces.
  const auto visit = [&](JsonView page) -> absl::Status {
    for (const JsonView machine : page["value"].List()) {
      for (const JsonView link :
           machine.At("/properties/networkProfile/networkInterfaces").List()) {
        KONSUL_ASSIGN_OR_RETURN(const auto card,
                                azure.GetResource(url, link["id"].Text(), "2023-09-01", deadline));
        AddAddressesOf(JsonView(card), found);
      }
    }
    return absl::OkStatus();
  };
  const absl::Status flexible = azure.List(
      url + group + "/providers/Microsoft.Compute/virtualMachines?api-version=2024-07-01&$filter=" +
          http::EncodeQueryComponent("'virtualMachineScaleSet/id' eq '" + set + "'"),
      deadline, visit);
  if (!flexible.ok()) return Annotate(flexible, "cannot list the machines of a Flexible scale set");
  return found.empty() ? uniform : absl::OkStatus();
}

absl::Status FindInAzure(const Web& web, record::Texts options, Instant deadline,
                         Addresses& found) {
  const std::string subscription =
      Or(options["subscription_id"], web.Variable("ARM_SUBSCRIPTION_ID"));
  if (subscription.empty()) {
    return absl::InvalidArgumentError(
        "provider=azure needs subscription_id or ARM_SUBSCRIPTION_ID");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string url, OAuthApi::AzureUrl(web, options));
  OAuthApi azure = OAuthApi::Azure(web, options);
  const std::string scope = "/subscriptions/" + subscription, tag = options["tag_name"];
  if (tag.empty()) {
    return FindInScaleSet(azure, url, scope + "/resourceGroups/" + options["resource_group"],
                          options["vm_scale_set"], deadline, found);
  }
  const auto visit = [&](JsonView page) {
    for (const JsonView card : page["value"].List()) {
      // Azure ignores the case of a tag's name, but not of its value.
      bool selected = false;
      for (const auto& [name, value] : card["tags"].Members())
        selected |= absl::EqualsIgnoreCase(name, tag) && value.Text() == options["tag_value"];
      if (selected) AddAddressesOf(card, found);
    }
    return absl::OkStatus();
  };
  return azure.List(
      url + scope + "/providers/Microsoft.Network/networkInterfaces?api-version=2023-09-01",
      deadline, visit);
}

// Pods that are not ready count too: a server becomes ready only after it has joined.
absl::Status FindInKubernetes(Web web, record::Texts options, Instant deadline, Addresses& found) {
  const std::string account = "/var/run/secrets/kubernetes.io/serviceaccount/";
  const std::string host = web.Variable("KUBERNETES_SERVICE_HOST");
  const std::string token_file = Or(options["token_file"], account + "token");
  const std::optional<std::string> token = web.surroundings.file(token_file);
  if (host.empty() && options["endpoint"].empty()) {
    return absl::FailedPreconditionError("outside a pod, provider=k8s needs endpoint");
  }
  if (!token) return absl::FailedPreconditionError("cannot read " + token_file);
  web.ca_pem = web.surroundings.file(Or(options["ca_file"], account + "ca.crt")).value_or("");
  if (web.ca_pem.empty() && !options["ca_file"].empty()) {
    return absl::FailedPreconditionError("cannot read " + options["ca_file"]);
  }
  const std::string server =
      Or(options["endpoint"],
         absl::StrCat("https://", host.find(':') == host.npos ? host : "[" + host + "]", ":",
                      web.Variable("KUBERNETES_SERVICE_PORT", "443")));
  http::Request request;
  request.headers.Set("Authorization", absl::StrCat("Bearer ", absl::StripAsciiWhitespace(*token)));
  const std::string target = http::BuildTarget(
      "/api/v1/namespaces/" + Or(options["namespace"], "default") + "/pods",
      {{"labelSelector", options["label_selector"]}, {"fieldSelector", options["field_selector"]}});
  KONSUL_ASSIGN_OR_RETURN(const auto pods, web.Json(server + target, request, deadline));
  for (const JsonView pod : JsonView(pods)["items"].List()) {
    if (pod["status"]["phase"].Text() != "Running") continue;
    found.push_back(pod["status"][options["host_network"] == "true" ? "hostIP" : "podIP"].Text());
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Addresses> FindServers(const Web& web, const Query& query, Instant deadline) {
  if (query.provider == "aws") return Aws(web.env, web.tls, web.surroundings).Find(query, deadline);
  Addresses found;
  KONSUL_RETURN_IF_ERROR(query.provider == "gce" ? FindInGoogle(web, query.options, deadline, found)
                         : query.provider == "azure"
                             ? FindInAzure(web, query.options, deadline, found)
                             : FindInKubernetes(web, query.options, deadline, found));
  std::erase(found, "");
  return found;
}

}  // namespace konsul::cloud
