#include <algorithm>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "net/rpc/codec_parts.h"

namespace konsul::rpc {
namespace {

constexpr size_t kTextBytesMax = 256;

}  // namespace

using flatbuffers::FlatBufferBuilder;
using flatbuffers::Offset;

Offset<wire::Member> EncodeMember(FlatBufferBuilder& fbb, const raft::Member& member) {
  const auto name = fbb.CreateString(member.name);
  const auto address = fbb.CreateString(member.address);
  return wire::CreateMember(fbb, member.id.value, name, address);
}

raft::Member DecodeMember(const wire::Member& member) {
  return {NodeId(member.id()), DecodeString(member.name()), DecodeString(member.address())};
}

Offset<wire::Introduction> EncodeHello(FlatBufferBuilder& fbb, const Hello& hello) {
  const server::Introduction& m = hello.introduction;
  std::vector<Offset<wire::Member>> view;
  for (const raft::Member& member : m.view) view.push_back(EncodeMember(fbb, member));
  const auto name = fbb.CreateString(m.name);
  const auto address = fbb.CreateString(m.address);
  const auto members = fbb.CreateVector(view);
  const auto datacenter = fbb.CreateString(m.datacenter);
  const auto proof = EncodeBytes(fbb, hello.proof);
  std::vector<Offset<wire::Reached>> reached;
  for (const server::Reached& each : m.reached) {
    reached.push_back(
        wire::CreateReached(fbb, each.id.value, each.term.value, each.committed.value));
  }
  const auto others = reached.empty() ? 0 : fbb.CreateVector(reached);
  const auto disabled = m.disabled_features.empty() ? 0 : fbb.CreateString(m.disabled_features);
  return wire::CreateIntroduction(
      fbb, kProtocol, m.id.value, m.cluster.value, name, address, members, m.bootstrap_expect,
      static_cast<uint8_t>(hello.purpose), m.log_end.value, datacenter, hello.to.value, 0, proof,
      m.gossip_port, kProtocolMax, m.level_max, m.applied.value, m.digest.hi, m.digest.lo,
      m.verified, m.read_replica, m.last_term.value, m.term.value, m.instance, others, disabled);
}

Offset<wire::Introduction> EncodeChallenge(FlatBufferBuilder& fbb, const Challenge& challenge) {
  const auto nonce = EncodeBytes(fbb, challenge.nonce);
  wire::IntroductionBuilder builder(fbb);
  builder.add_nonce(nonce);
  builder.add_protocol(kProtocol);
  builder.add_protocol_max(kProtocolMax);
  return builder.Finish();
}

absl::StatusOr<Body> DecodeIntroduction(const wire::Introduction& m) {
  // Older peers begin with the same field, so that either side can say what is wrong.
  if (m.protocol() > kProtocolMax || std::max(m.protocol(), m.protocol_max()) < kProtocol) {
    return absl::InvalidArgumentError(absl::StrCat("the peer speaks protocol ", m.protocol(),
                                                   ", this server speaks protocol ", kProtocol));
  }
  if (m.id() == 0) {
    Challenge challenge{DecodeBytes(m.nonce())};
    if (challenge.nonce.size() != kNonceBytes) return Malformed("an introduction without an id");
    return Body(std::move(challenge));
  }
  if (m.purpose() > static_cast<uint8_t>(Purpose::kWanPackets)) {
    return Malformed(absl::StrCat("unknown purpose ", m.purpose(), " of a connection"));
  }
  Hello hello;
  hello.purpose = static_cast<Purpose>(m.purpose());
  hello.to = NodeId(m.to());
  hello.proof = DecodeBytes(m.proof());
  if (!hello.proof.empty() && hello.proof.size() != kProofBytes) {
    return Malformed("a proof that is none");
  }
  hello.introduction.id = NodeId(m.id());
  hello.introduction.cluster = ClusterId(m.cluster());
  hello.introduction.name = DecodeString(m.name());
  hello.introduction.address = DecodeString(m.address());
  hello.introduction.datacenter = DecodeString(m.datacenter());
  hello.introduction.disabled_features = DecodeString(m.disabled_features());
  // They end up in log lines before anybody is believed.
  for (const std::string* text :
       {&hello.introduction.name, &hello.introduction.address, &hello.introduction.datacenter,
        &hello.introduction.disabled_features}) {
    if (text->size() > kTextBytesMax) return Malformed("an overlong name or address");
  }
  hello.introduction.bootstrap_expect = m.bootstrap_expect();
  hello.introduction.log_end = Index(m.log_end());
  hello.introduction.gossip_port = m.gossip_port();
  hello.introduction.level_max = m.level_max();
  hello.introduction.applied = Index(m.applied());
  hello.introduction.digest = {m.digest_hi(), m.digest_lo()};
  hello.introduction.verified = m.verified();
  hello.introduction.read_replica = m.read_replica();
  hello.introduction.last_term = Term(m.last_term());
  hello.introduction.term = Term(m.term());
  hello.introduction.instance = m.instance();
  if (m.reached() != nullptr) {
    for (const wire::Reached* each : *m.reached()) {
      hello.introduction.reached.push_back(
          {NodeId(each->id()), Term(each->term()), Index(each->committed())});
    }
  }
  if (m.view() != nullptr) {
    for (const wire::Member* member : *m.view()) {
      hello.introduction.view.push_back(DecodeMember(*member));
    }
  }
  return Body(std::move(hello));
}

}  // namespace konsul::rpc
