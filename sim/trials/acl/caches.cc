// Token resolution while tokens change and expire and the servers come and go, against
// docs/operations/acls.md#revocation and the contract of api::AccessControl. The oracles cover the
// rights, the time for which they stay current, wake-ups, and the requests that a cache must save.
#include <map>

#include "core/record/codec.h"
#include "sim/trials/acl/rights.h"

namespace konsul::sim::acl_trials {
namespace {

class AgentModel {
 public:
  void Run(Bench& bench) {
    bench_ = &bench;
    TrialRun& run = bench.run;
    for (int step = 0; step < 250 && run.ok(); ++step) {
      const std::string secret = AnyText(run, {"", "recoverx", "secret"});
      const uint64_t action = run.random().Below(10);
      if (action == 0) {
        server_ = Any(run, {200, 200, 200, 200, kSilent, kSilent, 500, 401, 404, kCancelled});
      } else if (action == 1) {
        tokens_[secret] = {"id-" + secret, run.random().Below(OneIn(run, 4) ? kKeys + 1 : kKeys),
                           !OneIn(run, 4),
                           OneIn(run, 2) ? kNoExpiry : bench.WallNow() + Duration(9s).count()};
        if (OneIn(run, 5)) tokens_.erase(secret);
      } else if (action < 4) {
        const auto known = known_.find(secret);
        Wait(bench, known == known_.end() ? Instant() : EndOf(known->second));
      } else {
        Resolve(secret, AnyFreshness(run));
      }
    }
    CheckWithoutServer();
  }

  absl::StatusOr<http::Response> Serve(const http::Request& request, Instant deadline) {
    const auto header = request.headers.Get("X-Consul-Token");
    const std::string secret(header.value_or(""));
    bench_->run.Expect(header != "", "request", "an empty token was sent");
    const Duration timeout = deadline - bench_->Now();
    if (server_ == kSilent && OneIn(bench_->run, 4)) {
      server_ = 200;  // a concurrent request gets through
      Resolve(secret, Freshness::kLatest);
      server_ = kSilent;
    }
    timeouts_.push_back(timeout);
    bench_->Sleep(server_ == kSilent ? deadline - bench_->Now() : Any(bench_->run, {0ms, 50ms}));
    if (server_ == kSilent) return absl::DeadlineExceededError("no response");
    if (server_ == kCancelled) return absl::CancelledError();
    if (server_ != 200) return http::Response::Text(server_, "no grants");
    if (!tokens_.contains(secret)) return http::Response::Text(403, api::kAclNotFound);
    const Rights& token = tokens_[secret];
    return http::Response{
        .body = record::Encode(acl::Grants{
            token.accessor, {{"p", RulesFor(token.key)}}, token.default_deny, token.expires})};
  }

 private:
  static constexpr int kSilent = 0, kCancelled = 1;  // other behaviours are HTTP statuses
  static constexpr Duration kRetry = 5s;

  struct Rights {
    std::string accessor;
    size_t key = kKeys + 1;  // more than kKeys: no policy
    bool default_deny = false;
    int64_t expires = kNoExpiry;
    Instant trusted_until;
  };

  Instant EndOf(const Rights& rights) const {
    return std::min(rights.trusted_until, InstantOf(*bench_, rights.expires));
  }

