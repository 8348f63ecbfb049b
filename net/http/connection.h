// One connection of the server, on one fiber at a time, and while it is parked on none. Internal to
// net/http.
#ifndef KONSUL_NET_HTTP_CONNECTION_H_
#define KONSUL_NET_HTTP_CONNECTION_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/env/env.h"
#include "core/fiber/continuation.h"
#include "core/http/message.h"
#include "net/http/parser.h"
#include "net/http/reply_writer.h"
#include "net/http/server.h"
#include "net/http/upgrade.h"

namespace konsul::http {

class Connection : private BodyReader {
 public:
  enum class Outcome { kDone, kPark };

  Connection(Server& server, uint64_t id, std::unique_ptr<env::Stream> stream);
  ~Connection();

  // Suspends until the connection is over, or nothing is to be done for it until TakeContinuation()
  // is woken or park_deadline() has come; then Run goes on.
  Outcome Run();
  std::unique_ptr<fiber::Continuation> TakeContinuation() { return std::move(continuation_); }
  Instant park_deadline() const { return park_deadline_; }

  // The server stops: an idle connection ends now, a busy one after its reply. From any fiber.
  void Drain();

  uint64_t id() const { return id_; }
  const env::Endpoint& peer() const { return stream_->peer(); }
  // Of the latest request; empty for the default namespace. Constant while the connection is
  // parked.
  const std::string& name_space() { return parser_.request().name_space; }

  // Kept by the server. Set if the connection is beyond its address's limit.
  std::optional<std::string> reserve_team;

 private:
  enum class Next { kContinue, kDone, kPark };

  // Suspends until bytes came, unless it parks. Before it says kDone, it has sent the last reply,
  // if any.
  Next ReadMore();
  // Runs the handler and queues its reply, or parks the request.
  Next Answer();
  bool IsOnProbation() const { return reserve_team == Server::kUnknownTeam; }
  // Whether this request may wait, and not only be answered.
  bool MayPark();
  // Calls the handler, which has to answer now when the request may not wait.
  Response AskHandler();
  // Reads the next piece of an upload.
  absl::StatusOr<bool> Read(std::string& out) override;
  Next ParkRequest();
  Next Park(Parked& parked);
  Next ParkIdle();
  // Takes in what has come for the connection while its request was parked. False: it is over.
  bool Unpark();
  // Both may take the response's body.
  Next Reply(Response& response);
  Next SendUncopied(Response& response, ResponseFraming framing);
  // Sends 101 and leaves the connection to `upgrade`.
  Next SwitchProtocols(const Response& response, Upgrade& upgrade);
  // Passes the connection to ServerOptions::http2 if it began with the preface, and suspends.
  bool ServeHttp2();
  // Goes on with a body that is made while it is sent.
  Next SendBody();
  // The reply is complete.
  Next EndReply();
  void AnswerError(const ParseError& error);
  void AnswerLast(const Response& response);
  // Tells the server how much memory the parser holds now. False when there is too little for it.
  bool Account();
  // When what the connection waits for must be there.
  Instant ReadDeadline();
  void GiveUpWaiting();

  enum class Phase { kIdle, kHead, kBody };

  Server& server_;
  const uint64_t id_;
  std::unique_ptr<env::Stream> stream_;
  RequestParser parser_;
  ReplyWriter writer_;
  Phase phase_ = Phase::kIdle;
  Instant phase_deadline_;
  bool phase_known_ = false;
  bool had_request_ = false;
  bool reading_idle_ = false;
  size_t accounted_ = 0;    // of server_.request_bytes_
  std::string body_owner_;  // holds `accounted_` of server_.body_bytes_, unless it is empty
  int answers_since_yield_ = 0;

  std::shared_ptr<BodyStream> body_;  // of the reply, until it ends
  bool chunked_ = false;              // body_ goes out in chunks
  bool until_close_ = false;          // only the end of the connection ends body_
  bool closes_ = false;               // the reply is the last one
  std::string piece_;
  Upgrade* upgrade_ = nullptr;  // while it runs

  bool request_parked_ = false;   // the request is given to the handler again
  bool parks_when_idle_ = false;  // a request of this connection has waited
  bool idle_parked_ = false;
  std::unique_ptr<fiber::Continuation> continuation_;
  Instant park_deadline_;
};

// Says that the server has too much to do (503, 429) and when to come again.
Response Overload(int status, absl::string_view text);

// Ends our direction and reads on for a moment (a lingering close): unread bytes would cause a
// reset, in which a reply to a peer that is still sending could be lost (RFC 9112, 9.6).
void LingeringClose(const env::Env& env, env::Stream& stream);

}  // namespace konsul::http

#endif  // KONSUL_NET_HTTP_CONNECTION_H_
