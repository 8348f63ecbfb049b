// A client that waits for changes with blocking queries: it asks one server for its key or prefix,
// with the index that it was told last, for as long as it gets answers, and then goes to another.
// Its answers go to the oracle; those to single keys also into the history, as reads. Where there
// are agents, every other one asks for what these have cached.
#ifndef KONSUL_SIM_WORKLOADS_WATCHER_H_
#define KONSUL_SIM_WORKLOADS_WATCHER_H_

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "net/http/client.h"
#include "sim/checkers/watch_completeness.h"
#include "sim/workloads/context.h"

namespace konsul::workloads {

using WatchedValues = checkers::WatchCompleteness::Values;

// What the body of a 200 says of the key or prefix. InvalidArgument when it is not what the API
// promises.
using ReadWatched = absl::StatusOr<WatchedValues> (*)(const std::string& key,
                                                      absl::string_view body);
absl::StatusOr<WatchedValues> ReadKeys(const std::string& key, absl::string_view body);

// What the watchers of a run share. Outlives their process.
struct Watchers {
  Context& context;
  checkers::WatchCompleteness& oracle;
  std::string path = "/v1/kv/";  // before the key, which may have parameters of its own
  ReadWatched read = &ReadKeys;
  // The keys of this workload, if others may write under a watched prefix. Their keys are ignored.
  std::set<std::string> own_keys = {};
  uint32_t first_client = 0;    // their numbers in the history
  Duration longest_wait = 10s;  // for ?wait
  uint64_t answers = 0;
  uint64_t news = 0;  // answers with a new index
};

// On the calling fiber until cancellation. `watcher` is its number in the oracle.
void RunWatcher(const env::Env& env, size_t watcher, Watchers& shared);

// For whoever makes the changes that watchers have to learn of, when all is well.

// A server may still apply the last request of a killed client, for example after a failed accept.
inline constexpr Duration kLateRequest = 2s;
// Call first, outside a fiber: an abandoned write of the fault phase could overwrite the changes.
void AwaitHeldWrites(Context& context);
// Makes a change, again while it is Unavailable: where links have long tails and elections come
// early, leaders change without any fault, and what was under way may have been done or not.
absl::Status UntilDone(const env::Env& env, absl::FunctionRef<absl::Status()> change);
// Sends a write again while it is refused, each time with this timeout. Some seeds allow a single
// uncommitted entry, so even a healthy leader refuses writes.
absl::StatusOr<http::Response> UntilAccepted(const env::Env& env, http::Client& server,
                                             const http::Request& request, Duration timeout);
// Unavailable for any answer but 200; Cancelled as it is.
absl::Status Answered(absl::string_view what, const http::Client& server,
                      const absl::StatusOr<http::Response>& reply);
// Until all watchers have been told what there is. It is a finding when that takes long.
absl::Status AwaitWatchers(const env::Env& env, Context& context,
                           const checkers::WatchCompleteness& oracle, const WatchedValues& values);

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_WATCHER_H_
