// The client's side of an HTTP/2 connection: many requests at once, each for itself.
#ifndef KONSUL_NET_HTTP2_CLIENT_H_
#define KONSUL_NET_HTTP2_CLIENT_H_

#include <cstddef>
#include <list>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/env/env.h"
#include "core/http/message.h"
#include "net/http2/limits.h"
#include "net/http2/session.h"

namespace konsul::http2 {

class Client;

// One request and its answer. Destroying it before the answer is complete ends the request: the
// server stops working on it. May outlive the connection, not the client.
//
// Nothing suspends but Send. Whoever waits, with a fiber or a continuation, waits in changed().
class Call {
 public:
  ~Call();
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  // Why no answer came, or not all of it; OK while there is hope, and when it is complete.
  // Unavailable: the server has certainly done nothing, the request may be sent again. Aborted: it
  // may have done what it was asked, or not. ResourceExhausted: too much that nobody has taken.
  absl::Status status() const;
  // Status and headers are there.
  bool has_head() const { return exchange_->has_head; }
  // Without the body.
  http::Response head() const;
  // Fields after the body, once complete().
  const http::Headers& trailers() const { return exchange_->trailers; }
  // All has arrived, though perhaps not all was taken.
  bool complete() const { return exchange_->received_all && status().ok(); }
  // Bytes of the body that have arrived and were not taken yet; never more than
  // Limits::body_window.
  size_t arrived() const { return exchange_->received.size(); }
  void Take(std::string& out);
  fiber::WaitList& changed() { return exchange_->changed; }

  // A piece of the request's body, where Client::Begin was told that it follows. Suspends while
  // much of it waits. An error as status(), DeadlineExceeded or Cancelled. What an answer that came
  // early does not need is dropped.
  absl::Status Send(absl::string_view piece, Instant deadline);
  void EndBody();

 private:
  friend class Client;
  Call(Client& client, std::shared_ptr<Exchange> exchange)
      : client_(client), exchange_(std::move(exchange)) {}

  Client& client_;
  const std::shared_ptr<Exchange> exchange_;
};

// Owned by whoever has the stream. Fibers of env's scheduler only.
class Client final : private Session::Events {
 public:
  // Of answers that nobody has taken yet, on one connection. Beyond, those that have held more than
  // kUntakenSmall for longest are discarded.
  static constexpr size_t kUntakenMax = 32 << 20;
  static constexpr size_t kUntakenSmall = 16 << 10;

  // `stream` outlives it. `authority` is what the server is told that it is called, after
  // "https://" on a TLS connection.
  Client(const env::Env& env, env::Stream& stream, std::string authority,
         const Limits& limits = {});
  ~Client() override;

  // As Session::Run: nothing is sent or received without it.
  absl::Status Run() { return session_.Run(); }
  // Begins nothing new. Run ends when nothing is under way any more.
  void Drain() { session_.Drain(); }
  // Ends what waits for news: reads that have no answer yet, and event streams. Aborted, as if the
  // connection had ended.
  void EndWaiting();
  // Ends Run.
  void Close() { session_.Close(); }
  // Whether new requests may begin here.
  bool open() const { return session_.open(); }
  Instant heard() const { return session_.heard(); }
  // Requests under way.
  size_t size() const { return session_.size(); }

  // Suspends until the server has answered a ping. Unavailable when the connection is over,
  // DeadlineExceeded, Cancelled.
  absl::Status Ping(Instant deadline);
  // Begins a request, body included; when request.upload is set, the caller reads that and hands it
  // to Call::Send. Never suspends. Unavailable when the connection takes none, ResourceExhausted
  // when there are too many.
  // EndWaiting treats a `repeatable` request as a read.
  absl::StatusOr<std::unique_ptr<Call>> Begin(const http::Request& request,
                                              bool repeatable = false);
  // All of it: sends the request and gathers the answer. Suspends. Errors as Call::status,
  // DeadlineExceeded, Cancelled; OutOfRange for a body above `body_max`.
  absl::StatusOr<http::Response> Do(const http::Request& request, size_t body_max,
                                    Instant deadline);

 private:
  friend class Call;
  struct Answer;

  std::shared_ptr<Exchange> OnBegin() override;
  void OnHead(const std::shared_ptr<Exchange>& exchange) override;
  void OnBody(const std::shared_ptr<Exchange>& exchange) override;
  void OnOver(const std::shared_ptr<Exchange>&) override {}
  // Moves what has arrived of the answer to the end of `out`.
  void Take(Answer& answer, std::string& out);
  // Ends the request, and drops what has arrived or still arrives.
  void Discard(Answer& answer, absl::Status reason);

  const env::Env env_;
  const std::string authority_;
  http::ReplyMemory unsent_;
  size_t untaken_ = 0;
  std::list<Answer*> large_;  // with more than kUntakenSmall, oldest first; each has a Call
  Session session_;
};

}  // namespace konsul::http2

#endif  // KONSUL_NET_HTTP2_CLIENT_H_
