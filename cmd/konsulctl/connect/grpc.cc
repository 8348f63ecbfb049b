// konsulctl connect grpc: the files that a proxyless gRPC client reads.
#include <boost/json.hpp>
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/connect/envoy.h"
#include "cmd/konsulctl/connect/xds_client.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/replaced_file.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/base/status.h"
#include "core/env/network.h"
#include "core/mesh/envoy/message.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using envoy::Message;
using flags::Kind;
using record::JsonView;

// The key and its certificate share a file, so that they are replaced together.
constexpr const char* kIdentityFile = "identity.pem";
constexpr const char* kRootsFile = "roots.pem";

std::string CertificatePath(const flags::Parsed& parsed, const char* file) {
  return std::filesystem::absolute(std::filesystem::path(parsed.Get("cert-dir")) / file);
}

absl::StatusOr<boost::json::value> Registration(Api& api, const std::string& id) {
  KONSUL_ASSIGN_OR_RETURN(boost::json::value service, FindJson(api, "/v1/agent/service/" + id));
  if (!service.is_null()) return service;
  return absl::NotFoundError(
      absl::StrCat("No service \"", id, "\" is registered with this agent."));
}

absl::StatusOr<Outcome> RunBootstrap(Api& api, const flags::Parsed& parsed) {
  const std::string id = parsed.Get("service-id");
  const bool secure = !parsed.Get("cert-dir").empty();
  bool native = false;
  if (!id.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value service, Registration(api, id));
    native = JsonView(&service)["Connect"]["Native"].Bool();
  }
  if (native != secure) {
    return absl::InvalidArgumentError(
        native ? "a service with Connect.Native uses mutual TLS, and needs -cert-dir"
               : "-cert-dir needs the -service-id of a service with Connect.Native");
  }
  KONSUL_ASSIGN_OR_RETURN(const XdsServer xds, FindXdsServer(api, parsed));
  Message credentials("type", xds.tls ? "tls" : "insecure");
  if (xds.tls && !xds.ca_file.empty()) credentials.Set("config.ca_certificate_file", xds.ca_file);
  if (xds.tls && !xds.cert_file.empty()) {
    credentials.Set("config.certificate_file", xds.cert_file)
        .Set("config.private_key_file", xds.key_file);
  }
  Message server("server_uri", xds.socket.empty()
                                   ? env::Endpoint{xds.host, xds.address.port}.ToString()
                                   : "unix:" + xds.socket);
  server.Add("channel_creds", std::move(credentials)).Add("server_features", "xds_v3");
  Message bootstrap;
  bootstrap.Add("xds_servers", std::move(server)).Set("node.id", id.empty() ? "grpc-client" : id);
  if (!api.options().name_space.empty()) {
    bootstrap.Set("node.metadata.namespace", api.options().name_space);
  }
  if (!api.options().token.empty()) {
    bootstrap.Set("node.metadata.x-consul-token", api.options().token);
  }
  if (secure) {
    bootstrap.Set("certificate_providers.konsul.plugin_name", "file_watcher")
        .Set("certificate_providers.konsul.config",
             Message("certificate_file", CertificatePath(parsed, kIdentityFile))
                 .Set("private_key_file", CertificatePath(parsed, kIdentityFile))
                 .Set("ca_certificate_file", CertificatePath(parsed, kRootsFile))
                 .Set("refresh_interval", Duration(10s)));
  }
  return Outcome::Data(PrettyJson(bootstrap.json, 2));
}

absl::Status WriteIfChanged(const std::string& path, mode_t mode, const std::string& content) {
  ReplacedFile file(path, mode);
  KONSUL_ASSIGN_OR_RETURN(const std::optional<std::string> present, file.Read());
  if (present == content) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(file.Prepare(content));
  return file.Publish(false);
}

// Waits for a new leaf or the end of the blocking query, then writes both files.
absl::Status Refresh(Api& api, const flags::Parsed& parsed, const std::string& service,
                     client::Follower& follower) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Poll(follower, "/v1/agent/connect/ca/leaf/" + service));
  if (reply.status != 200) return UnexpectedReply(reply);
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object leaf, ParseObject(reply.body));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value roots,
                          FindJson(api, "/v1/agent/connect/ca/roots"));
  std::string trusted;
  for (const JsonView root : JsonView(&roots)["Roots"].List()) trusted += root["RootCert"].Text();
  if (trusted.empty() || Text(leaf, "CertPEM").empty()) return NotUnderstood();
  KONSUL_RETURN_IF_ERROR(WriteIfChanged(CertificatePath(parsed, kRootsFile), 0644, trusted));
  KONSUL_RETURN_IF_ERROR(WriteIfChanged(CertificatePath(parsed, kIdentityFile), 0600,
                                        Text(leaf, "CertPEM") + Text(leaf, "PrivateKeyPEM")));
  return absl::OkStatus();
}

absl::StatusOr<Outcome> RunCerts(Api& api, client::Host& host, const flags::Parsed& parsed) {
  if (parsed.Get("service-id").empty() || parsed.Get("cert-dir").empty()) {
    return absl::InvalidArgumentError("-service-id and -cert-dir are required");
  }
  KONSUL_RETURN_IF_ERROR(RunUntilSignal(api.env(), host, [&]() -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value registration,
                            Registration(api, parsed.Get("service-id")));
    const std::string service = JsonView(&registration)["Service"].Text();
    client::Follower follower(api.env(), {.wait = 10s, .interval = 100ms, .backoff = {5s, 5s}});
    KONSUL_RETURN_IF_ERROR(Refresh(api, parsed, service, follower));
    while (!parsed.GetBool("once")) {
      const absl::Status status = Refresh(api, parsed, service, follower);
      if (absl::IsCancelled(status)) return status;
      if (status.ok()) continue;
      host.PrintError(absl::StrCat("Retrying in 5 s: ", status.message()));
      follower.Fail();
    }
    return absl::OkStatus();
  }));
  return Outcome::Ok("");
}

}  // namespace

std::vector<Command> ConnectGrpcCommands() {
  const flags::Flag id = {"service-id", Kind::kString, "ID",
                          "ID of the client's own registration."};
  const flags::Flag directory = {"cert-dir", Kind::kString, "DIR",
                                 "Directory for identity.pem and roots.pem."};
  return {{"connect grpc bootstrap", "",
           "Print the xDS bootstrap file of a proxyless gRPC client.\n\n"
           "Name the file in GRPC_XDS_BOOTSTRAP, and connect to xds:///SERVICE. It contains the\n"
           "token. A client with Connect.Native reaches mesh services with mutual TLS, and any\n"
           "other client reaches plain services.",
           WithXdsFlags({id, directory}), 0, 0, RunBootstrap},
          {"connect grpc certs",
           "",
           "Write the mesh certificates of a service to files, and keep them current.",
           {id, directory, {"once", Kind::kBool, "", "Write the files and exit."}},
           0,
           0,
           RunCerts}};
}

}  // namespace konsul::ctl
