// Recognises the rollback of a secret, whose old value may have been revoked. Suspends as the
// tables do, and returns their errors and those of history::Reader.
#ifndef KONSUL_CORE_ANOMALY_REMEDY_SECRETS_H_
#define KONSUL_CORE_ANOMALY_REMEDY_SECRETS_H_

#include "absl/status/statusor.h"
#include "core/anomaly/store/runs.h"
#include "core/api/node.h"

namespace konsul::remedy {

// Whether one of the run's keys is below a secret prefix, or its name or a changed line of its
// value looks like a credential.
absl::StatusOr<bool> RestoresSecret(const api::FrozenTables& tables, const Run& run);

}  // namespace konsul::remedy

#endif  // KONSUL_CORE_ANOMALY_REMEDY_SECRETS_H_
