#include "cmd/konsulctl/connect/xds_client.h"

#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/client/address.h"
#include "cmd/client/tls_network.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"
#include "core/mesh/envoy/message.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using record::JsonView;

constexpr uint16_t kGrpcPort = 8502;
constexpr Duration kProbeTimeout = 2s;

}  // namespace

std::string XdsServer::ExpectedName() const {
  // Any other agent has a certificate of the same CA, but cannot intercept a local connection.
  const bool local = address.host == "127.0.0.1" || address.host == "::1";
  return !server_name.empty() || local ? server_name : host;
}

std::optional<std::string> Environment(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

absl::StatusOr<boost::json::value> FindJson(Api& api, const std::string& path,
                                            std::vector<http::QueryParameter> query) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", path, std::move(query)));
  if (reply.status == 404) return boost::json::value();
  KONSUL_ASSIGN_OR_RETURN(boost::json::object object, ParseObject(reply.body));
  return boost::json::value(std::move(object));
}

std::vector<flags::Flag> WithXdsFlags(std::vector<flags::Flag> own) {
  own.push_back({"grpc-addr", Kind::kString, "ADDR",
                 "The agent's xDS address: HOST:PORT, https://HOST:PORT or unix://PATH. Default: "
                 "CONSUL_GRPC_ADDR, else the port that the agent reports, else 8502."});
  own.push_back({"grpc-ca-file", Kind::kString, "FILE",
                 "CA certificates for the xDS port. Default: CONSUL_GRPC_CACERT, else -ca-file."});
  return own;
}

absl::StatusOr<XdsServer> FindXdsServer(Api& api, const flags::Parsed& parsed) {
  const auto setting = [&](const char* flag, const char* variable) {
    return parsed.Get(flag, Variable(Environment, variable).value_or(""));
  };
  const client::TlsSettings& http = api.options().tls;
  XdsServer server{.ca_file = setting("grpc-ca-file", "GRPC_CACERT"),
                   .ca_path = setting("grpc-ca-path", "GRPC_CAPATH"),
                   .cert_file = http.cert_file,
                   .key_file = http.key_file,
                   .server_name = http.server_name};
  const bool own_ca = !server.ca_file.empty() || !server.ca_path.empty();
  if (!own_ca) {
    server.ca_file = http.ca_file;
    server.ca_path = http.ca_path;
  }
  const std::string given = setting("grpc-addr", "GRPC_ADDR");
  if (absl::StartsWith(given, "unix://")) {
    server.socket = given.substr(std::strlen("unix://"));
    server.tls = own_ca;
    return server;
  }
  if (!given.empty()) {
    const bool has_port = RE2::PartialMatch(given, R"(:\d+/?$)");
    KONSUL_ASSIGN_OR_RETURN(
        const client::HttpAddress address,
        client::ResolveAgentAddress(has_port ? given : absl::StrCat(given, ":", kGrpcPort)));
    server.address = address.endpoint;
    server.host = address.host;
    server.tls = address.https || (!absl::StartsWith(given, "http://") && (own_ca || http.enabled));
    return server;
  }
  server.address = {api.server().port == 0 ? "127.0.0.1" : api.server().host, kGrpcPort};
  KONSUL_ASSIGN_OR_RETURN(const client::HttpAddress agent,
                          client::ResolveAgentAddress(api.address()));
  server.host = agent.host.empty() ? server.address.host : agent.host;
  server.tls = own_ca;
  // A service's token usually lacks agent:read.
  const absl::StatusOr<boost::json::value> self = FindJson(api, "/v1/agent/self");
  server.port_assumed = absl::IsPermissionDenied(self.status());
  if (server.port_assumed) return server;
  KONSUL_RETURN_IF_ERROR(self.status());
  const JsonView ports = JsonView(&*self)["xDS"]["Ports"];
  const int64_t plain = ports["Plaintext"].Count(), secure = ports["TLS"].Count();
  if (plain == 0 && secure == 0) {
    return absl::FailedPreconditionError(
        "The agent does not serve xDS. Set ports.grpc or ports.grpc_tls in its configuration.");
  }
  server.tls = secure != 0 && (plain == 0 || !server.ca_file.empty() || !server.ca_path.empty());
  server.address.port = static_cast<uint16_t>(server.tls ? secure : plain);
  return server;
}

absl::Status ProbeXdsServer(const env::Env& env, const XdsServer& server) {
  env::Endpoint address = server.address;
  std::string shown = address.ToString();
  if (!server.socket.empty()) {
    shown = "unix://" + server.socket;
    KONSUL_ASSIGN_OR_RETURN(address, client::ResolveHttpAddress(shown));
  }
  const Instant deadline = env.After(kProbeTimeout);
  if (const absl::Status status = env.network.Dial(address, deadline).status(); !status.ok()) {
    return absl::UnavailableError(absl::StrCat("Nothing accepts connections at the xDS address ",
                                               shown, " (", status.message(),
                                               "). Set ports.grpc or ports.grpc_tls in the agent's "
                                               "configuration, or correct -grpc-addr."));
  }
  if (!server.tls) return absl::OkStatus();
  const std::string name = server.ExpectedName();
  KONSUL_ASSIGN_OR_RETURN(
      const auto network,
      client::MakeTlsNetwork(env,
                             {.ca_file = server.ca_file,
                              .ca_path = server.ca_file.empty() ? server.ca_path : "",
                              .cert_file = server.cert_file,
                              .key_file = server.key_file},
                             name.empty() ? "localhost" : name));
  const absl::Status status = network->Dial(address, deadline).status();
  // The TLS client always checks a name, after it has found a trusted issuer.
  if (status.ok() ||
      (name.empty() && absl::StrContains(status.message(), "its certificate is for "))) {
    return absl::OkStatus();
  }
  return absl::UnavailableError(absl::StrCat(
      "The TLS handshake with the xDS address ", shown, " failed (", status.message(),
      "). Check -grpc-ca-file and -tls-server-name, and that the port is ports.grpc_tls."));
}

}  // namespace konsul::ctl
