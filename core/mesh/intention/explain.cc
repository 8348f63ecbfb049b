// /v1/connect/intentions/explain. Everything but the intentions is read through the HTTP API with
// the caller's token, so the response shows nothing that the caller could not read itself.
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/api/mesh.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/catalog/scans.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/store.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/intention/handlers.h"
#include "core/mesh/intention/intention.h"
#include "core/mesh/intention/permission.h"
#include "core/record/json_view.h"
#include "core/state/keys.h"
#include "core/state/level.h"

namespace konsul::intention {
namespace {

namespace json = boost::json;
using absl::StrCat;
using api::Access;
using api::Resource;
using mesh::Name;
using record::JsonView;

constexpr size_t kRequestBytesMax = 4096;  // of the path and the headers
constexpr size_t kRejectionsMax = 10;      // for each service
constexpr size_t kTargetsMax = 32;         // of the discovery chain; each costs a query

bool IsCritical(const json::value& check) {
  return JsonView(check)["Status"].TextView() == "critical";
}
bool IsHealthy(const json::value& instance) {
  return absl::c_none_of(JsonView(instance)["Checks"].Array(), IsCritical);
}

// For the commands that take a namespace only as a flag.
std::string Argument(const Name& name) {
  return StrCat(ShellWord(name.name),
                name.in_default() ? "" : " -namespace=" + ShellWord(name.space));
}

absl::StatusOr<HttpRequest> ParseHttpRequest(const http::Request& request) {
  const absl::string_view method = request.Query("method").value_or("");
  const absl::string_view path = request.Query("path").value_or("");
  if (!path.empty() && path[0] != '/') return absl::InvalidArgumentError("path must start with /");
  HttpRequest out{
      .method = method.empty() ? "GET" : absl::AsciiStrToUpper(method),
      .path = path.empty() ? "/" : std::string(path.substr(0, path.find_first_of("?#"))),
      .headers = {}};
  size_t bytes = path.size();
  for (const absl::string_view header : request.QueryAll("header")) {
    const size_t colon = header.find(':', 1);
    if (colon == header.npos) return absl::InvalidArgumentError("header must be NAME:VALUE");
    const auto [slot, added] =
        out.headers.try_emplace(absl::AsciiStrToLower(header.substr(0, colon)));
    absl::StrAppend(&slot->second, added ? "" : ",",
                    absl::StripAsciiWhitespace(header.substr(colon + 1)));
    bytes += header.size();
  }
  if (bytes <= kRequestBytesMax) return out;
  return absl::InvalidArgumentError(
      StrCat("path and headers must not exceed ", kRequestBytesMax, " bytes"));
}

// Collects the response to one request. All methods but Add suspend.
class Explainer {
 public:
  Explainer(api::Call& call, const Pair& pair)
      : call_(call), from_(Name::FromKey(pair.source)), to_(Name::FromKey(pair.destination)) {}

  absl::StatusOr<json::object> Run(const HttpRequest& request) {
    out_["Source"] = source_;
    out_["Destination"] = destination_;
    KONSUL_RETURN_IF_ERROR(CheckIntentions(request));
    CheckSource();
    CheckDestination();
    if (from_.peer.empty() && !from_.Covers(to_)) CheckProxies(from_, callers_, /*accepts=*/false);
    CheckProxies(to_, callees_, /*accepts=*/true);
    // A mistyped name is the likely reason for the other causes.
    std::stable_partition(causes_.begin(), causes_.end(), [](const json::value& cause) {
      return JsonView(cause)["Kind"].TextView() == "not-registered";
    });
    out_["Reachable"] = !blocked_;
    out_["Causes"] = std::move(causes_);
    return std::move(out_);
  }

 private:
  void Add(const char* kind, bool blocking, const std::string& message, const std::string& fix) {
    blocked_ |= blocking;
    causes_.emplace_back(
        json::object{{"Kind", kind}, {"Blocking", blocking}, {"Message", message}, {"Fix", fix}});
  }

