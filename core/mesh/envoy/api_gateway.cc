// The listeners and routes of an API gateway, from the response of /v1/mesh/api-gateway.
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/mesh/defaults/hosts.h"
#include "core/mesh/envoy/parts.h"
#include "re2/re2.h"

namespace konsul::envoy {
namespace {

using Upstreams = std::map<std::string, const proxycfg::Upstream*>;  // by key

// Higher for the more specific pattern; -1 if it does not cover `domain`.
int Specificity(const std::string& pattern, const std::string& domain) {
  if (!central::CoversHost(pattern, domain)) return -1;
  return static_cast<int>(pattern.size()) + (pattern.starts_with('*') ? 0 : 1);
}

// A match of an http-route, as the Match.HTTP of a service-router.
Message AsRouterMatch(JsonView match) {
  const auto member = [](JsonView from) {
    std::string name = from["Match"].Text("prefix");
    name[0] = absl::ascii_toupper(static_cast<unsigned char>(name[0]));
    return name;
  };
  Message http;
  http.SetText("Path" + member(match["Path"]), match["Path"]["Value"]);
  if (match["Path"]["Segments"].IsTrue()) http.Set("Segments", true);
  if (match["Method"]) http.Add("Methods", match["Method"].Text());
  for (const auto& [from, to] : {std::pair("Headers", "Header"), {"Query", "QueryParam"}}) {
    for (const JsonView each : match[from].List())
      http.Add(to, Message(each.Object()).SetText(member(each), each["Value"]));
  }
  return http;
}

// One match of one rule of an http-route.
struct Candidate {
  int host;
  JsonView rule, match;

