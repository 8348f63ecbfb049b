// A client that follows a change stream, of keys or of services: it asks one server for what
// happens to its prefixes (StreamData::rows), and reads until the connection ends, nothing comes
// for long, or it feels like it; then it goes on with another server from the last id that it was
// given, as any client of server-sent events does. All that it is told goes to the oracle.
#ifndef KONSUL_SIM_WORKLOADS_STREAMER_H_
#define KONSUL_SIM_WORKLOADS_STREAMER_H_

#include <cstddef>
#include <cstdint>
#include <string>

#include "core/env/env.h"
#include "sim/checkers/stream_completeness.h"
#include "sim/workloads/context.h"
#include "sim/workloads/kv_reply.h"

namespace konsul::workloads {

// What the streamers of a run share. Outlives their process.
struct Streamers {
  Context& context;
  checkers::StreamCompleteness& oracle;
  Duration patience{};     // longer than a stream that works is silent
  bool websocket = false;  // instead of server-sent events
  uint64_t states = 0;     // events of each kind
  uint64_t changes = 0;
  uint64_t progress = 0;
  uint64_t too_late = 0;
  uint64_t resumed = 0;  // connections that went on from an index
};

// On the calling fiber until cancellation. `streamer` is its number in the oracle.
void RunStreamer(const env::Env& env, size_t streamer, Streamers& shared);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_STREAMER_H_
