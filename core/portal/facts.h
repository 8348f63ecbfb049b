// Reads a service's profile from the tables of its namespace. The arguments outlive the calls,
// which suspend as `tables` does. A damaged row is DataLoss.
#ifndef KONSUL_CORE_PORTAL_FACTS_H_
#define KONSUL_CORE_PORTAL_FACTS_H_

#include <optional>
#include <string>

#include "core/api/caller.h"
#include "core/portal/model/profile.h"
#include "core/state/table_store.h"

namespace konsul::portal {

// From the rows that `caller` may read; it must have service:read on `name`. Nothing if the service
// has no catalog entry and no instance, or is a sidecar. Leaves `idle` and the score unset.
absl::StatusOr<std::optional<Profile>> ReadProfile(const state::ReadTxn& tables,
                                                   const api::Caller& caller,
                                                   const std::string& name);

}  // namespace konsul::portal

#endif  // KONSUL_CORE_PORTAL_FACTS_H_
