#include "net/api/routes.h"

#include <utility>

#include "absl/status/status.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/api/reply.h"
#include "core/http/uri.h"
#include "net/api/browser.h"
#include "net/http/gzip.h"

namespace konsul::net_api {
namespace {

// There is one partition, called "default": whoever means another one must not read and write this
// one instead. In Consul's words.
absl::Status CheckTenancy(const http::Request& request) {
  const auto other = [](absl::string_view name) { return !name.empty() && name != "default"; };
  const auto refused = [](absl::string_view where, absl::string_view name) {
    return absl::InvalidArgumentError(absl::StrCat(
        "Invalid ", where, ": \"", name, "\" - Partitions are a Consul Enterprise feature"));
  };
  if (other(request.headers.Get("X-Consul-Partition").value_or(""))) {
    return refused("header", "X-Consul-Partition");
  }
  if (other(request.Query("partition").value_or("")))
    return refused("query parameter", "partition");
  if (request.Query("sameness-group").value_or("").empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      "Invalid query parameter: \"sameness-group\" - sameness groups are not supported");
}

// As Go's path.Clean, but a final slash stays.
std::string CleanPath(absl::string_view path) {
  std::vector<absl::string_view> parts;
  for (const absl::string_view part : absl::StrSplit(path, '/', absl::SkipEmpty())) {
    if (part == ".." && !parts.empty()) parts.pop_back();
    if (part != "." && part != "..") parts.push_back(part);
  }
  if (absl::EndsWith(path, "/")) parts.emplace_back("");
  return absl::StrCat("/", absl::StrJoin(parts, "/"));
}

}  // namespace

Routes::Routes(api::Node& node, api::Endpoints endpoints)
    : options_(node.options), router_(node, std::move(endpoints)) {}

bool Routes::Uploads(const http::Request& request) const {
  const api::Endpoint* endpoint = router_.Find(request);
  return endpoint != nullptr && endpoint->uploads;
}

http::Response Routes::Answer(const http::Request& request) const {
  if (const absl::Status status = CheckBrowser(request, options_.hosts); !status.ok()) {
    return http::Response::Text(403, status.message());
  }
  if (const absl::Status status = CheckTenancy(request); !status.ok())
    return api::ErrorReply(status);
  // If a CORS preflight failed, browsers would hide the error of the request itself.
  const auto datacenter = request.method == "OPTIONS" ? std::nullopt : request.Query("dc");
  if (datacenter && !datacenter->empty() && !absl::StartsWith(request.path, "/v1/agent/") &&
      !absl::EqualsIgnoreCase(*datacenter, options_.datacenter)) {
    return http::Response::Text(500, "No path to datacenter");
  }
  http::Response response = router_.Handle(request);
  if (response.status != 404) return response;
  return RedirectToCleanPath(request).value_or(std::move(response));
}

std::optional<http::Response> Routes::RedirectToCleanPath(const http::Request& request) const {
  http::Request clean{.method = request.method, .path = CleanPath(request.path)};
  if (clean.path == request.path || router_.Find(clean) == nullptr) return std::nullopt;
  // Keys may contain such segments, so a missing one stays missing unless the clean one exists.
  if (router_.Find(request) != nullptr) {
    clean.headers = request.headers;
    clean.query = request.query;
    std::erase_if(clean.query, [](const auto& each) { return each.key == "index"; });
    clean.target = http::BuildTarget(clean.path, clean.query);
    if (request.method != "GET" || router_.Handle(clean).status != 200) return std::nullopt;
  }
  // After 301, clients would repeat a write as GET and take that for a success.
  http::Response redirect{.status = request.method == "GET" ? 301 : 308};
  redirect.headers.Set("Location", http::BuildTarget(clean.path, request.query));
  return redirect;
}

http::Response Routes::Handle(const http::Request& request) const {
  http::Response response = Answer(request);
  if (!options_.version.empty() && response.parked == nullptr) {
    response.headers.Set("Konsul-Version", options_.version);
  }
  http::PackIfWanted(request, response, &compressed_);
  return response;
}

}  // namespace konsul::net_api
