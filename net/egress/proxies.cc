#include "net/egress/proxies.h"

#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/agent/url.h"
#include "core/env/cidr.h"
#include "core/env/unix_socket.h"

namespace konsul::egress {
namespace {

// This machine, and the clouds' services for instance metadata and container credentials.
constexpr absl::string_view kAlwaysDirect =
    "localhost,127.0.0.0/8,::1,169.254.0.0/16,fd00:ec2::/32,metadata.google.internal";

// `entry` is one of NO_PROXY, in lower case.
bool Covers(absl::string_view entry, const env::Endpoint& server) {
  entry = absl::StripAsciiWhitespace(entry);
  if (entry == "*") return true;
  if (const std::optional<bool> inside = env::IsInNetwork(server.host, entry)) return *inside;
  const absl::StatusOr<env::Endpoint> listed = env::Endpoint::Parse(entry, server.port);
  if (!listed.ok() || listed->port != server.port) return false;
  if (const auto address = env::AddressBytes(server.host)) {
    return address == env::AddressBytes(listed->host);
  }
  const std::string host = absl::AsciiStrToLower(absl::StripSuffix(server.host, "."));
  absl::string_view domain = absl::StripSuffix(listed->host, ".");
  const bool subdomains_only =
      absl::ConsumePrefix(&domain, "*.") || absl::ConsumePrefix(&domain, ".");
  return host.ends_with(absl::StrCat(".", domain)) || (!subdomains_only && host == domain);
}

bool IsListed(absl::string_view list, const env::Endpoint& server) {
  const std::vector<std::string> entries = absl::StrSplit(absl::AsciiStrToLower(list), ',');
  return absl::c_any_of(entries, [&](const std::string& entry) { return Covers(entry, server); });
}

}  // namespace

Proxies Proxies::Read(absl::FunctionRef<const char*(const char*)> variable) {
  const auto read = [&](const std::string& upper) {
    for (const std::string& name : {upper, absl::AsciiStrToLower(upper)}) {
      const absl::string_view value =
          absl::StripAsciiWhitespace(absl::NullSafeStringView(variable(name.c_str())));
      if (!value.empty()) return std::string(value);
    }
    return std::string();
  };
  return {read("HTTPS_PROXY"), read("HTTP_PROXY"), read("NO_PROXY")};
}

absl::StatusOr<std::optional<Proxy>> Proxies::For(const env::Endpoint& server, bool secure) const {
  const std::string& text = secure ? https_proxy : http_proxy;
  if (text.empty() || env::IsUnixSocket(server) || IsListed(kAlwaysDirect, server) ||
      IsListed(no_proxy, server)) {
    return std::nullopt;
  }
  const auto url = agent::Url::Parse(absl::StrContains(text, "://") ? text : "http://" + text);
  // After an unescaped /, ? or # in a password, the credentials would pass for the host.
  if (!url.ok() || url->is_secure || url->target != "/" || absl::StrContains(text, '#')) {
    return absl::FailedPreconditionError(absl::StrCat(
        secure ? "HTTPS_PROXY" : "HTTP_PROXY",
        " must be http://[USER:PASSWORD@]HOST[:PORT], with percent-encoded credentials; https:// "
        "and SOCKS proxies are not supported"));
  }
  return Proxy{url->endpoint,
               url->credentials.empty() ? "" : "Basic " + absl::Base64Escape(url->credentials)};
}

}  // namespace konsul::egress
