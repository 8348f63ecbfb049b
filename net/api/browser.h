// What is refused of what browsers send for strangers' pages.
//
// A page that somebody visits can make the browser send requests to every address that it reaches,
// servers of an inner network included. It must not change anything there: browsers say from which
// site a request comes. Nor may it read anything, which it could if its own name were to lead to
// the server's address all of a sudden (DNS rebinding): browsers still send that name as Host.
// What is no browser is never refused. Rules and examples: docs/internals/formats/http.md,
// "Browsers".
#ifndef KONSUL_NET_API_BROWSER_H_
#define KONSUL_NET_API_BROWSER_H_

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/http/message.h"

namespace konsul::net_api {

// PermissionDenied with a text for the client. `hosts` are the names, without ports, by which
// browsers may call this server, and whose pages may change things on it.
absl::Status CheckBrowser(const http::Request& request, const std::vector<std::string>& hosts);

// For a WebSocket handshake, whose responses any page could read: a request with an Origin must
// come from a page that may also change things. PermissionDenied as above.
absl::Status CheckOrigin(const http::Request& request, const std::vector<std::string>& hosts);

}  // namespace konsul::net_api

#endif  // KONSUL_NET_API_BROWSER_H_
