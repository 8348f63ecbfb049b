// Writes the status of an agent's proxies to the servers (report.h). Fibers of the node's
// scheduler only; it has a fiber of its own only while there is something to write or refresh.
#ifndef KONSUL_CORE_MESH_XDS_REPORTER_H_
#define KONSUL_CORE_MESH_XDS_REPORTER_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/api/node.h"
#include "core/base/time.h"
#include "core/env/backoff.h"
#include "core/fiber/scheduler.h"
#include "core/mesh/xds/report.h"

namespace konsul::xds {

// What a built-in proxy has last reported to its agent.
struct BuiltIn {
  Report report;
  std::string address, problem;
  bool registered = false;  // otherwise the servers get no report
  WallTime connected = {};
  Instant expires = Instant::Past();
};

class Reporter final : public api::Runtime {
 public:
  static constexpr Duration kInterval = 2s;  // at least, between two writes for one proxy
  // A report is repeated, because a restore removes it. The servers log only a change.
  static constexpr Duration kRefresh = 60s, kRefreshWithoutRejections = 5min;
  static constexpr Duration kRetryMax = 30s;
  static constexpr Duration kBuiltInTtl = 30s;
  static constexpr size_t kBuiltInsMax = 1024;
  // By namespace, proxy and service.
  using BuiltIns = std::map<std::array<std::string, 3>, BuiltIn>;

  explicit Reporter(api::Node& node);

  // Keeps the proxy until it expires. ResourceExhausted at the limit. Never suspends.
  absl::Status SetBuiltIn(const std::string& name_space, const std::string& token, BuiltIn proxy);
  // May include expired ones. Valid until the caller suspends.
  const BuiltIns& built_ins() const { return built_ins_; }

  // The current report of one stream. `report.node` is ignored. Never suspends.
  void Set(uint64_t stream, const std::string& name_space, const std::string& token, Report report);
  // The stream has ended. Never suspends.
  void Remove(uint64_t stream, const std::string& name_space, const std::string& proxy_id);
  // Removes the reports that can be removed within a second. Suspends.
  void Close();
  void Stop() override;

 private:
  using Id = std::pair<std::string, std::string>;  // namespace, proxy
  struct Proxy {
    std::string service, token;
    std::map<uint64_t, Report> streams;  // two during a hot restart
    // Unknown at first: an earlier process of this agent may have left a report.
    std::optional<Report> stored;
    bool reported = false;  // by this process
    Instant not_before = Instant::Past();
    env::Backoff backoff{2 * kInterval, kRetryMax};

    Report Wanted() const;
    Instant Due() const;
  };

  void Wake();
  void Run();
  // Returns when the next one expires.
  Instant ExpireBuiltIns();
  void Write(const Id& id, Proxy& proxy);

  api::Node& node_;
  env::Random random_;
  std::map<Id, Proxy> proxies_;  // only Run erases
  BuiltIns built_ins_;
  bool closing_ = false, woken_ = false;
  fiber::WaitList changed_, idle_;
  fiber::Group fibers_;
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_REPORTER_H_
