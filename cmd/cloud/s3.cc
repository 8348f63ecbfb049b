#include "cmd/cloud/s3.h"

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/http/uri.h"

namespace konsul::cloud {
namespace {

constexpr Duration kRetryPause = 200ms;
constexpr Duration kRetryPauseMax = 2s;
constexpr Duration kTimeout = 60s;
constexpr Duration kTransferTimeout = 3600s;
constexpr uint64_t kObjectBytesMax = uint64_t{5} << 30;
constexpr char kSha256OfNothing[] =
    "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

// The text of the first element `name`; empty if there is none.
std::string Element(absl::string_view xml, absl::string_view name) {
  const std::pair<absl::string_view, absl::string_view> parts =
      absl::StrSplit(xml, absl::MaxSplits(absl::StrCat("<", name, ">"), 1));
  return absl::StrReplaceAll(parts.second.substr(0, parts.second.find('<')), {{"&amp;", "&"},
                                                                              {"&lt;", "<"},
                                                                              {"&gt;", ">"},
                                                                              {"&quot;", "\""},
                                                                              {"&#34;", "\""},
                                                                              {"&apos;", "'"},
                                                                              {"&#39;", "'"}});
}

// The signature requires every byte to be escaped but the unreserved ones and slashes.
http::Request ForObject(absl::string_view method, absl::string_view key) {
  return http::Request::Make(
      method, "/" + absl::StrReplaceAll(http::EncodeQueryComponent(key), {{"%2F", "/"}}));
}

absl::Status NotS3() {
  return absl::UnavailableError("the response is not one of S3; check the endpoint");
}

}  // namespace

absl::StatusOr<http::Response> Bucket::Call(absl::string_view permission, http::Request request,
                                            const OpenUpload& upload, const Aws::Sink& sink) {
  const env::Env& env = aws_.env_;
  std::string url = options_.endpoint;
  for (const char* name : {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"}) {
    if (url.empty()) url = aws_.Variable(name);
  }
  if (options_.region.empty()) {
    KONSUL_ASSIGN_OR_RETURN(options_.region,
                            aws_.FindRegion(env.After(kTimeout), url.empty() ? "" : "us-east-1"));
  }
  // Amazon's wildcard certificate does not cover bucket names with dots.
  const bool by_path = !url.empty() || absl::StrContains(options_.name, '.');
  if (url.empty()) url = Aws::UrlOf(by_path ? "s3" : options_.name + ".s3", options_.region);
  KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(url));
  if (by_path) {
    request.target =
        absl::StrCat(absl::StripSuffix(place.target, "/"), "/", options_.name, request.target);
  }
  KONSUL_ASSIGN_OR_RETURN(const Credentials credentials,
                          aws_.FindCredentials(options_.region, permission, env.After(kTimeout)));
  if (upload == nullptr) request.headers.Set(kContentSha256, kSha256OfNothing);
  Sign(credentials, {.region = options_.region, .service = "s3", .host = place.host},
       env.clock.WallNow(), request);
  const std::string what = absl::StrCat(permission, " at ", place.ToString());
  absl::StatusOr<http::Response> response;
  // S3 returns these statuses in normal operation, and expects its clients to retry.
  for (Duration pause = kRetryPause;; pause *= 2) {
    KONSUL_ASSIGN_OR_RETURN(const auto body, upload ? upload() : http::Client::Upload());
    response = aws_.Ask(url, request, env.After(upload || sink ? kTransferTimeout : kTimeout),
                        upload ? &body : nullptr, sink);
    const bool transient = response.ok() && (response->status == 500 || response->status == 503);
    if (!transient || pause > kRetryPauseMax) break;
    KONSUL_RETURN_IF_ERROR(env.Sleep(pause));
  }
  if (!response.ok()) return Annotate(response.status(), what);
  if (response->status / 100 == 2) return response;
  const auto region = response->headers.Get("x-amz-bucket-region").value_or(options_.region);
  return absl::UnavailableError(absl::StrCat(
      what, " failed with ", response->status, " ", Element(response->body, "Code"), ": ",
      Element(response->body, "Message"),
      region != options_.region ? absl::StrCat(" (the bucket is in region ", region, ")")
      : response->status == 403 ? " (check the credentials, the clock, and this permission)"
                                : ""));
}

absl::StatusOr<std::vector<Bucket::Object>> Bucket::List(const std::string& prefix) {
  std::vector<Object> objects;
  std::string token;
  do {
    const std::string target = absl::StrCat(
        "/?", token.empty() ? "" : "continuation-token=" + http::EncodeQueryComponent(token) + "&",
        "delimiter=%2F&list-type=2&prefix=", http::EncodeQueryComponent(prefix));
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            Call("s3:ListBucket", http::Request::Make("GET", target)));
    const std::string next = Element(response.body, "NextContinuationToken");
    if (!absl::StrContains(response.body, "</ListBucketResult>") ||
        (!next.empty() && next == token)) {
      return NotS3();
    }
    for (const absl::string_view part : absl::StrSplit(response.body, "</Contents>")) {
      Object object{.key = Element(part, "Key")};
      if (absl::SimpleAtoi(Element(part, "Size"), &object.size)) objects.push_back(object);
    }
    token = next;
  } while (!token.empty());
  return objects;
}

absl::Status Bucket::Put(const std::string& key, const OpenUpload& upload,
                         const std::string& sha256_hex) {
  KONSUL_ASSIGN_OR_RETURN(const http::Client::Upload first, upload());
  if (first.size > kObjectBytesMax) {
    return absl::OutOfRangeError("an upload to S3 is limited to 5 GiB; use a directory");
  }
  http::Request request = ForObject("PUT", key);
  request.headers.Set(kContentSha256, sha256_hex);
  // Buckets with Object Lock require this one as well.
  request.headers.Set("X-Amz-Checksum-Sha256",
                      absl::Base64Escape(absl::HexStringToBytes(sha256_hex)));
  KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                          Call("s3:PutObject", std::move(request), upload));
  return response.headers.Has("ETag") ? absl::OkStatus() : NotS3();
}

absl::Status Bucket::Get(const std::string& key, const Aws::Sink& sink) {
  return Call("s3:GetObject", ForObject("GET", key), nullptr, sink).status();
}

absl::Status Bucket::Delete(const std::string& key) {
  return Call("s3:DeleteObject", ForObject("DELETE", key)).status();
}

}  // namespace konsul::cloud
