#include "net/http/access_log.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"

namespace konsul::http {
namespace {

constexpr absl::string_view kHeader = "X-Request-Id";
// What fits into a log line and a header without harm.
constexpr size_t kIdMax = 128;
constexpr size_t kPathMax = 256;
constexpr size_t kErrorMax = 256;

bool IsSane(absl::string_view id) {
  return !id.empty() && id.size() <= kIdMax &&
         std::all_of(id.begin(), id.end(), absl::ascii_isgraph);
}

// The ID in a failed /v1/acl/KIND/ID request may be a token's secret: legacy clients send one
// there.
absl::string_view PossibleSecret(absl::string_view path, int status) {
  if (status == 200 || !absl::ConsumePrefix(&path, "/v1/acl/")) return {};
  const size_t slash = path.find('/');
  return slash == path.npos ? absl::string_view() : path.substr(slash + 1);
}

}  // namespace

AccessLog::AccessLog(const env::Env& env, const AccessLogOptions& options)
    : env_(env), options_(options), random_(env.random.Fork("request-ids")) {}

Handler AccessLog::Around(Handler handler) {
  return [this, handler = std::move(handler)](const Request& request) {
    return Handle(handler, request);
  };
}

std::string AccessLog::NameOf(const Request& request) {
  const auto sent = request.headers.Get(kHeader);
  if (sent && IsSane(*sent)) return std::string(*sent);
  return absl::StrCat(absl::Hex(random_.Next(), absl::kZeroPad16));
}

Response AccessLog::Handle(const Handler& handler, const Request& request) {
  const Instant begin = env_.clock.Now();
  // Kept here, since the handler may replace what the request points to.
  const std::shared_ptr<Parked> before = request.parked;
  Response response = handler(request);
  const Instant end = env_.clock.Now();
  const Duration worked = end - begin + (before == nullptr ? Duration::zero() : before->worked);
  const Instant received = before == nullptr ? begin : before->received;
  if (response.parked != nullptr) {
    Parked& parked = *response.parked;
    parked.received = received;
    parked.worked = worked;
    if (parked.request_id.empty()) {
      parked.request_id = before == nullptr ? NameOf(request) : before->request_id;
    }
    return response;
  }
  const std::string id = before == nullptr ? NameOf(request) : before->request_id;
  response.headers.Set(kHeader, id);
  Log(request, response, id, end - received, worked);
  return response;
}

bool AccessLog::MayLog() {
  const Instant now = env_.clock.Now();
  if (now >= second_ + 1s) {
    second_ = now;
    logged_ = 0;
  }
  if (logged_ < options_.lines_per_second_max) {
    ++logged_;
    return true;
  }
  ++suppressed_;
  return false;
}

void AccessLog::Log(const Request& request, const Response& response, absl::string_view id,
                    Duration took, Duration worked) {
  const bool failed = response.status >= 500;
  const bool slow = options_.slow > Duration::zero() && worked > options_.slow;
  LogLevel level = failed ? LogLevel::kWarn : slow ? LogLevel::kInfo : LogLevel::kDebug;
  if (!env_.logger.Enabled(level)) return;
  // A killed node logs nothing any more.
  if (env_.scheduler.cancelled()) return;
  if (level != LogLevel::kDebug && !MayLog()) {
    level = LogLevel::kDebug;
    if (!env_.logger.Enabled(level)) return;
  }
  const absl::string_view secret = PossibleSecret(request.path, response.status);
  const std::string path = absl::StrCat(absl::StripSuffix(request.path, secret).substr(0, kPathMax),
                                        secret.empty() ? "" : "<hidden>");
  std::vector<LogField> fields = {{"method", request.method},
                                  // Without the query: it may hold a token.
                                  {"path", path}};
  if (!response.endpoint.empty()) fields.emplace_back("endpoint", response.endpoint);
  fields.emplace_back("status", response.status);
  fields.emplace_back("us", ToMicros(took));
  // The size of a body that is made while it is sent is not known yet.
  if (response.stream == nullptr) fields.emplace_back("bytes", response.body.size());
  fields.emplace_back("id", id);
  fields.emplace_back("peer", request.peer.ToString());
  if (took != worked) fields.emplace_back("waited_us", ToMicros(took - worked));
  if (failed &&
      (secret.empty() || !absl::StrContains(response.body, secret.substr(0, secret.find('/'))))) {
    fields.emplace_back("error", absl::string_view(response.body).substr(0, kErrorMax));
  }
  if (level != LogLevel::kDebug && suppressed_ > 0) {
    fields.emplace_back("left_out", std::exchange(suppressed_, 0));
  }
  env_.logger.Write(level, "http",
                    failed ? "request failed"
                    : slow ? "slow request"
                           : "request",
                    fields);
}

}  // namespace konsul::http
