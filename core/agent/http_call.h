// The request of an HTTP check or watch handler, and what a redirect makes of it. Follows Go's
// client and RFC 9110, 15.4. Pure.
#ifndef KONSUL_CORE_AGENT_HTTP_CALL_H_
#define KONSUL_CORE_AGENT_HTTP_CALL_H_

#include "absl/status/statusor.h"
#include "core/agent/definition.h"
#include "core/agent/url.h"
#include "core/http/message.h"

namespace konsul::agent {

struct HttpCall {
  Url url;
  http::Request request;

  // InvalidArgument: the check's URL is none.
  static absl::StatusOr<HttpCall> Of(const CheckDefinition& check);

  // Becomes the next request if `response` is a redirect, otherwise returns false. Credentials stay
  // with the server that they are for. InvalidArgument: the Location is no http or https URL.
  absl::StatusOr<bool> Follow(const http::Response& response);
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_HTTP_CALL_H_
