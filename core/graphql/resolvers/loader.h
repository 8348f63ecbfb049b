// Resolves GraphQL fields by requests to the node's own HTTP handler, with the caller's token and
// address. ACLs, quotas, auditing, blocked endpoints and forwarding therefore apply as they do to
// any client request.
#ifndef KONSUL_CORE_GRAPHQL_RESOLVERS_LOADER_H_
#define KONSUL_CORE_GRAPHQL_RESOLVERS_LOADER_H_

#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/graphql/language/execute.h"
#include "core/http/growing_reply.h"
#include "core/http/message.h"
#include "core/http/reply_memory.h"

namespace konsul::graph {

// The references outlive it.
struct Backend {
  env::Env env;
  http::Handler handler;
  http::ReplyMemory& replies;
};

// What one client request, with all operations of its batch, or one subscription event has used
// (docs/reference/limits.md).
struct Budget {
  static constexpr uint64_t kCostMax = 500'000;  // estimated before execution
  static constexpr size_t kRequestsMax = 2500;
  static constexpr size_t kReadBytesMax = 32 << 20;
  static constexpr size_t kResultBytesMax = 8 << 20;
  static constexpr Duration kTimeout = 30s;

  explicit Budget(const Backend& backend)
      : deadline(backend.env.After(kTimeout)), memory(backend.replies) {}

  size_t requests = 0;
  size_t read_bytes = 0;
  size_t result_bytes = 0;
  Instant deadline;
  http::GrowingReply memory;
};

// The context of one execution, on its fiber. All references outlive it. All functions suspend.
// Errors: Aborted when the budget is spent, Cancelled, and the HTTP status as graphql::ErrorOf
// expects it (Unavailable for 5xx).
class Loader final : public graphql::Context {
 public:
  // The HTTP server's limit, which these requests do not pass through.
  static constexpr size_t kBodyBytesMax = 512 << 10;
  // OutOfRange above it. Does not suspend.
  static absl::Status CheckBody(size_t bytes);

  // Every request starts as a copy of `caller`: its peer, headers and query parameters.
  Loader(const Backend& backend, const http::Request& caller, Budget& budget)
      : backend_(backend), caller_(caller), budget_(budget), memory_(backend.replies) {}

  const http::Request& caller() const { return caller_; }
  // The JSON body, valid as long as the loader; a null value for 404. Identical GET requests are
  // sent once.
  graphql::Resolved Send(http::Request request);
  // Accounts for processing this many bytes, and yields at the end of each time slice.
  absl::Status Work(size_t bytes);
  absl::Status Produced(size_t bytes) override;

  // Makes the first request a blocking query. Does not suspend.
  void BlockOn(uint64_t index, Duration wait) {
    index_ = index;
    wait_ = wait;
  }
  // X-Consul-Index of the first request, 0 if it had none, or its error.
  const absl::StatusOr<uint64_t>& first() const { return first_; }
  // The first request accepts old data, or its response broke off, as in an ordinary failover.
  bool may_retry_first() const { return may_retry_first_; }

 private:
  absl::StatusOr<boost::json::value> Exchange(http::Request request, uint64_t& index);
  absl::StatusOr<boost::json::value> Read(http::Response& response);
  absl::StatusOr<boost::json::value> Decode(absl::string_view body);

  const Backend& backend_;
  const http::Request& caller_;
  Budget& budget_;
  http::GrowingReply memory_;
  size_t slice_ = 0;  // bytes since the last yield
  uint64_t index_ = 0;
  Duration wait_{};
  absl::StatusOr<uint64_t> first_;
  bool may_retry_first_ = false;
  std::map<std::string, absl::StatusOr<boost::json::value>> responses_;
};

}  // namespace konsul::graph

#endif  // KONSUL_CORE_GRAPHQL_RESOLVERS_LOADER_H_
