#include "net/ui/site.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "net/http/gzip.h"
#include "net/ui/directory.h"

namespace konsul::ui {
namespace {

using http::Response;

constexpr absl::string_view kIndex = "index.html";
constexpr absl::string_view kAssets = "assets/";
// 'self' includes WebSockets to the same host and port (CSP level 3).
constexpr absl::string_view kPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; "
    "font-src 'self'; connect-src 'self'; base-uri 'self'; form-action 'none'; "
    "frame-ancestors 'none'";

absl::string_view ContentType(absl::string_view name) {
  constexpr std::pair<absl::string_view, absl::string_view> kTypes[] = {
      {".html", "text/html; charset=utf-8"},
      {".js", "text/javascript; charset=utf-8"},
      {".mjs", "text/javascript; charset=utf-8"},
      {".css", "text/css; charset=utf-8"},
      {".txt", "text/plain; charset=utf-8"},
      {".json", "application/json"},
      {".map", "application/json"},
      {".webmanifest", "application/manifest+json"},
      {".yaml", "application/yaml"},
      {".xml", "application/xml"},
      {".wasm", "application/wasm"},
      {".svg", "image/svg+xml"},
      {".png", "image/png"},
      {".jpg", "image/jpeg"},
      {".jpeg", "image/jpeg"},
      {".gif", "image/gif"},
      {".webp", "image/webp"},
      {".ico", "image/x-icon"},
      {".ttf", "font/ttf"},
      {".woff", "font/woff"},
      {".woff2", "font/woff2"}};
  for (const auto& [suffix, type] : kTypes) {
    if (absl::EndsWithIgnoreCase(name, suffix)) return type;
  }
  return "application/octet-stream";
}

bool IsDocs(absl::string_view path) { return absl::StripSuffix(path, "/") == "/api/docs"; }

Response Redirect(absl::string_view location) {
  Response response{.status = 301};
  response.headers.Set("Location", location);
  return response;
}

// Hands the form that a SAML identity provider has posted to the UI, which completes the login only
// if this tab has started it.
Response WithSamlResponse(Response page, absl::string_view body) {
  const http::Request form{
      .query = http::ParseQuery(body).value_or(std::vector<http::QueryParameter>())};
  std::string tags;
  for (const auto& [field, name] : {std::pair("RelayState", "state"), {"SAMLResponse", "code"}}) {
    std::string value(form.Query(field).value_or(""));
    std::erase_if(value, absl::ascii_isspace);
    const auto base64 = [](char c) {
      return absl::ascii_isalnum(c) || absl::StrContains("+/=-_", c);
    };
    if (value.empty() || !std::ranges::all_of(value, base64)) {
      return Response::Text(400, absl::StrCat(field,
                                              " is missing or not base64. Start the login "
                                              "on Konsul's sign-in page."));
    }
    absl::StrAppend(&tags, "<meta name=\"konsul-login-", name, "\" content=\"", value, "\">");
  }
  page.body.insert(std::min(page.body.find("</head>"), page.body.size()), tags);
  page.headers.Remove("ETag");
  page.headers.Set("Cache-Control", "no-store");
  return page;
}

}  // namespace

absl::StatusOr<std::string> ParseContentPath(absl::string_view text) {
  const auto allowed = [](char c) { return absl::ascii_isalnum(c) || absl::StrContains("-_/", c); };
  if (!std::ranges::all_of(text, allowed)) {
    return absl::InvalidArgumentError("a path of letters, digits, -, _ and /");
  }
  while (absl::ConsumePrefix(&text, "/") || absl::ConsumeSuffix(&text, "/")) {
  }
  const absl::string_view first = text.substr(0, text.find('/'));
  const bool is_version = first.size() > 1 && first.front() == 'v' &&
                          std::ranges::all_of(first.substr(1), absl::ascii_isdigit);
  if (first.empty() || is_version || first == "eureka") {
    return absl::InvalidArgumentError("a path outside the HTTP API, such as /ui/");
  }
  return absl::StrCat("/", text, "/");
}

bool Site::Serves(absl::string_view path) const {
  if (path == "/") return options_.enabled;
  return absl::StartsWith(path, options_.content_path) ||
         path == absl::StripSuffix(options_.content_path, "/") || IsDocs(path);
}

Response Site::Respond(const http::Request& request) const {
  Response response = Route(request);
  response.endpoint = "ui";
  // Also for redirects, which browsers would otherwise keep after `content_path` changes.
  if (!response.headers.Has("Cache-Control")) response.headers.Set("Cache-Control", "no-cache");
  response.headers.Set(kPolicyHeader, kPolicy);
  response.headers.Set("X-Content-Type-Options", "nosniff");
  response.headers.Set("Referrer-Policy", "same-origin");
  return response;
}

Response Site::Route(const http::Request& request) const {
  if (!reads_disk() && bundle_.empty()) {
    return Response::Text(404,
                          "This binary was built without the web UI. Rebuild it with "
                          "-DKONSUL_UI=ON, or serve a built UI with -ui-dir.");
  }
  if (!options_.enabled) {
    return Response::Text(404,
                          "The web UI is disabled. Restart the agent with -ui, or with "
                          "ui_config { enabled = true } in its configuration.");
  }
  if (request.method == "POST" && request.path == options_.content_path + "oidc/callback") {
    absl::StatusOr<Response> page = File({}, kIndex);
    return page.ok() ? WithSamlResponse(*std::move(page), request.body)
                     : Response::Text(500, absl::StrCat("Web UI: ", page.status().message()));
  }
  if (request.method != "GET" && request.method != "HEAD") {
    Response response;
    if (request.method != "OPTIONS") {
      response = Response::Text(405, absl::StrCat("method ", request.method, " not allowed"));
    }
    response.headers.Set("Allow", "OPTIONS,GET,HEAD");
    return response;
  }
  const std::string& home = options_.content_path;
  if (request.path == "/") return Redirect(home);
  if (IsDocs(request.path) && home != "/api/docs/") return Redirect(home + "api");
  absl::string_view name = request.path;
  if (!absl::ConsumePrefix(&name, home)) return Redirect(http::BuildTarget(home, request.query));
  if (name == kIndex) return Redirect(http::BuildTarget("./", request.query));

  absl::StatusOr<Response> response = File(request, name);
  // Other paths are the UI's own routes. A missing script must not come back as HTML.
  if (absl::IsNotFound(response.status()) && !absl::StartsWith(name, kAssets)) {
    name = kIndex;
    response = File(request, name);
  }
  if (response.ok()) return *std::move(response);
  return Response::Text(absl::IsNotFound(response.status()) ? 404 : 500,
                        absl::StrCat("Web UI: ", name, ": ", response.status().message()));
}

absl::StatusOr<Response> Site::File(const http::Request& request, absl::string_view name) const {
  Response response;
  std::string_view gzip;
  if (reads_disk()) {
    KONSUL_ASSIGN_OR_RETURN(response.body, ReadBelow(options_.dir, name));
  } else {
    const auto file =
        std::ranges::find(bundle_, std::string_view(name.data(), name.size()), &BundledFile::name);
    if (file == bundle_.end()) return absl::NotFoundError("no such file");
    response.body = file->bytes;
    gzip = file->gzip;
    // Only our own build is known to put a content hash into these names.
    if (absl::StartsWith(name, kAssets)) {
      response.headers.Set("Cache-Control", "public, max-age=31536000, immutable");
    }
  }
  if (name == kIndex) {
    const std::string base = absl::StrCat("<base href=\"", options_.content_path, "\"");
    if (absl::StrReplaceAll({{"<base href=\"/ui/\"", base}}, &response.body) > 0) gzip = {};
  }

  // The tag is weak because it covers both encodings.
  const std::string tag =
      absl::StrCat("\"", absl::Hex(HashContent(response.body), absl::kZeroPad16), "\"");
  response.headers.Set("ETag", absl::StrCat("W/", tag));
  response.headers.Set("Vary", "Accept-Encoding");
  const absl::string_view cached = request.headers.Get("If-None-Match").value_or("");
  if (cached == "*" || absl::StrContains(cached, tag)) {
    response.status = 304;
    response.body = std::string();
    return response;
  }
  response.headers.Set("Content-Type", ContentType(name));
  if (!gzip.empty() && http::AcceptsGzip(request)) {
    response.body = gzip;
    response.headers.Set("Content-Encoding", "gzip");
  } else if (reads_disk() || name == kIndex) {
    http::PackIfWanted(request, response);
  }
  return response;
}

}  // namespace konsul::ui
