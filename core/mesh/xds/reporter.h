// Writes the rejections of an agent's proxies to the servers (report.h). Fibers of the node's
// scheduler only; it has a fiber of its own only while there is something to write or refresh.
#ifndef KONSUL_CORE_MESH_XDS_REPORTER_H_
#define KONSUL_CORE_MESH_XDS_REPORTER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/node.h"
#include "core/base/time.h"
#include "core/env/backoff.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/mesh/xds/report.h"

namespace konsul::xds {

class Reporter {
 public:
  static constexpr Duration kInterval = 2s;  // at least, between two writes for one proxy
  // A report is repeated, because a restore removes it. The servers log only a change.
  static constexpr Duration kRefresh = 60s;
  static constexpr Duration kRetryMax = 30s;

  // `ask` is the API of `node`, which outlives this. The destructor suspends, as Close.
  Reporter(api::Node& node, http::Handler ask);

  // The current rejections of one stream. `report.node` is ignored. Never suspends.
  void Set(uint64_t stream, const std::string& name_space, const std::string& token, Report report);
  // The stream has ended. Never suspends.
  void Remove(uint64_t stream, const std::string& name_space, const std::string& proxy_id);
  // Removes the reports that can be removed within a second. Suspends.
  void Close();

 private:
  using Id = std::pair<std::string, std::string>;  // namespace, proxy
  struct Proxy {
    std::string service, token;
    std::map<uint64_t, std::vector<Rejection>> streams;  // two during a hot restart
    // Unknown at first: an earlier process of this agent may have left a report.
    std::optional<std::vector<Rejection>> stored;
    bool reported = false;  // by this process
    Instant not_before = Instant::Past();
    env::Backoff backoff{2 * kInterval, kRetryMax};

    std::vector<Rejection> Wanted() const;
    Instant Due() const;
  };

  void Wake();
  void Run();
  void Write(const Id& id, Proxy& proxy);

  api::Node& node_;
  const http::Handler ask_;
  env::Random random_;
  std::map<Id, Proxy> proxies_;  // only Run erases
  bool closing_ = false, woken_ = false;
  fiber::WaitList changed_, idle_;
  fiber::Group fibers_;
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_REPORTER_H_
