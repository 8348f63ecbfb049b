#include "cmd/node/frontend.h"

#include <algorithm>
#include <functional>
#include <type_traits>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/node/common.h"
#include "cmd/node/security.h"
#include "cmd/node/settings.h"
#include "core/agent/agent.h"
#include "core/agent/watch/plan.h"
#include "core/anomaly/remedy/feature.h"
#include "core/api/mesh.h"
#include "core/api/namespaces.h"
#include "core/api/optional.h"
#include "core/api/relay.h"
#include "core/api/reply.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/cluster/metric_sampler.h"
#include "core/features/optional.h"
#include "core/http/contained.h"
#include "core/http/shares.h"
#include "core/telemetry/requests.h"
#include "net/api/browser.h"
#include "net/wan/translate.h"

namespace konsul::node {
namespace {

constexpr size_t kBodyBytesMax = http::ParserLimits().body_bytes_max;

size_t ValueBytesMax(const Options& options) {
  return options.value_bytes_max > 0 ? options.value_bytes_max : kBodyBytesMax;
}

// As in Consul, kv_max_value_size also raises this limit.
size_t TxnBytesMax(const Options& options) {
  return std::max(options.txn_bytes_max > 0 ? options.txn_bytes_max : kBodyBytesMax,
                  options.value_bytes_max);
}

// The parser has one limit for all bodies. Where they differ, this applies that of each path.
http::Handler Limiting(const Options& options, http::Handler next) {
  if (options.value_bytes_max + options.txn_bytes_max == 0) return next;
  return [value = ValueBytesMax(options), txn = TxnBytesMax(options),
          next = std::move(next)](const http::Request& request) {
    const size_t most = BodyBytesMax(request, value, txn);
    if (request.body.size() <= most) return next(request);
    return http::Response::Text(413,
                                absl::StrCat("Request body(", request.body.size(),
                                             " bytes) too large, max size: ", most, " bytes."));
  };
}

// Null for a missing, unknown or anonymous token. May suspend.
std::shared_ptr<const api::Identity> VerifiedToken(api::Node& node, const http::Request& request) {
  const std::string secret = api::TokenOf(request);
  if (node.access == nullptr || secret.empty()) return nullptr;
  const auto identity = node.access->Resolve(secret, api::AccessControl::Freshness::kCached);
  return identity.ok() && (*identity)->accessor != api::kAnonymousAccessor ? *identity : nullptr;
}

// The tokens of a namespace are one team. In the default namespace, each token is one.
std::string TeamOf(api::Node& node, const http::Request& request) {
  const std::shared_ptr<const api::Identity> token = VerifiedToken(node, request);
  if (token == nullptr) return "";
  return token->home == api::kDefaultNamespace ? "token:" + token->accessor : token->home;
}

// A client agent forwards requests without resolving their tokens, until it has this many
// connections. From then on, its limits are divided between namespaces.
constexpr size_t kBusyAgentConnections = 256;

// May suspend.
void NoteNamespace(api::Node& node, const http::Request& request) {
  VerifiedToken(node, request);  // ExpectedNamespace looks only at cached tokens
  std::string name = api::ExpectedNamespace(node, request);
  if (name != api::kDefaultNamespace) request.name_space = std::move(name);
}

http::ServerOptions HttpOptions(api::Node& node, const Options& options,
                                const net_api::Router& router, size_t descriptors_max,
                                http2::Server* http2) {
  http::ServerOptions out;
  out.drain_grace = kDrainGrace;
  if (node.options.server) out.replies = &node.replies;
  out.request_bytes_max = options.request_bytes_max;
  out.namespace_of = std::bind_front(&api::ExpectedNamespace, std::cref(node));
  out.descriptors_max = descriptors_max;
  out.connections_per_client_max = options.http_max_conns_per_client;
  if (node.options.acl.enabled) out.team_of = std::bind_front(&TeamOf, std::ref(node));
  if (options.http_header_bytes_max > 0) out.limits.head_bytes_max = options.http_header_bytes_max;
  out.limits.body_bytes_max = std::max(kBodyBytesMax, TxnBytesMax(options));
  out.uploads = [&router](const http::Request& request) {
    if (request.method == "GET") return false;
    const api::Endpoint* endpoint = router.Find(request);
    return endpoint != nullptr && endpoint->uploads;
  };
  out.http2 = [http2](env::Stream& stream) { http2->Serve(stream).IgnoreError(); };
  return out;
}

http::Identify Identifying(api::Node& node) {
  return [&node](const http::Request& request) {
    http::Holder holder = http::ByAddress(request);
    if (const auto token = VerifiedToken(node, request)) holder.accessor = token->accessor;
    return holder;
  };
}

// The limits of HTTP/1.1, where they have an equivalent.
http2::ServerOptions Http2Options(api::Node& node, const http::ServerOptions& http) {
  constexpr uint32_t kStreamsMax = 1024;  // blocking queries must not use them all up
  return {.limits = {.requests_max = kStreamsMax,
                     .head_bytes_max = http.limits.head_bytes_max,
                     .session_bytes_max = 2 << 20,
                     .idle_frames_burst = 2 * kStreamsMax,
                     .write = http.write_timeout,
                     .silence = http.idle_timeout,
                     .peer_may_wait = true},
          .body_bytes_max = http.limits.body_bytes_max,
          .working_each_max = 256,
          .request_bytes_max = http.request_bytes_max,
          .replies = http.replies,
          .uploads = http.uploads,
          .for_clients = true,
          .identify = Identifying(node),
          .namespace_of = http.namespace_of};
}

bool Blocks(const net_api::Router& router, const http::Request& request) {
  const api::Endpoint* endpoint = router.Find(request);
  return endpoint != nullptr && endpoint->reads == api::Reads::kBlocking;
}

// Passes a request through the layers from left to right. The last argument is a handler; the
// others outlive the result.
http::Handler Chain(http::Handler last) { return last; }
template <typename Layer, typename Next, typename... Rest>
http::Handler Chain(Layer& layer, Next&& next, Rest&&... rest) {
  http::Handler inner = Chain(std::forward<Next>(next), std::forward<Rest>(rest)...);
  if constexpr (std::is_same_v<Layer, http::AccessLog>) {
    return layer.Around(std::move(inner));
  } else {
    return [&layer, inner = std::move(inner)](const http::Request& request) {
      return layer.Handle(request, inner);
    };
  }
}

http::Handler Translating(api::Node& node, http::Handler next) {
  return [&node, next = std::move(next)](const http::Request& request) {
    return wan::Translated(node.env, node.options.datacenter, request, next);
  };
}

http::Handler Measuring(api::Node& node, http::Handler next) {
  return Chain(node.Get<telemetry::Requests>(),
               [&node, next = std::move(next)](const http::Request& request) {
                 return cluster::Measured(node, request, next);
               });
}

}  // namespace

size_t BodyBytesMax(const http::Request& request, size_t value, size_t txn) {
  if (request.path.starts_with("/v1/kv/") || request.path.starts_with("/v1/schema/check/"))
    return value;
  return request.path == "/v1/txn" ? txn : kBodyBytesMax;
}

absl::StatusOr<ClientPorts> ClientPorts::Listen(const env::Env& env, const Options& options) {
  ClientPorts ports;
  for (const env::Endpoint& address : options.http) {
    KONSUL_ASSIGN_OR_RETURN(ports.http.emplace_back(),
                            node::Listen(env, address, "HTTP", "-client and -http-port"));
  }
  for (const env::Endpoint& address : options.https) {
    KONSUL_ASSIGN_OR_RETURN(auto listener,
                            node::Listen(env, address, "HTTPS", "-client and -https-port"));
    ports.http.push_back(WithTls(*options.node_tls, std::move(listener)));
  }
  KONSUL_ASSIGN_OR_RETURN(ports.dns, ListenForDns(env, options));
  return ports;
}

Frontend::Frontend(api::Runtimes& runtimes, const Options& options, const net_api::Router& router,
                   size_t descriptors_max, http::Handler api)
    : runtimes_(runtimes),
      node_(runtimes.node()),
      options_(options),
      api_(http::Contained(node_.env.logger, std::move(api))),
      for_clients_(Limiting(options, options.wan.translates ? Translating(node_, api_) : api_)),
      measured_(Measuring(node_, for_clients_)),
      policy_(options.http_policy),
      access_log_(node_.env,
                  options.access_log == nullptr ? access_defaults_ : *options.access_log),
      websockets_({.env = node_.env,
                   .handler = Chain(access_log_, policy_, for_clients_),
                   .blocks = std::bind_front(&Blocks, std::cref(router)),
                   .replies = node_.replies,
                   .identify = Identifying(node_)},
                  node_.options.hosts),
      graphql_({.env = node_.env,
                .handler = Chain(access_log_, policy_, measured_),
                .replies = node_.replies},
               Identifying(node_), node_.options.hosts),
      serve_(Chain(access_log_, policy_, versions_,
                   Limiting(options, std::bind_front(&Frontend::Serve, this)))),
      http2_(node_.env,
             Http2Options(node_, HttpOptions(node_, options, router, descriptors_max, nullptr)),
             [this](const http::Request& request) {
               http::Response response = serve_(request);
               response.headers.Add("Date", http_.Date());
               return response;
             }),
      http_(node_.env, HttpOptions(node_, options, router, descriptors_max, &http2_), serve_),
      fibers_(node_.env.scheduler) {
  node_.Get<api::Mesh>().ask = api_;
  node_.Get<telemetry::Requests>().route = [&router](const http::Request& request) {
    const api::Endpoint* endpoint = router.Find(request);
    return endpoint == nullptr ? absl::string_view() : endpoint->path;
  };
  node_.http_load = [this] { return load(); };
  node_.dns_load = [this] { return dns_ ? dns_->load() : api::DnsLoad(); };
  node_.metrics.push_back(this);
  node_.reload = [this] { return Reload(); };
  node_.audit = options.audit;
  acl::Runtime::Of(node_).tokens_changed = [this] {
    node_.agent->TellAgain();
    if (dns_) dns_->Flush();
  };
}

http::Response Frontend::Serve(const http::Request& request) {
  const bool is_busy_agent =
      !node_.options.server && http_.connection_count() > kBusyAgentConnections;
  if (is_busy_agent && request.parked == nullptr) NoteNamespace(node_, request);
  if (request.path == net_graphql::Gateway::kPath) {
    node_.env.scheduler.SetRoute("POST", net_graphql::Gateway::kPath);
    if (auto refusal = api::RefuseIfUnavailable(node_, features::kGraphql))
      return *std::move(refusal);
    return graphql_.Handle(request);
  }
  std::optional<http::Response> page = options_.ui ? options_.ui(request) : std::nullopt;
  if (!page) {
    http::Response response = websockets_.Handle(request, measured_);
    // Consul may take this agent's place, and would block on Konsul's higher index.
    if (is_draining_ && response.headers.Has(api::kOwnIndexHeader))
      response.headers.Set("X-Consul-Index", "1");
    return response;
  }
  // A UI whose every API call would be refused is of less use than the reason.
  // The POST that it accepts, a SAML response from another site, changes nothing.
  const absl::Status allowed =
      request.method == "POST" && page->status != 405
          ? net_api::CheckBrowser({.headers = request.headers}, node_.options.hosts)
          : net_api::CheckBrowser(request, node_.options.hosts);
  if (!allowed.ok()) return http::Response::Text(403, allowed.message());
  const absl::Status room = node_.replies.Check(page->body.size(), /*operators=*/true);
  return room.ok() ? *std::move(page) : api::ErrorReply(room);
}

http::Handler Frontend::Logged() { return Chain(access_log_, Measuring(node_, api_)); }

api::HttpLoad Frontend::load() const {
  api::HttpLoad load = LoadOf(http_);
  load.requests += http2_.request_count();
  return load;
}

void Frontend::AppendMetrics(std::vector<api::Reading>& readings) {
  const auto add = [&](absl::string_view name, absl::string_view help, auto value) {
    readings.push_back({name, help, {}, static_cast<double>(value)});
  };
  const auto load = options_.security_load ? options_.security_load() : api::SecurityLoad();
  if (load.certificate_expires != WallTime()) {
    add("konsul_tls_certificate_expiry_seconds",
        "Time until the first of this node's certificates expires.",
        ToSeconds(Duration(load.certificate_expires.ns - node_.env.clock.WallNow().ns)));
    add("konsul_tls_failed_handshakes_total", "TLS handshakes that failed.",
        load.handshakes_failed);
  }
  if (node_.audit != nullptr) {
    add("konsul_audit_lost_entries_total", "Audit entries that could not be written.",
        load.audit_dropped);
  }
  if (external_) {
    add("konsul_external_checks", "External checks that this agent runs.", external_->owned());
  }
  versions_.AppendMetrics(readings);
  graphql_.AppendMetrics(readings);
  if (grpc_) grpc_->AppendMetrics(readings);
}

void Frontend::Start(ClientPorts ports, std::function<void(const Options&)> on_reload) {
  on_reload_ = std::move(on_reload);
  for (std::unique_ptr<env::Listener>& each : ports.http) {
    fibers_.Spawn("http-server", [this, listener = std::move(each)]() mutable {
      http_.Serve(std::move(listener)).IgnoreError();
    });
  }
  dns_ports_ = std::move(ports.dns);
  dns_.emplace(
      node_.env, options_, dns_ports_,
      [this](const http::Request& request) {
        return WithToken(node_.tokens.dns, request, for_clients_);
      },
      node_.segments);
  const api::MeshOptions& mesh = options_.mesh;
  if (mesh.enabled && (!mesh.grpc.empty() || !mesh.grpc_tls.empty())) {
    grpc_.emplace(node_, options_, Identifying(node_));
  }
  Watch(options_.watches);
  for (const auto& each : options_.restart_commands) {
    fibers_.Spawn("restarts", [this, &each] {
      remedy::ServeRestarts(node_, *options_.watch_programs, each.first, each.second);
    });
  }
  if (options_.external.enabled) {
    external_.emplace(node_.env, api_, node_.agent->probe(), node_.pool, options_.name,
                      options_.external);
    fibers_.Spawn("external-checks", [this] { external_->Run(); });
  }
  if (options_.reload == nullptr) return;
  fibers_.Spawn("reload", [this] {
    while (options_.reload->Await().ok()) Reload().IgnoreError();  // it is logged
  });
}

void Frontend::Drain(Instant deadline) {
  is_draining_ = true;
  fiber::Group multiplexed(node_.env.scheduler);
  multiplexed.Spawn("http2-stop", [&] { http2_.Stop(deadline); });
  (void)http_.Stop(deadline);
  multiplexed.Join();
  node_.agent->SaveTtls();
}

void Frontend::Close() {
  http2_.Stop(Instant::Past());
  (void)http_.Stop(Instant::Past());
  fibers_.Cancel();
  fibers_.Join();
  watches_.clear();
  external_.reset();
  node_.dns_load = [load = node_.dns_load()] { return load; };  // for the last export
  dns_.reset();
  if (grpc_) grpc_->Close();
}

absl::Status Frontend::Reload() {
  absl::Status status = node_.agent->Reload(node_.process);
  if (!options_.reloaded) return status;
  const Options now = options_.reloaded();
  node_.options.meta = now.meta;
  node_.options.debug_config = now.debug_config;
  node_.agent->Update(now.meta, now.check_output_max);
  policy_ = now.http_policy;
  http_.LimitConnectionsPerClient(now.http_max_conns_per_client);
  if (on_reload_) on_reload_(now);
  if (dns_) dns_->Use(now.dns);
  Watch(now.watches);
  status.Update(runtimes_.Reload(SettingsOf(node_, now)));
  return status;
}

void Frontend::Watch(const std::vector<std::string>& definitions) {
  auto before = std::exchange(watches_, {});  // what is left of it is cancelled on return
  agent::Means means = MeansOf(node_.env, options_);
  means.programs = options_.watch_programs;
  for (const std::string& definition : definitions) {
    watches_.insert(before.extract(definition));
    const auto [it, is_new] = watches_.try_emplace(definition, node_.env.scheduler);
    if (!is_new) continue;
    const absl::StatusOr<watch::Plan> plan = watch::Plan::Read(definition);
    KONSUL_CHECK(plan.ok(), "the configuration was validated: ", plan.status().message());
    it->second.Spawn("watch",
                     [this, plan, means] { watch::Run(node_.env, *plan, for_clients_, means); });
  }
}

}  // namespace konsul::node
