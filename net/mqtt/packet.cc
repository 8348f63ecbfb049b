#include "net/mqtt/packet.h"

#include <algorithm>
#include <array>

#include "absl/strings/str_cat.h"
#include "core/edge/store/topic.h"

namespace konsul::mqtt {
namespace {

// The first three are their sizes.
enum class Form : uint8_t { kByte = 1, kShort = 2, kLong = 4, kVarint, kText, kBytes, kPair };

template <typename... Types>
constexpr uint16_t In(Types... types) {
  return ((1 << static_cast<int>(types)) | ...);
}

struct PropertyRule {
  uint8_t id;
  Form form;
  uint16_t packets;
  bool forwarded = false;
  uint32_t least = 0;
};

constexpr Type kWill{0};
constexpr uint8_t kResponseTopic = 8, kAssignedId = 18, kAuthMethod = 21, kAuthData = 22,
                  kUserProperty = 38;
constexpr uint16_t kInMessages = In(Type::kPublish, kWill), kInConnect = In(Type::kConnect),
                   kInConnack = In(Type::kConnack), kInHandshake = kInConnect | kInConnack;
// Of a CONNACK, only those that this broker sends: the bridge uses 3.1.1.
constexpr PropertyRule kRules[] = {
    {1, Form::kByte, kInMessages, true},
    {2, Form::kLong, kInMessages},
    {3, Form::kText, kInMessages, true},
    {kResponseTopic, Form::kText, kInMessages, true},
    {9, Form::kBytes, kInMessages, true},
    {11, Form::kVarint, In(Type::kPublish, Type::kSubscribe), false, 1},
    {17, Form::kLong, kInHandshake | In(Type::kDisconnect)},
    {kAssignedId, Form::kText, kInConnack},
    {kAuthMethod, Form::kText, kInConnect},
    {kAuthData, Form::kBytes, kInConnect},
    {23, Form::kByte, kInConnect},
    {24, Form::kLong, In(kWill)},
    {25, Form::kByte, kInConnect},
    {28, Form::kText, In(Type::kDisconnect)},
    {31, Form::kText,
     In(Type::kPuback, Type::kPubrec, Type::kPubrel, Type::kPubcomp, Type::kDisconnect)},
    {33, Form::kShort, kInHandshake, false, 1},
    {34, Form::kShort, kInHandshake},
    {35, Form::kShort, In(Type::kPublish)},
    {kUserProperty, Form::kPair, UINT16_MAX, true},
    {39, Form::kLong, kInHandshake, false, 1},
};

// By the return code of a 3.1.1 CONNACK.
constexpr std::array kReturnCodes = {kSuccess,     kUnsupportedVersion, kBadClientId,
                                     kUnavailable, kBadLogin,           kNotAuthorized};

const PropertyRule* RuleOf(uint32_t id) {
  const auto* rule = std::ranges::find(kRules, id, &PropertyRule::id);
  return rule == std::end(kRules) ? nullptr : rule;
}

uint8_t FixedFlags(Type type) {
  return In(type) & In(Type::kPubrel, Type::kSubscribe, Type::kUnsubscribe) ? 2 : 0;
}

// Keeps the first error, after which everything reads as empty.
struct Input {
  bool Require(bool holds, Reason otherwise = kMalformed) {
    if (!holds && error == kSuccess) error = otherwise, rest = {};
    return holds;
  }
  absl::string_view Take(size_t size) {
    if (!Require(size <= rest.size())) return {};
    return std::exchange(rest, rest.substr(size)).substr(0, size);
  }
  uint32_t Number(size_t size) {
    uint32_t value = 0;
    for (const char byte : Take(size)) value = value << 8 | static_cast<uint8_t>(byte);
    return value;
  }
  uint32_t Varint() {
    uint32_t value = 0;
    for (int shift = 0; Require(shift < 28); shift += 7) {
      const uint32_t byte = Number(1);
      value |= (byte & 127) << shift;
      if (byte < 128) break;
    }
    return value;
  }
  std::string Bytes() { return std::string(Take(Number(2))); }
  std::string Text() {
    std::string text = Bytes();
    Require(edge::IsMqttText(text));
    return text;
  }
  uint16_t Id() {
    const uint32_t id = Number(2);
    Require(id != 0, kProtocolError);
    return id;
  }

