#include "sim/script/mock.h"

#include <boost/json/serialize.hpp>
#include <ranges>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "core/dns/records.h"
#include "net/http/server.h"
#include "net/http2/server.h"
#include "sim/script/dig.h"
#include "sim/script/functions.h"

namespace konsul::script {
namespace {

constexpr int kHold = -1;
constexpr size_t kReceivedMax = 10'000;

class PlainNetwork final : public env::Network {
 public:
  PlainNetwork(env::Network& inner, env::Names& names) : inner_(inner), names_(names) {}
  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to, Instant end) override {
    KONSUL_ASSIGN_OR_RETURN(const auto addresses, names_.Find(to.host, end));
    return inner_.Dial({addresses[0], to.port}, end);
  }
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    return inner_.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    return inner_.Bind(at);
  }

 private:
  env::Network& inner_;
  env::Names& names_;
};

std::string MatchedText(const http::Request& request) {
  return absl::StrCat(request.method, " ", request.target, " ", request.body);
}

absl::StatusOr<std::unique_ptr<RE2>> Compile(absl::string_view text) {
  auto pattern = std::make_unique<RE2>(absl::StrCat("(?s)", text), RE2::Quiet);
  if (pattern->ok()) return pattern;
  return absl::InvalidArgumentError("the pattern is invalid: " + pattern->error());
}

}  // namespace

void Mock::Serve(const env::Env& env) {
  const http::Handler handler = [&](const http::Request& request) {
    Record(request);
    while (Match(request).status == kHold) {
      if (!env.Sleep(50ms).ok()) return http::Response::Text(503, "");
    }
    const Result result = Match(request);
    http::Response response = http::Response::Json(result.status, result.body);
    for (size_t i = 0; i < result.headers.size(); ++i)
      response.headers.Set(result.headers[i].name, result.headers[i].value);
    return response;
  };
  http2::Server http2(env, {}, handler);
  http::ServerOptions options;
  options.http2 = [&](env::Stream& stream) { http2.Serve(stream).IgnoreError(); };
  http::Server server(env, options, handler);
  fiber::Group group(env.scheduler);
  for (const int port : {80, 443}) {
    group.Spawn("mock", [&, port] {
      if (auto listener = env.network.Listen({ip_, static_cast<uint16_t>(port)}); listener.ok())
        server.Serve(std::move(*listener)).IgnoreError();
    });
  }
  ServeDns(env, group);
}

void Mock::ServeDns(const env::Env& env, fiber::Group& group) {
  group.Spawn("mock", [this, &env] {
    for (const auto listener = env.network.Listen({ip_, 53}); listener.ok();) {
      const auto stream = (*listener)->Accept(Instant::Never());
      if (!stream.ok()) return;
      const std::string response =
          Resolve("TCP", ReadFramed(**stream, env.After(1s)).value_or(std::string()));
      if (!response.empty()) (*stream)->Write(Framed(response), env.After(1s)).IgnoreError();
    }
  });
  for (const auto socket = env.network.Bind({ip_, 53}); socket.ok();) {
    const auto query = (*socket)->Receive(Instant::Never());
    if (!query.ok()) return;
    const std::string response = Resolve("UDP", query->data);
    if (!response.empty()) (*socket)->Send(query->from, response).IgnoreError();
  }
}

// The route has the header without the ID, and then the records.
std::string Mock::Resolve(const char* method, const std::string& query) {
  dns::Reader reader(query);
  (void)reader.Bytes(12);
  const std::string name = absl::AsciiStrToLower(reader.ReadName().ToText());
  const Result result = Call(method, absl::StrCat(name, "/", reader.U32() >> 16), query);
  if (result.status != 200 || result.body.size() < 10 || !reader.ok())
    return result.status == 200 ? result.body : "";
  return absl::StrCat(query.substr(0, 2), result.body.substr(0, 10),
                      query.substr(12, reader.at() - 12), result.body.substr(10));
}

