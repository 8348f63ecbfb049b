#include "net/graphql/gateway.h"

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "absl/types/span.h"
#include "core/api/caller.h"
#include "core/base/status.h"
#include "net/api/browser.h"
#include "net/graphql/session.h"
#include "net/http/message_parser.h"
#include "net/websocket/handshake.h"

namespace konsul::net_graphql {
namespace {

namespace json = boost::json;
using graphql::kBadRequest;

constexpr absl::string_view kJson = "application/json";
constexpr absl::string_view kStrictJson = "application/graphql-response+json";
constexpr absl::string_view kByteOrderMark = "\xef\xbb\xbf";  // RFC 8259, 8.1

static_assert(graph::Loader::kBodyBytesMax == http::ParserLimits().body_bytes_max);

// A media type and its parameters, in lower case.
std::vector<std::string> PartsOf(absl::string_view media_type) {
  std::vector<std::string> parts;
  for (const absl::string_view part : absl::StrSplit(media_type, ';')) {
    parts.push_back(absl::AsciiStrToLower(absl::StripAsciiWhitespace(part)));
  }
  return parts;
}

// The type of the response; nothing if neither is acceptable. Wildcards select kJson.
std::optional<absl::string_view> Negotiate(absl::string_view accept) {
  if (accept.empty()) return kJson;
  std::optional<absl::string_view> best;
  float best_quality = 0;
  for (const absl::string_view range : absl::StrSplit(accept, ',')) {
    const std::vector<std::string> parts = PartsOf(range);
    float quality = 1;
    for (absl::string_view part : parts) {
      if (absl::ConsumePrefix(&part, "q=") && !absl::SimpleAtof(part, &quality)) quality = 0;
    }
    const std::string& type = parts.front();
    const bool plain = type == kJson || type == "*/*" || type == "application/*";
    if ((plain || type == kStrictJson) && quality > best_quality) {
      best = plain ? kJson : kStrictJson;
      best_quality = quality;
    }
  }
  return best;
}

absl::StatusOr<json::value> Decode(absl::string_view text, absl::string_view what) {
  absl::ConsumePrefix(&text, kByteOrderMark);
  boost::system::error_code error;
  json::value value = json::parse({text.data(), text.size()}, error);
  if (!error) return value;
  return absl::InvalidArgumentError(absl::StrCat("Invalid JSON in ", what, ": ", error.message()));
}

bool IsBatch(const http::Request& request) {
  const absl::string_view body = absl::StripPrefix(request.body, kByteOrderMark);
  return request.method == "POST" && absl::StartsWith(absl::StripLeadingAsciiWhitespace(body), "[");
}

absl::StatusOr<json::value> BodyOf(const http::Request& request) {
  if (request.method == "POST") return Decode(request.body, "the request body");
  json::object body;
  for (const char* name : {"query", "operationName"}) {
    if (const auto value = request.Query(name)) body[name] = std::string(*value);
  }
  for (const char* name : {"variables", "extensions"}) {
    const absl::string_view value = request.Query(name).value_or("");
    if (value.empty()) continue;
    KONSUL_ASSIGN_OR_RETURN(body[name], Decode(value, name));
  }
  return json::value(std::move(body));
}

}  // namespace

http::Response Gateway::Handle(const http::Request& request) {
  http::Response response;
  if (const absl::Status token = CheckToken(api::TokenOf(request)); !token.ok()) {
    response = Refuse(400, graphql::ErrorOf(token));
  } else if (websocket::IsHandshake(request)) {
    response = OpenSession(engine_, request, hosts_);
  } else if (const auto type = Negotiate(request.headers.Get("Accept").value_or(""))) {
    response = Respond(request, type == kStrictJson);
    response.headers.Set("Content-Type", absl::StrCat(*type, "; charset=utf-8"));
    response.headers.Set("Cache-Control", "no-store");
  } else {
    response = Refuse(406, {kBadRequest, absl::StrCat("Accept ", kStrictJson, " or ", kJson)});
  }
  response.endpoint = "graphql";
  return response;
}

http::Response Gateway::Refuse(int status, const graphql::Error& error) {
  http::Response response = http::Response::Json(status, engine_.Reject(error).ToJson());
  if (status == 405) response.headers.Set("Allow", "GET, POST, OPTIONS");
  if (status == 429) response.headers.Set("Retry-After", "1");
  return response;
}

http::Response Gateway::Respond(const http::Request& request, bool strict) {
  if (const absl::Status status = net_api::CheckBrowser(request, hosts_); !status.ok()) {
    return Refuse(403, graphql::ErrorOf(status));
  }
  if (request.method == "OPTIONS") {
    http::Response response;
    response.headers.Set("Allow", "GET, POST, OPTIONS");
    return response;
  }
  if (request.method != "GET" && request.method != "POST") {
    return Refuse(405, {kBadRequest, "Use GET or POST"});
  }
  // HTML forms cannot send this type.
  if (request.method == "POST" &&
      PartsOf(request.headers.Get("Content-Type").value_or("")).front() != kJson) {
    return Refuse(415, {kBadRequest, "Content-Type must be application/json"});
  }
  return Run(request, strict);
}

std::optional<http::Response> Gateway::Prepare(const http::Request& request, bool strict,
                                               graph::Budget& budget,
                                               std::vector<Prepared>& operations) {
  fiber::Scheduler& scheduler = engine_.backend().env.scheduler;
  std::optional<fiber::MutexLock> lock;
  if (IsBatch(request)) {
    if (const absl::Status status = batches_.Lock(); !status.ok()) {
      return Refuse(503, graphql::ErrorOf(status));
    }
    lock.emplace(batches_);
  }
  // Parsing the largest bodies takes milliseconds, and many may arrive at once.
  if (const absl::Status status = scheduler.YieldInBackground(); !status.ok()) {
    return Refuse(503, graphql::ErrorOf(status));
  }
  const absl::StatusOr<json::value> body = BodyOf(request);
  if (!body.ok()) return Refuse(400, {kBadRequest, std::string(body.status().message())});
  const json::array* batch = body->if_array();
  const auto items = batch == nullptr ? absl::MakeSpan(&*body, 1) : absl::MakeSpan(*batch);
  if (items.empty() || items.size() > kBatchMax) {
    return Refuse(400, {items.empty() ? kBadRequest : graphql::kLimitExceeded,
                        absl::StrCat("A batch must have 1 to ", kBatchMax, " requests")});
  }
  uint64_t cost = 0;
  for (const json::value& item : items) {
    if (!operations.empty()) {
      if (const absl::Status status = scheduler.YieldInBackground(); !status.ok()) {
        return Refuse(503, graphql::ErrorOf(status));
      }
    }
    Prepared& each = operations.emplace_back(engine_.Prepare(item));
    if (each.plan.type == graphql::OperationType::kSubscription) {
      each.error = {kBadRequest, "Subscriptions need a WebSocket with graphql-transport-ws"};
    } else if (each.plan.type == graphql::OperationType::kMutation && request.method != "POST") {
      http::Response response = Refuse(405, {kBadRequest, "Mutations need POST"});
      response.headers.Set("Allow", "POST");
      return response;
    }
    if (each.error && batch == nullptr) {
      return Refuse(each.malformed || strict ? 400 : 200, *each.error);
    }
    if (const absl::Status room = budget.memory.Add(each.plan.bytes); !room.ok()) {
      return Refuse(429, graphql::ErrorOf(room));
    }
    cost += each.plan.cost;
  }
  if (const auto error = CheckCost(cost)) return Refuse(400, *error);
  return std::nullopt;
}

http::Response Gateway::Run(const http::Request& request, bool strict) {
  graph::Budget budget(engine_.backend());
  std::vector<Prepared> operations;
  if (auto refusal = Prepare(request, strict, budget, operations)) return *std::move(refusal);
  // The wait for other requests is not execution time.
  budget.deadline = engine_.backend().env.After(graph::Budget::kTimeout);
  const bool batch = IsBatch(request);
  const http::Request caller = CallerOf(request);
  std::string out;
  for (const Prepared& each : operations) {
    // A loader for each, so that a query sees the mutations before it.
    graph::Loader loader(engine_.backend(), caller, budget);
    if (batch) out += out.empty() ? '[' : ',';
    out += (each.error ? engine_.Reject(*each.error) : engine_.Execute(each.plan, loader)).ToJson();
  }
  if (batch) out += ']';
  return http::Response::Json(200, std::move(out));
}

}  // namespace konsul::net_graphql
