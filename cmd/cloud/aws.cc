#include "cmd/cloud/aws.h"

#include <algorithm>
#include <boost/json.hpp>
#include <boost/property_tree/ptree.hpp>
#include <boost/property_tree/xml_parser.hpp>
#include <map>
#include <sstream>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/http/aws_partition.h"
#include "core/http/uri.h"
#include "net/http/client.h"

namespace konsul::cloud {
namespace {

namespace tree = boost::property_tree;

constexpr absl::string_view kMetadata = "http://169.254.169.254";
constexpr absl::string_view kContainers = "http://169.254.170.2";
// Machines without a role have nobody at the metadata's address: that is to be known soon.
constexpr Duration kMetadataTimeout = 2s;

std::string Member(const boost::json::value& object, absl::string_view name) {
  const boost::json::value* found =
      object.is_object() ? object.get_object().if_contains({name.data(), name.size()}) : nullptr;
  return found != nullptr && found->is_string() ? std::string(found->get_string()) : "";
}

absl::StatusOr<tree::ptree> ParseXml(const std::string& xml) {
  tree::ptree document;
  try {
    std::istringstream text(xml);
    tree::read_xml(text, document);
  } catch (const tree::xml_parser_error& error) {
    return absl::UnavailableError(absl::StrCat("the answer is no XML: ", error.what()));
  }
  return document;
}

// The settings of one profile. The config file writes "[profile NAME]".
std::map<std::string, std::string> ReadProfile(absl::string_view file, absl::string_view profile) {
  std::map<std::string, std::string> settings;
  bool is_ours = false;
  for (absl::string_view line : absl::StrSplit(file, '\n')) {
    line = absl::StripAsciiWhitespace(line);
    if (absl::ConsumePrefix(&line, "[")) {
      is_ours = absl::StripAsciiWhitespace(
                    absl::StripPrefix(line.substr(0, line.find(']')), "profile ")) == profile;
    } else if (is_ours) {
      const std::pair<absl::string_view, absl::string_view> parts =
          absl::StrSplit(line, absl::MaxSplits('=', 1));
      settings[std::string(absl::StripAsciiWhitespace(parts.first))] =
          std::string(absl::StripAsciiWhitespace(parts.second));
    }
  }
  return settings;
}

// The parameters that every way of assuming a role has.
std::string RoleParameters(const std::string& arn, const std::string& session) {
  return absl::StrCat("&RoleArn=", http::EncodeQueryComponent(arn), "&RoleSessionName=",
                      http::EncodeQueryComponent(session.empty() ? "konsul" : session));
}

absl::Status Refused(absl::string_view what, const http::Response& response) {
  constexpr size_t kShown = 300;
  return absl::UnavailableError(
      absl::StrCat(what, " answered ", response.status, ": ", response.body.substr(0, kShown)));
}

}  // namespace

std::string Aws::UrlOf(absl::string_view service, absl::string_view region) {
  return absl::StrCat("https://", service, ".", region, ".", http::AwsPartitionOf(region).domain);
}

std::string Aws::Variable(const std::string& name) const {
  return surroundings_.variable(name).value_or("");
}

absl::StatusOr<http::Response> Aws::Ask(absl::string_view url, http::Request request,
                                        Instant deadline, const http::Client::Upload* upload,
                                        const Sink& sink) {
  return Web{env_, tls_, surroundings_}.Send(url, request, deadline, upload, sink);
}

absl::StatusOr<http::Response> Aws::AskLocal(absl::string_view url, const http::Request& request,
                                             Instant deadline) {
  return Web{env_, tls_, surroundings_}.Direct().Send(url, request, deadline);
}

absl::StatusOr<Aws::Signed> Aws::Prepare(const std::string& service, std::string region,
                                         std::string url, http::Request request, Instant deadline) {
  if (region.empty()) {
    KONSUL_ASSIGN_OR_RETURN(region, FindRegion(deadline));
  }
  // Temporary credentials are valid for at least five more minutes when they are handed out.
  if (env_.clock.Now() >= cached_until_) {
    KONSUL_ASSIGN_OR_RETURN(cached_, FindCredentials(region, "use " + service, deadline));
    cached_until_ = env_.After(1min);
  }
  if (url.empty()) url = Variable("AWS_ENDPOINT_URL_" + absl::AsciiStrToUpper(service));
  if (url.empty()) url = Variable("AWS_ENDPOINT_URL");
  if (url.empty()) url = UrlOf(service, region);
  KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(url));
  Sign(cached_, {.region = region, .service = service, .host = place.host}, env_.clock.WallNow(),
       request);
  return Signed{std::move(url), std::move(request)};
}

