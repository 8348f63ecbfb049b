#include "net/websocket/gateway.h"

#include <openssl/sha.h>

#include <array>
#include <map>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "core/api/caller.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "net/api/browser.h"
#include "net/http/connection.h"
#include "net/http/upgrade.h"
#include "net/websocket/frame.h"
#include "net/websocket/protocol.h"
#include "net/websocket/socket.h"

namespace konsul::websocket {
namespace {

// Whether a comma-separated header lists `token`.
bool Lists(const http::Headers& headers, absl::string_view name, absl::string_view token) {
  for (size_t i = 0; i < headers.size(); ++i) {
    if (!absl::EqualsIgnoreCase(headers[i].name, name)) continue;
    for (const absl::string_view each : absl::StrSplit(headers[i].value, ',')) {
      if (absl::EqualsIgnoreCase(absl::StripAsciiWhitespace(each), token)) return true;
    }
  }
  return false;
}

absl::string_view NamespaceOf(const http::Request& handshake) {
  const absl::string_view name = handshake.Query("ns").value_or("");
  return name.empty() ? handshake.headers.Get("X-Consul-Namespace").value_or("") : name;
}

// RFC 6455, 4.2.2.
std::string AcceptValue(absl::string_view key) {
  const std::string text = absl::StrCat(key, "258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
  std::array<char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
       reinterpret_cast<unsigned char*>(digest.data()));
  return absl::Base64Escape({digest.data(), digest.size()});
}

}  // namespace

class Gateway::Session final : public http::Upgrade {
 public:
  Session(Gateway& gateway, const http::Request& handshake)
      : gateway_(gateway),
        backend_(gateway.backend_),
        token_(api::TokenOf(handshake)),
        datacenter_(handshake.Query("dc").value_or("")),
        name_space_(NamespaceOf(handshake)),
        peer_(handshake.peer),
        fibers_(backend_.env.scheduler) {
    ++gateway_.connections_;
  }
  ~Session() override { --gateway_.connections_; }
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  void Run(env::Stream& stream, std::string early) override {
    Socket socket(backend_.env, stream, early, kHeartbeat, backend_.limits, backend_.replies);
    socket_ = &socket;
    if (draining_) Drain();
    while (const std::optional<std::string> text = socket.Receive()) Execute(*text);
    fibers_.Cancel();
    fibers_.Join();
    socket.Finish();
    socket_ = nullptr;
  }

  void Drain() override {
    draining_ = true;
    if (socket_ != nullptr) socket_->Close(CloseCode::kGoingAway, "the agent is shutting down");
  }

 private:
  struct Active {
    fiber::Fiber* fiber = nullptr;  // null: not started yet
    bool ended = false;
  };

  void Execute(absl::string_view text);
  void Subscribe(Command command);
  // The subscription, if there is one, sends nothing afterwards.
  void Unsubscribe(const std::string& id);
  // An error always ends the subscription with its ID.
  void Refuse(const std::string& id, int status, absl::string_view error) {
    Unsubscribe(id);
    socket_->Send(ErrorMessage(id, status, error)).IgnoreError();  // Receive fails, too
  }

  Gateway& gateway_;
  const Backend& backend_;
  const std::string token_, datacenter_, name_space_;
  const env::Endpoint peer_;
  Socket* socket_ = nullptr;  // while Run is running
  bool draining_ = false;
  std::map<std::string, std::shared_ptr<Active>> active_;
  fiber::Group fibers_;
};

void Gateway::Session::Execute(absl::string_view text) {
  const Limits& limits = backend_.limits;
  Command command;
  if (const absl::Status status = ParseCommand(text, command); !status.ok()) {
    Refuse(command.id, 400, status.message());
  } else if (!command.subscribe) {
    Unsubscribe(command.id);
  } else if (active_.contains(command.id)) {
    Refuse(command.id, 409, "The ID was in use; its subscription has ended. Use a new ID");
  } else if (active_.size() >= limits.subscriptions_per_connection_max) {
    Refuse(command.id, 429,
           absl::StrCat("Too many subscriptions (", limits.subscriptions_per_connection_max,
                        ") on this connection"));
  } else if (gateway_.subscriptions_ >= limits.subscriptions_max) {
    Refuse(command.id, 429,
           absl::StrCat("Too many subscriptions (", limits.subscriptions_max, ") on this agent"));
  } else {
    Subscribe(std::move(command));
  }
}

void Gateway::Session::Subscribe(Command command) {
  http::Request& request = command.request;
  request.peer = peer_;
  if (!command.token.empty()) {
    request.headers.Set("X-Consul-Token", command.token);
  } else if (!token_.empty()) {
    request.headers.Set("X-Consul-Token", token_);
  }
  if (!datacenter_.empty() && !request.HasQuery("dc")) request.query.push_back({"dc", datacenter_});
  if (!name_space_.empty() && request.Query("ns").value_or("").empty()) {
    std::erase_if(request.query, [](const http::QueryParameter& each) { return each.key == "ns"; });
    request.query.push_back({"ns", name_space_});
  }
  auto active = std::make_shared<Active>();
  active_[command.id] = active;
  ++gateway_.subscriptions_;
  fibers_.Spawn("websocket-subscription", [this, active, command = std::move(command)] {
    active->fiber = backend_.env.scheduler.current();
    if (!active->ended) socket_->Send(Follow(backend_, command, *socket_)).IgnoreError();
    // Send does not suspend after queueing, so the ID is free before the client sees the message.
    if (!active->ended) Unsubscribe(command.id);
  });
}

void Gateway::Session::Unsubscribe(const std::string& id) {
  const auto entry = active_.extract(id);
  if (entry.empty()) return;
  Active& active = *entry.mapped();
  active.ended = true;
  --gateway_.subscriptions_;
  if (active.fiber != nullptr) fibers_.Cancel(active.fiber);
}

http::Response Gateway::Handle(const http::Request& request, const http::Handler& next) {
  const http::Headers& headers = request.headers;
  if (request.path != "/v1/ws" || request.method != "GET" ||
      !Lists(headers, "Upgrade", "websocket") || !Lists(headers, "Connection", "upgrade")) {
    return next(request);
  }
  if (const absl::Status status = net_api::CheckOrigin(request, hosts_); !status.ok()) {
    return http::Response::Text(403, status.message());
  }
  if (headers.Get("Sec-WebSocket-Version") != "13") {
    http::Response response = http::Response::Text(426, "Sec-WebSocket-Version must be 13");
    response.headers.Set("Sec-WebSocket-Version", "13");
    return response;
  }
  const absl::string_view key = headers.Get("Sec-WebSocket-Key").value_or("");
  if (std::string nonce; !absl::Base64Unescape(key, &nonce) || nonce.size() != 16) {
    return http::Response::Text(400, "Sec-WebSocket-Key must be 16 bytes in base64");
  }
  if (connections_ >= backend_.limits.connections_max) {
    return http::Overload(429, absl::StrCat("Too many WebSocket connections (",
                                            backend_.limits.connections_max, ") on this agent"));
  }
  http::Response response;
  response.status = 101;
  response.headers.Set("Upgrade", "websocket");
  response.headers.Set("Connection", "Upgrade");
  response.headers.Set("Sec-WebSocket-Accept", AcceptValue(key));
  response.stream = std::make_shared<Session>(*this, request);
  response.endpoint = "webSocket";
  return response;
}

}  // namespace konsul::websocket
