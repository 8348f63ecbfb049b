#include "core/browse/summaries.h"

#include <utility>

#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/browse/feature.h"

namespace konsul::browse {

Summaries::Summaries(api::Node& node, state::WatchIndex& watches) : Summaries(node) {
  for (const state::Table table : Model::kTables) {
    following_.push_back(watches.Follow(
        table, [=, this](std::vector<std::string> keys) { Note(table, std::move(keys)); },
        [this] { Invalidate(); }));
  }
  const auto locks_changed = [this](auto&&...) { locks_index_.reset(); };
  following_.push_back(watches.Follow(state::Table::kSessionKeys, locks_changed, locks_changed));
}

void Summaries::Stop() {
  if (node_.scope == 0) return;
  Invalidate();
  // If this is cancelled, the destructor frees the rest.
  model_.Clear([this](size_t bytes) { return node_.long_reads.Work(bytes); }).IgnoreError();
}

Index Summaries::LocksIndex() {
  if (!locks_index_) locks_index_ = node_.streams.changes.end();
  return *locks_index_;
}

void Summaries::Note(state::Table table, std::vector<std::string> keys) {
  if (!loaded_) return;
  if (changes_.size() + keys.size() > kChangesMax) return Invalidate();
  for (std::string& key : keys) changes_.push_back({table, std::move(key)});
}

absl::Status Summaries::Update(const api::FrozenTables& tables) {
  const std::vector<Model::Change> changes = std::exchange(changes_, {});
  absl::Status status =
      std::exchange(loaded_, true) ? model_.Update(tables, changes) : model_.Load(tables);
  if (!status.ok()) Invalidate();
  return status;
}

absl::Status Summaries::ForEachService(
    absl::FunctionRef<size_t(const std::string&, const Model::Service&)> visit) {
  KONSUL_RETURN_IF_ERROR(mutex_.Lock(node_.ReadDeadline()));
  const fiber::MutexLock lock(mutex_);
  KONSUL_RETURN_IF_ERROR(Update(api::FrozenTables(node_.long_reads, node_.store)));
  for (const auto& [name, service] : model_.services)
    KONSUL_RETURN_IF_ERROR(node_.long_reads.Work(visit(name, service)));
  return absl::OkStatus();
}

void Summaries::Invalidate() {
  loaded_ = false;
  changes_.clear();
}

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<Summaries>(runtimes.watches()); }

}  // namespace konsul::browse
