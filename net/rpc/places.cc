#include "net/rpc/places.h"

#include <algorithm>
#include <utility>

#include "absl/container/flat_hash_map.h"

namespace konsul::rpc {

Places::Owner Places::OwnerOf(const Held& held) const {
  const std::string& host = held.connection->peer().host;
  const bool member = handler_.IsMember(held.peer, host);
  return {member, member && held.peer != NodeId() ? ToHex(held.peer.value) : host};
}

bool Places::Add(Connection& connection) {
  const Owner owner = OwnerOf({&connection, NodeId()});
  std::vector<Owner> owners;
  owners.reserve(held_.size());
  size_t own = 0, strangers = 0;
  for (const Held& held : held_) {
    const Owner& other = owners.emplace_back(OwnerOf(held));
    own += other.name == owner.name ? 1 : 0;
    strangers += other.member ? 0 : 1;
  }
  const bool of_strangers = !owner.member && strangers >= kStrangersMax;
  // The negative count and the name. Ties go by name and not by age, so that some handshakes
  // finish however many agents connect at once.
  std::pair<int, absl::string_view> busiest;
  if (own >= kEachMax) {
    busiest.second = owner.name;
  } else if (of_strangers || held_.size() >= kMax) {
    absl::flat_hash_map<absl::string_view, int> counts(2 * owners.size());
    for (const Owner& each : owners) {
      if (!of_strangers || !each.member)
        busiest = std::min(busiest, {--counts[each.name], each.name});
    }
  }
  const bool makes_room = !busiest.second.empty();
  if (makes_room) {
    const auto oldest =
        held_.begin() +
        (std::ranges::find(owners, std::string(busiest.second), &Owner::name) - owners.begin());
    oldest->connection->Close();
    held_.erase(oldest);
  }
  held_.push_back({&connection, NodeId()});
  return makes_room;
}

void Places::Introduced(const Connection& connection, NodeId peer) {
  for (Held& held : held_) {
    if (held.connection == &connection) held.peer = peer;
  }
}

void Places::Remove(const Connection& connection) {
  std::erase_if(held_, [&](const Held& held) { return held.connection == &connection; });
}

}  // namespace konsul::rpc
