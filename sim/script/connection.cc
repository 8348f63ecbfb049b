#include "sim/script/connection.h"

#include <boost/json/serialize.hpp>
#include <map>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/dns/message.h"
#include "core/http/uri.h"
#include "core/record/json_view.h"
#include "net/grpc/ads_client.h"
#include "net/http/client.h"
#include "net/http2/client.h"
#include "net/websocket/client.h"
#include "sim/script/functions.h"

namespace konsul::script {
namespace {

constexpr Duration kIoTimeout = 10s;

Result Ended(Result result, const absl::Status& status) {
  if (!absl::IsDeadlineExceeded(status)) result.headers.Set("Closed", status.ToString());
  return result;
}

// Runs in the background, so that the script can wake a blocking query or feed a stream.
class Exchange final : public Connection {
 public:
  Exchange(const env::Env& env, env::Endpoint server, http::Request request, bool http2)
      : env_(env), server_(std::move(server)), request_(std::move(request)) {
    group_.Spawn("request", [this, http2] {
      const absl::Status status = http2 ? RunHttp2() : RunHttp1();
      if (!status.ok()) result_ = {0, result_.body + status.ToString()};
      result_.headers.Set("Closed", status.ToString());
      ended_.WakeAll();
    });
  }

  absl::Status Send(absl::string_view) override {
    return absl::InvalidArgumentError("the request is complete; open a tcp connection instead");
  }

  Result Receive(Instant deadline) override {
    while (!result_.headers.Has("Closed") && ended_.Wait(deadline).ok()) continue;
    if (result_.status == 0 && result_.body.empty()) return {0, "pending"};
    return {result_.status, std::exchange(result_.body, ""), result_.headers};
  }

 private:
  absl::Status RunHttp1() {
    http::Client client(env_, server_);
    KONSUL_ASSIGN_OR_RETURN(const http::Response head, client.Begin(request_, Instant::Never()));
    result_ = {head.status, head.body, head.headers};
    for (bool more = true; more;) {
      std::string chunk;  // Receive empties the body while this read is suspended
      KONSUL_ASSIGN_OR_RETURN(more, client.ReadBody(chunk, Instant::Never()));
      result_.body += chunk;
    }
    return absl::OkStatus();
  }

  absl::Status RunHttp2() {
    KONSUL_ASSIGN_OR_RETURN(const auto stream, env_.network.Dial(server_, env_.After(kIoTimeout)));
    http2::Client client(env_, *stream, server_.ToString());
    fiber::Group running(env_.scheduler);
    running.Spawn("http2", [&] { client.Run().IgnoreError(); });
    KONSUL_ASSIGN_OR_RETURN(const auto call, client.Begin(request_));
    while (!call->complete()) {
      KONSUL_RETURN_IF_ERROR(call->status());
      KONSUL_RETURN_IF_ERROR(call->changed().Wait(Instant::Never()));
      if (call->has_head() && result_.status == 0)
        result_ = {call->head().status, "", call->head().headers};
      call->Take(result_.body);
    }
    for (size_t i = 0; i < call->trailers().size(); ++i)
      result_.headers.Add(call->trailers()[i].name, call->trailers()[i].value);
    return absl::OkStatus();
  }

  const env::Env& env_;
  const env::Endpoint server_;
  const http::Request request_;
  Result result_{0};
  fiber::WaitList ended_{env_.scheduler};
  fiber::Group group_{env_.scheduler};
};

class Tcp final : public Connection {
 public:
  Tcp(const env::Env& env, std::unique_ptr<env::Stream> stream)
      : env_(env), stream_(std::move(stream)) {}

  absl::Status Send(absl::string_view data) override {
    if (!data.empty()) return stream_->Write(data, env_.After(kIoTimeout));
    stream_->CloseWrite();
    return absl::OkStatus();
  }

  Result Receive(Instant deadline) override {
    Result result;
    for (std::string piece(64 << 10, '\0');;) {
      const absl::StatusOr<size_t> size = stream_->Read(absl::MakeSpan(piece), deadline);
      if (size.value_or(0) == 0) return Ended(result, size.status());
      result.body.append(piece, 0, *size);
    }
  }

 private:
  const env::Env& env_;
  const std::unique_ptr<env::Stream> stream_;
};

class WebSocket final : public Connection {
 public:
  explicit WebSocket(const env::Env& env) : env_(env) {}

  absl::StatusOr<Result> Connect(const env::Endpoint& server, absl::string_view target,
                                 const http::Headers& headers) {
    absl::string_view rest = absl::StripPrefix(websocket::kHandshake, "GET /v1/ws");
    std::string request = absl::StrCat("GET ", target, absl::StripSuffix(rest, "\r\n"));
    for (size_t i = 0; i < headers.size(); ++i)
      absl::StrAppend(&request, headers[i].name, ": ", headers[i].value, "\r\n");
    KONSUL_ASSIGN_OR_RETURN(
        const std::string head,
        client_.Connect(env_, server, env_.After(kIoTimeout), request + "\r\n"));
    return Result{absl::StartsWith(head, "HTTP/1.1 101") ? 200 : 0, head};
  }