  absl::string_view rest;
  uint8_t version = 0;
  Reason error = kSuccess;
};

void ReadProperties(Input& outer, Type place, Packet& packet) {
  if (outer.version != kV5) return;
  Input in{outer.Take(outer.Varint())};
  uint64_t seen = 0;
  while (!in.rest.empty()) {
    const absl::string_view start = in.rest;
    const PropertyRule* rule = RuleOf(in.Number(1));
    in.Require(rule != nullptr && (rule->packets & In(place)));
    if (rule == nullptr) break;
    const bool repeats =
        rule->id == kUserProperty || (rule->form == Form::kVarint && place == Type::kPublish);
    in.Require(repeats || !(seen >> rule->id & 1), kProtocolError);
    seen |= uint64_t{1} << rule->id;
    if (rule->form <= Form::kVarint) {
      const uint32_t value =
          rule->form == Form::kVarint ? in.Varint() : in.Number(static_cast<size_t>(rule->form));
      in.Require(value >= rule->least && (rule->form != Form::kByte || value <= 1), kProtocolError);
      if (!rule->forwarded) packet.Add(Property{rule->id}, value);
    } else {
      const std::string text = rule->form == Form::kBytes ? in.Bytes() : in.Text();
      if (rule->form == Form::kPair) in.Text();
      if (rule->id == kAssignedId) packet.client_id = text;
      in.Require(rule->id != kResponseTopic || edge::IsTopic(text), kProtocolError);
    }
    if (rule->forwarded && (In(place) & kInMessages))
      packet.forwarded.append(start.data(), start.size() - in.rest.size());
  }
  packet.has_auth_method |= (seen >> kAuthMethod & 1) != 0;
  in.Require(packet.has_auth_method || !(seen >> kAuthData & 1), kProtocolError);
  outer.Require(in.error == kSuccess, in.error);
}

void ReadVersion(Input& in, Packet& packet) {
  const std::string name = in.Bytes();
  in.Require(name == "MQTT" || name == "MQIsdp");
  in.version = packet.version = in.Number(1);
  in.Require(name == "MQTT" && (in.version == kV311 || in.version == kV5), kUnsupportedVersion);
}

void ReadConnect(Input& in, Packet& packet) {
  ReadVersion(in, packet);
  const uint32_t flags = in.Number(1);
  const bool has_will = flags & 4, has_password = flags & 64, has_user = flags & 128;
  packet.clean = flags & 2;
  packet.qos = flags >> 3 & 3;
  packet.retain = flags & 32;
  in.Require(!(flags & 1) && packet.qos < 3 && (has_will || (packet.qos == 0 && !packet.retain)));
  in.Require(in.version == kV5 || has_user || !has_password);
  packet.keep_alive = in.Number(2);
  ReadProperties(in, Type::kConnect, packet);
  packet.client_id = in.Text();
  if (has_will) {
    ReadProperties(in, kWill, packet);
    packet.topic = in.Text();
    in.Require(edge::IsTopic(packet.topic), kBadTopic);
    packet.payload = in.Bytes();
  }
  if (has_user) packet.user = in.Text();
  if (has_password) packet.password = in.Bytes();
}

void ReadPublish(Input& in, uint8_t flags, Packet& packet) {
  packet.retain = flags & 1;
  packet.qos = flags >> 1 & 3;
  packet.duplicate = flags & 8;
  in.Require(packet.qos < 3 && (packet.qos > 0 || !packet.duplicate));
  packet.topic = in.Text();
  in.Require(packet.topic.find_first_of("+#") == packet.topic.npos, kBadTopic);
  if (packet.qos > 0) packet.id = in.Id();
  ReadProperties(in, packet.type, packet);
  in.Require(!packet.topic.empty() || packet.Get(Property::kAlias), kProtocolError);
  packet.payload = std::string(in.Take(in.rest.size()));
}

void ReadFilters(Input& in, Packet& packet) {
  in.Require(!in.rest.empty(), kProtocolError);
  while (!in.rest.empty()) {
    auto& [filter, options] = packet.filters.emplace_back(in.Text(), 0);
    if (packet.type == Type::kSubscribe) options = in.Number(1);
    in.Require(options < (in.version == kV5 ? 64 : 3));
    in.Require((options & kQosBits) < 3 && options < (kRetainedIfNew | kNoRetained),
               kProtocolError);
    in.Require(!(options & kNoLocal) || !filter.starts_with("$share/"), kProtocolError);
  }
}

void ReadBody(Input& in, uint8_t flags, Packet& packet) {
  const Type type = packet.type;
  if (type == Type::kPublish) return ReadPublish(in, flags, packet);
  in.Require(type != kWill && flags == FixedFlags(type));
  in.Require(type <= Type::kDisconnect, kProtocolError);
  if (type == Type::kConnect) return ReadConnect(in, packet);
  if (type == Type::kPingreq || type == Type::kPingresp) return;
  if (type == Type::kConnack) {
    packet.session_present = in.Number(1) & 1;
    const uint8_t code = in.Number(1);
    packet.reason = in.version == kV5            ? Reason{code}
                    : code < kReturnCodes.size() ? kReturnCodes[code]
                                                 : kUnavailable;
    return ReadProperties(in, type, packet);
  }
  if (type != Type::kDisconnect) packet.id = in.Id();
  if (type < Type::kSubscribe || type == Type::kDisconnect) {
    if (in.version == kV5 && !in.rest.empty()) packet.reason = static_cast<Reason>(in.Number(1));
    if (!in.rest.empty()) ReadProperties(in, type, packet);
    return;
  }
  ReadProperties(in, type, packet);
  if (type == Type::kSubscribe || type == Type::kUnsubscribe) return ReadFilters(in, packet);
  packet.reasons = std::string(in.Take(in.rest.size()));
}

struct Output {
  void Number(uint32_t value, size_t size) {
    while (size-- > 0) bytes.push_back(static_cast<char>(value >> 8 * size));
  }
  void Varint(size_t value) {
    for (; value >= 128; value >>= 7) Number(value | 128, 1);
    Number(value, 1);
  }
  void Text(const std::string& text) {
    Number(text.size(), 2);
    bytes += text;
  }
  void Properties(Type place, const Packet& packet) {
    if (version != kV5) return;
    Output list{In(place) & kInMessages ? packet.forwarded : ""};
    for (const auto& [property, value] : packet.numbers) {
      const PropertyRule* rule = RuleOf(static_cast<uint32_t>(property));
      if (rule == nullptr || !(rule->packets & In(place))) continue;
      list.Number(rule->id, 1);
      rule->form == Form::kVarint ? list.Varint(value)
                                  : list.Number(value, static_cast<size_t>(rule->form));
    }
    if (place == Type::kConnack && !packet.client_id.empty()) {
      list.Number(kAssignedId, 1);
      list.Text(packet.client_id);
    }
    Varint(list.bytes.size());
    bytes += list.bytes;
  }

