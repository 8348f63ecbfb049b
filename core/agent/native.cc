#include "core/agent/native.h"

#include <memory>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/agent/protocols/connection.h"
#include "core/agent/targets.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/catalog/roles.h"
#include "core/record/text.h"

namespace konsul::agent {
namespace {

// Only a new connection notices a changed DNS record or password, or a server that refuses logins.
// PostgreSQL's smart shutdown also waits for it.
constexpr Duration kConnectionAgeMax = 1min;

absl::StatusOr<Finding> CheckPreset(env::Network& network, const Means& means,
                                    const CheckDefinition& check, Instant deadline) {
  const NativeSystem& system = *check.System();
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint server, check.NativeEndpoint());
  KONSUL_ASSIGN_OR_RETURN(const std::string password, ReadPassword(means.read_file, check));
  CheckDefinition http = {
      .http = absl::StrCat(check.use_tls ? "https://" : "http://", server.ToString(), system.path),
      .disable_redirects = true,
      .tls_skip_verify = check.tls_skip_verify,
      .tls_server_name = check.tls_server_name,
      .expect_body = std::string(system.healthy_body)};
  http.header.push_back({"Accept", "application/json"});
  if (!check.username.empty()) {
    http.header.push_back(
        {"Authorization", "Basic " + absl::Base64Escape(check.username + ":" + password)});
  }
  KONSUL_ASSIGN_OR_RETURN(Finding finding, CheckHttp(means, network, http, deadline));
  if (finding.status == catalog::kPassing && absl::StrContains(finding.output, "\"yellow\"")) {
    finding.status = catalog::kWarning;
  }
  return finding;
}

absl::StatusOr<KeptConnection> Connect(const env::Env& env, env::Network& network,
                                       const Means& means, const CheckDefinition& check,
                                       Instant deadline) {
  if (check.use_tls && means.tls == nullptr)
    return absl::FailedPreconditionError("this agent has no TLS");
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint server, check.NativeEndpoint());
  KONSUL_ASSIGN_OR_RETURN(const std::string password, ReadPassword(means.read_file, check));
  KONSUL_ASSIGN_OR_RETURN(
      auto connection, protocols::Connection::Open(
                           env, network, TargetOf(check, server, password, means.tls), deadline));
  ++*means.connections;
  return KeptConnection(connection.release(), [count = means.connections](auto* closed) {
    --*count;
    delete closed;
  });
}

void Warn(Finding& finding, const std::string& reason) {
  if (reason.empty()) return;
  if (finding.status == catalog::kPassing) finding.status = catalog::kWarning;
  absl::StrAppend(&finding.output, "; ", reason);
}

Finding JudgeReplica(const CheckDefinition& check, const protocols::Report& report) {
  Finding finding = {catalog::kPassing, "replica, ", catalog::kReplicaTag};
  if (report.lag) {
    finding.output += "lag " + record::FormatDuration(*report.lag);
  } else if (report.stopped) {
    finding = {catalog::kWarning, "replica, not replicating", catalog::kReplicaTag};
  } else {
    finding.output += "lag unknown: " + report.lag_error;
  }
  if (check.max_lag == Duration::zero()) return finding;
  if (!report.lag || *report.lag > check.max_lag) {
    finding.status = catalog::kCritical;
    absl::StrAppend(&finding.output, " (MaxLag is ", record::FormatDuration(check.max_lag), ")");
  } else {
    Warn(finding, report.lag_doubt);
  }
  return finding;
}

Finding Judge(const CheckDefinition& check, const protocols::Report& report) {
  using protocols::Role;
  Finding finding = {catalog::kPassing, "Success"};
  if (report.role == Role::kPrimary) finding = {catalog::kPassing, "primary", catalog::kPrimaryTag};
  if (report.role == Role::kMultiPrimary)
    finding = {catalog::kPassing, "primary, one of several", catalog::kMultiPrimaryTag};
  if (report.role == Role::kFailedPrimary)
    finding = {catalog::kWarning, "refuses writes", catalog::kFailedPrimaryTag};
  if (report.role == Role::kReplica) finding = JudgeReplica(check, report);
  // A former primary that nobody has made a replica serves data of unknown age.
  if (report.is_detached && check.max_lag != Duration::zero())
    finding = JudgeReplica(check, {.stopped = true});
  Warn(finding, report.warning);
  return finding;
}

