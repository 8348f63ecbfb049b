// What the endpoints of services and checks have in common.
#ifndef KONSUL_CORE_AGENT_REQUESTS_H_
#define KONSUL_CORE_AGENT_REQUESTS_H_

#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/agent/answers.h"
#include "core/agent/definition.h"
#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/http/message.h"

namespace konsul::agent {

// `?enable=` of a maintenance, in Consul's words when it is missing or neither true nor false.
absl::StatusOr<bool> ReadEnable(const http::Request& request);
// Registers the check that says that somebody works on something, with the request's `?reason=`; or
// takes it away.
api::Answer SetMaintenance(api::Call& call, bool enable, CheckDefinition check);

// Suspends between rows, so one that is added or removed meanwhile may or may not be visited.
template <typename Row, typename Visit>
absl::Status ForEachPaced(api::Call& call, const std::map<std::string, Row>& rows, Visit visit) {
  constexpr size_t kRowsPerTurn = 128;
  api::LongReads& reads = call.node.long_reads;
  size_t work = 0;
  auto row = rows.begin();
  for (size_t count = 1; row != rows.end(); ++count, ++row) {
    work += reads.TakeAuthorizationWork();
    if (count % kRowsPerTurn == 0 || work > reads.options().piece_bytes) {
      const std::string key = row->first;
      KONSUL_RETURN_IF_ERROR(call.node.env.scheduler.YieldInBackground());
      work = 0;
      row = rows.lower_bound(key);
      if (row == rows.end()) break;
    }
    visit(row->second);
  }
  return absl::OkStatus();
}

// The object that `list` returns with MapReply. For `?ns=*`, those of all namespaces in which the
// caller has permissions, merged and keyed by "NAMESPACE/ID". Suspends.
api::Answer ListNamespaces(api::Call& call, api::Handler list);
// Those that the filter keeps, in an object by their ids. Others run in between.
api::Answer MapReply(api::Call& call, const api::RecordFilter& filter,
                     const std::vector<AgentService>& services);
api::Answer MapReply(api::Call& call, const api::RecordFilter& filter,
                     const std::vector<catalog::Check>& checks);

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_REQUESTS_H_
