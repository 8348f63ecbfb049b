#include "cmd/konsulctl/connect/envoy.h"

#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <optional>
#include <string>
#include <system_error>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/addresses/addresses.h"
#include "cmd/addresses/sockaddr.h"
#include "cmd/client/address.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/connect/envoy_bootstrap.h"
#include "cmd/konsulctl/connect/registration.h"
#include "cmd/konsulctl/connect/xds_client.h"
#include "cmd/konsulctl/json.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/mesh/envoy/message.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using envoy::Message;
using flags::Kind;
using record::JsonView;

constexpr uint16_t kGatewayPort = 443;

// "[HOST][:PORT]", in which HOST may be a go-sockaddr template.
absl::StatusOr<env::Endpoint> ParseAddress(const char* flag, const std::string& given,
                                           uint16_t port) {
  KONSUL_ASSIGN_OR_RETURN(std::string host,
                          agent::RenderSockaddr(given, agent::MachineAddresses()));
  if (const size_t colon = host.rfind(':'); colon != std::string::npos && host.back() != ']') {
    const auto number = flags::ParseNumber(host.substr(colon + 1), 0, UINT16_MAX);
    host.resize(colon);
    if (!number || (absl::StrContains(host, ':') && host[0] != '[')) {
      return absl::InvalidArgumentError(
          absl::StrCat("-", flag, ": \"", given, "\" is not HOST:PORT"));
    }
    port = static_cast<uint16_t>(*number);
  }
  if (host.size() > 1 && host[0] == '[') host = host.substr(1, host.size() - 2);
  return env::Endpoint{host, port};
}

absl::Status RegisterGateway(Api& api, const flags::Parsed& parsed, const std::string& kind,
                             const std::string& id) {
  const auto tagged = [](const env::Endpoint& address) {
    return Message("Address", address.host).Set("Port", address.port);
  };
  KONSUL_ASSIGN_OR_RETURN(env::Endpoint lan,
                          ParseAddress("address", parsed.Get("address"), kGatewayPort));
  Message service = tagged(lan);
  service.Set("Kind", kind).Set("ID", id).Set("Name", parsed.Get("service", kind));
  if (!lan.host.empty()) service.Set("TaggedAddresses.lan", tagged(lan));
  if (parsed.Has("wan-address")) {
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint wan,
                            ParseAddress("wan-address", parsed.Get("wan-address"), lan.port));
    service.Set("TaggedAddresses.wan", tagged(wan));
  }
  Message binds;
  for (const std::string& each : ValuesOf(parsed, "bind-address")) {
    const size_t equals = each.find('=');
    if (equals == 0 || equals == std::string::npos) {
      return absl::InvalidArgumentError("-bind-address must be NAME=IP:PORT");
    }
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint bind,
                            ParseAddress("bind-address", each.substr(equals + 1), lan.port));
    // The check must go to an address that the gateway listens on.
    if (binds.json.empty() && kind != "ingress-gateway" && kind != "api-gateway") lan = bind;
    binds.json[each.substr(0, equals)] = tagged(bind).json;
  }
  if (!binds.json.empty()) {
    service.Set("Proxy.Config.envoy_gateway_no_default_bind", true)
        .Set("Proxy.Config.envoy_gateway_bind_addresses", std::move(binds));
  }
  if (lan.host.empty() || lan.host == "0.0.0.0") lan.host = "127.0.0.1";
  service.Set("Check.Name", kind + " listening").Set("Check.TCP", lan.ToString());
  service.Set("Check.Interval", "10s");
  if (parsed.Has("deregister-after-critical")) {
    service.Set("Check.DeregisterCriticalServiceAfter", parsed.Get("deregister-after-critical"));
  }
  return api.Call("PUT", "/v1/agent/service/register", {}, boost::json::serialize(service.json))
      .status();
}

// The ID of the registration that the flags select or create.
absl::StatusOr<std::string> ChooseProxy(Api& api, const flags::Parsed& parsed,
                                        const std::string& gateway) {
  const std::string kind = gateway.empty() ? "connect-proxy" : gateway + "-gateway";
  std::string id = parsed.Get("proxy-id", Environment("CONNECT_PROXY_ID").value_or(""));
  const std::string service =
      parsed.Get("sidecar-for", Environment("CONNECT_SIDECAR_FOR").value_or(""));
  if (!gateway.empty() && !service.empty()) {
    return absl::InvalidArgumentError("-sidecar-for and -gateway contradict each other");
  }
  if (parsed.GetBool("register")) {
    if (gateway.empty()) return absl::InvalidArgumentError("-register requires -gateway");
    if (id.empty()) id = parsed.Get("service", kind);
    KONSUL_RETURN_IF_ERROR(RegisterGateway(api, parsed, kind, id));
  }
  if (!id.empty()) return id;
  if (gateway.empty() && service.empty()) {
    return absl::InvalidArgumentError("one of -sidecar-for, -proxy-id and -gateway is required");
  }
  return FindProxy(api, kind, gateway.empty() ? service : parsed.Get("service"));
}

