// Calls handlers and streams so that an exception fails only their request (core/base/contain.h).
#ifndef KONSUL_CORE_HTTP_CONTAINED_H_
#define KONSUL_CORE_HTTP_CONTAINED_H_

#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "core/base/contain.h"
#include "core/base/log.h"
#include "core/http/message.h"

namespace konsul::http {

// A handler that responds with 500 if `next` throws. `logger` outlives it.
inline Handler Contained(Logger& logger, Handler next) {
  return [&logger, next = std::move(next)](const Request& request) {
    Response response;
    const absl::Status status = Contain(logger, "HTTP request", [&] { response = next(request); });
    if (!status.ok()) response = Response::Text(500, status.message());
    return response;
  };
}

// As BodyStream::Next, but Internal if that throws.
inline absl::StatusOr<BodyStream::Step> NextChunk(Logger& logger, BodyStream& stream,
                                                  std::string& out) {
  return Contain(logger, "HTTP response", [&] { return stream.Next(out); });
}

}  // namespace konsul::http

#endif  // KONSUL_CORE_HTTP_CONTAINED_H_
