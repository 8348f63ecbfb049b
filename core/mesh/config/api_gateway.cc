#include "core/mesh/config/api_gateway.h"

#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/mesh/config/chain_parts.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/config/warnings.h"
#include "core/mesh/defaults/hosts.h"
#include "core/record/json_view.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using record::JsonView;

// Why a condition is false; no reason: it is true.
struct Problem {
  std::string reason, message;
  explicit operator bool() const { return !reason.empty(); }
};

json::object Condition(const char* type, const Problem& problem, const char* healthy,
                       json::object resource = {}) {
  json::object out = {{"Type", type},
                      {"Status", problem ? "False" : "True"},
                      {"Reason", problem ? problem.reason : type},
                      {"Message", problem ? problem.message : healthy}};
  if (resource.empty()) return out;
  resource["Kind"] = std::string(kApiGateway);
  UnfoldName(resource, "Name", false);
  out["Resource"] = std::move(resource);
  return out;
}

json::array ServicesOf(const json::object& route) {
  json::array services = JsonView(route, "Services").Array();
  for (const JsonView rule : JsonView(route, "Rules").List()) {
    for (const json::value& each : rule["Services"].Array()) services.push_back(each);
  }
  return services;
}

// Whether an element of the route's Parents selects this listener, and the route suits it.
bool Suits(const json::object& route, JsonView parent, JsonView listener) {
  const std::string name = listener["Name"].Text(), pattern = listener["Hostname"].Text("*");
  const std::vector<std::string> hosts = JsonView(route, "Hostnames").Texts();
  return absl::EqualsIgnoreCase(parent["SectionName"].Text(name), name) &&
         JsonView(route, "Kind").Text() == listener["Protocol"].Text() + "-route" &&
         (hosts.empty() || absl::c_any_of(hosts, [&](const std::string& host) {
            return central::CoversHost(pattern, host) || central::CoversHost(host, pattern);
          }));
}

class Binder {
 public:
  explicit Binder(Entries& entries) : entries_(entries) {}

  absl::StatusOr<json::object> Bind(json::object gateway) {
    json::array listeners;
    size_t bytes = 0;
    for (const JsonView from : JsonView(gateway, "Listeners").List()) {
      json::object& listener = listeners.emplace_back(from.Object()).get_object();
      json::array certificates, services;
      KONSUL_ASSIGN_OR_RETURN(const Problem problem, OfListener(from, certificates));
      if (problem) continue;
      if (!certificates.empty()) listener["TLS"].as_object()["Certificates"] = certificates;
      KONSUL_ASSIGN_OR_RETURN(json::array routes, RoutesOf(gateway, from));
      if (from["Protocol"].Text() == "tcp" && routes.size() > 1) routes.resize(1);
      for (const json::value& route : routes) {
        for (json::value& each : ServicesOf(route.get_object()))
          services.push_back(std::move(each));
      }
      bytes += json::serialize(routes).size();
      if (bytes > kGatewayBytesMax) {
        return absl::OutOfRangeError(absl::StrCat("The gateway's routes exceed ", kGatewayBytesMax,
                                                  " bytes; use several gateways"));
      }
      listener["Routes"] = std::move(routes);
      listener["Services"] = std::move(services);
    }
    gateway["Listeners"] = std::move(listeners);
    gateway["JWTProviders"] = providers_;
    return gateway;
  }

  absl::StatusOr<json::array> GatewayStatus(const json::object& gateway) {
    json::array conditions, unused;
    Problem any;
    for (const JsonView listener : JsonView(gateway, "Listeners").List()) {
      const json::object self = {{"Name", gateway.at("Name")},
                                 {"SectionName", listener["Name"].Text()}};
      KONSUL_ASSIGN_OR_RETURN(const Problem problem, OfListener(listener, unused));
      conditions.push_back(Condition("ResolvedRefs", problem, "resolved refs", self));
      if (problem)
        any = {absl::StrCat(absl::StripSuffix(problem.reason, "Ref"), "s"), problem.message};
      json::object conflict =
          Condition("Conflicted", {"NoConflict", "listener has no route conflicts"}, "", self);
      if (listener["Protocol"].Text() == "tcp") {
        KONSUL_ASSIGN_OR_RETURN(const json::array routes, RoutesOf(gateway, listener));
        if (routes.size() > 1) {
          conflict =
              Condition("Conflicted", {}, "a tcp listener serves only its oldest route", self);
          conflict["Reason"] = "RouteConflict";
        }
      }
      conditions.push_back(std::move(conflict));
    }
    conditions.insert(conditions.begin(), Condition("Accepted", any, "gateway is valid"));
    return conditions;
  }

