// A server resolves tokens from its own tables, and watches the rows behind each cached identity.
// It confirms with the leader about once a second that the tables are current.
#include <algorithm>
#include <utility>

#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/acl/credentials.h"
#include "core/acl/grant_parts.h"
#include "core/acl/resolver.h"
#include "core/acl/runtime.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/long_reads.h"
#include "core/base/hash.h"
#include "core/base/mutation.h"
#include "core/fiber/mutex.h"
#include "core/state/meta.h"

namespace konsul::acl {
namespace {

// Finds no more rows once it has read more than can be compiled in one time slice.
struct ShortRead final : state::ReadTxn {
  explicit ShortRead(std::unique_ptr<state::ReadTxn> tables_in) : tables(std::move(tables_in)) {}

  bool exceeded() const { return bytes > (64 << 10); }
  std::optional<absl::string_view> Get(state::Table table, absl::string_view key) const override {
    if (exceeded()) return std::nullopt;
    const std::optional<absl::string_view> value = tables->Get(table, key);
    bytes += value.value_or("").size();
    return exceeded() ? std::nullopt : value;
  }
  void Scan(state::Table table, absl::string_view from,
            const std::function<bool(absl::string_view, absl::string_view)>& visit) const override {
    tables->Scan(table, from, visit);
  }

  std::unique_ptr<state::ReadTxn> tables;
  mutable size_t bytes = 0;
};

Hash128 DigestOf(const state::ReadTxn& txn, const state::WatchSet::Item& rows) {
  RollingHash digest;
  txn.ScanPrefix(rows.table, rows.key, [&](absl::string_view key, absl::string_view value) {
    if (!rows.prefix && key != rows.key) return false;
    digest.Add(key);
    digest.Add(value);
    return true;
  });
  return digest.value();
}

class ServerResolver final : public Resolver {
 public:
  ServerResolver(api::Node& node, state::WatchIndex& watches)
      : Resolver(node),
        watches_(watches),
        went_down_(node.env.scheduler),
        large_(node.env.scheduler) {}

  void Run() override {
    const Duration interval = std::min<Duration>(1s, node_.options.acl.token_ttl / 4);
    while (true) {
      failing_ = !Confirm(node_.env.After(kRefreshTimeout)).ok();
      // Every time: a request may have confirmed the tables since the last attempt.
      if (Refuses()) went_down_.WakeAll();
      ForgetDeleted();
      if (!node_.env.Sleep(failing_ ? interval / 4 : interval).ok()) return;
    }
  }

  std::string HomeOf(absl::string_view secret) override {
    if (const auto* known = cache_.Find(secret)) return (*known)->home;
    const absl::StatusOr<Token> token = FindBySecret(node_, *node_.store.Read(), secret);
    return std::string(token.ok() ? NamespaceOf(*token) : api::kDefaultNamespace);
  }

 private:
  struct Entry final : TokenIdentity {
    explicit Entry(ServerResolver& resolver_in)
        : resolver(resolver_in), outdated(resolver.node_.env.scheduler) {}

    bool IsCurrent() const override {
      return !outdated.woken() && !resolver.Refuses() &&
             (expires == INT64_MAX || resolver.node_.env.clock.WallNow().ns < expires);
    }
    Instant Watch(fiber::Continuation& continuation) const override {
      // This entry's own watches keep the index's wait lists alive.
      std::vector<state::WatchIndex::Watch> unused;
      resolver.watches_.Add(rows, continuation, unused);
      continuation.WaitIn(resolver.went_down_);
      if (!IsCurrent()) continuation.Wake();
      return resolver.InstantOf(expires);
    }

    ServerResolver& resolver;
    int64_t expires = 0;  // the token, or one of its assignments
    state::WatchSet rows{true};
    std::vector<state::WatchIndex::Watch> watches;
    fiber::Continuation outdated;
  };

  // Otherwise short-lived tokens would fill the cache, at about 2 KiB each.
  void ForgetDeleted() {
    constexpr size_t kExaminedMax = 256;
    cache_.Sweep(kExaminedMax, [&](const std::string& secret, const auto& entry) {
      return entry->outdated.woken() && !FindBySecret(node_, *node_.store.Read(), secret).ok();
    });
  }

  bool IsDown() const { return node_.env.clock.Now() >= confirmed_ + node_.options.acl.token_ttl; }
  bool Refuses() const {
    return node_.options.acl.denies_when_down() && IsDown() &&
           !mutation::On(Mutation::kCutOffServerTrusts);
  }

