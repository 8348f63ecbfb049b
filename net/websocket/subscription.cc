#include "net/websocket/subscription.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/reply.h"
#include "core/base/contain.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/client/follower.h"
#include "core/http/await.h"
#include "core/http/uri.h"

namespace konsul::websocket {
namespace {

using Step = http::BodyStream::Step;

class Subscription {
 public:
  Subscription(const Backend& backend, const Command& command, Socket& socket)
      : backend_(backend), env_(backend.env), command_(command), socket_(socket) {}

  // These return the final message.
  absl::StatusOr<std::string> FollowStream();
  absl::StatusOr<std::string> FollowQuery();

 private:
  absl::StatusOr<http::Response> Get(http::Request request);
  absl::Status Send(const std::string& message);
  absl::Status TooLarge() const;
  std::string Refusal(const http::Response& response) const {
    return ErrorMessage(command_.id, response.status, response.body);
  }

  const Backend& backend_;
  const env::Env& env_;
  const Command& command_;
  Socket& socket_;
};

absl::StatusOr<http::Response> Subscription::Get(http::Request request) {
  request.target = http::BuildTarget(request.path, request.query);
  return http::Await(env_, backend_.handler, std::move(request));
}

absl::Status Subscription::Send(const std::string& message) {
  KONSUL_RETURN_IF_ERROR(backend_.replies.Check(message.size()));
  return socket_.Send(message);
}

absl::Status Subscription::TooLarge() const {
  return absl::OutOfRangeError(absl::StrCat("The result exceeds ", backend_.limits.result_bytes_max,
                                            " bytes: narrow the query or use a paged endpoint"));
}

absl::StatusOr<std::string> Subscription::FollowStream() {
  http::Request request = command_.request;
  if (command_.index != 0) request.query.push_back({"index", absl::StrCat(command_.index)});
  KONSUL_ASSIGN_OR_RETURN(http::Response response, Get(std::move(request)));
  if (response.status != 200) return Refusal(response);
  EventReader reader;
  // A forwarded stream that has ended already arrives as a body.
  reader.Append(std::exchange(response.body, {}));
  Step step = response.stream == nullptr ? Step::kEnd : Step::kMore;
  while (true) {
    while (const std::optional<StreamEvent> event = reader.Next()) {
      std::string message = EventMessage(command_.id, event->name, event->index, 0, event->data);
      if (event->last) return message;
      KONSUL_RETURN_IF_ERROR(Send(message));
    }
    if (reader.buffered() > backend_.limits.result_bytes_max) return TooLarge();
    if (step == Step::kEnd) break;
    if (step == Step::kWaits) KONSUL_RETURN_IF_ERROR(http::AwaitWake(env_, *response.stream));
    std::string chunk;
    const absl::StatusOr<Step> next = response.stream->Next(chunk);
    if (!next.ok()) break;
    step = *next;
    reader.Append(chunk);
  }
  return ErrorMessage(command_.id, 503,
                      "The stream was interrupted: subscribe again with the last Index");
}

absl::StatusOr<std::string> Subscription::FollowQuery() {
  if (!backend_.blocks(command_.request)) {
    return absl::InvalidArgumentError(
        "Invalid Path: it must be a GET endpoint that supports blocking queries");
  }
  // The first read does not block, so that errors and a changed index are reported at once.
  client::Follower follower(env_, {.interval = backend_.limits.query_interval,
                                   .poll = backend_.limits.poll_interval,
                                   .backoff = {backend_.limits.query_interval, 1s}});
  std::optional<uint64_t> known;  // hash of the client's result
  while (true) {
    KONSUL_RETURN_IF_ERROR(follower.Wait());
    http::Request request = command_.request;
    follower.Prepare(request.query);
    KONSUL_ASSIGN_OR_RETURN(http::Response response, Get(std::move(request)));
    const absl::Status read =
        http::GatherBody(env_, response, backend_.limits.result_bytes_max, &backend_.replies);
    if (absl::IsOutOfRange(read) || response.body.size() > backend_.limits.result_bytes_max) {
      return TooLarge();
    }
    KONSUL_RETURN_IF_ERROR(read);
    if (response.status != 200 && response.status != 404) return Refusal(response);
    follower.Take(response);
    const uint64_t index = client::IndexOf(response);
    const bool json =
        !response.body.empty() &&
        absl::StartsWith(response.headers.Get("Content-Type").value_or(""), "application/json");
    const absl::string_view data =
        json ? absl::StripTrailingAsciiWhitespace(response.body) : absl::string_view("null");
    const uint64_t hash = HashContent(data, static_cast<uint64_t>(response.status));
    const bool changed = known ? hash != *known : index == 0 || index != command_.index;
    known = hash;
    std::string message;
    if (changed) message = EventMessage(command_.id, "result", index, response.status, data);
    // The body and the sent message do not count as reply memory, so they are freed at once.
    std::string().swap(response.body);
    if (changed) KONSUL_RETURN_IF_ERROR(Send(std::exchange(message, {})));
  }
}

}  // namespace

std::string Follow(const Backend& backend, const Command& command, Socket& socket) {
  Subscription subscription(backend, command, socket);
  absl::StatusOr<std::string> last = Contain(backend.env.logger, "WebSocket subscription", [&] {
    return command.query ? subscription.FollowQuery() : subscription.FollowStream();
  });
  if (last.ok()) return *std::move(last);
  const http::Response error = api::ErrorReply(last.status());
  return ErrorMessage(command.id, error.status, error.body);
}

}  // namespace konsul::websocket