absl::StatusOr<std::string> Aws::Call(const std::string& service, const std::string& region,
                                      const std::string& url, const http::Request& request,
                                      Instant deadline) {
  const Web web = {env_, tls_, surroundings_};
  auto body = web.Retry("AWS " + service, deadline, [&]() -> absl::StatusOr<http::Response> {
    KONSUL_ASSIGN_OR_RETURN(const Signed call, Prepare(service, region, url, request, deadline));
    return web.Send(call.url, call.request, deadline);
  });
  if (!body.ok()) cached_until_ = Instant::Past();
  return body;
}

absl::StatusOr<std::string> Aws::Metadata(const std::string& path, Instant deadline) {
  if (absl::EqualsIgnoreCase(Variable("AWS_EC2_METADATA_DISABLED"), "true")) {
    return absl::UnavailableError("AWS_EC2_METADATA_DISABLED is set");
  }
  std::string at = Variable("AWS_EC2_METADATA_SERVICE_ENDPOINT");
  if (at.empty()) at = std::string(kMetadata);
  const auto ask = [&](absl::string_view method, absl::string_view target, absl::string_view header,
                       absl::string_view value) -> absl::StatusOr<std::string> {
    http::Request request = http::Request::Make(method, target);
    if (!value.empty()) request.headers.Set(header, value);
    KONSUL_ASSIGN_OR_RETURN(
        http::Response response,
        AskLocal(at, request, std::min(deadline, env_.After(kMetadataTimeout))));
    if (response.status != 200) return Refused(absl::StrCat(at, target), response);
    return std::move(response.body);
  };
  // Without a token, Amazon's SDK goes on with IMDSv1.
  const std::string token =
      ask("PUT", "/latest/api/token", "X-aws-ec2-metadata-token-ttl-seconds", "60").value_or("");
  return ask("GET", absl::StrCat("/latest/meta-data/", path), "X-aws-ec2-metadata-token", token);
}

absl::StatusOr<std::string> Aws::AskForRole(Instant deadline) {
  const std::string path = Variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
  std::string url = Variable("AWS_CONTAINER_CREDENTIALS_FULL_URI");
  if (!path.empty()) url = absl::StrCat(kContainers, path);
  if (url.empty()) {
    const std::string roles = "iam/security-credentials/";
    KONSUL_ASSIGN_OR_RETURN(const std::string names, Metadata(roles, deadline));
    return Metadata(roles + names.substr(0, names.find('\n')), deadline);
  }
  KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(url));
  http::Request request = http::Request::Make("GET", place.target);
  std::string token = Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
  if (const std::string file = Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); !file.empty()) {
    token = surroundings_.file(file).value_or("");
  }
  if (!token.empty()) request.headers.Set("Authorization", absl::StripAsciiWhitespace(token));
  KONSUL_ASSIGN_OR_RETURN(http::Response response, AskLocal(url, request, deadline));
  if (response.status != 200) return Refused(url, response);
  return std::move(response.body);
}

absl::StatusOr<Credentials> Aws::AssumeRole(const std::string& action,
                                            const std::string& parameters,
                                            const Credentials* credentials,
                                            const std::string& region, Instant deadline) {
  std::string url = Variable("AWS_ENDPOINT_URL_STS");
  if (url.empty()) url = Variable("AWS_ENDPOINT_URL");
  if (url.empty()) url = UrlOf("sts", region);
  KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(url));
  http::Request request = http::Request::Make(
      "POST", "/", absl::StrCat("Action=", action, "&Version=2011-06-15", parameters));
  request.headers.Set("Content-Type", "application/x-www-form-urlencoded");
  if (credentials != nullptr) {
    Sign(*credentials, {.region = region, .service = "sts", .host = place.host},
         env_.clock.WallNow(), request);
  }
  KONSUL_ASSIGN_OR_RETURN(const http::Response response, Ask(url, std::move(request), deadline));
  if (response.status != 200) return Refused(absl::StrCat(action, " at ", url), response);
  KONSUL_ASSIGN_OR_RETURN(const tree::ptree document, ParseXml(response.body));
  const auto field = [&](absl::string_view name) {
    return document.get<std::string>(
        absl::StrCat(action, "Response.", action, "Result.Credentials.", name), "");
  };
  if (field("SecretAccessKey").empty()) return absl::UnavailableError(action + " returned no key");
  return Credentials{field("AccessKeyId"), field("SecretAccessKey"), field("SessionToken")};
}

absl::StatusOr<Credentials> Aws::AssumeWithWebIdentity(const std::string& role,
                                                       const std::string& token_file,
                                                       const std::string& region,
                                                       Instant deadline) {
  const std::optional<std::string> token = surroundings_.file(token_file);
  if (!token) return absl::UnavailableError("cannot read the web identity token " + token_file);
  return AssumeRole(
      "AssumeRoleWithWebIdentity",
      role + "&WebIdentityToken=" + http::EncodeQueryComponent(absl::StripAsciiWhitespace(*token)),
      nullptr, region, deadline);
}

