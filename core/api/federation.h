// What handlers may ask about other datacenters. net/wan implements Datacenters, and
// core/federation Replication; both outlive every request.
// Names of datacenters are in lower case. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_API_FEDERATION_H_
#define KONSUL_CORE_API_FEDERATION_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/http/message.h"

namespace konsul::gossip {
class Pool;
}

namespace konsul::api {

inline constexpr absl::string_view kNoPath = "No path to datacenter";
// On the response to a prepared query that failed over: the datacenter of its instances.
inline constexpr absl::string_view kDatacenterHeader = "Konsul-Datacenter";
// Paths that only the servers of other datacenters can request.
inline constexpr absl::string_view kWanPathPrefix = "/wan/";

class Datacenters {
 public:
  virtual ~Datacenters() = default;

  // The WAN gossip pool. Null until this server belongs to a cluster.
  virtual gossip::Pool* pool() = 0;
  // The other datacenters, nearest first, unreachable ones included.
  virtual std::vector<std::string> Others() const = 0;
  virtual bool IsConnected(const std::string& datacenter) const = 0;
  // False sends other datacenters to this one's other servers, and suspends until their requests
  // here have ended.
  std::function<void(bool)> set_serving = [](bool) {};

  // Suspends. FailedPrecondition (kNoPath) for an unknown datacenter, Unavailable at once for one
  // that is known to be unreachable; otherwise the errors of http2::Client::Do.
  virtual absl::StatusOr<http::Response> Ask(const std::string& datacenter,
                                             const http::Request& request, size_t body_max,
                                             Instant deadline) = 0;
};

class Replication {
 public:
  virtual ~Replication() = default;

  // Whether this datacenter may change policies, roles and global tokens.
  virtual bool OwnsAcls() const = 0;
  // Suspends briefly until the replica has every ACL change that the primary had at the call.
  // False when there is no primary elsewhere, or it is unreachable.
  virtual bool CatchUp() = 0;
  // The secret to send to another datacenter: empty, which is anonymous, for a local token.
  virtual std::string PortableToken(const std::string& secret) const = 0;

  // Runs `execute`, which proposes `command`, if this datacenter may acknowledge it both before
  // and after. Suspends. Unavailable without the lease that a DR primary with a witness needs.
  using Execute = absl::FunctionRef<absl::StatusOr<std::string>(std::string)>;
  virtual absl::StatusOr<std::string> UnderLease(std::string command, Execute execute) = 0;

  // FailedPrecondition while a DR failover could discard a restored snapshot.
  virtual absl::Status CheckRestore() const = 0;

  // Whether the datacenter replicates anything.
  virtual bool IsConfigured() const = 0;
  virtual bool IsDrPrimary() const = 0;
  // An upper bound on the staleness of the replicated keys at or below `key`, in milliseconds; -1
  // when it is unknown. Nothing when they are not replicated to here.
  virtual std::optional<int64_t> LagOf(absl::string_view key, bool prefix) = 0;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_FEDERATION_H_
