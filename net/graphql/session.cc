#include "net/graphql/session.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/caller.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/client/follower.h"
#include "core/fiber/scheduler.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "net/http/connection.h"
#include "net/http/upgrade.h"
#include "net/websocket/handshake.h"
#include "net/websocket/limits.h"
#include "net/websocket/protocol.h"
#include "net/websocket/socket.h"

namespace konsul::net_graphql {
namespace {

namespace json = boost::json;
using graphql::MemberOf;
using graphql::Result;

constexpr absl::string_view kProtocol = "graphql-transport-ws";
constexpr absl::string_view kPong = R"({"type":"pong"})";  // also serves as a heartbeat
constexpr websocket::Limits kLimits;
constexpr Duration kInitTimeout = 10s;
constexpr Duration kWait = 300s;  // of a blocking query
// While servers fail, a stale subscription retries for this long.
constexpr Duration kRetryInterval = 1s;
constexpr Duration kRetryTimeout = 30s;

enum class Code : uint16_t {
  kInvalidMessage = 4400,
  kUnauthorized = 4401,
  kInitTimedOut = 4408,
  kIdInUse = 4409,
  kRepeatedInit = 4429,
};

// Empty for anything but a string.
absl::string_view TextOf(const json::value& object, absl::string_view name) {
  return record::JsonView(MemberOf(object, name)).TextView();
}

// `id` is JSON, as everywhere below.
std::string Message(absl::string_view id, absl::string_view type, absl::string_view payload = "") {
  return absl::StrCat(R"({"id":)", id, R"(,"type":")", type,
                      payload.empty() ? "\"" : R"(","payload":)", payload, "}");
}

std::string ErrorMessage(absl::string_view id, const Result& result) {
  return Message(id, "error", absl::StrCat("[", result.errors, "]"));
}

class Session final : public http::Upgrade {
 public:
  Session(Engine& engine, const http::Request& handshake, http::Shares::Slot slot)
      : engine_(engine),
        env_(engine.backend().env),
        caller_(CallerOf(handshake)),
        slot_(std::move(slot)),
        fibers_(env_.scheduler) {}
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  void Run(env::Stream& stream, std::string early) override;
  // Waits for the running mutations: clients repeat unfinished operations after reconnecting.
  void Drain() override {
    draining_ = true;
    const auto mutates = [](const auto& entry) { return entry.second->mutates; };
    if (socket_ == nullptr || std::ranges::any_of(active_, mutates)) return;
    socket_->Close(websocket::CloseCode::kGoingAway, "the agent is shutting down");
  }

 private:
  struct Active {
    fiber::Fiber* fiber = nullptr;  // null: not started yet
    bool ended = false;
    bool mutates = false;
    size_t plan_bytes = 0;
    http::Shares::Slot slot, plan_slot;
  };

  void Close(Code code, absl::string_view reason) {
    socket_->Close(static_cast<websocket::CloseCode>(code), reason);
  }
  // If it fails, so does the next Receive.
  void Send(absl::string_view text) { socket_->Send(text).IgnoreError(); }
  // Sends the message once Handle has returned.
  void Reply(absl::string_view text) { reply_ = std::string(text); }
  // Never suspends, so that only one parsed message exists at a time.
  void Handle(absl::string_view text);
  void Initialize(const json::value* payload);
  void Start(const std::string& id, const json::value& payload);
  // The operation, if there is one, sends nothing afterwards.
  void Stop(const std::string& id);
  // These send the results and return the final message.
  absl::StatusOr<std::string> RunOnce(absl::string_view id, const graphql::Plan& plan);
  absl::StatusOr<std::string> Follow(absl::string_view id, const graphql::Plan& plan);

  Engine& engine_;
  const env::Env& env_;
  http::Request caller_;
  const http::Shares::Slot slot_;
  http::Holder holder_;                  // current whenever Start may need a reserve
  websocket::Socket* socket_ = nullptr;  // while Run is running
  bool initialized_ = false;
  bool draining_ = false;
  std::string reply_;
  size_t plan_bytes_ = 0;  // of `active_`
  std::map<std::string, std::shared_ptr<Active>> active_;
  fiber::Group fibers_;
};

