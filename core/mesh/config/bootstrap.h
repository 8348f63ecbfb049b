// config_entries.bootstrap (docs/reference/config-entries.md#bootstrap).
#ifndef KONSUL_CORE_MESH_CONFIG_BOOTSTRAP_H_
#define KONSUL_CORE_MESH_CONFIG_BOOTSTRAP_H_

#include <string>
#include <vector>

#include "core/api/node.h"

namespace konsul::mesh {

// Waits until this server leads, then creates those of `entries`, which are JSON objects, that do
// not exist. Logs its errors. Suspends until it is done or cancelled.
void BootstrapEntries(api::Node& node, const std::vector<std::string>& entries);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_BOOTSTRAP_H_