absl::Status Mock::Add(absl::string_view operands, http::Headers headers) {
  const std::string method = TakeWord(operands), target = TakeWord(operands);
  KONSUL_ASSIGN_OR_RETURN(auto pattern, Compile(absl::StrCat("^(", method, ") (", target, ")")));
  const std::string word = TakeWord(operands);
  KONSUL_ASSIGN_OR_RETURN(const int64_t status, word == "hold" ? kHold : ReadNumber(word, 0, 599));
  std::erase_if(routes_,
                [&](const auto& old) { return old.first->pattern() == pattern->pattern(); });
  routes_.emplace_back(std::move(pattern),
                       Result{static_cast<int>(status), std::string(operands), std::move(headers)});
  return absl::OkStatus();
}

absl::StatusOr<Result> Mock::Take(absl::string_view text) {
  if (overflowed_) return absl::InvalidArgumentError("over 10,000 requests; take them earlier");
  KONSUL_ASSIGN_OR_RETURN(const auto pattern, Compile(text));
  boost::json::array taken;
  std::erase_if(received_, [&](const auto& each) {
    if (!RE2::PartialMatch(each.first, *pattern)) return false;
    taken.push_back(each.second);
    return true;
  });
  return Result{200, boost::json::serialize(taken)};
}

void Mock::Record(const http::Request& request) {
  overflowed_ |= received_.size() == kReceivedMax;
  if (overflowed_) return;
  boost::json::object entry, headers;
  for (size_t i = 0; i < request.headers.size(); ++i)
    headers[absl::AsciiStrToLower(request.headers[i].name)] = std::string(request.headers[i].value);
  entry["Method"] = request.method;
  entry["Target"] = request.target;
  entry["Headers"] = std::move(headers);
  entry["Body"] = request.body.find('\0') == std::string::npos
                      ? JsonOrText(request.body)
                      : Json(absl::BytesToHexString(request.body));
  received_.emplace_back(MatchedText(request), std::move(entry));
}

Result Mock::Match(const http::Request& request) const {
  for (const auto& [pattern, result] : std::views::reverse(routes_)) {
    if (RE2::PartialMatch(MatchedText(request), *pattern)) return result;
  }
  return {404, "no mock matches"};
}

Result Mock::Call(const char* method, std::string target, std::string body, http::Headers headers) {
  http::Request request;
  request.method = method;
  request.target = std::move(target);
  request.body = std::move(body);
  request.headers = std::move(headers);
  Record(request);
  return Match(request);
}

absl::StatusOr<std::string> Mock::Run(Purpose, const std::string&, std::string request, Duration) {
  const Result result = Call("RUN", "konsul-identity", std::move(request));
  if (result.status == kHold) return absl::DeadlineExceededError("konsul-identity timed out");
  if (result.status != 0) return absl::FailedPreconditionError(result.body);
  return result.body;
}

absl::StatusOr<env::ProgramEnd> Mock::Run(const std::vector<std::string>& words, size_t output_max,
                                          Instant, const env::ProgramOptions& options) {
  http::Headers variables;
  for (const std::string& each : options.variables) {
    const std::pair<std::string, std::string> pair = absl::StrSplit(each, absl::MaxSplits('=', 1));
    variables.Add(pair.first, pair.second);
  }
  const Result result = Call("RUN", absl::StrJoin(words, " "), options.input, variables);
  if (result.status == kHold) return absl::DeadlineExceededError("the program timed out");
  return env::ProgramEnd{result.status, result.body.substr(0, output_max)};
}

absl::StatusOr<std::vector<std::string>> Mock::Find(const std::string& host, Instant) {
  if (host.ends_with(".invalid")) return absl::NotFoundError("no such host: " + host);
  return std::vector{dns::AddressData(host) ? host : ip_};
}

std::unique_ptr<env::Network> Mock::Over(env::Network& network, Peer) {
  return std::make_unique<PlainNetwork>(network, *this);
}

}  // namespace konsul::script
