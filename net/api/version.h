// API version negotiation by the Accept header (docs/reference/api/versions.md).
#ifndef KONSUL_NET_API_VERSION_H_
#define KONSUL_NET_API_VERSION_H_

#include <cstdint>
#include <vector>

#include "absl/functional/function_ref.h"
#include "core/api/node.h"
#include "core/http/message.h"

namespace konsul::net_api {

enum class Negotiation {
  kDefault,      // the client names no version that it would get, and accepts the default
  kVersion1,     // it accepts version 1 by name
  kUnsupported,  // it accepts only versions that this agent does not have
};

// Never fails: a header that names no Konsul media type selects the default.
Negotiation Negotiate(const http::Headers& headers);

// Serves and counts the requests of an agent's own clients. Owned by the composition root.
class Versions {
 public:
  // The response of `next`, or 406. Only paths below /v1/ have versions. Suspends as `next` does.
  http::Response Handle(const http::Request& request,
                        absl::FunctionRef<http::Response(const http::Request&)> next);
  void AppendMetrics(std::vector<api::Reading>& readings) const;

 private:
  uint64_t by_default_ = 0, by_name_ = 0, unsupported_ = 0, deprecated_ = 0;
};

}  // namespace konsul::net_api

#endif  // KONSUL_NET_API_VERSION_H_
