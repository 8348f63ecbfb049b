// The server's side of HTTP/2 connections: hands requests to the handler that also serves HTTP/1.1,
// each on a fiber of its own, or on none while it waits (core/http/message.h).
#ifndef KONSUL_NET_HTTP2_SERVER_H_
#define KONSUL_NET_HTTP2_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "absl/status/status.h"
#include "core/base/reserve.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/http/reply_memory.h"
#include "core/http/shares.h"
#include "net/http2/limits.h"

namespace konsul::http2 {

class ServerConnection;

struct ServerOptions {
  Limits limits = {.silence = 10s};
  uint64_t body_bytes_max = 512 << 10;  // of a request; beyond: 413
  // If set, the limit of a request whose body has exceeded that.
  uint64_t (*larger_body)(const http::Request& request) = nullptr;
  // Requests of one connection that are worked on, those that wait not counted; further ones wait
  // their turn. So one client cannot have all of `working_max`.
  size_t working_each_max = 512;
  // Of all connections; further ones wait their turn, for each takes a stack.
  size_t working_max = 4096;
  size_t parked_max = 1'000'000;  // of all connections; beyond, requests are answered at once
  // Bodies of requests and what the library keeps, of all connections; beyond: 503.
  size_t request_bytes_max = 256 << 20;
  // Where answers are counted that clients have not taken yet; outlives the server. Null: in an
  // account of its own.
  http::ReplyMemory* replies = nullptr;
  // As in http::ServerOptions.
  std::function<bool(const http::Request&)> uploads;
  // The peers are unauthenticated API clients rather than agents: requests are not marked as
  // forwarded, a running handler finishes even if its client resets the request, and parked
  // requests get half of `request_bytes_max`, and the reserve of http::Shares.
  bool for_clients = false;
  http::Identify identify = http::ByAddress;
  // The namespace that a request is expected to run in; must not suspend. If set, namespaces take
  // turns at `working_each_max` and `working_max`, and have a reserve of these and of
  // `request_bytes_max` (core/base/reserve.h).
  std::function<std::string(const http::Request&)> namespace_of;
};

// Owned by the node. All calls on fibers of env's scheduler.
class Server {
 public:
  Server(const env::Env& env, const ServerOptions& options, http::Handler handler);
  // Serve has returned.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Serves one connection until it is over, and all its requests are; returns why, as Session::Run.
  // A request whose client ends it, or is gone, has its handler cancelled. `agent`: of all requests
  // (http::Request::agent).
  absl::Status Serve(env::Stream& stream, std::string agent = "");

  // Tells all clients to go elsewhere, has requests that wait answered, and suspends until every
  // connection is gone. At the deadline, or when the caller is cancelled, the rest is cut.
  void Stop(Instant deadline);

  size_t connection_count() const { return connections_.size(); }
  size_t parked_count() const { return parked_.total(); }
  uint64_t request_count() const { return request_count_; }

 private:
  friend class ServerConnection;
  bool MayPark(const http::Request& request) const {
    return !stopping_ && FitsLimitOrReserve(options_.parked_max, parked_, request.name_space);
  }

  const env::Env env_;
  const ServerOptions options_;
  const http::Handler handler_;
  http::ReplyMemory own_replies_;
  http::ReplyMemory& replies_;
  bool stopping_ = false;
  Holdings parked_;  // by namespace
  size_t request_bytes_ = 0;
  Holdings held_;  // of those, the heads and bodies by namespace
  http::Shares parked_bytes_{"bytes of HTTP/2 blocking queries", options_.request_bytes_max / 2};
  std::map<uint64_t, ServerConnection*> connections_;  // by order of arrival
  uint64_t next_connection_ = 0;
  uint64_t request_count_ = 0;
  fiber::WaitList stops_;     // requests that wait, which are to be answered then
  fiber::WaitList all_gone_;  // connections
  fiber::Group requests_;     // last: its fibers use everything above
};

}  // namespace konsul::http2

#endif  // KONSUL_NET_HTTP2_SERVER_H_
