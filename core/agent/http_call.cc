#include "core/agent/http_call.h"

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::agent {
namespace {

void AddCredentials(const Url& url, http::Headers& headers) {
  if (url.credentials.empty() || headers.Has("Authorization")) return;
  headers.Set("Authorization", absl::StrCat("Basic ", absl::Base64Escape(url.credentials)));
}

// The same host or a subdomain, at the same port or upgraded to TLS.
bool SharesCredentials(const Url& from, const Url& to) {
  if (!absl::EndsWithIgnoreCase("." + to.endpoint.host, "." + from.endpoint.host)) return false;
  if (absl::StrContains(to.endpoint.host, ':') && to.endpoint.host != from.endpoint.host)
    return false;
  return from.is_secure == to.is_secure ? from.endpoint.port == to.endpoint.port : to.is_secure;
}

}  // namespace

absl::StatusOr<HttpCall> HttpCall::Of(const CheckDefinition& check) {
  HttpCall call;
  KONSUL_ASSIGN_OR_RETURN(call.url, Url::Parse(check.http));
  call.request =
      http::Request::Make(check.method.empty() ? "GET" : check.method, call.url.target, check.body);
  http::Headers& headers = call.request.headers;
  for (const HeaderLine& line : check.header) headers.Add(line.name, line.value);
  // These follow from the body.
  headers.Remove("Content-Length");
  headers.Remove("Transfer-Encoding");
  const auto by_default = [&](absl::string_view name, absl::string_view value) {
    if (headers.Get(name).value_or("").empty()) headers.Set(name, value);
  };
  by_default("Host", call.url.host);
  // Services match on this to admit checks, or to keep them out of their logs.
  by_default("User-Agent", "Consul Health Check");
  by_default("Accept", "text/plain, text/*, */*");
  by_default("Connection", "close");
  AddCredentials(call.url, headers);
  return call;
}

absl::StatusOr<bool> HttpCall::Follow(const http::Response& response) {
  const bool becomes_get = response.status >= 301 && response.status <= 303;
  const absl::string_view location = response.headers.Get("Location").value_or("");
  if (location.empty() || !(becomes_get || response.status == 307 || response.status == 308)) {
    return false;
  }
  KONSUL_ASSIGN_OR_RETURN(Url next, url.Resolve(location));
  if (becomes_get) {
    if (request.method != "HEAD") request.method = "GET";
    request.body.clear();
  }
  if (!SharesCredentials(url, next)) {
    for (const char* name : {"Authorization", "Proxy-Authorization", "WWW-Authenticate", "Cookie",
                             "Cookie2", "X-Consul-Token", "X-Vault-Token"}) {
      request.headers.Remove(name);
    }
  }
  const bool is_absolute = Url::Parse(location).ok();
  if (is_absolute || next.host != url.host) request.headers.Set("Host", next.host);
  AddCredentials(next, request.headers);
  request.target = next.target;
  url = std::move(next);
  return true;
}

}  // namespace konsul::agent
