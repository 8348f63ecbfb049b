#include "net/api/browser.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace konsul::net_api {
namespace {

// Of "host:port" or "[::1]:port", the host as it stands there.
absl::string_view HostOf(absl::string_view authority) {
  const size_t end =
      absl::StartsWith(authority, "[") ? authority.find(']') + 1 : authority.find(':');
  return authority.substr(0, end);
}

// Nobody can have such a name lead elsewhere: numbers are no names, and the rest is not to be had
// from public registries.
bool IsOutOfReach(absl::string_view host) {
  if (host.find_first_not_of("0123456789.") == absl::string_view::npos) return true;
  if (absl::StartsWith(host, "[") || !absl::StrContains(host, '.')) return true;
  for (const absl::string_view end : {".localhost", ".local", ".internal", ".consul", ".svc"}) {
    if (absl::EndsWithIgnoreCase(host, end)) return true;
  }
  return false;
}

// Pages decide about much of a request, but can leave none of these away; and Accept-Language is
// sent always. The one other client known to send that has Sec-Fetch-Mode alone with it (Node.js).
bool IsFromBrowser(const http::Headers& headers) {
  return headers.Has("Origin") || headers.Has("Referer") || headers.Has("Sec-Fetch-Site") ||
         (headers.Has("Accept-Language") && !headers.Has("Sec-Fetch-Mode"));
}

bool Contains(const std::vector<std::string>& hosts, absl::string_view host) {
  return std::any_of(hosts.begin(), hosts.end(),
                     [&](const std::string& each) { return absl::EqualsIgnoreCase(each, host); });
}

// Whether the page is one of this server's own, or of a host that is trusted like it.
bool IsFromOwnPage(const http::Headers& headers, absl::string_view authority,
                   const std::vector<std::string>& hosts) {
  absl::string_view origin = headers.Get("Origin").value_or("");
  if (const size_t scheme = origin.find("://"); scheme != absl::string_view::npos) {
    origin.remove_prefix(scheme + 3);
  }
  if (!origin.empty() && Contains(hosts, HostOf(origin))) return true;
  // What the browser itself says counts more: a proxy may have changed the Host.
  if (const auto site = headers.Get("Sec-Fetch-Site")) {
    return *site == "same-origin" || *site == "none";
  }
  return origin.empty() || absl::EqualsIgnoreCase(origin, authority);
}

}  // namespace

absl::Status CheckBrowser(const http::Request& request, const std::vector<std::string>& hosts) {
  const http::Headers& headers = request.headers;
  if (!IsFromBrowser(headers)) return absl::OkStatus();
  const absl::string_view authority = headers.Get("Host").value_or("");
  const absl::string_view host = absl::StripSuffix(HostOf(authority), ".");
  if (!IsOutOfReach(host) && !Contains(hosts, host)) {
    return absl::PermissionDeniedError(
        absl::StrCat("Permission denied: browsers may not call this server \"", host,
                     "\"; -http-allowed-host permits a name"));
  }
  const bool reads =
      request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS";
  if (reads || IsFromOwnPage(headers, authority, hosts)) return absl::OkStatus();
  return absl::PermissionDeniedError(
      "Permission denied: a page of another site may not change anything here; -http-allowed-host "
      "permits one");
}

absl::Status CheckOrigin(const http::Request& request, const std::vector<std::string>& hosts) {
  const http::Headers& headers = request.headers;
  const auto origin = headers.Get("Origin");
  if (!origin) return absl::OkStatus();
  if (absl::Status status = CheckBrowser(request, hosts); !status.ok()) return status;
  // Sandboxed frames and local files send "null".
  if (absl::StrContains(*origin, "://") &&
      IsFromOwnPage(headers, headers.Get("Host").value_or(""), hosts)) {
    return absl::OkStatus();
  }
  return absl::PermissionDeniedError(
      "Permission denied: cross-origin WebSocket connections are refused; -http-allowed-host "
      "permits a host");
}

}  // namespace konsul::net_api
