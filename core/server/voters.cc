#include "core/server/voters.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "core/base/mutation.h"
#include "core/server/autopilot.h"

namespace konsul::server {
namespace {

// Keeps one server of each zone and every server without a zone, then adds servers of the least
// represented zones. Returns the number of voters that the cluster should have.
size_t SelectByZone(std::vector<Candidate>& healthy, const VotingRules& rules) {
  std::map<std::string, size_t> votes;
  for (const auto& [id, zone] : rules.zones) votes[zone] = 0;
  std::vector<Candidate> selected, standbys;
  size_t without_zone = 0;
  for (const Candidate& each : healthy) {
    const auto zone = rules.zones.find(each.id);
    without_zone += zone == rules.zones.end() ? 1 : 0;
    const bool first = zone == rules.zones.end() || std::exchange(votes[zone->second], 1) == 0;
    (first ? selected : standbys).push_back(each);
  }
  const size_t wanted =
      std::max<uint64_t>({kVotersToTolerateOne, rules.min_quorum, votes.size() + without_zone});
  while (selected.size() < wanted && !standbys.empty()) {
    const auto next = std::ranges::min_element(
        standbys, {}, [&](const Candidate& each) { return votes[rules.zones.at(each.id)]; });
    ++votes[rules.zones.at(next->id)];
    selected.push_back(*next);
    standbys.erase(next);
  }
  healthy = std::move(selected);
  return wanted;
}

}  // namespace

std::set<NodeId> ChooseVoters(std::vector<Candidate> candidates, const VotingRules& rules,
                              Duration timeout) {
  // Earlier ones are preferred, so that votes move only when they must.
  std::ranges::sort(candidates, {}, [](const Candidate& each) {
    return std::tuple(!each.leader, !each.voter, each.id);
  });
  std::set<NodeId> current, chosen;
  std::vector<Candidate> healthy, failed;
  for (const Candidate& each : candidates) {
    if (each.voter) current.insert(each.id);
    if (each.read_replica) continue;
    if (each.silence <= timeout) healthy.push_back(each);
    if (each.silence > timeout && each.voter) failed.push_back(each);
  }
  std::ranges::stable_sort(failed, {}, &Candidate::silence);
  if (!rules.zone_tag.empty()) {
    const size_t wanted = SelectByZone(healthy, rules);
    if (!mutation::On(Mutation::kStandbyNotPromoted)) {
      failed.resize(std::min(failed.size(), wanted - healthy.size()));
    } else if (!failed.empty()) {
      return current;
    }
  }
  const size_t voters = healthy.size() + failed.size();
  if (2 * healthy.size() <= voters) return current;

  // A failed voter may be restarting, so it normally keeps its vote until gossip confirms the
  // failure (core/cluster/autopilot.h). That is too late if the next failure would lose quorum, and
  // during a promotion: the operator takes that as the signal to stop the next old server.
  const bool promotes = !std::ranges::all_of(healthy, &Candidate::voter);
  const bool urgent = promotes || healthy.size() == voters / 2 + 1;
  if (urgent && rules.cleanup && !mutation::On(Mutation::kFailedVotersKept)) {
    failed.resize(failed.size() -
                  VotesToTake(voters, healthy.size(), failed.size(), rules.min_quorum));
  }
  for (const Candidate& each : healthy) chosen.insert(each.id);
  for (const Candidate& each : failed) chosen.insert(each.id);
  return chosen;
}

}  // namespace konsul::server
