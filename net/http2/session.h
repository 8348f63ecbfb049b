// What both sides of an HTTP/2 connection have in common (RFC 9113): nghttp2's session between a
// stream of bytes and exchanges, each a request with its answer. Client and Server give them a
// meaning.
#ifndef KONSUL_NET_HTTP2_SESSION_H_
#define KONSUL_NET_HTTP2_SESSION_H_

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/http/reply_memory.h"
#include "net/http2/allowance.h"
#include "net/http2/limits.h"

namespace konsul::http2 {

// Fields of a head as they go on the wire, pseudo-fields first; see fields.h.
using Fields = http::Headers;

// A request and its answer, from either side. Held by the session until it is over, and by whoever
// works on it.
struct Exchange {
  // What the peer has not taken yet is counted in `memory`.
  Exchange(fiber::Scheduler& scheduler, http::ReplyMemory& memory)
      : counted(memory), changed(scheduler) {}
  virtual ~Exchange() = default;

  int32_t id = 0;
  // From the peer.
  Fields head;
  bool has_head = false;
  bool head_too_large = false;  // fields are missing
  Fields trailers;
  std::string received;  // what nobody has taken yet
  bool received_all = false;
  // To the peer.
  bool begun = false;   // the head is on its way: the peer may have seen it
  std::string to_send;  // what the peer has not taken yet, from `sent` on
  size_t sent = 0;
  http::ReplyMemory::Part counted;
  bool sends_all = false;   // nothing is added any more
  Fields trailers_to_send;  // set before the last Send; empty: there are none
  // It is over, whether complete or not; `error` is the reason that either side gave.
  bool over = false;
  uint32_t error = NGHTTP2_NO_ERROR;

  Instant moved;  // when bytes of a body went either way for the last time
  // Woken by everything that comes, by its end, and when there is room for more to send.
  fiber::WaitList changed;

  size_t unsent() const { return to_send.size() - sent; }
};

// Owned by the connection's owner. All calls on fibers of one scheduler; only Run and Step
// suspend.
class Session {
 public:
  // Told of what arrives. Nothing here may suspend, for the library is at work.
  class Events {
   public:
    virtual ~Events() = default;
    // The peer begins a request; only where this side is the server.
    virtual std::shared_ptr<Exchange> OnBegin() = 0;
    virtual void OnHead(const std::shared_ptr<Exchange>& exchange) = 0;
    // More of the body, or its end, is there.
    virtual void OnBody(const std::shared_ptr<Exchange>& exchange) = 0;
    // Nothing more comes or goes. The session has forgotten it.
    virtual void OnOver(const std::shared_ptr<Exchange>& exchange) = 0;
  };
  enum class Side { kClient, kServer };
  // Beyond this many unsent bytes of a body, whoever makes it should wait.
  static constexpr size_t kSendAhead = 64 << 10;

  // `stream` and `events` outlive it.
  Session(const env::Env& env, env::Stream& stream, Side side, const Limits& limits,
          Events& events);
  ~Session();
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  // Reads, and answers what the protocol itself asks, until the connection is over; returns why:
  // Unavailable when the peer closed it or Close did, DeadlineExceeded when it was silent,
  // InvalidArgument when it does not speak HTTP/2, ResourceExhausted when it went beyond a limit.
  // All exchanges are over then.
  absl::Status Run();
  // When the peer last sent anything.
  Instant heard() const { return heard_; }
  // Run, one read at a time, for a server's connections that hold no fiber while they are idle.
  // Call it when the stream is readable or due() has come. It waits for bytes only with `wait`, and
  // until due(). Returns whether any arrived; an error ends the session, as in Run.
  absl::StatusOr<bool> Step(bool wait);
  Instant due() const { return next_tick_; }
  // Ends Run. May be repeated.
  void Close() { stream_.Close(); }
  // Tells the peer to begin nothing new here. Run ends when nothing is under way any more.
  void Drain();
  // False once the peer, or this side, begins nothing new.
  bool open() const { return !ended_ && nghttp2_session_check_request_allowed(session_) != 0; }

  // Asks the peer for a sign of life. Each one that comes is counted, and wakes who waits.
  void Ping();
  uint64_t pongs() const { return pongs_; }
  fiber::WaitList& ponged() { return ponged_; }

  // For clients: begins a request. `has_body`: it follows through Send.
  absl::Status Begin(const std::shared_ptr<Exchange>& exchange, const Fields& head, bool has_body);
  // For servers: sends the interim response 100 (RFC 9110, 10.1.1).
  void SendContinue(Exchange& exchange);
  // For servers: begins the answer.
  void Answer(Exchange& exchange, const Fields& head, bool has_body);
  // More of the body; `last`: nothing follows.
  void Send(Exchange& exchange, absl::string_view bytes, bool last);
  // Moves what has arrived of the body to the end of `out`, and lets the peer send more.
  void Take(Exchange& exchange, std::string& out);
  // Ends an exchange early; nothing when it is over.
  void Reset(Exchange& exchange, uint32_t error);

  size_t size() const { return exchanges_.size(); }
  // `visit` may reset it.
  void ForEach(absl::FunctionRef<void(Exchange&)> visit) const {
    for (const auto& [id, exchange] : exchanges_) visit(*exchange);
  }
  // Memory that the library holds.
  size_t memory() const { return allowance_.used(); }

 private:
  struct Callbacks;
  friend struct Callbacks;

  std::shared_ptr<Exchange> Find(int32_t id) const;
  void End(int32_t id, uint32_t error);
  absl::Status Talk();
  absl::StatusOr<bool> ReadOnce(char* buffer, bool wait);
  void EndAll();
  // Hands bytes to the library. Suspends when that has been much work since the last suspension.
  absl::Status Feed(absl::string_view bytes);
  // What is due however much or little arrives.
  absl::Status Tick();
  void CountFrame(const nghttp2_frame_hd& frame);
  // Has whatever is to be sent written, by a fiber that is there only for as long.
  void Flush();
  void Write();
  // All is said: ends our direction.
  void Finish();
  // Has the library ask Supply for the body.
  static nghttp2_data_provider BodyOf(Exchange& exchange);
  // The next bytes of a body.
  ssize_t Supply(Exchange& exchange, uint8_t* buffer, size_t size, uint32_t* flags);

  const env::Env env_;
  env::Stream& stream_;
  const Side side_;
  const Limits limits_;
  Events& events_;
  Allowance allowance_;
  nghttp2_session* session_ = nullptr;
  std::map<int32_t, std::shared_ptr<Exchange>> exchanges_;
  bool begun_ = false;  // this side may speak
  bool ended_ = false;
  bool finished_ = false;  // nothing more is to be said or heard
  size_t work_bytes_ = 0;  // read, and decoded from headers, since the reader last suspended
  Instant heard_;
  Instant next_tick_;
  Instant counted_;         // when `idle_frames_` was brought up to date
  double idle_frames_ = 0;  // that the peer may still send
  uint64_t pongs_ = 0;
  fiber::WaitList ponged_;
  absl::Status failure_;
  std::string complaint_;  // the last one of the library about the peer
  bool writing_ = false;
  fiber::Group writer_;
};

}  // namespace konsul::http2

#endif  // KONSUL_NET_HTTP2_SESSION_H_
