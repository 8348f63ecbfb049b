// The servers as the catalog and the operator endpoints show them, after healing.
#include "absl/strings/str_cat.h"
#include "sim/workloads/catalog_model.h"

namespace konsul::workloads::catalog_model {
namespace {

constexpr Duration kRepairBound = 10s;

// Otherwise the zone workload judges the voters, which change when a server is deregistered here.
bool AllVote(const Episode& e) {
  return e.context().experiment.Get("redundancyZones") == 0 ||
         e.context().experiment.datacenters[0].spares + e.context().sites[0].servers.size() <= 3;
}

void CheckEntries(Episode& e, const Json& peers) {
  const std::vector<Site::Node>& servers = e.context().sites[0].servers;
  std::map<std::string, std::string> ids;
  for (size_t i = 0; i < servers.size(); ++i)
    ids[TextAt(peers, absl::StrCat("/", i, "/Node"))] = TextAt(peers, absl::StrCat("/", i, "/ID"));
  JsonList expected;
  for (const Site::Node& each : servers) {
    expected.push_back(
        Make(R"({"Node":{"Node":"$0","ID":"$1","Address":"$2",)"
             R"("TaggedAddresses":{"lan":"$2","wan_ipv4":"$2"},)"
             R"("Meta":{"consul-raft-id":null}},"Service":{"ID":"consul","Port":8300},)"
             R"("Checks":[{"CheckID":"serfHealth","Status":"passing"}]})",
             each.name, ids[each.name], each.http.host));
  }
  const auto view = [&] { return e.Get("/v1/health/service/consul").json; };
  e.Await(kRepairBound, view, expected);
  for (int i = 0; i < 4; ++i) {
    const Site::Node& server = servers[e.Below(servers.size())];
    const std::pair<const char*, std::string> changes[] = {
        {"deregister", R"("Node":"$0")"},
        {"deregister", R"("Node":"$0","ServiceID":"consul")"},
        {"deregister", R"("Node":"$0","CheckID":"serfHealth")"},
        {"register", R"("Node":"$0","Address":"a")"},
        {"register", R"("Node":"$0","ID":"$1","Address":"a")"},
        {"register",
         R"("Node":"$0","SkipNodeUpdate":true,"Service":{"Service":"consul","Port":1})"},
        {"register", R"("Node":"$0","SkipNodeUpdate":true,"Check":{"CheckID":"serfHealth"})"},
        {"register", R"("Node":"x$0","ID":"$1","Address":"a")"}};
    const auto& [path, members] = changes[e.Below(std::size(changes))];
    e.Put(absl::StrCat("/v1/catalog/", path),
          Make("{" + members + "}", server.name, ids[server.name]));
    e.Await(kRepairBound, view, expected);
  }
  // Entries that are right are left alone.
  e.Sleep(2s);
  const std::string checks =
      "/v1/health/state/passing?filter=CheckID==serfHealth+and+Node+matches+%22%5En%22";
  const Json before = e.Get(checks).json;
  e.Sleep(2s);
  e.Require(e.Get(checks).json == before, "the checks of healthy servers keep changing");
}

void CheckAutopilot(Episode& e) {
  const std::string target = "/v1/operator/autopilot/configuration";
  for (int i = 0; i < 3; ++i) {
    const Json before = e.Get(target).json,
               wanted = Make(R"({"MaxTrailingLogs":$0,"RedundancyZoneTag":"$1"})",
                             300 + e.Below(1000), TextAt(before, "/RedundancyZoneTag"));
    const bool current = e.OneIn(2);
    e.Put(absl::StrCat(target, "?cas=", current ? ToText(At(before, "/ModifyIndex")) : "1"), wanted,
          {200, current ? "true" : "false"});
    e.Expect(e.Get(target).json, current ? wanted : before);
  }
  const size_t servers = e.context().sites[0].servers.size();
  Json server = Make(R"({"Healthy":true,"SerfStatus":"alive"})"), all = Make(R"({"Healthy":true})");
  if (AllVote(e)) {
    server.as_object()["Voter"] = true;
    all.as_object()["FailureTolerance"] = static_cast<int64_t>((servers - 1) / 2);
  }
  all.as_object()["Servers"] = JsonList(servers, server);
  e.Await(kRepairBound, [&] { return e.Get("/v1/operator/autopilot/health", {0}).json; }, all);
}

void CheckTransfer(Episode& e, const Json& peers) {
  const std::string peer = absl::StrCat("/", e.Below(e.context().sites[0].servers.size()));
  const bool leads = e.Get("/v1/status/leader").json == At(peers, peer + "/Address");
  e.Write("POST", "/v1/operator/raft/transfer-leader?id=" + TextAt(peers, peer + "/ID"), "",
          leads ? Want{500, "leads already"} : Want{});
  e.Await(
      kRepairBound, [&] { return e.Get("/v1/status/leader").json; }, At(peers, peer + "/Address"));
}

}  // namespace

void CheckServers(Episode& episode) {
  const Json peers = At(episode.Get("/v1/operator/raft/configuration").json, "/Servers");
  CheckEntries(episode, peers);
  CheckAutopilot(episode);
  if (AllVote(episode)) CheckTransfer(episode, peers);
}

}  // namespace konsul::workloads::catalog_model