void Session::Run(env::Stream& stream, std::string early) {
  websocket::Socket socket(env_, stream, early, kPong, kLimits, engine_.backend().replies);
  socket_ = &socket;
  if (draining_) Drain();
  fibers_.Spawn("graphql-init", [this] {
    if (env_.Sleep(kInitTimeout).ok() && !initialized_) {
      Close(Code::kInitTimedOut, "Connection initialisation timeout");
    }
  });
  while (const std::optional<std::string> text = socket.Receive()) {
    if (!env_.scheduler.YieldInBackground().ok()) break;
    const bool has_room = engine_.subscriptions.HasRoom(1) &&
                          engine_.plan_bytes.HasRoom(Engine::kPlanBytesPerConnectionMax);
    const absl::Status status = Contain(env_.logger, "GraphQL message", [&] {
      if (!has_room) holder_ = engine_.identify(caller_);  // here, because Handle must not suspend
      Handle(*text);
    });
    if (!status.ok()) socket.Close(websocket::CloseCode::kInternalError, status.message());
    if (!reply_.empty()) Send(std::exchange(reply_, {}));
  }
  fibers_.Cancel();
  fibers_.Join();
  socket.Finish();
  socket_ = nullptr;
}

void Session::Handle(absl::string_view text) {
  const absl::StatusOr<json::value> message = record::ParseJson(text);
  if (!message.ok()) return Close(Code::kInvalidMessage, "The message is not JSON");
  const absl::string_view type = TextOf(*message, "type"), name = TextOf(*message, "id");
  const json::value* payload = MemberOf(*message, "payload");
  if (payload != nullptr && !payload->is_object()) {
    return Close(Code::kInvalidMessage, "The payload must be an object");
  }
  if (type == "connection_init") return Initialize(payload);
  if (type == "ping") return Reply(kPong);
  if (type == "pong") return;
  if (type != "complete" && (type != "subscribe" || payload == nullptr)) {
    return Close(Code::kInvalidMessage, "Unknown message type, or missing payload");
  }
  if (name.empty() || name.size() > websocket::kIdBytesMax) {
    return Close(Code::kInvalidMessage, absl::StrCat("The id must be a string of 1 to ",
                                                     websocket::kIdBytesMax, " bytes"));
  }
  const std::string id = json::serialize(json::string_view(name.data(), name.size()));
  if (type == "complete") return Stop(id);
  if (!initialized_) return Close(Code::kUnauthorized, "Unauthorized");
  if (active_.contains(id)) return Close(Code::kIdInUse, "Subscriber already exists");
  // Otherwise the client sends it again after the close.
  if (!draining_) Start(id, *payload);
}

void Session::Initialize(const json::value* payload) {
  if (std::exchange(initialized_, true)) {
    return Close(Code::kRepeatedInit, "Too many initialisation requests");
  }
  if (payload != nullptr) {
    // Tools such as GraphiQL put their HTTP headers here.
    http::Request credentials;
    credentials.query.push_back({"token", std::string(TextOf(*payload, "token"))});
    for (const char* name : {"X-Consul-Token", "Authorization"}) {
      credentials.headers.Set(name, TextOf(*payload, name));
    }
    const std::string token = api::TokenOf(credentials);
    if (const absl::Status status = CheckToken(token); !status.ok()) {
      return Close(Code::kInvalidMessage, status.message());
    }
    if (!token.empty()) caller_.headers.Set("X-Consul-Token", token);
  }
  Reply(R"({"type":"connection_ack"})");
}

void Session::Start(const std::string& id, const json::value& payload) {
  Prepared prepared = engine_.Prepare(payload);
  if (prepared.error) return Reply(ErrorMessage(id, engine_.Reject(*prepared.error)));
  const auto refuse = [&](absl::string_view message) {
    Reply(ErrorMessage(id, engine_.Reject({graphql::kTooManyRequests, std::string(message)})));
  };
  const size_t bytes = prepared.plan.bytes;
  if (active_.size() >= kLimits.subscriptions_per_connection_max ||
      plan_bytes_ + bytes > Engine::kPlanBytesPerConnectionMax) {
    return refuse(absl::StrCat("Too many operations (", active_.size(), ", with ", plan_bytes_,
                               " bytes of plans) on this connection"));
  }
  auto slot = engine_.subscriptions.Take(1, [&] { return holder_; });
  if (!slot.ok()) return refuse(slot.status().message());
  auto plan_slot = engine_.plan_bytes.Take(bytes, [&] { return holder_; });
  if (!plan_slot.ok()) return refuse(plan_slot.status().message());
  auto active = std::make_shared<Active>();
  active->slot = *std::move(slot);
  active->plan_slot = *std::move(plan_slot);
  active->mutates = prepared.plan.type == graphql::OperationType::kMutation;
  active->plan_bytes = bytes;
  plan_bytes_ += bytes;
  KONSUL_CHECK(initialized_ && !active_.contains(id));
  active_[id] = active;
  fibers_.Spawn("graphql-operation", [this, id, active, plan = std::move(prepared.plan)] {
    if (active->ended) return;
    active->fiber = env_.scheduler.current();
    const absl::StatusOr<std::string> last = Contain(env_.logger, "GraphQL operation", [&] {
      const bool subscribes = plan.type == graphql::OperationType::kSubscription;
      return subscribes ? Follow(id, plan) : RunOnce(id, plan);
    });
    Send(last.ok() ? *last : ErrorMessage(id, Result::Of(graphql::ErrorOf(last.status()))));
    // Send does not suspend after queueing, so the ID is free before the client sees the message.
    if (!active->ended) Stop(id);
  });
}

