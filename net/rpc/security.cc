#include "net/rpc/security.h"

#include <algorithm>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"

namespace konsul::rpc {
namespace {

using Names = std::vector<std::string>;

bool NamesServer(const Names& names, const std::string& server) {
  const std::string wildcard = "*" + server.substr(std::min(server.find('.'), server.size()));
  return absl::c_linear_search(names, server) || absl::c_linear_search(names, wildcard);
}

bool NamesClient(const Names& names) {
  return absl::c_any_of(names,
                        [](const std::string& name) { return absl::StartsWith(name, "client."); });
}

// Only in a cluster whose certificates name no roles can a server's lack the server name.
absl::Status CheckServerName(const Options& options, const Names& names) {
  if (NamesServer(names, options.server_name)) return absl::OkStatus();
  const env::NodeTls::RpcPolicy& policy = options.tls->rpc();
  const bool has_roles =
      options.is_server &&
      NamesServer(policy.own_names,
                  options.own_name.empty() ? options.server_name : options.own_name);
  if (!policy.verify_server_hostname && !has_roles && !NamesClient(names)) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat("the peer's certificate is for \"", absl::CEscape(absl::StrJoin(names, ", ")),
                   "\", and a server's must be for \"", options.server_name,
                   "\" (konsulctl tls cert create -server)"));
}

}  // namespace

absl::StatusOr<std::unique_ptr<Connection>> DialServer(const env::Env& env,
                                                       const env::Endpoint& address,
                                                       const Options& options, Instant deadline) {
  const auto dial = [&]() -> absl::StatusOr<std::unique_ptr<Connection>> {
    KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Stream> stream,
                            env.network.Dial(address, std::min(deadline, env.After(options.dial))));
    return std::make_unique<Connection>(env, std::move(stream));
  };
  if (options.tls == nullptr) return dial();
  const env::NodeTls::RpcPolicy policy = options.tls->rpc();
  if (options.certificate == Options::Certificate::kRequired && !policy.has_certificate) {
    return absl::UnavailableError("this agent has no certificate from auto_encrypt yet");
  }
  const bool required = policy.verify_outgoing || (policy.verify_incoming && options.is_server) ||
                        !options.sni.empty();
  if (!required && !(policy.has_ca && policy.has_certificate)) return dial();
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Connection> connection, dial());
  absl::Status status =
      connection->ConnectTls(*options.tls, options.certificate != Options::Certificate::kWithheld,
                             options.sni, std::min(deadline, env.After(options.introduction)));
  if (status.ok())
    status = CheckServerName(options, connection->secure()->peer_names().value_or(Names()));
  if (status.ok()) return connection;
  if (required || absl::IsCancelled(status)) return Annotate(status, "TLS");
  connection.reset();
  return dial();
}

absl::Status CheckInbound(const Options& options, const Connection& connection, bool as_server) {
  if (options.tls == nullptr) return absl::OkStatus();
  const env::SecureStream* secure = connection.secure();
  if (secure != nullptr && secure->peer_names())
    return as_server ? CheckServerName(options, *secure->peer_names()) : absl::OkStatus();
  if (!options.tls->rpc().verify_incoming) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat("this server has verify_incoming, and the peer ",
                   secure == nullptr ? "does not use TLS" : "shows no certificate",
                   ": give it -join-token in a -secure cluster; otherwise ca_file, cert_file and "
                   "key_file, or auto_encrypt.tls with "
                   "auto_encrypt.allow_tls on the servers"));
}

}  // namespace konsul::rpc
