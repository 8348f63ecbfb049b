#include "cmd/konsulctl/template_vault.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/client/real_host.h"
#include "cmd/flags/read_file.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/input.h"
#include "core/base/status.h"
#include "core/env/backoff.h"
#include "core/env/named_network.h"
#include "core/http/uri.h"
#include "core/record/json_reader.h"
#include "net/http/client.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr Duration kVaultTimeout = 60s, kTokenFileInterval = 1s, kTlsReload = 1min;
constexpr Duration kLeaseWaitMin = 250ms;
constexpr size_t kVaultResponseBytesMax = 32 << 20;
constexpr int kVaultRequestsMax = 16;

env::Env OnNetwork(const env::Env& env, env::Network* network) {
  return {env.clock,   network != nullptr ? *network : env.network,
          env.disk,    env.random,
          env.secrets, env.scheduler,
          env.logger};
}

absl::StatusOr<std::string> ReadVaultCredential(const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const std::string content, flags::ReadFile(path));
  std::string text = TrimSecret(content);
  if (text.empty()) return absl::UnavailableError(path + " is empty");
  return text;
}

}  // namespace

TemplateVault::TemplateVault(const env::Env& env, client::Host& host, const VaultOptions& options)
    : env_(env),
      host_(host),
      options_(options),
      random_(env.random.Fork("vault")),
      request_ended_(env.scheduler),
      updating_(env.scheduler),
      token_changed_(env.scheduler),
      fibers_(env.scheduler) {}

void TemplateVault::InheritToken(const TemplateVault& previous) {
  if (!options_.unwrap_token || !previous.options_.unwrap_token || LogsIn()) return;
  token_ = previous.token_;
  source_ = previous.source_;
}

bool TemplateVault::LogsIn() const {
  return !options_.k8s_role.empty() && options_.token.empty() && options_.token_file.empty();
}

void TemplateVault::Start() {
  if (options_.address.empty()) return;
  // A name such as active.vault.service.consul is resolved for each request.
  if (auto* const machine = dynamic_cast<client::RealHost*>(&host_)) {
    names_ = machine->MakeNames();
    named_ = std::make_unique<env::NamedNetwork>(env_.clock, env_.network, *names_);
    const egress::Proxies proxies = egress::Proxies::Read(std::getenv);
    http_route_ = std::make_unique<egress::Route>(*named_, proxies, false);
    https_route_ = std::make_unique<egress::Route>(*named_, proxies, true);
  }
  const bool has_file = !options_.token_file.empty();
  if (options_.renew_token.value_or(!has_file) &&
      (has_file || LogsIn() || !options_.token.empty())) {
    fibers_.Spawn("vault-token", [this] { KeepToken(); });
  }
  if (!has_file) return;
  fibers_.Spawn("vault-token-file", [this] {
    while (env_.Sleep(kTokenFileInterval).ok()) {
      if (const absl::Status status = UpdateToken(); !status.ok()) Warn(status.message());
    }
  });
}

absl::Status TemplateVault::UpdateToken() {
  KONSUL_RETURN_IF_ERROR(updating_.Lock());
  const fiber::MutexLock lock(updating_);
  if (LogsIn()) return needs_login_ ? LogIn() : absl::OkStatus();
  std::string source = options_.token;
  if (!options_.token_file.empty()) {
    KONSUL_ASSIGN_OR_RETURN(source, ReadVaultCredential(options_.token_file));
  }
  if (source == source_) return absl::OkStatus();
  // Vault Agent writes a wrapped token as JSON.
  const json::value wrapping = record::ParseJson(source).value_or(nullptr);
  std::string token = JsonView(wrapping)["token"].Text(source);
  if (options_.unwrap_token) {
    KONSUL_ASSIGN_OR_RETURN(const json::value response,
                            Send({"PUT", "sys/wrapping/unwrap", "{}", token}));
    token = JsonView(response)["auth"]["client_token"].Text();
    if (token.empty()) return absl::FailedPreconditionError("the wrapped response has no token");
  }
  source_ = source;
  token_ = token;
  token_changed_.NotifyAll();
  return absl::OkStatus();
}

