#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "net/http/client.h"
#include "sim/workloads/kv_reply.h"
#include "sim/workloads/lock_clients.h"

namespace konsul::workloads {
namespace {

constexpr Duration kTtl = 3s, kLockDelay = 300ms, kPause = 20ms;

}  // namespace

void RunRetaker(const env::Env& env, uint32_t number, LockClients& shared) {
  Context& context = shared.context;
  env::Random random = env.random.Fork(absl::StrCat("retaker ", number));
  // The body of a 200.
  const auto put = [&](const std::string& target, const std::string& body = "") {
    http::Client client(env, context.servers[random.Below(context.servers.size())]);
    const auto reply =
        client.Do(http::Request::Make("PUT", target, body), env.After(context.timeout));
    return reply.ok() && reply->status == 200 ? reply->body : "";
  };
  const std::string key = absl::StrCat(shared.prefix, "/retaken/", number);
  Duration free_at{};  // at the earliest
  while (!context.stop && env.Sleep(kPause).ok()) {
    const Duration expires = context.Now() + kTtl;
    const auto session =
        ParseSessionId(put("/v1/session/create",
                           absl::StrCat(R"({"NodeChecks":[],"TTL":")", ToMillis(kTtl),
                                        R"(ms","LockDelay":")", ToMillis(kLockDelay), R"(ms"})")));
    if (!session.ok()) continue;
    bool held = false;
    while (!held && context.Now() < expires && env.Sleep(kPause).ok())
      held = put(absl::StrCat("/v1/kv/", key, "?acquire=", *session)) == "true";
    if (!held) continue;
    if (context.Now() < free_at) {
      context.findings.Report(
          "lock-exclusion",
          absl::StrCat(key, " was acquired at ", ToSeconds(context.Now()),
                       " s, but its lock delay lasts until ", ToSeconds(free_at), " s"));
    }
    // A restore, or the removal of its server, may have ended the session at any time since its
    // creation.
    const bool restored = context.restores.Since(expires - kTtl) || context.servers_changed >= 0s;
    free_at = (restored ? expires - kTtl : std::min(context.Now(), expires)) + kLockDelay;
    while (put("/v1/session/destroy/" + *session).empty() && !context.stop &&
           env.Sleep(kPause).ok()) {
    }
  }
}

}  // namespace konsul::workloads
