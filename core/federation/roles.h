// How roles change: what a datacenter adopts from others, and what it proposes
// (docs/internals/federation.md#roles).
#ifndef KONSUL_CORE_FEDERATION_ROLES_H_
#define KONSUL_CORE_FEDERATION_ROLES_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "core/api/node.h"
#include "core/federation/records.h"

namespace konsul::federation {

// A DR primary with a witness acknowledges writes for this long after it asked for a lease. Its
// successor waits longer, by the most that two clocks may differ in rate.
inline constexpr Duration kLease = 10s, kLeaseWait = 12s;

// Applies `change` to the current settings and commits the result, again if somebody else was
// faster. Suspends. Returns settings that are at least as new as the call; errors are those of
// `change` and of server::Consensus.
absl::StatusOr<Settings> Update(api::Node& node, absl::FunctionRef<absl::Status(Settings&)> change);

// Whether this datacenter has ever had all of the stream, so that it can be forced to take over.
// Suspends as `txn` does.
bool HasCopy(const state::ReadTxn& txn, const Settings& settings, absl::string_view stream);
// Whether this secondary has compared its config entries with those of its present primary.
bool HasEntriesOfPrimary(const state::ReadTxn& txn);

// Takes the roles of another datacenter where they are newer. `configured` is primary_datacenter.
void Adopt(const Contact& theirs, const std::string& configured, Settings& settings);

// Describes why two roles cannot both be right; empty when they can.
std::string SplitBrainOf(absl::string_view what, const std::string& self, const Role& ours,
                         const std::string& peer, const Role& theirs);

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_ROLES_H_
