// A client agent asks a server for a token's rules and keeps them for the token TTL. This covers
// only its own endpoints: servers authorize whatever it forwards.
#include <algorithm>
#include <set>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "core/acl/grant_parts.h"
#include "core/acl/resolver.h"
#include "core/base/check.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/fiber/mutex.h"

namespace konsul::acl {
namespace {

using DownPolicy = api::AclOptions::DownPolicy;

constexpr size_t kGrantsBytesMax = 64 << 20;
constexpr Duration kFirstTimeout = 5s;  // for a token that is not cached
constexpr Duration kRetry = 5s;         // after no server has answered

class AgentResolver final : public Resolver {
 public:
  AgentResolver(api::Node& node, Ask ask) : Resolver(node), ask_(std::move(ask)) {}

  void Run() override {
    if (node_.options.acl.down_policy != DownPolicy::kAsyncCache) return;
    while (queued_.Await([&] { return !outdated_.empty(); }).ok()) {
      const std::string secret = *outdated_.begin();
      const auto* cached = cache_.Find(secret);
      const std::shared_ptr<Entry> old = cached == nullptr ? nullptr : *cached;
      const absl::Status status = Find(secret, Freshness::kRefreshed).status();
      if (old != nullptr && (status.ok() || api::IsDenial(status))) old->until = Instant::Past();
      outdated_.erase(secret);
    }
  }

  std::string HomeOf(absl::string_view secret) override {
    const auto* cached = cache_.Find(secret);
    return cached != nullptr ? (*cached)->home : std::string(api::kDefaultNamespace);
  }

 private:
  struct Entry final : TokenIdentity {
    explicit Entry(const AgentResolver& resolver_in) : resolver(resolver_in) {}

    bool expired() const { return resolver.node_.env.clock.WallNow().ns >= expires; }
    bool IsCurrent() const override {
      const Instant now = resolver.node_.env.clock.Now();
      return !expired() && now < changes &&
             (now < until || mutation::On(Mutation::kTokenCachedForever));
    }
    Instant Watch(fiber::Continuation&) const override {
      return std::min({until, changes, resolver.InstantOf(expires)});
    }

    const AgentResolver& resolver;
    int64_t expires = INT64_MAX;
    Instant asked, until;
    Instant changes = Instant::Never();  // when a temporary assignment expires
    std::unique_ptr<Grants> grants;      // only if one does
  };

  // Assignments expire by the server's clock, measured from the request, so this agent's wall clock
  // does not matter. Suspends for a token with many rules. Reuses those of `previous`, or null.
  absl::StatusOr<std::shared_ptr<Entry>> MakeEntry(Grants grants, Instant asked, Instant until,
                                                   const Entry* previous) {
    const auto entry = std::make_shared<Entry>(*this);
    const auto pace = [&](size_t bytes) { return node_.long_reads.Work(bytes); };
    KONSUL_RETURN_IF_ERROR(compiler.Compile(grants, *entry, previous, pace));
    entry->expires = grants.expires;
    entry->asked = asked;
    entry->until = until;
    if (const int64_t next = grants.NextChange(); next != INT64_MAX) {
      entry->changes = asked + Duration(next - grants.resolved);
      entry->grants = std::make_unique<Grants>(std::move(grants));
    }
    return entry;
  }

  Resolved Find(absl::string_view secret, Freshness freshness) override {
    const api::AclOptions& options = node_.options.acl;
    const auto* cached = cache_.Find(secret);
    if (cached != nullptr && (*cached)->IsCurrent() && freshness == Freshness::kCached) {
      ++stats.hits;
      return *cached;
    }
    if (cached != nullptr && freshness == Freshness::kCached &&
        options.down_policy == DownPolicy::kAsyncCache && outdated_.size() < kCachedTokensMax) {
      ++stats.hits;
      outdated_.emplace(secret);
      queued_.NotifyAll();
      return WhileDown(secret);
    }
    const Instant deadline = node_.env.After(cached == nullptr ? kFirstTimeout : kRefreshTimeout);
    if (freshness != Freshness::kCached) return Load(secret, freshness, deadline);
    // Concurrent requests would each fetch and compile all rules of the token.
    if (loading_.contains(secret)) return AwaitLoad(secret, deadline);
    const auto loading = loading_.emplace(secret).first;
    const absl::Cleanup notify = [&] {
      loading_.erase(loading);
      loaded_.NotifyAll();
    };
    return Load(secret, freshness, deadline);
  }

