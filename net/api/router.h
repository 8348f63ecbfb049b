// Which endpoint a path and a method belong to, and what everyone else is told.
#ifndef KONSUL_NET_API_ROUTER_H_
#define KONSUL_NET_API_ROUTER_H_

#include <map>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/http/message.h"

namespace konsul::net_api {

// OPTIONS is answered with Allow, a method that a path has no endpoint for with 405 and Allow, a
// path without any with 404, and a prefix asked for without its '/' with a redirect to it.
class Router {
 public:
  // Outlived by `node`.
  Router(api::Node& node, api::Endpoints endpoints);

  const api::Endpoints& endpoints() const { return endpoints_; }
  // The one for this request; null when there is none.
  const api::Endpoint* Find(const http::Request& request) const;
  // Suspends as the endpoint's handler does.
  http::Response Handle(const http::Request& request) const;

 private:
  struct Route {
    std::vector<const api::Endpoint*> endpoints;
    // Of routes such as "/v1/query/{}/execute" that continue this prefix, by what follows the "{}".
    std::map<std::string, std::vector<const api::Endpoint*>> by_suffix;
  };
  struct Match {
    const std::vector<const api::Endpoint*>* endpoints = nullptr;  // null: there are none
    absl::string_view rest;                                        // of the path
  };

  Match FindPath(absl::string_view path) const;

  api::Node& node_;
  const api::Endpoints endpoints_;
  // By RouteOf. The path is matched whole, or as a prefix when it ends in '/'; the longest wins.
  absl::flat_hash_map<std::string, Route> routes_;
  size_t longest_ = 0;  // of the routes
};

// An endpoint's path without the name of what it takes: "/v1/kv/" for "/v1/kv/{key}",
// "/v1/query/{}/execute" for "/v1/query/{query}/execute".
std::string RouteOf(absl::string_view path);

}  // namespace konsul::net_api

#endif  // KONSUL_NET_API_ROUTER_H_
