#include "net/websocket/handshake.h"

#include <openssl/sha.h>

#include <array>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "net/api/browser.h"

namespace konsul::websocket {
namespace {

// RFC 6455, 4.2.2.
std::string AcceptValue(absl::string_view key) {
  const std::string text = absl::StrCat(key, "258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
  std::array<char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
       reinterpret_cast<unsigned char*>(digest.data()));
  return absl::Base64Escape({digest.data(), digest.size()});
}

}  // namespace

bool Lists(const http::Headers& headers, absl::string_view name, absl::string_view token) {
  for (size_t i = 0; i < headers.size(); ++i) {
    if (!absl::EqualsIgnoreCase(headers[i].name, name)) continue;
    for (const absl::string_view each : absl::StrSplit(headers[i].value, ',')) {
      if (absl::EqualsIgnoreCase(absl::StripAsciiWhitespace(each), token)) return true;
    }
  }
  return false;
}

bool IsHandshake(const http::Request& request) {
  return request.method == "GET" && Lists(request.headers, "Upgrade", "websocket") &&
         Lists(request.headers, "Connection", "upgrade");
}

http::Response Accept(const http::Request& request, const std::vector<std::string>& hosts) {
  const http::Headers& headers = request.headers;
  if (const absl::Status status = net_api::CheckOrigin(request, hosts); !status.ok()) {
    return http::Response::Text(403, status.message());
  }
  if (headers.Get("Sec-WebSocket-Version") != "13") {
    http::Response response = http::Response::Text(426, "Sec-WebSocket-Version must be 13");
    response.headers.Set("Sec-WebSocket-Version", "13");
    return response;
  }
  const absl::string_view key = headers.Get("Sec-WebSocket-Key").value_or("");
  if (std::string nonce; !absl::Base64Unescape(key, &nonce) || nonce.size() != 16) {
    return http::Response::Text(400, "Sec-WebSocket-Key must be 16 bytes in base64");
  }
  http::Response response;
  response.status = 101;
  response.headers.Set("Upgrade", "websocket");
  response.headers.Set("Connection", "Upgrade");
  response.headers.Set("Sec-WebSocket-Accept", AcceptValue(key));
  return response;
}

}  // namespace konsul::websocket
