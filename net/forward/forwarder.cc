#include "net/forward/forwarder.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/blocking.h"
#include "core/api/metering.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/http/uri.h"
#include "core/record/text.h"

namespace konsul::forward {
namespace {

// An answer of up to this much is passed on when it is whole: until then another server can give
// it. Less than a connection takes of one that nobody reads (http2::Limits::body_window).
constexpr size_t kWholeMax = 128 << 10;
constexpr Duration kUploadStall = 30s;
// On a refusal from another datacenter, for which the forwarding server found no better server.
constexpr char kRelayedHeader[] = "Konsul-Relayed";

// A client that waits long for a renewal loses its session, and a second renewal does no harm.
bool RenewsSession(const http::Request& request) {
  return request.method == "PUT" && absl::StartsWith(request.path, "/v1/session/renew/");
}

bool MayRepeat(const http::Request& request) {
  if (mutation::On(Mutation::kForwardsWriteAgain)) return true;
  return request.method == "GET" || request.method == "HEAD" || request.method == "OPTIONS" ||
         RenewsSession(request);
}

// What comes in its own time, so that nobody waits for more of it.
bool IsEvents(const http::Response& head) {
  return absl::StartsWith(head.headers.Get("Content-Type").value_or(""), "text/event-stream");
}

// The server has waited for a leader in vain, and done nothing (server::Consensus).
bool IsLeaderless(const http::Response& answer) {
  return answer.status == 500 && answer.body == "No cluster leader";
}

// The reads by which a lock holder learns that it is cut off (core/api/quorum.h).
bool NeedsQuorum(const http::Request& request) {
  const absl::StatusOr<api::ReadParameters> read = api::ParseRead(request);
  if (request.method != "GET" || !read.ok()) return false;
  return read->consistency == server::Consistency::kConsistent ||
         (read->consistency == server::Consistency::kDefault && read->index > 0);
}

// The request's target, after `waited`. A blocking query waits elsewhere for the rest of its time
// only; with `hurries` it is answered with what there is.
std::string TargetOf(const http::Request& request, Duration waited, bool hurries) {
  const absl::StatusOr<api::ReadParameters> read = api::ParseRead(request);
  if (!read.ok() || read->index == 0 || (waited < 1s && !hurries)) return request.target;
  const Duration wait = WaitOf(*read);
  std::vector<http::QueryParameter> query = request.query;
  const bool ends = hurries || waited >= wait;
  std::erase_if(query, [&](const http::QueryParameter& each) {
    return each.key == "wait" || (ends && each.key == "index");
  });
  if (!ends) query.push_back({"wait", record::FormatDuration(wait - waited)});
  return http::BuildTarget(request.path, query);
}

// The request as it goes on. What a browser says of a page has been judged here, where the client
// was; the server cannot.
http::Request Passed(const http::Request& request, std::string target, bool repeated) {
  http::Request out;
  out.method = request.method;
  out.target = std::move(target);
  // HTTP/2 has no absolute form (RFC 9113, 8.3.1).
  if (absl::StartsWithIgnoreCase(out.target, "http"))
    out.target = http::BuildTarget(request.path, request.query);
  out.headers = request.headers;
  for (const char* name : {"Origin", "Referer", "Accept-Language", "Sec-Fetch-Site"}) {
    out.headers.Remove(name);
  }
  if (!request.forwarded) out.headers.Remove(api::kRepeatedHeader);
  if (repeated) out.headers.Set(api::kRepeatedHeader, "true");
  if (!request.trace.empty()) out.headers.Set(TraceContext::kHeader, request.trace.ToString());
  out.body = request.body;
  out.upload = request.upload;
  return out;
}

// The client's body goes on as it comes, until there is an answer.
absl::Status PassUpload(const env::Env& env, http::BodyReader& from, http2::Call& to) {
  std::string piece;
  while (!to.has_head()) {
    piece.clear();
    KONSUL_ASSIGN_OR_RETURN(const bool more, from.Read(piece));
    if (!more) {
      to.EndBody();
      return absl::OkStatus();
    }
    const absl::Status sent = to.Send(piece, env.After(kUploadStall));
    if (!to.status().ok()) return absl::OkStatus();  // which says more
    KONSUL_RETURN_IF_ERROR(sent);
  }
  return absl::OkStatus();
}

// The rest of an answer that is too long to be kept, or never ends.
class Rest final : public http::BodyStream {
 public:
  Rest(const env::Env& env, std::shared_ptr<ServerLink::Connection> connection,
       std::unique_ptr<http2::Call> call, ServerLink::Haste haste, bool events)
      : env_(env),
        connection_(std::move(connection)),
        call_(std::move(call)),
        haste_(std::move(haste)),
        events_(events) {}
  ~Rest() override { wakes.reset(); }

