// A server's connections to Consul's servers. net/consul implements it. Fibers of the node's
// scheduler only.
#ifndef KONSUL_CORE_MIGRATION_LINK_H_
#define KONSUL_CORE_MIGRATION_LINK_H_

#include <functional>
#include <memory>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/http/message.h"
#include "core/http/reply_memory.h"
#include "core/migration/records.h"

namespace konsul::migration {

// Any HTTP status is a result. Errors name the server: Unavailable if the request has had no
// effect, and Aborted if that is unknown.
class Link {
 public:
  enum class Repeat : bool { kUnlessSent, kAfterAnyFailure };

  virtual ~Link() = default;

  // Suspends, and tries each server at most once.
  virtual absl::StatusOr<http::Response> Send(const http::Request& request, Repeat repeat) = 0;
  // Whether Watch would find a connection. Never suspends.
  virtual bool CanWatch() const = 0;
  // Sends a blocking query, which lasts at most `wait`, to one server. Suspends.
  virtual absl::StatusOr<http::Response> Watch(const http::Request& request, Duration wait) = 0;
};

// A runtime setting. The Upstream is valid, and the account of the responses outlives the link.
struct LinkFactory {
  std::function<std::unique_ptr<Link>(const Upstream&, http::ReplyMemory&)> make;
};

}  // namespace konsul::migration

#endif  // KONSUL_CORE_MIGRATION_LINK_H_
