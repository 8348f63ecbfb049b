#include "net/api/policy.h"

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "core/env/cidr.h"
#include "core/env/unix_socket.h"

namespace konsul::net_api {

http::Response Policy::Handle(const http::Request& request, const http::Handler& next) const {
  const auto blocks = [&](const std::string& prefix) {
    // The router serves Eureka's paths under both prefixes.
    const auto plain = [](const std::string& path) {
      return absl::StrReplaceAll(path, {{"/eureka/v2/", "/eureka/"}});
    };
    return absl::StartsWith(plain(request.path), plain(prefix));
  };
  const auto admits = [&](const std::string& network) {
    return env::IsUnixSocket(request.peer) || env::IsInNetwork(request.peer.host, network) == true;
  };
  // GraphQL posts its queries, too. Its mutations come here again as writes of the HTTP API.
  const bool reads = request.method == "GET" || request.method == "HEAD" ||
                     request.method == "OPTIONS" || request.path == "/graphql";
  http::Response response;
  if (absl::c_any_of(blocked_prefixes, blocks)) {
    response = http::Response::Text(403, "Endpoint is blocked by agent configuration");
  } else if (!reads && !writer_networks.empty() && absl::c_none_of(writer_networks, admits)) {
    response = http::Response::Text(403, "Access is restricted");
  } else {
    response = next(request);
  }
  for (const auto& [name, value] : response_headers) {
    if (!response.headers.Has(name)) response.headers.Add(name, value);
  }
  return response;
}

}  // namespace konsul::net_api
