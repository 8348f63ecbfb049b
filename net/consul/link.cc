#include "net/consul/link.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/env/connected_network.h"
#include "net/http/client.h"

namespace konsul::consul {
namespace {

using Result = absl::StatusOr<http::Response>;

constexpr Duration kDialTimeout = 2s;
// Consul holds a request for up to 7 s while it elects a leader.
constexpr Duration kResponseTimeout = 8s;
constexpr Duration kAvoidFor = 10s, kProbeWait = 250ms;

// One stream. After an error it is not used again, since the client could not dial.
class Connection {
 public:
  Connection(const env::Env& env, const env::Endpoint& server, std::unique_ptr<env::Stream> stream)
      : stream_(*stream),
        network_(std::move(stream)),
        client_({env.clock, network_, env.disk, env.random, env.secrets, env.scheduler, env.logger},
                server) {}

  http::Client& client() { return client_; }
  // A write on a connection that the server has closed would have an unknown outcome.
  bool IsOpen() {
    std::array<char, 1> byte = {};
    return client_.connected() &&
           absl::IsDeadlineExceeded(stream_.Read(absl::MakeSpan(byte), Instant::Past()).status());
  }

 private:
  env::Stream& stream_;
  env::ConnectedNetwork network_;
  http::Client client_;
};

struct Server {
  env::Endpoint address;
  std::vector<std::unique_ptr<Connection>> idle = {};
  size_t busy = 0, watches = 0;  // the latter are busy too
  // After a failure, until it responds again.
  Instant avoided_until = Instant::Past();
  absl::Status failure = {};
  bool is_probed = false;
};

class Pool final : public migration::Link {
 public:
  Pool(const env::Env& env, Means means, migration::Upstream upstream, http::ReplyMemory& memory)
      : env_(env),
        means_(std::move(means)),
        upstream_(std::move(upstream)),
        memory_(memory),
        freed_(env.scheduler) {
    for (const std::string& text : upstream_.servers)
      servers_.push_back({env::Endpoint::Parse(text).value_or(env::Endpoint())});
  }

  Result Send(const http::Request& request, Repeat repeat) override {
    const bool repeats = repeat == Repeat::kAfterAnyFailure;
    const Instant last_attempt = env_.After(kResponseTimeout + kDialTimeout);
    Result result = absl::UnavailableError("it has no servers");
    for (size_t tried = 0; tried < servers_.size() && env_.clock.Now() < last_attempt; ++tried) {
      const size_t chosen = Preferred();
      Result next = ExchangeOrFail(servers_[chosen], request);
      if (next.ok() ? next->status < 500 : !IsFaultOfServer(next.status())) return next;
      // The server may be cut off from its leader.
      current_ = (chosen + 1) % servers_.size();
      if (!repeats && !absl::IsUnavailable(next.status())) return next;
      if (next.ok()) {
        result = std::move(next);
      } else if (!result.ok()) {
        result = absl::UnavailableError(next.status().message());
      }
    }
    return result;
  }

  bool CanWatch() const override { return HasRoom(servers_[LeastWatched()]); }

  Result Watch(const http::Request& request, Duration wait) override {
    Server& server = servers_[LeastWatched()];
    if (!HasRoom(server)) return absl::UnavailableError("no connection is free");
    ++server.watches;
    Result result = Exchange(server, request, wait + kResponseTimeout);
    --server.watches;
    return result;
  }

 private:
  static bool IsFaultOfServer(const absl::Status& status) {
    return absl::IsUnavailable(status) || absl::IsAborted(status);
  }
  bool IsAvoided(const Server& server) const { return env_.clock.Now() < server.avoided_until; }
  // A quarter of the connections is kept for the other requests.
  bool HasRoom(const Server& server) const {
    return !IsAvoided(server) && server.watches < upstream_.connections_max * 3 / 4;
  }

  size_t Preferred() const {
    for (size_t i = 0; i < servers_.size(); ++i) {
      const size_t each = (current_ + i) % servers_.size();
      if (!IsAvoided(servers_[each])) return each;
    }
    return current_;
  }

  size_t LeastWatched() const {
    const auto load = [&](const Server& each) { return std::pair(IsAvoided(each), each.watches); };
    return static_cast<size_t>(std::ranges::min_element(servers_, {}, load) - servers_.begin());
  }

