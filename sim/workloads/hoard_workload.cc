// A model client (episode.h) whose sessions hold more locks than one command releases. However they
// end, all their locks must be released, and a session that was created after the failure must
// stay. Sometimes their node is too large for one command, and none of its services may remain.
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/catalog/large_node.h"
#include "core/kv/rules.h"
#include "core/session/remainder.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

constexpr Duration kSweepTime = 10s;
constexpr char kKeys[] = "hoard/";

void Register(Episode& episode, const std::string& node, const char* status) {
  episode.Put("/v1/catalog/register",
              Make(R"({"Node":"$0","Address":"192.0.2.1","Check":{"Name":"c","Status":"$1"}})",
                   node, status));
}

std::string Hoard(Episode& episode, const std::string& node, size_t locks) {
  const Json settings = Make(R"({"Node":"$0","NodeChecks":["c"],"LockDelay":"0s","Behavior":"$1"})",
                             node, episode.Any({"release", "delete"}));
  const std::string id = TextAt(episode.Put("/v1/session/create", settings).json, "/ID");
  for (size_t taken = 0; taken < locks && episode.alive();) {
    JsonList ops;
    while (taken < locks && ops.size() < kv::kOpsMax) {
      ops.push_back(
          Make(R"({"KV":{"Verb":"lock","Key":"$0$1/$2","Session":"$1"}})", kKeys, id, taken++));
    }
    episode.Put("/v1/txn", ops);
  }
  return id;
}

void Crowd(Episode& episode, const std::string& node) {
  constexpr size_t kChecksEach = 63;
  for (size_t rows = 0; rows <= catalog::kNodeRowsMax; rows += 1 + kChecksEach) {
    Json body =
        Make(R"({"Node":"$0","SkipNodeUpdate":true,"Service":{"Service":"$0-$1"}})", node, rows);
    JsonList checks;
    while (checks.size() < kChecksEach) {
      checks.push_back(Make(R"({"Name":"$1-$2","ServiceID":"$0-$1","Status":"passing"})", node,
                            rows, checks.size()));
    }
    body.as_object()["Checks"] = checks;
    episode.Put("/v1/catalog/register", body);
  }
}

// The sessions that hold keys with this prefix.
std::set<std::string> Holders(Episode& episode, const std::string& prefix) {
  const Reply reply = episode.Get(absl::StrCat("/v1/kv/", prefix, "?recurse&consistent"), {0});
  std::set<std::string> holders;
  if (!reply.json.is_array()) return holders;
  for (const Json& entry : reply.json.get_array()) holders.insert(TextAt(entry, "/Session"));
  holders.erase("");
  return holders;
}

bool Exists(Episode& episode, const std::string& id) {
  return !TextAt(episode.Get("/v1/session/info/" + id + "?consistent").json, "/0/ID").empty();
}

// Also those of earlier episodes, which a fault or a restore has interrupted.
Json EndedHolders(Episode& episode) {
  std::set<std::string> holders = Holders(episode, kKeys);
  std::erase_if(holders, [&](const std::string& id) { return Exists(episode, id); });
  return ListOf(holders);
}

void HoardAndEnd(Episode& episode, const std::string&) {
  const std::string node = episode.Name("hoarder", 0);
  Register(episode, node, "passing");
  const std::string large = Hoard(episode, node, session::kEndedPerCommand + 1);
  std::set<std::string> doomed = {large, Hoard(episode, node, 1), Hoard(episode, node, 2)};
  if (episode.OneIn(4)) {
    episode.Put("/v1/session/destroy/" + large, nullptr);
    episode.Require(Holders(episode, kKeys + large).empty(), "a destroyed session holds locks");
  }
  if (episode.OneIn(2)) {
    Register(episode, node, "critical");
  } else {
    const Json removal = Make(R"({"Node":"$0","CheckID":"$1"})", node, episode.Any({"", "c"}));
    episode.Put("/v1/catalog/deregister", removal);
  }
  Register(episode, node, "passing");
  const std::string later = Hoard(episode, node, 1);
  const auto surviving = [&] {
    std::erase_if(doomed, [&](const std::string& id) { return !Exists(episode, id); });
    return ListOf(doomed);
  };
  episode.Await(kSweepTime, surviving, JsonList());
  episode.Await(kSweepTime, [&] { return EndedHolders(episode); }, JsonList());
  episode.Require(Exists(episode, later), "a session has ended for a failure before it began");
  if (episode.OneIn(4)) Crowd(episode, node);
  episode.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", node));
  episode.Expect(episode.Get("/v1/health/node/" + node + "?consistent").json, JsonList());
  episode.Expect(episode.Get("/v1/catalog/node/" + node + "?consistent").json, nullptr);
  episode.Write("DELETE", absl::StrCat("/v1/kv/", kKeys, large, "?recurse"));
  episode.Sleep(2s);
}

constexpr Model kHoardModel = {"hoardModel", "hoard-model", &HoardAndEnd};

}  // namespace

WorkloadType HoardModel() { return ModelType<kHoardModel>(); }

}  // namespace konsul::workloads
