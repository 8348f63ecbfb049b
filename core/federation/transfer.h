// The two ends of a stream: a source serves pages, and the destination's leader pulls and commits
// them (docs/internals/federation.md). Everything suspends.
#ifndef KONSUL_CORE_FEDERATION_TRANSFER_H_
#define KONSUL_CORE_FEDERATION_TRANSFER_H_

#include <string>

#include "core/api/node.h"
#include "core/federation/options.h"
#include "core/federation/records.h"
#include "core/federation/streams.h"
#include "core/state/watch_index.h"

namespace konsul::federation {

// On any server of the source. FailedPrecondition says why the stream is not served to that
// datacenter; other errors are those of server::Consensus.
absl::StatusOr<Page> ServePull(api::Node& node, state::WatchIndex& watches, const Options& options,
                               const Pull& pull);

// Replicates until the fiber is cancelled. Calls `drained` when it has all that a fenced source
// will ever have.
void PullForever(api::Node& node, const Options& options, const Settings& settings,
                 const Inflow& inflow, const std::function<void(const Role&)>& drained);

// Adds a row to the digest of a range.
void AddToDigest(const Change& row, RollingHash& digest);

// Until one of the rows changes, or the deadline. Cancelled.
absl::Status AwaitChange(const env::Env& env, state::WatchIndex& watches,
                         const state::WatchSet& rows, Instant deadline);

// The body of the response of a server in `datacenter`. FailedPrecondition when it refuses.
absl::StatusOr<std::string> Send(api::Node& node, const std::string& datacenter,
                                 absl::string_view path, std::string body, Duration timeout);

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_TRANSFER_H_
