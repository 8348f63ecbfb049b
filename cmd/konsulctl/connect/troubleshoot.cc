#include "cmd/konsulctl/connect/troubleshoot.h"

#include <boost/json.hpp>
#include <cstdint>
#include <string>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/client/address.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/connect/registration.h"
#include "cmd/konsulctl/connect/xds_client.h"
#include "cmd/konsulctl/intention.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using absl::StrCat;
using flags::Kind;
using flags::Parsed;
using record::JsonView;

constexpr Duration kDialTimeout = 3s;

struct Sidecar {
  struct Upstream {
    mesh::Name name;
    std::string type;
    std::vector<std::string> addresses;
  };
  std::string id;
  mesh::Name service;
  std::vector<Upstream> upstreams;
};

absl::StatusOr<json::value> GetList(Api& api, const std::string& path,
                                    std::vector<http::QueryParameter> query = {}) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", path, std::move(query)));
  if (reply.status == 404) return json::array();
  if (reply.status != 200) return UnexpectedReply(reply);
  return ParseArray(reply.body);
}

absl::StatusOr<Sidecar> SidecarOf(Api& api, const Parsed& parsed) {
  std::string id = parsed.Get("proxy-id");
  if (id.empty()) {
    KONSUL_ASSIGN_OR_RETURN(id, FindProxy(api, "connect-proxy", parsed.Get("sidecar-for")));
  } else if (parsed.Has("sidecar-for")) {
    return absl::InvalidArgumentError("-sidecar-for and -proxy-id exclude each other");
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value service, ReadSidecar(api, id));
  const JsonView proxy = JsonView(service)["Proxy"];
  Sidecar sidecar{id, mesh::Name::OfService(JsonView(service)), {}};
  for (const JsonView each : proxy["Upstreams"].List()) {
    const env::Endpoint local{each["LocalBindAddress"].Text("127.0.0.1"),
                              static_cast<uint16_t>(each["LocalBindPort"].Count())};
    sidecar.upstreams.push_back({mesh::Name::OfUpstream(each),
                                 each["DestinationType"].Text("service"),
                                 {each["LocalBindSocketPath"].Text(local.ToString())}});
  }
  if (proxy["Mode"].Text() != "transparent") return sidecar;
  KONSUL_ASSIGN_OR_RETURN(const json::value inferred,
                          GetList(api, "/v1/mesh/upstreams/" + sidecar.service.name,
                                  {{"ns", "*"}, {"source-ns", sidecar.service.space}}));
  for (const JsonView each : JsonView(inferred).List()) {
    const JsonView external = each["Destination"]["Addresses"];
    sidecar.upstreams.push_back({mesh::Name::OfUpstream(each),
                                 external ? "destination" : "transparent",
                                 (external ? external : each["VirtualIPs"]).Texts()});
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value peers, GetList(api, "/v1/mesh/peers"));
  for (const JsonView peer : JsonView(peers).List()) {
    for (const JsonView each : peer["Imported"].List()) {
      if (!each["InMesh"].IsTrue()) continue;
      const mesh::Name name(each["Name"].Text(), each["Namespace"].Text(), peer["Name"].Text());
      KONSUL_ASSIGN_OR_RETURN(const json::value found,
                              FindJson(api, "/v1/mesh/virtual-address/" + name.name,
                                       {{"ns", name.space}, {"peer", name.peer}}));
      sidecar.upstreams.push_back({name, "transparent", JsonView(found)["VirtualIPs"].Texts()});
    }
  }
  return sidecar;
}

absl::StatusOr<Outcome> Upstreams(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Sidecar sidecar, SidecarOf(api, parsed));
  std::vector<std::vector<std::string>> rows = {{"Upstream", "Type", "Addresses"}};
  json::array list;
  for (const auto& [name, type, addresses] : sidecar.upstreams) {
    rows.push_back({name.Text(), type, absl::StrJoin(addresses, ", ")});
    list.push_back(json::object{
        {"Upstream", name.Text()}, {"Type", type}, {"Addresses", json::value_from(addresses)}});
  }
  if (WantsJson(parsed)) return Outcome::Ok(json::serialize(list) + "\n");
  if (!list.empty()) return Outcome::Ok(Table(rows));
  return Outcome::Ok(
      sidecar.id + " has no upstreams. Declare one, or in transparent mode create an intention.\n");
}

// A peer keeps its intentions to itself, so only its instances can be checked.
absl::StatusOr<Outcome> CheckUpstream(Api& api, const Sidecar& sidecar, const std::string& name) {
  if (!name.starts_with("peer:"))
    return ExplainIntention(api, {.positional = {sidecar.service.Text(), name}});
  for (const Sidecar::Upstream& each : sidecar.upstreams) {
    if (each.name.Text() != name) continue;
    KONSUL_ASSIGN_OR_RETURN(
        const json::value healthy,
        GetList(api, "/v1/health/connect/" + each.name.name,
                {{"ns", each.name.space}, {"peer", each.name.peer}, {"passing", ""}}));
    const size_t count = healthy.get_array().size();
    return Outcome{.out = StrCat("Healthy instances of ", name, ": ", count,
                                 ". Check its intentions in the peer.\n"),
                   .code = count > 0 ? kExitOk : kExitFailure};
  }
  return Outcome::Failed(name + " is not listed by `konsulctl troubleshoot upstreams`.");
}

