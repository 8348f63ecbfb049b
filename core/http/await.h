// Calls a handler from within the node, as a connection of the HTTP server would.
#ifndef KONSUL_CORE_HTTP_AWAIT_H_
#define KONSUL_CORE_HTTP_AWAIT_H_

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/env/env.h"
#include "core/http/message.h"

namespace konsul::http {

// Suspends while the request is parked. The response's body may be a stream. Cancelled.
absl::StatusOr<Response> Await(const env::Env& env, const Handler& handler, Request request);

// Reads the stream of a response, if it has one, into its body. Suspends. OutOfRange beyond
// `bytes_max`.
absl::Status GatherBody(const env::Env& env, Response& response, size_t bytes_max);

}  // namespace konsul::http

#endif  // KONSUL_CORE_HTTP_AWAIT_H_