  absl::StatusOr<std::unique_ptr<env::Stream>> DialWithCertificate(const env::Endpoint& address,
                                                                   Instant deadline) {
    if (means_.node_tls == nullptr || !means_.node_tls->rpc().has_certificate)
      return absl::UnavailableError("this server has no certificate; set cert_file and key_file");
    const std::string& name =
        upstream_.server_name.empty() ? means_.server_name : upstream_.server_name;
    KONSUL_ASSIGN_OR_RETURN(auto plain, env_.network.Dial(address, deadline));
    auto stream = means_.node_tls->Connect(std::move(plain), /*with_certificate=*/true, name);
    KONSUL_RETURN_IF_ERROR(stream->Handshake(deadline));
    if (!stream->peer_names() || !absl::c_linear_search(*stream->peer_names(), name))
      return absl::UnavailableError(absl::StrCat("its certificate is not for ", name));
    return stream;
  }

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& address) {
    const Instant deadline = env_.After(kDialTimeout);
    if (!upstream_.https) return env_.network.Dial(address, deadline);
    if (upstream_.with_certificate) return DialWithCertificate(address, deadline);
    if (means_.tls == nullptr) return absl::UnavailableError("this server has no TLS client");
    const env::Tls::Peer peer = {
        .name = upstream_.server_name.empty() ? address.host : upstream_.server_name,
        .protocol = "http/1.1"};
    const auto network = upstream_.ca.empty()
                             ? means_.tls->Over(env_.network, peer)
                             : means_.tls->OverWith(env_.network, peer, upstream_.ca);
    return network->Dial(address, deadline);
  }

  absl::StatusOr<std::unique_ptr<Connection>> Connect(Server& server) {
    while (!server.idle.empty()) {
      std::unique_ptr<Connection> connection = std::move(server.idle.back());
      server.idle.pop_back();
      if (connection->IsOpen()) return connection;
    }
    KONSUL_ASSIGN_OR_RETURN(auto stream, Dial(server.address));
    return std::make_unique<Connection>(env_, server.address, std::move(stream));
  }

  Result Transfer(http::Client& client, const http::Request& request, Duration timeout) {
    KONSUL_ASSIGN_OR_RETURN(http::Response response, client.Begin(request, env_.After(timeout)));
    http::ReplyMemory::Part held(memory_);
    for (bool more = true; more;) {
      const size_t before = response.body.size();
      KONSUL_ASSIGN_OR_RETURN(more, client.ReadBody(response.body, env_.After(kResponseTimeout)));
      held.Add(response.body.size() - before);
      if (request.method == "GET") KONSUL_RETURN_IF_ERROR(memory_.Check(response.body.size()));
      if (more && before > 0) KONSUL_RETURN_IF_ERROR(env_.scheduler.Yield());
    }
    return response;
  }

  Result Exchange(Server& server, const http::Request& request, Duration timeout) {
    const Instant give_up = env_.After(kResponseTimeout);
    while (server.busy >= upstream_.connections_max) {
      if (!freed_.Wait(give_up).ok())
        return absl::UnavailableError(server.address.ToString() + ": all connections are busy");
    }
    ++server.busy;
    absl::StatusOr<std::unique_ptr<Connection>> connection = Connect(server);
    Result result =
        connection.ok() ? Transfer((*connection)->client(), request, timeout) : connection.status();
    --server.busy;
    freed_.WakeAll();
    if (result.ok()) {
      server.avoided_until = Instant::Past();
      server.failure = absl::OkStatus();
      server.idle.push_back(*std::move(connection));
      KONSUL_CHECK(server.busy + server.idle.size() <= upstream_.connections_max);
      return result;
    }
    const absl::Status& error = result.status();
    const bool is_too_large = absl::IsResourceExhausted(error) && request.method == "GET";
    if (absl::IsCancelled(error) || (connection.ok() && is_too_large)) return error;
    server.avoided_until = env_.After(kAvoidFor);
    server.idle.clear();
    if (connection.ok()) {
      server.failure = absl::UnavailableError(server.address.ToString() + " does not respond");
      return absl::AbortedError(error.message());
    }
    server.failure =
        absl::UnavailableError(absl::StrCat(server.address.ToString(), ": ", error.message()));
    return server.failure;
  }

  // One request at a time tries a server that has failed, so that an outage does not tie up the
  // fibers that discovery needs.
  Result ExchangeOrFail(Server& server, const http::Request& request) {
    const Instant give_up = env_.After(kProbeWait);
    while (server.is_probed && !server.failure.ok()) {
      if (!freed_.Wait(give_up).ok()) return absl::UnavailableError(server.failure.message());
    }
    if (server.failure.ok()) return Exchange(server, request, kResponseTimeout);
    server.is_probed = true;
    Result result = Exchange(server, request, kResponseTimeout);
    server.is_probed = false;
    return result;
  }

  const env::Env env_;
  const Means means_;
  const migration::Upstream upstream_;
  http::ReplyMemory& memory_;
  std::vector<Server> servers_;
  size_t current_ = 0;
  fiber::WaitList freed_;
};

}  // namespace

migration::LinkFactory LinksWith(const env::Env& env, Means means) {
  return {[env, means = std::move(means)](const migration::Upstream& upstream,
                                          http::ReplyMemory& memory) {
    return std::make_unique<Pool>(env, means, upstream, memory);
  }};
}

}  // namespace konsul::consul
