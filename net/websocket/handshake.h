// The server's side of the WebSocket opening handshake (RFC 6455, section 4.2). Nothing suspends.
#ifndef KONSUL_NET_WEBSOCKET_HANDSHAKE_H_
#define KONSUL_NET_WEBSOCKET_HANDSHAKE_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/http/message.h"

namespace konsul::websocket {

// Whether a comma-separated header lists `token`.
bool Lists(const http::Headers& headers, absl::string_view name, absl::string_view token);

bool IsHandshake(const http::Request& request);

// A 101 response, to which the caller adds an http::Upgrade, or an error. `hosts` as in
// net_api::CheckOrigin.
http::Response Accept(const http::Request& request, const std::vector<std::string>& hosts);

}  // namespace konsul::websocket

#endif  // KONSUL_NET_WEBSOCKET_HANDSHAKE_H_
