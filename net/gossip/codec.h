// What members tell each other, as bytes: docs/internals/formats/gossip.md. Not FlatBuffers, as
// between servers: a packet has to fit into what the network passes in one piece, and so holds
// twice the news.
#ifndef KONSUL_NET_GOSSIP_CODEC_H_
#define KONSUL_NET_GOSSIP_CODEC_H_

#include <string>
#include <variant>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/gossip/types.h"
#include "net/gossip/keyring.h"

namespace konsul::gossip {

// ---- Datagrams.

// At most WireBytesMax(packet) bytes.
std::string Encode(const Packet& packet);
// Accepts any bytes. InvalidArgument says what is wrong.
absl::StatusOr<Packet> Decode(absl::string_view bytes);

// ---- On a stream (link.h).

// A piece of Gossip::Marks.
struct MarksPart {
  std::vector<uint64_t> marks;
  bool last = false;
};
// A piece of Gossip::StateBeyond.
struct StatePart {
  std::vector<News> news;
  bool last = false;
};
// Instead of an answer.
struct Refusal {
  std::string text;
};
// To a KeyRequest: the member's keys now, the one in use first; and why it did not do what was
// asked, if so.
struct KeyReply {
  std::vector<std::string> keys;
  std::string error;
};
using Message = std::variant<StatePart, Refusal, KeyRequest, KeyReply, MarksPart, Ping, Ack>;

std::string Encode(const Message& message);
absl::StatusOr<Message> DecodeMessage(absl::string_view bytes);

}  // namespace konsul::gossip

#endif  // KONSUL_NET_GOSSIP_CODEC_H_
