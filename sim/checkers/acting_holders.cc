#include "sim/checkers/acting_holders.h"

#include <vector>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"

namespace konsul::checkers {

void ActingHolders::OnActs(const std::string& client, const Holder& holder, Duration now) {
  const bool begins = acting_.try_emplace(client, Tenure{holder, now}).second;
  OnRenewed(client, holder.requested);
  taken_[holder.resource] = now;
  if (!begins) return;
  ++tenures_;
  std::vector<std::string> counted;
  for (const auto& [name, tenure] : acting_) {
    if (tenure.holder.resource != holder.resource || IsExcused(tenure)) continue;
    counted.push_back(absl::StrFormat("%s on %s (since %.3fs, last renewal at %.3fs)", name,
                                      tenure.holder.node, ToSeconds(tenure.began),
                                      ToSeconds(tenure.renewed)));
  }
  if (counted.size() <= holder.limit) return;
  findings_.Report(kName,
                   absl::StrFormat("%s admits %d, but %d act as holders: %s", holder.resource,
                                   holder.limit, counted.size(), absl::StrJoin(counted, ", ")));
}

void ActingHolders::OnRenewed(const std::string& client, Duration sent) {
  const auto tenure = acting_.find(client);
  if (tenure != acting_.end()) tenure->second.renewed = sent;
}

bool ActingHolders::TakenSince(const std::string& resource, Duration time) const {
  const auto taken = taken_.find(resource);
  return taken != taken_.end() && taken->second >= time;
}

bool ActingHolders::IsExcused(const Tenure& tenure) const {
  if (restores_.Since(tenure.holder.requested)) return true;
  const auto excused = excused_.find(tenure.holder.node);
  return excused != excused_.end() && excused->second >= tenure.renewed;
}

}  // namespace konsul::checkers
