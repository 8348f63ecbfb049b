#include "net/mqtt/broker.h"

#include "absl/strings/match.h"
#include "core/base/fixed.h"
#include "core/base/uuid.h"
#include "core/edge/store/topic.h"
#include "core/record/codec.h"
#include "net/mqtt/connection.h"

namespace konsul::mqtt {
namespace {

constexpr size_t kClientIdBytesMax = 256, kSessionsMax = 20'000, kSessionsPerUserMax = 64;
constexpr size_t kSubscriptionsMax = 100'000, kSubscriptionsPerSessionMax = 1000;

Content ContentOf(const Packet& packet, absl::string_view user) {
  return {packet.topic,
          packet.payload,
          packet.forwarded,
          user,
          packet.qos,
          packet.retain,
          packet.Get(Property::kMessageExpiry)};
}

// Adds a subscription to those for which the message is delivered.
void Extend(Delivery& delivery, const Subscription& subscription, uint8_t qos) {
  delivery.qos = std::max(delivery.qos, std::min<uint8_t>(qos, subscription.options & kQosBits));
  delivery.retain |= delivery.message->retain && (subscription.options & kRetainAsPublished);
  if (subscription.id != 0) PutFixed32(delivery.subscription_ids, subscription.id);
}

}  // namespace

void Broker::Serve(env::Listener& listener, env::NodeTls* tls) {
  while (!env_.scheduler.cancelled()) {
    // Further clients wait in the listener's backlog.
    auto stream = stats_.connections < options_.connections_max ? listener.Accept(Instant::Never())
                                                                : absl::UnavailableError("");
    if (stream.ok()) {
      Connection::Accept(*this, *std::move(stream), tls);
    } else {
      env_.Sleep(100ms).IgnoreError();
    }
  }
}

void Broker::Run() {
  for (uint64_t tick = 0; !env_.scheduler.cancelled(); ++tick) {
    const Instant now = env_.clock.Now();
    const bool sweeps = tick % 40 == 0;
    for (auto it = sessions_.all().begin(); it != sessions_.all().end();) {
      Session& session = (it++)->second;
      if (sweeps)
        sessions_.ReleaseQueued(session,
                                [&](const Delivery& each) { return each.message->expires < now; });
      if (session.connection == nullptr) Expire(session);
    }
    for (auto it = sessions_.retained().begin(); sweeps && it != sessions_.retained().end();) {
      const auto& [topic, message] = *it++;
      if (message->expires < now) sessions_.Retain(std::string(topic), nullptr);
    }
    env_.Sleep(250ms).IgnoreError();
  }
}

std::vector<std::string> Broker::SessionsOf(const std::string& user) {
  std::vector<std::string> names;
  for (auto it = sessions_.all().lower_bound(user + "/");
       it != sessions_.all().end() && it->second.user() == user; ++it)
    names.push_back(it->first);
  return names;
}

Session* Broker::Attach(const Packet& connect, const std::vector<std::string>& names,
                        Packet& connack) {
  const auto refuse = [&](Reason reason) {
    return connack = {.type = Type::kConnack, .reason = reason}, nullptr;
  };
  if (connect.has_auth_method) return refuse(kBadAuthMethod);
  if (connect.client_id.size() > kClientIdBytesMax ||
      (connect.client_id.empty() && !connect.clean && connect.version != kV5))
    return refuse(kBadClientId);
  std::string user;
  if (const Reason reason = policy_.Login(connect, names, user); reason != kSuccess)
    return refuse(reason);
  const Content will = ContentOf(connect, user);
  if (const Reason reason = will.topic.empty() ? kSuccess : policy_.CheckPublish(will);
      reason != kSuccess)
    return refuse(reason);
  if (connect.client_id.empty()) {
    const uint64_t high = env_.secrets.Next();
    connack.client_id = FormatUuid(high, env_.secrets.Next());
  }
  const std::string name = absl::StrCat(user, "/", connect.client_id, connack.client_id);
  if (Session* old = sessions_.Find(name); old != nullptr && connect.clean) {
    End(*old, kTakenOver);
  } else if (old != nullptr) {
    old->connection != nullptr ? old->connection->Close(kTakenOver) : Expire(*old);
  }
  const uint32_t expiry =
      connect.Get(Property::kSessionExpiry)
          .value_or(connect.clean || connect.version == kV5 ? 0 : Session::kNeverExpires);
  Session* session = sessions_.Find(name);
  connack.session_present = session != nullptr;
  if (session == nullptr) {
    if (sessions_.all().size() >= kSessionsMax ||
        (!user.empty() && SessionsOf(user).size() >= kSessionsPerUserMax))
      return refuse(kOverQuota);
    session = &sessions_.Create(name, expiry > 0);
  }
  session->expiry_seconds = expiry;
  session->will = will.topic.empty() ? "" : record::Encode(will);
  session->will_delay_seconds = connect.Get(Property::kWillDelay).value_or(0);
  sessions_.Save(*session);
  policy_.OnConnection(user, true);
  return session;
}

void Broker::Detach(Session& session) {
  session.connection = nullptr;
  session.disconnected = env_.clock.Now();
  policy_.OnConnection(session.user(), false);
  sessions_.ReleaseQueued(session, [](const Delivery& each) { return each.qos == 0; });
  Expire(session);
}

void Broker::Expire(Session& session) {
  const Duration offline = env_.clock.Now() - session.disconnected;
  if (offline >= std::chrono::seconds(session.expiry_seconds)) return End(session, kSuccess);
  if (offline >= std::chrono::seconds(session.will_delay_seconds)) PublishWill(session);
}

void Broker::End(Session& session, Reason reason) {
  if (session.is_internal() && !session.subscriptions.empty()) {
    if (session.connection != nullptr) session.connection->Close(reason);
    for (auto& [id, delivery] : std::exchange(session.in_flight, {})) {
      // Without a PUBREL, the upstream would take the next message with this ID for a duplicate.
      delivery.received = delivery.discarded = true;
      delivery.qos == 2 ? sessions_.Save(session, session.in_flight[id] = delivery)
                        : sessions_.Release(session, delivery);
    }
    return sessions_.ReleaseQueued(session, [](const Delivery&) { return true; });
  }
  session.expiry_seconds = 0;
  if (session.connection != nullptr) return session.connection->Close(reason);
  PublishWill(session);
  // The rest of its groups get its shared messages, unless they could then arrive twice at QoS 2.
  std::map<uint64_t, Delivery> shared;
  for (const auto& [id, each] : session.in_flight) {
    if (!each.share.empty() && each.qos == 1) shared[each.number] = each;
  }
  for (const Delivery& each : session.queue) {
    if (!each.share.empty()) shared[each.number] = each;
  }
  sessions_.Erase(session);
  for (const auto& [number, each] : shared) Deliver(Route(each.message, 0, each.share));
}

void Broker::PublishWill(Session& session) {
  if (session.will.empty()) return;
  const std::string bytes = std::exchange(session.will, {});
  sessions_.Save(session);
  const auto will = record::Decode<Content>(bytes);
  if (!will.ok() || policy_.CheckPublish(*will) != kSuccess) return;
  const MessagePtr message = sessions_.NewMessage(*will);
  if (CanRetain(*message)) Accept(message);
  DeliverWhereRoom(Route(message, session.number));
}

size_t Broker::FreeBytes() const {
  return options_.queue_bytes - std::min(options_.queue_bytes, sessions_.queued_bytes());
}

// A session can take half of what the others leave, so it never takes all.
bool Broker::HasRoom(const Session& session, const Message& message, uint8_t qos) const {
  if (qos == 0) return session.bytes <= FreeBytes() / 4 && message.Cost() <= FreeBytes();
  return session.bytes + message.Cost() <= FreeBytes() &&
         (!session.persistent || journal_.HasRoom());
}

bool Broker::CanRetain(const Message& message) const {
  if (!message.retain || message.payload.empty()) return true;
  const auto before = sessions_.retained().find(message.topic);
  const size_t freed = before == sessions_.retained().end() ? 0 : before->second->Cost();
  return sessions_.retained_bytes() + message.Cost() <= options_.queue_bytes / 4 + freed;
}

Broker::Targets Broker::Route(const MessagePtr& message, uint64_t from, const std::string& share) {
  Targets targets;
  std::map<uint64_t, size_t> places;  // in `targets`, by session
  sessions_.Match(message->topic, [&](const std::string& filter, const Sessions::Members& members) {
    if (!share.empty() && filter != share) return;
    if (filter.starts_with("$share/")) {
      const auto [session, subscription] =
          std::ranges::min_element(members, {}, [&](const auto& member) {
            const Session& each = *member.second.first;
            return std::tuple(!HasRoom(each, *message, message->qos), each.connection == nullptr,
                              !each.queue.empty(), member.second.second->last_used);
          })->second;
      subscription->last_used = ++routed_;
      return Extend(
          targets.emplace_back(session, Delivery{.share = filter, .message = message}).second,
          *subscription, message->qos);
    }
    for (const auto& [number, member] : members) {
      const auto [session, subscription] = member;
      if (number == from && (subscription->options & kNoLocal)) continue;
      const auto [place, is_new] = places.try_emplace(number, targets.size());
      if (is_new) targets.emplace_back(session, Delivery{.message = message});
      Extend(targets[place->second].second, *subscription,
             std::max<uint8_t>(message->qos, session->is_internal()));
    }
  });
  return targets;
}

void Broker::Deliver(Targets targets) {
  for (auto& [session, delivery] : targets) {
    if (delivery.qos == 0 && session->connection == nullptr) continue;
    sessions_.Enqueue(*session, std::move(delivery));
    if (session->connection != nullptr) session->connection->Pump();
  }
}

void Broker::DeliverWhereRoom(Targets targets) {
  stats_.dropped += std::erase_if(targets, [&](const auto& each) {
    return !HasRoom(*each.first, *each.second.message, each.second.qos);
  });
  Deliver(std::move(targets));
}

void Broker::Accept(const MessagePtr& message) {
  policy_.OnMessage(*message);
  if (message->retain && !absl::StartsWith(message->topic, kReserved))
    sessions_.Retain(std::string(message->topic), message->payload.empty() ? nullptr : message);
}

std::optional<Reason> Broker::Publish(const Packet& packet, const Session& from) {
  const Content content = ContentOf(packet, from.user());
  if (const Reason reason = policy_.CheckPublish(content); reason != kSuccess) return reason;
  const MessagePtr message = sessions_.NewMessage(content);
  if (!CanRetain(*message)) return kOverQuota;
  const bool stores =
      (packet.retain && !packet.payload.empty()) || packet.topic.starts_with(kReserved);
  if (stores && !journal_.HasRoom()) return std::nullopt;
  Targets targets = Route(message, from.number);
  for (const auto& [session, delivery] : targets) {
    if (packet.qos == 0 || delivery.qos == 0 || HasRoom(*session, *message, delivery.qos)) continue;
    if (!session->persistent && session->bytes > FreeBytes() / 2) End(*session, kOverQuota);
    return std::nullopt;
  }
  const Reason reason = targets.empty() && packet.qos == 1 ? kNoSubscribers : kSuccess;
  DeliverWhereRoom(std::move(targets));
  Accept(message);
  return reason;
}

void Broker::Announce(const std::string& topic, absl::string_view payload) {
  sessions_.Retain(topic, nullptr);
  if (edge::IsTopic(topic))
    DeliverWhereRoom(Route(
        sessions_.NewMessage({.topic = topic, .payload = payload, .qos = 1, .retain = true}), 0));
}

Reason Broker::Subscribe(Session& session, const std::string& filter,
                         const Subscription& subscription) {
  const absl::string_view plain = PlainFilter(filter), prefix = edge::LiteralPrefix(plain);
  if (!edge::IsFilter(filter) || plain.empty()) return kBadFilter;
  if (!policy_.MaySubscribe(session.user(), plain)) return kNotAuthorized;
  const bool is_new = !session.subscriptions.contains(filter);
  if (is_new && (sessions_.subscriptions() >= kSubscriptionsMax ||
                 session.subscriptions.size() >= kSubscriptionsPerSessionMax))
    return kOverQuota;
  std::vector<Delivery> retained;
  size_t bytes = 0;
  if (plain == filter &&
      !(subscription.options & (is_new ? kNoRetained : kNoRetained | kRetainedIfNew))) {
    if (filter.starts_with(kReserved)) {
      policy_.ListReserved(prefix, [&](const std::string& topic, absl::string_view payload) {
        ++scanned_;
        if (!payload.empty() && !sessions_.retained().contains(topic) && edge::IsTopic(topic) &&
            edge::Covers(filter, topic))
          sessions_.Retain(
              topic,
              sessions_.NewMessage({.topic = topic, .payload = payload, .qos = 1, .retain = true}));
      });
    }
    for (auto it = sessions_.retained().lower_bound(prefix);
         it != sessions_.retained().end() && absl::StartsWith(it->first, prefix); ++it) {
      ++scanned_;
      if (!edge::Covers(filter, it->first)) continue;
      Extend(retained.emplace_back(Delivery{.retain = true, .message = it->second}), subscription,
             it->second->qos);
      bytes += it->second->Cost() + Message::kDeliveryBytes;
    }
  }
  // A full session must be able to renew its subscription, or it would never drain.
  if (bytes > FreeBytes() || (bytes > 0 && session.bytes > 2 * FreeBytes())) return kOverQuota;
  sessions_.Subscribe(session, filter, subscription);
  for (Delivery& each : retained) sessions_.Enqueue(session, std::move(each));
  return static_cast<Reason>(subscription.options & kQosBits);
}

Session& Broker::OpenInternal(const std::string& name, const std::vector<std::string>& filters,
                              uint8_t qos) {
  Session* const found = sessions_.Find(name);
  Session& session = found != nullptr ? *found : sessions_.Create(name, true);
  session.expiry_seconds = Session::kNeverExpires;
  sessions_.Save(session);
  while (!session.subscriptions.empty())
    sessions_.Unsubscribe(session, std::string(session.subscriptions.begin()->first));
  for (const std::string& filter : filters)
    sessions_.Subscribe(session, filter, {static_cast<uint8_t>(qos | kRetainAsPublished)});
  return session;
}

void Broker::Recheck(const std::string& user) {
  for (const std::string& name : SessionsOf(user)) {
    Session& session = sessions_.all().at(name);
    for (auto it = session.subscriptions.begin(); it != session.subscriptions.end();) {
      const std::string filter = (it++)->first;
      if (!policy_.MaySubscribe(user, PlainFilter(filter))) sessions_.Unsubscribe(session, filter);
    }
    sessions_.ReleaseQueued(session, [&](const Delivery& each) {
      return !policy_.MaySubscribe(user, each.message->topic);
    });
  }
}

void Broker::Disconnect(const std::string& user, bool ends_sessions) {
  for (const std::string& name : SessionsOf(user)) {
    Session& session = sessions_.all().at(name);
    if (ends_sessions) {
      End(session, kNotAuthorized);
    } else if (session.connection != nullptr) {
      session.connection->Close(kNotAuthorized);
    }
  }
}

}  // namespace konsul::mqtt
