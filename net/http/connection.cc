#include "net/http/connection.h"

#include <memory>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/env/begun_stream.h"
#include "core/http/contained.h"

namespace konsul::http {

namespace {

constexpr int kAnswersPerTurn = 64;
// What a connection may hold however little memory is left: enough for a small request.
constexpr size_t kAlwaysBytes = 2 * InputBuffer::kSmall;
// Copying a larger body behind its head would hold the event loop for milliseconds.
constexpr size_t kCopiedBodyBytesMax = 1 << 20;

}  // namespace

Connection::Connection(Server& server, uint64_t id, std::unique_ptr<env::Stream> stream)
    : server_(server),
      id_(id),
      stream_(std::move(stream)),
      parser_(server.options_.limits),
      writer_(server.env_, *stream_, server.options_.write_timeout, server.replies_) {
  parser_.request().peer = stream_->peer();
  parser_.StreamBodies(server.options_.uploads);
}

Connection::~Connection() {
  server_.request_bytes_ -= accounted_;
  if (!body_owner_.empty()) server_.body_bytes_.Remove(body_owner_, accounted_);
}

bool Connection::MayPark() {
  // Its body is dropped, its head is not.
  const bool small = parser_.head_bytes() <= InputBuffer::kSmall;
  return server_.MayPark(name_space()) &&
         (small || server_.request_bytes_ <= server_.options_.request_bytes_max / 2);
}

bool Connection::Account() {
  const size_t now = parser_.memory();
  const ServerOptions& options = server_.options_;
  server_.request_bytes_ += now - accounted_;
  if (!body_owner_.empty()) server_.body_bytes_.Remove(body_owner_, accounted_);
  accounted_ = now;
  if (now <= kAlwaysBytes || !parser_.in_body()) {
    body_owner_.clear();
  } else if (body_owner_.empty() && options.namespace_of) {
    body_owner_ = options.namespace_of(parser_.request());
  }
  if (!body_owner_.empty()) server_.body_bytes_.Add(body_owner_, now);
  if (now <= kAlwaysBytes || server_.request_bytes_ <= options.request_bytes_max) return true;
  return !body_owner_.empty() && FitsReserve(options.request_bytes_max, server_.request_bytes_,
                                             server_.body_bytes_.HeldBy(body_owner_));
}

Connection::Outcome Connection::Run() {
  if (server_.env_.scheduler.cancelled()) return Outcome::kDone;
  const bool sending = body_ != nullptr;
  if ((request_parked_ || sending) && !Unpark()) return Outcome::kDone;
  Next next = sending ? SendBody() : Next::kContinue;
  while (next == Next::kContinue) {
    switch (request_parked_ ? Step::kMessage : parser_.Next()) {
      case Step::kNeedMore:
        next = ReadMore();
        break;
      case Step::kContinue:
        writer_.pending().append("HTTP/1.1 100 Continue\r\n\r\n");
        break;  // leaves with the read that follows
      case Step::kMessage:
        next = Answer();
        break;
      case Step::kError:
        if (!ServeHttp2()) AnswerError(parser_.error());
        return Outcome::kDone;
    }
  }
  return next == Next::kPark ? Outcome::kPark : Outcome::kDone;
}

void Connection::Drain() {
  // An idle connection waits for its stream, with or without a fiber, so closing that ends it.
  if (reading_idle_ || idle_parked_) stream_->Close();
  if (upgrade_ != nullptr) upgrade_->Drain();
}

Instant Connection::ReadDeadline() {
  const Phase phase = parser_.in_body()      ? Phase::kBody
                      : parser_.in_message() ? Phase::kHead
                                             : Phase::kIdle;
  // The span counts from the phase's beginning: a byte now and then does not extend it.
  if (phase_known_ && phase == phase_) return phase_deadline_;
  const ServerOptions& options = server_.options_;
  phase_ = phase;
  phase_known_ = true;
  const bool may_idle = phase == Phase::kIdle && !IsOnProbation();
  phase_deadline_ = server_.env_.After(phase == Phase::kBody ? options.body_timeout
                                       : may_idle            ? options.idle_timeout
                                                             : options.header_timeout);
  return phase_deadline_;
}

Connection::Next Connection::ReadMore() {
  if (!writer_.Flush().ok()) return Next::kDone;
  const Instant deadline = ReadDeadline();
  if (phase_ == Phase::kIdle) {
    if (server_.grace_is_over_) return Next::kDone;
    parser_.Shrink();
    const bool was_parked = std::exchange(idle_parked_, false);
    if (parks_when_idle_ && !was_parked && !server_.stopping_) return ParkIdle();
  }
  const absl::Span<char> space = parser_.Space();
  if (!Account()) {
    ++server_.stats_.refused;
    AnswerLast(Overload(503, "Too many large requests at a time"));
    return Next::kDone;
  }
  reading_idle_ = phase_ == Phase::kIdle;
  const bool small = server_.env_.scheduler.Fires(BuggifySite::kSmallHttpRead);
  const absl::StatusOr<size_t> n = stream_->Read(small ? space.first(1) : space, deadline);
  reading_idle_ = false;
  if (absl::IsDeadlineExceeded(n.status())) {
    GiveUpWaiting();
    return Next::kDone;
  }
  if (!n.ok() || *n == 0) return Next::kDone;
  parser_.Commit(*n);
  return Next::kContinue;
}

Connection::Next Connection::ParkIdle() {
  idle_parked_ = true;
  parser_.ReleaseInput();
  Account();
  continuation_ = std::make_unique<fiber::Continuation>(server_.env_.scheduler);
  stream_->WakeWhenReadable(*continuation_);
  park_deadline_ = phase_deadline_;
  return Next::kPark;
}

void Connection::GiveUpWaiting() {
  if (phase_ == Phase::kIdle) return;
  ++server_.stats_.timed_out;
  AnswerError(
      {408, absl::StrCat("Request Timeout: the ", phase_ == Phase::kBody ? "body" : "headers",
                         " did not arrive in time")});
}

Connection::Next Connection::Answer() {
  phase_known_ = false;
  had_request_ = true;
  if (IsOnProbation()) {
    if (const std::optional<Response> refusal = server_.AdmitToReserve(*this, parser_.request())) {
      AnswerLast(*refusal);
      return Next::kDone;
    }
  }
  // Should the handler suspend, earlier replies must not wait for it.
  writer_.FlushOnSuspend();
  if (!request_parked_) ++server_.stats_.requests;
  if (parser_.streaming()) parser_.request().upload = this;
  Response response = AskHandler();
  request_parked_ = false;
  if (server_.env_.scheduler.cancelled()) return Next::kDone;
  if (response.parked != nullptr && !server_.HasDescriptorFor(name_space())) {
    response = Overload(429, absl::StrCat("Too many blocking queries in namespace ", name_space(),
                                          ": this agent is short of file descriptors"));
    response.close = true;
    ++server_.stats_.refused;
    server_.LogRefusal(peer().host, response.body);
  }
  if (response.parked != nullptr) {
    parser_.request().parked = std::move(response.parked);
    return ParkRequest();
  }
  parser_.request().parked.reset();
  return Reply(response);
}

absl::StatusOr<bool> Connection::Read(std::string& out) {
  const size_t before = out.size();
  while (parser_.streaming()) {
    const Step step = parser_.ReadPiece(out);
    if (step == Step::kError) return absl::InvalidArgumentError(parser_.error().text);
    if (step == Step::kMessage || out.size() > before) break;
    KONSUL_RETURN_IF_ERROR(writer_.Flush());
    const Instant deadline = server_.env_.After(server_.options_.body_timeout);
    const absl::StatusOr<size_t> n = stream_->Read(parser_.Space(), deadline);
    if (absl::IsDeadlineExceeded(n.status())) {
      return absl::DeadlineExceededError("the rest of the body did not arrive");
    }
    KONSUL_RETURN_IF_ERROR(n.status());
    if (*n == 0) return absl::UnavailableError("the client went away inside the body");
    parser_.Commit(*n);
  }
  return out.size() > before;
}

Response Connection::AskHandler() {
  Request& request = parser_.request();
  if (request.parked != nullptr) request.parked->answer_now = !MayPark();
  Response response = server_.handler_(request);
  if (response.parked == nullptr || MayPark()) return response;
  request.parked = std::move(response.parked);
  request.parked->answer_now = true;
  response = server_.handler_(request);
  KONSUL_CHECK(response.parked == nullptr,
               "a handler that was to answer now did not: ", request.path);
  return response;
}

Connection::Next Connection::ParkRequest() {
  KONSUL_CHECK(!parser_.streaming(), "parked before its body has come: ", parser_.request().path);
  const Next next = Park(*parser_.request().parked);
  request_parked_ = next == Next::kPark;
  return next;
}

Connection::Next Connection::Park(Parked& parked) {
  // A wake-up that comes while this suspends is kept by the continuation.
  if (!writer_.Flush().ok()) return Next::kDone;
  KONSUL_CHECK(parked.wakes != nullptr, "nothing would wake ", parser_.request().path);
  parks_when_idle_ = true;
  parser_.ReleaseBody();
  parser_.ReleaseInput();
  Account();
  continuation_ = std::move(parked.wakes);
  // A client that goes away frees what it waits for. When more of its requests have come already,
  // that is not seen: they would have to be read first, and there may be any number.
  if (!parser_.has_buffered()) stream_->WakeWhenReadable(*continuation_);
  continuation_->WaitIn(server_.stops_);
  if (server_.stopping_) continuation_->Wake();
  park_deadline_ = parked.deadline;
  return Next::kPark;
}

bool Connection::Unpark() {
  if (parser_.has_buffered()) return true;
  fiber::Continuation probe(server_.env_.scheduler);
  stream_->WakeWhenReadable(probe);
  if (!probe.woken()) return true;
  const absl::StatusOr<size_t> n = stream_->Read(parser_.Space(), Instant::Never());
  if (!n.ok() || *n == 0) return false;
  parser_.Commit(*n);
  return true;
}

Connection::Next Connection::SwitchProtocols(const Response& response, Upgrade& upgrade) {
  if (parser_.minor_version() == 0) {
    AnswerLast(Response::Text(400, "Protocol upgrades need HTTP/1.1"));
    return Next::kDone;
  }
  AppendResponse(response, {.date = server_.Date()}, writer_.pending());
  std::string received(parser_.buffered());
  parser_.Abandon();
  Account();
  if (!writer_.Flush().ok()) return Next::kDone;
  upgrade_ = &upgrade;
  if (server_.stopping_) upgrade.Drain();
  upgrade.Run(*stream_, std::move(received));
  upgrade_ = nullptr;
  return Next::kDone;
}

bool Connection::ServeHttp2() {
  if (server_.options_.http2 == nullptr || had_request_ ||
      !absl::StartsWith(parser_.buffered(), "PRI * HTTP/2.0\r\n\r\n")) {
    return false;
  }
  if (IsOnProbation()) {
    AnswerLast(server_.RefuseBeyondLimit(*this));
    return true;
  }
  stream_ = std::make_unique<env::BegunStream>(std::string(parser_.buffered()), std::move(stream_));
  parser_.Abandon();
  Account();
  server_.options_.http2(*stream_);
  return true;
}

Connection::Next Connection::Reply(Response& response) {
  if (response.status == 101) {
    auto* upgrade = dynamic_cast<Upgrade*>(response.stream.get());
    if (upgrade != nullptr) return SwitchProtocols(response, *upgrade);
  }
  ResponseFraming framing;
  framing.head_request = parser_.request().method == "HEAD";
  const bool streams = response.stream != nullptr;
  const bool sized = streams && response.headers.Has("Content-Length");
  framing.chunked = streams && !sized && parser_.minor_version() > 0;
  framing.until_close = streams && !framing.chunked;
  // When the handler did not read the whole body, the next request cannot be told from the rest of
  // it.
  framing.close = !parser_.keep_alive() || response.close || server_.stopping_ ||
                  (framing.until_close && !sized) || parser_.streaming();
  framing.keep_alive_10 = parser_.minor_version() == 0;
  framing.date = server_.Date();
  writer_.ChargeTo(name_space());
  closes_ = framing.close;
  if (response.status == 200 && !framing.head_request && response.body.size() > kCopiedBodyBytesMax)
    return SendUncopied(response, framing);
  AppendResponse(response, framing, writer_.pending());
  if (!streams || framing.head_request) return EndReply();
  chunked_ = framing.chunked;
  body_ = response.stream;
  // HTTP/1.0 has no other way to say that a body is incomplete.
  until_close_ = framing.until_close && !sized;
  if (until_close_) stream_->ResetOnClose(true);
  return SendBody();
}

Connection::Next Connection::SendUncopied(Response& response, ResponseFraming framing) {
  framing.head_request = true;
  AppendResponse(response, framing, writer_.pending());
  {
    ReplyMemory::Part waiting(server_.replies_, response.body.size());
    waiting.ChargeTo(name_space());
    if (!writer_.Flush().ok()) return Next::kDone;
  }
  writer_.pending().swap(response.body);
  return EndReply();
}

Connection::Next Connection::SendBody() {
  while (true) {
    body_->answer_now = !MayPark();
    piece_.clear();
    const absl::StatusOr<BodyStream::Step> step = NextChunk(server_.env_.logger, *body_, piece_);
    if (server_.env_.scheduler.cancelled()) return Next::kDone;
    if (!step.ok()) {
      server_.env_.logger.Warn(
          "http", "a reply could not be finished",
          {{"path", parser_.request().path}, {"error", step.status().ToString()}});
      return Next::kDone;
    }
    if (chunked_) {
      AppendChunk(piece_, writer_.pending());
    } else {
      writer_.pending().append(piece_);
    }
    if (*step == BodyStream::Step::kEnd) break;
    if (*step == BodyStream::Step::kWaits) {
      KONSUL_CHECK(!body_->answer_now, "a reply that was to end did not: ", parser_.request().path);
      std::string().swap(piece_);
      return Park(*body_);
    }
    if (writer_.pending().size() < ReplyWriter::kBatchBytes) continue;
    if (!writer_.Flush().ok() || !server_.env_.scheduler.Yield().ok()) return Next::kDone;
  }
  body_.reset();
  std::string().swap(piece_);
  if (chunked_) AppendLastChunk(writer_.pending());
  if (until_close_) {
    if (!writer_.Flush().ok()) return Next::kDone;
    stream_->ResetOnClose(false);
  }
  return EndReply();
}

Connection::Next Connection::EndReply() {
  if (closes_) {
    const bool unread = parser_.has_buffered() || parser_.streaming();
    if (writer_.Flush().ok() && unread) LingeringClose(server_.env_, *stream_);
    return Next::kDone;
  }
  if (writer_.pending().size() >= ReplyWriter::kBatchBytes && !writer_.Flush().ok()) {
    return Next::kDone;
  }
  // A client that pipelines without end must leave the other connections their turn.
  if (++answers_since_yield_ < kAnswersPerTurn) return Next::kContinue;
  answers_since_yield_ = 0;
  return server_.env_.scheduler.Yield().ok() ? Next::kContinue : Next::kDone;
}

void Connection::AnswerError(const ParseError& error) {
  ++server_.stats_.malformed;
  server_.env_.logger.Debug("http", "request refused",
                            {{"peer", stream_->peer().ToString()}, {"error", error.text}});
  AnswerLast(Response::Text(error.status, error.text));
}

void Connection::AnswerLast(const Response& response) {
  // The client may take its time, but no memory.
  parser_.Abandon();
  Account();
  AppendResponse(response, {.close = true, .date = server_.Date()}, writer_.pending());
  if (writer_.Flush().ok()) LingeringClose(server_.env_, *stream_);
}

Response Overload(int status, absl::string_view text) {
  Response response = Response::Text(status, text);
  response.headers.Set("Retry-After", "1");
  return response;
}

void LingeringClose(const env::Env& env, env::Stream& stream) {
  // Most clients send all of a body before they look for an answer. So much is read of one that is
  // far too large; beyond, its client may see a broken connection.
  constexpr size_t kDrainBytesMax = 64 << 20;
  constexpr size_t kPieceBytes = 16 << 10;
  const Instant deadline = env.After(2s);
  stream.CloseWrite();
  const auto scratch = std::make_unique_for_overwrite<char[]>(kPieceBytes);
  size_t drained = 0;
  while (drained < kDrainBytesMax) {
    const auto n = stream.Read(absl::MakeSpan(scratch.get(), kPieceBytes), deadline);
    if (!n.ok() || *n == 0 || !env.scheduler.Yield().ok()) return;
    drained += *n;
  }
}

}  // namespace konsul::http