  // For a command that may run in another namespace, where a bare name means another service.
  std::string Qualified(const Name& name) const {
    const bool plain =
        from_.in_default() && to_.in_default() && call_.caller.name_space == "default";
    return ShellWord((plain ? name : Name(name.space + "/" + name.name, "", name.peer)).Text());
  }

  // For a conclusion from the absence of instances, which ACLs may hide.
  void AddMissing(const char* kind, bool blocking, const std::string& message,
                  const std::string& fix) {
    const bool certain = catalog::ReadsAll(call_.caller, Resource::kNode) &&
                         catalog::ReadsAll(call_.caller, Resource::kService);
    Add(kind, blocking && certain,
        StrCat(message, certain ? "" : " (among the instances that the token can read)"), fix);
  }

  // Null, after adding a cause, if the request fails.
  json::value Get(const char* prefix, const Name& name,
                  std::vector<http::QueryParameter> query = {}) {
    const std::string path = prefix + name.name;
    query.push_back({"ns", name.space});
    if (!name.peer.empty()) query.push_back({"peer", name.peer});
    if (call_.request.HasQuery("stale")) query.push_back({"stale", ""});
    json::value body;
    const absl::Status status = call_.node.Find<api::Mesh>() == nullptr
                                    ? absl::UnavailableError("this node does not serve the mesh")
                                    : Query(call_, path, std::move(query), body).status();
    if (!status.ok())
      Add("unchecked", false, StrCat("Cannot read ", path, ": ", status.message()), "");
    return body;
  }

  absl::Status CheckIntentions(const HttpRequest& request) {
    const auto query = [](const state::ReadTxn&, state::WatchSet&) -> absl::StatusOr<Index> {
      return Index(1);
    };
    KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call_, query));
    call_.meta.reset();  // no index describes the whole response
    mesh::StoredEntries entries(*tables);
    KONSUL_ASSIGN_OR_RETURN(const auto found, Deciding(entries, from_.Key(), to_.Key()));
    const DefaultPolicy fallback = DefaultPolicy::Of(call_.node);
    const std::string by_default =
        StrCat("the default policy is ", fallback.action(), " (", fallback.origin, ")");
    absl::string_view action = fallback.action();
    std::string reason = StrCat("No intention matches, and ", by_default);
    std::string fix = StrCat("konsulctl intention create -replace -allow ", Qualified(from_), " ",
                             Qualified(to_));
    std::optional<size_t> permission;
    if (found) {
      const json::value intention = *found;
      const std::string name =
          StrCat("intention ", Name::OfSource(JsonView(intention)).Text(), " => ",
                 Name(JsonView(*found, "DestinationName").TextView(),
                      JsonView(*found, "DestinationNS").TextView())
                     .Text());
      const std::string line = StrCat(request.method, " ", request.path);
      const json::array& permissions = JsonView(*found, "Permissions").Array();
      for (size_t i = 0; i < permissions.size() && !permission; ++i) {
        KONSUL_RETURN_IF_ERROR(tables->Work(kRequestBytesMax));
        if (Applies(permissions[i], request)) permission = i;
      }
      if (permissions.empty() || permission) {
        action = permission ? JsonView(permissions[*permission])["Action"].TextView()
                            : JsonView(*found, "Action").TextView();
        const char* verb = action == "allow" ? " allows " : " denies ";
        reason = permission ? StrCat("Permission ", *permission + 1, " of the ", name, verb, line)
                            : StrCat("The ", name, verb, "the connection");
      } else {
        reason = StrCat("No permission of the ", name, " matches ", line, ", and ", by_default);
      }
      if (!permissions.empty()) {
        fix = StrCat("konsulctl config read -kind service-intentions -name ", Argument(to_),
                     " > intentions.json  # edit Permissions, then: konsulctl config write "
                     "intentions.json");
      }
    }
    KONSUL_ASSIGN_OR_RETURN(const json::object* own,
                            entries.Find(mesh::kServiceIntentions, to_.Key()));
    KONSUL_RETURN_IF_ERROR(tables->status());
    // Without intention:read, this is /v1/connect/intentions/check: the paths stay hidden, too.
    const bool readable = MayRead(rights_, {{"SourceName", from_.name},
                                            {"SourceNS", from_.space},
                                            {"SourcePeer", from_.peer},
                                            {"DestinationName", to_.name},
                                            {"DestinationNS", to_.space}});
    if (!readable) {
      if (found) action = JsonView(*found, "Action").TextView();
      reason = StrCat("Connections are ", action == "allow" ? "allowed" : "denied or restricted",
                      "; the details need intention:read");
      fix.clear();
    }
    out_["Allowed"] = action == "allow";
    out_["Reason"] = reason;
    out_["DefaultPolicy"] = std::string(fallback.action());
    if (found && readable) out_["Intention"] = *found;
    if (permission && readable) out_["Permission"] = *permission;
    if (action != "allow") Add("denied", true, reason, fix);
    if (action == "allow" && readable) CheckJwt(own, permission);
    return absl::OkStatus();
  }

