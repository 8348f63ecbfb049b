#include "cmd/konsulctl/acl/aws_login.h"

#include <re2/re2.h>

#include <boost/json.hpp>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/outside.h"
#include "core/base/status.h"
#include "core/http/aws_partition.h"
#include "core/http/uri.h"

namespace konsul::ctl {
namespace {

http::Request FormRequest(std::string body) {
  http::Request request = http::Request::Make("POST", "/", std::move(body));
  request.headers.Set("Content-Type", "application/x-www-form-urlencoded; charset=utf-8");
  return request;
}

std::string HeadersOf(const http::Request& request) {
  boost::json::object headers;
  for (size_t i = 0; i < request.headers.size(); ++i) {
    headers[std::string(request.headers[i].name)].emplace_array().emplace_back(
        std::string(request.headers[i].value));
  }
  return serialize(headers);
}

}  // namespace

std::vector<flags::Flag> WithAwsLoginFlags(std::vector<flags::Flag> own) {
  using flags::Kind;
  own.insert(
      own.end(),
      {{"aws-auto-bearer-token", Kind::kBool, "", "Log in with this machine's AWS identity."},
       {"aws-include-entity", Kind::kBool, "", "For a method with EnableIAMEntityDetails."},
       {"aws-server-id-header-value", Kind::kString, "TEXT", "The method's ServerIDHeaderValue."},
       {"aws-sts-endpoint", Kind::kString, "URL",
        "The method's STSEndpoint. Default: that of -aws-region, or the global one."},
       {"aws-iam-endpoint", Kind::kString, "URL",
        "The method's IAMEndpoint. Default: that of the region's partition."},
       {"aws-region", Kind::kString, "NAME",
        "Region of the STS endpoint. Default: us-east-1, or AWS_REGION if that is in another "
        "partition."}});
  return own;
}

absl::StatusOr<std::string> AwsBearerToken(const env::Env& env, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const auto outside, Outside::Open(env, "", "AWS_CA_BUNDLE"));
  cloud::Aws aws = outside->Aws();
  const Instant deadline = env.After(1min);
  const std::string own_region =
      parsed.Get("aws-region",
                 outside->web.Variable("AWS_REGION", outside->web.Variable("AWS_DEFAULT_REGION")));
  const http::AwsPartition& partition = http::AwsPartitionOf(own_region);
  // Only this partition has a global endpoint, which takes signatures for the region of IAM.
  const bool is_global = !parsed.Has("aws-region") && &partition == &http::kAwsCommercial;
  const std::string region = is_global ? partition.iam_region : own_region;
  const std::string sts =
      parsed.Get("aws-sts-endpoint",
                 is_global ? "https://sts.amazonaws.com/" : cloud::Aws::UrlOf("sts", region) + "/");
  http::Request request = FormRequest("Action=GetCallerIdentity&Version=2011-06-15");
  if (parsed.GetBool("aws-include-entity")) {
    KONSUL_ASSIGN_OR_RETURN(const std::string caller,
                            aws.Call("sts", region, sts, request, deadline));
    std::string role, user;
    if (!RE2::PartialMatch(caller,
                           ":(?:assumed-role/([^/<]+)/[^<]*|user/(?:[^<]*/)?([^/<]+))</Arn>", &role,
                           &user)) {
      return absl::FailedPreconditionError("the caller is neither an IAM role nor an IAM user");
    }
    KONSUL_ASSIGN_OR_RETURN(
        const auto entity,
        aws.Prepare("iam", partition.iam_region, parsed.Get("aws-iam-endpoint", partition.iam_url),
                    FormRequest(absl::StrCat(
                        role.empty() ? "Action=GetUser&UserName=" : "Action=GetRole&RoleName=",
                        http::EncodeQueryComponent(role + user), "&Version=2010-05-08")),
                    deadline));
    request.headers.Set("X-Consul-IAM-GetEntity-Method", "POST");
    request.headers.Set("X-Consul-IAM-GetEntity-URL", entity.url);
    request.headers.Set("X-Consul-IAM-GetEntity-Headers", HeadersOf(entity.request));
    request.headers.Set("X-Consul-IAM-GetEntity-Body", entity.request.body);
  }
  if (parsed.Has("aws-server-id-header-value")) {
    request.headers.Set("X-Consul-IAM-ServerID", parsed.Get("aws-server-id-header-value"));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto call, aws.Prepare("sts", region, sts, request, deadline));
  return serialize(
      boost::json::object{{"iam_http_request_method", "POST"},
                          {"iam_request_url", absl::Base64Escape(call.url)},
                          {"iam_request_headers", absl::Base64Escape(HeadersOf(call.request))},
                          {"iam_request_body", absl::Base64Escape(call.request.body)}});
}

}  // namespace konsul::ctl
