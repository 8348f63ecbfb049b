// An edge node's one connection to a server (docs/internals/edge.md#sync). Owned by the node; its
// references outlive it.
#ifndef KONSUL_CMD_EDGE_UPLINK_H_
#define KONSUL_CMD_EDGE_UPLINK_H_

#include "cmd/edge/devices.h"
#include "cmd/edge/replica.h"
#include "core/env/tls.h"
#include "core/fiber/mutex.h"
#include "net/http2/client.h"

namespace konsul::edge {

class Uplink {
 public:
  struct Parts {
    journal::Journal& journal;
    Replica& replica;
    Devices& devices;
    env::Tls* tls;                         // null: only plain HTTP
    std::function<SiteStatus()> describe;  // for reports
  };

  Uplink(const env::Env& env, Parts parts, EnrollmentToken token, std::string key)
      : env_(env),
        parts_(std::move(parts)),
        token_(std::move(token)),
        key_(std::move(key)),
        news_(env.scheduler),
        syncing_(env.scheduler) {}

  // Suspends until it is cancelled. Errors are logged, and retried with the next server.
  void Run();
  // There is something to report. Never suspends.
  void Wake() { news_.NotifyAll(); }

  const std::string& error() const { return error_; }
  // Why the servers do not take the queued writes or registrations.
  const std::string& refusal() const { return refusal_; }
  bool revoked() const { return revoked_; }

 private:
  absl::Status Connect(const std::string& server);
  absl::StatusOr<SyncResponse> Call(const SyncRequest* request, const std::string& query = "",
                                    Duration wait = {});
  absl::Status KeepPolling();
  absl::Status KeepReporting();
  absl::Status Report();
  absl::Status Fetch(std::string buckets);
  std::vector<uint64_t> Digests(size_t buckets) const;

  const env::Env env_;
  const Parts parts_;
  const EnrollmentToken token_;
  const std::string key_;
  http2::Client* client_ = nullptr;  // while connected
  size_t page_bytes_ = kPageBytes;   // smaller on a slow link
  uint64_t epoch_ = 0;
  std::string error_, refusal_, reported_error_;
  bool revoked_ = false, confirmed_ = false;
  fiber::Condition news_;
  fiber::Mutex syncing_;  // a fetch that overlaps a report could undo one of its writes
};

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_UPLINK_H_
