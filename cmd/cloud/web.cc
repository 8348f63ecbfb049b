#include "cmd/cloud/web.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/agent/url.h"
#include "core/base/status.h"
#include "core/env/backoff.h"
#include "core/record/json_reader.h"
#include "net/egress/route.h"

namespace konsul::cloud {

absl::StatusOr<http::Response> Web::Send(absl::string_view url, const http::Request& request,
                                         Instant deadline, const http::Client::Upload* upload,
                                         const Sink& sink) const {
  constexpr size_t kBodyBytesMax = 32 << 20;
  KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(url));
  egress::Route route(env.network, surroundings.proxies, place.is_secure);
  const http::Request routed = route.Prepare(request, place.endpoint, place.host);
  std::unique_ptr<env::Network> secure;
  if (place.is_secure) {
    const env::Tls::Peer peer = {.name = place.endpoint.host};
    secure = ca_pem.empty() ? tls.Over(route, peer) : tls.OverWith(route, peer, ca_pem);
  }
  http::Client::Options options{.host = place.host};
  options.limits.body_bytes_max = kBodyBytesMax;
  http::Client client({env.clock, secure == nullptr ? route : *secure, env.disk, env.random,
                       env.secrets, env.scheduler, env.logger},
                      place.endpoint, options);
  if (upload == nullptr && !sink) return client.Do(routed, deadline);
  KONSUL_ASSIGN_OR_RETURN(http::Response response, client.Begin(routed, deadline, upload));
  for (bool more = true; more && response.body.size() < kBodyBytesMax;) {
    KONSUL_ASSIGN_OR_RETURN(more, client.ReadBody(response.body, deadline));
    if (sink && response.status == 200)
      KONSUL_RETURN_IF_ERROR(sink(std::exchange(response.body, "")));
  }
  return response;
}

absl::StatusOr<std::string> Web::Retry(
    absl::string_view what, Instant deadline,
    absl::FunctionRef<absl::StatusOr<http::Response>()> attempt) const {
  constexpr int kAttemptsMax = 6;
  env::Random random(env.secrets.Next());
  env::Backoff backoff(200ms, 10s);
  for (int attempts = 1;; ++attempts) {
    absl::StatusOr<http::Response> response = attempt();
    if (!response.ok()) return Annotate(response.status(), what);
    const int status = response->status;
    if (status / 100 == 2) return std::move(response->body);
    // AWS throttles with status 400, and Google also with 403.
    const bool transient = status == 429 || status >= 500 ||
                           absl::StrContains(response->body, "Throttl") ||
                           absl::StrContains(response->body, "LimitExceeded");
    uint32_t seconds = 0;
    if (!absl::SimpleAtoi(response->headers.Get("Retry-After").value_or(""), &seconds)) seconds = 0;
    const Duration pause = std::max<Duration>(backoff.Next(random), 1s * seconds);
    if (!transient || attempts == kAttemptsMax || env.After(pause) >= deadline) {
      return absl::Status(
          status == 401   ? absl::StatusCode::kUnauthenticated
          : status == 404 ? absl::StatusCode::kNotFound
          : status == 413 ? absl::StatusCode::kOutOfRange
                          : absl::StatusCode::kUnavailable,
          absl::StrCat(what, " returned ", status, ": ", response->body.substr(0, 300)));
    }
    KONSUL_RETURN_IF_ERROR(env.Sleep(pause));
  }
}

absl::StatusOr<boost::json::value> Web::Json(const std::string& url, http::Request request,
                                             Instant deadline) const {
  KONSUL_ASSIGN_OR_RETURN(const agent::Url place, agent::Url::Parse(url));
  request.target = place.target;
  const std::string shown = url.substr(0, url.find('?'));
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          Retry(shown, deadline, [&] { return Send(url, request, deadline); }));
  absl::StatusOr<boost::json::value> value = record::ParseJson(body);
  if (value.ok() && value->is_object()) return value;
  return absl::UnavailableError(absl::StrCat(shown, " returned no JSON object"));
}

Web Web::Direct() const {
  Web direct = *this;
  direct.surroundings.proxies = {};
  return direct;
}

std::string Web::Variable(const std::string& name, absl::string_view fallback) const {
  const std::string value = surroundings.variable(name).value_or("");
  return value.empty() ? std::string(fallback) : value;
}

}  // namespace konsul::cloud