absl::StatusOr<Finding> Query(const env::Env& env, env::Network& network, const Means& means,
                              const CheckDefinition& check, KeptConnection& kept,
                              Instant deadline) {
  KeptConnection connection = std::exchange(kept, nullptr);
  absl::StatusOr<protocols::Report> report = absl::UnavailableError("no connection");
  if (connection && env.clock.Now() < connection->opened() + kConnectionAgeMax) {
    report = connection->Check(deadline);
  }
  // The server may have closed an idle connection, or restarted.
  if (!report.ok() && !env.scheduler.cancelled() && env.clock.Now() < deadline) {
    protocols::Progress progress = connection ? connection->progress() : protocols::Progress();
    connection = nullptr;
    // The login may have taken longer (Protocol::Scram), so the query has its own time.
    const Duration left = deadline - env.clock.Now();
    KONSUL_ASSIGN_OR_RETURN(connection, Connect(env, network, means, check, deadline));
    connection->progress() = std::move(progress);
    report = connection->Check(env.After(left));
  }
  KONSUL_RETURN_IF_ERROR(report.status());
  if (connection->is_reusable() && *means.connections <= Means::kConnectionsMax)
    kept = std::move(connection);
  return Judge(check, *report);
}

}  // namespace

absl::StatusOr<std::string> ReadPassword(const decltype(Means::read_file)& read_file,
                                         const CheckDefinition& check) {
  if (check.password_file.empty()) return "";
  if (!read_file) return absl::FailedPreconditionError("this agent reads no files");
  KONSUL_ASSIGN_OR_RETURN(const std::string text, read_file(check.password_file));
  const absl::string_view lines = absl::StripPrefix(text, "\xEF\xBB\xBF");
  const absl::string_view password = lines.substr(0, lines.find_first_of("\r\n"));
  if (password.empty() || absl::StrContains(password, '\0') ||
      !absl::StripAsciiWhitespace(lines.substr(password.size())).empty()) {
    return absl::FailedPreconditionError(
        absl::StrCat(check.password_file, " must hold the password as its only line"));
  }
  return std::string(password);
}

protocols::Target TargetOf(const CheckDefinition& check, const env::Endpoint& server,
                           const std::string& password, env::Tls* tls) {
  protocols::Target target = {check.System()->protocol.value_or(protocols::System()),
                              server,
                              check.username,
                              password,
                              check.database,
                              check.sasl_mechanism};
  if (!check.use_tls) return target;
  const env::Tls::Peer peer = {
      .name = check.tls_server_name.empty() ? server.host : check.tls_server_name,
      .anybody = check.tls_skip_verify};
  target.tls = [tls, peer](env::Network& plain) { return tls->Over(plain, peer); };
  return target;
}

absl::Status PermitPasswordFile(const Means& means, const CheckDefinition& check) {
  if (check.configured || check.password_file.empty() ||
      means.password_files.contains(check.password_file)) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrCat(
      "PasswordFile ", check.password_file,
      " is not allowed: add it to the agent's check_password_files, or define the check in a "
      "configuration file"));
}

absl::StatusOr<Finding> CheckNative(const env::Env& env, const Means& means,
                                    const CheckDefinition& check, KeptConnection& kept,
                                    Instant deadline) {
  KONSUL_RETURN_IF_ERROR(PermitPasswordFile(means, check));
  // Otherwise a client could have the password sent to a server of its own.
  std::optional<RestrictedNetwork> restricted;
  const auto targets = means.password_files.find(check.password_file);
  if (!check.configured && targets != means.password_files.end()) {
    restricted.emplace(env.network, means.names, targets->second, "check_password_files");
  }
  env::Network& network = restricted ? *restricted : env.network;
  const NativeSystem& system = *check.System();
  if (!system.protocol) return CheckPreset(network, means, check, deadline);
  const std::string shown = absl::StrCat(system.member, " ", check.*system.address);
  absl::StatusOr<Finding> finding = Query(env, network, means, check, kept, deadline);
  if (!finding.ok()) return Annotate(finding.status(), shown);
  finding->output = absl::StrCat(shown, ": ", finding->output);
  return finding;
}

}  // namespace konsul::agent