  // The rights, or the refusal, after the agent has asked at `asked`.
  std::variant<Rights, std::string> Learn(const std::string& secret, Freshness freshness,
                                          Instant asked) {
    const api::AclOptions& options = bench_->node().options.acl;
    if (server_ == kCancelled) return "cancelled";
    if (server_ != kSilent && server_ != 500) {
      known_.erase(secret);
      if (server_ == 200 && !tokens_.contains(secret)) return kNotFound;
      Rights rights =
          server_ == 200 ? tokens_[secret] : Rights{std::string(api::kAnonymousAccessor)};
      if (rights.key == kKeys) return "invalid policy";
      if (rights.expires <= bench_->WallNow()) return kNotFound;
      rights.default_deny |= options.default_deny;
      rights.trusted_until = asked + options.token_ttl;
      return known_[secret] = rights;
    }
    if (freshness != Freshness::kCached) return kError;
    const Instant retry = bench_->Now() + kRetry;
    if (!known_.contains(secret)) {
      if (options.down_policy != DownPolicy::kAllow) return kDown;
      return Rights{.accessor = "down-policy", .trusted_until = retry};
    }
    Rights& rights = known_[secret];
    if (rights.expires <= bench_->WallNow()) return kNotFound;
    if (options.down_policy != DownPolicy::kDeny)
      rights.trusted_until = std::max(rights.trusted_until, retry);
    if (bench_->Now() >= rights.trusted_until) return kDown;
    return rights;
  }

  void Resolve(const std::string& secret, Freshness freshness) {
    TrialRun& run = bench_->run;
    const Instant asked = bench_->Now();
    const bool known = known_.contains(secret);
    const bool hit = known && freshness == Freshness::kCached && asked < EndOf(known_[secret]);
    run.Note("resolve '", secret, "' at ", asked.ns, ", freshness ", static_cast<int>(freshness),
             ", server ", server_);
    const Resolved resolved = bench_->node().access->Resolve(secret, freshness);
    const std::vector<Duration> timeouts = std::exchange(timeouts_, {});
    run.Expect(timeouts == std::vector<Duration>(hit ? 0 : 1, known ? 2s : 5s), "requests",
               timeouts.size(), " requests, or a wrong timeout; cached: ", known,
               ", current: ", hit);
    const auto wanted = hit ? known_[secret] : Learn(secret, freshness, asked);
    const Rights* rights = std::get_if<Rights>(&wanted);
    const std::string expected =
        rights == nullptr ? std::get<std::string>(wanted)
                          : Describe(rights->accessor, 1U << rights->key, rights->default_deny);
    run.Expect(Describe(resolved) == expected, "rights", Describe(resolved), " instead of ",
               expected);
    if (rights == nullptr || !resolved.ok()) return;
    fiber::Continuation watcher(bench_->env.scheduler);
    run.Expect((*resolved)->IsCurrent() && (*resolved)->Watch(watcher) == EndOf(*rights),
               "lifetime", "the identity should be current until ", EndOf(*rights).ns);
  }

  void CheckWithoutServer() {
    api::AccessControl& access = *bench_->node().access;
    const Resolved recovery = access.Resolve("recovery", Freshness::kLatest);
    const auto allows = [&](Resource resource, const char* name, Access wanted) {
      return recovery.ok() && (*recovery)->authorizer.Decide(resource, name, wanted).allowed;
    };
    const bool limited = allows(Resource::kAgent, "node1", Access::kWrite) &&
                         allows(Resource::kNode, "any", Access::kRead) &&
                         !allows(Resource::kAgent, "node2", Access::kRead) &&
                         Describe(recovery) == Describe("agent-recovery", {}, true);
    bench_->run.Expect(limited, "recovery", "the recovery token has other rights than documented");
    bench_->run.Expect(
        Describe(access.Resolve("a\r\nb", Freshness::kCached)) == kNotFound && timeouts_.empty(),
        "requests", "an unprintable or recovery token was sent to a server");
    server_ = 200;
    Resolve("recovery2", Freshness::kCached);
  }

  Bench* bench_ = nullptr;
  int server_ = 200;
  std::map<std::string, Rights> tokens_, known_;  // by secret: on the servers, on the agent
  std::vector<Duration> timeouts_;                // of the requests that were not checked yet
};

class ServerModel {
 public:
  explicit ServerModel(Bench& bench)
      : bench_(bench), run_(bench.run), options_(bench.node().options.acl) {}