  absl::Status Confirm(Instant deadline) {
    const Instant begun = node_.env.clock.Now();
    KONSUL_RETURN_IF_ERROR(
        node_.consensus.ReadBarrier(server::Consistency::kDefault, deadline).status());
    confirmed_ = std::max(confirmed_, begun);
    if (!initialized_ || !initialized_->IsCurrent()) Initialize();
    return absl::OkStatus();
  }

  // Creates the built-in and configured objects that are missing: once after each start, and after
  // a restore, which replaces all tables.
  void Initialize() {
    if (state::LevelOf(*node_.store.Read()) < state::kLevelSecurity &&
        !node_.cluster.ServersBelow(state::kLevelSecurity).empty()) {
      return;
    }
    const Initialized now{watches_, watches_.replaced()};
    const Store store = Missing();
    if (!store.rows.empty()) {
      if (!api::ExecuteAsServer(node_, store).ok()) return;
      // A follower may not have applied it yet.
      if (!node_.consensus.ReadBarrier(server::Consistency::kDefault, node_.ReadDeadline()).ok())
        return;
    }
    initialized_.emplace(now);
  }

  Store Missing() const {
    const api::AclOptions& options = node_.options.acl;
    const std::unique_ptr<state::ReadTxn> txn = node_.store.Read();
    const WallTime now = node_.env.clock.WallNow();
    Store store{.mode = Store::Mode::kIfMissing};
    for (Policy& policy : BuiltinPolicies()) {
      if (!txn->Get(Policy::kTable, policy.id)) store.rows.emplace_back(std::move(policy));
    }
    const auto add = [&](Token token) {
      SetHash(token);
      if (!txn->Get(state::Table::kAclIndex, SecretKey(token.secret)))
        store.rows.emplace_back(std::move(token));
    };
    add(NewToken(api::kAnonymousAccessor, kAnonymousSecret, "Anonymous Token", now));
    const bool bootstrapped = txn->Get(Bootstrap::kTable, Bootstrap().Key()).has_value();
    if (!IsPrimary(node_) || options.initial_management.empty() ||
        (bootstrapped && !options.join_secret.empty()))
      return store;
    add(ManagementToken(node_, options.initial_management));
    if (!options.join_secret.empty()) add(AgentJoinToken(node_, options.join_secret));
    if (!bootstrapped) store.rows.emplace_back(Bootstrap());
    return store;
  }

  // A configured token is created just after the first election; 403 would make callers give up.
  absl::Status AwaitConfigured(absl::string_view secret) {
    const api::AclOptions& options = node_.options.acl;
    if (initialized_ || secret.empty() ||
        (secret != options.initial_management && secret != options.join_secret))
      return absl::OkStatus();
    const Instant end = node_.env.After(kRefreshTimeout);
    while (!initialized_ && !FindLocally(secret).ok()) {
      if (node_.env.clock.Now() >= end) {
        return absl::UnavailableError(
            "ACLs are not initialized yet: this needs a leader, and all servers upgraded");
      }
      KONSUL_RETURN_IF_ERROR(node_.env.Sleep(20ms));
      Confirm(end).IgnoreError();
    }
    return absl::OkStatus();
  }

  Resolved Find(absl::string_view secret, Freshness freshness) override {
    if (freshness == Freshness::kLatest) {
      KONSUL_RETURN_IF_ERROR(Confirm(node_.ReadDeadline()));
      KONSUL_RETURN_IF_ERROR(AwaitConfigured(secret));
      return FindReplicated(secret);
    }
    if (Refuses() || (IsDown() && !failing_))
      Confirm(node_.env.After(kRefreshTimeout)).IgnoreError();
    if (Refuses()) return Unverifiable();
    if (freshness == Freshness::kRefreshed) {
      // Only the leader knows that a token does not exist, so that is worth waiting for.
      if (failing_ && FindLocally(secret).ok()) return absl::UnavailableError("No cluster leader");
      KONSUL_RETURN_IF_ERROR(Confirm(node_.env.After(kRefreshTimeout)));
      KONSUL_RETURN_IF_ERROR(AwaitConfigured(secret));
      return FindReplicated(secret);
    }
    return FindLocally(secret);
  }

  // A token that the primary datacenter has just created may not be here yet.
  Resolved FindReplicated(absl::string_view secret) {
    Resolved found = FindLocally(secret);
    const bool missing = api::IsDenial(found.status()) && node_.replication != nullptr;
    return missing && node_.replication->CatchUp() ? FindLocally(secret) : found;
  }

