#include "net/mqtt/sessions.h"

#include "absl/strings/strip.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/record/codec_impl.h"
#include "core/state/meta.h"

namespace konsul::mqtt {
namespace {

using state::EncodeU64;

constexpr char kMessageRow[] = "M", kRetainedRow[] = "R", kSessionRow[] = "S";
// These follow the key of their session.
constexpr char kFilterPart = 'f', kDeliveryPart = 'q', kUnreleasedPart = 'u';

std::string RowOf(const Session& session) { return kSessionRow + EncodeU64(session.number); }
std::string RowOf(const Session& session, char part, const std::string& rest) {
  return RowOf(session) + part + rest;
}

bool IsStored(const Session& session, const Delivery& delivery) {
  return session.persistent && delivery.qos > 0;
}

}  // namespace

absl::string_view PlainFilter(absl::string_view filter) {
  if (!absl::ConsumePrefix(&filter, "$share/")) return filter;
  const size_t end = filter.find_first_of("/+#");
  return end == 0 || end == filter.npos || filter[end] != '/' ? "" : filter.substr(end + 1);
}

absl::StatusOr<MessagePtr> Sessions::Parse(journal::Value bytes, uint64_t number) {
  KONSUL_ASSIGN_OR_RETURN(const Content content, record::Decode<Content>(*bytes));
  auto message = std::make_shared<Message>(Message{content, std::move(bytes), number});
  last_number_ = std::max(last_number_, number);
  if (content.expiry_seconds) {
    const Duration age = std::max(Duration(clock_.WallNow().ns), content.time) - content.time;
    message->expires = clock_.Now() + std::chrono::seconds(*content.expiry_seconds) - age;
  }
  return message;
}

MessagePtr Sessions::NewMessage(Content content) {
  content.time = Duration(clock_.WallNow().ns);
  return Parse(std::make_shared<const std::string>(record::Encode(content)), last_number_ + 1)
      .value();
}

absl::Status Sessions::LoadRow(Session*& session, absl::string_view key, const std::string& value,
                               const std::map<uint64_t, MessagePtr>& messages) {
  const uint64_t number = state::DecodeU64(key.substr(0, 8)).value_or(0);
  if (key.size() <= 8) {
    KONSUL_ASSIGN_OR_RETURN(const Session stored, record::Decode<Session>(value));
    session = &(sessions_[stored.name] = stored);
    session->number = number;
    session->disconnected = clock_.Now();
    last_number_ = std::max(last_number_, number);
    return absl::OkStatus();
  }
  if (session == nullptr || session->number != number)
    return absl::DataLossError("a session is missing");
  const uint64_t item = state::DecodeU64(key.substr(9)).value_or(0);
  if (key[8] == kUnreleasedPart) {
    session->unreleased.insert(item);
  } else if (key[8] == kFilterPart) {
    KONSUL_ASSIGN_OR_RETURN(const auto subscription, record::Decode<Subscription>(value));
    Subscribe(*session, std::string(key.substr(9)), subscription);
  } else {
    KONSUL_ASSIGN_OR_RETURN(Delivery delivery, record::Decode<Delivery>(value));
    if (!messages.contains(delivery.message_number))
      return absl::DataLossError("a message is missing");
    delivery.message = messages.at(delivery.message_number);
    delivery.number = item;
    last_number_ = std::max(last_number_, item);
    Count(*session, delivery);
    (delivery.id == 0 ? session->queue.emplace_back() : session->in_flight[delivery.id]) = delivery;
  }
  return absl::OkStatus();
}

absl::Status Sessions::Load() {
  loading_ = true;
  absl::Status status;
  const auto parse = [&](const journal::Value& value, uint64_t number) {
    const auto message = Parse(value, number);
    status.Update(message.status());
    return message.value_or(nullptr);
  };
  std::map<uint64_t, MessagePtr> messages;
  journal_.Scan(kMessageRow, [&](absl::string_view key, const journal::Value& value) {
    if (const MessagePtr message = parse(value, state::DecodeU64(key).value_or(0)))
      messages[message->number] = message;
    return true;
  });
  journal_.Scan(kRetainedRow, [&](absl::string_view topic, const journal::Value& value) {
    Retain(std::string(topic), parse(value, last_number_ + 1));
    return true;
  });
  Session* session = nullptr;
  journal_.Scan(kSessionRow, [&](absl::string_view key, const journal::Value& value) {
    status.Update(LoadRow(session, key, *value, messages));
    return true;
  });
  loading_ = false;
  return Annotate(status, "the MQTT state in the journal");
}

void Sessions::Put(const std::string& key, std::string value) {
  const journal::Value before = journal_.Get(key);
  if (!loading_ && (before == nullptr || *before != value)) journal_.Put(key, std::move(value));
}

Session* Sessions::Find(const std::string& name) {
  const auto found = sessions_.find(name);
  return found == sessions_.end() ? nullptr : &found->second;
}

Session& Sessions::Create(const std::string& name, bool persistent) {
  KONSUL_CHECK(!sessions_.contains(name), "a session exists twice");
  return sessions_[name] = {.name = name, .persistent = persistent, .number = ++last_number_};
}

void Sessions::Save(const Session& session) {
  if (!session.persistent && session.will.empty()) return journal_.Delete(RowOf(session));
  Put(RowOf(session), record::Encode(session));
}

void Sessions::Erase(Session& session) {
  while (!session.subscriptions.empty())
    Unsubscribe(session, std::string(session.subscriptions.begin()->first));
  while (!session.unreleased.empty()) SetUnreleased(session, *session.unreleased.begin(), false);
  for (const auto& [id, delivery] : session.in_flight) Release(session, delivery);
  for (const Delivery& delivery : session.queue) Release(session, delivery);
  KONSUL_CHECK(session.bytes == 0 && session.connection == nullptr, "a session ends while in use");
  journal_.Delete(RowOf(session));
  sessions_.erase(std::string(session.name));
}

void Sessions::Subscribe(Session& session, const std::string& filter,
                         const Subscription& subscription) {
  const auto [it, is_new] = session.subscriptions.insert_or_assign(filter, subscription);
  subscriptions_ += is_new;
  index_[std::string(PlainFilter(filter))][filter][session.number] = {&session, &it->second};
  if (session.persistent) Put(RowOf(session, kFilterPart, filter), record::Encode(subscription));
}

bool Sessions::Unsubscribe(Session& session, const std::string& filter) {
  if (session.subscriptions.erase(filter) == 0) return false;
  --subscriptions_;
  const auto groups = index_.find(std::string(PlainFilter(filter)));
  KONSUL_CHECK(groups != index_.end(), "a subscription is not indexed");
  Members& members = groups->second[filter];
  members.erase(session.number);
  if (members.empty()) groups->second.erase(filter);
  if (groups->second.empty()) index_.erase(groups);
  journal_.Delete(RowOf(session, kFilterPart, filter));
  return true;
}

// Walks the sorted filters as a tree of levels.
void Sessions::Match(absl::string_view topic,
                     absl::FunctionRef<void(const std::string&, const Members&)> visit) const {
  const auto found = [&](const std::string& plain) {
    const auto groups = index_.find(plain);
    if (groups == index_.end()) return;
    for (const auto& [filter, members] : groups->second) visit(filter, members);
  };
  std::vector<std::pair<std::string, size_t>> open(1);  // the beginning of filters, and of a level
  while (!open.empty()) {
    const auto [prefix, at] = std::move(open.back());
    open.pop_back();
    const auto first = index_.lower_bound(prefix);
    if (first == index_.end() || !first->first.starts_with(prefix)) continue;
    const bool wildcards = at > 0 || topic[0] != '$';
    if (wildcards) found(prefix + "#");
    if (at > topic.size()) continue;
    const size_t end = std::min(topic.find('/', at), topic.size());
    for (const absl::string_view level : {topic.substr(at, end - at), absl::string_view("+")}) {
      if (end == topic.size()) found(absl::StrCat(prefix, level));
      open.emplace_back(absl::StrCat(prefix, level, "/"), end + 1);
      if (!wildcards) break;
    }
  }
}

void Sessions::Count(Session& session, const Delivery& delivery) {
  Message& message = *delivery.message;
  session.bytes += message.Cost() + Message::kDeliveryBytes;
  queued_bytes_ += (message.deliveries++ == 0 ? message.Cost() : 0) + Message::kDeliveryBytes;
  if (IsStored(session, delivery) && message.stored_deliveries++ == 0 && !loading_)
    journal_.Put(kMessageRow + EncodeU64(message.number), message.bytes);
}

void Sessions::Enqueue(Session& session, Delivery delivery) {
  delivery.number = ++last_number_;
  delivery.message_number = delivery.message->number;
  Count(session, delivery);
  Save(session, session.queue.emplace_back(std::move(delivery)));
}

void Sessions::Save(const Session& session, const Delivery& delivery) {
  if (IsStored(session, delivery))
    journal_.Put(RowOf(session, kDeliveryPart, EncodeU64(delivery.number)),
                 record::Encode(delivery));
}

void Sessions::Release(Session& session, const Delivery& delivery) {
  Message& message = *delivery.message;
  KONSUL_CHECK(message.deliveries > 0 && session.bytes > message.Cost(),
               "a delivery is released twice");
  session.bytes -= message.Cost() + Message::kDeliveryBytes;
  queued_bytes_ -= (--message.deliveries == 0 ? message.Cost() : 0) + Message::kDeliveryBytes;
  if (!IsStored(session, delivery)) return;
  journal_.Delete(RowOf(session, kDeliveryPart, EncodeU64(delivery.number)));
  if (--message.stored_deliveries == 0) journal_.Delete(kMessageRow + EncodeU64(message.number));
}

void Sessions::ReleaseQueued(Session& session, absl::FunctionRef<bool(const Delivery&)> selects) {
  session.queue.remove_if(
      [&](const Delivery& each) { return selects(each) && (Release(session, each), true); });
}

bool Sessions::SetUnreleased(Session& session, uint16_t id, bool unreleased) {
  if (session.persistent) {
    const std::string row = RowOf(session, kUnreleasedPart, EncodeU64(id));
    unreleased ? Put(row, "") : journal_.Delete(row);
  }
  return unreleased ? session.unreleased.insert(id).second : session.unreleased.erase(id) > 0;
}

void Sessions::Retain(const std::string& topic, const MessagePtr& message) {
  const auto before = retained_.extract(topic);
  if (message != nullptr) retained_[topic] = message;
  if (topic.starts_with(kReserved)) return;
  if (before) retained_bytes_ -= before.mapped()->Cost();
  if (message != nullptr) retained_bytes_ += message->Cost();
  if (!loading_) journal_.Put(kRetainedRow + topic, message == nullptr ? nullptr : message->bytes);
}

}  // namespace konsul::mqtt

template struct konsul::record::Codec<konsul::mqtt::Content>;
