#include "core/http/await.h"

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/fiber/mutex.h"

namespace konsul::http {

absl::StatusOr<Response> Await(const env::Env& env, const Handler& handler, Request request) {
  while (true) {
    Response response = handler(request);
    if (response.parked == nullptr) return response;
    request.parked = std::move(response.parked);
    const Instant deadline = request.parked->deadline;
    bool woken = false;
    fiber::Condition wakes(env.scheduler);
    fiber::Group waits(env.scheduler);
    waits.Park(std::move(request.parked->wakes), "own-request", deadline, [&] {
      woken = true;
      wakes.NotifyAll();
    });
    KONSUL_RETURN_IF_ERROR(wakes.Await([&] { return woken; }));
    if (env.clock.Now() >= deadline) request.parked->answer_now = true;
  }
}

absl::Status GatherBody(const env::Env& env, Response& response, size_t bytes_max) {
  const std::shared_ptr<BodyStream> stream = std::move(response.stream);
  for (bool more = stream != nullptr; more;) {
    stream->answer_now = true;  // it suspends this fiber instead of parking
    std::string chunk;
    KONSUL_ASSIGN_OR_RETURN(const BodyStream::Step step, stream->Next(chunk));
    response.body += chunk;
    if (response.body.size() > bytes_max) {
      return absl::OutOfRangeError(
          absl::StrCat("the response has more than ", bytes_max, " bytes"));
    }
    more = step == BodyStream::Step::kMore;
    KONSUL_RETURN_IF_ERROR(env.scheduler.YieldInBackground());
  }
  return absl::OkStatus();
}

}  // namespace konsul::http