  absl::StatusOr<Step> Next(std::string& out) override {
    while (call_->arrived() == 0) {
      KONSUL_RETURN_IF_ERROR(call_->status());
      if (call_->complete() || (answer_now && events_)) return Step::kEnd;
      if (!answer_now) {
        wakes = std::make_unique<fiber::Continuation>(env_.scheduler);
        wakes->WaitIn(call_->changed());
        return Step::kWaits;
      }
      KONSUL_RETURN_IF_ERROR(call_->changed().Wait());
    }
    call_->Take(out);
    return Step::kMore;
  }

 private:
  const env::Env env_;
  const std::shared_ptr<ServerLink::Connection> connection_;  // before the call, which needs it
  const std::unique_ptr<http2::Call> call_;
  const ServerLink::Haste haste_;
  const bool events_;
};

}  // namespace

bool CannotServe(const http::Request& request, const http::Response& answer) {
  if (answer.headers.Has(kRelayedHeader)) return false;
  const bool lags = answer.status == 500 && answer.headers.Has(kLaggingHeader);
  return request.upload == nullptr && (IsLeaderless(answer) || (lags && MayRepeat(request)));
}

Duration WaitOf(const api::ReadParameters& read) {
  using api::Blocking;
  return read.wait > Duration::zero() ? std::min(read.wait, Blocking::kLongestWait)
                                      : Blocking::kDefaultWait;
}

// A request, while it waits for a server or for its answer.
struct Forwarder::Forwarding : http::Parked {
  // What it waits in is about to go.
  ~Forwarding() override { wakes.reset(); }