absl::StatusOr<Credentials> Aws::FindCredentials(const std::string& region,
                                                 absl::string_view permission, Instant deadline) {
  Credentials found{Variable("AWS_ACCESS_KEY_ID"), Variable("AWS_SECRET_ACCESS_KEY"),
                    Variable("AWS_SESSION_TOKEN")};
  if (!found.access_key_id.empty() && !found.secret_access_key.empty()) return found;
  if (const std::string file = Variable("AWS_WEB_IDENTITY_TOKEN_FILE"); !file.empty()) {
    return AssumeWithWebIdentity(
        RoleParameters(Variable("AWS_ROLE_ARN"), Variable("AWS_ROLE_SESSION_NAME")), file, region,
        deadline);
  }
  // A profile has the settings of both files, and the later one wins.
  std::string files;
  for (const auto& [variable, name] : {std::pair("AWS_CONFIG_FILE", "config"),
                                       std::pair("AWS_SHARED_CREDENTIALS_FILE", "credentials")}) {
    std::string path = Variable(variable);
    if (path.empty()) path = absl::StrCat(Variable("HOME"), "/.aws/", name);
    absl::StrAppend(&files, surroundings_.file(path).value_or(""), "\n");
  }
  const std::string profile = Variable("AWS_PROFILE");
  return UseProfile(files, profile.empty() ? "default" : profile, 0, region, permission, deadline);
}

absl::StatusOr<Credentials> Aws::UseProfile(const std::string& files, const std::string& profile,
                                            int depth, const std::string& region,
                                            absl::string_view permission, Instant deadline) {
  constexpr int kDepthMax = 8;
  const auto unusable = [&](absl::string_view why) {
    return absl::UnimplementedError(absl::StrCat("the AWS profile \"", profile, "\" ", why));
  };
  std::map<std::string, std::string> settings = ReadProfile(files, profile);
  if (settings.empty() && profile != "default") return unusable("does not exist");
  if (depth > kDepthMax) return unusable("needs a source_profile that leads to keys in 8 steps");
  const std::optional<Credentials> keys = ReadCredentials(files, profile);
  const bool has_role = !settings["role_arn"].empty();
  // As in the SDKs, the keys of a source profile count even if it has a role too.
  if (keys && (!has_role || depth > 0)) return *keys;
  for (const char* key : {"credential_process", "sso_account_id", "mfa_serial"}) {
    if (settings[key].empty()) continue;
    return unusable(absl::StrCat("has ", key, ", which is not supported; pass its keys in the ",
                                 "environment with `aws configure export-credentials`"));
  }
  if (!has_role) return depth == 0 ? UseMachineRole(permission, deadline) : unusable("has no keys");
  std::string role = RoleParameters(settings["role_arn"], settings["role_session_name"]);
  if (const std::string& file = settings["web_identity_token_file"]; !file.empty()) {
    return AssumeWithWebIdentity(role, file, region, deadline);
  }
  if (const std::string& id = settings["external_id"]; !id.empty()) {
    role += "&ExternalId=" + http::EncodeQueryComponent(id);
  }
  const std::string source = settings["source_profile"];
  KONSUL_ASSIGN_OR_RETURN(const Credentials caller,
                          settings["credential_source"].empty()
                              ? UseProfile(files, source.empty() ? profile : source, depth + 1,
                                           region, permission, deadline)
                              : UseMachineRole("sts:AssumeRole", deadline));
  return AssumeRole("AssumeRole", role, &caller, region, deadline);
}

absl::StatusOr<Credentials> Aws::UseMachineRole(absl::string_view permission, Instant deadline) {
  const absl::StatusOr<std::string> of_role = AskForRole(deadline);
  if (absl::IsCancelled(of_role.status())) return of_role.status();
  boost::system::error_code error;
  const boost::json::value answer = boost::json::parse(of_role.value_or(""), error);
  const Credentials found = {Member(answer, "AccessKeyId"), Member(answer, "SecretAccessKey"),
                             Member(answer, "Token")};
  if (!found.secret_access_key.empty()) return found;
  return absl::UnavailableError(absl::StrCat(
      "there are no credentials for Amazon's cloud: give this machine a role that may ", permission,
      ", or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY (", of_role.status().message(), ")"));
}

