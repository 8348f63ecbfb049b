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

// Whether the namespace may have rows in a table with TableInfo::needs_write_times.
bool NeedsWriteTimes(const api::Node& node);

// Empty while there is no history rule or such a row, so that the log has the same bytes as at
// lower feature levels. Either implies that every server knows these fields.
inline Origin OriginOf(const api::Call& call, bool always = false) {
  if (!always && call.node.store.CountRows(state::Table::kKvHistoryRules) == 0 &&
      !NeedsWriteTimes(call.node))
    return {};
  const auto& identity = call.caller.identity;
  return {Duration(call.node.env.clock.WallNow().ns),
          absl::StrCat(identity == nullptr ? "" : identity->accessor, " ", call.request.peer.host)};
}

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_ORIGIN_H_