  void Run() {
    Script& script = bench_.script;
    bench_.node().access->Resolve("", Freshness::kLatest).IgnoreError();
    confirmed_ = bench_.Now();
    script.leads = false;
    script.latency = Any(run_, {0ms, 10ms});
    script.after_barrier = [this, driver = bench_.env.scheduler.current()](Instant begun, bool ok) {
      Confirmed(begun, ok, bench_.env.scheduler.current() != driver);
    };
    const uint64_t start = run_.random().Below(100);
    for (uint64_t step = 0; step < 200 && run_.ok(); ++step) {
      if (step == start) {
        polled_ = started_ = bench_.Now();
        bench_.StartBackground();
      }
      const size_t token = kFirstToken + run_.random().Below(2);
      const uint64_t action = run_.random().Below(12);
      if (action == 0) script.reachable = !script.reachable || OneIn(run_, 3);
      if (action == 1) bench_.CatchUp();
      if (action == 2 || action == 3) Change(run_.random().Below(kRows), OneIn(run_, 5));
      if (action == 4) Wait(bench_, confirmed_ + options_.token_ttl);
      if (action == 5) Wait(bench_, InstantOf(bench_, Local()[token].expires));
      if (action > 5) Resolve(token, AnyFreshness(run_));
      for (auto& [number, held] : held_) CheckHeld(number, held);
      run_.Expect(!polled_ || bench_.Now() < *polled_ + 4s, "polling",
                  "confirmations have stopped");
    }
    script.after_barrier = nullptr;
    CheckThatDeletedTokensAreDropped();
  }

 private:
  // Rows 0 to 2 are policies, 3 is a role, 4 and 5 are tokens.
  static constexpr size_t kRole = 3, kFirstToken = 4, kRows = 6;
  struct Row {
    bool exists = false;
    uint64_t created = 0, changed = 0;  // a removal is a change
    size_t key = 0;
    std::vector<size_t> links;
    int64_t expires = kNoExpiry;
  };
  using Rows = std::array<Row, kRows>;
  // What follows from a token's row and those that it links to.
  struct Closure {
    Keys keys;
    std::string versions;
    uint64_t changed = 0;
    bool complete = true;  // no link leads to a missing row
  };
  struct Held {
    std::shared_ptr<const api::Identity> identity;
    std::unique_ptr<fiber::Continuation> watcher;
    std::string versions;
    int64_t expires = 0;
    uint64_t lapses = 0;
  };

  const Rows& Local() { return bench_.lags() ? local_ : local_ = leader_; }
  bool IsLive(const Row& row) const { return row.exists && bench_.WallNow() < row.expires; }
  bool IsDown() const { return bench_.Now() >= confirmed_ + options_.token_ttl; }
  bool Denies() const { return options_.denies_when_down() && IsDown(); }

  void Confirmed(Instant begun, bool ok, bool background) {
    if (ok && Denies()) ++lapses_;
    if (ok) confirmed_ = std::max(confirmed_, begun);
    if (!background) return void(++waits_);
    const Duration pause = begun - polled_.value_or(begun);
    const Duration interval = std::min<Duration>(1s, options_.token_ttl / 4);
    run_.Expect(pause == 0s || (failing_ ? pause < interval / 2 : pause == interval), "polling",
                "a pause of ", ToMillis(pause), " ms; the last attempt failed: ", failing_);
    failing_ = !ok;
    polled_ = bench_.Now();
  }

