// The gossip trials, and `gossip-limits`: profiles, packet sizes and keys at their limits.
#include "absl/strings/escaping.h"
#include "core/gossip/pool.h"
#include "net/gossip/codec.h"
#include "sim/trials/gossip/step.h"

namespace konsul::sim {
namespace {

using gossip::Profile;

// Often empty, or at either side of `limit`.
size_t DrawSize(env::Random& random, size_t limit) {
  const size_t sizes[] = {0, 1, limit - 1, limit, limit, limit + 1, random.Below(limit)};
  return sizes[random.Below(std::size(sizes))];
}

Profile DrawProfile(TrialRun& run) {
  env::Random& random = run.random();
  Profile profile;
  profile.name.assign(DrawSize(random, Profile::kNameMax), 'n');
  profile.address = {random.Chance(1, 8) ? "" : "10.0.0.1", static_cast<uint16_t>(random.Below(8))};
  profile.datacenter.assign(random.Below(40), 'd');
  profile.role.assign(random.Below(40), 'r');
  size_t text = profile.name.size() + profile.address.host.size() + profile.datacenter.size() +
                profile.role.size();
  for (size_t tag = DrawSize(random, Profile::kTagsMax); tag > 0; --tag) {
    text += 3 + profile.tags[absl::StrCat(100 + tag)].assign(random.Below(10), 'v').size();
  }
  const size_t total = std::max(text, DrawSize(random, Profile::kTextMax));
  profile.id.assign(total - text, 'i');

  const bool valid = !profile.name.empty() && profile.name.size() <= Profile::kNameMax &&
                     !profile.address.host.empty() && profile.address.port > 0 &&
                     profile.tags.size() <= Profile::kTagsMax && total <= Profile::kTextMax;
  const absl::Status status = CheckProfile(profile);
  run.Expect(valid ? status.ok() : absl::IsInvalidArgument(status), "profile-limits", "a name of ",
             profile.name.size(), " bytes, ", profile.tags.size(), " tags and ", total,
             " bytes of text at ", profile.address.ToString(), " give ", status.ToString());
  return profile;
}

// The packet budget relies on WireBytesMax. It must cover the encoding, and may exceed it only by
// the unused bytes of variable-length integers.
void CheckWireSize(TrialRun& run, const Profile& profile) {
  env::Random& random = run.random();
  const decltype(gossip::Packet::body) bodies[] = {
      {},
      gossip::Ping{1, profile.name},
      gossip::PingRequest{1, profile.name, profile.address},
      gossip::Ack{1},
      gossip::Ack{1, gossip::Coordinate()},
      gossip::Nack{1}};
  gossip::Packet packet{bodies[random.Below(std::size(bodies))], {}};
  size_t encoded = Encode(packet).size(), bound = WireBytesMax(packet);
  run.Expect(encoded <= bound && bound <= encoded + 4, "wire-size", "a body of ", encoded,
             " bytes is estimated at ", bound);

  gossip::News& news = packet.news.emplace_back();
  news.state = gossip::State::kLeft;
  news.name = news.from = profile.name;
  news.incarnation = uint64_t{1} << 56;
  size_t slack = 3;
  if (random.Chance(1, 2)) {
    news.age = 24h;
    slack += 6;
  }
  if (random.Chance(1, 2)) {
    news.profile = std::make_shared<const Profile>(profile);
    slack += 17 + 2 * profile.tags.size();
  }
  encoded = Encode(packet).size() - encoded;
  bound = WireBytesMax(packet) - bound;
  run.Expect(encoded <= bound && bound <= encoded + slack, "wire-size", "an update of ", encoded,
             " bytes is estimated at ", bound);
}

void CheckKey(TrialRun& run) {
  const std::string key(run.random().Below(35), static_cast<char>(run.random().Below(256)));
  const bool garbled = run.random().Chance(1, 4);
  const auto parsed = gossip::ParseKey(absl::Base64Escape(key) + (garbled ? "!" : ""));
  const bool valid = !garbled && (key.size() == 16 || key.size() == 24 || key.size() == 32);
  const bool names_cause =
      parsed.status().message().find(garbled ? "base64" : "bytes") != absl::string_view::npos;
  run.Expect(valid ? parsed.ok() && *parsed == key : names_cause, "key", "a key of ", key.size(),
             garbled ? " bytes in bad base64" : " bytes", " gives ", parsed.status().ToString());
}

void LimitsTrial(TrialRun& run) {
  for (int i = 0; i < 400; ++i) {
    CheckWireSize(run, DrawProfile(run));
    CheckKey(run);
  }
}

}  // namespace

std::vector<Trial> GossipTrials() {
  return {
      {"gossip-member", "one member among scripted peers follows SWIM and Lifeguard in every step",
       &gossip_trial::MemberTrial},
      {"gossip-vivaldi", "coordinates follow Vivaldi, converge and ignore invalid samples",
       &gossip_trial::VivaldiTrial},
      {"gossip-limits", "profiles and keys at their limits; size estimates cover the encoding",
       &LimitsTrial},
  };
}

}  // namespace konsul::sim
