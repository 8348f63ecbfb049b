// The mark of a node whose results nobody updates (core/cluster/stale.h). Pure.
#ifndef KONSUL_CORE_CATALOG_STALE_H_
#define KONSUL_CORE_CATALOG_STALE_H_

#include <string>

#include "core/catalog/node.h"

namespace konsul::catalog {

// Node metadata that the leader sets while the source of the node's results is stopped: the time at
// which it stopped.
inline constexpr char kStaleSinceMeta[] = "konsul-stale-since";

// Empty unless the node has the mark.
inline std::string StaleSince(const Node& node) {
  const auto found = node.meta.find(kStaleSinceMeta);
  return found == node.meta.end() ? "" : found->second;
}

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_STALE_H_