  void CheckJwt(const json::object* entry, std::optional<size_t> permission) {
    const JsonView intention(out_, "Intention");
    if (!intention["Permissions"].IsEmpty()) needs_envoy_ = "HTTP permissions";
    for (const JsonView jwt :
         {entry == nullptr ? JsonView() : JsonView(*entry, "JWT"), intention["JWT"],
          permission ? intention["Permissions"].List()[*permission]["JWT"] : JsonView()}) {
      std::string names;
      for (const JsonView each : jwt["Providers"].List())
        absl::StrAppend(&names, names.empty() ? "" : " or ", each["Name"].TextView());
      if (names.empty()) continue;
      needs_envoy_ = "JWT requirements";
      return Add(
          "jwt", false,
          StrCat("The request also needs a valid JWT from ", names, ", which was not checked"),
          StrCat("konsulctl config read -kind service-intentions -name ", Argument(to_)));
    }
  }

  void AddNotInMesh(const char* kind, bool blocking, const std::string& service) {
    AddMissing(kind, blocking, StrCat(service, " has no sidecar proxy and no mesh-native instance"),
               StrCat("konsulctl services register FILE  # with connect { sidecar_service {} } in ",
                      "the definition of ", ShellWord(service)));
  }

  void AddNotRegistered(const std::string& service) {
    AddMissing(
        "not-registered", true,
        StrCat("No service named ", service, " is registered in ", call_.node.options.datacenter),
        "konsulctl catalog services  # check the name");
  }

  bool IsUpstream(const json::value& upstream) const {
    return JsonView(upstream)["DestinationType"].TextView() != "prepared_query" &&
           to_.Covers(Name::OfUpstream(JsonView(upstream)));
  }

  // The peer's own sidecars are out of sight.
  void CheckExport() {
    const json::value exports = Get("/v1/exported-services", Name("", to_.space));
    if (exports.is_array() && absl::c_none_of(JsonView(exports).List(), [&](JsonView each) {
          return Name::Of(each, "Service").Covers(to_) &&
                 absl::c_linear_search(each["Consumers"]["Peers"].Texts(), from_.peer);
        })) {
      AddMissing("not-exported", true,
                 StrCat(destination_, " is not exported to the peer ", from_.peer),
                 "konsulctl config read -kind exported-services -name default");
    }
    Add("unchecked", false, StrCat("The proxies of ", source_, " are in another cluster"), "");
  }

