#include "cmd/konsulctl/api.h"

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "cmd/client/address.h"
#include "cmd/konsulctl/json.h"
#include "core/api/warning.h"
#include "core/base/status.h"
#include "core/migration/names.h"

namespace konsul::ctl {

namespace json = boost::json;

namespace {

constexpr int kRateRetries = 5;
constexpr Duration kKeyedRetryFor = 70s;  // servers keep the result of a write for two minutes
constexpr char kNoToken[] = "\nNo token was sent; set -token-file or KONSUL_HTTP_TOKEN_FILE.";

env::Env WithNetwork(const env::Env& env, env::Network* network) {
  if (network == nullptr) return env;
  return {env.clock, *network, env.disk, env.random, env.secrets, env.scheduler, env.logger};
}

void Observe(const http::Request& request, const http::Response& reply, Api::Observed& seen) {
  const absl::string_view body = absl::StripAsciiWhitespace(reply.body);
  seen.wrote |= request.method != "GET";
  seen.changed_agent |= request.method != "GET" && request.path.starts_with("/v1/agent/");
  seen.filtered |= reply.headers.Has("X-Consul-Results-Filtered-By-ACLs");
  seen.last_was_empty = reply.status == 404 || body == "[]" || body == "{}" || body == "null";
  const bool is_list = reply.headers.Has("X-Consul-Index") || seen.last_was_empty;
  if (request.method != "GET") NoteWarnings(reply, seen);
  seen.default_deny |= is_list && reply.headers.Get("X-Consul-Default-ACL-Policy") == "deny";
}

}  // namespace

void NoteWarnings(const http::Response& reply, Api::Observed& seen) {
  constexpr size_t kWarningsMax = 256;
  for (size_t i = 0; i < reply.headers.size() && seen.warnings.size() < kWarningsMax; ++i) {
    if (absl::EqualsIgnoreCase(reply.headers[i].name, api::kWarningHeader))
      seen.warnings.emplace(reply.headers[i].value);
  }
}

Api::Api(const env::Env& env, const env::Endpoint& server, Options options)
    : env_(env),
      options_(std::move(options)),
      client_(WithNetwork(env, options_.tls_network.get()), server,
              {.host = options_.host_header}) {}

absl::StatusOr<std::unique_ptr<Api>> Api::Open(const env::Env& env, absl::string_view address,
                                               Options options) {
  KONSUL_ASSIGN_OR_RETURN(const client::HttpAddress agent, client::ResolveAgentAddress(address));
  options.address = std::string(address);
  options.tls_network = nullptr;
  options.host_header.clear();
  if (!agent.host.empty() && (agent.https || options.tls.enabled)) {
    auto network = client::MakeTlsNetwork(env, options.tls, agent.host);
    if (!network.ok()) {
      return absl::FailedPreconditionError(absl::StrCat("Error! ", network.status().message()));
    }
    options.tls_network = *std::move(network);
    options.host_header = env::Endpoint{agent.host, agent.endpoint.port}.ToString();
  }
  return std::make_unique<Api>(env, agent.endpoint, std::move(options));
}

http::Request Api::RequestOf(Question question) const {
  http::Request request;
  request.method = std::move(question.method);
  request.path = std::move(question.path);
  request.query = std::move(question.query);
  request.body = std::move(question.body);
  if (!options_.datacenter.empty()) request.query.push_back({"dc", options_.datacenter});
  if (options_.stale && request.method == "GET" && !request.HasQuery("stale") &&
      !request.HasQuery("consistent")) {
    request.query.push_back({"stale", ""});
  }
  // A header, so that a command's own ?ns takes precedence.
  if (!options_.name_space.empty()) request.headers.Add("X-Consul-Namespace", options_.name_space);
  request.headers.Add("User-Agent", "konsulctl");
  if (!options_.automation.empty()) request.headers.Add("Konsul-Automation", options_.automation);
  if (options_.own_copy) request.headers.Add(migration::kLocalHeader, "true");
  if (!options_.token.empty()) request.headers.Add("X-Consul-Token", options_.token);
  if (options_.idempotency_key) request.headers.Add("Idempotency-Key", *options_.idempotency_key);
  if (const std::string& auth = options_.basic_auth; !auth.empty()) {
    request.headers.Add(
        "Authorization",
        "Basic " + absl::Base64Escape(absl::StrContains(auth, ':') ? auth : auth + ":"));
  }
  return request;
}

absl::Status Api::Explain(const absl::Status& error, const http::Request& request) const {
  if (error.ok() || absl::IsCancelled(error)) return error;
  std::string text = absl::StrCat("Error! ", error.message());
  if (options_.tls_network != nullptr && absl::StrContains(text, "certificate")) {
    absl::StrAppend(&text,
                    absl::Substitute(
                        "\nCheck -$0ca-file, -$0tls-server-name, -$0client-cert and -$0client-key.",
                        options_.is_source ? "from-" : ""));
  } else if (!client_.maybe_sent() && options_.is_source) {
    absl::StrAppend(&text, ". Is the agent running? -from names its HTTP API.");
  } else if (!client_.maybe_sent()) {
    absl::StrAppend(
        &text, "\nIs the agent running? Use -http-addr or KONSUL_HTTP_ADDR for another address.");
  } else if (request.method != "GET") {
    absl::StrAppend(&text, "\nThe request was sent: whether it took effect is unknown.");
  }
  return absl::Status(error.code(), text);
}

absl::StatusOr<http::Response> Api::Send(Question question) {
  const Duration timeout = question.timeout;
  const http::Request request = RequestOf(std::move(question));
  const Instant last_retry =
      options_.idempotency_key ? env_.After(kKeyedRetryFor) : Instant::Never();
  absl::StatusOr<http::Response> reply = client_.Do(request, env_.After(timeout));
  // A request over a rate limit has had no effect, so it can be repeated.
  const auto repeats = [&] {
    if (!reply.ok() || reply->status >= 500) return options_.idempotency_key.has_value();
    return reply->status == 429 && absl::StrContains(reply->body, " RequestsPerSecond ");
  };
  for (int retries = 0; retries < kRateRetries && repeats(); ++retries) {
    KONSUL_RETURN_IF_ERROR(env_.Sleep(1s));
    if (env_.clock.Now() > last_retry) break;
    reply = client_.Do(request, env_.After(timeout));
  }
  // The server redirects a read of "a//b" to "a/b".
  if (reply.ok() && reply->status == 301 && request.method == "GET") {
    http::Request moved = request;
    moved.target = std::string(reply->headers.Get("Location").value_or(""));
    if (moved.target.starts_with("/v1/")) reply = client_.Do(moved, env_.After(timeout));
  }
  if (!reply.ok()) return Explain(reply.status(), request);
  Observe(request, *reply, *options_.observed);
  return reply;
}

absl::StatusOr<http::Response> Api::Begin(Question question, const http::Client::Upload* upload) {
  const Duration timeout = question.timeout;
  const http::Request request = RequestOf(std::move(question));
  absl::StatusOr<http::Response> reply = client_.Begin(request, env_.After(timeout), upload);
  if (!reply.ok()) return Explain(reply.status(), request);
  return reply;
}

absl::StatusOr<bool> Api::ReadBody(std::string& out, Duration timeout) {
  absl::StatusOr<bool> more = client_.ReadBody(out, env_.After(timeout));
  if (more.ok() || absl::IsCancelled(more.status())) return more;
  return absl::Status(more.status().code(), absl::StrCat("Error! ", more.status().message()));
}

absl::StatusOr<http::Response> Api::Call(absl::string_view method, absl::string_view path,
                                         std::vector<http::QueryParameter> query, std::string body,
                                         Duration timeout) {
  KONSUL_ASSIGN_OR_RETURN(http::Response reply, Send({.method = std::string(method),
                                                      .path = std::string(path),
                                                      .query = std::move(query),
                                                      .body = std::move(body),
                                                      .timeout = timeout}));
  if (reply.status != 200 && reply.status != 404) return UnexpectedReply(reply);
  return reply;
}

absl::StatusOr<http::Response> Api::Poll(client::Follower& follower, absl::string_view path,
                                         std::vector<http::QueryParameter> query) {
  KONSUL_RETURN_IF_ERROR(follower.Wait());
  follower.Prepare(query);
  // Servers add up to a sixteenth to the wait.
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          Call("GET", path, std::move(query), "", follower.wait() + kTimeout));
  follower.Take(reply);
  return reply;
}

