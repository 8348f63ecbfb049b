#include "net/http2/client.h"

#include <optional>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "net/http2/fields.h"

namespace konsul::http2 {

struct Client::Answer : Exchange {
  using Exchange::Exchange;
  bool reads = false;                                 // the request is a GET, or as safe to repeat
  size_t untaken = 0;                                 // of Client::untaken_
  absl::Status refusal;                               // why this side has ended it
  std::optional<std::list<Answer*>::iterator> large;  // its place in Client::large_
};

Call::~Call() { client_.Discard(static_cast<Client::Answer&>(*exchange_), absl::CancelledError()); }

absl::Status Call::status() const {
  const Exchange& exchange = *exchange_;
  const absl::Status& refusal = static_cast<const Client::Answer&>(exchange).refusal;
  if (!refusal.ok()) return refusal;
  if (!exchange.over || (exchange.has_head && exchange.received_all)) return absl::OkStatus();
  const std::string reason = nghttp2_http2_strerror(exchange.error);
  if (!exchange.begun || exchange.error == NGHTTP2_REFUSED_STREAM) {
    return absl::UnavailableError(absl::StrCat("the server did not take the request: ", reason));
  }
  const bool reads = static_cast<const Client::Answer&>(exchange).reads;
  return absl::AbortedError(absl::StrCat("the connection to the server ended before its answer (",
                                         reason, ")",
                                         reads ? "" : "; whether it has done anything is unknown"));
}

http::Response Call::head() const {
  http::Response response;
  ReadFields(exchange_->head, response);
  return response;
}

void Call::Take(std::string& out) { client_.Take(static_cast<Client::Answer&>(*exchange_), out); }

absl::Status Call::Send(absl::string_view piece, Instant deadline) {
  while (exchange_->unsent() > Session::kSendAhead && !exchange_->over) {
    KONSUL_RETURN_IF_ERROR(exchange_->changed.Wait(deadline));
  }
  client_.session_.Send(*exchange_, piece, false);
  return status();
}

void Call::EndBody() { client_.session_.Send(*exchange_, "", true); }

Client::Client(const env::Env& env, env::Stream& stream, std::string authority,
               const Limits& limits)
    : env_(env),
      authority_(std::move(authority)),
      session_(env, stream, Session::Side::kClient, limits, *this) {}

Client::~Client() = default;

std::shared_ptr<Exchange> Client::OnBegin() {
  KONSUL_CHECK(false, "a server cannot begin requests");
  return nullptr;
}

void Client::OnHead(const std::shared_ptr<Exchange>& exchange) {
  if (!exchange->head_too_large) return;
  Discard(static_cast<Answer&>(*exchange),
          absl::ResourceExhaustedError("the head of the answer is too large"));
}

void Client::OnBody(const std::shared_ptr<Exchange>& exchange) {
  auto& answer = static_cast<Answer&>(*exchange);
  if (!answer.refusal.ok()) return std::string().swap(answer.received);
  untaken_ += answer.received.size() - answer.untaken;
  answer.untaken = answer.received.size();
  if (answer.untaken > kUntakenSmall && !answer.large)
    answer.large = large_.insert(large_.end(), &answer);
  while (untaken_ > kUntakenMax && !large_.empty()) {
    Discard(*large_.front(), absl::ResourceExhaustedError(
                                 "unread responses exceed the memory limit of this connection"));
  }
}

void Client::Take(Answer& answer, std::string& out) {
  untaken_ -= std::exchange(answer.untaken, 0);
  if (answer.large) large_.erase(*answer.large);
  answer.large.reset();
  session_.Take(answer, out);
}

void Client::Discard(Answer& answer, absl::Status reason) {
  answer.refusal = std::move(reason);
  std::string dropped;
  Take(answer, dropped);
  session_.Reset(answer, NGHTTP2_CANCEL);
}

absl::Status Client::Ping(Instant deadline) {
  const uint64_t before = session_.pongs();
  session_.Ping();
  while (session_.pongs() == before) {
    if (!session_.open()) return absl::UnavailableError("the connection is over");
    KONSUL_RETURN_IF_ERROR(session_.ponged().Wait(deadline));
  }
  return absl::OkStatus();
}

void Client::EndWaiting() {
  session_.ForEach([this](Exchange& exchange) {
    const absl::string_view type = exchange.head.Get("content-type").value_or("");
    const bool waits = !exchange.has_head || absl::StartsWith(type, "text/event-stream");
    if (static_cast<Answer&>(exchange).reads && waits) session_.Reset(exchange, NGHTTP2_CANCEL);
  });
}

absl::StatusOr<std::unique_ptr<Call>> Client::Begin(const http::Request& request, bool repeatable) {
  auto exchange = std::make_shared<Answer>(env_.scheduler, unsent_);
  exchange->reads = request.method == "GET" || repeatable;
  const bool streams = request.upload != nullptr;
  KONSUL_RETURN_IF_ERROR(
      session_.Begin(exchange, FieldsOf(request, authority_), streams || !request.body.empty()));
  if (!streams && !request.body.empty()) session_.Send(*exchange, request.body, true);
  return std::unique_ptr<Call>(new Call(*this, std::move(exchange)));
}

absl::StatusOr<http::Response> Client::Do(const http::Request& request, size_t body_max,
                                          Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Call> call, Begin(request));
  std::string body;
  while (true) {
    call->Take(body);
    if (body.size() > body_max) {
      return absl::OutOfRangeError(absl::StrCat("the answer has more than ", body_max, " bytes"));
    }
    KONSUL_RETURN_IF_ERROR(call->status());
    if (call->complete()) break;
    KONSUL_RETURN_IF_ERROR(call->changed().Wait(deadline));
  }
  http::Response response = call->head();
  response.body = std::move(body);
  return response;
}

}  // namespace konsul::http2
