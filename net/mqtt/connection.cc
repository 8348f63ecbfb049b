#include "net/mqtt/connection.h"

#include "absl/strings/escaping.h"
#include "core/base/check.h"
#include "core/base/contain.h"
#include "core/base/fixed.h"
#include "core/edge/store/topic.h"
#include "core/fiber/continuation.h"

namespace konsul::mqtt {
namespace {

constexpr Duration kConnectTimeout = 20s;
constexpr Duration kLinger = 2s;  // closing with unread input would discard the reason code
constexpr size_t kConnectBytesMax = 128 << 10, kReadBytes = 16 << 10, kBuffersKept = 8;
constexpr size_t kBatchBytes = 64 << 10, kOutputBytesMax = 4 << 20, kWaitingBytesMax = 256 << 10;
constexpr size_t kScansPerSlice = 10'000;
constexpr uint32_t kReceiveMax = 1024, kAliasesMax = 16;
constexpr uint16_t kBridgeKeepAlive = 60;

size_t CostOf(const Packet& packet) {
  return sizeof(Packet) + packet.topic.size() + packet.payload.size() + packet.forwarded.size();
}

}  // namespace

Connection::Connection(Broker& broker, std::unique_ptr<env::Stream> stream)
    : broker_(broker),
      env_(broker.env_),
      stream_(std::move(stream)),
      deadline_(env_.After(kConnectTimeout)),
      changed_(env_.scheduler) {
  ++broker_.stats_.connections;
}

Connection::~Connection() {
  // The node stops. The next start treats the session as disconnected.
  if (session_ != nullptr) session_->connection = nullptr;
  --broker_.stats_.connections;
}

void Connection::Accept(Broker& broker, std::unique_ptr<env::Stream> stream, env::NodeTls* tls) {
  if (tls == nullptr) return std::make_shared<Connection>(broker, std::move(stream))->AwaitInput();
  // As on the RPC port, a certificate is optional.
  std::unique_ptr<env::SecureStream> owned =
      tls->Accept(env::NodeTls::Port::kRpc, std::move(stream));
  env::SecureStream& secure = *owned;
  broker.fibers_.Spawn(
      "mqtt-handshake", [&secure, self = std::make_shared<Connection>(broker, std::move(owned))] {
        if (const absl::Status status = secure.Handshake(self->deadline_); !status.ok()) {
          self->label_ = std::string(status.message());
          return self->Close(kProtocolError);
        }
        self->names_ = secure.peer_names().value_or(std::vector<std::string>());
        if (std::string name = secure.PeerCommonName(); !name.empty())
          self->names_.push_back(std::move(name));
        self->AwaitInput();
      });
}

void Connection::RunBridge(Broker& broker, Session& session, env::Network& network,
                           const BridgeOptions& options, std::string& error) {
  const env::Env& env = broker.env_;
  env::Random random = env.random.Fork("bridge");
  env::Backoff backoff(250ms, 30s);
  const auto note = [&](absl::string_view failure) {
    if (std::exchange(error, std::string(failure)) == failure || env.scheduler.cancelled()) return;
    if (failure.empty())
      return env.logger.Info("bridge", "connected", {{"to", options.to.ToString()}});
    env.logger.Warn("bridge", "not connected; queueing messages", {{"error", failure}});
  };
  do {
    auto stream = network.Dial(options.to, env.After(kConnectTimeout));
    if (!stream.ok()) {
      note(stream.status().message());
      continue;
    }
    const auto link = std::make_shared<Connection>(broker, *std::move(stream));
    link->bridge_ = &options;
    link->bridged_ = &session;
    link->window_ = options.in_flight;
    link->silence_max_ = kBridgeKeepAlive * 1500ms;
    link->Send({.type = Type::kConnect,
                .keep_alive = kBridgeKeepAlive,
                .client_id = options.client_id,
                .user = options.user,
                .password = options.password},
               false);
    link->AwaitInput();
    const Instant stable = env.After(2s);
    while (!link->closed_ && !env.scheduler.cancelled()) {
      if (link->session_ != nullptr) note("");
      // Pings must not keep alive a link that acknowledges nothing: only a new one may resend.
      if (!link->changed_.Wait(env.After(kBridgeKeepAlive * 500ms)).ok() &&
          session.in_flight.empty())
        link->Send({Type::kPingreq}, false);
    }
    if (error.empty() && env.clock.Now() > stable) backoff.Reset();
    note(Describe(link->closed_.value_or(kUnspecified)));
  } while (env.Sleep(backoff.Next(random)).ok());
}

// Input is read while messages wait, because its acknowledgements may make room for them.
bool Connection::IsReading() const { return closed_ || waiting_bytes_ < kWaitingBytesMax; }

void Connection::AwaitInput() {
  auto wakes = std::make_unique<fiber::Continuation>(env_.scheduler);
  wakes->WaitIn(changed_);
  if (IsReading()) stream_->WakeWhenReadable(*wakes);
  const Instant retry = waiting_.empty() ? Instant::Never() : env_.After(retries_.Next());
  broker_.fibers_.Park(std::move(wakes), "mqtt-read", std::min(deadline_, retry),
                       [self = shared_from_this()] { self->Read(); });
}

void Connection::Read() {
  if (env_.scheduler.cancelled()) return;
  const auto serve = [this](const auto& step) {
    if (!Contain(env_.logger, "MQTT packet", step).ok()) Close(kUnspecified);
  };
  serve([this] {
    for (; !closed_ && !waiting_.empty() && TryPublish(waiting_.front()); waiting_.pop_front()) {
      waiting_bytes_ -= CostOf(waiting_.front());
      retries_.Reset();
    }
  });
  if (IsReading()) {
    std::vector<std::string>& buffers = broker_.buffers_;
    if (buffers.empty()) buffers.emplace_back(kReadBytes, '\0');
    std::string buffer = std::move(buffers.back());
    buffers.pop_back();
    const absl::StatusOr<size_t> size = stream_->Read(absl::MakeSpan(buffer), env_.After(1ms));
    if (env_.scheduler.cancelled()) return;
    serve([&] { Consume(absl::string_view(buffer).substr(0, size.value_or(0))); });
    if (buffers.size() < kBuffersKept) buffers.push_back(std::move(buffer));
    if (size.ok() ? *size == 0 : !absl::IsDeadlineExceeded(size.status())) {
      Close(kUnspecified);
      if (writing_) env_.scheduler.SleepUntil(deadline_).IgnoreError();
      return stream_->Close();
    }
  }
  if (env_.clock.Now() >= deadline_) {
    if (closed_) return stream_->Close();
    Close(kKeepAliveTimeout);
  }
  AwaitInput();
}

void Connection::Consume(absl::string_view bytes) {
  if (closed_ || bytes.empty()) return;
  if (!input_.empty()) bytes = input_.append(bytes.data(), bytes.size());
  while (!closed_ && !bytes.empty()) {
    Packet packet;
    const std::optional<Reason> result =
        Decode(bytes, version_, session_ == nullptr ? kConnectBytesMax : kPacketBytesMax, packet);
    if (!result) break;
    if (session_ == nullptr && packet.version == kV5) version_ = kV5;
    *result == kSuccess ? Handle(std::move(packet)) : Close(*result);
  }
  if (bytes.size() != input_.size()) std::string(bytes).swap(input_);
  if (output_.size() > kOutputBytesMax) Close(kOverQuota);
  // Any byte counts, since a large packet can take longer than the keep-alive on a slow link.
  if (session_ != nullptr)
    deadline_ = silence_max_ == 0s ? Instant::Never() : env_.After(silence_max_);
  Pump();
}

void Connection::Handle(Packet packet) {
  const Type type = packet.type;
  if (broker_.journal_.stalled() && broker_.journal_.saturated())
    return Close(session_ == nullptr ? kUnavailable : kOverQuota);
  if (session_ == nullptr) {
    if (type != (bridge_ == nullptr ? Type::kConnect : Type::kConnack))
      return Close(kProtocolError);
    return bridge_ == nullptr ? HandleConnect(packet) : HandleConnack(packet);
  }
  if (type == Type::kPuback || type == Type::kPubrec || type == Type::kPubcomp)
    return HandleAcknowledgement(packet);
  // An earlier client with the bridge's ID may have left subscriptions; ignore their messages.
  if (bridge_ != nullptr) return;
  switch (type) {
    case Type::kPublish:
      return HandlePublish(std::move(packet));
    case Type::kPubrel: {
      const bool known = broker_.sessions_.SetUnreleased(*session_, packet.id, false);
      return Send({Type::kPubcomp, packet.id, known ? kSuccess : kUnknownId}, session_->persistent);
    }
    case Type::kSubscribe:
    case Type::kUnsubscribe:
      return HandleFilters(packet);
    case Type::kPingreq:
      return Send({Type::kPingresp}, false);
    case Type::kDisconnect:
      return HandleDisconnect(packet);
    default:
      return Close(kProtocolError);
  }
}

void Connection::HandleConnect(const Packet& connect) {
  const uint64_t changes = broker_.journal_.changes();
  label_ = absl::StrCat(connect.user.substr(0, 64), "/", connect.client_id.substr(0, 64));
  Packet connack{Type::kConnack};
  Session* const session = broker_.Attach(connect, std::exchange(names_, {}), connack);
  if (session == nullptr) return Close(connack.reason);
  silence_max_ = connect.keep_alive * 1500ms;
  window_ = std::min<size_t>(connect.Get(Property::kReceiveMax).value_or(window_), kReceiveMax);
  packet_bytes_max_ = connect.Get(Property::kPacketBytesMax).value_or(UINT32_MAX);
  aliases_max_ = std::min(connect.Get(Property::kAliasMax).value_or(0), kAliasesMax);
  connack.numbers = {{Property::kReceiveMax, kReceiveMax},
                     {Property::kAliasMax, kAliasesMax},
                     {Property::kPacketBytesMax, kPacketBytesMax}};
  Send(connack, session->persistent || changes != broker_.journal_.changes());
  Adopt(*session);
}

void Connection::HandleConnack(const Packet& connack) {
  if (connack.reason != kSuccess) return Close(connack.reason);
  for (auto& [id, delivery] : bridged_->in_flight) {
    // A broker may hold a message until its PUBREL, and so lose it with the session.
    delivery.received &= connack.session_present || delivery.discarded;
    if (!delivery.received) delivery.qos = std::min(delivery.qos, bridge_->qos);
    broker_.sessions_.Save(*bridged_, delivery);
  }
  Adopt(*bridged_);
}

void Connection::Adopt(Session& session) {
  KONSUL_CHECK(session.connection == nullptr, "a session has two connections");
  session_ = &session;
  session.connection = this;
  for (const auto& [id, delivery] : session.in_flight) resend_.push_back(id);
  std::ranges::sort(resend_, std::greater(),
                    [&](uint16_t id) { return session.in_flight[id].number; });
  changed_.WakeAll();
  Pump();
}

void Connection::HandlePublish(Packet packet) {
  if (packet.Get(Property::kSubscriptionId)) return Close(kProtocolError);
  if (const auto alias = packet.Get(Property::kAlias)) {
    if (*alias == 0 || *alias > kAliasesMax) return Close(kBadAlias);
    if (!packet.topic.empty()) peer_aliases_[*alias] = packet.topic;
    packet.topic = peer_aliases_[*alias];
    if (packet.topic.empty()) return Close(kProtocolError);
  }
  // Order matters only within one QoS, and a QoS 0 message never waits.
  if ((packet.qos == 0 || waiting_.empty()) && TryPublish(packet)) return;
  ++(packet.qos == 0 ? broker_.stats_.dropped : broker_.stats_.delayed);
  if (packet.qos == 0) return;
  waiting_bytes_ += CostOf(packet);
  waiting_.push_back(std::move(packet));
  // An alias can make a small packet large.
  if (waiting_bytes_ > 4 * kPacketBytesMax) Close(kOverQuota);
}

bool Connection::TryPublish(const Packet& packet) {
  if (packet.qos == 2 && session_->unreleased.contains(packet.id))
    return Send({Type::kPubrec, packet.id}, true), true;
  if (packet.qos > 0 && version_ == kV5 && session_->unreleased.size() >= kReceiveMax)
    return Close(kReceiveMaxExceeded), true;
  const uint64_t changes = broker_.journal_.changes();
  const std::optional<Reason> reason = broker_.Publish(packet, *session_);
  if (!reason) return false;
  if (*reason >= kUnspecified && (version_ != kV5 || packet.qos == 0)) {
    absl::StrAppend(&label_, " on ", packet.topic.substr(0, 128));
    return Close(*reason), true;
  }
  if (packet.qos == 2 && *reason < kUnspecified)
    broker_.sessions_.SetUnreleased(*session_, packet.id, true);
  // Deleting a retained message changes nothing if an unsynced change has done so.
  const bool after_sync = packet.retain || changes != broker_.journal_.changes();
  if (packet.qos > 0)
    Send({packet.qos == 1 ? Type::kPuback : Type::kPubrec, packet.id, *reason}, after_sync);
  return true;
}

void Connection::HandleAcknowledgement(const Packet& packet) {
  const bool continues = packet.type == Type::kPubrec && packet.reason < kUnspecified;
  const auto found = session_->in_flight.find(packet.id);
  if (found == session_->in_flight.end())
    return continues ? Send({Type::kPubrel, packet.id, kUnknownId}, session_->persistent) : void();
  Delivery& delivery = found->second;
  if ((packet.type == Type::kPuback) != (delivery.qos == 1) ||
      (packet.type == Type::kPubcomp && !delivery.received))
    return Close(kProtocolError);
  std::erase(resend_, packet.id);
  if (continues) {
    delivery.received = true;
    broker_.sessions_.Save(*session_, delivery);
    SendDelivery(delivery, false);
  } else {
    broker_.sessions_.Release(*session_, delivery);
    session_->in_flight.erase(found);
  }
}

void Connection::HandleFilters(const Packet& packet) {
  const bool subscribes = packet.type == Type::kSubscribe;
  Packet response{subscribes ? Type::kSuback : Type::kUnsuback, packet.id};
  for (const auto& [filter, options] : packet.filters) {
    // Each filter may scan all retained messages, so yield to other connections.
    if (broker_.scanned_ > kScansPerSlice) {
      broker_.scanned_ = 0;
      if (!env_.Sleep(1ms).ok() || closed_) return;
    }
    if (filter.size() <= edge::kFilterBytesMax && !edge::IsFilter(PlainFilter(filter)))
      return Close(kMalformed);
    const uint32_t id = packet.Get(Property::kSubscriptionId).value_or(0);
    Reason reason = subscribes ? broker_.Subscribe(*session_, filter, {options, id}) : kSuccess;
    if (!subscribes && !broker_.sessions_.Unsubscribe(*session_, filter)) reason = kNoSubscription;
    if (subscribes || version_ == kV5)
      response.reasons.push_back(
          static_cast<char>(version_ == kV5 ? reason : std::min(reason, kUnspecified)));
  }
  Send(response, session_->persistent);
  Pump();
}

void Connection::HandleDisconnect(const Packet& packet) {
  const uint32_t expiry = packet.Get(Property::kSessionExpiry).value_or(session_->expiry_seconds);
  if (expiry > 0 && session_->expiry_seconds == 0) return Close(kProtocolError);
  session_->expiry_seconds = expiry;
  if (packet.reason == kSuccess) session_->will.clear();
  broker_.sessions_.Save(*session_);
  Close(kSuccess);
}

void Connection::Close(Reason reason) {
  if (closed_) return;
  if (reason > kUnspecified && bridge_ == nullptr) {
    // 3.1.1 has a response only for a refused login.
    const bool refuses_login =
        session_ == nullptr &&
        ((reason >= kUnsupportedVersion && reason <= kUnavailable) || reason == kOverQuota);
    if (version_ == kV5 || refuses_login)
      Send({.type = session_ == nullptr ? Type::kConnack : Type::kDisconnect, .reason = reason},
           false);
    // In bursts of 20 lines, and then one a second.
    if (const Instant now = env_.clock.Now(); broker_.log_at_ <= now) {
      broker_.log_at_ = std::max(broker_.log_at_, now - 20s) + 1s;
      env_.logger.Warn("mqtt", "closing a connection",
                       {{"client", absl::CEscape(label_)},
                        {"from", stream_->peer().ToString()},
                        {"reason", Describe(reason)}});
    }
  }
  closed_ = reason;
  deadline_ = env_.After(kLinger);
  changed_.WakeAll();
  if (!writing_) stream_->CloseWrite();
  if (session_ != nullptr) broker_.Detach(*std::exchange(session_, nullptr));
}

void Connection::Pump() {
  while (session_ != nullptr && output_.size() < kBatchBytes) {
    auto& in_flight = session_->in_flight;
    KONSUL_CHECK(resend_.size() <= in_flight.size(), "a finished delivery awaits its resend");
    const bool has_window = in_flight.size() - resend_.size() < window_;
    if (!resend_.empty()) {
      if (!has_window) return;
      const uint16_t id = resend_.back();
      resend_.pop_back();
      if (!SendDelivery(in_flight.at(id), true))
        broker_.sessions_.Release(*session_, in_flight.extract(id).mapped());
      continue;
    }
    if (session_->queue.empty() || (!has_window && session_->queue.front().qos > 0)) return;
    Delivery delivery = std::move(session_->queue.front());
    session_->queue.pop_front();
    if (bridge_ != nullptr) delivery.qos = std::min(delivery.qos, bridge_->qos);
    while (delivery.qos > 0 && (delivery.id == 0 || in_flight.contains(delivery.id)))
      delivery.id = ++session_->last_id;
    const bool expired = delivery.message->expires != Instant::Never() &&
                         delivery.message->expires < env_.After(-100ms);
    if (expired || !SendDelivery(delivery, false) || delivery.qos == 0) {
      broker_.sessions_.Release(*session_, delivery);
    } else {
      broker_.sessions_.Save(*session_, delivery);
      in_flight.emplace(session_->last_id, std::move(delivery));
    }
  }
}

bool Connection::SendDelivery(const Delivery& delivery, bool duplicate, bool with_alias) {
  if (delivery.received) return Send({Type::kPubrel, delivery.id}, session_->persistent), true;
  const Message& message = *delivery.message;
  Packet packet{Type::kPublish,
                delivery.id,
                kSuccess,
                std::string(message.topic),
                std::string(message.payload),
                delivery.qos,
                delivery.retain,
                duplicate,
                std::string(message.properties)};
  if (bridge_ != nullptr) packet.topic.insert(0, bridge_->prefix);
  if (message.expiry_seconds)
    packet.Add(
        Property::kMessageExpiry,
        std::max(std::chrono::ceil<std::chrono::seconds>(message.expires - env_.clock.Now()), 0s)
            .count());
  for (size_t at = 0; at + 4 <= delivery.subscription_ids.size(); at += 4)
    packet.Add(Property::kSubscriptionId, GetFixed32(&delivery.subscription_ids[at]));
  const auto alias = aliases_.find(packet.topic);
  const bool new_alias = with_alias && alias == aliases_.end() && aliases_.size() < aliases_max_;
  if (new_alias) packet.Add(Property::kAlias, aliases_.size() + 1);
  if (with_alias && alias != aliases_.end()) {
    packet.Add(Property::kAlias, alias->second);
    packet.topic.clear();
  }
  const size_t before = output_.size();
  // Nobody may receive what a power loss would repeat at QoS 2, or take back from a reserved topic.
  Send(packet,
       (session_->persistent && delivery.qos > 0) || delivery.qos == 2 || message.topic[0] == '$');
  if (output_.size() - before > packet_bytes_max_ || packet.topic.size() > UINT16_MAX) {
    output_.resize(before);
    if (packet.Get(Property::kAlias)) return SendDelivery(delivery, duplicate, false);
    ++broker_.stats_.dropped;
    return false;
  }
  if (new_alias) aliases_.emplace(packet.topic, aliases_.size() + 1);
  return true;
}

void Connection::Send(const Packet& packet, bool after_sync) {
  if (closed_) return;
  Encode(packet, version_, output_);
  output_needs_sync_ |= after_sync;
  if (!std::exchange(writing_, true)) Flush();
}

// Schedules Write, which takes the journal's position after the changes of this turn.
void Connection::Flush() {
  auto wakes = std::make_unique<fiber::Continuation>(env_.scheduler);
  sending_.empty() ? wakes->Wake() : wakes->WaitIn(broker_.journal_.synced());
  broker_.fibers_.Park(std::move(wakes), "mqtt-write", Instant::Never(),
                       [self = shared_from_this()] { self->Write(); });
}

void Connection::Write() {
  while (!env_.scheduler.cancelled() && !(closed_ && env_.clock.Now() >= deadline_)) {
    if (sending_.empty()) {
      Pump();
      if (output_.empty()) break;
      sending_.swap(output_);
      sending_position_ =
          std::exchange(output_needs_sync_, false) ? broker_.journal_.position() : 0;
    }
    if (broker_.journal_.durable() < sending_position_) return Flush();
    // After an error, the reader still handles what has arrived, such as a DISCONNECT.
    if (!stream_->Write(std::exchange(sending_, {}), Instant::Never()).ok()) return;
  }
  writing_ = false;
  if (closed_) stream_->CloseWrite();
}

}  // namespace konsul::mqtt
