#include "net/grpc/server.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/network.h"
#include "core/env/node_tls.h"
#include "core/fiber/continuation.h"
#include "core/fiber/scheduler.h"
#include "core/http/reply_memory.h"
#include "core/mesh/xds/transport.h"
#include "core/mesh/xds/types.h"
#include "net/grpc/framing.h"
#include "net/http2/limits.h"
#include "net/http2/session.h"

namespace konsul::grpc {
namespace {

constexpr Duration kAcceptPause = 100ms;  // when the process has no descriptor left
constexpr size_t kReadersMax = 16;
constexpr int32_t kWindowBytes = 64 << 10;
constexpr http2::Limits kLimits = {
    .requests_max = Server::kStreamsMax,
    .head_bytes_max = 16 << 10,
    .body_window = kWindowBytes,
    .session_bytes_max = 1 << 20,
    .idle_frames_burst = 4096,
    .stall = Duration::max(),  // a stream may be idle for as long as its client answers pings
    .write = Server::kWriteTimeout,
    .silence = Server::kSilenceMax};

}  // namespace

class Server::Call final : public http2::Exchange, public xds::Transport {
 public:
  Call(Server& server, http2::Session& session)
      : Exchange(server.env_.scheduler, server.unsent_),
        arrived(server.env_.scheduler),
        server_(server),
        session_(session),
        held_(server.incomplete_) {}

  absl::StatusOr<std::optional<std::string>> Receive() override {
    if (over) return absl::CancelledError("the client closed the stream");
    held_.Remove(buffer_.size());
    absl::StatusOr<std::optional<std::string>> message = TakeMessage(buffer_, kMessageBytesMax);
    if (message.ok() && !*message) {
      session_.Take(*this, buffer_);
      message = TakeMessage(buffer_, kMessageBytesMax);
    }
    held_.Add(buffer_.size());
    if (!message.ok() || *message) return message;
    if (received_all) {
      return buffer_.empty() ? absl::OutOfRangeError("the client sends no more requests")
                             : absl::InvalidArgumentError("the last message is truncated");
    }
    if (buffer_.size() > kWindowBytes && server_.incomplete_.full()) {
      return absl::ResourceExhaustedError("too many large requests are being received; try again");
    }
    return message;
  }

  void Send(absl::string_view message) override {
    if (over || sends_all) return;
    if (!std::exchange(answered_, true)) session_.Answer(*this, Head(), /*has_body=*/true);
    session_.Send(*this, Prefix(message.size()), /*last=*/false);
    session_.Send(*this, message, /*last=*/false);
  }

  bool congested() const override { return unsent() > http2::Session::kSendAhead; }

  void Finish(const absl::Status& status) override {
    if (over || sends_all) return;
    if (answered_) {
      AddStatus(status, trailers_to_send);
      return session_.Send(*this, "", /*last=*/true);
    }
    http2::Fields fields = Head();
    AddStatus(status, fields);
    session_.Answer(*this, fields, /*has_body=*/false);
  }

  void WakeOnChange(fiber::Continuation& continuation) override {
    continuation.WaitIn(congested() ? changed : arrived);
  }

  fiber::WaitList arrived;  // as `changed`, but not woken by sending

 private:
  static http2::Fields Head() {
    http2::Fields fields;
    fields.Add(":status", "200");
    fields.Add("content-type", "application/grpc");
    return fields;
  }

  Server& server_;
  http2::Session& session_;  // valid until `over`
  std::string buffer_;
  http::ReplyMemory::Part held_;
  bool answered_ = false;
};

class Server::Connection final : public http2::Session::Events {
 public:
  Connection(Server& server, uint64_t id, std::unique_ptr<env::Stream> stream)
      : server_(server),
        id_(id),
        stream_(std::move(stream)),
        session_(server.env_, *stream_, http2::Session::Side::kServer, kLimits, *this),
        admission_(server.env_.scheduler) {
    if (server_.slots_.HasRoom(1)) {
      slot_ = *server_.slots_.Take(1, [] { return http::Holder(); });
    } else {
      server_.AddCandidate(stream_->peer().host, id_);
    }
  }

  env::Stream& stream() { return *stream_; }
  http2::Session& session() { return session_; }

