#include "core/graphql/resolvers/loader.h"

#include <boost/json/monotonic_resource.hpp>
#include <boost/json/stream_parser.hpp>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/http/await.h"
#include "core/http/uri.h"

namespace konsul::graph {
namespace {

namespace json = boost::json;

constexpr size_t kSliceBytes = 64 << 10;
// The work of a value and of a request, in bytes.
constexpr size_t kValueWork = 32;
constexpr size_t kRequestWork = 4 << 10;
constexpr size_t kTargetBytesMax = 16 << 10;  // must fit into a forwarded request
constexpr size_t kJsonOverhead = 3;           // memory per byte of parsed JSON
// Responses nest stored JSON more deeply than the requests, with 32 levels, that stored it.
constexpr size_t kDepthMax = 64;

absl::Status Spent(size_t limit, absl::string_view unit) {
  return absl::AbortedError(absl::StrCat("The request needs more than ", limit, " ", unit,
                                         ": select less, or use filters"));
}

absl::Status ReadTooMuch() { return Spent(Budget::kReadBytesMax, "bytes of API responses"); }

absl::Status StatusOf(const http::Response& response) {
  const absl::string_view text = absl::StripTrailingAsciiWhitespace(response.body);
  if (response.status == 401 || response.status == 403) return absl::PermissionDeniedError(text);
  if (response.status == 413) return absl::OutOfRangeError(text);
  if (response.status == 429) return absl::ResourceExhaustedError(text);
  // An invalid filter gets 500, as in Consul.
  const bool invalid = response.status < 500 ||
                       absl::StartsWith(text, "Failed to create boolean expression evaluator");
  return invalid ? absl::InvalidArgumentError(text) : absl::UnavailableError(text);
}

}  // namespace

absl::Status Loader::CheckBody(size_t bytes) {
  if (bytes <= kBodyBytesMax) return absl::OkStatus();
  return absl::OutOfRangeError(
      absl::StrCat("The arguments exceed ", kBodyBytesMax, " bytes as the body of an API request"));
}

absl::Status Loader::Work(size_t bytes) {
  slice_ += bytes;
  if (slice_ < kSliceBytes) return absl::OkStatus();
  slice_ = 0;
  return backend_.env.scheduler.YieldInBackground();
}

absl::Status Loader::Produced(size_t bytes) {
  budget_.result_bytes += bytes;
  if (budget_.result_bytes > Budget::kResultBytesMax) {
    return Spent(Budget::kResultBytesMax, "bytes for its result");
  }
  if (backend_.env.clock.Now() > budget_.deadline) {
    return Spent(Budget::kTimeout / 1s, "seconds");
  }
  KONSUL_RETURN_IF_ERROR(budget_.memory.Add(bytes));
  return Work(kValueWork + bytes);
}

graphql::Resolved Loader::Send(http::Request request) {
  KONSUL_RETURN_IF_ERROR(CheckBody(request.body.size()));
  request.target = http::BuildTarget(request.path, request.query);
  KONSUL_RETURN_IF_ERROR(Work(kRequestWork + request.target.size() + request.body.size()));
  if (request.target.size() > kTargetBytesMax) {
    return absl::OutOfRangeError(
        absl::StrCat("The arguments exceed ", kTargetBytesMax, " bytes when URL-encoded"));
  }
  // The HTTP server guarantees this to handlers.
  if (!http::IsPrintable(request.path)) {
    return absl::InvalidArgumentError("Keys and names must not contain unprintable characters");
  }
  const std::string key =
      request.method == "GET" ? request.target : absl::StrCat(responses_.size());
  auto found = responses_.find(key);
  if (found == responses_.end()) {
    if (budget_.read_bytes > Budget::kReadBytesMax) return ReadTooMuch();
    if (budget_.requests == Budget::kRequestsMax) return Spent(budget_.requests, "API requests");
    ++budget_.requests;
    // An idle subscription must hold no reply memory.
    if (index_ == 0) KONSUL_RETURN_IF_ERROR(memory_.Add(key.size()));
    if (responses_.empty()) may_retry_first_ = request.HasQuery("stale");
    uint64_t index = 0;
    found = responses_.emplace(key, Exchange(std::move(request), index)).first;
    if (responses_.size() == 1) first_ = index;
    if (responses_.size() == 1 && !found->second.ok()) first_ = found->second.status();
  }
  if (!found->second.ok()) return found->second.status();
  return &*found->second;
}

absl::StatusOr<json::value> Loader::Exchange(http::Request request, uint64_t& index) {
  const env::Env& env = backend_.env;
  const bool reads = request.method == "GET", blocks = index_ != 0;
  request.part_of_wait = wait_ > Duration::zero();
  if (blocks) {
    request.query.push_back({"index", absl::StrCat(std::exchange(index_, 0))});
    request.query.push_back({"wait", absl::StrCat(ToMillis(wait_), "ms")});
    request.target = http::BuildTarget(request.path, request.query);
  }
  KONSUL_ASSIGN_OR_RETURN(http::Response response,
                          http::Await(env, backend_.handler, std::move(request)));
  if (blocks) {
    // One change may wake thousands of subscriptions.
    KONSUL_RETURN_IF_ERROR(Work(kSliceBytes));
    budget_.deadline = env.After(Budget::kTimeout);
  }
  if (!absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &index)) index = 0;
  // A missing key "a//b" is redirected to an existing "a/b".
  const bool missing = response.body.empty() && (response.status == 404 || response.status == 301);
  if (reads && missing) return json::value();
  absl::StatusOr<json::value> body = Read(response);
  if (reads || body.ok() || response.status != 200) return body;
  // Other codes would tell the client that it may repeat the write.
  return absl::InternalError(absl::StrCat("The write was applied, but its result is unavailable: ",
                                          body.status().message()));
}

