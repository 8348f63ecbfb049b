// The snapshots that a store should have, across its processes, and the oracles that compare this
// with the disk. Nothing suspends.
#ifndef KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_HISTORY_H_
#define KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_HISTORY_H_

#include <set>
#include <string>
#include <vector>

#include "sim/trials/storage/snapshot_model.h"

namespace konsul::sim::storage {

// Snapshots are identified by their index; 0 is none.
struct SnapshotHistory {
  bool IsRotten(uint64_t index) const {
    return rotted.contains(index) && rig.Content(models[index].Path()) != models[index].bytes;
  }

  void CheckLatest(const server::SnapshotStore& store) {
    const auto meta = store.latest();
    const uint64_t index = meta ? meta->point.last.index.value : 0;
    if (in_doubt.contains(index)) latest = std::max(latest, index);
    if (!run.Expect(index == latest, "latest", "is ", index, ", not ", latest) || !meta) return;
    const SnapshotModel& model = models[index];
    const bool may_differ = rotted.contains(index);
    run.Expect(may_differ || !store.latest_is_damaged(), "damage", "snapshot ", index,
               " is intact");
    run.Expect(model.Is(*meta) && (may_differ || rig.Content(model.Path()) == model.bytes),
               "latest", model.Path(), " has other bytes than documented");
    run.Expect(in_doubt.contains(index) || rig.IsDurable(model.Path()), "latest", model.Path(),
               " is not durable");
  }

  // `part`, if given, is the only partial transfer that may be left.
  void CheckFiles(std::set<std::string> needed, size_t temporaries, const std::string& part) const {
    needed.insert({"snapshots/foreign", models[latest].Path(), part});
    for (const uint64_t index : in_doubt) needed.insert(models[index].Path());
    for (const auto& [path, node] : rig.disk.state().Files()) {
      if (absl::EndsWith(path, ".tmp") && temporaries > 0) {
        --temporaries;
      } else if (!part.empty() || !absl::EndsWith(path, ".part")) {
        run.Expect(needed.contains(path), "space", path, " was left behind");
      }
    }
  }

  // The store cannot recover if a process ends before it has removed a transfer whose sync failed
  // (docs/internals/formats/snapshot.md, "Receiving").
  bool HasUnsyncablePart() const {
    const bool any = std::any_of(models.begin(), models.end(), [&](const SnapshotModel& model) {
      const auto* part = rig.Find(model.PartPath());
      return part != nullptr && !part->skipped.empty();
    });
    const size_t unremoved = rig.Count(0, [](const Rig::Call& call) {
      return call.Is(DiskCall::kRemove) && call.error != Code::kOk;
    });
    return any && (rig.killed || unremoved > 0);
  }

  TrialRun& run;
  Rig& rig;
  const std::vector<SnapshotModel>& models;
  uint64_t latest = 0;
  std::set<uint64_t> in_doubt;  // their Finish failed
  std::set<uint64_t> rotted;
  uint64_t arriving = 0;
  uint64_t arrived = 0;  // bytes of it that are known to be there
};

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_SNAPSHOT_HISTORY_H_