  // Closes a connection that has had no ADS stream since the previous call.
  void KeepAlive() {
    bool serves = false;
    session_.ForEach([&](const http2::Exchange& each) {
      serves = serves || (each.has_head && !each.sends_all);
    });
    if (!std::exchange(used_, serves) && !serves) return session_.Close();
    session_.Ping();
  }

 private:
  std::shared_ptr<http2::Exchange> OnBegin() override {
    return std::make_shared<Call>(server_, session_);
  }

  void OnHead(const std::shared_ptr<http2::Exchange>& exchange) override {
    const std::shared_ptr<Call> call = std::static_pointer_cast<Call>(exchange);
    const http2::Fields head = std::exchange(call->head, {});
    if (call->head_too_large) {
      return call->Finish(absl::ResourceExhaustedError("the metadata is too large"));
    }
    if (head.Get(":method") != "POST" ||
        !absl::StartsWith(head.Get("content-type").value_or(""), "application/grpc")) {
      http2::Fields fields;
      fields.Add(":status", "415");
      return session_.Answer(*call, fields, /*has_body=*/false);
    }
    for (const xds::Protocol protocol : {xds::Protocol::kDelta, xds::Protocol::kStateOfTheWorld}) {
      if (head.Get(":path") != xds::MethodOf(protocol)) continue;
      return Serve(call, protocol, std::string(head.Get("x-consul-token").value_or("")));
    }
    call->Finish(absl::UnimplementedError(
        absl::StrCat("unknown method ", head.Get(":path").value_or(""),
                     ": this port serves only Envoy's aggregated discovery service, version 3")));
  }

  void Serve(const std::shared_ptr<Call>& call, xds::Protocol protocol, const std::string& token) {
    if (slot_.taken()) {
      used_ = true;
      return server_.handler_(call, protocol, token, stream_->peer().ToString());
    }
    if (!admission_.empty()) {
      return call->Finish(
          absl::UnavailableError("this connection's first token is being verified; try again"));
    }
    admission_.Spawn("grpc-admission", [this, call, protocol, token] {
      http::Request request{.peer = stream_->peer()};
      request.headers.Set("X-Consul-Token", token);
      auto slot = Contain(server_.env_.logger, "gRPC admission", [&] {
        return server_.slots_.Take(1, [&] { return server_.identify_(request); });
      });
      if (call->over) return;
      if (!slot.ok()) {
        server_.CountRefusal(slot.status().message());
        return call->Finish(slot.status());
      }
      slot_ = *std::move(slot);
      server_.RemoveCandidate(request.peer.host, id_);
      Serve(call, protocol, token);
    });
  }

  void OnBody(const std::shared_ptr<http2::Exchange>& exchange) override {
    static_cast<Call&>(*exchange).arrived.WakeAll();
  }
  void OnOver(const std::shared_ptr<http2::Exchange>& exchange) override { OnBody(exchange); }

