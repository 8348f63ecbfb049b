// The whole HTTP API of a server: what net/http is given to serve.
#ifndef KONSUL_NET_API_ROUTES_H_
#define KONSUL_NET_API_ROUTES_H_

#include <optional>

#include "core/api/endpoint.h"
#include "core/http/message.h"
#include "net/api/router.h"
#include "net/http/gzip.h"

namespace konsul::net_api {

// Owned by the composition root; outlives the HTTP server that uses its handler, and is outlived by
// the node.
class Routes {
 public:
  Routes(api::Node& node, api::Endpoints endpoints);
  Routes(const Routes&) = delete;
  Routes& operator=(const Routes&) = delete;

  // Suspends until the request is answered; never blocks the thread. The request must have a
  // printable path, as net/http makes sure.
  http::Response Handle(const http::Request& request) const;
  const Router& router() const { return router_; }
  // Whether a request's body is not gathered in memory (http::ServerOptions::uploads).
  bool Uploads(const http::Request& request) const;
  // Refers to this object.
  http::Handler handler() const {
    return [this](const http::Request& request) { return Handle(request); };
  }

 private:
  http::Response Answer(const http::Request& request) const;
  // For a request that got 404: a redirect if its path is found without "//", "." and "..".
  std::optional<http::Response> RedirectToCleanPath(const http::Request& request) const;

  const api::Options& options_;
  const Router router_;
  mutable Lru<std::string> compressed_{http::kGzipCacheBytes};
};

}  // namespace konsul::net_api

#endif  // KONSUL_NET_API_ROUTES_H_
