#include "core/http/await.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/fiber/mutex.h"
#include "core/http/contained.h"
#include "core/http/growing_reply.h"

namespace konsul::http {

absl::Status AwaitWake(const env::Env& env, Parked& parked) {
  bool woken = false;
  fiber::Condition wakes(env.scheduler);
  fiber::Group waits(env.scheduler);
  waits.Park(std::move(parked.wakes), "own-request", parked.deadline, [&] {
    woken = true;
    wakes.NotifyAll();
  });
  return wakes.Await([&] { return woken; });
}

absl::StatusOr<Response> Await(const env::Env& env, const Handler& handler, Request request) {
  while (true) {
    Response response = handler(request);
    if (response.parked == nullptr) return response;
    request.parked = std::move(response.parked);
    KONSUL_RETURN_IF_ERROR(AwaitWake(env, *request.parked));
    if (env.clock.Now() >= request.parked->deadline) request.parked->answer_now = true;
  }
}

absl::Status AppendInSteps(const env::Env& env, std::string& body, absl::string_view more) {
  constexpr size_t kStepBytes = 512 << 10;
  const auto copy = [&](absl::string_view from, std::string& to) -> absl::Status {
    for (size_t at = 0; at < from.size(); at += kStepBytes) {
      if (at > 0) KONSUL_RETURN_IF_ERROR(env.scheduler.YieldInBackground());
      absl::StrAppend(&to, from.substr(at, kStepBytes));
    }
    return absl::OkStatus();
  };
  const size_t size = body.size() + more.size();
  if (size > std::max(body.capacity(), kStepBytes)) {
    std::string larger;
    larger.reserve(std::max(size + kStepBytes, 2 * body.size()));
    KONSUL_RETURN_IF_ERROR(copy(body, larger));
    body = std::move(larger);
  }
  return copy(more, body);
}

absl::Status GatherBody(const env::Env& env, Response& response, size_t bytes_max,
                        ReplyMemory* memory) {
  std::optional<GrowingReply> gathered;
  if (memory != nullptr) gathered.emplace(*memory);
  const std::shared_ptr<BodyStream> stream = std::move(response.stream);
  for (bool more = stream != nullptr; more;) {
    stream->answer_now = true;  // it suspends this fiber instead of parking
    std::string chunk;
    KONSUL_ASSIGN_OR_RETURN(const BodyStream::Step step, NextChunk(env.logger, *stream, chunk));
    KONSUL_RETURN_IF_ERROR(AppendInSteps(env, response.body, chunk));
    if (response.body.size() > bytes_max) {
      return absl::OutOfRangeError(
          absl::StrCat("the response has more than ", bytes_max, " bytes"));
    }
    if (gathered) KONSUL_RETURN_IF_ERROR(gathered->Add(chunk.size()));
    more = step == BodyStream::Step::kMore;
    KONSUL_RETURN_IF_ERROR(env.scheduler.YieldInBackground());
  }
  return absl::OkStatus();
}

}  // namespace konsul::http
