#include "cmd/node/fetch.h"

#include "core/agent/url.h"
#include "core/base/status.h"
#include "net/egress/route.h"
#include "net/http/client.h"
#include "net/http2/health.h"

namespace konsul::node {
namespace {

env::Env On(env::Network& network, const env::Env& env) {
  return {env.clock, network, env.disk, env.random, env.secrets, env.scheduler, env.logger};
}

}  // namespace

agent::Fetch FetchWith(const env::Env& env) {
  return [env](env::Network& network, const env::Endpoint& server, const http::Request& request,
               size_t body_max, Instant deadline) -> absl::StatusOr<http::Response> {
    http::Client client(
        On(network, env), server,
        {.limits = {.head_bytes_max = 256 << 10, .header_count_max = 4096, .lenient = true}});
    KONSUL_ASSIGN_OR_RETURN(http::Response response, client.Begin(request, deadline));
    bool more = true;
    // The status is there: a body that breaks off or has no end changes nothing.
    while (more && response.body.size() < body_max) {
      const absl::StatusOr<bool> read = client.ReadBody(response.body, deadline);
      if (absl::IsCancelled(read.status())) return read.status();
      more = read.ok() && *read;
    }
    if (response.body.size() > body_max) response.body.resize(body_max);
    return response;
  };
}

absl::StatusOr<http::Response> FetchOutside(
    const env::Env& env, const egress::Proxies& proxies, const env::Endpoint& server,
    const std::function<std::unique_ptr<env::Network>(env::Network&)>& encrypt,
    const http::Request& request, size_t body_max, Instant deadline) {
  egress::Route route(env.network, proxies, encrypt != nullptr);
  if (encrypt) return FetchWith(env)(*encrypt(route), server, request, body_max, deadline);
  return FetchWith(env)(route, server,
                        route.Prepare(request, server, request.headers.Get("Host").value_or("")),
                        body_max, deadline);
}

absl::StatusOr<http::Response> FetchUrl(const env::Env& env, env::Tls* tls,
                                        const egress::Proxies& proxies, const std::string& text,
                                        const std::string& ca_pem, http::Request request,
                                        size_t body_max, Duration timeout) {
  KONSUL_ASSIGN_OR_RETURN(const agent::Url url, agent::Url::Parse(text));
  const bool grpc = request.headers.Get("Content-Type") == "application/grpc";
  std::function<std::unique_ptr<env::Network>(env::Network&)> encrypt;
  if (url.is_secure) {
    if (tls == nullptr) return absl::UnimplementedError("this node has no TLS client");
    encrypt = [&](env::Network& network) {
      const env::Tls::Peer peer{.name = url.endpoint.host, .protocol = grpc ? "h2" : "http/1.1"};
      return ca_pem.empty() ? tls->Over(network, peer) : tls->OverWith(network, peer, ca_pem);
    };
  }
  request.target = url.target;
  if (grpc) {
    // HTTP/2 needs a tunnel even without TLS.
    egress::Route tunnel(env.network, proxies, true);
    const std::unique_ptr<env::Network> secure = encrypt ? encrypt(tunnel) : nullptr;
    KONSUL_RETURN_IF_ERROR(http2::CallGrpc(On(secure == nullptr ? tunnel : *secure, env),
                                           url.endpoint, url.host, request, env.After(timeout)));
    return http::Response();
  }
  request.headers.Set("Host", url.host);
  return FetchOutside(env, proxies, url.endpoint, encrypt, request, body_max, env.After(timeout));
}

agent::AskGrpc AskGrpcWith(const env::Env& env) {
  return [env](env::Network& network, const env::Endpoint& server, const std::string& authority,
               absl::string_view service, Instant deadline) {
    return http2::CheckGrpcHealth(On(network, env), server, authority, service, deadline);
  };
}

agent::Ping PingWith(const env::Env& env) {
  return [env](env::Network& network, const env::Endpoint& server, Instant deadline) {
    return http2::CheckPing(On(network, env), server, deadline);
  };
}

}  // namespace konsul::node
