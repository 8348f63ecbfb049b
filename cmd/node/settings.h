// Translates a node's options into the settings of its features' runtimes (core/api/runtime.h).
#ifndef KONSUL_CMD_NODE_SETTINGS_H_
#define KONSUL_CMD_NODE_SETTINGS_H_

#include <cstdint>
#include <functional>

#include "cmd/node/node.h"
#include "core/acl/resolver.h"
#include "core/api/node.h"
#include "core/api/runtime.h"

namespace konsul::node {

// What runtimes need from only one kind of node, and only for their construction.
struct RoleMeans {
  acl::Ask ask = nullptr;                           // of a client agent
  std::function<uint64_t()> store_bytes = nullptr;  // of a server
};

// Options::settings, and the settings that come from other options. `node` outlives the result.
// Never suspends.
api::RuntimeSettings SettingsOf(api::Node& node, const Options& options, RoleMeans means = {});

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_SETTINGS_H_
