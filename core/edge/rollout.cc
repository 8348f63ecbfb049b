// The waves of a rollout (docs/reference/api/edge.md#rollouts).
#include <algorithm>
#include <map>

#include "core/base/check.h"
#include "core/base/status.h"
#include "core/edge/feature.h"
#include "core/state/rows.h"

namespace konsul::edge {
namespace {

struct Target {
  uint64_t rank;
  bool succeeded, failed;
  friend auto operator<=>(const Target&, const Target&) = default;
};

void Advance(Rollout& rollout, std::vector<Target>& targets) {
  std::sort(targets.begin(), targets.end());
  Rollout::Progress& progress = rollout.progress;
  RolloutStatus& status = rollout.status;
  const uint64_t cutoff_before = progress.cutoff;
  if (progress.wave > rollout.waves.size()) progress.wave = rollout.waves.size();
  for (;; ++progress.wave) {
    if (progress.wave == rollout.waves.size()) {
      progress.cutoff = UINT64_MAX;
    } else if (progress.wave > 0 && !targets.empty() && !progress.halted) {
      const uint64_t size = Rollout::SizeOf(rollout.waves[progress.wave - 1], targets.size());
      progress.cutoff = std::max(progress.cutoff, targets[size - 1].rank);
    }
    status = {.wave = progress.wave, .devices = targets.size()};
    for (const Target& each : targets) {
      if (each.rank > progress.cutoff) break;
      ++status.released;
      status.succeeded += each.succeeded;
      status.failed += each.failed;
    }
    progress.failures_max = status.released * rollout.error_percent / 100;
    progress.halted |= status.failed > progress.failures_max;
    const bool complete =
        (status.succeeded + status.failed) * 100 >= status.released * rollout.completion_percent;
    if (!complete || progress.halted || rollout.paused || targets.empty() ||
        progress.wave == rollout.waves.size())
      break;
  }
  KONSUL_CHECK(progress.cutoff >= cutoff_before, "a released device was withdrawn");
  status.state = progress.halted                                      ? "halted"
                 : rollout.paused                                     ? "paused"
                 : status.succeeded + status.failed == status.devices ? "finished"
                                                                      : "running";
}

}  // namespace

absl::Status Evaluate(const state::ReadTxn& tables, absl::Span<Rollout> rollouts) {
  if (rollouts.empty()) return absl::OkStatus();
  std::map<std::string, std::vector<Target>> targets;
  absl::Status damage;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Device>(tables, "", [&](const Device& device) {
    const auto rollout = std::ranges::find(rollouts, device.type, &Rollout::name);
    if (rollout == rollouts.end() || device.disabled) return true;
    const auto status = ReadState<DeviceStatus>(tables, kDeviceRow + device.name);
    damage = status.status();
    if (!damage.ok()) return false;
    // A device that already had the version proves nothing about the file.
    const bool took_part = status->action == rollout->action;
    if (took_part || status->firmware != rollout->version)
      targets[device.type].push_back({rollout->RankOf(device),
                                      took_part && status->update == kSucceeded,
                                      took_part && status->update == kFailed});
    return true;
  }));
  for (Rollout& each : rollouts) Advance(each, targets[each.name]);
  return damage;
}

}  // namespace konsul::edge