  std::shared_ptr<ServerLink::Connection> connection;  // before the call, which needs it
  std::unique_ptr<http2::Call> call;                   // null: it waits for a server
  ServerLink::Haste haste;
  Instant began;
  Instant give_up;  // when there has to be a server
  // What `connection` has responded, while the link looks for a better server.
  std::optional<http::Response> refusal;
  int losses = 0;
  bool hurries = false;
};

Forwarder::Forwarder(const env::Env& env, ServerLink& link, const Options& options)
    : env_(env), link_(link), options_(options) {}

http::Response Forwarder::Handle(const http::Request& request) {
  auto state = std::static_pointer_cast<Forwarding>(request.parked);
  if (state == nullptr) {
    state = std::make_shared<Forwarding>();
    state->began = env_.clock.Now();
    state->give_up = env_.After(options_.patience);
  }
  // A write stays where it is: a second copy could be applied too.
  if (state->answer_now && !std::exchange(state->hurries, true) && MayRepeat(request))
    state->call.reset();
  const bool may_park = request.body.empty() && request.upload == nullptr && !state->answer_now;
  while (true) {
    if (std::optional<http::Response> answer = Advance(request, *state)) return *std::move(answer);
    const bool asked = state->call != nullptr;
    fiber::WaitList& news = asked ? state->call->changed() : link_.linked();
    const Instant deadline = asked ? Instant::Never() : GiveUpTime(request, *state);
    if (may_park) {
      state->wakes = std::make_unique<fiber::Continuation>(env_.scheduler);
      state->wakes->WaitIn(news);
      state->deadline = deadline;
      http::Response waits;
      waits.parked = std::move(state);
      return waits;
    }
    if (absl::IsCancelled(news.Wait(deadline))) return {};
  }
}

Instant Forwarder::GiveUpTime(const http::Request& request, const Forwarding& state) const {
  if (state.refusal || !NeedsQuorum(request)) return state.give_up;
  return std::min(state.give_up, std::max(link_.CutOffAt(), state.began + kReconnectTime / 5));
}

std::optional<http::Response> Forwarder::Advance(const http::Request& request, Forwarding& state) {
  while (true) {
    if (state.refusal && (link_.current() == nullptr || link_.current() == state.connection)) {
      return env_.clock.Now() < state.give_up ? std::nullopt : state.refusal;
    }
    if (state.refusal) state.give_up = env_.After(options_.patience);
    state.refusal.reset();
    if (state.call == nullptr) {
      const absl::Status begun = Begin(request, state);
      if (!begun.ok()) return api::ErrorReply(begun);
      if (state.call == nullptr) {
        if (env_.clock.Now() < GiveUpTime(request, state)) return std::nullopt;
        return api::ErrorReply(link_.Unreachable());
      }
    }
    absl::Status status = state.call->status();
    if (status.ok()) {
      const std::shared_ptr<ServerLink::Connection> connection = state.connection;
      std::optional<http::Response> answer = AnswerOf(state);
      if (!answer || !CannotServe(request, *answer)) return answer;
      link_.Doubt(connection);
      // A read that was waiting is not interrupted if a better server is found at once.
      const bool was_waiting = NeedsQuorum(request) && env_.clock.Now() > state.began + 1s;
      state.give_up = env_.After(was_waiting ? kReconnectTime : Duration::zero());
      state.refusal = std::move(answer);
      state.refusal->headers.Set(kRelayedHeader, "true");
      state.call.reset();
      state.connection = connection;
      continue;
    }
    const bool untouched = absl::IsUnavailable(status);
    if (untouched) link_.GiveUp(state.connection);
    const bool again =
        request.upload == nullptr && (untouched || (absl::IsAborted(status) && MayRepeat(request) &&
                                                    ++state.losses <= options_.losses_max));
    if (!again) {
      // Not 429, which tells the client that nothing was changed.
      if (absl::IsResourceExhausted(status) && !MayRepeat(request)) {
        status = absl::AbortedError(absl::StrCat(status.message(), "; the outcome is unknown"));
      }
      return api::ErrorReply(
          Annotate(status, absl::StrCat("server ", state.connection->tunnel.server.name)));
    }
    if (!untouched) state.give_up = env_.After(options_.patience);
    state.call.reset();
  }
}

absl::Status Forwarder::Begin(const http::Request& request, Forwarding& state) {
  state.haste = link_.HasteFor(request);
  state.connection = link_.current();
  if (state.connection == nullptr) return absl::OkStatus();
  const bool repeated = state.losses > 0 || (state.hurries && MayRepeat(request));
  const Duration waited = env_.clock.Now() - state.began;
  absl::StatusOr<std::unique_ptr<http2::Call>> call = state.connection->client.Begin(
      Passed(request, TargetOf(request, waited, state.hurries), repeated), RenewsSession(request));
  KONSUL_RETURN_IF_ERROR(call.status());
  state.call = *std::move(call);
  return request.upload == nullptr ? absl::OkStatus()
                                   : PassUpload(env_, *request.upload, *state.call);
}

std::optional<http::Response> Forwarder::AnswerOf(Forwarding& state) const {
  http2::Call& call = *state.call;
  if (!call.has_head()) return std::nullopt;
  http::Response answer = call.head();
  const bool events = IsEvents(answer);
  if (!call.complete() && call.arrived() < kWholeMax && !events) return std::nullopt;
  answer.headers.Remove("Content-Length");
  if (call.complete()) {
    call.Take(answer.body);
  } else {
    answer.stream = std::make_shared<Rest>(env_, std::move(state.connection), std::move(state.call),
                                           std::move(state.haste), events);
  }
  return answer;
}

}  // namespace konsul::forward
