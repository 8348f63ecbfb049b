// The wire format of subscriptions (docs/internals/subscriptions.md): a list request with a cursor,
// whose response holds only the records that changed since.
//
// The list alternates records and their keys: [RECORD, "key", null, "removed key"]. Keys are opaque
// and sort like the plain list. A server without subscriptions ignores the parameter and sends the
// plain list. Nothing here suspends.
#ifndef KONSUL_CORE_CLIENT_PROTOCOL_H_
#define KONSUL_CORE_CLIENT_PROTOCOL_H_

#include <cstddef>

#include "core/http/message.h"

namespace konsul::subscription {

// The cursor of the previous response; empty for a snapshot.
inline constexpr char kParameter[] = "delta";
// The cursor for the next request.
inline constexpr char kCursorHeader[] = "Konsul-Cursor";
// The cursor that the response is relative to. A snapshot has none.
inline constexpr char kDeltaHeader[] = "Konsul-Delta";
// In one delta. A subscriber that is further behind gets a snapshot.
inline constexpr size_t kChangesMax = 4096;

// Indented lists, lists sorted by distance and lists of all namespaces have no subscriptions.
inline bool IsPossible(const http::Request& request) {
  return !request.HasQuery("pretty") && !request.HasQuery("near") && request.Query("ns") != "*" &&
         request.headers.Get("X-Consul-Namespace") != "*";
}
inline bool IsRequested(const http::Request& request) {
  return request.HasQuery(kParameter) && IsPossible(request);
}
// False for a plain list.
inline bool HasKeys(const http::Response& response) { return response.headers.Has(kCursorHeader); }
inline bool IsDelta(const http::Response& response) {
  return HasKeys(response) && response.headers.Has(kDeltaHeader);
}

}  // namespace konsul::subscription

#endif  // KONSUL_CORE_CLIENT_PROTOCOL_H_