  Server& server_;
  const uint64_t id_;
  const std::unique_ptr<env::Stream> stream_;
  http2::Session session_;
  bool used_ = true;
  http::Shares::Slot slot_;
  fiber::Group admission_;  // last: its fiber uses everything above
};

Server::Server(const env::Env& env, size_t connections_max, http::Identify identify,
               Handler handler)
    : env_(env),
      slots_("gRPC connections", std::min(connections_max, kConnectionsMax)),
      identify_(std::move(identify)),
      handler_(std::move(handler)),
      incomplete_(kIncompleteBytesMax),
      readers_(env.scheduler),
      fibers_(env.scheduler) {
  readers_.LimitResumed(kReadersMax);
}

void Server::Serve(std::unique_ptr<env::Listener> listener, env::NodeTls* tls) {
  fibers_.Spawn("grpc-server", [this, listener = std::move(listener), tls] {
    Accept(*listener, tls);
    listener->Close();
  });
}

void Server::Close() {
  readers_.Cancel();
  fibers_.Cancel();
  while (!readers_.empty() || !fibers_.empty()) {
    readers_.Join();
    fibers_.Join();
  }
}

void Server::Accept(env::Listener& listener, env::NodeTls* tls) {
  while (true) {
    absl::StatusOr<std::unique_ptr<env::Stream>> stream = listener.Accept(Instant::Never());
    if (absl::IsResourceExhausted(stream.status()) && env_.Sleep(kAcceptPause).ok()) continue;
    if (!stream.ok()) return;
    Open(*std::move(stream), tls);
    if (!env_.scheduler.Yield().ok()) return;
  }
}

void Server::Open(std::unique_ptr<env::Stream> stream, env::NodeTls* tls) {
  const uint64_t id = accepted_++;
  if (!std::exchange(pinging_, true)) fibers_.Spawn("grpc-pings", [this] { KeepAlive(); });
  if (tls == nullptr) {
    connections_[id] = std::make_shared<Connection>(*this, id, std::move(stream));
    return Park(id);
  }
  auto secure = tls->Accept(env::NodeTls::Port::kGrpc, std::move(stream));
  fibers_.Spawn("grpc-connection", [this, id, &secure = *secure] {
    const absl::Status status = secure.Handshake(env_.After(kHandshakeTimeout));
    status.ok() ? Park(id) : Drop(id, status);
  });
  connections_[id] = std::make_shared<Connection>(*this, id, std::move(secure));
}

void Server::AddCandidate(const std::string& host, uint64_t id) {
  if (candidate_count_ >= std::max<size_t>(slots_.share(), 1)) {
    const auto busiest = std::ranges::max_element(candidates_, {}, [](const auto& each) {
      return std::pair(each.second.size(), UINT64_MAX - *each.second.begin());
    });
    const uint64_t oldest = *busiest->second.begin();
    CountRefusal(absl::StrCat("too many connections from ", busiest->first, " have no stream"));
    RemoveCandidate(busiest->first, oldest);
    connections_.at(oldest)->session().Close();
  }
  candidates_[host].insert(id);
  ++candidate_count_;
}

void Server::RemoveCandidate(const std::string& host, uint64_t id) {
  const auto found = candidates_.find(host);
  if (found == candidates_.end()) return;
  candidate_count_ -= found->second.erase(id);
  if (found->second.empty()) candidates_.erase(found);
  KONSUL_CHECK(candidates_.empty() == (candidate_count_ == 0));
}

void Server::CountRefusal(absl::string_view reason) {
  if (refused_++ > 0) return;
  env_.logger.Warn("xds", "refusing gRPC connections: the limit is reached", {{"reason", reason}});
}

void Server::Park(uint64_t id) {
  Connection& connection = *connections_.at(id);
  auto readable = std::make_unique<fiber::Continuation>(env_.scheduler);
  connection.stream().WakeWhenReadable(*readable);
  readers_.Park(std::move(readable), "grpc-connection", connection.session().due(),
                [this, id] { Read(id, /*wait=*/false); });
}

void Server::Read(uint64_t id, bool wait) {
  http2::Session& session = connections_.at(id)->session();
  const bool was_due = session.due() <= env_.clock.Now();
  if (env_.scheduler.cancelled()) session.Close();
  const absl::StatusOr<bool> read = session.Step(wait);
  if (!read.ok()) return Drop(id, read.status());
  if (*read || was_due || wait) return Park(id);
  // A part of a TLS record counts as readable, so parking again would be a busy loop.
  fibers_.Spawn("grpc-connection", [this, id] { Read(id, /*wait=*/true); });
}

void Server::Drop(uint64_t id, const absl::Status& reason) {
  const std::shared_ptr<Connection> connection = connections_.at(id);
  env_.logger.Debug(
      "xds", "gRPC connection closed",
      {{"from", connection->stream().peer().ToString()}, {"reason", reason.message()}});
  RemoveCandidate(connection->stream().peer().host, id);
  connections_.erase(id);
}

void Server::KeepAlive() {
  constexpr int kPingsPerSlice = 32;
  while (!connections_.empty() && env_.Sleep(kPingInterval).ok()) {
    int pinged = 0;
    for (auto it = connections_.begin(); it != connections_.end();) {
      const uint64_t id = it->first;
      it->second->KeepAlive();
      if (++pinged % kPingsPerSlice == 0 && !env_.scheduler.YieldInBackground().ok()) break;
      it = connections_.upper_bound(id);
    }
  }
  pinging_ = false;
}

}  // namespace konsul::grpc
