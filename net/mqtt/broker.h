// A single-node MQTT broker (docs/reference/edge.md#mqtt): routing, back-pressure and the lifetime
// of sessions. connection.h speaks the protocol.
//
// Owned by the composition root; the journal and the policy outlive it. Only Run, Serve and the
// destructor suspend.
#ifndef KONSUL_NET_MQTT_BROKER_H_
#define KONSUL_NET_MQTT_BROKER_H_

#include "core/env/node_tls.h"
#include "net/mqtt/sessions.h"

namespace konsul::mqtt {

inline constexpr size_t kPacketBytesMax = 1 << 20;

// Users and their rights. The anonymous user has an empty name. Nothing may suspend.
class Policy {
 public:
  virtual ~Policy() = default;
  // `names` are those of a verified certificate. Sets `user`, which has no "/" or "$".
  virtual Reason Login(const Packet& connect, const std::vector<std::string>& names,
                       std::string& user) = 0;
  virtual Reason CheckPublish(const Content& message) const = 0;
  virtual bool MaySubscribe(absl::string_view user, absl::string_view filter) const = 0;
  virtual void OnConnection(absl::string_view user, bool opened) = 0;
  virtual void OnMessage(const Content& message) = 0;
  // Visits the present values of the reserved topics that begin with `prefix`, and maybe more.
  virtual void ListReserved(
      absl::string_view prefix,
      absl::FunctionRef<void(const std::string& topic, absl::string_view payload)> visit) const = 0;
};

class Broker {
 public:
  struct Options {
    size_t queue_bytes = 64 << 20;  // retained messages may take a quarter of this on top
    size_t connections_max = 10'000;
  };
  struct Stats {
    size_t connections = 0;
    uint64_t dropped = 0, delayed = 0;  // messages
  };

  Broker(const env::Env& env, journal::Journal& journal, Policy& policy, const Options& options)
      : env_(env),
        options_(options),
        journal_(journal),
        policy_(policy),
        sessions_(env.clock, journal),
        fibers_(env.scheduler) {}

  // Once, before all else. DataLoss.
  absl::Status Load() { return sessions_.Load(); }
  // Publishes delayed wills, and expires sessions and messages, until it is cancelled.
  void Run();
  // Accepts connections until it is cancelled. `tls` may be null.
  void Serve(env::Listener& listener, env::NodeTls* tls);

  // A reserved topic has a new value.
  void Announce(const std::string& topic, absl::string_view payload);
  // The persistent session of a consumer within the node, with exactly these subscriptions.
  Session& OpenInternal(const std::string& name, const std::vector<std::string>& filters,
                        uint8_t qos);
  // Removes the subscriptions and queued messages that the policy no longer allows.
  void Recheck(const std::string& user);
  void Disconnect(const std::string& user, bool ends_sessions);
  // An internal session that has subscriptions only loses its messages.
  void End(Session& session, Reason reason);

  Sessions& sessions() { return sessions_; }
  const Stats& stats() const { return stats_; }

 private:
  friend class Connection;
  using Targets = std::vector<std::pair<Session*, Delivery>>;

  // Fills in the CONNACK. Null if that is a refusal.
  Session* Attach(const Packet& connect, const std::vector<std::string>& names, Packet& connack);
  void Detach(Session& session);
  // Nothing: there is no room yet. May close any connection, including the publisher's.
  std::optional<Reason> Publish(const Packet& packet, const Session& from);
  Reason Subscribe(Session& session, const std::string& filter, const Subscription& subscription);

  std::vector<std::string> SessionsOf(const std::string& user);
  size_t FreeBytes() const;
  bool HasRoom(const Session& session, const Message& message, uint8_t qos) const;
  bool CanRetain(const Message& message) const;
  // With `share`, only within that shared subscription.
  Targets Route(const MessagePtr& message, uint64_t from, const std::string& share = "");
  void Deliver(Targets targets);
  // For messages that cannot wait.
  void DeliverWhereRoom(Targets targets);
  void Accept(const MessagePtr& message);
  void PublishWill(Session& session);
  void Expire(Session& session);

  const env::Env env_;
  const Options options_;
  journal::Journal& journal_;
  Policy& policy_;
  Sessions sessions_;
  Stats stats_;
  uint64_t routed_ = 0;
  size_t scanned_ = 0;  // retained messages, since a subscriber last yielded
  Instant log_at_ = Instant::Past();
  std::vector<std::string> buffers_;  // for reading; idle connections have none
  fiber::Group fibers_;
};

}  // namespace konsul::mqtt

#endif  // KONSUL_NET_MQTT_BROKER_H_