absl::Status UnexpectedReply(const http::Response& reply) {
  const absl::string_view reason = absl::StripAsciiWhitespace(reply.body);
  // Scripts match this text, which is Consul's.
  return absl::Status(
      reply.status == 403 ? absl::StatusCode::kPermissionDenied : absl::StatusCode::kUnknown,
      absl::StrCat("Error! Unexpected response code: ", reply.status, " (", reason, ")",
                   absl::StrContains(reason, "anonymous token") ? kNoToken : ""));
}

absl::StatusOr<std::vector<KvPair>> ParsePairs(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(json::array array, ParseArray(text));
  std::vector<KvPair> pairs;
  pairs.reserve(array.size());
  for (const json::value& element : array) {
    if (!element.is_object()) return NotUnderstood();
    const json::object& object = element.get_object();
    KvPair pair;
    pair.key = Text(object, "Key");
    if (!absl::Base64Unescape(Text(object, "Value"), &pair.value)) return NotUnderstood();
    pair.flags = Number(object, "Flags");
    pair.create_index = Number(object, "CreateIndex");
    pair.modify_index = Number(object, "ModifyIndex");
    pair.lock_index = Number(object, "LockIndex");
    pair.session = Text(object, "Session");
    pairs.push_back(std::move(pair));
  }
  return pairs;
}

absl::StatusOr<std::vector<std::string>> ParseStrings(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(json::array array, ParseArray(text));
  std::vector<std::string> strings;
  for (const json::value& element : array) {
    if (!element.is_string()) return NotUnderstood();
    strings.emplace_back(element.get_string().data(), element.get_string().size());
  }
  return strings;
}

std::string JsonString(absl::string_view text) {
  return json::serialize(json::string_view(text.data(), text.size()));
}

}  // namespace konsul::ctl