void Session::Stop(const std::string& id) {
  const auto entry = active_.extract(id);
  if (entry.empty()) return;
  Active& active = *entry.mapped();
  KONSUL_CHECK(!active.ended && plan_bytes_ >= active.plan_bytes);
  active.ended = true;
  active.slot = {};
  active.plan_slot = {};
  plan_bytes_ -= active.plan_bytes;
  KONSUL_CHECK(!active_.empty() || plan_bytes_ == 0);
  if (active.fiber != nullptr) fibers_.Cancel(active.fiber);
  if (draining_) Drain();
}

absl::StatusOr<std::string> Session::RunOnce(absl::string_view id, const graphql::Plan& plan) {
  std::string message;
  {
    graph::Budget budget(engine_.backend());
    graph::Loader loader(engine_.backend(), caller_, budget);
    message = Message(id, "next", engine_.Execute(plan, loader).ToJson());
  }
  KONSUL_RETURN_IF_ERROR(socket_->Send(message));
  return Message(id, "complete");
}

absl::StatusOr<std::string> Session::Follow(absl::string_view id, const graphql::Plan& plan) {
  client::Follower follower(env_, {.interval = kLimits.query_interval,
                                   .poll = kLimits.poll_interval,
                                   .backoff = {kRetryInterval, kRetryInterval}});
  bool polls = false;
  std::optional<uint64_t> known;  // hash of the client's result
  std::optional<Instant> give_up;
  while (true) {
    std::string message;
    {
      // This memory is released before waiting for the client.
      graph::Budget budget(engine_.backend());
      graph::Loader loader(engine_.backend(), caller_, budget);
      follower.Begin();
      loader.BlockOn(follower.index(), polls ? kLimits.poll_interval : kWait);
      const Result result = engine_.Execute(plan, loader);
      if (loader.first().ok()) {
        give_up.reset();
        // Only the top-level field is watched, but relations change and errors pass without it.
        polls = budget.requests > 1 || !result.errors.empty();
        follower.Take(absl::StrCat(*loader.first()));
        const uint64_t hash = HashContent(result.data, HashContent(result.errors));
        if (std::exchange(known, hash) != hash) message = Message(id, "next", result.ToJson());
      } else {
        follower.Fail();
        if (!give_up) give_up = env_.After(kRetryTimeout);
        // An election causes no error response, so the client has to learn of one.
        const bool transient =
            known && loader.may_retry_first() && absl::IsUnavailable(loader.first().status());
        if (!transient || env_.clock.Now() > *give_up) return ErrorMessage(id, result);
      }
    }
    if (!message.empty()) KONSUL_RETURN_IF_ERROR(socket_->Send(std::exchange(message, {})));
    KONSUL_RETURN_IF_ERROR(follower.Wait());
  }
}

}  // namespace

http::Response OpenSession(Engine& engine, const http::Request& handshake,
                           const std::vector<std::string>& hosts) {
  http::Response response = websocket::Accept(handshake, hosts);
  if (response.status != 101) return response;
  if (!websocket::Lists(handshake.headers, "Sec-WebSocket-Protocol", kProtocol)) {
    return http::Response::Text(400, absl::StrCat("Sec-WebSocket-Protocol must be ", kProtocol));
  }
  auto slot = engine.connections.Take(1, [&] { return engine.identify(handshake); });
  if (!slot.ok()) return http::Overload(429, slot.status().message());
  response.headers.Set("Sec-WebSocket-Protocol", kProtocol);
  response.stream = std::make_shared<Session>(engine, handshake, *std::move(slot));
  return response;
}

}  // namespace konsul::net_graphql
