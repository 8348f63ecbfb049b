#include "net/gossip/codec.h"

#include <bit>
#include <utility>

#include "absl/strings/str_cat.h"
#include "net/gossip/bytes.h"

namespace konsul::gossip {
namespace {

constexpr uint64_t kVersion = 1;

constexpr uint64_t kStateBits = 3;
constexpr uint64_t kHasProfile = 4;
constexpr uint64_t kHasAge = 8;

constexpr size_t kRefusalMax = 1024;
constexpr int kMarkBytes = 8;
// They begin at the time in milliseconds; beyond this there would be none left to refute with.
constexpr uint64_t kIncarnationMax = uint64_t{1} << 56;
constexpr uint64_t kAgeMaxMs = uint64_t{1} << 40;  // 35 years

absl::Status Malformed(absl::string_view what) {
  return absl::InvalidArgumentError(absl::StrCat("malformed gossip: ", what));
}

// ---- News.

void Put(const Profile& profile, Writer& out) {
  out.Text(profile.id);
  out.Text(profile.address.host);
  out.Fixed(profile.address.port, 2);
  out.Text(profile.datacenter);
  out.Text(profile.role);
  out.Fixed(profile.protocol_min, 1);
  out.Fixed(profile.protocol_max, 1);
  out.Fixed(profile.protocol, 1);
  out.Varint(profile.since_ms);
  out.Varint(profile.tags.size());
  for (const auto& [key, value] : profile.tags) {
    out.Text(key);
    out.Text(value);
  }
}

void Put(const News& news, Writer& out) {
  out.Fixed(static_cast<uint64_t>(news.state) | (news.profile != nullptr ? kHasProfile : 0) |
                (news.age != Duration{} ? kHasAge : 0),
            1);
  out.Text(news.name);
  if (news.profile == nullptr) out.Fixed(news.holder, 4);
  out.Varint(news.incarnation);
  out.Text(news.from);
  if (news.profile != nullptr) Put(*news.profile, out);
  if (news.age != Duration{}) out.Varint(static_cast<uint64_t>(ToMillis(news.age)));
}

Profile GetProfile(Reader& in, const std::string& name) {
  Profile profile;
  profile.name = name;
  profile.id = in.Text(Profile::kTextMax);
  profile.address.host = in.Text(Profile::kTextMax);
  profile.address.port = static_cast<uint16_t>(in.Fixed(2));
  profile.datacenter = in.Text(Profile::kTextMax);
  profile.role = in.Text(Profile::kTextMax);
  profile.protocol_min = static_cast<uint8_t>(in.Fixed(1));
  profile.protocol_max = static_cast<uint8_t>(in.Fixed(1));
  profile.protocol = static_cast<uint8_t>(in.Fixed(1));
  profile.since_ms = in.Varint(kIncarnationMax);
  for (uint64_t tags = in.Varint(Profile::kTagsMax); tags > 0 && in.ok(); --tags) {
    std::string key = in.Text(Profile::kTextMax);
    profile.tags[std::move(key)] = in.Text(Profile::kTextMax);
  }
  return profile;
}

News GetNews(Reader& in) {
  News news;
  const uint64_t head = in.Fixed(1);
  if (head > (kStateBits | kHasProfile | kHasAge)) in.Fail();
  news.state = static_cast<State>(head & kStateBits);
  const bool has_profile = (head & kHasProfile) != 0;
  news.name = in.Text(Profile::kNameMax);
  if (!has_profile) news.holder = static_cast<uint32_t>(in.Fixed(4));
  news.incarnation = in.Varint(kIncarnationMax);
  news.from = in.Text(Profile::kNameMax);
  if (has_profile) {
    Profile profile = GetProfile(in, news.name);
    if (!CheckProfile(profile).ok()) in.Fail();
    news.holder = HolderOf(profile.id);
    news.profile = std::make_shared<const Profile>(std::move(profile));
  } else if (news.state == State::kAlive) {
    in.Fail();
  }
  if ((head & kHasAge) != 0) {
    news.age = std::chrono::milliseconds(static_cast<int64_t>(in.Varint(kAgeMaxMs)));
  }
  if (news.name.empty()) in.Fail();
  return news;
}

// To the end.
std::vector<News> GetAllNews(Reader& in) {
  std::vector<News> news;
  while (!in.at_end()) news.push_back(GetNews(in));
  return news;
}

// ---- Datagrams. The order of the alternatives is that of the numbers on the wire.

struct BodyWriter {
  Writer& out;