  void Change(size_t number, bool removes) {
    Local();
    Row& row = leader_[number];
    const state::Table table = number < kRole    ? acl::Policy::kTable
                               : number == kRole ? acl::Role::kTable
                                                 : acl::Token::kTable;
    run_.Note(removes ? "remove row " : "write row ", number);
    if (removes) {
      if (row.exists) row = {.changed = bench_.Remove(table, Uuid(number))};
      return;
    }
    acl::Token token = TokenNumber(number);
    token.description = absl::StrCat(row.changed);
    row.key = run_.random().Below(OneIn(run_, 4) ? kKeys + 1 : kKeys);
    row.links.clear();
    for (size_t link = 0; number >= kRole && link < std::min(number, kFirstToken); ++link) {
      if (OneIn(run_, 2)) continue;
      row.links.push_back(link);
      (link == kRole ? token.roles : token.policies).push_back({Uuid(link)});
    }
    const bool expires = number > kRole && OneIn(run_, 3);
    row.expires = expires ? bench_.WallNow() + Duration(5s).count() : kNoExpiry;
    if (expires) token.expires = acl::FormatTime({row.expires});
    const std::string name = absl::StrCat("n", number);
    row.changed = bench_.Store(
        number < kRole
            ? acl::Row(acl::Policy{{token.description}, token.id, name, RulesFor(row.key)})
        : number == kRole ? acl::Row(acl::Role{token, token.id, name})
                          : token);
    if (!std::exchange(row.exists, true)) row.created = row.changed;
  }

  Closure ClosureOf(size_t number, Closure closure) {
    const Row& row = Local()[number];
    absl::StrAppend(&closure.versions, row.changed, " ");
    closure.changed = std::max(closure.changed, row.changed);
    if (row.exists && number < kRole) closure.keys.set(row.key);
    closure.complete &= row.exists;
    for (const size_t link : row.links) closure = ClosureOf(link, closure);
    return closure;
  }
  Closure ClosureOf(size_t token) { return ClosureOf(token, {}); }
  bool Resolves(size_t token) { return IsLive(Local()[token]) && !ClosureOf(token).keys[kKeys]; }

  void Resolve(size_t token, Freshness freshness) {
    const bool cached = freshness == Freshness::kCached, reachable = bench_.script.reachable;
    const bool was_down = IsDown(), denied = Denies(), was_failing = failing_;
    const bool was_known = Resolves(token), was_missing = !IsLive(leader_[token]);
    bool fetched = false;
    bench_.script.fetch_replica = [&] {
      fetched = true;
      run_.Expect(!cached && !Resolves(token), "replica", "waited for replication without need");
      if (OneIn(run_, 2)) return false;
      Change(token, false);
      bench_.CatchUp();
      return true;
    };
    run_.Note("resolve ", token, " at ", bench_.Now().ns, ", freshness ",
              static_cast<int>(freshness), ", reachable ", reachable);
    waits_ = 0;
    const Resolved resolved = bench_.node().access->Resolve(TokenNumber(token).secret, freshness);
    bench_.script.fetch_replica = nullptr;
    const std::string actual = Describe(resolved);
    // Only a lapsed confirmation delays a cached read, and not if polling has just failed.
    if (cached) {
      run_.Expect(waits_ == (denied || (was_down && !was_failing) ? 1 : 0), "waits",
                  "a cached read waited ", waits_, " times for the leader");
    }
    const bool gives_up = freshness == Freshness::kRefreshed && was_failing && was_known;
    if (gives_up && !denied) run_.Expect(waits_ == 0, "waits", "a refresh waited in vain");
    const Closure closure = ClosureOf(token);
    const Row& row = Local()[token];
    std::string expected =
        IsLive(row) ? Describe(Uuid(token), closure.keys, options_.default_deny) : kNotFound;
    if (!reachable && !cached) expected = kError;
    if (!reachable && freshness != Freshness::kLatest && denied && Denies()) expected = kDown;
    if (actual == kError &&
        (gives_up || (freshness == Freshness::kRefreshed && failing_ && IsLive(row))))
      return;
    run_.Expect(actual == expected, "rights", actual, " instead of ", expected);
    if (!reachable && !cached) return;
    run_.Expect(cached || !bench_.lags(), "freshness", "the tables lag behind the leader's");
    const bool replica = bench_.node().replication != nullptr && !cached;
    run_.Expect(fetched || !replica || !was_missing, "replica", "did not wait for replication");
    if (resolved.ok()) Hold(token, *resolved, closure);
  }

