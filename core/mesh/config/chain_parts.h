// Helpers of the discovery chain compiler and its users in this folder. Only OutlineOf suspends.
#ifndef KONSUL_CORE_MESH_CONFIG_CHAIN_PARTS_H_
#define KONSUL_CORE_MESH_CONFIG_CHAIN_PARTS_H_

#include <boost/json/object.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/entry.h"

namespace konsul::mesh {

// For error messages: `service-router "web"`.
std::string NameOf(absl::string_view kind, absl::string_view name);

// Of the overrides in the request, equal to Consul's; empty without any.
std::string CustomizationHash(const ChainRequest& overrides);

// Turns `inner`, a compiled split of a nested splitter, into one of the outer splitter. `outer` is
// the definition of the split that leads there. Weights multiply, and header changes add up.
boost::json::object NestSplit(const boost::json::object& outer, boost::json::object inner);

struct ChainOutline {
  std::string protocol;
  bool routes = false;  // it starts with a router or splitter
};
// Compiles the chain; suspends and fails as CompileChain.
absl::StatusOr<ChainOutline> OutlineOf(Entries& entries, absl::string_view service);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_CHAIN_PARTS_H_
