#include "net/api/router.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace konsul::net_api {
namespace {

// Stands for what an endpoint takes, when something follows.
constexpr absl::string_view kPlace = "{}";

http::Response Redirect(absl::string_view to, absl::string_view raw_target) {
  const size_t query = raw_target.find('?');
  http::Response response;
  response.status = 301;
  response.headers.Set(
      "Location",
      absl::StrCat(to, query == absl::string_view::npos ? "" : raw_target.substr(query)));
  return response;
}

}  // namespace

std::string RouteOf(absl::string_view path) {
  const size_t begin = path.find('{');
  if (begin == path.npos) return std::string(path);
  const absl::string_view behind = path.substr(path.find('}') + 1);
  return absl::StrCat(path.substr(0, begin), behind.empty() ? "" : kPlace, behind);
}

Router::Router(api::Node& node, api::Endpoints endpoints)
    : node_(node), endpoints_(std::move(endpoints)) {
  for (const api::Endpoint& endpoint : endpoints_) {
    const std::string route = RouteOf(endpoint.path);
    routes_[route].endpoints.push_back(&endpoint);
    longest_ = std::max(longest_, route.size());
    if (const size_t place = absl::string_view(route).find(kPlace); place != route.npos) {
      routes_[route.substr(0, place)].by_suffix[route.substr(place + kPlace.size())].push_back(
          &endpoint);
    }
  }
}

const api::Endpoint* Router::Find(const http::Request& request) const {
  const Match match = FindPath(request.path);
  if (match.endpoints == nullptr) return nullptr;
  for (const api::Endpoint* endpoint : *match.endpoints) {
    if (endpoint->method == request.method) return endpoint;
  }
  return nullptr;
}

Router::Match Router::FindPath(absl::string_view path) const {
  // Netflix's server has this prefix, and Spring's has not.
  if (absl::ConsumePrefix(&path, "/eureka/v2/")) {
    if (absl::StartsWith(path, "v2/")) return {};
    const std::string plain = absl::StrCat("/eureka/", path);
    Match match = FindPath(plain);
    if (!match.rest.empty()) {
      match.rest = path.substr(path.size() - (plain.data() + plain.size() - match.rest.data()),
                               match.rest.size());
    }
    return match;
  }
  if (const auto exact = routes_.find(path);
      exact != routes_.end() && !exact->second.endpoints.empty()) {
    return {&exact->second.endpoints, ""};
  }
  for (size_t slash = path.rfind('/', longest_); slash != path.npos && slash > 0;
       slash = path.rfind('/', slash - 1)) {
    const auto route = routes_.find(path.substr(0, slash + 1));
    if (route == routes_.end()) continue;
    const absl::string_view rest = path.substr(slash + 1);
    for (const auto& [suffix, endpoints] : route->second.by_suffix) {
      if (rest.size() > suffix.size() && absl::EndsWith(rest, suffix)) {
        return {&endpoints, rest.substr(0, rest.size() - suffix.size())};
      }
    }
    if (!route->second.endpoints.empty()) return {&route->second.endpoints, rest};
  }
  return {};
}

http::Response Router::Handle(const http::Request& request) const {
  const Match match = FindPath(request.path);
  if (match.endpoints == nullptr) {
    if (request.path == "/") return http::Response::Text(200, "Consul Agent");
    if (node_.access == nullptr && absl::StartsWith(request.path, "/v1/acl/")) {
      return http::Response::Text(401, "ACL support disabled");
    }
    const auto with_slash = routes_.find(absl::StrCat(request.path, "/"));
    if (with_slash != routes_.end() && !with_slash->second.endpoints.empty())
      return Redirect(with_slash->first, request.target);
    return http::Response::Text(
        404, absl::StartsWith(request.path, "/v1/")
                 ? "Invalid URL path: not a recognized HTTP API endpoint"
                 : "Invalid URL path: if attempting to use the HTTP API, ensure the path starts "
                   "with '/v1/'");
  }
  for (const api::Endpoint* endpoint : *match.endpoints) {
    if (endpoint->method == request.method) {
      return api::AnswerTo(*endpoint, node_, request, match.rest);
    }
  }
  std::string allow = "OPTIONS";
  for (const api::Endpoint* endpoint : *match.endpoints) {
    absl::StrAppend(&allow, ",", endpoint->method);
  }
  http::Response response;
  if (request.method != "OPTIONS") {
    response = http::Response::Text(405, absl::StrCat("method ", request.method, " not allowed"));
  }
  response.headers.Set("Allow", allow);
  return response;
}

}  // namespace konsul::net_api