  absl::StatusOr<json::array> RouteStatus(const json::object& route) {
    KONSUL_ASSIGN_OR_RETURN(const Problem own, OfRoute(route));
    const bool accepted = !own || own.reason == "JWTProvidersNotFound";
    json::array conditions;
    KONSUL_ASSIGN_OR_RETURN(const Problem partial, OfParts(route));
    conditions.push_back(Condition("Accepted", accepted ? partial : own, "route is valid"));
    for (const JsonView parent : JsonView(route, "Parents").List()) {
      KONSUL_ASSIGN_OR_RETURN(Problem problem, OfParent(route, parent));
      if (own && !problem) problem = {accepted ? own.reason : "FailedToBind", own.message};
      conditions.push_back(
          Condition("Bound", problem, "successfully bound route", parent.Object()));
    }
    if (conditions.size() == 1) {
      conditions.push_back(Condition("Bound", {"GatewayNotFound", "the route has no Parents"}, ""));
    }
    return conditions;
  }

 private:
  absl::StatusOr<Problem> OfProviders(const json::object& part, const char* reason) {
    KONSUL_ASSIGN_OR_RETURN(const std::string missing, AddProviders(entries_, part, providers_));
    return missing.empty() ? Problem()
                           : Problem{reason, NameOf(kJwtProvider, missing) + " does not exist"};
  }

  absl::StatusOr<Problem> OfListener(JsonView listener, json::array& certificates) {
    for (const JsonView each : listener["TLS"]["Certificates"].List()) {
      const std::string name = each["Name"].Text();
      const std::string kind = each["Kind"].Text(kInlineCertificate);
      KONSUL_ASSIGN_OR_RETURN(const json::object* found, entries_.Find(kind, name));
      if (found == nullptr)
        return Problem{"InvalidCertificateRef", NameOf(kind, name) + " does not exist"};
      certificates.push_back(*found);
    }
    return OfProviders(listener.Object(), "InvalidJWTProviderRef");
  }

  absl::StatusOr<Problem> OfRoute(const json::object& route) {
    const json::array services = ServicesOf(route);
    const bool responds = absl::c_any_of(JsonView(route, "Rules").List(), [](JsonView rule) {
      return !!rule["Filters"]["Respond"];
    });
    if (services.empty() && !responds)
      return Problem{"NoUpstreamServicesTargeted", "the route has no Services"};
    const bool http = JsonView(route, "Kind").TextView() == kHttpRoute;
    for (const json::value& each : services) {
      const std::string name = JsonView(each)["Name"].Text();
      const absl::StatusOr<ChainOutline> chain = OutlineOf(entries_, name);
      if (absl::IsFailedPrecondition(chain.status())) {
        return Problem{"InvalidDiscoveryChain", std::string(chain.status().message())};
      }
      KONSUL_RETURN_IF_ERROR(chain.status());
      if (http ? IsHttp(chain->protocol) : !chain->routes) continue;
      return Problem{
          "InvalidDiscoveryChain",
          absl::StrCat("service ", InQuotes(name),
                       http
                           ? " needs the Protocol http, http2 or grpc in its service-defaults entry"
                           : " has a router or splitter, so it needs an http-route")};
    }
    return OfProviders(route, "JWTProvidersNotFound");
  }

  // A part that does not work. The route stays bound, or a less specific one would get its
  // requests.
  absl::StatusOr<Problem> OfParts(const json::object& route) {
    if (std::string warning = HeaderWarningOf(route); !warning.empty())
      return Problem{"UnsupportedValue", std::move(warning)};
    for (const json::value& each : ServicesOf(route)) {
      const std::string name = JsonView(each)["Name"].Text();
      KONSUL_ASSIGN_OR_RETURN(const json::object* defaults, entries_.Find(kServiceDefaults, name));
      if (defaults == nullptr || !defaults->contains("Destination")) continue;
      return Problem{"UnsupportedValue",
                     absl::StrCat("service ", InQuotes(name),
                                  " is a Destination, which only transparent proxies reach; "
                                  "register it in the catalog instead")};
    }
    return Problem();
  }