  Resolved AwaitLoad(absl::string_view secret, Instant deadline) {
    const absl::Status waited = loaded_.Await([&] { return !loading_.contains(secret); }, deadline);
    if (absl::IsCancelled(waited)) return waited;
    const auto* cached = cache_.Find(secret);
    if (cached != nullptr && (*cached)->IsCurrent()) return *cached;
    // The token may be newer than the other request's denial.
    return Load(secret, Freshness::kCached, deadline);
  }

  Resolved Load(absl::string_view secret, Freshness freshness, Instant deadline) {
    const api::AclOptions& options = node_.options.acl;
    ++stats.misses;
    const Instant asked = node_.env.clock.Now();
    absl::StatusOr<Grants> grants = Fetch(secret, deadline);
    if (absl::IsCancelled(grants.status())) return grants.status();
    if (!grants.ok() && !api::IsDenial(grants.status())) {
      return freshness == Freshness::kCached ? WhileDown(secret) : grants.status();
    }
    const auto* cached = cache_.Find(secret);
    const std::shared_ptr<Entry> previous = cached == nullptr ? nullptr : *cached;
    cache_.Erase(secret);
    KONSUL_RETURN_IF_ERROR(grants.status());
    grants->default_deny |= options.default_deny;
    KONSUL_ASSIGN_OR_RETURN(const auto entry, MakeEntry(*std::move(grants), asked,
                                                        asked + options.token_ttl, previous.get()));
    if (entry->expired()) return TokenNotFound();
    cache_.Put(secret, entry, 1, entry->home);
    return entry;
  }

  absl::StatusOr<Grants> Fetch(absl::string_view secret, Instant deadline) const {
    if (!absl::c_all_of(secret, absl::ascii_isprint)) return TokenNotFound();
    http::Request request = http::Request::Make("PUT", kResolvePath);
    request.headers.Set(kNamespacesHeader, "1");
    request.headers.Set(kPartsHeader, "1");
    if (!secret.empty()) request.headers.Set("X-Consul-Token", secret);
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            ask_(request, kGrantsBytesMax, deadline));
    if (response.status == 200) return DecodeGrants(response, node_.env.scheduler);
    if (response.status == 403) return absl::PermissionDeniedError(response.body);
    // This server has ACLs disabled, or predates them: the default policy is all there is.
    if (response.status == 401 || response.status == 404) {
      return Grants{.accessor = std::string(api::kAnonymousAccessor), .default_deny = false};
    }
    return absl::UnavailableError(response.body);
  }

  Resolved WhileDown(absl::string_view secret) {
    const DownPolicy policy = node_.options.acl.down_policy;
    if (const auto* cached = cache_.Find(secret)) {
      std::shared_ptr<Entry> entry = *cached;
      if (entry->expired()) return TokenNotFound();
      if (const Instant now = node_.env.clock.Now(); now >= entry->changes) {
        KONSUL_CHECK(entry->grants != nullptr, "rights change without a temporary assignment");
        Grants rest = *entry->grants;
        std::erase_if(rest.sources, [&](const Grants::Source& source) {
          return source.expires != 0 &&
                 now >= entry->asked + Duration(source.expires - rest.resolved);
        });
        const std::shared_ptr<Entry> previous = entry;
        KONSUL_ASSIGN_OR_RETURN(
            entry, MakeEntry(std::move(rest), entry->asked, entry->until, previous.get()));
        // A server may have responded meanwhile, perhaps that the token is deleted.
        cached = cache_.Find(secret);
        if (cached != nullptr && *cached == previous) cache_.Put(secret, entry, 1, entry->home);
      }
      if (policy != DownPolicy::kDeny)
        entry->until = std::max(entry->until, node_.env.After(kRetry));
      if (entry->IsCurrent()) return entry;
    }
    if (policy != DownPolicy::kAllow) return Unverifiable();
    const auto anybody = std::make_shared<Entry>(*this);
    KONSUL_RETURN_IF_ERROR(
        compiler.Compile({.accessor = "down-policy", .default_deny = false}, *anybody));
    anybody->until = node_.env.After(kRetry);
    return anybody;
  }

  const Ask ask_;
  std::set<std::string> outdated_;  // with async-cache: secrets that Run has to refresh
  fiber::Condition queued_{node_.env.scheduler};
  std::set<std::string, std::less<>> loading_;  // secrets that a request is fetching or compiling
  fiber::Condition loaded_{node_.env.scheduler};
  Lru<std::shared_ptr<Entry>> cache_{kCachedTokensMax};
};

}  // namespace

std::unique_ptr<Resolver> MakeAgentResolver(api::Node& node, Ask ask) {
  return std::make_unique<AgentResolver>(node, std::move(ask));
}

}  // namespace konsul::acl
