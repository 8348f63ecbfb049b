// The encoded xDS resources of one proxy, kept in step with its snapshots. Fibers of one scheduler
// only.
#ifndef KONSUL_CORE_MESH_XDS_RESOURCES_H_
#define KONSUL_CORE_MESH_XDS_RESOURCES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/fiber/scheduler.h"
#include "core/mesh/envoy/resources.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {

struct Resource {
  std::string bytes;
  uint64_t version = 0;  // a hash of `bytes`, with the highest bit set
  // The endpoints of a cluster or the routes of a listener, which Envoy needs again to warm it.
  std::vector<std::string> dependents = {};
  uint64_t json_hash = 0;             // the source of all but endpoints
  envoy::Assignment assignment = {};  // the source of endpoints
};
using ResourceMap = std::map<std::string, std::shared_ptr<const Resource>>;  // by name
using Resources = ByType<ResourceMap>;

// Sets only `bytes` and `version`. InvalidArgument if `json` is no such resource. Never suspends.
absl::StatusOr<Resource> EncodeResource(Type type, const boost::json::value& json);

// Shares encoded endpoints between streams, for as long as one of them uses them. Entries match by
// content, so a stream gets only what its own token could read. Never suspends.
class EndpointCache {
 public:
  std::shared_ptr<const Resource> Get(const envoy::Assignment& assignment);

 private:
  std::multimap<std::string, std::weak_ptr<const Resource>> entries_;  // by cluster
  size_t swept_size_ = 0;
};

class ProxyConfig {
 public:
  // Encodes what differs from the previous snapshot. Yields unless only endpoints differ, and
  // changes resources() only after that. OK or Cancelled.
  absl::Status Update(std::shared_ptr<const proxycfg::Snapshot> snapshot, EndpointCache& cache,
                      fiber::Scheduler& scheduler);

  // Null before the first update.
  const std::shared_ptr<const proxycfg::Snapshot>& snapshot() const { return snapshot_; }
  const Resources& resources() const { return resources_; }
  // What could not be generated or encoded.
  const std::vector<std::string>& problems() const { return problems_; }

 private:
  absl::Status Generate(const proxycfg::Snapshot& snapshot, fiber::Scheduler& scheduler);
  void RetireAuthorizers(std::set<std::string> current);

  std::shared_ptr<const proxycfg::Snapshot> snapshot_;
  Resources resources_;
  std::set<std::string> authorizers_;
  // The clusters and endpoints of the previous authorizers. A draining listener still asks them,
  // and would deny its requests without them.
  Resources retired_;
  std::vector<std::string> problems_;
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_RESOURCES_H_
