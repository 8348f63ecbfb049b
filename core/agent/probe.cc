#include "core/agent/probe.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/agent/check_options.h"
#include "core/agent/docker.h"
#include "core/agent/http_call.h"
#include "core/agent/native.h"
#include "core/agent/url.h"
#include "core/api/namespaces.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/http/uri.h"

namespace konsul::agent {
namespace {

constexpr int kTooManyRequests = 429;
constexpr int kRedirectsMax = 10;
constexpr size_t kMatchedBytesMax = 64 << 10;  // of a body, by ExpectBody
constexpr absl::string_view kPing = "ping";
constexpr absl::string_view kOwnHealth = "/v1/agent/health/";

// Whether `endpoint` is where `own` listens, as far as the addresses say so.
bool IsAt(env::Endpoint endpoint, const env::Endpoint& own) {
  if (absl::EqualsIgnoreCase(endpoint.host, "localhost")) endpoint.host = "127.0.0.1";
  if (endpoint.port != own.port) return false;
  const bool everywhere = own.host == "0.0.0.0" || own.host == "::";
  return endpoint.host == own.host ||
         (everywhere && (absl::StartsWith(endpoint.host, "127.") || endpoint.host == "::1"));
}

// That connects to `host`; by TLS when `is_secure`, for whatever `protocol` is spoken then.
absl::StatusOr<std::shared_ptr<env::Network>> NetworkTo(env::Network& plain, env::Tls* tls,
                                                        const CheckDefinition& check,
                                                        const std::string& host, bool is_secure,
                                                        std::string protocol) {
  // Not owned.
  if (!is_secure) return std::shared_ptr<env::Network>(std::shared_ptr<void>(), &plain);
  if (tls == nullptr) return absl::FailedPreconditionError("this agent does not know TLS");
  return tls->Over(plain, {.name = check.tls_server_name.empty() ? host : check.tls_server_name,
                           .anybody = check.tls_skip_verify,
                           .protocol = std::move(protocol)});
}

// Any other failure is what the check is there to find.
absl::StatusOr<Finding> Failed(const absl::Status& status) {
  if (absl::IsCancelled(status)) return status;
  return Finding{catalog::kCritical, std::string(status.message())};
}

}  // namespace

absl::Status Probe::Permits(const CheckDefinition& check) const {
  if (check.Kind() == CheckKind::kScript) {
    if (means_.programs == nullptr) {
      return absl::FailedPreconditionError(
          "Scripts are disabled on this agent: start it with -enable-local-script-checks for those "
          "of its configuration files, or with -enable-script-checks for all");
    }
    if (!check.configured && !means_.programs_of_clients) {
      return absl::FailedPreconditionError(
          "Scripts are disabled on this agent from remote calls: define the check in a "
          "configuration file, or start the agent with -enable-script-checks");
    }
  }
  // Consul starts with such a check in its files, and `validate` accepts it.
  if (check.Kind() == CheckKind::kHttp && !check.configured) {
    KONSUL_ASSIGN_OR_RETURN(const Url url, Url::Parse(check.http));
    const absl::string_view path = absl::string_view(url.target).substr(0, url.target.find('?'));
    const absl::StatusOr<std::string> decoded = http::DecodePath(path);
    if (IsAt(url.endpoint, means_.http) && decoded.ok() && absl::StartsWith(*decoded, kOwnHealth)) {
      return absl::InvalidArgumentError(absl::StrCat(
          "Invalid check: ", check.http,
          " asks this agent for what the check is to find out: name the service's own address"));
    }
  }
  return PermitPasswordFile(means_, check);
}

Probe Probe::On(RestrictedNetwork& network) const {
  Means means = means_;
  means.names = &network;
  means.programs = nullptr;
  return {{env_.clock, network, env_.disk, env_.random, env_.secrets, env_.scheduler, env_.logger},
          std::move(means),
          state_,
          catalog_};
}

absl::StatusOr<Finding> Probe::Look(const CheckDefinition& check, KeptConnection* kept) const {
  const bool is_script = check.Kind() == CheckKind::kScript;
  const Duration otherwise = is_script ? kScriptTimeout : kTimeout;
  const Duration most = is_script ? kScriptTimeoutMax : kTimeoutMax;
  const Instant deadline =
      env_.After(check.timeout > Duration::zero() ? std::min(check.timeout, most) : otherwise);
  const auto look = [&]() -> absl::StatusOr<Finding> {
    switch (check.Kind()) {
      case CheckKind::kHttp:
        return CheckHttp(means_, env_.network, check, deadline);
      case CheckKind::kTcp:
        return LookByTcp(check, deadline);
      case CheckKind::kUdp:
        return LookByUdp(check, deadline);
      case CheckKind::kGrpc:
        return LookByGrpc(check, deadline);
      case CheckKind::kH2Ping:
        return LookByH2Ping(check, deadline);
      case CheckKind::kScript:
        return LookByScript(check, deadline);
      case CheckKind::kAlias:
        return LookByAlias(check, deadline);
      case CheckKind::kNative: {
        KeptConnection once;
        auto finding = CheckNative(env_, means_, check, kept == nullptr ? once : *kept, deadline);
        return finding.ok() ? finding : Failed(finding.status());
      }
      case CheckKind::kTtl:
      case CheckKind::kNone:
        break;
    }
    KONSUL_CHECK(false, "nobody looks at ", check.id);
  };
  absl::StatusOr<Finding> finding = Contain(env_.logger, "health check", look);
  if (absl::IsInternal(finding.status())) return Failed(finding.status());
  return finding;
}

absl::StatusOr<Finding> CheckHttp(const Means& means, env::Network& plain,
                                  const CheckDefinition& check, Instant deadline) {
  absl::StatusOr<HttpCall> call = HttpCall::Of(check);
  if (!call.ok()) return Failed(call.status());
  // The output is public, and the password is not.
  const std::string shown =
      absl::StrCat("HTTP ", call->request.method, " ",
                   call->url.credentials.empty() ? check.http : call->url.ToString());
  absl::StatusOr<http::Response> response;
  for (int i = 0; i <= kRedirectsMax; ++i) {
    const auto network = NetworkTo(plain, means.tls, check, call->url.endpoint.host,
                                   call->url.is_secure, "http/1.1");
    if (!network.ok()) return Failed(network.status());
    response =
        means.fetch(**network, call->url.endpoint, call->request,
                    check.expect_body.empty() ? catalog::kOutputMax : kMatchedBytesMax, deadline);
    if (!response.ok()) return Failed(response.status());
    if (check.disable_redirects) break;
    const absl::StatusOr<bool> redirected = call->Follow(*response);
    if (!redirected.ok())
      return Failed(Annotate(redirected.status(), "redirected to another place"));
    if (!*redirected) break;
  }
  const int code = response->status;
  const std::string unmet = UnmetExpectation(check, code, response->body);
  Finding finding{catalog::kCritical,
                  absl::StrCat(shown, ": ", code, " ", http::ReasonPhrase(code),
                               unmet.empty() ? "" : " (" + unmet + ")",
                               " Output: ", response->body.substr(0, catalog::kOutputMax))};
  const bool listed = !check.expect_status.empty();
  if (code == kTooManyRequests && !listed) finding.status = catalog::kWarning;
  if (unmet.empty() && (listed || (code >= 200 && code < 300))) finding.status = catalog::kPassing;
  return finding;
}

absl::StatusOr<Finding> Probe::LookByTcp(const CheckDefinition& check, Instant deadline) const {
  absl::StatusOr<env::Endpoint> endpoint = ParseHostPort(check.tcp);
  if (!endpoint.ok()) return Failed(endpoint.status());
  const auto network =
      NetworkTo(env_.network, means_.tls, check, endpoint->host, check.tcp_by_tls, "");
  if (!network.ok()) return Failed(network.status());
  const auto stream = (*network)->Dial(*endpoint, deadline);
  if (!stream.ok()) return Failed(stream.status());
  return Finding{catalog::kPassing, absl::StrCat("TCP connect ", check.tcp, ": Success")};
}

// Silence passes, as in Consul: receivers such as statsd never respond.
absl::Status Probe::SendUdp(const env::Endpoint& to, Instant deadline) const {
  KONSUL_ASSIGN_OR_RETURN(
      const auto socket,
      env_.network.Bind({absl::StrContains(to.host, ':') ? "::" : "0.0.0.0", 0}));
  KONSUL_RETURN_IF_ERROR(socket->ReportErrorsOf(to));
  KONSUL_RETURN_IF_ERROR(socket->Send(to, kPing));
  const absl::Status received = socket->Receive(deadline).status();
  return absl::IsDeadlineExceeded(received) ? absl::OkStatus() : received;
}

absl::StatusOr<Finding> Probe::LookByUdp(const CheckDefinition& check, Instant deadline) const {
  absl::StatusOr<env::Endpoint> endpoint = ParseHostPort(check.udp);
  if (!endpoint.ok()) return Failed(endpoint.status());
  const auto hosts = means_.names == nullptr ? std::vector{endpoint->host}
                                             : means_.names->Find(endpoint->host, deadline);
  if (!hosts.ok()) return Failed(hosts.status());
  absl::Status status;
  for (const std::string& host : *hosts) {
    status = SendUdp({host, endpoint->port}, deadline);
    if (status.ok() || absl::IsCancelled(status)) break;
  }
  if (!status.ok()) return Failed(Annotate(status, absl::StrCat("UDP ", check.udp)));
  return Finding{catalog::kPassing, absl::StrCat("UDP connect ", check.udp, ": Success")};
}

absl::StatusOr<Finding> Probe::LookByGrpc(const CheckDefinition& check, Instant deadline) const {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(check.grpc, absl::MaxSplits('/', 1));
  absl::StatusOr<env::Endpoint> endpoint = ParseHostPort(parts.first);
  if (!endpoint.ok()) return Failed(endpoint.status());
  const auto network =
      NetworkTo(env_.network, means_.tls, check, endpoint->host, check.grpc_by_tls, "h2");
  if (!network.ok()) return Failed(network.status());
  const bool renamed = check.grpc_by_tls && !check.tls_server_name.empty();
  const std::string authority = absl::StrCat(
      check.grpc_by_tls ? "https://" : "", renamed ? check.tls_server_name : endpoint->ToString());
  const absl::Status status = means_.grpc(**network, *endpoint, authority, parts.second, deadline);
  if (!status.ok()) return Failed(status);
  return Finding{catalog::kPassing, absl::StrCat("gRPC check ", check.grpc, ": success")};
}

absl::StatusOr<Finding> Probe::LookByH2Ping(const CheckDefinition& check, Instant deadline) const {
  absl::StatusOr<env::Endpoint> endpoint = ParseHostPort(check.h2ping);
  if (!endpoint.ok()) return Failed(endpoint.status());
  const auto network =
      NetworkTo(env_.network, means_.tls, check, endpoint->host, !check.h2ping_plain, "h2");
  if (!network.ok()) return Failed(network.status());
  const absl::Status status = means_.h2ping(**network, *endpoint, deadline);
  if (!status.ok()) return Failed(status);
  return Finding{catalog::kPassing, absl::StrCat("HTTP2 ping ", check.h2ping, ": success")};
}

// Exit codes are those of Nagios's plug-ins: 0 passes, 1 is a warning.
absl::StatusOr<Finding> Probe::LookByScript(const CheckDefinition& check, Instant deadline) const {
  // One that was registered before the agent was started without scripts.
  if (const absl::Status permitted = Permits(check); !permitted.ok()) return Failed(permitted);
  absl::StatusOr<env::ProgramEnd> end =
      check.container.empty() ? means_.programs->Run(check.args, catalog::kOutputMax, deadline)
                              : RunInContainer(means_, env_.network, check, deadline);
  if (absl::IsDeadlineExceeded(end.status())) {
    return Finding{catalog::kCritical,
                   absl::StrCat("Timed out: ", check.args[0], " was ended before it was done")};
  }
  if (!end.ok()) return Failed(end.status());
  Finding finding{catalog::kCritical, std::move(end->output)};
  if (end->code == 0) finding.status = catalog::kPassing;
  if (end->code == 1) finding.status = catalog::kWarning;
  return finding;
}

// The worst of the checks of the service and of its node. Other aliases do not count, so that two
// cannot keep each other critical for ever.
absl::StatusOr<Finding> Probe::LookByAlias(const CheckDefinition& check, Instant deadline) const {
  const std::string& service = check.alias_service;
  const std::string& node = check.alias_node.empty() ? state_.node() : check.alias_node;
  // A named namespace is read from the catalog, so that the check's token needs rights there.
  const bool is_here = check.alias_namespace.empty() && absl::EqualsIgnoreCase(node, state_.node());
  NodeRows rows;
  bool is_there = service.empty();
  if (is_here) {
    is_there = is_there || state_.FindService(service) != nullptr;
    for (const LocalCheck* each : state_.NodeChecks()) rows.checks.push_back(each->row);
    if (!service.empty()) {
      for (const LocalCheck* each : state_.ChecksOf(service)) rows.checks.push_back(each->row);
    }
  } else {
    std::unique_ptr<Catalog> other;
    if (!check.alias_namespace.empty()) {
      other = catalog_.In(check.alias_namespace);
      if (other == nullptr) return Failed(api::NoSuchNamespace(check.alias_namespace));
    }
    absl::StatusOr<NodeRows> read =
        (other == nullptr ? catalog_ : *other).Read(node, state_.TokenOf(check), deadline);
    if (!read.ok()) return Failed(read.status());
    rows = *std::move(read);
    is_there = !rows.nodes.empty() && is_there;
    for (const catalog::Service& each : rows.services) {
      is_there = is_there || absl::EqualsIgnoreCase(each.id, service);
    }
  }
  if (!is_there) {
    return Finding{catalog::kCritical,
                   absl::StrCat(service.empty() ? "Node " : "Service ", service, " on node ",
                                is_here ? state_.node() : node, " is not there")};
  }
  Finding finding{catalog::kPassing, "All checks passing."};
  for (const catalog::Check& each : rows.checks) {
    const bool counts = each.service_id.empty() || absl::EqualsIgnoreCase(each.service_id, service);
    if (!counts || each.type == check.Type() || each.status == catalog::kPassing) continue;
    if (finding.status == catalog::kCritical) continue;
    finding.status = each.status == catalog::kWarning ? catalog::kWarning : catalog::kCritical;
    finding.output = absl::StrCat("Aliased check \"", each.name, "\" failing: ", each.output);
  }
  return finding;
}

}  // namespace konsul::agent
