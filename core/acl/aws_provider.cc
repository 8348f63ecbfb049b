// The aws-iam auth method. The bearer token holds requests that the caller has signed, in the
// format of `consul login`. They go only to the configured endpoints, or to those of AWS.
#include <re2/re2.h>

#include <boost/json/value.hpp>
#include <map>
#include <pugixml.hpp>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/acl/provider.h"
#include "core/base/status.h"
#include "core/http/aws_partition.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;
using record::JsonView;

// A POST with one of the `actions`, and no parameter that could make it another call.
absl::StatusOr<http::Request> SignedRequest(absl::string_view headers, std::string body,
                                            std::initializer_list<absl::string_view> actions) {
  std::map<std::string, std::string> fields;
  bool valid = true;
  for (const auto& each : http::ParseQuery(body).value_or(std::vector<http::QueryParameter>())) {
    valid = valid && fields.emplace(each.key, each.value).second &&
            (each.key == "Action" || each.key == "Version" || each.key == "RoleName" ||
             each.key == "UserName");
  }
  const absl::StatusOr<json::value> given = record::ParseJson(headers);
  if (!valid || !absl::c_linear_search(actions, fields["Action"]) || !given.ok()) {
    return LoginDenied(absl::StrCat("the bearer token has no ", *actions.begin(), " request"));
  }
  http::Request request = http::Request::Make("POST", "/", std::move(body));
  for (const auto& [name, values] : JsonView(*given).Members()) {
    const std::string lower = absl::AsciiStrToLower(name);
    if (lower == "content-length" || lower == "host" || lower == "user-agent") continue;
    const std::vector<std::string> texts = values.Texts();
    if (texts.size() != 1 || request.headers.Has(name) || lower == "transfer-encoding" ||
        lower == "x-amz-target" || absl::StartsWith(lower, "accept") || name.empty() ||
        !absl::c_all_of(name, [](char c) { return absl::ascii_isalnum(c) || c == '-'; }) ||
        absl::c_any_of(texts[0], absl::ascii_iscntrl)) {
      return LoginDenied("the bearer token has a header that is not allowed");
    }
    request.headers.Set(name, texts[0]);
  }
  return request;
}

bool IsSigned(const http::Request& request, absl::string_view header) {
  const std::vector<absl::string_view> parts =
      absl::StrSplit(request.headers.Get("Authorization").value_or(""), "SignedHeaders=");
  if (parts.size() != 2) return false;
  const std::vector<absl::string_view> names =
      absl::StrSplit(parts[1].substr(0, parts[1].find_first_of(", ")), ';');
  return absl::c_linear_search(names, absl::AsciiStrToLower(header));
}

// The result element of the response.
absl::StatusOr<pugi::xml_node> CallAws(api::Node& node, const std::string& url,
                                       const http::Request& request, pugi::xml_document& document) {
  const absl::StatusOr<http::Response> response = SendToProvider(node, url, "", request);
  if (!response.ok()) return Annotate(response.status(), "the auth method cannot use " + url);
  document.load_buffer(response->body.data(), response->body.size());
  const pugi::xml_node root = document.document_element();
  if (response->status == 200 && absl::EndsWith(root.name(), "Response")) {
    return root.child(absl::StrCat(absl::StripSuffix(root.name(), "Response"), "Result").c_str());
  }
  const std::string why = absl::StrCat(url, " returned ", response->status, " ",
                                       root.child("Error").child_value("Code"));
  return response->status / 100 == 4 ? LoginDenied(why) : absl::UnavailableError(why);
}

struct AwsProvider final : Provider {
  Claims SampleClaims() const override {
    Claims claims = {{"entity_name", "sample"}, {"entity_id", "sample"}, {"account_id", "sample"}};
    if (!details) return claims;
    claims["entity_path"] = "sample";
    json::object& values = claims["entity_tags"].emplace_object();
    for (const std::string& tag : tags) values[tag] = "sample";
    return claims;
  }

  absl::StatusOr<Claims> Verify(api::Node& node, const std::string& bearer_token) const override {
    const json::value token = record::ParseJson(bearer_token).value_or(nullptr);
    record::JsonReader reader(token);
    std::string url, headers, body;
    reader.Bytes("iam_request_url", url);
    reader.Bytes("iam_request_headers", headers);
    reader.Bytes("iam_request_body", body);
    KONSUL_ASSIGN_OR_RETURN(const auto request,
                            SignedRequest(headers, body, {"GetCallerIdentity"}));
    constexpr char kServerId[] = "X-Consul-IAM-ServerID";
    if (!server_id.empty() &&
        (request.headers.Get(kServerId) != server_id || !IsSigned(request, kServerId))) {
      return LoginDenied("the request is not signed for this ServerIDHeaderValue");
    }
    for (size_t i = 0; i < request.headers.size() && !allowed_headers.empty(); ++i) {
      const absl::string_view name = request.headers[i].name;
      const auto is_it = [&](const std::string& each) {
        return absl::EqualsIgnoreCase(each, name);
      };
      if (absl::StartsWithIgnoreCase(name, "X-Amz-") && absl::c_none_of(allowed_headers, is_it)) {
        return LoginDenied(absl::StrCat("AllowedSTSHeaderValues lacks ", name));
      }
    }
    pugi::xml_document document;
    KONSUL_ASSIGN_OR_RETURN(
        const auto caller,
        CallAws(node, sts.empty() ? StsEndpointFor(url) : sts, request, document));
    // arn:PARTITION:sts::ACCOUNT:assumed-role/NAME/SESSION, or arn:PARTITION:iam::ACCOUNT:user/NAME
    const std::vector<std::string> arn = absl::StrSplit(caller.child_value("Arn"), ':');
    const std::vector<std::string> path = absl::StrSplit(arn.back(), '/');
    const bool is_role = path[0] == "assumed-role";
    if (arn.size() != 6 || path.size() < 2 || (!is_role && path[0] != "user")) {
      return LoginDenied("the caller is neither an IAM role nor an IAM user");
    }
    const std::string name = is_role ? path[1] : path.back(), id = caller.child_value("UserId");
    Claims claims = {
        {"entity_name", name}, {"entity_id", id.substr(0, id.find(':'))}, {"account_id", arn[4]}};
    std::vector<std::string> known_as = {
        absl::StrCat("arn:", arn[1], ":iam::", arn[4], is_role ? ":role/" : ":user/", name)};
    const std::string iam_url = iam.empty() ? http::AwsPartitionOf(arn[1]).iam_url : iam;
    if (details) KONSUL_RETURN_IF_ERROR(AddDetails(node, iam_url, request, claims, known_as));
    for (const std::string& bound : principals) {
      if (absl::c_linear_search(known_as, bound) ||
          (bound.ends_with('*') &&
           known_as.back().starts_with(bound.substr(0, bound.size() - 1)))) {
        return claims;
      }
    }
    return LoginDenied(absl::StrCat(known_as.back(), " is not in BoundIAMPrincipalARNs"));
  }