absl::StatusOr<Outcome> Proxy(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Sidecar sidecar, SidecarOf(api, parsed));
  KONSUL_ASSIGN_OR_RETURN(const json::value running, GetList(api, "/v1/agent/connect/proxies"));
  JsonView status;
  for (const JsonView each : JsonView(running).List()) {
    if (each["ProxyID"].Text() == sidecar.id) status = each;
  }
  Outcome outcome = Outcome::Ok(
      StrCat(sidecar.id, ": ", status["Status"].Text("not connected to this agent"), "\n"));
  if (status["Status"].Text() != "synced") outcome.code = kExitFailure;
  for (const std::string& problem : status["Problems"].Texts())
    outcome.out += "  " + problem + "\n";
  for (const JsonView type : status["Types"].List()) {
    if (!type["Error"].IsEmpty()) outcome.out += "  " + type["Error"].Text() + "\n";
  }
  std::vector<std::string> names = ValuesOf(parsed, "upstream");
  for (const std::string& address : ValuesOf(parsed, "upstream-ip")) {
    const auto found = absl::c_find_if(sidecar.upstreams, [&](const Sidecar::Upstream& each) {
      return absl::c_linear_search(each.addresses, address);
    });
    if (found == sidecar.upstreams.end()) {
      outcome.error = StrCat("No upstream has the address ", address,
                             ". Name the service with -upstream to find out why.");
    } else {
      const mesh::Name& name = found->name;
      names.push_back(name.peer.empty() ? StrCat(name.space, "/", name.name) : name.Text());
    }
  }
  for (const std::string& name : names) {
    KONSUL_ASSIGN_OR_RETURN(const Outcome explained, CheckUpstream(api, sidecar, name));
    absl::StrAppend(&outcome.out, "\n", explained.out, explained.error,
                    explained.error.empty() ? "" : "\n");
    if (explained.code != kExitOk) outcome.code = kExitFailure;
  }
  return outcome;
}

absl::StatusOr<Outcome> Ports(Api& api, const Parsed& parsed) {
  if (parsed.Get("host").empty()) return absl::InvalidArgumentError("-host is required");
  std::vector<uint16_t> ports;
  for (const absl::string_view text :
       absl::StrSplit(parsed.Get("ports", "8300,8301,8302,8500,8501,8502,8503,8600"), ',')) {
    const auto port = flags::ParseNumber(text, 1, UINT16_MAX);
    if (!port) return absl::InvalidArgumentError(StrCat("-ports: \"", text, "\" is not a port"));
    ports.push_back(static_cast<uint16_t>(*port));
  }
  KONSUL_ASSIGN_OR_RETURN(
      env::Endpoint address,
      client::ResolveHttpAddress(env::Endpoint{parsed.Get("host"), 1}.ToString()));
  Outcome outcome;
  for (const uint16_t port : ports) {
    address.port = port;
    const absl::Status status =
        api.env().network.Dial(address, api.env().After(kDialTimeout)).status();
    absl::StrAppend(&outcome.out, "TCP port ", port,
                    status.ok() ? " is open" : " is not reachable: ", status.message(), "\n");
    // Few agents use all the default ports.
    if (!status.ok() && parsed.Has("ports")) outcome.code = kExitFailure;
  }
  return outcome;
}

}  // namespace

std::vector<Command> TroubleshootCommands() {
  const flags::Flag sidecar = {"sidecar-for", Kind::kString, "ID",
                               "Use this service's sidecar. Default: the agent's only sidecar."};
  const flags::Flag proxy = {"proxy-id", Kind::kString, "ID", "Service ID of the sidecar."};
  return {
      {"troubleshoot upstreams",
       "",
       "List the declared and inferred upstreams of a local sidecar.",
       {sidecar, proxy},
       0,
       0,
       Upstreams},
      {"troubleshoot proxy",
       "",
       "Check a local sidecar and its path to an upstream.\n\n"
       "Exits with 1 unless the proxy has accepted its configuration and can reach the upstream.",
       {sidecar,
        proxy,
        {"upstream", Kind::kList, "NAME", "Upstream service to check."},
        {"upstream-ip", Kind::kList, "IP", "Virtual or external address of an upstream to check."}},
       0,
       0,
       Proxy},
      {"troubleshoot ports",
       "",
       "Test which TCP ports of a host accept connections.\n\n"
       "Exits with 1 if a port in -ports does not.",
       {{"host", Kind::kString, "HOST", "Name or address of the host. Required."},
        {"ports", Kind::kString, "PORT,...", "Ports to test. Default: an agent's standard ports."}},
       0,
       0,
       Ports}};
}

}  // namespace konsul::ctl
