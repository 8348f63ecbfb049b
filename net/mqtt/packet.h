// The packets of MQTT 3.1.1 and 5 (OASIS), in both directions. Pure.
#ifndef KONSUL_NET_MQTT_PACKET_H_
#define KONSUL_NET_MQTT_PACKET_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::mqtt {

inline constexpr uint8_t kV311 = 4, kV5 = 5;

enum class Type : uint8_t {
  kConnect = 1,
  kConnack,
  kPublish,
  kPuback,
  kPubrec,
  kPubrel,
  kPubcomp,
  kSubscribe,
  kSuback,
  kUnsubscribe,
  kUnsuback,
  kPingreq,
  kPingresp,
  kDisconnect,
};

// Those of version 5, section 2.4.
enum Reason : uint8_t {
  kSuccess = 0x00,
  kNoSubscribers = 0x10,
  kNoSubscription = 0x11,
  kUnspecified = 0x80,  // this and all higher ones are failures
  kMalformed = 0x81,
  kProtocolError = 0x82,
  kUnsupportedVersion = 0x84,
  kBadClientId = 0x85,
  kBadLogin = 0x86,
  kNotAuthorized = 0x87,
  kUnavailable = 0x88,
  kBadAuthMethod = 0x8c,
  kKeepAliveTimeout = 0x8d,
  kTakenOver = 0x8e,
  kBadFilter = 0x8f,
  kBadTopic = 0x90,
  kUnknownId = 0x92,
  kReceiveMaxExceeded = 0x93,
  kBadAlias = 0x94,
  kTooLarge = 0x95,
  kOverQuota = 0x97,
  kAdministrative = 0x98,
  kBadPayload = 0x99,
};
// For logs: "not authorized (0x87)".
std::string Describe(Reason reason);

// The numeric properties that the broker uses, section 2.2.2.2.
enum class Property : uint8_t {
  kMessageExpiry = 2,
  kSubscriptionId = 11,
  kSessionExpiry = 17,
  kWillDelay = 24,
  kReceiveMax = 33,
  kAliasMax = 34,
  kAlias = 35,
  kPacketBytesMax = 39,
};

// The bits of a subscription's options, section 3.8.3.1.
inline constexpr uint8_t kQosBits = 3, kNoLocal = 4, kRetainAsPublished = 8, kRetainedIfNew = 16,
                         kNoRetained = 32;

struct Packet {
  std::optional<uint32_t> Get(Property property) const;
  void Add(Property property, uint32_t value) { numbers.emplace_back(property, value); }

  Type type = Type::kPingreq;
  uint16_t id = 0;
  Reason reason = kSuccess;

  // PUBLISH, or the will of a CONNECT if it has a topic.
  std::string topic = {}, payload = {};
  uint8_t qos = 0;
  bool retain = false, duplicate = false;
  std::string forwarded = {};  // the encoded properties that subscribers receive unchanged

  // CONNECT and CONNACK.
  uint8_t version = 0;
  bool clean = false, session_present = false, has_auth_method = false;
  uint16_t keep_alive = 0;
  std::string client_id = {}, user = {}, password = {};

  std::vector<std::pair<std::string, uint8_t>> filters = {};  // with their options
  std::string reasons = {};                                   // of SUBACK and UNSUBACK
  std::vector<std::pair<Property, uint32_t>> numbers = {};

  friend bool operator==(const Packet&, const Packet&) = default;
};

// Takes the first packet from `input`, or nothing if it is incomplete. A CONNECT states its own
// version, which is set even after a failure, if it can be read.
std::optional<Reason> Decode(absl::string_view& input, uint8_t version, size_t bytes_max,
                             Packet& packet);
void Encode(const Packet& packet, uint8_t version, std::string& out);

}  // namespace konsul::mqtt

#endif  // KONSUL_NET_MQTT_PACKET_H_
