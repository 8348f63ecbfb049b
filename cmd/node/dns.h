// A node's DNS: where it listens, and who answers there.
#ifndef KONSUL_CMD_NODE_DNS_H_
#define KONSUL_CMD_NODE_DNS_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/node/node.h"
#include "core/api/node.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "net/dns/server.h"

namespace konsul::node {

struct DnsPorts {
  std::vector<std::unique_ptr<env::DatagramSocket>> udp;
  std::vector<std::unique_ptr<env::Listener>> tcp;
};
// None when the node is not to serve DNS, and when nobody has chosen a port and the usual one is
// taken, as by another node of this machine.
absl::StatusOr<DnsPorts> ListenForDns(const env::Env& env, const Options& options);

// Serves from the beginning to the end of its life. Owned by the composition root.
class Dns {
 public:
  // `ask` is the API of this node. The ports and `segments`, which may be null, outlive this.
  Dns(const env::Env& env, const Options& options, const DnsPorts& ports, http::Handler ask,
      api::Segments* segments);
  // Suspends until everything has ended.
  ~Dns() { fibers_.Cancel(), fibers_.Join(); }
  Dns(const Dns&) = delete;
  Dns& operator=(const Dns&) = delete;

  // What was set anew: counts for all questions that come from now on. Suspends.
  void Use(const dns::Options& options);

  // Drops all cached names. Suspends.
  void Flush();
  api::DnsLoad load() const;

 private:
  std::shared_ptr<dns::Zone> MakeZone(const std::string& segment = "") const;
  // The zone of a client in a segment's CIDR; otherwise null. May suspend.
  std::shared_ptr<dns::Zone> ZoneAt(api::Segments& segments, const std::string& host);

  const env::Env env_;
  const std::string datacenter_;
  const http::Handler ask_;
  const bool serves_outdated_;
  dns::Options options_;
  std::shared_ptr<dns::Zone> zone_;
  std::map<std::string, std::shared_ptr<dns::Zone>> by_segment_;
  dns::Server server_;
  fiber::Group fibers_;
};

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_DNS_H_
