// The ADS streams of one node (docs/reference/xds.md). Each follows its proxy's snapshots, and has
// a fiber only while it works. Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_MESH_XDS_PROXIES_H_
#define KONSUL_CORE_MESH_XDS_PROXIES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/mesh.h"
#include "core/api/node.h"
#include "core/base/time.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/mesh/proxycfg/manager.h"
#include "core/mesh/xds/guard.h"
#include "core/mesh/xds/messages.h"
#include "core/mesh/xds/peer.h"
#include "core/mesh/xds/report.h"
#include "core/mesh/xds/reporter.h"
#include "core/mesh/xds/resources.h"
#include "core/mesh/xds/transport.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {

struct Stream {
  // "waiting", "pending", "synced" or "rejected".
  absl::string_view State() const;
  // That of `peer`, in which a resource that `guard` has replaced still counts as rejected.
  Peer::Status StatusOf(Type type) const;

  const uint64_t number;
  const std::shared_ptr<Transport> transport;
  const Protocol protocol;
  const std::string address;
  const WallTime connected;
  const Instant first_request_due;
  std::string token;
  Peer peer;
  std::unique_ptr<fiber::WaitList> on_eviction;
  bool evicted = false;
  // From the first request.
  std::string proxy_id = {}, user_agent = {};
  std::string name_space = "default";  // corrected by the first snapshot, if the token decides it
  bool proxyless = false;
  std::unique_ptr<proxycfg::Subscription> subscription = nullptr;
  std::set<std::string> upstreams = {};  // of a proxyless client
  // From the snapshots. `service` is empty for a proxyless client that is not registered.
  std::string service = {}, kind = {};
  bool authorized = false;  // its token has service:write on `service`
  std::string owner = {};   // `name_space` when it became authorized
  ProxyConfig config = {};
  Guard guard = {};
  std::optional<std::vector<Rejection>> rejections = {};  // nothing until the client has answered
};

// Owned by the composition root.
class Proxies {
 public:
  static constexpr size_t kStreamsMax = 16'384;
  static constexpr Duration kFirstRequestTimeout = 30s;
  // What all streams that are not authorized may cost together: their names, and for each upstream
  // of a proxyless client the watches behind it.
  static constexpr size_t kGuestBytesMax = 128 << 20, kUpstreamBytes = 32 << 10;

  // `ask` is the API of `node`, which outlives this. `domain` is that of its DNS interface.
  Proxies(api::Node& node, const http::Handler& ask, const std::string& domain);
  ~Proxies() { Close(); }
  Proxies(const Proxies&) = delete;
  Proxies& operator=(const Proxies&) = delete;

  // Serves the stream until it ends. `address` is the client's. Never suspends.
  void Serve(std::shared_ptr<Transport> transport, Protocol protocol, std::string token,
             std::string address);
  // Ends all streams with Unavailable, and all watches. Suspends; may be repeated.
  void Close();

  // In the order of their arrival. Valid until the caller suspends.
  const std::map<uint64_t, Stream>& streams() const { return streams_; }
  void AddMetrics(std::vector<api::Reading>& readings) const;

 private:
  // Runs `Step` whenever there is something to do.
  void Park(Stream& stream, Instant deadline);
  // Returns when to run again at the latest, or why the stream ends.
  absl::StatusOr<Instant> Step(Stream& stream);
  absl::Status Handle(Stream& stream, const Request& request);
  absl::Status Subscribe(Stream& stream, const Request::Node& node);
  absl::Status Follow(Stream& stream);
  // ResourceExhausted if the stream's namespace has no room for another one.
  absl::Status Authorize(Stream& stream);
  // Nothing: the stream no longer counts as a guest.
  void Charge(uint64_t number, std::optional<size_t> bytes);
  void Evict(uint64_t number);
  void UpdateRejections(Stream& stream);
  bool MayWarn();
  void End(Stream& stream, const absl::Status& status);

  api::Node& node_;
  env::Random random_;
  proxycfg::Manager manager_;
  EndpointCache endpoints_;
  Reporter& reporter_;
  std::map<uint64_t, Stream> streams_;
  // Streams that are not authorized, with their cost. Anybody can open one, so they are evicted
  // first.
  std::map<uint64_t, size_t> guests_;
  size_t guest_bytes_ = 0;
  Holdings authorized_;  // by Stream::owner
  uint64_t started_ = 0, refused_ = 0;
  ByType<uint64_t> responses_, nacks_;
  Instant warned_until_ = Instant::Past();  // each warning takes an interval
  bool closed_ = false;
  fiber::Group fibers_;  // last: they use everything above
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_PROXIES_H_
