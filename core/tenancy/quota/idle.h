// Whether a service is in use, by the records of metering (docs/reference/api/metering.md).
#ifndef KONSUL_CORE_TENANCY_QUOTA_IDLE_H_
#define KONSUL_CORE_TENANCY_QUOTA_IDLE_H_

#include <string>

#include "core/api/endpoint.h"

namespace konsul::quota {

// True if it has been registered, and not been looked up, for `time`. `name` is in lower case.
// Suspends as `tables` does; errors are DataLoss.
absl::StatusOr<bool> IsIdleService(const api::Call& call, const state::ReadTxn& tables,
                                   const std::string& name, Duration time);

}  // namespace konsul::quota

#endif  // KONSUL_CORE_TENANCY_QUOTA_IDLE_H_