  // The order of the Kubernetes Gateway API.
  auto Rank() const {
    return std::tuple(host, match["Path"]["Match"].TextView() == "exact",
                      match["Path"]["Value"].Text("/").size(), !!match["Method"],
                      match["Headers"].Array().size(), match["Query"].Array().size());
  }
  // A service's own filter replaces the rule's.
  JsonView Filter(JsonView service, const char* name) const {
    return service["Filters"][name] ? service["Filters"][name] : rule["Filters"][name];
  }
};

// Adds a URLRewrite's path to the member `action` of a route.
void RewritePath(JsonView rewrite, JsonView matched, const std::string& action, Message& route) {
  std::string path = rewrite["Path"].Text();
  if (path.empty()) return;
  if (path[0] != '/') path.insert(0, "/");  // Consul accepts such a path
  std::string pattern = "^.*()$";
  if (!rewrite["WholePath"].IsTrue() && matched["Match"].Text("prefix") == "prefix") {
    // Rewriting /v1 to / must not turn /v1/x into //x, nor / to /v1 turn /x into /v1x.
    const std::string prefix = matched["Value"].Text("/");
    pattern = absl::StrCat("^", RE2::QuoteMeta(std::string(absl::StripSuffix(prefix, "/"))),
                           path.ends_with('/') ? "/?" : "", "(.*)$");
  }
  route.Set(action + ".regex_rewrite.pattern.regex", pattern)
      .Set(action + ".regex_rewrite.substitution",
           absl::StrReplaceAll(path, {{"\\", "\\\\"}}) + "\\1");
}

// The action of a Respond filter whose status is 3xx.
Message Redirect(JsonView respond, JsonView listener) {
  const std::map<int64_t, const char*> codes = {{301, "MOVED_PERMANENTLY"},
                                                {302, "FOUND"},
                                                {303, "SEE_OTHER"},
                                                {307, "TEMPORARY_REDIRECT"},
                                                {308, "PERMANENT_REDIRECT"}};
  Message redirect("response_code", codes.at(respond["Status"].Count()));
  redirect.SetText("scheme_redirect", respond["Scheme"])
      .SetText("host_redirect", respond["Hostname"]);
  const int64_t own = listener["Port"].Count(), own_default = listener["TLS"] ? 443 : 80;
  int64_t implied = own_default, port = own;
  if (respond["Scheme"]) {
    implied = respond["Scheme"].TextView() == "https" ? 443 : 80;
    port = implied;
  }
  if (respond["Port"]) port = respond["Port"].Count();
  const bool keeps_own_port = !respond["Hostname"] && own != own_default;
  if (port != implied || keeps_own_port) redirect.Set("port_redirect", port);
  return redirect;
}

Message ServiceRoute(Context& context, const Upstreams& upstreams, JsonView listener,
                     const Candidate& from, JsonView service) {
  Message destination(from.Filter(service, "RetryFilter").Object());
  for (const auto& each : from.Filter(service, "TimeoutFilter").Object())
    destination.json[each.key()] = each.value();
  const boost::json::value value =
      Message("Match.HTTP", AsRouterMatch(from.match)).Set("Destination", destination).json;
  const JsonView definition(value);
  const JsonView respond = from.Filter(service, "Respond"),
                 rewrite = from.Filter(service, "URLRewrite");
  const auto found = upstreams.find(service["Name"].Text());
  Message route("match", RouteMatch(definition["Match"]["HTTP"]));
  if (respond && respond["Status"].Count() < 400) {
    route.Set("redirect", Redirect(respond, listener));
    RewritePath(rewrite, from.match["Path"], "redirect", route);
  } else if (respond || found == upstreams.end()) {
    route.Set("direct_response.status", respond ? respond["Status"].Count() : 503);
  } else {
    // The http-route takes the place of the service's router, whose last route is the default one.
    const JsonView chain(found->second->chain.get());
    const std::string start = chain["StartNode"].Text();
    const std::vector<JsonView> routed = chain["Nodes"][start]["Routes"].List();
    route = Route(context, *found->second, definition,
                  routed.empty() ? start : routed.back()["NextNode"].Text());
    RewritePath(rewrite, from.match["Path"], "route", route);
    route.SetText("route.host_rewrite_literal", rewrite["Hostname"]);
  }
  for (const JsonView owner : {from.rule, service}) {
    for (const auto& [side, member] :
         {std::pair("Filters", "RequestHeaders"), {"ResponseFilters", "ResponseHeaders"}}) {
      for (const JsonView each : owner[side]["Headers"].List()) {
        const boost::json::value changes = Message(member, Message(each.Object())).json;
        ChangeHeaders(context, JsonView(changes), central::Author::kOwnerOfProxy, route);
      }
    }
  }
  return route;
}

void RemoveTokens(JsonView provider, Message& route) {
  if (!provider["Locations"]) route.Add("request_headers_to_remove", "authorization");
  for (const JsonView each : provider["Locations"].List()) {
    if (each["Header"] && !each["Header"]["Forward"].Bool())
      route.Add("request_headers_to_remove", each["Header"]["Name"].Text());
  }
}

// The listener's Override always applies, and its Default unless the route has a requirement.
void RequireTokens(const Context& context, JsonView listener, JsonView own, Message& route) {
  const JsonView providers = context.Entry("api-gateway", context.identity)["JWTProviders"];
  Message all;
  for (const JsonView jwt : {listener["Override"]["JWT"], own ? own : listener["Default"]["JWT"]}) {
    if (jwt) all.Add("and_rules.rules", JwtPermission(jwt["Providers"].List()));
    for (const JsonView each : jwt["Providers"].List())
      RemoveTokens(providers[absl::AsciiStrToLower(each["Name"].Text())], route);
  }
  if (all.json.empty()) return;
  SetRbac(Message("action", "ALLOW")
              .Put("policies", "jwt",
                   Message().Add("principals", Message("any", true)).Add("permissions", all)),
          route);
}

Message HostOf(Context& context, const Upstreams& upstreams, JsonView listener,
               const std::string& domain) {
  std::vector<Candidate> candidates;
  for (const JsonView route : listener["Routes"].List()) {
    context.Work(1 + route["Hostnames"].Array().size());
    int host = route["Hostnames"] ? -1 : 0;
    for (const std::string& each : route["Hostnames"].Texts())
      host = std::max(host, Specificity(each, domain));
    if (host < 0) continue;
    for (const JsonView rule : route["Rules"].List()) {
      for (const JsonView match : rule["Matches"].List()) candidates.push_back({host, rule, match});
      if (!rule["Matches"]) candidates.push_back({host, rule, {}});
    }
  }
  std::stable_sort(candidates.begin(), candidates.end(),
                   [](const Candidate& a, const Candidate& b) { return a.Rank() > b.Rank(); });
  Message host = Message("name", domain).Add("domains", domain);
  for (const Candidate& each : candidates) {
    std::vector<JsonView> services = each.rule["Services"].List();
    const auto idle = [](JsonView service) { return service["Weight"].Number() <= 0; };
    if (!absl::c_all_of(services, idle)) std::erase_if(services, idle);
    if (services.empty()) services.emplace_back();
    const auto weight = [](JsonView service) { return std::max(service["Weight"].Number(), 1.0); };
    double total = 0, sum = 0;
    for (const JsonView service : services) total += weight(service);
    // A route for each service, which may have filters and splits of its own. Envoy draws one
    // number per request, so the shares add up.
    for (const JsonView service : services) {
      context.Work(Context::kMessageSteps);
      Message route = ServiceRoute(context, upstreams, listener, each, service);
      RequireTokens(context, listener, each.Filter(service, "JWT"), route);
      sum += weight(service);
      if (sum < total) {
        route.Set("match.runtime_fraction.default_value",
                  Message("numerator", static_cast<int64_t>(sum / total * 1e6))
                      .Set("denominator", "MILLION"));
      }
      host.Add("routes", std::move(route));
    }
  }
  return host;
}

// The filter for the http listeners of one port. Adds its routes.
Message PortFilter(Context& context, const Upstreams& upstreams, JsonView providers,
                   const std::vector<JsonView>& listeners) {
  const std::string name = absl::StrCat(listeners[0]["Port"].Count());
  std::set<std::string> domains;
  int64_t headers_kb = 0;
  for (const JsonView listener : listeners) {
    headers_kb = std::max(headers_kb, listener["MaxRequestHeadersKB"].Count());
    domains.insert(listener["Hostname"].Text("*"));
    for (const JsonView route : listener["Routes"].List()) {
      for (const std::string& each : route["Hostnames"].Texts()) domains.insert(each);
    }
  }
  Message table = Message("name", name).Set("ignore_port_in_host_matching", true);
  for (const std::string& domain : domains) {
    // Only the most specific listener serves it, so that another cannot bypass that one's policy.
    const auto rank = [&](JsonView each) {
      return Specificity(each["Hostname"].Text("*"), domain);
    };
    const JsonView owner =
        *absl::c_max_element(listeners, [&](JsonView a, JsonView b) { return rank(a) < rank(b); });
    if (rank(owner) >= 0) table.Add("virtual_hosts", HostOf(context, upstreams, owner, domain));
  }
  context.Add(context.out.routes, std::move(table));
  std::vector<Message> filters;
  if (!providers.IsEmpty()) filters.push_back(JwtFilter(context, providers));
  filters.push_back(HttpRbac({"action", "DENY"}));  // denies nothing, unless the route does
  Message manager =
      HttpManager(context, "ingress_upstream_" + name, "http", name, std::move(filters));
  Normalize(context, manager);
  // Clients are outside the mesh: record their address, and ignore their x-envoy headers.
  JsonView hops = listeners[0]["TrustedProxyHops"];
  const boost::json::value none = 0;
  if (!hops && listeners[0]["TLS"]) hops = JsonView(none);  // the gateway itself knows the protocol
  TrustProxies(hops, manager);
  manager.Set("strip_trailing_host_dot", true);
  if (headers_kb > 0) manager.Set("max_request_headers_kb", std::min<int64_t>(headers_kb, 8192));
  return HttpFilter(std::move(manager));
}

}  // namespace

void AddApiGateway(Context& context, const std::set<std::string>& hosts) {
  const JsonView entry = context.Entry("api-gateway", context.identity);
  Upstreams upstreams;
  for (const proxycfg::Upstream& each : context.snapshot.upstreams) upstreams[each.id] = &each;
  std::map<int64_t, std::vector<JsonView>> ports;
  for (const JsonView each : entry["Listeners"].List()) ports[each["Port"].Count()].push_back(each);
  for (const auto& [port, listeners] : ports) {
    if (absl::c_none_of(listeners, [](JsonView each) { return !!each["Routes"]; })) continue;
    const bool http = listeners[0]["Protocol"].Text() == "http";
    const auto target = upstreams.find(listeners[0].At("/Services/0/Name").Text());
    if (!http && target == upstreams.end()) continue;
    Message chain;
    chain.Add("filters", http ? PortFilter(context, upstreams, entry["JWTProviders"], listeners)
                              : UpstreamTcpProxy(context, *target->second));
    if (listeners[0]["TLS"]) {
      std::vector<JsonView> blocks;
      for (const JsonView each : listeners) blocks.push_back(each["TLS"]);
      chain.Set("transport_socket", InlineTls(context, blocks, http ? "http2" : "tcp"));
    }
    for (const std::string& host : hosts) {
      context.Add(
          context.out.listeners,
          Listener(context, "api", SocketAddress(host, port), false).Add("filter_chains", chain));
    }
  }
}

}  // namespace konsul::envoy
