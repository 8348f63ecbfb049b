// Spreads the servers over redundancy zones, and starts the first spare as a read replica. After
// healing, it cuts off each zone in turn. `zone-voters`: the votes move to healthy servers, are
// spread over all reachable zones, and never go to the replica.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/record/json_view.h"
#include "net/http/client.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kInvariant[] = "zone-voters";
constexpr Duration kBound = 15s;

class ZoneWorkload final : public Workload {
 public:
  ZoneWorkload(Context& context, uint64_t zones) : context_(context), zones_(zones) {}

  // Called for the servers in order, then for the spares.
  void Configure(node::Options& options) override {
    options.autopilot.redundancy_zone_tag = "zone";
    options.read_replica = configured_ == servers_.size();
    if (!options.read_replica) zone_of_[options.name] = configured_ % zones_;
    options.meta["zone"] = absl::StrCat(configured_++ % zones_);
  }

  void BeginFaults() override {
    if (configured_ <= servers_.size()) return;
    context_.provisioner->Deploy(context_.provisioner->Machines()[servers_.size()].name);
  }

  void Settle() override {
    if (context_.may_be_ruined()) return;
    context_.Checks(kInvariant);
    // Zones reach the catalog by anti-entropy. That model deregisters servers, which only a full
    // run repairs.
    context_.world().RunFor(context_.experiment.Get("catalogModel") > 0 ? 2min : 20s);
    for (const Site::Node& server : servers_) {
      if (zone_of_.contains(server.name)) candidates_[zone_of_[server.name]].push_back(server);
    }
    for (const auto& [lost, servers] : candidates_) {
      Await(zones_);
      if (candidates_.size() < server::kVotersToTolerateOne || context_.failed()) return;
      CutOff(servers);
      Await(lost);
      context_.world().network().HealAll();
    }
    Await(zones_);
  }

 private:
  void CutOff(const std::vector<Site::Node>& servers) {
    sim::World& world = context_.world();
    for (const sim::HostId id : world.host_ids()) {
      for (const Site::Node& server : servers) {
        if (world.host(id).name() != server.name) continue;
        for (const sim::HostId other : world.host_ids()) {
          if (other != id) world.network().CutBoth(id, other);
        }
      }
    }
  }

  // Empty if the voters are right. `lost` is a zone, or zones_ for none.
  std::string Problem(const env::Env& env, uint64_t lost) const {
    const auto next = candidates_.upper_bound(lost);
    const auto response =
        http::Client(env, (next == candidates_.end() ? candidates_.begin() : next)->second[0].http)
            .Do(context_.Request("GET", "/v1/operator/autopilot/state"), env.After(1s));
    if (!response.ok()) return response.status().ToString();
    const Json state = ParseJson(response->body);
    std::set<std::string> zones;
    size_t all = 0, reachable = 0, voters = 0, healthy = 0;
    for (const auto& [zone, servers] : candidates_) {
      all += servers.size();
      reachable += zone == lost ? 0 : servers.size();
    }
    for (const auto& [id, server] : record::JsonView(state)["Servers"].Members()) {
      if (server["Status"].Text() != "voter" && server["Status"].Text() != "leader") continue;
      if (server["ReadReplica"].IsTrue()) return "the read replica votes";
      if (server["RedundancyZone"].Text().empty()) return "a voter has no zone: " + response->body;
      ++voters;
      if (server["RedundancyZone"].Text() == absl::StrCat(lost)) continue;
      ++healthy;
      zones.insert(server["RedundancyZone"].Text());
    }
    const size_t wanted = std::min(all, std::max(candidates_.size(), server::kVotersToTolerateOne));
    const bool right = voters <= wanted && healthy == std::min(wanted, reachable) &&
                       zones.size() == candidates_.size() - (lost < zones_ ? 1 : 0);
    return right ? "" : absl::StrCat("wrong voters: ", response->body);
  }

  void Await(uint64_t lost) {
    if (context_.failed()) return;
    context_.WhenAllIsWell("the voters of the zones", 2 * kBound, [&](const env::Env& env) {
      const Instant end = env.After(kBound);
      for (std::string problem; !(problem = Problem(env, lost)).empty();) {
        if (env.clock.Now() < end && env.Sleep(200ms).ok()) continue;
        context_.findings.Report(
            kInvariant,
            lost < zones_ ? absl::StrCat("without zone ", lost, ": ", problem) : problem);
        break;
      }
      return absl::OkStatus();
    });
  }

  Context& context_;
  const std::vector<Site::Node>& servers_ = context_.sites[0].servers;
  const uint64_t zones_;
  size_t configured_ = 0;
  std::map<std::string, uint64_t> zone_of_;                 // of each machine but the read replica
  std::map<uint64_t, std::vector<Site::Node>> candidates_;  // that may vote after healing, by zone
};

}  // namespace

WorkloadType Zones() {
  return {.name = "zone",
          .usual = 3,
          .level = state::kLevelZones,
          .settings = {{"redundancyZones"}},
          .invariants = {{kInvariant, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t zones = std::min<uint64_t>(context.experiment.Get("redundancyZones"),
                                                      context.sites[0].servers.size());
            return zones == 0 ? nullptr : std::make_unique<ZoneWorkload>(context, zones);
          }};
}

}  // namespace konsul::workloads
