// Requests and answers as HTTP/2 writes them down (RFC 9113, 8.2 and 8.3): what HTTP/1.1 says in
// its first line are fields too, names are lower case, and nothing tells of connections.
#ifndef KONSUL_NET_HTTP2_FIELDS_H_
#define KONSUL_NET_HTTP2_FIELDS_H_

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/http/message.h"

namespace konsul::http2 {

// `authority` begins with "https://" on a TLS connection.
http::Headers FieldsOf(const http::Request& request, absl::string_view authority);
http::Headers FieldsOf(const http::Response& response);

// Fills all of `request` but for its body and peer. InvalidArgument is fit to be sent to the
// client.
absl::Status ReadFields(const http::Headers& fields, http::Request& request);
// Fills status and headers. The status is 0 when there is none.
void ReadFields(const http::Headers& fields, http::Response& response);

}  // namespace konsul::http2

#endif  // KONSUL_NET_HTTP2_FIELDS_H_
