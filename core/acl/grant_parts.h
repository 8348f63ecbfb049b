// Sends a token's rules to a client agent, in parts if encoding them at once would stall the server
// (docs/internals/formats/http2.md#token-rules).
#ifndef KONSUL_CORE_ACL_GRANT_PARTS_H_
#define KONSUL_CORE_ACL_GRANT_PARTS_H_

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/acl/grants.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"

namespace konsul::acl {

// In a request, the agent accepts parts. In a response, it has the number of sources in all parts.
inline constexpr absl::string_view kPartsHeader = "X-Konsul-Parts";

// Never suspends. A response in parts has a stream, which does; `scheduler` outlives it.
http::Response EncodeGrants(Grants grants, const http::Request& request,
                            fiber::Scheduler& scheduler);
// Suspends between parts. DataLoss if one is damaged or missing; Cancelled.
absl::StatusOr<Grants> DecodeGrants(const http::Response& response, fiber::Scheduler& scheduler);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_GRANT_PARTS_H_