absl::Status ReadRegistration(Api& api, const flags::Parsed& parsed, const std::string& id,
                              EnvoyBootstrap& to) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value found, FindJson(api, "/v1/agent/service/" + id));
  if (found.is_null()) {
    return absl::NotFoundError(
        absl::StrCat("No service \"", id, "\" is registered with this agent."));
  }
  to.service = found.get_object();
  to.datacenter = Text(to.service, "Datacenter");
  const std::string subject = mesh::Name::OfService(JsonView(found)).name;
  if (Text(to.service, "Kind").empty()) {
    return absl::FailedPreconditionError(absl::StrCat(
        "The service \"", id, "\" is not a proxy or gateway. For its sidecar, use -sidecar-for."));
  }
  if (parsed.GetBool("no-central-config")) return absl::OkStatus();
  const auto config = FindJson(api, "/v1/mesh/service-config/" + subject, {{"stale", ""}});
  if (!config.ok()) {
    return absl::UnavailableError(
        absl::StrCat(config.status().message(),
                     "\nTo start without reading proxy-defaults, use -no-central-config."));
  }
  if (config->is_object()) central::Merge(config->get_object(), to.service);
  return absl::OkStatus();
}

absl::StatusOr<std::string> ReadTrusted(const XdsServer& server) {
  if (!server.ca_file.empty()) return flags::ReadFile(server.ca_file);
  std::vector<std::string> files;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(server.ca_path, error)) {
    if (entry.is_regular_file(error)) files.push_back(entry.path());
  }
  std::sort(files.begin(), files.end());
  std::string all;
  for (const std::string& file : files) {
    KONSUL_ASSIGN_OR_RETURN(const std::string text, flags::ReadFile(file));
    if (absl::StrContains(text, "PRIVATE KEY")) continue;
    absl::StrAppend(&all, text, "\n");
  }
  if (!all.empty()) return all;
  return absl::InvalidArgumentError(
      "the agent's gRPC port uses TLS: name its CA with -grpc-ca-file or -grpc-ca-path");
}

// Replaces this process. The bootstrap contains the token, so it is passed in an anonymous file.
absl::Status Exec(const flags::Parsed& parsed, const std::string& bootstrap) {
  const int file = memfd_create("envoy-bootstrap", 0);
  if (file < 0 ||
      write(file, bootstrap.data(), bootstrap.size()) != static_cast<ssize_t>(bootstrap.size()) ||
      lseek(file, 0, SEEK_SET) != 0) {
    return absl::InternalError(absl::StrCat("Cannot pass the bootstrap: ", std::strerror(errno)));
  }
  std::vector<std::string> words = {parsed.Get("envoy-binary", "envoy"), "--config-path",
                                    absl::StrCat("/dev/fd/", file)};
  bool hot_restart = false;
  for (const std::string& word : parsed.positional) {
    for (const char* option : {"--restart-epoch", "--hot-restart-version", "--drain-time-s",
                               "--parent-shutdown-time-s", "--disable-hot-restart"}) {
      hot_restart |= absl::StartsWith(word, option);
    }
    words.push_back(word);
  }
  // Otherwise two Envoys on one machine would need different base IDs.
  if (!hot_restart) words.emplace_back("--disable-hot-restart");
  // Otherwise open connections would keep outdated access rules for ten minutes.
  for (const auto& [option, value] :
       {std::pair("--drain-strategy", "immediate"), {"--drain-time-s", "30"}}) {
    if (absl::c_none_of(words, [&](const std::string& word) { return word.starts_with(option); }))
      words.insert(words.end(), {option, value});
  }
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  execvp(arguments[0], arguments.data());
  return absl::NotFoundError(absl::StrCat("Cannot run ", words[0], ": ", std::strerror(errno),
                                          ". Install Envoy, or name it with -envoy-binary."));
}

