// Calls a handler from within the node, as a connection of the HTTP server would.
#ifndef KONSUL_CORE_HTTP_AWAIT_H_
#define KONSUL_CORE_HTTP_AWAIT_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/http/message.h"
#include "core/http/reply_memory.h"

namespace konsul::http {

// Suspends until `parked.wakes`, which it takes, is woken or its deadline has come. Cancelled.
absl::Status AwaitWake(const env::Env& env, Parked& parked);

// Suspends while the request is parked. The response's body may be a stream. Cancelled.
absl::StatusOr<Response> Await(const env::Env& env, const Handler& handler, Request request);

// Appends `more` to a body that may be large. It suspends between the steps of every long copy,
// also when the body has to grow, so no other fiber may change either text. Cancelled.
absl::Status AppendInSteps(const env::Env& env, std::string& body, absl::string_view more);

// Reads the stream of a response, if it has one, into its body. Suspends. OutOfRange beyond
// `bytes_max`. For a client's request, pass `memory`: the body counts towards it while it grows,
// and the result is ResourceExhausted once it is full.
absl::Status GatherBody(const env::Env& env, Response& response, size_t bytes_max,
                        ReplyMemory* memory = nullptr);

}  // namespace konsul::http

#endif  // KONSUL_CORE_HTTP_AWAIT_H_
