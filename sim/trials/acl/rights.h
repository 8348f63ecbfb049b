// What the trials of the token caches share: policies that each allow one key, a text for the
// result of a resolution, and the draws. Only Wait suspends.
#ifndef KONSUL_SIM_TRIALS_ACL_RIGHTS_H_
#define KONSUL_SIM_TRIALS_ACL_RIGHTS_H_

#include <bitset>
#include <string>

#include "sim/trials/acl/bench.h"

namespace konsul::sim::acl_trials {

using api::Access;
using api::Resource;
using Resolved = acl::Resolver::Resolved;

// A policy allows writing one of these keys. The policy of key kKeys does not parse.
inline constexpr size_t kKeys = 4;
using Keys = std::bitset<kKeys + 1>;
inline constexpr int64_t kNoExpiry = INT64_MAX;
inline constexpr char kNotFound[] = "not found", kDown[] = "denied by down_policy",
                      kError[] = "error";

inline std::string RulesFor(size_t key) {
  return key == kKeys ? "broken {" : absl::Substitute(R"(key "$0" { policy = "write" })", key);
}

inline std::string Describe(const std::string& accessor, Keys keys, bool default_deny) {
  if (keys[kKeys]) return "invalid policy";
  return absl::StrCat(accessor, " writes ", (default_deny ? keys : Keys(15)).to_string());
}

inline std::string Describe(const Resolved& resolved) {
  const absl::string_view why = resolved.status().message();
  if (absl::IsCancelled(resolved.status())) return "cancelled";
  if (api::IsDenial(resolved.status())) {
    if (absl::StrContains(why, "is invalid")) return "invalid policy";
    return absl::StrContains(why, "down_policy") ? kDown : kNotFound;
  }
  if (!resolved.ok()) return kError;
  Keys keys;
  for (size_t key = 0; key < kKeys; ++key) {
    keys[key] =
        (*resolved)->authorizer.Decide(Resource::kKey, absl::StrCat(key), Access::kWrite).allowed;
  }
  return Describe((*resolved)->accessor, keys, true);
}

inline Freshness AnyFreshness(TrialRun& run) {
  return Any(run, {Freshness::kCached, Freshness::kCached, Freshness::kCached,
                   Freshness::kRefreshed, Freshness::kLatest});
}

inline Instant InstantOf(const Bench& bench, int64_t expires) {
  return expires == kNoExpiry ? Instant::Never()
                              : bench.Now() + Duration(expires - bench.WallNow());
}

// Sleeps for a while, or up to an instant that matters, or to just before it.
inline void Wait(Bench& bench, Instant edge) {
  const bool near = edge > bench.Now() && edge < bench.Now() + 1min && !OneIn(bench.run, 3);
  bench.Sleep(near ? edge - bench.Now() - Any(bench.run, {0us, 0us, 1us})
                   : Any<Duration>(bench.run, {1ms, 700ms, 4s}));
}

inline Setup DrawSetup(TrialRun& run, DownPolicy policy) {
  Setup setup;
  setup.acl.default_deny = !OneIn(run, 3);
  setup.acl.down_policy = policy;
  setup.acl.token_ttl = Any(run, {1s, 2s, 3s, 8s});
  return setup;
}

}  // namespace konsul::sim::acl_trials

#endif  // KONSUL_SIM_TRIALS_ACL_RIGHTS_H_
