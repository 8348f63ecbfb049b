// A model client (episode.h) that acts as a sync: it registers an external node under a lock, stops
// and starts again. The node must be marked as stale only while the sync is stopped.
#include <string>

#include "absl/strings/str_cat.h"
#include "core/agent/external_meta.h"
#include "core/catalog/stale.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

// The leader waits 30 s for a sync to restart.
constexpr Duration kWithinGrace = 2s, kMarkTime = 60s;

std::string StartSync(Episode& episode, const std::string& lock) {
  const Json settings = Make(R"({"NodeChecks":[],"LockDelay":"0s"})");
  const std::string session = TextAt(episode.Put("/v1/session/create", settings).json, "/ID");
  episode.Write("PUT", absl::StrCat("/v1/kv/", lock, "?acquire=", session), "", {200, "true"});
  return session;
}

// Whether the node has the mark, and whether its instance is passing.
Json StateOf(Episode& episode, const std::string& name) {
  const std::string target = absl::StrCat("/v1/health/service/", name, "?consistent");
  const std::string body = episode.Get(target).body;
  return JsonList{body.contains(catalog::kStaleSinceMeta),
                  !body.contains(R"("Status":"critical")")};
}

void StopAndResume(Episode& episode, const std::string&) {
  const std::string name = episode.Name("synced", 0), lock = "sync/" + name;
  const bool is_critical = episode.OneIn(2);
  const Json current = JsonList{false, true};
  const auto state = [&] { return StateOf(episode, name); };
  const std::string first = StartSync(episode, lock);
  const Json meta = Make(R"({"$0":"true","$1":"default/$2","$3":"$4"})", agent::kExternalNodeMeta,
                         agent::kSyncLockMeta, lock, agent::kCriticalWhenStaleMeta, is_critical);
  episode.Put(
      "/v1/catalog/register",
      Make(R"({"Node":"$0","Address":"192.0.2.2","NodeMeta":$1,"Service":{"Service":"$0"}})", name,
           ToText(meta)));
  episode.Put("/v1/session/destroy/" + first, nullptr);
  episode.Sleep(kWithinGrace);
  if (episode.calm()) episode.Expect(state(), current);
  episode.Await(kMarkTime, state, JsonList{true, !is_critical});
  const std::string second = StartSync(episode, lock);
  episode.Await(kMarkTime, state, current);
  episode.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", name));
  episode.Put("/v1/session/destroy/" + second, nullptr);
}

constexpr Model kSyncModel = {"syncModel", "sync-model", &StopAndResume};

}  // namespace

WorkloadType SyncModel() { return ModelType<kSyncModel>(); }

}  // namespace konsul::workloads
