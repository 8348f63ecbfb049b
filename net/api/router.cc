#include "net/api/router.h"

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
    routes_[RouteOf(endpoint.path)].push_back(&endpoint);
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
  if (const auto exact = routes_.find(std::string(path)); exact != routes_.end()) {
    return {&exact->second, ""};
  }
  for (size_t slash = path.rfind('/'); slash != path.npos && slash > 0;
       slash = path.rfind('/', slash - 1)) {
    const std::string prefix(path.substr(0, slash + 1));
    const absl::string_view rest = path.substr(slash + 1);
    const std::string with_place = absl::StrCat(prefix, kPlace);
    for (auto route = routes_.lower_bound(with_place);
         route != routes_.end() && absl::StartsWith(route->first, with_place); ++route) {
      const absl::string_view behind = absl::string_view(route->first).substr(with_place.size());
      if (rest.size() > behind.size() && absl::EndsWith(rest, behind)) {
        return {&route->second, rest.substr(0, rest.size() - behind.size())};
      }
    }
    if (const auto route = routes_.find(prefix); route != routes_.end()) {
      return {&route->second, rest};
    }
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
    if (with_slash != routes_.end()) return Redirect(with_slash->first, request.target);
    return http::Response::Text(
        404, absl::StartsWith(request.path, "/v1/")
                 ? "Invalid URL path: not a recognized HTTP API endpoint"
                 : "Invalid URL path: if attempting to use the HTTP API, ensure the path starts "
                   "with '/v1/'");
  }
  std::string allow = "OPTIONS";
  for (const api::Endpoint* endpoint : *match.endpoints) {
    if (endpoint->method == request.method) {
      return api::AnswerTo(*endpoint, node_, request, match.rest);
    }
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