absl::Status TemplateVault::LogIn() {
  std::string jwt = options_.k8s_token;
  if (jwt.empty()) {
    KONSUL_ASSIGN_OR_RETURN(jwt, ReadVaultCredential(options_.k8s_token_file));
  }
  const std::string body =
      absl::StrCat("{\"role\":", JsonString(options_.k8s_role), ",\"jwt\":", JsonString(jwt), "}");
  KONSUL_ASSIGN_OR_RETURN(
      const json::value response,
      Send({"PUT", "auth/" + http::EncodePath(options_.k8s_mount) + "/login", body}));
  login_lease_ = VaultLease::Of(JsonView(response), env_.clock.WallNow());
  if (login_lease_.token.empty()) return absl::UnavailableError("the login returned no token");
  needs_login_ = false;
  token_ = login_lease_.token;
  token_changed_.NotifyAll();
  return absl::OkStatus();
}

void TemplateVault::KeepToken() {
  env::Backoff backoff(1s, 30s);
  while (!env_.scheduler.cancelled()) {
    const absl::Status updated = UpdateToken();
    const std::string token = token_;
    absl::StatusOr<VaultLease> lease = login_lease_;
    if (!LogsIn() && !token.empty()) {
      lease = Renew({.token = token});
    } else if (!updated.ok()) {
      lease = absl::UnavailableError(updated.message());
    }
    Instant retry_at = Instant::Never();  // for a token that is not renewable, such as a root token
    if (lease.ok()) {
      backoff.Reset();
      lease->token = token;
      if (!Hold(*lease, token).ok()) return;
      needs_login_ = true;
      if (!LogsIn() && token == token_) Warn("it cannot be renewed further; replace it");
      retry_at = env_.After(kLeaseWaitMin);
    } else if (!absl::IsInvalidArgument(lease.status())) {
      Warn(lease.status().message());
      retry_at = env_.After(backoff.Next(random_));
    } else if (const auto self = Send({"GET", "auth/token/lookup-self", "", token}); self.ok()) {
      if (const std::string end = JsonView(*self).At("/data/expire_time").Text(); !end.empty())
        Warn(absl::StrCat("it is not renewable; replace it before it and its leases expire at ",
                          end));
    }
    token_changed_.Await([&] { return token != token_; }, retry_at).IgnoreError();
  }
}

absl::StatusOr<TemplateVault::Secret> TemplateVault::Fetch(const SecretQuery& query) {
  // The previous token may still be valid while its file is being replaced.
  if (const absl::Status status = UpdateToken(); !status.ok() && token_.empty()) return status;
  // Renewals do not queue behind these.
  KONSUL_RETURN_IF_ERROR(request_ended_.Await([this] { return requests_ < kVaultRequestsMax; }));
  ++requests_;
  const absl::Cleanup done = [this] {
    --requests_;
    request_ended_.NotifyAll();
  };
  const auto found =
      Send({"GET", "sys/internal/ui/mounts/" + http::EncodePath(query.path), "", token_});
  // An outage must not make a KV v2 mount look like version 1.
  if (absl::IsUnavailable(found.status())) return found.status();
  client::VaultRequest request =
      query.Request(found.ok() ? JsonView(*found)["data"] : JsonView(), options_.name_space);
  request.token = token_;
  const absl::StatusOr<json::value> response = Send(request);
  if (query.kind != SecretQuery::Kind::kList || !absl::IsNotFound(response.status())) {
    KONSUL_RETURN_IF_ERROR(response.status());
  }
  const JsonView body = response.ok() ? JsonView(*response) : JsonView();
  if (!body && query.kind == SecretQuery::Kind::kRead) {
    return absl::NotFoundError("no secret exists at " + query.path);
  }
  return Secret{query.ValueOf(body), VaultLease::Of(body, env_.clock.WallNow()), request.token};
}

