// One MQTT connection: a client's, or the bridge's, which sends its session's messages in the same
// way. Output that depends on the journal waits for its sync, in order.
//
// Owned by its reader and its writer, which belong to the broker's group, and have a stack only
// while they work. Only RunBridge suspends.
#ifndef KONSUL_NET_MQTT_CONNECTION_H_
#define KONSUL_NET_MQTT_CONNECTION_H_

#include "core/env/backoff.h"
#include "net/mqtt/broker.h"

namespace konsul::mqtt {

struct BridgeOptions {
  env::Endpoint to;
  std::vector<std::string> filters;
  std::string client_id, user, password, prefix;
  uint8_t qos = 2;
  uint16_t in_flight = 20;
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  static void Accept(Broker& broker, std::unique_ptr<env::Stream> stream, env::NodeTls* tls);
  // Forwards the session's messages until it is cancelled. `error` is empty while it is connected.
  static void RunBridge(Broker& broker, Session& session, env::Network& network,
                        const BridgeOptions& options, std::string& error);

  Connection(Broker& broker, std::unique_ptr<env::Stream> stream);
  ~Connection();

  // Sends what the session has queued, as far as the client's limits allow.
  void Pump();
  // Detaches the session, which may end. kUnspecified and kSuccess send nothing.
  void Close(Reason reason);

 private:
  void AwaitInput();
  void Read();
  void Consume(absl::string_view bytes);
  void Handle(Packet packet);
  void HandleConnect(const Packet& connect);
  void HandleConnack(const Packet& connack);
  void Adopt(Session& session);
  void HandlePublish(Packet packet);
  void HandleAcknowledgement(const Packet& packet);
  void HandleFilters(const Packet& packet);
  void HandleDisconnect(const Packet& packet);
  // False if it has to wait.
  bool TryPublish(const Packet& packet);
  bool IsReading() const;

  // False if the client takes no packet of that size.
  bool SendDelivery(const Delivery& delivery, bool duplicate, bool with_alias = true);
  void Send(const Packet& packet, bool after_sync);
  void Flush();
  void Write();

  Broker& broker_;
  const env::Env& env_;
  const std::unique_ptr<env::Stream> stream_;
  std::vector<std::string> names_;  // of its certificate
  std::string label_;               // for the log
  Session* session_ = nullptr;      // from the CONNACK until Close
  Session* bridged_ = nullptr;
  const BridgeOptions* bridge_ = nullptr;
  std::optional<Reason> closed_;
  Instant deadline_;
  fiber::WaitList changed_;  // it was adopted or closed

  // The peer's settings.
  uint8_t version_ = kV311;
  Duration silence_max_{};
  size_t window_ = 256, packet_bytes_max_ = SIZE_MAX, aliases_max_ = 0;

  std::string input_;  // an incomplete packet
  std::map<uint32_t, std::string> peer_aliases_;
  std::list<Packet> waiting_;  // messages without room
  size_t waiting_bytes_ = 0;
  env::Backoff retries_{2ms, 1s};

  std::vector<uint16_t> resend_;  // in flight on an earlier connection; the oldest last
  std::map<std::string, uint32_t> aliases_;
  std::string output_, sending_;
  bool output_needs_sync_ = false, writing_ = false;
  uint64_t sending_position_ = 0;
};

}  // namespace konsul::mqtt

#endif  // KONSUL_NET_MQTT_CONNECTION_H_
