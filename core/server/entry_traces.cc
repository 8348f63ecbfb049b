#include "core/server/entry_traces.h"

#include <algorithm>

namespace konsul::server {

void EntryTraces::Proposed(Index index, Term term, TraceContext context) {
  if (!context.sampled) return;
  known_[index] = {term, context};
  if (known_.size() > kEntriesMax) known_.erase(known_.begin());
}

const TraceContext* EntryTraces::Find(const raft::Entry& entry) const {
  if (known_.empty() || entry.index > known_.rbegin()->first) return nullptr;
  const auto found = known_.find(entry.index);
  return found != known_.end() && found->second.term == entry.term ? &found->second.context
                                                                   : nullptr;
}

void EntryTraces::Sending(raft::Message& message) const {
  auto* append = std::get_if<raft::AppendRequest>(&message.body);
  for (size_t i = 0; append != nullptr && i < append->entries.size(); ++i) {
    if (const TraceContext* context = Find(append->entries[i]))
      append->traces.emplace_back(i, *context);
  }
}

void EntryTraces::Received(const raft::Message& message) {
  const auto* append = std::get_if<raft::AppendRequest>(&message.body);
  if (append == nullptr) return;
  for (const auto& [at, context] : append->traces)
    Proposed(append->entries[at].index, append->entries[at].term, context);
}

void EntryTraces::Appended(const std::vector<raft::Entry>& entries, Instant now) {
  if (entries.empty()) return;
  for (auto& stage : waiting_) stage.erase(stage.lower_bound(entries.front().index), stage.end());
  for (const raft::Entry& entry : entries) {
    const TraceContext* context = Find(entry);
    if (context == nullptr) continue;
    for (auto& stage : waiting_) {
      stage[entry.index] = {*context, now};
      if (stage.size() > kEntriesMax) stage.erase(stage.begin());
    }
  }
}

void EntryTraces::Reached(Stage stage, Index index, Instant begin) {
  constexpr absl::string_view kNames[] = {"raft.log_sync", "raft.commit", "raft.apply"};
  auto& waiting = waiting_[static_cast<size_t>(stage)];
  for (auto it = waiting.begin(); it != waiting.end() && it->first <= index;
       it = waiting.erase(it)) {
    trace::Span span = tracer_.Child(kNames[static_cast<size_t>(stage)], it->second.context);
    span.begin = std::max(begin, it->second.appended);
    tracer_.End(span, {{"raft.index", it->first.value}});
  }
}

}  // namespace konsul::server
