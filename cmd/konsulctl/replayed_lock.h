// A write with an Idempotency-Key may get the stored response of an earlier attempt, whose locks
// can have been lost since. Servers of version 1.0 do not mark such a response, and the earlier
// attempt may be another process's, so the locks of every keyed write are confirmed by a consistent
// read.
//
// Both functions suspend, and succeed without a request if `api` sends no key. Aborted: a lock has
// been lost. Any other error: it is unknown whether the locks are held.
#ifndef KONSUL_CMD_KONSULCTL_REPLAYED_LOCK_H_
#define KONSUL_CMD_KONSULCTL_REPLAYED_LOCK_H_

#include <boost/json.hpp>
#include <string>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

// After a successful ?acquire.
absl::Status ConfirmLock(Api& api, const std::string& key, const std::string& session);

// After a committed transaction. A lock that its session has acquired again counts as lost, because
// the fencing token in `response` is outdated.
absl::Status ConfirmLocks(Api& api, absl::string_view operations,
                          const boost::json::object& response);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_REPLAYED_LOCK_H_