  // The token's second request, for the role's or user's path and tags.
  absl::Status AddDetails(api::Node& node, const std::string& iam_url, const http::Request& outer,
                          Claims& claims, std::vector<std::string>& known_as) const {
    const auto part = [&](const char* name) {
      return std::string(
          outer.headers.Get(absl::StrCat("X-Consul-IAM-GetEntity-", name)).value_or(""));
    };
    KONSUL_ASSIGN_OR_RETURN(const auto request,
                            SignedRequest(part("Headers"), part("Body"), {"GetRole", "GetUser"}));
    pugi::xml_document document;
    KONSUL_ASSIGN_OR_RETURN(const auto result, CallAws(node, iam_url, request, document));
    const pugi::xml_node entity = result.first_child();
    const std::string id = entity.child_value(absl::StrCat(entity.name(), "Id").c_str());
    if (id.empty() || claims["entity_id"] != id.c_str()) {
      return LoginDenied("the requests in the bearer token are about different entities");
    }
    known_as.emplace_back(entity.child_value("Arn"));
    claims["entity_path"] = entity.child_value("Path");
    json::object& values = claims["entity_tags"].emplace_object();
    for (const std::string& tag : tags) values[tag] = "";
    for (const pugi::xml_node tag : entity.child("Tags")) {
      if (auto* value = values.if_contains(tag.child_value("Key")))
        *value = tag.child_value("Value");
    }
    return absl::OkStatus();
  }

  std::vector<std::string> principals, tags, allowed_headers;
  std::string server_id, sts, iam;
  bool details = false;
};

}  // namespace

std::string StsEndpointFor(const std::string& signed_url) {
  // Only regions: other names below amazonaws.com, such as S3 buckets, belong to customers.
  static const LazyRE2 kRegional = {
      R"(https://sts(-fips)?\.([a-z]{2}(-gov)?-[a-z]+-\d\.amazonaws\.com(\.cn)?|)"
      R"(eusc-[a-z]{2}-[a-z]+-\d\.amazonaws\.eu)/?)"};
  return RE2::FullMatch(signed_url, *kRegional) ? signed_url : "https://sts.amazonaws.com/";
}

absl::StatusOr<std::unique_ptr<Provider>> MakeAwsProvider(const json::value& config) {
  auto provider = std::make_unique<AwsProvider>();
  record::JsonReader reader(config);
  reader.Known({"BoundIAMPrincipalARNs", "EnableIAMEntityDetails", "IAMEntityTags",
                "ServerIDHeaderValue", "IAMEndpoint", "STSEndpoint", "AllowedSTSHeaderValues",
                "MaxRetries"});
  reader.Read("BoundIAMPrincipalARNs", provider->principals);
  reader.Read("EnableIAMEntityDetails", provider->details);
  reader.Read("IAMEntityTags", provider->tags);
  reader.Read("ServerIDHeaderValue", provider->server_id);
  reader.Read("IAMEndpoint", provider->iam);
  reader.Read("STSEndpoint", provider->sts);
  reader.Read("AllowedSTSHeaderValues", provider->allowed_headers);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (!JsonView(config).Option("MaxRetries").IsEmpty()) {
    return absl::InvalidArgumentError("MaxRetries must be 0: clients retry the login");
  }
  if (provider->principals.empty()) {
    return absl::InvalidArgumentError("BoundIAMPrincipalARNs must have at least one entry");
  }
  for (const std::string& arn : provider->principals) {
    const size_t star = arn.find('*');
    if (star != arn.npos && (!provider->details || star + 1 != arn.size())) {
      return absl::InvalidArgumentError(
          "a * in BoundIAMPrincipalARNs must end the ARN, and needs EnableIAMEntityDetails");
    }
  }
  if (!provider->tags.empty() && !provider->details) {
    return absl::InvalidArgumentError("IAMEntityTags needs EnableIAMEntityDetails");
  }
  if (!provider->allowed_headers.empty()) {
    for (const char* always : {"X-Amz-Date", "X-Amz-Security-Token", "X-Amz-Content-Sha256"}) {
      provider->allowed_headers.emplace_back(always);
    }
  }
  return provider;
}

}  // namespace konsul::acl