  void CheckSource() {
    if (!from_.peer.empty()) return CheckExport();
    if (!rights_.Allows(Resource::kService, from_.Key(), Access::kRead)) {
      return Add("unchecked", false, StrCat("Checking ", source_, " needs service:read on it"), "");
    }
    const json::value instances = Get("/v1/health/connect/", from_, {{"merge-central-config", ""}});
    if (!instances.is_array()) return;
    if (instances.get_array().empty()) return CheckGateway();
    callers_ = instances.get_array();
    size_t without = 0;
    for (const json::value& instance : instances.get_array()) {
      const JsonView service = JsonView(instance)["Service"];
      if (service["Kind"].TextView() != "connect-proxy") continue;
      bool declared = service["Proxy"]["Mode"].TextView() == "transparent";
      for (const json::value& upstream : service["Proxy"]["Upstreams"].Array()) {
        if (!IsUpstream(upstream)) continue;
        declared = true;
        const absl::string_view datacenter = JsonView(upstream)["Datacenter"].TextView();
        const bool local =
            datacenter.empty() || absl::EqualsIgnoreCase(datacenter, call_.node.options.datacenter);
        if (!local) remote_.emplace(datacenter);
      }
      without += !declared;
    }
    if (without == 0) return;
    const size_t total = instances.get_array().size();
    AddMissing("no-upstream", without == total,
               StrCat(without, " of ", total, " instances of ", source_,
                      " declare no upstream for ", destination_),
               StrCat("konsulctl services register FILE  # with an upstream for ",
                      ShellWord(destination_), " in connect.sidecar_service.proxy.upstreams"));
  }

  // A source without a sidecar may be a gateway, whose config entries name its upstreams.
  void CheckGateway() {
    const json::value instances = Get("/v1/health/service/", from_);
    if (!instances.is_array()) return;
    if (instances.get_array().empty()) return AddNotRegistered(source_);
    const std::string kind = JsonView(instances.get_array()[0])["Service"]["Kind"].Text();
    if (kind != "ingress-gateway" && kind != "api-gateway") {
      return AddNotInMesh("no-sidecar", true, source_);
    }
    callers_ = instances.get_array();
    const json::value links = Get("/v1/catalog/gateway-services/", from_);
    if (!links.is_array() || absl::c_any_of(links.get_array(), [&](const json::value& link) {
          return to_.Covers(Name::Of(JsonView(link)["Service"]));
        })) {
      return;
    }
    Add("no-upstream", true, StrCat("No listener of ", source_, " exposes ", destination_),
        kind == "api-gateway"
            ? "konsulctl config list -kind http-route  # or tcp-route; check its Status"
            : StrCat(
                  "konsulctl config read -kind ingress-gateway -name ", Argument(from_),
                  " > gateway.json  # add the service, then: konsulctl config write gateway.json"));
  }

  // True if some traffic may go to another service or datacenter.
  bool CheckRouting(const json::value& chain) {
    std::set<std::pair<std::string, std::string>> others;  // service, datacenter
    for (const std::string& datacenter : remote_) others.emplace(destination_, datacenter);
    if (const json::object* targets = JsonView(chain)["Targets"].Value().if_object()) {
      for (const auto& target : *targets) {
        const Name service = Name::Of(JsonView(target.value()), "Service");
        const absl::string_view datacenter = JsonView(target.value())["Datacenter"].TextView();
        if (!to_.Covers(service) ||
            !absl::EqualsIgnoreCase(datacenter, call_.node.options.datacenter)) {
          others.emplace(service.Text(), service.peer.empty() ? datacenter : "");
        }
      }
    }
    for (const auto& [service, datacenter] : others) {
      Add("routed", false,
          StrCat("Traffic for ", destination_, " may go to ", service,
                 datacenter.empty() ? "" : " in ", datacenter,
                 ", whose intentions and instances then apply"),
          datacenter.empty()
              ? ""
              : StrCat("konsulctl intention explain -datacenter=", ShellWord(datacenter), " ",
                       ShellWord(source_), " ", ShellWord(service)));
    }
    return !others.empty();
  }

  // Warns of each target that has neither a failover nor a healthy instance.
  void CheckTargets(const json::value& chain) {
    const json::object* nodes = JsonView(chain)["Nodes"].Value().if_object();
    if (nodes == nullptr) return;
    size_t count = 0;
    for (const auto& node : *nodes) {
      const json::value& resolver = JsonView(node.value())["Resolver"].Value();
      if (resolver.is_null() || !JsonView(resolver)["Failover"].Value().is_null()) continue;
      if (++count > kTargetsMax) {
        return Add("unchecked", false,
                   StrCat("Only ", kTargetsMax, " targets of the discovery chain were checked"),
                   "");
      }
      CheckTarget(JsonView(chain)["Targets"][JsonView(resolver)["Target"].TextView()].Value());
    }
  }

