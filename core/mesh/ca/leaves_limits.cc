// The size of the leaf cache: its limits, eviction and metrics (leaves.h).
#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "core/api/mesh.h"
#include "core/base/check.h"
#include "core/base/time.h"
#include "core/mesh/ca/leaves.h"

namespace konsul::ca {

void Leaves::Evict(const Entry& entry) {
  KONSUL_CHECK(!entry.busy && entry.changed.empty(), "a leaf is evicted while it is used");
  if (--shares_.at(entry.owner).leaves == 0) shares_.erase(entry.owner);
  entries_.erase(entries_.find(entry.subject));
  KONSUL_CHECK(shares_.empty() == entries_.empty());
}

absl::StatusOr<http::Shares::Slot> Leaves::MakeRoom(const std::string& service,
                                                    const http::Holder& holder) {
  const auto share = [&](const std::string& owner) {
    const auto found = shares_.find(owner);
    return found == shares_.end() ? 0 : found->second.leaves;
  };
  // From the token that has the most: one without a certificate, or the least recently requested.
  const auto rank = [&](const Entry& each) {
    return std::tuple(kLeavesMax - share(each.owner), !each.root.empty(), each.requested);
  };
  const Entry* victim = nullptr;
  const auto consider = [&](const Entry& each) {
    if (!each.busy && each.changed.empty() && (victim == nullptr || rank(each) < rank(*victim)))
      victim = &each;
  };
  size_t variants = 0;
  for (auto it = entries_.lower_bound({service, {}});
       it != entries_.end() && it->first.first == service; ++it, ++variants) {
    if (!it->first.second.empty()) consider(*it->second);
  }
  if (victim == nullptr && variants >= kVariantsMax) {
    return absl::ResourceExhaustedError(absl::StrCat(
        "this service has ", kVariantsMax, " leaf certificates in use, which is its limit"));
  }
  if (victim != nullptr && variants >= kVariantsKept) Evict(*victim);
  const auto identify = [&] { return holder; };
  absl::StatusOr<http::Shares::Slot> slot = slots_.Take(1, identify);
  if (slot.ok()) return slot;
  victim = nullptr;
  for (const auto& [subject, each] : entries_) {
    // Evicting from another caller's share of the reserve would make no room in this one's.
    if (each->slot.holder() == nullptr || *each->slot.holder() == holder) consider(*each);
  }
  if (victim == nullptr || share(victim->owner) < share(OwnerOf(holder))) return slot;
  Evict(*victim);
  return slots_.Take(1, identify);
}

void Leaves::AppendMetrics(std::vector<api::Reading>& readings) const {
  if (!started_) return;
  std::optional<WallTime> earliest;
  size_t count = 0;
  for (const auto& [subject, entry] : entries_) {
    if (entry->root.empty()) continue;
    ++count;
    earliest = std::min(earliest.value_or(entry->expires_wall), entry->expires_wall);
  }
  readings.push_back({"konsul_mesh_leaves",
                      "Leaf certificates in this node's cache.",
                      {},
                      static_cast<double>(count)});
  readings.push_back({"konsul_mesh_leaf_renewals_total",
                      "Leaf certificates obtained, including first ones.",
                      {},
                      static_cast<double>(issued_),
                      true});
  readings.push_back({"konsul_mesh_leaf_renewal_failures_total",
                      "Failed attempts to obtain a leaf certificate.",
                      {},
                      static_cast<double>(failed_),
                      true});
  if (!earliest) return;
  readings.push_back({"konsul_mesh_leaf_expiry_seconds",
                      "Time until the first cached leaf certificate expires.",
                      {},
                      ToSeconds(Duration(earliest->ns - env_.clock.WallNow().ns))});
}

}  // namespace konsul::ca
