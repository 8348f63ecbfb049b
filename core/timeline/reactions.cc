#include "core/timeline/reactions.h"

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "core/anomaly/store/policy.h"
#include "core/base/status.h"
#include "core/state/rows.h"

namespace konsul::timeline {
namespace {

// An agent may store a check's status and the tags that follow it one after the other.
constexpr Duration kRetagDelay = 2s;

absl::Status MarkResultTags(const api::FrozenTables& tables, const std::vector<Change*>& changes) {
  std::map<absl::string_view, Duration> results;  // the last one of each instance
  for (Change* change : changes) {
    KONSUL_RETURN_IF_ERROR(tables.Work(8));
    if (change->kind == "health") results[change->instance] = change->time;
    if (!change->only_tags) continue;
    const auto result = results.find(change->instance);
    if (result != results.end() && change->time - result->second <= kRetagDelay) change->weight = 0;
  }
  return absl::OkStatus();
}

bool Restores(const remedy::Run& run, const Change& change) {
  if (!run.entry.empty()) return change.object.starts_with(run.entry + "/");
  return std::ranges::any_of(
      run.keys, [&](const std::string& key) { return change.object == absl::StrCat("key ", key); });
}

// A run writes between the event that starts or undoes its rollback and the next event.
void MarkRollbacks(const api::FrozenTables& tables, const remedy::Run& run,
                   const std::vector<Change*>& changes) {
  for (size_t i = 0; i < run.events.size(); ++i) {
    const remedy::Event& event = run.events[i];
    const bool rolls_back = event.status == remedy::kStarted && event.step > 0 &&
                            run.steps[event.step - 1].action == remedy::kRollback;
    if (!rolls_back && event.status != remedy::kUndoing) continue;
    const uint64_t end = i + 1 < run.events.size() ? run.events[i + 1].index : UINT64_MAX;
    for (auto each = std::ranges::upper_bound(changes, event.index, {}, &Change::index);
         each != changes.end() && (*each)->index < end && tables.Work(8 * run.keys.size()).ok();
         ++each) {
      if (!Restores(run, **each)) continue;
      (*each)->weight = 0;
      (*each)->run = run.id;
    }
  }
}

}  // namespace

absl::Status MarkReactions(const api::FrozenTables& tables, const std::vector<Change*>& changes) {
  KONSUL_RETURN_IF_ERROR(MarkResultTags(tables, changes));
  return state::ScanRows<remedy::Run>(tables, "", [&](const remedy::Run& run) {
    MarkRollbacks(tables, run, changes);
    return true;
  });
}

}  // namespace konsul::timeline