  void CheckTarget(const json::value& target) {
    const Name service = Name::Of(JsonView(target), "Service");
    const std::string subset = JsonView(target)["ServiceSubset"].Text();
    const std::string datacenter = JsonView(target)["Datacenter"].Text();
    const bool local = absl::EqualsIgnoreCase(datacenter, call_.node.options.datacenter);
    // CheckInstances covers the destination as a whole.
    if (local && subset.empty() && to_.Covers(service)) return;
    const JsonView selection = JsonView(target)["Subset"];
    const std::string filter = selection["Filter"].Text();
    std::vector<http::QueryParameter> query;
    if (!local && service.peer.empty()) query.push_back({"dc", datacenter});
    if (!filter.empty()) query.push_back({"filter", filter});
    if (selection["OnlyPassing"].IsTrue()) query.push_back({"passing", ""});
    const json::value instances = Get("/v1/health/connect/", service, std::move(query));
    if (!instances.is_array() || absl::c_any_of(instances.get_array(), IsHealthy)) return;
    AddMissing("empty-target", false,
               StrCat("Traffic that is routed to ",
                      subset.empty() ? "" : StrCat("subset ", subset, " of "), service.Text(),
                      service.peer.empty() ? " in " + datacenter : "",
                      " fails: it has no failover and no healthy instance in the mesh",
                      filter.empty() ? "" : StrCat(" that matches ", filter)),
               service.peer.empty()
                   ? StrCat("konsulctl explain service -datacenter=", ShellWord(datacenter), " ",
                            Argument(service))
                   : "konsulctl peering read -name=" + ShellWord(service.peer));
  }

  void CheckDestination() {
    const json::value response = Get("/v1/discovery-chain/", to_);
    const json::value& chain = JsonView(response)["Chain"].Value();
    routed_ = CheckRouting(chain);
    CheckInstances();
    CheckTargets(chain);
  }

  void CheckInstances() {
    const json::value instances = Get("/v1/health/connect/", to_, {{"merge-central-config", ""}});
    if (!instances.is_array()) return;
    const json::array& all = instances.get_array();
    if (all.empty()) {
      // A name that only routes to other services needs no registration.
      if (!routed_ && Get("/v1/health/service/", to_) == json::array()) {
        return AddNotRegistered(destination_);
      }
      return AddNotInMesh("not-in-mesh", !routed_, destination_);
    }
    if (absl::c_any_of(JsonView(instances).List(), [](JsonView each) {
          return each["Service"]["Proxy"]["MutualTLSMode"].TextView() == "permissive";
        })) {
      Add("permissive", false,
          StrCat(destination_,
                 " also accepts plaintext connections, to which no intention applies"),
          "");
    }
    absl::c_copy_if(all, std::back_inserter(callees_), IsHealthy);
    if (!callees_.empty()) return;
    const json::value& check = *absl::c_find_if(JsonView(all[0])["Checks"].Array(), IsCritical);
    AddMissing("unhealthy", !routed_,
               StrCat("No instance of ", destination_, " in the mesh is healthy (", all.size(),
                      " registered); check \"", JsonView(check)["Name"].TextView(), "\" on ",
                      JsonView(check)["Node"].TextView(), " is critical"),
               StrCat("konsulctl explain service ",
                      Argument(Name::Of(JsonView(all[0])["Service"], "Service"))));
  }