absl::StatusOr<json::value> Loader::Read(http::Response& response) {
  const absl::Status gathered =
      http::GatherBody(backend_.env, response, Budget::kReadBytesMax, &backend_.replies);
  budget_.read_bytes += response.body.size();
  if (budget_.read_bytes > Budget::kReadBytesMax) return ReadTooMuch();
  if (absl::IsCancelled(gathered) || absl::IsResourceExhausted(gathered)) return gathered;
  // The stream broke. Its own code, such as Aborted, would mean something else to the executor.
  if (!gathered.ok()) {
    if (responses_.empty()) may_retry_first_ = true;
    return absl::UnavailableError(gathered.message());
  }
  const bool rolled_back =
      response.status == 409 && absl::StartsWith(response.body, R"({"Results")");
  if (response.status != 200 && !rolled_back) return StatusOf(response);
  return Decode(response.body);
}

absl::StatusOr<json::value> Loader::Decode(absl::string_view body) {
  json::parse_options options;
  options.max_depth = kDepthMax;
  json::stream_parser parser({}, options);
  // A monotonic resource frees a large value without visiting its parts.
  parser.reset(json::make_shared_resource<json::monotonic_resource>());
  boost::system::error_code error;
  for (size_t at = 0; at < body.size() && !error; at += kSliceBytes) {
    const absl::string_view chunk = body.substr(at, kSliceBytes);
    // The outcome of a write is short, and must reach the client.
    if (const absl::Status room = memory_.Add(kJsonOverhead * chunk.size());
        !room.ok() && body.size() > http::ReplyMemory::kSmall) {
      return room;
    }
    parser.write(chunk.data(), chunk.size(), error);
    KONSUL_RETURN_IF_ERROR(Work(chunk.size()));
  }
  if (!error) parser.finish(error);
  if (error) return absl::InternalError(absl::StrCat("Invalid API response: ", error.message()));
  return parser.release();
}

}  // namespace konsul::graph