  absl::Status Send(absl::string_view data) override {
    return absl::ConsumePrefix(&data, "raw ") ? client_.Write(data, env_.After(kIoTimeout))
                                              : client_.Send(data, env_.After(kIoTimeout));
  }

  Result Receive(Instant deadline) override {
    using websocket::Opcode;
    for (boost::json::array all;;) {
      const auto frame = client_.Receive(deadline);
      if (!frame.ok()) return Ended({200, boost::json::serialize(all)}, frame.status());
      const std::string& data = frame->payload;
      if (frame->opcode == Opcode::kPing) {
        client_.Write(websocket::ClientFrame(Opcode::kPong, data), deadline).IgnoreError();
      } else if (frame->opcode == Opcode::kClose) {
        all.emplace_back(
            absl::StrCat("close ", dns::Reader(data).U16(), " ", absl::ClippedSubstr(data, 2)));
      } else {
        all.push_back(JsonOrText(frame->opcode == Opcode::kPong ? "pong " + data : data));
      }
    }
  }

 private:
  const env::Env& env_;
  websocket::Client client_;
};

class Ads final : public Connection, private grpc::AdsClient {
 public:
  using AdsClient::AdsClient;

  absl::Status Send(absl::string_view data) override { return AdsClient::Send(JsonOrText(data)); }

  Result Receive(Instant deadline) override {
    for (boost::json::array all;;) {
      const auto message = AdsClient::Receive(deadline);
      if (!message.ok()) return Ended({200, boost::json::serialize(all)}, message.status());
      all.push_back(*message);
    }
  }
};

}  // namespace

absl::StatusOr<std::unique_ptr<Connection>> Open(const env::Env& env, const std::string& host,
                                                 absl::string_view operands,
                                                 const http::Headers& headers, Result& opened) {
  const std::string kind = TakeWord(operands);
  const bool ads = kind == "ads" || kind == "delta";
  env::Endpoint server = {host, ads ? kGrpcPort : kHttpPort};
  if (kind == "h2" || kind == "tcp") {
    KONSUL_ASSIGN_OR_RETURN(const int64_t port, ReadNumber(TakeWord(operands), 1, 0xffff));
    server.port = static_cast<uint16_t>(port);
  }
  if (kind == "ws") {
    auto socket = std::make_unique<WebSocket>(env);
    KONSUL_ASSIGN_OR_RETURN(opened, socket->Connect(server, operands, headers));
    return socket;
  }
  if (ads || kind == "tcp") {
    KONSUL_ASSIGN_OR_RETURN(auto stream, env.network.Dial(server, env.After(kIoTimeout)));
    if (!ads) return std::make_unique<Tcp>(env, std::move(stream));
    using Protocol = grpc::AdsClient::Protocol;
    return std::make_unique<Ads>(env, std::move(stream),
                                 kind == "ads" ? Protocol::kStateOfTheWorld : Protocol::kDelta,
                                 headers.Get("X-Consul-Token").value_or(""));
  }
  http::Request request;
  request.method = kind == "h2" ? TakeWord(operands) : kind;
  request.target = TakeWord(operands);
  if (!IsMethod(request.method) || !request.target.starts_with('/'))
    return absl::InvalidArgumentError("a request is METHOD /TARGET, and an optional body");
  request.body = std::string(operands);
  request.headers = headers;
  return std::make_unique<Exchange>(env, server, std::move(request), kind == "h2");
}

absl::StatusOr<Result> Discover(const env::Env& env, const std::string& host,
                                absl::string_view operands, const std::string& token) {
  const std::map<std::string, const char*> types = {
      {"clusters", "config.cluster.v3.Cluster"},
      {"endpoints", "config.endpoint.v3.ClusterLoadAssignment"},
      {"listeners", "config.listener.v3.Listener"},
      {"routes", "config.route.v3.RouteConfiguration"},
      {"secrets", "extensions.transport_sockets.tls.v3.Secret"}};
  boost::json::object request, by_name;
  request["node"].emplace_object()["id"] = TakeWord(operands);
  const auto type = types.find(TakeWord(operands));
  if (type == types.end())
    return absl::InvalidArgumentError(
        "the type is clusters, endpoints, listeners, routes or secrets");
  request["type_url"] = absl::StrCat("type.googleapis.com/envoy.", type->second);
  for (auto& names = request["resource_names"].emplace_array(); !operands.empty();)
    names.emplace_back(TakeWord(operands));
  const Instant deadline = env.After(kIoTimeout);
  KONSUL_ASSIGN_OR_RETURN(auto stream, env.network.Dial({host, kGrpcPort}, deadline));
  grpc::AdsClient ads(env, std::move(stream), grpc::AdsClient::Protocol::kStateOfTheWorld, token);
  KONSUL_RETURN_IF_ERROR(ads.Send(request));
  const absl::StatusOr<Json> response = ads.Receive(deadline);
  if (!response.ok()) return Result{0, response.status().ToString()};
  for (const record::JsonView each : record::JsonView(*response)["resources"].List())
    by_name[each["name"].Text(each["cluster_name"].TextView())] = each.Value();
  return Result{200, boost::json::serialize(by_name)};
}

}  // namespace konsul::script
