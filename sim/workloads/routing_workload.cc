// A model client (episode.h) for HTTP traffic in the mesh. It draws routers, splitters, resolvers,
// intentions and the health of instances. A sidecar and one gateway of each kind follow xDS, and
// must route and authorize sample requests as the config entries say (envoy_model.h).
#include <deque>
#include <functional>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/node/node.h"
#include "sim/workloads/envoy_model.h"
#include "sim/workloads/token_admin.h"

namespace konsul::workloads {
namespace {

constexpr uint64_t kUpstreamPort = 9001, kIngressPort = 9002, kSidecarPort = 9003;
constexpr uint64_t kGatewayPort = 9004, kExternalPort = 7;
constexpr int kRounds = 4, kSamples = 6;

struct Match {
  const char* json;
  bool (*holds)(const MeshRequest&);
  bool in_intentions = true;
};
constexpr Match kMatches[] = {
    {R"({"PathPrefix":"/a"})", [](auto& r) { return r.path.starts_with("/a"); }},
    {R"({"PathExact":"/a"})", [](auto& r) { return r.path == "/a"; }},
    {R"({"PathRegex":"/./c"})", [](auto& r) { return r.path.ends_with("/c"); }},
    {R"({"Methods":["PUT","POST"]})", [](auto& r) { return r.method != "GET"; }},
    {R"({"PathPrefix":"/b","Header":[{"Name":"x-user","Present":true}]})",
     [](auto& r) { return r.path.starts_with("/b") && !r.header.empty(); }},
    {R"({"Header":[{"Name":"x-user","Suffix":"n"}],"Methods":["GET"]})",
     [](auto& r) { return r.header == "ann" && r.method == "GET"; }},
    {R"({"Header":[{"Name":"x-user","Exact":"ann","Invert":true}]})",
     [](auto& r) { return r.header == "bob"; }},
    {R"({"QueryParam":[{"Name":"debug","Exact":"1"}]})", [](auto& r) { return r.parameter == "1"; },
     false}};

// Service 0 has subsets and may be split, 1 is plain, and 2 redirects to the subset v2 of 0.
struct Place {
  uint64_t service = 0;
  std::string subset;
};
struct Route {
  const Match* match;
  Place place;
  bool tuned;  // rewrites, retries, and so on
};
struct Intention {
  bool allow = false;  // if there are no permissions
  std::vector<std::pair<const Match*, bool>> permissions;
};

class Client {
 public:
  explicit Client(Episode& episode) : e_(episode) {}

  void Run() {
    const Site& site = e_.context().sites[0];
    const auto& nodes = site.agents.empty() || e_.OneIn(2) ? site.servers : site.agents;
    const env::Endpoint node = nodes[e_.Below(nodes.size())].http;
    e_.Through({node});
    SetUp();
    std::deque<MeshProxy> proxies;
    fiber::Group streams(e_.env().scheduler);
    for (const std::string& id : ProxyIds()) {
      MeshProxy& proxy = proxies.emplace_back(id, e_.OneIn(2), node, kManagementSecret);
      streams.Spawn("proxy", [&proxy, this] { proxy.Run(e_.env()); });
    }
    for (int round = 0; round < kRounds && e_.alive(); ++round) {
      ChangeRouting();
      ChangeIntentions();
      for (uint64_t port = 1; port <= 4; ++port) {
        if (round == 0 || e_.OneIn(2)) SetHealth(port);
      }
      Compare(proxies);
    }
    streams.Cancel();
    for (const std::string& id : ProxyIds()) e_.Put("/v1/agent/service/deregister/" + id, nullptr);
    e_.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", e_.Name("node", 0)));
  }

 private:
  std::string Service(uint64_t number) const { return e_.Name("up", number); }
  std::vector<std::string> ProxyIds() const {
    return {front_ + "-sidecar-proxy", e_.Name("ingress", 0), e_.Name("terminating", 0),
            e_.Name("mesh", 0)};
  }

  void Write(const char* kind, const std::string& name, const std::string& members) {
    e_.Put("/v1/config", Make(R"({"Kind":"$0","Name":"$1",$2})", kind, name, members));
  }

