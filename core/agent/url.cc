#include "core/agent/url.h"

#include <boost/url/parse.hpp>
#include <boost/url/url.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/http/uri.h"

namespace konsul::agent {
namespace {

namespace urls = boost::urls;

constexpr std::pair<absl::string_view, uint16_t> kNamedPorts[] = {
    {":ftp", 21},     {":ssh", 22},          {":telnet", 23}, {":smtp", 25},  {":domain", 53},
    {":http", 80},    {":pop3", 110},        {":imap", 143},  {":ldap", 389}, {":https", 443},
    {":mysql", 3306}, {":postgresql", 5432}, {":redis", 6379}};

absl::Status Invalid(absl::string_view text, absl::string_view why) {
  return absl::InvalidArgumentError(absl::StrCat("\"", text, "\"", why));
}

absl::StatusOr<env::Endpoint> ParseHost(absl::string_view text, std::optional<uint16_t> port) {
  const std::string full = absl::StrCat(text.rfind(':') == 0 ? "localhost" : "", text);
  KONSUL_ASSIGN_OR_RETURN(env::Endpoint endpoint,
                          port ? env::Endpoint::Parse(full, *port) : env::Endpoint::Parse(full));
  const auto is_legal = [](char c) {
    return absl::ascii_isalnum(c) || absl::StrContains(".-_:%", c);
  };
  if (absl::c_all_of(endpoint.host, is_legal)) return endpoint;
  return Invalid(endpoint.host, " is neither an address nor the name of a host");
}

// Percent-encodes what Go tolerates and RFC 3986 does not. Brackets are encoded too, so that an
// IPv6 address with a zone passes as a registered name.
std::string Escape(absl::string_view text) {
  text = text.substr(0, text.find('#'));
  const size_t slashes = text.find("//");
  const size_t last_at =
      slashes == text.npos ? text.npos : text.rfind('@', text.find_first_of("/?", slashes + 2));
  std::string out;
  bool in_brackets = false;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '[' || c == ']') in_brackets = c == '[';
    bool legal = absl::ascii_isalnum(c) || absl::StrContains("-._~!$&'()*+,;=/?", c);
    if (c == ':') legal = !in_brackets;
    if (c == '@') legal = last_at == text.npos || i >= last_at;
    if (c == '%') {
      legal = i + 2 < text.size() && absl::c_all_of(text.substr(i + 1, 2), absl::ascii_isxdigit);
    }
    // Boost 1.81 would end a host like 10.0.0.1.example at what looks like an address.
    const bool has_authority = slashes != text.npos && slashes == text.find_first_of("/?") &&
                               (slashes == 0 || text[slashes - 1] == ':');
    if (has_authority && i == (last_at == text.npos ? slashes + 2 : last_at + 1) &&
        absl::ascii_isdigit(c))
      legal = false;
    out += legal ? std::string(1, c) : absl::StrFormat("%%%02X", static_cast<uint8_t>(c));
  }
  return out;
}

}  // namespace

absl::StatusOr<env::Endpoint> ParseHostPort(absl::string_view text) {
  for (const auto& [name, port] : kNamedPorts) {
    if (absl::ConsumeSuffix(&text, name)) return ParseHost(absl::StrCat(text, ":", port), port);
  }
  return ParseHost(text, std::nullopt);
}

absl::StatusOr<Url> Url::Parse(absl::string_view text) {
  Url url{.is_secure = absl::StartsWithIgnoreCase(text, "https://")};
  if (!url.is_secure && !absl::StartsWithIgnoreCase(text, "http://")) {
    return Invalid(text, ": an http:// or https:// URL is needed");
  }
  if (absl::c_any_of(text, absl::ascii_iscntrl)) {
    return Invalid(absl::CEscape(text), ": control characters have to be percent-encoded");
  }
  const std::string escaped = Escape(text);
  const auto parsed = urls::parse_uri(escaped);
  if (!parsed) return Invalid(text, " is not a URL like http://host:8080/path");
  // Boost 1.81 drops a port that is no number, so host and port are taken as they are written.
  absl::string_view authority = absl::string_view(escaped).substr(escaped.find("//") + 2);
  authority = authority.substr(0, authority.find_first_of("/?"));
  KONSUL_ASSIGN_OR_RETURN(url.host, http::DecodePath(absl::StripSuffix(
                                        authority.substr(authority.rfind('@') + 1), ":")));
  if (!absl::c_all_of(url.host, absl::ascii_isgraph)) return Invalid(text, " has no valid host");
  KONSUL_ASSIGN_OR_RETURN(url.endpoint, ParseHost(url.host, url.is_secure ? 443 : 80));
  if (parsed->encoded_host().empty()) url.host = url.endpoint.ToString();
  url.target = parsed->encoded_path().empty() ? "/" : std::string(parsed->encoded_path());
  if (parsed->has_query()) {
    // As in Go, the query is sent as it is written.
    for (const char c : text.substr(0, text.find('#')).substr(text.find('?'))) {
      url.target += absl::ascii_isgraph(c) ? std::string(1, c) : Escape({&c, 1});
    }
  }
  if (parsed->has_userinfo()) url.credentials = parsed->user() + ":" + parsed->password();
  return url;
}

absl::StatusOr<Url> Url::Resolve(absl::string_view location) const {
  // Boost 1.81 would decode %2F in a path, so escapes are hidden from it.
  const auto hidden = [](absl::string_view text) {
    return absl::StrReplaceAll(Escape(text), {{"%", "%25"}});
  };
  const std::string base_text = hidden(ToString()), reference_text = hidden(location);
  const auto base = urls::parse_uri(base_text);
  const auto reference = urls::parse_uri_reference(reference_text);
  urls::url resolved;
  if (!base || !reference || !urls::resolve(*base, *reference, resolved)) {
    return Invalid(absl::CEscape(location), " is not a URL reference");
  }
  // Boost would take a port that is no number for the beginning of the path.
  if (reference->has_authority()) {
    KONSUL_RETURN_IF_ERROR(
        Parse((reference->has_scheme() ? "" : "http:") + Escape(location)).status());
  }
  KONSUL_ASSIGN_OR_RETURN(Url url, Parse(absl::StrReplaceAll(resolved.c_str(), {{"%25", "%"}})));
  // Boost keeps segments that lead above the root; RFC 3986, 5.4.2, drops them.
  while (url.target.starts_with("/../")) url.target.erase(0, 3);
  if (!reference->has_authority()) url.credentials = credentials;
  return url;
}

std::string Url::ToString() const {
  return absl::StrCat(is_secure ? "https://" : "http://", host, target);
}

}  // namespace konsul::agent
