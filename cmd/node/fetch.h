// The clients of HTTP/1 and HTTP/2 with which an agent's checks look at services.
#ifndef KONSUL_CMD_NODE_FETCH_H_
#define KONSUL_CMD_NODE_FETCH_H_

#include "core/agent/probe.h"
#include "core/env/env.h"
#include "net/egress/proxies.h"

namespace konsul::node {

agent::Fetch FetchWith(const env::Env& env);
agent::AskGrpc AskGrpcWith(const env::Env& env);
agent::Ping PingWith(const env::Env& env);

// Sends `request`, which has a Host header, to an outside service or its proxy. `encrypt` puts TLS
// over a network, and is null for plain HTTP. Suspends.
absl::StatusOr<http::Response> FetchOutside(
    const env::Env& env, const egress::Proxies& proxies, const env::Endpoint& server,
    const std::function<std::unique_ptr<env::Network>(env::Network&)>& encrypt,
    const http::Request& request, size_t body_max, Instant deadline);

// The same for the URL in `text`. Suspends. Redirects are not followed: the request may carry
// credentials. With the content type application/grpc, it calls a unary method.
absl::StatusOr<http::Response> FetchUrl(const env::Env& env, env::Tls* tls,
                                        const egress::Proxies& proxies, const std::string& text,
                                        const std::string& ca_pem, http::Request request,
                                        size_t body_max, Duration timeout);

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_FETCH_H_