  absl::StatusOr<Problem> OfParent(const json::object& route, JsonView parent) {
    const std::string name = parent["Name"].Text();
    KONSUL_ASSIGN_OR_RETURN(const json::object* gateway, entries_.Find(kApiGateway, name));
    if (gateway == nullptr)
      return Problem{"GatewayNotFound", NameOf(kApiGateway, name) + " does not exist"};
    std::string why = "no listener has the route's SectionName, protocol and host names";
    for (const JsonView listener : JsonView(*gateway, "Listeners").List()) {
      if (!Suits(route, parent, listener)) continue;
      json::array unused;
      KONSUL_ASSIGN_OR_RETURN(const Problem problem, OfListener(listener, unused));
      why = problem.message;
      if (problem) continue;
      if (listener["Protocol"].Text() != "tcp") return Problem();
      KONSUL_ASSIGN_OR_RETURN(const json::array routes, RoutesOf(*gateway, listener));
      if (routes.empty() || routes[0].at("Name") == route.at("Name")) return Problem();
      why = "the listener serves " + NameOf(kTcpRoute, JsonView(routes[0])["Name"].Text());
    }
    return Problem{"FailedToBind", why};
  }

  // The oldest first, so that a new route takes no traffic from an equal one. A route that lacks a
  // provider stays and denies its requests, which would otherwise fall to a less specific route.
  absl::StatusOr<json::array> RoutesOf(const json::object& gateway, JsonView listener) {
    json::array routes;
    const auto add = [&](const json::object& route) -> absl::Status {
      for (const JsonView parent : JsonView(route, "Parents").List()) {
        if (!absl::EqualsIgnoreCase(parent["Name"].Text(), JsonView(gateway, "Name").Text()) ||
            !Suits(route, parent, listener))
          continue;
        KONSUL_ASSIGN_OR_RETURN(const Problem problem, OfRoute(route));
        if (!problem || problem.reason == "JWTProvidersNotFound") routes.push_back(route);
        break;
      }
      return absl::OkStatus();
    };
    KONSUL_RETURN_IF_ERROR(entries_.ForEach(listener["Protocol"].Text() + "-route", add));
    std::stable_sort(routes.begin(), routes.end(), [](const json::value& a, const json::value& b) {
      return a.at("CreateIndex").get_uint64() < b.at("CreateIndex").get_uint64();
    });
    return routes;
  }

  Entries& entries_;
  json::object providers_;
};

}  // namespace

bool HasStatus(absl::string_view kind) {
  return kind == kApiGateway || kind == kHttpRoute || kind == kTcpRoute;
}

absl::StatusOr<json::object> WithStatus(Entries& entries, const Entry& entry) {
  json::object shown = entry.Shown();
  if (!HasStatus(entry.kind)) return shown;
  Binder binder(entries);
  KONSUL_ASSIGN_OR_RETURN(shown["Status"].emplace_object()["Conditions"],
                          entry.kind == kApiGateway ? binder.GatewayStatus(entry.Json())
                                                    : binder.RouteStatus(entry.Json()));
  return shown;
}

absl::StatusOr<json::object> BindGateway(Entries& entries, absl::string_view name) {
  KONSUL_ASSIGN_OR_RETURN(const json::object* gateway, entries.Find(kApiGateway, name));
  if (gateway == nullptr) return json::object();
  return Binder(entries).Bind(*gateway);
}

absl::StatusOr<std::string> AddProviders(Entries& entries, const json::object& part,
                                         json::object& providers) {
  std::string missing;
  for (std::vector<const json::object*> open = {&part}; !open.empty();) {
    const json::object& owner = *open.back();
    open.pop_back();
    for (const auto& member : owner) {
      if (const json::object* inner = member.value().if_object()) open.push_back(inner);
      for (const JsonView each : JsonView(member.value()).List()) open.push_back(&each.Object());
    }
    for (const JsonView each : JsonView(owner, "JWT")["Providers"].List()) {
      const std::string name = absl::AsciiStrToLower(each["Name"].Text());
      KONSUL_ASSIGN_OR_RETURN(const json::object* found, entries.Find(kJwtProvider, name));
      if (found == nullptr) missing = name;
      if (found != nullptr && !providers.contains(name)) providers[name] = *found;
    }
  }
  return missing;
}

}  // namespace konsul::mesh