  // Suspends only for a token with many rules.
  Resolved FindLocally(absl::string_view secret) {
    if (auto current = FindCurrent(secret)) return current;
    const auto entry = std::make_shared<Entry>(*this);
    ShortRead txn(node_.store.Read());
    const absl::StatusOr<Grants> grants = ReadGrants(txn, secret, *entry);
    txn.tables.reset();
    if (txn.exceeded()) return FindLarge(secret);
    return Cache(secret, entry, grants, &Compiler::Unpaced);
  }

  // Such tokens take turns, to bound the memory.
  Resolved FindLarge(absl::string_view secret) {
    KONSUL_RETURN_IF_ERROR(large_.Lock());
    const fiber::MutexLock lock(large_);
    if (auto current = FindCurrent(secret)) return current;
    const auto entry = std::make_shared<Entry>(*this);
    const api::FrozenTables tables(node_.long_reads, node_.store);
    const absl::StatusOr<Grants> grants = ReadGrants(tables, secret, *entry);
    // The watches do not know of changes while the rows were read.
    for (const state::WatchSet::Item& row : entry->rows.items()) {
      const Hash128 then = DigestOf(tables, row);
      if (DigestOf(*node_.store.Read(), row) != then) entry->outdated.Wake();
    }
    KONSUL_RETURN_IF_ERROR(tables.status());
    return Cache(secret, entry, grants, [&](size_t bytes) { return node_.long_reads.Work(bytes); });
  }

  std::shared_ptr<const Entry> FindCurrent(absl::string_view secret) {
    const auto* known = cache_.Find(secret);
    if (known == nullptr || !(*known)->IsCurrent()) return nullptr;
    ++stats.hits;
    return *known;
  }

  // Watches the rows from its return on.
  absl::StatusOr<Grants> ReadGrants(const state::ReadTxn& txn, absl::string_view secret,
                                    Entry& entry) {
    KONSUL_ASSIGN_OR_RETURN(const Token token, FindBySecret(node_, txn, secret));
    KONSUL_ASSIGN_OR_RETURN(Grants grants, GrantsOf(node_, txn, token, entry.rows));
    watches_.Add(entry.rows, entry.outdated, entry.watches);
    return grants;
  }

  Resolved Cache(absl::string_view secret, const std::shared_ptr<Entry>& entry,
                 const absl::StatusOr<Grants>& grants, Compiler::Pace pace) {
    ++stats.misses;
    const auto* known = cache_.Find(secret);
    const std::shared_ptr<const Entry> previous = known == nullptr ? nullptr : *known;
    cache_.Erase(secret);
    KONSUL_RETURN_IF_ERROR(grants.status());
    KONSUL_RETURN_IF_ERROR(compiler.Compile(*grants, *entry, previous.get(), pace));
    entry->expires = std::min(grants->expires, grants->NextChange());
    cache_.Put(secret, entry, 1, entry->home);
    return entry;
  }

  struct Initialized {
    bool IsCurrent() const { return watches.replaced() == replaced; }
    const state::WatchIndex& watches;
    uint64_t replaced;
  };

  state::WatchIndex& watches_;
  fiber::WaitList went_down_;
  fiber::Mutex large_;
  Instant confirmed_ = Instant::Past();  // the tables have every change acknowledged before
  bool failing_ = false;                 // the last background confirmation
  std::optional<Initialized> initialized_;
  Lru<std::shared_ptr<const Entry>> cache_{kCachedTokensMax};
};

api::Answer SendGrants(api::Call& call) {
  if (call.node.access == nullptr) return absl::UnauthenticatedError("ACL support disabled");
  state::Pace pace = call.node.long_reads.BackgroundPace();
  const state::PacedTables txn(call.node.store.Freeze(), pace);
  KONSUL_ASSIGN_OR_RETURN(const Token token, FindBySecret(call.node, txn, call.caller.secret));
  state::WatchSet unwatched(false);
  absl::StatusOr<Grants> read = GrantsOf(call.node, txn, token, unwatched);
  KONSUL_RETURN_IF_ERROR(pace.status());
  KONSUL_ASSIGN_OR_RETURN(Grants grants, std::move(read));
  if (!call.request.headers.Has(kNamespacesHeader))
    KONSUL_RETURN_IF_ERROR(Runtime::Of(call.node).resolver->compiler.Flatten(grants));
  return EncodeGrants(std::move(grants), call.request, call.node.env.scheduler);
}

}  // namespace

std::unique_ptr<Resolver> MakeServerResolver(api::Node& node, state::WatchIndex& watches) {
  return std::make_unique<ServerResolver>(node, watches);
}

// PUT, so that the token is resolved from the latest state.
api::Endpoint ResolveEndpoint() {
  return {"PUT", kResolvePath, "tokenResolve", "", api::kAnyToken, &SendGrants};
}

}  // namespace konsul::acl