  void operator()(std::monostate) const {}
  void operator()(const Ping& ping) const {
    out.Fixed(ping.seq, 4);
    out.Text(ping.name);
  }
  void operator()(const PingRequest& request) const {
    out.Fixed(request.seq, 4);
    out.Text(request.name);
    out.Text(request.address.host);
    out.Fixed(request.address.port, 2);
  }
  void operator()(const Ack& ack) const {
    out.Fixed(ack.seq, 4);
    out.Fixed(ack.coordinate ? 1 : 0, 1);
    if (!ack.coordinate) return;
    for (const double each : ack.coordinate->vec) PutNumber(each);
    PutNumber(ack.coordinate->height);
    PutNumber(ack.coordinate->adjustment);
    PutNumber(ack.coordinate->error);
  }
  // Seven digits are more than networks are good for.
  void PutNumber(double number) const {
    out.Fixed(std::bit_cast<uint32_t>(static_cast<float>(number)), 4);
  }
  void operator()(const Nack& nack) const { out.Fixed(nack.seq, 4); }
};

Coordinate GetCoordinate(Reader& in) {
  const auto number = [&] {
    return static_cast<double>(std::bit_cast<float>(static_cast<uint32_t>(in.Fixed(4))));
  };
  Coordinate coordinate;
  for (double& each : coordinate.vec) each = number();
  coordinate.height = number();
  coordinate.adjustment = number();
  coordinate.error = number();
  return coordinate;
}

decltype(Packet::body) GetBody(Reader& in, uint64_t kind) {
  if (kind == 0) return {};
  const auto seq = static_cast<uint32_t>(in.Fixed(4));
  if (kind == 1) return Ping{seq, in.Text(Profile::kNameMax)};
  if (kind == 2) {
    PingRequest request{seq, in.Text(Profile::kNameMax), {}};
    request.address.host = in.Text(Profile::kTextMax);
    request.address.port = static_cast<uint16_t>(in.Fixed(2));
    return request;
  }
  if (kind == 3) {
    Ack ack{seq};
    if (in.Fixed(1) != 0) ack.coordinate = GetCoordinate(in);
    return ack;
  }
  if (kind == 4) return Nack{seq};
  in.Fail();
  return {};
}

// ---- Streams. Likewise.

struct MessageWriter {
  Writer& out;

  void operator()(const StatePart& part) const {
    out.Fixed(part.last ? 1 : 0, 1);
    for (const News& news : part.news) Put(news, out);
  }
  void operator()(const Refusal& refusal) const {
    out.Text(absl::string_view(refusal.text).substr(0, kRefusalMax));
  }
  void operator()(const KeyRequest& request) const {
    out.Fixed(static_cast<uint64_t>(request.kind), 1);
    out.Text(request.key);
  }
  void operator()(const KeyReply& reply) const {
    out.Text(absl::string_view(reply.error).substr(0, kRefusalMax));
    for (const std::string& key : reply.keys) out.Text(key);
  }
  void operator()(const Ping& ping) const { BodyWriter{out}(ping); }
  void operator()(const Ack& ack) const { BodyWriter{out}(ack); }
  void operator()(const MarksPart& part) const {
    out.Fixed(part.last ? 1 : 0, 1);
    for (const uint64_t mark : part.marks) out.Fixed(mark, kMarkBytes);
  }
};

Message GetMessage(Reader& in, uint64_t kind) {
  switch (kind) {
    case 0: {
      const bool last = in.Fixed(1) != 0;
      StatePart part{GetAllNews(in), last};
      for (const News& news : part.news) {
        if (news.profile == nullptr) in.Fail();
      }
      return part;
    }
    case 1:
      return Refusal{in.Text(kRefusalMax)};
    case 2: {
      const uint64_t what = in.Fixed(1);
      KeyRequest request{static_cast<KeyRequest::Kind>(what), in.Text(kKeyBytes)};
      const bool has_key = IsKeySize(request.key.size());
      if (what > static_cast<uint64_t>(KeyRequest::Kind::kRemove) || has_key != (what != 0)) {
        in.Fail();
      }
      return request;
    }
    case 3: {
      KeyReply reply{{}, in.Text(kRefusalMax)};
      while (!in.at_end()) reply.keys.push_back(in.Text(kKeyBytes));
      return reply;
    }
    case 4: {
      MarksPart part{{}, in.Fixed(1) != 0};
      while (!in.at_end()) part.marks.push_back(in.Fixed(kMarkBytes));
      return part;
    }
    case 5:
      return std::get<Ping>(GetBody(in, 1));
    case 6:
      return std::get<Ack>(GetBody(in, 3));
    default:
      in.Fail();
      return {};
  }
}

}  // namespace

std::string Encode(const Packet& packet) {
  Writer out;
  out.Fixed(kVersion, 1);
  out.Fixed(packet.body.index(), 1);
  std::visit(BodyWriter{out}, packet.body);
  for (const News& news : packet.news) Put(news, out);
  return out.Take();
}

absl::StatusOr<Packet> Decode(absl::string_view bytes) {
  Reader in(bytes);
  if (in.Fixed(1) != kVersion) return Malformed("not a packet of this version");
  const uint64_t kind = in.Fixed(1);
  Packet packet{GetBody(in, kind), {}};
  packet.news = GetAllNews(in);
  if (!in.ok()) return Malformed("a packet is cut off, or exceeds a limit");
  return packet;
}

std::string Encode(const Message& message) {
  Writer out;
  out.Fixed(kVersion, 1);
  out.Fixed(message.index(), 1);
  std::visit(MessageWriter{out}, message);
  return out.Take();
}

absl::StatusOr<Message> DecodeMessage(absl::string_view bytes) {
  Reader in(bytes);
  if (in.Fixed(1) != kVersion) return Malformed("not a message of this version");
  Message message = GetMessage(in, in.Fixed(1));
  if (!in.ok() || !in.at_end()) return Malformed("a message is cut off, or exceeds a limit");
  return message;
}

}  // namespace konsul::gossip