  void SetUp() {
    domain_ = TextAt(e_.Get("/v1/connect/ca/roots").json, "/TrustDomain");
    const std::string protocol = e_.Any({"http", "http2", "grpc"});
    for (const std::string& name : {front_, external_, Service(0), Service(1), Service(2)})
      Write("service-defaults", name, absl::Substitute(R"("Protocol":"$0")", protocol));
    WriteResolver();
    Write("service-resolver", Service(2),
          absl::Substitute(R"("Redirect":{"Service":"$0","ServiceSubset":"v2"})", Service(0)));
    const std::vector<std::string> ids = ProxyIds();
    host_ = e_.OneIn(2) ? "shop.example" : "";
    Write("ingress-gateway", ids[1],
          absl::Substitute(R"("TLS":{"Enabled":$0},"Listeners":[{"Port":$1,"Protocol":"$2",)"
                           R"("Services":[{"Name":"$3","Hosts":[$4]}]}])",
                           e_.OneIn(2), kIngressPort, protocol, Service(0),
                           host_.empty() ? "" : ToText(Json(host_))));
    Write("terminating-gateway", ids[2],
          absl::Substitute(R"("Services":[{"Name":"$0"}])", external_));
    RegisterInCatalog(
        absl::Substitute(R"("Service":{"Service":"$0","Port":$1})", external_, kExternalPort));
    const char* path = "/v1/agent/service/register";
    e_.Put(path, Make(R"({"Name":"$0","Port":80,"Connect":{"SidecarService":{"Port":$1,"Proxy":{
                          "Upstreams":[{"DestinationName":"$2","LocalBindPort":$3}]}}}})",
                      front_, kSidecarPort, Service(0), kUpstreamPort));
    size_t i = 0;
    for (const char* kind : {"ingress", "terminating", "mesh"})
      e_.Put(path,
             Make(R"({"Kind":"$0-gateway","Name":"$1","Port":$2})", kind, ids[++i], kGatewayPort));
  }

  void RegisterInCatalog(const std::string& members) {
    e_.Put("/v1/catalog/register",
           Make(R"({"Node":"$0","Address":"192.0.2.9",$1})", e_.Name("node", 0), members));
  }

  // Port 1 is in the subset v1, ports 2 and 3 in v2, and port 4 is of service 1.
  void SetHealth(uint64_t port) {
    health_[port] = e_.Any({"passing", "passing", "warning", "critical"});
    RegisterInCatalog(absl::Substitute(
        R"("Service":{"Kind":"connect-proxy","ID":"p$0","Service":"$1-proxy","Port":$0,)"
        R"("Meta":{"v":"$2"},"Proxy":{"DestinationServiceName":"$1"}},)"
        R"("Check":{"CheckID":"c$0","Name":"c","ServiceID":"p$0","Status":"$3"})",
        port, Service(port / 4), port == 1 ? 1 : 2, health_[port]));
  }

  void WriteResolver() {
    default_subset_ = e_.Any({"", "v1"});
    fails_over_ = e_.OneIn(2);
    Write("service-resolver", Service(0),
          absl::Substitute(
              R"("DefaultSubset":"$0","Subsets":{"v1":{"Filter":"Service.Meta.v == 1"},)"
              R"("v2":{"Filter":"Service.Meta.v == 2","OnlyPassing":true}},"Failover":{$1},)"
              R"("LoadBalancer":$2)",
              default_subset_,
              fails_over_ ? absl::Substitute(R"("*":{"Service":"$0"})", Service(1)) : "",
              e_.Any({"null", R"({"Policy":"least_request"})",
                      R"({"Policy":"ring_hash","HashPolicies":[{"SourceIP":true}]})"})));
  }

  Place DrawPlace() {
    const uint64_t service = e_.OneIn(2) ? 0 : e_.Below(3);
    return {service, service == 0 ? e_.Any({"", "v1", "v2"}) : ""};
  }
  std::string MembersOf(const Place& place) const {
    return absl::Substitute(R"("Service":"$0","ServiceSubset":"$1")", Service(place.service),
                            place.subset);
  }

  void ChangeRouting() {
    WriteResolver();
    splits_.clear();
    if (e_.OneIn(3)) {
      e_.Write("DELETE", "/v1/config/service-splitter/" + Service(0));
    } else {
      const uint64_t weight = e_.Below(101);
      splits_ = {{weight, {0, e_.Any({"", "v1", "v2"})}}, {100 - weight, {1 + e_.Below(2), ""}}};
      Write("service-splitter", Service(0),
            absl::Substitute(R"("Splits":[{"Weight":$0,$1},{"Weight":$2,$3}])", weight,
                             MembersOf(splits_[0].second), 100 - weight,
                             MembersOf(splits_[1].second)));
    }
    routes_.resize(e_.Below(4));
    std::vector<std::string> items;
    for (Route& route : routes_) {
      route = {&kMatches[e_.Below(std::size(kMatches))], DrawPlace(), e_.OneIn(2)};
      items.push_back(absl::Substitute(
          R"({"Match":{"HTTP":$0},"Destination":{$1$2$3}})", route.match->json,
          MembersOf(route.place), Rewrites(route) ? R"(,"PrefixRewrite":"/new")" : "",
          route.tuned ? R"(,"RequestTimeout":"3s","NumRetries":2,"RetryOnConnectFailure":true,)"
                        R"("RequestHeaders":{"Set":{"x-share":"5%"}})"
                      : ""));
    }
    Write("service-router", Service(0),
          absl::StrCat(R"("Routes":[)", absl::StrJoin(items, ","), "]"));
  }
  static bool Rewrites(const Route& route) { return route.tuned && route.match == kMatches; }

  void ChangeIntentions() {
    intentions_.clear();
    std::vector<std::string> sources;
    for (const char* source : {"ann", "bob", "*"}) {
      if (!sources.empty() && e_.OneIn(3)) continue;
      Intention& intention = intentions_[source] = {e_.OneIn(2)};
      std::vector<std::string> items;
      for (uint64_t count = e_.Below(4); count > 0; --count) {
        const Match& match = kMatches[e_.Below(std::size(kMatches))];
        if (!match.in_intentions) continue;
        const bool allow = intention.permissions.emplace_back(&match, e_.OneIn(2)).second;
        items.push_back(
            absl::Substitute(R"({"Action":"$0","HTTP":$1})", allow ? "allow" : "deny", match.json));
      }
      sources.push_back(absl::Substitute(R"({"Name":"$0","Action":"$1","Permissions":[$2]})",
                                         source,
                                         !items.empty()    ? ""
                                         : intention.allow ? "allow"
                                                           : "deny",
                                         absl::StrJoin(items, ",")));
    }
    for (const std::string& name : {front_, external_})
      Write("service-intentions", name,
            absl::StrCat(R"("Sources":[)", absl::StrJoin(sources, ","), "]"));
  }

  std::string Healthy(uint64_t service, const std::string& subset) const {
    std::set<uint64_t> ports;
    for (const auto& [port, status] : health_) {
      if (port / 4 == service && (subset.empty() || (subset == "v1") == (port == 1)) &&
          status != "critical" && (subset != "v2" || status == "passing"))
        ports.insert(port);
    }
    return absl::StrJoin(ports, " ");
  }

  std::string Resolve(Place place) const {
    if (place.service == 2) place = {0, "v2"};
    if (place.service == 1) return Healthy(1, "");
    const std::string ports = Healthy(0, place.subset.empty() ? default_subset_ : place.subset);
    return ports.empty() && fails_over_ ? Healthy(1, "") : ports;
  }

  Json RouteOf(const MeshRequest& request) const {
    const auto found =
        absl::c_find_if(routes_, [&](const Route& each) { return each.match->holds(request); });
    const Route route = found == routes_.end() ? Route{nullptr, {}, false} : *found;
    std::map<std::string, uint64_t> weights;
    if (route.place.service == 0 && route.place.subset.empty()) {
      for (const auto& [weight, place] : splits_) {
        if (weight > 0) weights[Resolve(place)] += 100 * weight;
      }
    }
    if (weights.empty()) weights[Resolve(route.place)] = 10'000;
    return boost::json::object{{"Targets", absl::StrJoin(weights, ", ", absl::PairFormatter(": "))},
                               {"Rewrite", Rewrites(route) ? "/new" : ""},
                               {"Timeout", route.tuned ? 3 : 0},
                               {"Retries", route.tuned ? 2 : 0},
                               {"RetryOn", route.tuned ? "connect-failure" : ""},
                               {"Header", route.tuned ? "5%%" : ""}};
  }

  bool Allows(const std::string& source, const MeshRequest& request) const {
    const auto found = intentions_.find(intentions_.contains(source) ? source : "*");
    if (found == intentions_.end()) return false;
    for (const auto& [match, allow] : found->second.permissions) {
      if (match->holds(request)) return allow;
    }
    return found->second.permissions.empty() && found->second.allow;
  }

  void Compare(const std::deque<MeshProxy>& proxies) {
    const EnvoyModel sidecar(proxies[0]), ingress(proxies[1]), terminating(proxies[2]),
        mesh(proxies[3]);
    const std::string datacenter = e_.context().experiment.datacenters[0].name;
    const auto sni = [&](const std::string& name) {
      return absl::StrCat(name, ".default.", datacenter, ".internal.", domain_);
    };
    boost::json::object expected;
    std::map<std::string, std::function<Json()>> views;
    const auto expect = [&](const std::string& name, Json value, std::function<Json()> view) {
      expected[name] = std::move(value);
      views[name] = std::move(view);
    };
    for (int i = 0; i < kSamples; ++i) {
      const MeshRequest request = {e_.Any({"GET", "PUT"}), e_.Any({"/a", "/a/c", "/b", "/b/c"}),
                                   e_.Any({"", "ann", "bob"}), e_.Any({"", "1"})};
      const std::string source = e_.Any({"ann", "bob", "eve"});
      const std::string peer =
          absl::StrCat("spiffe://", domain_, "/ns/default/dc/dc9/svc/", source);
      const std::string about = absl::StrCat(" ", source, " ", request.method, " ", request.path,
                                             " ", request.header, " ", request.parameter);
      const bool allowed = Allows(source, request);
      const std::string host = host_.empty() ? Service(0) + ".ingress.consul" : host_;
      expect("upstream" + about, RouteOf(request),
             [=] { return sidecar.Route(kUpstreamPort, "", request); });
      expect("ingress" + about, RouteOf(request),
             [=] { return ingress.Route(kIngressPort, host, request); });
      expect("inbound" + about, allowed,
             [=] { return sidecar.Admits(kSidecarPort, "", peer, request); });
      expect("terminating" + about, allowed, [=, name = sni(external_)] {
        return terminating.Admits(kGatewayPort, name, peer, request);
      });
      e_.Expect(
          At(e_.Get(absl::StrCat("/v1/connect/intentions/explain?source=", source, "&destination=",
                                 front_, "&method=", request.method, "&path=", request.path,
                                 request.header.empty() ? "" : "&header=x-user:", request.header))
                 .json,
             "/Allowed"),
          allowed);
    }
    expect("external", Json(absl::StrCat(kExternalPort)),
           [&] { return Json(terminating.PortsOf(sni(external_))); });
    for (const std::string subset : {"v1", "v2"}) {
      expect("mesh gateway " + subset, Json(Healthy(0, subset)),
             [&, subset] { return Json(mesh.PortsOf(sni(subset + "." + Service(0)))); });
    }
    e_.Await(
        e_.calm() ? 60s : 5s,
        [&] {
          boost::json::object seen;
          for (const auto& [name, view] : views) seen[name] = view();
          return seen;
        },
        expected);
  }

  Episode& e_;
  const std::string front_ = e_.Name("front", 0), external_ = e_.Name("external", 0);
  std::string domain_, host_, default_subset_;
  bool fails_over_ = false;
  std::map<uint64_t, std::string> health_;  // by port
  std::vector<std::pair<uint64_t, Place>> splits_;
  std::vector<Route> routes_;
  std::map<std::string, Intention> intentions_;  // by source
};

constexpr Model kRoutingModel = {
    .setting = "routingModel",
    .oracle = "routing-model",
    .run = [](Episode& episode, const std::string&) { Client(episode).Run(); },
    .configure =
        [](node::Options& options) {
          options.mesh.grpc = {{options.http.front().host, kXdsPort}};
        }};

}  // namespace

WorkloadType RoutingModel() { return ModelType<kRoutingModel>(); }

}  // namespace konsul::workloads
