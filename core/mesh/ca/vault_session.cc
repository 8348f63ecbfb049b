#include "core/mesh/ca/vault_session.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <tuple>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/client/vault.h"
#include "core/env/backoff.h"
#include "core/env/tls.h"
#include "core/fiber/mutex.h"
#include "core/http/uri.h"
#include "core/record/json_view.h"

namespace konsul::ca {

struct VaultToken {
  VaultToken(const Config::Vault& vault, fiber::Scheduler& scheduler)
      : origin(vault), secret(vault.token), refreshing(scheduler) {}

  const Config::Vault origin;
  std::string secret;  // empty: a login is needed
  Duration first_lease{};
  Instant renew_at = Instant::Past();
  Instant overdue_at = Instant::Past();  // from then on, requests wait for the renewal
  env::Backoff retry{1s, 20s};
  fiber::Mutex refreshing;
};

namespace {

namespace json = boost::json;

constexpr Duration kVaultTimeout = 8s, kUnrenewableRetry = 1min;
constexpr size_t kResponseBytesMax = 1 << 20;

auto CredentialsOf(const Config::Vault& vault) {
  return std::tie(vault.address, vault.name_space, vault.token, vault.login_path, vault.login,
                  vault.login_files);
}

}  // namespace

VaultSession::VaultSession(const Config::Vault& vault, const env::Env& env,
                           const api::MeshOptions& options, Fetch fetch, VaultTokens& tokens)
    : vault_(vault), env_(env), options_(options), fetch_(std::move(fetch)) {
  for (const auto& token : tokens) {
    if (CredentialsOf(token->origin) == CredentialsOf(vault)) token_ = token;
  }
  if (token_ != nullptr) return;
  std::erase_if(tokens, [](const auto& token) { return token.use_count() == 1; });
  token_ = tokens.emplace_back(std::make_shared<VaultToken>(vault, env.scheduler));
}

absl::StatusOr<json::value> VaultSession::Call(absl::string_view method, const std::string& path,
                                               const json::object& body) {
  if (vault_.login_type.empty()) return Send(method, path, body, token_->secret);
  for (bool repeated = false;; repeated = true) {
    if (token_->secret.empty()) token_->renew_at = token_->overdue_at = Instant::Past();
    if (env_.clock.Now() >= token_->overdue_at) {
      const absl::Status status = Refresh();
      if (absl::IsCancelled(status)) return status;
      // Callers interpret the codes of their own request.
      if (token_->secret.empty()) {
        return absl::UnavailableError(status.ok() ? "the Vault login failed" : status.message());
      }
    }
    const std::string used = token_->secret;
    absl::StatusOr<json::value> response = Send(method, path, body, used);
    if (repeated || !absl::IsPermissionDenied(response.status())) return response;
    // Older versions of Vault do not distinguish a revoked token; the next renewal does.
    token_->renew_at = Instant::Past();
    if (!absl::StrContains(response.status().message(), "invalid token")) return response;
    if (token_->secret == used) token_->secret.clear();
  }
}

absl::Status VaultSession::Refresh() {
  KONSUL_RETURN_IF_ERROR(token_->refreshing.Lock(env_.After(kVaultTimeout)));
  const fiber::MutexLock lock(token_->refreshing);
  if (env_.clock.Now() < token_->renew_at) return absl::OkStatus();
  const absl::Status status = RenewOrLogIn();
  if (status.ok()) {
    token_->retry.Reset();
  } else {
    token_->renew_at = env_.After(token_->retry.Next());
  }
  return status;
}

absl::Status VaultSession::RenewOrLogIn() {
  if (token_->secret.empty()) return LogIn();
  const auto renewed = Send("POST", "auth/token/renew-self", {}, token_->secret);
  // Leases shrink as the token approaches its maximum TTL.
  if (renewed.ok())
    return Schedule(*renewed) < token_->first_lease / 2 ? LogIn() : absl::OkStatus();
  const bool unrenewable = absl::IsInvalidArgument(renewed.status());  // a root or batch token
  if (!unrenewable && !absl::IsPermissionDenied(renewed.status())) return renewed.status();
  if (!vault_.login_type.empty()) return LogIn();
  token_->renew_at = env_.After(kUnrenewableRetry);
  return unrenewable ? absl::OkStatus() : renewed.status();
}

absl::Status VaultSession::LogIn() {
  KONSUL_RETURN_IF_ERROR(CheckLogin(vault_));
  json::object body = vault_.login;
  for (const auto& [field, path] : vault_.login_files) {
    KONSUL_ASSIGN_OR_RETURN(const std::string content, ReadCredential(path));
    body[field] =
        std::string(absl::StripAsciiWhitespace(absl::StripPrefix(content, "\xEF\xBB\xBF")));
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value response,
                          Send("POST", "auth/" + vault_.login_path + "/login", body, ""));
  const std::string secret = record::JsonView(response).At("/auth/client_token").Text();
  if (secret.empty() || !absl::c_all_of(secret, absl::ascii_isgraph)) {
    return absl::UnavailableError("the Vault login returned no token");
  }
  token_->secret = secret;
  token_->first_lease = Schedule(response);
  return absl::OkStatus();
}

// An unrestricted path would let the API send any file to any address.
absl::StatusOr<std::string> VaultSession::ReadCredential(const std::string& path) const {
  const Config own = ParseConfig(kVault, options_.ca_config).value_or(Config());
  if (IsStandardCredentialFile(path) ||
      absl::c_any_of(own.vault.login_files,
                     [&](const auto& each) { return each.second == path; })) {
    return options_.pki->ReadFile(path);
  }
  return absl::FailedPreconditionError(
      "AuthMethod.Params: " + path +
      " must be in /run/secrets/vault, or be named in connect.ca_config of each server");
}

// Returns the lease.
Duration VaultSession::Schedule(const json::value& response) {
  const Duration lease = 1s * record::JsonView(response).At("/auth/lease_duration").Count();
  const Duration third = lease == 0s ? 1h : std::min<Duration>(lease, 24h) / 3;
  token_->renew_at = env_.After(third);
  token_->overdue_at = env_.After(2 * third);
  return lease;
}

absl::StatusOr<json::value> VaultSession::Send(absl::string_view method, const std::string& path,
                                               const json::object& body,
                                               const std::string& token) const {
  const Instant deadline = env_.After(kVaultTimeout);
  const auto exchange = [&](const client::VaultUrl& url,
                            const http::Request& request) -> absl::StatusOr<http::Response> {
    if (!url.secure) return fetch_(url.server, nullptr, request, kResponseBytesMax, deadline);
    if (options_.tls == nullptr) return absl::UnavailableError("TLS is unavailable");
    const env::Tls::Peer peer{vault_.server_name.empty() ? url.server.host : vault_.server_name,
                              vault_.skip_verify};
    std::string trusted;
    if (!vault_.ca_file.empty()) {
      KONSUL_ASSIGN_OR_RETURN(trusted, options_.pki->ReadFile(vault_.ca_file));
    }
    const auto encrypt = [&](env::Network& network) {
      return vault_.ca_file.empty() ? options_.tls->Over(network, peer)
                                    : options_.tls->OverWith(network, peer, trusted);
    };
    return fetch_(url.server, encrypt, request, kResponseBytesMax, deadline);
  };
  return client::CallVault(
      vault_.address,
      {std::string(method), http::EncodePath(path), method == "POST" ? json::serialize(body) : "",
       token, vault_.name_space},
      exchange);
}

}  // namespace konsul::ca