  std::string bytes;
  uint8_t version = 0;
};

void WriteConnect(const Packet& packet, Output& out) {
  const bool has_will = !packet.topic.empty(), has_password = !packet.password.empty();
  const bool has_user = has_password || !packet.user.empty();
  out.Text("MQTT");
  out.Number(out.version, 1);
  out.Number(packet.clean << 1 | has_will << 2 | packet.qos << 3 | packet.retain << 5 |
                 has_password << 6 | has_user << 7,
             1);
  out.Number(packet.keep_alive, 2);
  out.Properties(Type::kConnect, packet);
  out.Text(packet.client_id);
  if (has_will) {
    out.Properties(kWill, packet);
    out.Text(packet.topic);
    out.Text(packet.payload);
  }
  if (has_user) out.Text(packet.user);
  if (has_password) out.Text(packet.password);
}

void WriteBody(const Packet& packet, Output& out) {
  const Type type = packet.type;
  if (type == Type::kConnect) return WriteConnect(packet, out);
  if (type == Type::kPublish) out.Text(packet.topic);
  if (packet.id != 0) out.Number(packet.id, 2);
  if (type == Type::kConnack) {
    const size_t code = std::ranges::find(kReturnCodes, packet.reason) - kReturnCodes.begin();
    out.Number(packet.session_present, 1);
    out.Number(out.version == kV5           ? size_t{packet.reason}
               : code < kReturnCodes.size() ? code
                                            : 3,
               1);
  } else if (type != Type::kPublish && (type < Type::kSubscribe || type > Type::kUnsuback)) {
    if (out.version == kV5 && (packet.reason != kSuccess || !packet.numbers.empty()))
      out.Number(packet.reason, 1);
    if (packet.numbers.empty()) return;
  }
  out.Properties(type, packet);
  for (const auto& [filter, options] : packet.filters) {
    out.Text(filter);
    if (type == Type::kSubscribe) out.Number(options, 1);
  }
  absl::StrAppend(&out.bytes, packet.reasons, packet.payload);
}

}  // namespace

std::string Describe(Reason reason) {
  static constexpr std::pair<Reason, const char*> kNames[] = {
      {kUnspecified, "connection lost"},
      {kMalformed, "malformed packet"},
      {kUnsupportedVersion, "unsupported protocol version"},
      {kBadClientId, "invalid client ID"},
      {kBadLogin, "bad user name or password"},
      {kNotAuthorized, "not authorized"},
      {kUnavailable, "server unavailable"},
      {kKeepAliveTimeout, "timeout"},
      {kTakenOver, "session taken over"},
      {kTooLarge, "packet too large"},
      {kOverQuota, "quota exceeded"},
      {kAdministrative, "session deleted"},
      {kBadPayload, "invalid payload"}};
  const auto* found =
      std::ranges::find(kNames, reason, [](const auto& each) { return each.first; });
  return absl::StrCat(found == std::end(kNames) ? "protocol error" : found->second, " (0x",
                      absl::Hex(int{reason}), ")");
}

std::optional<uint32_t> Packet::Get(Property property) const {
  for (const auto& [each, value] : numbers) {
    if (each == property) return value;
  }
  return std::nullopt;
}

std::optional<Reason> Decode(absl::string_view& input, uint8_t version, size_t bytes_max,
                             Packet& packet) {
  constexpr size_t kHeaderBytesMax = 5, kVersionBytes = 7;
  Input header{input};
  const uint8_t first = header.Number(1);
  const size_t size = header.Varint();
  if (header.error != kSuccess)
    return input.size() < kHeaderBytesMax ? std::nullopt : std::optional(kMalformed);
  packet.type = static_cast<Type>(first >> 4);
  if (input.size() - header.rest.size() + size > bytes_max) {
    if (packet.type == Type::kConnect && header.rest.size() >= kVersionBytes)
      ReadVersion(header, packet);
    return kTooLarge;
  }
  if (header.rest.size() < size) return std::nullopt;
  Input body{header.Take(size), version};
  input = header.rest;
  ReadBody(body, first & 15, packet);
  body.Require(body.rest.empty());
  return body.error;
}

void Encode(const Packet& packet, uint8_t version, std::string& out) {
  Output header, body{.version = version};
  WriteBody(packet, body);
  const int flags = packet.type == Type::kPublish
                        ? packet.duplicate << 3 | packet.qos << 1 | int{packet.retain}
                        : FixedFlags(packet.type);
  header.Number(static_cast<int>(packet.type) << 4 | flags, 1);
  header.Varint(body.bytes.size());
  absl::StrAppend(&out, header.bytes, body.bytes);
}

}  // namespace konsul::mqtt
