// What other features of a server need from the mesh CA.
#ifndef KONSUL_CORE_MESH_CA_TRUST_DOMAIN_H_
#define KONSUL_CORE_MESH_CA_TRUST_DOMAIN_H_

#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/node.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::ca {

// "CLUSTERID.consul"; empty until the CA is initialized. Adds what it reads to `watch`, if given.
absl::StatusOr<std::string> TrustDomain(const state::ReadTxn& txn,
                                        state::WatchSet* watch = nullptr);

// Initializes the CA on its first use, and suspends only then. The error is fit for a client.
absl::Status EnsureInitialized(api::Node& node);

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_TRUST_DOMAIN_H_
