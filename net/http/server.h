// An HTTP/1.1 server on env streams: the same bytes on real sockets and in the simulator.
//
// One fiber serves one connection: it reads, calls the handler, answers, in order. Replies to
// pipelined requests leave in one write for as long as nothing makes the fiber wait. A request that
// the handler parks (message.h) gives the fiber up, and so does its connection between requests
// from then on: a client that waits once will do so again.
// Limits and behaviour: docs/internals/formats/http.md.
#ifndef KONSUL_NET_HTTP_SERVER_H_
#define KONSUL_NET_HTTP_SERVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/base/reserve.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/http/reply_memory.h"
#include "net/http/parser.h"

namespace konsul::http {

class Connection;

struct ServerOptions {
  ParserLimits limits;
  // All of them, parked or not: each takes a descriptor. Beyond: 503 and close.
  size_t descriptors_max = SIZE_MAX;
  size_t connections_max = 10'000;  // without the parked ones; beyond: 503 and close
  size_t parked_max = 1'000'000;    // beyond, requests are answered instead of parked
  // By address, and never more than half of all; beyond: 429 and close. 0: no limit.
  size_t connections_per_client_max = 0;
  // Names the team that a request is verified to come from, or returns "". May suspend. If set, an
  // address at its limit has a reserve of half as many connections, of which a team gets a quarter.
  std::function<std::string(const Request&)> team_of;
  // Parked connections that have a fiber again. More that are woken wait their turn: all can be at
  // once, and the kernel has no stack for each.
  size_t resumed_max = 4096;
  // Memory for requests that arrive, are being answered or wait, of all connections together.
  // Beyond, a connection that asks for more than a few kilobytes gets 503 and is closed. Those that
  // wait may have half of it.
  size_t request_bytes_max = 256 << 20;
  // The namespace that a request is expected to run in; must not suspend. If set, bodies have a
  // reserve beyond `request_bytes_max` (core/base/reserve.h).
  std::function<std::string(const Request&)> namespace_of;
  // Where answers are counted that clients have not taken yet; outlives the server. Null: in an
  // account of its own. Whoever makes large answers looks at it.
  ReplyMemory* replies = nullptr;
  Duration header_timeout = 10s;  // from a request's first byte to the end of its headers
  Duration body_timeout = 30s;    // from there to the end of the body; of an upload, between bytes
  Duration idle_timeout = 120s;   // between requests, and before the first
  Duration write_timeout = 30s;   // for one batch of replies
  Duration accept_retry = 100ms;  // after a failed accept
  // How long Stop leaves idle connections open: a client that is just about to send its next
  // request gets an answer, with "Connection: close", instead of a reset.
  Duration drain_grace = 0ms;
  bool send_date = true;
  // Requests whose bodies the handler reads while they arrive (Request::upload), whatever their
  // size; null: none. Decides by the head alone.
  std::function<bool(const Request&)> uploads;
  // Serves a connection that begins with the HTTP/2 preface (RFC 9113, 3.3), and suspends until it
  // ends. Null: such a connection gets 505.
  std::function<void(env::Stream&)> http2;
};

struct ServerStats {
  uint64_t accepted = 0;
  uint64_t refused = 0;    // by the limits on connections and memory
  uint64_t requests = 0;   // given to the handler
  uint64_t malformed = 0;  // answered with an error of ours
  uint64_t timed_out = 0;  // requests that did not arrive in time
};

// Owned by the node. All calls on fibers of env's scheduler.
class Server {
 public:
  Server(const env::Env& env, const ServerOptions& options, Handler handler);
  // Cancels what is still open and waits for it; the caller sees to it that Serve has returned.
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // Accepts and serves until Stop (OK), until the fiber is cancelled (Cancelled) or until the
  // listener fails for good (Unavailable). May run on several fibers with a listener each.
  absl::Status Serve(std::unique_ptr<env::Listener> listener);

  // Closes listeners and, after the grace, idle connections, has parked requests answered, lets the
  // requests under way finish and their replies out, and suspends until every connection is gone
  // and Serve has returned. At the deadline, or when the caller is cancelled, the rest is
  // cancelled: DeadlineExceeded or Cancelled.
  absl::Status Stop(Instant deadline);

  size_t connection_count() const { return open_.size(); }
  // How many of the connections are parked, so that they have no fiber.
  size_t parked_count() const { return parked_.total(); }
  size_t request_bytes() const { return request_bytes_; }
  const ServerStats& stats() const { return stats_; }
  // The Date header of now; empty when switched off.
  absl::string_view Date();
  // For connections from now on.
  void LimitConnectionsPerClient(size_t most) { options_.connections_per_client_max = most; }

 private:
  friend class Connection;

  // The connections of one address.
  struct Address {
    size_t within_limit = 0;
    Holdings beyond_limit;  // by team
  };
  static constexpr char kUnknownTeam[] = "";  // until the first request

  // One connection, on a fiber of its own.
  void Run(std::unique_ptr<Connection> connection);
  void Park(std::unique_ptr<Connection> connection);
  bool MayPark(absl::string_view name_space) const {
    return !stopping_ && FitsLimitOrReserve(options_.parked_max, parked_, name_space);
  }
  // The last eighth of the descriptors is a reserve (core/base/reserve.h), which only the default
  // namespace may use up.
  bool HasDescriptorFor(const std::string& name_space) const;
  size_t ConnectionsPerClientMax() const;
  void Admit(std::unique_ptr<env::Stream> stream);
  // Moves a connection from kUnknownTeam to its team's part of the reserve. May suspend. Returns
  // the response if it is refused.
  std::optional<Response> AdmitToReserve(Connection& connection, const Request& request);
  Response RefuseBeyondLimit(const Connection& connection);
  void Refuse(std::unique_ptr<env::Stream> stream, int status, absl::string_view text);
  // Most of those who are refused try again at once: one line tells about all of a minute.
  void LogRefusal(const std::string& client, absl::string_view text);

  env::Env env_;
  ServerOptions options_;
  Handler handler_;
  ServerStats stats_;
  bool stopping_ = false;
  bool grace_is_over_ = false;
  std::vector<env::Listener*> listeners_;  // of the Serve calls under way, oldest first
  std::map<uint64_t, Connection*> open_;   // by order of arrival
  std::map<std::string, Address> per_client_;
  uint64_t next_connection_ = 0;
  Holdings parked_;  // by namespace
  size_t refusing_ = 0;
  ReplyMemory own_replies_;
  ReplyMemory& replies_;
  Instant log_refusals_at_ = Instant::Past();  // not before
  size_t request_bytes_ = 0;                   // the sum over open_ of what each has accounted for
  Holdings body_bytes_;                        // of those, by the namespace of a large body
  int64_t date_second_ = -1;
  std::string date_;
  fiber::WaitList stop_signal_;
  fiber::WaitList stops_;     // parked requests, which are to be answered then
  fiber::WaitList all_gone_;  // connections and Serve calls
  fiber::Group connections_;  // last: its fibers use everything above
};

}  // namespace konsul::http

#endif  // KONSUL_NET_HTTP_SERVER_H_