absl::StatusOr<Outcome> Run(Api& api, const flags::Parsed& parsed) {
  const std::string gateway = parsed.Get("gateway", parsed.GetBool("mesh-gateway") ? "mesh" : "");
  if (!gateway.empty() && gateway != "api" && gateway != "mesh" && gateway != "ingress" &&
      gateway != "terminating") {
    return absl::InvalidArgumentError("-gateway must be api, mesh, ingress or terminating");
  }
  EnvoyBootstrap bootstrap{.token = api.options().token,
                           .delta = parsed.Get("xds-protocol") != "sotw",
                           .admin_log = parsed.Get("admin-access-log-path"),
                           .scrape_path = parsed.Get("prometheus-scrape-path", "/metrics")};
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint admin,
                          ParseAddress("admin-bind", parsed.Get("admin-bind"), 19000));
  KONSUL_ASSIGN_OR_RETURN(
      bootstrap.admin,
      client::ResolveHttpAddress(
          env::Endpoint{admin.host.empty() ? "127.0.0.1" : admin.host, 1}.ToString()));
  bootstrap.admin.port = admin.port;
  const auto backend =
      flags::ParseNumber(parsed.Get("prometheus-backend-port", "0"), 0, UINT16_MAX);
  if (!backend) return absl::InvalidArgumentError("-prometheus-backend-port must be a port number");
  bootstrap.prometheus_backend_port = static_cast<int>(*backend);
  if (parsed.Has("envoy-ready-bind-port")) {
    bootstrap.ready_address = absl::StrCat(parsed.Get("envoy-ready-bind-address"), ":",
                                           parsed.Get("envoy-ready-bind-port"));
  } else if ((gateway == "ingress" || gateway == "api") &&
             (parsed.Has("address") || parsed.GetBool("register"))) {
    // Its listeners come from a config entry, so its own address serves only the health check.
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint own,
                            ParseAddress("address", parsed.Get("address"), kGatewayPort));
    bootstrap.ready_address = own.ToString();
  }
  KONSUL_ASSIGN_OR_RETURN(bootstrap.server, FindXdsServer(api, parsed));
  if (bootstrap.server.tls) {
    KONSUL_ASSIGN_OR_RETURN(bootstrap.trusted_certificates, ReadTrusted(bootstrap.server));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string id, ChooseProxy(api, parsed, gateway));
  KONSUL_RETURN_IF_ERROR(ReadRegistration(api, parsed, id, bootstrap));
  KONSUL_ASSIGN_OR_RETURN(std::string text, RenderBootstrap(bootstrap, Environment));
  if (bootstrap.server.port_assumed) {
    std::cerr << "Warning: Cannot read the agent's gRPC port without agent:read; assuming "
              << bootstrap.server.address.port << ". To set the address, use -grpc-addr.\n";
  }
  if (parsed.GetBool("bootstrap")) return Outcome::Data(std::move(text));
  // Only a warning: the port may open, or get another certificate, while Envoy retries.
  if (const absl::Status status = ProbeXdsServer(api.env(), bootstrap.server); !status.ok()) {
    std::cerr << "Warning: " << EscapeControls(status.message())
              << " Starting Envoy, which will keep retrying.\n";
  }
  return Exec(parsed, text);
}

}  // namespace

Command ConnectEnvoyCommand() {
  return {
      "connect envoy",
      "[-- ENVOY_ARGUMENT...]",
      "Run Envoy as a sidecar proxy or gateway.\n\n"
      "Generates Envoy's bootstrap configuration and replaces this process with Envoy, which then\n"
      "gets its configuration from the agent. The token needs service:write on the proxy and on\n"
      "its service.",
      WithXdsFlags(
          {{"sidecar-for", Kind::kString, "ID", "Run the sidecar of the service with this ID."},
           {"proxy-id", Kind::kString, "ID", "Service ID of the proxy or gateway."},
           {"gateway",
            Kind::kString,
            "KIND",
            "Run a gateway: api, mesh, ingress or terminating.",
            {"api", "mesh", "ingress", "terminating"}},
           {"mesh-gateway", Kind::kBool, "", "The same as -gateway=mesh."},
           {"register", Kind::kBool, "", "Register the gateway with the agent first."},
           {"service", Kind::kString, "NAME",
            "Service name of the gateway. Default: KIND-gateway."},
           {"address", Kind::kString, "HOST:PORT", "LAN address of the gateway. Default: :443."},
           {"wan-address", Kind::kString, "HOST:PORT", "Gateway address for other datacenters."},
           {"bind-address", Kind::kList, "NAME=IP:PORT", "Listen here instead of on -address."},
           {"deregister-after-critical", Kind::kString, "DURATION",
            "Deregister the gateway once its check has failed for this long."},
           {"admin-bind", Kind::kString, "HOST:PORT",
            "Address of Envoy's admin interface. Default: 127.0.0.1:19000."},
           {"admin-access-log-path", Kind::kString, "FILE", "Access log of the admin interface."},
           {"envoy-binary", Kind::kString, "FILE", "The Envoy program. Default: envoy in PATH."},
           {"bootstrap", Kind::kBool, "", "Print the bootstrap, including the token, and exit."},
           {"xds-protocol",
            Kind::kString,
            "NAME",
            "delta (default) or sotw (state of the world).",
            {"delta", "sotw"}},
           {"no-central-config", Kind::kBool, "", "Ignore proxy-defaults for the bootstrap."},
           {"envoy-ready-bind-address", Kind::kString, "IP", "Address of the /ready listener."},
           {"envoy-ready-bind-port", Kind::kString, "PORT", "Serve /ready on this port."},
           {"prometheus-scrape-path", Kind::kString, "PATH",
            "Path of the metrics at envoy_prometheus_bind_addr. Default: /metrics."},
           {"prometheus-backend-port", Kind::kString, "PORT",
            "Serve the metrics of this local port instead of Envoy's."},
           {"grpc-ca-path", Kind::kString, "DIR", "Directory of CA certificates for the xDS port."},
           {"envoy-version", Kind::kString, "VERSION",
            "Accepted for Consul compatibility; ignored."},
           {"ignore-envoy-compatibility", Kind::kBool, "",
            "Accepted for Consul compatibility; ignored."},
           {"omit-deprecated-tags", Kind::kBool, "",
            "Accepted for Consul compatibility; ignored."}}),
      0,
      kAnyNumber,
      Run};
}

}  // namespace konsul::ctl
