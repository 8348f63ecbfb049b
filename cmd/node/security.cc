#include "cmd/node/security.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/node/auto_config.h"
#include "cmd/node/fetch.h"
#include "core/base/status.h"
#include "core/env/tls_listener.h"
#include "net/forward/server_link.h"
#include "net/wan/dialer.h"

namespace konsul::node {
namespace {

constexpr Duration kFetchTimeout = 10s;
constexpr size_t kFetchBytesMax = 1 << 20;

acl::Fetch FetchFromProvider(const env::Env& env, const Options& options) {
  return [env, tls = options.tls, proxies = options.settings.Get<egress::Proxies>()](
             const std::string& url, const std::string& ca_pem, http::Request request) {
    return FetchUrl(env, tls, proxies, url, ca_pem, std::move(request), kFetchBytesMax,
                    kFetchTimeout);
  };
}

std::string DomainOf(const Options& options) {
  return absl::AsciiStrToLower(absl::StripSuffix(options.dns.domain, "."));
}

}  // namespace

rpc::Options RpcOptionsOf(const Options& options, bool is_server) {
  rpc::Options out = rpc::Options{}.ScaledBy(options.timeout_factor);
  out.join_secret = options.join_secret;
  out.tls = options.node_tls;
  out.is_server = is_server;
  out.server_name =
      absl::StrCat("server.", absl::AsciiStrToLower(options.datacenter), ".", DomainOf(options));
  if (options.enrollment) out.certificate = rpc::Options::Certificate::kRequired;
  return out;
}

acl::Runtime::Options RuntimeOptionsOf(const env::Env& env, const Options& options) {
  return {.fetch = FetchFromProvider(env, options),
          .policy_files = options.policy_files,
          .tls = options.node_tls,
          .signs_agents = options.signs_agents,
          .certificate_lifetime = options.certificate_lifetime,
          .domain = DomainOf(options),
          .identity_helper = options.identity_helper,
          .authorizer = options.settings.Get<AutoConfig>().authorizer};
}

secure::Courier CourierOf(const env::Env& env, const Options& options) {
  rpc::Options rpc = RpcOptionsOf(options, false).ScaledBy(4);
  rpc.certificate = rpc::Options::Certificate::kWithheld;
  return {[env, rpc, name = options.name, direct = !options.wan.gateway](
              const secure::JoinToken& token, const http::Request& request) {
    const wan::Dialer dialer{env,
                             {NodeId(1), name, token.datacenter},
                             rpc,
                             [](const std::string&) { return std::nullopt; },
                             direct};
    forward::ServerLink::Options link;
    link.open = [&](const env::Endpoint& server) {
      return dialer.Open(server, token.datacenter, rpc::Purpose::kAgent);
    };
    const auto servers = [&] {
      std::vector<env::Endpoint> all;
      for (const std::string& text : token.servers) {
        if (const auto each = env::Endpoint::Parse(text); each.ok()) all.push_back(*each);
      }
      return all;
    };
    env::Env own = env;  // so that each attempt tries the servers in another order
    own.random = env.random.Fork(absl::StrCat(env.secrets.Next()));
    return forward::ServerLink(own, link, servers)
        .AskAnonymously(request, kFetchBytesMax, env.After(2 * kFetchTimeout));
  }};
}

std::unique_ptr<env::Listener> WithTls(env::NodeTls& tls, std::unique_ptr<env::Listener> listener) {
  return std::make_unique<env::TlsListener>(tls, std::move(listener));
}

http::Response WithToken(const std::string& token, const http::Request& request,
                         const http::Handler& next) {
  if (token.empty() || !api::TokenOf(request).empty()) return next(request);
  http::Request copy = request;
  copy.headers.Set("X-Consul-Token", token);
  return next(copy);
}

}  // namespace konsul::node
