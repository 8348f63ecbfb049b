#include "cmd/node/federation.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/common.h"
#include "cmd/node/pool.h"
#include "cmd/node/security.h"
#include "core/api/admission.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/mesh/ca/feature.h"
#include "core/query/feature.h"
#include "core/record/json_reader.h"
#include "core/secure/federation.h"
#include "net/api/browser.h"

namespace konsul::node {
namespace {

constexpr uint16_t kWanPort = 8302;
constexpr Duration kLeaveDrain = 1s;
// To the datacenter that the client named, and from there to the ACL primary.
constexpr char kHopsHeader[] = "Konsul-Hops";
constexpr size_t kHopsMax = 2;

env::Endpoint WanAddressOf(const Options& options, uint16_t port) {
  const std::string& bound = options.wan.host;
  if (!options.advertised_wan.empty()) return {options.advertised_wan, port};
  if (!bound.empty() && bound != "0.0.0.0" && bound != "::") return {bound, port};
  return Advertised(options, {options.server_address.host, port});
}

// Whether WAN gossip goes over TLS to the server ports, as between -secure clusters.
bool GossipsOverTls(const Options& options) {
  const auto* secure = options.settings.Find<secure::Settings>();
  return secure != nullptr && secure->federates && options.wan.port >= 0;
}

http::Request WithoutParameters(http::Request request,
                                std::initializer_list<absl::string_view> names) {
  std::erase_if(request.query,
                [&](const auto& each) { return absl::c_linear_search(names, each.key); });
  request.target = http::BuildTarget(request.path, request.query);
  return request;
}

}  // namespace

absl::StatusOr<std::optional<gossip::Ports>> ListenForWan(env::Network& network,
                                                          const Options& options) {
  const WanOptions& wan = options.wan;
  if (wan.port < 0 || options.gossip_port < 0 || wan.gateway || GossipsOverTls(options))
    return std::nullopt;
  const env::Endpoint at = {wan.host.empty() ? options.server_address.host : wan.host,
                            wan.port == 0 ? kWanPort : static_cast<uint16_t>(wan.port)};
  absl::StatusOr<gossip::Ports> ports = wan.port == 0 && wan.any_port
                                            ? ListenAnywhere(network, at.host)
                                            : gossip::Listen(network, at);
  if (!ports.ok() && wan.port == 0) ports = ListenAnywhere(network, at.host);
  if (ports.ok()) return *std::move(ports);
  return Annotate(ports.status(), absl::StrCat("cannot gossip at ", at.ToString(),
                                               " (-serf-wan-bind and -serf-wan-port)"));
}

Federation::Federation(api::Node& node, const Options& options, gossip::Driver* lan,
                       std::optional<gossip::Ports> ports)
    : node_(node),
      runtime_(federation::Runtime::Of(node)),
      internal_(node,
                {query::RemoteEndpoint(), ca::FollowEndpoint(), secure::DirectoryEndpoint()}) {
  if (lan == nullptr || (!ports && !options.wan.gateway && !GossipsOverTls(options))) return;
  wan::Wan::Options wan{.self = {node.cluster.Stats().id, options.name, node.options.datacenter},
                        .rpc = RpcOptionsOf(options, true),
                        .version = options.version,
                        .address = ports ? WanAddressOf(options, ports->streams->local().port)
                                         : options.wan.gateway.value_or(
                                               WanAddressOf(options, options.server_address.port)),
                        .server_port = options.server_address.port,
                        .by_gateway = !ports,
                        .retry_join = options.wan.retry_join,
                        .find = options.wan.find,
                        .retry_interval = options.wan.retry_interval,
                        .reconnect_timeout = options.wan.reconnect_timeout,
                        .cluster = [&node] { return node.cluster.Stats().cluster; },
                        .primary = [this] { return runtime_.InitialPrimary(); },
                        .observer = options.observer};
  wan.rpc.dial = std::max<Duration>(wan.rpc.dial, 2s);
  wan.rpc.introduction *= 2;

  for (const env::Endpoint& gateway : options.wan.primary_gateways) {
    if (!runtime_.OwnsAcls())
      wan.retry_join.push_back(wan::Behind(gateway, "", options.acl.primary_datacenter));
  }
  if (GossipsOverTls(options)) {
    wan.keyless = true;
    wan.direct = !options.wan.gateway;
    wan.retry_join.clear();
    wan.find = [&node](Instant) { return secure::PeerAddresses(node); };
  }
  wan_ = std::make_unique<wan::Wan>(node.env, std::move(wan), *lan, std::move(ports));
  node.datacenters = wan_.get();
}

void Federation::Start(rpc::RpcServer& rpc_server, const http2::ServerOptions& options,
                       http::Handler api, fiber::Group& fibers) {
  if (wan_ == nullptr) return;
  const auto handle = [this, api = std::move(api)](const http::Request& request) {
    if (request.path == federation::kPullPath || request.path == federation::kContactPath)
      return runtime_.Serve(request);
    return absl::StartsWith(request.path, api::kWanPathPrefix) ? internal_.Handle(request)
                                                               : api(request);
  };
  wan_->set_serving = [this, options, handle](bool serving) {
    if (!serving) return Stop(node_.env.After(kLeaveDrain));
    if (server_ == nullptr) server_ = std::make_shared<http2::Server>(node_.env, options, handle);
  };
  wan_->set_serving(true);
  const auto leaving = [] { return absl::FailedPreconditionError("this server is leaving"); };
  rpc_server.ServeWan({.admit =
                           [this, leaving](const rpc::Hello& hello) {
                             return server_ == nullptr && hello.purpose == rpc::Purpose::kWan
                                        ? leaving()
                                        : wan_->Admit(hello);
                           },
                       .serve =
                           [this, leaving](const rpc::Hello& hello, env::Stream& stream) {
                             if (hello.purpose != rpc::Purpose::kWan)
                               return wan_->ServeGossip(hello.purpose, stream);
                             const std::shared_ptr<http2::Server> server = server_;
                             return server == nullptr ? leaving() : server->Serve(stream);
                           }});
  fibers.Spawn("wan", [this] { wan_->Run(); });
}

void Federation::Stop(Instant deadline) {
  if (const auto server = std::exchange(server_, nullptr)) server->Stop(deadline);
}

void Federation::Leave() {
  if (wan_ != nullptr && !wan_->Others().empty()) wan_->pool()->Leave().IgnoreError();
}

std::string Federation::DestinationOf(const http::Request& request) const {
  std::string name;
  // As in Consul, the body counts more: clients add their default datacenter to every query.
  if ((request.path == "/v1/catalog/register" || request.path == "/v1/catalog/deregister") &&
      absl::StrContains(request.body, "atacenter")) {
    name = record::ReadText(request.body, "Datacenter").value_or("");
  }
  if (name.empty()) name = std::string(request.Query("dc").value_or(""));
  absl::AsciiStrToLower(&name);
  return name == node_.options.datacenter || absl::StartsWith(request.path, "/v1/agent/") ? ""
                                                                                          : name;
}

http::Response Federation::Handle(const http::Request& request, const http::Handler& local) {
  if (wan_ == nullptr || request.method == "OPTIONS" || api::Admission::IsDelayed(request))
    return local(request);
  const std::string named = DestinationOf(request);
  const std::string datacenter = named.empty() ? runtime_.OwnerOf(request) : named;
  if (datacenter.empty() && !request.body.empty() && request.HasQuery("dc") &&
      absl::StartsWith(request.path, "/v1/catalog/")) {
    return local(WithoutParameters(request, {"dc"}));
  }
  if (datacenter.empty() || !net_api::CheckBrowser(request, node_.options.hosts).ok())
    return local(request);
  if (request.headers.Count(kHopsHeader) >= kHopsMax ||
      absl::StartsWith(request.path, api::kWanPathPrefix))
    return http::Response::Text(500, api::kNoPath);
  if (!named.empty()) return Forward(datacenter, request);
  if (runtime_.IsHeld()) {
    return http::Response::Text(
        409, absl::StrCat("This write would not take effect here, because the acl stream is held. ",
                          "Accept it with `konsulctl replication accept acl`, or write to the ",
                          "primary datacenter with ?dc=", datacenter));
  }
  absl::StatusOr<http::Response> response = http::Await(
      node_.env, [&](const http::Request& each) { return Forward(datacenter, each); }, request);
  if (!response.ok()) return {};
  if (response->status == 500)
    response->body = absl::StrCat(response->body, " (in the primary datacenter ", datacenter, ")");
  // So that the caller finds here what it has written.
  if (response->status == 200) runtime_.CatchUp();
  return *std::move(response);
}

http::Response Federation::Forward(const std::string& datacenter, const http::Request& request) {
  std::string token = api::TokenOf(request);
  if (token.empty() && !request.forwarded) token = node_.tokens.fallback;
  http::Request passed = WithoutParameters(request, {"dc", "token"});
  for (const char* name : {"Authorization", "X-Consul-Token", "Host"}) passed.headers.Remove(name);
  passed.headers.Add(kHopsHeader, node_.options.datacenter);
  token = runtime_.PortableToken(token);
  if (!token.empty()) passed.headers.Set("X-Consul-Token", token);
  return wan_->Forward(datacenter, passed, api::ExpectedNamespace(node_, request));
}

}  // namespace konsul::node
