// What all change streams of a node share (docs/reference/api/stream.md).
#ifndef KONSUL_CORE_API_STREAMS_H_
#define KONSUL_CORE_API_STREAMS_H_

#include <cstddef>
#include <memory>
#include <utility>

#include "absl/status/status.h"
#include "core/env/env.h"
#include "core/fiber/continuation.h"
#include "core/state/change_log.h"

namespace konsul::api {

// Outlives the streams.
struct Streams {
  struct Options {
    size_t streams_max = 10'000;
    // That are being sent a state too large for one piece: each keeps the pages of that moment from
    // being used again.
    size_t states_max = 16;
    size_t prefixes_max = 64;  // of one stream
    size_t piece_bytes = 64 << 10;
    // A stream that has nothing to say for so long says how far it is.
    Duration progress_interval = 10s;
  };

  struct Counts {
    explicit Counts(fiber::Scheduler& scheduler) : state_ended(scheduler) {}
    size_t open = 0, states = 0;
    fiber::WaitList state_ended;
  };

  // All namespaces have the same `counts_in`.
  Streams(const env::Env& env_in, state::ChangeLog& changes_in, const Options& options_in,
          std::shared_ptr<Counts> counts_in = nullptr)
      : env(env_in),
        changes(changes_in),
        options(options_in),
        counts(counts_in != nullptr ? std::move(counts_in)
                                    : std::make_shared<Counts>(env.scheduler)) {}

  // Before a stream is opened that follows so many prefixes, or names. ResourceExhausted when there
  // are too many others, InvalidArgument for too many prefixes.
  absl::Status Check(size_t prefixes) const;
  // Adds 1 or -1.
  void CountStream(int change);
  void CountState(int change);
  bool HasRoomForState() const;

  env::Env env;
  state::ChangeLog& changes;
  const Options options;
  const std::shared_ptr<Counts> counts;
  size_t own_open = 0, own_states = 0;  // of this namespace
  const size_t& open = counts->open;
  const size_t& states = counts->states;  // being sent, and too large for one piece
  fiber::WaitList& state_ended = counts->state_ended;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_STREAMS_H_
