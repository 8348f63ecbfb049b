// The broker's state: sessions with their subscriptions and queues, and retained messages. Each
// change to a persistent part is also made in the journal (docs/internals/edge.md#journal).
//
// Owned by the broker. Nothing suspends.
#ifndef KONSUL_NET_MQTT_SESSIONS_H_
#define KONSUL_NET_MQTT_SESSIONS_H_

#include <list>
#include <map>
#include <set>

#include "core/record/field.h"
#include "net/mqtt/packet.h"
#include "storage/journal/journal.h"

namespace konsul::mqtt {

class Connection;
using record::Hidden;

// Its texts point into Message::bytes.
struct Content {
  absl::string_view topic, payload, properties = {}, user = {};
  uint8_t qos = 0;
  bool retain = false;
  std::optional<uint64_t> expiry_seconds = std::nullopt;
  Duration time{};  // of its arrival, since the Unix epoch

  static constexpr auto Fields() {
    return record::List(Hidden(&Content::topic, 0), Hidden(&Content::payload, 1),
                        Hidden(&Content::properties, 2), Hidden(&Content::user, 3),
                        Hidden(&Content::qos, 4), Hidden(&Content::retain, 5),
                        Hidden(&Content::expiry_seconds, 6), Hidden(&Content::time, 7));
  }
};

struct Message : Content {
  // About the memory of a message and of a delivery, with their journal rows.
  static constexpr size_t kOverheadBytes = 384, kDeliveryBytes = 384;
  size_t Cost() const { return bytes->size() + kOverheadBytes; }

  journal::Value bytes;
  uint64_t number = 0;
  Instant expires = Instant::Never();
  uint32_t deliveries = 0, stored_deliveries = 0;
};
using MessagePtr = std::shared_ptr<Message>;

struct Delivery {
  uint8_t qos = 0;
  bool retain = false;
  std::string subscription_ids = {};  // 4 bytes each
  std::string share = {};             // the filter of a shared subscription
  uint16_t id = 0;                    // 0: it was never sent
  bool received = false;              // PUBREC has arrived
  uint64_t message_number = 0, number = 0;
  MessagePtr message = nullptr;
  bool discarded = false;  // only its packet ID remains to be released

  static constexpr auto Fields() {
    using D = Delivery;
    return record::List(Hidden(&D::qos, 0), Hidden(&D::retain, 1), Hidden(&D::subscription_ids, 2),
                        Hidden(&D::share, 3), Hidden(&D::id, 4), Hidden(&D::received, 5),
                        Hidden(&D::message_number, 6), Hidden(&D::discarded, 7));
  }
};

struct Subscription {
  uint8_t options = 0;
  uint32_t id = 0;
  uint64_t last_used = 0;  // for round robin in a shared one

  static constexpr auto Fields() {
    return record::List(Hidden(&Subscription::options, 0), Hidden(&Subscription::id, 1));
  }
};

struct Session {
  static constexpr uint32_t kNeverExpires = UINT32_MAX;

  // "USER/CLIENT", or a name with "$" for the node's own consumers.
  std::string name;
  bool persistent = false;
  uint32_t expiry_seconds = 0, will_delay_seconds = 0;
  std::string will = {};  // an encoded Content

  uint64_t number = 0;
  std::map<std::string, Subscription> subscriptions = {};
  std::list<Delivery> queue = {};
  std::map<uint16_t, Delivery> in_flight = {};
  std::set<uint16_t> unreleased = {};  // the client's QoS 2 messages
  uint16_t last_id = 0;
  size_t bytes = 0;
  Connection* connection = nullptr;
  Instant disconnected = {};

  bool is_internal() const { return name.starts_with('$'); }
  absl::string_view user() const { return absl::string_view(name).substr(0, name.find('/')); }
  static constexpr auto Fields() {
    using S = Session;
    return record::List(Hidden(&S::name, 0), Hidden(&S::persistent, 1),
                        Hidden(&S::expiry_seconds, 2), Hidden(&S::will_delay_seconds, 3),
                        Hidden(&S::will, 4));
  }
};

// Without "$share/GROUP/". Empty if that part is malformed.
absl::string_view PlainFilter(absl::string_view filter);

class Sessions {
 public:
  // The subscriptions with one filter, by the numbers of their sessions.
  using Members = std::map<uint64_t, std::pair<Session*, Subscription*>>;
  using Retained = std::map<std::string, MessagePtr, std::less<>>;

  Sessions(const env::Clock& clock, journal::Journal& journal) : clock_(clock), journal_(journal) {}
  // DataLoss if the journal's rows do not fit together.
  absl::Status Load();

  MessagePtr NewMessage(Content content);

  Session* Find(const std::string& name);
  Session& Create(const std::string& name, bool persistent);
  void Save(const Session& session);
  void Erase(Session& session);

  void Subscribe(Session& session, const std::string& filter, const Subscription& subscription);
  bool Unsubscribe(Session& session, const std::string& filter);
  void Match(absl::string_view topic,
             absl::FunctionRef<void(const std::string& filter, const Members&)> visit) const;

  void Enqueue(Session& session, Delivery delivery);
  void Save(const Session& session, const Delivery& delivery);
  // Before the caller removes it from `queue` or `in_flight`.
  void Release(Session& session, const Delivery& delivery);
  void ReleaseQueued(Session& session, absl::FunctionRef<bool(const Delivery&)> selects);
  // Returns whether that is a change.
  bool SetUnreleased(Session& session, uint16_t id, bool unreleased);

  // Null removes it. The node stores those of reserved topics itself, so they are only cached.
  void Retain(const std::string& topic, const MessagePtr& message);

  std::map<std::string, Session>& all() { return sessions_; }
  const Retained& retained() const { return retained_; }
  size_t queued_bytes() const { return queued_bytes_; }
  size_t retained_bytes() const { return retained_bytes_; }
  size_t subscriptions() const { return subscriptions_; }

 private:
  absl::StatusOr<MessagePtr> Parse(journal::Value bytes, uint64_t number);
  absl::Status LoadRow(Session*& session, absl::string_view key, const std::string& value,
                       const std::map<uint64_t, MessagePtr>& messages);
  void Count(Session& session, const Delivery& delivery);
  void Put(const std::string& key, std::string value);

  const env::Clock& clock_;
  journal::Journal& journal_;
  std::map<std::string, Session> sessions_;
  std::map<std::string, std::map<std::string, Members>> index_;  // by plain and by full filter
  Retained retained_;
  uint64_t last_number_ = 0;
  size_t queued_bytes_ = 0, retained_bytes_ = 0, subscriptions_ = 0;
  bool loading_ = false;
};

inline constexpr char kReserved[] = "$konsul/";

}  // namespace konsul::mqtt

#endif  // KONSUL_NET_MQTT_SESSIONS_H_