  void Hold(size_t token, const std::shared_ptr<const api::Identity>& identity,
            const Closure& closure) {
    const Row& row = Local()[token];
    const uint64_t changed = identity->changed.value;
    const uint64_t least = closure.changed > row.created ? closure.changed : 0;
    run_.Expect(closure.complete ? changed == least : changed >= least, "index",
                "the rights changed at ", least, ", not ", changed);
    run_.Expect(
        fingerprints_.emplace(identity->fingerprint, closure.keys).first->second == closure.keys,
        "fingerprint", "other rights have the same");
    for (size_t key = 0; key < kKeys; ++key) {
      const policy::Source* source =
          identity->authorizer.Decide(Resource::kKey, absl::StrCat(key), Access::kWrite).source;
      if (source == nullptr) continue;
      run_.Expect(parsed_.emplace(key, source->rules).first->second == source->rules, "cache",
                  "a policy was parsed twice");
    }
    Held& held = held_[token];
    run_.Expect(
        held.versions != closure.versions || held.identity == identity || held.lapses != lapses_,
        "cache", "an unchanged token was resolved again");
    held.watcher = std::make_unique<fiber::Continuation>(bench_.env.scheduler);
    held.identity = identity;
    held.versions = closure.versions, held.expires = row.expires, held.lapses = lapses_;
    run_.Expect(identity->Watch(*held.watcher) == InstantOf(bench_, row.expires), "wake-up",
                "a watcher is not woken at the token's expiry");
  }

  void CheckThatDeletedTokensAreDropped() {
    bench_.CatchUp();
    bench_.Sleep(10s);
    for (const auto& [token, held] : held_) {
      run_.Expect(Local()[token].exists || held.identity.use_count() == 1, "cache",
                  "the deleted token ", token, " is still cached");
    }
  }

  void CheckHeld(size_t token, const Held& held) {
    const Closure closure = ClosureOf(token);
    const bool changed = closure.versions != held.versions, woken = held.watcher->woken();
    const bool current = !changed && !Denies() && bench_.WallNow() < held.expires;
    run_.Expect(held.identity->IsCurrent() == current, "lifetime", "token ", token,
                current ? " should be current" : " should be outdated");
    const bool noticed =
        Denies() && started_ <= confirmed_ && polled_ >= confirmed_ + options_.token_ttl;
    run_.Expect(woken ? changed || Denies() || held.lapses != lapses_ : !changed && !noticed,
                "wake-up", "the watcher of token ", token, woken ? " was woken" : " sleeps on");
    fiber::Continuation late(bench_.env.scheduler);
    held.identity->Watch(late);
    run_.Expect(late.woken() != current, "wake-up", "a new watcher is woken: ", late.woken());
  }

  Bench& bench_;
  TrialRun& run_;
  const api::AclOptions& options_;
  Rows leader_, local_;
  Instant confirmed_, started_;
  std::optional<Instant> polled_;  // when the last confirmation in the background ended
  bool failing_ = false;           // and whether it failed
  uint64_t waits_ = 0, lapses_ = 0;
  std::map<size_t, Held> held_;
  std::map<std::string, Keys> fingerprints_;
  std::map<size_t, std::shared_ptr<const policy::Rules>> parsed_;
};

}  // namespace

void AgentCache(TrialRun& run) {
  for (int round = 0; round < 9; ++round) {
    AgentModel model;
    Setup setup = DrawSetup(run, static_cast<DownPolicy>(round % 3));
    setup.ask = [&](const http::Request& request, size_t, Instant deadline) {
      return model.Serve(request, deadline);
    };
    Machine(run).Run(setup, [&](Bench& bench) {
      bench.node().tokens.recovery = "recovery";
      model.Run(bench);
    });
  }
}

void ServerCache(TrialRun& run) {
  for (int round = 0; round < 8; ++round) {
    Setup setup = DrawSetup(run, static_cast<DownPolicy>(round % 2));
    setup.follower = true;
    setup.secondary = OneIn(run, 3);
    Machine(run).Run(setup, [](Bench& bench) { ServerModel(bench).Run(); });
  }
}

}  // namespace konsul::sim::acl_trials
