#include "net/websocket/gateway.h"

#include <map>
#include <memory>
#include <optional>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/caller.h"
#include "core/base/contain.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "net/http/connection.h"
#include "net/http/upgrade.h"
#include "net/websocket/frame.h"
#include "net/websocket/handshake.h"
#include "net/websocket/protocol.h"
#include "net/websocket/socket.h"

namespace konsul::websocket {
namespace {

// The API refuses partitions and peers; dropping them would address the local data instead.
std::vector<http::QueryParameter> TenancyOf(const http::Request& handshake) {
  std::vector<http::QueryParameter> out;
  for (const char* name : {"partition", "peer"}) {
    const absl::string_view value = handshake.Query(name).value_or("");
    if (!value.empty()) out.push_back({name, std::string(value)});
  }
  if (const auto value = handshake.headers.Get("X-Consul-Partition"))
    out.push_back({"partition", std::string(*value)});
  return out;
}

absl::string_view NamespaceOf(const http::Request& handshake) {
  const absl::string_view name = handshake.Query("ns").value_or("");
  return name.empty() ? handshake.headers.Get("X-Consul-Namespace").value_or("") : name;
}

}  // namespace

class Gateway::Session final : public http::Upgrade {
 public:
  Session(Gateway& gateway, const http::Request& handshake, http::Shares::Slot slot)
      : gateway_(gateway),
        backend_(gateway.backend_),
        token_(api::TokenOf(handshake)),
        datacenter_(handshake.Query("dc").value_or("")),
        name_space_(NamespaceOf(handshake)),
        peer_(handshake.peer),
        tenancy_(TenancyOf(handshake)),
        slot_(std::move(slot)),
        fibers_(backend_.env.scheduler) {}
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  void Run(env::Stream& stream, std::string early) override {
    Socket socket(backend_.env, stream, early, kHeartbeat, backend_.limits, backend_.replies);
    socket_ = &socket;
    if (draining_) Drain();
    while (const std::optional<std::string> text = socket.Receive()) {
      const absl::Status status =
          Contain(backend_.env.logger, "WebSocket command", [&] { Execute(*text); });
      if (!status.ok()) socket.Close(CloseCode::kInternalError, status.message());
    }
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
    http::Shares::Slot slot;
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
  const std::vector<http::QueryParameter> tenancy_;
  const http::Shares::Slot slot_;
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
  } else {
    Subscribe(std::move(command));
  }
}

void Gateway::Session::Subscribe(Command command) {
  http::Request& request = command.request;
  request.peer = peer_;
  request.query.insert(request.query.end(), tenancy_.begin(), tenancy_.end());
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
  auto slot = gateway_.subscriptions_.Take(1, [&] { return backend_.identify(request); });
  if (!slot.ok()) return Refuse(command.id, 429, slot.status().message());
  auto active = std::make_shared<Active>();
  active->slot = *std::move(slot);
  active_[command.id] = active;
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
  active.slot = {};
  if (active.fiber != nullptr) fibers_.Cancel(active.fiber);
}

http::Response Gateway::Handle(const http::Request& request, const http::Handler& next) {
  if (request.path != "/v1/ws" || !IsHandshake(request)) return next(request);
  http::Response response = Accept(request, hosts_);
  if (response.status != 101) return response;
  auto slot = connections_.Take(1, [&] { return backend_.identify(request); });
  if (!slot.ok()) return http::Overload(429, slot.status().message());
  response.stream = std::make_shared<Session>(*this, request, *std::move(slot));
  response.endpoint = "webSocket";
  return response;
}

}  // namespace konsul::websocket