  // Compares the registered proxies of a service with the reports of those that run.
  void CheckProxies(const Name& service, const json::array& instances, bool accepts) {
    const json::value reports = Get("/v1/connect/rejections", Name("", service.space),
                                    {{"service", service.name}, {"all", ""}});
    if (!reports.is_array()) return;
    std::map<std::string, JsonView> by_instance;
    for (const JsonView report : JsonView(reports).List()) {
      by_instance[state::ServiceKey(report["Node"].Text(), report["ProxyID"].Text())] = report;
    }
    size_t silent = 0, down = 0, built_in = 0;
    std::string start, replace;
    for (const json::value& instance : instances) {
      const JsonView proxy = JsonView(instance)["Service"];
      if (proxy["Kind"].IsEmpty() || proxy["Kind"].TextView() == "terminating-gateway") continue;
      const std::string node = JsonView(instance)["Node"]["Node"].Text(), id = proxy["ID"].Text();
      const JsonView report = by_instance[state::ServiceKey(node, id)];
      if (report && report["Program"].TextView() != "built-in") continue;
      (report ? replace : start) =
          StrCat("konsulctl connect envoy -proxy-id ", Argument(Name(id, service.space)), "  # on ",
                 ShellWord(node));
      ++(report ? built_in : silent);
      down += !report && !IsHealthy(instance);
    }
    const auto some = [&](size_t count) {
      return StrCat(count, " of ", instances.size(), " proxies of ", service.Text());
    };
    // Older agents and other proxies do not report, so silence alone proves nothing.
    if (silent > 0 && state::LevelOf(*call_.node.store.Read()) >= state::kLevelZones) {
      AddMissing("no-proxy", down == instances.size(),
                 StrCat(some(silent), " have not acknowledged a configuration, and ",
                        down == silent ? "fail their checks" : "may not be running"),
                 start);
    }
    if (accepts && built_in > 0 && !needs_envoy_.empty()) {
      AddMissing("needs-envoy", built_in == instances.size() && !routed_,
                 StrCat(some(built_in), " are built-in proxies, which deny the connection: ",
                        needs_envoy_, " need Envoy"),
                 replace);
    }
    AddRejections(reports, service.space);
  }

  // Not blocking: the proxy keeps its last accepted configuration, which may still work.
  void AddRejections(const json::value& reports, const std::string& name_space) {
    size_t count = 0;
    for (const json::value& report : reports.get_array()) {
      for (const JsonView rejection : JsonView(report)["Rejections"].List()) {
        if (++count > kRejectionsMax) return;
        const absl::string_view proxy = JsonView(report)["ProxyID"].TextView(),
                                node = JsonView(report)["Node"].TextView();
        if (JsonView(report)["Program"].TextView() == "built-in") {
          Add("rejected", false,
              StrCat("The built-in proxy ", proxy, " on ", node,
                     " reports: ", rejection["Message"].TextView()),
              "");
          continue;
        }
        Add("rejected", false,
            StrCat("Proxy ", proxy, " on ", node, " rejected an ", rejection["Type"].TextView(),
                   " update and uses an outdated configuration: ", rejection["Message"].TextView()),
            StrCat("konsulctl connect status ", Argument(Name(proxy, name_space)), "  # on ",
                   ShellWord(node)));
      }
    }
  }

  api::Call& call_;
  mesh::Rights rights_{call_};
  const Name from_, to_;
  const std::string source_ = from_.Text(), destination_ = to_.Text();
  json::array callers_,
      callees_;                   // the instances in the mesh; of the destination, the healthy ones
  std::string needs_envoy_;       // the part of the allowing intention that does
  std::set<std::string> remote_;  // other datacenters that the source's upstreams name
  json::object out_;
  json::array causes_;
  bool blocked_ = false, routed_ = false;
};

}  // namespace

api::Answer Explain(api::Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const Pair pair, Pair::Parse(call));
  if (absl::c_any_of(
          std::vector{Name::FromKey(pair.source), Name::FromKey(pair.destination)},
          [](const Name& each) { return each.name == kWildcard || each.space == kWildcard; })) {
    return absl::InvalidArgumentError("source and destination must be service names, not *");
  }
  KONSUL_ASSIGN_OR_RETURN(const HttpRequest request, ParseHttpRequest(call.request));
  KONSUL_RETURN_IF_ERROR(
      mesh::Rights(call).Require(Resource::kService, pair.destination, Access::kRead));
  KONSUL_ASSIGN_OR_RETURN(const json::object result, Explainer(call, pair).Run(request));
  return mesh::ValueReply(call.request, result);
}

}  // namespace konsul::intention
