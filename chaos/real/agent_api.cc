#include "chaos/real/agent_api.h"

#include <boost/json/parse.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/record/json_view.h"

namespace konsul::chaos::real {
namespace {

namespace json = boost::json;

constexpr size_t kResponseMax = 4 << 20;
constexpr size_t kShownMax = 300;

}  // namespace

AgentApi::AgentApi(const env::Env& env, const env::Endpoint& agent, std::string token,
                   Duration timeout)
    : env_(env),
      client_(env, agent, {.limits = {.body_bytes_max = kResponseMax}}),
      token_(std::move(token)),
      timeout_(timeout) {}

absl::StatusOr<json::value> AgentApi::Call(const char* method, const std::string& target,
                                           const std::string& body) {
  http::Request request = http::Request::Make(method, target, body);
  if (!token_.empty()) request.headers.Set("X-Consul-Token", token_);
  const absl::StatusOr<http::Response> response = client_.Do(request, env_.After(timeout_));
  const auto fail = [&](absl::StatusCode code, absl::string_view why) {
    return absl::Status(code,
                        absl::StrCat(client_.server().ToString(), ": ", method, " ", target, ": ",
                                     absl::StripAsciiWhitespace(why.substr(0, kShownMax))));
  };
  if (!response.ok()) return fail(absl::StatusCode::kUnavailable, response.status().message());
  if (response->status != 200) {
    return fail(response->status == 404   ? absl::StatusCode::kNotFound
                : response->status == 403 ? absl::StatusCode::kPermissionDenied
                : response->status == 400 || response->status == 409
                    ? absl::StatusCode::kInvalidArgument
                    : absl::StatusCode::kUnavailable,
                absl::StrCat("status ", response->status, ": ", response->body));
  }
  boost::system::error_code error;
  json::value value = json::parse(response->body, error);
  if (error) return fail(absl::StatusCode::kUnavailable, "the response is not JSON");
  return value;
}

std::string TextAt(const json::value& document, const char* pointer) {
  return record::JsonView(document).At(pointer).Text();
}

}  // namespace konsul::chaos::real