absl::StatusOr<VaultLease> TemplateVault::Renew(const VaultLease& lease) {
  KONSUL_ASSIGN_OR_RETURN(
      const json::value response,
      lease.token.empty()
          ? Send({"PUT", "sys/leases/renew", "{\"lease_id\":" + JsonString(lease.id) + "}", token_})
          : Send({"PUT", "auth/token/renew-self", "{}", lease.token}));
  return VaultLease::Of(JsonView(response), env_.clock.WallNow());
}

absl::Status TemplateVault::Hold(const VaultLease& lease, const std::string& owner) {
  // Vault revokes a lease when the token that requested it expires.
  const auto orphaned = [&] { return token_ != owner && !(lease.id + lease.token).empty(); };
  const auto sleep = [&](Duration time) {
    return absl::IsDeadlineExceeded(
        token_changed_.Await(orphaned, env_.After(std::max(time, kLeaseWaitMin))));
  };
  if (lease.renewable) {
    // Vault rounds leases to seconds.
    const Duration margin = std::max<Duration>(lease.duration / 6, 1500ms);
    Instant end = env_.After(lease.duration);
    while (sleep(env::Jitter(std::max<Duration>(end - env_.clock.Now(), 0s) / 2, random_))) {
      const Instant sent = env_.clock.Now();
      const absl::StatusOr<VaultLease> renewed = Renew(lease);
      if (renewed.ok()) end = sent + renewed->duration;
      if (absl::IsPermissionDenied(renewed.status()))
        Warn(absl::StrCat("it cannot renew a lease: ", renewed.status().message()));
      if (!renewed.ok() && !absl::IsUnavailable(renewed.status())) break;
      if (env_.After(margin) >= end) break;
    }
  } else if (lease.rotates) {
    sleep(lease.duration);
  } else {
    const Duration whole = lease.duration > 0s ? lease.duration : options_.default_lease;
    const auto time = std::chrono::duration_cast<Duration>(whole * options_.threshold);
    sleep(time - time / 10 + env::Jitter(time / 10, random_));
  }
  return env_.scheduler.cancelled() ? absl::CancelledError() : absl::OkStatus();
}

absl::StatusOr<json::value> TemplateVault::Send(client::VaultRequest request) {
  request.name_space = options_.name_space;
  return client::CallVault(
      options_.address.starts_with("unix://") ? "http://localhost" : options_.address, request,
      [this](const client::VaultUrl& url, const http::Request& each) {
        return Exchange(url, each);
      });
}

absl::StatusOr<http::Response> TemplateVault::Exchange(const client::VaultUrl& url,
                                                       http::Request request) {
  env::Endpoint server = url.server;
  egress::Route* const route = url.secure ? https_route_.get() : http_route_.get();
  env::Network* network = route;
  std::shared_ptr<env::Network> tls;  // another fiber may replace `tls_`
  if (absl::string_view path = options_.address;
      absl::ConsumePrefix(&path, "unix://") && url.host == "localhost") {
    server = {std::string(path), 0};
    network = nullptr;
  } else if (url.secure) {
    if (tls_host_ != server.host || env_.clock.Now() >= tls_reload_at_) {
      KONSUL_ASSIGN_OR_RETURN(
          tls_, client::MakeTlsNetwork(OnNetwork(env_, network), options_.tls, server.host));
      tls_host_ = server.host;
      tls_reload_at_ = env_.After(kTlsReload);
    }
    tls = tls_;
    network = tls.get();
  }
  request.headers.Set("User-Agent", options_.user_agent);
  if (route != nullptr) request = route->Prepare(std::move(request), server, url.host);
  http::Client connection(OnNetwork(env_, network), server,
                          {.limits = {.body_bytes_max = kVaultResponseBytesMax}});
  return connection.Do(request, env_.After(kVaultTimeout));
}

void TemplateVault::Warn(absl::string_view message) {
  if (env_.scheduler.cancelled() || warning_ == message) return;
  warning_ = std::string(message);
  host_.PrintError("Warning: Vault token: " + warning_);
}

}  // namespace konsul::ctl
