// The time and the author that a KV write carries in the log. Nothing suspends or fails.
#ifndef KONSUL_CORE_KV_ORIGIN_H_
#define KONSUL_CORE_KV_ORIGIN_H_

#include <string>

#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/base/time.h"

namespace konsul::kv {

struct Origin {
  Duration time = {};       // state::Effects::asked
  std::string author = {};  // state::Effects::author: the accessor ID, a space, the peer's host
};

// Edge nodes merge their writes by time (core/edge/store/merge.cc).
inline constexpr state::Table kEdgeNodes{66};
inline constexpr absl::string_view kMetaEdgeNodes = "edge.nodes";
inline bool MayHaveEdgeNodes(const api::Node& node) {
  if (node.scope == 0) return node.store.CountRows(kEdgeNodes) > 0;
  return node.store.Read()->Get(state::Table::kMeta, kMetaEdgeNodes).has_value();
}

// Empty while there is no history rule or edge node, so that the log has the same bytes as at lower
// feature levels. Either implies that every server knows these fields.
inline Origin OriginOf(const api::Call& call, bool always = false) {
  if (!always && call.node.store.CountRows(state::Table::kKvHistoryRules) == 0 &&
      !MayHaveEdgeNodes(call.node))
    return {};
  const auto& identity = call.caller.identity;
  return {Duration(call.node.env.clock.WallNow().ns),
          absl::StrCat(identity == nullptr ? "" : identity->accessor, " ", call.request.peer.host)};
}

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_ORIGIN_H_