absl::StatusOr<std::string> Aws::FindRegion(Instant deadline, const std::string& fallback) {
  for (const char* name : {"AWS_REGION", "AWS_DEFAULT_REGION"}) {
    if (std::string region = Variable(name); !region.empty()) return region;
  }
  if (!fallback.empty()) return fallback;
  if (const auto task = agent::Url::Parse(Variable("ECS_CONTAINER_METADATA_URI_V4") + "/task");
      task.ok()) {
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response response,
        AskLocal(task->ToString(), http::Request::Make("GET", task->target), deadline));
    boost::system::error_code error;
    // arn:aws:ecs:REGION:ACCOUNT:task/ID
    const std::vector<std::string> arn =
        absl::StrSplit(Member(boost::json::parse(response.body, error), "TaskARN"), ':');
    if (arn.size() > 3) return arn[3];
  }
  const absl::StatusOr<std::string> region = Metadata("placement/region", deadline);
  if (region.ok() || absl::IsCancelled(region.status())) return region;
  return absl::UnavailableError(absl::StrCat(
      "the region is not known: name it, or set AWS_REGION (", region.status().message(), ")"));
}

absl::StatusOr<std::vector<std::string>> Aws::Find(const Query& query, Instant deadline) {
  std::string region = query.region;
  if (region.empty()) {
    KONSUL_ASSIGN_OR_RETURN(region, FindRegion(deadline));
  }
  Credentials credentials = query.credentials;
  if (credentials.secret_access_key.empty()) {
    constexpr absl::string_view kPermission = "ec2:DescribeInstances";
    absl::StatusOr<Credentials> found = FindCredentials(region, kPermission, deadline);
    // An agent must not stop joining because of a profile that is meant for other programs.
    if (absl::IsUnimplemented(found.status())) {
      env_.logger.Warn("discovery", "using the role of the machine or container",
                       {{"reason", found.status().message()}});
      found = UseMachineRole(kPermission, deadline);
    }
    KONSUL_ASSIGN_OR_RETURN(credentials, std::move(found));
  }
  std::string url = query.endpoint;
  for (const char* name : {"AWS_ENDPOINT_URL_EC2", "AWS_ENDPOINT_URL"}) {
    if (url.empty()) url = Variable(name);
  }
  if (url.empty()) url = UrlOf("ec2", region);
  KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(url));
  http::Request request = http::Request::Make(
      "POST", "/",
      absl::StrCat("Action=DescribeInstances&Version=2016-11-15", "&Filter.1.Name=",
                   http::EncodeQueryComponent(absl::StrCat("tag:", query.tag_key)),
                   "&Filter.1.Value.1=", http::EncodeQueryComponent(query.tag_value),
                   "&Filter.2.Name=instance-state-name&Filter.2.Value.1=running"));
  request.headers.Set("Content-Type", "application/x-www-form-urlencoded; charset=utf-8");
  Sign(credentials, {.region = region, .service = "ec2", .host = place.host}, env_.clock.WallNow(),
       request);
  KONSUL_ASSIGN_OR_RETURN(const http::Response response, Ask(url, std::move(request), deadline));
  if (response.status != 200) return Refused(url, response);
  return ReadAddresses(response.body, query.addr_type);
}

std::optional<Credentials> ReadCredentials(absl::string_view file, absl::string_view profile) {
  auto settings = ReadProfile(file, profile);
  const Credentials found{settings["aws_access_key_id"], settings["aws_secret_access_key"],
                          settings["aws_session_token"]};
  if (found.access_key_id.empty() || found.secret_access_key.empty()) return std::nullopt;
  return found;
}

absl::StatusOr<std::vector<std::string>> ReadAddresses(const std::string& xml,
                                                       absl::string_view addr_type) {
  KONSUL_ASSIGN_OR_RETURN(const tree::ptree answer, ParseXml(xml));
  const std::string name = addr_type == "private_v4"  ? "privateIpAddress"
                           : addr_type == "public_v4" ? "ipAddress"
                                                      : "ipv6Address";
  const tree::ptree none;
  std::vector<std::string> addresses;
  const tree::ptree& reservations =
      answer.get_child("DescribeInstancesResponse.reservationSet", none);
  for (const auto& [of, reservation] : reservations) {
    for (const auto& [item, instance] : reservation.get_child("instancesSet", none)) {
      const std::string address = instance.get<std::string>(name, "");
      if (!address.empty()) addresses.push_back(address);
      if (name != "ipv6Address") continue;
      for (const auto& interface : instance.get_child("networkInterfaceSet", none)) {
        for (const auto& each : interface.second.get_child("ipv6AddressesSet", none)) {
          const std::string more = each.second.get<std::string>(name, "");
          if (!more.empty() && more != address) addresses.push_back(more);
        }
      }
    }
  }
  return addresses;
}

}  // namespace konsul::cloud
