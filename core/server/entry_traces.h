// Follows sampled writes through log sync, commit and apply, on the leader and on followers. Their
// contexts travel beside the entries and are never stored. Owned by the server; nothing suspends or
// fails.
#ifndef KONSUL_CORE_SERVER_ENTRY_TRACES_H_
#define KONSUL_CORE_SERVER_ENTRY_TRACES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "core/raft/types.h"
#include "core/trace/tracer.h"

namespace konsul::server {

class EntryTraces {
 public:
  static constexpr size_t kEntriesMax = 1024;  // the oldest are dropped
  enum class Stage : uint8_t { kSync, kCommit, kApply };

  // `tracer` outlives all calls.
  explicit EntryTraces(trace::Tracer& tracer) : tracer_(tracer) {}

  void Proposed(Index index, Term term, TraceContext context);
  void Sending(raft::Message& message) const;
  void Received(const raft::Message& message);
  // These replace any entries at the same or later indexes.
  void Appended(const std::vector<raft::Entry>& entries, Instant now);
  // Ends this stage's spans up to `index`. They begin at the append, or at `begin` if that is
  // later.
  void Reached(Stage stage, Index index, Instant begin = Instant::Past());

 private:
  struct Known {
    Term term;
    TraceContext context;
  };
  struct Waiting {
    TraceContext context;
    Instant appended;
  };

  const TraceContext* Find(const raft::Entry& entry) const;

  trace::Tracer& tracer_;
  std::map<Index, Known> known_;         // kept after the commit, for slower followers
  std::map<Index, Waiting> waiting_[3];  // by Stage
};

}  // namespace konsul::server

#endif  // KONSUL_CORE_SERVER_ENTRY_TRACES_H_
