#include "core/agent/external_meta.h"

#include <optional>
#include <utility>

#include "core/gossip/pool.h"

namespace konsul::agent {
namespace {

constexpr char kFitnessTag[] = "external_checks", kPartialValue[] = "partial",
               kStoppedValue[] = "stopped";

Fitness FitnessIn(const gossip::Profile& profile) {
  const auto tag = profile.tags.find(kFitnessTag);
  if (tag == profile.tags.end()) return Fitness::kFit;
  return tag->second == kPartialValue ? Fitness::kPartial : Fitness::kStopped;
}

}  // namespace

Fitness FitnessOf(const gossip::Pool* pool, absl::string_view node) {
  const std::optional<gossip::Member> member =
      pool == nullptr ? std::nullopt : pool->gossip().Find(node);
  return member ? FitnessIn(*member->profile) : Fitness::kFit;
}

void Announce(gossip::Pool* pool, Fitness own) {
  if (pool == nullptr || FitnessIn(pool->gossip().self()) == own) return;
  gossip::Profile self = pool->gossip().self();
  self.tags.erase(kFitnessTag);
  if (own != Fitness::kFit)
    self.tags[kFitnessTag] = own == Fitness::kPartial ? kPartialValue : kStoppedValue;
  pool->Update(std::move(self)).IgnoreError();  // the caller repeats it
}

}  // namespace konsul::agent
